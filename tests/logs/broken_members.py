"""Breaks one member of three etcd servers on loopback, and reads the answer of `wavetank import`.

Usage: broken_members.py WAVETANK FOLDER [ETCD_OPTION...]

Each case has its own cluster. With all logs, the answer must name the incident and the server.
No subset of the logs may blame another server, and healthy clusters must get no diagnosis.
"""

import json
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from itertools import combinations
from pathlib import Path

from compare_truth import Json
from etcd_cluster import ELECTION_LIMIT_S, NAMES, Cluster
from staged_etcd import names_in

ABSENCE_S = 17  # etcd probes its peers every 5 s
SETTLING_S = 6
MEMBER_CAUSES = ("lost_log", "unreachable_member", "forced_membership", "shared_address")


def etcdctl(cluster: Cluster, name: str, *words: str) -> None:
    """Gives a command to one server."""
    command = ["etcdctl", "--endpoints", cluster.client_urls[name], "--command-timeout=30s", *words]
    subprocess.run(command, capture_output=True, check=True)


def write(cluster: Cluster) -> None:
    """Commits some entries, and gives all followers the time to store them."""
    leader = cluster.await_leader()
    for number in range(5):
        etcdctl(cluster, leader, "put", "key", str(number))
    time.sleep(1)


def stop(cluster: Cluster, name: str, how: signal.Signals = signal.SIGKILL) -> Path:
    """Returns the server's data folder."""
    cluster.processes[name].send_signal(how)
    cluster.processes[name].wait(ELECTION_LIMIT_S)
    return cluster.folder / f"{name}.etcd"


def wiped_follower(cluster: Cluster, follower: str) -> None:
    """It joins as an existing member, and stops at the leader's first heartbeat."""
    shutil.rmtree(stop(cluster, follower))
    cluster.start(follower, "--initial-cluster-state=existing")


def wiped_follower_with_its_first_options(cluster: Cluster, follower: str) -> None:
    """It learns from its peers that it has run before, and does not start Raft."""
    shutil.rmtree(stop(cluster, follower))
    cluster.start(follower)


def old_backup(cluster: Cluster, follower: str) -> None:
    """The follower returns without entries that it has acknowledged."""
    backup = cluster.folder / "backup"
    shutil.copytree(stop(cluster, follower, signal.SIGTERM), backup)
    cluster.start(follower)
    write(cluster)
    data = stop(cluster, follower, signal.SIGTERM)
    shutil.rmtree(data)
    backup.rename(data)
    cluster.start(follower)


def dead_follower(cluster: Cluster, follower: str) -> None:
    """It is killed, and stays down."""
    stop(cluster, follower)
    time.sleep(ABSENCE_S)


def forced_beside_the_others(cluster: Cluster, follower: str) -> None:
    """The other two servers still run."""
    stop(cluster, follower)
    cluster.start(follower, "--force-new-cluster")


def forced_survivor(cluster: Cluster, follower: str) -> None:
    """The usual recovery from a lost quorum."""
    for name in NAMES:
        if name != follower:
            stop(cluster, name)
    time.sleep(SETTLING_S)
    forced_beside_the_others(cluster, follower)


def restarted_follower(cluster: Cluster, follower: str) -> None:
    """Healthy: it is shut down, and later killed, but returns with its data."""
    for how in (signal.SIGTERM, signal.SIGKILL):
        stop(cluster, follower, how)
        time.sleep(SETTLING_S)
        cluster.start(follower)
        write(cluster)


def removed_follower(cluster: Cluster, follower: str) -> None:
    """Healthy: it is shut down, and then removed from the cluster."""
    leader = cluster.await_leader()
    stop(cluster, follower, signal.SIGTERM)
    time.sleep(ABSENCE_S)
    etcdctl(cluster, leader, "member", "remove", f"{cluster.ids[follower]:x}")


Staging = Callable[[Cluster, str], None]
# What the answer must say about the follower. Nothing: the cluster is healthy.
CASES: dict[Staging, str] = {
    wiped_follower: "lost all entries",
    wiped_follower_with_its_first_options: "lost all entries",
    old_backup: "lost the newest entries",
    dead_follower: "was unreachable",
    forced_beside_the_others: "was restarted with a forced membership",
    forced_survivor: "was restarted with a forced membership",
    restarted_follower: "",
    removed_follower: "",
}


def stage(staging: Staging, cluster: Cluster) -> str:
    """Runs one case in a new cluster. Returns the follower that it was done to."""
    cluster.folder.mkdir(parents=True)
    try:
        for name in NAMES:
            cluster.start(name)
        write(cluster)
        leader = cluster.await_leader()
        follower = next(name for name in NAMES if name != leader)
        staging(cluster, follower)
        time.sleep(SETTLING_S)
    finally:
        for process in cluster.processes.values():
            process.kill()
            process.wait()
    return follower


def report_of(program: str, cluster: Cluster, names: tuple[str, ...]) -> Json:
    """Imports the logs of these servers."""
    command = [program, "import", "--json", *(f"{name}.log" for name in names)]
    report: Json = json.loads(subprocess.check_output(command, cwd=cluster.folder))
    return report


def mistakes_of(program: str, cluster: Cluster, words: str, follower: str) -> list[str]:
    """Judges all subsets of one case's logs."""
    report = report_of(program, cluster, NAMES)
    answer = " ".join(report["answer"][:2])
    print(f"{cluster.folder.name}, done to {follower}: {answer}")
    is_missed = words and f"The logs prove that {follower} {words}" not in answer
    mistakes = ["the answer misses it"] if is_missed else []
    for names in (part for n in (3, 2, 1) for part in combinations(NAMES, n)):
        for d in report_of(program, cluster, names)["diagnoses"]:
            blames_another = d["cause"] in MEMBER_CAUSES and names_in(d, cluster)[0] != follower
            if not words or blames_another:
                mistakes.append(f"wrong from {names}: {d['text']}")
    return [f"{cluster.folder.name}: {mistake}" for mistake in mistakes]


def main() -> None:
    """Exits with a message if an answer is wrong."""
    program, folder = sys.argv[1], Path(sys.argv[2])
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # the servers must stop, too
    clusters = [Cluster(folder / staging.__name__, sys.argv[3:]) for staging in CASES]
    with ThreadPoolExecutor(4) as pool:
        followers = list(pool.map(stage, CASES, clusters))
    mistakes = [
        mistake
        for cluster, words, follower in zip(clusters, CASES.values(), followers, strict=True)
        for mistake in mistakes_of(program, cluster, words, follower)
    ]
    sys.exit("\n".join(mistakes) or 0)


if __name__ == "__main__":
    main()

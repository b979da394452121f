"""Stages each cause twice in three etcd servers on loopback, and scores the diagnoses.

Usage: staged_etcd.py WAVETANK FOLDER [ETCD_OPTION...]

The peers reach each other through proxies, which can cut the link between two of them.
"""

import json
import re
import select
import signal
import socket
import subprocess
import sys
import threading
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from itertools import combinations
from pathlib import Path

from compare_truth import Json
from etcd_cluster import NAMES, Cluster
from staged_incidents import KINDS, meets_targets, print_scores

FAULT_S = 14  # several election timeouts


class Network:
    """A proxy for each server. A request names its sender in a header."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.cuts: set[frozenset[str]] = set()
        cluster.advertised_urls = {}
        for name in NAMES:
            listener = socket.create_server(("127.0.0.1", 0))
            cluster.advertised_urls[name] = f"http://127.0.0.1:{listener.getsockname()[1]}"
            threading.Thread(target=self.serve, args=(listener, name), daemon=True).start()

    def serve(self, listener: socket.socket, name: str) -> None:
        """Accepts the connections to one server."""
        while True:
            client = listener.accept()[0]
            threading.Thread(target=self.forward, args=(client, name), daemon=True).start()

    def forward(self, client: socket.socket, name: str) -> None:
        """Passes bytes on until one side closes, or their link is cut."""
        port = int(self.cluster.peer_urls[name].rsplit(":", 1)[1])
        sender = 0
        with client, suppress(OSError), socket.create_connection(("127.0.0.1", port)) as server:
            while True:
                for ready in select.select([client, server], [], [], 0.1)[0]:
                    data = ready.recv(1 << 16)
                    if ready is client and (found := re.search(rb"X-Server-From: (\w+)", data)):
                        sender = int(found[1], 16)
                    senders = [
                        peer for peer, number in self.cluster.ids.items() if number == sender
                    ]
                    if not data or frozenset([name, *senders]) in self.cuts:
                        return
                    (server if ready is client else client).sendall(data)


@dataclass
class Incident:
    """A staged cause. Its times are microseconds since 1970, and include its repair."""

    kind: str
    leader: str
    servers: set[str]
    begin: int
    is_clean: bool  # etcd hands over its leadership when it is shut down
    end: int = 0


def stage(kind: str, variant: int, cluster: Cluster, network: Network) -> Incident:
    """Causes one incident, repairs it, and waits until all servers have one leader."""
    leader = cluster.await_leader()
    one, other = (name for name in NAMES if name != leader)
    killed = {"no_majority": [one, (other, leader)[variant]], "leader_stopped": [leader]}.get(
        kind, []
    )
    culprits = {"leader_stalled": [leader]}.get(kind, killed or [one])
    is_clean = kind == "leader_stopped" and variant == 1
    # A log's times are whole milliseconds, and a handover can begin in the same one as its signal.
    begin = time.time_ns() // 1_000_000 * 1000
    incident = Incident(kind, leader, set(culprits), begin, is_clean)
    for name in killed:
        cluster.processes[name].send_signal(signal.SIGTERM if is_clean else signal.SIGKILL)
    if kind == "leader_stalled":
        cluster.processes[leader].send_signal(signal.SIGSTOP)
    peers = {"disruptive_follower": [leader, other], "broken_link": [leader]}.get(kind, [])
    network.cuts = {frozenset((one, peer)) for peer in peers}
    time.sleep(FAULT_S)
    network.cuts = set()
    cluster.processes[leader].send_signal(signal.SIGCONT)
    for name in killed:
        cluster.processes[name].wait(FAULT_S)
        cluster.start(name)
    time.sleep(3)
    cluster.await_leader()
    time.sleep(3)
    incident.end = time.time_ns() // 1000
    return incident


def names_in(diagnosis: Json, cluster: Cluster) -> list[str]:
    """Its server, its peer, and its other servers. A log may know them only by their IDs."""
    words = [diagnosis["server"], diagnosis["peer"] or "", *diagnosis["servers"]]
    ids = {f"{number:x}": name for name, number in cluster.ids.items()}
    return [next((ids[i] for i in ids if word and i.startswith(word)), word) for word in words]


def is_true(diagnosis: Json, incident: Incident, cluster: Cluster) -> bool:
    """Whether a diagnosis of this incident's lines claims only what has happened."""
    server, peer, *_ = names_in(diagnosis, cluster)
    cause, kind = diagnosis["cause"], incident.kind
    if cause == "no_majority":
        return kind == cause and (server in incident.servers) == ("down" in diagnosis["text"])
    if cause == "handover":
        return incident.is_clean and server == incident.leader
    if cause in ("leader_stopped", "leader_stalled"):
        is_down = (cause, kind) == ("leader_stopped", "no_majority")
        return (kind == cause or is_down) and server == incident.leader in incident.servers
    # After a broken link, too, the follower returns with its higher term.
    is_return = (cause, kind) == ("disruptive_follower", "broken_link")
    return (kind == cause or is_return) and server in incident.servers and peer == incident.leader


def score(program: str, cluster: Cluster, incidents: list[Incident]) -> Counter[str]:
    """Imports each subset of the logs, and prints each mistake."""
    counts: Counter[str] = Counter()
    for subset in (part for n in (3, 2, 1) for part in combinations(NAMES, n)):
        command = [program, "import", "--json", *(f"{name}.log" for name in subset)]
        right: dict[int, bool] = {}
        for d in json.loads(subprocess.check_output(command, cwd=cluster.folder))["diagnoses"]:
            at = d["evidence"][-1]["at"]["wall_us"]
            found = [i for i, x in enumerate(incidents) if x.begin <= at <= x.end]
            certainty = "proven" if d["proven"] else "suggested"
            counts[certainty] += 1
            if not found or not is_true(d, incidents[found[0]], cluster):
                counts[f"wrong {certainty}"] += 1
                print(f"wrongly {certainty} from {subset}: {d['text']} {d['evidence'][-1]['at']}")
            elif d["cause"] == incidents[found[0]].kind:
                right[found[0]] = right.get(found[0], False) or d["proven"]
        for i, incident in enumerate(incidents if subset == NAMES else []):
            for name in ("all", incident.kind):
                counts[f"{name} incidents"] += 1
                counts[f"{name} right"] += i in right
                counts[f"{name} proven"] += right.get(i, False)
    return counts


def main() -> None:
    """Exits with 1 if a target is missed."""
    program, folder = sys.argv[1], Path(sys.argv[2])
    folder.mkdir()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # the servers must stop, too
    cluster = Cluster(folder, sys.argv[3:])
    network = Network(cluster)
    try:
        for name in NAMES:
            cluster.start(name)
        cluster.await_leader()
        time.sleep(FAULT_S)
        command = [program, "import", "--json", *(f"{name}.log" for name in NAMES)]
        healthy = json.loads(subprocess.check_output(command, cwd=folder))["diagnoses"]
        incidents = [stage(kind, variant, cluster, network) for variant in (0, 1) for kind in KINDS]
    finally:
        for process in cluster.processes.values():
            process.kill()
            process.wait()
    counts = score(program, cluster, incidents)
    counts.update({"healthy imports": 1, "healthy with a diagnosis": bool(healthy)})
    print_scores(counts, "etcd-servers")
    sys.exit(not meets_targets(counts))


if __name__ == "__main__":
    main()

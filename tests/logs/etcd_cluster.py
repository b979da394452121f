"""Runs three etcd servers on loopback, disturbs their leaders, and imports their logs.

Usage: etcd_cluster.py WAVETANK FOLDER [ETCD_OPTION...]
"""

import json
import signal
import socket
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

from compare_leaders import Leaders, differences, show_that_it_can_fail, single_log_differences

NAMES = ("s1", "s2", "s3")
ELECTION_LIMIT_S = 60
# Below the ports that Linux hands out, so no connection takes that of a server that is down.
PORTS = iter(range(23000, 32000))


def free_url() -> str:
    """No two calls give the same port."""
    for port in PORTS:
        with suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return f"http://127.0.0.1:{port}"
    raise SystemExit("there is no free port")


class Cluster:
    """The servers' processes, and every leader that etcdctl has reported."""

    def __init__(self, folder: Path, options: list[str]) -> None:
        self.folder = folder
        self.options = options
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.reported: Leaders = set()
        self.peer_urls = {name: free_url() for name in NAMES}
        self.client_urls = {name: free_url() for name in NAMES}
        self.advertised_urls = self.peer_urls  # a test may put proxies in between
        self.ids: dict[str, int] = {}

    def start(self, name: str, *options: str) -> None:
        """Starts or restarts a server. The options apply to this start only."""
        command = [
            "etcd",
            f"--name={name}",
            f"--listen-peer-urls={self.peer_urls[name]}",
            f"--initial-advertise-peer-urls={self.advertised_urls[name]}",
            f"--listen-client-urls={self.client_urls[name]}",
            f"--advertise-client-urls={self.client_urls[name]}",
            "--initial-cluster=" + ",".join(map("=".join, self.advertised_urls.items())),
            # An early campaign could end a leadership before etcdctl has seen it.
            "--initial-election-tick-advance=false",
            "--election-timeout=2000",
            *self.options,
            *options,
        ]
        with (self.folder / f"{name}.log").open("a") as log:
            self.processes[name] = subprocess.Popen(command, cwd=self.folder, stderr=log)

    def await_leader(self, absent: str = "") -> str:
        """Asks etcdctl until all servers but `absent` follow one of themselves in one term."""
        names = {url: name for name, url in self.client_urls.items() if name != absent}
        command = ["etcdctl", "--endpoints", ",".join(names), "-w", "json", "endpoint", "status"]
        deadline = time.monotonic() + ELECTION_LIMIT_S
        while time.monotonic() < deadline:
            answer = subprocess.run(command, capture_output=True, check=False)
            rows = json.loads(answer.stdout) if answer.returncode == 0 else []
            ids = {row["Status"]["header"]["member_id"]: names[row["Endpoint"]] for row in rows}
            self.ids |= {name: number for number, name in ids.items()}
            views = {(row["Status"].get("raftTerm"), row["Status"].get("leader")) for row in rows}
            if len(views) == 1:
                term, leader = views.pop()
                if leader in ids:
                    self.reported.add((term, ids[leader]))
                    return ids[leader]
            time.sleep(0.2)
        raise SystemExit(f"etcdctl reports no leader within {ELECTION_LIMIT_S} s")

    def replace_leader(self, fault: signal.Signals) -> None:
        """Sends a signal to the leader, and brings it back once it has a successor."""
        leader = self.await_leader()
        process = self.processes[leader]
        process.send_signal(fault)
        print(f"{fault.name} to {leader}: {self.await_leader(absent=leader)} takes over")
        if fault == signal.SIGSTOP:
            process.send_signal(signal.SIGCONT)
        else:
            process.wait(ELECTION_LIMIT_S)
            self.start(leader)


def main() -> None:
    """Exits with a message if the logs and etcdctl disagree."""
    program, folder = sys.argv[1], Path(sys.argv[2])
    folder.mkdir()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # the servers must stop, too
    cluster = Cluster(folder, sys.argv[3:])
    try:
        for name in NAMES:
            cluster.start(name)
        for fault in (signal.SIGSTOP, signal.SIGKILL) * 2 + (signal.SIGTERM,):
            cluster.replace_leader(fault)
        cluster.await_leader()
    finally:
        for process in cluster.processes.values():
            process.kill()
            process.wait()
    print(f"etcdctl reported {sorted(cluster.reported)}")
    if problems := differences(program, folder, cluster.reported):
        raise SystemExit(problems)
    if problems := single_log_differences(program, folder, cluster.reported):
        raise SystemExit(problems)
    print("The logs have the same terms and leaders, and no violation.")
    show_that_it_can_fail(program, folder, cluster.reported)


if __name__ == "__main__":
    main()

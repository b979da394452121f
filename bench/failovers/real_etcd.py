"""Times failovers of real etcd servers on loopback, from their logs."""

from __future__ import annotations

import json
import queue
import random
import re
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

CLUSTERS = 10
FIRST_PORT = 23_800
Failover = tuple[float, int]  # milliseconds, and the rise of the term


class Cluster:
    def __init__(self, number: int, folder: Path) -> None:
        self.port, self.folder = FIRST_PORT + 6 * number, folder
        self.elections: queue.Queue[tuple[int, int, float]] = queue.Queue()
        self.servers = [self.start(node) for node in range(3)]

    def start(self, node: int) -> subprocess.Popen[str]:
        urls = [f"http://127.0.0.1:{self.port + i}" for i in range(6)]
        command = [
            "etcd", "--logger=zap", "--pre-vote", "--initial-election-tick-advance=false",
            f"--name=n{node}", f"--data-dir={self.folder}/{node}",
            f"--listen-peer-urls={urls[node]}", f"--initial-advertise-peer-urls={urls[node]}",
            f"--listen-client-urls={urls[node + 3]}", f"--advertise-client-urls={urls[node + 3]}",
            "--initial-cluster=" + ",".join(f"n{i}={urls[i]}" for i in range(3)),
        ]  # fmt: skip
        time.sleep(random.random() / 10)  # the ticks of real machines are not in step either
        server = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
        threading.Thread(target=self.read_log, args=(node, server), daemon=True).start()
        return server

    def read_log(self, node: int, server: subprocess.Popen[str]) -> None:
        for line in server.stderr or ():
            if found := re.search(r"became leader at term (\d+)", line):
                at = datetime.strptime(json.loads(line)["ts"], "%Y-%m-%dT%H:%M:%S.%f%z")
                self.elections.put((node, int(found[1]), at.timestamp()))

    def fail_over(self, count: int) -> list[Failover]:
        failovers = []
        leader, term, _ = self.elections.get(timeout=60)
        for _ in range(count):
            time.sleep(5 + 1.5 * random.random())
            while not self.elections.empty():
                leader, term, _ = self.elections.get()
            old, old_term, killed = leader, term, time.time()
            self.servers[old].kill()
            self.servers[old].wait()
            leader, term, elected = self.elections.get(timeout=60)
            failovers.append((1000 * (elected - killed), term - old_term))
            self.servers[old] = self.start(old)
        return failovers


def failovers(count: int) -> list[Failover]:
    def of_cluster(number: int) -> list[Failover]:
        with tempfile.TemporaryDirectory() as folder:
            cluster = Cluster(number, Path(folder))
            try:
                return cluster.fail_over(count // CLUSTERS)
            finally:
                for server in cluster.servers:
                    server.kill()
                    server.wait()

    with ThreadPoolExecutor(CLUSTERS) as pool:
        return [each for part in pool.map(of_cluster, range(CLUSTERS)) for each in part]

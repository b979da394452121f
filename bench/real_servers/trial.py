"""Stages one fault on three real servers, and prints its outage and catch-up in ms, as JSON.

    unshare --net --mount --pid --fork --kill-child python3 trial.py RIG SYSTEM FAULT

Each server has a network namespace on a bridge, where nftables silently drops IP packets between
servers. The client always reaches all of them. Everything ends with this process, which is the
first of its namespaces. A trial in which some process ran over 100 ms late prints null.
"""

import json
import os
import random
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import NamedTuple

from staged_faults import AFTER_S, BEFORE_S, LINKS, Fault

NETWORK = "10.78.0"
HOSTS = [f"{NETWORK}.{number}" for number in (1, 2, 3)]
LATE_MAX_S, WAIT_MAX_S = 0.1, 60


class Status(NamedTuple):
    leads: bool
    term: int
    commit: int
    applied: int


def feed(command: str, *lines: str) -> None:
    subprocess.run(command.split(), input="\n".join([*lines, ""]), text=True, check=True)


def make_network() -> None:
    feed("mount -t tmpfs none /run")
    os.chdir("/run")
    feed("ip -batch -", "link add hub type bridge", f"addr add {NETWORK}.9/24 dev hub",
         "link set hub up")  # fmt: skip
    for number, host in enumerate(HOSTS):
        feed("ip -batch -", f"netns add {host}",
             f"link add v{number} type veth peer name eth0 netns {host}",
             f"link set v{number} master hub up")  # fmt: skip
        feed(f"nsenter --net=/run/netns/{host} ip -batch -", f"addr add {host}/24 dev eth0",
             "link set eth0 up", "link set lo up",
             f"route replace {NETWORK}.0/24 dev eth0 congctl cubic")  # fmt: skip
    feed("nft -f -", "add table bridge t",
         "add chain bridge t c { type filter hook forward priority 0; }")  # fmt: skip


def spawn(name: str, *command: str) -> subprocess.Popen[bytes]:
    with open(f"{name}.log", "wb") as log:
        env = {"PATH": os.environ["PATH"], "GOMAXPROCS": "1"}
        return subprocess.Popen([*command, *HOSTS], stdout=log, env=env)


def status(host: str) -> Status:
    try:
        with socket.create_connection((host, 7001), timeout=5) as server:
            server.sendall(b"status\n")
            return Status(*map(json.loads, server.makefile().readline().split()))
    except ConnectionRefusedError:
        return Status(False, 0, 0, 0)


def wait_until(holds: Callable[[], bool]) -> None:
    end = time.time() + WAIT_MAX_S
    while not holds():
        if time.time() > end:
            sys.exit(f"{' '.join(sys.argv[2:])}: the cluster has not recovered")
        time.sleep(0.02)


def logged(name: str, word: str) -> list[list[str]]:
    lines = Path(f"{name}.log").read_text("utf-8").split("\n")[:-1]
    return [line.split()[1:] for line in lines if line.startswith(word)]


def outage(start: float, end: float) -> float:
    """The longest time from a due write to the next success of any write."""
    successes = [float(at) for _, at, result in logged("client", "write") if result == "ok"]
    dues = {float(due) for due, _, _ in logged("client", "write") if start <= float(due) < end - 1}
    return max(min((at for at in successes if at >= due), default=end) - due for due in dues)


def was_late(names: Iterable[str], start: float) -> bool:
    delays = [delay for name in names for at, delay in logged(name, "late") if float(at) >= start]
    return any(float(delay) > LATE_MAX_S for delay in delays)


def drop_packets(fault: Fault, hosts: dict[str, str]) -> None:
    chance = f"numgen random mod 100 < {fault.loss_percent}" if fault.kind == "loss" else ""
    feed("nft -f -", *(f"add rule bridge t c ip saddr {hosts[x]} ip daddr {hosts[y]} {chance} drop"
                       for x, y in LINKS[fault.kind]))  # fmt: skip


def trial(rig: str, system: str, fault: Fault) -> dict[str, int] | None:
    servers = {}
    for number, host in enumerate(HOSTS):
        servers[host] = spawn(host, "nsenter", f"--net=/run/netns/{host}", rig, system, str(number))
        time.sleep(random.random() / 10)  # the ticks of real machines are not in step either
    wait_until(lambda: any(status(host).leads for host in HOSTS))
    time.sleep(4 + random.random())
    spawn("client", rig, "client", "0")
    time.sleep(1 + random.random())
    old, a, b = sorted(HOSTS, key=lambda host: (not status(host).leads, random.random()))
    running, asked = HOSTS if fault.kind in LINKS else [a, b], time.time()
    if fault.kind in LINKS:
        drop_packets(fault, {"old": old, "a": a, "b": b})
    else:
        servers[old].send_signal(signal.SIGKILL if fault.kind == "kill" else signal.SIGSTOP)
    time.sleep(max(0, asked + fault.seconds - time.time()))
    committed = max(status(host).commit for host in running)
    feed("nft flush chain bridge t c")
    servers[old].send_signal(signal.SIGCONT)
    healed, values = time.time(), {}
    if fault.kind != "kill":
        wait_until(lambda: all(status(host).applied >= committed for host in HOSTS))
        values["catch_up"] = time.time() - healed
    time.sleep(max(1, healed + AFTER_S - time.time()))
    values["outage"] = outage(asked - BEFORE_S, time.time())
    if healed - asked - fault.seconds > LATE_MAX_S or was_late(["client", *running], asked - 1):
        return None
    return {measure: round(1000 * seconds) for measure, seconds in values.items()}


if __name__ == "__main__":
    if os.getpid() != 1 or subprocess.check_output(["ip", "-o", "address"]):
        sys.exit(__doc__)
    make_network()
    print(json.dumps(trial(sys.argv[1], sys.argv[2], Fault(sys.argv[3]))))

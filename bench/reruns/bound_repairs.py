#!/usr/bin/env python3
"""Draws failed bounds, and prints the first repair of each for a reader to label.

    bench/reruns/bound_repairs.py [--seed N] [--count N] [--engines FOLDER] WAVETANK

The cases take turns on the built-in core, etcd raft and hashicorp/raft. Each first repair is also
checked without the search's help: with how many of ten new seeds the bound then holds, and how
many elections the changed cluster holds in a healthy and idle minute.
"""

import argparse
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tests.reruns.rerun_changes import Files, changes_in

ROOT = Path(__file__).resolve().parents[2]
ENGINES = ["", "etcd.so", "hashicorp"]
TIMERS = [(300, 50), (500, 100), (1000, 100), (1000, 100), (2000, 200)]  # timeout and heartbeat


def draw_fault(rng: random.Random, ms: int) -> list[str]:
    wait = f"advance {ms}ms"
    return rng.choice(
        [
            ["crash old", wait, "restart old"],
            ["pause old", wait, "resume old"],
            ["isolate old", wait, "heal"],
            ["isolate peer", wait, "heal"],
            ["cut followers -> old", wait, "heal"],
            ["cut old -> peer", wait, "heal"],
            ["cut old <-> peer", wait, "heal"],
            ["pause peer", wait, "resume peer"],
            ["shutdown old", wait, "restart old"],
            ["hold disk old", wait, "release disk old"],
        ]
    )


def draw(rng: random.Random, engine: str) -> str:
    timeout, heartbeat = rng.choice(TIMERS)
    lines = [
        f"cluster {rng.choice([3, 3, 5])}",
        f"option election_timeout {timeout}ms..{2 * timeout}ms",
        f"option heartbeat {heartbeat}ms",
    ]
    optional = ["pre_vote on", "check_quorum on", "network tcp", "latency 5ms..20ms"]
    lines += [f"option {option}" for option in optional if rng.random() < 0.4]
    lines += ['option modes "own_timers"'] if engine else []
    lines += ['prepare "A leader is in office"', "await leader within 1min", "advance 1s"]
    lines += ["let old = leader", "let peer = any follower", 'section "The fault"']
    patience = f" timeout {rng.choice(['500ms', '1s', '2s', '5s', '10s'])}"
    writers = [('"add 1"', ""), ('app "add 1"', patience)]
    request, client = rng.choice([*writers, *writers, ('app read "get"', patience)])
    lines += [f"load {request} every {rng.choice([50, 100, 200])}ms{client}", "advance 500ms"]
    lines += [*draw_fault(rng, rng.choice([3, 4, 6]) * timeout), f"advance {4 * timeout}ms"]
    unserved = "unserved_reads" if "read" in request else "unserved_writes"
    outage = f"outage at most {rng.choice([timeout // 2, timeout, 2 * timeout])}ms"
    bounds = [outage] * 4 + [f"{unserved} at most 10%", f"elections at most {rng.choice([0, 1])}"]
    return "\n".join([*lines, f"expect {rng.choice(bounds)}"]) + "\n"


def run(command: list[str], text: str, *arguments: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "x.scenario").write_text(text)
        return subprocess.run(
            [*command, *arguments, "x.scenario"],
            cwd=folder,
            capture_output=True,
            text=True,
            check=False,
        ).stdout


def check(command: list[str], text: str, change: str) -> str:
    files = Files.of({"x": text})
    files.apply(change)
    changed = files.texts()["x"]
    table = run(command, changed, "--measure", "--seeds", "101..110", "--quiet")
    failed = re.search(r"(\d+) of \d+ runs failed", table)
    idle = changed.partition("load ")[0].replace("advance 1s", "advance 10s") + "advance 1min\n"
    elections = re.search(r"^elections +(\d+)", run(command, idle, "--measure"), re.M)
    held = 10 - int(failed[1]) if failed else 10
    return f"holds with {held} of 10 seeds; idle elections: {elections[1] if elections else '?'}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=30)
    parser.add_argument("--engines", type=Path, default=ROOT / "build/engines")
    parser.add_argument("wavetank", type=Path)
    args = parser.parse_args()
    rng = random.Random(args.seed)
    for number in range(args.count):
        engine = ENGINES[number % len(ENGINES)]
        command = [str(args.wavetank.resolve()), "run", "--no-trace", "--jobs", "1"]
        command += ["--engine", str(args.engines.resolve() / engine)] if engine else []
        text = report = ""
        while not re.match(r"failed .*: expected (outage|unserved|elections)", report):
            text = draw(rng, engine)
            report = run(command, text)
        shown = [x for x in text.splitlines() if not re.match("prepare|section|let|await", x)]
        print(f"{number + 1}. {engine or 'core'}: {'; '.join(shown)}")
        print("   " + report.splitlines()[0].partition(": ")[2])
        changes = changes_in(report)
        print("".join(f"   > {change}\n" for change in changes), end="")
        if changes and not changes[0].startswith(("on the", "with seed")):
            print("   " + check(command, text, changes[0]), flush=True)


if __name__ == "__main__":
    main()

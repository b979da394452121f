#!/usr/bin/env python3
"""Compares Wavetank's speed with C-Raft's test fixture and with a loop over etcd's RawNode.

Each commits commands one at a time on three nodes. The programs run in turn, and each measures
its own CPU time after the election. A library whose toolchain is missing is left out.

Wavetank checks all invariants and computes the digest, but writes no trace. It runs twice. In
fixture-3 it has the fixture's conditions: fixed latencies, and a snapshot every 64 entries. In
flow-3 it has random latencies, and keeps the whole log. C-Raft's fixture has its own checks, and
keeps 16 entries behind a snapshot. The RawNode loop has no clock and no checks, compacts its
MemoryStorage like the fixture, and runs with GOMAXPROCS=1 and GOGC=400.
"""

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record, rounded

HERE = Path(__file__).resolve().parent
COMMANDS = "100000"  # as in the case flow-3
CASES = ("flow-3", "fixture-3")
FIGURES = {
    ("flow-3", "C-Raft fixture"): "speeds.craft-fixture",
    ("fixture-3", "C-Raft fixture"): "speeds.craft-fixture-alike",
    ("flow-3", "etcd RawNode"): "speeds.raw-node",
}


def build_others(folder: str) -> dict[str, list[str]]:
    """Builds the other programs into folder, and returns their command lines by name."""
    programs = {}
    craft = subprocess.run(["pkg-config", "--cflags", "--libs", "raft >= 0.15", "raft < 0.16"],
                           capture_output=True, text=True, check=False)
    if craft.returncode == 0:
        subprocess.run(["cc", "-O2", "-o", f"{folder}/craft", HERE / "craft_fixture.c",
                        *craft.stdout.split()], check=True)
        programs["C-Raft fixture"] = [f"{folder}/craft", COMMANDS]
    else:
        print("left out: C-Raft 0.15 is not installed (Debian 12: libraft-dev)", file=sys.stderr)
    go_build = ["go", "build", "-buildvcs=false", "-o", f"{folder}/rawnode"]
    if shutil.which("go") and subprocess.call(go_build, cwd=HERE / "rawnode") == 0:
        programs["etcd RawNode"] = [f"{folder}/rawnode", COMMANDS]
    else:
        print("left out: etcd could not be built (it needs Go 1.27)", file=sys.stderr)
    return programs


def measure(command: list[str]) -> float:
    """Returns commands per CPU second. Go spends less CPU time with one thread and a large heap."""
    output = subprocess.check_output(command, env={**os.environ, "GOMAXPROCS": "1", "GOGC": "400"})
    return float(json.loads(output)["commands_per_s"])


def main() -> None:
    """Prints each program's median rate, and Wavetank's ratio to it within each round."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=11, help="runs of each (default: 11)")
    parser.add_argument("--build", type=Path, default=HERE.parents[1] / "build-release",
                        help="a release build (default: build-release)")
    args = parser.parse_args()
    bench = args.build / "bench/wavetank-bench"
    if not bench.exists():
        parser.error(f"first run: ninja -C {args.build} bench/wavetank-bench")
    if args.rounds < 1:
        parser.error("--rounds must be at least 1")
    with tempfile.TemporaryDirectory() as folder:
        programs = {case: [str(bench), "--json", "--only", case] for case in CASES}
        programs |= build_others(folder)
        rounds = [{name: measure(command) for name, command in programs.items()}
                  for _ in range(args.rounds)]
    for name in programs:
        rate = statistics.median(rates[name] for rates in rounds)
        print(f"{name:16}{rate:10,.0f} commands per CPU second")
        if name == "flow-3":
            record("speeds.commands", f"{rounded(rate)} per second")
    for (case, other), figure in FIGURES.items():
        if other in programs:
            ratios = sorted(rates[case] / rates[other] for rates in rounds)
            median = statistics.median(ratios)
            print(f"{case} to {other}: {median:.2f} ({ratios[0]:.2f} to {ratios[-1]:.2f})")
            record(figure, f"{rounded(median)} times")


if __name__ == "__main__":
    main()

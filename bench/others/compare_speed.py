#!/usr/bin/env python3
"""Compares Wavetank's speed with C-Raft's test fixture and with a loop over etcd's RawNode.

Each commits commands one at a time on three nodes. The programs run in turn, and each measures
its own CPU time after the election. A library whose toolchain is missing is left out.

Wavetank has random network and disk latency, all invariants and the digest, but no trace and no
snapshots. C-Raft's fixture has fixed latencies and its own checks, with a snapshot threshold of 64
and 16 trailing entries. The RawNode loop has no clock and no checks, compacts its MemoryStorage
likewise, and runs with GOMAXPROCS=1 and GOGC=400.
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
WAVETANK = "Wavetank"
FIGURES = {"C-Raft fixture": "speeds.craft-fixture", "etcd RawNode": "speeds.raw-node"}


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
        print("left out: etcd could not be built (it needs Go 1.26)", file=sys.stderr)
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
        programs = {WAVETANK: [str(bench), "--json", "--only", "flow-3"], **build_others(folder)}
        rounds = [{name: measure(command) for name, command in programs.items()}
                  for _ in range(args.rounds)]
    print(f"{'':16}{'commands/CPU s':>15}   Wavetank's ratio: median (range)")
    for name in programs:
        rate = statistics.median(rates[name] for rates in rounds)
        ratios = sorted(rates[WAVETANK] / rates[name] for rates in rounds)
        print(f"{name:16}{rate:15,.0f}   {statistics.median(ratios):.2f}"
              f" ({ratios[0]:.2f} to {ratios[-1]:.2f})")
        if name == WAVETANK:
            record("speeds.commands", f"{rounded(rate)} per second")
        else:
            record(FIGURES[name], f"{rounded(statistics.median(ratios))} times")


if __name__ == "__main__":
    main()

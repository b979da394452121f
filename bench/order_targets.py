#!/usr/bin/env python3
"""Measures `wavetank run --every-order` on the regular scenarios, on one core.

    bench/order_targets.py [OPTION...]   the options go to `wavetank run`, such as --drops 1

Without options it exits with 1 if fewer than 205 of 226 searches complete, or if they take more
than a minute together. The program is $WAVETANK, by default build-release/wavetank.
"""

import os
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from figure_record import record, rounded

CATALOGUE = Path(__file__).resolve().parent.parent / "scenarios"


def main() -> int:
    """Runs the search and prints its figures."""
    options = sys.argv[1:]
    if "--help" in options:
        print(__doc__)
        return 0
    paths = [str(p) for p in sorted(CATALOGUE.glob("*/*.scenario")) if p.parent.name != "bugs"]
    program = os.environ.get("WAVETANK", "build-release/wavetank")
    with tempfile.TemporaryDirectory(prefix="wavetank-") as found:
        command = [program, "run", "--every-order", "-j1", "--no-trace", "--found", found]
        done = subprocess.run(
            command + options + paths, stdout=subprocess.PIPE, text=True, check=False
        )
    if done.returncode not in (0, 1, 3):
        return done.returncode
    seconds = sum(os.times()[2:4])
    states = [int(n) for n in re.findall(r"holds in every order: (\d+) states", done.stdout)]
    failing = re.findall(r"^failed +(\S+)", done.stdout, re.MULTILINE)
    incomplete = re.findall(r"^no progress +(\S+)", done.stdout, re.MULTILINE)
    runs = len(states) + len(failing) + len(incomplete)  # `with` makes several of one file
    print(f"{len(failing)} fail in some order:", *failing, sep="\n  ")
    print(f"{len(incomplete)} reach a limit:", *incomplete, sep="\n  ")
    print(f"{len(states)} of {runs} hold in every order; {seconds:.1f} s of CPU time in all")
    print(f"states: {sum(states)}, median {statistics.median(states or [0]):.0f}")
    if options:
        return 0
    record("speeds.every-order", f"{rounded(seconds)} s, and {len(incomplete)} reach a limit")
    met = len(states) * 226 >= max(runs, len(paths)) * 205 and seconds <= 60
    print("the target is met" if met else "the target is MISSED")
    return 0 if met else 1


if __name__ == "__main__":
    sys.exit(main())

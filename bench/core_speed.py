#!/usr/bin/env python3
"""Records the manual's figures that the benchmark in C measures.

bench/core_speed.py build-release/bench/wavetank-bench
"""

import argparse
import json
import subprocess

from figure_record import record, rounded


def measure(program: str, case: str, key: str) -> float:
    result = float(json.loads(subprocess.check_output([program, "--json", "--only", case]))[key])
    print(f"{case}: {key} {result:,.0f}")
    return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    program = parser.parse_args().program
    rate = measure(program, "short-run-3", "runs_per_s")
    record("speeds.short-tests", f"{rounded(rate)} per second")
    peak_mib = measure(program, "snapshots-3", "peak_kib") / 1024
    record("speeds.memory", f"{rounded(peak_mib)} MiB of memory")


if __name__ == "__main__":
    main()

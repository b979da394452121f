#!/usr/bin/env python3
"""Measures the CPU time that reruns add to the report of a failed line.

    bench/reruns/added_time.py [--seed N] [--count N] [--etcd PROGRAM] WAVETANK

Each scenario is one of the catalogue that passes on the engine, with one mistake that makes a line
fail.  The time of `run` is compared with that of `run --annotate`, which also runs the scenario
twice but has no reruns.  So the difference includes the rest of the report.  The engine's processes
count too.  It fails if the median is above 0.1 s on the built-in core, or 1 s on etcd raft."""

import argparse
import resource
import statistics
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from bench.reruns import mistakes

TARGETS_S = {"native": 0.1, "etcd": 1.0}


def timed(wavetank: str, *arguments: str | Path, cwd: Path) -> tuple[float, str]:
    """The CPU seconds of a run, and its output."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    out = mistakes.run(wavetank, *arguments, cwd=cwd)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, out


def measure(wavetank: str, engine: list[str], seed: int, count: int) -> list[float]:
    added: list[float] = []
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for original, text in mistakes.variants(mistakes.plain_scenarios(), seed):
            (folder / "x.scenario").write_text(text, "utf-8")
            whole, out = timed(wavetank, *engine, "x.scenario", cwd=folder)
            if not mistakes.FAILED_LINE.match(out):
                continue
            if mistakes.run(wavetank, *engine, original, cwd=folder).startswith("passed"):
                plain, _ = timed(wavetank, *engine, "--annotate", "x.scenario", cwd=folder)
                added.append(whole - plain)
            if len(added) == count:
                return added
    sys.exit(f"only {len(added)} scenarios fail")


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=40)
    parser.add_argument("--etcd", type=Path, help="the program that tools/engines builds")
    parser.add_argument("wavetank", type=Path)
    args = parser.parse_args()
    engines: dict[str, list[str]] = {"native": []}
    if args.etcd:
        engines["etcd"] = ["--engine", str(args.etcd.resolve())]
    is_fast = True
    for name, engine in engines.items():
        added = measure(str(args.wavetank.resolve()), engine, args.seed, args.count)
        median = statistics.median(added)
        print(f"{name}: {len(added)} failures, median {median:.3f} s, longest {max(added):.3f} s")
        is_fast &= median <= TARGETS_S[name]
    return 0 if is_fast else 1


if __name__ == "__main__":
    sys.exit(main())

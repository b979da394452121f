#!/usr/bin/env python3
"""Compares the CPU time of the commands that users wait for with that of another build.

    bench/waits/compare.py [--pairs N] OLD NEW [WORKLOAD ...]

OLD and NEW are build folders, each with `wavetank` and the engines etcd and hashicorp.  A workload
uses an engine's plug-in if that build has one.  The builds take turns, and the result is the median
of the ratios.  The engine's processes count too.  It fails if a workload is too slow.

A search plays its first seeds again for remarks, and shrinks those, which OLD may not do.  That
work is in the reported time.  The ratio is that of the time which a longer search adds."""

import argparse
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1]))
from bench.figure_record import record  # noqa: E402

NO_SLOWER = 0.9  # two measurements of one build differ by so much
LONGER = 3  # times the seeds


class Workload(NamedTuple):
    command: str
    speed_up: float = NO_SLOWER  # that is required
    engine: str = ""


FUZZ = "fuzz -j1 --known {root}/sim/engines/{engine}/found --seeds 1..{seeds}"
MEASURE = "run -j1 --measure --seeds 1..21 {here}/real_{engine}.scenario"
PICTURES = "run -j1 --svg --timeline {here}/failing.scenario"
TRACE = "out/json/hour.trace.jsonl"
WORKLOADS = {
    "pictures": Workload(PICTURES, 1.7),
    "failing-hour": Workload("run -j1 {here}/hour_failing.scenario", 1.7),
    "measure-hashicorp": Workload(MEASURE, 1.9, "hashicorp"),
    "fuzz-hashicorp": Workload(FUZZ, 1.3, "hashicorp"),
    "measure-etcd": Workload(MEASURE, engine="etcd"),
    "fuzz-etcd": Workload(FUZZ, engine="etcd"),
    "hour": Workload("run {here}/hour.scenario"),
    "summary": Workload(f"render --summary {TRACE}"),
    "debugger": Workload(f"replay --step {TRACE}"),
}


def cpu_seconds(build: Path, workload: Workload, folder: Path, length: int = 1) -> float:
    fields = {"here": HERE, "root": build.parent, "engine": workload.engine}
    fields["seeds"] = length * (200 if workload.engine == "hashicorp" else 400)
    command = [f"{build}/wavetank", *(word.format(**fields) for word in workload.command.split())]
    if workload.engine:
        plug_in = build / "engines" / f"{workload.engine}.so"
        command += ["--engine", str(plug_in if plug_in.exists() else plug_in.with_suffix(""))]
    if TRACE in workload.command and not (folder / TRACE).exists():
        cpu_seconds(build, WORKLOADS["hour"], folder)
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=folder, input=b"q\n", capture_output=True, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode not in (0, 1):  # several of these scenarios fail on purpose
        sys.exit(f"{' '.join(command)}:\n{done.stderr.decode()}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


class Seconds(NamedTuple):
    reported: float
    compared: float


def measure(build: Path, workload: Workload, folder: Path) -> Seconds:
    seconds = cpu_seconds(build, workload, folder)
    if workload.command != FUZZ:
        return Seconds(seconds, seconds)
    return Seconds(seconds, cpu_seconds(build, workload, folder, LONGER) - seconds)


def main() -> int:
    """Returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("old", type=Path)
    parser.add_argument("new", type=Path)
    parser.add_argument("workloads", nargs="*", metavar="workload", help=", ".join(WORKLOADS))
    args = parser.parse_args()
    is_fast = True
    with tempfile.TemporaryDirectory() as one, tempfile.TemporaryDirectory() as other:
        for name in args.workloads or WORKLOADS:
            pairs = [
                (
                    measure(args.old.resolve(), WORKLOADS[name], Path(one)),
                    measure(args.new.resolve(), WORKLOADS[name], Path(other)),
                )
                for _ in range(args.pairs)
            ]
            ratio = statistics.median(old.compared / new.compared for old, new in pairs)
            seconds = statistics.median(new.reported for _, new in pairs)
            wanted = WORKLOADS[name].speed_up
            print(f"{name}: {seconds:.2f} s, {ratio:.2f} times as fast ({wanted} wanted)")
            record(f"waits.{name}", f"{seconds:.1f} s")
            is_fast &= ratio >= wanted
    return 0 if is_fast else 1


if __name__ == "__main__":
    sys.exit(main())

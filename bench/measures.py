"""Repeats two experiments of the thesis, and measures what `run --measure` costs."""

import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from bench.figure_record import record
from bench.measured import measured

THESIS = """cluster 5
option latency 30ms..40ms
option election_timeout 300ms..600ms
option heartbeat 150ms
preset elected n1
crash {down}
await leader within 30s
"""
LOAD = """cluster 5
preset elected n1
load "add 1" every 10ms{to}
isolate n1
advance {seconds}s
heal
advance {seconds}s
"""


def repeats_thesis(name: str, down: str, mean_ms: int, bound_ms: int) -> bool:
    times = sorted(measured(THESIS.format(down=down), 100_000)["await"])
    mean, tail = statistics.fmean(times), times[len(times) * 999 // 1000]
    print(f"{down} down: mean {mean:.0f} ms, 99.9% within {tail:.0f} ms")
    record(f"thesis.{name}", f"{mean_ms}", f"{mean:.0f}", f"{bound_ms:,}", f"{tail:,.0f}")
    return abs(mean / mean_ms - 1) <= 0.1 and tail <= bound_ms


def instructions(scenario: str, seeds: int, *options: str) -> int:
    """Of all processes."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "x.scenario").write_text(scenario, "utf-8")
        command = ["valgrind", "--tool=callgrind", os.environ["WAVETANK"], "run", "-j1", *options]
        command += [f"--seeds=1..{seeds}", "x.scenario"]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True)
    return sum(map(int, re.findall(r"Collected : (\d+)", done.stderr)))


def overhead(scenario: str, seeds: int) -> float:
    return instructions(scenario, seeds, "--measure") / instructions(scenario, seeds)


def cpu_seconds(seconds: int, seeds: int, to: str) -> float:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    measured(LOAD.format(seconds=seconds, to=to), seeds, "-j1")
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def growth(seconds: int, seeds: int, to: str = "") -> float:
    """The median of three alternating pairs."""
    return statistics.median(
        cpu_seconds(seconds, seeds, to) / cpu_seconds(5, 20, to) for _ in range(3)
    )


def is_within(name: str, ratio: float, limit: float) -> bool:
    print(f"{name}: {ratio:.2f} times, at most {limit}")
    return ratio <= limit


if __name__ == "__main__":
    results = [
        repeats_thesis("one-down", "n1", 475, 1500),
        repeats_thesis("two-down", "n1 n2", 650, 3000),
        is_within("election", overhead(THESIS.format(down="n1"), 2000), 1.15),
        is_within("load", overhead(LOAD.format(seconds=1, to=""), 50), 1.15),
        is_within("seeds", growth(5, 200), 12),
        is_within("time", growth(50, 20), 12),
        is_within("time-to-all", growth(50, 20, " to all"), 12),
    ]
    sys.exit(not all(results))

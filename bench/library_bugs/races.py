#!/usr/bin/env python3
"""Tests the search for races between the goroutines of one node.

    bench/library_bugs/races.py              all rows
    bench/library_bugs/races.py false:lab    one row

The rows:

    hashicorp      one search of the unchanged hashicorp/raft must find its issue 695
    false:ENGINE   20,000 runs of a correct lab, template, parallel or hashicorp find no cause

`false` alone stands for all four engines. `parallel` is the template with a leader that writes
beside its followers. A cause of hashicorp/raft is true if sim/engines/hashicorp/found records it.

A second call continues the first. The program is $WAVETANK, by default build-release/wavetank.
Needs Linux and Go.
"""

import argparse
import functools
import json
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from detection import (
    LONG_SEARCH_RUNS,
    Detector,
    Result,
    Results,
    argument_parser,
    exit_with,
    first_seeds,
)
from edited_library import ENGINES, ROOT, BenchmarkError
from race_engines import CORRECT, Builder

from bench.figure_record import record, recorded_causes

TRUE_CAUSES = ENGINES / "hashicorp/found"
ISSUE_695 = TRUE_CAUSES / "deposed_leader_appends.scenario"
COMMANDS_MAX = 10
RUNS = {"hashicorp": LONG_SEARCH_RUNS["hashicorp"]}
# A result is stored after so many runs, so that an interruption loses no more.
RUNS_AT_A_TIME = 2000


def report(met: bool, text: str) -> bool:
    print(f"{'met' if met else 'MISSED':8}{text}", flush=True)
    return met


def cause_of(scenario: Path) -> str:
    return next(iter(recorded_causes(scenario)), "")


def count_commands(scenario: Path) -> int:
    """Without the header and the sections' titles."""
    other = {"scenario", "cluster", "engine", "option", "tolerant", "section", "seed", "end"}
    lines = [line.split() for line in scenario.read_text("utf-8").splitlines()]
    return sum(words[0] not in other and words[0][0] != "#" for words in lines if words)


class Benchmark:
    """Each public method measures a row, prints it, and returns whether its target is met."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.builder = Builder(options.program, ROOT / "tests/engines/lab_with_locks", options.work)
        self.results = Results(options.work / "results.json")
        self.false_causes: list[list[str]] = []  # the files of each engine

    def stored(self, key: str, measure: Callable[[], Result]) -> Result:
        """A result of another build is measured anew."""
        return self.results.get(f"{key} {self.builder.build}", False, measure)

    def hashicorp(self, _name: str) -> bool:
        runs = self.options.search_runs or RUNS["hashicorp"]

        def measure() -> Result:
            engine = ["--engine", str(self.builder.engine("hashicorp"))]
            detector = Detector(self.options.program, engine, self.options.work / "hashicorp", 0)
            folder, known = detector.empty_folder("695"), detector.work / ISSUE_695.name
            known.write_text(re.sub(r"(?m)^ *expect .*", "", ISSUE_695.read_text("utf-8")))
            if not (wanted := cause_of(detector.shrunk(engine, known))):
                raise BenchmarkError(f"{ISSUE_695} shows no violation")
            result = Result("fuzz", 0, detector.build)

            def is_found() -> bool:
                for path in folder.glob("*.scenario"):
                    if cause_of(path) == wanted and count_commands(path) <= COMMANDS_MAX:
                        result.finding = str(path)
                return bool(result.finding)

            result.cpu_s = detector.search(engine, folder, first_seeds(runs), is_found)
            is_found()
            return result

        result = self.stored(f"695 {runs} runs", measure)
        outcome = f"is found in {result.finding}" if result.finding else "is not found"
        return report(
            bool(result.finding),
            f"within {runs} runs, hashicorp/raft#695 {outcome} "
            f"(with at most {COMMANDS_MAX} commands)",
        )

    def fuzz(self, engine: Path, first: int, last: int, *options: str) -> list[dict[str, Any]]:
        """Returns the new findings."""
        command = [str(self.options.program), "fuzz", "-j1", "--json", f"--engine={engine}"]
        command += [f"--seeds={first}..{last}", *options]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode not in (0, 1):
            raise BenchmarkError(f"{' '.join(command)} has failed:\n{done.stderr}")
        *findings, summary = map(json.loads, done.stdout.splitlines())
        if summary["runs"] != last - first + 1:
            raise BenchmarkError(f"{' '.join(command)} has made only {summary['runs']} runs")
        return [finding for finding in findings if not finding["known"]]

    def false(self, name: str) -> bool:
        found = f"{self.options.work}/false/{name}"
        known = TRUE_CAUSES if name == "hashicorp" else None

        def measure(first: int, last: int) -> Result:
            options = [f"--found={found}/{first}", *([f"--known={known}"] if known else [])]
            new = self.fuzz(self.builder.engine(name), first, last, *options)
            return Result("fuzz", 0, self.builder.build, "\n".join(it["file"] for it in new))

        causes: dict[str, str] = {}
        end = self.options.first_seed + self.options.runs
        for first in range(self.options.first_seed, end, RUNS_AT_A_TIME):
            last = min(first + RUNS_AT_A_TIME, end) - 1
            part = functools.partial(measure, first, last)
            for path in self.stored(f"false {name} {first}..{last}", part).finding.splitlines():
                causes.setdefault(Path(path).name, path)
        text = f"{self.options.runs} runs of {name} have {len(causes)} causes that are not known"
        self.false_causes.append(list(causes.values()))
        return report(not causes, "\n        ".join([text, *causes.values()]))


def main() -> bool:
    parser = argument_parser(__doc__, RUNS, names="measure only these rows")
    parser.add_argument("--runs", type=int, default=20_000, help="of each correct engine")
    parser.add_argument("--first-seed", type=int, default=1, help="of those runs")
    options = parser.parse_args()
    rows = ["hashicorp", *(f"false:{name}" for name in CORRECT)]
    chosen: list[str] = []
    for word in options.names or rows:
        fitting = [row for row in rows if word in (row, row.partition(":")[0])]
        if not fitting:
            parser.error(f"there is no row {word}; the rows are {', '.join(rows)}")
        chosen += fitting
    options.work /= "races"
    options.work.mkdir(parents=True, exist_ok=True)
    benchmark = Benchmark(options)
    kinds = {"hashicorp": benchmark.hashicorp, "false": benchmark.false}
    met = [kinds[kind](name) for kind, _, name in (r.partition(":") for r in chosen)]
    if len(benchmark.false_causes) == len(CORRECT):
        runs = options.runs * len(CORRECT)
        files = [file for files in benchmark.false_causes for file in files]
        record("false-findings.races", f"{len(files)} in {runs:,} runs", findings=files)
    return all(met)


if __name__ == "__main__":
    exit_with(main)

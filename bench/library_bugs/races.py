#!/usr/bin/env python3
"""Measures how well `wavetank fuzz` finds races between the goroutines of one node.

    bench/library_bugs/races.py                          all rows
    bench/library_bugs/races.py lab --mistakes FOLDER    further mistakes
    bench/library_bugs/races.py lab:entries_not_copied   one mistake, anew

The rows:

    lab            each mistake is edited into tests/engines/lab_with_locks, and gets one search
    hashicorp      one search of the unchanged hashicorp/raft must find its issue 695
    writes         five bugs around writes in the template, each with its step, within 2,000 runs
    false:ENGINE   20,000 runs of a correct lab, template, parallel or hashicorp find no cause
    rate:ENGINE    events per CPU second, compared with a build that has no points to stop at

`false` and `rate` alone stand for all four engines. `parallel` is the template with a leader that
writes beside its followers.

A mistake is a file NAME.toml like those in lab_mistakes/. Each of its edits replaces the only
occurrence of `old` in `file` by `new`. A finding counts if it fails with the mistake and passes
without it. A cause of hashicorp/raft is true if sim/engines/hashicorp/found records it.

A second call continues the first. The program is $WAVETANK, by default build-release/wavetank.
Needs Linux and Go.
"""

import argparse
import functools
import json
import math
import os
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
from edited_library import ENGINES, ROOT, BenchmarkError, digest
from race_engines import CORRECT, WRITE_BUGS, Builder, Mistake, read_mistakes

from bench import failing_seeds
from bench.figure_record import record

HERE = Path(__file__).resolve().parent
TRUE_CAUSES = ENGINES / "hashicorp/found"
ISSUE_695 = TRUE_CAUSES / "deposed_leader_appends.scenario"
COMMANDS_MAX = 10
RUNS = {name: LONG_SEARCH_RUNS[name] for name in ("lab", "hashicorp")}
RATE_PERCENT, RATE_SEEDS = 80, 300
# A result is stored after so many runs, so that an interruption loses no more.
RUNS_AT_A_TIME = 2000
WRITE_RUNS, WRITE_RUNS_AT_A_TIME = 2000, 100
# What the report must show: the broken rule, or the failed write.
WRITE_STEPS = {
    "early_vote": "A vote is on the voter's disk before it is sent",
    "early_ack": "A node saves entries before it acknowledges or counts them",
    "counts_unsaved": "counts itself to commit",
    "ignored_error": "but does not write it to its log",
    "stale_last_index": "storage error: write fails",
}


def report(met: bool, text: str) -> bool:
    print(f"{'met' if met else 'MISSED':8}{text}", flush=True)
    return met


def cause_of(scenario: Path) -> str:
    record_line = r"(?m)^# Cause for --known(?: while this passes)?: (.*)"
    match = re.search(record_line, scenario.read_text("utf-8"))
    return match[1] if match else ""


def count_commands(scenario: Path) -> int:
    """Without the header and the sections' titles."""
    other = {"scenario", "cluster", "option", "tolerant", "section", "seed", "end"}
    lines = [line.split() for line in scenario.read_text("utf-8").splitlines()]
    return sum(words[0] not in other and words[0][0] != "#" for words in lines if words)


class Benchmark:
    """Each public method measures a row, prints it, and returns whether its target is met."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.builder = Builder(options.program, options.solution, options.work)
        self.results = Results(options.work / "results.json")
        self.false_causes: list[int] = []

    def stored(self, key: str, again: bool, measure: Callable[[], Result]) -> Result:
        """A result of another build is measured anew."""
        return self.results.get(f"{key} {self.builder.build}", again, measure)

    def mistake(self, mistake: Mistake, again: bool) -> bool:
        runs = self.options.search_runs or RUNS["lab"]

        def measure() -> Result:
            correct = ["--engine", str(self.builder.engine("lab"))]
            # The row false:lab shows that the correct solution has no causes.
            detector = Detector(self.options.program, correct, self.options.work / "lab", 0)
            engine = ["--engine", str(self.builder.engine("lab", mistake.edits))]
            return detector.fuzz(mistake.name, engine, runs)

        key = f"{mistake.name} {digest(mistake, runs)}"
        result = self.stored(key, again, measure)
        print(f"{mistake.name:38}{result.describe(result.build)}", flush=True)
        return bool(result.finding)

    def lab(self, name: str) -> bool:
        mistakes = read_mistakes(self.options.mistakes)
        if name:
            if name not in mistakes:
                raise BenchmarkError(f"{self.options.mistakes} has no {name}.toml")
            return self.mistake(mistakes[name], again=True)
        found = sum(self.mistake(mistake, again=False) for mistake in mistakes.values())
        record("bugs.races", f"{found} of {len(mistakes)}")
        is_bundled = self.options.mistakes == HERE / "lab_mistakes"
        required = 6 if is_bundled else math.ceil(len(mistakes) * 7 / 10)
        return report(
            found >= required, f"{found} of {len(mistakes)} mistakes are found; {required} must be"
        )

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

        result = self.stored(f"695 {runs} runs", False, measure)
        outcome = f"is found in {result.finding}" if result.finding else "is not found"
        return report(
            bool(result.finding),
            f"within {runs} runs, hashicorp/raft#695 {outcome} "
            f"(with at most {COMMANDS_MAX} commands)",
        )

    def fuzz(
        self, engine: Path, first: int, last: int, *options: str
    ) -> tuple[list[dict[str, Any]], float]:
        """Returns the new findings, and the events per CPU second."""
        command = [str(self.options.program), "fuzz", "-j1", "--json", f"--engine={engine}"]
        command += [f"--seeds={first}..{last}", *options]
        before = sum(os.times()[2:4])
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        cpu_s = sum(os.times()[2:4]) - before
        if done.returncode not in (0, 1):
            raise BenchmarkError(f"{' '.join(command)} has failed:\n{done.stderr}")
        *findings, summary = map(json.loads, done.stdout.splitlines())
        if summary["runs"] != last - first + 1:
            raise BenchmarkError(f"{' '.join(command)} has made only {summary['runs']} runs")
        new = [finding for finding in findings if not finding["known"]]
        return new, summary["events"] / cpu_s

    def write_bug(self, name: str) -> bool:
        engine, folder = self.builder.engine(name), self.options.work / "writes"
        run = [str(self.options.program), "run", f"--out={folder}", f"--engine={engine}"]
        for last in range(WRITE_RUNS_AT_A_TIME, WRITE_RUNS + 1, WRITE_RUNS_AT_A_TIME):
            first = last - WRITE_RUNS_AT_A_TIME + 1
            for finding in self.fuzz(engine, first, last, f"--found={folder / name}")[0]:
                path = finding["file"]
                done = subprocess.run([*run, path], capture_output=True, text=True, check=False)
                if WRITE_STEPS[name] in " ".join(done.stdout.split()):
                    return report(True, f"{name} is found within {last} runs: {path}")
        return report(False, f"{name} is not found with its step in {WRITE_RUNS} runs")

    def writes(self, _name: str) -> bool:
        found = sum(self.write_bug(name) for name in WRITE_BUGS)
        record("bugs.writes", f"{found} of {len(WRITE_BUGS)}")
        return found == len(WRITE_BUGS)

    def false(self, name: str) -> bool:
        found = f"{self.options.work}/false/{name}"
        known = TRUE_CAUSES if name == "hashicorp" else None
        taken: set[str] = set()  # the findings whose seeds .ci/long has

        def engine() -> list[str]:
            return [f"--engine={self.builder.engine(name)}"]

        def measure(first: int, last: int) -> Result:
            options = [f"--found={found}/{first}", *([f"--known={known}"] if known else [])]
            new, _ = self.fuzz(self.builder.engine(name), first, last, *options)
            files = [finding["file"] for finding in new]
            if failing_seeds.hand_over([failing_seeds.seeds_of(name, it, last) for it in new]):
                taken.update(files)
            return Result("fuzz", 0, self.builder.build, "\n".join(files))

        if failing_seeds.IS_REPEAT:
            failing_seeds.repeat_fuzz(name, str(self.options.program), engine, found, known)
            return True
        causes: dict[str, str] = {}
        end = self.options.first_seed + self.options.runs
        for first in range(self.options.first_seed, end, RUNS_AT_A_TIME):
            last = min(first + RUNS_AT_A_TIME, end) - 1
            part = functools.partial(measure, first, last)
            for path in self.stored(
                f"false {name} {first}..{last}", False, part
            ).finding.splitlines():
                causes.setdefault(Path(path).name, path)
        text = f"{self.options.runs} runs of {name} have {len(causes)} causes that are not known"
        self.false_causes.append(len(causes))
        report(not causes, "\n        ".join([text, *causes.values()]))
        return taken.issuperset(causes.values())

    def rate(self, name: str) -> bool:
        def measure(stops: bool) -> Result:
            """cpu_s is for a million events. The first search finds and shrinks the causes."""
            engine, known = (
                self.builder.engine(name, stops=stops),
                f"{self.options.work}/rate/{name}-{stops}",
            )
            new, rate = self.fuzz(engine, 1, RATE_SEEDS, f"--found={known}")
            if new:
                _, rate = self.fuzz(
                    engine, 1, RATE_SEEDS, f"--known={known}", f"--found={known}-again"
                )
            return Result("fuzz", 1e6 / rate, self.builder.build)

        without = 1e6 / self.stored(f"rate {name} before", False, lambda: measure(False)).cpu_s
        with_stops = 1e6 / self.stored(f"rate {name}", False, lambda: measure(True)).cpu_s
        return report(
            100 * with_stops >= RATE_PERCENT * without,
            f"{name} has {with_stops:,.0f} events per CPU second, {with_stops / without:.0%} of "
            f"the rate without preemption; {RATE_PERCENT}% is required",
        )


def main() -> bool:
    parser = argument_parser(__doc__, RUNS, names="measure only these rows")

    def folder(path: str) -> Path:
        return Path(path).resolve()

    parser.add_argument(
        "--mistakes", type=folder, default=HERE / "lab_mistakes", help="their folder"
    )
    parser.add_argument(
        "--solution",
        type=folder,
        default=ROOT / "tests/engines/lab_with_locks",
        help="another correct solution, which the mistakes edit",
    )
    parser.add_argument("--runs", type=int, default=20_000, help="of each correct engine")
    parser.add_argument("--first-seed", type=int, default=1, help="of those runs")
    options = parser.parse_args()
    rows = ["lab", "hashicorp", "writes"]
    rows += [f"{row}:{name}" for row in ("false", "rate") for name in CORRECT]
    chosen: list[str] = []
    for word in options.names or rows:
        fitting = [row for row in rows if word in (row, row.partition(":")[0])]
        if not fitting and not word.startswith("lab:"):
            parser.error(f"there is no row {word}; the rows are {', '.join(rows)}")
        chosen += fitting or [word]
    options.work /= "races"
    options.work.mkdir(parents=True, exist_ok=True)
    benchmark = Benchmark(options)
    kinds = {
        "lab": benchmark.lab,
        "hashicorp": benchmark.hashicorp,
        "writes": benchmark.writes,
        "false": benchmark.false,
        "rate": benchmark.rate,
    }
    met = [kinds[kind](name) for kind, _, name in (r.partition(":") for r in chosen)]
    if len(benchmark.false_causes) == len(CORRECT):
        runs = options.runs * len(CORRECT)
        record("false-findings.races", f"{sum(benchmark.false_causes)} in {runs:,} runs")
    return all(met)


if __name__ == "__main__":
    exit_with(main)

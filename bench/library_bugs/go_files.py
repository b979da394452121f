#!/usr/bin/env python3
"""Measures how well `wavetank fuzz` tests the own files of a library in Go.

    bench/library_bugs/go_files.py                          all rows
    bench/library_bugs/go_files.py bugs --mistakes FOLDER   further mistakes
    bench/library_bugs/go_files.py false --runs 500         a shorter search

The rows:

    bugs           each mistake is edited into docs/examples/own_files, and gets one search
    false:ENGINE   10,000 runs of that example, or of hashicorp with `files`, find no new cause
    cost           the CPU time of hashicorp's runs with `files`, against the same seeds without

`false` alone stands for both engines. A mistake is a file NAME.toml like those in file_mistakes/.
A finding counts if it is short, and passes without the mistake. A cause of hashicorp/raft is true
if sim/engines/hashicorp/found records it.

The program is $WAVETANK, by default build-release/wavetank. Needs Linux and Go.
"""

import argparse
import json
import os
import shutil
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from detection import argument_parser, exit_with
from edited_library import (
    ENGINES,
    ROOT,
    BenchmarkError,
    DoesNotCompile,
    Files,
    digest,
    read_files,
    tool,
    write_files,
)
from race_engines import Mistake, Replacement, read_mistakes, replaced
from races import TRUE_CAUSES, cause_of, count_commands, report

from bench.figure_record import record

HERE = Path(__file__).resolve().parent
SEARCH_RUNS, COMMANDS_MAX, COST_RUNS = 2000, 12, 300
# Each sync is a write, so the same seeds have 1.7 times the events. The rest is real I/O.
COST_MAX = 3.5
RUNS_AT_A_TIME = 50  # a search for a mistake ends with the first such part that finds it

# The search turns a mode on only in some runs. These edits give all runs files, or none.
NO_MODE = [
    Replacement("hashicorp.go", "modeTrailing, modeFiles,", "modeTrailing,"),
    Replacement("hashicorp.go", "OwnFilesMode: modeFiles,", ""),
]
NO_FILES = [*NO_MODE, Replacement("hashicorp.go", ', "own_files"', "")]


@dataclass
class Search:
    findings: list[Path]  # the new ones
    cpu_s: float


class Benchmark:
    """Each row is a method that prints its result, and returns whether its target is met."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options, self.work = options, options.work / "go_files"
        self.binding = read_files(ENGINES / "sdk/go")

    def build(self, place: str, files: Files) -> Path:
        """`place` is the adapter's folder below sim/engines, from which it finds the binding."""
        engine: Path = self.work / "built" / digest(files, self.binding) / "engine"
        if not engine.exists():
            folder = self.work / "engines" / place
            write_files(self.work / "engines/sdk/go", self.binding)
            write_files(folder, files)
            builder = ["go", "run", "wavetank/goroutines/builder", "-ldflags=-w", "-o", str(engine)]
            tool(folder, *builder, error=DoesNotCompile)
        return engine

    def example(self, edits: Sequence[Replacement] = ()) -> Path:
        files = read_files(ENGINES / "new/goroutines")
        files |= read_files(ROOT / "docs/examples/own_files")
        return self.build("new/goroutines", replaced(files, edits))

    def hashicorp(self, edits: Sequence[Replacement]) -> Path:
        return self.build("hashicorp", replaced(read_files(ENGINES / "hashicorp"), edits))

    def fuzz(self, engine: Path, seeds: range, name: str, *known: Path) -> Search:
        found = self.work / "found" / name
        shutil.rmtree(found, ignore_errors=True)
        command = [str(self.options.program), "fuzz", "-j1", "--json", f"--engine={engine}"]
        command += [f"--seeds={seeds[0]}..{seeds[-1]}", f"--found={found}"]
        command += [f"--known={folder}" for folder in known]
        before = sum(os.times()[2:4])
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        cpu_s = sum(os.times()[2:4]) - before
        if done.returncode not in (0, 1):
            raise BenchmarkError(f"{' '.join(command)} has failed:\n{done.stderr}")
        *findings, summary = map(json.loads, done.stdout.splitlines())
        if summary["runs"] != len(seeds):
            raise BenchmarkError(f"{' '.join(command)} has made only {summary['runs']} runs")
        return Search([Path(each["file"]) for each in findings if not each["known"]], cpu_s)

    def counts(self, finding: Path) -> bool:
        command = [str(self.options.program), "run", "--no-trace", f"--engine={self.example()}"]
        done = subprocess.run([*command, str(finding)], capture_output=True, check=False)
        return done.returncode == 0 and count_commands(finding) <= COMMANDS_MAX

    def finds(self, mistake: Mistake) -> bool:
        engine, runs = self.example(mistake.edits), self.options.search_runs or SEARCH_RUNS
        for first in range(1, runs + 1, RUNS_AT_A_TIME):
            seeds = range(first, min(first + RUNS_AT_A_TIME, runs + 1))
            for finding in filter(self.counts, self.fuzz(engine, seeds, mistake.name).findings):
                commands = count_commands(finding)
                print(f"{mistake.name:26}within {seeds[-1]} runs, {commands} commands: {finding}")
                return True
        print(f"{mistake.name:26}not found in {runs} runs")
        return False

    def bugs(self, _name: str) -> bool:
        mistakes = read_mistakes(self.options.mistakes)
        found = sum(map(self.finds, mistakes.values()))
        record("bugs.go-files", f"{found} of {len(mistakes)}")
        return report(found == len(mistakes), f"{found} of {len(mistakes)} mistakes are found")

    def false(self, name: str) -> bool:
        runs = self.options.runs
        if name == "example":
            search = self.fuzz(self.example(), range(1, runs + 1), name)
        else:
            search = self.fuzz(self.hashicorp(NO_MODE), range(1, runs + 1), name, TRUE_CAUSES)
            # Many of these files need the simulated disk, and so hide nothing on this build.
            recorded = set(map(cause_of, TRUE_CAUSES.rglob("*.scenario")))
            search.findings = [path for path in search.findings if cause_of(path) not in recorded]
        record(f"false-findings.go-files-{name}", f"{len(search.findings)} in {runs:,} runs")
        text = f"{runs} runs of {name} have {len(search.findings)} causes that are not known"
        return report(not search.findings, "\n        ".join([text, *map(str, search.findings)]))

    def cost(self, _name: str) -> bool:
        def seconds(engine: Path) -> float:
            """Without shrinking, and without the start, which runs the known causes' files."""
            seeds, known = range(1, COST_RUNS + 2), [TRUE_CAUSES]
            search = self.fuzz(engine, seeds, "first", *known)
            if search.findings:
                known.append(search.findings[0].parent)
                search = self.fuzz(engine, seeds, "cost", *known)
            return search.cpu_s - self.fuzz(engine, seeds[:1], "cost", *known).cpu_s

        with_files, without = seconds(self.hashicorp(NO_MODE)), seconds(self.hashicorp(NO_FILES))
        record("go-files.cost", f"{with_files / without:.1f}")
        return report(
            with_files <= COST_MAX * without,
            f"{COST_RUNS} runs take {with_files:.1f} s with files and {without:.1f} s without: "
            f"{with_files / without:.2f} times, of at most {COST_MAX}",
        )


def main() -> bool:
    parser = argument_parser(__doc__, {"a mistake": SEARCH_RUNS}, names="measure only these rows")
    parser.add_argument(
        "--mistakes", type=Path, default=HERE / "file_mistakes", help="their folder"
    )
    parser.add_argument("--runs", type=int, default=10_000, help="of each correct engine")
    options = parser.parse_args()
    rows = ["bugs", "false:example", "false:hashicorp", "cost"]
    chosen: list[str] = []
    for word in options.names or rows:
        fitting = [row for row in rows if word in (row, row.partition(":")[0])]
        if not fitting:
            parser.error(f"there is no row {word}; the rows are {', '.join(rows)}")
        chosen += fitting
    benchmark = Benchmark(options)
    kinds = {"bugs": benchmark.bugs, "false": benchmark.false, "cost": benchmark.cost}
    met = [kinds[kind](name) for kind, _, name in (row.partition(":") for row in chosen)]
    return all(met)


if __name__ == "__main__":
    exit_with(main)

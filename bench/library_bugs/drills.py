#!/usr/bin/env python3
"""Measures the drills of `wavetank fuzz --against` on edited libraries.

    fixes     A bug of unseen_bugs.toml should be worse than its fix, or be found by one build.
    mutants   So should a mutant of slower_mutants.toml, compared with its library.
    chance    A build that only draws other random numbers must be neither worse nor better.

Each comparison gets the seeds of about a minute.  Only their drills are run, because no other run
can give such a line.  The program is $WAVETANK, by default build-release/wavetank.
Needs Linux, Go and Cargo.
"""

import argparse
import functools
import json
import shutil
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

import slower_mutants
import unseen_bugs
from detection import Detector, argument_parser, exit_with, run
from edited_library import ENGINES, BenchmarkError, Edit, Library, tool
from real_bugs import read_bugs
from two_builds import build_neutral

from bench.figure_record import record

SEEDS = {"etcd": 2100, "hashicorp": 700, "openraft": 700, "template": 7000}
DRILL_ONE_IN = 7  # as in scenarios/search/drill.c
REQUIRED = {"fixes": 4, "mutants": 7}
# Each replacement draws N more numbers before an election timeout.
DRAWS = {
    "etcd": ("r.randomizedElectionTimeout = r.el", "for range N { globalRand.Intn(2) }; "),
    "hashicorp": ("extra := time.Duration(rand", "for i := 0; i < N; i++ { rand.Int63() }; "),
    "template": (
        "sim_outbox_timer(&s->out, SIM_TIMER_ELECTION,",
        "for (int i = 0; i <= N; i++) ",
    ),
}


def runs_ended(folder: Path) -> int:
    """According to the shard's record.  After the last run, only differences are shrunk."""
    records = [json.loads(path.read_bytes()) for path in folder.glob("shard-*.json")]
    return sum(r["runs"] - r["outcomes"]["not_judged"].get("unfinished", 0) for r in records)


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.program: Path = options.program
        self.work: Path = options.work
        self.seeds: int = options.search_runs or 0
        self.library = functools.cache(lambda name: Library(name, self.work))

    def compare(self, name: str, kind: str, new: Path, old: Path, wanted: str) -> str:
        """The first line whose file matches `wanted`, or nothing."""
        folder, seeds = self.work / "drills" / name, self.seeds or SEEDS[kind]
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        command = [str(self.program), "fuzz", "-j1", f"--engine={new}", f"--against={old}"]
        command += [f"--seeds=1..{seeds}", f"--shard={DRILL_ONE_IN}/{DRILL_ONE_IN}", "--found=."]

        def is_done() -> bool:
            return any(folder.glob(wanted)) or runs_ended(folder) >= seeds // DRILL_ONE_IN

        process = run(command, folder, is_done)
        if not process.was_stopped and process.code not in (0, 1):
            raise BenchmarkError(f"{' '.join(command)} has failed:\n{process.errors}")
        lines = [path.read_text("utf-8").split("\n")[0][2:] for path in folder.glob(wanted)]
        print(f"{name:42}{process.cpu_s:4.0f} s  {min(lines, default='no line')}", flush=True)
        return min(lines, default="")

    def notices(self, name: str, kind: str, edits: Sequence[Edit]) -> bool:
        library = self.library(kind)
        new, old = library.build(edits), library.build()
        if self.compare(name, kind, new, old, "worse-*"):
            return True
        detector = Detector(self.program, ["--engine", str(old)], library.work, unchanged_runs=0)
        runs, known = self.seeds or unseen_bugs.RUNS[kind], ENGINES / kind / "found"
        result = unseen_bugs.search(detector, name, ["--engine", str(new)], known, runs)
        print(f"    with one build: {result.describe(detector.build)}", flush=True)
        return bool(result.finding)

    def build_template(self, name: str, edit: Callable[[str], str]) -> Path:
        folder = self.work / "templates" / name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        tool(folder, str(self.program), "new", "--engine", "c", "mine")
        source = folder / "mine/mine.c"
        source.write_text(edit(source.read_text("utf-8")), "utf-8")
        tool(source.parent, "make")
        return source.with_suffix(".so")

    def is_quiet(self, kind: str, draws: int) -> bool:
        name, (anchor, loop) = f"{kind}-{draws}", DRAWS[kind]

        def edit(source: str) -> str:
            return source.replace(anchor, loop.replace("N", str(draws)) + anchor)

        if kind == "template":
            new, old = self.build_template(name, edit), self.build_template("plain", str)
        else:
            new, old = build_neutral(self.library(kind), edit), self.library(kind).build()
        line = self.compare(name, kind, new, old, "[wb]*.scenario")
        if not any((self.work / "drills" / name).glob("difference-*")):
            raise BenchmarkError(f"{name} does not draw other numbers")
        return not line


def score(part: str, results: list[bool]) -> bool:
    required = REQUIRED.get(part, len(results))
    record(f"drills.{part}", f"{sum(results)} of {len(results)}")
    print(f"{part}: {sum(results)} of {len(results)}; {required} are required", file=sys.stderr)
    return sum(results) >= required


def main() -> bool:
    parser = argument_parser(__doc__, SEEDS, "measure only these parts")
    options = parser.parse_args()
    bench, bugs = Bench(options), read_bugs("unseen_bugs.toml").values()
    counts = {"template": 10, "etcd": 5, "hashicorp": 5}
    parts = {
        "fixes": (bench.notices(bug.name, bug.library, bug.edits) for bug in bugs),
        "mutants": (
            bench.notices(f"{kind}-{name}", kind, [edit])
            for kind in slower_mutants.SUBJECTS
            for name, edit in slower_mutants.labelled(bench.library(kind))
        ),
        "chance": (bench.is_quiet(kind, n + 1) for kind in counts for n in range(counts[kind])),
    }
    if unknown := set(options.names) - parts.keys():
        parser.error(f"there is no part {', '.join(sorted(unknown))}")
    met = [score(part, list(parts[part])) for part in options.names or parts]
    return all(met)


if __name__ == "__main__":
    exit_with(main)

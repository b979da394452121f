#!/usr/bin/env python3
"""Measures the verdicts of `wavetank fuzz --against --allow-differences`.

    planted   A planted bug must be `introduced` by the first seed at which a plain search fails.
    faulty    A faulty edit of the C template, as the old build, must be `fixed`.
    harmless  An edit of timers, in builds that share a bug, must give neither word, nor
              `more often`.
    fixes     A bad fix of fixes.toml must fail if a plain search finds a new cause in it.  The
              correct fixes that fail are counted.

It also counts the lines of the output for `faulty` and `harmless`, whose edits change one line.
The edits are in verdicts.toml.  The program is $WAVETANK, by default build-release/wavetank.
Needs Linux and a C compiler.
"""

import argparse
import itertools
import json
import re
import shutil
import statistics
import tomllib
from collections.abc import Sequence
from pathlib import Path

from detection import COMMON_OPTIONS, argument_parser, exit_with, run
from edited_library import ROOT, BenchmarkError, tool

from bench.figure_record import record

TEMPLATE = ROOT / "sim/engines/new/c"
RUNS, PLAIN_RUNS = 200, 2000
REQUIRED_PERCENT = {"planted": 95, "faulty": 90, "harmless": 95, "fixes": 100}
LINES_MAX = 40
CLASS = re.compile(r"^(introduced|fixed|in both|undecided)  ", re.MULTILINE)
Edit = Sequence[str]  # a text of the template, and its replacement


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.program = str(options.program)
        self.work: Path = options.work / "verdicts"
        self.runs: int = options.search_runs or RUNS
        self.lines: list[int] = []
        shutil.rmtree(self.work, ignore_errors=True)
        self.work.mkdir(parents=True)

    def build(self, name: str, *edits: Edit) -> str:
        folder = self.work / name
        folder.mkdir(exist_ok=True)
        sources = {file: (TEMPLATE / file).read_text("utf-8") for file in ("raft.c", "my_raft.c")}
        for before, after in edits:
            if sum(text.count(before) for text in sources.values()) != 1:
                raise BenchmarkError(f"the template does not have this text once: {before}")
            sources = {file: text.replace(before, after) for file, text in sources.items()}
        for file, text in sources.items():
            (folder / file).write_text(text, "utf-8")
        flags = "-g", "-shared", "-fPIC", f"-I{ROOT}", f"-I{TEMPLATE}"
        tool(folder, "cc", *flags, "-o", "mine.so", *sources)
        return str(folder / "mine.so")

    def fuzz(self, *words: str) -> str:
        command = [self.program, "fuzz", *COMMON_OPTIONS, *words]
        process = run(command, self.work)
        if process.code not in (0, 1):
            raise BenchmarkError(f"{' '.join(command)} has failed:\n{process.errors}")
        return process.output

    def compare(self, name: str, runs: int, *builds: str) -> str:
        output = self.fuzz(*builds, "--allow-differences", f"--seeds=1..{runs}", f"--found={name}")
        (self.work / f"{name}.txt").write_text(output, "utf-8")
        lines = output.splitlines()
        verdict = lines[-1].partition("; not judged")[0]
        print(f"{name:44}{runs:5} runs {len(lines):3} lines {verdict}", flush=True)
        return output

    def first_failing_seed(self, bug: str) -> int:
        """0 if there is none.  The seeds come in growing portions, so that little is shrunk."""
        done = 0
        while done < PLAIN_RUNS:
            last = min(PLAIN_RUNS, 2 * done + 2)
            output = self.fuzz(f"--bug={bug}", f"--seeds={done + 1}..{last}", "--json")
            if findings := output.splitlines()[:-1]:
                return min(int(json.loads(line)["first_seed"]) for line in findings)
            done = last
        return 0

    def planted(self) -> list[bool]:
        language = run([self.program, "help", "language"], self.work).output
        table = language.split("Bugs that can be planted")[1].split("\n\n")[0]
        outputs = [
            self.compare(bug, seed, f"--bug={bug}", "--against=native")
            for bug in re.findall(r"^  (\w+)", table, re.MULTILINE)
            if (seed := self.first_failing_seed(bug))
        ]
        return [set(CLASS.findall(output)) == {"introduced"} for output in outputs]

    def classes(self, name: str, new: Sequence[Edit], old: Sequence[Edit]) -> set[str]:
        builds = self.build(f"{name}-new", *new), self.build(f"{name}-old", *old)
        output = self.compare(name, self.runs, f"--engine={builds[0]}", f"--against={builds[1]}")
        self.lines.append(output.count("\n"))
        return set(CLASS.findall(output)) | set(re.findall("more often", output))

    def faulty(self, bugs: dict[str, Edit]) -> list[bool]:
        return [self.classes(name, [], [bug]) == {"fixed"} for name, bug in bugs.items()]

    def harmless(self, edits: dict[str, Edit], bugs: dict[str, Edit]) -> list[bool]:
        return [
            not self.classes(f"{name}-{bug}", [bugs[bug], edits[name]], [bugs[bug]])
            & {"introduced", "fixed", "more often"}
            for name, bug in zip(edits, itertools.cycle(bugs))
        ]

    def plain_causes(self, engine: str) -> set[str]:
        output = self.fuzz(f"--engine={engine}", f"--seeds=1..{self.runs}", "--json")
        return {json.loads(line)["cause"] for line in output.splitlines()[:-1]}

    def fixes(self) -> list[bool]:
        bugs = tomllib.loads(Path(__file__).with_name("fixes.toml").read_text("utf-8"))
        results, refused = [], 0
        for name, bug in bugs.items():
            old = self.build(f"{name}-bug", (bug["text"], bug["bug"]))
            for label in "correct", "bad":
                new = self.build(f"{name}-{label}", (bug["text"], bug[label]))
                builds = f"--engine={new}", f"--against={old}"
                fails = "verdict: failed" in self.compare(f"{name}-{label}", self.runs, *builds)
                if label == "correct":
                    refused += fails
                else:
                    results.append(fails or self.plain_causes(new) <= self.plain_causes(old))
        print(f"{refused} of {len(bugs)} correct fixes fail")
        record("verdicts.correct_fixes", f"{refused} of {len(bugs)}")
        return results


def is_within(part: str, value: float, most: float) -> bool:
    print(f"{'met' if value <= most else 'MISSED':8}{part}: {value:g}; at most {most} is allowed")
    return value <= most


def score(part: str, results: list[bool]) -> bool:
    figure, percent = f"{sum(results)} of {len(results)}", REQUIRED_PERCENT[part]
    is_met = 100 * sum(results) >= percent * len(results) > 0
    record(f"verdicts.{part}", figure)
    print(f"{'met' if is_met else 'MISSED':8}{part}: {figure} are right; {percent}% must be")
    return is_met


def main() -> bool:
    samples = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
    parser = argument_parser(__doc__, {"each edit": RUNS}, "measure only these parts")
    parser.add_argument("--sample", choices=samples, default="scored", help="default: scored")
    options = parser.parse_args()
    bench, sample = Bench(options), samples[options.sample]
    bugs = sample["faulty"]
    parts = {
        "planted": lambda: score("planted", bench.planted()),
        "faulty": lambda: score("faulty", bench.faulty(bugs)),
        "harmless": lambda: score("harmless", bench.harmless(sample["harmless"], bugs)),
        "fixes": lambda: score("fixes", bench.fixes()),
    }
    if unknown := set(options.names) - parts.keys():
        parser.error(f"there is no part {', '.join(sorted(unknown))}")
    met = [parts[part]() for part in options.names or parts]
    if bench.lines:
        met.append(is_within("lines", statistics.median(bench.lines), LINES_MAX))
    return all(met)


if __name__ == "__main__":
    exit_with(main)

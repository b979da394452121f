#!/usr/bin/env python3
"""Scores the reasons of outages by reruns.

Each random scenario has two or three faults.  Its reason is taken from `replay`, which makes no
reruns of its own.  Then the scenario runs again without each set of its faults.

- A named fault is needless if its removal never changes the outage, whichever others are removed.
- A fault matters if it was in force during the outage, and its removal cuts the outage to a third
  on three seeds.  It is missed if the reason does not name it.
"""

import argparse
import csv
import re
import subprocess
import sys
import tempfile
from collections.abc import Hashable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import combinations
from pathlib import Path
from typing import TypeVar

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record
from tests.support.random_scenarios import Fault, Scenario, with_outage

Key = TypeVar("Key", bound=Hashable)
OTHER_SEEDS = (1_000_003, 2_000_003)
UNITS = {"us": 1, "ms": 1_000, "s": 1_000_000}
TIME = r"[\d.]+(?:us|ms|s)"


def microseconds(text: str) -> float:
    number = text.rstrip("ums")
    return float(number) * UNITS[text[len(number) :]]


@dataclass
class Case:
    seed: int
    run: Scenario
    reason: str
    measure: str  # "outage", or "outage:alice"
    span: tuple[float, float]  # of the outage, in microseconds before the end of the run

    def names(self, fault: Fault) -> bool:
        places = " ".join(re.findall(r"lines? \d+(?:(?:, | and )\d+)*", self.reason))
        return bool(set(map(int, re.findall(r"\d+", places))) & set(fault.begin))

    def before_end(self, line: int) -> float:
        waits = (re.fullmatch(f"advance ({TIME})", x) for x in self.run.lines[line:])
        return sum(microseconds(wait[1]) for wait in waits if wait)

    def is_in_force(self, fault: Fault) -> bool:
        """A slow disk is in force until its last slow write has ended."""
        slow = re.search(f"slow ({TIME})", self.run.lines[fault.begin[0] - 1])
        end = self.before_end(fault.end[-1]) - (microseconds(slow[1]) if slow else 0)
        return self.before_end(fault.begin[0]) > self.span[1] and end < self.span[0]

    def text(self, without: tuple[Fault, ...] = (), seed: int = 0) -> str:
        """Without its bound, so that the run passes and needs no report."""
        text = self.run.text(without).rpartition("expect")[0]
        return re.sub(r"^seed \d+$", f"seed {seed}", text, flags=re.MULTILINE) if seed else text


@dataclass
class Score:
    cases: int = 0
    named: int = 0
    matter: int = 0
    needless: list[str] = field(default_factory=list)
    missed: list[str] = field(default_factory=list)


class Program:
    def __init__(self, path: str, engine: str) -> None:
        self.path, self.engine = str(Path(path).resolve()), engine
        self.options = [] if engine == "native" else ["--engine", engine]

    def call(self, folder: str, command: str, *args: str) -> subprocess.CompletedProcess[str]:
        words = [self.path, command, *self.options, *args]
        return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)

    def case(self, seed: int) -> Case | None:
        """None if the bound holds, or the run ends before it."""
        run = with_outage(seed, self.engine)
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "x.scenario").write_text(run.text(), encoding="utf-8")
            refusal = self.call(folder, "replay", "--at", "999999999", "x.scenario").stderr
            if not (last := re.search(r"from 0 to (\d+)", refusal)):
                return None
            done = self.call(folder, "replay", "--at", last[1], "x.scenario")
        if done.returncode not in (0, 1):
            raise RuntimeError(f"seed {seed}: {done.stderr}")
        reason = re.search(r"^Why it failed\n((?:  .*\n)+)", done.stdout, re.MULTILINE)
        bound = re.search(
            rf"({TIME}) +- +expect outage.*FAILED, outage (?:of (\w+) )?{TIME}.*"
            rf"from ({TIME}) (?:to|and still at) ({TIME})",
            done.stdout,
        )
        if not reason or not bound:
            return None
        end, began, ended = (microseconds(bound[i]) for i in (1, 3, 4))
        measure = f"outage:{bound[2]}" if bound[2] else "outage"
        return Case(seed, run, reason[1], measure, (end - began, end - ended))

    def outages(self, texts: Mapping[Key, str], measure: str) -> dict[Key, float | None]:
        """None for a run that has not passed."""
        with tempfile.TemporaryDirectory() as folder:
            for number, text in enumerate(texts.values()):
                Path(folder, f"{number}.scenario").write_text(text, encoding="utf-8")
            self.call(folder, "run", "--measure", "-j1", ".")
            tables = (Path(folder, f"out/measures/{n}.csv") for n in range(len(texts)))
            return {key: value_in(path, measure) for key, path in zip(texts, tables, strict=True)}


def value_in(table: Path, measure: str) -> float | None:
    rows = csv.DictReader(table.read_text("utf-8").splitlines() if table.exists() else [])
    values = {row["measure"]: row["value"] for row in rows}
    value = values.get(measure) or values.get("outage")
    return float(value) if value else None


def subsets(faults: list[Fault]) -> Iterator[tuple[Fault, ...]]:
    for size in range(len(faults) + 1):
        yield from combinations(faults, size)


def is_cut(before: float | None, after: float | None) -> bool:
    return before is not None and after is not None and 0 < before >= 3 * after


def matters(program: Program, case: Case, fault: Fault) -> bool:
    """For a fault whose removal has cut the outage with the scenario's own seed."""
    texts = {(s, x): case.text(x, s) for s in OTHER_SEEDS for x in ((), (fault,))}
    found = program.outages(texts, case.measure)
    return all(is_cut(found[seed, ()], found[seed, (fault,)]) for seed in OTHER_SEEDS)


def is_needless(program: Program, case: Case, fault: Fault) -> bool:
    """For a fault whose removal alone has not changed the outage."""
    outage = program.outages({x: case.text(x) for x in subsets(case.run.faults)}, case.measure)
    return all(outage[x] == outage[tuple(f for f in x if f != fault)] for x in outage)


def judge(program: Program, case: Case, score: Score) -> None:
    faults = [x for x in case.run.faults if case.names(x) or case.is_in_force(x)]
    removals: list[tuple[Fault, ...]] = [(), *((fault,) for fault in faults)]
    outage = program.outages({x: case.text(x) for x in removals}, case.measure)
    score.cases += 1
    for fault in faults:
        example = f"seed {case.seed}, line {fault.begin[0]}: {'; '.join(case.run.lines)}\n"
        before, after = outage[()], outage[fault,]
        score.named += case.names(fault)
        if case.names(fault) and before == after and is_needless(program, case, fault):
            score.needless.append(example + case.reason)
        if case.is_in_force(fault) and is_cut(before, after) and matters(program, case, fault):
            score.matter += 1
            score.missed += [] if case.names(fault) else [example + case.reason]


def score_of(program: Program, first_seed: int, count: int) -> Score:
    """Of `count` scenarios whose bound fails."""
    score = Score()
    for seed in range(first_seed, first_seed + 10 * count):
        if score.cases < count and (case := program.case(seed)):
            judge(program, case, score)
    return score


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--engine", default="native", help="the path of a library")
    parser.add_argument("--count", type=int, default=600)
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    args = parser.parse_args()
    score = score_of(Program(args.program, args.engine), args.seed, args.count)
    for kind, examples in ("needless", score.needless), ("missed", score.missed):
        print("".join(f"{kind}: {example}\n" for example in examples), end="")
    needless = f"{len(score.needless)} of {score.named}"
    missed = f"{len(score.missed)} of {score.matter}"
    print(f"{score.cases} outages: needless faults {needless}, missed faults {missed}")
    name = Path(args.engine).stem
    record(f"outage-reasons.{name}", needless, missed)
    needless_max, missed_max = (0.005, 0.01) if args.engine == "native" else (0.03, 0.03)
    return (
        len(score.needless) > needless_max * score.named
        or len(score.missed) > missed_max * score.matter
    )


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Scores the reasons of outages by reruns.

Each random scenario has two or three faults.  Its reason is taken from `replay`, which makes no
reruns of its own.  Then the scenario runs again without each set of its faults.

- A named fault is needless if its removal never changes the outage by 1 ms or more, whichever
  others are removed.
- A fault matters if it was in force during the outage, and its removal cuts the outage to a third
  on three seeds.  It is missed if the reason does not name it.

With --failovers, the leader is lost after two further faults.  One of these matters if its removal
halves the outage on three seeds, and the summary's row of that outage must name it too.
"""

import argparse
import csv
import re
import sys
import tempfile
from collections.abc import Hashable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import TypeVar

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record
from tests.reports import stored_reasons as stored
from tests.reports.stored_reasons import OTHER_SEEDS, TIME, microseconds
from tests.support.random_scenarios import Fault, Scenario, with_failover, with_outage

Key = TypeVar("Key", bound=Hashable)


@dataclass
class Case:
    seed: int
    run: Scenario
    reason: str
    measure: str  # "outage", or "outage:alice"
    span: tuple[float, float]  # of the outage, in microseconds before the end of the run

    def names(self, fault: Fault) -> bool:
        return stored.names(self.reason, fault)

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
        return stored.with_seed(self.run.text(without).rpartition("expect")[0], seed)


@dataclass
class Score:
    cases: int = 0
    named: int = 0
    matter: int = 0
    needless: list[str] = field(default_factory=list)
    missed: list[str] = field(default_factory=list)
    not_in_summary: list[str] = field(default_factory=list)


class Program(stored.Replayer):
    def case(self, seed: int, run: Scenario) -> Case | None:
        """None if the bound holds, or the run ends before it."""
        shown = self.at_end(run.text())
        reason = re.search(r"^Why it failed\n((?:  .*\n)+)", shown, re.MULTILINE)
        bound = re.search(
            rf"({TIME}) +- +expect outage.*FAILED, outage (?:of (\w+) )?{TIME}.*"
            rf"from ({TIME}) (?:to|and still at) ({TIME})",
            shown,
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
    return microseconds(f"{value}ms") if value else None


def is_cut(before: float | None, after: float | None, factor: int) -> bool:
    return before is not None and after is not None and 0 < before >= factor * after


def matters(program: Program, case: Case, fault: Fault, factor: int) -> bool:
    for seed in (0, *OTHER_SEEDS):
        found = program.outages({x: case.text(x, seed) for x in ((), (fault,))}, case.measure)
        if not is_cut(found[()], found[fault,], factor):
            return False
    return True


def is_needless(program: Program, case: Case, fault: Fault) -> bool:
    """For a fault whose removal alone has not changed the outage."""
    texts = {x: case.text(x) for x in stored.subsets(case.run.faults)}
    return stored.is_harmless(fault, program.outages(texts, case.measure))


def longest_row(program: Program, case: Case) -> str:
    summary = program.play(case.text(), "run", "--summary", "--text", "--no-trace")
    rows = re.findall(rf"(outage (?:of \w+ )?for (?:at least )?({TIME}).*)", summary)
    return str(max(rows, key=lambda row: microseconds(row[1]))[0]) if rows else ""


def judge(program: Program, case: Case, score: Score, is_failover: bool) -> None:
    in_force = [x for x in case.run.faults if is_failover or case.is_in_force(x)]
    faults = [x for x in case.run.faults if case.names(x) or x in in_force]
    removals: list[tuple[Fault, ...]] = [(), *((fault,) for fault in faults)]
    outage = program.outages({x: case.text(x) for x in removals}, case.measure)
    factor = 2 if is_failover else 3
    score.cases += 1
    for fault in faults:
        example = f"seed {case.seed}, line {fault.begin[0]}: {'; '.join(case.run.lines)}\n"
        before, after = outage[()], outage[fault,]
        is_named = case.names(fault)
        score.named += is_named
        if is_named and stored.is_same(before, after) and is_needless(program, case, fault):
            score.needless.append(example + case.reason)
        may_matter = fault in in_force and is_cut(before, after, factor)
        if may_matter and matters(program, case, fault, factor):
            score.matter += 1
            score.missed += [] if is_named else [example + case.reason]
            if is_failover and not stored.names(row := longest_row(program, case), fault):
                score.not_in_summary.append(f"{example}  {row}\n")


def score_of(program: Program, first_seed: int, count: int, is_failover: bool) -> Score:
    """Of `count` scenarios whose bound fails."""
    score = Score()
    for seed in range(first_seed, first_seed + 10 * count):
        run = (with_failover if is_failover else with_outage)(seed, program.engine)
        if score.cases < count and (case := program.case(seed, run)):
            judge(program, case, score, is_failover)
    return score


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--engine", default="native", help="the path of a library")
    parser.add_argument("--count", type=int, default=600)
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    parser.add_argument("--failovers", action="store_true")
    args = parser.parse_args()
    score = score_of(Program(args.program, args.engine), args.seed, args.count, args.failovers)
    lists = {"needless": score.needless, "missed": score.missed, "summary": score.not_in_summary}
    for kind, examples in lists.items():
        print("".join(f"{kind}: {example}\n" for example in examples), end="")
    needless = f"{len(score.needless)} of {score.named}"
    missed = f"{len(score.missed)} of {score.matter}"
    print(f"{score.cases} outages: needless faults {needless}, missed faults {missed}")
    if args.failovers:
        unsummed = len(score.not_in_summary)
        print(f"the summary misses {unsummed} of {score.matter}")
        record("explanations.failover", f"{score.matter - len(score.missed)} of {score.matter}")
        record("explanations.failover-summary", f"{score.matter - unsummed} of {score.matter}")
        return len(score.missed) > 0.03 * score.matter or unsummed > 0.1 * score.matter
    record(f"outage-reasons.{Path(args.engine).stem}", needless, missed)
    needless_max, missed_max = (0.01, 0.01) if args.engine == "native" else (0.03, 0.03)
    return (
        len(score.needless) > needless_max * score.named
        or len(score.missed) > missed_max * score.matter
    )


if __name__ == "__main__":
    sys.exit(main())

"""Draws shrunk findings of the C template with three one-line mutants, for guilty_marks.py.

A finding counts if its failure needs some of the mutants, and another one also changes its run.
A third of the findings are crashes or waits, and the others are violations.

The guilty step is a faulty one if the run first differs there from the run without a needed mutant.
A later step is faulty only if the needed mutants alone break its rule in that scenario, and the
others alone do not.  Any other guilty step counts as unrelated.
"""

import itertools
import json
import random
import re
import shutil
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import detection
import template_mutants
from edited_library import ROOT, DoesNotCompile, digest, tool
from first_difference import WRITE_EVENTS, events_of_step

from tools.testing.mutants import Mutant

TEMPLATE = ROOT / "sim/engines/new/c"
SEARCH_RUNS, TRIPLES_MAX, FINDINGS_OF_A_TRIPLE = 12, 400, 2
WORKS_AT_ALL = """cluster 3
option settle_limit 2000
option advance_limit 20000
elect n1
propose n1 "add 1" as w
await w ok within 1s
"""
NO_VIOLATIONS = ("no_progress", "slow_recovery", "engine_", "not_repeatable")
GUILTY_STEP = re.compile(r"^  > E(\d+) .*\n(?: {10}.*\n)* {8}! .*\n {8}! (.*)", re.MULTILINE)


@dataclass
class Outcome:
    """What the report of one finding says."""

    name: str
    is_violation: bool
    has_guilty_step: bool
    is_faulty: bool  # that step is a faulty one
    is_first: bool  # it is the first faulty one

    @property
    def is_misled(self) -> bool:
        """Whether an unrelated step is called guilty."""
        return self.has_guilty_step and not self.is_faulty


@dataclass
class Run:
    """The full report, and the lines of the trace.  A crash of the plug-in may leave none."""

    report: str
    lines: list[str]

    @property
    def failure(self) -> str:
        """The first line, without the name of the engine."""
        return re.sub(r"'[^']*'", "", self.report.partition("\n")[0])


def is_violation(report: str) -> bool:
    """A failed assertion counts as a crash."""
    return bool(re.search(r'(?<!"assertion") violated: ', report.partition("\n")[0]))


class Template:
    """Builds and runs the template with any mutants.  Builds and searches are used again."""

    def __init__(self, program: Path, work: Path) -> None:
        self.program, self.work = program, work / "triples"
        self.work.mkdir(parents=True, exist_ok=True)
        self.compiler = ["cc", "-w", "-g1", "-fPIC", f"-I{ROOT}", f"-I{TEMPLATE}"]
        tool(self.work, *self.compiler, "-c", str(TEMPLATE / "my_raft.c"))
        self.adapter = digest((self.work / "my_raft.o").read_bytes())

    def build(self, mutants: Sequence[Mutant]) -> Path:
        lines = (TEMPLATE / "raft.c").read_text("utf-8").split("\n")
        for mutant in mutants:
            lines[mutant.number - 1] = mutant.new
        engine = self.work / f"{digest(self.adapter, lines)}.so"
        if not engine.exists():
            (self.work / "raft.c").write_text("\n".join(lines), "utf-8")
            command = [*self.compiler, "-shared", "-o", str(engine), "raft.c", "my_raft.o"]
            tool(self.work, *command, error=DoesNotCompile)
        return engine

    def wavetank(self, mutants: Sequence[Mutant], folder: Path, *words: str) -> str:
        options = [*detection.COMMON_OPTIONS, f"--engine={self.build(mutants)}"]
        return detection.run([str(self.program), *words, *options], folder).output

    def run(self, mutants: Sequence[Mutant], scenario: Path) -> Run:
        path = self.work / "out/json/run.trace.jsonl"
        path.unlink(missing_ok=True)
        shutil.copy(scenario, self.work / "run.scenario")
        report = self.wavetank(mutants, self.work, "run", "--verbose", "run.scenario")
        lines = path.read_text("utf-8").splitlines() if path.exists() else []
        return Run(report, [line for line in lines if line.endswith("}")])

    def works(self, mutants: Sequence[Mutant]) -> bool:
        """Whether a cluster can elect and commit.  Otherwise it would have only one finding."""
        (self.work / "works.scenario").write_text(WORKS_AT_ALL, "utf-8")
        try:
            return self.run(mutants, self.work / "works.scenario").report.startswith("passed")
        except DoesNotCompile:
            return False

    def findings(self, mutants: Sequence[Mutant]) -> list[Path]:
        names = [template_mutants.name_of(m).partition("raft.c-")[2] for m in mutants]
        folder = self.work / "+".join(names)
        if not folder.exists():
            part = self.work / "search"
            shutil.rmtree(part, ignore_errors=True)
            part.mkdir()
            self.wavetank(mutants, part, "fuzz", f"--seeds=1..{SEARCH_RUNS}")
            part.rename(folder)
        return sorted(folder.glob("found/*.scenario"))


def first_difference(run: Run, other: Run) -> set[int]:
    """The events that can name the step in which `run` first differs.  If it has left something
    out, the different event belongs to the next step."""
    pairs = zip(run.lines[1:-1], other.lines[1:-1], strict=False)
    seq = next((seq for seq, (line, same) in enumerate(pairs, 1) if line != same), 0)
    if not seq:
        return set()
    trace = [json.loads(line) for line in run.lines[: seq + WRITE_EVENTS]]
    is_input = trace[seq]["kind"] in {"deliver", "timer", "command", "expect"}
    return events_of_step(trace, seq - 1 if is_input and seq > 1 else seq)


def measure(template: Template, triple: list[Mutant], scenario: Path, run: Run) -> Outcome | None:
    """None if the finding does not count."""
    without = {m: template.run([each for each in triple if each != m], scenario) for m in triple}
    needed = [m for m in triple if without[m].failure != run.failure]
    others = [m for m in triple if m not in needed]
    if not needed or not any(first_difference(run, without[m]) for m in others):
        return None
    scenario.with_suffix(".txt").write_text(run.report, "utf-8")
    name = str(scenario.relative_to(template.work))
    if not (guilty := GUILTY_STEP.search(run.report)):
        return Outcome(name, is_violation(run.report), False, False, False)
    step, rule = int(guilty[1]), guilty[2]
    is_first = any(step in first_difference(run, without[m]) for m in needed)
    is_faulty = is_first or (
        rule in template.run(needed, scenario).report
        and rule not in template.run(others, scenario).report
    )
    return Outcome(name, is_violation(run.report), True, is_faulty, is_first)


def draw_triples(template: Template, seed: int) -> Iterator[list[Mutant]]:
    """Draws from all mutants, so that one that stops working changes no triple without it."""
    mutants, chance = list(template_mutants.draw(seed)), random.Random(seed)
    working = {mutant for mutant in mutants if template.works([mutant])}
    while len(working) >= 3:
        if working.issuperset(triple := chance.sample(mutants, 3)):
            yield triple


def triple_sample(program: Path, work: Path, seed: int, count: int) -> Iterator[Outcome]:
    template = Template(program, work)
    wanted = Counter({False: count // 3, True: count - count // 3})
    for triple in itertools.islice(draw_triples(template, seed), TRIPLES_MAX):
        if not template.works(triple):
            continue
        paths = template.findings(triple)
        if not wanted[False]:  # a wait takes much longer to run
            paths = [path for path in paths if not path.name.startswith(NO_VIOLATIONS)]
        runs = ((path, template.run(triple, path)) for path in paths)
        outcomes = (
            measure(template, triple, path, run)
            for path, run in runs
            if wanted[is_violation(run.report)]
        )
        for outcome in itertools.islice(filter(None, outcomes), FINDINGS_OF_A_TRIPLE):
            wanted[outcome.is_violation] -= 1
            yield outcome

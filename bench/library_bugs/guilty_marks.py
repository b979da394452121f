#!/usr/bin/env python3
"""Measures whether a report marks the faulty step, and how often `!` marks only unrelated ones.

    single  one-line mutants of the Go template
    pairs   each of those with a second mutant, which changes the finding's run, but not its failure
    lab     the races of lab_mistakes/, and one-line mutants of the lab with locks

The faulty step is the first call in which the engine answers otherwise than the same engine without
the fault.  A mark is unrelated if both answer its call alike.  A missing `persist` changes no
answer before a restart, so a mark that names the loss counts.  For a race, the faulty step is the
one in which the stopped goroutine goes on, or else the one that overtakes it.

It shares its findings with marked_steps.py.  The program is $WAVETANK, by default
build-release/wavetank.  Needs Linux and Go.
"""

import itertools
import json
import random
import re
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import go_mutants
import marked_steps
import mutant_findings
from detection import argument_parser, exit_with
from edited_library import BenchmarkError, DoesNotCompile, GoTemplate
from first_difference import Json, compare, events_of_step
from marked_steps import MARKED_STEP, wavetank
from race_engines import LabWithLocks, read_mistakes

from bench.figure_record import record
from tools.testing.mutants import Mutant

# A step that crashes breaks no rule, so it can have no `!`.
MARKED_PERCENT = {"single": marked_steps.MARKED_PERCENT, "pairs": 70, "lab": 60}
MISLED_PERCENT = 5
RUNS = {"template": 180, "lab": 40}
RACE_RUNS, SECOND_MUTANTS, SECOND_TRIES = 400, 32, 8
# A second mutant that makes messages circle would otherwise run for minutes.
LIMITS = {"settle_limit": 2000, "advance_limit": 20000}
WORKS_AT_ALL = 'cluster 3\nelect n1\npropose n1 "add 1" as w\nawait w ok within 1s\n'


@dataclass
class Outcome:
    name: str
    is_shown: bool  # the faulty step has `>`
    is_guilty: bool  # it has `!`
    is_misled: bool  # only unrelated steps have `!`


def run(
    program: Path, folder: Path, engine: Path, name: str = "finding"
) -> tuple[str, list[Json]]:
    """The report and the trace of a scenario in the folder."""
    options = [f"--engine={engine}", "--engine-log=calls", "--engine-timeout=3"]
    report = wavetank(program, folder, "run", *options, f"{name}.scenario")
    lines = (folder / f"out/json/{name}.trace.jsonl").read_text("utf-8").splitlines()
    return report, [json.loads(line) for line in lines]


def steps_after_stop(trace: list[Json]) -> set[int]:
    """Those in which a stopped goroutine goes on.  If none does, the step that overtakes it."""
    ends = [e for e in trace if e.get("kind") == "proceed"]
    ends = ends or [e for e in trace if e.get("kind") == "violation"]
    return {seq for e in ends for seq in events_of_step(trace, e["seq"])}


def measure(program: Path, folder: Path, engine: Path, without: Path, line: str) -> Outcome:
    """`without` is the engine without the fault.  `line` is the faulty one, or empty for a race."""
    report, trace = run(program, folder, engine)
    (folder / "report.txt").write_text(report, "utf-8")
    marks = {int(seq): deed for seq, deed in MARKED_STEP.findall(report)}
    if not line and any(e.get("kind") == "preempt" for e in trace):
        steps = [steps_after_stop(trace)]
    else:
        steps = [call.events for call in compare(folder / "calls", trace, without) if call.differs]
    faulty = steps[0] if steps else set()
    if "persist" in line:
        faulty = faulty | {seq for seq, deed in marks.items() if "later restarts" in deed}
    guilty = {seq for seq, deed in marks.items() if deed}
    is_misled = bool(guilty) and not guilty & faulty.union(*steps)
    return Outcome(folder.name, bool(faulty & marks.keys()), bool(faulty & guilty), is_misled)


# ---- pairs ----


def write_limited(path: Path, text: str) -> None:
    options = "".join(f"option {k} {v}\n" for k, v in LIMITS.items() if k not in text)
    path.write_text(re.sub(r"(?m)^cluster .*\n", rf"\g<0>{options}", text, count=1), "utf-8")


def second_mutants(program: Path, library: GoTemplate, drawn: list[Mutant]) -> Iterator[Mutant]:
    """Those with which a cluster can still elect and commit.  No finding passes with another."""
    write_limited(library.work / "works.scenario", WORKS_AT_ALL)
    for mutant in drawn:
        try:
            engine = library.build([go_mutants.edit_of(mutant)])
        except DoesNotCompile:
            continue
        if run(program, library.work, engine, "works")[0].startswith("passed"):
            yield mutant


def failure_of(report: str) -> str:
    """Its first line, without the name of the engine."""
    return re.sub(r"'[^']*'", "", report.partition("\n")[0])


def with_second(
    program: Path, library: GoTemplate, first: Mutant, folder: Path, others: list[Mutant]
) -> Outcome | None:
    """Adds one of `others` that the finding runs into, and does not need."""
    failure = failure_of(run(program, folder, folder / "engine")[0])
    write_limited(folder / "limited.scenario", (folder / "finding.scenario").read_text("utf-8"))
    plain = run(program, folder, library.build(), "limited")[1][-1]
    tries = 0
    for second in random.Random(folder.name).sample(others, len(others)):
        alone = library.build([go_mutants.edit_of(second)])
        report, trace = run(program, folder, alone, "limited")
        if second.number == first.number or not report.startswith("passed") or trace[-1] == plain:
            continue
        try:
            both = library.build([go_mutants.edit_of(first), go_mutants.edit_of(second)])
        except DoesNotCompile:
            continue
        if failure_of(run(program, folder, both)[0]) == failure:
            pair = library.work / "pairs" / f"{folder.name}+{go_mutants.name_of(second)}"
            pair.mkdir(parents=True, exist_ok=True)
            shutil.copy(folder / "finding.scenario", pair)
            return measure(program, pair, both, alone, first.old)
        if (tries := tries + 1) == SECOND_TRIES:
            break
    return None


# ---- the samples ----


def single_sample(program: Path, work: Path, seed: int) -> Iterator[Outcome]:
    library = GoTemplate(work)
    findings = mutant_findings.Findings(library, program, RUNS[library.name])
    drawn = marked_steps.draw_unused(library, seed)
    for mutant, folder in findings.sample(drawn, len(drawn)):
        yield measure(program, folder, folder / "engine", findings.unchanged, mutant.old)


def pair_sample(program: Path, work: Path, seed: int) -> Iterator[Outcome]:
    library = GoTemplate(work)
    findings = mutant_findings.Findings(library, program, RUNS[library.name])
    drawn = marked_steps.draw_unused(library, seed)
    candidates = second_mutants(program, library, mutant_findings.draw(library, seed)[::-1])
    others = list(itertools.islice(candidates, SECOND_MUTANTS))
    for mutant, folder in findings.sample(drawn, len(drawn)):
        if outcome := with_second(program, library, mutant, folder, others):
            yield outcome


def race_finding(program: Path, engine: Path, folder: Path, seed: int) -> bool:
    """Searches until the folder has a finding, or all runs are made."""
    folder.mkdir(parents=True, exist_ok=True)
    for run_seed in range(seed * RACE_RUNS, (seed + 1) * RACE_RUNS):
        if (folder / "finding.scenario").exists():
            break
        seeds = f"--seeds={run_seed}..{run_seed}"
        wavetank(program, folder, "fuzz", f"--engine={engine}", "--jobs=1", seeds)
        for found in sorted(folder.glob("found/*.scenario"))[:1]:
            shutil.copy(found, folder / "finding.scenario")
    return (folder / "finding.scenario").exists()


def lab_sample(program: Path, work: Path, seed: int) -> Iterator[Outcome]:
    lab = LabWithLocks(program, work)
    findings = mutant_findings.Findings(lab, program, RUNS[lab.name])
    for name, mistake in read_mistakes(Path(__file__).parent / "lab_mistakes").items():
        engine, folder = lab.builder.engine(lab.name, mistake.edits), lab.work / "races" / name
        if race_finding(program, engine, folder, seed):
            yield measure(program, folder, engine, findings.unchanged, "")
    drawn = mutant_findings.draw(lab, seed)
    for mutant, folder in findings.sample(drawn, len(drawn)):
        yield measure(program, folder, folder / "engine", findings.unchanged, mutant.old)


SAMPLES = {"single": single_sample, "pairs": pair_sample, "lab": lab_sample}


def score(name: str, sample: Iterator[Outcome], count: int) -> bool:
    """Prints the outcomes and the figures, and returns whether the targets are met."""
    outcomes = []
    for outcome in itertools.islice(sample, count):
        words = "!" if outcome.is_guilty else ">" if outcome.is_shown else "MISSED"
        print(f"{name:8}{outcome.name:52}{words}{' MISLED' * outcome.is_misled}", flush=True)
        outcomes.append(outcome)
    if len(outcomes) < count:
        raise BenchmarkError(f"the sample {name} has only {len(outcomes)} findings")
    shown, guilty = sum(o.is_shown for o in outcomes), sum(o.is_guilty for o in outcomes)
    misled = sum(o.is_misled for o in outcomes)
    print(f"{name}: {count} findings")
    print(f"  the faulty step has `>`         {shown} (at least {MARKED_PERCENT[name]}%)")
    print(f"  the faulty step has `!`         {guilty}")
    print(f"  only unrelated steps have `!`   {misled} (at most {MISLED_PERCENT}%)")
    record(f"marks.{name}", *(f"{part} of {count}" for part in (shown, guilty, misled)))
    return 100 * shown >= MARKED_PERCENT[name] * count and 100 * misled <= MISLED_PERCENT * count


def main() -> bool:
    parser = argument_parser(__doc__, RUNS, "the samples (default: all three)")
    parser.add_argument("--seed", type=int, default=13, help="chooses the mutants (default: 13)")
    parser.add_argument("--count", type=int, default=30, help="of each sample (default: 30)")
    options = parser.parse_args()
    if unknown := set(options.names) - SAMPLES.keys():
        parser.error(f"there is no sample {min(unknown)}")
    if options.search_runs:
        RUNS.update(dict.fromkeys(RUNS, options.search_runs))
    results = [
        score(name, SAMPLES[name](options.program, options.work, options.seed), options.count)
        for name in options.names or SAMPLES
    ]
    return all(results)


if __name__ == "__main__":
    exit_with(main)

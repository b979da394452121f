#!/usr/bin/env python3
"""Measures how often a report calls the faulty step guilty, and how often an unrelated one.

    triples  shrunk findings of the C template with three one-line mutants (see three_mutants.py)
    lab      the races of lab_mistakes/, and one-line mutants of the lab with locks

In the lab, a step is faulty if the engine answers its call otherwise than the unchanged one.  A
missing `persist` changes no answer before a restart, so a mark that names the loss counts.  For a
race, the faulty step is the one in which the stopped goroutine goes on, or else the one that
overtakes it.  Any other guilty step is unrelated.

The program is $WAVETANK, by default build-release/wavetank.  Needs Linux, cc and Go.
"""

import itertools
import json
import shutil
from collections.abc import Iterator
from pathlib import Path

import mutant_findings
from detection import argument_parser, exit_with
from edited_library import BenchmarkError
from first_difference import Json, compare, events_of_step
from marked_steps import MARKED_STEP, wavetank
from race_engines import LabWithLocks, read_mistakes
from three_mutants import Outcome, is_violation, triple_sample

from bench.figure_record import record

GUILTY_PERCENT = 50  # of the violations
MISLED_ONE_IN = 30
RUNS = {"lab": 40}
RACE_RUNS = 400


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
    guilty = {int(seq): deed for seq, deed in MARKED_STEP.findall(report) if deed}
    if not line and any(e.get("kind") == "preempt" for e in trace):
        steps = [steps_after_stop(trace)]
    else:
        steps = [call.events for call in compare(folder / "calls", trace, without) if call.differs]
    losses = {seq for seq, deed in guilty.items() if "persist" in line and "later restarts" in deed}
    first = losses.union(*steps[:1])
    is_faulty = bool(first.union(*steps) & guilty.keys())
    is_first = bool(first & guilty.keys())
    return Outcome(folder.name, is_violation(report), bool(guilty), is_faulty, is_first)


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


def lab_sample(program: Path, work: Path, seed: int, count: int) -> Iterator[Outcome]:
    lab = LabWithLocks(program, work)
    findings = mutant_findings.Findings(lab, program, RUNS[lab.name])
    for name, mistake in read_mistakes(Path(__file__).parent / "lab_mistakes").items():
        engine, folder = lab.builder.engine(lab.name, mistake.edits), lab.work / "races" / name
        if race_finding(program, engine, folder, seed):
            yield measure(program, folder, engine, findings.unchanged, "")
    for mutant, folder in findings.sample(mutant_findings.draw(lab, seed), count):
        yield measure(program, folder, folder / "engine", findings.unchanged, mutant.old)


SAMPLES = {"triples": triple_sample, "lab": lab_sample}


def score(name: str, sample: Iterator[Outcome], count: int) -> bool:
    """Prints the outcomes and the figures, and returns whether the targets are met."""
    outcomes = []
    for outcome in itertools.islice(sample, count):
        word = "MISLED" if outcome.is_misled else "guilty" if outcome.is_faulty else "-"
        kind = "violation" if outcome.is_violation else "other"
        print(f"{name:8}{kind:10}{word:7}{outcome.name}", flush=True)
        outcomes.append(outcome)
    if len(outcomes) < count:
        raise BenchmarkError(f"the sample {name} has only {len(outcomes)} findings")
    violations = [o for o in outcomes if o.is_violation]
    guilty, first = sum(o.is_faulty for o in violations), sum(o.is_first for o in violations)
    misled, others = sum(o.is_misled for o in outcomes), count - len(violations)
    guilty_others = sum(o.is_faulty for o in outcomes) - guilty
    print(f"{name}: {len(violations)} violations, and {others} crashes and waits")
    print(f"  violations whose faulty step is guilty  {guilty} (at least {GUILTY_PERCENT}%)")
    print(f"    it is the first faulty step           {first}")
    print(f"  crashes and waits with the same         {guilty_others}")
    print(f"  an unrelated step is guilty             {misled} (at most 1 in {MISLED_ONE_IN})")
    cells = (guilty, len(violations)), (guilty_others, others), (misled, count)
    record(f"marks.{name}", *(f"{part} of {whole}" for part, whole in cells))
    return 100 * guilty >= GUILTY_PERCENT * len(violations) and MISLED_ONE_IN * misled <= count


def main() -> bool:
    parser = argument_parser(__doc__, RUNS, "the samples (default: both)")
    parser.add_argument("--seed", type=int, default=7, help="chooses the mutants (default: 7)")
    parser.add_argument("--count", type=int, default=30, help="of each sample (default: 30)")
    options = parser.parse_args()
    if unknown := set(options.names) - SAMPLES.keys():
        parser.error(f"there is no sample {min(unknown)}")
    if options.search_runs:
        RUNS.update(dict.fromkeys(RUNS, options.search_runs))
    chosen = options.program, options.work, options.seed, options.count
    results = [
        score(name, SAMPLES[name](*chosen), options.count) for name in options.names or SAMPLES
    ]
    return all(results)


if __name__ == "__main__":
    exit_with(main)

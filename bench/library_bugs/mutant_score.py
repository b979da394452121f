"""Measures `wavetank fuzz` and `conformance` on a sample of one-line mutants of a Go library.

A mutant is found if the search or `conformance` has a finding that passes without it.  Many mutants
do no harm, such as one that delays a heartbeat, and no search could find those.  So a file of
labels says which are harmless, and these are not run.  Neither is a mutant that does not compile.
A mutant without a label counts as harmful, so a sample without labels gives a lower bound.

A score says something about unknown bugs only until the search is changed with knowledge of the
sample.  After a change to the search, therefore:

1. Raise the library's seed.  The new sample leaves out the labelled mutants of earlier seeds.
2. Print it with --list, read each mutant in the library's source, and add its label.  Do this
   before any run, because a mutant that is known to be missed is easily called harmless.
3. Run the benchmark with bench/run, which says how to publish its figure.

A second call continues the first.  The program is $WAVETANK, by default build-release/wavetank.
Needs Linux and Go.
"""

import functools
import re
import shutil
import tomllib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import go_mutants
from detection import SHORT_SEARCH_RUNS, Detector, Result, Results, argument_parser, target
from edited_library import DoesNotCompile, Edit, Library
from mutant_findings import function_of

from bench.figure_record import record
from tools.testing.mutants import Mutant

NOT_COMPILED = "compiler"
UNMARKED_SEED = 5  # a label without a seed is from this sample or an earlier one
Labels = Mapping[str, Mapping[str, Any]]


@dataclass(frozen=True)
class Subject:
    """A library, the part of it that is mutated, and its current sample."""

    library: str
    files: list[str]
    labels: str
    seed: int
    count: int
    required_percent: int
    left_out: str = ""  # is searched in "FUNCTION: LINE"

    def read_labels(self) -> Labels:
        return tomllib.loads(Path(__file__).with_name(self.labels).read_text("utf-8"))

    def draw(self, library: Library, seed: int) -> dict[str, Mutant]:
        """One mutant of each line by its name, in random order."""
        return {
            go_mutants.name_of(mutant): mutant
            for mutant in go_mutants.draw(library.original, self.files, seed)
            if not self.left_out
            or not re.search(self.left_out, f"{function_of(library, mutant)}: {mutant.old}")
        }


def unused(names: Iterable[str], labels: Labels, seed: int) -> list[str]:
    """Leaves out the mutants of earlier samples."""
    used = {name for name, label in labels.items() if label.get("seed", UNMARKED_SEED) < seed}
    return [name for name in names if name not in used]


def is_harmful(name: str, labels: Labels) -> bool:
    return name not in labels or bool(labels[name]["harmful"])


def measure(name: str, edit: Edit, library: Library, detector: Detector, runs: int) -> Result:
    try:
        built = library.build([edit])
    except DoesNotCompile:
        return Result(NOT_COMPILED, 0, detector.build)
    engine = ["--engine", str(built)]
    # The search comes first, because it can stop at the first finding.
    result = detector.fuzz(name, engine, runs)
    if not result.finding:
        second = detector.conformance(name, engine, [str(built)])
        result = second if second.finding else result
    if result.finding:  # a survivor's engine stays, so that it can be examined
        shutil.rmtree(built.parent)
    return result


def score(results: Mapping[str, Result], labels: Labels) -> tuple[int, int]:
    """How many harmful mutants are found, and how many there are."""
    harmful = [results[name] for name in results if is_harmful(name, labels)]
    return sum(bool(result.finding) for result in harmful), len(harmful)


def main(subject: Subject, description: str) -> bool:
    usual_runs = SHORT_SEARCH_RUNS[subject.library]
    parser = argument_parser(f"{description.strip()}\n\n{__doc__}", {subject.library: usual_runs})
    parser.add_argument("--seed", type=int, default=subject.seed, help="default: %(default)s")
    parser.add_argument("--count", type=int, default=subject.count, help="default: %(default)s")
    parser.add_argument("--list", action="store_true", help="print the sample, and run nothing")
    options, labels = parser.parse_args(), subject.read_labels()
    library = Library(subject.library, options.work)
    drawn = subject.draw(library, options.seed)
    if unknown := set(options.names) - drawn.keys():
        parser.error(f"seed {options.seed} does not draw {', '.join(sorted(unknown))}")
    names = options.names or unused(drawn, labels, options.seed)[: options.count]
    if options.list:
        for name in names:
            print(f"{name}{'' if name in labels else ' (no label)'}: {drawn[name]}")
        return True
    if any(label.get("seed") == options.seed and x not in drawn for x, label in labels.items()):
        parser.error(f"the labels of seed {options.seed} do not fit this version of the library; "
                     "draw a new sample, as --help explains")  # fmt: skip
    unchanged, runs = ["--engine", str(library.build())], options.search_runs or usual_runs
    detector = Detector(options.program, unchanged, library.work, usual_runs)
    results = Results(library.work / f"mutants-{runs}-runs.json")
    sample: dict[str, Result] = {}
    to_run = options.names or [name for name in names if is_harmful(name, labels)]
    for name in to_run:
        edit = go_mutants.edit_of(drawn[name])
        work = functools.partial(measure, name, edit, library, detector, runs)
        result = results.get(name, bool(options.names), work)
        if result.by == NOT_COMPILED:
            continue
        sample[name] = result
        print(f"{name:36}{result.describe(detector.build)}")
        why = labels[name]["why"] if name in labels else f"It has no label: {drawn[name]}"
        print(f"    {'harmful' if is_harmful(name, labels) else 'harmless'}: {why}", flush=True)
    found, harmful = score(sample, labels)
    print(
        f"Of {len(names)} mutants, {len(names) - len(to_run)} were left out as harmless, "
        f"and {len(to_run) - len(sample)} do not compile"
    )
    record(f"mutants.{subject.library}", f"{found} of {harmful}", sample=f"seed {options.seed}")
    return target(found, harmful, subject.required_percent, "harmful mutants")

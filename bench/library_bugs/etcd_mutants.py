#!/usr/bin/env python3
"""Measures `wavetank conformance` and `fuzz` on seeded one-line mutants of etcd raft.

A mutant that does not compile is skipped.  Each other one counts as harmful, unless labels.toml
says why it is not.  A second call continues the first.
The program is $WAVETANK, by default build-release/wavetank.  Needs Linux and Go.

Only the harmful mutants are run.  One is found if `conformance` or 20 s of `fuzz` has a finding
that passes without it.  The labels are strict: a limit that is not enforced is harmful, and so is a
fault in a function that the adapter does not call.  Two of seed 5 are missed:

    log.go-344-a7f0     The entries that wait for the apply thread must reach
                        MaxCommittedSizePerReady exactly, between two of its responses.
    raft.go-1798-0000   The log must be compacted in the middle of a follower's comparison.
"""

import functools
import shutil
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import go_mutants
import tomllib
from detection import Detector, Result, Results, argument_parser, exit_with, target
from edited_library import DoesNotCompile, Edit, Library

REQUIRED_PERCENT = 95
# The protocol.  Left out are the goroutine of Node, storage, bootstrapping, status and logging.
FILES = [
    "raft.go", "rawnode.go", "log.go", "log_unstable.go", "read_only.go",
    "tracker/inflights.go", "tracker/progress.go", "tracker/tracker.go",
    "quorum/joint.go", "quorum/majority.go", "confchange/confchange.go", "confchange/restore.go",
]  # fmt: skip
NOT_COMPILED = "compiler"
Labels = Mapping[str, Mapping[str, Any]]


def read_labels() -> Labels:
    return tomllib.loads(Path(__file__).with_name("labels.toml").read_text("utf-8"))


def measure(name: str, edit: Edit, library: Library, detector: Detector, seconds: float) -> Result:
    try:
        built = library.build([edit])
    except DoesNotCompile:
        return Result(NOT_COMPILED, 0, detector.build)
    engine = ["--engine", str(built)]
    # The search comes first, because it can stop at the first finding.
    result = detector.fuzz(name, engine, seconds)
    if not result.finding:
        second = detector.conformance(name, engine, [str(built)])
        result = second if second.finding else result
    if result.finding:  # a survivor's engine stays, so that it can be examined
        shutil.rmtree(built.parent)
    return result


def score(results: Mapping[str, Result], labels: Labels) -> tuple[int, int]:
    """How many harmful mutants are found, and how many there are."""
    harmful = [results[name] for name in results if name not in labels or labels[name]["harmful"]]
    return sum(bool(result.finding) for result in harmful), len(harmful)


def main() -> bool:
    parser = argument_parser(__doc__, seconds=20)
    parser.add_argument("--seed", type=int, default=5, help="chooses the sample (default: 5)")
    parser.add_argument("--count", type=int, default=90, help="how many it draws (default: 90)")
    options, labels = parser.parse_args(), read_labels()
    library = Library("etcd", options.work)
    drawn = {
        go_mutants.name_of(m): m for m in go_mutants.draw(library.original, FILES, options.seed)
    }
    if unknown := set(options.names) - drawn.keys():
        parser.error(f"seed {options.seed} does not draw {', '.join(sorted(unknown))}")
    detector = Detector(options.program, ["--engine", str(library.build())], library.work)
    results = Results(options.work / f"mutants-{options.seconds:g}s.json")
    sample: dict[str, Result] = {}
    harmless = 0  # those that are not run
    for name in options.names or list(drawn)[: options.count]:
        if not options.names and name in labels and not labels[name]["harmful"]:
            print(f"{name:36}harmless: {labels[name]['why']}")
            harmless += 1
            continue
        edit = go_mutants.edit_of(drawn[name])
        work = functools.partial(measure, name, edit, library, detector, options.seconds)
        result = results.get(name, bool(options.names), work)
        if result.by == NOT_COMPILED:
            continue
        sample[name] = result
        print(f"{name:36}{result.describe(detector.build)}")
        if name in labels:
            print(
                f"    {'harmful' if labels[name]['harmful'] else 'harmless'}: {labels[name]['why']}"
            )
        elif not result.finding:
            print(f"    it has no label in labels.toml: {drawn[name]}")
        print(end="", flush=True)
    found, harmful = score(sample, labels)
    compiled = len(sample) + harmless
    print(f"{compiled} mutants compile, and {compiled - harmful} of them are harmless")
    return target(found, harmful, REQUIRED_PERCENT, "harmful mutants")


if __name__ == "__main__":
    exit_with(main)

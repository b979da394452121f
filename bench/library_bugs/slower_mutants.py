#!/usr/bin/env python3
"""The mutants of two libraries that only cost time, elections or messages, for drills.py.

A score says something about unknown changes only until the drills are changed with knowledge of the
sample.  After such a change, raise SEED, and run this script, which prints the new sample.  Read
its mutants in that order, and replace the labels in slower_mutants.toml before any run.
"""

import sys
from collections.abc import Iterator
from pathlib import Path

import go_mutants
import tomllib
from edited_library import BenchmarkError, Edit, Library, checksum
from etcd_mutants import ETCD
from hashicorp_mutants import HASHICORP
from mutant_findings import function_of

from tools.testing.mutants import Mutant

SEED = 11
SUBJECTS = {"etcd": ETCD, "hashicorp": HASHICORP}


def draw(library: Library) -> dict[str, Mutant]:
    """In random order.  A name has no line number, so it holds in other releases too."""
    drawn: dict[str, Mutant] = {}
    for mutant in SUBJECTS[library.name].draw(library, SEED).values():
        name = f"{function_of(library, mutant)}-{checksum(mutant.old + mutant.new)}"
        drawn.setdefault(name, mutant)
    return drawn


def labelled(library: Library) -> Iterator[tuple[str, Edit]]:
    labels = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))[library.name]
    drawn = draw(library)
    for name in labels:
        if name not in drawn:
            raise BenchmarkError(f"seed {SEED} does not draw {name} from {library.name}")
        yield name, go_mutants.edit_of(drawn[name])


if __name__ == "__main__":
    for subject in sys.argv[1:] or SUBJECTS:
        for key, each in draw(Library(subject, Path())).items():
            print(f"{subject} {key}: {each}")

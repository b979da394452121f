#!/usr/bin/env python3
"""Replaces one node's name in a true reason by another, and counts how often the checker notices.

Some swaps leave the sentence true, as when both nodes are down.  So it prints those that the
checker accepts, for a reader to judge.  It fails if they are more than one in ten."""

import random
import re
import sys
from pathlib import Path

import changed_numbers
import random_failures
from changed_numbers import Paragraph
from run_record import Run

NAME = re.compile(r"\bn\d\b")


def with_swap(run: Run, paragraphs: list[Paragraph], dice: random.Random) -> tuple[Paragraph, str]:
    def other(name: str) -> str:
        return str(dice.choice(sorted(run.nodes - {name})))

    return changed_numbers.with_replacement(paragraphs, NAME, other, dice)


def missed(program: Path, printer: Path, first_seed: int, count: int) -> list[str]:
    return changed_numbers.missed(program, printer, first_seed, count, NAME, with_swap)


def main() -> int:
    parser = random_failures.command_line(__doc__)
    parser.add_argument("--swaps", type=int, default=150)
    args = parser.parse_args()
    found = missed(args.wavetank.resolve(), args.print_claims, args.first_seed, args.swaps)
    noticed = args.swaps - len(found)
    print(*found, f"the checker notices {noticed} of {args.swaps} swaps", sep="\n")
    return int(len(found) * 10 > args.swaps)


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Changes one number of a true reason by a third, and counts how often the checker notices.

It fails if the checker misses more than one change in fifty."""

import math
import random
import re
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import checker
import random_failures
from run_record import Run

Paragraph = dict[str, Any]
Change = Callable[[Run, list[Paragraph], random.Random], tuple[Paragraph, str]]
NUMBER = re.compile(r"(?<![A-Za-z\d.])\d+(?:,\d{3})*(?:\.\d+)?")  # not the 1 of n1
CHANGES_PER_RUN = 2


def changed(number: str, factor: float) -> str:
    """It is rounded away from the true value, to as many decimals as that has."""
    scale = 10 ** len(number.partition(".")[2])
    exact = round(float(number.replace(",", "")) * scale) * factor
    rounded = max(math.ceil(exact), 1) if factor > 1 or not exact else math.floor(exact)
    return f"{rounded / scale:g}" if scale > 1 else str(rounded)


def with_replacement(
    paragraphs: list[Paragraph],
    pattern: re.Pattern[str],
    replace: Callable[[str], str],
    dice: random.Random,
) -> tuple[Paragraph, str]:
    """One of the paragraphs with one match replaced, and that change in words."""
    places = [
        (paragraph, line, found)
        for paragraph in paragraphs
        for line in paragraph["lines"]
        for found in pattern.finditer(line["text"])
    ]
    paragraph, line, found = dice.choice(places)
    new = replace(found[0])
    before, after = line["text"][: found.start()], line["text"][found.end() :]
    lines = [x | {"text": before + new + after} if x is line else x for x in paragraph["lines"]]
    return paragraph | {"lines": lines}, f"{before}[{found[0]} → {new}]{after}".strip()


def with_change(_: Run, paragraphs: list[Paragraph], dice: random.Random) -> tuple[Paragraph, str]:
    return with_replacement(
        paragraphs, NUMBER, lambda x: changed(x, dice.choice([2 / 3, 4 / 3])), dice
    )


def is_true(run: Run, paragraphs: list[Paragraph]) -> bool:
    return all(claim.holds for _, _, claim in checker.claims_in(run, paragraphs))


def trials(
    program: Path, printer: Path, first_seed: int, pattern: re.Pattern[str], change: Change
) -> Iterator[tuple[str, bool]]:
    """Each change, and whether the checker has noticed it."""
    dice = random.Random(first_seed)
    for first in range(first_seed, sys.maxsize, 40):
        with tempfile.TemporaryDirectory(prefix="claims-") as folder:
            paths = random_failures.failures(program, range(first, first + 40), "native", folder)
            for path, paragraphs in zip(paths, checker.paragraphs_of(printer, paths), strict=True):
                run = Run(path)
                reasons = [
                    x
                    for x in paragraphs
                    if x["heading"] not in ("Summary", "What is unmet")
                    and any(pattern.search(line["text"]) for line in x["lines"])
                ]
                for _ in range(CHANGES_PER_RUN if reasons and is_true(run, reasons) else 0):
                    paragraph, words = change(run, reasons, dice)
                    yield f"seed {path.name.split('.')[0]}: {words}", not is_true(run, [paragraph])


def missed(
    program: Path,
    printer: Path,
    first_seed: int,
    count: int,
    pattern: re.Pattern[str] = NUMBER,
    change: Change = with_change,
) -> list[str]:
    sample = zip(range(count), trials(program, printer, first_seed, pattern, change), strict=False)
    return [words for _, (words, is_noticed) in sample if not is_noticed]


def main() -> int:
    parser = random_failures.command_line(__doc__)
    parser.add_argument("--changes", type=int, default=200)
    args = parser.parse_args()
    found = missed(args.wavetank.resolve(), args.print_claims, args.first_seed, args.changes)
    noticed = args.changes - len(found)
    print(*found, f"the checker notices {noticed} of {args.changes} changes", sep="\n")
    return int(len(found) * 50 > args.changes)


if __name__ == "__main__":
    sys.exit(main())

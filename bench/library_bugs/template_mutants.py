"""Draws one-line mutations of the C template's Raft.

Besides the edits of tools/testing/mutants.py, a number can be off by one, and a name can be
confused with its neighbor.
"""

import re
import sys
import zlib
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from tools.testing import mutants
from tools.testing.mutants import TEXT_OR_COMMENT, Mutant, blank, expression_edits

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "sim/engines/new"
Edit = tuple[int, int, str]
CONDITION = r"\s*(?:\} else |else )?if \((.*)\)(?: \{)?"
# Declarations, and statements without an effect on a result.
LEFT_OUT = r"\s*(?:#|struct |assert|\w*free\(|\(void\))"
# A call, or an assignment that declares nothing.
STATEMENT = r"\s+(?!return\b)[\w*][\w.>\[\]:()-]*(?:\(.*\)|\+\+|--| [-+|]?= .*)"
NUMBER = (
    r"(?<![\w.>&])(?:\w+(?:\(\))?(?:\.|->))*"
    r"(?:\w*(?:index|Index|term|Term)|[cC]ommit|save_from|saveFrom|From)\b(?:\(\))?"
    r"(?![\w.(:]| [-+:]?= |=|->)"
)
NEIGHBORS = [("index", "term"), ("vote", "leader"), ("election", "heartbeat"), ("to", "from")]


def value_edits(code: str, line: str) -> Iterator[Edit]:
    """A number is off by one, or a name is confused with its neighbor."""
    for found in re.finditer(NUMBER, code):
        yield from ((*found.span(), f"({found[0]} {sign} 1)") for sign in "+-")
    for pair in NEIGHBORS:
        for old, new in (pair, pair[::-1]):
            for spell in (str.lower, str.capitalize, str.upper):
                name = rf"(?:(?<=[.>\"])|(?<=::)|(?<=TIMER_)){spell(old)}\b"
                for found in re.finditer(name, line):
                    if code[found.start()] != " ":  # which is a comment
                        yield *found.span(), spell(new)


def edits(code: str, line: str) -> Iterator[Edit]:
    """The start, end and replacement of each possible edit of a line."""
    yield from expression_edits(code)
    yield from value_edits(code, line)
    if sum(map(code.count, "([")) != sum(map(code.count, ")]")):
        return
    if condition := re.fullmatch(CONDITION, code):
        yield from ((*condition.span(1), new) for new in ("true", "false"))
    if re.fullmatch(STATEMENT + ";", code):
        yield len(code) - len(code.lstrip()), len(code), ";"


def by_line(path: str, source: str) -> Iterator[list[Mutant]]:
    """The mutants of each line that has any."""
    codes = re.sub(TEXT_OR_COMMENT, blank, source, flags=re.DOTALL)
    for i, (line, code) in enumerate(zip(source.split("\n"), codes.split("\n"), strict=True)):
        found = [] if re.match(LEFT_OUT, code) else list(edits(code.rstrip(), line))
        if found:
            yield [Mutant(path, i + 1, line, line[:a] + new + line[b:]) for a, b, new in found]


def draw(seed: int) -> list[Mutant]:
    """One mutant of each line, in random order."""
    return mutants.draw(TEMPLATES, ["c/raft.c"], seed, by_line)


def name_of(mutant: Mutant) -> str:
    """The same for every seed that draws this mutant."""
    return f"{mutant.path.replace('/', '-')}-{mutant.number}-{zlib.crc32(mutant.new.encode()):08x}"

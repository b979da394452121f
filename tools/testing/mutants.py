"""Draws one-line mutations of C files: operators, conditions, constants and dropped statements."""

import random
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

REPLACEMENTS = {
    " == ": " != ", " != ": " == ", " < ": " <= ", " <= ": " < ", " > ": " >= ", " >= ": " > ",
    " &&": " ||", " ||": " &&", " + ": " - ", " - ": " + ", " & ": " | ", " | ": " & ",
    " += ": " -= ", " |= ": " = ",
}
TEXT_OR_COMMENT = r"""/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'"""
# An assertion that holds and a release of memory have no effect on a result.
WITHOUT_EFFECT = r"^\s*(?:#|assert\(|\w*free\(|va_end\()"
STATEMENT = (
    r"\s+(?:continue|break|return|(?!return\b)[\w*][\w.>\[\]-]*(?:\(.*\)|\+\+|--| [-+|&]?= .*));\s*"
)


@dataclass(frozen=True)
class Mutant:
    """A file with one line replaced."""

    path: str
    number: int
    old: str
    new: str

    def __str__(self) -> str:
        return f"{self.path}:{self.number}\n    - {self.old.strip()}\n    + {self.new.strip()}"

    def apply(self, source: str) -> str:
        """The file's text with the mutation."""
        lines = source.split("\n")
        assert lines[self.number - 1] == self.old
        lines[self.number - 1] = self.new
        return "\n".join(lines)


def blank(match: re.Match[str]) -> str:
    """Hides a comment or a literal, and keeps the position of all that follows."""
    return re.sub(r"[^\n]", " " if match[0][0] == "/" else "@", match[0])


def expression_edits(code: str) -> Iterator[tuple[int, int, str]]:
    """The start, end and replacement of each edit of an operator or a constant."""
    for old, new in REPLACEMENTS.items():
        yield from ((*found.span(), new) for found in re.finditer(re.escape(old), code))
    for found in re.finditer(r"!(?!=)", code):
        yield *found.span(), ""
    for found in re.finditer(r"\b(?:true|false)\b", code):
        yield *found.span(), "false" if found[0] == "true" else "true"
    for found in re.finditer(r"(?<![\w.{])\d+\b", code):
        yield *found.span(), str(int(found[0]) + 1)


def edits(code: str, previous: str) -> Iterator[tuple[int, int, str]]:
    """Each possible edit of a line."""
    yield from expression_edits(code)
    condition = re.fullmatch(r"\s*(?:\} else |else )?if \((.*)\)(?: \{)?\s*", code)
    if condition and code.count("(") == code.count(")"):
        yield from ((*condition.span(1), constant) for constant in ("true", "false"))
    if re.fullmatch(STATEMENT, code) and re.search(r"(?:^|[;{}):]|else)\s*$", previous):
        yield len(code) - len(code.lstrip()), len(code), ";"


def by_line(path: str, source: str) -> Iterator[list[Mutant]]:
    """The mutants of each line that has any."""
    codes = re.sub(TEXT_OR_COMMENT, blank, source, flags=re.DOTALL).split("\n")
    for i, (line, code) in enumerate(zip(source.split("\n"), codes, strict=True)):
        found = [] if re.match(WITHOUT_EFFECT, code) else list(edits(code, codes[i - 1]))
        if found:
            yield [Mutant(path, i + 1, line, line[:a] + new + line[b:]) for a, b, new in found]


def draw(
    root: Path,
    paths: list[str],
    seed: int,
    lines: Callable[[str, str], Iterator[list[Mutant]]] = by_line,
) -> list[Mutant]:
    """One mutant of each line, in random order.  `lines` is `by_line` for the files' language.

    Each line has its own generator, so an edit elsewhere does not change the sample."""
    drawn = []
    for path in paths:
        seen: list[str] = []
        for mutants in lines(path, (root / path).read_text("utf-8")):
            line = mutants[0].old
            seen.append(line)
            rng = random.Random(f"{seed} {path} {seen.count(line)} {line}")
            drawn.append((rng.random(), rng.choice(mutants)))
    return [mutant for _, mutant in sorted(drawn, key=lambda pair: pair[0])]

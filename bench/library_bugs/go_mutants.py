"""Draws one-line mutations of Go files that gofmt has formatted."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

from edited_library import ROOT, Edit, checksum

sys.path.insert(0, str(ROOT))
from tools.testing import mutants
from tools.testing.mutants import TEXT_OR_COMMENT, Mutant, blank, expression_edits

# These only produce text.
FUNCTIONS_LEFT_OUT = r"String|Describe\w*"
STATEMENTS_LEFT_OUT = (
    r"\s*(?:defer )?(?:[\w.]*[lL]ogger\.|trace[A-Z]|panic\(|.*\bfmt\.|.*errors\.New)"
)
STATEMENT = (
    r"\s+(?:continue|break|return|(?!return\b)[\w*][\w.\[\]()]*(?:\(.*\)|\+\+|--| [-+]?= .*))"
)
FUNCTION = r"func (?:\(.*?\) )?(\w+)"


def edits(code: str) -> Iterator[tuple[int, int, str]]:
    """The start, end and replacement of each possible edit of a line."""
    yield from expression_edits(code)
    for found in re.finditer(r"(?<=[\w)])[-+](?=[\w(])", code):
        yield *found.span(), "-" if found[0] == "+" else "+"
    for found in re.finditer(r"\b(?:min|max)(?=\()", code):
        yield *found.span(), "min" if found[0] == "max" else "max"
    # The condition stays in the text, because Go refuses a variable that is not used.
    if condition := re.fullmatch(r"\s*(?:\} else )?if (?:.*; )?(.*) \{", code):
        start, end = condition.span(1)
        yield from ((start, end, f"{constant} ({{}})") for constant in ("true ||", "false &&"))
    if re.fullmatch(STATEMENT, code) and open_brackets(code) == 0:
        yield 0, len(code), ""


def open_brackets(code: str) -> int:
    return sum(map(code.count, "({")) - sum(map(code.count, ")}"))


def by_line(path: str, source: str) -> Iterator[list[Mutant]]:
    """The mutants of each line in a function that has any."""
    codes = re.sub(rf"{TEXT_OR_COMMENT}|`[^`]*`", blank, source, flags=re.DOTALL).split("\n")
    in_function, left_open = False, 0
    for i, (line, code) in enumerate(zip(source.split("\n"), codes, strict=True)):
        if function := re.match(FUNCTION, code):
            in_function = open_brackets(code) > 0 and not re.fullmatch(
                FUNCTIONS_LEFT_OUT, function[1]
            )
        elif code == "}":
            in_function = False
        elif left_open or re.match(STATEMENTS_LEFT_OUT, code):
            left_open = max(0, left_open + code.count("(") - code.count(")"))
        elif in_function and (found := list(edits(code.rstrip()))):
            changed = [line[:a] + new.format(line[a:b]) + line[b:] for a, b, new in found]
            yield [Mutant(path, i + 1, line, new) for new in changed]


def draw(folder: Path, paths: list[str], seed: int) -> list[Mutant]:
    """One mutant of each line, in random order."""
    return mutants.draw(folder, paths, seed, by_line)


def name_of(mutant: Mutant) -> str:
    """The same for every seed that draws this mutant."""
    return f"{mutant.path.replace('/', '-')}-{mutant.number}-{checksum(mutant.new)[:4]}"


def edit_of(mutant: Mutant) -> Edit:
    return Edit(mutant.path, "", mutant.number, checksum(mutant.old), mutant.old, mutant.new)

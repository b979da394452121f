"""Reads the code blocks of the manual's handwritten pages.

Every block is fenced, and is one of these:

- `console`: a line that begins with `$ ` is a command, and the lines after it are its whole output.
  "…" stands for any text within a line, and for any number of lines where it is alone on its line.
- a file: the sentence before the block ends with the file's name in backticks and a colon.
- `scenario`: a whole scenario, with or without such a name.
- an excerpt: the line before the block is `<!-- from: PATH -->`.
- a block that another test runs: the line before it is `<!-- test: PATH -->`.
"""

import re
from dataclasses import dataclass
from pathlib import Path

from harness import ROOT

GENERATED = {f"docs/reference/{name}.md" for name in ("language", "program", "thesis")}
FENCED = re.compile(r"^```(\S*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
COMMAND = re.compile(
    r"^\$ (.*<<-?'?(\w+)'?.*\n(?:.*\n)*?\2\n|(?:.*\\\n)*.*\n)((?:(?!\$ ).*\n)*)", re.MULTILINE
)


@dataclass
class Block:
    line: int
    language: str
    text: str
    file: str = ""
    source: str = ""
    test: str = ""


def handwritten_pages():
    paths = [Path(ROOT, "README.md"), *sorted(Path(ROOT, "docs").rglob("*.md"))]
    names = [path.relative_to(ROOT).as_posix() for path in paths]
    return [x for x in names if x not in GENERATED and not x.startswith("docs/examples/")]


def blocks_of(text):
    for found in FENCED.finditer(text):
        if found[1].startswith("{"):  # a directive of the site, such as a table of contents
            continue
        before = text[: found.start()].rstrip()
        block = Block(text.count("\n", 0, found.start()) + 1, found[1], found[2])
        if comment := re.search(r"<!-- (from|test): (\S+) -->\Z", before):
            setattr(block, "source" if comment[1] == "from" else "test", comment[2])
        elif name := re.search(r"`([\w./-]+\.\w+)`:\Z", before):
            block.file = "" if block.language == "console" else name[1]
        yield block


def indented_blocks(text):
    """The first line of each code block that has no fence."""
    return re.findall(r"\n\n {4,}(\S.*)", FENCED.sub("fenced", text))


def commands_of(block):
    """(command, output) for each command of a `console` block."""
    return [(found[1], found[3]) for found in COMMAND.finditer(block.text)]


def matches(shown, printed):
    """Whether a command's output is what a page shows. Blanks at the end of a line do not count."""
    lines = [
        "(?:.*\n)*?" if line.strip() == "…" else re.escape(line.rstrip()).replace("…", ".*") + "\n"
        for line in shown.splitlines()
    ]
    return re.fullmatch("".join(lines), "".join(x.rstrip() + "\n" for x in printed.splitlines()))


def is_excerpt(shown, source):
    """Whether the lines stand in the source, in this order and with any indentation."""
    shown, source = (re.sub(r"(?m)^[ \t]+", "", text) for text in (shown, source))
    return matches(f"…\n{shown}…\n", source)

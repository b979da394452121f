"""Prints the size of the manual, and names the pages and source files that have become long.

This is advice, and never a failure. A hard limit makes authors compress their sentences, when a
long file should lose a repetition or be split by topic.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path

README_WORDS = 700
PAGE_WORDS = 2_500
GENERATED_PAGES = ("language.md", "program.md", "thesis.md")
SOURCE_LINES = 800
SOURCE_FOLDERS = ("features", "raft", "scenarios", "sim", "tools", "traces")


def notes(root: Path) -> Iterator[str]:
    pages = [*root.glob("README.md"), *sorted(root.glob("docs/**/*.md"))]
    pages = [page for page in pages if page.name not in GENERATED_PAGES]
    words = {page.relative_to(root): len(page.read_bytes().split()) for page in pages}
    yield f"README.md and the handwritten pages have {sum(words.values()):,} words"
    for page, count in words.items():
        if count > (README_WORDS if page.name == "README.md" else PAGE_WORDS):
            yield f"{page} has {count:,} words; does it have a second topic?"
    for folder in SOURCE_FOLDERS:
        for path in sorted(root.glob(f"{folder}/**/*.[ch]")):
            if (lines := path.read_bytes().count(b"\n")) > SOURCE_LINES:
                yield f"{path.relative_to(root)} has {lines} lines; does it have a second purpose?"


if __name__ == "__main__":
    sys.stdout.writelines(f"note: {note}\n" for note in notes(Path.cwd()))

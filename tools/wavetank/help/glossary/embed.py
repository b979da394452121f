"""embed.py GLOSSARY.md OUT.c - turns the tables of the glossary into the rows of glossary.h."""

import json
import posixpath
import re
import sys
from collections.abc import Iterator
from pathlib import Path

FOLDER = "docs/reference"  # of the glossary, whose links are relative to it
ROW = re.compile(r"\| (.+?)(?: \((.+?)\))?(?: <!-- (.+?) -->)? \| (.+) \|")
LINK = re.compile(r"\[(.+?)\]\((.+?)\)")


def rows(page: str) -> Iterator[tuple[str, ...]]:
    for group, body in re.findall(r"^## (.+)\n((?:(?!## ).*\n)*)", page, re.MULTILINE):
        for line in [x for x in body.splitlines() if x.startswith("|")][2:]:
            row = ROW.fullmatch(line)
            if not row:
                sys.exit(f"this row of the glossary is not '| term | meaning |': {line}")
            name, context, other_words, meaning = row.groups("")
            link = LINK.search(meaning)
            see = posixpath.normpath(f"{FOLDER}/{link[2]}") if link else ""
            plain = LINK.sub(r"\1", meaning).replace("`", "'")
            word = name.replace(" ", "_")
            yield group, name, word, context, other_words.replace(", ", ","), plain, see


def main() -> None:
    page, out = map(Path, sys.argv[1:])
    table = "".join(
        "    {" + ", ".join(json.dumps(x, ensure_ascii=False) for x in row) + "},\n"
        for row in rows(page.read_text("utf-8"))
    )
    out.write_text(
        '#include "tools/wavetank/help/glossary/glossary.h"\n\n'
        f"const glossary_term glossary_terms[] = {{\n{table}    {{0}},\n}};\n",
        "utf-8",
    )


if __name__ == "__main__":
    main()

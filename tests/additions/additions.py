"""Copies source files with the command and the condition that docs/extending.md adds to them.

    additions.py PAGE FILE COPY [FILE COPY…]
"""
import re
import sys

TABLE = "/* ---- the table"
END = "    {0},\n"


def additions(page):
    """Path, functions and row of the sections "Add a command" and "Add a condition"."""
    with open(page, encoding="utf-8") as f:
        sections = re.findall(r"^## Add a co.*?(?=^## )", f.read(), re.M | re.S)
    for section in sections:
        path = re.search(r"`(scenarios/lang/\w+/\w+\.c)`", section).group(1)
        functions, row = re.findall(r"```c\n(.*?)```", section, re.S)
        yield path, functions, row


def write(page, pairs):
    added = {path: (functions, row) for path, functions, row in additions(page)}
    for source, copy in zip(pairs[::2], pairs[1::2]):
        functions, row = next(text for path, text in added.items() if source.endswith(path))
        with open(source, encoding="utf-8") as f:
            before, table = f.read().split(TABLE)
        rows, end, rest = table.rpartition(END)
        with open(copy, "w", encoding="utf-8") as f:
            f.write(before + functions + "\n" + TABLE + rows + row + end + rest)


if __name__ == "__main__":
    write(sys.argv[1], sys.argv[2:])

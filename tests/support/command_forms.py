"""The forms of every command, as the reference lists them."""

import re
import subprocess
from dataclasses import dataclass

from build_folder import PROGRAM


@dataclass
class Row:
    name: str
    forms: list[str]
    example: list[str]


def read_table() -> dict[str, Row]:
    command = [PROGRAM, "help", "--reference"]
    page = subprocess.run(command, capture_output=True, encoding="utf-8", check=True).stdout
    commands = page.partition("\n## Conditions")[0]
    entry = r"^#+ `(\w+)`\n\n.*\n\n((?:    .*\n)+)(?s:.*?)```scenario\n((?s:.*?))```"
    rows = {}
    for name, forms, example in re.findall(entry, commands, re.M):
        starts = re.split(rf"\n(?={name}\b)", re.sub(r"(?m)^    ", "", forms).rstrip("\n"))
        rows[name] = Row(name, starts, example.splitlines())
    return rows


TABLE = read_table()
OPTIONAL = r" ?\[([^][]*)\]…?"


def choices(form: str) -> list[str]:
    """One form for each side of `a|b`."""
    found = re.search(r"\w+(?:\|\w+)+", form)
    return [form.replace(found[0], word) for word in found[0].split("|")] if found else [form]

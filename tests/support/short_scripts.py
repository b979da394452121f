"""Writes and runs a scenario that is given on one line, as in "cluster 3; elect n1"."""

import re

from harness import Case, Result


def write(t: Case, script: str, name: str = "x") -> str:
    """A semicolon ends a line."""
    lines = [line.strip() for line in re.split("[;\n]", script)]
    return t.write(f"{name}.scenario", "\n".join([*lines, ""]))


def run(t: Case, script: str, *options: str) -> Result:
    return t.wavetank("run", *options, write(t, script))

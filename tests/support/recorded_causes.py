"""Turns a scenario of sim/engines/*/found into one that fails with the cause that it records.

A scenario that expects a stuck cluster passes, so no run checks its record. Such a file has a
comment with another ending, which demands the goal that the cluster misses.
"""

import re
from pathlib import Path

from harness import ROOT

ENDING = re.compile(r"(?m)^ *# For the cause below, end the file here with:\n((?: *#   .*\n)+)")
RECORD = re.compile(r"(?m)^# Cause for --known( while this passes)?: (.*)$")


def files_of(adapter: str) -> list[Path]:
    paths = Path(ROOT, "sim/engines").glob(f"{adapter}/found/**/*.scenario")
    return sorted(path for path in paths if path.parent.name != "remarks")  # they have no cause


def failing_form(path: Path) -> str:
    """Also asserts that the file records exactly one cause."""
    text = path.read_text("utf-8")
    records = RECORD.findall(text)
    assert len(records) == 1, f"{path} records {len(records)} causes"
    while_passing, cause = records[0]
    ending = ENDING.search(text)
    assert bool(ending) == bool(while_passing), f"{path}: only a passing record has an ending"
    if not ending:
        return text
    lines = re.sub(r"(?m)^ *#   ", "", ending[1])
    return f"{text[: ending.start()]}{lines}# Cause for --known: {cause}\n"

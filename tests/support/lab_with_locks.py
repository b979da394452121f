"""The lab solution with locks, and its mistakes."""

import shutil
import tomllib
from pathlib import Path

import pytest
from harness import ROOT
from lab_variants import replaced

SOLUTION = Path(ROOT, "tests/engines/lab_with_locks")
BENCHMARK = Path(ROOT, "bench/library_bugs")


def solution(*mistakes):
    """Returns its files, with mistakes of the benchmark."""
    if not shutil.which("go"):
        pytest.skip("this needs Go")

    files = {str(p.relative_to(SOLUTION)): p.read_text() for p in SOLUTION.rglob("*.*")}
    for name in mistakes:
        edits = tomllib.loads((BENCHMARK / f"lab_mistakes/{name}.toml").read_text())["edits"]
        files = replaced(files, *((edit["old"], edit["new"]) for edit in edits))
    return files

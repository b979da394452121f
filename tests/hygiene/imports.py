"""No file imports from a test_*.py.  What several files need is in tests/support/."""

import re
from pathlib import Path

import pytest
from harness import ROOT

# It reads text and not syntax trees, to see the Python inside shell scripts and strings too.
MODULE = r"(?:\w+\.)*test_\w+"
IMPORT = re.compile(
    rf"\bfrom +\.*{MODULE} +import\b"
    rf"|\bimport +(?:[\w.]+(?: as \w+)?, *)*{MODULE}"
    rf"|\b(?:import_module|__import__|importorskip)\(['\"]{MODULE}"
)


def sources():
    for folder in ("tests", "bench", "tools"):
        yield from (x for x in Path(ROOT, folder).rglob("*.py") if "frozen" not in x.parts)
    for folder in ("tests/release", "tests/soaks", "bench/benchmarks"):
        yield from Path(ROOT, folder).iterdir()


def test_no_file_imports_from_a_test():
    found = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in sources()
        if b"test_" in (text := path.read_bytes())
        for match in IMPORT.finditer(text.decode())
    ]
    assert found == []


@pytest.mark.parametrize(
    "line",
    [
        "from {} import run",
        "from tests.cli.{} import run",
        "from tests.cli import {}",
        "import os, {} as store",
        "python3 -c 'import {}'",
        "importlib.import_module('{}')",
    ],
)
def test_a_planted_import_is_found(line):
    assert IMPORT.search(line.format("test_page"))
    assert not IMPORT.search(line.format("latest_page"))

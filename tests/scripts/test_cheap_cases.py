"""The habits that keep CI and the gate every-case short."""

import ast
from pathlib import Path

from each_once import each_once
from harness import ROOT
from seed_ranges import for_the_long_check
from test_edits import EDITS

TESTS = Path(ROOT, "tests")


def test_each_value_is_tried_once():
    assert each_once("abcde", [1, 2]) == [("a", 1), ("b", 2), ("c", 1), ("d", 2), ("e", 1)]
    assert each_once("ab", [1, 2], also=[("a", 1), ("a", 2)]) == [("a", 1), ("b", 2), ("a", 2)]


def test_the_costly_files_have_no_product_of_parameters():
    paths = [p for p in TESTS.glob("*/test_*.py") if b"from each_once" in p.read_bytes()]
    assert len(paths) > 4
    for path in paths:
        for function in ast.walk(ast.parse(path.read_bytes())):
            marks = map(ast.unparse, getattr(function, "decorator_list", ()))
            assert sum(".parametrize(" in mark for mark in marks) < 2, f"{path}: {function.name}"


def test_only_the_check_of_diagrams_has_further_seeds_for_pictures(monkeypatch):
    monkeypatch.delenv("DIAGRAMS_WHOLE", raising=False)
    assert for_the_long_check(range(1, 41)) == []
    monkeypatch.setenv("DIAGRAMS_WHOLE", "1")
    assert for_the_long_check(range(1, 41)) == [range(1, 21), range(21, 41)]
    script = (TESTS / "long/diagrams").read_text("utf-8")
    users = [path for path in TESTS.glob("pictures/test_*") if b"seed_ranges" in path.read_bytes()]
    assert users and "export DIAGRAMS_WHOLE=1" in script
    assert not [path for path in users if path.stem.removeprefix("test_") not in script]


def test_the_checker_of_claims_meets_three_edits():
    assert len(EDITS) == 3


def test_ci_runs_every_case_on_compatibility():
    assert not [path for path in TESTS.glob("compat/*.py") if b"mark.long" in path.read_bytes()]

"""The thresholds of tools/coverage, on small data."""
import json
import subprocess
import sys

import pytest
from harness import ROOT, Result, check

# Covered and total lines.  Half of each file's branches are covered.
FILES = {"core/a.c": (700, 700), "core/b.c": (200, 300), "core/small/c.c": (8, 10)}
THRESHOLDS = "core lines 90\ncore branches 50\ncore/small lines 80\ntotal lines 89\n"


def summary(t, name, files):
    return t.write(name, json.dumps({"files": [
        {"filename": path, "line_covered": covered, "line_total": total, "branch_covered": 100,
         "branch_total": 200} for path, (covered, total) in files.items()]}))


def gate(t, thresholds=THRESHOLDS, files=FILES, bless="", fast=None):
    for name in [*files, "core/test/unit.c", "build-x/generated.c"]:
        t.write(name, "")
    t.write("tests/coverage-exclusions.cfg", "# Tests.\nexclude .*/test/.*\n")
    t.write("tests/coverage-thresholds.cfg", thresholds)
    args = [summary(t, "summary.json", files), *([summary(t, "fast.json", fast)] if fast else [])]
    done = subprocess.run(
        [sys.executable, f"{ROOT}/tools/testing/coverage_gate.py", *args], cwd=t.folder,
        env=t.environment(BLESS=bless), capture_output=True, text=True, check=False)
    return Result(args, done.returncode, done.stdout, done.stderr, 0)


def expect_failures(result, *wanted):
    failed = [" ".join(line.split()[1:3]) for line in result.out.splitlines()
              if line.startswith("failed")]
    check(failed == list(wanted) and result.code == int(bool(wanted)), result.story())


def test_a_figure_that_equals_its_threshold_passes(t):
    expect_failures(gate(t))


def test_one_line_less_fails_its_folder_alone(t):
    expect_failures(gate(t, files={**FILES, "core/small/c.c": (7, 10)}), "core/small lines")
    r = gate(t, files={**FILES, "core/b.c": (199, 300)})
    expect_failures(r, "core lines")
    r.expect(1, out="89.9 % of 1000, wanted 90 %")


def test_the_fast_cases_must_reach_most_of_what_all_cases_reach(t):
    gate(t, fast={**FILES, "core/a.c": (655, 700)}).expect(0, out="95.0 % of 908, wanted 95 %")
    expect_failures(gate(t, fast={**FILES, "core/a.c": (654, 700)}), "fast cases,")


def test_branches_and_the_total_have_thresholds(t):
    expect_failures(gate(t, THRESHOLDS.replace("50", "51")), "core branches")
    expect_failures(gate(t, THRESHOLDS.replace("89", "90")), "total lines")


def test_a_folder_without_a_threshold_fails(t):
    expect_failures(gate(t, files={**FILES, "pool/p.c": (5, 5)}), "pool lines")


@pytest.mark.slow
def test_a_folder_without_data_fails_unless_it_is_optional(t):
    t.write("plugin/p.c", "")
    expect_failures(gate(t), "plugin lines")
    expect_failures(gate(t, THRESHOLDS + "plugin lines 50\n"), "plugin lines")
    optional = THRESHOLDS + "plugin lines 50 optional\n"
    expect_failures(gate(t, optional))
    expect_failures(gate(t, optional, {**FILES, "plugin/p.c": (0, 1)}), "plugin lines")


def test_a_malformed_row_is_an_error(t):
    gate(t, THRESHOLDS + "core 95\n").expect(1, err="coverage-thresholds.cfg:5: expected")


def test_blessing_sets_each_threshold_a_little_below_its_figure(t):
    old = "# Heading.\ncore branches 1\ngone lines 9\nplugin lines 70 optional\n"
    expect_failures(gate(t, old, bless="1"))
    rows = [" ".join(line.split()) for line in t.lines("tests/coverage-thresholds.cfg")]
    check(rows == ["# Heading.", "", "core branches 49", "core lines 89", "core/small lines 50",
                   "plugin lines 70 optional", "total lines 88"], rows)


def test_each_folder_of_this_tree_has_a_threshold(t):
    """Otherwise only tools/coverage would tell, at the end of its run."""
    done = subprocess.run(
        [sys.executable, "-B", "tools/testing/coverage_gate.py",
         t.path(summary(t, "summary.json", {}))],
        cwd=ROOT, env={}, capture_output=True, text=True, check=False)
    assert "not measured, wanted" in done.stdout, done.stderr
    assert "has no threshold" not in done.stdout

"""Wavetank passes no run that a judge refutes.  `.ci/release second-opinion` has more runs."""

from pathlib import Path

import pytest
from build_folder import PROGRAM, ROOT
from client_history import build_porcupine
from harness import check_none
from second_opinion import Comparison


@pytest.mark.slow
def test_the_catalogue(t, planted_bugs):
    work = Path(t.folder)
    opinions = Comparison(PROGRAM, work).judge_folder(Path(ROOT, "scenarios"), work / "out")
    check_none(one for one in opinions if one.is_missed)
    # The scenarios with planted bugs show that the judge can see them.  Each of them ends at its
    # first violation, which for State Machine Safety comes before the entry is applied.
    assert {name for one in opinions for name in one.refutations} >= {
        "Election Safety", "Leader Append-Only", "Log Matching", "Leader Completeness"}


@pytest.mark.slow
def test_runs_with_an_operator(t, planted_bugs):
    """Without Go, the clients' histories are left out."""
    work = Path(t.folder)
    comparison = Comparison(PROGRAM, work, porcupine=build_porcupine(work))
    opinions = list(comparison.judge_seeds(range(1, 501)))
    check_none(one for one in opinions if one.is_missed)
    assert sum(one.result == "passed" for one in opinions) > 300

"""The failing scenarios that the tests of reports keep.  They reach more sentences than chance."""

import re
from pathlib import Path

from deciding_fact_stories import REASONS as DECIDED
from difference_stories import ORIGINS
from election_stories import REASONS
from scripted_line_stories import ON_THE_CORE
from stored_reason_stories import CASES
from true_clause_stories import HELD_THEN_CUT, STORIES

TESTS = Path(__file__).resolve().parents[1]


def stored_stories():
    scripts = re.findall(r"(?m)^\w+: (.*)", (TESTS / "golden/waiting.txt").read_text("utf-8"))
    scripts += (TESTS / "reports/wrong_scenarios.txt").read_text("utf-8").splitlines()
    scripts += re.findall(
        r"(?m)^native: (.*)", (TESTS / "reports/outages.txt").read_text("utf-8").replace("!", "")
    )
    scripts += (TESTS / "claims/stories.txt").read_text("utf-8").splitlines()
    scripts += [HELD_THEN_CUT, *(script for script, _, _ in STORIES.values())]
    scripts += [script for x in (REASONS, DECIDED, ON_THE_CORE) for script, *_ in x.values()]
    scripts += [f"cluster 3; {script}" for script in ORIGINS]
    return named(scripts + cases_on("native"))


def cases_on(engine):
    return [script for script, own, *_ in CASES.values() if own == engine]


def library_stories(engine):
    text = (TESTS / "claims/library_stories.txt").read_text("utf-8")
    return named(re.findall(rf"(?m)^{engine}: (.*)", text) + cases_on(f"{engine}.so"))


def named(scripts):
    return {f"story{i}": script.replace("; ", "\n") + "\n" for i, script in enumerate(scripts)}

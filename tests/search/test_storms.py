"""A search stops a run whose messages circle while time runs (scenarios/search/storm.h)."""

import pytest
from c_templates import plugin
from fuzz_findings import fuzz

pytestmark = pytest.mark.slow

ECHOES = ("        r->next[m->from] = r->match", "if (r->last > 5) { replicate(r, m->from); }")
NEVER_STEPS_BACK = ("        r->next[m->from]--;", "r->next[m->from]++;")


@pytest.mark.parametrize(
    ("bug", "seeds", "events_max"),
    [(NEVER_STEPS_BACK, "1..13", 60_000), (ECHOES, "259..259", 20_000)],
    ids=["moves", "a drill"],
)
def test_a_circle_in_a_wait_is_a_finding_that_fails_by_itself(t, bug, seeds, events_max):
    """Without that stop, four of the 13 runs have 200,000 events each, and the drill passes."""
    engine = plugin(t, "mine", bug=bug)
    findings, summary = fuzz(t, "--engine", engine, "--seeds", seeds)
    assert [it["title"] for it in findings] == ["messages circle forever"]
    assert summary["events"] < events_max
    t.wavetank("run", "--no-trace", "--engine", engine, findings[0]["file"]).expect(3)


def test_a_storm_that_is_no_circle_ends_no_run(t):
    start = t.scenario("busy.scenario", 'cluster 3\nelect n1\nload "add 1" every 100us\n')
    _, summary = fuzz(t, "--seeds=1..6", start, code=0)
    assert summary["events"] > 100_000

"""An edit of a flaky scenario must remove three quarters of its failures, or say what it shows."""

import re

from rerun_changes import changes_in

# It fails with about 7 of 100 seeds, in which the votes are split.
SPLIT_VOTES = "cluster 3\npreset elected n1\nadvance 100ms\ncrash n1\nadvance 1s\n"
SPLIT_VOTES += "expect leader term 2\n"
SLOW_FAILOVER = "cluster 3\npreset elected n1\ncrash n1\nawait leader within 250ms\n"
ALONE = "(shown only for this seed)"


def failures(t, text):
    out = t.wavetank("run", "--no-trace", "--seeds", "1..400", t.write("y.scenario", text)).out
    found = re.search(r"(\d+) of 400 seeds failed", out)
    return int(found[1]) if found else 0


def edits(t, text):
    out = t.wavetank("run", "--seeds", "1..100", t.write("x.scenario", text)).expect(1).out
    return [x for x in changes_in(out) if not x.startswith("with seed")]


def test_an_edit_that_only_changes_the_luck_is_not_offered(t):
    lucky = SPLIT_VOTES.replace("advance 100ms", "advance 300ms")
    assert failures(t, lucky) * 4 > failures(t, SPLIT_VOTES) > 0
    assert [x for x in edits(t, SPLIT_VOTES) if ALONE not in x] == []


def test_an_edit_that_removes_the_failures_is_offered_without_a_caveat(t):
    offered = next(x for x in edits(t, SLOW_FAILOVER) if "`await" in x)
    longer = re.match(r"with `(await .*)` in place of line 4", offered)[1]
    assert ALONE not in offered
    edited = SLOW_FAILOVER.replace("await leader within 250ms", longer)
    assert failures(t, edited) * 4 <= failures(t, SLOW_FAILOVER)

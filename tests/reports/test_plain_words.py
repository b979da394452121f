"""A report says each fact once, the deciding one first, and in the words of the field."""

import re

import pytest
from harness import ROOT, needs_bugs

BUGS = f"{ROOT}/scenarios/bugs"


def report(t, script, *options):
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *options, path).expect(1).out


def paragraph(out, heading):
    return re.search(rf"^{heading}\n((?:  .*\n)+)", out, re.M)[1].splitlines()


def planted(t, bug):
    """The scenario of a planted bug, which no longer expects its violation."""
    needs_bugs(t)
    text = re.sub(r"(?m)^ *expect violation.*\n", "", t.read(f"{BUGS}/{bug}.scenario"))
    return t.wavetank("run", t.write("x.scenario", text)).expect(1).out


def test_the_fault_comes_first_and_is_named_once(t):
    out = report(t, "cluster 3; elect n1; converge; crash n3; remove n2 as r; await r ok within 2s")
    assert paragraph(out, "Why it waits")[0] == "  n3 is down (line 4)."
    assert out.count("n3 is down") == 1 and "The request" not in out


def test_the_request_tells_only_where_the_time_went(t):
    out = report(
        t,
        'cluster 3; elect n1; pause n1 n2; request bob "add 1" to n1 as w; await w ok within 700ms',
    )
    rows = paragraph(out, "The request")
    assert len(rows) > 2 and "line 3" not in "".join(rows[:3])
    assert "(line 3)" in paragraph(out, "Why it waits")[0]


def test_attempts_at_the_same_node_add_nothing_to_the_reason(t):
    out = report(
        t, 'cluster 3; elect n1; hold disk n2 n3; request bob "add 1" as w; advance 1s; expect w ok'
    )
    assert "The request" not in out


def test_a_cut_that_took_no_time_is_not_said_to_have_lasted(t):
    out = report(
        t,
        'cluster 3; option snapshot_every 2; elect n1; isolate n3; propose n1 "add 1"; settle; '
        'propose n1 "add 0"; settle; hold InstallSnapshot; heal; await n3 state "1" within 120ms',
    )
    assert "`isolate n3` (line 4) made n3 miss an AppendEntries from n1." in out


def test_a_split_vote_is_not_blamed_on_late_refusals(t):
    out = report(t, "cluster 3; disk all slow 400ms; await leader within 3s")
    assert "the others had voted for themselves" in out and "replies" not in out


def test_a_quorum_is_given_once(t):
    out = report(
        t,
        'cluster 4; elect n1; partition n1 n2 | n3 n4; propose n1 "add 1" as w; '
        "await w ok within 2s",
    )
    assert "No side has a majority" in out and out.count("a quorum is 3 of 4") == 1


def test_a_request_is_explained_by_its_own_entry_and_not_by_the_no_op(t):
    out = report(
        t,
        'cluster 3; timeout n1; settle until n1 leader; isolate n1; propose n1 "add 1" as w; '
        "await w ok within 1s",
    )
    assert "Entry 2@1 is durable only on n1" in out


def test_a_vote_that_a_crash_has_lost_is_named(t):
    out = report(
        t,
        "cluster 3; hold disk n2; timeout n1; deliver n1 -> n2; crash n2; restart n2; "
        "expect n2 vote n1",
    )
    assert "n2 had term 1, but restarted without it (line 6)" in out


def test_an_entry_on_learners_is_not_said_to_be_only_on_the_leader(t):
    needs_bugs(t)
    out = report(
        t,
        "cluster 3; learner n4 n5; bug learner_counts; elect n1; partition n1 n4 n5 | n2 n3; "
        'propose n1 "add 1"; settle',
    )
    assert "among the voters, entry 2@1 is durable only on n1;" in out


def test_the_request_is_left_out_if_the_reason_has_named_its_faults(t):
    out = report(
        t,
        'cluster 3; elect n1; cut n2 n3 -> n1; propose n1 "add 1" as w; advance 50ms; '
        "hold n2 n3 -> n1; heal; await w ok within 50ms",
    )
    assert "(line 3) made n1 miss" in out and "The request" not in out


def test_a_fault_that_failed_an_earlier_request_is_named_once(t):
    script = "cluster 3; elect n1; crash n2; transfer n1 -> n2; advance 1s; expect n2 leader"
    out = report(t, script)
    assert "Earlier, request" in out and len(re.findall(r"n2 (?:is|was) down", out)) == 1


def test_advice_that_a_rerun_refutes_is_not_given(t):
    begin = 'cluster 5; elect n1; propose n1 "add 1"; '
    out = report(t, begin + "expect n1 last 2@1 and n2 last 2@2 and n3 last 2@3")
    assert "try `" not in out and "What would make it hold" not in out
    assert out.count("Why it failed") == 1
    out = report(t, begin + "expect n2 commit 2")
    assert "try `settle`" not in out and "with `converge`" in out
    out = report(t, begin + "expect n2 last 2@1")
    assert "try `settle`" in out and out.count("Why it failed") == 1


def test_a_refusal_is_a_sentence_that_names_the_removed_node(t):
    out = report(t, "cluster 3; elect n1; crash n3; remove n2; await n2 term 99 within 1s")
    assert "n1 ignores RequestVote, because n2 is being removed" in out


@pytest.mark.parametrize(
    ("bug", "verdict", "promise"),
    [
        (
            "reply_before_durable",
            'Invariant "Committed stays" violated: too few disks have a committed entry',
            "a committed entry is on the disks of a majority",
        ),
        (
            "vote_twice",
            "Election Safety is violated: a node votes twice in one term",
            "a node votes for at most one candidate in a term",
        ),
        (
            "half_is_quorum",
            "Election Safety is violated: a term has two leaders",
            "a term has at most one leader",
        ),
    ],
)
def test_a_violation_states_only_the_broken_promise(t, bug, verdict, promise):
    out = planted(t, bug)
    assert re.search(rf"^x\.scenario:\d+:\d+: error: {verdict}$", out, re.M)
    assert f"  {'It promises' if 'The harm' in out else 'The rule'}: {promise}.\n" in out


@pytest.mark.parametrize(
    ("bug", "in_report", "in_summary"),
    [
        ("chunks_mixed", 'after index 4, n1\'s state is "3"', "n1 reached one state after index 4"),
        (
            "vote_not_durable",
            "loses n3's unsaved vote for n1 in term 1",
            "n3 loses its vote for n1 in term 1 here: it crashes, and its disk does not have that",
        ),
        (
            "change_before_own_term",
            "changes the membership (voters n2, n3 and n4)",
            "changes to the members that it reports (n2 n3 n4)",
        ),
    ],
)
def test_a_summary_keeps_its_words_because_users_store_it(t, bug, in_report, in_summary):
    out = planted(t, bug)
    assert in_report in out and in_summary not in out
    t.wavetank("render", "--summary", "--text", "out/json/x.trace.jsonl").expect(0, out=in_summary)

"""Stories whose reasons once had a false clause.  tests/claims/ checks such clauses at random."""

import re

import pytest
from hosted_library import built_engine
from true_clause_stories import HELD_THEN_CUT, STORIES, WRITE


def run(t, script, *arguments):
    t.write("x.scenario", script.replace("; ", "\n") + "\n")
    return t.wavetank("run", *arguments, "x.scenario")


@pytest.mark.parametrize("name", STORIES)
def test_a_story_gets_true_clauses(t, name):
    script, said, unsaid = STORIES[name]
    run(t, script, "--summary", "--text").expect(1, out=said, not_out=unsaid)


def test_a_command_whose_message_is_lost_leads_to_the_line_that_lost_it(t):
    result = run(t, HELD_THEN_CUT)
    result.expect(
        1, out="Why it failed\n  The last AppendEntries from n1 to n3 was lost (cut, line 6"
    )
    seq = re.search(r"--at (\d+)", result.out)[1]
    steps = t.wavetank("replay", "--step", "out/json/x.trace.jsonl", "--at", seq, stdin="c\nc\nq\n")
    assert re.search(r"the reason cites E\d+ .* partition n1 \| n2 n3", steps.out), steps.story()


@pytest.mark.slow
def test_failed_campaigns_stand_in_the_row_of_their_own_time(t):
    engine = built_engine("hashicorp", "hashicorp.so")
    script = (
        "cluster 5; option check_quorum on; elect n1; advance 200ms; partition n1 n2 | n3 n4 n5; "
        f"{WRITE} as w; advance 1500ms; heal; advance 1s; expect w ok"
    )
    run(t, script, "--engine", engine).expect(1, out="n1 deposed n3", not_out="the votes are split")


def test_a_latency_is_explained_by_a_request_that_is_as_slow(t):
    script = (
        'cluster 3; elect n1; load east "add 1" every 100ms at n3; advance 300ms; '
        "link n3 <-> others latency 200ms; advance 2s; expect write_latency at most 50ms"
    )
    run(t, script).expect(1, out="has a slow link with n1 (line 5)")


def test_a_request_that_has_not_arrived_names_no_empty_list_of_nodes(t):
    script = (
        'cluster 3; load carol read "get" every 80ms; pause n1; advance 700ms; '
        "expect outage at most 30ms"
    )
    assert not re.search(r"(?m) with *$", run(t, script).out)


def test_a_pre_vote_that_has_waited_for_the_disk_counts_once(t):
    script = (
        "cluster 3; option pre_vote on; elect n1; hold disk n3; " + WRITE + "; settle; "
        "cut n1 -> n3; timeout n3; heal; advance 60ms; release disk n3; settle; expect n3 leader"
    )
    assert run(t, script, "--summary", "--text").out.count("n3 wants to stand") == 1

"""The first advice that a newcomer gets is about the part that has failed, and it works."""

import re

import pytest
from harness import built
from hosted_library import built_engine
from rerun_changes import changes_in
from waiting_claims import checker

FAILOVER = 'cluster 3; prepare "p"; elect n2; section "s"; load "add 1" every 20ms; crash n2; '
FAILOVER += "advance 1200ms; expect "


def run(t, script, *options):
    return t.wavetank("run", *options, t.write("x.scenario", script.replace("; ", "\n") + "\n"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bound", "other_part"),
    [
        ("outage at most 150ms", "elections at least 0"),
        ("outage at most 150ms", "outage at least 1ms"),
    ],
)
def test_a_part_that_holds_does_not_change_the_suggestions_for_a_bound(t, bound, other_part):
    def suggestions(condition):
        return changes_in(run(t, FAILOVER + condition).expect(1).out)

    wanted = suggestions(f"{bound} and n1 up")
    assert wanted and suggestions(f"{other_part} and {bound}") == wanted


def test_the_hint_works_if_the_leader_steps_down_during_converge(t):
    start = "cluster 3; elect n2; isolate n1; advance 1s; heal; await leader within 5s"
    out = run(t, f"{start}; converge").expect(1, out="= n2 stepped down during it").out
    advice = re.search(r"before it, write '(.*)'", out)[1]
    run(t, f"{start}; {advice}; converge", "--seeds", "1..10").expect(0)
    assert "try `advance`" in out


@pytest.mark.parametrize(
    "start",
    [
        "cluster 3",
        "cluster 3; option election_timeout 8s..9s",
        "cluster 3; elect n1; pause n1",
        "cluster 5; elect n1; crash n1 n2",
    ],
)
def test_the_hint_works_if_converge_finds_no_leader(t, start):
    out = run(t, f"{start}; converge", "-q").expect(1, not_out="stepped down").out
    advice = re.search(r"before it, write '(await .*)'", out)[1]
    run(t, f"{start}; {advice}; converge").expect(0)


@pytest.mark.parametrize("fault", ["crash n1 n2", "isolate n1 n2", "hold n1 n2 -> n3; pause n1"])
def test_converge_offers_no_wait_if_nobody_can_be_elected(t, fault):
    run(t, f"cluster 3; {fault}; converge", "-q").expect(1, not_out="await")


@pytest.mark.slow
def test_etcd_with_pre_vote_alone_is_offered_check_quorum(t):
    engine = "--engine", built_engine("etcd", "etcd.so")
    script = "cluster 3; option pre_vote on; elect n2; cut n2 <-> n1; advance 2s; "
    out = run(t, script + "expect n2 leader term 1", *engine).expect(1).out
    assert "with `option check_quorum on`" in changes_in(out)
    assert "n3 granted the pre-vote, although it had heard n2" in out
    assert not checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")])
    script = 'cluster 3; option pre_vote on; elect n1; propose n1 "add 1"; settle; '
    run(t, script + "expect n2 commit 1", *engine).expect(1, not_out="check_quorum")

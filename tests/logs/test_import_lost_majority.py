"""A hashicorp leader loses its majority: from when, and in which terms it then campaigns."""

import json

import pytest

REFUSED = 'error="dial tcp 10.1.0.2:8300: connect: connection refused"'
NODE = '"Node at 10.1.0.1:8300'
FAILS = f"[ERROR] raft: failed to heartbeat to: peer=10.1.0.2:8300 {REFUSED}"
STEPS_DOWN = "[WARN]  raft: failed to contact quorum of nodes, stepping down"
FOLLOWS = f'[INFO]  raft: entering follower state: follower={NODE} [Follower]" leader='
TIMES_OUT = "[WARN]  raft: heartbeat timeout reached, starting election: last-leader="
ASKS = f'[ERROR] raft: failed to make requestVote RPC: target="{{Voter y 10.1.0.2:8300}}" {REFUSED}'


def campaigns(term):
    return f'[INFO]  raft: entering candidate state: node={NODE} [Candidate]" term={term}'


def imported(t, terms=(4, 5, 6), timeout=TIMES_OUT, earlier=(), later=()):
    lines = [*earlier, (100, FAILS), (103, FAILS), (104, STEPS_DOWN), (104, FOLLOWS)]
    lines += [(118, timeout)]
    for i, term in enumerate(terms):
        lines += [(118 + 5 * i, campaigns(term)), (118 + 5 * i, ASKS)]
    stamped = (f"2025-06-01T09:{s // 60:02}:{s % 60:02}.250Z {x}\n" for s, x in [*lines, *later])
    t.write("a.log", "".join(stamped))
    return t.wavetank("import", "a.log").expect(0).out


def test_the_evidence_begins_with_the_failures_before_the_step_down(t):
    report = imported(t)
    assert "cannot reach y: connection refused (a.log:1," in report.split("First evidence")[1][:90]
    assert "nexplained" not in report


def test_a_failure_of_long_ago_is_no_evidence(t):
    evidence = imported(t, earlier=[(1, FAILS)]).split("First evidence")[1][:90]
    assert "cannot reach y" in evidence and "(a.log:1," not in evidence


def test_a_follower_has_no_leader_until_a_timeout_that_names_none(t):
    assert "leader unknown for 24s until the logs end; 10.1.0.1:8300 followed none" in imported(t)


@pytest.mark.parametrize(
    "timeout",
    [TIMES_OUT + "10.1.0.3:8300", "[WARN] raft: Heartbeat timeout reached, starting election"],
)
def test_a_follower_may_have_had_a_leader_without_a_line(t, timeout):
    assert "24s until the logs end; 10.1.0.1:8300 followed none" not in imported(t, timeout=timeout)


def test_it_may_follow_again_after_its_campaigns(t):
    assert "followed none for 26s" in imported(t, later=[(130, FOLLOWS), (170, FAILS)])


@pytest.mark.parametrize(
    ("announced", "entered"), [((4, 5, 6), [4, 5]), ((4, 4, 4), []), ((4, 4, 5), [4]), ((4, 7), [])]
)
def test_a_term_was_entered_if_the_next_campaign_is_for_the_one_after_it(t, announced, entered):
    imported(t, announced)
    events = map(json.loads, t.read("out/imported.trace.jsonl").splitlines())
    assert [e["to"] for e in events if e.get("kind") == "term"] == entered

"""After each rule that can be waived, the run goes on, and the checker still knows its state."""

import json
import re
from pathlib import Path
from typing import NamedTuple

import pytest
from harness import ROOT, needs_bugs
from scripted import append, config, members, noop, play, save, step

MESSAGES = {
    "RequestVote": {"last": "entry"},
    "RequestVoteReply": {"granted": "yesno"},
    "AppendEntries": {"prev": "entry"},
    "AppendEntriesReply": {"ok": "yesno", "match": "number"},
}
VOTES = {"messages": MESSAGES}
ACKS = {"messages": {"AppendEntriesReply": MESSAGES["AppendEntriesReply"]}}
WRITE = {"term": 1, "data": "1 add 5"}
DONE = {"do": "done", "ticket": 1}


def leads(node, term, *actions, **state):
    return step(node, save(term, node), *actions, role="leader", leader=node, **state)


def stores(node, term, index, *entries, **state):
    return step(node, save(term), append(index, *entries), **state)


def send(kind, to, term, **values):
    return {"do": "send", "type": kind, "to": to, "term": term, "after": "nothing", **values}


def acknowledges(node, term, match):
    return step(node, send("AppendEntriesReply", "n1", term, ok=True, match=match))


def restarts(node):
    return [f"crash {node}", f"restart {node}"]


def learners(names):
    return {"voters": ["n1"], "learners": names.split()}


class Case(NamedTuple):
    breaks: list  # steps that end with the breach
    afterwards: list  # steps that another check must catch
    caught_by: str
    greeting: dict = {}  # noqa: RUF012
    setup: tuple = ("cluster 3",)


FIVE = ("cluster 5", "spare n4 n5")
ALONE = ("cluster 2", "spare n2")
LEARNERS = ("cluster 3", "learner n2 n3")
COMMITTED = [leads("n1", 1, append(1, noop(1))), stores("n2", 1, 1, noop(1)), step("n1", commit=1)]
EMPTY_LEADER = [leads("n3", 9)]
COMMITS_OTHER = [stores("n3", 9, 1, noop(9), commit=1)]
GROWS = append(1, config(1, "n1 n2 n3 n4"))
CASES = {
    "two_votes": Case(
        [step("n1", save(1, "n2")), step("n1", save(1, "n3"))],
        [leads("n2", 1), leads("n3", 1)],
        "two_leaders",
    ),
    "term_led_twice": Case(
        [leads("n1", 1, append(1, noop(1))), step("n1", role="follower"), leads("n1", 1)],
        [leads("n2", 1)],
        "two_leaders",
    ),
    "change_before_commit": Case(
        [
            leads("n1", 1, GROWS, voters="n1 n2 n3 n4"),
            step("n1", append(2, config(1, "n1 n2 n3 n4 n5")), voters="n1 n2 n3 n4 n5"),
        ],
        [step("n1", commit=2)],
        "commit_without_quorum",
        setup=FIVE,
    ),
    "change_after_stale_change": Case(
        [
            leads("n3", 1, GROWS, voters="n1 n2 n3 n4"),
            leads("n1", 2, append(1, noop(2))),
            stores("n2", 2, 1, noop(2)),
            step("n1", commit=1),
            step("n3", append(2, config(1, "n1 n2 n3 n4 n5")), voters="n1 n2 n3 n4 n5"),
        ],
        [step("n3", commit=2)],
        "commit_of_other_entry",
        setup=FIVE,
    ),
    "ignores_logged_members": Case(
        [stores("n1", 1, 1, config(1, "n1 n2"), voters="n1")],
        [leads("n1", 2, append(2, noop(2)), commit=2), *EMPTY_LEADER],
        "elected_with_short_log",
    ),
    "ignores_first_members": Case(
        [step("n1", save(1), voters="n1")],
        [leads("n1", 2, append(1, noop(2)), commit=1), *EMPTY_LEADER],
        "elected_with_short_log",
    ),
    "other_learners": Case(
        [leads("n1", 1, append(1, noop(1)), members=learners("n2"))],
        [step("n1", commit=1), stores("n2", 2, 1, noop(2), commit=1)],
        "commit_of_other_entry",
        {"can": ["change", "learners"]},
        LEARNERS,
    ),
    "leader_truncates": Case(
        [leads("n1", 1, append(1, noop(1))), stores("n2", 1, 1, noop(1)), step("n1", append(1))],
        [step("n1", append(1, config(1, "n1 n2 n3")))],
        "entry_content_differs",
    ),
    "ack_beyond_leader_log": Case(
        [leads("n1", 1), step("n2", save(1)), acknowledges("n2", 1, 1)],
        [step("n1", append(1, noop(1)), commit=1)],
        "commit_without_quorum",
        ACKS,
    ),
    "ack_beyond_own_log": Case(
        [leads("n1", 1, append(1, noop(1))), step("n2", save(1)), acknowledges("n2", 1, 1)],
        [step("n1", commit=1)],
        "commit_without_quorum",
        ACKS,
    ),
    "ack_of_other_entry": Case(
        [leads("n1", 2, append(1, noop(2))), stores("n2", 2, 1, noop(1)), acknowledges("n2", 2, 1)],
        [step("n1", commit=1)],
        "commit_counts_other_entry",
        ACKS,
    ),
    "commit_of_older_term": Case(
        [*COMMITTED[:2], leads("n1", 3), step("n1", commit=1)],
        EMPTY_LEADER,
        "elected_with_short_log",
    ),
    "commit_counts_other_entry": Case(
        [leads("n1", 2, append(1, noop(2))), stores("n2", 2, 1, noop(1)), step("n1", commit=1)],
        [step("n2", commit=1)],
        "commit_of_other_entry",
    ),
    "commit_without_quorum": Case(
        [leads("n1", 1, append(1, noop(1)), commit=1)], EMPTY_LEADER, "elected_with_short_log"
    ),
    "quorum_discards_entry": Case(
        [*COMMITTED, step("n2", append(1))], COMMITS_OTHER, "commit_of_other_entry"
    ),
    "truncates_committed": Case(
        [
            *COMMITTED,
            stores("n3", 1, 1, noop(1), commit=1),
            step("n3", append(1), append(1, noop(1))),
        ],
        [step("n3", commit=2)],
        "commit_beyond_log",
    ),
    "restart_loses_acknowledged": Case(
        [
            *COMMITTED,
            step("n3", save(1)),
            "hold disk n3",
            step("n3", append(1, noop(1))),
            acknowledges("n3", 1, 1),
            *restarts("n3"),
        ],
        EMPTY_LEADER,
        "elected_with_short_log",
        ACKS,
    ),
    "commit_falls": Case(
        [*COMMITTED, stores("n3", 1, 1, noop(1), commit=1), step("n3", commit=0)],
        [step("n3", append(1))],
        "truncates_committed",
    ),
    "reply_before_commit": Case(
        [leads("n1", 1), step("n1", append(1, WRITE), DONE, command='propose n1 "add 5"')],
        [leads("n2", 2, append(1, noop(2))), stores("n3", 2, 1, noop(2)), step("n2", commit=1)],
        "reply_for_other_entry",
        {"can": ["answers"]},
    ),
    "library_confirms_uncommitted": Case(
        [leads("n1", 1), step("n1", DONE, command='propose n1 "add 5"')],
        [step("n1", DONE | {"ticket": 2})],
        "answer_without_request",
        {"can": ["answers"]},
    ),
    "leads_after_later_snapshot": Case(
        [
            leads("n1", 1),
            leads("n2", 2, append(1, noop(2))),
            stores("n3", 2, 1, noop(2)),
            step("n2", commit=1),
            "snapshot n2",
            step("n1", {"do": "install", "last": "1@2", "members": members("n1 n2 n3")}, commit=1),
        ],
        [step("n1", commit=2)],
        "commit_beyond_log",
    ),
    "snapshot_has_other_members": Case(
        [
            leads("n1", 1, append(1, noop(1)), commit=1),
            step(
                "n1",
                {"do": "compact", "last": "1@1", "members": learners("n2")},
                command="snapshot n1",
                call="snapshot",
            ),
        ],
        [stores("n2", 2, 1, noop(2), commit=1)],
        "commit_of_other_entry",
        {"can": ["snapshot", "change", "learners"]},
        LEARNERS,
    ),
    "learner_campaigns": Case(
        [step("n2", save(1, "n2"), role="candidate")],
        [leads("n2", 1), leads("n1", 1)],
        "two_leaders",
        {"can": ["change", "learners"]},
        LEARNERS,
    ),
    "leads_without_majority": Case(
        [step("n1", save(1, "n1"), send("RequestVote", "n2", 1), role="candidate"), leads("n1", 1)],
        [leads("n2", 1)],
        "two_leaders",
        VOTES,
    ),
    "sends_later_entry": Case(
        [leads("n1", 1), step("n1", send("AppendEntries", "n2", 1, prev="1@2"))],
        [leads("n2", 1)],
        "two_leaders",
        VOTES,
        ALONE,
    ),
    "restart_loses_term": Case(
        [
            "hold disk n1",
            step("n1", save(2, "n2"), send("RequestVoteReply", "n2", 2, granted=True)),
            *restarts("n1"),
            "release disk n1",
        ],
        [step("n1", save(2, "n3"))],
        "two_votes",
        VOTES,
    ),
    "restart_lowers_vote": Case(
        [
            step("n1", save(1, "n2")),
            "hold disk n1",
            step("n1", save(1, "n3"), send("RequestVoteReply", "n3", 1, granted=True)),
            *restarts("n1"),
            "release disk n1",
        ],
        [step("n1", save(1, "n1"))],
        "vote_falls",
        VOTES | {"leaders_ordered_by_node": True},
    ),
    "tells_unsaved_term": Case(
        [step("n1", send("RequestVoteReply", "n2", 2, granted=True), term=2, vote="n2")],
        restarts("n1"),
        "restart_loses_term",
        VOTES,
    ),
}


def rules_in(t, key):
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    return [e[key] for e in events if key in e and "kind" in e]


def test_each_rule_that_can_be_waived_has_a_case():
    table = Path(ROOT, "sim/checker/rules.h").read_text("utf-8")
    assert set(re.findall(r"X\((\w+), \w+, WAIVABLE", table)) == {*CASES, "applies_uncommitted"}


@pytest.mark.slow
@pytest.mark.parametrize("rule", CASES)
def test_the_checker_goes_on(t, rule):
    case = CASES[rule]
    holds_a_disk = any(str(line).startswith("hold disk") for line in case.breaks)
    greeting = case.greeting | {"synchronous_writes": not holds_a_disk}
    steps = [*case.setup, "tolerant", *case.breaks]
    play(t, steps, **greeting).expect(1, out=["\nThe risk\n", "fuzz --waive", f"--waive {rule} "])
    assert rules_in(t, "rule") == [rule]

    if rule in ("restart_loses_term", "tells_unsaved_term"):  # the vote is not saved either
        passed = play(t, steps, "--waive", rule, "--waive", "restart_lowers_vote", **greeting)
        passed.expect(0, out=["but the waived rules ", rule, " were broken"])
    else:
        passed = play(t, steps, "--waive", rule, **greeting)
        passed.expect(0, out=f"but the waived rule {rule} was broken")
    assert rules_in(t, "waived") == [rule]

    failed = play(t, steps + case.afterwards, "--waive", rule, **greeting)
    failed.expect(1, out=f"breaks the waived rule {rule}")
    assert rules_in(t, "rule") == [case.caught_by]


def test_the_checker_goes_on_after_an_early_apply(t):
    """The host applies for a program, so only the built-in Raft can break this rule."""
    needs_bugs(t)
    breaks = (
        'cluster 3\nbug applies_ahead\noption waive "applies_uncommitted reply_before_commit"\n'
    )
    breaks += 'preset elected n1\nisolate n1\npropose n1 "add 1"\n'
    t.wavetank("run", t.scenario("x.scenario", breaks)).expect(0, out="were broken")
    t.wavetank("run", t.scenario("x.scenario", breaks + "elect n2\nconverge\n")).expect(1)
    assert rules_in(t, "rule") == ["reply_for_other_entry"]

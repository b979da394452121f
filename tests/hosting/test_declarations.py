"""What an engine uses is declared or turned off, and its replies have the standard names."""

import json

import pytest
from scripted import append, noop, run_script, save, step

MESSAGES = {
    "RequestVote": {},
    "RequestVoteReply": {"granted": "yesno"},
    "AppendEntriesReply": {"ok": "yesno", "match": "number"},
    "Ballot": {},
    "Receipt": {},
}


def send(kind, to, **values):
    return {"do": "send", "type": kind, "to": to, "term": 1, "after": "writes", **values}


def wins(vote):
    return [
        "cluster 3",
        step("n1", save(1, "n1"), send("RequestVote", "n2"), role="candidate"),
        step("n2", save(1, "n1"), vote),
        "deliver n2 -> n1",
        step("n1", append(1, noop(1)), role="leader", leader="n1"),
    ]


def commits(acknowledgment):
    return [
        *wins(send("RequestVoteReply", "n1", granted=True)),
        step("n2", append(1, noop(1)), acknowledgment),
        "deliver n2 -> n1",
        step("n1", commit=1),
    ]


UNMAPPED = {
    "vote": (wins(send("Ballot", "n1")), "wins without one recognized vote", "Ballot"),
    "acknowledgment": (commits(send("Receipt", "n1")), "one recognized acknowledgment", "Receipt"),
    "match": (
        commits(send("AppendEntriesReply", "n1", ok=True)),
        "one recognized acknowledgment",
        "AppendEntriesReply",
    ),
}


def run(t, steps, **greeting):
    return run_script(t, steps, messages=MESSAGES, **greeting)


@pytest.mark.parametrize("name", UNMAPPED)
def test_a_reply_with_another_name_is_the_adapters_mistake(t, name):
    steps, deed, kind = UNMAPPED[name]
    words = ["has not mapped the names", deed, f"of the type {kind}"]
    run(t, steps, cannot=[]).expect(1, out=words, not_out="violated")


def test_opaque_messages_are_legal(t):
    run(t, UNMAPPED["vote"][0], cannot=["standard_messages"]).expect(0)


def test_standard_replies_pass(t):
    run(t, commits(send("AppendEntriesReply", "n1", ok=True, match=1)), cannot=[]).expect(0)


def test_a_leader_without_any_reply_is_the_librarys_fault(t):
    steps = [it for it in wins(save(1, "n1")) if it != "deliver n2 -> n1"]
    run(t, steps, cannot=[]).expect(1, out="Election Safety is violated", not_out="not mapped")


def test_the_votes_are_judged_although_their_request_has_another_name(t):
    steps = wins(send("RequestVoteReply", "n1", granted=False))
    steps[1] = step("n1", save(1, "n1"), send("Ballot", "n2"), role="candidate")
    run(t, steps, cannot=[]).expect(1, out="Election Safety is violated")


@pytest.mark.parametrize(
    ("greeting", "code"),
    [({"cannot": []}, 1), ({"cannot": [], "synchronous_writes": True}, 0)],
    ids=["required", "synchronous"],
)
def test_after_has_no_default(t, greeting, code):
    request = {"do": "send", "type": "RequestVote", "to": "n2", "term": 1}
    result = run(t, ["cluster 3", step("n1", save(1, "n1"), request, role="candidate")], **greeting)
    assert ("without 'after'" in result.expect(code).out) == bool(code)


@pytest.mark.parametrize(
    ("greeting", "code"),
    [({"cannot": []}, 1), ({"cannot": ["answers"]}, 0)],
    ids=["undeclared", "off"],
)
def test_the_success_of_a_write_needs_answers(t, greeting, code):
    steps = [
        *wins(send("RequestVoteReply", "n1", granted=True)),
        step("n1", {"do": "done", "ticket": 1}, command='propose n1 "add 1" as write'),
        "expect write pending",
    ]
    result = run(t, steps, **greeting).expect(code, not_out="violated")
    assert ('Add "answers" to `can`' in result.out) == bool(code)


def test_reports_that_are_turned_off_are_dropped(t):
    steps = ["cluster 3", "tolerant", step("n1", {"do": "applied", "index": 7})]
    run(t, steps, cannot=[]).expect(1, out="reports its apply path, but has not declared that")
    run(t, steps, cannot=["applied"]).expect(0)
    run(t, steps, can=["applied"], cannot=["applied"]).expect(0)


@pytest.mark.parametrize("cannot", [["sync"], [3], "syncs"], ids=json.dumps)
def test_a_wrong_cannot_is_refused(t, cannot):
    result = run(t, ["cluster 1"], cannot=cannot)
    assert result.code != 0
    assert "'cannot'" in result.out + result.err

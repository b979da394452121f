"""An answer comes at the node that was asked, for a request that exists, and stays the same."""

import json

import pytest
from scripted import append, config, noop, play, save, step

# n1 is the only voter, so it can commit by itself.
LEADS = [
    "cluster 2",
    "learner n2",
    step("n1", save(1, "n1"), append(1, noop(1)), role="leader", leader="n1", commit=1),
]
READY = {"do": "ready", "ticket": 1, "index": 1}
WRITE = 'propose n1 "add 5" as asked'
WRITTEN = step("n1", append(2, {"term": 1, "data": "1 add 5"}), command=WRITE, commit=2)
READ = 'read n1 "get" as asked'
CHANGE = "remove n2 at n1 as asked"
SESSION = 'request anna "add 5" as asked'


def done(ticket=1, **more):
    return {"do": "done", "ticket": ticket, **more}


def refuse(why, ticket=1):
    return {"do": "refuse", "ticket": ticket, "why": why}


def changed(*answers, **more):
    entry = config(1, "n1")
    return step("n1", append(2, entry), *answers, commit=2, voters="n1", **more)


def run(t, steps, answers=True):
    can = ["read", "change", "learners", "transfer", *["answers"] * answers]
    return play(t, [*LEADS, *steps], can=can, synchronous_writes=True)


def assert_broken(t, result, rule, words):
    result.expect(1, out=['Invariant "acknowledged" violated', words])
    events = list(map(json.loads, t.lines("out/json/x.trace.jsonl")))
    assert [e["rule"] for e in events if e.get("kind") == "violation"] == [rule]
    return events


@pytest.mark.parametrize(
    ("asked", "answer", "answers"),
    [
        (READ, READY, False),
        (READ, refuse("no_lease"), False),
        (WRITTEN, done(), True),
        (step("n1", command=WRITE), refuse("log_full"), False),
        (step("n1", command=SESSION), refuse("log_full"), False),
        (step("n1", command=CHANGE), done(), False),
    ],
    ids=["ready", "refused_read", "write", "write_without_answers", "session", "change"],
)
def test_only_the_node_that_was_asked_answers(t, asked, answer, answers):
    result = run(t, [asked, step("n2", answer)], answers)
    events = assert_broken(t, result, "answer_at_other_node", "'asked', which was given to n1")
    assert not [e for e in events if e.get("kind") == "response"]


def test_a_node_may_answer_after_its_sessions_client_has_moved_on(t):
    steps = [step("n1", command=SESSION), step("n2", command="retry asked to n2")]
    run(t, [*steps, step("n1", refuse("log_full")), "expect asked pending"], False).expect(0)


@pytest.mark.parametrize(
    ("asked", "answer", "words"),
    [
        (WRITTEN, done(2), "request with the ticket 2"),
        (WRITTEN, done(2**32 + 1), "request with the ticket 4294967297"),
        (step("n1", command=SESSION), refuse("log_full", 2**32 + 1), "the ticket 4294967297"),
        (WRITTEN, READY, "read with the ticket 1"),
        (step("n1", command="transfer n1 -> n2"), done(), "request with the ticket 1"),
    ],
    ids=["number", "attempt", "attempt_of_a_session", "kind", "transfer"],
)
def test_an_answer_needs_a_request(t, asked, answer, words):
    assert_broken(t, run(t, [asked, step("n1", answer)]), "answer_without_request", words)


@pytest.mark.parametrize(
    ("answer", "greeting", "words"),
    [
        ({**READY, "ticket": 0}, {"can": ["read", "transfer"]}, "read with the ticket 0"),
        (done(0), {"can": ["change"]}, "request with the ticket 0"),
        (done(0), {"can": ["transfer"]}, None),
        (done(0), {"can": ["answers"], "no_op": False}, None),
        (refuse("log_full", 0), {"can": []}, None),
    ],
    ids=["ready", "done", "done_of_a_transfer", "done_of_a_no_op", "refusal"],
)
def test_the_ticket_0_needs_a_call_that_has_no_client(t, answer, greeting, words):
    result = play(t, ["cluster 2", "tolerant", step("n1", answer)], **greeting)
    if words:
        assert_broken(t, result, "answer_without_request", words)
    else:
        result.expect(0)


REFUSED_WRITE = step("n1", command=WRITE, refused="log_full")
CONTRADICTIONS = {
    "write_fails_later": [WRITTEN, step("n1", done()), step("n1", refuse("not_leader"))],
    "write_succeeds_later": [REFUSED_WRITE, step("n1", done())],
    "in_one_call": [WRITTEN, step("n1", done(), refuse("log_full"))],
    "other_index": [WRITTEN, step("n1", done(index=2)), step("n1", done(index=3))],
    "after_a_restart": [REFUSED_WRITE, "crash n1", "restart n1", step("n1", done())],
    "change_fails_later": [changed(done(), command=CHANGE), step("n1", refuse("unknown_node"))],
    "change_succeeds_later": [step("n1", command=CHANGE, refused="not_leader"), changed(done())],
}


@pytest.mark.parametrize("name", CONTRADICTIONS)
def test_a_later_answer_must_agree_with_a_definite_one(t, name):
    assert_broken(t, run(t, CONTRADICTIONS[name]), "answers_contradict", "n1 then answered")


HARMLESS = {
    "success_again": [WRITTEN, step("n1", done(index=2), done()), 'expect asked ok "5"'],
    "failure_again": [REFUSED_WRITE, step("n1", refuse("other")), "expect asked refused log_full"],
    "unknown_first": [WRITTEN, step("n1", refuse("timeout"), done()), "expect asked timeout"],
    "unknown_later": [WRITTEN, step("n1", done(), refuse("timeout")), 'expect asked ok "5"'],
    "change_again": [changed(done(), command=CHANGE), step("n1", done()), "expect asked ok"],
    "change_outlasts_its_leader": [
        step("n1", command=CHANGE),
        step("n1", refuse("not_leader")),
        changed(done()),
        "expect asked failed",
    ],
    "read": [READ, step("n1", refuse("no_lease"), READY), "expect asked refused no_lease"],
}


@pytest.mark.parametrize("name", HARMLESS)
def test_any_other_later_answer_is_ignored(t, name):
    run(t, HARMLESS[name]).expect(0)

"""Excuses that need a whole run, each with a legal case and the nearest illegal one.
sim/test/check_excuses.c has those that need only events."""

import pytest
from harness import Case
from scripted import append, noop, play, save, step
from short_scripts import run


@pytest.mark.parametrize(("recovered", "code"), [("n2 n3", 0), ("n3", 1)])
def test_the_next_leader_may_lack_only_what_a_majority_has_lost(t: Case, recovered, code):
    script = f"""cluster 3; tolerant; elect n1; converge; elect n2; converge; isolate n1
        crash n2 n3; restart {recovered} wiped accepting loss
        {"restart n2 wiped" if code else ""}
        timeout n2; settle; timeout n2; settle; timeout n2; settle; expect n2 leader"""
    run(t, script).expect(code, out=" violated" if code else "1 passed")


@pytest.mark.parametrize(
    ("message", "code"),
    [({"type": "AppendEntriesReply", "ok": False}, 0), ({"type": "RequestVoteReply"}, 1)],
)
def test_only_a_vote_or_an_acknowledgment_binds_another_library_to_its_term(t: Case, message, code):
    """n1 answers in a term that a crash then takes from its disk."""
    values = {"granted": True} if code else {}
    sends = {"do": "send", "to": "n2", "term": 1, "after": "nothing", **message, **values}
    steps = ["cluster 3", "hold disk n1", step("n1", save(1, "n2"), sends)]
    steps += ["crash n1", "restart n1"]
    kinds = {"AppendEntriesReply": {"ok": "yesno"}, "RequestVoteReply": {"granted": "yesno"}}
    play(t, steps, messages=kinds).expect(code, out="monotonic term" if code else "1 passed")


REPLY = {"AppendEntriesReply": {"ok": "yesno", "match": "number"}}
HOLDS_FIRST = {"do": "send", "to": "n1", "term": 1, "after": "nothing"}
HOLDS_FIRST |= {"type": "AppendEntriesReply", "ok": True, "match": 1}
FIRST = append(1, noop(1))
# n1 leads term 1, and has committed 1@1 with the copy on n3.
COMMITTED = ["cluster 3", "tolerant", step("n1", save(1, "n1"), FIRST, role="leader")]
COMMITTED += [step("n3", save(1, "n1"), FIRST), step("n1", commit=1)]


@pytest.mark.parametrize(("replies", "code"), [([], 0), ([HOLDS_FIRST], 1)])
def test_a_reply_to_an_old_leader_binds_if_its_entry_was_not_replaced(t: Case, replies, code):
    """n2 has an entry of term 2 after the unwritten 1@1, and a crash takes both."""
    steps = [*COMMITTED, step("n3", save(2, "n3"), append(2, noop(2)), role="leader")]
    steps += [step("n2", save(2, "n3")), "settle", "hold disk n2"]
    steps += [step("n2", append(1, noop(1), noop(2)), *replies), "crash n2", "restart n2"]
    words = "n2 told n1 that it holds the log up to index 1" if code else "1 passed"
    play(t, steps, messages=REPLY).expect(code, out=words)


@pytest.mark.parametrize(("replies", "code"), [([], 0), ([HOLDS_FIRST], 1)])
def test_a_recovered_node_must_not_acknowledge_what_an_old_leader_gave_it(t: Case, replies, code):
    steps = [*COMMITTED, "crash all", "restart n2 n3 wiped accepting loss", "restart n1"]
    steps += [step("n2", save(1), FIRST, *replies)]
    words = "n2 still has them, and acknowledged them" if code else "1 passed"
    play(t, steps, messages=REPLY, synchronous_writes=True).expect(code, out=words)


@pytest.mark.parametrize(("count", "code"), [(1, 0), (2, 1)])
def test_an_old_leader_may_hand_out_the_entries_that_a_recovery_has_kept(t: Case, count, code):
    """The recovery keeps 1@1 and gives up 2@1.  n2 gets `count` entries from the old leader."""
    second = append(2, noop(1))
    steps = [*COMMITTED, "backup n3 as b", step("n1", second), step("n3", second)]
    steps += [step("n1", commit=2), "crash all", "restart n3 from b accepting loss"]
    steps += ["restart n2 wiped", "restart n1"]
    steps += [step("n2", save(1), append(1, *[noop(1)] * count), HOLDS_FIRST | {"match": count})]
    new = append(2, noop(2))
    if not code:  # its next entry is one of the recovered cluster
        steps += [step("n3", save(2, "n3"), new, role="leader"), step("n2", save(2, "n3"), new)]
        steps += [step("n3", commit=2), step("n2", commit=2)]
    words = "n2 still has them" if code else "1 passed"
    play(t, steps, messages=REPLY, synchronous_writes=True).expect(code, out=words)

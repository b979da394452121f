"""Excuses that need a whole run, each with a legal case and the nearest illegal one.
sim/test/check_excuses.c has those that need only events."""

import pytest
from harness import Case
from scripted import play, save, step
from test_recovery import run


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

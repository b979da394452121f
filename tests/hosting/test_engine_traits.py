"""What an engine's declarations change in a run."""

import pytest
from scripted import append, config, noop, play, save, step


def after_removal(t, change, declared):
    steps = [
        "cluster 4",
        "spare n4",
        step("n1", save(1, "n1"), append(1, noop(1)), role="leader"),
        step("n1", append(2, config(1, "n1 n2")), voters="n1 n2"),
        step("n1", command=change),
    ]
    return play(t, steps, stops_when_removed=declared, can=["change", "learners", "joint"])


@pytest.mark.slow
@pytest.mark.long
def test_a_server_that_stops_when_removed_cannot_be_added_again(t):
    for change in ("add n3", "add n3 learner", "reconfigure n1 n3"):
        after_removal(t, change, True).expect(0, out="cannot add a node again after its removal")
        after_removal(t, change, False).expect(0, out="1 passed")
    for change in ("add n4", "reconfigure n1 n4", "remove n3"):
        after_removal(t, change, True).expect(0, out="1 passed")


@pytest.mark.slow
def test_a_promotion_that_adds_a_stopped_node_again_is_not_applicable(t):
    def promote(*actions, **answer):
        steps = [
            "cluster 2",
            step("n1", save(1, "n1"), append(1, noop(1)), role="leader"),
            step("n1", append(2, config(1, "n1")), voters="n1"),
            step("n1", commit=2),
            step("n1", *actions, command="promote n2", **answer),
        ]
        return play(t, ["tolerant", *steps], stops_when_removed=True, can=["change", "learners"])

    added = promote(append(3, config(1, "n1 n2")), voters="n1 n2")
    added.expect(0, out="cannot add a node again after its removal")
    promote(refused="unknown_node").expect(0, out="1 passed")


def test_a_refused_transfer_leaves_no_target_in_an_answer_without_state(t):
    refusal = step("n1", command="transfer n1 -> n2 as it", refused="unknown_node")
    steps = ["cluster 2", refusal, "expect it refused and n1 transferring nobody"]
    play(t, steps, can=["transfer"]).expect(0, out="1 passed")

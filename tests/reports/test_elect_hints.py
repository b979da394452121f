"""The hint of a failed `elect`, on an engine whose followers are loyal to their leader."""

import pytest
from scripted import append, noop, play, save, step

FOLLOWS = step("n2", save(1), leader="n1")
# `elect n3` fires the timers of n3, of n2, and of n3 again.
FAILS = [
    step("n3", save(2, "n3"), role="candidate", command="elect n3"),
    step("n2", command="#"),
    step("n3", save(3, "n3"), role="candidate", command="#"),
]


@pytest.mark.parametrize("faults, blames_leader", [
    (["crash n1"], True),
    (["isolate n3"], False),
    (["crash n1", "cut n2 -> n3"], False),
    (["crash n1", "hold n3 -> n2"], False),
    (["crash n1", step("n2", append(1, noop(1)))], False),
    ([], False),
], ids=["needed", "isolated", "cut", "held", "stale", "not_needed"])  # fmt: skip
def test_it_blames_a_leader_only_if_nothing_else_prevents_a_majority(t, faults, blames_leader):
    steps = ["cluster 3", FOLLOWS, *faults, *FAILS]
    r = play(t, steps, always_guards_leader=True, synchronous_writes=True)
    said = r.expect(1, out="did not become leader").out + r.err
    assert ("while it hears a leader" in said) == blames_leader, r.story()
    assert ("a majority that it can reach" in said) != blames_leader, r.story()

"""A recording ends stuck if half of the leader's voters campaign again and again."""

import pytest
from recorded import record


def role(node, before, after):
    return node, "role", {"from": before, "to": after}


@pytest.mark.parametrize(
    ("rounds", "returning", "is_stuck"),
    [(3, "", True), (2, "", False), (3, "b", False)],
    ids=["both go on", "too few campaigns", "one follows again"],
)
def test_only_voters_that_still_campaign_have_left_the_leader(t, rounds, returning, is_stuck):
    events = [(node, "term", {"from": 0, "to": 1}) for node in "abc"]
    events += [role("a", "follower", "candidate"), role("a", "candidate", "leader")]
    for number in range(1, rounds + 1):
        for node in "bc":
            events.append(role(node, "follower", "pre_candidate"))
            if number < rounds or node in returning:
                events.append(role(node, "pre_candidate", "follower"))
        events.append(("a", "send", {"id": number, "to": "b", "type": "AppendEntries"}))
    out = t.wavetank("check", record(t, events)).expect(0).out
    assert ("ends stuck" in out) == is_stuck

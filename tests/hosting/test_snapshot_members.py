"""A program's snapshot gets the membership of its last entry, wherever the library is by then."""

import json

import pytest
from harness import check
from scripted import append, config, noop, play, save, step

FIRST, SECOND, THIRD = "n1 n2 n3 n4", "n1 n2 n3", "n1 n2"
LOG = [noop(1), config(1), noop(1), config(1)]


def given(t, steps, members_count):
    """Returns the last entry and the voters of each snapshot that the engine was given."""
    result = play(
        t, ["cluster 4", "tolerant", *steps], "--engine-log", "log", members_count=members_count
    )
    result.expect(0, out="1 passed")
    calls = [json.loads(line[2:]) for line in t.lines("log") if line.startswith("> ")]
    snapshots = [call for call in calls if call["call"] == "snapshot"]
    return {(call["last"], " ".join(call["members"]["voters"])) for call in snapshots}


@pytest.mark.slow
def test_a_lagging_application_gets_the_membership_of_its_own_index(t):
    """The application of n2 fails at the command, and its library applies both changes."""
    for position, wanted in ((1, ("1@1", FIRST)), (3, ("3@1", SECOND))):
        log = [*LOG[:position], {"term": 1, "data": "1 add 1"}, *LOG[position:]]
        steps = [
            step("n1", save(1), append(1, *log), command='propose n1 "add 1"'),
            *(step(node, save(1), append(1, *log)) for node in ("n2", "n3")),
            step("n1", commit=3, voters=SECOND),
            "fail app n2",
            step("n2", commit=5, voters=THIRD),
            "snapshot n2",
        ]
        found = given(t, steps, "applied")
        check(found == {wanted}, found)


def test_an_appended_change_does_not_enter_an_earlier_snapshot(t):
    nodes = ("n1", "n2", "n3")
    steps = [step(node, save(1), append(1, *LOG[:3]), voters=SECOND) for node in nodes]
    steps += [step("n1", commit=3), step("n1", append(4, LOG[3]), voters=THIRD), "snapshot n1"]
    found = given(t, steps, "appended")
    check(found == {("3@1", SECOND)}, found)


@pytest.mark.slow
def test_a_change_that_a_node_skipped_is_known_from_another_node_or_not_at_all(t):
    others = [step(node, save(1), append(1, *LOG[:3]), voters=SECOND) for node in ("n2", "n3")]
    silent = [step(node, save(1), append(1, *LOG), voters=THIRD) for node in ("n2", "n3")]
    skips = [step("n1", save(1), append(1, *LOG), voters=THIRD), step("n1", commit=3)]
    found = given(t, [*others, *skips, "snapshot n1"], "appended")
    check(found == {("3@1", SECOND)}, found)
    found = given(t, [*silent, *skips, "snapshot n1", "expect n1 snapshot 0@0"], "appended")
    check(not found, found)

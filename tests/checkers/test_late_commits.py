"""A commit counts by any membership that its leader used in its term while it held the entry."""

import json

import pytest
from scripted import append, config, noop, play, save, step

FOUR = "n1 n2 n3 n4"
CLUSTER = ["cluster 4", "spare n4"]
APPLIED = {"members_count": "applied"}
TOO_FEW = "a quorum is 3 of 4"
LOG = [noop(1), config(1), noop(1)]


def changed(leader_log):
    """n1 has applied the change at 2. Only n2 and n3 have the entry after it on disk."""
    return [
        *CLUSTER,
        "hold disk n1",
        step("n1", save(1, "n1"), append(1, *leader_log), role="leader"),
        step("n2", save(1), append(1, *LOG)),
        step("n3", save(1), append(1, *LOG)),
        step("n1", commit=2, voters=FOUR),
    ]


def test_a_leader_may_report_a_commit_after_a_change(t):
    play(t, [*changed(LOG), step("n1", commit=3)], **APPLIED).expect(0, out="1 passed")


def test_an_entry_that_came_after_the_change_needs_the_new_quorum(t):
    steps = [*changed(LOG[:2]), step("n1", append(3, noop(1))), step("n1", commit=3)]
    play(t, steps, **APPLIED).expect(1, out=TOO_FEW)


def test_the_membership_of_an_earlier_term_does_not_count_for_a_leader(t):
    steps = [*changed(LOG), step("n1", role="follower"), step("n1", save(2, "n1"), role="leader")]
    play(t, [*steps, step("n1", commit=3)], **APPLIED).expect(1, out=TOO_FEW)


def test_a_follower_may_show_the_commit_first_in_a_later_term(t):
    steps = [*changed(LOG), "crash n1", step("n2", commit=2, voters=FOUR), step("n2", save(2))]
    play(t, ["tolerant", *steps, step("n2", commit=3)], **APPLIED).expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_the_last_membership_of_a_former_leader_counts(t):
    """n2 has not applied the removal of n3 and n4 when it shows what n1 committed after it."""
    steps = [
        "cluster 4",
        "tolerant",
        step("n1", save(1, "n1"), append(1, *LOG), role="leader"),
        step("n2", save(1), append(1, *LOG)),
        step("n3", save(1), append(1, *LOG[:2])),
    ]
    late = [step("n2", save(2)), step("n2", commit=3)]
    for end in ("crash n1", step("n1", role="follower")):
        applied = step("n1", commit=2, voters="n1 n2 n3")
        play(t, [*steps, applied, end, *late], **APPLIED).expect(0, out="1 passed")
        play(t, [*steps, end, *late], **APPLIED).expect(1, out=TOO_FEW)


def older_term(voters, own_entry_on):
    """n1 leads term 2 with a held disk. It adds a voter at 2, and then reports only 3@1.

    n1 to n4 have that entry on disk.
    """
    nodes = [f"n{i + 1}" for i in range(voters + 1)]
    return [
        f"cluster {len(nodes)}",
        f"spare {nodes[-1]}",
        *(step(node, save(1), append(1, *LOG)) for node in nodes[: min(voters, 4)]),
        "hold disk n1",
        step("n1", save(2, "n1"), append(4, noop(2)), role="leader"),
        *(step(node, save(2), append(4, noop(2))) for node in own_entry_on.split()),
        step("n1", commit=3, voters=" ".join(nodes)),
    ]


@pytest.mark.slow
def test_an_older_entry_is_safe_by_the_earlier_quorum_of_the_own_term(t):
    play(t, older_term(5, "n2 n3 n4"), **APPLIED).expect(0, out="1 passed")
    play(t, older_term(5, "n2 n3"), **APPLIED).expect(1, out="by counting replicas")


def test_an_older_entry_is_safe_if_all_earlier_voters_store_it(t):
    play(t, older_term(4, ""), **APPLIED).expect(0, out="1 passed")


def appended(commit):
    """The change at 3 counts at once. n1 and n2 have all entries."""
    log = [noop(1), noop(1), config(1, FOUR)]
    return [
        *CLUSTER,
        step("n1", save(1, "n1"), append(1, *log[:2]), role="leader"),
        step("n1", append(3, log[2]), voters=FOUR),
        step("n2", save(1), append(1, *log), voters=FOUR),
        step("n1", commit=commit),
    ]


@pytest.mark.slow
def test_an_appended_change_counts_from_its_own_entry_on(t):
    play(t, appended(2)).expect(0, out="1 passed")
    play(t, appended(3)).expect(1, out=TOO_FEW)


@pytest.mark.slow
def test_a_recording_without_config_events_is_judged_alike(t):
    for commit, code in ((2, 0), (3, 1)):
        play(t, appended(commit))
        header, *rest = map(json.loads, t.lines("out/json/x.trace.jsonl"))
        lines = [{key: header[key] for key in ("format", "nodes", "members")}]
        for event in rest:
            if event.get("kind") in ("term", "role", "append", "commit"):
                fields = {key: event[key] for key in ("node", "to", "entries") if key in event}
                lines.append({"seq": len(lines), "kind": event["kind"], **fields})
        recording = t.write("r.trace.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        t.wavetank("check", recording).expect(code, err=[TOO_FEW] * code)


@pytest.mark.slow
def test_a_candidate_may_show_a_commit_of_a_leader_that_is_still_in_office(t):
    """n2 applies a change that leaves only n3, after n1 has committed by the old members."""
    steps = [
        "cluster 3",
        "tolerant",
        step("n1", save(1, "n1"), append(1, *LOG), role="leader"),
        step("n2", save(1), append(1, *LOG)),
        step("n2", commit=2, voters="n3"),
    ]
    campaigns = step("n2", save(2, "n2"), role="candidate", commit=3)
    play(t, [*steps, campaigns], **APPLIED).expect(0, out="1 passed")
    applied = step("n1", commit=2, voters="n3")
    longer = [step("n1", append(4, noop(1))), step("n2", append(4, noop(1)))]
    campaigns = step("n2", save(2, "n2"), role="candidate", commit=4)
    play(t, [*steps, applied, *longer, campaigns], **APPLIED).expect(1, out="a quorum is 1 of 1")

"""Each operation is held to its promise (docs/reference/promises.md), by a faulty engine."""

import json
from typing import Any

import pytest
from go_projects import go, replace
from harness import Case, Result
from scripted import append, config, noop, play, save, step

Step = tuple[str, dict[str, Any]] | str
# n1 is the only voter, so it can commit by itself. n2 and n3 are learners, and n4 is no member.
LEADS: list[Step] = [
    "cluster 4",
    "learner n2 n3",
    "spare n4",
    step("n1", save(1, "n1"), append(1, noop(1)), role="leader", leader="n1", commit=1),
]
CAN = ["snapshot", "change", "learners", "demote"]


def run(t: Case, *steps: Step) -> Result:
    result: Result = play(t, [*LEADS, *steps], can=CAN, synchronous_writes=True)
    return result


def broken_rule(t: Case) -> str:
    events = map(json.loads, t.lines("out/json/x.trace.jsonl"))
    (rule,) = (str(e["rule"]) for e in events if e.get("kind") == "violation")
    return rule


def members(learners: str) -> dict[str, list[str]]:
    return {"voters": ["n1"], "learners": learners.split()}


def changes(command: str, learners: str, ticket: int = 1) -> Step:
    """n1 commits a configuration with these learners, and calls the change done."""
    entry = config(1) | {"members": members(learners)}
    done = {"do": "done", "ticket": ticket}
    made: Step = step(
        "n1", append(2, entry), done, command=command, commit=2, members=members(learners)
    )
    return made


@pytest.mark.parametrize(
    ("command", "learners"),
    [
        ("remove n3", "n2"),
        ("add n4 learner", "n2 n3 n4"),
        ("remove n4", "n2 n3"),  # invalid, and without effect
        ("demote n4", "n2 n3"),
    ],
)
def test_the_requested_change_succeeds(t: Case, command: str, learners: str) -> None:
    run(t, changes(f"{command} as change", learners), "expect change ok").expect(0)


@pytest.mark.parametrize(
    ("command", "learners"),
    [
        ("remove n3", "n3"),  # another node
        ("remove n3", ""),  # one more
        ("add n4", "n2 n3 n4"),  # another role
        ("promote n3", "n2"),
        ("demote n4", "n2 n3 n4"),  # invalid, but with an effect
        ("remove n4", "n2"),
    ],
)
def test_another_change_is_a_violation(t: Case, command: str, learners: str) -> None:
    run(t, changes(command, learners)).expect(1, out="is not the one that was asked for")
    assert broken_rule(t) == "other_change_succeeds"


@pytest.mark.parametrize(
    ("voters", "learners", "code"),
    [
        ("n1 n2", "n3", 0),
        ("n1 n2", "", 0),  # libraries differ in the learners that stay
        ("n1 n3", "n2", 1),
    ],
)
def test_a_reconfiguration_is_judged_by_its_voters(
    t: Case, voters: str, learners: str, code: int
) -> None:
    after = {"voters": voters.split(), "learners": learners.split()}
    entry = config(1) | {"members": after}
    steps = [*LEADS, step("n1", append(2, entry), command="reconfigure n1 n2", members=after)]
    steps += [step(n, save(1), append(1, noop(1), entry), members=after) for n in ("n2", "n3")]
    steps += [step("n1", {"do": "done", "ticket": 1}, commit=2)]
    play(t, steps, can=[*CAN, "joint"], synchronous_writes=True).expect(code)
    assert not code or broken_rule(t) == "other_change_succeeds"


@pytest.mark.parametrize("answer", [{}, {"refused": "timeout"}], ids=["pending", "unknown"])
def test_a_change_that_is_still_open_may_show_in_the_result_of_another(
    t: Case, answer: dict[str, str]
) -> None:
    second = changes("remove n3 as second", "", ticket=2)
    first = step("n1", command="remove n2 as first", **answer)
    run(t, first, second, "expect second ok and first not ok").expect(0)


def test_an_earlier_change_excuses_nothing_once_it_is_over(t: Case) -> None:
    refused = step("n1", command="remove n2 as first", refused="change_in_progress")
    wrong = changes("remove n3", "n3", ticket=2)
    run(t, refused, wrong).expect(1, out="is not the one that was asked for")


@pytest.mark.parametrize(("learners", "code"), [("n2", 0), ("n2 n3", 1)])
def test_a_snapshot_has_the_members_of_its_index(t: Case, learners: str, code: int) -> None:
    compact = {"do": "compact", "last": "2@1", "members": members(learners)}
    snapshot = step("n1", compact, command="snapshot n1", call="snapshot")
    run(t, changes("remove n3", "n2"), snapshot).expect(code)
    assert not code or broken_rule(t) == "snapshot_has_other_members"


@pytest.mark.slow
def test_a_learner_does_not_campaign_unless_it_may_have_been_promoted(t: Case) -> None:
    def campaigns() -> Step:
        made: Step = step("n2", save(2, "n2"), role="candidate")
        return made

    run(t, campaigns()).expect(1, out='Invariant "known learners" violated')
    assert broken_rule(t) == "learner_campaigns"
    run(t, step("n1", command="promote n2"), campaigns()).expect(0)


# ---- calls that block, on the package goroutines ----

SAVE = "\tr.saveSnapshot(Snapshot{index, r.termAt(index), data})\n"
SNAPSHOT = """cluster 3
preset elected n1
propose n1 "add 1"
converge
snapshot n2
advance 2s
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "symptom"),
    [
        (SAVE + "r.mu.Unlock(); time.Sleep(10 * time.Second); r.mu.Lock()\n", None),
        (SAVE + "r.mu.Unlock(); select {}\n", "the call for a snapshot never returns"),
        pytest.param("", "the snapshot is never stored", marks=pytest.mark.long),
        pytest.param(
            "r.mu.Unlock(); select {}\n",
            "the call for a snapshot never returns",
            marks=pytest.mark.long,
        ),
    ],
)
def test_a_snapshot_call_ends_with_its_work(t: Case, body: str, symptom: str | None) -> None:
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    replace(t, "mine/raft/raft.go", SAVE, body)
    go(t, "mine", "run", "wavetank/goroutines/builder")
    result = t.wavetank("run", "--engine", "mine/engine", t.scenario("x.scenario", SNAPSHOT))
    result.expect(1 if symptom else 0, out=symptom)
    assert ("deadlock" in result.out) == ("never returns" in (symptom or ""))


@pytest.mark.slow
@pytest.mark.long
def test_an_invalid_change_returns(t: Case) -> None:
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    members = "Commit: status.Commit, Members: &s.node.Members"
    replace(t, "mine/main.go", "Commit: status.Commit", members)
    change = "func (s *server) Change(wavetank.Change) error { select {} }\n"
    replace(t, "mine/main.go", "func (s *server) Stop()", change + "func (s *server) Stop()")
    go(t, "mine", "run", "wavetank/goroutines/builder")
    run = ("run", "--engine", "mine/engine", "x.scenario")
    start = "cluster 4\nspare n4\npreset elected n1\n"
    t.scenario("x.scenario", start + "add n4\nadvance 2s\n")  # n4 may still be catching up
    t.wavetank(*run).expect(0)
    t.scenario("x.scenario", start + "add n2\nadvance 2s\n")
    t.wavetank(*run).expect(1, out="an invalid membership change never returns")

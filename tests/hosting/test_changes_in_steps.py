"""A library that takes several entries for one change of membership."""

import sys

import pytest
from harness import ROOT

ENGINE = f"{sys.executable} {ROOT}/tests/hosting/two_step_engine.py"


def play(t, habit, *arguments):
    env = {"HABIT": habit, "PYTHONPATH": f"{ROOT}/sim/engines/new/python"}
    return t.wavetank(*arguments, "--engine", ENGINE, env=env)


@pytest.mark.parametrize("habit, change, node, outcome, voters", [
    ("", "add", "n4", "ok", "n1 n2 n3 n4"),
    ("", "remove", "n3", "ok", "n1 n2"),
    ("silent", "add", "n4", "ok", "n1 n2 n3 n4"),
    ("silent gives_up", "add", "n4", "pending", "n1 n2 n3"),
])
def test_a_change_is_pending_until_its_last_step(t, habit, change, node, outcome, voters):
    scenario = t.scenario("a.scenario", f"""cluster 3
        spare n4
        elect n1
        isolate {node}
        {change} {node} as it
        settle
        expect n1 commit 2 and it pending
        heal
        heartbeat n1
        settle
        expect n1 commit 3 and it {outcome}
        expect n1 config {voters}
    """)
    play(t, habit, "run", scenario).expect(0, out="1 passed")


def test_a_refusal_between_two_steps_is_not_doubted(t):
    scenario = t.scenario("a.scenario", """cluster 3
        spare n4
        elect n1
        isolate n4
        add n4
        settle
        remove n3 as second
        expect second ok
    """)
    play(t, "", "run", scenario).expect(1, out="was still open then", not_out="engine's reason")


@pytest.mark.parametrize("habit", ["silent", "applied"])
def test_each_kind_of_change_waits_for_a_node_that_is_down_for_long(t, habit):
    cases = [
        ("", "add n4", "n4", "n1 n2 n3 n4"),
        ("", "remove n3", "n3", "n1 n2"),
        ("", "reconfigure n1 n2 n4", "n4", "n1 n2 n4"),
        ("", "reconfigure n1 n2 n4", "n3", "n1 n2 n4"),
    ]
    if habit != "applied":
        cases.append(("add n4 learner", "promote n4", "n4", "n1 n2 n3 n4"))
    scenarios = [t.scenario(f"case{i}.scenario", f"""cluster 3
        spare n4
        elect n1
        {before}
        settle
        crash {node}
        {change} as it
        advance 3200ms
        expect it pending
        restart {node}
        advance 120ms
        expect it ok
        expect n1 config {voters}
    """) for i, (before, change, node, voters) in enumerate(cases)]
    play(t, habit, "run", *scenarios).expect(0, out=f"{len(cases)} passed")


def test_an_applied_entry_that_changes_nothing_is_no_step(t):
    """It looks like a change that the library has dropped without an answer."""
    scenario = t.scenario("a.scenario", """cluster 1
        spare n2
        elect n1
        add n2 learner
        settle
        crash n2
        promote n2 as it
        advance 3200ms
        expect it timeout
    """)
    play(t, "applied", "run", scenario).expect(0, out="1 passed")


def test_a_search_does_not_call_a_leader_idle_between_two_steps(t):
    start = t.scenario("a.scenario", "cluster 3\nspare n4\nelect n1\ncrash n4\nadd n4\nsettle\n"
                       "converge\n")
    play(t, "slow", "fuzz", "-j1", "--seeds", "12..12", start).expect(0, out="1 judged to the end")


def test_a_refusal_between_two_steps_is_no_failed_goal(t):
    scenario = t.scenario("a.scenario", """cluster 1
        spare n2
        preset elected n1
        add n2
        settle
        remove n2 as probe
        await not probe pending within 4s
        expect probe ok
    """)
    result = play(t, "slow", "shrink", scenario)
    assert "failed expectation" in result.out and "idle" not in result.out, result.story()

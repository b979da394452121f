"""A library that takes several entries for one change of membership."""

import sys

import pytest
from harness import ROOT

ENGINE = f"{sys.executable} {ROOT}/tests/hosting/two_step_engine.py"


@pytest.mark.parametrize("habit, change, node, outcome, voters", [
    ("", "add", "n4", "ok", "n1 n2 n3 n4"),
    ("", "remove", "n3", "ok", "n1 n2"),
    ("silent", "add", "n4", "ok", "n1 n2 n3 n4"),
    ("gives_up", "add", "n4", "pending", "n1 n2 n3"),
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
    env = {"HABIT": habit, "PYTHONPATH": f"{ROOT}/sim/engines/new/python"}
    t.wavetank("run", "--engine", ENGINE, scenario, env=env).expect(0, out="1 passed")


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
    env = {"HABIT": "", "PYTHONPATH": f"{ROOT}/sim/engines/new/python"}
    result = t.wavetank("run", "--engine", ENGINE, scenario, env=env)
    result.expect(1, out="was still open then", not_out="engine's reason")

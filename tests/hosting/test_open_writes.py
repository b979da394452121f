"""With a library that answers writes itself, a write costs the same however many are open."""

import pytest
from build_folder import built, option
from callgrind import instructions, needs_valgrind

pytestmark = [pytest.mark.slow, needs_valgrind]
BACKLOG = """cluster 3; elect n1; hold disk n2 n3; repeat {0}; propose n1 "add 1"; end; settle
    release disk n2 n3; settle; expect n1 state "{0}"
""".replace(";", "\n")


def cost(t, writes):
    """Only of applying entries, because this test's library is not linear itself."""
    engine = "--engine", built("tests/engines/styles/styled_plugin.so")
    scenario = t.write("x.scenario", BACKLOG.format(writes))
    answers = {"STYLE": "2", "STYLES": ""}  # this seed has the style ANSWERS
    return instructions(t, "run", "--no-trace", *engine, scenario, only_in="sim_apply", env=answers)


def test_applying_open_writes_takes_linear_time(t):
    if option("buildtype") == "release":
        pytest.skip("this build may have inlined the function that is counted")
    few, many = cost(t, 60), cost(t, 600)
    assert few < many <= 15 * few  # the recorded trace grows in steps

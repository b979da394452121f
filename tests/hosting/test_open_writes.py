"""With a library that answers writes itself, a write costs the same however many are open."""

import re
import shutil

import pytest
from build_folder import built, option, sanitizers
from harness import PROGRAM

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("valgrind") or bool(sanitizers()), reason="no valgrind"),
]
BACKLOG = """cluster 3; elect n1; hold disk n2 n3; repeat {0}; propose n1 "add 1"; end; settle
    release disk n2 n3; settle; expect n1 state "{0}"
""".replace(";", "\n")


def instructions(t, writes):
    """Only of applying entries, because this test's library is not linear itself."""
    command = "--tool=callgrind", "--toggle-collect=sim_apply", PROGRAM, "run", "--no-trace"
    engine = "--engine", built("tests/engines/styles/styled_plugin.so")
    scenario = t.write("x.scenario", BACKLOG.format(writes))
    answers = {"STYLE": "2", "STYLES": ""}  # this seed has the style ANSWERS
    done = t.wavetank(*command, *engine, scenario, program="valgrind", env=answers).expect(0)
    return max(map(int, re.findall(r"Collected : (\d+)", done.err)))


def test_applying_open_writes_takes_linear_time(t):
    if option("buildtype") == "release":
        pytest.skip("this build may have inlined the function that is counted")
    few, many = instructions(t, 60), instructions(t, 300)
    assert few < many <= 6 * few

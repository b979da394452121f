"""Under valgrind, the author of a plug-in sees only the plug-in's errors."""

import shutil

import pytest
from build_folder import sanitizers
from harness import PROGRAM, needs_bugs

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("valgrind") or bool(sanitizers()), reason="no valgrind"),
]


@pytest.mark.parametrize(
    "command",
    [
        "run x.scenario",
        "shrink fails.scenario",
        pytest.param("run --seeds 1..3 --measure x.scenario", marks=pytest.mark.long),
        pytest.param("fuzz --seeds 1..3 --bug vote_twice", marks=pytest.mark.long),
        pytest.param("conformance native --scenarios . --seeds 1..2", marks=pytest.mark.long),
    ],
)
def test_wavetank_itself_causes_no_report(t, command):
    if "--bug" in command:
        needs_bugs(t)
    t.write("x.scenario", "cluster 3\nelect n1\nexpect n1 leader\n")
    t.write("fails.scenario", "cluster 1\nexpect n1 leader\n")
    jobs = [] if "shrink" in command else ["-j1"]
    done = t.wavetank("-q", PROGRAM, *command.split(), *jobs, program="valgrind")
    done.expect(1 if "--bug" in command or "fails" in command else 0, not_err="==")

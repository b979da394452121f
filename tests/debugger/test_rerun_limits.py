"""`replay` and the debugger do not rerun a scenario until the memory ends."""

import os
import re

import pytest
from build_folder import built

LONG = 'cluster 3\nelect n1\nload "add 1" every 1ms\nadvance 10h\n'
TOO_LONG = "the run has more than 4194304 events"


def trace_of_long(t, lines=None):
    """A trace whose scenario goes on for ten hours."""
    t.write("long.scenario", LONG.replace("10h", "50ms"))
    t.wavetank("run", "long.scenario").expect(0)
    text = "\n".join(t.lines("out/json/long.trace.jsonl")[:lines]) + "\n"
    return t.write("long.trace.jsonl", text.replace("advance 50ms", "advance 10h"))


@pytest.mark.parametrize(
    ("command", "answer"),
    [
        (":print n1 state", "n1 state"),
        (':break n1 state "5"', "breakpoint 1"),
        (":do crash n2", "branched after event"),
        (":save saved.scenario", "saved saved.scenario"),
    ],
)
def test_a_rerun_stops_where_its_trace_stops(t, command, answer):
    trace = trace_of_long(t, 60)
    t.wavetank("replay", "--step", trace, stdin=f":goto 50\n{command}\n").expect(0, out=answer)


def test_a_run_that_now_goes_on_is_a_difference(t):
    t.wavetank("replay", trace_of_long(t)).expect(1, out="differ from event")


@pytest.mark.slow
@pytest.mark.parametrize("way", [["--at", "100"], ["--step"]])
def test_a_scenario_gets_the_limit_of_run(t, way):
    t.write("long.scenario", LONG)
    t.wavetank("replay", *way, "long.scenario").expect(2, err=TOO_LONG)


@pytest.mark.slow
def test_a_long_scenario_on_a_library_has_one_trace(t):
    """The built-in Raft would first make a short attempt, and then run again."""
    engine = built("tests/engines/styles/styled_plugin.so")
    t.write("long.scenario", "cluster 3\nelect n1\nadvance 25min\n")
    result = t.wavetank("replay", "--engine", engine, "long.scenario").expect(0, out=", passed, ")
    assert int(re.search(r"(\d+) events", result.out)[1]) > 4194304 // 16
    assert not result.err


@pytest.mark.slow
def test_a_branch_gets_the_limit_of_run(t):
    commands = ":goto 20\n:do crash n2\n:resume\n"
    assert TOO_LONG in t.wavetank("replay", "--step", trace_of_long(t, 60), stdin=commands).out


def test_a_gdb_without_python_is_refused(t):
    t.write("bin/gdb", "#!/bin/sh\necho 'Python scripting is not supported' >&2\n")
    os.chmod(t.path("bin/gdb"), 0o755)
    t.write("a.scenario", "cluster 3\nelect n1\n")
    env = {"PATH": t.path("bin") + os.pathsep + os.environ["PATH"]}
    done = t.wavetank("replay", "--debug", "--at", "E20", "a.scenario", env=env)
    if "no debug information" in done.err:
        pytest.skip("this build has no debug information")
    done.expect(2, err="gdb needs Python")

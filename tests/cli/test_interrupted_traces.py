"""The replay of an interrupted run ends where its trace does."""

import signal
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM

TRACE = "out/json/x.trace.jsonl"


def interrupt_run(t, text):
    command = [PROGRAM, "run", t.write("x.scenario", text)]
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(command, cwd=t.folder, env=t.environment(), **quiet) as process:
        while not any(path.stat().st_size for path in Path(t.folder).glob("out/json/.*")):
            assert process.poll() is None
        process.send_signal(signal.SIGINT)
    assert process.returncode == 130


@pytest.mark.slow
@pytest.mark.parametrize("wait", ["advance 1h", "await n2 leader within 1h"])
def test_the_replay_stops_after_the_last_stored_event(t, wait):
    interrupt_run(t, f'cluster 3\nelect n1\nload "add 1" every 10ms\n{wait}\n')
    events = len(t.lines(TRACE)) - 1
    t.wavetank("replay", TRACE).expect(0, out=f"the same as far as it goes: {events} events\n")


def test_what_follows_the_last_stored_event_is_not_run(t):
    text = "cluster 3\nelect n1\nexpect n1 leader\nrepeat 2000\nadvance 1h\nend\n"
    t.wavetank("run", t.write("x.scenario", text.replace("n1 leader", "n2 leader"))).expect(1)
    head = "\n".join(t.lines(TRACE)[:20]).replace("expect n2 leader", "expect n1 leader") + "\n"
    t.wavetank("replay", t.write("cut.trace.jsonl", head)).expect(0, out="goes: 19 events\n")
    changed = head.replace('"seq":19,"at_us":', '"seq":19,"at_us":9')
    t.wavetank("replay", t.write("cut.trace.jsonl", changed)).expect(1, out="from event 19 on")

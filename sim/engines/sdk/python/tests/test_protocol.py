"""Calls and answers, without an event loop."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import wavetank
from conftest import START


class Idle(wavetank.Server):
    def __init__(self, node):
        Idle.node = node

    receive = timer = written = propose = answer = lambda *_: None


def answering(function):
    return type("Answering", (Idle,), {"answer": lambda _, answer: function(answer)})


def test_the_greeting_has_declarations_and_the_calls_that_the_server_has(simulate):
    server = type("Some", (Idle,), {"campaign": lambda _: None, "snapshot": None})
    greeting = simulate(server, can=("applied",), modes=("ticks",), sometimes=("rare",),
                        cannot=("storage_errors",), leader_resumes=True).ask("hello")
    assert greeting["can"] == ["campaign", "applied"]
    assert (greeting["modes"], greeting["sometimes"]) == (["ticks"], ["rare"])
    assert greeting["leader_resumes"] and not greeting["independent_nodes"]


def test_extras_come_back_as_they_were_written(simulate):
    last, members = wavetank.EntryID(1, 1), wavetank.Members(["n1"])
    entries = [wavetank.Entry(1, b"1 add 1", extra=b"\xff"),
               wavetank.Entry(1, b"", "noop", None, b"\0")]

    def write(answer):
        answer.save(1, "n2", extra=b"\x80vote")
        answer.install(last, members, b"state", b"\x81machine")
        answer.append(2, entries)
        answer.compact(last, b"\x81machine")

    simulator = simulate(answering(write))
    save, install, append, compact = simulator.actions("start")
    simulator.ask("start", modes=["ticks"], log=True,
                  disk={**save, "snapshot": install, "entries": append["entries"]})
    snapshot = wavetank.Snapshot(last, b"state", members, b"\x81machine")
    assert Idle.node.disk == wavetank.Disk(1, "n2", entries, snapshot, 0, b"\x80vote")
    assert compact["extra"] == install["extra"]
    assert Idle.node.modes == ("ticks",) and Idle.node.log and wavetank.is_logging()


def test_reports_omit_what_is_not_given(simulate):
    def report(answer):
        answer.restored(1)
        answer.applied(2)
        answer.applied(3, b"1 add 1", "d", term=2)
        answer.match({"n2": 0})
        answer.wake_at(5)
        answer.stop_wake()

    declaring = simulate(answering(report), can=("applied",))
    assert declaring.ask("start") == {"match": {"n2": 0}, "do": [
        {"do": "restored", "index": 1}, {"do": "applied", "index": 2},
        {"do": "applied", "index": 3, "data": "1 add 1", "digest": "d", "term": 2},
        {"do": "wake", "at": 5}, {"do": "wake", "stop": True}]}


def test_assertions_join_the_answer_of_their_call(simulate):
    class Asserting(Idle):
        def timer(self, _):
            wavetank.always("holds", True)
            wavetank.sometimes("not now", False)
            wavetank.sometimes("now")
            wavetank.sometimes("now")
            wavetank.always("fails", 0, "why")

        def on_stop(self):
            stopped.append(wavetank.always("too late", False))

    with pytest.raises(AssertionError, match="outside: detail"):
        wavetank.always("outside", False, "detail")
    stopped, simulator = [], simulate(Asserting)
    assert simulator.actions("start") == []
    assert simulator.actions("timer", timer="election") == [
        {"do": "sometimes", "name": "now"},
        {"do": "always", "name": "fails", "holds": False, "detail": "why"}]
    assert simulator.actions("stop") == [] and len(stopped) == 1


PROGRAM = """
import logging, sys, threading, wavetank
wavetank.use_virtual_clock()
from time import monotonic, time_ns
class Lazy:
    def __str__(self):
        print("formatted", file=sys.stderr)
        return "text"
class Server(wavetank.Server):
    def __init__(self, node):
        print(node.name, monotonic(), time_ns(), end=" | ")
        logging.getLogger("raft").debug("%s", Lazy())
    def timer(self, name):
        threading.Thread(target=lambda: 1 / 0).start()
        threading.Event().wait()
    receive = written = propose = answer = lambda *_: None
wavetank.connect_logging()
wavetank.run(wavetank.About("test", "1", {}), Server)
"""


CLOCKS = """
import time, wavetank
wavetank.use_virtual_clock()
wavetank.use_virtual_clock()
wavetank._now = 1500000
for name in ("monotonic", "perf_counter", "process_time", "thread_time"):
    assert (getattr(time, name)(), getattr(time, name + "_ns")()) == (1.5, 1500000000), name
for name in [name for name in dir(time) if name.startswith("CLOCK_")]:
    start = 10**9 * (name in ("CLOCK_REALTIME", "CLOCK_TAI"))
    assert time.clock_gettime(getattr(time, name)) == start + 1.5, name
    assert time.clock_gettime_ns(getattr(time, name)) == start * 10**9 + 1500000000, name
assert time.gmtime()[:6] == time.localtime()[:6] == (2001, 9, 9, 1, 46, 41)
assert time.ctime() == time.asctime() == "Sun Sep  9 01:46:41 2001"
assert (time.strftime("%Y"), time.strftime("%Y", time.gmtime(0))) == ("2001", "1970")
class Library:
    clock = time.monotonic
assert Library().clock() == 1.5
import logging
assert logging.Formatter().formatTime(logging.makeLogRecord({})).startswith("2001-09-09 01:46:41")
"""


def test_every_clock_of_the_module_time_is_virtual():
    path = str(Path(wavetank.__file__).parents[1])
    subprocess.run([sys.executable, "-S", "-c", CLOCKS], check=True,
                   env={**os.environ, "PYTHONPATH": path, "TZ": "UTC"})


def test_a_program_has_a_virtual_clock_logs_on_request_and_ends_with_a_failed_thread():
    calls = [{"call": "start", "node": "n1", "now": 0, **START},
             {"call": "start", "node": "n2", "now": 1500000, "log": True, **START},
             {"call": "timer", "node": "n1", "now": 0, "timer": "election"}]
    done = subprocess.run(
        [sys.executable, "-S", "-c", PROGRAM], input="".join(json.dumps(c) + "\n" for c in calls),
        env={**os.environ, "PYTHONPATH": str(Path(wavetank.__file__).parents[1])},
        capture_output=True, text=True, timeout=300, check=False)
    assert (done.returncode, done.stdout) == (1, '{"do":[]}\n' * 2)
    assert done.stderr.startswith("n1 0.0 1000000000000000000 | n2 1.5 1000000001500000000 | "
                                  "formatted\nDEBUG raft: text\nTraceback")
    assert done.stderr.endswith("a thread failed: ZeroDivisionError: division by zero\n")

"""With `concurrent_shutdown`, a shutdown begins while threads are stopped, and must return."""

import json

import pytest
from go_projects import go, replace
from scripted import play, step

STOP = {"do": "preempted", "request": 1, "thread": "worker", "place": "raft.x:1"}
STOPS = step("n1", STOP, command='preempt n1 at "raft.x:1"', call="preempt")
CONCURRENT = ["preempt", "shutdown", "concurrent_shutdown"]


def last_calls(t):
    calls = [json.loads(line[2:]) for line in t.lines("log") if line.startswith("> ")]
    names = [call["call"] for call in calls]
    return names[names.index("preempt") + 1 : names.index("stop") + 1]


@pytest.mark.parametrize(
    ("can", "order"),
    [
        (CONCURRENT, ["shutdown", "proceed", "stop"]),
        (["preempt", "shutdown"], ["proceed", "shutdown", "stop"]),
        (["preempt", "concurrent_shutdown"], ["proceed", "stop"]),
    ],
)
def test_only_an_engine_that_opts_in_gets_the_shutdown_first(t, can, order):
    steps = ["cluster 1", STOPS, "shutdown n1", "expect n1 crashed"]
    play(t, steps, "--engine-log", "log", can=can).expect(0)
    assert last_calls(t) == order


def test_a_write_of_the_thread_that_goes_on_is_kept(t):
    saves = step("n1", {"do": "save", "term": 7, "vote": ""}, command="shutdown n1", call="proceed")
    play(t, ["cluster 1", STOPS, saves, "expect n1 crashed term 7"], can=CONCURRENT).expect(0)


def test_a_node_that_halts_in_its_shutdown_gets_no_further_call(t):
    error = {"do": "storage_error", "op": "write"}
    halts = step("n1", error, {"do": "halt"}, command="shutdown n1", call="shutdown")
    steps = ["cluster 1", "disk n1 error write", STOPS, halts, "expect n1 crashed"]
    play(t, steps, "--engine-log", "log", can=[*CONCURRENT, "storage_errors"]).expect(0)
    assert last_calls(t) == ["shutdown", "stop"]


def test_a_shutdown_that_does_not_end_is_a_deadlock(t):
    hangs = step("n1", command="shutdown n1", call="proceed", failed="it waits", deadlock=True)
    play(t, ["cluster 1", STOPS, hangs], can=CONCURRENT).expect(1, out="deadlock")


# ---- on the package goroutines ----

# Drain waits until the running calls of Propose have ended. The faulty one misses their wake-up,
# because a call that began before the shutdown sends none.
DRAINING = """package raft

import "sync/atomic"

var running, draining atomic.Int32
var drained = make(chan struct{}, 1)

func (r *Raft) Submit(command []byte) bool {
    running.Add(1)
    wakes := draining.Load() > 0
    accepted := r.Propose(command)
    if running.Add(-1) == 0 && (wakes || WAKES) {
        drained <- struct{}{}
    }
    return accepted
}

func (r *Raft) Drain() {
    if draining.Add(1); running.Load() > 0 {
        <-drained
    }
}
"""
RACE = """cluster 3
preset elected n1
preempt n1 at "raft.go:1" in "Raft.Propose" before "r.mu.Lock()"
propose n1 "add 1"
shutdown n1
expect n1 crashed last 2
"""


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(
    ("wakes", "can", "code"),
    [
        ("draining.Load() > 0", '"concurrent_shutdown"', 0),
        ("false", '"concurrent_shutdown"', 1),
        ("false", "", 0),
    ],
)
def test_a_shutdown_meets_a_running_call(t, wakes, can, code):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    t.write("mine/raft/draining.go", DRAINING.replace("WAKES", wakes))
    shutdown = "func (s *server) Shutdown() error { s.raft.Drain(); return nil }\n"
    replace(t, "mine/main.go", "func (s *server) Stop()", shutdown + "func (s *server) Stop()")
    replace(t, "mine/main.go", "s.raft.Propose(", "s.raft.Submit(")
    replace(t, "mine/main.go", "Reset: true,", f"Can: []string{{{can}}},")
    go(t, "mine", "run", "wavetank/goroutines/builder")
    result = t.wavetank("run", "--engine", "mine/engine", t.scenario("x.scenario", RACE))
    waits = ["Shutdown never returns", "chan receive blocks Drain (draining.go:20), called by Shut"]
    result.expect(code, out=waits if code else None, not_out="timerLoop")

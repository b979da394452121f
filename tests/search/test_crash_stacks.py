"""Different crashes have different causes, and a hang names the function that runs."""

import shutil
import subprocess
import sys

import pytest
from go_projects import go
from harness import ROOT

pytestmark = pytest.mark.slow

GO_REPANIC = """panic: {message} [recovered, repanicked]

goroutine 35 [running]:
engine/raft.passOn()
\tengine/raft/raft.go:98 +0x4e
panic({{0x587780?, 0x7177c0?}})
\truntime/panic.go:860 +0x13a
engine/raft.(*Raft).save(0xd1a1e54a000)
\tengine/raft/log.go:{line} +0x70
"""
GO_BINDING = """n1 failed at the call "timer": bad
  engine/raft.passOn (engine/raft/raft.go:98)
  runtime.gopanic (runtime/panic.go:860)
  engine/raft.save (engine/raft/log.go:{line})
"""
GO_STANDARD = """panic: bad

goroutine 35 [running]:
slices.Delete[...](...)
\tslices/slices.go:223
engine/raft.save()
\tengine/raft/log.go:{line} +0x70
"""
PYTHON_FROM = """Traceback (most recent call last):
  File "raft.py", line 96, in step
  File "log.py", line {line}, in save
KeyError: 1

The above exception was the direct cause of the following exception:

Traceback (most recent call last):
  File "raft.py", line 98, in step
StepError: bad
"""
ENGINE = """import os, sys, wavetank
class Node(wavetank.Server):
    def __init__(self, node): pass
    def timer(self, *_): act()
    receive = written = propose = timer
    def answer(self, answer):
        answer.state("follower", 0, "", "", 0)
        answer.start_timer("election")
def act():
    {action}
wavetank.run(wavetank.About("x", "1", {{"Ping": {{}}}}, can=("storage_errors",)), Node)
"""


def wavetank(t, action, *words):
    t.write("engine.py", ENGINE.format(action=action))
    t.write("x.scenario", "cluster 1\ntimeout n1\n")
    return t.wavetank(*words, "--engine", f"{sys.executable} -S engine.py",
                      env={"PYTHONPATH": f"{ROOT}/sim/engines/sdk/python"})


def crash(stack, line, message="bad"):
    text = stack.format(line=line, message=message)
    return f"print({text!r}, file=sys.stderr, flush=True); os._exit(2)"


@pytest.mark.parametrize(("action", "cause", "former"), [
    (crash(GO_REPANIC, 7, "nil map"), "at log.go:7 panic nil map", "at raft.go:98 panic"),
    (crash(GO_BINDING, 8), "at log.go:8 failed at", "at raft.go:98 failed at the call bad"),
    (crash(GO_STANDARD, 9), "at log.go:9 panic bad", "at slices.go:223 panic bad"),
    (crash(PYTHON_FROM, 5), "at log.py:5 StepError", "at raft.py:98 StepError bad"),
    ("wavetank.halt('bad checksum')", "without a storage error bad checksum",
     "the engine x halts but has had no storage error since its start"),
], ids=["repanic", "repanic in a call", "standard function", "raise from", "halt"])
def test_the_first_failure_is_the_cause_and_the_stored_one_still_hides_it(t, action, cause, former):
    search = "fuzz", "-j1", "--seeds", "1..1", "--known", "known"
    t.write("known/old.scenario",
            f"cluster 1\ntimeout n1\n# Cause for --known: engine failure: {former}\n")
    wavetank(t, action, *search).expect(0, out="1 known", err=["hides every bug with it", cause])


def test_a_halt_is_the_failure_of_the_library(t):
    result = wavetank(t, "wavetank.halt('bad checksum')", "run", "x.scenario")
    assert "bad checksum" in result.expect(1, not_out="contradiction").out.splitlines()[0]


def test_a_hang_in_python_names_the_function(t):
    wavetank(t, "__import__('time').sleep(99)", "run", "--engine-timeout=1", "x.scenario").expect(
        1, out="It was running:\n  at act (", not_out="not deterministic"
    )


def break_template(t, kind, path, before, after):
    t.wavetank("new", "--engine", kind, "mine").expect(0)
    source = t.read(f"mine/{path}")
    assert before in source
    t.write(f"mine/{path}", source.replace(before, after))
    t.write("x.scenario", "cluster 3\ntimeout n1\n")


@pytest.mark.long
@pytest.mark.parametrize("loop", ["for (volatile int i = 1; i;) {}", "for (;;) pause();"])
def test_a_hang_in_a_plug_in_names_the_function(t, loop):
    if not shutil.which("addr2line"):
        pytest.skip("addr2line is not installed")
    elect = "void raft_elect(raft *r)\n{\n"
    stall = f"#include <unistd.h>\nstatic void stall(void) {{ {loop} }}\n{elect}    stall();\n"
    break_template(t, "c", "raft.c", elect, stall)
    subprocess.run(["make", "-s"], cwd=t.path("mine"), check=True)
    for command in ("run", "x.scenario"), ("check",):
        t.wavetank(*command, "--engine", "mine/mine.so", "--engine-timeout", "1").expect(
            1, out=["did not return from timer()", "at stall (raft.c:", "at raft_elect (raft.c:"]
        )


@pytest.mark.long
@pytest.mark.parametrize("loop", [
    "while (term >= 0) {}", "new java.util.concurrent.Semaphore(0).acquireUninterruptibly();"
], ids=["spins", "waits"])
def test_a_hang_in_java_names_the_function(t, loop):
    if not shutil.which("javac"):
        pytest.skip("javac is not installed")
    campaign = "    public void campaign() {\n"
    stall = f"    private void stall() {{ {loop} }}\n{campaign}        stall();\n"
    break_template(t, "java", "tinyraft/Raft.java", campaign, stall)
    javac = "javac", "-J-XX:TieredStopAtLevel=1", "-d", "../classes", "Main.java"
    subprocess.run(javac, cwd=t.path("mine"), check=True)
    t.wavetank("run", "--engine", "java @mine/engine", "--engine-timeout=3", "x.scenario").expect(
        1,
        out=["It was running:\n  at tinyraft.Raft.stall (Raft.java:", "at Main.timer (Main.java:"],
        not_out=["not deterministic", "java.util", "at wavetank."],
    )


@pytest.mark.long
def test_a_goroutine_that_spins_is_named(t):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    wait = "case <-r.committed:\n"
    t.write("mine/raft/raft.go", t.read("mine/raft/raft.go").replace(wait, wait + "default:\n"))
    go(t, "mine", "run", "wavetank/goroutines/builder")
    t.wavetank("check", "--engine", "mine/engine", "--engine-timeout", "1").expect(
        1, out=["has not answered", ".applyLoop ("]
    )

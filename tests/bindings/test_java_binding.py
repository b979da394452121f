"""The Java binding with the simulator, without Maven. tests/release/own-repository runs Maven."""

import re
import shutil
from pathlib import Path

import pytest
from binding_checks import causes, command, edit, expect_unsafe
from harness import ROOT, check

JUNIT = "/usr/share/java/junit4.jar"
QUICK_START = ("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
JAVAC = ("javac", *(f"-J{option}" for option in QUICK_START), "-d", "classes")
RUN_JUNIT = ("java", *QUICK_START, "-Djava.io.tmpdir=..", "-cp", f"classes:{JUNIT}",
             "org.junit.runner.JUnitCore")


def new(t, with_junit=False):
    if not shutil.which("javac"):
        pytest.skip("javac is not installed")
    if with_junit and not Path(JUNIT).exists():
        pytest.skip("junit4 is not installed")
    t.wavetank("new", "--engine", "java", "mine").expect(0)


@pytest.mark.slow
def test_the_packages_own_tests_pass(t):
    new(t, with_junit=True)
    own = sorted(Path(ROOT, "sim/engines/sdk/java/src/test/java/wavetank").glob("*Test.java"))
    command(t, *JAVAC, "-cp", f".:{JUNIT}", *map(str, own))
    printed = command(t, *RUN_JUNIT, *(f"wavetank.{path.stem}" for path in own))
    check(int(re.search(r"OK \((\d+) tests", printed)[1]) > len(own), printed)


@pytest.mark.slow
@pytest.mark.long
def test_each_fault_of_the_apply_path_and_of_a_thread_is_reported(t):
    """A property selects the broken line, so that one compilation serves all."""
    new(t)
    edit(t, "mine/tinyraft/Raft.java", "long index = applied + 1;",
         'long index = Boolean.getBoolean("twice") ? Math.max(snapshot.index + 1, applied)'
         ' : Boolean.getBoolean("skip") ? Math.max(applied + 1, commit) : applied + 1;')
    edit(t, "mine/StateMachine.java", "hash = ByteBuffer.wrap",
         'hash = Boolean.getBoolean("snapshot") ? 0 : ByteBuffer.wrap')
    edit(t, "mine/Main.java", "        members = node.members();",
         'members = node.members(); if (Boolean.getBoolean("thread")) {'
         ' new Thread(() -> Integer.parseInt("planted")).start();'
         " new java.util.concurrent.Semaphore(0).acquireUninterruptibly(); }")
    command(t, *JAVAC, "Main.java")
    java = f"java {' '.join(QUICK_START)} -cp mine/classes"
    check(causes(t, f"{java} Main") == [], "the template has a cause")
    for fault in ("twice", "skip", "snapshot"):
        expect_unsafe(t, f"{java} -D{fault}=true Main", fault)
    t.wavetank("run", "--no-trace", "--engine", f"{java} -Dthread=true Main", "snapshots.scenario"
               ).expect(1, out=["a thread failed: java.lang.NumberFormatException", "(Main.java:"])

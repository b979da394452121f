"""A shared library that speaks the protocol gives the results of a program, also if it fails."""

import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check

TEMPLATE = shlex.join([sys.executable, "-B", f"{ROOT}/sim/engines/new/python/main.py"])
FIRST = f"{ROOT}/sim/engines/new/first.scenario"
LIBRARY = "./relay.so"
AS_PROGRAM = shlex.join([PROGRAM, "(library host)", LIBRARY]) + " "
RARE = '"type":"RequestVoteReply"'


def build(t):
    if not os.path.exists("/proc/self/cmdline"):
        pytest.skip("the test library reads /proc")
    source = f"{ROOT}/tests/engines/relay_library.c"
    flags = ["-shared", "-fPIC", "-D_GNU_SOURCE"]
    subprocess.run(["cc", *flags, "-o", t.path(LIBRARY), source], check=True)


def call(t, *args, fault="", at=RARE):
    return t.wavetank(*args, env={"RELAY_ENGINE": TEMPLATE, "RELAY_FAULT": fault, "RELAY_AT": at})


def search(t, engine, found, **fault):
    """Returns the result, its counts, and the findings without the engine's command."""
    options = ["--seeds", "1..3", "--jobs", "1", "--json", "--found", found]
    ran = call(t, "fuzz", "--engine", engine, *options, **fault)
    summary = json.loads(ran.out.splitlines()[-1])
    counts = [summary[key] for key in ("runs", "commands", "events")]
    files = {
        path.name: [line for line in path.read_text().splitlines() if not line.startswith("#")]
        for path in Path(t.path(found)).rglob("*.scenario")
    }
    return ran, counts, files


@pytest.mark.slow
@pytest.mark.long
def test_its_trace_is_that_of_the_program(t):
    build(t)
    for engine, out in ((LIBRARY, "library"), (TEMPLATE, "program")):
        call(t, "run", "--engine", engine, "--out", out, FIRST).expect(0)
    traces = [next(Path(t.path(o)).rglob("*.jsonl")) for o in ("library", "program")]
    check(len({tuple(p.read_text().splitlines()[1:]) for p in traces}) == 1, "traces differ")
    check(set(t.lines("loaded")) == {"host"}, "only a search loads it")


@pytest.mark.slow
@pytest.mark.long
def test_a_search_calls_it_directly(t):
    build(t)
    ran, counts, _ = search(t, LIBRARY, "library")
    ran.expect(0)
    check(t.lines("loaded") == ["host", "worker"], t.read("loaded"))
    check(counts == search(t, TEMPLATE, "program")[1], ran.out)


@pytest.mark.slow
@pytest.mark.long
def test_failures_are_reported_as_for_a_program(t):
    build(t)
    for fault, words in (("panic", "index out of range"), ("garbage", "no object of JSON")):
        ran, counts, files = search(t, LIBRARY, fault, fault=fault, at='"call":"start"')
        ran.expect(1, out=words)
        _, same_counts, same_files = search(t, AS_PROGRAM, fault + "2", fault=fault,
                                            at='"call":"start"')  # fmt: skip
        check(files and (counts, files) == (same_counts, same_files), ran.out)


@pytest.mark.slow
@pytest.mark.long
def test_a_hang_is_reported(t):
    build(t)
    ran = call(t, "fuzz", "--engine", LIBRARY, "--engine-timeout", "1", "--seeds", "1..1", "--for",
               "1s", fault="hang", at='"call":"start"')  # fmt: skip
    ran.expect(1, out="has not answered for 1 s")


@pytest.mark.slow
@pytest.mark.long
def test_a_failure_that_does_not_recur_is_not_lost(t):
    build(t)
    search(t, LIBRARY, "out", fault="panic once")[0].expect(1, out="not repeatable")
    ran = call(t, "conformance", LIBRARY, "--seeds", "1..1", "--scenarios", FIRST,
               fault="panic once")  # fmt: skip
    ran.expect(1, out="not deterministic")


def test_a_library_that_cannot_be_loaded_says_why(t):
    t.write("broken.so", "wavetank_line\0")
    t.wavetank("run", "--engine", "./broken.so", FIRST).expect(2, err="broken.so: file too short")

"""A shared library that speaks the protocol gives the results of a program, also if it fails."""

import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check
from line_library import LIBRARY, RARE, TEMPLATE, build, call

FIRST = f"{ROOT}/sim/engines/new/first.scenario"
AS_PROGRAM = shlex.join([PROGRAM, "(library host)", LIBRARY]) + " "
ELECTION = "cluster 3\nelect n1\n"
STALL = "no progress: elections fail again and again"
LOG = "a line of the log"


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


def traces(t, folder):
    """All files below the folder, without the headers."""
    files = sorted(path for path in Path(t.path(folder), "json").rglob("*") if path.is_file())
    return [(path.name, path.read_text().splitlines()[1:]) for path in files]


@pytest.mark.slow
def test_run_loads_it_anew_for_each_scenario_and_writes_the_trace_of_the_program(t):
    build(t)
    names = [t.scenario(f"{name}.scenario", ELECTION) for name in "ab"]
    ran = call(t, "run", "-j1", "--engine", LIBRARY, "--out=library", *names, fault="log")
    assert t.lines("loaded") == ["host", "worker", "worker"]
    assert not ran.expect(0, not_out=LOG).err
    call(t, "run", "-j2", "--engine", AS_PROGRAM, "--out=program", *names, fault="log").expect(0)
    assert traces(t, "library") == traces(t, "program")
    assert t.read("library/json/a.trace.jsonl").count(LOG) == 2


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fault", "words"),
    [
        ("panic", "index out of range"),
        pytest.param("garbage", "no object of JSON", marks=pytest.mark.long),
        pytest.param("hang", "has not answered for 3 s", marks=pytest.mark.long),
    ],
)
def test_run_reports_a_failure_as_for_a_program(t, fault, words):
    build(t)
    t.scenario("a.scenario", ELECTION)
    limit = ["--engine-timeout=3"] if fault == "hang" else []
    for engine, out in ((LIBRARY, "library"), (AS_PROGRAM, "program")):
        ran = call(t, "run", "--engine", engine, "--out", out, *limit, "a.scenario", fault=fault)
        ran.expect(1, out=[words, "open the debugger"])
    assert traces(t, "library") == traces(t, "program")


@pytest.mark.slow
def test_run_does_not_pass_after_a_crash_that_does_not_recur(t):
    build(t)
    t.scenario("a.scenario", ELECTION)
    ran = call(t, "run", "--engine", LIBRARY, "a.scenario", fault="panic once")
    ran.expect(1, out=["not deterministic", "panic: index out of range"], err="in spite of `reset`")


@pytest.mark.slow
@pytest.mark.parametrize("output", ["--no-trace", pytest.param("--svg", marks=pytest.mark.long)])
def test_run_only_warns_of_a_faulty_reset(t, output):
    build(t)
    t.scenario("a.scenario", ELECTION)
    ran = call(t, "run", "--engine", LIBRARY, output, "a.scenario", fault="leak")
    ran.expect(0, err="warning: the run repeats in a new process, but not after a reset")
    assert t.lines("loaded") == ["host", "worker", "host"]


@pytest.mark.slow
def test_run_notices_answers_that_differ(t):
    build(t)
    engine = shlex.join([sys.executable, "-B", f"{ROOT}/tests/engines/edited_engine.py", "random"])
    t.scenario("a.scenario", "cluster 2\ntimeout n1\n")
    ran = t.wavetank("run", "--engine", LIBRARY, "a.scenario", env={"RELAY_ENGINE": engine})
    ran.expect(1, out="is not deterministic")


@pytest.mark.slow
def test_an_interrupt_ends_a_call_that_hangs(t):
    build(t)
    os.mkfifo(t.path("hanging"))
    env = t.environment(RELAY_ENGINE=TEMPLATE, RELAY_FAULT="hang", RELAY_AT=RARE)
    command = [PROGRAM, "run", "--engine", LIBRARY, "--engine-timeout=9999", FIRST]
    with subprocess.Popen(command, cwd=t.folder, env=env, stdout=subprocess.PIPE) as running:
        t.read("hanging")
        running.send_signal(signal.SIGINT)
        assert b"interrupted" in running.stdout.read() and running.wait() == 130
    assert t.lines("loaded") == ["host", "worker"]


@pytest.mark.slow
def test_other_commands_load_it_too(t):
    """Each has a separate process for its greeting, and `--seeds` for the run that it reports."""
    build(t)
    t.scenario("a/a.scenario", ELECTION)
    t.scenario("b.scenario", ELECTION + "expect n2 leader\n")
    for words, code, loaded in (
        (("shrink", "--engine", LIBRARY, "b.scenario"), 1, "host" + " worker" * 3),
        (("conformance", "-j1", LIBRARY, "--seeds=1..1", "--scenarios=a"), 0, "host worker"),
        (("run", "--engine", LIBRARY, "--seeds=1..3", "a"), 0, "host worker host host"),
    ):
        t.write("loaded", "")
        call(t, *words).expect(code)
        assert t.lines("loaded") == loaded.split(), words


@pytest.mark.slow
def test_shrink_keeps_a_crash(t):
    build(t)
    t.scenario("a.scenario", "cluster 2\nheal\ntimeout n1\nsettle\n")
    ran = call(t, "shrink", "--engine", LIBRARY, "a.scenario", fault="panic")
    ran.expect(1, out="index out of range")
    assert "heal" not in t.read("found/a-shrunk.scenario")


@pytest.mark.slow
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


def with_known(t, causes, *options, engine=LIBRARY, **fault):
    """A search of one seed. Each file elects a leader, and records a cause."""
    for name, cause in zip("abc", causes, strict=False):
        t.scenario(f"known/{name}.scenario", f"{ELECTION}# Cause for --known: {cause}\n")
    t.write("loaded", "")
    words = ["--seeds=1..1", "--jobs=1", "--known=known", "--found=found", *options]
    return call(t, "fuzz", "--engine", engine, *words, **fault)


@pytest.mark.slow
def test_the_files_of_known_share_one_worker_that_calls_it_directly(t):
    build(t)
    with_known(t, [STALL] * 3).expect(0)
    assert t.lines("loaded") == ["host", "worker", "worker"]  # the greeting, the files, the seed


@pytest.mark.slow
@pytest.mark.long
def test_a_known_hang_costs_one_timeout(t):
    build(t)
    with_known(t, ["engine hang: somewhere"], "--engine-timeout=1", "--for=1s", fault="hang")
    assert t.lines("loaded")[:2] == ["host", "host"]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("fault", ["panic", "panic once"])
def test_a_crash_in_a_known_file_that_records_none_is_a_finding(t, fault):
    build(t)
    ran = with_known(t, [STALL], fault=fault)
    ran.expect(1, out=["known/a.scenario", "not repeatable" if "once" in fault else "out of range"])


@pytest.mark.slow
@pytest.mark.long
def test_what_a_reset_leaves_behind_spoils_only_one_known_file(t):
    build(t)
    ran = with_known(t, [STALL] * 3, fault="panic after reset")
    ran.expect(1, out=["not repeatable", "known/b.scenario"])
    assert "known/c.scenario shows no finding" in ran.err
    assert t.lines("loaded")[:4] == ["host", "worker", "host", "worker"]


@pytest.mark.slow
@pytest.mark.long
def test_a_comparison_judges_known_files_as_for_programs(t):
    build(t)
    shutil.copy(t.path(LIBRARY), t.path("old.so"))
    causes = [STALL, "difference: in nothing"]
    direct = with_known(t, causes, "--against", "./old.so").expect(0)
    assert t.lines("loaded")[2] == "worker"
    piped = with_known(t, causes, "--against", AS_PROGRAM, engine=AS_PROGRAM).expect(0)
    assert direct.err == piped.err and direct.err.count("shows no finding") == 2


def test_a_library_that_cannot_be_loaded_says_why(t):
    t.write("broken.so", "wavetank_line\0")
    t.wavetank("run", "--engine", "./broken.so", FIRST).expect(2, err="broken.so: file too short")


@pytest.mark.slow
def test_a_rerun_that_ends_the_worker_does_not_cost_the_report(t):
    """Under load, the worker makes the reruns itself.  Only in a rerun does n2 stand."""
    build(t)
    text = ELECTION + 'load "add 1" every 50ms\ncrash n1\nadvance 20ms\nexpect leader\n'
    path = t.scenario("x.scenario", text)
    stands = '"from":"n2","type":"RequestVote"'
    ran = call(t, "run", "--engine", LIBRARY, path, fault="panic", at=stands)
    ran.expect(1, out=["expected leader", "What next"], not_out=["panic", "not deterministic"])
    assert t.lines("loaded")[:3] == ["host", "worker", "host"]
    assert '"result":"failed"' in t.lines("out/json/x.trace.jsonl")[-1]


@pytest.mark.slow
def test_signals_of_the_loaded_build_do_not_end_the_wait_for_the_other(t):
    build(t)
    builds = ["--engine", LIBRARY, "--against", LIBRARY, "--mixed"]
    call(t, "fuzz", *builds, "--seeds=1..2", "-j1", fault="signals", at="start").expect(0)
    assert "worker" in t.lines("loaded")

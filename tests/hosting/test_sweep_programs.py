"""The combinations of a sweep share a program, and few of them are played twice."""

import re

import pytest
from c_templates import plugin
from line_library import LIBRARY, build, call

# It notes its starts, and the `start` of each run.  $FAULT may change the answer to that call.
ENGINE = """#!/bin/sh
echo >>starts
while read -r line; do
    answer='{}'
    case $line in
    *'"hello"'*)
        answer='{"protocol":1,"cannot":[],"name":"idle","messages":{},"reset":true}' ;;
    *'"reset"'*) was_reset=yes ;;
    *'"start"'*) echo >>plays; eval "$FAULT" ;;
    esac
    echo "$answer"
done
"""
FORTY = "cluster 1\nwith wait " + " ".join(f"{n}ms" for n in range(1, 41)) + "\nadvance $wait\n"
TWO = "cluster 1\nwith wait 1s 2s\nadvance $wait\n"
SLICES = 2  # of these forty
AFTER_RESET = '[ -z "$was_reset" ] || '


def run(t, text, *options, fault=""):
    engine = f"sh {t.write('idle.sh', ENGINE)}"
    sweep = t.scenario("x.scenario", text)
    return t.wavetank("run", "--engine", engine, *options, sweep, env={"FAULT": fault})


def counts(t):
    return len(t.read("starts")), len(t.read("plays"))


@pytest.mark.slow
@pytest.mark.parametrize("jobs", ["-j1", "-j3"])
def test_without_traces_one_combination_of_a_slice_is_played_twice(t, jobs):
    run(t, FORTY, "--no-trace", jobs).expect(0, out="40 passed")
    assert counts(t) == (1 + 2 * SLICES, 40 + SLICES)


@pytest.mark.slow
def test_with_traces_each_combination_has_its_own_and_is_played_twice(t):
    run(t, FORTY).expect(0, out="40 passed")
    assert counts(t) == (1 + 2 * SLICES, 80)
    for name in "x@wait=1ms", "x@wait=17ms", "x@wait=40ms":
        t.wavetank("run", "--engine=sh idle.sh", "--out=alone", f"{name}.scenario").expect(0)
        assert t.read(f"out/json/{name}.trace.jsonl") == t.read(f"alone/json/{name}.trace.jsonl")


def test_golden_gets_all_combinations(t):
    options = "--no-trace", "--golden=golden"
    run(t, TWO, *options, "--bless").expect(0)
    assert counts(t) == (3, 4)
    run(t, TWO, *options).expect(0)
    t.write("golden/x@wait=1s.trace.jsonl", t.read("golden/x@wait=2s.trace.jsonl"))
    run(t, TWO, *options).expect(1, out="1 passed, 1 failed")


@pytest.mark.slow
def test_further_failures_need_no_further_program(t):
    text = FORTY + "expect n1 leader\n"
    first = run(t, text, "--no-trace", "-j1").expect(1, out="40 failed", not_out="deterministic")
    assert counts(t)[0] <= 2 + 5 * SLICES
    second = run(t, text, "--no-trace", "-j3").expect(1)
    assert re.sub(r"[\d.]+ s\)", "", first.out) == re.sub(r"[\d.]+ s\)", "", second.out)


@pytest.mark.parametrize("output", ["--no-trace", "--out=out"])
def test_state_that_outlives_a_reset_is_a_warning(t, output):
    sets_timer = """answer='{"do":[{"do":"timer","timer":"election"}]}'"""
    run(t, TWO, output, fault=AFTER_RESET + sets_timer).expect(
        0, out="2 passed", err="warning: the run repeats in a new process, but not after a reset"
    )


def test_no_combination_passes_by_a_reset_that_proves_faulty_later(t):
    follows = """[ "$((runs += 1))" -lt 2 ] || answer='{"leader":"n1"}'"""
    text = "cluster 1\nwith wait 1ms 2ms 3ms 4ms 5ms\nadvance $wait\nexpect n1 follows n1\n"
    run(t, text, "--no-trace", fault=follows).expect(
        1, out="0 passed, 5 failed", err="but not after a reset"
    )


def test_a_crash_that_needs_an_earlier_combination_fails(t):
    run(t, TWO, "--no-trace", fault=AFTER_RESET + "exit 7").expect(
        1, out="not deterministic", err="in spite of `reset`"
    )


@pytest.mark.slow
def test_a_library_that_ends_its_worker_fails_only_that_combination(t):
    build(t)
    sweep = t.scenario("x.scenario", "cluster 3\nwith wait 1ms 400ms 2ms\nadvance $wait\n")
    call(t, "run", "--engine", LIBRARY, sweep, fault="panic").expect(
        1, out=["x@wait=400ms", "index out of range", "2 passed, 1 failed"], not_out="deterministic"
    )


@pytest.mark.slow
def test_a_plugin_repeats_one_combination_in_32(t):
    note = 'int log = open("plays", O_WRONLY | O_CREAT | O_APPEND, 0600); write(log, "x", 1);'
    engine = plugin(
        t,
        "mine",
        "-w -include fcntl.h -include unistd.h",
        "mine.c",
        note=("    return s;", f"{note} close(log);"),
    )
    t.wavetank("run", "--engine", engine, "--no-trace", t.scenario("x.scenario", FORTY)).expect(0)
    assert len(t.read("plays")) == 42


@pytest.mark.slow
def test_a_library_whose_calls_are_logged_is_not_started_for_each_combination(t):
    build(t)
    sweep = t.scenario("x.scenario", "cluster 1\nwith wait 1ms 2ms 3ms\nadvance $wait\n")
    call(t, "run", "--engine", LIBRARY, "--engine-log=calls", sweep).expect(0)
    assert t.lines("loaded") == ["host"] * 3

"""A line that cannot mean what it says is a mistake, and a fault that never strikes fails."""

import re
from pathlib import Path

import pytest
from harness import ROOT
from threaded import PLACE, engine

TRACE = "out/json/x.trace.jsonl"
REFERENCE = Path(ROOT, "docs/reference/language.md").read_text("utf-8")
START = 'cluster 3; elect n1; request c1 "add 1" to n1 as w'

# Faults that strike once, and find nothing to strike here.
MISSES = [
    "drop n2 -> c1", "drop n2 -> n3", "settle; busy n2", "duplicate n2 -> n3", "delay n2 -> n3 1ms",
    "reorder n2 -> n3", "corrupt n2 -> n3", "disk n2 error read", "settle; disk n2 error write",
    'preempt n1 at "nowhere:1"', f'preempt n1 at "{PLACE}"; proceed n1',
]  # fmt: skip


def run(t, script, *options):
    return t.wavetank("run", *options, t.write("x.scenario", script.replace("; ", "\n") + "\n"))


@pytest.mark.parametrize("lines", MISSES)
def test_a_fault_that_never_strikes_fails_unless_tolerant(t, lines):
    has_threads = "preempt" in lines
    options = ["--engine", engine()] if has_threads else []
    script = f"{'cluster 3' if has_threads else START}; {lines}; settle"
    run(t, script, "--junit=x.xml", *options).expect(1)
    assert "<failure" in t.read("x.xml")
    t.wavetank("replay", TRACE, *options).expect(0, out="the same again")
    run(t, f"tolerant; {script}", *options).expect(0)


@pytest.mark.parametrize("option", ["--seeds=1..3", "--every-order", "--tap", "--keep-going"])
def test_every_way_to_run_gives_the_reason(t, option):
    run(t, f"{START}; drop n2 -> c1; settle", option).expect(1, out="lost no answer")
    run(t, f"{START}; drop n1 -> c1; settle", option).expect(0, not_out="lost no answer")


def test_a_branch_that_is_saved_before_its_fault_strikes_passes(t):
    run(t, f"{START}; settle").expect(0)
    keys = ":do disk n2 error read\n:save saved.scenario\n"
    t.wavetank("replay", "--step", "--at", "60", TRACE, stdin=keys).expect(0, out="saved")
    assert "disk n2 error read" in t.read("saved.scenario")
    t.wavetank("run", "saved.scenario").expect(0)


# Each command whose form has a "command" or a "query" for the application.
REQUESTS = {
    "propose": 'propose n1 "ad 1"',
    "request": 'request c1 "ad 1"',
    "read": 'read n1 "gte"',
    "load": 'load "ad 1" every 10ms',
}


def test_the_table_has_every_command_with_a_request():
    assert set(re.findall(r'(?m)^\s*(\w+) [A-Za-z ]*"(?:command|query)"', REFERENCE)) == {*REQUESTS}


@pytest.mark.parametrize("line", REQUESTS.values())
def test_what_the_application_does_not_understand_is_a_mistake(t, line):
    for start in "cluster 3; elect n1", "cluster 3; tolerant; elect n1":
        run(t, f"{start}; {line}").expect(2, err="does not understand")


@pytest.mark.parametrize(
    ("check", "code"),
    [
        ('expect w ok "ERROR"', 0),
        ('await w ok "ERROR" within 1s', 0),
        ("expect w ok", 2),
        ('expect not w ok "ERROR"', 2),
        ('never w ok "ERROR" within 1s', 2),
        ('expect v ok "ERROR"', 2),
    ],
)
def test_only_the_expectation_of_that_error_allows_it(t, check, code):
    script = 'cluster 3; elect n1; propose n1 "ad 1" as w; propose n1 "add 1" as v; settle'
    answer = re.search(r'found w ok "(.*)"', run(t, f'{script}; expect w ok "error"').out)[1]
    run(t, f"{script}; {check}".replace("ERROR", answer)).expect(code)


def test_a_count_that_cannot_fail_is_a_mistake(t):
    script = 'cluster 3; elect n2; section "Check"; expect no event role to leader'
    run(t, script).expect(2, err="this count cannot fail")


def test_the_scenario_inside_a_trace_is_not_refused(t):
    run(t, 'cluster 3; elect n1; propose n1 "add 1"; settle').expect(0)
    header, events = t.read(TRACE).split("\n", 1)
    t.write("old.trace.jsonl", header.replace("add 1", "ad 1") + "\n" + events)
    t.wavetank("replay", "old.trace.jsonl").expect(1, out="differ", not_err="does not understand")


@pytest.mark.parametrize(
    ("command", "written"),
    [(["shrink"], "found/x-shrunk.scenario"), (["run", "--every-order"], "found/x.scenario")],
)
def test_a_written_scenario_that_ends_before_the_expected_error_is_no_mistake(t, command, written):
    script = 'cluster 3; elect n1; propose n1 "ad 1" as w; settle; expect n2 last 1'
    t.write("x.scenario", f'{script}; expect w ok "error"'.replace("; ", "\n"))
    t.wavetank(*command, "x.scenario").expect(1)
    t.wavetank("run", written).expect(1, out="expected n2 last 1")


@pytest.mark.parametrize("branch", ["", ":do isolate n3\n"])
def test_a_run_that_is_saved_before_the_expected_error_is_no_mistake(t, branch):
    script = 'cluster 3; elect n1; propose n1 "mul 2" as w; settle; expect w ok "error"'
    answer = re.search(r'found w ok "(.*)"', run(t, script).out)[1]
    run(t, script.replace("error", answer)).expect(0)
    keys = f"{branch}:save saved.scenario\n"
    t.wavetank("replay", "--step", "--at", "60", TRACE, stdin=keys).expect(0, out="saved")
    assert "mul 2" in t.read("saved.scenario")
    assert answer not in t.read("saved.scenario")
    t.wavetank("run", "saved.scenario").expect(0)

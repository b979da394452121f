"""`load`, the conditions on measures, and the tools that they meet."""

import json
import re

import pytest
from callgrind import instructions, needs_valgrind
from one_line import LOAD, events_of, run

CUT = f'cluster 3; prepare "a"; elect n1; section "b"; {LOAD}; isolate n1; advance 600ms'


def events(t, *kinds):
    return [(e["at_us"], e["kind"], e["node"]) for e in events_of(t, *kinds)]


@pytest.mark.parametrize(
    ("lines", "asked"),
    [
        (f"{LOAD}; advance 30ms", "n1 n1 n1"),
        (f"{LOAD}; settle; advance 0ms", ""),
        (f"{LOAD} to n2 n3; crash n3; advance 11ms", "n2 n3 n2 n3"),
        (f"{LOAD}; advance 5ms; load off; advance 50ms", "n1"),
        (f"{LOAD}; advance 5ms; {LOAD} to n2; advance 10ms", "n1 n2"),
        (f"{LOAD}; crash n1; advance 50ms", ""),
        (f"{LOAD}; isolate n1; elect n2; never n3 leader within 10ms", "n2"),
    ],
)
def test_who_gets_the_writes(t, lines, asked):
    run(t, f"cluster 3; tolerant; elect n1; {lines}").expect(0)
    assert [node for _, _, node in events(t, "request")] == asked.split()


def test_two_waits_give_the_events_of_one(t):
    run(t, CUT).expect(0)
    whole = events(t, "request", "response", "deliver")
    run(t, CUT.replace("600ms", "200ms; advance 33ms; advance 367ms")).expect(0)
    assert events(t, "request", "response", "deliver") == whole
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0, out="the same again")


@pytest.mark.parametrize(
    "script",
    [
        "cluster load outage elections; elect outage; expect outage leader and elections follower",
        "cluster 3; define load; elect n1; end; load; expect n1 leader",
        'cluster 1; elect n1; propose n1 "add 1" as outage; expect outage ok',
        'cluster 3; elect n1; let elections = leader; request load "add 1"; '
        "expect elections term 1",
    ],
)
def test_the_new_words_are_still_names(t, script):
    run(t, script).expect(0)


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("expect outage at most 1s", "needs a 'load'"),
        (f"{LOAD}; expect outage 1s", "'at most' or 'at least'"),
        ('load "add 1" every 0ms', "longer than 0"),
        ('load "add 1"', "every"),
    ],
)
def test_mistakes(t, line, said):
    run(t, f"cluster 3; {line}").expect(2, err=said)


def test_a_load_meets_the_limit_of_events(t):
    script = 'cluster 1; option advance_limit 999; crash n1; load "add 1" every 1us; advance 1h'
    run(t, script).expect(3, out="option advance_limit raises it")


@pytest.mark.slow
def test_a_failed_bound_says_when_and_why(t):
    result = run(t, f"{CUT}; expect outage at most 50ms")
    result.expect(1, out=["(cut, line 6)", "won term 2"], not_out="..\n")
    times = re.search(r"found outage \S+, from (\S+)ms to (\S+)ms", result.out).groups()
    wanted = [events(t, kind)[0][0] for kind in ("request", "response")]
    assert [round(float(ms) * 1000) for ms in times] == wanted
    run(t, f"{CUT}; expect elections at most 0").expect(1, out=["began term 2", "line 6"])


@pytest.mark.slow
@pytest.mark.parametrize("bound", ["outage at most 50ms", "elections at most 0"])
def test_shrinking_keeps_the_bound_and_its_fault(t, bound):
    run(t, f"{CUT}; pause n1; resume n1; expect {bound}").expect(1)
    t.wavetank("shrink", "x.scenario").expect(1)
    shrunk = t.read("found/x-shrunk.scenario")
    assert "isolate" in shrunk and "pause" not in shrunk
    t.wavetank("run", "found").expect(1, out=f"expected {bound}")


@pytest.mark.slow
def test_shrinking_keeps_an_outage_above_its_bound(t):
    lines = f"cluster 3; elect n1; {LOAD}; advance 50ms; crash n2 n3; advance 5s"
    run(t, f"{lines}; expect outage at most 3s").expect(1)
    t.wavetank("shrink", "x.scenario").expect(1)
    assert re.search(r"found outage (at least )?[3-5][\d.]*s", t.wavetank("run", "found").out)


@pytest.mark.parametrize("target", ["n1", "n2"])
def test_a_report_cites_the_load_for_its_writes(t, target):
    result = run(t, f'cluster 3; elect n1; {LOAD} to {target}; advance 30ms; expect n1 state "99"')
    result.expect(1, out="line 3)", not_out="line 4)")


def test_an_outage_is_not_blamed_on_a_fault_that_ended_before_it(t):
    result = run(
        t,
        f"cluster 3; elect n1; isolate n3; heal; {LOAD}; crash n1; restart n1; "
        "advance 50ms; expect outage at most 20ms",
    )
    result.expect(1, out="no node leads: n1 crashed (line 6)", not_out="line 3")


@pytest.mark.parametrize(("between", "length"), [("", "200ms"), ("load off; ", "100ms")])
def test_an_outage_outlasts_a_change_of_the_load(t, between, length):
    script = f'cluster 3; crash all; {LOAD}; advance 100ms; {between}load "add 2" every 7ms'
    run(t, f"{script}; advance 100ms; expect outage at least 1s").expect(
        1, out=f"found outage {length},"
    )


def test_the_times_of_an_election_say_from_when_they_count(t):
    script = f"cluster 3; elect n1; {LOAD}; crash n1; advance 1s; expect outage at most 50ms"
    said = " ".join(run(t, script).expect(1).out.split())
    assert re.search(r"from 235ms to \d+ms\. n\d won term 2 at \d+ms", said)


@pytest.mark.slow
@pytest.mark.parametrize("bound", ["outage at most 100ms", "elections at most 0"])
def test_a_repair_may_shorten_a_fault_but_not_the_measurement(t, bound):
    script = f"cluster 3; preset elected n1; {LOAD}; isolate n1; advance 600ms"
    run(t, f"{script}; expect {bound}").expect(1, not_out=["  without line", "in place of"])
    run(t, f"{script}; heal; advance 1s; expect {bound}").expect(1, out="in place of line 5")


def test_prepare_is_left_out_in_every_command(t):
    script = f'cluster 2; prepare "a"; elect n1; section "b"; {LOAD}; advance 30ms'
    script += "; expect elections 0"
    run(t, script, "--every-order").expect(0)
    t.wavetank("shrink", "x.scenario").expect(2, err="passes")


@pytest.mark.slow
def test_a_branch_can_begin_at_a_write_of_the_load(t):
    run(t, CUT.replace("isolate n1; ", "")).expect(0)
    trace = "out/json/x.trace.jsonl"
    third = [e for e in map(json.loads, t.lines(trace)) if e.get("kind") == "request"][2]
    keys = ":do load off\n:do advance 100ms\n:save y.scenario\n"
    t.wavetank("replay", "--step", "--at", str(third["seq"]), trace, stdin=keys).expect(0)
    t.write("y.scenario", t.read("y.scenario") + 'expect all state "3"\n')
    t.wavetank("run", "y.scenario").expect(0)


def test_own_timers_change_nothing_on_the_core(t):
    run(t, CUT).expect(0)
    plain = events(t, "deliver", "timer")
    run(t, CUT, "--option", "modes=own_timers").expect(0, out="1 passed")
    assert events(t, "deliver", "timer") == plain


@pytest.mark.parametrize(("verb", "code"), [("never", 1), ("await", 0)])
def test_a_wait_sees_an_outage_that_grows_without_events(t, verb, code):
    script = 'cluster 3; crash all; load "add 1" every 1s'
    run(t, f"{script}; {verb} outage at least 100ms within 500ms").expect(code)


@pytest.mark.parametrize("bound", ["outage at most 1ms", "elections 0"])
def test_a_bound_before_anything_is_measured_is_a_mistake(t, bound):
    script = f'cluster 3; prepare "a"; {LOAD}; advance 1s; expect {bound}'
    run(t, script).expect(2, err="nothing is measured in a 'prepare' section")


def test_the_only_run_that_passed_is_not_the_worst(t):
    script = f'cluster 3; prepare "a"; await leader within 180ms; section "b"; {LOAD}; advance 99ms'
    shown = run(t, script, "--measure", "--seeds=1..6").expect(1, not_out="replay the worst")
    assert re.search(r"(?m)^outage .* -  5 failed$", shown.out), shown.out


@pytest.mark.slow
@pytest.mark.long
@needs_valgrind
def test_waiting_for_equal_logs_takes_linear_time(t):
    counts = []
    for span in "3s", "30s":
        script = f"cluster 3\nelect n1\n{LOAD}\nisolate n3\nadvance 20ms\n"
        t.write("x.scenario", f"{script}never logs equal within {span}\n")
        counts.append(instructions(t, "run", "--no-trace", "x.scenario"))
    assert counts[1] <= 12 * counts[0]

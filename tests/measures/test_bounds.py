"""Every interval of a load is accounted for, and a bound fails if it has seen too little."""

import re
from pathlib import Path

import pytest
from harness import ROOT
from one_line import LOAD, rows, run, values

SERVING = f"cluster 3; preset elected n1; {LOAD}; advance 100ms"
UNENDED = "but an outage has not ended"
UNMEASURED = "nothing was measured"


@pytest.mark.parametrize(
    ("lines", "bound"),
    [
        ("crash n1; elect n2; advance 100ms", "at least 100ms"),
        ("crash n1; elect n2", "at least 100ms"),
        ("elect n2; advance 100ms", "at least 100ms"),
        ("crash n1; restart n1; elect n1; advance 100ms", "at least 100ms"),
        ("isolate n1; advance 60ms; heartbeat n1; heal; advance 100ms", "at least 90ms"),
        ("heartbeat n1; heartbeat n1; settle; advance 100ms", "at most 20ms"),
        ("crash n3; advance 1ms; heartbeat n1; heartbeat n1; advance 100ms", "at most 20ms"),
    ],
)
@pytest.mark.parametrize("load", ["load", "load alice"])
def test_skipped_time_counts_unless_the_same_leader_serves_around_it(t, load, lines, bound):
    script = f"{SERVING.replace('load', load)}; {lines}; expect outage {bound}"
    unserved = "at least 3" if "least" in bound else "at most 2"
    run(t, f"{script} and unserved_writes {unserved}").expect(0, not_out="but")


@pytest.mark.parametrize(
    "lines",
    [
        "crash n1; advance 1s; crash leader; advance 50ms",
        "crash n2 n3; advance 20ms",
        "crash all; advance 50ms; load off; restart all; advance 1s",
        'isolate n1; advance 50ms; prepare "p"; heal; advance 100ms; section "s"; advance 100ms',
        "crash n1; elect n2",
        'isolate n3; load bob "add 1" every 10ms to n1 at n3; advance 1ms',
        'load off; advance 50ms; load bob "add 1" every 50ms; disk all slow 300ms; advance 600ms; '
        "pause all; advance 150ms",
    ],
)
def test_an_outage_without_an_end_is_incomplete(t, lines):
    run(t, f"{SERVING}; {lines}; expect outage at most 1s", "--measure").expect(1, out=UNENDED)
    assert rows(t, "outage")[0]["complete"] == "no"


@pytest.mark.parametrize(
    ("line", "fails"),
    [
        ("expect unserved_writes at most 90%", True),
        ("expect not outage at least 1s", True),
        ("never outage at least 1s within 10ms", True),
        ("expect outage at least 10ms", False),
        ("expect outage at most 1ms or n1 crashed", False),
    ],
)
def test_only_a_bound_that_more_time_could_refute_fails(t, line, fails):
    result = run(t, f"{SERVING}; crash all; advance 50ms; {line}").expect(int(fails))
    assert (UNENDED in result.out) == fails


@pytest.mark.parametrize(
    ("script", "reason"),
    [
        (f"{LOAD}; crash all; settle", UNMEASURED),
        (f'prepare "p"; {LOAD}; advance 20ms; load off; section "s"; advance 1s', UNMEASURED),
        (f"{LOAD}; crash all; advance 20ms", UNENDED),
    ],
)
def test_every_command_gives_the_reason(t, script, reason):
    script = f"cluster 1; {script}; expect outage at most 1s"
    for option in "--seeds=1..3", "--every-order", "--tap", "--no-trace", "--junit=x.xml":
        run(t, script, option).expect(1, out=reason)
    assert reason in t.read("x.xml")


MEASURES = re.findall(r'X\(\w+, "(\w+)", (true|false)\)', Path(ROOT, "sim/measures.h").read_text())
ALWAYS_COMPLETE = {"await", "elections", "messages"}  # no bound, or counts of what has happened


@pytest.mark.parametrize(
    ("measure", "is_duration"), [row for row in MEASURES if row[0] not in ALWAYS_COMPLETE]
)
def test_every_upper_bound_needs_a_measurement_to_the_end(t, measure, is_duration):
    limit = "1h" if is_duration == "true" else "100000"
    start = (
        f'{SERVING}; load bob read "get" every 50ms timeout 50ms; crash n3; advance 100ms; '
        "restart n3"
    )
    open_end = f"{start}; crash n2; pause n1; restart n2; pause n2; isolate n3; advance 1s"
    for line in (
        f"expect {measure} at most {limit}",
        f"expect not {measure} at least {limit}",
        f"never {measure} at least {limit} within 1ms",
    ):
        run(t, f"{start}; advance 201ms; {line}", "--no-trace").expect(0, not_out="but")
        run(t, f"{open_end}; {line}", "--no-trace").expect(1, out=measure)


def test_a_waiting_write_counts_with_its_age(t):
    script = f"{SERVING}; isolate n1; advance 2s; expect outage at most 1s"
    run(t, f"{script} and slowest_write at least 1990ms", "--measure").expect(0)
    assert rows(t, "slowest_write")[0]["complete"] == "no"
    for limit in "100ms", "1h":
        run(t, f"{script}; expect slowest_write at most {limit}").expect(
            1, out=["that write still waits", "A write to n1 has had no answer"]
        )
    run(t, f"{script}; heal; await slowest_write at most 100ms within 1s").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("load", [LOAD, f"{LOAD} to all", 'load bob "add 1" every 10ms at n2'])
@pytest.mark.parametrize("fault", ["", "crash n3; "])
def test_writes_that_are_simply_under_way_fail_nothing(t, load, fault):
    script = f"cluster 3; option latency 20ms..40ms; preset elected n1; {load}; {fault}advance 1s"
    result = run(
        t,
        f"{script}; expect outage at most 1s and slowest_write at most 1s",
        "--measure",
        "--seeds=1..100",
    )
    result.expect(0, not_out=["but", "unknown", ">"])


def test_an_interval_that_one_node_has_served_is_served(t):
    script = 'cluster 3; elect n1; load "add 1" every 50ms to all; advance 500ms'
    run(t, f"{script}; expect unserved_writes 0").expect(0)


def test_a_share_is_compared_exactly(t):
    script = f"cluster 1; preset elected n1; {LOAD}; advance 10ms; crash n1; advance 10ms"
    script += "; restart n1; campaign n1; settle; advance 10ms"
    holds = ["1", "at most 33.34%", "at least 33.33%", "at most 1/2"]
    fails = ["at most 0", "at most 33.33%", "at least 33.34%", "33%"]
    lines = [f"expect {'not ' * (x in fails)}unserved_writes {x}" for x in holds + fails]
    run(t, "; ".join([script, *lines])).expect(0)
    run(t, f"{script}; expect unserved_writes at most 1%").expect(1, out="1 of 3 (33.33%)")


def test_the_slowest_write_shows_what_the_median_hides(t):
    script = f"{SERVING}; disk all slow 100ms; advance 10ms; disk all ok; advance 300ms"
    run(t, script, "--measure").expect(0, out="median of one run")
    assert values(t, "write_latency")[0] < 15 < 100 < values(t, "slowest_write")[0]


@pytest.mark.parametrize("app", ["counter", "kv", "bank", "queue", "lock"])
@pytest.mark.parametrize("measure", ["unserved_writes", "unserved_reads"])
def test_the_hint_for_a_missing_load_suits_the_application(t, app, measure):
    hint = run(t, f"cluster 1; app {app}; expect {measure} 0").expect(2).err
    load = hint.split("before the fault: ")[1].splitlines()[0]
    run(t, f"cluster 1; app {app}; {load}; expect {measure} 0").expect(1, out=UNMEASURED)


FAR = 'prepare "p"; link all <-> all latency 30ms; elect n1; section "s"; isolate n3'


def test_a_heal_that_ends_prepared_latencies_gets_a_warning(t):
    warning = ["latencies that were prepared from line 3", "cut off: heal n3"]
    run(t, f"cluster 3; {FAR}; advance 1ms; heal", "--seeds=1..2").expect(0, err=warning)
    healed = f"{FAR}; heal n3; {LOAD}; advance 200ms; expect outage at least 60ms"
    run(t, f"cluster 3; {healed}").expect(0, not_err="warning")


def test_a_load_that_is_replaced_before_its_first_request_fails(t):
    run(t, f"cluster 3; elect n1; {LOAD}; settle; {LOAD}; advance 20ms").expect(
        1, out=["line 3: this load made no request", "need a name each"]
    )


@pytest.mark.slow
def test_a_search_can_start_from_a_scenario_with_a_bound(t):
    script = f'cluster 3; prepare "p"; elect n1; section "s"; {LOAD}; advance 1ms; crash n1'
    run(t, f"{script}; await elections at least 1 within 2s").expect(0)
    t.wavetank("fuzz", "--seeds=1..2", "x.scenario").expect(0, out="2 judged")


def test_a_bound_on_latency_is_judged_in_every_order(t):
    script = f"{SERVING}; load off; heartbeat n1; settle; expect write_latency at most"
    run(t, f"{script} 50ms", "--every-order").expect(0, out="holds in every order")
    run(t, f"{script} 1ms", "--every-order").expect(1, out="write_latency")

"""`shrink` turns a failure by luck into steps that need no seed."""

import json
import re

import pytest
from harness import needs_bugs

RESULT = "found/x-shrunk.scenario"
TWO_LEADERS = "cluster 3; link all <-> all loss 60%; never n1 leader and n2 leader within 3s"
EARLY_REPLY = (
    "cluster 3; seed 30; bug reply_before_durable; option latency 1ms..40ms; elect n1; "
    'load "add 1" every 100ms; advance 400ms; advance 1s'
)
FOURTH_TERM = (
    "cluster 3; option disk_latency 1ms..30ms; elect n1; link all <-> all loss 35%; "
    'load "add 1" every 100ms; advance 180ms; crash n1; advance 700ms; restart n1; advance 3ms; '
    "crash n1; advance 200ms; restart n1; never n3 leader term at least 4 within 2s"
)


def shrink(t, script, *options):
    return t.wavetank("shrink", *options, t.write("x.scenario", script.replace("; ", "\n") + "\n"))


def commands(t):
    lines = (line.split("#")[0].strip() for line in t.lines(RESULT))
    return [x for x in lines if x and not re.match("scenario|section|prepare|cluster|tolerant", x)]


def check_needs_no_seed(t, result):
    result.expect(1, out=["it also fails with 20 of 20 other seeds", "not the original run's"])
    t.wavetank("run", "--seeds", "101..120", RESULT).expect(1, out="20 of 20")
    assert not [x for x in commands(t) if re.match("seed|advance|load|link", x)]


@pytest.mark.slow
def test_a_never_that_came_to_hold_gets_its_steps(t):
    check_needs_no_seed(t, shrink(t, TWO_LEADERS, "--seed", "11"))
    wait = "never n1 leader and n2 leader within 3s"
    assert commands(t) == ["elect n1", "isolate n1", "elect n2", wait]


@pytest.mark.slow
def test_crashes_and_loads_go_too(t):
    check_needs_no_seed(t, shrink(t, FOURTH_TERM))
    assert len(commands(t)) <= 5


@pytest.mark.slow
def test_a_race_with_the_disk_becomes_a_held_disk_and_keeps_its_cause(t):
    needs_bugs(t)
    check_needs_no_seed(t, shrink(t, EARLY_REPLY))
    assert commands(t) == ["bug reply_before_durable", "hold disk all", "elect n1"]
    assert "--known: Committed stays: committed; too few disks hold it\n" in t.read(RESULT)


@pytest.mark.slow
def test_a_failed_wait_keeps_its_seed_and_says_how_many_others_fail(t):
    result = shrink(t, "cluster 3; await n2 leader within 1s", "--json", "--seed", "2")
    counts = json.loads(result.expect(1).out.splitlines()[0])["other_seeds"]
    assert counts["tried"] == 20 and 0 < counts["failing"] < 20
    assert "await n2 leader within 1s" in commands(t)


def test_the_seed_replaces_the_files_own(t):
    shrink(t, "seed 11; " + TWO_LEADERS, "--seed", "1").expect(2, err="passes")
    shrink(t, TWO_LEADERS, "--seed", "x").expect(2, err="--seed")

"""A reason names the site that was waited for, and its distance, and never calls that a fault."""


import checker
import pytest
import random_failures
from build_folder import PROGRAM, built
from false_claims import kinds_that_fail
from harness import check_none
from random_sites import at_sites

SITES = """cluster e1 e2 w1 w2 t1
site east e1 e2
site west w1 w2
site tie t1
option east <-> west latency 30ms..36ms
option tie <-> others latency 50ms
elect east
"""


@pytest.mark.parametrize(
    ("lines", "words", "wrong"),
    [
        (
            'load "add 1" every 200ms; advance 1s; expect write_latency at most 20ms',
            "waits for west, 30ms..36ms away (line 5)",
            "waits for tie, 30ms..36ms away (line 5)",
        ),
        (
            'load shop "add 1" every 300ms at tie; advance 1s; expect outage of shop at most 20ms',
            "shop, at tie, waits for east, 50ms away (line 6)",
            "shop, at tie, waits for east, 40ms away (line 6)",
        ),
        (
            'propose e1 "add 1" as w; await w ok within 45ms',
            "(from west to east takes 30ms..36ms, line 5)",
            "(from west to east takes 30ms..36ms, line 6)",
        ),
    ],
)
def test_a_distance_is_named_and_checked(t, lines, words, wrong):
    t.wavetank("run", t.write("x.scenario", SITES + lines.replace("; ", "\n"))).expect(1, out=words)
    trace = t.path("out/json/x.trace.jsonl")
    assert not kinds_that_fail(trace, words, words)
    assert kinds_that_fail(trace, words, wrong) & {"waits for a site", "distance of a link"}


def test_a_site_that_no_quorum_has_needed_is_not_waited_for(t):
    lines = """link east <-> west latency 40ms
load "add 1" every 200ms
advance 1s
expect slowest_write at most 50ms
"""
    failed = t.wavetank("run", t.write("x.scenario", SITES + lines))
    failed.expect(1, out="exchanges messages with tie, 50ms away", not_out="waits for tie")
    assert not kinds_that_fail(t.path("out/json/x.trace.jsonl"), "tie", "tie")


@pytest.mark.slow
@pytest.mark.long
def test_the_claims_of_random_failures_at_sites_hold(t):
    texts = {seed: at_sites(seed) for seed in range(1, 151)}
    traces = random_failures.failures_of(PROGRAM, texts, "native", t.folder)
    assert len(traces) > 50
    check_none(checker.problems(built("tests/print_claims"), traces))

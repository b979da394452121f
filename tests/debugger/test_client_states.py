"""What the debugger says about the latest request of a load."""

import re

import pytest
from hosted_library import built_engine

QUIET = "cluster 3\noption election_timeout 5s..6s\nelect n1\n"
STATES = {
    "timeout": (
        'isolate n1\nload ann "add 1" every 1s timeout 100ms\nadvance 200ms',
        "ann gave up at T: no answer from n1",
    ),
    "node down": (
        'crash n1\nload ann "add 1" every 1s\nadvance 200ms',
        "ann gave up at T: n1 is down",
    ),
    "first request on its way": (
        'link n2 -> n1 latency 300ms\nload ann "add 1" every 1s to n1 at n2\nadvance 100ms',
        "ann waits since T",
    ),
    "later request on its way": (
        'link n2 -> n1 latency 300ms\nload ann "add 1" every 1s at n2\nadvance 1100ms',
        "ann waits since T",
    ),
    "no leader": (
        'crash n1\nload "add 1" every 1s\nadvance 200ms\nrestart n1',
        "load found no leader at T",
    ),
}


@pytest.mark.parametrize("case", STATES)
def test_a_load_without_an_answer_says_why(t, case):
    lines, expected = STATES[case]
    path = t.scenario("a.scenario", f"{QUIET}{lines}\n")
    script = f">\n:print {expected.split()[0]}\n"
    out = t.wavetank("replay", "--step", path, stdin=script).expect(0).out
    assert expected in re.sub(r"[\d.]+s\b", "T", out).splitlines(), out


def test_a_load_gives_up_if_its_leader_steps_down_with_the_outcome_unknown(t):
    text = 'cluster 3\nelect n1\nconverge\nisolate n1\nload ann "add 1" every 5s timeout 4s\n'
    path = t.scenario("a.scenario", f"{text}advance 1s\n")
    engine = built_engine("hashicorp", "hashicorp.so")
    result = t.wavetank("replay", "--step", "--engine", engine, path, stdin=">\n:print ann\n")
    result.expect(0)
    assert re.search(r"(?m)^ann gave up at \S+: n1 does not know the outcome$", result.out)

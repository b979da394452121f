"""One picture writes times in one way, also in the sentences that it takes from the report."""

import re

import pytest
from load_pictures import TRACE

OUTAGE = (
    'cluster 3\noption election_timeout 1s..2s\npreset elected n1\nload web "add 1" every 100ms\n'
    "advance 10s\ncrash n1\nadvance 5s\nexpect outage of web at most 500ms\n"
)
FAILURES = {
    "outage": OUTAGE,
    "elections": "cluster 3\nelect n1\nisolate n3\nadvance 3s\nheal\nadvance 1s\n"
    "expect elections at most 1\n",
}
AS_IN_A_SCENARIO = r"\d(?:us|ms|s|min)\b"


def failure_bands(t, text):
    t.wavetank("run", "--plantuml", t.write("a.scenario", text), env={"PATH": t.folder}).expect(1)
    return t.read("out/plantuml/a_1.puml").split("Actually:")[1].replace("\\n", " ")


@pytest.mark.parametrize("name", FAILURES)
def test_a_diagram_explains_its_failure_in_milliseconds(t, name):
    bands = failure_bands(t, FAILURES[name])
    assert re.search(r"\d ms", bands)
    assert not re.search(AS_IN_A_SCENARIO, re.sub(r"\(option \w+: \S+", "", bands)), bands
    summary = t.wavetank("render", "--summary", "--text", TRACE).out
    assert re.search(AS_IN_A_SCENARIO, summary)
    assert not re.search(r"\d ms", summary), summary


def test_a_point_in_time_is_that_of_its_row_and_not_the_rounded_one_of_the_report(t):
    bands = failure_bands(t, OUTAGE)
    won_us = int(re.findall(r'"at_us":(\d+).*"role":"leader"', t.read(TRACE))[-1])
    assert re.search(rf"won term \d at {won_us // 1000} ms", bands), bands
    assert re.search(r"for \d+ ms +no node leads", bands), bands


def test_a_value_that_looks_like_a_time_stays_as_it_is(t):
    start = "cluster 3\napp kv\nelect n1\n"
    text = 'propose n1 "put ttl 5s"\nsettle\npropose n1 "get ttl" as r\nsettle\nexpect r ok "6s"\n'
    bands = failure_bands(t, start + text)
    assert "5s" in bands
    assert "000 ms" not in bands


def test_an_election_in_a_loop_of_plantuml_has_its_time(t):
    failure_bands(t, FAILURES["elections"])
    loops = re.findall(r"(?s)loop [^\n]*RequestVote.*?\n *end\n", t.read("out/plantuml/a_1.puml"))
    assert re.search(r"candidate T\d.*at \d+ ms", loops[0])

"""A diagram shows how long messages take, and an outage only where a request has waited."""

import re

import pytest
from ordered_diagrams import LED, as_text, read

SLOW = "cluster 3; option election_timeout 1s..2s; preset elected n1; link n1 <-> others latency "


@pytest.mark.parametrize("ms", [25, 45, 120])
def test_the_sample_round_of_a_loop_shows_its_flights(t, ms):
    for words in as_text(t, f"{SLOW}{ms}ms; advance 1010ms"):
        flights = rf"heartbeats[^|]*\| heartbeat T1, took {ms} ms .*ok match 1, took {ms} ms"
        assert re.search(flights, words), words


def test_a_step_that_only_sends_does_not_divide_a_gap(t):
    """The heartbeat leaves 15 ms after the request, and is drawn only where it arrives."""
    script = f'{SLOW}30ms; advance 35ms; propose n1 "add 1" as w; advance 62ms; expect w ok'
    for words in as_text(t, script):
        assert re.search(r"appends 2@1 \| … 30 ms … \| AppendEntries", words), words


def test_hidden_times_hide_the_flights_too(t):
    script = f'{SLOW}30ms; figure "x"; hide time; propose n1 "add 1"; advance 70ms'
    for words in as_text(t, script):
        assert "commits 2" in words and "took" not in words, words


def test_a_section_that_ends_does_not_end_the_wait_of_a_request(t):
    script = LED + 'load web "add 1" every 20ms timeout 200ms; advance 303ms; section "x"; '
    script += "pause n2 n3; advance 130ms"
    for name, words in read(t, script).items():
        assert "the section ends" in words and "wait ends" not in words, name


@pytest.mark.parametrize("load", ["load", "load web"])
@pytest.mark.parametrize("fault", ["cut n2 n3 -> n1", "hold n2 n3 -> n1"])
def test_the_first_write_of_an_outage_has_its_own_messages(t, load, fault):
    script = f'{LED}{load} "add 1" every 20ms; advance 200ms; {fault}; advance 400ms'
    for words in as_text(t, script):
        entry = re.search(r"→ n1.*?appends (\d+@1)", words.replace("->", "→"))[1]
        assert re.search(rf"AppendEntries T1 \+{entry}.*ok[^|]*(lost|held)", words), words


SPLIT = (
    "cluster 4; bug half_is_quorum; option election_timeout 1s..2s; partition n1 n2 | n3 n4; "
    'timeout n1; timeout n3; settle; expect violation "Election Safety"; '
)


@pytest.mark.usefixtures("planted_bugs")
@pytest.mark.parametrize(
    ("script", "has_outage"),
    [
        (SPLIT + 'load "add 1" every 50ms; advance 130ms', False),
        (SPLIT + 'link n1 <-> n2 latency 40ms; load "add 1" every 1s; advance 130ms', False),
        (SPLIT + 'pause n2; load "add 1" every 1s to n1; advance 99ms; resume n2; settle', True),
        (LED + 'crash n2; pause n3; load "add 1" every 1s; advance 99ms; resume n3; settle', True),
    ],
)
def test_a_request_has_not_waited_for_a_fault_that_outlasts_it(t, script, has_outage):
    path = t.write("x.scenario", script.replace("; ", "\n") + "\n")
    out = t.wavetank("run", "--text", path).expect(0).out
    assert bool(re.search("outage[:,] ", out)) == has_outage, out

"""`/` finds whatever the diagram shows."""

import re

import pytest
from screens import frames, last_frame

SCENARIO = """
cluster 3
elect n1
isolate n3
propose n1 "add 1"
settle
heal
timeout n3
settle
"""
SIZE = 80, 30


def places(t, keys):
    """The event and the message after each line of a piped session."""
    out = t.wavetank("replay", "--step", t.scenario("x.scenario", SCENARIO), stdin=keys).out
    return [int(seq) for seq in re.findall(r"(?m)^event (\d+) of", out)][1:], out


def current_row(frame):
    """Its words can go on in further lines, which have no number."""
    return " ".join(re.search(r"(?m)^>.E\d+.*(?:\n {12}.*)*", frame)[0].split())


@pytest.mark.parametrize("text", ["denied", "lost: cut", "client asks", "healed", "CANDIDATE t2"])
def test_the_words_of_a_row_lead_to_that_row(t, text):
    frame = last_frame(t, SIZE, f"</{text}\r", t.scenario("x.scenario", SCENARIO))
    assert text.lower() in current_row(frame).lower(), frame


def test_a_piped_session_finds_the_same_event(t):
    (seq,), _ = places(t, "/denied\n")
    assert f"event {seq} of" in last_frame(t, SIZE, "</denied\r", "x.scenario")


def test_a_repeated_search_stops_once_in_each_row_and_then_begins_again(t):
    """Both the event `role` and the row of an election say "leader"."""
    (first, second, third), out = places(t, "/denied\n/\n/\n")
    assert first < second and third == first and "searched on from the start" in out
    assert len(set(places(t, "/-> leader\n/\n")[0])) == 1
    assert places(t, "/leader\n/\n")[0][0] == places(t, "/-> leader\n")[0][0]


def test_a_text_that_is_in_no_row_and_no_event_is_nowhere(t):
    assert "'snapshot' is nowhere" in places(t, "/snapshot\n")[1]


def test_the_count_of_a_band_leads_to_that_band(t):
    x = t.scenario("x.scenario", "cluster 3\nelect n1\nadvance 2s\ncrash n2\nadvance 2s\n")
    seq, count = re.search(r"E(\d+) .*~~~ (\d+ messages)", last_frame(t, SIZE, ">", x)).groups()
    assert f"event {seq} of" in "\n".join(frames(t, SIZE, f">/{count}\r", x)[-1])

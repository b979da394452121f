"""Events, messages, writes and requests have signs of their own, in every text for people."""
import json
import re
from pathlib import Path

import pytest

FAILS = """cluster 3
elect n1
hold disk n2
hold n1 -> n3
propose n1 "add 1"
settle
expect n1 commit 2
"""
TRACE = "out/json/a.trace.jsonl"


def run(t, *options):
    t.scenario("a.scenario", FAILS)
    return t.wavetank("run", *options, "a.scenario").expect(1).out


def test_only_messages_have_a_number_sign(t):
    report = run(t, "--verbose", "--csv")
    events = [json.loads(line) for line in t.lines(TRACE)[1:-1]]
    session = "".join(f"g {seq}\n:why\n" for seq in range(1, len(events) + 1))
    debugger = t.wavetank("replay", "--step", TRACE, stdin=session).expect(0).out
    table = t.read("out/csv/a.csv")
    message = r"(send|deliver|hold|release) #\d+|#\d+ +n\d -> n\d"
    for text in (report, debugger, table):
        assert not re.findall(r".*#\d.*", re.sub(message, "", text))
    for text in (debugger, table):
        assert "request R1 to n1" in text and "disk submitted W3" in text
    assert re.search(r"^  caused by E\d+ ", debugger, re.M)


def test_a_report_for_a_tracker_says_where_the_signs_are_explained(t):
    run(t, "--report")
    assert "`wavetank help notation`" in t.read("out/report/a.md").partition("## Evidence")[2]


@pytest.mark.slow
def test_an_event_can_be_typed_as_it_is_printed(t):
    run(t)
    outputs = set()
    for sign in ("", "E", "e"):
        moment = t.wavetank("replay", "--at", f"{sign}12", TRACE).expect(0, out="\n  E12 ")
        step = t.wavetank("replay", "--step", TRACE, stdin=f"g {sign}12\n")
        step.expect(0, out="event 12 ")
        t.wavetank("render", "--events", f"{sign}3..{sign}12", "--out", f"p{sign}", TRACE).expect(0)
        pictures = [path.read_text("utf-8") for path in Path(t.path(f"p{sign}")).rglob("*.svg")]
        assert pictures
        outputs.add((moment.out, step.out, *pictures))
    assert len(outputs) == 1
    for wrong in ("E", "EE12", "W12", "E-1"):
        t.wavetank("replay", "--at", wrong, TRACE).expect(2, err=f"not '{wrong}'")


def test_the_help_has_a_legend(t):
    shown = t.wavetank("help", "notation").expect(0).out
    rows = re.findall(r"^  (.+?)  +(.+)$", shown, re.M)
    assert {"E66", "#7", "W3", "R1", "3@2", ">"} <= dict(rows).keys()


@pytest.mark.parametrize("number, ending", [
    (11, "R11 … "), (12, "R11 R12 … "), (14, "R11 … R14 … "), (16, "R11 … R16 ")])
def test_an_ellipsis_stands_wherever_effects_of_a_step_are_left_out(t, number, ending):
    writes = "".join(f'propose n1 "add 1" as w{i}\n' for i in range(1, 17))
    t.scenario("a.scenario", f"cluster 3\nelect n1\n{writes}drop all\nheartbeat n1\nsettle\n"
                             f"expect w{number} failed\n")
    report = t.wavetank("run", "--verbose", "a.scenario").expect(1).out
    effects = re.search(r"(?s)commit 2\.\.17 \(supported[^\n]*(.*?)\n\n", report)[1]
    assert "".join(x + " " for x in re.findall(r"R\d+|…", effects)).endswith(ending)

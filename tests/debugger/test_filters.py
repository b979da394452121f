"""The debugger takes the filters of messages of scenarios, and suggests only what works."""

import json
import re

import pytest
from screens import last_frame

TRACE = "out/json/x.trace.jsonl"
SCRIPT = 'cluster 3\nelect n1\npropose n1 "add 1"\nadvance 200ms\ncut n1 -> n3\nadvance 120ms\n'


@pytest.fixture
def events(t):
    t.wavetank("run", t.write("x.scenario", SCRIPT)).expect(0)
    return [json.loads(line) for line in t.lines(TRACE)[1:-1]]


def answer(t, commands, code=0):
    return t.wavetank("replay", "--step", TRACE, stdin=commands).expect(code).out


@pytest.mark.parametrize(("position", "kind", "links", "values"), [
    ("deliver n1 -> n3", "deliver", ["n1 n3"], {}),
    ("deliver leader -> others", "deliver", ["n1 n2", "n1 n3"], {"type": "AppendEntries"}),
    ("deliver n2 <-> n1", "deliver", ["n1 n2", "n2 n1"], {}),
    ("n1 <-> n3 AppendEntriesReply", "send", ["n3 n1"], {"type": "AppendEntriesReply"}),
    ("drop all n1 -> n2 n3", "drop", ["n1 n3"], {}),
    ("deliver RequestVote term 1", "deliver", ["n1 n2", "n1 n3"], {"type": "RequestVote"}),
])  # fmt: skip
def test_a_position_is_a_kind_of_event_and_a_filter(t, events, position, kind, links, values):
    wanted = [
        e["seq"]
        for e in events[:-1]
        if e["kind"] == kind and f"{e['from']} {e['to']}" in links and values.items() <= e.items()
    ]
    for commands, seq in (f">\n:back {position}\n", -1), (f":break {position}\n:continue\n", 0):
        assert int(re.findall(r"(?m)^event (\d+) of", answer(t, commands))[-1]) == wanted[seq]


@pytest.mark.usefixtures("events")
def test_hidden_messages_leave_the_diagram(t):
    def rows(keys):
        return re.findall(r"(?m)^.*E\d+ .*heartbeat.*", last_frame(t, (120, 50), keys, TRACE))

    kept = [row for row in rows(":hide heartbeats\r>p") if not re.search(r">.?E\d", row)]
    assert len(rows(">p")) > len(kept) and all("commits" in row for row in kept)
    assert rows(":hide heartbeats\r:hide\r>p") == rows(">p")


@pytest.mark.usefixtures("events")
def test_a_field_without_a_node_is_that_of_any_node(t):
    assert "watch 1: n1 term 0 -> 1" in answer(t, ":watch term\n:continue\n")


@pytest.mark.usefixtures("events")
def test_a_command_of_scenarios_is_suggested_only_if_it_parses(t):
    out = t.wavetank("replay", "--step", TRACE, stdin=":crash n9\n:cluster 5\n:crash n2\n")
    assert re.findall(r"':do (.*)'", out.out + out.err) == ["crash n2"]


def test_a_value_of_an_imported_log_is_not_refused(t):
    rules = "format stop\nraft-line raft\ndefine ME raft (?<server>\\w+) term (?<term>\\d+):\n"
    t.write(
        "x.format", rules + "match {ME} leads\n    leader\nmatch {ME} stops: (?<why>.*)\n    stop\n"
    )
    start = "2025-05-06T10:00:0{}.000Z raft a term 1: ".format
    t.write("x.log", f"{start(0)}leads\n{start(5)}stops: killed\n")
    t.wavetank("import", "--format", "x.format", "-o", TRACE, "x.log").expect(0)
    assert "breakpoint 1: event" in answer(t, ':break event crash how "killed"\n:continue\n')

"""`with` varies any value, and a scenario's own settings override those of an included file."""

import json

import pytest

INCLUDED = ("define production\n  cluster 3\n  option heartbeat 20ms\n"
            "  option n1 pre_vote on\nend\n")


def test_a_variable_is_replaced_in_words_texts_and_definitions(t):
    t.write("x.scenario", 'cluster 3\nwith n 2 5\ndefine write\n  propose n1 "add $n"\nend\n'
            'elect n1\nrepeat $n\n  write\nend\nsettle\nexpect n1 state "4"\n')
    t.wavetank("run", "x.scenario").expect(
        1, ["x@n=5 ", 'state "25"', "1 passed, 1 failed"], not_out="x@n=2")
    t.wavetank("run", "--verbose", "x.scenario").expect(1, "passed       x@n=2")
    t.wavetank("replay", "out/json/x@n=2.trace.jsonl").expect(0)


def test_any_text_can_be_a_value(t):
    t.write("x.scenario", 'cluster 1\nwith text "a@b, c/d" "é=1"\nnote $text\n')
    t.wavetank("run", "x.scenario").expect(0, "2 passed")
    assert '"a@b, c/d"' in t.read("out/json/x@text=a_40b_2c+cind.trace.jsonl")


@pytest.mark.parametrize(("lines", "hint"), [
    ("with prevote on off", "did you mean 'pre_vote'?"),
    ("with length 1s 2s", "no line uses $length"),
    ("with d 1s 2s\nfor d in 3s\n  advance $d\nend", "'$d' of this line is never used"),
    ("with d 1s\nwith d 2s\nadvance $d", "varied twice"),
    ("with d\nadvance $d", "a value is missing"),
    ("with d 1s n1\nadvance $d", "must be a duration"),
    ("with d in [1s, 2s]\nadvance $d", "write: with d 1s 2s"),
    ("with d from 1s to 9s\nadvance $d", "list each value"),
    ("with pre_vote true false", "write: with pre_vote on off"),
    ("with latency 1ms 2ms\nadvance $latency", "give the variable another name"),
])
def test_a_mistake_is_reported_once(t, lines, hint):
    t.write("x.scenario", f"cluster 3\n{lines}\n")
    assert t.wavetank("run", "x.scenario").expect(2, err=hint).err.count("error:") == 1


def test_failures_beyond_ten_are_counted(t):
    t.write("x.scenario", f"cluster 3\nwith n {' '.join(map(str, range(14)))}\nexpect n1 term $n\n")
    out = t.wavetank("run", "x.scenario").expect(1, ["3 more failures", "1 passed, 13 failed"]).out
    assert out.count("failed       ") == 10


@pytest.mark.parametrize(("lines", "name", "nodes", "heartbeat"), [
    ("production\noption heartbeat 30ms", "x", 3, "30ms"),
    ("option heartbeat 30ms\nproduction\noption n1 pre_vote off", "x", 3, "30ms"),
    ("production\nwith heartbeat 30ms 40ms", "x@heartbeat=40ms", 3, "40ms"),
    ("with cluster 4 5\nproduction", "x@cluster=5", 5, "20ms"),
    ("define unused\n  option heartbeat 30ms\nend\nproduction", "x", 3, "20ms"),
])
def test_an_own_setting_overrides_an_included_one(t, lines, name, nodes, heartbeat):
    t.write("prod.inc", INCLUDED)
    t.write("x.scenario", f'include "prod.inc"\n{lines}\n')
    t.wavetank("run", "x.scenario").expect(0)
    header = json.loads(t.lines(f"out/json/{name}.trace.jsonl")[0])
    assert (len(header["nodes"]), header["options"]["heartbeat"]) == (nodes, heartbeat)

"""`with` varies any value, and a scenario's own settings override those of an included file."""

import base64
import json
import re
import zlib

import pytest
from callgrind import instructions, needs_valgrind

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


@pytest.mark.slow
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
    # A page and a link to the playground have both files as one text.
    t.wavetank("docs", "x.scenario", "--playground=play.html").expect(0)
    link = re.search(r"#s=([\w\\-]+)>", t.read(f"out/rst/{name}.rst"))[1].replace("\\", "")
    t.write("alone/x.scenario", zlib.decompress(base64.urlsafe_b64decode(link + "==="), -15))
    t.wavetank("run", "x.scenario", cwd=t.path("alone")).expect(0)
    alone = json.loads(t.lines(f"alone/out/json/{name}.trace.jsonl")[0])
    assert (alone["nodes"], alone["options"]) == (header["nodes"], header["options"])


def test_an_own_definition_overrides_nothing(t):
    t.write("x.scenario", f"{INCLUDED}production\noption heartbeat 30ms\n")
    t.wavetank("check", "x.scenario").expect(2, err="set twice")


@pytest.mark.parametrize("first", ["cluster 5", "with cluster 3 5\nwith length 1s 2s"])
def test_an_included_set_up_without_a_definition_is_one_mistake(t, first):
    t.write("flat.inc", f"{first}\noption pre_vote on\noption check_quorum on\n")
    last = "advance $length" if "length" in first else "settle"
    t.write("x.scenario", f'include "flat.inc"\nelect n1\n{last}\n')
    err = t.wavetank("check", "x.scenario").expect(2, err="definitions only").err
    assert err.count("error:") == 1, err


@pytest.mark.parametrize(("written", "meant"), [
    ("1,5s 2s", "1.5s 2s"), ("0,25s, 12,5s", "0.25s 12.5s"), ("1,500ms 2s", "1500ms 2s"),
    ("10,20,30ms", "10ms 20ms 30ms"), ("1s,2s", "1s 2s"),
])
def test_the_hint_for_a_comma_in_a_number_works(t, written, meant):
    for values, code in (written, 2), (meant, 0):
        t.write("x.scenario", f"cluster 3\nwith length {values}\nadvance $length\n")
        t.wavetank("check", "x.scenario").expect(code, err=f"length {meant}\n" if code else None)


@pytest.mark.slow
@pytest.mark.long
@needs_valgrind
def test_each_combination_reads_a_line_of_values_in_linear_time(t):
    counts = []
    for n in 50, 200:
        values = " ".join(f"{value}ms" for value in range(1, n + 1))
        t.write("x.scenario", f"cluster 3\nwith length {values}\nadvance $length\n")
        counts.append(instructions(t, "check", "x.scenario") / n)
    assert counts[1] <= 4 * counts[0]


def test_a_value_that_is_listed_twice_cannot_be_selected(t):
    t.write("x.scenario", "cluster 3\nwith length 1s 2s 1s\nadvance $length\n")
    for name in "x.scenario", "x@length=1s.scenario":
        t.wavetank("run", name).expect(2, err="listed twice")

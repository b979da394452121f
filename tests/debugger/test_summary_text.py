"""The rows of a summary as text: printed, compared, kept as golden files, and in the debugger."""

import random
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from debugger_runs import frame, places, step, traced
from harness import ROOT

SPLIT = """cluster 5
elect n1
propose n1 "add 1"
settle
partition n1 n2 | n3 n4 n5
propose n1 "add 2"
advance 4s
propose leader "add 3"
advance 1s
heal
advance 2s
"""
REJOIN = "cluster 3\nelect n1\nisolate n3\nadvance 1s\nheal\nadvance 500ms\n"
GOLDEN = "run", "--summary", "--text", "--golden", "golden"


def printed(t, *args):
    return t.wavetank("render", "--summary", "--text", *args).expect(0).out


def rows(text):
    return [(int(seq), words) for seq, words in re.findall(r"(?m)^\S+ +E(\d+) +(.*)$", text)]


def test_each_row_has_its_time_and_an_event_for_replay(t):
    trace = traced(t, REJOIN)
    text = printed(t, trace)
    time, event = re.search(r"(\S+) +(E\d+) +n1 leads term 1", text).groups()
    moment = t.wavetank("replay", "--at", event, trace).expect(0).out
    assert re.search(rf"{event} +{time} +n1 +candidate -> leader", moment)
    assert len(rows(text)) == text.count("\n") and not t.exists("out/summary")
    for options in (), ("-q",), ("--no-trace",):
        t.wavetank("run", "--summary", "--text", *options, "a.scenario").expect(0, out=text)


def test_options_select_rows_or_are_refused(t):
    trace = traced(t, 'cluster 3\nsection "A"\ncrash n1\nsection "B"\ncrash n2\n')
    assert [x for _, x in rows(printed(t, "--section", "2", trace))] == ["== B ==", "n2 crashes"]
    t.wavetank("render", "--summary", "--text", "--section", "3", trace).expect(2, err="no such")
    t.wavetank("render", "--summary", "--text", "--nodes", "x", trace).expect(2, err="no node")
    t.wavetank("run", "--summary", "--text", "--tap", "a.scenario").expect(2, err="--tap")
    t.wavetank("diff", "--summary", "--json", trace, trace).expect(2, err="--json")


def test_a_row_is_one_plain_line(t):
    trace = traced(t, 'cluster 1\nnote "HERE"\n')
    t.write("b.jsonl", t.read(trace).replace("HERE", r"a\u001b[2J\nb\u0007"))
    text = printed(t, "b.jsonl")
    assert len(rows(text)) == text.count("\n") and text.replace("\n", "").isprintable()


@pytest.mark.slow
def test_the_traces_of_every_release_have_rows(t):
    traces = [str(path) for path in Path(ROOT).glob("tests/compat/frozen/*/traces/*.trace.jsonl")]
    parts = printed(t, *traces).strip().split("\n\n")
    assert len(parts) == len(traces) > 20 and all(map(rows, parts))


def test_a_diff_shows_what_a_setting_changes(t):
    a, b = traced(t, REJOIN), traced(t, REJOIN, "--option", "pre_vote=on", name="b")
    r = t.wavetank("diff", "--summary", a, b)
    r.expect(1, out=[f"--- {a}\n+++ {b}\n@@ -1,", "\n n3 is cut off\n-n3 stands", "\n+n3 wants"])
    assert not re.search(r"\bE\d|\dms", r.out)


def test_other_times_and_events_make_no_difference(t):
    text = "cluster 3\nelect n1\n%select n2\nexpect n1 leader\n"
    a, b = traced(t, text % ""), traced(t, text % "heartbeat n1\nsettle\n", name="b")
    t.wavetank("diff", a, b).expect(1)
    t.wavetank("diff", "--summary", a, b).expect(0, out="the same summary")


@pytest.mark.parametrize("lines", [1, 5, 40, 200, pytest.param(2500, marks=pytest.mark.slow)])
def test_patch_applies_the_diff(t, lines):
    if not shutil.which("patch"):
        pytest.skip("patch is not installed")
    rng = random.Random(lines)
    one = [f"line {rng.randrange(9)}" for _ in range(lines)]
    other, edits = list(one), 1 + lines // 15
    for place in sorted(rng.sample(range(lines), edits), reverse=True):
        other[place : place + 1] = rng.choice(
            [["new"], ["new", one[place]], [] if place else ["x"]]
        )
    a, b = (
        traced(t, "cluster 1\n" + "".join(f'note "{x}"\n' for x in notes), name=name)
        for name, notes in (("a", one), ("b", other))
    )
    diff = t.wavetank("diff", "--summary", a, b).expect(1).out
    command = ["patch", "--fuzz=0", t.path(t.write("rows", "\n".join(one) + "\n"))]
    done = subprocess.run(command, input=diff, capture_output=True, text=True, check=True)
    assert t.lines("rows") == other and "offset" not in done.stdout
    assert len(re.findall(r"(?m)^[-+]\w", diff)) <= 2 * edits


def test_a_golden_summary_is_compared_and_renewed(t):
    name, path = t.write("a.scenario", REJOIN), "golden/a.summary.txt"
    t.wavetank(*GOLDEN, name).expect(1, out=f"there is no golden summary {path}")
    t.wavetank(*GOLDEN, "--bless", name).expect(0, out="new golden summary")
    assert t.lines(path)[1:] == [x for _, x in rows(printed(t, "out/json/a.trace.jsonl"))]
    t.wavetank("run", "--summary", "--golden", "golden", name).expect(1, out="no golden trace")
    t.write(path, "\ufeff" + t.read(path).replace("\n", "\r\n"))
    t.wavetank(*GOLDEN, name).expect(0)
    t.wavetank(*GOLDEN, "--bless", name).expect(0, not_out="rewrote")
    t.write(name, REJOIN + "crash n2\n")
    t.wavetank(*GOLDEN, name).expect(1, out=["the summary differs", "\n+n2 crashes\n"])
    t.wavetank(*GOLDEN, "--bless", name).expect(0, out=["rewrote", "\n+n2 crashes\n"])
    t.wavetank(*GOLDEN, "--no-trace", name).expect(0)


def test_bless_keeps_a_file_that_is_no_golden_summary(t):
    path = t.write("golden/a.summary.txt", "My notes\n")
    t.wavetank(*GOLDEN, "--bless", t.write("a.scenario", REJOIN)).expect(2, err=path)
    assert t.read(path) == "My notes\n"


def test_two_keys_walk_a_long_run_by_its_rows(t):
    trace = traced(t, SPLIT)
    events = [seq for seq, _ in rows(printed(t, trace))]
    assert len(events) <= 15 and events[-1] > 3000
    r = step(t, trace, *"j" * (len(events) + 1), *"k" * len(events))
    r.expect(0, out=["the summary ends here", "the summary begins here", ": the network heals"])
    assert places(r) == [1, *events, *reversed(events), events[0]]
    assert places(step(t, trace, f"g {events[2] + 1}", "k"))[-1] == events[2]


def test_the_debugger_lists_the_same_rows_and_marks_the_current_one(t):
    trace = traced(t, REJOIN + "expect n3 leader\n")
    lines = printed(t, trace).splitlines(keepends=True)
    wanted = "".join(("> " if i == 1 else "  ") + line for i, line in enumerate(lines))
    step(t, trace, "j", "j", "n", ":summary").expect(0, out=wanted)
    r = step(t, trace, "j", "j", ":do crash n2", ":summary")
    r.expect(0, out="n2 crashes", not_out="the network heals")


@pytest.mark.slow
def test_a_small_screen_has_the_row_and_the_logs_of_five_nodes(t):
    shown = " ".join(frame(t, 80, "j" * 7, traced(t, SPLIT)).split())
    assert (shown.count("1@1 2@1 (3@1)"), shown.count("1@1 2@1 3@2 4@2")) == (2, 3)
    assert re.search(r"summary 7 of \d+: the network heals", shown)


def test_a_golden_summary_ignores_trailing_blanks_and_counts_the_lines_of_its_file(t):
    command = "run", "--summary", "--text", "--golden", "g", "x.scenario"
    t.write("x.scenario", "cluster 3\nelect n1\nelect n2\nelect n3\ncrash n1\n")
    t.wavetank(*command, "--bless").expect(0)
    lines = t.lines("g/x.summary.txt")
    t.write("g/x.summary.txt", " \t\n".join(lines) + "\n\n\n")
    t.wavetank(*command).expect(0)
    t.write("g/x.summary.txt", "\n".join([*lines, "more"]))
    t.wavetank(*command).expect(1, out=f"@@ -{len(lines) - 2},4 ")

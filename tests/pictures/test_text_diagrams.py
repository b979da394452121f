"""`render --text`: its signs, its layout, its options, and what a user's text can do to it."""

import os
import re

import pytest
from harness import ROOT, check_none, golden, needs_bugs
from text_checks import line_rules, read_diagrams, width_of
from text_diagrams import TRACE, text_of

NODES = ["n1", "n2", "n3"]
MINORITY = """cluster 3
app kv
preset elected n1
figure "A write needs two of three"
  hide AppendEntriesReply match 2
  partition n1 | n2 n3
  propose n1 "put x 1" as first
  note n1 "One copy of three: this write stays open."
  elect n2
  propose n2 "put x 2" as second
  settle
  note n2 n3 "Two copies are enough."
"""
STUCK = """cluster 3
elect n1
isolate n3
crash n2
propose n1 "add 5" as write
await write ok within 1s
"""
SEVEN = """cluster 7
section "Two candidates"
  crash n7
  pause n3
  hold n4 -> n5
  timeout n4
  timeout n1
  drop n4 -> n2
  duplicate n4 -> n6
  settle
  expect n4 leader
"""
FORGOTTEN = """cluster 3
bug vote_not_durable
cut n1 <-> n2
timeout n1
timeout n2
deliver n1 -> n3
deliver n3 -> n1
crash n3
restart n3
deliver n2 -> n3
settle
"""


def faults_of(text, columns=80):
    return [(rule, said) for rule, said, true in line_rules(text, columns) if said != true]


@pytest.mark.parametrize(
    ("name", "scenario", "options"),
    [
        ("figure", MINORITY, []),
        ("stuck_in_ascii", STUCK, ["--ascii"]),
        ("seven", SEVEN, []),
        ("violation", FORGOTTEN, ["--width", "100"]),
    ],
)
def test_a_diagram_is_as_it_was(t, name, scenario, options):
    golden(f"text_diagrams/{name}.txt", text_of(t, scenario, *options))
    assert os.listdir(t.path("out/json")) and not t.exists("out/svg")


def test_run_prints_the_same_in_any_locale(t):
    text = text_of(t, MINORITY)
    t.wavetank("run", "--text", "a.scenario", env={"LC_ALL": "C"}).expect(0, out=text)
    t.wavetank("run", "--text", "--no-trace", "a.scenario").expect(0, out=text)
    assert t.wavetank("run", "--ascii", "a.scenario").expect(0, out="o-------->").out.isascii()


def test_a_failure_offers_it(t):
    report = t.wavetank("run", t.write("a.scenario", STUCK)).expect(1).out
    command = re.search(r"as a diagram +wavetank (.*)", report)[1]
    t.wavetank(*command.split()).expect(0, out=["●────────×", "Why it waits"])


def test_width_means_columns_only_for_the_text_alone(t):
    wide, narrow = (text_of(t, STUCK, "--width", x) for x in ("132", "50"))
    check_none(faults_of(wide, 132) + faults_of(narrow, 50))
    assert max(map(width_of, wide.splitlines())) > 80

    def words(text):
        return re.findall(r"\w+", text)

    assert words(wide) == words(narrow)
    t.wavetank("render", "--text", "--width", "20", TRACE).expect(2, err="40")
    t.wavetank("render", "--text", "--svg", "--width", "100", TRACE).expect(2, err="400")
    both = t.wavetank("render", "-q", "--text", "--svg", "--width", "1200", TRACE).expect(0)
    assert both.out == text_of(t, STUCK)
    t.wavetank("render", "-q", "--text", "--svg", "--width", "1200", TRACE)
    assert 'width="1200"' in t.read("out/svg/a_1.svg")


def test_sections_events_and_nodes_can_be_chosen(t):
    scenario = 'cluster 3\nsection "One"\nelect n1\nsection "Two"\nhide n1 <-> n3\n'
    scenario += 'propose n1 "add 1"\nsettle\n'
    assert [x.title[-1] for x in read_diagrams(text_of(t, scenario), NODES)] == ["One", "Two"]
    second = text_of(t, scenario, "--section", "2")
    assert "RequestVote" not in second and "Not drawn: 1 AppendEntries, 1" in second
    assert "Not drawn" not in text_of(t, scenario, "--section", "2", "--all")
    assert "AppendEntries" not in text_of(t, scenario, "--events", "1..12")
    (diagram,) = read_diagrams(text_of(t, scenario, "--section", "1", "--nodes", "n3,n1"), ["n1"])
    assert list(diagram.places) == ["n3", "n1"]
    t.wavetank("render", "--text", "--section", "3", TRACE).expect(2, err="no such section")


def test_repeated_losses_are_counted_for_each_receiver(t):
    writes = 'propose n1 "add 1"\n' * 5
    text = text_of(t, f"cluster 3\npreset elected n1\nisolate n1\n{writes}settle\n")
    (diagram,) = read_diagrams(text, NODES)
    drops = t.read(TRACE).count('"kind":"drop"')
    assert drops > 2 and diagram.messages(NODES).total() == drops


@pytest.mark.parametrize("ascii", [[], ["--ascii"]])
def test_a_text_of_the_user_moves_no_lifeline(t, ascii):
    words = "領導者 " * 12 + "e\u0301 \ttab\\nnext ─×> " + "x" * 130 + " END"
    scenario = (
        f'cluster 3\npreset elected n1\nfigure "{words}"\nnote n2 "{words}"\nnote "{words}"\n'
    )
    text = text_of(t, scenario + "heartbeat n1\n", *ascii)
    check_none(faults_of(text))
    lines = text.splitlines()
    top, bottom = (i for i, line in enumerate(lines) if line.split() == NODES)
    assert {line[21] for line in lines[top + 1 : bottom]} <= set("│|")
    assert text.count("END") == 3 and "".join(re.findall("x{2,}", text)).count("x") >= 3 * 129
    assert text.isascii() == bool(ascii) and ("??? ???" in text) == bool(ascii)


def test_control_characters_in_a_trace_do_not_reach_the_terminal(t):
    text_of(t, 'cluster 3\nnote n1 "A B"\n')
    t.write("b.trace.jsonl", t.read(TRACE).replace("A B", r"A\u001b[2J\u202e\r\u009bB"))
    text = t.wavetank("render", "--text", "b.trace.jsonl").expect(0).out
    check_none(faults_of(text))
    assert "n1: A [2J   B" in text


def test_long_names_stand_on_their_lifelines(t):
    names = [f"database-server-{x}" for x in ("frankfurt", "b", "amsterdam-south")]
    text = text_of(t, f"cluster {' '.join(names)}\nelect {names[1]}\n")
    check_none(faults_of(text))
    row = next(line for line in text.splitlines() if "candidate" in line)
    assert row.index("*") - 1 == next(x.index(names[1]) for x in text.splitlines() if names[1] in x)


def test_a_large_cluster_shares_lifelines(t):
    text = text_of(t, "cluster 64\nelect n1\n")
    check_none(faults_of(text))
    assert "n2…n64 ×63" in text and "granted ×" in text


def test_the_rows_of_a_summary_can_be_ascii(t):
    text = text_of(t, STUCK + "advance 1s\n", "--summary", "--ascii")
    assert text.isascii() and "n1 leads term 1" in text


@pytest.mark.slow
def test_the_catalogue_fits_80_columns(t):
    t.wavetank("run", "-q", os.path.join(ROOT, "scenarios"))
    for options in [], ["--ascii"]:
        text = t.wavetank("render", "--text", *options, "out/json").expect(0).out
        text = re.sub(r"(?m)^out/json/.*:$", "", text)
        assert text.count("┃ leader") + text.count("# leader") > 500
        check_none(faults_of(text))
        assert text.isascii() == bool(options)


def test_a_figure_has_no_line_of_the_script_and_no_obvious_reason(t):
    text = """cluster 3
learner n4
elect n1
figure "F"
  promote n4
  converge
  request ann "add 1"
  settle
  request ann "add 2"
  crash n1
  campaign n2
  settle
"""
    out = t.wavetank("run", "--text", t.write("a.scenario", text)).expect(0).out
    figure = out[out.index("\nF\n") :]
    assert "follower T1, commits 1\n" in figure and "connection lost, outcome unknown" in figure, (
        figure
    )
    assert "n2: candidate T2" in figure and "campaign n2" not in figure, figure


def test_an_arrow_says_if_the_gap_above_it_is_its_flight(t):
    start = "cluster 3\noption latency 30ms..30ms\noption heartbeat 140ms\n"
    start += 'preset elected n1\nfigure "F"\n'
    for rest, gaps in (
        ('propose n1 "add 1" as x\nawait x ok within 1s\n', ["30", "31"]),
        ("crash n1\nadvance 100ms\ncrash n2\n", ["100"]),
    ):
        text = start + "hide n2 n3 -> n1\n" * ("crash" in rest) + rest
        out = t.wavetank("run", "--text", t.write("a.scenario", text)).expect(0).out
        assert re.findall(r"… (\d+) ms …", out) == gaps, out
        assert out.count(", took 30 ms") == 2 * ("30" in gaps), out


@pytest.mark.parametrize("fault", ["", "isolate n3", "link n1 -> n3 loss 100%"])
def test_a_note_and_a_needless_fault_are_no_causes(t, fault):
    needs_bugs(t)
    text = text_of(t, FORGOTTEN.replace("cut ", f'{fault}\nheal\nnote n1 "Look"\ncut '))
    assert "• connected with the failure" in text and "   n1: Look" in text, text
    assert "═  healed all" in text, text

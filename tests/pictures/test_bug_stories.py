"""Diagrams of runs that go on after a violation, and of answers that are lost."""

import re
from itertools import product
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from figure_checks import plain_text
from harness import ROOT
from svg_checks import SVG

pytestmark = pytest.mark.usefixtures("planted_bugs")

SPLIT_BRAIN = """cluster 3
bug vote_twice
cut n1 <-> n2
timeout n1
timeout n2
settle
expect violation "Election Safety"
propose n1 "add 1"
propose n2 "add 100"
settle
"""


def drawn(t, text, *options):
    out = t.wavetank("run", "--text", *options, t.write("x.scenario", text)).expect(0).out
    return re.sub(r"\n[ │┃░]+ {3}", " ", out)  # joins the rows of a wrapped label


def svg_words(t):
    pages = sorted(Path(t.folder, "out/svg").glob("*.svg"))
    return " ".join(plain_text(page) for page in pages)


def as_figure(bug):
    """The bug's own scenario, with one figure in the place of its sections."""
    text = Path(ROOT, f"scenarios/bugs/{bug}.scenario").read_text("utf-8")
    first, rest = re.split(r"\n(?:section|prepare) ", text, maxsplit=1)
    unwanted = r"^ *(section |prepare |expect (?!violation)|uses |tests ).*\n"
    return f"{first}\nfigure {re.sub(unwanted, '', rest, flags=re.M)}"


@pytest.mark.parametrize(("last_line", "code"), [("", 0), ("expect n3 leader\n", 1)])
def test_the_box_of_a_violation_stands_once_where_it_happened(t, last_line, code):
    path = t.write("x.scenario", SPLIT_BRAIN + last_line)
    t.wavetank("run", "--svg", "--mermaid", "--plantuml", path).expect(code)
    out = t.wavetank("render", "--text", "out/json/x.trace.jsonl").expect(0).out
    for text in out, svg_words(t), t.read("out/mermaid/x_1.mmd"), t.read("out/plantuml/x_1.puml"):
        assert text.count("Violated") == text.count("The risk") == 1
        places = [text.index(x) for x in ("votes n2", "Violated", "If both", "elected by")]
        assert places == sorted(places) and "connected with the failure" not in text


@pytest.mark.parametrize("nodes", ["n1,n2,n3", "n3,n2,n1", "n1,n3,n2"])
def test_arrows_pass_beside_the_box_of_a_violation(t, nodes):
    t.wavetank("run", t.write("x.scenario", SPLIT_BRAIN)).expect(0)
    t.wavetank("render", "--nodes", nodes, "out/json/x.trace.jsonl").expect(0)
    root = ET.parse(t.path("out/svg/x_1.svg")).getroot()
    boxes = root.findall(f".//{SVG}rect[@class='bad']")[:2]
    passing = 0
    paths = [x.get("d") for x in root.iterfind(f"{SVG}g[@data-from]/{SVG}path")]
    lines = [x for x in paths if re.fullmatch(r"M[\d. ]+L[\d. ]+", x)]
    for box, line in product(boxes, lines):
        left, top, width, height = (float(box.get(x)) for x in ("x", "y", "width", "height"))
        x0, y0, x1, y1 = map(float, re.findall(r"[\d.]+", line))
        for step in range(101):
            x, y = x0 + (x1 - x0) * step / 100, y0 + (y1 - y0) * step / 100
            if top < y < top + height:
                assert not left < x < left + width
                passing += 1
    assert len(boxes) == 2 and passing


@pytest.mark.parametrize(
    ("bug", "words", "times"),
    [
        ("vote_cleared_on_step_down", "forgets its vote", 2),  # at the step, and in the box
        ("snapshot_clears_vote", "forgets its vote", 2),
        ("vote_twice", "voted for n1", 1),
        ("commit_regresses", "commit index 1|from 2 to 1", 1),
        ("stale_append_truncates", "remove[sd]|loses|deletes entry", 2),
        ("rolls_back_committed", "remove[sd]|loses|truncate", 2),
        ("read_unconfirmed", "with its state after", 1),
        # Nothing else says these.
        ("snapshot_drops_tail", "loses 4@1", 1),
        ("vote_not_durable", "unsaved vote", 1),
        ("leader_counts_unwritten", "counts itself to commit", 1),
    ],
)
def test_a_step_and_the_box_say_each_thing_once(t, bug, words, times):
    out = " ".join(drawn(t, as_figure(bug), "--svg").split())
    for text in out, svg_words(t):
        assert len(re.findall(words, text)) == times, text


def test_a_figure_draws_a_stale_read_only_once_and_numbers_no_section(t):
    assert "Client operations" not in drawn(t, as_figure("read_unconfirmed"))
    text = Path(ROOT, "scenarios/bugs/read_unconfirmed.scenario").read_text("utf-8")
    out = drawn(t, text.replace("\nsection ", "\nfigure "))
    assert "Client operations" in out and "(earlier)" in out and "(section" not in out


ANSWERS = {
    "the only request": ('figure "x"\npropose n1 "add 1"\n', ["ok: 1"]),
    "one after the other": (
        'figure "x"\npropose n1 "add 1"\nsettle\npropose n1 "add 2"\n',
        ["ok: 1", "ok: 3"],
    ),
    "two at once": (
        'figure "x"\npropose n1 "add 1"\npropose n1 "add 2"\n',
        ["ok: 1, for add 1", "ok: 3"],
    ),
    "from before the figure": ('propose n1 "add 1"\nfigure "x"\n', ["ok: 1, for add 1"]),
    "two clients": (
        'figure "x"\npropose n1 "add 1"\nrequest ann "add 2" to n1\n',
        ["ok: 1", "ok: 3"],
    ),
    "lost": (
        'request ann "add 2" to n1\nfigure "x"\ndrop n1 -> ann\n',
        ["ok: 2, for add 2, lost"],
    ),
    "of a load": (
        'load web "add 1" every 1s\nadvance 3ms\nfigure "x"\nadvance 20ms\n',
        ["ok: 1, for add 1"],
    ),
}


@pytest.mark.parametrize("name", ANSWERS)
def test_an_answer_names_its_request_if_that_is_in_doubt(t, name):
    lines, answers = ANSWERS[name]
    out = drawn(t, f"cluster 3\npreset elected n1\n{lines}settle\n", "--svg", "--mermaid")
    assert re.findall(r"ok: \d[\w ,]*\w|ok: \d", out) == answers
    named = sum("for add" in x for x in answers)
    mermaid = max(Path(t.folder, "out/mermaid").glob("*.mmd")).read_text("utf-8")
    assert svg_words(t).count("for add") == mermaid.count("for add") == named


def test_a_figure_quotes_only_the_commands_that_no_step_shows(t):
    text = 'cluster 3\npreset elected n1\nfigure "x"\nhold n1 -> n2\npropose n1 "add 1"\nsettle\n'
    out = drawn(t, text + "release n1 -> n2\nstep_down n1\n")
    assert "hold n1 -> n2" in out and "release n1 -> n2" in out and "told to step down" in out
    assert not re.search("propose|settle|step_down", out)


@pytest.mark.parametrize("kind", ["section", "figure"])
def test_a_lost_answer_is_a_lost_arrow(t, kind):
    text = f'cluster 3\nelect n1\n{kind} "x"\nrequest c1 "add 1" to n1\ndrop n1 -> c1\nsettle\n'
    assert re.search(r"×╌+●.*ok: 1, lost", drawn(t, text, "--mermaid"))
    assert re.search(r"n1 --x client_1 : ok: 1", t.read("out/mermaid/x_2.mmd"))


@pytest.mark.parametrize("kind", ["section", "figure"])
def test_a_remark_on_a_clients_arrow_is_no_part_of_its_command(t, kind):
    text = f'cluster 3\napp kv\nelect n1\n{kind} "x"\nrequest c1 "put a 1" to n1\n'
    out = drawn(t, text + "drop n1 -> c1\nsettle\n")
    assert "put a 1, first opens a session" in out and "  ok, lost" in out


@pytest.mark.parametrize(
    ("bug", "words"), [("vote_from_old_term", "an old vote"), ("pre_vote_is_vote", "a pre-vote")]
)
def test_a_leader_that_has_miscounted_is_not_elected_by_itself_alone(t, bug, words):
    text = Path(ROOT, f"scenarios/bugs/{bug}.scenario").read_text("utf-8")
    text = re.sub(r"^ *(expect (?!violation)|uses |tests ).*\n", "", text, flags=re.M)
    for options in [], ["--summary"]:
        out = " ".join(drawn(t, text + "advance 1ms\n", *options).split())
        assert re.search(rf"(T|term )\d, counting the vote of n\d and {words} of n\d", out), out


def test_a_leader_whose_term_is_not_saved_is_not_said_to_commit_alone(t):
    text = "cluster 3\nbug term_not_durable\ntimeout n1\nsettle\ncrash n3\nrestart n3\n"
    out = drawn(t, text + 'expect violation "monotonic term"\npropose n1 "add 1"\nsettle\n')
    assert "commits 2, quorum n1 n2" in out and "supported by" not in out


def test_a_minority_is_named_also_if_the_term_is_not_saved(t):
    text = "cluster 4\nbug term_not_durable\nbug half_is_quorum\ntimeout n1\nsettle\ncrash n3\n"
    text += 'restart n3\nexpect violation "monotonic term"\ncut n1 <-> n3 n4\n'
    assert "commits 2, supported by n1 n2" in drawn(t, text + 'propose n1 "add 1"\nsettle\n')


def test_a_node_that_cuts_its_own_log_is_repaired_by_nobody(t):
    text = 'cluster 3\nbug new_term_truncates\nelect n1\npropose n1 "add 1"\nsettle\ntimeout n3\n'
    out = drawn(t, text + 'settle\nexpect violation "Committed stays"\n', "--summary")
    assert "n3 cuts its log: 2@1" in out and "n2 cuts its log: 2@1" in out and "repairs" not in out

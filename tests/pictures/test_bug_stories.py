"""Diagrams of runs that go on after a violation, and of answers that are lost."""

import re
from pathlib import Path

import pytest
from harness import ROOT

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


def test_one_line_marks_the_violation_and_its_boxes_follow_the_harm(t):
    out = drawn(t, SPLIT_BRAIN, "--mermaid")
    for text in out.partition("\n")[2], t.read("out/mermaid/x_1.mmd"):
        line, box = (found.start() for found in re.finditer("Violated: Election", text))
        assert line < text.index("add 100") < box
        assert "led to the failure" not in text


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

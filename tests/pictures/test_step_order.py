"""A picture keeps the trace's order within a node's step and around a cut, and its facts whole."""

import re

import pytest
from harness import check_none
from svg_checks import look_at
from whole_run_judges import WholeRun, judge_whole, rules_of

LED = 'cluster 3\npreset elected n1\nfigure "It"\n'
LEAVES = LED + "remove n1\nsettle\n"
HEALS = (
    LED + 'cut n2 -> n1\npropose n1 "add 1" as w\nawait n2 has w within 1s\nheal\nadvance 20ms\n'
)
LATE = """cluster 3
option pre_vote on
option n1 election_timeout 1h..1h
prepare "n1 leads"
  crash n3
  elect n1
figure "Nobody can win"
  propose n1 "add 1"
  drop all n1 -> n2
  settle
  step_down n1
  await leader within 10s
"""


def judged(t, text):
    t.wavetank("run", "-q", t.write("a.scenario", text)).expect(0)
    check_none(judge_whole(t, "out/json/a.trace.jsonl", "whole")[0])
    return t.read("whole/svg/a_1.svg")


def faults_of_svg(t, svg):
    t.write("whole/svg/a_1.svg", svg)
    rules = rules_of(WholeRun(t.path("whole")))
    return "".join(x for rule, said, _ in rules if rule == "order in SVG" for x in said)


def test_a_leaving_leader_commits_above_its_change_of_role(t):
    svg = judged(t, LEAVES)
    assert svg.index("commits 2") < svg.rindex(">follower<")
    swapped = svg.replace("commits 2", "follower T1 commits 2").replace(">follower<", "><")
    assert "in the trace, but" in faults_of_svg(t, swapped)


def test_a_reply_that_leaves_after_a_heal_starts_below_it(t):
    svg = judged(t, HEALS)
    raised = re.sub(r'(n2 → n1[^<]*</title><path class="a y" d="M[\d.]+) [\d.]+', r"\1 150", svg)
    assert "but starts above it" in faults_of_svg(t, raised)


def test_a_late_time_fits_the_margin_and_a_setting_has_its_value(t):
    t.wavetank("render", t.write("a.scenario", LATE), "-o", "a.svg").expect(0)
    svg = t.read("a.svg")
    assert "(election_timeout of n1: 1h..1h)" in svg
    assert ">3600000<" in svg
    look_at([t.path("a.svg")])
    t.wavetank("run", "a.scenario").expect(1, out="(election_timeout of n1, line 3)")


@pytest.mark.parametrize("width", [40, 41, 43])
def test_no_item_of_a_legend_is_wider_than_the_text(t, width):
    text = 'cluster 3\nelect n2\nhold disk n1\npropose n2 "add 7"\nsettle\nsnapshot n2\n'
    out = t.wavetank("render", "--text", "--width", str(width), t.write("a.scenario", text)).out
    assert "not known by its node" in out and "not on disk" in out and "snapshot" in out
    assert max(map(len, out.splitlines())) <= width

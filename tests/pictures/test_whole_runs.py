"""The one diagram of a whole run meets the judges of diagrams, in every format.

With WHOLE_RUNS=all, they read every bundled scenario instead of a sample.  DRAWN_SEEDS chooses the
runs of the generators, such as 101..300."""

import os
import re
from collections import Counter
from pathlib import Path

import pytest
import real_parsers
from drawn_runs import GENERATORS
from harness import ROOT, check_none
from svg_checks import look_at
from whole_run_judges import WholeRun, judge_whole, rules_of

SAMPLE_STEP = 1 if os.environ.get("WHOLE_RUNS") == "all" else 12
FIRST, LAST = map(int, os.environ.get("DRAWN_SEEDS", "1..2").split(".."))

STORY = """cluster 3
preset elected n1
section "A cut"
  isolate n3
  propose n1 "add 1"
prepare "It moves"
  settle
  heal
  isolate n1
  elect n2
section "Nothing"
section "A write"
  propose n2 "add 2"
section "Its replies"
  settle
"""


def judge_all(t, traces):
    wrong, checked = [], Counter()
    for trace in traces:
        name = trace.relative_to(t.folder).as_posix()
        faults, rules = judge_whole(t, name, "whole/" + name.removesuffix(".trace.jsonl"))
        wrong += faults
        checked += rules
    check_none(wrong[:40])
    look_at(sorted(map(str, Path(t.path("whole")).rglob("*.svg"))))
    print(f"# {len(traces)} runs: {dict(checked)}")
    return checked


def check_with_real_parsers(t):
    missing = []
    for ending, why, errors in (
        ("puml", real_parsers.missing_plantuml(), real_parsers.plantuml_errors),
        ("mmd", real_parsers.missing_mermaid(), real_parsers.mermaid_errors),
    ):
        if why:
            missing.append(why)
        else:
            assert not errors(sorted(map(str, Path(t.path("whole")).rglob(f"*.{ending}"))))
    if missing:
        pytest.skip(f"the other judges agree, but: {'; '.join(missing)}")


@pytest.mark.slow
@pytest.mark.timeout(3600)
def test_the_bundled_scenarios_are_drawn_truly(t):
    t.wavetank("run", "-q", os.path.join(ROOT, "scenarios")).expect(0)
    traces = sorted(Path(t.path("out/json")).rglob("*.trace.jsonl"))
    assert len(traces) > 300
    checked = judge_all(t, traces[::SAMPLE_STEP])
    assert checked["order in Mermaid"] and checked["dividers in SVG"] and checked["arrowheads"]
    check_with_real_parsers(t)


@pytest.mark.slow
@pytest.mark.timeout(3600)
def test_random_runs_are_drawn_truly(t):
    for name, generate in GENERATORS.items():
        for seed in range(FIRST, LAST + 1):
            scenario = t.write("a.scenario", generate(seed)[0])
            t.wavetank("run", "-q", "--out", f"{name.replace(' ', '_')}/{seed}", scenario)
    traces = sorted(Path(t.folder).rglob("*.trace.jsonl"))
    assert len(traces) > len(GENERATORS) * (LAST + 1 - FIRST) / 2
    checked = judge_all(t, traces)
    assert checked["all messages"] and checked["arrows under load"]
    check_with_real_parsers(t)


def judged(t, story):
    t.wavetank("run", "-q", t.write("a.scenario", story)).expect(0)
    check_none(judge_whole(t, "out/json/a.trace.jsonl", "whole")[0])
    return t.read("whole/a.txt")


def test_a_preparation_says_which_cuts_it_leaves_and_an_empty_section_has_a_row(t):
    text = judged(t, STORY)
    assert "not drawn; now cut n1 | n2 n3" in " ".join(re.sub("[│┃░]", "", text).split())
    assert "nothing moves here" in text.split("== Nothing ==")[1].splitlines()[1]


@pytest.mark.parametrize("between", ['section "Then"', 'section "Then"\nsection "And then"', ""])
def test_a_commit_stands_below_the_release_of_the_disk_that_it_waits_for(t, between):
    story = f'cluster 1\nsection "First"\nhold disk n1\ntimeout n1\n{between}\nrelease disk n1\n'
    text = judged(t, story)
    assert text.index("leader T1") < text.index("release disk") < text.index("commits 1")


@pytest.mark.parametrize(
    ("name", "true", "false", "rule"),
    [
        ("mermaid/a_1.mmd", "A write", "A read", "dividers in Mermaid"),
        ("plantuml/a_1.puml", "appends 4@2", "appends 5@2", "order in PlantUML"),
        ("a.txt", "commits 4", "commits 5", "order in text"),
    ],
)
def test_the_judges_notice_a_false_row(t, name, true, false, rule):
    judged(t, STORY)
    t.write(f"whole/{name}", t.read(f"whole/{name}").replace(true, false))
    assert rule in {x for x, said, right in rules_of(WholeRun(t.path("whole"))) if said != right}

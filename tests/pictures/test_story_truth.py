"""The story of a run meets the judges of story_rules.py, in every format.

With WHOLE_RUNS=all, they read every bundled scenario instead of a sample.  STORY_SEEDS chooses the
random runs, such as 1..200.  The `long` cases read 300 more."""

import json
import os
from collections import Counter
from pathlib import Path

import pytest
import random_scenarios
from harness import ROOT, check_none
from seed_ranges import for_a_release
from story_rules import judge_story, rows_of_story, write_story
from svg_checks import look_at

SAMPLE_STEP = 1 if os.environ.get("WHOLE_RUNS") == "all" else 12
FIRST, LAST = map(int, os.environ.get("STORY_SEEDS", "1..8").split(".."))
MANY = for_a_release(range(1001, 1301))
GENERATORS = [random_scenarios.with_writes, random_scenarios.on_one_page] * 2
GENERATORS += [random_scenarios.under_load]

LATE = """cluster 3
elect n1
propose n1 "add 1"
hold n1 -> n3
cut n1 -> n2
settle
crash n1
release n1 -> n3
settle
"""


@pytest.mark.slow
@pytest.mark.timeout(3600)
def test_the_bundled_scenarios_are_told_truly(t):
    t.wavetank("run", "-q", os.path.join(ROOT, "scenarios")).expect(0)
    traces = sorted(Path(t.path("out/json")).rglob("*.trace.jsonl"))[::SAMPLE_STEP]
    wrong, total = [], Counter()
    for trace in traces:
        faults, checked = judge_story(trace)
        wrong += [f"{trace.name}: {x}" for x in faults[:2]]
        total += checked
    check_none(wrong[:40])
    look_at(sorted(map(str, Path(t.path("out/json")).rglob("*.svg"))))
    print(f"# {len(traces)} runs: {dict(total)}")
    assert total["one row"] > len(traces) / 2


@pytest.mark.slow
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("seeds", [range(FIRST, LAST + 1), *MANY], ids=str)
def test_random_runs_are_told_truly(t, seeds):
    wrong, total = [], Counter()
    for seed in seeds:
        generate = GENERATORS[seed % len(GENERATORS)]
        text = generate(seed).text()
        scenario = t.write("a.scenario", text)
        has_passed = t.wavetank("run", "-q", "--out", str(seed), scenario).code == 0
        faults, checked = judge_story(
            t.path(f"{seed}/json/a.trace.jsonl"),
            has_own_commands=has_passed and "\nload " not in text,
        )
        wrong += [f"seed {seed}: {x}" for x in faults[:2]]
        total += checked
    check_none(wrong[:40])
    look_at(sorted(map(str, Path(t.folder).rglob("*.svg"))))
    print(f"# {dict(total)}")
    assert total["one row"] and total["entry arrow"] and total["a late message says so"]
    assert total["a cause stands above"] and total["a reply has its request"]


@pytest.mark.slow
@pytest.mark.timeout(3600)
def test_each_rule_that_catches_a_message_has_its_reason_in_the_story(t):
    wrong = []
    for seed in range(FIRST, LAST + 1):
        scenario = t.write("a.scenario", random_scenarios.with_reactions(seed).text())
        t.wavetank("run", "-q", "--out", str(seed), scenario)
        trace = t.path(f"{seed}/json/a.trace.jsonl")
        rows = "\n".join(text for _, text in rows_of_story(write_story(trace)))
        events = map(json.loads, Path(trace).read_text().splitlines())
        told = {f'{e["node"]} {e["scripted"]}s it: "{e["ignored"]}"' for e in events if "rule" in e}
        wrong += [f"seed {seed}: no row has {x}" for x in told if x not in rows]
        wrong += [f"seed {seed}: {x}" for x in judge_story(trace)[0][:2]]
    check_none(wrong[:40])


@pytest.mark.parametrize(
    ("true", "false", "rule"),
    [
        ("n1 → n3 T1", "n1 → n3 T2", "a message fits the row"),
        ("n1 → n2 T1", "n1 → n2 n3 T1", "a message fits the row"),
        ("lost: cut", "lost: node is down", "a message fits the row"),
        ("was held (sent before n1 crashed)", "", "a late message says so"),
        ("n1 crashed", "n3 crashed", "what it has outlasted"),
        (" · lost: cut", " was held · lost: cut", "a message fits the row"),
        ("lost: cut", "lost: cut (2 more follow)", "so many follow"),
        ("+2@1 was held", "+2@1 round 7 was held", "a message fits the row"),
        ("+2@1 was held", "+2@1 last 2@1 was held", "a message fits the row"),
        ("(sent before", "(sent at 3ms, before", "a message fits the row"),
        ("n3 appends 2@1", "n3 commits 2", "the receiver's reaction"),
        ("n3 appends 2@1", "n3 refuses", "the receiver's reaction"),
    ],
)
def test_the_rules_notice_a_false_row(t, true, false, rule):
    t.wavetank("run", "-q", t.write("a.scenario", LATE)).expect(0)
    trace = t.path("out/json/a.trace.jsonl")
    check_none(judge_story(trace, has_own_commands=True)[0])
    rows = [(seq, x.replace(true, false)) for seq, x in rows_of_story(write_story(trace))]
    assert rule in [problem.split(":")[0] for problem in judge_story(trace, rows)[0]]


DEPOSED = """cluster 3
elect n1
isolate n1
elect n2
read n1 "get"
settle
heal
heartbeat n1
settle
"""


@pytest.mark.parametrize(
    ("moved", "is_kept", "rule"),
    [
        ("steps down", True, "a cause stands above"),
        ("AppendEntries n1 → n2 n3 heartbeat T1 round 2", True, "a cause stands above"),
        ("AppendEntries n1 → n2 n3 heartbeat T1 round 2", False, "a reply has its request"),
    ],
)
def test_the_rules_notice_a_row_that_is_late_or_missing(t, moved, is_kept, rule):
    t.wavetank("run", "-q", t.write("a.scenario", DEPOSED)).expect(0)
    trace = t.path("out/json/a.trace.jsonl")
    check_none(judge_story(trace)[0])
    rows = rows_of_story(write_story(trace))
    rows = [x for x in rows if moved not in x[1]] + [x for x in rows if moved in x[1]] * is_kept
    assert rule in [problem.split(":")[0] for problem in judge_story(trace, rows)[0]]

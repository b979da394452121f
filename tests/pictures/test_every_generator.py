"""The diagrams of every generator meet every judge of diagrams.

DRAWN_SEEDS chooses other seeds, such as 101..300, and DRAWN_DENSE that many more dense runs."""

import os
from collections import Counter
from pathlib import Path

import pytest
import real_parsers
from drawn_runs import GENERATORS
from harness import check_none
from run_judges import judge

FIRST, LAST = map(int, os.environ.get("DRAWN_SEEDS", "1..8").split(".."))
MORE_DENSE = int(os.environ.get("DRAWN_DENSE", "0"))


def seeds_of(name):
    return range(FIRST, LAST + 1 + MORE_DENSE * (name == "dense"))


@pytest.mark.slow
@pytest.mark.timeout(3600)
def test_the_diagrams_of_random_runs_are_true_and_can_be_read(t):
    wrong, checked, runs = [], Counter(), Counter()
    for name, generate in GENERATORS.items():
        for seed in seeds_of(name):
            faults, rules = judge(t, *generate(seed), f"{name.replace(' ', '_')}/{seed}")
            wrong += faults
            checked += rules
            runs[name] += bool(rules)
        assert runs[name] > len(seeds_of(name)) / 2, name
    missing = []
    for ending, why, errors in (
        ("puml", real_parsers.missing_plantuml(), real_parsers.plantuml_errors),
        ("mmd", real_parsers.missing_mermaid(), real_parsers.mermaid_errors),
    ):
        paths = sorted(map(str, Path(t.folder).rglob(f"*.{ending}")))
        checked[ending] = 0 if why else len(paths)
        missing += [why] if why else []
        for first in range(0, checked[ending], 2000):
            wrong += [f"{path}: {x}" for path, x in errors(paths[first : first + 2000]).items()]
    print(f"# {runs.total()} runs: {dict(runs)}; {dict(checked)}")
    check_none(wrong[:40])
    assert checked["all messages"] and checked["two leaders"] and checked["numbers of lines"]
    if missing:
        pytest.skip(f"the other judges agree, but: {'; '.join(missing)}")


@pytest.mark.parametrize(
    ("name", "seed"),
    [
        pytest.param("writes", 1030, id="a loss stands below a crash on a failed write"),
        pytest.param("writes", 1011, id="a delivery stands below a crash on a full disk"),
        pytest.param("writes", 1015, id="TCP has delivered to a paused node before a cut"),
        pytest.param("writes", 1018, id="a pause follows a band of turns"),
        pytest.param("dense", 2746, id="a stale snapshot is refused", marks=pytest.mark.slow),
        pytest.param("reactions", 1033, id="an arrow starts in a counted campaign"),
        pytest.param("figures", 1018, id="a band ends at a campaign whose messages are hidden"),
        pytest.param("failing figures", 1025, id="a figure cites no skipped line"),
        pytest.param("stories at sites", 1024, id="a cut begins while an answer travels"),
    ],
)
def test_a_rare_order_is_drawn_truly(t, name, seed):
    check_none(judge(t, *GENERATORS[name](seed), "out")[0])


@pytest.mark.slow
@pytest.mark.parametrize(("name", "seed"), [("under load", 8020), ("outages", 8005)])
def test_an_arrow_may_have_the_number_of_a_band(t, name, seed):
    wrong, checked = judge(t, *GENERATORS[name](seed), "out")
    assert checked["arrowheads"] and not wrong

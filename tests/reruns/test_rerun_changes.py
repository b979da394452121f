"""Every printed change works: it is applied to the text, and the whole scenario then passes."""

import random
import re
from collections import Counter
from dataclasses import replace
from pathlib import Path

import mistakes
import pytest
from harness import Case
from operator_runs import ENGINES, scenario_of
from rerun_changes import Files, changes_in, reports_in

BATCH = 25  # so many failures cannot spend the budget of one command
KINDS = "without|before|in place|option|with seed|library"
Texts = dict[str, str]


def fault(rng: random.Random, node: str) -> list[str]:
    return rng.choice([
        [f"isolate {node}"], [f"crash {node}"], [f"pause {node}"], [f"hold disk {node}"],
        [f"cut {node} -> n1"], [f"crash {node}", f"restart {node}"],
        [f"isolate {node}", "advance 700ms", "heal"], [f"pause {node}", f"resume {node}"],
    ])  # fmt: skip


def structured(rng: random.Random) -> Texts:
    """It has an include, definitions, loops and `with`, and ends with its only check."""
    library = ["define trouble n", *fault(rng, "$n"), "end", "define write", 'propose n1 "add 1"',
               *rng.choice([[], ["settle"], fault(rng, "n3")]), "end"]  # fmt: skip
    lines = ['include "library.inc"', rng.choice(["cluster 3", "cluster 5", "with cluster 3 5"])]
    lines += rng.choice([[], [], ["option pre_vote on"], ["with check_quorum off on"]])
    lines += ["define own n  # a comment", *fault(rng, "$n"), "end"]
    lines += [rng.choice(["elect n1", "elect n1", "await leader within 2s"])]
    for _ in range(rng.randint(1, 3)):
        node = f"n{rng.randint(1, 3)}"
        lines += rng.choice([
            [f"trouble {node}"], [f"own {node}"], ["write"], ["repeat 2", "  write", "end"],
            ["for n in n2 n3", *fault(rng, "$n"), "end"], fault(rng, node), ["advance 100ms"],
        ])  # fmt: skip
    check = rng.choice([
        "expect $n commit 2", "expect n1 leader term 1", "await $n follows n1 within 20ms",
        "await leader other than n1 within 200ms", "never n1 follower within 1s", "elect n2",
        "converge", "expect all applied equal",
    ])  # fmt: skip
    library += ["define verify n", check, "end"]
    loop = ["for n in n2 n3", check, "end"]
    lines += rng.choice([["verify n2"], loop, [check.replace("$n", "n3")]])
    return {"x.scenario": "\n".join(lines) + "\n", "library.inc": "\n".join(library) + "\n"}


def with_recoveries(seed: int) -> Texts:
    """A run of the second opinion, with one check at some place after its first recovery.  A few
    runs have none, and get the check at their end."""
    rng = random.Random(seed)
    lines = scenario_of(seed, replace(ENGINES["native"], bugs=False)).splitlines()
    recoveries = (i for i, line in enumerate(lines) if re.search("wiped| from |forcing", line))
    first = next(recoveries, len(lines) - 1)
    at = rng.randint(first + 1, min(first + 6, len(lines)))
    check = rng.choice([
        "expect leader", "expect all applied equal", "expect all up", "await leader within 100ms",
        'request carl "get" as asked\nawait asked ok within 50ms', "expect n1 term at least 1",
    ])  # fmt: skip
    rest = rng.choice([[], lines[at : at + 8], lines[at:]])
    return {"x.scenario": "\n".join([*lines[:at], check, *rest, ""])}


def write(t: Case, folder: str, texts: Texts) -> None:
    for name, text in texts.items():
        t.write(f"{folder}/{name}", text)


def check_change(t: Case, texts: Texts, name: str, change: str) -> None:
    """`name` may have a combination, of which a removed `with` line takes its part."""
    files = Files.of(texts)
    files.apply(change)
    write(t, "changed", files.texts())
    text = files.texts()[files.main]
    labels = name.partition("@")[2].split(",")
    kept = ",".join(label for label in labels if label and f"with {label.split('=')[0]} " in text)
    path = f"changed/x{'@' if kept else ''}{kept}.scenario"
    r = t.wavetank("run", "--no-trace", "--annotate", *files.arguments, path)
    assert r.code == 0, f"{change}\n{texts}\n{r.story()}"
    assert not re.search(r"without line [^:]*: (?!option |with )", change), change


def check_all(t: Case, cases: list[Texts]) -> Counter[str]:
    """Counts the kinds of change."""
    kinds: Counter[str] = Counter()
    for first in range(0, len(cases), BATCH):
        for i, texts in enumerate(cases[first : first + BATCH], first):
            write(t, f"batch{first}/{i}", texts)
        out = t.wavetank("run", "--no-trace", f"batch{first}").out
        for name, report in reports_in(out).items():
            changes = changes_in(report)
            assert len(changes) <= 3, report
            for change in changes:
                texts = cases[int(name.split("/")[1])]
                check_change(t, texts, name, change)
                kinds.update(re.findall(KINDS, change))
    return kinds


def sizes(quick: int, long: int) -> list[object]:
    slow = pytest.mark.slow
    # With sanitizers on a busy machine, the long size takes more than the usual ten minutes.
    long_marks = [slow, pytest.mark.long, pytest.mark.timeout(1800)]
    return [pytest.param(quick, marks=slow), pytest.param(long, marks=long_marks)]


@pytest.mark.parametrize("count", sizes(50, 1000))
def test_in_includes_definitions_loops_and_combinations(t: Case, count: int) -> None:
    rng = random.Random(count)
    kinds = check_all(t, [structured(rng) for _ in range(count)])
    assert set(kinds) >= {"before", "in place", "option", "with seed"}, kinds


@pytest.mark.parametrize("count", sizes(40, 1000))
@pytest.mark.slow
@pytest.mark.long
def test_in_the_catalogue_with_one_mistake(t: Case, count: int) -> None:
    paths: list[Path] = mistakes.plain_scenarios()
    texts = (text for seed in range(count, 2 * count) for _, text in mistakes.variants(paths, seed))
    cases = [{"x.scenario": next(texts)} for _ in range(count)]
    kinds = check_all(t, cases)
    assert kinds.total() >= count // 8, kinds


@pytest.mark.parametrize("count", sizes(50, 1000))
def test_after_recoveries(t: Case, count: int) -> None:
    cases = [with_recoveries(seed) for seed in range(count, 2 * count)]
    kinds = check_all(t, cases)
    assert kinds.total() >= count // 4, kinds

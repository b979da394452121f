"""Every label and time agrees with the events that it stands for, in the catalogue and random runs.

A page's data says which moment of a picture shows each event. The counts, entries and answers are
then derived again from the trace file, without the program's cycles. The claims of folds are
here, and all others in label_claims.py."""

import os
import random
from collections import Counter
from pathlib import Path

import pytest
from fold_checks import Run
from harness import ROOT, check
from label_claims import page_claims
from random_scenarios import with_writes

FIRST_SEED, LAST_SEED = map(int, os.environ.get("LABEL_SEEDS", "1..25").split(".."))
# Seeds with a rare kind of label.
ONCE_FALSE = (115, 233, 404, 538, 742, 972, 1005, 1088, 1103, 1282, 1483, 1639, 1655, 1710, 1992)
EXAMPLES = Path(__file__).parent / "examples"


def check_all(t, folder, wanted, is_plain):
    # Without gzip on the path, a page's data is not compressed.
    t.wavetank("run", "--quiet", "--html", folder, env={"PATH": t.folder})
    checked, wrong = Counter(), []
    for trace in sorted(Path(t.path("out/json")).rglob("*.trace.jsonl")):
        name = str(trace.relative_to(t.path("out/json"))).removesuffix(".trace.jsonl")
        run = Run(trace, Path(t.path(f"out/html/{name}.html")), is_plain)
        claims = [
            (claim, f"event {events[0]['seq']}: {words}")
            for words, claims_of, events in run.labels()
            for claim in claims_of(run, words, events)
        ]
        for (claim, said, true), place in [*claims, *page_claims(run)]:
            checked[claim] += 1
            if said != true:
                wrong.append(f"{name}, {claim}: {said!r}, but {true!r} in {place}")
    print(f"# {checked.total()} claims: {dict(checked)}")
    check(not wrong, f"{len(wrong)} false labels\n" + "\n".join(wrong[:30]))
    check(set(wanted.split(", ")) <= set(checked), checked)


@pytest.mark.slow
@pytest.mark.long
def test_in_the_catalogue(t):
    wanted = "rounds, no answer, period, elections, turns, chunks, entries, match, time"
    check_all(t, os.path.join(ROOT, "scenarios"), wanted, is_plain=False)


def random_lines(draw, nodes, count):
    for _ in range(count):
        one, other = draw.sample(nodes, 2)
        yield draw.choice(
            [
                *[f"advance {draw.choice([3, 20, 170, 520, 1500])}ms"] * 5,
                *[f'propose {one} "add {draw.randint(1, 3)}"'] * 2,
                'request anna "add 1"',
                f"isolate {one}",
                f"cut {one} -> {other}",
                f"link {one} -> {other} loss 40%",
                f"link {one} -> {other} latency 1ms..70ms",
                "heal",
                f"crash {one}",
                f"restart {one}",
                f"heartbeat {one}",
                f"snapshot {one}",
                "settle",
                f"timeout {one}",
                f"expect not {one} term 999",
            ]
        )


def random_scenario(seed):
    draw = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(draw.randint(2, 5))]
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    lines += [f"option {name} on" for name in ("pre_vote", "check_quorum") if draw.random() < 0.4]
    lines += [f"option batch_max {draw.choice([1, 2, 64])}", "preset elected n1"]
    for _ in range(4):
        lines += random_lines(draw, nodes, 4)
        lines += [
            f"for i in 1..{draw.randint(2, 7)}",
            *random_lines(draw, nodes, draw.randint(1, 3)),
            *draw.choice([[], ['propose n1 "add $i"'], ["expect not n1 term 9$i"]]),
            "end",
        ]
    return "\n".join(lines) + "\n"


@pytest.mark.slow
@pytest.mark.long
def test_in_random_runs(t):
    for seed in {*range(FIRST_SEED, LAST_SEED + 1), *ONCE_FALSE}:
        t.write(f"runs/{seed}.scenario", random_scenario(seed))
    wanted = (
        "rounds, no answer, in flight, elections, attempts, turns, included heartbeats, entries, "
        "terms, reason of a refusal, who refused, reason of a loss, voters, quorum, removed, "
        "roles, time, period of checks, silence, varying script, role at the top, no other words"
    )
    check_all(t, "runs", wanted, is_plain=True)


def test_in_the_examples_of_false_labels(t):
    for name in "prevotes_as_elections", "wants", "loop_time", "denied":
        t.write(f"runs/{name}.scenario", (EXAMPLES / f"{name}.scenario").read_text("utf-8"))
    wanted = "included pre-votes, in flight, reason of a refusal, period of checks, varying script"
    check_all(t, "runs", wanted, is_plain=True)


@pytest.mark.parametrize("seed", [1, 9])
def test_no_silence_spans_a_delivery_over_tcp(t, seed):
    path = t.write("a.scenario", with_writes(seed).text())
    t.wavetank("run", "--quiet", "--html", path, env={"PATH": t.folder})
    run = Run(Path(t.path("out/json/a.trace.jsonl")), Path(t.path("out/html/a.html")), False)
    noises = [noise for (name, noise, _), _ in page_claims(run) if name == "silence"]
    assert noises and not any(noises)

#!/usr/bin/env python3
"""Runs random scenarios, and checks each claim of their reasons and summaries.

The scenarios of this file fail.  Those of other_runs.py may also pass or violate an invariant.
It fails if a claim is false, or of a kind that has no check."""

import argparse
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))

import checker
import other_runs
import random_scenarios
import templates
from grammar import reason, summary
from random_scenarios import ALL_STEPS, SAFE_FAULTS, Dice, Fault

BATCH = 200  # scenarios in one command

GOALS = [
    "leader",
    "{a} leader",
    "{a} leader",
    "{a} follower",
    "{a} candidate",
    "no leader",
    "leader other than {a}",
    "{a} follows {b}",
    "{a} term 2",
    "{a} term at least 4",
    "{a} vote {b}",
    "{a} commit 3",
    "{a} commit at least 5",
    "all applied at least 4",
    "{a} last 2",
    "{a} durable at least 4",
    "logs equal",
    "all applied equal",
    '{a} state "2"',
    "{a} config {three}",
    "{spare} follower",
    "{a} snapshot 3",
    "{a} first 3",
]
REQUESTS = [
    'propose {a} "add 1"',
    'propose n1 "add 1"',
    'request ann "add 1"',
    'read {a} "get"',
    'read n1 "get" index',
    'read n1 "get" lease',
    "transfer n1 -> {b}",
    "add {spare}",
    "add {spare} learner",
    "remove {b}",
]
LATER_WAITS = [
    "crash {a}; restart {a}; await {a} follows leader",
    "crash {a}; restart {a}; await {a} commit at least 1",
    "crash {a}; restart {a}; await all applied equal",
    "await n1 sees {a} match 9",
    'propose leader "add 1" as it; await it ok',
    'propose leader "add 1"; await {a} applied at least 4',
    'read {a} "get" index as it; await it ok',
    "transfer n1 -> {a} as it; await {a} leader",
    "crash leader; await leader",
]
BOUNDS = ["outage at most 30ms"] * 4 + [
    "elections at most 0",
    "write_latency at most 1ms",
    "unserved_writes at most 0%",
]


def with_goal(seed, engine):
    """A short story with members, snapshots, reads or loads, and a last line that may fail."""
    dice = Dice(seed, engine, spares=seed % 3 // 2)
    run = dice.set_up("snapshot_every 4", "snapshot_chunk 16", "lease_reads on")
    ending = dice.choice(["goal"] * 3 + ["request"] * 3 + ["bound"] * 2)
    run.add(dice.choice(["preset elected n1"] * 4 + ["elect n1", ""]))
    run.lines += [re.sub(r"every [12]0ms", "every 80ms", x) for x in dice.loads(2)] * (
        ending == "bound"
    )
    ends = []
    for _ in range(dice.randint(1, 4)):
        begin, end = dice.step(ALL_STEPS)
        run.add(
            f'propose leader "add 1"; {dice.choice(["settle", "advance 3ms"])}'
            * (dice.random() < 0.5)
        )
        lines = run.add(begin)
        run.add(dice.choice(["", "", "settle", "advance 20ms", "advance 200ms", "advance 400ms"]))
        if end:
            ends.append((len(run.faults), end))
            run.faults.append(Fault(lines))
        if ends and dice.random() < 0.3:
            i, end = ends.pop(0)
            run.faults[i] = Fault(run.faults[i].begin, run.add(end))
    words, limit = dice.words(), dice.choice([5, 60, 400, 800])
    goal = dice.choice(GOALS).format(**words)
    if ending == "request":
        run.add(f"{dice.choice(REQUESTS).format(**words)} as it")
        run.add(dice.choice(["", "", dice.step(ALL_STEPS)[0]]))
        goal = "it ok"
    if ending == "bound":
        run.add(f"advance 500ms; expect {dice.choice(BOUNDS)}")
    else:
        run.add(
            dice.choice(
                [f"await {goal} within {limit}ms"] * 3
                + [f"settle; expect {goal}", f"expect {goal}"]
            )
        )
    return run


def after_calm(seed, engine):
    """A fault, its repair, a calm period, and then a short wait that has nothing to do with it."""
    dice = Dice(seed, engine)
    run = dice.set_up()
    begin, end = dice.step(SAFE_FAULTS)
    run.add("preset elected n1")
    lines = run.add(begin)
    run.add('propose leader "add 1"' * (dice.random() < 0.5))
    run.add(f"advance {dice.choice([60, 120, 300])}ms")
    run.faults = [Fault(lines, run.add(end))]
    run.add("advance 1500ms")
    words = dice.words()
    node = dice.choice([x for x in dice.nodes[1:] if x in begin.split()] or dice.nodes[1:])
    run.add(f"{dice.choice(LATER_WAITS).format(**words | {'a': node})} within 2ms")
    return run


def with_late_votes(seed, engine):
    """n1 wins term 1 after n4 has won term 2.  Then a client asks a node that has restarted."""
    dice = Dice(seed, engine)
    node = dice.choice(["n2", "n3", "n5"])
    run = random_scenarios.Scenario()
    run.add(f"cluster 5; seed {seed}; tolerant; hold n2 n3 -> n1; cut n1 <-> n4 n5; timeout n1")
    run.add("settle; cut n1 -> n2 n3; timeout n4; settle; timeout n4; settle")
    run.add("release n2 n3 -> n1; settle; isolate n1")
    faults = [f"link n4 -> {node} latency 100ms", f"hold n4 -> {node}", "crash n4", "pause n4"]
    run.faults = [Fault(run.add(dice.choice(faults)))]
    run.add(f"crash {node}; restart {node}")
    load = f'load alice "add 1" every 20ms to {node}; advance 400ms; expect outage at most 20ms'
    run.add(dice.choice([load, load, 'request ann "add 1" as it; await it ok within 60ms']))
    return run


def scenario(seed, engine):
    """The shapes with long runs are rare, because they take most of the time."""
    shape = seed // 2 % 40  # odd seeds use TCP
    if shape < 2:
        return [random_scenarios.with_outage, random_scenarios.with_failover][shape](seed, engine)
    if shape >= 34:
        return (after_calm if shape < 39 else with_late_votes)(seed, engine)
    if shape < 6:
        return random_scenarios.delayed(seed, engine)
    return (
        random_scenarios.stuck(seed, engine, seconds=1) if shape < 10 else with_goal(seed, engine)
    )


def failures(program, seeds, engine, folder):
    return failures_of(
        program, {seed: scenario(seed, engine).text() for seed in seeds}, engine, folder
    )


def failures_of(program, texts, engine, folder):
    paths = traces_of(program, texts, engine, folder)
    return [x for x in paths if b'"result":"failed"' in x.read_bytes()[-2000:]]


def traces_of(program, texts, engine, folder):
    """A table of several scenarios needs no reruns."""
    names = [f"{name}.scenario" for name in texts]
    for name, text in zip(names, texts.values(), strict=True):
        Path(folder, name).write_text(text, "utf-8")
    subprocess.run(
        [
            program,
            "run",
            "--measure",
            "--jobs",
            "1",
            *["--engine", engine] * (engine != "native"),
            *names,
        ],
        cwd=folder,
        capture_output=True,
        check=False,
    )
    paths = [Path(folder, f"out/json/{name}.trace.jsonl") for name in texts]
    return [x for x in paths if x.exists()]


@dataclass
class Sample:
    problems: list = field(default_factory=list)
    kinds: Counter = field(default_factory=Counter)  # of its claims
    lines: set = field(default_factory=set)  # with 1 in place of each number

    def add(self, print_claims, paths):
        for pair in zip(paths, checker.paragraphs_of(print_claims, paths), strict=True):
            self.add_run(*pair)

    def add_run(self, path, paragraphs):
        self.lines |= {x["heading"] for x in paragraphs}
        for _, line, x in checker.claims_of(path, paragraphs):
            self.kinds[x.kind] += 1
            if not x.holds:
                self.problems.append(
                    f"seed {path.name.split('.')[0]}: {x.kind}: {x.text!r} in {line.strip()!r}"
                )
        self.lines |= {re.sub(r"\d+", "1", line["text"]) for x in paragraphs for line in x["lines"]}


def check(program, print_claims, first_seed, count, engine="native", sample=None):
    """Adds so many failures to the sample."""
    sample = sample or Sample()
    while count > 0:
        seeds = range(first_seed, first_seed + min(BATCH, 2 * count + 8))
        with tempfile.TemporaryDirectory(prefix="claims-") as folder:
            paths = failures(program, seeds, engine, folder)[:count]
            if not paths:
                raise RuntimeError(f"no scenario of the seeds {seeds} has failed on {engine}")
            sample.add(print_claims, paths)
        first_seed, count = seeds.stop, count - len(paths)
    return sample


def check_other(program, print_claims, generator, seeds, engine="native", sample=None):
    """Adds the run of each seed to the sample."""
    sample = sample or Sample()
    for first in range(0, len(seeds), BATCH):
        texts = {seed: generator(seed, engine) for seed in seeds[first : first + BATCH]}
        with tempfile.TemporaryDirectory(prefix="claims-") as folder:
            paths = traces_of(program, texts, engine, folder)
            if len(paths) * 2 < len(texts):
                raise RuntimeError(f"only {len(paths)} of {len(texts)} scenarios ran on {engine}")
            sample.add(print_claims, paths)
    return sample


def command_line(description):
    """The arguments of every script that judges reasons on random seeds."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("wavetank", type=Path)
    parser.add_argument("print_claims", type=Path)
    parser.add_argument("--first-seed", type=int, default=1)
    return parser


def main():
    parser = command_line(__doc__)
    parser.add_argument(
        "samples",
        nargs="+",
        metavar="[GENERATOR:]ENGINE=RUNS",
        help="such as native=300, mine.so=50 or recoveries:native=100; the generators are "
        + ", ".join(other_runs.GENERATORS),
    )
    parser.add_argument(
        "--show", type=int, metavar="SEED", help="print this scenario of the first engine instead"
    )
    parser.add_argument(
        "--unused", action="store_true", help="list the templates that no run has reached"
    )
    args = parser.parse_args()
    sample = Sample()
    for name, count in (x.rsplit("=", 1) for x in args.samples):
        kind, _, engine = name.partition(":")
        generator = other_runs.GENERATORS.get(kind)
        engine = engine if generator else name
        path = engine if engine == "native" else str(Path(engine).resolve())
        if args.show:
            text = generator(args.show, path) if generator else scenario(args.show, path).text()
            print(text, end="")
            return 0
        before, programs = len(sample.problems), (args.wavetank.resolve(), args.print_claims)
        if generator:
            seeds = range(args.first_seed, args.first_seed + int(count))
            check_other(*programs, generator, seeds, path, sample)
        else:
            check(*programs, args.first_seed, int(count), path, sample)
        seeds = {x.split(":")[0] for x in sample.problems[before:]}
        print(
            *sample.problems[before:],
            f"{name}: {len(seeds)} of {count} runs have a false or unknown claim",
            sep="\n",
            flush=True,
        )
    kinds, unused = reason.kinds | summary.kinds, templates.unused(sample.lines)
    print(
        f"{sample.kinds.total()} claims, of {len(kinds & set(sample.kinds))} of the "
        f"{len(kinds)} kinds"
    )
    print(f"{len(unused)} of the {len(templates.templates())} templates were not reached")
    for text, name in unused.items() if args.unused else ():
        print(f"  {name}: {text}")
    return int(bool(sample.problems))


if __name__ == "__main__":
    sys.exit(main())

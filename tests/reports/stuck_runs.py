#!/usr/bin/env python3
"""Verifies "Why it waits" on random stuck runs.

Each run has random faults and awaits a goal. If it stays stuck, it runs twice more: with only
the faults whose lines the explanation names, and without them.
"""

import argparse
import random
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record

FAULTS = [
    "cut {} -> {}",
    "cut {} <-> {}",
    "cut {} <-> {}",
    "isolate {}",
    "hold {} -> {}",
    "crash {}",
    "crash {}",
    "pause {}",
    "hold disk {}",
    "disk {} full",
    "fail app {}",
]
WRITE = 'request ada "add 1" as it'
GOALS = [("", "leader"), (WRITE, "it ok"), (WRITE, "n1 commit at least 2"), (WRITE, 'n2 state "1"')]
LEADER_GOALS = [
    ('read n1 "get" as it', "it ok"),
    ("transfer n1 -> n2 as it", "it ok"),
    ("remove n2 at n1 as it", "it ok"),
]
REQUIRED_PERCENT = 95


@dataclass
class Scenario:
    """Its lines, and the numbers of those that are faults."""

    lines: list[str]
    faults: set[int]

    def text(self, kept: set[int]) -> str:
        """The scenario with only these faults; line numbers stay."""
        removed = self.faults - kept
        return "".join(
            ("" if i in removed else line) + "\n" for i, line in enumerate(self.lines, 1)
        )


def generate(rng: random.Random, seconds: int) -> Scenario:
    """A cluster that would reach its goal without the faults."""
    nodes = [f"n{i + 1}" for i in range(rng.choice([3, 3, 5]))]
    elected = rng.choice([True, True, False])
    lines = [f"cluster {len(nodes)}", "preset elected n1" * elected]
    lines[1:1] = [
        f"option {name} {rng.choice(['on', 'off'])}" for name in ("pre_vote", "check_quorum")
    ]
    first = len(lines) + 1
    stopped = set()
    for _ in range(rng.randint(2, len(nodes) + 3)):
        fault, pair = rng.choice(FAULTS), rng.sample(nodes, 2)
        if pair[0] not in stopped:
            lines.append(fault.format(*pair))
        if fault.startswith(("crash", "pause")):
            stopped.add(pair[0])
    action, goal = rng.choice(GOALS + LEADER_GOALS * (elected and "n1" not in stopped))
    return Scenario(
        [*lines, action, f"await {goal} within {seconds}s"], set(range(first, len(lines) + 1))
    )


def paragraph(report: str) -> list[str]:
    """The lines of "Why it waits"; none if the report lacks it."""
    found = re.search(r"^Why it (?:waits|failed)\n((?:  .*\n)+)", report, re.MULTILINE)
    return [line[2:] for line in found[1].splitlines()] if found else []


def run_all(command: list[str], texts: dict[int, str]) -> dict[int, list[str]]:
    """The explanation of each scenario that waits in vain."""
    with tempfile.TemporaryDirectory() as folder:
        for number, text in texts.items():
            Path(folder, f"{number}.scenario").write_text(text, encoding="utf-8")
        done = subprocess.run(
            ["env", "COLUMNS=", *command, "--no-trace", "-j", "1", folder],
            capture_output=True,
            text=True,
            check=False,
        )
    if done.returncode not in (0, 1):
        raise RuntimeError(done.stderr)
    parts = re.split(r"^failed +\S*?(\d+)  ", done.stdout, flags=re.MULTILINE)
    return {
        int(name): paragraph(report)
        for name, report in zip(parts[1::2], parts[2::2], strict=True)
        if "did not hold within" in report
    }


def verify(command: list[str], count: int, seed: int, seconds: int) -> tuple[bool, str]:
    """Whether the explanations are good enough, and the figures with every counterexample."""
    rng = random.Random(seed)
    runs = [generate(rng, seconds) for _ in range(count)]
    stuck = run_all(command, {i: run.text(run.faults) for i, run in enumerate(runs)})
    named = {}
    for i, lines in stuck.items():
        places = " ".join(re.findall(r"lines? [\d, and]+", " ".join(lines)))
        named[i] = runs[i].faults & set(map(int, re.findall(r"\d+", places)))
    alone = run_all(command, {i: runs[i].text(named[i]) for i in stuck})
    without = run_all(command, {i: runs[i].text(runs[i].faults - named[i]) for i in stuck})
    named_count, fault_count = (
        sum(map(len, named.values())),
        sum(len(runs[i].faults) for i in stuck),
    )
    wrong = [i for i in stuck if i not in alone or not named[i]]
    report = "".join(runs[i].text(runs[i].faults) + "\n".join(stuck[i]) + "\n\n" for i in wrong)
    report += (
        f"{len(stuck)} of {count} runs are stuck; "
        f"{named_count} of their {fault_count} faults are named\n"
        f"{len(stuck) - len(wrong)} stay stuck with the named lines alone\n"
        f"{len(stuck) - len(without)} go on without the named lines"
    )
    record("explanations.stays-stuck", f"{len(stuck) - len(wrong)} of {len(stuck)}")
    record("explanations.goes-on", f"{len(stuck) - len(without)} of {len(stuck)}")
    sufficient = 100 * (len(stuck) - len(wrong)) >= REQUIRED_PERCENT * len(stuck)
    selective = named_count < 0.8 * fault_count  # naming every fault would always suffice
    return sufficient and selective and all(
        len(lines) in range(1, 5) for lines in stuck.values()
    ), report


def main() -> None:
    """Prints the figures; the exit code is 1 if they are too low."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--engine")
    parser.add_argument("--count", type=int, default=400)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=int, default=20, help="of virtual time for each goal")
    args = parser.parse_args()
    command = [args.program, "run", *(["--engine", args.engine] if args.engine else [])]
    good, report = verify(command, args.count, args.seed, args.seconds)
    print(report)
    sys.exit(not good)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Verifies "Why it waits" on random stuck runs.

Each run has random faults and awaits a goal. If it stays stuck, it runs twice more: with only
the faults whose lines the explanation names, and without them.
"""

import argparse
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record
from tests.support import random_scenarios

REQUIRED_PERCENT = 95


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
    engine = command[-1] if "--engine" in command else "native"
    runs = [random_scenarios.stuck(seed * count + i, engine, seconds) for i in range(count)]
    stuck = run_all(command, {i: run.text() for i, run in enumerate(runs)})
    named = {}
    for i, lines in stuck.items():
        places = " ".join(re.findall(r"lines? [\d, and]+", " ".join(lines)))
        numbers = set(map(int, re.findall(r"\d+", places)))
        named[i] = {fault for fault in runs[i].faults if numbers & set(fault.begin)}
    alone = run_all(command, {i: runs[i].text(set(runs[i].faults) - named[i]) for i in stuck})
    without = run_all(command, {i: runs[i].text(named[i]) for i in stuck})
    named_count, fault_count = (
        sum(map(len, named.values())),
        sum(len(runs[i].faults) for i in stuck),
    )
    wrong = [i for i in stuck if i not in alone or not named[i]]
    report = "".join(runs[i].text() + "\n".join(stuck[i]) + "\n\n" for i in wrong)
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

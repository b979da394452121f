#!/usr/bin/env python3
"""Scores the reports of failed lines, on the built-in core and on libraries.

One sample crosses every kind of fault with ten stories, and asks whether the reason cites the
fault's line on every engine.  The other asks whether the reports of wrong_scenarios.txt fit a
terminal.  With --show, it prints the reasons, so that their truth can be judged.
"""

import argparse
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROWS, COLUMNS = 23, 80
FAULTS = [
    "crash {a}", "shutdown {a}", "pause {a}", "isolate {a}", "partition {a} | {b} {c}",
    "cut {a} -> {b} {c}", "cut {b} {c} -> {a}", "cut {a} <-> {b}", "hold {a} <-> {b} {c}",
    "hold {a} -> {b} {c} AppendEntries", "hold {a} -> {b} {c} RequestVote",
    "link {a} <-> {b} {c} loss 95%",
    "link {a} <-> {b} {c} latency {ms}ms", "hold disk {a}", "hold persisted {a}",
    "disk {a} slow {ms}ms", "disk {a} fail", "disk {a} full", "fail app {a}", "skew {a} +2s",
    "skew {a} -5s", "drift {a} -50%", "drop all", "delay all {ms}ms", "corrupt all",
    "remove {a}", "demote {a}",
]  # fmt: skip
STORIES = [
    "FAULT; timeout n1; await n1 leader within 100ms",
    'elect n1; FAULT; propose n1 "add 1" as w; await w ok within 100ms',
    'elect n1; propose n1 "add 1" as w; FAULT; settle; expect w ok',
    'elect n1; FAULT; request ann "add 1"; await all state "1" within 400ms',
    'elect n1; converge; FAULT; read n1 "get" as r; await r ok within 100ms',
    "elect n1; FAULT; advance 2s; heal; advance 1s; expect n1 leader term 1",
    "elect n1; FAULT; crash n1; await leader within 1s",
    "elect n1; converge; FAULT; transfer n1 -> n2; await n2 leader within 100ms",
    'elect n1; crash n3; propose n1 "add 1"; settle; restart n3; FAULT; '
    'await n3 state "1" within 400ms',
    "elect n1; FAULT; advance 1s; expect all follows n1",
]


def report_of(program: str, script: str, engine: str, columns: int = 0) -> str:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "my_story.scenario").write_text(script.replace("; ", "\n") + "\n", "utf-8")
        command = [program, "run", *(["--engine", engine] if engine else []), "my_story.scenario"]
        env = os.environ | {"COLUMNS": str(columns)}
        return subprocess.run(
            command, cwd=folder, env=env, text=True, capture_output=True, check=False
        ).stdout


def reason_in(report: str) -> str:
    found = re.search(r"^Why it \w+\n((?:  .*\n)+)", report, re.MULTILINE)
    return " ".join(found[1].split()) if found else ""


def cited_lines(reason: str) -> set[int]:
    lists = re.findall(r"\blines? ((?:\d+(?:, | and )?)+)", reason)
    return {int(number) for number in re.findall(r"\d+", " ".join(lists))}


def fits(report: str) -> bool:
    """The repairs follow the reason, so its heading decides."""
    return any(line.startswith("Why it ") for line in report.splitlines()[-ROWS:])


def reasons_if_all_fail(program: str, script: str, engines: list[str]) -> list[str]:
    """Empty unless the last line fails on every engine."""
    reasons = []
    for engine in engines:
        report = report_of(program, script, engine)
        if not re.match(rf"failed +\S+ +line {script.count('; ') + 1}: expected", report):
            return []
        reasons.append(reason_in(report))
    return reasons


def cross_faults(args: argparse.Namespace, engines: list[str]) -> list[bool]:
    rng = random.Random(args.seed)
    results = []
    for story in STORIES:
        line = 2 + story.split("; ").index("FAULT")
        for form in FAULTS:
            a, b, c = rng.sample(["n1", "n2", "n3"], 3)
            fault = form.format(a=a, b=b, c=c, ms=rng.choice([120, 400, 900]))
            script = "cluster 3; " + story.replace("FAULT", fault)
            if reasons := reasons_if_all_fail(args.program, script, engines):
                results.append(all(line in cited_lines(reason) for reason in reasons))
                if args.show or not results[-1]:
                    print("cited" if results[-1] else "MISSED", script)
                    print(*(f"  {reason}" for reason in dict.fromkeys(reasons)), sep="\n")
    return results


def fit_screens(args: argparse.Namespace, engines: list[str]) -> list[bool]:
    results = []
    for script in args.scenarios.read_text("utf-8").splitlines():
        reports = [report_of(args.program, script, engine, COLUMNS) for engine in engines]
        assert reports[0].startswith("failed"), script
        failed = [report for report in reports if report.startswith("failed")]
        results.append(all(map(fits, failed)))
        if args.show or not results[-1]:
            print("fits" if results[-1] else f"MISSED {[fits(r) for r in failed]}", script)
            texts = (r.partition("\n\n")[2].partition("What next")[0] for r in failed)
            print(*dict.fromkeys("  " + " ".join(text.split()) for text in texts), sep="\n")
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("libraries", nargs="*", type=os.path.abspath)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument(
        "--scenarios", type=Path, default=Path(__file__).with_name("wrong_scenarios.txt")
    )
    parser.add_argument("--only", choices=["cited", "fits"])
    parser.add_argument("--show", action="store_true")
    args = parser.parse_args()
    is_good = True
    for name, sample, percent in (("cited", cross_faults, 95), ("fits", fit_screens, 90)):
        if args.only in (None, name):
            results = sample(args, ["", *args.libraries])
            score = f"{sum(results)} of {len(results)}"
            print(f"{name}: {score}")
            is_good &= bool(results) and 100 * sum(results) >= percent * len(results)
    return int(not is_good)


if __name__ == "__main__":
    sys.exit(main())

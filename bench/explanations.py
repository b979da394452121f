#!/usr/bin/env python3
"""Tests the causes in reports and pictures against reruns, and fails if a target is missed.

Pale lines: each line that a picture draws pale is deleted, and the run must fail as before.
Faults that a proof has cleared are needless only together.  So it is also enough if the run breaks
the same rule without all of its pale lines, while it skips the lines that are then impossible.
Guilty steps: a run is repeated without its planted bug. The step in which the two traces first
differ must be among the causes in the report and in :why.

The runs are the shrunk findings of planted bugs, the stored findings of libraries, and scenarios
of the catalogue that fail with a planted bug. The program is $WAVETANK, or build/wavetank.

A guilty step is missed when the bug's first effect was harmless, or when more than 14 steps are
nearer to the violation. Nearly all pale lines of these runs are expectations, so
tests/reports/test_guilty_steps.py tests pale commands in random scenarios."""

import argparse
import json
import os
import random
import re
import statistics
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
PROGRAM = os.environ.get("WAVETANK") or str(ROOT / "build/wavetank")
INPUTS = {"deliver", "timer", "request", "crash", "restart", "resume", "command"}
STEP_ROW = re.compile(r"^ {2}[ >] E(\d+) ", re.MULTILINE)
Event = dict[str, Any]


@dataclass
class Score:
    """The counts of one kind of run, and a line for each miss."""

    counts: Counter[str] = field(default_factory=Counter)
    misses: list[str] = field(default_factory=list)
    report_lines: list[int] = field(default_factory=list)
    step_shares: list[float] = field(default_factory=list)

    def share(self, part: str, whole: str) -> float:
        return self.counts[part] / self.counts[whole] if self.counts[whole] else 1.0

    def figure(self, part: str, whole: str) -> str:
        return f"{self.counts[part]} of {self.counts[whole]} ({self.share(part, whole):.1%})"


def wavetank(folder: Path, *args: str, stdin: str = "") -> str:
    done = subprocess.run(
        [PROGRAM, *args],
        cwd=folder,
        input=stdin,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
        env={**os.environ, "WAVETANK_FEATURES": str(ROOT / "features")},
    )
    if done.returncode not in {0, 1, 2, 3}:
        sys.exit(f"wavetank {' '.join(args)}: exit code {done.returncode}\n{done.stderr}")
    return done.stdout


def run_all(folder: Path, texts: dict[str, str], options: list[str]) -> dict[str, str]:
    """Runs the scenarios in a new folder, and returns the report of each that fails."""
    folder.mkdir()
    for name, text in texts.items():
        (folder / f"{name}.scenario").write_text(text, encoding="utf-8")
    out = wavetank(folder, "run", "-q", "-j1", *options, ".") if texts else ""
    parts = re.split(r"^(?:failed|violation|no progress)  +(\S+)  .*\n", out, flags=re.MULTILINE)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def trace_path(folder: Path, name: str) -> Path:
    return folder / f"out/json/{name}.trace.jsonl"


def read_trace(folder: Path, name: str) -> list[Event]:
    """The header, so that an event stands at its seq; the events; the footer."""
    path = trace_path(folder, name)
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    return [json.loads(line) for line in lines]


def failure_of(trace: list[Event]) -> object:
    """What must stay the same when a line is deleted."""
    for event in trace:
        if event.get("kind") == "violation":
            return event["rule"], event["line"]
        if event.get("kind") == "expect" and event["passed"] in {"no", False}:
            return event["condition"], event["actual"], event["line"]
    return (trace[-1]["result"], trace[-1]["why"].split(":")[0]) if trace else None


# ---- pale lines ----


def drawn_groups(folder: Path, name: str) -> Iterator[ET.Element]:
    for path in sorted(folder.glob(f"out/svg/{name}_*.svg")):
        if re.fullmatch(r"[\d_.-]+", path.stem[len(name) :]):
            yield from ET.parse(path).iter("{http://www.w3.org/2000/svg}g")


def without(text: str, numbers: set[int]) -> str:
    return "\n".join("" if n in numbers else line for n, line in enumerate(text.split("\n"), 1))


def rule_of(trace: list[Event]) -> str | None:
    return next((event["rule"] for event in trace if event.get("kind") == "violation"), None)


def score_pale(folder: Path, texts: dict[str, str], options: list[str], score: Score) -> None:
    variants: dict[str, str] = {}
    failures: dict[str, object] = {}
    without_all: dict[str, str] = {}
    for name, text in texts.items():
        groups = list(drawn_groups(folder, name))
        pale = [g for g in groups if g.get("class") == "pale"]
        trace = read_trace(folder, name)
        score.counts["runs"] += 1
        score.counts["arrows"] += sum("data-id" in g.attrib for g in groups)
        score.counts["pale arrows"] += sum("data-id" in g.attrib for g in pale)
        commands = {e["line"] for e in trace if e.get("kind") == "command"}
        pale_lines = {int(g.attrib["data-line"]) for g in pale if "data-line" in g.attrib}
        if pale_lines and rule_of(trace):
            strict = re.sub(r"(?m)^tolerant$", "", without(text, pale_lines))
            without_all[name] = re.sub(r"(?m)^cluster .*", r"\g<0>\ntolerant", strict)
        for line in sorted(pale_lines):
            variants[f"{name}-{line}"] = without(text, {line})
            failures[f"{name}-{line}"] = failure_of(trace)
            score.counts["pale commands"] += line in commands
    run_all(folder / "without_line", variants, options)
    run_all(folder / "without_all", without_all, options)
    cleared = {
        name
        for name in without_all
        if rule_of(read_trace(folder / "without_all", name)) == rule_of(read_trace(folder, name))
    }
    broken = set()
    for variant, failure in failures.items():
        score.counts["pale lines"] += 1
        name = variant.rsplit("-", 1)[0]
        if name in cleared or failure_of(read_trace(folder / "without_line", variant)) == failure:
            score.counts["needless lines"] += 1
        else:
            broken.add(name)
            score.misses.append(f"a pale line is necessary: {variant} {' '.join(options)}")
    score.counts["sound runs"] += len(texts) - len(broken)


# ---- guilty steps ----


def step_of(trace: list[Event], seq: int) -> list[int]:
    """The event and its causes, back to the input that its server was handling."""
    path = [seq]
    while trace[path[-1]]["kind"] not in INPUTS and trace[path[-1]]["cause"]:
        path.append(trace[path[-1]]["cause"])
    return path


def guilty_step(buggy: list[Event], correct: list[Event]) -> list[int]:
    """The step in which the traces first differ. The bug may add an event or omit one."""
    seq = next(i for i in range(1, len(buggy)) if buggy[i] != correct[i])
    steps = [step_of(t, seq) for t in (buggy, correct) if "seq" in t[seq]]
    begun = [[at for at in step if at < seq] for step in steps if step[-1] < seq]
    if buggy[seq]["kind"] != "violation" and steps[0][-1] < seq:
        begun[0].append(seq)
    return max(begun, key=min) if begun else [seq]


def score_guilty(
    folder: Path, texts: dict[str, str], reports: dict[str, str], bug: str, score: Score
) -> None:
    traces = {name: read_trace(folder, name) for name in reports}
    violating = {name: texts[name] for name, t in traces.items() if t[-1]["result"] == "violation"}
    run_all(folder / "without_bug", violating, [])
    for name in violating:
        correct = read_trace(folder / "without_bug", name)
        if correct[1:-1] == traces[name][1:-1]:  # the scenario's own fault causes the violation
            continue
        step = set(guilty_step(traces[name], correct))
        violation = next(e["seq"] for e in traces[name] if e.get("kind") == "violation")
        path = str(trace_path(folder, name))
        why = wavetank(folder, "replay", "--step", "--at", str(violation), path, stdin=":why\n")
        causes = [
            reports[name].partition("\nHow it came to this\n")[2].partition("\n\n")[0],
            why.partition("\nCauses\n")[2],
        ]
        rows = [{int(seq) for seq in STEP_ROW.findall(text)} for text in causes]
        inputs = sum(e.get("kind") in INPUTS - {"command"} for e in traces[name][:violation])
        score.counts["violations"] += 1
        short = wavetank(folder, "run", "--no-trace", "--bug", bug, f"{name}.scenario")
        score.report_lines.append(short.count("\n"))
        score.step_shares.append(min(1.0, len(rows[0]) / max(1, inputs)))
        if step & rows[0] and step & rows[1]:
            score.counts["guilty steps"] += 1
        else:
            score.misses.append(f"the guilty step E{min(step)} is not shown: {name} --bug {bug}")


# ---- the runs ----


def read_scenario(path: Path) -> str:
    """The text, so that it runs in any folder and stops at its violation without a planted bug."""
    text = path.read_text(encoding="utf-8")
    text = re.sub(r"^ *(bug|expect violation) .*", "", text, flags=re.MULTILINE)
    text = re.sub(r"^prepare ", "section ", text, flags=re.MULTILINE)  # so each line is drawn
    return re.sub(r'^include "', f'include "{path.parent}/', text, flags=re.MULTILINE)


def findings_of(folder: Path, bug: str, seeds: str) -> dict[str, str]:
    wavetank(folder, "fuzz", "-j1", "--bug", bug, "--seeds", seeds, "--found", f"found-{bug}")
    paths = sorted(folder.glob(f"found-{bug}/**/*.scenario"))
    return {path.stem: read_scenario(path) for path in paths}


def catalogue_failures(folder: Path, bug: str, most: int, seed: str) -> dict[str, str]:
    """The bug's own scenario, and a sample of the others that fail with it."""
    catalogue = ROOT / "scenarios"
    out = wavetank(folder, "run", "-q", "-j1", "--no-trace", "--bug", bug, str(catalogue))
    failing = re.findall(r"^(?:failed|violation)  +(\w+/\w+)  ", out, flags=re.MULTILINE)
    others = [name for name in failing if not name.startswith("bugs/")]
    names = random.Random(f"{bug} {seed}").sample(others, min(most, len(others)))
    names += [f"bugs/{bug}"]
    return {n.replace("/", "."): read_scenario(catalogue / f"{n}.scenario") for n in names}


def score_bug(folder: Path, texts: dict[str, str], bug: str, score: Score) -> None:
    reports = run_all(folder, texts, ["--verbose", "--svg", "--bug", bug])
    score_pale(folder, {name: texts[name] for name in reports}, ["--bug", bug], score)
    score_guilty(folder, texts, reports, bug, score)


def score_library(folder: Path, name: str, engine: str, score: Score) -> None:
    paths = sorted(ROOT.glob(f"sim/engines/{name}/found/*.scenario"))
    texts = {path.stem: read_scenario(path) for path in paths}
    reports = run_all(folder, texts, ["--svg", "--engine", engine])
    if not reports:
        sys.exit(f"no finding of {name} fails on {engine}")
    score_pale(folder, {name: texts[name] for name in reports}, ["--engine", engine], score)


def planted_bugs() -> list[str]:
    source = (ROOT / "raft/bugs.h").read_text(encoding="utf-8")
    return re.findall(r'^    X\(\w+, "(\w+)"', source, flags=re.MULTILINE)


def print_scores(scores: dict[str, Score]) -> bool:
    """Returns whether all targets are met."""
    both = Score(scores["findings"].counts + scores["catalogue"].counts)
    for kind, score in scores.items():
        print(*score.misses, f"{kind}: {score.counts['runs']} failing runs", sep="\n")
        print(f"  runs without a necessary pale line  {score.figure('sound runs', 'runs')}")
        print(
            f"  pale lines that can be deleted      {score.figure('needless lines', 'pale lines')}"
        )
        print(f"  pale lines that are commands        {score.counts['pale commands']}")
        print(f"  pale arrows                         {score.figure('pale arrows', 'arrows')}")
        if score.report_lines:
            guilty = score.figure("guilty steps", "violations")
            print(f"  guilty steps shown                  {guilty}")
            print(
                f"  median lines of a report            {statistics.median(score.report_lines):.0f}"
            )
            print(
                f"  median share of the steps shown     {statistics.median(score.step_shares):.0%}"
            )
    print(f"guilty steps shown in all: {both.figure('guilty steps', 'violations')}")
    others = scores["catalogue"]
    return (
        scores["findings"].share("sound runs", "runs") == 1
        and scores["libraries"].share("sound runs", "runs") == 1
        and others.share("sound runs", "runs") >= 0.95
        and others.share("needless lines", "pale lines") >= 0.95
        and others.share("pale arrows", "arrows") >= 1 / 3
        and both.share("guilty steps", "violations") >= 0.9
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", default="1..1000", help="of the search for each bug")
    parser.add_argument("--bug", action="append", help="only this bug; may be repeated")
    parser.add_argument("--sample", type=int, default=8, help="catalogue scenarios for each bug")
    parser.add_argument(
        "--library",
        nargs=2,
        action="append",
        default=[],
        metavar=("FOLDER", "ENGINE"),
        help="also the findings in sim/engines/FOLDER/found, on this engine",
    )
    args = parser.parse_args()
    scores = {kind: Score() for kind in ("findings", "libraries", "catalogue")}
    with tempfile.TemporaryDirectory(prefix="wavetank-") as name:
        work = Path(name)
        for bug in args.bug or planted_bugs():
            findings = findings_of(work, bug, args.seeds)
            score_bug(work / f"findings-{bug}", findings, bug, scores["findings"])
            failures = catalogue_failures(work, bug, args.sample, args.seeds)
            score_bug(work / f"catalogue-{bug}", failures, bug, scores["catalogue"])
        for library, engine in args.library:
            score_library(work / library, library, engine, scores["libraries"])
    sys.exit(0 if print_scores(scores) else "a target is missed")


if __name__ == "__main__":
    main()

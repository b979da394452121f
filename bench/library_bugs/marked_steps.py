#!/usr/bin/env python3
"""Measures the steps that a report marks, on one-line mutants of two Go libraries.

The truth is the first call in which the mutant answers otherwise than the unchanged library, in
the mutant's shrunk finding.  It should not be pale, and no step may be called guilty in which the
unchanged library, given the same calls, does the same, except for its own bug.  The marks are only
counted, because a crash or a wait often gets none.  guilty_marks.py has the targets for them.

A second call uses the mutants and findings of the first, and takes a few seconds.
The program is $WAVETANK, by default build-release/wavetank.  Needs Linux and Go.

The mutants are in the Go template's Raft, and in the election, replication and commit functions of
hashicorp/raft.  One is kept if a very short search has a finding for it.
"""

import base64
import json
import re
import subprocess
import zlib
from dataclasses import dataclass
from pathlib import Path

import go_mutants
import mutant_findings
from detection import argument_parser, exit_with
from edited_library import BenchmarkError
from first_difference import Call, compare

from bench.figure_record import record
from tools.testing.mutants import Mutant

PALE_PERCENT, MARKS_MAX = 5, 3
RUNS = {"template": 180, "hashicorp": 20}
# The rules were developed on the first mutants of these seeds.  Later samples leave them out.
DEVELOPMENT_DRAWS = {"template": {1: 43, 2: 40}, "hashicorp": {1: 30, 2: 38}}
# The unchanged hashicorp/raft really breaks this rule (found/deposed_leader_appends.scenario).
TRUE_DEEDS = {"hashicorp": r"is follower, and appends \S+ for a client"}
MARKED_STEP = re.compile(
    r"^  > E(\d+) .*\n(?: {10}.*\n)*( {8}! .*(?=\n {8}! ))?", re.MULTILINE
)


@dataclass
class Outcome:
    """What one report and its page say about the truth."""

    truth: str
    is_marked: bool
    states_rule: bool
    is_pale: bool
    has_pale_steps: bool
    false_rules: list[str]

    def __str__(self) -> str:
        words = [f"{self.truth:8}", "marked" if self.is_marked else "MISSED"]
        words += ["with a rule"] if self.states_rule else []
        words += ["PALE"] if self.is_pale else []
        return " ".join(words + [f"FALSE: {rule}" for rule in self.false_rules])


def wavetank(program: Path, folder: Path, *arguments: str) -> str:
    done = subprocess.run(
        [program, *arguments], cwd=folder, capture_output=True, text=True, check=False
    )
    if done.returncode not in {0, 1, 2, 3}:
        raise BenchmarkError(f"wavetank {' '.join(arguments)} in {folder}:\n{done.stderr}")
    return done.stdout + done.stderr


def strong_events(page: Path) -> set[int]:
    """The events that the page and the pictures do not draw pale; none if nothing is pale."""
    packed = page.read_text("utf-8").split('id="data">')[1].split("<")[0]
    data = json.loads(zlib.decompress(base64.b64decode(packed), wbits=47))
    return set(data["documents"][0].get("dependencies", []))


def false_rules(marks: dict[int, str], calls: list[Call]) -> list[str]:
    """A mark without a call is about a first start, which has no event."""
    found = []
    for seq, deed in marks.items():
        own = [c for c in calls if seq in c.events] or [c for c in calls if not c.events]
        if deed and not any(call.differs for call in own):
            found.append(f"E{seq} {deed.strip(' !')}")
    return found


def measure(program: Path, folder: Path, unchanged: Path, true_deed: str | None) -> Outcome:
    engine = ["--engine=./engine", "--engine-log=calls", "--engine-timeout=3"]
    report = wavetank(program, folder, "run", *engine, "finding.scenario")
    (folder / "report.txt").write_text(report, "utf-8")
    path = folder / "out/json/finding.trace.jsonl"
    trace = [json.loads(line) for line in path.read_text("utf-8").splitlines()]
    wavetank(program, folder, "render", "--html", "--out=page", str(path))
    strong = strong_events(next(folder.glob("page/**/*.html")))
    calls = compare(folder / "calls", trace, unchanged)
    truth = next((call.events for call in calls if call.differs), set())
    marks = {int(seq): deed for seq, deed in MARKED_STEP.findall(report)}
    own = {seq for seq in truth if trace[seq]["kind"] != "command"}
    inputs = {e["seq"] for e in trace if e.get("kind") in {"deliver", "timer"}}
    return Outcome(
        truth=f"E{min(own)}" if own else "no step",
        is_marked=bool(truth & marks.keys()) and len(marks) <= MARKS_MAX,
        states_rule=any(marks.get(seq) for seq in truth),
        is_pale=bool(strong and own and not own & strong),
        has_pale_steps=bool(strong and inputs - strong),
        false_rules=[
            rule
            for rule in false_rules(marks, calls)
            if not (true_deed and re.search(true_deed, rule))
        ],
    )


def draw_unused(library: mutant_findings.Source, seed: int) -> list[Mutant]:
    used: list[Mutant] = []
    for earlier, count in DEVELOPMENT_DRAWS[library.name].items():
        if earlier < seed:
            used += [m for m in mutant_findings.draw(library, earlier) if m not in used][:count]
    return [mutant for mutant in mutant_findings.draw(library, seed) if mutant not in used]


def print_figures(outcomes: list[Outcome]) -> bool:
    """Returns whether all targets are met."""
    total = len(outcomes)
    marked, pale = sum(o.is_marked for o in outcomes), sum(o.is_pale for o in outcomes)
    wrong = sum(len(o.false_rules) for o in outcomes)
    print(f"{total} mutants have a finding")
    print(f"  the true step is marked              {marked}")
    print(f"    with a rule                        {sum(o.states_rule for o in outcomes)}")
    print(f"  the true step is pale                {pale} (at most {PALE_PERCENT}%)")
    print(f"    other steps are pale               {sum(o.has_pale_steps for o in outcomes)}")
    print(f"  rules that the original breaks, too  {wrong} (none)")
    record("explanations.pale", f"{pale} of {total}")
    return total > 0 and 100 * pale <= PALE_PERCENT * total and not wrong


def main() -> bool:
    parser = argument_parser(__doc__, RUNS)
    parser.add_argument("--seed", type=int, default=13, help="chooses the sample (default: 13)")
    parser.add_argument("--template", type=int, default=36, help="mutants of the Go template")
    parser.add_argument("--hashicorp", type=int, default=10, help="mutants of hashicorp/raft")
    options = parser.parse_args()
    outcomes = []
    for name, count in ("template", options.template), ("hashicorp", options.hashicorp):
        if not count:
            continue
        library = mutant_findings.open_library(name, options.work)
        runs = options.search_runs or RUNS[name]
        findings = mutant_findings.Findings(library, options.program, runs)
        drawn = draw_unused(library, options.seed)
        if options.names:
            drawn = [mutant for mutant in drawn if go_mutants.name_of(mutant) in options.names]
        for _, folder in findings.sample(drawn, count):
            true_deed = TRUE_DEEDS.get(name)
            outcomes.append(measure(options.program, folder, findings.unchanged, true_deed))
            print(f"{name:10}{folder.name:28}{outcomes[-1]}", flush=True)
    return print_figures(outcomes)


if __name__ == "__main__":
    exit_with(main)

"""Checks what a report says about the causes of its failure, by runs of its own.

    problems(program, scenario, report, folder)

It edits the scenario as the report's reader would, and reads only the traces of those runs.  The
scenario has one command on each line, and no definitions."""

import json
import re
import subprocess
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

FAULT = re.compile(
    r"(?!.* ok$)(crash|shutdown|isolate|cut|partition|hold|pause|link|disk|ignore|refuse|drop"
    r"|duplicate|delay|reorder|skew|drift|fail|inject|corrupt|snapshot|transfer|step_down"
    r"|remove|add|promote|demote|reconfigure|leave|restart .* (wiped|from|forcing))\b"
)
SET_UP = re.compile(r"(scenario|cluster|engine|bug|seed|option|preset|tolerant|learner|spare)\b")
OWN_SEED = r"(?P<own_seed> \(shown only for this seed\))?"
VIOLATION = re.compile(
    r"^It (?:fails in the same way (?:with only (?P<kept>\d+) of|(?P<none>without))"
    rf"|needs(?: each of)?) its (?:only fault|(?P<all>\d+) faults){OWN_SEED}"
    r"(?:, but with only (?P<seeds>\d) of 3 other seeds,\n"
    r"so a line may only shift the timing)?[.:]\n(?P<rows>(?: +\d+  .*\n)*)",
    re.M,
)
LINES = r"lines? \d+(?:(?:, | and )\d+)*"
PASSING = re.compile(
    rf"^It passes without (?P<ways>{LINES}(?:, or without {LINES})*){OWN_SEED}[.:]\n"
    r"(?P<rows>(?: +\d+  .*\n)*)",
    re.M,
)
SHORTEST = re.compile(r"^Shortest form, one way to this failure:\n(?P<text>(?:  .*\n)+)", re.M)
ANY = re.compile(r"^(?:It (?:fails|needs|passes)|Shortest) .*", re.M)

type Ending = tuple[str, ...]
PASSED: Ending = ("passed",)


@dataclass
class Subject:
    program: Path | str
    text: str
    folder: Path
    options: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.lines = dict(enumerate((x.strip() for x in self.text.splitlines()), 1))
        seed = re.search(r"^seed (\d+)", self.text, re.M)
        own = int(seed[1]) if seed else 1
        self.other_seeds = [x for x in (1, 2, 3, 4) if x != own][:3]

    def ending_of(self, text: str, seed: int | None = None) -> Ending:
        (self.folder / "judged.scenario").write_text(text, "utf-8")
        seeding = ["--seed", str(seed)] if seed else []
        command = [self.program, "run", "-q", *seeding, *self.options, "judged.scenario"]
        code = subprocess.run(command, cwd=self.folder, capture_output=True, check=False).returncode
        if code != 1:
            return PASSED if code == 0 else ("error",)
        rows = (self.folder / "out/json/judged.trace.jsonl").read_text("utf-8").splitlines()
        for row in rows[1:]:
            if '"kind":"violation"' in row:
                return ("violation", json.loads(row)["invariant"], json.loads(row)["rule"])
        return ("failed",)

    def without(self, gone: Iterable[int]) -> str:
        gone = set(gone)
        return "".join("\n" if n in gone else f"{x}\n" for n, x in self.lines.items())

    def faults(self) -> list[int]:
        return [n for n, x in self.lines.items() if FAULT.match(x)]

    def with_only(self, kept: Iterable[int]) -> str:
        """A restart goes with its crash, and `tolerant` skips the other repairs."""
        gone = set(self.faults()) - set(kept)
        crashed_at: dict[str, int] = {}
        for n, line in self.lines.items():
            verb, *nodes = line.split() or [""]
            if verb in {"crash", "shutdown"}:
                crashed_at |= dict.fromkeys(nodes, n)
            elif verb == "restart" and all(crashed_at.get(x) in gone for x in nodes):
                gone.add(n)
        text = self.without(gone)
        if "tolerant" in self.lines.values():
            return text
        return re.sub(r"^cluster .*", r"\g<0>\ntolerant", text, count=1, flags=re.M)


def rows_of(found: re.Match[str]) -> dict[int, str]:
    return {int(n): text for n, text in re.findall(r" +(\d+)  (.*)", found["rows"])}


def check_rows(s: Subject, found: re.Match[str]) -> Iterator[str]:
    for n, text in rows_of(found).items():
        if s.lines.get(n) != text:
            yield f"line {n} is not {text!r}"


def check_seeds(s: Subject, found: re.Match[str], violation: Ending) -> Iterator[str]:
    kept = set(rows_of(found))
    if not kept or found["own_seed"]:
        return
    failing = sum(s.ending_of(s.with_only(kept), x) == violation for x in s.other_seeds)
    if failing != int(found["seeds"] or 3):
        yield f"it fails with {failing} other seeds"
    if found["seeds"]:
        return
    for n in kept:
        if any(s.ending_of(s.with_only(kept - {n}), x) == violation for x in s.other_seeds):
            yield f"another seed does not need line {n}"


def check_violation(s: Subject, found: re.Match[str]) -> Iterator[str]:
    violation, kept = s.ending_of(s.text), set(rows_of(found))
    all_n = int(found["all"] or 1)
    if all_n != len(s.faults()):
        yield f"it has {len(s.faults())} faults"
    if len(kept) != (0 if found["none"] else int(found["kept"] or all_n)):
        yield f"it lists {len(kept)} faults"
    if violation[0] != "violation" or s.ending_of(s.with_only(kept)) != violation:
        yield "these faults are not enough"
    for n in kept:
        if s.ending_of(s.with_only(kept - {n})) == violation:
            yield f"line {n} is needless"
    yield from check_seeds(s, found, violation)
    yield from check_rows(s, found)


def check_passing(s: Subject, found: re.Match[str]) -> Iterator[str]:
    seeds = [] if found["own_seed"] else s.other_seeds
    if any(s.ending_of(s.text, seed) == PASSED for seed in seeds):
        yield "it passes with another seed anyway"
    for way in found["ways"].split(", or without "):
        fault, *repairs = map(int, re.findall(r"\d+", way))
        if any(s.ending_of(s.without([fault, *repairs]), x) != PASSED for x in [None, *seeds]):
            yield f"it does not pass without {way}"
        if repairs and s.ending_of(s.without([fault])) == PASSED:
            yield f"the repair of line {fault} can stay"
    yield from check_rows(s, found)


def count_commands(text: str) -> int:
    return sum(1 for x in text.splitlines() if x.strip() and not SET_UP.match(x.strip()))


def check_shortest(s: Subject, found: re.Match[str]) -> Iterator[str]:
    if s.ending_of(found["text"]) != s.ending_of(s.text):
        yield "it fails in another way"
    if count_commands(found["text"]) >= count_commands(s.text):
        yield "it is no shorter"


def problems(
    program: Path | str, text: str, report: str, folder: Path | str, options: Iterable[str] = ()
) -> list[str]:
    subject = Subject(program, text, Path(folder), list(options))
    checks = {VIOLATION: check_violation, PASSING: check_passing, SHORTEST: check_shortest}
    result = []
    for sentence in ANY.finditer(report):
        matches = {check: x.match(report, sentence.start()) for x, check in checks.items()}
        known = [(check, found) for check, found in matches.items() if found]
        if not known:
            result.append(f"{sentence[0]!r} has no check")
        for check, found in known:
            result += [f"{sentence[0]!r}: {problem}" for problem in check(subject, found)]
    return result

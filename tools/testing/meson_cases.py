"""Reads the test cases of a build folder from the log of `meson test`."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

Verdict = Literal["passed", "failed", "skipped"]

DETAIL_LINES_MAX = 20
PLAN = re.compile(r"^1\.\.(\d+)(?: *# *SKIP\S* *(.*))?$", re.M | re.I)
# A result line of TAP, with the comments below it.
RESULT = re.compile(r"^(ok|not ok)\b *(\d*) *(?:- )?(.*)\n?((?:#.*\n?)*)", re.M)
SKIP = re.compile(r"(.*?) *(?<!\\)# *SKIP\S* *(.*)", re.I)


@dataclass(frozen=True)
class Case:
    test: str  # the name of the Meson test, which is usually one file
    name: str  # empty if the case stands for the whole test
    verdict: Verdict
    detail: tuple[str, ...] = ()  # why it failed or was skipped

    @property
    def title(self) -> str:
        return f"{self.test}: {self.name}" if self.name else self.test


def tap_case(test: str, status: str, number: str, text: str, comments: str) -> Case:
    if status == "not ok":
        return Case(test, text or number, "failed", tuple(comments.splitlines()[:DETAIL_LINES_MAX]))
    if skip := SKIP.fullmatch(text):
        return Case(test, skip[1] or number, "skipped", (skip[2],))
    return Case(test, text or number, "passed")


def cases_of_test(test: str, result: str, stdout: str, stderr: str) -> list[Case]:
    """`result` is Meson's, such as OK or TIMEOUT. A test that prints no TAP is one case."""
    cases = [tap_case(test, *found) for found in RESULT.findall(stdout)]
    plan = PLAN.search(stdout)
    last_lines = (stdout.splitlines() + stderr.splitlines())[-DETAIL_LINES_MAX:]
    if result in ("OK", "EXPECTEDFAIL"):
        return cases if result == "OK" and cases else [Case(test, "", "passed")]
    if result == "SKIP":
        reason = plan[2] if plan else "".join(last_lines[-1:]).removeprefix("skipped: ")
        return cases or [Case(test, "", "skipped", (reason or "",))]
    # A crash, a timeout or a leak at the exit belongs to no case, and must count all the same.
    is_complete = plan is not None and int(plan[1]) == len(cases)
    if not (is_complete and any(case.verdict == "failed" for case in cases)):
        cases.append(Case(test, "", "failed", (*last_lines, f"Meson's result: {result}")))
    return cases


def read_cases(folder: Path) -> list[Case]:
    """Returns no case if the tests did not start."""
    log = folder / "meson-logs/testlog.json"
    cases: list[Case] = []
    for line in log.read_bytes().splitlines() if log.exists() else []:
        test = json.loads(line)
        # Meson puts the project and the suite before the name; how depends on its version.
        name = re.sub(r"^\S+ / |^\S+ - [^\s:]+:|^[^\s:]+:(?=\S)", "", test["name"])
        cases += cases_of_test(name, test["result"], test.get("stdout", ""), test.get("stderr", ""))
    return cases

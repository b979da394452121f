"""Reads the test cases of a build folder after `meson test`.

Meson's log has one result for each program. The cases of a unit test are in the TAP that Check
prints, and those of the test "pytest" are in its JUnit file.
"""

import json
import re
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Literal
from xml.etree import ElementTree

Verdict = Literal["passed", "failed", "skipped"]

DETAIL_LINES_MAX = 20
PLAN = re.compile(r"^1\.\.(\d+)(?: *# *SKIP\S* *(.*))?$", re.M | re.I)
# A result line of TAP, with the comments below it.
RESULT = re.compile(r"^(ok|not ok)\b *(\d*) *(?:- )?(.*)\n?((?:#.*\n?)*)", re.M)
SKIP = re.compile(r"(.*?) *(?<!\\)# *SKIP\S* *(.*)", re.I)
CPU_TIME = re.compile(r"\nCPU seconds: (\S+) (\S+)\n?$")  # the script `timed` writes it


@dataclass(frozen=True)
class Case:
    test: str  # the name of the Meson test, or the file of a Python test
    name: str  # empty if the case stands for the whole test
    verdict: Verdict
    detail: tuple[str, ...] = ()  # why it failed or was skipped
    # With child processes. The first case of a unit test has the time of the whole program.
    cpu_seconds: float | None = field(default=None, compare=False)

    @property
    def title(self) -> str:
        separator = "::" if self.test.endswith(".py") else ": "  # pytest takes this as an argument
        return f"{self.test}{separator}{self.name}" if self.name else self.test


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


def junit_case(element: ElementTree.Element) -> Case:
    """A file that pytest cannot import has its module in the place of the case's name."""
    module, name = element.get("classname", ""), element.get("name", "")
    if not module:
        module, name = name, ""
    file = module.replace(".", "/") + ".py"
    for problem in element.findall("failure") + element.findall("error"):
        text = problem.get("message", "") if name else problem.text or ""
        folders = {kept.get("value") for kept in element.findall("*/property[@name='folder']")}
        kept = [f"its folder is kept: {folder}" for folder in folders]
        return Case(file, name, "failed", (*text.splitlines()[:DETAIL_LINES_MAX], *kept))
    for skip in element.findall("skipped"):
        return Case(file, name, "skipped", (skip.get("message", ""),))
    return Case(file, name, "passed")


def timed_junit_case(element: ElementTree.Element) -> Case:
    times = element.findall("*/property[@name='cpu_seconds']")  # from tests/conftest.py
    seconds = float(times[0].attrib["value"]) if times else None
    return replace(junit_case(element), cpu_seconds=seconds)


def cases_of_pytest(junit: Path, result: str, stdout: str, stderr: str) -> list[Case]:
    elements = ElementTree.parse(junit).iter("testcase") if junit.exists() else iter([])
    cases = [timed_junit_case(element) for element in elements]
    if result != "OK" and not any(case.verdict == "failed" for case in cases):
        cases += cases_of_test("pytest", result, "", stdout + stderr)
    return cases


def read_cases(folder: Path) -> list[Case]:
    """Returns the cases of the last run, or none if the tests did not start."""
    logs = sorted(folder.glob("meson-logs/testlog*.json"), key=lambda log: log.stat().st_mtime)
    cases: list[Case] = []
    for line in logs[-1].read_bytes().splitlines() if logs else []:
        test = json.loads(line)
        # Meson puts the project and the suite before the name; how depends on its version.
        name = re.sub(r"^\S+ / |^\S+ - [^\s:]+:|^[^\s:]+:(?=\S)", "", test["name"])
        stderr = test.get("stderr", "")
        outcome = test["result"], test.get("stdout", ""), CPU_TIME.sub("", stderr)
        if name == "pytest":
            cases += cases_of_pytest(folder / "meson-logs/pytest.junit.xml", *outcome)
            continue
        first, *others = cases_of_test(name, *outcome)
        if times := CPU_TIME.search(stderr):
            seconds = sum(float(time.replace(",", ".")) for time in times.groups())
            first = replace(first, cpu_seconds=seconds)
        cases += [first, *others]
    return cases

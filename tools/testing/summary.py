"""Prints the end of tools/test and .ci/run: costs, times, skipped cases, failures and the counts.

    summary.py STAGES_FILE LEFT_OUT

stages.sh writes that file. LEFT_OUT is a sentence about what was not asked for, or empty.
Failures come late, because a CI system may keep only a log's end.
"""

import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from costs import HEADING, cost_lines
from meson_cases import Case, read_cases

LINE_CHARACTERS_MAX = 200


@dataclass
class Stage:
    seconds: int
    code: int
    title: str
    folder: str  # the build folder whose tests this stage ran, or empty


def read_stages(path: Path) -> list[Stage]:
    rows = [line.split("\t") for line in path.read_text(encoding="utf-8").splitlines()]
    return [Stage(int(seconds), int(code), title, folder) for seconds, code, title, folder in rows]


def cases_of_stage(stage: Stage) -> list[Case]:
    """A stage without tests counts only if it did not pass."""
    cases = read_cases(Path(stage.folder)) if stage.folder else []
    if stage.code and not any(case.verdict == "failed" for case in cases):
        cases.append(Case(stage.title, "", "failed", (f"exit code {stage.code}",)))
    elif stage.folder and not cases:
        cases.append(Case(stage.title, "", "failed", ("no test ran",)))
    return cases


def time_lines(stages: list[Stage]) -> list[str]:
    lines = [f"{s.seconds:5} s  {s.title}{' (failed)' if s.code else ''}" for s in stages]
    return [*lines, f"{sum(stage.seconds for stage in stages):5} s  in total"]


def skip_lines(results: list[tuple[str, Case]]) -> list[str]:
    """A case that several builds skip for the same reason gets one line."""
    folders: dict[Case, list[str]] = {}
    for folder, case in results:
        if case.verdict == "skipped":
            folders.setdefault(case, []).append(folder)
    return [f"{case.title}: {case.detail[0] or 'no reason given'}"
            + (f" [{', '.join(names)}]" if any(names) else "") for case, names in folders.items()]


def failure_lines(results: list[tuple[str, Case]]) -> list[str]:
    lines: list[str] = []
    for folder, case in results:
        if case.verdict == "failed":
            lines.append(f"{folder}: {case.title}" if folder else case.title)
            lines += ["    " + line[:LINE_CHARACTERS_MAX] for line in case.detail]
    return lines


def main() -> int:
    stages = read_stages(Path(sys.argv[1]))
    results = [(stage.folder, case) for stage in stages for case in cases_of_stage(stage)]
    for heading, lines in ((HEADING, cost_lines(case for _, case in results)),
                           ("Times", time_lines(stages)), ("Skipped", skip_lines(results)),
                           ("Failures", failure_lines(results)),
                           ("Left out", sys.argv[2].splitlines())):
        if lines:
            print(f"\n== {heading}", *lines, sep="\n")
    count = Counter(case.verdict for _, case in results)
    print(f"\n{count['passed']} passed, {count['failed']} failed, {count['skipped']} skipped")
    return 1 if count["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())

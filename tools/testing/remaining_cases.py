"""Lets a release run each test case once: in `.ci/run`, or else in the check every-case.

    remaining_cases.py passed                  prints the cases that have passed in `.ci/run`
    remaining_cases.py tests FOLDER            prints the Meson tests that have other cases
    remaining_cases.py compare LIST FOLDER…    fails if a case has neither passed nor run there

LIST is the output of `pytest --collect-only -q`. Check cannot list its cases, but each of them is
either fast or slow, and `tools/test --all` runs both kinds. Without its logs, all cases remain.
"""

import json
import sys
from collections.abc import Sequence
from pathlib import Path

from meson_cases import Case, read_cases


def recorded() -> list[Case]:
    return read_cases(Path("build-test")) + read_cases(Path("build-sanitize"))


def remaining_tests(folder: Path) -> list[str]:
    """Without the test "pytest", whose cases are named after their files.
    A unit test without slow cases is skipped as a whole in one of the two builds."""
    cases = recorded()
    done = {case.test for case in cases if case.verdict == "passed"}
    done -= {c.test for c in cases if c.verdict == "failed" or (c.name and c.verdict == "skipped")}
    tests = json.loads((folder / "meson-info/intro-tests.json").read_bytes())
    return sorted({test["name"] for test in tests} - done - {"pytest"})


def compare(listing: Path, folders: Sequence[str]) -> bool:
    cases = [case for case in recorded() if case.verdict == "passed"]
    earlier = len({case.title for case in cases})
    for folder in folders:
        if not (found := read_cases(Path(folder))):
            print(f"no test ran in {folder}")
            return False
        cases += found
    collected = [line for line in listing.read_text("utf-8").splitlines() if ".py::" in line]
    reasons = dict.fromkeys(collected, "it has no result")
    reasons |= {case.title: case.detail[0] for case in cases if case.verdict == "skipped"}
    has_run = {case.title for case in cases if case.verdict != "skipped"}
    missing = [title for title in reasons if title not in has_run]
    for title in missing:
        print(f"never ran: {title}: {reasons[title]}")
    print(f"{len(has_run)} cases ran ({earlier} of them in .ci/run), {len(missing)} never ran")
    return not missing


def main() -> int:
    step, *rest = sys.argv[1:] or [""]
    if step == "passed":
        print(*(case.title for case in recorded() if case.verdict == "passed"), sep="\n")
    elif step == "tests" and rest:
        print(*remaining_tests(Path(rest[0])), sep="\n")
    elif step == "compare" and rest:
        return not compare(Path(rest[0]), rest[1:])
    else:
        sys.exit(__doc__)
    return 0


if __name__ == "__main__":
    sys.exit(main())

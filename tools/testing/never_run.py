"""Fails if a test case was skipped in one of these build folders and ran in none of them.

    never_run.py BUILD_FOLDER…
"""

import sys
from pathlib import Path

from meson_cases import Case, read_cases


def main() -> int:
    cases: list[Case] = []
    for folder in sys.argv[1:]:
        if not (found := read_cases(Path(folder))):
            print(f"no test ran in {folder}")
            return 1
        cases += found
    has_run = {case.title for case in cases if case.verdict != "skipped"}
    reasons = {case.title: case.detail[0] for case in cases if case.title not in has_run}
    for title, reason in reasons.items():
        print(f"never ran: {title}: {reason}")
    print(f"{len(has_run)} cases ran, {len(reasons)} never ran")
    return 1 if reasons else 0


if __name__ == "__main__":
    sys.exit(main())

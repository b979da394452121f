"""Prints the costliest test files of the last runs in these build folders.

costs.py FOLDER…
"""

import sys
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path

from meson_cases import Case, read_cases

FILES_SHOWN = 20
HEADING = "Costliest test files (CPU time, with child processes)"


def cost_lines(cases: Iterable[Case]) -> list[str]:
    """A test that is no Python file has Meson's name for it."""
    seconds: dict[str, float] = defaultdict(float)
    for case in cases:
        if case.cpu_seconds is not None:
            seconds[case.test] += case.cpu_seconds
    costliest = sorted(seconds, key=lambda test: (-seconds[test], test))[:FILES_SHOWN]
    lines = [f"{seconds[test]:7.1f} s  {test}" for test in costliest]
    return lines and [*lines, f"{sum(seconds.values()):7.1f} s  all {len(seconds)} files"]


if __name__ == "__main__":
    found = [case for folder in sys.argv[1:] for case in read_cases(Path(folder))]
    print(f"\n== {HEADING}", *cost_lines(found), sep="\n")

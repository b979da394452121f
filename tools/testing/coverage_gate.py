"""Compares measured coverage with tests/coverage-thresholds.cfg, from the top of the tree.

    coverage_gate.py SUMMARY [FAST_SUMMARY]

SUMMARY is the output of `gcovr --json-summary`. With BLESS=1, the thresholds are first rewritten
from it. FAST_SUMMARY is that of the fast cases alone, which must reach most of the same lines.
"""

import json
import os
import re
import sys
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

THRESHOLDS = Path("tests/coverage-thresholds.cfg")
EXCLUSIONS = Path("tests/coverage-exclusions.cfg")
TOTAL = "total"
ROW = re.compile(r"(\S+) +(lines|branches) +(\d+)( +optional)? *")
# Signals and timeouts reach slightly different code in each run.
MARGIN_PERCENT, MARGIN_COUNT = 1, 3
FAST_PERCENT = 95  # of the lines that all cases reach

Key = tuple[str, str]  # a folder or TOTAL, and "lines" or "branches"


@dataclass
class Figure:
    covered: int = 0
    total: int = 0


@dataclass
class Threshold:
    percent: int
    optional: bool = False  # the folder is not built on every machine


def read_figures(path: Path) -> dict[Key, Figure]:
    """A folder's figure leaves out its subfolders, so that a large one cannot hide a small one."""
    figures: dict[Key, Figure] = defaultdict(Figure)
    for file in json.loads(path.read_text(encoding="utf-8"))["files"]:
        for folder in (str(Path(file["filename"]).parent), TOTAL):
            for unit, prefix in (("lines", "line"), ("branches", "branch")):
                figures[folder, unit].covered += file[f"{prefix}_covered"]
                figures[folder, unit].total += file[f"{prefix}_total"]
    return {key: figure for key, figure in figures.items() if figure.total}


def read_thresholds() -> dict[Key, Threshold]:
    thresholds = {}
    for number, line in enumerate(THRESHOLDS.read_text(encoding="utf-8").splitlines(), 1):
        if row := ROW.fullmatch(line):
            thresholds[row[1], row[2]] = Threshold(int(row[3]), bool(row[4]))
        elif line and not line.startswith("#"):
            sys.exit(f"{THRESHOLDS}:{number}: expected FOLDER lines|branches PERCENT [optional]")
    return thresholds


def source_folders() -> set[str]:
    """Comes from the tree, because gcov says nothing about a folder that is not compiled."""
    excluded = re.findall(r"^exclude (.*)", EXCLUSIONS.read_text(encoding="utf-8"), re.M)
    tops = [top for top in Path().iterdir() if not top.name.startswith(("build", "."))]
    return {str(path.parent) for top in tops for path in top.rglob("*.c")
            if not any(re.match(pattern, str(path)) for pattern in excluded)}


def judge(figure: Figure | None, threshold: Threshold | None) -> tuple[str, str]:
    """Returns the verdict and its explanation."""
    measured = (f"{figure.covered * 1000 // figure.total / 10} % of {figure.total}" if figure
                else "not measured")
    if not threshold:
        return "failed", f"{measured}, and {THRESHOLDS} has no threshold"
    if figure:
        verdict = "passed" if figure.covered * 100 >= threshold.percent * figure.total else "failed"
    else:
        verdict = "skipped" if threshold.optional else "failed"
    return verdict, f"{measured}, wanted {threshold.percent} %"


def bless(keys: set[Key], figures: dict[Key, Figure], old: dict[Key, Threshold]) -> None:
    lines = re.findall(r"^#.*", THRESHOLDS.read_text(encoding="utf-8"), re.M) + [""]
    for key in sorted(keys):
        optional = key in old and old[key].optional
        if figure := figures.get(key):
            margin = max(MARGIN_PERCENT * figure.total, MARGIN_COUNT * 100)
            percent = max(0, (figure.covered * 100 - margin) // figure.total)
        elif optional:
            percent = old[key].percent
        else:
            continue
        lines.append(f"{key[0]:29} {key[1]:8} {percent:3}{' optional' * optional}")
    THRESHOLDS.write_text("\n".join(lines) + "\n", encoding="utf-8")


def main() -> int:
    figures = read_figures(Path(sys.argv[1]))
    folders = {TOTAL} | source_folders() | {folder for folder, _ in figures}
    required = {(folder, "lines") for folder in folders}
    thresholds = read_thresholds()
    if os.environ.get("BLESS"):
        bless(required | set(thresholds), figures, thresholds)
        thresholds = read_thresholds()
    verdicts = []
    for key in sorted(required | set(thresholds)):
        verdict, explanation = judge(figures.get(key), thresholds.get(key))
        print(f"{verdict:8} {key[0]:29} {key[1]:8} {explanation}")
        verdicts.append(verdict)
    if len(sys.argv) > 2:
        fast = read_figures(Path(sys.argv[2]))[TOTAL, "lines"]
        share = Figure(fast.covered, figures[TOTAL, "lines"].covered)
        verdict, explanation = judge(share, Threshold(FAST_PERCENT))
        print(f"{verdict:8} {'fast cases, of all reached':29} {'lines':8} {explanation}")
        verdicts.append(verdict)
    return 1 if "failed" in verdicts else 0


if __name__ == "__main__":
    sys.exit(main())

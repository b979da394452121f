"""Lets a benchmark report a figure of the manual.  manual_figures.py explains the rest.

figure_record.py FILE   prints the figures in that file, and the command that publishes them
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable
from datetime import UTC, datetime
from pathlib import Path


def rounded(number: float) -> str:
    """A time or a rate, with the two digits that a second measurement may confirm."""
    return f"{float(f'{number:.2g}'):,f}".rstrip("0").rstrip(".")


def recorded_causes(scenario: Path) -> list[str]:
    text = scenario.read_text("utf-8")
    return re.findall(r"(?m)^# Cause for --known(?: while this passes)?: (.*)", text)


def record(name: str, *cells: str, sample: str = "", findings: Iterable[str] = ()) -> None:
    """Reports a value, which has a cell for each of its columns.  `sample` names the mutants of a
    score that counts only as long as the search has not been adapted to them.  `findings` are the
    files of the new causes that a soak has counted.

    Tests and checks also run the benchmarks, with fewer runs or with a debug build.  So this does
    nothing unless bench/run or a soak has named a file."""
    if path := os.environ.get("WAVETANK_FIGURES"):
        head = ["git", "-C", str(Path(__file__).parent), "rev-parse", "--short=12", "HEAD"]
        figure = {
            "name": name,
            "value": " | ".join(cells),
            "date": f"{datetime.now(UTC):%Y-%m-%d %H:%M:%S.%f} UTC",
            "commit": subprocess.check_output(head, text=True).strip(),
            "sample": sample,
            "causes": [cause for file in findings for cause in recorded_causes(Path(file))],
        }
        with open(path, "a", encoding="utf-8") as file:
            print(json.dumps(figure), file=file)


if __name__ == "__main__":
    for row in map(json.loads, Path(sys.argv[1]).read_bytes().splitlines()):
        print(f"{row['name']}: {row['value']}")
    print(f"To put them into the manual: bench/manual_figures.py {sys.argv[1]}")

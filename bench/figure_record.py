"""Lets a benchmark report a figure of the manual.  manual_figures.py explains the rest."""

import json
import os


def rounded(number: float) -> str:
    """A time or a rate, with the two digits that a second measurement may confirm."""
    return f"{float(f'{number:.2g}'):,f}".rstrip("0").rstrip(".")


def record(name: str, *cells: str, sample: str = "") -> None:
    """Reports a value, which has a cell for each of its columns.  `sample` names the mutants of a
    score that counts only as long as the search has not been adapted to them.

    Tests and developers also run the benchmarks, with fewer runs or with a debug build.  So this
    does nothing unless .ci/long has named a file for the running check."""
    if path := os.environ.get("WAVETANK_LONG_FIGURES"):
        figure = {"name": name, "value": " | ".join(cells), "sample": sample}
        with open(path, "a", encoding="utf-8") as file:
            print(json.dumps(figure), file=file)

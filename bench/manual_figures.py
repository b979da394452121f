#!/usr/bin/env python3
"""Writes the measured figures of the manual and the README.

    bench/run real-bugs
    bench/manual_figures.py build-results/benchmarks/real-bugs.figures

A benchmark or a soak writes its figures to a file.  This command takes them into
manual_figures.json, and writes the pages from that.  Give it only whole runs on a committed tree,
also if they have missed their target.  It then lists the figures that were not measured on the
current code.

A figure has a name such as `search-speed.native`, which a benchmark passes to `record` of
figure_record.py.  In a page, the line `<!-- figures: search-speed -->` stands before a table, and
each figure of that group becomes a row.  A line with whole names stands before a paragraph, whose
numbers they replace in order.  There, a group of scores stands for their sum.  To add a figure,
give it an entry with the value null.

A soak counts its new causes.  Each is shown as a false finding, until a scenario with the same
`Cause for --known` is committed in sim/engines/*/found.  It is then shown as a bug of that library.
"""

import argparse
import json
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
sys.path.append(str(ROOT))
from bench.figure_record import recorded_causes  # noqa: E402

DATA = "bench/manual_figures.json"
PAGES = ("README.md", "docs/performance.md", "bench/README.md")
GENERATED = re.compile(r"^(<!-- figures: (.+) -->\n)((?:.+\n)+)", re.MULTILINE)
NUMBER = re.compile(r"\b\d(?:[\d,.]*\d)?(?: of \d+)?\b")
# What decides whether a mutant is found.
SEARCH = ("scenarios/search", "tools/wavetank/fuzz", "sim/checker", "sim/engines/etcd/*.go",
          "sim/engines/hashicorp/*.go")  # fmt: skip
# A figure outlasts changes to these.
MANUAL = ("README.md", "docs/*.md", "bench/README.md", DATA)
Figure = dict[str, Any]
Figures = dict[str, Figure]


def git(*words: str) -> str:
    """The output, which is empty if git does not know a commit."""
    command = ["git", "-C", str(ROOT), *words]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def has_changed(commit: str, later: str, *paths: str) -> bool:
    command = ["git", "-C", str(ROOT), "diff", "--quiet", commit, later, "--", *paths]
    return subprocess.call(command, stderr=subprocess.DEVNULL) != 0


def read_figures() -> Figures:
    figures: Figures = json.loads((ROOT / DATA).read_text("utf-8"))
    return figures


def has_been_seen(sample: str, figure: Figure, commit: str) -> bool:
    """Whether the search has changed since the sample was run, and so may be adapted to it."""
    if not sample or sample != figure.get("sample"):
        return False
    return has_changed(figure["commit"], commit, *SEARCH)


def is_higher(score: str, other: str) -> bool:
    """For scores such as "26 of 39".  A sample that has been seen can still show a loss."""
    return int(score.split()[0]) > int(other.split()[0])


def release_of(commit: str) -> str:
    """The version that the program had at this commit."""
    found = re.search(r"\bversion: '(.+?)'", git("show", f"{commit}:meson.build"))
    return found[1] if found else "unknown"


def library_bugs(soak: Figure) -> list[str]:
    """For each new cause of a soak's figure, the scenario that has stored it since the soak."""
    engine = soak["name"].removeprefix("false-findings.").replace("races", "hashicorp")
    files = f"sim/engines/{engine}/found/*.scenario"
    changed = git("diff", "--name-only", "--diff-filter=d", soak["commit"], "--", files)
    stored_as = {
        cause: path for path in changed.splitlines() for cause in recorded_causes(ROOT / path)
    }
    return sorted({stored_as[cause] for cause in soak["causes"] if cause in stored_as})


def take_results(figures: Figures, measured: Iterable[Figure]) -> Iterator[str]:
    """Replaces each value that is not newer, and yields what it has done."""
    for new in measured:
        name, value, sample, commit = new["name"], new["value"], new["sample"], new["commit"]
        old, left_out = figures.get(name), f"{name}: {value} is left out, because"
        if not old:
            yield f"{left_out} {DATA} has no such entry"
        elif new["date"] < (old["date"] or ""):
            yield f"{left_out} {DATA} has a newer one"
        elif has_been_seen(sample, old, commit) and is_higher(value, old["value"]):
            yield f"{left_out} the search has changed since {sample} was run"
        else:
            yield f"{name}: {value} (was {old['value']})"
            old.pop("copied_by_hand", None)
            old.pop("library_bugs", None)
            old.update({"library_bugs": library_bugs(new)} if new["causes"] else {})
            old.update(value=value, date=new["date"], commit=commit, release=release_of(commit))
            old.update({"sample": sample} if sample else {})


def cells_of(name: str, figure: Figure) -> str:
    """The new causes of a search, such as "2 in 5,000 runs", are divided into false and true."""
    value: str = figure["value"] or "not measured yet"
    if not name.startswith("false-findings.") or not figure["value"]:
        return value
    causes, _, runs, _ = value.split()
    bugs = [f"[{Path(path).stem}](../{path})" for path in figure.get("library_bugs", ())]
    return f"{runs} | {int(causes) - len(bugs)} | {', '.join(bugs) or 'none'}"


def table(old: str, group: str, figures: Figures) -> str:
    """The header is the page's own.  It has a column for the label, and may have one "Command"."""
    header, rule, *_ = old.splitlines()
    rows = []
    for name in (name for name in figures if name.startswith(f"{group}.")):
        figure = figures[name]
        cells = [figure["label"], *([f"`{figure['command']}`"] if "| Command |" in header else [])]
        cells.append(cells_of(name, figure))
        rows.append(f"| {' | '.join(cells)} |")
        if figure["value"] and rows[-1].count("|") != header.count("|"):
            raise ValueError(f"this row does not fit its table:\n{header}\n{rows[-1]}")
    if not rows:
        raise ValueError(f"{DATA} has no group {group}")
    return "\n".join([header, rule, *rows, ""])


def total(group: str, figures: Figures) -> str:
    """The sum of scores such as "1 of 4", which stand in the last column."""
    values = [figures[x]["value"] for x in figures if x.startswith(f"{group}.")]
    scores = [value.split(" | ")[-1].split(" of ") for value in values]
    return " of ".join(str(sum(map(int, column))) for column in zip(*scores, strict=False))


def paragraph(old: str, names: list[str], figures: Figures) -> str:
    values = [figures[name]["value"] if name in figures else total(name, figures) for name in names]
    if len(NUMBER.findall(old)) != len(values) or not all(map(NUMBER.fullmatch, values)):
        raise ValueError(f"the numbers of this paragraph cannot be {values}:\n{old}")
    return NUMBER.sub(lambda _: values.pop(0), old)


def with_figures(page: str, figures: Figures) -> str:
    """The page's text with these values."""

    def block(found: re.Match[str]) -> str:
        marker, names, old = found.groups()
        if old.startswith("|"):
            return marker + table(old, names, figures)
        return marker + paragraph(old, names.split(), figures)

    return GENERATED.sub(block, page)


def not_current(figures: Figures) -> Iterator[str]:
    for name, figure in figures.items():
        if figure["value"] is None:
            state = "not measured yet"
        elif figure.get("copied_by_hand"):
            state = "copied by hand"
        elif has_changed(figure["commit"], "HEAD", *(f":!{path}" for path in MANUAL)):
            state = f"from {figure['commit']}"
        else:
            continue
        yield f"{state:20}{name:34} {figure['command']}"


def main() -> None:
    formatter = argparse.RawDescriptionHelpFormatter
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=formatter)
    parser.add_argument("files", nargs="*", type=Path, metavar="FILE")
    lines = [line for file in parser.parse_args().files for line in file.read_bytes().splitlines()]
    figures = read_figures()
    for line in take_results(figures, map(json.loads, lines)):
        print(line)
    texts = {page: with_figures((ROOT / page).read_text("utf-8"), figures) for page in PAGES}
    texts[DATA] = json.dumps(figures, indent=2, ensure_ascii=False) + "\n"
    for name, text in texts.items():
        (ROOT / name).write_text(text, "utf-8")
    old = list(not_current(figures))
    print(*old, f"{len(figures) - len(old)} of {len(figures)} figures are current", sep="\n")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Writes the measured figures of the manual and the README.

    .ci/long real-bugs        a long check measures, and its figures are stored with its result
    bench/manual_figures.py   takes them into manual_figures.json, and writes the pages from that

The second command also lists the figures that were not measured on the current code.  It is a
separate step because a release is checked on a clean tree, which no check may change.  It takes
only results that count for .ci/long, so none from a shorter run or from an edited tree.  It does
take those of a failed check, because a score below its target is still the score.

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
import sys
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
sys.path.append(str(ROOT))
from bench.failing_seeds import recorded_causes  # noqa: E402
from tools.testing.long_results import Result, difference, git, stored  # noqa: E402

DATA = "bench/manual_figures.json"
PAGES = ("README.md", "docs/performance.md", "bench/README.md")
GENERATED = re.compile(r"^(<!-- figures: (.+) -->\n)((?:.+\n)+)", re.MULTILINE)
NUMBER = re.compile(r"\b\d(?:[\d,.]*\d)?(?: of \d+)?\b")
# What decides whether a mutant is found.
SEARCH = ("scenarios/search", "tools/wavetank/fuzz", "sim/checker", "sim/engines/etcd/*.go",
          "sim/engines/hashicorp/*.go")  # fmt: skip
Figure = dict[str, Any]
Figures = dict[str, Figure]


def read_figures() -> Figures:
    figures: Figures = json.loads((ROOT / DATA).read_text("utf-8"))
    return figures


def has_been_seen(sample: str, figure: Figure, commit: str) -> bool:
    """Whether the search has changed since the sample was run, and so may be adapted to it."""
    if not sample or sample != figure.get("sample"):
        return False
    return git("diff", "--quiet", figure["commit"], commit, "--", *SEARCH) is None


def is_higher(score: str, other: str) -> bool:
    """For scores such as "26 of 39".  A sample that has been seen can still show a loss."""
    return int(score.split()[0]) > int(other.split()[0])


def release_of(commit: str) -> str:
    """The version that the program had at this commit."""
    found = re.search(r"\bversion: '(.+?)'", git("show", f"{commit}:meson.build") or "")
    return found[1] if found else "unknown"


def library_bugs(name: str, soak: Result) -> list[str]:
    """For each new cause of this figure, the scenario that has stored it since the soak."""
    engine = name.removeprefix("false-findings.")
    stored_as = {}
    for seeds in soak.seeds:
        if engine not in (seeds["search"], "races"):  # that figure has all searches of its soak
            continue
        files = f"sim/engines/{seeds['search']}/found/*.scenario"
        changed = git("diff", "--name-only", "--diff-filter=d", soak.commit, "--", files) or ""
        for path in changed.splitlines():
            text = (ROOT / path).read_text("utf-8")
            for cause in recorded_causes(seeds["scenario"]) & recorded_causes(text):
                stored_as[cause] = path
    return sorted(stored_as.values())


def take_results(figures: Figures, results: Iterable[Result]) -> Iterator[str]:
    """Replaces each value for which there is a newer one, and yields what it has done."""
    for result in (result for result in results if not result.objection):
        date = f"{datetime.fromtimestamp(result.started, UTC):%Y-%m-%d %H:%M:%S.%f} UTC"
        for new in result.figures:
            name, value, sample = new["name"], new["value"], new["sample"]
            old, left_out = figures.get(name), f"{name}: {value} is left out, because"
            if not old or old["command"] != f".ci/long {result.name}":
                yield f"{left_out} {DATA} has no such entry for {result.name}"
            elif date == old["date"] and result.seeds:
                old.update(library_bugs=library_bugs(name, result))
            elif date <= (old["date"] or ""):
                continue
            elif has_been_seen(sample, old, result.commit) and is_higher(value, old["value"]):
                yield f"{left_out} the search has changed since {sample} was run"
            else:
                yield f"{name}: {value} (was {old['value']})"
                old.pop("copied_by_hand", None)
                old.pop("library_bugs", None)
                old.update({"library_bugs": library_bugs(name, result)} if result.seeds else {})
                old.update(value=value, date=date, commit=result.commit[:12])
                old.update(release=release_of(result.commit))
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
    """The sum of scores such as "1 of 4"."""
    scores = [figures[x]["value"].split(" of ") for x in figures if x.startswith(f"{group}.")]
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
        elif not difference(figure["commit"], "HEAD")[0]:
            state = f"from {figure['commit']}"
        else:
            continue
        yield f"{state:20}{name:34} {figure['command']}"


def main() -> None:
    formatter = argparse.RawDescriptionHelpFormatter
    argparse.ArgumentParser(description=__doc__, formatter_class=formatter).parse_args()
    figures = read_figures()
    for line in take_results(figures, stored()):
        print(line)
    texts = {page: with_figures((ROOT / page).read_text("utf-8"), figures) for page in PAGES}
    texts[DATA] = json.dumps(figures, indent=2, ensure_ascii=False) + "\n"
    for name, text in texts.items():
        # A running check would take even an unchanged text for an edit of the tree.
        if text != (ROOT / name).read_text("utf-8"):
            (ROOT / name).write_text(text, "utf-8")
    old = list(not_current(figures))
    print(*old, f"{len(figures) - len(old)} of {len(figures)} figures are current", sep="\n")


if __name__ == "__main__":
    main()

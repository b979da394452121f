"""figures.py - each measured figure of the manual is generated from bench/manual_figures.json, and
no example output has a count that grows with the catalogue.

A figure outside the generated tables and paragraphs is recognized by its wording."""

import os
import re
import sys
from pathlib import Path

from harness import ROOT, check, check_none

sys.path.append(ROOT)
from bench import manual_figures
from bench.manual_figures import GENERATED, read_figures, with_figures

PAGES = [Path(ROOT, "README.md"), *sorted(Path(ROOT, "docs").rglob("*.md"))]
PAGES.append(Path(ROOT, "bench/README.md"))
NUMBER = r"\d(?:[\d,.]*\d)?"
FIGURE = re.compile(
    "|".join(
        [
            rf"{NUMBER}(?: \w+){{0,3}} per (?:CPU )?second",
            rf"(?<!lasts ){NUMBER} [µn]s\b",  # what "lasts" is a duration in a format
            rf"{NUMBER} bytes per ",
            rf"{NUMBER}(?: ?%| times) (?:more|less|fewer|faster|slower|as|that of)\b",
            rf"(?:about|roughly|some|takes?|took) {NUMBER} (?:m?s|seconds|min|[KMG]i?B|states)",
            rf"[Pp]eak (?:\w+ ){{1,2}}{NUMBER}",
            rf"(?<!quorum is )\b{NUMBER} of (?:the )?{NUMBER}",
            r"factor of \w+",
        ]
    )
)
COMMAND = re.compile(r"`(bench/[\w./-]+|tests/[\w/]+\.py)")
CATALOGUE_COUNT = re.compile(
    r"\d\d+ (?:passed|scenarios|traps|features|files checked|pages)\b"
    r"|\(\d+ scenarios?\b"
    r"|^\s*\w+ +\d+(?: +\d+){3}"  # a row of conformance's table
)


def is_code(block):
    return block.startswith(("    ", "```"))


def blocks_of(text):
    return re.findall(r"^```.*?^```$|^(?:(?!```)[^\n]+\n?)+", text, re.MULTILINE | re.DOTALL)


def handwritten_figures(text):
    prose = [block for block in blocks_of(GENERATED.sub("", text)) if not is_code(block)]
    return FIGURE.findall(" ".join(" ".join(prose).split()))


def catalogue_counts(text):
    lines = [line for block in blocks_of(text) if is_code(block) for line in block.splitlines()]
    return [line for line in lines if CATALOGUE_COUNT.search(line)]


def in_all_pages(find):
    check(len(PAGES) > 30, PAGES)
    return [f"{page.name}: {x}" for page in PAGES for x in find(page.read_text("utf-8"))]


def test_the_pages_have_the_figures_of_the_data_file(t):
    for page in PAGES:
        text = page.read_text("utf-8")
        assert text == with_figures(text, read_figures()), f"{page}: run bench/manual_figures.py"
        assert bool(GENERATED.search(text)) == (os.path.relpath(page, ROOT) in manual_figures.PAGES)


def test_a_group_in_a_paragraph_is_the_sum_of_its_scores(t):
    scores = {"a.x": {"value": "1 of 4"}, "a.y": {"value": "2 of 6"}, "ab.z": {"value": "1 of 1"}}
    page = "<!-- figures: a -->\nIt finds {}.\n"
    assert with_figures(page.format("0 of 0"), scores) == page.format("3 of 10")


def test_every_measured_figure_is_generated(t):
    found = in_all_pages(handwritten_figures)
    check(not found, "see bench/manual_figures.py --help for these:\n" + "\n".join(found))
    rest = GENERATED.sub("", Path(ROOT, "docs/performance.md").read_text("utf-8"))
    check_none(re.findall(r"^\|.*|.*\d%.*", rest, re.MULTILINE))


def test_each_figure_stands_beside_the_command_that_measures_it(t):
    figures, shown = read_figures(), set()
    for page in manual_figures.PAGES:
        for section in re.split(r"(?m)^#+ ", Path(ROOT, page).read_text("utf-8")):
            marked = " ".join(found[2] for found in GENERATED.finditer(section)).split()
            for name in (x for x in figures if {x, x.split(".")[0]} & {*marked}):
                assert f"`{figures[name]['command']}`" in section, name
                shown.add(name)
    assert shown == figures.keys()
    for name, figure in figures.items():
        command, script = figure["command"].split()
        folder = {"bench/run": "bench/benchmarks", ".ci/release": "tests/soaks"}[command]
        assert os.access(Path(ROOT, folder, script), os.X_OK), name
        assert not figure["value"] or re.fullmatch(r"\d+\.\d+\.\d+", figure["release"]), name
        is_measured = bool(figure["value"] and not figure.get("copied_by_hand"))
        assert is_measured == bool(figure["commit"]) == bool(figure["date"]), name


def test_the_commands_exist(t):
    named = {x for page in PAGES for x in COMMAND.findall(page.read_text("utf-8"))}
    check(len(named) > 1, named)
    check_none(x for x in named if not Path(ROOT, x).exists())


def test_no_example_output_counts_the_catalogue(t):
    found = in_all_pages(catalogue_counts)
    check(not found, "write … for these counts:\n" + "\n".join(found))


def test_the_checks_find_what_they_look_for(t):
    for figure in ("9,000 runs per second", "2.5 µs", "3% more", "Peak memory is 14", "takes 2 s",
                   "14 of 18"):
        row = f"| Case |\n|---|\n| {figure} |\n"
        check(handwritten_figures(f"Run `bench/log_speed.py`: {figure}.\n"), figure)
        check(handwritten_figures(row), figure)
        check(not handwritten_figures(f"<!-- figures: speeds -->\n{row}"), figure)
    for line in ("242 passed, 0 failed", "safety (9 scenarios, 1 trap)", "native 239 227 227 0"):
        check(catalogue_counts(f"It prints:\n\n    {line}\n"), line)
        check(catalogue_counts(f"```text\nfirst\n\n{line}\n```\n"), line)

"""figures.py - each measured figure of the manual stands beside the command that repeats it, and
no example output has a count that grows with the catalogue.

A figure is recognized by its wording. Whether it is still right needs a quiet machine."""

import re
from pathlib import Path

from harness import ROOT, check

PAGES = [Path(ROOT, "README.md"), *sorted(Path(ROOT, "docs").rglob("*.md"))]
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
            rf"{NUMBER} of (?:the )?{NUMBER} (?:\w+ )?(?:bugs|scenarios|runs)\b",
            r"factor of \w+",
        ]
    )
)
COMMAND = re.compile(
    r"(?:`|^    )(?:\S+/(?=bench/wavetank-bench))?(bench/[\w./-]+|tests/[\w/]+\.py)", re.MULTILINE
)
CATALOGUE_COUNT = re.compile(
    r"\d\d+ (?:passed|scenarios|traps|features|files checked|pages)\b"
    r"|\(\d+ scenarios?\b"
    r"|^\s*\w+ +\d+(?: +\d+){3}"  # a row of conformance's table
)


def is_code(block):
    return block.startswith(("    ", "```"))


def blocks_of(text):
    return re.findall(r"^```.*?^```$|^(?:[^\n]+\n?)+", text, re.MULTILINE | re.DOTALL)


def figures_without_command(text):
    """A sentence needs the command in its own paragraph. A table's row may also use one from
    earlier in its section."""
    section = ""
    for block in blocks_of(text):
        section = "" if block.startswith("#") else section
        if block.startswith("|"):
            units = [(row, section + row) for row in block.splitlines()]
        else:
            units = [] if is_code(block) else [(block, block)]
            section += block
        for unit, context in units:
            figure = FIGURE.search(" ".join(unit.split()))
            if figure and not COMMAND.search(context):
                yield figure[0]


def catalogue_counts(text):
    lines = [line for block in blocks_of(text) if is_code(block) for line in block.splitlines()]
    return [line for line in lines if CATALOGUE_COUNT.search(line)]


def in_all_pages(find):
    check(len(PAGES) > 30, PAGES)
    return [f"{page.name}: {x}" for page in PAGES for x in find(page.read_text("utf-8"))]


def test_every_measured_figure_has_its_command(t):
    found = in_all_pages(figures_without_command)
    check(not found, "name the script that prints these, or remove them:\n" + "\n".join(found))


def test_the_commands_exist(t):
    named = {x for page in PAGES for x in COMMAND.findall(page.read_text("utf-8"))}
    check(len(named) > 5, named)
    missing = [x for x in named - {"bench/wavetank-bench"} if not Path(ROOT, x).exists()]
    check(not missing, missing)


def test_the_speeds_of_the_readme_are_those_of_the_manual(t):
    speed = PAGES[0].read_text("utf-8").split("## Speed")[1].split("##")[0]
    measured = re.findall(NUMBER, Path(ROOT, "docs/performance.md").read_text("utf-8"))
    quoted = re.findall(NUMBER, speed)
    check(quoted and set(quoted) <= set(measured), set(quoted) - set(measured))


def test_no_example_output_counts_the_catalogue(t):
    found = in_all_pages(catalogue_counts)
    check(not found, "write … for these counts:\n" + "\n".join(found))


def test_the_checks_find_what_they_look_for(t):
    command = "# Speed\n\nRun `bench/log_speed.py`.\n\n"
    for figure in ("9,000 runs per second", "2.5 µs", "3% more", "Peak memory is 14", "takes 2 s"):
        row = f"| Case |\n|---|\n| {figure} |\n"
        check(list(figures_without_command(f"{command}A run: {figure}.\n")), figure)
        check(list(figures_without_command(f"{command}# Other\n\n{row}")), figure)
        check(not list(figures_without_command(command + row)), figure)
    for line in ("242 passed, 0 failed", "safety (9 scenarios, 1 trap)", "native 239 227 227 0"):
        check(catalogue_counts(f"It prints:\n\n    {line}\n"), line)
        check(catalogue_counts(f"```text\nfirst\n\n{line}\n```\n"), line)

"""Reads a diagram in each format, and judges its order."""

import text_checks
from harness import check_none
from order_checks import order_rules, readings_of
from run_judges import draw
from svg_checks import words_of

LED = "cluster 3; preset elected n1; "


def last_section(t, scenario, out, *options):
    """Its Section, and its text diagram."""
    run, text = draw(t, scenario, out, *options)
    return run.sections()[-1][0], text_checks.read_diagrams(text, run.nodes)[-1]


def faults_of(section, diagram):
    return [f"{rule}: {said}" for rule, said, true in order_rules(section, diagram) if said != true]


def read(t, script):
    """By format, the words of a diagram in which the judge finds no fault."""
    section, diagram = last_section(t, script.replace("; ", "\n") + "\n", "out")
    check_none(faults_of(section, diagram))
    words = {
        name: " | ".join(f"{''.join(x + ' ' for x in row.nodes)}{row.words}" for row in rows)
        for name, rows in readings_of(section, diagram)
    }
    pages = sorted(section.files("svg", "svg"), key=lambda x: (len(x.name), x.name))
    return words | {"SVG": " ".join(words_of(str(x)) for x in pages)}


def as_text(t, script):
    return [words for name, words in read(t, script).items() if name != "SVG"]

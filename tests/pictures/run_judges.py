"""Draws the run of a generator, and gives its diagrams to every judge."""

from collections import Counter

import figure_checks
import text_checks
from leader_checks import leader_rules
from order_checks import order_rules


def draw(t, text, out, *options):
    """Returns the run and its text diagrams, or None if the generator has written a mistake."""
    path = t.write("a.scenario", text)
    ran = t.wavetank("run", "-q", "--out", out, *options, path)
    if ran.code == 2:
        return None
    formats = "--text", "--svg", "--prepare", "--plantuml", "--mermaid"
    drawn = t.wavetank("render", "-q", *formats, "--out", out, f"{out}/json/a.trace.jsonl")
    return figure_checks.Run(t.path(out)), drawn.expect(0).out


def rules_of(run, text, hides):
    yield from text_checks.line_rules(text)
    sections = run.sections(with_preparation=True)
    diagrams = text_checks.read_diagrams(text, run.nodes)
    for (s, is_figure), diagram in zip(sections, diagrams[-len(sections) :], strict=True):
        yield from text_checks.message_rules(s, diagram, is_figure)
        yield from leader_rules(s, diagram)
        yield from order_rules(s, diagram)
    if any(is_figure for _, is_figure in sections):
        yield from figure_checks.rules_of(run, hides, has_slides=False)


def judge(t, text, hides, out):
    """Returns what is wrong, and the names of the rules that were checked."""
    drawn = draw(t, text, out)
    rules = list(rules_of(*drawn, hides)) if drawn else []
    wrong = [f"{out}, {rule}: {said}, but {true}" for rule, said, true in rules if said != true]
    return wrong, Counter(rule for rule, _, _ in rules)

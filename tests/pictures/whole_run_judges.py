"""Gives the one diagram of a whole run to the judges of diagrams.

They know only sections, so the drawn sections are renumbered as one.  A preparation between two of
them hides what happens, so the order is read in the stretches above and below it."""

import copy
import re
from collections import Counter
from itertools import groupby
from pathlib import Path

import figure_checks
import text_checks
from arrow_checks import check_arrows
from leader_checks import leader_rules
from order_checks import Facts, Reader, readings_of, svg_faults

FILES = "svg/a_1.svg", "mermaid/a_1.mmd", "plantuml/a_1.puml", "a.txt"
NODES_MAX = 9  # more share columns, which the judges of rows cannot read
PREPARATION = "a preparation, which is not drawn"


def draw_whole(t, trace, out):
    """Leaves the trace and its four diagrams where figure_checks.py looks for them."""
    for name in "json/a.trace.jsonl", *FILES:
        Path(t.path(out), name).parent.mkdir(parents=True, exist_ok=True)
    Path(t.path(out), "json/a.trace.jsonl").write_bytes(Path(t.path(trace)).read_bytes())
    for name in FILES:
        t.wavetank("render", "-q", "--messages", trace, "-o", f"{out}/{name}").expect(0)


def renumbered(run, first, last):
    """The Section that the events from `first` to `last` would be."""
    for e in run.events:
        e["section"] = 0 if e["seq"] < first else 1 if e["seq"] <= last else 2
    return figure_checks.Section(run, 1)


def squeezed(words):
    """Formats break lines at other places, and the rows' reader makes a comma of some."""
    return re.sub(r"[\s,]", "", words)


def take_dividers(rows, titles):
    """Returns the other rows, and the titles that have no row in their order."""
    others, waiting = [], list(titles)
    for row in rows:
        if waiting and squeezed(row.words).strip("=") == squeezed(waiting[0]):
            waiting.pop(0)
        else:
            others.append(row)
    return others, waiting


def stretches_of(rows):
    """The rows between the preparations, without the notes that tell their result."""
    stretches = [[]]
    for row in rows:
        if row.words.replace(",", "").startswith(PREPARATION.replace(",", "")):
            stretches.append([])
        elif len(stretches) == 1 or stretches[-1] or not re.match("by now|still cut", row.words):
            stretches[-1].append(row)
    return stretches


class WholeRun:
    def __init__(self, out):
        self.run = run = figure_checks.Run(out, "whole")
        self.text = Path(out, "a.txt").read_text("utf-8")
        self.starts = {e["section"]: copy.copy(e) for e in run.events if e["kind"] == "section"}
        self.number_of = [e["section"] for e in run.events]
        # A preparation is drawn only if the failure needs it, or if there is nothing else.
        self.drawn = [
            n for n, e in self.starts.items() if e["role"] != "prepare" or self.has_divider(n)
        ] or list(self.starts)
        self.first = self.starts[self.drawn[0]]["seq"]
        if any(moment for moment, n in zip(run.moment, self.number_of, strict=True) if n == 0):
            self.first = 1  # the same holds for the presets above the first section
        self.last = self.end_of(self.drawn[-1])
        self.is_figure = all("figure" in self.starts[n] for n in self.drawn)
        hides_time = all(self.starts[n].get("hides_time") == "yes" for n in self.drawn)
        for e in (x for x in run.events if x["kind"] == "section"):
            e["hides_time"] = "yes" if hides_time else "no"

    def has_divider(self, number):
        return bool(self.run.moment[self.starts[number]["seq"] - 1])

    def end_of(self, number):
        return max(seq for seq, n in enumerate(self.number_of, 1) if n == number)

    def titles(self):
        """A lone figure has its title on top, and so have the lines above the first section."""
        if self.is_figure and len(self.drawn) == 1:
            return []
        titles = [self.starts[n]["title"] for n in self.drawn]
        return [x for x in titles if x != self.run.title]

    def stretches(self):
        """The first and last seq between the preparations that have a band."""
        numbers = range(self.number_of[self.first - 1] or 1, self.drawn[-1] + 1)
        bands = renumbered(self.run, self.first, self.last).bands
        hiding = {self.number_of[seq - 1] for seq, words in bands.items() if PREPARATION in words}
        found = [[self.first, self.last]]
        for is_drawn, group in groupby(numbers, lambda n: n in self.drawn):
            sections = list(group)
            if not is_drawn and hiding & set(sections):
                found[-1][1] = self.starts[sections[0]]["seq"] - 1
                found.append([self.end_of(sections[-1]) + 1, self.last])
        return found


def order_rules(whole, diagram):
    stretches = whole.stretches()
    s = renumbered(whole.run, whole.first, whole.last)
    readings = list(readings_of(s, diagram))
    yield "order in SVG", list(svg_faults(Facts(s), s)), []
    for name, all_rows in readings:
        # In Mermaid, a long title is a note.
        rows = [x for x in all_rows if squeezed(x.words) != squeezed(whole.run.title)]
        rows, missing = take_dividers(rows, whole.titles())
        yield f"dividers in {name}", missing, []
        parts = stretches_of(rows)
        yield f"preparations in {name}", len(parts), len(stretches)
        for part, (first, last) in zip(parts, stretches, strict=False):
            reader = Reader(Facts(renumbered(whole.run, first, last)), part)
            yield f"order in {name}", reader.found[:3], []


def rules_of(whole):
    run = whole.run
    yield from text_checks.line_rules(whole.text)
    (diagram,) = text_checks.read_diagrams(whole.text, run.nodes)
    yield from order_rules(whole, diagram)
    s = renumbered(run, whole.first, whole.last)
    yield from text_checks.message_rules(s, diagram, whole.is_figure)
    yield from leader_rules(s, diagram)
    (svg,) = s.files("svg", "svg")
    words = squeezed(figure_checks.plain_text(svg))
    yield "dividers in SVG", [x for x in whole.titles() if squeezed(x) not in words], []
    hidden = [x for x in s.messages if s.hides(x)]
    yield from figure_checks.count_rules(s, hidden, has_slides=False)
    if whole.is_figure or hidden:
        yield from figure_checks.message_rules(s, hidden)
        yield from figure_checks.text_rules(s, hidden)
    if any(e.get("verb") == "load" for e in run.events) and not hidden:
        yield "arrows under load", check_arrows([svg], run.events)[0][:3], []


def judge_whole(t, trace, out):
    """Returns what is wrong, and the names of the rules that were checked."""
    draw_whole(t, trace, out)
    whole = WholeRun(t.path(out))
    rules = list(rules_of(whole)) if len(whole.run.nodes) <= NODES_MAX else []
    wrong = [f"{out}, {rule}: {said}, but {true}" for rule, said, true in rules if said != true]
    return wrong, Counter(rule for rule, _, _ in rules)

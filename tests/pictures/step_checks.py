"""Checks that an SVG diagram keeps the trace's order within a node's step, and around a cut.

A leaving leader commits, and then steps down.  A reply that left after a heal starts below it."""

import re
from collections import defaultdict
from xml.etree import ElementTree

from arrow_checks import SVG, points

WORDS = {"append": "appends", "commit": "commits", "truncate": "removes"}


def word_of(e):
    if e["kind"] == "role" and "leader" in (e["from"], e["to"]):
        return e["to"] + r" ?T\d"
    return WORDS.get(e["kind"])


def effect_faults(s):
    """`s` is a Section of figure_checks.py.  A word counts if its step has it only once."""
    steps = defaultdict(list)
    for e, moment in zip(s.run.events, s.run.moment, strict=True):
        if moment in s.labels and word_of(e):
            steps[moment, e["node"]].append(word_of(e))
    for (moment, node), words in steps.items():
        label = s.labels[moment]
        once = [x for x in words if words.count(x) == 1 and len(re.findall(x, label)) == 1]
        places = [re.search(x, label).start() for x in once]
        if places != sorted(places):
            yield f"{node} has {once} in the trace, but {label!r}"


def start_faults(s):
    for path in s.files("svg", "svg"):
        groups = ElementTree.parse(path).getroot().findall(SVG + "g[@data-seq]")
        changes = {}  # the y of each cut and heal, by its seq
        for g in (x for x in groups if not x.get("data-from") and not x.get("data-node")):
            e = s.run.events[int(g.get("data-seq")) - 1]
            texts = [x for x in g.iter(SVG + "text") if x.get("class") != "k"]
            if e["kind"] in ("partition", "heal") and texts and e["seq"] not in s.bands:
                changes[e["seq"]] = float(texts[0].get("y"))
        for arrow in (x for x in groups if x.get("data-id") and x.find(SVG + "rect") is None):
            message = s.run.by_id[int(arrow.get("data-id"))]
            start = points(arrow.find(SVG + "path"))[0][1]
            for seq, y in changes.items():
                if message.made["kind"] == "send" and message.send["seq"] > seq and start < y:
                    yield f"#{message.id} left after event {seq}, but starts above it"

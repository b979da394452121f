"""Checks the arrows of a diagram under load, with nothing but its SVG and the trace's JSON.

Each arrow has a label.  It begins on its sender's lifeline, at a moment or at a ring.  It ends at
a moment of its receiver, or has a cross or a bar.  Neither end lies in a band."""

import re
from collections import Counter
from xml.etree import ElementTree as ET

SVG = "{http://www.w3.org/2000/svg}"
NEAR = 9  # pixels from a lifeline


def points(path):
    numbers = list(map(float, re.findall(r"-?[\d.]+", path.get("d"))))
    if "V" in path.get("d"):
        return [(numbers[0], numbers[1]), (numbers[0], numbers[2])]
    if "H" in path.get("d"):
        return [(numbers[0], numbers[1]), (numbers[2], numbers[1])]
    return list(zip(numbers[::2], numbers[1::2], strict=False))


class Page:
    def __init__(self, path):
        self.root = ET.parse(path).getroot()
        heads = [x for x in self.root.findall(SVG + "text") if x.get("class", "")[:1] in "nb"]
        self.lifelines = {x.text: float(x.get("x")) for x in heads if x.get("text-anchor")}
        groups = self.root.findall(SVG + "g[@data-seq]")
        self.arrows = [g for g in groups if g.get("data-from")]
        self.moments = [g for g in groups if not g.get("data-from")]
        self.bands = [
            (float(r.get("y")), float(r.get("y")) + float(r.get("height")))
            for g in self.moments
            for r in g.iter(SVG + "rect")
            if r.get("class") == "bg ln" and r.get("rx") == "7"
        ]
        paths = [x for g in self.moments for x in g.iter(SVG + "path")]
        self.marks = [points(x) for x in paths if x.get("class") == "act"]
        crashes = [points(x)[0] for x in paths if x.get("class") == "r"]  # corners of crosses
        self.marks += [[(x + 6, y), (x + 6, y + 12)] for x, y in crashes]

    def x_of(self, name):
        shared = [x for text, x in self.lifelines.items() if text.endswith(" loads")]
        return self.lifelines[name] if name in self.lifelines else shared[0]

    def has_label_below(self, arrow, y):
        """Among the words of the moment at which it ends, apart from the script in the margin."""
        moments = [g for g in self.moments if g.get("data-seq") == arrow.get("data-seq")]
        texts = [x for g in moments for x in g.iter(SVG + "text") if x.get("class") != "k"]
        return any(0 < float(x.get("y")) - y < 30 for x in texts)

    def has_moment(self, x, low, high):
        return any(abs(a[0] - x) < 1 and a[1] <= high and b[1] >= low for a, b in self.marks)


def ends_of(arrow, events):
    """The names of its sender and of its receiver."""
    e, load = events[int(arrow.get("data-from")) - 1], arrow.get("data-load")
    if not load:
        return e["from"], e["to"]
    return (load, e["node"] or e["to"]) if e["kind"] in ("request", "client") else (e["node"], load)


def fate_of(arrow):
    """The points of its line, and whether it "arrives", is "lost" or "waits"."""
    *line, end = arrow.findall(SVG + "path")
    shape = {4: "lost", 3: "arrives", 2: "waits"}[len(points(end))]
    return [point for part in line for point in points(part)], shape


def check_arrow(page, arrow, events):
    """Yields the name of each rule, and whether it holds."""
    sender, receiver = map(page.x_of, ends_of(arrow, events))
    (start, *_, end), fate = fate_of(arrow)
    rings = [x.get("class") for x in arrow.findall(SVG + "rect")]
    yield "label", page.has_label_below(arrow, end[1])
    yield "no end in a band", not any(a <= y <= b for a, b in page.bands for _, y in (start, end))
    if "ring" not in rings:  # what is forged comes from the script
        yield "begins at its sender", abs(start[0] - sender) <= NEAR
    if not rings:
        yield "begins at a moment", page.has_moment(sender, 0, start[1] + 1)
    yield fate, (end[0] - start[0]) * (receiver - start[0]) > 0
    if fate == "arrives":
        yield "ends at its receiver", abs(end[0] - receiver) <= NEAR
        yield "ends at a moment", page.has_moment(receiver, end[1], end[1] + NEAR)


def check_arrows(paths, events):
    """Returns what is wrong, and how often each rule was applied."""
    wrong, checked = [], Counter()
    for path in paths:
        page = Page(path)
        for arrow in page.arrows:
            for rule, holds in check_arrow(page, arrow, events):
                checked[rule] += 1
                if not holds:
                    wrong.append(f"{path}: {rule}: {arrow.find(SVG + 'title').text} {arrow.attrib}")
    return wrong, checked

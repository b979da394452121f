"""Nodes that a diagram draws as leaders side by side have led at the same time."""

import re
from itertools import combinations
from xml.etree import ElementTree

from svg_checks import SVG


def times_in_office(events):
    """For each node, the first and the last event of each time as a leader.  A node that gives way
    to a higher term leads until its role changes."""
    offices, since = {}, {}
    for e in events:
        node, role = e["node"], e.get("state", {}).get("role")
        if node in since and (e["kind"] == "crash" or role not in (None, "leader")):
            offices.setdefault(node, []).append((since.pop(node), e["seq"] - 1))
        elif role == "leader" and node not in since:
            since[node] = e["seq"]
    for node, first in since.items():
        offices.setdefault(node, []).append((first, len(events)))
    return offices


def have_met(one, other, first, last):
    return any(max(a, c, first) <= min(b, d, last) for a, b in one for c, d in other)


def bars_of(path, nodes):
    """The node, the top, the bottom and the first event of each leader's bar; 0 if it goes on from
    an earlier page."""
    root = ElementTree.parse(path).getroot()
    heads = {
        float(x.get("x")): x.text
        for x in root.findall(SVG + "text")
        if x.get("class") in ("n", "b") and x.text in nodes
    }
    for bar in root.iter(SVG + "path"):
        if bar.get("class", "").split()[:1] == ["lead"]:
            x, top, bottom = map(float, re.findall(r"[\d.]+", bar.get("d")))
            yield heads[x], top, bottom, int(bar.get("data-seq", 0))


def leader_rules(s, diagram):
    """`s` is a Section of figure_checks.py, and `diagram` the same section as text."""
    offices = times_in_office(s.run.events)
    seqs = [e["seq"] for e in s.run.events if e["section"] == s.number]

    def have_led_together(a, b, began=(0, 0)):
        own = [
            [x for x in offices.get(node, []) if x[1] >= seq][: 1 if seq else None]
            for node, seq in zip((a, b), began, strict=True)
        ]
        return have_met(*own, seqs[0] - 1, seqs[-1])

    for path in s.files("svg", "svg"):
        for a, b in combinations(bars_of(path, s.run.nodes), 2):
            if max(a[1], b[1]) < min(a[2], b[2]):
                met = have_led_together(a[0], b[0], (a[3], b[3]))
                yield "two leaders", (path.name, a, b, met), (path.name, a, b, True)
    for row in diagram.rows:
        for a, b in combinations(sorted(diagram.with_sign(row, "┃")), 2):
            yield "two leaders as text", (row, have_led_together(a, b)), (row, True)

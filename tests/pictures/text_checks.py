"""Reads the output of `render --text` as a person would, and compares it with the trace.

The names above the lifelines give their places, and the signs beside those give the arrows."""

import re
import unicodedata
from collections import Counter
from dataclasses import dataclass, field

from figure_checks import band_counts, counted_on

FATES = {">": "deliver", "<": "deliver", "×": "drop", "=": "waits"}
SIGNS = set("│┃┊─╌═×●░•*<>=~ ")


def width_of(line):
    return sum(
        0 if unicodedata.combining(c) else 2 if unicodedata.east_asian_width(c) in "WF" else 1
        for c in line
    )


@dataclass
class Row:
    lanes: str
    words: str
    is_example: bool = False  # it stands in a loop, whose band counts its messages


@dataclass
class Diagram:
    title: list
    places: dict  # of each name's lifeline
    rows: list = field(default_factory=list)
    foot: list = field(default_factory=list)

    def name_at(self, x):
        return next(name for name, place in self.places.items() if place == x)

    def heads(self, row):
        """The sender, the receiver and the fate of each arrowhead."""
        if "●" not in row.lanes:
            return
        sender = row.lanes.index("●")
        for x, sign in enumerate(row.lanes):
            if sign in FATES:
                assert sign != ("<" if x > sender else ">"), row
                receiver = self.name_at(x + 1 if x > sender else x - 1)
                yield self.name_at(sender), receiver, FATES[sign]

    def messages(self, nodes):
        """Those between nodes that no band counts."""
        drawn = Counter()
        for row in self.rows:
            times = re.match(r"[^,:]* ×(\d+)", row.words)
            for sender, receiver, fate in self.heads(row):
                if sender in nodes and receiver in nodes and not row.is_example:
                    drawn[sender, receiver, fate] += int(times[1]) if times else 1
        return drawn

    def with_sign(self, row, sign):
        return {name for name, x in self.places.items() if row.lanes[x] == sign}


def read_rows(diagram, lines):
    end = max(diagram.places.values()) + 2
    has_dots = any(line[end : end + 1] == "•" for line in lines)
    loop = None  # whether its first round is one that the band does not count
    for line in lines:
        lanes, words = line[:end].ljust(end), line[end + 1 + has_dots :]
        assert SIGNS.issuperset(lanes), line
        indent = len(words) - len(words.lstrip())
        is_plain = not set(lanes) & set("●*~═") and not re.fullmatch(r" *… \d+ ms …", words)
        last = diagram.rows[-1] if diagram.rows else None
        if last and last.lanes[0] == "~" and last.words.endswith(":") and indent and not is_plain:
            loop = "once, then" in last.words
        if indent and is_plain:
            last.words += " " + words.strip()
            continue
        loop = loop if indent else None
        diagram.rows.append(Row(lanes, words.strip(), loop is False))


def read_diagrams(text, nodes):
    """A line that has the name of every node, and only names, stands above and below each."""
    lines = text.splitlines()
    edges = [
        i
        for i, line in enumerate(lines)
        if set(nodes) <= set(line.split()) and re.fullmatch(r"[\w \-]+", line)
        and lines.count(line) > 1
    ]
    diagrams, start = [], 0
    for top, bottom in zip(edges[::2], edges[1::2], strict=True):
        assert lines[top] == lines[bottom] and not lines[top - 1]
        names = re.finditer(r"\d+ (?:loads|clients)|\S+", lines[top])
        diagram = Diagram(
            lines[start : top - 1], {x[0]: x.start() + (len(x[0]) > 1) for x in names}
        )
        read_rows(diagram, lines[top + 1 : bottom])
        start = next((i for i in range(bottom, len(lines)) if not lines[i]), len(lines)) + 1
        diagram.foot = lines[bottom + 1 : start - 1]
        diagrams.append(diagram)
    return diagrams


def line_rules(text, columns=80):
    for line in text.splitlines():
        yield "width", (line, width_of(line) <= columns), (line, True)
        yield "blank at the end", line, line.rstrip()
    yield (
        "control characters",
        [c for c in text if unicodedata.category(c) == "Cc" and c != "\n"],
        [],
    )


def message_rules(s, diagram, is_figure):
    """`s` is a Section of figure_checks.py, which knows the messages that bands stand for."""
    drawn = diagram.messages(s.run.nodes)
    shown = [x for x in s.messages if not s.hides(x)]
    ended = [x for x in shown if s.end_of(x) and not s.ends_in_band(x)]
    true = Counter((*x.link, x.end["kind"]) for x in ended)
    yield "arrowheads", Counter({k: n for k, n in drawn.items() if k[2] != "waits"}), true
    waiting = Counter({k: n for k, n in drawn.items() if k[2] == "waits"})
    ended_ids = {x.id for x in ended}
    others = [x for x in shown if x.id not in ended_ids]
    yield "too many wait", waiting - Counter((*x.link, "waits") for x in others), Counter()
    if not any(e.get("verb") == "load" for e in s.run.events):  # else the routine has no stubs
        flying = [x for x in others if not s.end_of(x) and s.origin_of(x) not in s.bands]
        yield "too few wait", Counter((*x.link, "waits") for x in flying) - waiting, Counter()
    if is_figure or len(shown) < len(s.messages):
        bands = sum(sum(band_counts(row.words)) for row in diagram.rows)
        not_drawn = counted_on([" ".join(" ".join(diagram.foot).split())])
        hidden = sum(n for kind, n in not_drawn.items() if not kind.startswith("lost "))
        yield "all messages", drawn.total() + bands + hidden, len(s.messages)

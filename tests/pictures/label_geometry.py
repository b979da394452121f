"""Decides from a picture's coordinates alone whether each label can belong to only one thing.

A label is what one moment says: the texts of a group with `data-node`. It belongs to that server's
lifeline, and to the arrows that have the same `data-seq`."""

import math
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import combinations, permutations
from pathlib import Path
from xml.etree import ElementTree

from svg_checks import SVG, box, letters, measure

Point = tuple[float, float]
Box = tuple[float, float, float, float]  # left, top, right, bottom
CARDS_APART = 5
LINE = 13  # pixels from one line of a label to the next


@dataclass
class Label:
    seq: str
    lifeline: float
    words: str
    lines: list[Box]
    card: Box | None
    is_loss: bool


@dataclass
class Arrow:
    seq: str
    parts: list[tuple[Point, Point]] = field(default_factory=list)
    head: Box | None = None  # its tip or its cross
    is_lost: bool = False


def around(points: Iterable[Point]) -> Box:
    xs, ys = zip(*points, strict=True)
    return min(xs), min(ys), max(xs), max(ys)


def overlap(a: Box, b: Box) -> bool:
    return a[0] < b[2] and b[0] < a[2] and a[1] < b[3] and b[1] < a[3]


def distance(a: Box, b: Box) -> float:
    return math.hypot(max(a[0] - b[2], b[0] - a[2], 0), max(a[1] - b[3], b[1] - a[3], 0))


def runs_through(part: tuple[Point, Point], area: Box) -> bool:
    (x0, y0), (x1, y1) = part
    top, bottom = max(min(y0, y1), area[1]), min(max(y0, y1), area[3])
    if top >= bottom:
        return False
    xs = [x0 + (x1 - x0) * (y - y0) / (y1 - y0) for y in (top, bottom)]
    return max(xs) > area[0] and min(xs) < area[2]


def read_arrow(group: ElementTree.Element) -> Arrow:
    arrow = Arrow(group.attrib["data-seq"])
    for path in group.iter(SVG + "path"):
        n = [float(x) for x in re.findall(r"-?[\d.]+", path.attrib["d"])]
        points = list(zip(n[::2], n[1::2], strict=True))
        if len(points) == 2:
            arrow.parts.append((points[0], points[1]))
        elif len(points) == 3:
            arrow.head = around(points)
        else:
            arrow.head, arrow.is_lost = (n[0], n[1], n[0] + n[2], n[1] + n[3]), True
    return arrow


def rectangle(rect: ElementTree.Element) -> Box:
    x, y, width, height = (float(rect.attrib[name]) for name in ("x", "y", "width", "height"))
    return x, y, x + width, y + height


class Picture:
    def __init__(self, path: Path) -> None:
        self.path = path
        self.root = ElementTree.parse(path).getroot()
        small = self.root.get("class") == "sm"
        self.texts = {text: letters(text, small) for text in self.root.iter(SVG + "text")}
        groups = self.root.findall(SVG + "g")
        self.arrows = [read_arrow(g) for g in groups if g.get("data-from")]
        bars = self.root.findall(SVG + "path[@data-seq]")
        self.lifelines = sorted({float(bar.attrib["d"][1:].split()[0]) for bar in bars})

    def labels(self, servers: list[str], widths: dict[object, float]) -> Iterator[Label]:
        heads = [x.text for x in self.root.findall(SVG + "text[@class='n']")]
        servers = sorted(servers, key=heads.index)  # the columns follow the partitions
        for group in self.root.findall(SVG + "g[@data-node]"):
            script = {x for line in group.findall(SVG + "g[@data-line]") for x in line}
            texts = [
                x for x in group.iter(SVG + "text") if x not in script and x.get("class") != "z"
            ]
            rows: dict[int, list[Point]] = {}  # a role's box and the words after it are one line
            words = []
            for text in texts:
                left, top, right, bottom, said = box(text, self.texts[text], widths)
                row = next((y for y in rows if abs(y - bottom) < LINE / 2), round(bottom))
                rows.setdefault(row, []).extend([(left, top), (right, bottom)])
                words.append(said)
            cards = [x for x in group.iter(SVG + "rect") if "card" in x.attrib["class"]]
            seq = group.attrib["data-seq"]
            if rows:
                yield Label(
                    seq,
                    self.lifelines[servers.index(group.attrib["data-node"])],
                    " ".join(words),
                    [around(points) for points in rows.values()],
                    rectangle(cards[0]) if cards else None,
                    any(a.seq == seq and a.is_lost for a in self.arrows),
                )

    def heads_under_texts(self, widths: dict[object, float]) -> Iterator[str]:
        """Any text that covers an arrowhead: also that of a fold, a cut or a silence."""
        heads = [arrow.head for arrow in self.arrows if arrow.head]
        for text, pieces in self.texts.items():
            left, top, right, bottom, words = box(text, pieces, widths)
            if any(overlap((left, top, right, bottom), head) for head in heads):
                yield words


def server_faults(label: Label, lifelines: list[float]) -> Iterator[str]:
    for left, _, right, _ in [*label.lines, *([label.card] if label.card else [])]:
        by_edge = {x: max(left - x, x - right, 0) for x in lifelines}
        by_middle = {x: abs((left + right) / 2 - x) for x in lifelines}
        for far in by_edge, by_middle:
            if any(far[x] <= far[label.lifeline] for x in lifelines if x != label.lifeline):
                yield "is not nearest to its own server"


def arrow_faults(label: Label, arrows: list[Arrow]) -> Iterator[str]:
    areas = [label.card] if label.card else label.lines
    whole = around(corner for area in areas for corner in (area[:2], area[2:]))
    for arrow in arrows:
        if arrow.head and overlap(whole, arrow.head) and any(overlap(x, arrow.head) for x in areas):
            yield "covers an arrowhead"
        if any(
            runs_through(part, whole) and any(runs_through(part, area) for area in areas)
            for part in arrow.parts
        ):
            yield "covers an arrow"
    if label.is_loss and not label.card:  # a card stands on the lifeline, next to the cross
        first = min(label.lines, key=lambda line: line[1])
        crosses = [(distance(first, a.head), a.seq) for a in arrows if a.is_lost and a.head]
        if min(crosses)[1] != label.seq:
            yield "is not nearest to its own cross"


def read_as_one(a: Label, b: Label) -> bool:
    """Whether a line of one stands directly above, below or next to a line of the other."""
    if a.card and b.card:
        return overlap(a.card, b.card)
    return a.lifeline != b.lifeline and any(
        overlap((x[0] - 8, x[1] - 5, x[2] + 8, x[3] + 5), y) for x in a.lines for y in b.lines
    )


def staggered_rows(labels: list[Label]) -> list[Box]:
    """Where one card stands lower than its neighbour, a row leaves no way for an arrow to pass."""
    cards = [(label.lifeline, label.card) for label in labels if label.card]
    return [
        (0, upper[1], math.inf, lower[3])
        for (x, upper), (other, lower) in permutations(cards, 2)
        if x != other and abs(lower[1] - upper[3] - CARDS_APART) < 0.05
        if lower[0] - CARDS_APART < upper[2] and upper[0] - CARDS_APART < lower[2]
    ]


def misplaced_labels(paths: Iterable[Path], servers: list[str]) -> tuple[int, Counter[str], str]:
    """The number of labels, the number of faults of each kind, and the first faults in words."""
    pictures = [Picture(path) for path in paths]
    widths = measure([piece for p in pictures for pieces in p.texts.values() for piece in pieces])
    count, kinds, told = 0, Counter[str](), []
    for picture in pictures:
        labels = list(picture.labels(servers, widths))
        count += len(labels)
        blocked = staggered_rows(labels)
        found = [
            (label, kind)
            for label in labels
            for kind in {
                *server_faults(label, picture.lifelines),
                *arrow_faults(label, picture.arrows),
            }
            if kind != "covers an arrow" or not any(overlap(label.lines[0], x) for x in blocked)
        ]
        found += [
            (a, "runs into another server's label")
            for a, b in combinations(labels, 2)
            if abs(a.lines[0][1] - b.lines[0][1]) < 20 * LINE and read_as_one(a, b)
        ]
        kinds.update(kind for _, kind in found)
        for words in picture.heads_under_texts(widths):
            kinds["covers an arrowhead"] += 1
            told.append(f"{picture.path}: {words!r} covers an arrowhead")
        told += [f"{picture.path}: {label.words!r} {kind}" for label, kind in found]
    return count, kinds, "\n".join(told[:20])

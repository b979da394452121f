"""Reads from a picture's coordinates who can reach whom, and finds borders that cross a label."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import permutations
from pathlib import Path
from xml.etree.ElementTree import Element

from label_geometry import Box, Picture, around, overlap, rectangle
from svg_checks import SVG, box, measure

Link = tuple[str, str]  # sender and receiver
SIGN_WORDS = {  # whether the outgoing and the incoming link is cut
    "no link with": (True, True),
    "no link": (True, True),
    "cannot send to": (True, False),
    "not to": (True, False),
    "cannot hear": (False, True),
    "not from": (False, True),
}


def classes(element: Element) -> list[str]:
    return element.get("class", "").split()


@dataclass
class Sheet:
    """One page of a sequence diagram in which every node has its own column."""

    picture: Picture
    nodes: dict[str, float]  # the x of each lifeline, from left to right

    @classmethod
    def read(cls, path: Path) -> Sheet:
        picture = Picture(path)
        names = [x.text or "" for x in picture.root.findall(SVG + "text[@class='n']")]
        return cls(picture, dict(zip(names, picture.lifelines, strict=True)))

    def shapes(self, tag: str, css: str) -> list[Element]:
        return [x for x in self.picture.root.iter(SVG + tag) if css in classes(x)]

    def end(self) -> float:
        """Just above the end of the lifelines."""
        bars = self.picture.root.findall(SVG + "path[@data-seq]")
        return max(float(bar.attrib["d"].split("V")[1]) for bar in bars) - 1

    def boxes(self, y: float) -> list[tuple[list[str], str]]:
        """The nodes and the tint of each box at this height."""
        return [
            ([n for n, x in self.nodes.items() if left < x < right], " ".join(classes(rect)[1:]))
            for rect in self.shapes("rect", "cut")
            for left, top, right, bottom in [rectangle(rect)]
            if top < y < bottom
        ]

    def ribbons(self, y: float) -> set[tuple[str, int]]:
        """The node and the side of each ribbon at this height."""
        return {
            (node, side)
            for left, top, right, bottom in map(rectangle, self.shapes("rect", "ribbon"))
            for node, x in self.nodes.items()
            for side, edge in ((1, left), (-1, right))
            if top < y < bottom and abs(edge - x) < 0.01
        }

    def chevrons(self) -> set[int]:
        """The directions in which chevrons point: -1 left, 1 right."""
        paths = "".join(x.attrib["d"] for x in self.shapes("path", "marks"))
        return {-1 if sign else 1 for sign in re.findall(r"l(-?)4 3l", paths)}

    def signs(self, y: float) -> dict[str, str]:
        """The words of the lowest row of signs above this height, by node."""
        signs = [(rectangle(g[0]), g) for g in self.shapes("g", "cuts")]
        lowest = max((place[1] for place, _ in signs if place[1] < y), default=None)
        return {
            node: " ".join(text.text or "" for text in sign.iter(SVG + "text"))
            for (left, top, right, _), sign in signs
            for node, x in self.nodes.items()
            if top == lowest and left < x < right
        }

    def cut_links(self, y: float) -> set[Link]:
        """What the boxes and signs say. Each end of a partial cut must tell the same."""
        side = {node: tint or nodes[0] for nodes, tint in self.boxes(y) for node in nodes}
        outgoing, incoming = set[Link](), set[Link]()
        for node, words in (self.signs(y) if self.ribbons(y) else {}).items():
            parts = re.split(f"({'|'.join(SIGN_WORDS)})", words)[1:]
            for kind, peers in zip(parts[::2], parts[1::2], strict=True):
                listed = peers.split()
                outgoing |= {(node, peer) for peer in listed if SIGN_WORDS[kind][0]}
                incoming |= {(peer, node) for peer in listed if SIGN_WORDS[kind][1]}
        assert outgoing == incoming, self.picture.path
        facing = {
            (one, 1 if self.nodes[other] > self.nodes[one] else -1)
            for link in outgoing
            for one, other in permutations(link)
        }
        assert self.ribbons(y) == facing, self.picture.path
        return outgoing | {(a, b) for a, b in permutations(side, 2) if side[a] != side[b]}

    def borders(self) -> Iterator[Box]:
        for path in self.shapes("path", "edge"):
            n = [float(x) for x in re.findall(r"-?[\d.]+", path.attrib["d"])]
            left, top, right, bottom = around(zip(n[::2], n[1::2], strict=True))
            yield left - 0.5, top - 0.5, right + 0.5, bottom + 0.5


def crossed_labels(paths: Iterable[Path]) -> tuple[int, list[str]]:
    """The number of pieces of borders, and every text that one of them crosses."""
    sheets = [Sheet.read(path) for path in paths]
    widths = measure([p for s in sheets for pieces in s.picture.texts.values() for p in pieces])
    count, crossed = 0, []
    for sheet in sheets:
        borders = list(sheet.borders())
        count += len(borders)
        for text, pieces in sheet.picture.texts.items():
            left, top, right, bottom, words = box(text, pieces, widths)
            if any(overlap((left, top, right, bottom), border) for border in borders):
                crossed.append(f"{sheet.picture.path}: a border crosses {words!r}")
    return count, crossed

"""Reads pictures, and finds texts that overlap or leave the page.

Positions come from the SVG, and widths from the program's own table (text_widths.c).
"""

import functools
import os
import subprocess
from xml.etree import ElementTree

from build_folder import built
from harness import check

SVG = "{http://www.w3.org/2000/svg}"
SIZES = {"h": 16, "m": 13, "n": 14, "u": 8, "d": 10, "k": 10, "i": 10, "w": 10, "x": 10}
STRONG = set("vascrgbwhmnz")
ELEMENTS = {SVG + name for name in ("svg", "title", "style", "rect", "path", "g", "text", "tspan")}
ATTRIBUTES = {
    "class",
    "x",
    "y",
    "width",
    "height",
    "rx",
    "d",
    "text-anchor",
    "viewBox",
    "role",
    "aria-label",
    "data-seq",
    "data-node",
    "data-from",
    "data-id",
    "data-load",
    "data-line",
    "{http://www.w3.org/XML/1998/namespace}space",
}


def pictures(folder):
    for top, folders, files in os.walk(folder):
        folders.sort()
        for name in sorted(files):
            if not name.startswith("."):
                yield os.path.join(top, name)


@functools.cache
def look(classes, small):
    """Size, and whether it is strong."""
    names = (classes or "").split()
    return (
        min([SIZES[c] for c in names if c in SIZES] or [10 if small else 11]),
        int(not STRONG.isdisjoint(names)),
    )


def letters(text, small):
    """Pieces (size, strong, words) of a text element."""
    own = look(text.get("class"), small)
    pieces = [(*own, text.text or "")]
    for part in text:
        pieces.append((*look(part.get("class"), small), part.text or ""))
        pieces.append((*own, part.tail or ""))
    return [p for p in pieces if p[2]]


def measure(pieces):
    """Their widths, asked for all at once."""
    wanted = sorted(set(pieces))
    asked = "".join(
        f"{size} {strong} {words}".replace("\n", " ") + "\n" for size, strong, words in wanted
    )
    told = (
        subprocess.run(
            [built("tests/text_widths")], input=asked.encode(), capture_output=True, check=True
        )
        .stdout.decode()
        .split()
    )
    return dict(zip(wanted, map(float, told), strict=True))


def box(text, pieces, widths):
    width, size = sum(widths[p] for p in pieces), max([p[0] for p in pieces] or [0])
    x, y = float(text.get("x")), float(text.get("y"))
    x -= {"middle": width / 2, "end": width}.get(text.get("text-anchor"), 0)
    return x, y - size * 0.75, x + width, y + size * 0.2, "".join(p[2] for p in pieces)


def faults(root, texts, widths):
    """Texts over each other, and texts beyond the edge."""
    _, _, right, bottom = map(float, root.get("viewBox").split())
    seen = sorted((box(text, pieces, widths) for text, pieces in texts), key=lambda b: b[1])
    for i, a in enumerate(seen):
        if a[0] < 0 or a[1] < 0 or a[2] > right or a[3] > bottom:
            yield f"{a[4]!r} is cut off at the edge"
        for b in seen[i + 1 :]:
            if b[1] >= a[3]:
                break
            if a[0] + 1 < b[2] and b[0] + 1 < a[2]:
                yield f"{a[4]!r} and {b[4]!r} stand over each other"


def on_lifelines(root, texts, widths):
    """What is said of one node, and stands on the lifeline of one."""
    lifelines = [float(x.get("x")) for x in root.iter(SVG + "text") if x.get("class") == "n"]
    beside = {x for g in root.iter(SVG + "g") if g.get("data-node") for x in g.iter(SVG + "text")}
    for text, pieces in texts:
        left, _, right, _, words = box(text, pieces, widths)
        if text in beside and text.get("class") != "z" and any(left < x < right for x in lifelines):
            yield f"{words!r} stands on a lifeline"


def look_at(paths, compact=False):
    """Parses pictures and says what is wrong with any of them."""
    roots = {path: ElementTree.parse(path).getroot() for path in paths}
    texts = {
        path: [(text, letters(text, root.get("class") == "sm")) for text in root.iter(SVG + "text")]
        for path, root in roots.items()
    }
    widths = measure(
        [p for all_of_one in texts.values() for _, pieces in all_of_one for p in pieces]
    )
    wrong = []
    for path, root in roots.items():
        for find in [faults] if compact else [faults, on_lifelines]:
            wrong += [f"{path}: {fault}" for fault in find(root, texts[path], widths)]
        for x in root.iter():
            if x.tag not in ELEMENTS or not ATTRIBUTES.issuperset(x.attrib):
                wrong.append(f"{path}: there is a {x.tag} with {sorted(x.attrib)}")
    check(not wrong, f"{len(wrong)} faults\n" + "\n".join(wrong[:40]))
    return roots


def words_of(path):
    root = ElementTree.parse(path).getroot()
    return " ".join(" ".join("".join(text.itertext()).split()) for text in root.iter(SVG + "text"))

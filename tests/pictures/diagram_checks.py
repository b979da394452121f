"""Checks on whole folders of pictures, for test_diagram_limits.py and test_diagram_pages.py."""

import json
import math
import re
from collections import Counter, defaultdict
from pathlib import Path
from xml.etree import ElementTree

from svg_checks import SVG


def section_of(path):
    """The file of its first page, without the suffix."""
    return re.sub(r"(_\d+)-\d+$", r"\1", str(path.with_suffix("")))


def pages_by_section(folder):
    return Counter(section_of(path) for path in Path(folder).rglob("*.svg"))


def squeezed(text):
    return re.sub(r"\s", "", text)


def plain_text(path):
    """What a reader sees of a picture or diagram, without blanks and line breaks."""
    text = path.read_text("utf-8")
    if path.suffix == ".svg":
        text = "".join(re.findall(r'<text class="k tick"[^>]*>([^<]*)', text))
        return squeezed(ElementTree.fromstring(f"<a>{text}</a>").text or "")
    text = re.sub(r"\\n|<br/>", "", text)
    text = re.sub(r"<U\+(\w+)>", lambda found: chr(int(found[1], 16)), text)
    return squeezed(re.sub(r"#(\d+);", lambda found: chr(int(found[1])), text))


def expectations_cut_off(traces, drawn):
    """The number of passed expectations, and those that their section does not show whole."""
    texts = defaultdict(str)
    for path in Path(drawn).rglob("*.*"):
        texts[section_of(path.relative_to(drawn))] += plain_text(path)
    count, missing = 0, []
    for trace in Path(traces).rglob("*.trace.jsonl"):
        name = str(trace.relative_to(traces)).removesuffix(".trace.jsonl")
        for line in trace.read_text("utf-8").splitlines():
            event = json.loads(line) if '"kind":"expect"' in line else {}
            if event.get("passed") == "yes":
                count += 1
                if "✓" + squeezed(event["condition"]) not in texts[f"{name}_{event['section']}"]:
                    missing.append(f"{name}: {event['condition']}")
    return count, missing


def distance(point, line):
    (x, y), (x0, y0, x1, y1) = point, line
    dx, dy = x1 - x0, y1 - y0
    along = max(0, min(1, ((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy or 1)))
    return math.hypot(x0 + along * dx - x, y0 + along * dy - y)


def crosses_on_arrows(folder):
    """The number of crosses of lost messages, and the files in which one marks another arrow."""
    count, wrong = 0, []
    for path in Path(folder).rglob("*.svg"):
        arrows = re.findall(
            r'<g data-seq="\d+" data-from.*?<path class="(\w)[^"]*" d="M([-\d. L]+)"/>'
            r'(<path class="r" d="M[\d. ]+l)?',
            path.read_text("utf-8"),
        )
        lines = [(css, [float(n) for n in re.split("[ L]", d)], cross) for css, d, cross in arrows]
        for _, lost, cross in lines:
            count += bool(cross)
            if cross and any(css != "r" and distance(lost[2:], line) < 4 for css, line, _ in lines):
                wrong.append(str(path))
    return count, wrong


def replies_across_pages(folder):
    """The first pages of sections in which a reply leaves one page and arrives on another."""
    seen, split = set(), set()
    for path in Path(folder).rglob("*.svg"):
        for g in ElementTree.parse(path).getroot().findall(SVG + "g[@data-from]"):
            key = section_of(path), g.get("data-id")
            if key in seen and "Reply" in g.findtext(SVG + "title"):
                split.add(key[0])
            seen.add(key)
    return split

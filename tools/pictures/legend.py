"""The legend of sequence diagrams: strips of real pictures, each with a caption beside it.

legend.scenario has a section for each sign. A strip is found by the labels in its first and last
row, not by its position, so the legend follows changes of the layout and fails if a label goes."""

import re
import textwrap
from dataclasses import dataclass
from html import escape
from pathlib import Path
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

from workshop import Workshop

PICTURE_WIDTH, MARGIN_WIDTH = 592, 152
STRIP_WIDTH, WIDTH, GAP = PICTURE_WIDTH - MARGIN_WIDTH, 792, 10
MARGIN_TEXT_X = 52  # where the lines of the scenario begin
CAPTION_COLUMNS, LINE_HEIGHT = 46, 16
LABEL, ARROW = 14, 34  # the height above a label's baseline, without and with its arrow


@dataclass(frozen=True)
class Sign:
    name: str
    section: str
    first: str  # how a label in the first row begins
    last: str  # the same for the last row
    caption: str
    above: int = LABEL
    below: int = 6
    left: int = MARGIN_WIDTH


# fmt: off
SIGNS = [
    Sign("Nodes", "request", "n1", "log (terms)",
         "Each node has a column. Its role, its term (T1) and its log at the start of the section "
         "stand at the top.", below=18),
    Sign("Roles and messages", "election", "candidate", "elected by",
         "The lifeline is thin for a follower, wider for a candidate and widest for a leader. A "
         "request is a solid arrow, and a reply is dashed. A bar on the lifeline marks one "
         "step of a node.",
         above=20),
    Sign("A client's request", "request", "client asks", "client told",
         "+2@1 means that the message carries the entry with index 2 and term 1. The quorum "
         "names the nodes whose copies let the leader commit it."),
    Sign("Expectation", "request", "✓", "✓", "An expectation that holds is green."),
    Sign("Margin", "request", "propose n1", "settle",
         "The left margin has the virtual time in milliseconds and the lines of the scenario.",
         left=0),
    Sign("Partition and lost message", "partition", "cut ", "healed",
         "A dashed frame surrounds each side of a partition. A lost message is red and ends in a "
         "cross. Its label gives the reason.", above=20),
    Sign("One-way cut", "one way", "cut ", "healed",
         "An orange stripe marks both ends of a cut that is no partition, and a sign names "
          "the other end. "
         "Chevrons point the way that still works. Crosses mean that both ways are cut.",
         above=20),
    Sign("Refusal", "refusal", "refused", "refused",
         "When a follower refuses entries, the label says what it found.", above=ARROW, below=18),
    Sign("Message in flight", "in flight", "heartbeat", "heartbeat",
         "A short arrow is a message that has not arrived when the section ends.",
         above=ARROW, below=18),
    Sign("Repeated message", "duplicate", "heartbeat ×2", "heartbeat ×2",
         "×2 counts similar messages. The label also says if one was duplicated, delayed or held.",
         above=ARROW, below=18),
    Sign("Forged message", "forged", "granted", "granted",
         "A message that the scenario injects starts at a red square. A message that the node "
         "ignores is gray.",
         above=ARROW, below=18),
    Sign("Log", "logs", "log (terms)", "log (terms)",
         "Each box is an entry and shows its term. Committed entries are underlined, and an "
         "entry with * is not on disk. ≤4 is a snapshot up to index 4.", below=18),
    Sign("Crash", "crash", "crash", "restart",
         "A crash names what was not on disk. The lifeline is dotted while the node is down."),
    Sign("Repetition", "idle", "n1: ", "n1: ",
         "One line stands for a cycle that repeats, such as idle heartbeats."),
    Sign("Membership and pause", "members", "log (terms)", "goes on",
         "A dark corner marks a configuration entry. The lifeline of a learner or a paused node "
         "is finely dashed."),
]
# fmt: on


def parse(picture: str) -> Element:
    return ElementTree.fromstring(picture.replace(' xmlns="http://www.w3.org/2000/svg"', "", 1))


def baseline(picture: Element, label: str, sign: Sign) -> float:
    """The height of the topmost label that begins with these words."""
    found = [
        float(text.attrib["y"])
        for text in picture.iter("text")
        if "".join(text.itertext()).startswith(label)
        and float(text.attrib["y"]) > 50  # below the titles
        and (float(text.attrib["x"]) > MARGIN_TEXT_X) == bool(sign.left)
    ]
    if not found:
        raise LookupError(f"the picture of the section '{sign.section}' has no label '{label}'")
    return min(found)


def heights(shape: Element) -> list[float]:
    """The vertical coordinates of a shape and its parts."""
    found = []
    for part in shape.iter():
        if "y" in part.attrib:
            found += [
                float(part.attrib["y"]),
                float(part.attrib["y"]) + float(part.get("height", 0)),
            ]
        found += map(float, re.findall(r"(?:[MLQ][\d.]+ |V)([\d.]+)", part.get("d", "")))
    return found


def keep_between(group: Element, top: float, bottom: float) -> None:
    """Removes what is outside the strip, and the labels and arrows that its edges would cut."""
    for shape in list(group):
        is_arrow = "data-id" in shape.attrib
        if shape.tag == "g" and not is_arrow:
            keep_between(shape, top, bottom)
        ys = heights(shape)
        if shape.tag == "text":
            keep = top + 8 <= ys[0] <= bottom - 2
        elif is_arrow:
            keep = bool(ys) and top <= min(ys) and max(ys) <= bottom
        else:
            keep = bool(ys) and top < max(ys) and min(ys) < bottom
        if not keep:
            group.remove(shape)


def row_of(sign: Sign, text: str, y: float) -> tuple[str, float]:
    """A strip with its caption, drawn at the height y, and the height that they take."""
    picture = parse(text)
    assert picture.get("width") == str(PICTURE_WIDTH), f"'{sign.section}' is too wide"
    top = baseline(picture, sign.first, sign) - sign.above
    height = baseline(picture, sign.last, sign) + sign.below - top
    keep_between(picture, top, top + height)
    lines = textwrap.wrap(sign.caption, CAPTION_COLUMNS)
    row_height = max(height, LINE_HEIGHT * (len(lines) + 1))
    x = STRIP_WIDTH + 3 * GAP
    parts = [
        f'<svg x="{GAP}" y="{y + (row_height - height) // 2:g}" width="{STRIP_WIDTH}" '
        f'height="{height:g}" viewBox="{sign.left} {top:g} {STRIP_WIDTH} {height:g}">',
        *(ElementTree.tostring(shape, encoding="unicode").strip() for shape in picture),
        f'</svg>\n<text class="m" x="{x}" y="{y + 12:g}">{escape(sign.name)}</text>',
        *(
            f'<text class="caption" x="{x}" y="{y + 12 + LINE_HEIGHT * i:g}">{escape(line)}</text>'
            for i, line in enumerate(lines, 1)
        ),
    ]
    return "".join(parts), row_height


def draw(shop: Workshop) -> str:
    scenario = Path(__file__).with_name("legend.scenario").read_text("utf-8")
    shop.write("legend.scenario", scenario)
    shop.wavetank("run", "legend.scenario")
    shop.wavetank("render", "--width", str(PICTURE_WIDTH), "out/json/legend.trace.jsonl")
    sections = re.findall(r'^(?:section|prepare) "(.*)"', scenario, re.M)
    rows, y = [], 0.0
    for sign in SIGNS:
        picture = shop.read(f"out/svg/legend_{sections.index(sign.section) + 1}.svg")
        row, height = row_of(sign, picture, y + GAP)
        rows += [f'<path class="ln" d="M{GAP} {y:g}H{WIDTH - GAP}"/>' * bool(y) + row]
        y += height + 2 * GAP
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {y:g}" width="{WIDTH}" '
        f'height="{y:g}" role="img" xml:space="preserve">'
        "<title>The notation of a sequence diagram</title>"
        f"<style>{parse(picture).findtext('style')}text.caption{{font-size:12px}}</style>\n"
        '<rect class="bg" width="100%" height="100%"/>\n' + "\n".join(rows) + "\n</svg>\n"
    )

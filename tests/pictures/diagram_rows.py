"""Reads a diagram as text, Mermaid or PlantUML into the same rows, from top to bottom."""

import re
from dataclasses import dataclass, field

SIGNS = {"┃": "leader", "│": "plain", "┊": "pause", " ": "crash"}
FATES = {"deliver": "arrives", "drop": "lost", "waits": "waits"}
# What Mermaid and PlantUML write as a note across all lifelines.
IS_WIDE = re.compile(
    r"cut |still cut|healed|hold |release |link |disk n|outage: |once, |the same |hidden m"
    r"|no (other )?message|replies to |\d+ (?!requests)|\w+: \d|✓|.*\blogs?( of [^:]*)?: "
    r"|n\d: |\S+ leads T|[\w ]+: (down|follower|candidate|pre-|learner|removed|outage)|Violated"
    r"|The harm|Why it|Expectation|The scenario|Client op|Not drawn|one-way latency"
    r"|= connected with|The risk|option |skew |drift |\w+ is cut off|.*planted: "
)


@dataclass
class Row:
    kind: str  # arrow, note (at nodes), wide (across all lifelines) or gap
    words: str
    nodes: list = field(default_factory=list)  # of a note
    sender: str = ""
    heads: list = field(default_factory=list)  # a receiver, and "arrives", "lost" or "waits"
    in_loop: bool = False
    signs: dict = field(default_factory=dict)  # by node, the states that its lifeline allows


def of_text(diagram, nodes):
    """`diagram` is one of text_checks.read_diagrams()."""
    rows = []
    for line in diagram.rows:
        row = Row("wide", line.words, in_loop=line.is_example)
        signs = {name: SIGNS.get(line.lanes[diagram.places[name]]) for name in nodes}
        row.signs = {name: {sign} for name, sign in signs.items() if sign}
        if heads := list(diagram.heads(line)):
            row.kind, row.sender = "arrow", heads[0][0]
            row.heads = [(receiver, FATES[fate]) for _, receiver, fate in heads]
        elif acting := diagram.with_sign(line, "*"):
            row.kind, row.words = "note", line.words.split(": ", 1)[1]
            row.nodes = [name for name in nodes if name in acting]
        elif re.fullmatch(r"… \d+ ms …", line.words):
            row.kind = "gap"
        rows.append(row)
    return rows


def note_row(words, ends, order):
    first, last = sorted(map(order.index, ends))
    is_placed = words.startswith("✓") and last - first < len(order) - 1
    if IS_WIDE.match(words) and (first != last or len(order) == 1) and not is_placed:
        return Row("wide", words)
    return Row("note", words, nodes=order[first : last + 1])


def arrow_row(sender, receiver, is_lost, words):
    named = re.search(r"lost to ([\w ]+)", words)
    receivers = named[1].split() if named and is_lost else [receiver]
    fate = "lost" if is_lost else "arrives"
    return Row("arrow", words, sender=sender, heads=[(x, fate) for x in receivers])


def markup_rows(lines, order, openers):
    """`lines` have no escapes.  Only Mermaid has bars for leaders."""
    rows, blocks, bars = [], [], set()
    for line in lines:
        row = None
        if found := re.match(rf"({openers})\b ?(.*)", line):
            is_own = found[1] == "loop" and "once, then" not in found[2]
            row = Row("wide", found[2]) if found[1] == "loop" else None
            blocks.append(is_own)
        elif line in ("end", "end box"):
            blocks.pop()
        elif found := re.match(r"(de)?activate (\w+)$", line):
            bars = bars - {found[2]} if found[1] else bars | {found[2]}
        elif found := re.match(r"(\w+) -\S*?(x?) (\w+) : (.*)", line):
            row = arrow_row(found[1], found[3], found[2], found[4])
        elif found := re.match(r"[hr]?note over (\w+)(?:, (\w+))?(?: #\w+)? : (.*)", line):
            row = note_row(found[3], (found[1], found[2] or found[1]), order)
        elif found := re.fullmatch("== (.*) ==", line):
            row = Row("wide", found[1])
        if found := re.search(r"\.\.\. (\d+ ms) \.\.\.$", line):
            row = Row("gap", f"… {found[1]} …")
        if row:
            row.in_loop = any(blocks) and not line.startswith("loop")
            if "rect" in openers and row.kind in ("arrow", "note"):
                others = {"plain", "crash", "pause"}
                row.signs = {x: {"leader", "pause"} if x in bars else others for x in order}
            rows.append(row)
    return rows


def tidy(line):
    return re.sub(" +", " ", line).replace(",,", ",").replace(":,", ":").strip()


def without_aliases(text, declaration):
    """A node whose name may be a keyword is declared as node_1."""
    for found in re.finditer(declaration, text):
        text = re.sub(rf"\b{found['alias']}\b", found["name"], text)
    return text


def of_mermaid(text):
    text = without_aliases(text, r"(?m)^participant (?P<alias>node_\d+) as (?P<name>\w+)$")
    lines = []
    for line in text.splitlines():
        plain = re.sub(r"#(\d+);", lambda x: chr(int(x[1])), line.replace("<br/>", "\n"))
        plain = tidy(unwrapped(plain).replace("● ", ""))
        if found := re.fullmatch(r" *note over .* : (\d+ ms) later", plain):
            plain = f"... {found[1]} ..."
        elif found := re.search(r"(\d+ ms) later: ", plain):
            lines.append(f"... {found[1]} ...")
            plain = plain.replace(found[0], "")
        lines.append(plain)
    return markup_rows(
        lines, re.findall(r"(?m)^(?:participant|actor) (\w+)", text), "loop|rect|box"
    )


def of_plantuml(text):
    text = without_aliases(text, r'participant "<b>(?P<name>\w+)(\\n.*)?" as (?P<alias>node_\d+)')
    lines = []
    for line in text.splitlines():
        plain = re.sub(r"(\\n| · )at \d+ ms|</?(b|color|size)[^>]*>|\$beside ", "", line)
        plain = re.sub(r"<U\+(\w+)>", lambda x: chr(int(x[1], 16)), plain.replace("\\n", "\n"))
        if not re.match(r" *rnote over .* #FFFFFF : (__|\(|…|≤|empty|not a m|no entries)", plain):
            lines.append(tidy(unwrapped(plain)))
    order = re.findall(r'(?m)^(?:participant|actor) ".*" as (\w+)', text)
    rows = markup_rows(lines, order, "loop|group|box")
    return [x for x in rows if not is_heading_of_page(x)]


def is_heading_of_page(row):
    return row.kind == "note" and re.fullmatch(r"[a-z-]+ T\d+(, paused)?", row.words)


def unwrapped(line):
    """In a note at one node, a new line parts two deeds.  Elsewhere, it continues the words."""
    is_wrapped = re.match(r" *(loop|==|\w+ -)", line) or IS_WIDE.match(
        re.sub(r".*? : (\d+ ms later:\s)?", "", line, count=1).replace("\n", " ")
    )
    return line.replace("\n", " " if is_wrapped else ", ")

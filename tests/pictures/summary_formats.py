"""What the SVG, Mermaid and PlantUML of a summary state, compared with its printed rows."""

import re
from collections import Counter
from xml.etree import ElementTree

from summary_claims import SVG, names, pages_of, rows_of

IS_LOGS = re.compile("all logs|log of")
LEGEND = r"Legend:|((green )?bar|(dashed )?arrow|line to ×|●) = |routine messages are"
# It belongs to a neighboring row.  A further arrow of a story names only its message.
ASIDE = r"still cut  |(to|from) n\d|([A-Z][a-z]+){2,}( \+\S+)?$|messages$|RequestVoteReply granted$"
# What a page's markup has, and what its legend then has to say.
SIGNS = {
    r'class="(lead|pl) ': "green:",
    r'class="(can|pc) ': "yellow:",
    'class="fol slim': "gray:",
    'class="ln slim': "thin:",
    'class="ln dot': "dotted:",
    'class="ln out': "long dashes:",
    ' thin slim"': "short dashes:",
    'class="[^"]*edge': "frame:",
    'class="ribbon': "orange:",
    r">T\d+<": "T2:",
    r">\?<": "?:",
    '<path class="v y"': "dashed arrow:",
    '<path class="[as]"': "arrow: delivered",
    '<path class="r y"': "line to ×:",
    '<path class="r"': "×:",
    '<rect class="[acrs]"': "dot:",
    '<rect class="bg act"': "circle:",
    ">II<": "II:",
    ">(disk|app)<": "disk, app:",
    'middle">read<': "read:",
    r">≤\d+<": "≤2:",
    r'middle">[\d–]+@\d+<': "2@1:",
    ' gone"': "red rim:",
    ' un open"': "faint:",
}


def unexplained_signs(page):
    root = ElementTree.parse(page).getroot()
    legend = " ".join(x.text or "" for x in root.findall(SVG + "text"))
    body = page.read_text("utf-8").split("</style>")[1]
    return [words for sign, words in SIGNS.items() if re.search(sign, body) and words not in legend]


def entries_of(text):
    """The entries of "≤2 3–4@1 (5@1)", each as (index, term, is committed, is marked)."""
    found = re.findall(r"(?<![≤\d])(\(?)(\d+)(?:–(\d+))?@(\d+)\)?(\*?)", text)
    return {
        (index, term, not bracket, bool(star))
        for bracket, first, last, term, star in found
        for index in range(int(first), int(last or first) + 1)
    }


def logs_of(lines, nodes):
    logs = {}
    for line in lines:
        owners, log = line.split(": ")
        logs |= dict.fromkeys(names(owners) or nodes, entries_of(log))
    return logs


def svg_logs(row):
    for group in row.findall(SVG + "g[@data-node]"):
        boxes = [
            ("(" if "open" in box.find(SVG + "rect").get("class") else "")
            + box.find(SVG + "text").text
            for box in group.findall(SVG + "g")
        ]
        yield f"{group.get('data-node')}: {' '.join(boxes)}"


def plain_markup(page):
    text = re.sub(r"</?(?:b|color)(?::[^>]*)?>|__|\*\*", "", page.read_text("utf-8"))
    text = re.sub(r"&?#(\d+);", lambda x: chr(int(x[1])), text)
    return re.sub(r"<U\+(\w+)>", lambda x: chr(int(x[1], 16)), text)


def markup_rows(path):
    """A sentence for each row, or the list of its logs."""
    rows = []
    for page in pages_of(path):
        text = plain_markup(page)
        order = re.findall(r"(?m)^participant \W?(n\d)", text)
        lines = re.findall(r"(?m)^ *(?:== (.*) ==|(.*?) : (.*))$", text)
        for heading, head, label in lines:
            words = re.sub(r"\\n|<br/>", " ", heading or label)
            words = re.sub(r"^[\d.]+m?s · ", "", words)
            words = re.sub(r"^RequestVoteReply granted (?=(meanwhile, )?\S+ leads)", "", words)
            if "rnote" in head and re.match(
                r"(removed node )?([(≤…]|[\d–]+@|empty|not a m)", words
            ):
                ends = [order.index(node) for node in names(head)]
                rows += [] if head.startswith("$beside") else [[]]
                rows[-1].append(f"{' '.join(order[min(ends) : max(ends) + 1])}: {words}")
            elif re.match(r"all logs|logs? of n", words):
                logs = re.sub(
                    r"(<br/>| \()(index@term|entries: i|in paren|with \*|≤: a).*", "", label
                )
                logs = logs.replace("all logs", " ".join(order))
                rows.append(re.split(r"<br/>(?=logs? of)", logs))
            elif not re.match(LEGEND, words) and not re.match(ASIDE, words):
                rows.append(words)
    return rows


def wordings(text, messages):
    """A story's picture cites no event, and an arrow's label need not repeat its ends."""
    text = re.sub("^== (.*) ==$", r"\1", text)
    if not messages:
        return [text]
    found = messages.message_of(text)
    short = text.replace(f" {found[2]} → {found[3]}", "", 1) if found else text
    return [without_citations(x) for x in (text, short)]


def without_citations(text):
    text = text.replace(" · ", " ")  # a label has a new line there
    text = re.sub(r" (until|because|since) (?:line|event)s? \d+", r" \1 a step", text)
    text = re.sub(r" since \d+ ms", " since a step", text)
    text = re.sub(r" \((?:line|event)s? \d[\d, and]*\)", "", text)
    text = re.sub(r"(,| at| in| of) (?:line|event)s? \d+([\d, and]*(?=\)))?", "", text)
    return re.sub("(a later|an earlier) step", "a step", text)


def without_further_arrows(rows, printed, messages):
    """Such an arrow repeats the beginning of its row, without the ends."""
    kept, further = [], 0
    for row in rows:
        if further and isinstance(row, str) and row in kept[-1]:
            further -= 1
            continue
        text = printed[len(kept)][1] if len(kept) < len(printed) else ""
        found = messages.message_of(text)
        further = len(messages.names(f"{found[2]} {found[3]}")) - 2 if found else 0
        kept.append(row)
    return kept


def differences(svg, printed, messages=None):
    """A picture may show only the end of a log, but nothing that the text contradicts.  A story
    has `messages`, of story_rules.py."""
    drawn = list(rows_of(svg))
    if [seq for seq, _, _ in drawn] != [seq for seq, _ in printed]:
        yield "the SVG has other events"
    formats = {suffix: markup_rows(svg.with_suffix(suffix)) for suffix in (".mmd", ".puml")}
    if messages:
        for suffix, rows in formats.items():
            formats[suffix] = without_further_arrows(rows, printed, messages)
    formats[".svg"] = [sentence or list(svg_logs(row)) for _, sentence, row in drawn]
    for suffix, rows in formats.items():
        if len(rows) != len(printed):
            yield f"{suffix} has {len(rows)} rows instead of {len(printed)}"
            continue
        for (_, text), row in zip(printed, rows, strict=True):
            if IS_LOGS.match(text):
                shown = logs_of(row, [])
                told = logs_of(text.split("; "), shown)
                agree = shown.keys() == told.keys() and all(
                    x in told[node] or ("…" in text and x[0] < min(told[node])[0])
                    for node in shown
                    for x in shown[node]
                )
            else:
                agree = (without_citations(row) if messages else row) in wordings(text, messages)
            if not agree:
                yield f"{suffix} has {row!r} instead of {text!r}"
    for page in [] if messages else pages_of(svg):  # a story explains only some signs
        yield from (f"the legend of {page.name} lacks {x!r}" for x in unexplained_signs(page))


def missing_rows(svg, printed, messages):
    """For a story of any run: each format has the words of each row, in their order."""

    def squeezed(text):
        return re.sub(r"\s", "", without_citations(re.sub(r"\\n|<br/>", " ", text)))

    formats = {x: plain_markup(svg.with_suffix(x)) for x in (".mmd", ".puml")}
    formats[".svg"] = " ".join(sentence for _, sentence, _ in rows_of(svg))
    for suffix, text in formats.items():
        rest = squeezed(text)
        for _, row in printed:
            # An explanation has other units of time in a picture, and may be cut short there.
            if re.match("Violated|Expectation failed|Failed", row):
                break
            forms = [x for x in map(squeezed, wordings(row, messages)) if x in rest]
            if forms:
                rest = rest[min(rest.index(x) + len(x) for x in forms) :]
            elif not IS_LOGS.match(row):
                yield f"{suffix} lacks {row!r}"


def wrong_arrows(svg, printed, messages):
    """Each single message has an arrow between its ends: dashed for a reply, crossed if lost."""
    wanted = Counter(
        (a, b, found[1].endswith("Reply"), " · lost: " in text)
        for _, text in printed
        if (found := messages.message_of(text))
        for a in messages.names(found[2])
        for b in messages.names(found[3])
    )
    mermaid = svg.with_suffix(".mmd").read_text("utf-8")
    name_of = dict(re.findall(r"(?m)^ *participant (\S+) as (.*)$", mermaid))
    arrows = re.findall(r"(?m)^ *(\S+) (--?)(>>|x) (\S+) :", mermaid)
    drawn = Counter(
        (name_of[a], name_of[b], line == "--", end == "x") for a, line, end, b in arrows
    )
    if set(messages.nodes) <= set(name_of.values()):  # else nodes share columns
        yield from (f"Mermaid lacks the arrow {x}" for x in wanted - drawn)
    for _, sentence, row in rows_of(svg):
        if messages.message_of(sentence) and row.find(SVG + "path") is None:
            yield f"the SVG has no arrow for {sentence!r}"

"""Checks that each message of a section is drawn, counted in a band, or counted as hidden, once.

It reads the trace's JSON, the pictures, and the list of the moment that shows each event.  What a
`hide` line matches is worked out again here.  Each rule yields its name, what the picture says, and
what is true."""

import json
import re
import subprocess
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree as ET

from build_folder import built
from label_claims import words_in
from svg_checks import SVG

ROUTINE = "more (write|read|message)|hidden messages|message arrives"


@dataclass(frozen=True)
class Hide:
    senders: tuple = ()
    receivers: tuple = ()
    both: bool = False
    type: str = ""
    field: str = ""  # "ok yes", or "entries 0"

    def line(self):
        arrow = "<->" if self.both else "->"
        link = [*self.senders, arrow, *self.receivers] if self.senders else []
        return " ".join(filter(None, ["hide", *link, self.type, self.field]))

    def matches(self, send):
        ends = [(send["from"], send["to"]), *[(send["to"], send["from"])] * self.both]
        if self.senders and not any(a in self.senders and b in self.receivers for a, b in ends):
            return False
        if self.type and send["type"] != self.type:
            return False
        name, _, value = self.field.partition(" ")
        return not name or value == str(len(send[name]) if name == "entries" else send[name])


@dataclass
class Message:
    id: int
    send: dict
    made: dict  # its send, or the event that copied it
    end: dict | None = None

    @property
    def link(self):
        return self.send["from"], self.send["to"]


class Section:
    """The messages that are sent in it or end in it, and what its pages show."""

    def __init__(self, run, number):
        self.run, self.number = run, number
        self.messages = [x for x in run.messages if number in run.sections_of(x)]
        self.arrows, self.calls = defaultdict(list), Counter()
        self.labels, self.bands = defaultdict(str), defaultdict(str)
        for path in self.files("svg", "svg"):
            for g in ET.parse(path).getroot().findall(SVG + "g[@data-seq]"):
                self.read(g, int(g.get("data-seq")))
        drawn = [(seq, x) for seq, arrows in self.arrows.items() for x in arrows]
        self.drawn_ids = {x.id for _, x in drawn}
        self.short_arrows = [
            (seq, x) for seq, x in drawn if seq <= max(x.send["seq"], self.origin_of(x))
        ]

    def read(self, g, seq):
        words = words_in(x for x in g.iter(SVG + "text") if x.get("class") != "k")
        if g.get("data-from") and g.get("data-load"):
            self.calls[int(g.get("data-from"))] = 1  # it may have a part on each of two pages
        elif g.get("data-from"):
            self.arrows[seq].append(self.run.by_id[int(g.get("data-id"))])
        elif g.get("data-node"):
            self.labels[seq] += f" {words}"
        elif any(x.get("rx") == "7" for x in g.iter(SVG + "rect")):
            self.bands[seq] += f" {words}"

    def files(self, folder, ending):
        paths = Path(self.run.out, folder).glob(f"a_{self.number}*.{ending}")
        return [x for x in paths if re.fullmatch(rf"a_{self.number}(-\d+)?", x.stem)]

    def end_of(self, x):
        return x.end if x.end and x.end["section"] == self.number else None

    def hides(self, x):
        return "hidden" in x.send or "hidden" in (self.end_of(x) or ())

    def origin_of(self, x):
        return self.run.moment[x.send["seq"] - 1]

    def ends_in_band(self, x):
        """A band of a load's requests can have the number of a row that is drawn beside it."""
        seq = self.moment_of(x)
        return seq in self.bands and not (seq in self.labels and x in self.arrows.get(seq, ()))

    def moment_of(self, x):
        """Where it ends, or else where it leaves."""
        return self.run.moment[(self.end_of(x) or x.send)["seq"] - 1]


class Run:
    def __init__(self, out, *view):
        """`view` is the argument of picture_moments.c."""
        self.out = out
        trace = Path(out, "json/a.trace.jsonl").read_bytes()
        header, *self.events, self.footer = map(json.loads, trace.splitlines())
        self.title, self.nodes, self.by_id = header["title"], header["nodes"], {}
        for e in self.events:
            if e["kind"] == "send":
                self.by_id[e["id"]] = Message(e["id"], e, e)
            elif e["kind"] == "duplicate":
                self.by_id[e["copy"]] = Message(e["copy"], self.by_id[e["id"]].send, e)
            elif e["kind"] in ("deliver", "drop"):
                self.by_id[e["id"]].end = e
        self.messages = list(self.by_id.values())
        listing = subprocess.check_output([built("tests/picture_moments"), *view], input=trace)
        self.moment = list(map(int, listing.split()))

    def sections_of(self, x):
        """A forged message has no sender, so it shows only where it ends."""
        sent = [] if "forged" in x.send and "scripted" not in x.send else [x.send["section"]]
        sent = sent if x.made["section"] == x.send["section"] else []
        return [*sent, *([x.end["section"]] if x.end else [])]

    def sections(self, with_preparation=False):
        starts = [e for e in self.events if e["kind"] == "section"]
        starts = [e for e in starts if with_preparation or e["role"] != "prepare"]
        return [(Section(self, e["section"]), "figure" in e) for e in starts]


def mark_rules(run, hides):
    """`hides` has each filter by its line, in a scenario without loops."""
    starts = [e["line"] for e in run.events if e["kind"] == "section"]
    for x in run.messages:
        for e in filter(None, [x.send, x.end]):
            start = starts[e["section"] - 1] if e["section"] else e["line"]
            active = [h for line, h in hides.items() if start <= line < e["line"]]
            yield "mark", "hidden" in e, any(h.matches(x.send) for h in active)


def plain_text(path):
    if path.suffix == ".svg":
        return words_in(ET.parse(path).getroot().iter(SVG + "text"))
    text = re.sub(r"\\n|<br/>", " ", path.read_text("utf-8"))
    if path.suffix == ".puml":
        return re.sub(r"<U\+(\w+)>", lambda found: chr(int(found[1], 16)), text)
    return re.sub(r"#(\d+);", lambda found: chr(int(found[1])), text)


def counted_on(pages):
    said = Counter()
    for page in pages:
        for count in re.findall(r"Not drawn: (.*)", page):
            for n, kind, lost in re.findall(r"(\d+) ([A-Z]\w+)(?: \((\d+) lost\))?", count):
                said += Counter({kind: int(n), f"lost {kind}": int(lost or 0)})
    return said


def count_rules(s, hidden, has_slides):
    true = Counter(x.send["type"] for x in hidden)
    ends = [(x, s.end_of(x)) for x in hidden]
    true += Counter(f"lost {x.send['type']}" for x, e in ends if e and e["kind"] == "drop")
    for folder, ending in (
        ("svg", "svg"),
        *[("slides/svg", "svg")] * has_slides,
        ("plantuml", "puml"),
        ("mermaid", "mmd"),
    ):
        pages = [page for x in s.files(folder, ending) for page in plain_text(x).split("\nnewpage")]
        yield f"count in {folder}", counted_on(pages), true
        yield "count on each page", {page.count("Not drawn") for page in pages}, {int(bool(true))}


def is_first_into_band(s, x):
    """Of the messages that leave its row for its receiver."""
    alike = (y for y in s.messages if (y.link, s.origin_of(y)) == (x.link, s.origin_of(x)))
    return x is next(y for y in alike if not s.hides(y) and s.moment_of(y) in s.bands)


def has_short_arrow(s, x):
    """Beside its sender.  For each node in its label, it stands for one message that ends in a
    band, or for all that do not end in the section."""
    if x.made["section"] != s.number or x.send["section"] != s.number:
        return False
    return any(
        s.origin_of(y) == s.origin_of(x)
        and (y.send["type"], y.link[0]) == (x.send["type"], x.link[0])
        and x.link[1] in named_after("→", s.labels[seq])
        and (not s.end_of(x) or (y.link != x.link and is_first_into_band(s, x)))
        for seq, y in s.short_arrows
    )


def is_drawn(s, x):
    """One arrow stands for all messages that take its way.  So does a short one, beside a sender or
    from an earlier picture, whose label names the other ends."""
    moment, (sender, receiver) = s.moment_of(x), x.link
    if not s.end_of(x) or moment in s.bands:
        return x.id in s.drawn_ids or has_short_arrow(s, x)
    links, label = {y.link for y in s.arrows.get(moment, ())}, s.labels[moment]
    return (
        x.link in links
        or (sender in {a for a, _ in links} and receiver in named_after("→", label))
        or (receiver in {b for _, b in links} and sender in named_after("from", label))
    )


def named_after(word, label):
    ranges = re.findall(r"n(\d+)(?:–n(\d+))?", " ".join(re.findall(rf"{word} ([n\d –]+)", label)))
    return {f"n{i}" for first, last in ranges for i in range(int(first), int(last or first) + 1)}


def band_counts(words):
    found = re.findall(r"stands for (\d+) message|(\d+) more message", " ".join(words.split()))
    return sorted(int(one or other) for one, other in found)


def band_rules(s, words, own, sent):
    """Of the messages that are not hidden, the band must count `own`, and `sent` leave from it."""
    ms = [int(x) for x in re.findall(r"more (?:write|read)s?, (\d+) ms", words)]
    ended = [x for x in own if s.end_of(x) and x.end["at_us"] // 1000 >= min(ms, default=0)]
    arrived = [x for x in ended if x.end["kind"] == "deliver"]

    def number(pattern):
        return sum(map(int, re.findall(rf"(\d+) {pattern}", words)))

    yield "band: messages", (words, sum(band_counts(words))), (words, len(own))
    yield "band: heartbeats of turns", re.findall("includes.*heartbeat", words), []
    if "more chunk" in words:
        chunks = [x for x in own if x.send["type"] == "InstallSnapshot" and s.end_of(x)]
        yield "band: chunks", number("more chunk"), len(chunks)
    if re.search(ROUTINE, words):
        yield "band: lost", number(r"messages? (?:to [\w ]+ )?lost"), len(ended) - len(arrived)
        yield (
            "band: refusals",
            number("refused append"),
            sum(x.send.get("ok") == "no" for x in arrived),
        )
        yield "band: late", number("late message") <= len(arrived), True
    if found := re.match(r" (replies to )?(\w+): (\d+) (?:heartbeat|more ×)", words):
        requests = [x for x in sent if x.link[0] == found[2] and "Reply" not in x.send["type"]]
        causes = {x.send["cause"] for x in requests}  # a reply may cause another in its round
        timers = {x for x in causes if s.run.events[x - 1]["kind"] == "timer"}
        named = sent if timers else requests  # without a timer, a reply begins the next round
        late = {node for x in named if is_drawn(s, x) for node in x.link} - {found[2]}
        yield "band: names whose messages end below it", late - named_after("", words), set()
        if found[1]:
            yield "band: only replies", (len(requests), bool(sent)), (0, True)
        else:
            yield "band: rounds", int(found[3]), len(timers or causes)


def message_rules(s, hidden):
    drawn, counted, sent = defaultdict(list), defaultdict(list), defaultdict(list)
    yield "hidden and drawn", s.drawn_ids & {x.id for x in hidden}, set()
    for x in s.messages:
        if s.hides(x):
            continue
        sent[s.origin_of(x)].append(x)
        place = "arrow" if is_drawn(s, x) else "band" if s.moment_of(x) in s.bands else None
        (drawn[s.moment_of(x)] if place == "arrow" else counted[s.moment_of(x)]).append(x)
        yield f"accounted by {place}", (x.id, place is not None), (x.id, True)
    for seq, words in s.bands.items():
        yield from band_rules(s, words, counted[seq], sent[seq])
    for seq, words in s.labels.items():
        arrived = [x for x in drawn[seq] if s.end_of(x) and x.end["kind"] == "deliver"]
        if arrived and seq not in s.bands:
            times = re.search(r"(?<!asks)(?<!told)(?<!due) ×(\d+)", words)
            yield "arrows of a label", (seq, int(times[1]) if times else 1), (seq, len(arrived))


def append_rules(s):
    """The text formats say each append.  The SVG may leave that to the arrow with the entries."""
    for e in s.run.events:
        seq = s.run.moment[e["seq"] - 1]
        if e["kind"] != "append" or e["section"] != s.number or seq in s.bands:
            continue
        has_arrow = any(
            x.send["type"] == "AppendEntries" and x.link[1] == e["node"]
            for x in s.arrows.get(seq, ())
        )
        is_said = has_arrow or "appends" in s.labels[seq]
        yield "append", (e["seq"], is_said), (e["seq"], True)


def text_rules(s, hidden):
    """The text formats have the same bands, and an arrow for each message that arrives in none."""
    hidden_ids = {x.id for x in hidden}
    ends = [x for x in s.messages if x.id not in hidden_ids and s.end_of(x)]
    ends = [x for x in ends if s.moment_of(x) not in s.bands]
    true = Counter(x.link for x in ends if x.end["kind"] == "deliver")
    for folder, ending in ("plantuml", "puml"), ("mermaid", "mmd"):
        (path,) = s.files(folder, ending)
        text, said = path.read_text("utf-8"), Counter()
        text = re.sub(r"(?ms)^( *)loop(?![^\n]*once, then).*?^\1end$", "", text)
        for a, b, label in re.findall(r"(?m)^ *(n\d+) -\S*> (n\d+) : (.*)", text):
            said[a, b] += int((re.findall(r"×(\d+)", label) or [1])[0])
        yield "too many arrows as text", said - true, Counter()
        if "left out" not in text:
            yield "arrows as text", said, true
            words = re.sub("<[^<>]*>", "", plain_text(path))
            yield "bands as text", band_counts(words), band_counts(" ".join(s.bands.values()))


def client_rules(s):
    """The scenarios have one client with a session, ann."""
    events = [e for e in s.run.events if e["section"] == s.number]
    of_loads = {
        e["id"]
        for e in s.run.events
        if e["kind"] == "request"
        and e["cause"]
        and s.run.events[e["cause"] - 1].get("verb") == "load"
    }
    lost = set()
    for e in events:
        if e["kind"] not in ("request", "response") or e["id"] in of_loads:
            continue
        cause = s.run.events[e["cause"] - 1]
        if e["kind"] == "response":
            yield "answer", (e["seq"], s.calls[e["seq"]]), (e["seq"], int(e["cause"] not in lost))
            continue
        is_first = not any(
            x["kind"] == "request" and x["id"] == e["id"] for x in s.run.events[: e["seq"] - 1]
        )
        is_attempt = is_first or cause["kind"] in ("command", "response")
        yield "attempt", (e["seq"], s.calls[e["seq"]]), (e["seq"], int(is_attempt))
        if "node is down" in s.labels[s.run.moment[e["seq"] - 1]]:
            lost.add(e["seq"])


def rules_of(run, hides, has_slides=True):
    yield from mark_rules(run, hides)
    for s, is_figure in run.sections():
        hidden = [x for x in s.messages if s.hides(x)]
        yield from count_rules(s, hidden, has_slides)
        yield from text_rules(s, hidden)
        if is_figure or hidden:
            yield from message_rules(s, hidden)
            yield from append_rules(s)
        if is_figure:
            yield from client_rules(s)
            words = " ".join(map(plain_text, s.files("svg", "svg")))
            yield "numbers of lines", re.findall(r"(?:line|event)s? \d+", words), []

"""Checks that a diagram under load suggests nothing false, with only its SVG and the trace's JSON.

Each rule yields its name, whether it holds, and what it is about.  The rules about red bars cover
the named loads, since only those have lifelines."""

import re
from collections import defaultdict
from itertools import pairwise

from arrow_checks import SVG, Page, fate_of

BAND = re.compile(r"(\w+): \d+ more (?:write|read)s?, (\d+) ms(?: to (\d+) ms)?:")
LONG_GAP_US = 250_000
ROW = 60  # pixels from the top of a row to an arrow that leaves it


class Diagram:
    """All pages of a run.  A place is the number of a page and a height on it."""

    def __init__(self, paths, run):
        self.run, self.events = run, run.events
        self.bars, self.calls, self.bands = (defaultdict(list) for _ in range(3))
        self.arrived, self.labels = set(), []
        for number, path in enumerate(paths):
            self.read(number, Page(path))

    def read(self, number, page):
        names = {round(x): name for name, x in page.lifelines.items()}
        for bar in page.root.iterfind(f".//{SVG}rect[@class='outage']"):
            x, y, height = (float(bar.get(key)) for key in ("x", "y", "height"))
            name = names[round(x + 4)] if bar.get("width") == "8" else ""
            self.bars[name].append(((number, y), (number, y + height)))
        for arrow in page.arrows:
            if len(arrow.findall(SVG + "path")) == 1:
                continue  # it has its head on a later page
            (start, *_, end), fate = fate_of(arrow)
            sent = self.event(arrow.get("data-from"))
            if name := arrow.get("data-load"):
                asks = sent["kind"] in ("request", "client")
                seq = sent["seq"] if asks else int(arrow.get("data-seq"))
                self.calls[name].append((seq, asks, (number, (start if asks else end)[1])))
            elif fate == "arrives":
                self.arrived.add((sent["from"], sent["to"], int(arrow.get("data-seq"))))
        for g in page.moments:
            texts = [x for x in g.iter(SVG + "text") if x.get("class") != "k"]
            words = " ".join(" ".join(x.itertext()) for x in texts)
            self.labels.append((int(g.get("data-seq")), words))
            for name, first, last in BAND.findall(words):
                place = number, float(texts[-1].get("y"))
                self.bands[name].append((int(first), int(last or first), place))

    def event(self, seq):
        return self.events[int(seq) - 1]

    def shows(self, delivery):
        row = self.run.moment[delivery["seq"] - 1]
        return (delivery["from"], delivery["to"], row) in self.arrived

    def is_red(self, name, place):
        return any(top <= place <= bottom for top, bottom in self.bars[name])


def gaps_of(d, name):
    """The ends of a load's requests, in lists that each reach up to a success."""
    gap, after = [], 0
    for e in d.events:
        if e["kind"] == "client" and e["name"] == name and not re.search("cut|lost", e["outcome"]):
            gap.append(e | {"after": after})
            after = e["seq"]
            if e["outcome"] == "served":
                yield gap
                gap = []


def departures(d, name, end):
    return [at for seq, asks, at in d.calls[name] if asks and end["after"] < seq <= end["seq"]]


def outage_rules(d, name):
    ends = {seq for seq, words in d.labels if re.search(r"outage of\s+\d+\s+ms\s+ends", words)}
    gaps = list(gaps_of(d, name))
    drawn = [gap for gap in gaps if gap[-1]["seq"] in ends]
    for gap in drawn:
        seq = gap[-1]["seq"]
        took = [e["at_us"] - e["began_us"] for e in gap]
        longest = [e for e, us in zip(gap, took, strict=True) if us == max(took)]
        yield "longest request", any(departures(d, name, e) for e in longest), seq
        for place in (at for e in gap for at in departures(d, name, e)):
            yield "bar covers request", d.is_red(name, place), seq
        end = max(at for x, asks, at in d.calls[name] if x == seq and not asks)
        is_near = [at[0] == end[0] and abs(at[1] - end[1]) < ROW for _, at in d.bars[name]]
        goes_on = any(x.get("began_us") == gap[-1]["at_us"] for x in d.events[seq:])
        yield "bar ends at success", any(is_near) or goes_on, seq
        for first, last, place in d.bands[name]:
            ms = gap[-1]["began_us"] // 1000
            yield "side of band", last <= ms if place < end else first >= ms, (seq, first)
    for first, last, place in d.bands[name]:
        for ms in (first, last):
            own = [g for g in gaps if any(e["began_us"] // 1000 == ms for e in g)]
            if own:
                yield "bar at band", d.is_red(name, place) == (own[0] in drawn), (name, ms)


def unnamed_load_rules(d):
    """A success after LONG_GAP_US without one ends an outage.  A write that was under way then,
    and is served later, belongs to both sides."""
    loads = {e["seq"] for e in d.events if e.get("text", "").startswith('load "')}
    writes = {e["id"]: e for e in d.events if e["kind"] == "request" and e["cause"] in loads}
    answers = [e for e in d.events if e["kind"] == "response" and e["id"] in writes]
    served = {writes[e["id"]]["at_us"]: e for e in answers[::-1] if e["status"] == "ok"}
    firsts = {e["at_us"]: e for e in reversed(writes.values())}  # a write may go to all nodes
    bands = {seq for seq, words in d.labels if re.search(r"more (write|read|message)", words)}
    for before, end in pairwise(sorted(served.values(), key=lambda e: e["seq"])):
        if end["at_us"] - before["at_us"] < LONG_GAP_US or d.run.moment[end["seq"] - 1] in bands:
            continue
        for us, e in firsts.items():
            band = d.run.moment[e["seq"] - 1]
            if band in bands and not e["seq"] < end["seq"] < served.get(us, e)["seq"]:
                yield "side of write", (band < end["seq"]) == (e["seq"] < end["seq"]), e["seq"]


def time_rules(d):
    for seq, words in d.labels:
        yield "times in ms", not re.search(r"\d(?:us|ms| ?s|min)\b", re.sub("✓.*", "", words)), seq


def commit_rules(d):
    rows = {seq for seq, words in d.labels if re.search("quorum|supported", words)}
    for e in d.events:
        if e["kind"] == "commit" and d.run.moment[e["seq"] - 1] in rows:
            for x in map(d.event, e.get("causes", [])):
                if x["kind"] == "deliver" and x["section"] == e["section"]:
                    yield "quorum of commit", d.shows(x), e["seq"]


REPLY = r"(Append|Heartbeat).*Re"


def drawn_repliers(d, events):
    replies = [e for e in events if e["kind"] == "deliver" and re.match(REPLY, e["type"])]
    return {e["from"] for e in replies if d.shows(e)}


def request_rules(d, name, kind):
    """A read with a lease needs no messages, and a change of members alters the quorum."""
    exempt = r"remove|add|demote|load .* (lease|stale)"
    if any(re.match(exempt, e.get("text", "")) for e in d.events):
        return
    for *_, end in gaps_of(d, name):
        during = [e for e in d.events[: end["seq"]] if e["at_us"] >= end["began_us"]]
        if departures(d, name, end) and during[0]["section"] == end["section"]:
            peers = drawn_repliers(d, during)
            yield f"quorum of {kind}", len(peers) >= len(d.run.nodes) // 2, end["seq"]


def scripted_read_rules(d):
    asked = {e["id"]: e for e in d.events if e["kind"] == "request" and e["cause"]
             and re.fullmatch(r'read \w+ "get"', d.event(e["cause"]).get("text", ""))}
    rows = {seq for seq, words in d.labels if "client told" in words}
    for end in (e for e in d.events if e["kind"] == "response" and e["id"] in asked):
        if end["status"] == "ok" and d.run.moment[end["seq"] - 1] in rows:
            peers = drawn_repliers(d, d.events[asked[end["id"]]["seq"] : end["seq"]])
            yield "quorum of scripted read", len(peers) >= len(d.run.nodes) // 2, end["seq"]


def acknowledgment_rules(d):
    """No message of the same broadcast is lost, whichever row it is in."""
    for seq in (seq for seq, words in d.labels if "all acknowledged" in words):
        own = [e for e in d.run.sends.values() if d.run.moment[e["seq"] - 1] == seq]
        sends = [x for e in own for x in d.run.effects[e["cause"]] if x["kind"] == "send"]
        yield "all acknowledged", all(d.run.deliveries[x["id"]] for x in sends), seq


def separates(links, one, other):
    """Of "n1 n2 | n3" or "n1 -> n2"."""
    sides = [set(side.split()) & {one, other} for side in re.split(r"\||<?->", links)]
    return {one} in sides and {other} in sides


def reach_rules(d, summary):
    """A link from the load's site to that leader was cut, or a request to it got no answer."""
    for name, leader in re.findall(r"; (\w+) does not reach the leader (\w+)", summary):
        own = [e for e in d.events if e["kind"] == "client" and e["name"] == name]
        tried = {e["to"] for e in own if e["outcome"] in ("request_cut", "request_lost", "timeout")}
        script = "\n".join(e.get("text", "") for e in d.events)
        sites = re.findall(rf"load {name} .* at ([\w-]+)", script)
        cuts = [e["links"] for e in d.events if e["kind"] == "partition"]
        is_cut = any(
            all(any(separates(links, node, leader) for links in cuts) for node in nodes.split())
            for nodes in (d.run.sites.get(site, site) for site in sites)
        )
        yield "does not reach", is_cut or leader in tried, name


def rules_of(d, summary):
    for name in list(d.calls):
        yield from outage_rules(d, name)
        reads = any(e.get("text", "").startswith(f"load {name} read") for e in d.events)
        yield from request_rules(d, name, "read" if reads else "write")
    yield from unnamed_load_rules(d)
    yield from time_rules(d)
    yield from commit_rules(d)
    yield from scripted_read_rules(d)
    yield from acknowledgment_rules(d)
    yield from reach_rules(d, summary)

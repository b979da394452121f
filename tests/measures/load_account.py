"""Reads from a trace what each load has seen, by the definitions in docs/reference/measures.md.

It shares no code with the simulator, and takes the loads from the text of their commands."""

import re
import statistics
from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple


class Interval(NamedTuple):
    at: int
    command: int  # the event of the command during which it was due
    is_measured: bool
    is_skipped: bool


class Success(NamedTuple):
    at: int
    seq: int
    began: int
    term: int


@dataclass
class Client:
    reads: bool = False
    every: int = 0
    due: int = 0
    is_overdue: bool = False
    last_end: int = 0  # of a request of a named load
    intervals: list = field(default_factory=list)
    successes: list = field(default_factory=list)
    cuts: list = field(default_factory=list)  # the events that cut an outage short
    skips: list = field(default_factory=list)  # (from, to, the command's event)

    def pass_time(self, command, until, is_measured):
        skips = command["verb"] not in ("advance", "await", "never")
        if skips and until > command["at_us"]:
            self.skips.append((command["at_us"], until, command["seq"]))
        if self.is_overdue and not skips:
            self.due, self.is_overdue = command["at_us"], False
        while self.every and self.due < until:
            self.intervals.append(Interval(self.due, command["seq"], is_measured, skips))
            self.due += self.every
            self.is_overdue = skips

    def gaps(self):
        """Yields (began, ended, whether a success ended it) for each measured interval."""
        for i in self.intervals:
            cut = next(e for e in self.cuts if e["seq"] > i.command)
            end = next((s for s in self.successes if s.at > i.at or s.began == i.at), None)
            is_served = end is not None and end.seq < cut["seq"]
            if i.is_measured:
                yield i.at, end.at if is_served else cut["at_us"], is_served

    def excusable_skips(self):
        """Those between two successes of one term, which may count as not observed."""
        for began, ended, seq in self.skips:
            before = [s.term for s in self.successes if s.seq < seq]
            after = [s.term for s in self.successes if s.seq > seq]
            if before and before[-1:] == after[:1]:
                yield began, ended


def take_load(clients, e):
    name = re.match(r'load (?:(\w+) )?(?:"|read |off$)', e["text"])[1] or ""
    if every := re.search(r"every (\d+)ms", e["text"]):
        c = clients[name]
        c.reads, c.every, c.due = " read " in e["text"], int(every[1]) * 1000, e["at_us"]
        return
    for c in [clients[name]] if name else clients.values():
        c.every = 0
        c.cuts.append(e)


def add_successes(clients, events):
    terms, asked = {}, {}
    for e in events:
        if "term" in e.get("state", {}):
            terms[e["node"]] = e["state"]["term"]
        if e["kind"] == "request" and events[e["cause"] - 1].get("text", "").startswith('load "'):
            asked[e["id"]] = e["at_us"]
        elif e["kind"] == "response" and e["id"] in asked and e["status"] == "ok":
            success = Success(e["at_us"], e["seq"], asked[e["id"]], terms[e["node"]])
            clients[""].successes.append(success)
        elif e["kind"] == "client" and e["outcome"] == "served":
            success = Success(e["at_us"], e["seq"], e["began_us"], terms.get(e["to"], 0))
            clients[e["name"]].successes.append(success)
        if e["kind"] == "client" and not e["outcome"].endswith(("_cut", "_lost")):
            clients[e["name"]].last_end = e["at_us"]


def clients_of(events):
    """The last event must not be one of a command that lets time pass."""
    clients = defaultdict(Client)
    lines = [e for e in events if e["kind"] in ("command", "section")]
    is_measured = False
    for e, following in zip(lines, [*lines[1:], events[-1]], strict=False):
        if e["kind"] == "section":
            is_measured = e["role"] == "section"
            for c in [] if is_measured else clients.values():
                c.cuts.append(e)
        elif e["verb"] == "load":
            take_load(clients, e)
        else:
            for c in clients.values():
                c.pass_time(e, following["at_us"], is_measured)
    for c in clients.values():
        c.cuts.append(events[-1])
    add_successes(clients, events)
    return clients


def outage_range(c):
    skips = list(c.excusable_skips())
    lengths = [(b - a - sum(max(0, min(b, y) - max(a, x)) for x, y in skips), b - a)
               for a, b, _ in c.gaps()]
    return tuple(map(max, zip(*lengths, strict=False)))


def service_of(name, c):
    """The least and the most unserved intervals, the latencies, and the oldest unserved age."""
    left = {i.at for i in c.intervals if i.is_measured and not i.is_skipped}
    served, latencies = set(), []
    for s in c.successes:
        shared = {at for at in left if at == s.began or (name and s.began < at < s.at)}
        served |= shared
        latencies += [s.at - s.began] if shared else []
    skipped = [i.at for i in c.intervals if i.is_measured and i.is_skipped]
    excused = sum(x <= at < y for x, y in c.excusable_skips() for at in skipped)
    most = len(left - served) + len(skipped)
    waiting = left - served
    if name and any(at >= c.last_end for at in waiting):  # it may have begun before the section
        waiting.add(min(i.at for i in c.intervals if i.at >= c.last_end and not i.is_skipped))
    age = max((c.cuts[-1]["at_us"] - at for at in waiting), default=0)
    return most - excused, most, latencies, age


def ranges_of_group(group):
    ranges = {"outage": tuple(map(max, zip(*map(outage_range, group.values()), strict=False)))}
    for reads, word in (False, "write"), (True, "read"):
        parts = [service_of(name, c) for name, c in group.items() if c.reads == reads]
        if parts:
            ranges[f"unserved_{word}s"] = sum(p[0] for p in parts), sum(p[1] for p in parts)
        if latencies := [took for p in parts for took in p[2]]:
            ranges[f"{word}_latency"] = (int(statistics.median(latencies)),) * 2
        if parts and not reads:
            ranges["slowest_write"] = (max(latencies, default=0),
                                       max(latencies + [p[3] for p in parts]))
    return ranges


def ranges_of(clients):
    """The least and the most that each measure can be.  They differ only by excusable skips."""
    measured = {name: c for name, c in clients.items() if any(i.is_measured for i in c.intervals)}
    ranges = ranges_of_group(measured) if measured else {}
    for name in measured.keys() - {""}:
        ranges |= {f"{key}:{name}": x for key, x in ranges_of_group({name: measured[name]}).items()}
    return ranges

"""Every label that stands for several events agrees with them, in the catalogue and in random runs.

A page's data says which moment of a picture shows each event. The counts, entries and answers are
then derived again from the trace file, without the program's cycles."""

import base64
import json
import os
import random
import re
from collections import Counter, defaultdict
from itertools import pairwise
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import ROOT, check
from svg_checks import SVG

FIRST_SEED, LAST_SEED = map(int, os.environ.get("LABEL_SEEDS", "1..25").split(".."))
FIRING = ("heartbeat", "timeout", "elect", "campaign")  # commands that fire a timer
RANGES = r"\d+(?:–\d+)?(?:, \d+(?:–\d+)?)*"
TERMS = RANGES.replace(r"\d", r"T\d")


class Run:
    def __init__(self, trace, page):
        self.events = [json.loads(line) for line in trace.read_text("utf-8").splitlines()[1:-1]]
        self.sends, self.deliveries, self.effects = {}, defaultdict(list), defaultdict(list)
        for e in self.events:
            self.effects[e["cause"]].append(e)
            if e["kind"] == "send":
                self.sends[e["id"]] = e
            elif e["kind"] == "duplicate":
                self.sends[e["copy"]] = self.sends[e["id"]]
            elif e["kind"] == "deliver":
                self.deliveries[e["id"]].append(e)
        packed = page.read_text("utf-8").split('id="data">')[1].split("<")[0]
        self.data = json.loads(base64.b64decode(packed))["documents"][0]
        self.moment = self.data["events"]["moment"]

    def labels(self):
        """The words of each moment, whether it is a fold, and the events that it shows."""
        shown = defaultdict(list)
        for e, moment in zip(self.events, self.moment, strict=True):
            shown[moment].append(e)
        for picture in self.data["pictures"]:
            for g in ElementTree.fromstring(picture).findall(SVG + "g"):
                if g.get("data-from") or int(g.get("data-seq", -1)) not in shown:
                    continue
                script = {x for line in g.findall(SVG + "g[@data-line]") for x in line}
                texts = ["".join(x.itertext()) for x in g.iter(SVG + "text") if x not in script]
                words = " ".join(" ".join(texts).split())
                yield words, not g.get("data-node"), shown.pop(int(g.get("data-seq")))

    def descendants(self, event):
        """What follows from it at its node, also after a write."""
        for e in self.effects[event["seq"]]:
            if e["node"] == event["node"] and e["kind"] not in ("timer", "deliver", "drop", "hold"):
                yield e
                yield from self.descendants(e)

    def is_answered(self, send):
        """Within its section, which is all that a picture tells."""
        return any(
            answer["section"] == send["section"]
            for delivery in self.deliveries[send["id"]]
            for reply in of_kind(self.descendants(delivery), "send")
            if reply["to"] == send["from"]
            for answer in self.deliveries[reply["id"]]
        )

    def is_commanded(self, e):
        return e["cause"] and self.events[e["cause"] - 1].get("verb") in FIRING


def of_kind(events, kind):
    return [e for e in events if e["kind"] == kind]


def numbers(ranges):
    ends = [[int(n) for n in part.split("–")] for part in ranges.split(", ")]
    return {n for pair in ends for n in range(pair[0], pair[-1] + 1)}


def rounds_claims(run, words, events):
    """Heartbeats, and other exchanges that a timer begins."""
    found = re.match(r"(\S+): (\d+) (heartbeats?|more × (\w+(?: \+ \w+)*))", words)
    timers = [e for e in of_kind(events, "timer") if found and e["node"] == found[1]]
    if not timers:
        return
    yield "rounds", int(found[2]), len(timers)
    unanswered = Counter()
    for timer in timers:
        sends = of_kind(run.descendants(timer), "send")
        answered = {e["to"] for e in sends if run.is_answered(e)}
        unanswered.update({e["to"] for e in sends} - answered)
        if not found[4]:
            yield "heartbeats are empty", False, any(e["entries"] for e in sends)
    said = {}
    for count, names in re.findall(
        r"(?:(\d+) of them with)? no (?:immediate )?answer from ([^,:;]+)", words
    ):
        said |= dict.fromkeys(names.split(), int(count or found[2]))
    if "servers" not in said:
        yield "no answer", said, dict(unanswered)
    if "all acknowledged" in words:
        yield "all acknowledged", {}, dict(unanswered)
    if period := re.search(r", every ([\d.]+)(us|ms|s)\b", words):
        period_us = round(float(period[1]) * {"us": 1, "ms": 1000, "s": 1000000}[period[2]])
        yield "period", {period_us}, {b["at_us"] - a["at_us"] for a, b in pairwise(timers)}


def count_turns(run, events):
    """How often the script went back before one of the events."""
    turns, turn, line = set(), 0, 0
    seqs = {e["seq"] for e in events}
    for e in run.events[: events[-1]["seq"]]:
        if e["kind"] == "command":
            turn, line = turn + (e["line"] <= line), e["line"]
        elif e["seq"] in seqs or (turns and e["kind"] == "timer"):  # an idle one has no moment
            turns.add(turn)
    return len(turns)


def fold_claims(run, words, events):
    """Each claim has a name, what the label says, and what the events say."""
    yield from rounds_claims(run, words, events)
    sent = {e["seq"]: of_kind(run.descendants(e), "send") for e in of_kind(events, "timer")}
    timers = [e for e in of_kind(events, "timer") if sent[e["seq"]]]
    delivered = [run.sends[e["id"]] for e in of_kind(events, "deliver")]
    commits = of_kind(events, "commit")
    for name, pattern, value in (
        (
            "elections",
            r"(\d+) more election",
            lambda: sum("Vote" in sent[e["seq"]][0]["type"] for e in timers),
        ),
        ("attempts", r"(\d+) more attempt", lambda: len(of_kind(events, "request"))),
        ("turns", r"(\d+) times more", lambda: count_turns(run, events)),
        ("term", r"up to T(\d+)", lambda: max(e["to"] for e in of_kind(events, "term"))),
        ("traffic", r"(\d+) more appends and answers", lambda: len(delivered)),
        (
            "chunks",
            r"(\d+) more chunk",
            lambda: sum(e["type"] == "InstallSnapshot" for e in delivered),
        ),
        ("first commit", r"commits? (\d+)", lambda: min((e["from"] for e in commits), default=0)),
        (
            "last commit",
            r"commits? (?:\d+–)?(\d+)",
            lambda: max((e["to"] for e in commits), default=0),
        ),
    ):
        if found := re.search(pattern, words):
            yield name, int(found[1]), value()
    if re.search(r"\d+ (times more|more election|more attempt)", words):
        timed = Counter(e["timer"] for e in timers if not run.is_commanded(e))
        included = {
            kind: int(n)
            for n, kind in re.findall(r"(?:includes|and) (\d+) (heartbeat|election)", words)
        }
        yield "included heartbeats", included.get("heartbeat", 0), timed["heartbeat"]
        if "times more" in words:
            yield "included elections", included.get("election", 0), timed["election"]


def entries_of(words):
    ranges = re.findall(r"\+(\d+)@\d+[a-z]?(?:…(\d+)@)?", words)
    return {n for first, last in ranges for n in range(int(first), int(last or first) + 1)}


def node_claims(run, words, events):
    delivered = [run.sends[e["id"]] for e in of_kind(events, "deliver")]
    if delivered:
        count = re.match(r"[\w -]+? ×(\d+)", re.sub("client .*", "", words))
        yield "messages", int(count[1]) if count else 1, len(delivered)
        entries = {int(x.split("@")[0]) for e in delivered for x in e.get("entries", [])}
        yield "entries", entries_of(words), entries
        if found := re.search(rf"match ({RANGES})", words):
            yield "match", numbers(found[1]), {e["match"] for e in delivered}
        if found := re.match(rf"(?:\w+|pre-vote \w+)(?: ×\d+)? ({TERMS})", words):
            yield "terms", numbers(found[1].replace("T", "")), {e["term"] for e in delivered}
    if len({e["node"] for e in events if e["kind"] not in ("drop", "hold")}) > 1:
        return  # a shared column tells what each of its nodes did
    for verb, kind in ("asks", "request"), ("told", "response"):
        counts = re.findall(rf"client {verb}(?: ×(\d+))?:", words)
        if any(counts):
            yield f"client {verb}", sum(int(n or 1) for n in counts), len(of_kind(events, kind))
    if found := re.findall(r"commits (\d+(?:–\d+)?)", words):
        committed = {n for e in of_kind(events, "commit") for n in range(e["from"], e["to"] + 1)}
        yield "commits", numbers(", ".join(found)), committed


def check_all(t, folder, wanted):
    # Without gzip on the path, a page's data is not compressed.
    t.wavetank("run", "--quiet", "--html", folder, env={"PATH": t.folder})
    checked, wrong = Counter(), []
    for trace in sorted(Path(t.path("out/json")).rglob("*.trace.jsonl")):
        name = str(trace.relative_to(t.path("out/json"))).removesuffix(".trace.jsonl")
        run = Run(trace, Path(t.path(f"out/html/{name}.html")))
        for words, is_fold, events in run.labels():
            if is_fold and events[0]["kind"] in ("note", "expect", "violation"):
                continue
            for claim, said, true in (fold_claims if is_fold else node_claims)(run, words, events):
                checked[claim] += 1
                if said != true:
                    wrong.append(
                        f"{name} #{events[0]['seq']} {claim}: {said} in {words!r}, but {true}"
                    )
    print(f"# {checked.total()} claims: {dict(checked)}")
    check(not wrong, f"{len(wrong)} false labels\n" + "\n".join(wrong[:30]))
    check(set(wanted.split(", ")) <= set(checked), checked)


@pytest.mark.slow
def test_in_the_catalogue(t):
    wanted = (
        "rounds, no answer, period, elections, turns, traffic, chunks, entries, match, client told"
    )
    check_all(t, os.path.join(ROOT, "scenarios"), wanted)


def random_lines(draw, nodes, count):
    for _ in range(count):
        one, other = draw.sample(nodes, 2)
        yield draw.choice(
            [
                *[f"advance {draw.choice([3, 20, 170, 520, 1500])}ms"] * 5,
                *[f'propose {one} "add {draw.randint(1, 3)}"'] * 2,
                'request anna "add 1"',
                f"isolate {one}",
                f"cut {one} -> {other}",
                f"link {one} -> {other} loss 40%",
                f"link {one} -> {other} latency 1ms..70ms",
                "heal",
                f"crash {one}",
                f"restart {one}",
                f"heartbeat {one}",
                f"snapshot {one}",
                "settle",
            ]
        )


def random_scenario(seed):
    draw = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(draw.randint(2, 5))]
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    lines += [f"option {name} on" for name in ("pre_vote", "check_quorum") if draw.random() < 0.4]
    lines += [f"option batch_max {draw.choice([1, 2, 64])}", "preset elected n1"]
    for _ in range(4):
        lines += random_lines(draw, nodes, 4)
        lines += [
            f"repeat {draw.randint(2, 7)}",
            *random_lines(draw, nodes, draw.randint(1, 3)),
            "end",
        ]
    return "\n".join(lines) + "\n"


@pytest.mark.slow
def test_in_random_runs(t):
    for seed in range(FIRST_SEED, LAST_SEED + 1):
        t.write(f"runs/{seed}.scenario", random_scenario(seed))
    wanted = "rounds, no answer, elections, attempts, turns, included heartbeats, entries, terms"
    check_all(t, "runs", wanted)

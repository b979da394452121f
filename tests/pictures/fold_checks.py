"""Derives what the label of a fold says again from the events."""

import json
import re
from bisect import bisect_right
from collections import Counter, defaultdict
from itertools import pairwise
from xml.etree import ElementTree

from label_claims import in_flight_claims, node_claims, of_kind, words_in
from order_checks import cuts_after_each_change, links_of
from page_data import data_of
from svg_checks import SVG

FIRING = ("heartbeat", "timeout", "elect", "campaign")  # commands that fire a timer
LIFECYCLE = {
    "crash": {"down": True, "paused": False},
    "restart": {"down": False},
    "pause": {"paused": True},
    "resume": {"paused": False},
}


class Run:
    COLUMNS = 9  # more servers share columns

    def __init__(self, trace, page, is_plain):
        header, *self.events, self.footer = map(json.loads, trace.read_text("utf-8").splitlines())
        self.is_plain, self.nodes = is_plain, header["nodes"]
        self.sites = dict(site.split("=") for site in header.get("sites", []))
        self.name = "|".join(map(re.escape, sorted(self.nodes, key=len, reverse=True)))
        self.names = rf"(?:{self.name})(?:[ –](?:{self.name}))*"
        self.holds = {e["id"]: e["seq"] for e in reversed(self.events) if e["kind"] == "hold"}
        self.ends, self.handled = defaultdict(list), defaultdict(set)
        start = {"role": "follower", "term": 0, "last": "0@0", "down": False, "paused": False}
        self.states = {node: [(0, start)] for node in self.nodes}
        self.sends, self.deliveries, self.effects = {}, defaultdict(list), defaultdict(list)
        for e in self.events:
            self.effects[e["cause"]].append(e)
            if "state" in e or e["kind"] in LIFECYCLE:
                life = LIFECYCLE.get(e["kind"], {})
                states = self.states[e["node"]]
                states.append((e["seq"], states[-1][1] | e.get("state", {}) | life))
            if e["kind"] in ("deliver", "drop"):
                self.ends[e["id"]].append(e)
            if e["kind"] in ("hold", "duplicate"):
                self.handled[e["kind"]].add(e.get("copy", e["id"]))
            if e["kind"] == "send":
                self.sends[e["id"]] = e
            elif e["kind"] == "duplicate":
                self.sends[e["copy"]] = self.sends[e["id"]]
            elif e["kind"] == "deliver":
                self.deliveries[e["id"]].append(e)
        self.data = data_of(page.read_text("utf-8"))["documents"][0]
        self.moment = self.data["events"]["moment"]

    def labels(self):
        """The words of each moment, the function for its claims, and the events that it shows."""
        shown, seen = defaultdict(list), set()
        for e, moment in zip(self.events, self.moment, strict=True):
            shown[moment].append(e)
        for picture in self.data["pictures"]:
            for g in ElementTree.fromstring(picture).findall(SVG + "g"):
                if g.get("data-from") or int(g.get("data-seq", -1)) not in shown:
                    continue
                script = {x for line in g.findall(SVG + "g[@data-line]") for x in line}
                # The signs of cuts have their own check, in test_label_geometry.py.
                kinds = "cuts", "split", "shape"
                signs = [x for x in g.iter(SVG + "g") if x.get("class") in kinds]
                script |= {x for sign in signs for x in sign}
                texts = [
                    x for x in g.iter(SVG + "text") if x not in script and x.get("class") != "z"
                ]
                seq = int(g.get("data-seq"))
                if not g.get("data-node"):
                    yield words_in(texts), fold_claims if seq not in seen else no_claims, shown[seq]
                elif seq not in seen:
                    yield words_in(texts), node_claims, shown[seq]
                elif self.is_plain:
                    yield words_in(texts), in_flight_claims, shown[seq]
                seen.add(seq)

    def servers(self, words):
        """Of "n1 n3–n7"."""
        ends = [[self.nodes.index(name) for name in part.split("–")] for part in words.split()]
        return {name for pair in ends for name in self.nodes[pair[0] : pair[-1] + 1]}

    def state(self, node, seq):
        """After that event."""
        states = self.states[node]
        return states[bisect_right(states, seq, key=lambda state: state[0]) - 1][1]

    def deliveries_of(self, reply):
        """The requests with the index that a refusal names, the last one first."""
        return (
            e
            for e in reversed(self.events[: reply["seq"]])
            if e["kind"] == "deliver"
            and (e["type"], e["from"], e["to"]) == ("AppendEntries", reply["to"], reply["from"])
            and self.sends[e["id"]]["prev"].startswith(f"{reply['prev']}@")
        )

    def answers(self, event, kind):
        """That its node has received up to the event, in its term."""
        term = self.state(event["node"], event["seq"])["term"]
        arrived = [e for e in of_kind(self.events[: event["seq"]], "deliver") if e["type"] == kind]
        sends = [self.sends[e["id"]] for e in arrived if e["to"] == event["node"]]
        return [e for e in sends if e["term"] == term]

    def voters(self, won):
        grants = self.answers(won, "RequestVoteReply")
        return {won["node"]} | {e["from"] for e in grants if e["granted"] == "yes"}

    def acknowledgers(self, commit):
        answers = self.answers(commit, "AppendEntriesReply")
        installs = {e["from"] for e in self.answers(commit, "InstallSnapshotReply")}
        matching = {e["from"] for e in answers if e["match"] >= commit["to"]}
        return {commit["node"]} | matching | installs

    def descendants(self, event):
        """What follows from it at its node, also after a write."""
        for e in self.effects[event["seq"]]:
            if e["node"] == event["node"] and e["kind"] not in ("timer", "deliver", "drop", "hold"):
                yield e
                yield from self.descendants(e)

    def is_answered(self, send, end):
        """Before the seq `end`, since a band speaks only of its own period."""
        return any(
            answer["seq"] < end
            for delivery in self.deliveries[send["id"]]
            for reply in of_kind(self.descendants(delivery), "send")
            if reply["to"] == send["from"]
            for answer in self.deliveries[reply["id"]]
        )

    def state_at(self, send, end):
        """Where the request or its answer is before the seq `end`."""
        replies = [
            reply
            for delivery in self.deliveries[send["id"]]
            for reply in of_kind(self.descendants(delivery), "send")
        ]
        if self.state(send["to"], send["seq"])["paused"]:
            return "paused"
        for message in send, *replies:
            if self.holds.get(message["id"], end) < end:
                return "held on the link " + ("to" if message is send else "from")
            ended = min([e["seq"] for e in self.ends[message["id"]]] or [end])
            if message["seq"] < end <= ended:
                return "in flight to" if message is send else "in flight from"
        return "no answer from"

    def is_pre_vote_without_election(self, timer):
        sends = of_kind(self.descendants(timer), "send")
        if sends[0]["type"] != "PreVote":
            return False
        for e in self.events[sends[-1]["seq"] :]:
            ends_it = e["kind"] in ("role", "crash") or e.get("timer") == "election"
            if ends_it and e["node"] == timer["node"] and e["section"] == timer["section"]:
                return e.get("to") != "candidate"
        return True

    def is_commanded(self, e):
        return e["cause"] and self.events[e["cause"] - 1].get("verb") in FIRING


def rounds_claims(run, words, events):
    """Heartbeats, and other exchanges that a timer begins."""
    found = re.match(r"(\S+): (\d+) (heartbeats?|more × (\w+(?: \+ \w+)*))", words)
    timers = [e for e in of_kind(events, "timer") if found and e["node"] == found[1]]
    if not timers:
        return
    yield "rounds", int(found[2]), len(timers)
    unanswered, end = Counter(), events[-1]["seq"] + 1
    for timer in timers:
        sends = of_kind(run.descendants(timer), "send")
        answered = {e["to"] for e in sends if run.is_answered(e, end)}
        unanswered.update(
            {(run.state_at(e, end), e["to"]) for e in sends if e["to"] not in answered}
        )
        if not found[4]:
            yield "heartbeats are empty", False, any(e["entries"] for e in sends)
    said = {}
    for count, state, names in re.findall(
        r", (?:(\d+) of them )?[a-z ]*?"
        r"(no answer from|in flight to|in flight from|held on the link (?:to|from)) ([^,:;]+)",
        words.replace("immediate ", ""),
    ):
        said |= {(state, name): int(count or found[2]) for name in names.split()}
    for names in re.findall(rf"({run.names}) (?:is|are) paused", words):
        said |= {("paused", name): int(found[2]) for name in run.servers(names)}
    if " nodes" not in words:
        yield "in flight" if "in flight" in words else "no answer", said, dict(unanswered)
    if "all acknowledged" in words:
        yield "all acknowledged", {}, dict(unanswered)
    if period := re.search(r", every ([\d.]+) ms\b", words):
        period_us = round(float(period[1]) * 1000)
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


def idle_turns_after(run, events):
    """The further turns whose only event is a timer without an effect, which no moment shows."""
    turns, turn = set(), 0
    line = of_kind(run.events[: events[-1]["seq"]], "command")[-1]["line"]
    for e in run.events[events[-1]["seq"] :]:
        if e["kind"] == "command":
            turn, line = turn + (e["line"] <= line), e["line"]
        elif e["kind"] == "timer" and not run.moment[e["seq"] - 1]:
            turns.add(turn)
        elif e["kind"] != "expect":
            break
    return len(turns - {0})


def decisive_among(run, events):
    """The deliveries whose answer changes a role or a term."""
    return [
        delivery["seq"]
        for delivery in of_kind(events, "deliver")
        for reply in of_kind(run.descendants(delivery), "send")
        for answer in run.deliveries[reply["id"]]
        if reply["type"].endswith("Reply") and answer["section"] == delivery["section"]
        if any(e["kind"] in ("role", "term") for e in run.descendants(answer))
    ]


def no_claims(*_):
    return []


def single_links(words):
    """Reads "n1 n2 ↔ n3" as four pairs of sender and receiver. Other words stay as they are."""
    found = set()
    for part in words.split(", "):
        if not (sides := re.fullmatch(r"(.*) ([→↔]) (.*)", part)):
            found.add(part)
            continue
        pairs = {(a, b) for a in sides[1].split() for b in sides[3].split()}
        found |= pairs | {(b, a) for a, b in pairs if sides[2] == "↔"}
    return found


def fold_claims(run, words, events):
    """Each claim has a name, what the label says, and what the events say."""
    if events[0]["kind"] in ("note", "expect", "violation"):
        return
    if re.search(r"\d+ more (write|read|message)", words):
        return  # the bands of a load have their claims in band_checks.py
    if found := re.fullmatch(r"(cut|healed) (.*?)(; still cut .*)?", words):
        links = [e["links"].replace("<->", "↔").replace("->", "→") for e in events]
        yield "kind of links", found[1] == "cut", events[0]["kind"] == "partition"
        if len(run.nodes) < 6 and not found[2].endswith("…"):  # more are told as a range
            said, changed = single_links(found[2]), single_links(", ".join(links))
            if found[1] == "cut" and said != changed:  # it shows the earlier cuts too
                said = links_of(found[2], run.nodes)
                changed = cuts_after_each_change(run.events, run.nodes)[events[-1]["seq"]]
            yield "links", said, changed
    yield from rounds_claims(run, words, events)
    sent = {e["seq"]: of_kind(run.descendants(e), "send") for e in of_kind(events, "timer")}
    # A crash can come between a vote for itself and the requests, which wait for the disk.
    unsent = [
        e
        for e in of_kind(events, "timer")
        if not sent[e["seq"]] and of_kind(run.descendants(e), "vote")
    ]
    timers = [e for e in of_kind(events, "timer") if sent[e["seq"]]]
    delivered = [run.sends[e["id"]] for e in of_kind(events, "deliver")]
    commits = of_kind(events, "commit")
    campaigns = [e for e in timers if "Vote" in sent[e["seq"]][0]["type"]]
    pre_votes = [e for e in campaigns if run.is_pre_vote_without_election(e)]
    campaigns, timers = campaigns + unsent, timers + unsent
    for name, pattern, value in (
        ("elections", r"(\d+) more election", lambda: len(campaigns) - len(pre_votes)),
        ("pre-votes", r"(\d+) more (?:failed )?pre-vote", lambda: len(pre_votes)),
        ("attempts", r"(\d+) more attempt", lambda: len(of_kind(events, "request"))),
        ("term", r"up to T(\d+)", lambda: max(e["to"] for e in of_kind(events, "term"))),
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
    if found := re.search(r"(\d+) times more", words):
        said, shown = int(found[1]), count_turns(run, events)
        yield "turns", said, min(max(said, shown), shown + idle_turns_after(run, events))
    if re.search(r"\d+ (times more|more election|more attempt|more failed|more pre-vote)", words):
        timed = Counter(e["timer"] for e in timers if not run.is_commanded(e))
        included = {
            kind: int(n)
            for n, kind in re.findall(r"(\d+) (?:failed )?(heartbeat|election|pre-vote)", words)
        }
        yield "included heartbeats", included.get("heartbeat", 0), timed["heartbeat"]
        if "times more" in words:
            failed = sum(not run.is_commanded(e) for e in pre_votes)
            yield "included elections", included.get("election", 0), timed["election"] - failed
            yield "included pre-votes", included.get("pre-vote", 0), failed
    if found := re.search(r"different answers \((.*) … (.*?)\)", words):
        answers = [e["answer"] or e["status"] for e in of_kind(events, "response")]
        yield "first and last answer", found.groups(), (answers[0], answers[-1])
        yield "answers differ", found[1] != found[2], True
    if "more chunk" in words:
        yield "folded exchanges change no role or term", decisive_among(run, events), []

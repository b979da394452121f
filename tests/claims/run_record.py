"""What happened in a run, read from its trace as docs/reference/traces.md describes it.

A moment is the number of an event, and means the time just after that event."""

import json
import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path
from types import SimpleNamespace

NEVER = 1 << 62
UNITS = {"us": 1, "ms": 1e3, "s": 1e6, "min": 6e7, "h": 3.6e9}
VOTE_REQUESTS = ("RequestVote", "PreVote")
LOG_REQUESTS = ("AppendEntries", "InstallSnapshot")
CAMPAIGNING = ("candidate", "pre_candidate")


def microseconds(text):
    return sum(float(x) * UNITS[unit] for x, unit in re.findall(r"([\d.]+)(us|ms|s|min|h)", text))


def point(text):
    """The index and the term of "2@1", or of a whole entry.  A bare index has the term 0."""
    index, _, term = str(text).partition(" ")[0].partition("@")
    return int(index), int(term or 0)


def is_ahead(one, other):
    return one[::-1] > other[::-1]


@dataclass(frozen=True)
class Members:
    halves: tuple  # the old and the new voters of a joint configuration, or just the voters
    learners: frozenset

    @cached_property
    def voters(self):
        return frozenset().union(*self.halves)

    def agree(self, nodes, half_suffices=False):
        return all(2 * len(x & nodes) + half_suffices > len(x) for x in self.halves)


@cache
def members(text):
    voters, _, learners = text.partition("learners")
    halves = tuple(frozenset(x.replace(",", " ").split()) for x in voters.split("|"))
    return Members(halves, frozenset(learners.split()))


@dataclass
class Fault:
    kind: str
    node: str
    peer: str  # the receiver, if it is the fault of a link
    began: int
    lines: set  # that has set it, and those of the faults that have led to it
    value: str = ""
    ended: int = NEVER


@dataclass
class Call:
    """A request between two nodes that has arrived."""

    request: dict
    delivery: dict
    reply: dict | None = None

    @property
    def stated(self):
        """The receiver's own words for refusing or ignoring it."""
        return self.reply.get("why") if self.reply else self.delivery.get("ignored")

    @property
    def is_refused(self):
        return bool(self.reply) and "no" in map(self.reply.get, ("granted", "ok", "done"))


@dataclass
class Campaign:
    """A pre-vote and the election that follows it are one campaign."""

    node: str
    began: int
    term: int = 0  # 0: it is only a pre-vote
    stood: int = 0
    ended: int = NEVER
    won: bool = False
    requests: list = field(default_factory=list)


@dataclass
class Attempt:
    request: dict
    load: dict | None  # the command
    responses: list = field(default_factory=list)

    @property
    def response(self):
        return self.responses[-1] if self.responses else {}


class Run:
    def __init__(self, path):
        text = Path(path).read_text("utf-8").rstrip("\n").replace("\n", ",")
        self.header, *self.events = json.loads(f"[{text}]")
        self.footer = self.events.pop() if "result" in self.events[-1] else {}
        self.nodes = frozenset(self.header["nodes"])
        self.times = [e["at_us"] for e in self.events]
        self.lists, self.known_calls = defaultdict(list), {}
        first = self.header.get("members", " ".join(self.nodes))
        now = {node: self.first_state(node, first) for node in self.nodes}
        self.changes = {node: ([0], [now[node]]) for node in self.nodes}
        for e in self.events:
            kind, node = e["kind"], e["node"]
            self.lists[kind, None].append(e)
            self.lists[kind, node].append(e)
            if node and (
                "state" in e
                or kind in ("crash", "restart", "pause", "resume")
                or (kind == "disk" and (now[node].replaced or e["op"] in ("torn", "damaged")))
            ):
                now[node] = self.changed(now[node], e)
                self.changes[node][0].append(e["seq"])
                self.changes[node][1].append(now[node])

    @staticmethod
    def first_state(node, config):
        return SimpleNamespace(
            role="learner" if node in members(config).learners else "follower",
            **dict.fromkeys(
                ("term", "commit", "applied", "durable", "on_disk", "replaced", "round", "rounds"),
                0,
            ),
            **dict.fromkeys(("vote", "leader", "transferring", "catching_up"), ""),
            last=(0, 0),
            snapshot=(0, 0),
            config=members(config),
            down=False,
            paused=False,
        )

    @staticmethod
    def changed(old, e):
        new = vars(old).copy()
        if e["kind"] == "restart":
            new.update(down=False, snapshot=(0, 0), transferring="", catching_up="")
        for name, value in e.get("state", {}).items():
            new[name] = (
                point(value)
                if name in ("last", "snapshot")
                else members(value)
                if name == "config"
                else value
            )
        # The disk may still have entries that the log has replaced.  Those do not count.
        new["on_disk"] = e.get("state", {}).get("durable", old.on_disk)
        if e.get("op") in ("torn", "damaged") and not e["write"]:  # of a write that had ended
            new["on_disk"] = min(old.on_disk, e.get("first", NEVER) - 1)
        if e["kind"] == "truncate":
            new["replaced"] = min(old.replaced or NEVER, e["index"])
            if e["index"] == old.snapshot[0] + 1:
                new["last"] = old.snapshot
        elif e["kind"] == "restart" or (
            e.get("op") == "durable"
            and ("snapshot" in e or e.get("truncate", e.get("first", NEVER)) <= old.replaced)
        ):
            new["replaced"] = 0
        new["durable"] = min(new["on_disk"], (new["replaced"] or NEVER) - 1)
        if e["kind"] == "crash":
            new.update(down=True, paused=False, role="", leader="")
        elif e["kind"] in ("pause", "resume"):
            new["paused"] = e["kind"] == "pause"
        return SimpleNamespace(**new)

    # ---- events and times ----

    def event(self, seq):
        return self.events[seq - 1] if seq else {"kind": "", "node": "", "cause": 0, "line": 0}

    def time(self, seq):
        return self.times[min(seq, len(self.times)) - 1] if seq else 0

    def until(self, us):
        """The last moment at this time."""
        return bisect_right(self.times, us)

    def before(self, us):
        """The last moment before this time."""
        return bisect_left(self.times, us)

    def find(self, kind, node=None, after=0, until=NEVER, **values):
        """A value may be a set or a tuple of alternatives.  `sender` stands for `from`."""
        found = self.lists[kind, node]
        if after or until < NEVER:
            found = found[
                bisect_right(found, after, key=seq_of) : bisect_right(found, until, key=seq_of)
            ]
        for name, value in values.items():
            key = "from" if name == "sender" else name
            wanted = value if isinstance(value, tuple | set | frozenset) else (value,)
            found = [e for e in found if e.get(key) in wanted]
        return found

    def causes(self, e):
        """The event, its cause, and so on."""
        while e["kind"]:
            yield e
            e = self.event(e["cause"])

    def input_of(self, e):
        """The message, timer or command to which a node reacts with this event."""
        kinds = ("deliver", "timer", "command", "request")
        return next((x for x in self.causes(e) if x["kind"] in kinds), self.event(0))

    def order_of_drop(self, drop):
        """A corrupt message is dropped only when it arrives, which is during a later line."""
        sent = self.sends[drop["id"]]["seq"]
        orders = self.find("command", None, sent, drop["seq"], verb="corrupt")
        on_link = [e for e in orders if e.get("on") == f"{drop['from']} -> {drop['to']}"]
        return on_link[0] if on_link and drop["reason"] == "corrupt" else drop

    def command_at(self, seq):
        return (self.find("command", until=seq) or [{}])[-1]

    def time_flows(self, seq):
        return self.command_at(seq).get("verb") in ("advance", "await", "never")

    def source_line(self, number):
        return self.header["source"][0]["text"].split("\n")[number - 1]

    def option(self, name, node, seq):
        value = self.header["options"].get(name, "")
        for e in self.find("command", until=seq):
            if node in e.get("on", "").split() and (
                found := re.search(rf"\b{name}[ =](\S+)", e.get("options", ""))
            ):
                value = found[1].rstrip(",")
        return value

    def longest(self, name, node, seq):
        return microseconds(self.option(name, node, seq).split("..")[-1])

    # ---- nodes ----

    def state(self, node, seq):
        moments, states = self.changes[node]
        return states[bisect_right(moments, seq) - 1]

    def states(self, node, first, last):
        moments, states = self.changes[node]
        return states[bisect_right(moments, first) - 1 : bisect_right(moments, last)]

    def life_of(self, e):
        """From its node's last wipe or restore to the next, after which terms may come again."""
        moments = [x["seq"] for x in self.find("restart", e["node"]) if replaces_disk(x)]
        return (
            max((x for x in moments if x <= e["seq"]), default=0),
            min((x for x in moments if x > e["seq"]), default=NEVER),
        )

    def is_writing(self, node, seq):
        ops = {e["write"]: e["op"] for e in self.find("disk", node, until=seq)}
        return "submitted" in ops.values()

    def running(self, seq):
        states = {node: self.state(node, seq) for node in self.nodes}
        return {node for node, s in states.items() if not s.down and not s.paused}

    def leaders(self, seq):
        """Those that run, the one of the highest term last."""
        nodes = [x for x in self.running(seq) if self.state(x, seq).role == "leader"]
        return sorted(nodes, key=lambda x: (self.state(x, seq).term, x))

    def leader(self, seq):
        return (self.leaders(seq) or [None])[-1]

    def is_quorum(self, node, nodes, seq):
        s = self.state(node, seq)
        with_half = s.role == "leader" and self.header.get("commits_with_half") in ("yes", True)
        return s.config.agree(frozenset(nodes), with_half)

    @cached_property
    def appends(self):
        found = defaultdict(list)
        for e in self.find("append"):
            for text in e["entries"]:
                found[e["node"], point(text)[0]].append((e, text))
        return found

    def written(self, node, index, seq):
        """The appends of this index that the node's log may go back to.  A wipe ends them all, and
        a backup brings those of the node from which it was made."""
        restarts = self.find("restart", node, until=seq)
        recoveries = [e for e in restarts if replaces_disk(e)]
        since, found = (recoveries[-1] if recoveries else {"seq": 0}), []
        if "backup" in since:
            found = self.written(self.event(since["copied"])["node"], index, since["copied"])
        found += [x for x in self.appends[node, index] if since["seq"] < x[0]["seq"] <= seq]
        for e in (x for x in restarts if x["seq"] >= since["seq"]) if found[1:] else ():
            term = point(e["state"]["last"])[1]  # a later entry had not reached the disk
            found = [x for x in found if x[0]["seq"] > e["seq"] or point(x[1])[1] <= term]
        return found

    def entry(self, node, index, seq):
        """The event that has put this index into the node's log, and the entry's text."""
        found = self.written(node, index, seq)
        return found[-1] if found and index <= self.state(node, seq).last[0] else (None, "")

    def has(self, node, entry, seq):
        if entry[0] <= self.state(node, seq).snapshot[0]:
            terms = self.committed_terms[entry[0]]
            return not entry[1] or not terms or entry[1] in terms
        _, text = self.entry(node, entry[0], seq)
        return bool(text) and entry[1] in (0, point(text)[1])

    @cached_property
    def all_commits(self):
        """By index and term: each commit, with the text that its node had there."""
        found = defaultdict(list)
        for e in self.find("commit"):
            # A snapshot from another node says nothing about the entries that it has replaced.
            arrived = self.find("snapshot", e["node"], self.life_of(e)[0], e["seq"], op="arrived")
            first = max([e["from"], *(point(x["point"])[0] + 1 for x in arrived)])
            for index in range(first, e["to"] + 1):
                _, text = self.entry(e["node"], index, e["seq"])
                found[point(text or index)].append((e, text))
        return dict(found)

    @cached_property
    def commits(self):
        """The first commit of each index and term."""
        return {entry: found[0][0] for entry, found in self.all_commits.items()}

    def origins(self, entry, seq):
        """Each append up to this moment with which a leader has made an entry of this index and
        term, with its text and its first commit or {}.  After a recovery, there can be several."""
        found = [
            (e, text)
            for node in self.nodes
            for e, text in self.appends[node, entry[0]]
            if e["seq"] <= seq
            and point(text) == entry
            and self.state(node, e["seq"]).role == "leader"
        ]
        losses = [e["seq"] for e in self.find("loss", until=seq) if e["kept"] < entry[0]]
        since = max(losses, default=0)  # a backup can bring it back, and it is committed anew
        commits = [x for x in self.all_commits.get(entry, ()) if x[0]["seq"] > since]
        return [
            (e, text, next((x for x, own in commits if x["seq"] > e["seq"] and own == text), {}))
            for e, text in found
        ]

    @cached_property
    def committed_terms(self):
        """By index.  A snapshot holds only committed entries."""
        found = defaultdict(set)
        for index, term in self.commits:
            found[index] |= {term} - {0}
        return found

    @cached_property
    def campaigns(self):
        found, latest = [], {}
        kinds = ("role", "term", "vote", "timer", "crash")
        events = [e for kind in kinds for e in self.find(kind) if e.get("timer") != "heartbeat"]
        for e in sorted(events + self.find("send", type=VOTE_REQUESTS), key=seq_of):
            node, seq = e["node"], e["seq"]
            old = latest.get(node)
            if e["kind"] == "crash" or (e["kind"] == "role" and e["to"] not in CAMPAIGNING):
                if old:
                    old.ended, old.won = seq, e.get("to") == "leader"
                latest[node] = None
                continue
            if self.begins_campaign(e, old):
                if old:
                    old.ended = seq
                old = latest[node] = Campaign(node, seq, stood=seq)
                found.append(old)
            if old and not old.term and self.begins_election(e):
                old.term, old.stood = self.state(node, seq).term, seq
            if e["kind"] == "send" and "forged" not in e:  # it may have waited for the disk
                for x in self.senders_of(e, [x for x in found if x.node == node], old):
                    x.requests.append(e)
        return found

    def senders_of(self, request, own, current):
        """Its campaign, if any.  The pre-votes of several rounds can leave after one write."""
        if request["type"] == "RequestVote":
            return [x for x in own if x.term == request["term"]][-1:]
        step = self.find("send", request["node"], request["seq"], cause=request["cause"])
        later = sum((x["type"], x["to"]) == ("PreVote", request["to"]) for x in step)
        return own[-1 - later :][:1] if current else []

    def begins_election(self, e):
        if e["kind"] == "vote" and self.find("violation", e["node"], cause=e["seq"]):
            return e["candidate"] == e["node"]  # the run has ended before its change of role
        if e["kind"] == "vote":  # hashicorp/raft can give up its role while it stores the term
            is_late = e["cause"] and self.event(e["cause"])["kind"] == "disk"
            is_follower = self.state(e["node"], e["seq"]).role == "follower"
            roles = self.find("role", e["node"], self.life_of(e)[0], e["seq"], to="candidate")
            was_seen = any(self.state(e["node"], x["seq"]).term == e["term"] for x in roles)
            return is_late and is_follower and e["candidate"] == e["node"] and not was_seen
        if e["kind"] == "role":
            return e["to"] == "candidate"
        return e["kind"] == "term" and bool(
            self.find("vote", e["node"], e["seq"], e["seq"] + 1, term=e["to"], candidate=e["node"])
            or self.state(e["node"], e["seq"]).role == "candidate"
            and (
                self.find("vote", e["node"], *self.life_of(e), term=e["to"], candidate=e["node"])
                or self.event(e["cause"]).get("timer") == "election"
            )
        )

    def begins_campaign(self, e, old):
        if e["kind"] == "timer":
            return (
                bool(old)
                and e["timer"] == "election"
                and "ignored" not in e
                and not self.find("term", e["node"], old.began, e["seq"])  # it has won, and writes
                and self.state(e["node"], e["seq"]).role == "pre_candidate"
                and (
                    bool(self.find("send", e["node"], after=e["seq"], type="PreVote"))
                    or (not old.requests and self.is_writing(e["node"], e["seq"]))
                )
                and self.event(min(e["seq"] + 1, len(self.events))).get("to") != "follower"
            )
        if e["kind"] == "send" and not old and e["type"] == "PreVote" and "forged" not in e:
            roles = self.find("role", e["node"], until=e["seq"], cause=e["cause"])
            return any(x["from"] == "candidate" for x in roles)  # its role came and went unseen
        if e["kind"] == "send":
            return (
                e["type"] == "PreVote"
                and "forged" not in e
                and bool(old)
                and (self.input_of(e).get("timer") == "wake" or "verb" in self.input_of(e))
                and self.input_of(e)["seq"] > old.began
                and any(x["to"] == e["to"] for x in old.requests)
            )
        if self.begins_election(e):
            if old and not old.term:  # an order to stand is not the result of the pre-vote
                order = self.input_of(e)
                is_order = order.get("type") == "TimeoutNow" or order["kind"] == "command"
                return is_order and order["seq"] > old.began
            return not old or old.term != self.state(e["node"], e["seq"]).term
        return e["kind"] == "role"

    # ---- messages ----

    @cached_property
    def sends(self):
        found = {e["id"]: e for e in self.find("send")}
        for e in self.find("duplicate"):
            found[e["copy"]] = found[e["id"]]
        return found

    @cached_property
    def ends(self):
        return {e["id"]: e for e in self.find("drop") + self.find("deliver")}

    def end_of(self, send, seq):
        """Its delivery or its loss up to this moment, or {}."""
        end = self.ends.get(send["id"], {})
        return end if end and end["seq"] <= seq else {}

    def hold_of(self, send, seq):
        """The event that keeps it back at this moment, or {}."""
        hold = (self.find("hold", after=send["seq"], until=seq, id=send["id"]) or [{}])[-1]
        return {} if "released" in hold or self.end_of(send, seq) else hold

    def calls(self, caller, peer):
        if (caller, peer) not in self.known_calls:
            self.known_calls[caller, peer] = self.paired_calls(caller, peer)
        return self.known_calls[caller, peer]

    def paired_calls(self, caller, peer):
        found = [
            Call(self.sends[e["id"]], e)
            for e in self.find("deliver", peer, sender=caller)
            if not e["type"].endswith("Reply")
        ]
        by_delivery = {x.delivery["seq"]: x for x in found}

        def is_vote(e):
            return e["type"] == "RequestVoteReply" and e.get("granted") == "yes"

        # A vote has the term of its request, which a refusal need not have.  So votes come first.
        for reply in sorted(self.find("send", peer, to=caller), key=lambda e: not is_vote(e)):
            is_forged = "forged" in reply and reply.get("scripted") != "refuse"
            if not reply["type"].endswith("Reply") or is_forged:
                continue
            call = by_delivery.get(self.input_of(reply).get("seq"))
            if call and is_vote(reply) and call.request.get("term") != reply["term"]:
                call = None
            if not call or call.reply or not reply["type"].startswith(call.request["type"]):
                waiting = [
                    x
                    for x in found
                    if x.delivery["seq"] < reply["seq"]
                    and not x.reply
                    and "ignored" not in x.delivery
                    and (x.request["type"] + "Reply" == reply["type"] or x is call)
                ]
                alike = [x for x in waiting if x.request.get("term") == reply.get("term")]
                if reply.get("why") == "it is in a later term":
                    alike = [x for x in waiting if x.request["term"] < reply["term"]] or alike
                call = (alike or waiting[::-1] or [None])[0]
            if call:
                call.reply = reply
        return found

    # ---- requests ----

    @cached_property
    def attempts(self):
        found, latest = [], {}
        for e in sorted(self.find("request") + self.find("response"), key=seq_of):
            if e["kind"] == "request":
                cause = self.event(e["cause"])
                latest[e["id"]] = Attempt(e, cause if cause.get("verb") == "load" else None)
                found.append(latest[e["id"]])
            elif e["id"] in latest:
                latest[e["id"]].responses.append(e)
        return found

    @cached_property
    def attempts_by_id(self):
        found = defaultdict(list)
        for x in self.attempts:
            found[x.request["id"]].append(x)
        return found

    def verb_of(self, attempt):
        """Of the command that has made its request."""
        first = self.attempts_by_id[attempt.request["id"]][0]
        return self.event(first.request["cause"]).get("verb")

    def is_retried(self, attempt, response):
        return (
            self.verb_of(attempt) == "request"
            and response["status"] != "ok"
            and response["answer"] != "session_expired"
        )

    def has_appended(self, response):
        """Whether the request of this answer has got an entry."""
        request = self.attempts_by_id[response["id"]][-1].request
        return "at" in response or bool(self.find("append", request["node"], cause=request["seq"]))

    def successes(self, load):
        """The events with which the load of this name, or the one without a name, is served."""
        if load:
            return self.find("client", name=load, outcome="served")
        return sorted(
            (
                e
                for x in self.attempts
                if x.load and "load" not in x.load
                for e in x.responses
                if e["status"] == "ok"
            ),
            key=seq_of,
        )

    # ---- faults ----

    def links(self, text):
        if not text or text == "all":
            return {(a, b) for a in self.nodes for b in self.nodes if a != b}
        found = set()
        for part in text.split(","):
            sides = [set(x.split()) for x in re.split(r"\||<?->", part)]
            sides += [self.nodes - sides[0]] * (len(sides) == 1)
            pairs = [(x, y) for x in sides for y in sides if x is not y]
            for one, other in pairs[:1] if " -> " in part else pairs:
                found |= {(a, b) for a in one for b in other if a != b}
        return found

    def fault_changes(self, e):
        """Yields (kind, places, value).  The value None ends such faults."""
        kind, own, op = e["kind"], [(e["node"], "")], e.get("op")
        if kind in ("crash", "restart"):
            yield "down", own, e.get("how", "") if kind == "crash" else None
            yield from ((x, own, None) for x in ("paused", "thread", "app"))
            yield from ((x, own, None) for x in ("refuses start", "damage") if kind == "restart")
        elif kind in ("pause", "resume"):
            yield "paused", own, e.get("how", "") if kind == "pause" else None
        elif kind in ("preempt", "proceed"):
            yield "thread", own, e["thread"] if kind == "preempt" else None
        elif kind in ("partition", "heal"):
            yield "cut", self.links(e["links"]), "" if kind == "partition" else None
            if kind == "heal" and e["links"] == "all":
                yield from ((x, self.links(""), None) for x in ("lossy", "slow link"))
        elif kind == "disk" and op in ("held", "released"):
            name = "reports held" if e.get("what") == "persisted" else "disk held"
            yield name, own, "" if op == "held" else None
        elif kind == "disk" and op in ("slow", "full", "fail", "ok"):
            yield from (
                (f"disk {x}", own, "" if x == op else None) for x in ("slow", "full", "fail")
            )
            yield from [("errors", own, None)] * (op == "ok")
        elif kind == "disk" and op == "error":
            yield "errors", own, e["what"]  # see end_ordered_errors()
        elif kind == "disk" and op in ("damaged", "corrupt"):
            yield "damage" if op == "damaged" else "refuses start", own, e.get("what", "entry")
        elif kind == "command":
            yield from (x for part in self.done_parts(e) for x in self.commanded_changes(part))

    def done_parts(self, e):
        """A command that is skipped has taken its nodes or links up to the one in its note."""
        notes = self.find("note", None, e["seq"], line=e["line"], skipped="yes")
        if not notes or self.command_at(notes[0]["seq"]) is not e:
            return [e]
        parts = e.get("on", "").split()
        if found := re.fullmatch(r"(.*) (<?->) (.*)", e.get("on", "")):
            parts = [f"{a} {found[2]} {b}" for a in found[1].split() for b in found[3].split()]
        done = next((parts[:i] for i, x in enumerate(parts) if f" {x} " in notes[0]["text"]), [])
        return [e | {"on": x, "links": x} for x in done]

    def commanded_changes(self, e):
        op, verb = e.get("op"), e.get("verb")
        nodes = [(x, "") for x in e.get("on", "").split() if x in self.nodes]
        if op == "link":
            for name, key, usual in ("lossy", "loss", "0%"), ("slow link", "latency", "default"):
                if key in e:
                    yield name, self.links(e.get("on")), None
                    yield from [(name, self.links(e.get("on")), e[key])] * (e[key] != usual)
        elif op in ("hold", "release"):
            links = self.links(e.get("links") or e.get("on"))
            name = "type held" if "messages" in e else "held"
            yield name, links, e.get("messages", "") if op == "hold" else None
            yield from [("type held", links, None)] * (op == "release" and name == "held")
        elif op in ("fail_app", "mend_app"):
            yield "app", nodes, "" if op == "fail_app" else None
        elif verb in ("hold", "release") and e["text"].split()[1:2] == ["noop"]:
            yield "noop held", nodes, "" if verb == "hold" else None
        elif verb in ("drift", "skew"):
            amount = e["text"].split()[-1]
            yield verb, nodes, None if amount.lstrip("+-") == "0%" else amount

    @cached_property
    def all_faults(self):
        found = defaultdict(list)
        kinds = [
            "crash",
            "restart",
            "pause",
            "resume",
            "preempt",
            "proceed",
            "partition",
            "heal",
            "command",
        ]
        events = [e for kind in kinds for e in self.find(kind)]
        events += [e for e in self.find("disk") if not e["write"]]
        for e in sorted(events, key=seq_of):
            for kind, places, value in self.fault_changes(e):
                for place in places:
                    self.change_fault(found, e, (kind, *place), value)
        for f in (f for node in self.nodes for f in found["errors", node, ""]):
            self.end_ordered_errors(f)
        return found

    def end_ordered_errors(self, f):
        """They end with the last of them, or with the next order of their kind."""
        count = self.event(f.began)["errors"]
        later = self.find("disk", f.node, f.began, what=f.value)
        ends = [e for e in later if e["op"] == "failed"][count - 1 :]
        ends += [e for e in later if e["op"] == "error"]
        f.ended = min([f.ended, *map(seq_of, ends)])

    @staticmethod
    def change_fault(found, e, key, value):
        kind, node, _ = key
        if value is None:
            only = e.get("messages") if kind == "type held" else e.get("thread")
            for f in found[key]:
                f.ended = min(f.ended, e["seq"]) if only in (None, f.value) else f.ended
            return
        if kind == "held" and any(f.ended == NEVER for f in found[key]):
            return  # the link belongs to the line that has held it first
        behind = (
            {
                "down": ("disk full", "disk fail", "errors"),
                "paused": ("app",),
                "refuses start": ("damage",),
            }.get(kind, ())
            if value
            else ()
        )
        lines = {x for other in behind for f in found[other, node, ""] for x in f.lines}
        found[key].append(Fault(*key, e["seq"], lines | {e["line"]}, value))

    def faults(self, kind, node, peer="", first=0, last=NEVER):
        """Those that are in force at some moment from the first to the last."""
        return [
            f
            for f in self.all_faults.get((kind, node, peer), ())
            if f.began <= last and f.ended > first
        ]

    def faults_of_line(self, line, seq):
        return [
            f for x in self.all_faults.values() for f in x if line in f.lines and f.began <= seq
        ]

    def is_open(self, sender, receiver, seq):
        return not any(self.faults(x, sender, receiver, seq, seq) for x in ("cut", "held"))

    def side(self, node, seq):
        """The running nodes with which it can exchange messages, and itself."""
        running = self.running(seq)
        return {
            x
            for x in running
            if node in running and self.is_open(node, x, seq) and self.is_open(x, node, seq)
        }

    def reaches_quorum(self, node, seq, must_write=False):
        side = {
            x
            for x in self.side(node, seq)
            if not (must_write and self.faults("disk held", x, "", seq, seq))
        }
        return self.is_quorum(node, side, seq)

    def has_working_leader(self, seq):
        """Whether the leader of the highest term runs, and reaches a quorum.  A node that wins an
        older term by late votes does not take the place of one that still leads."""
        won = self.find("role", until=seq, to="leader")[-1:]
        states = {x: self.state(x, e["seq"]) for e in won for x in self.nodes}
        leaders = [x for x, s in states.items() if s.role == "leader"]
        leader = max(sorted(leaders), key=lambda x: states[x].term, default=None)
        return leader in self.leaders(seq) and self.reaches_quorum(leader, seq)

    @cached_property
    def turns(self):
        """The moments at which a role, a membership or a fault changes."""
        faults = [f for x in self.all_faults.values() for f in x]
        return sorted(
            {
                *(e["seq"] for e in self.find("role") + self.find("config")),
                *(f.began for f in faults),
                *(f.ended for f in faults),
            }
            - {NEVER}
        )

    def time_with(self, holds, from_us, to_us):
        """How long something holds that only such a change can alter."""
        first, last = self.until(from_us), self.until(to_us)
        moments = [first, *(x for x in self.turns if first < x <= last)]
        times = [from_us, *map(self.time, moments[1:]), to_us]
        return sum(
            b - a for x, a, b in zip(moments, times, times[1:], strict=False) if b > a and holds(x)
        )


def replaces_disk(restart):
    return "backup" in restart or restart.get("how") == "wiped"


def seq_of(e):
    return e["seq"]

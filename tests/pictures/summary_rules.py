"""The rules that make a summary true, checked with nothing but its text and the trace's JSON.

Each act of a node is assigned to the row that tells of it.  Then:

- an arrow stands for a delivered message, and is not above a row that had to precede it;
- a write's outcome is what its client was told, and a real loss has a row;
- one node's acts keep their order.

summary_formats.py has the fourth rule, that all formats make the same statements."""

import itertools
import json
import re
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path

from summary_claims import NAMES, RANGE, Run, index_of, names

STATUSES = {
    r"\bok\b": "ok",
    "times out|outcome unknown": "timeout",
    "redirected": "redirect",
    "refused|fails": "failed",
}
# The events of each act, and the sentence that names its nodes.
ACTS = {
    "crash": ({"kind": "crash"}, r"(%s) (?:crash|shuts? down)"),
    "restart": ({"kind": "restart"}, r"(%s) restart"),
    "pause": ({"kind": "pause"}, r"(%s) \w+ paused"),
    "resume": ({"kind": "resume"}, r"(%s) resume"),
    "hold": ({"kind": "disk", "op": "held"}, r"the disk of (%s) (?:is held|stops reporting)"),
    "release": ({"kind": "disk", "op": "released"}, r"the disk of (%s) (?:is released|reports ag)"),
    "lead": ({"kind": "role", "to": "leader"}, r"(%s) leads"),
    "step down": ({"kind": "role", "from": "leader"}, r"(?:.*; )?(%s) steps? down"),
    "stand": ({"kind": "vote", "in_vain": True}, r"(%s) stands? in"),
    "take": ({"kind": "snapshot", "op": "taken"}, r"(%s) takes? "),
    "install": ({"kind": "snapshot", "op": "installed"}, r"(%s) installs? "),
    "truncate": ({"kind": "truncate"}, r"(?:n\d repairs |(?=.* cuts? \w+ log(?! at)))(%s)"),
    "damage": ({"kind": "disk", "op": "corrupt"}, r"(%s) (?:finds a corrupt|refuses to start)"),
}


@dataclass
class Row:
    number: int
    seq: int
    text: str


def printed_rows(text):
    """(event, sentence) of each row that --text has printed."""
    return [(int(seq), words) for seq, words in re.findall(r"(?m)^\S+ +E(\d+) +(.*)$", text)]


def command_of(text):
    """ "add 5" of an entry, a request or a row."""
    return re.findall(r"add \d+", text)


class Audit:
    def __init__(self, trace, rows):
        self.events = list(map(json.loads, Path(trace).read_text("utf-8").splitlines()))
        header, *self.events, _ = self.events
        self.nodes = header["nodes"]
        self.rows = [
            Row(i, seq, text.removeprefix("meanwhile, ")) for i, (seq, text) in enumerate(rows)
        ]
        self.wrong, self.checked = [], Counter()
        self.acts = defaultdict(list)  # of a node: (event, row)
        self.written = defaultdict(list)  # of a leader: (event, entry, text)
        self.copies = []  # (event, entry)
        self.carried = defaultdict(list)  # (from, to, entry or type): (send, delivery)
        self.committed = {}  # the first commit of an entry
        self.requests, self.answers = {}, {}
        self.request_of = {}  # by entry
        self.row_of = {}  # that writes an entry
        self.members = {}  # of the leader, when it wrote an entry
        self.arrows = defaultdict(list)  # (to, index): (row, from, entry or None)
        self.outcomes = defaultdict(list)  # of an entry
        self.read_events(header.get("members", " ".join(self.nodes)))

    of_kind = Run.of_kind
    cuts_after = Run.cuts_after

    def require(self, rule, holds, *about):
        self.checked[rule] += 1
        if not holds:
            self.wrong.append(f"{rule}: {about}")

    def read_events(self, members):
        state = {node: {"config": members, "log": {}} for node in self.nodes}
        sends, votes = {}, {}
        for e in self.events:
            kind, now = e["kind"], state.get(e["node"], {})
            now.update(e.get("state", {}))
            if kind == "send":
                sends[e["id"]] = e
            elif kind == "duplicate":
                sends[e["copy"]] = sends[e["id"]]
            elif kind == "deliver":
                send = sends[e["id"]]
                whole = (send["type"], send.get("last") or send.get("term"), send.get("granted"))
                for what in [whole, *(x.split()[0] for x in send.get("entries", []))]:
                    self.carried[e["from"], e["to"], what].append((send["seq"], e["seq"]))
            elif kind == "append":
                self.read_append(e, now)
            elif kind == "commit":
                for index in range(e["from"], e["to"] + 1):
                    if index > index_of(now.get("snapshot", "0")):
                        self.committed.setdefault(now["log"].get(index), e)
            elif kind == "request":
                self.requests[e["id"]] = e
                self.answers.pop(e["id"], None)
            elif kind == "response":
                self.answers[e["id"]] = e
            elif kind == "vote" and e["candidate"] == e["node"]:
                votes[e["node"], e["term"]] = e
                e["in_vain"] = True
            elif kind == "role" and e["to"] == "leader":
                votes.get((e["node"], now["term"]), {})["in_vain"] = False

    def read_append(self, e, now):
        for text in e["entries"]:
            entry, kind = text.split()[:2]
            now["log"][index_of(entry)] = entry
            if now.get("role") != "leader":
                self.copies.append((e, entry))
            elif kind in ("command", "request", "config"):
                self.written[e["node"]].append((e["seq"], entry, text))
                self.members[entry] = e["seq"], names(now["config"])
                asked = [
                    r
                    for r in self.requests.values()
                    if command_of(text) and command_of(r["command"]) == command_of(text)
                ]
                self.request_of[entry] = asked[0]["id"] if asked else None

    # ---- writes ----

    def read_write(self, row, leader, what, peers, outcome):
        """The rows of a leader's writes tell its entries one after the other."""
        count = re.match(r"(\d+)(?:×| commands)", what)
        count = int(count[1]) if count else len(command_of(what)) or 1
        taken, self.written[leader] = self.written[leader][:count], self.written[leader][count:]
        commands = [c for _, _, text in taken for c in command_of(text)]
        said = command_of(what)
        self.require(
            "commands",
            len(taken) == count and (said[:1], said[-1:]) == (commands[:1], commands[-1:]),
            row,
            taken,
        )
        for seq, entry, _ in taken:
            self.row_of[entry] = row
            self.acts[leader].append((seq, row))
            for peer in set(self.nodes) - {leader} if peers == "all" else names(peers):
                self.arrows[peer, index_of(entry)].append((row, leader, entry))
        self.check_outcome(row, [entry for _, entry, _ in taken], outcome)
        return count

    def read_outcome(self, row, count, first, last, outcome):
        term = first.split("@")[1]
        entries = [f"{i}@{term}" for i in range(index_of(first), index_of(last) + 1)]
        entries = [x for x in entries if self.request_of.get(x) or x == first]
        self.require("outcome below its write", {first, last} <= set(self.row_of), row)
        if len(entries) != count:  # a row names only its ends
            for entry in entries[1:-1]:
                self.outcomes[entry].append("unsure")
            entries = [first, last]
        self.check_outcome(row, entries, outcome)

    def check_outcome(self, row, entries, outcome):
        for entry in entries:
            self.outcomes[entry].append(outcome)
            request, commit = self.request_of.get(entry), self.committed.get(entry)
            if found := re.match(r"committed(?: by (n\d))?", outcome):
                self.require("committed", commit and found[1] in (None, commit["node"]), row)
            if outcome.startswith("not committed") and commit:
                self.require("not committed", commit["seq"] >= self.rows[row.number + 1].seq, row)
            if outcome.startswith("lost"):
                own = (
                    [x for x, r in self.request_of.items() if r == request] if request else [entry]
                )
                self.require("lost", not any(x in self.committed for x in own), row)
            if "discarded" in outcome:
                self.require("discarded", not commit, row)
            if request:
                self.check_answer(row, request, outcome, entry == entries[-1])

    def check_answer(self, row, request, outcome, is_last):
        answer = self.answers.get(request, {})
        for words, status in STATUSES.items():
            if re.search(words, outcome):
                self.require(
                    "answer",
                    answer.get("status", "").replace("retry", "failed") == status,
                    row,
                    answer,
                )
        if (found := re.search(r"returns (\d+)", outcome)) and (is_last or "each" in outcome):
            self.require("value", answer.get("answer") == found[1], row, answer)

    def read_requests(self):
        told = Counter()
        writes = {
            command_of(r["command"])[0]: i
            for i, r in self.requests.items()
            if command_of(r["command"])
        }
        for row in self.rows:
            if found := re.fullmatch(
                r"(n\d) writes (.*) to (all|no other node|n\d[^:]*): (.*)", row.text
            ):
                count = self.read_write(row, *found.groups())
            elif found := re.fullmatch(
                rf"(?:(\d+) writes|write|(?:the )?change|step 2) .* \({RANGE}\): (.*)", row.text
            ):
                count = int(found[1] or 1)
                self.read_outcome(row, count, found[2], found[3] or found[2], found[4])
            elif found := re.fullmatch(r"(?:(\d+) writes|write) (.*) at (n\d): (.*)", row.text):
                count = int(found[1] or 1)
                for command in command_of(found[2]):
                    self.check_answer(row, writes[command], found[4], count == 1)
            if found and command_of(row.text):
                told.update(
                    {s: count for words, s in STATUSES.items() if re.search(words, found[4])}
                )
        given = Counter(self.answers[i]["status"] for i in writes.values() if i in self.answers)
        for status in "ok", "timeout", "redirect":
            self.require("every answer is told once", told[status] == given[status], told, given)
        self.require("every write is told", not any(self.written.values()), self.written)
        taken = {index_of(entry) for entry in self.committed if entry}
        for entry in self.row_of:
            said = " ".join(self.outcomes[entry])
            if entry not in self.committed and index_of(entry) in taken:
                self.require("a loss is told", re.search("lost|discarded|unsure", said), entry)
            elif entry in self.committed:
                self.require(
                    "a commit is told", re.search(r"(?<!not )committed|\bok|unsure", said), entry
                )

    # ---- arrows ----

    def read_arrows(self):
        for row in self.rows:
            if found := re.fullmatch(rf"({NAMES}) catch(?:es)? up: {RANGE} from (n\d)", row.text):
                self.add_arrows(row, found[4], *found.group(1, 2, 3))
            elif found := re.fullmatch(rf"(n\d) repairs ({NAMES}): .* by {RANGE}", row.text):
                self.add_arrows(row, *found.groups())
            elif found := re.fullmatch(
                rf"({NAMES}) \w+ a snapshot from (n\d) up to (.*)", row.text
            ):
                for node in names(found[1]):
                    what = "InstallSnapshot", found[3], None
                    self.require("snapshot arrow", self.carried[found[2], node, what], row)
            elif found := re.match(rf"(n\d) leads term (\d+), elected by ({NAMES})", row.text):
                for node in names(found[3]) - {found[1]}:
                    grants = self.carried[
                        node, found[1], ("RequestVoteReply", int(found[2]), "yes")
                    ]
                    self.require("vote arrow", grants and grants[0][1] < row.seq, row)

    def add_arrows(self, row, sender, peers, first, last):
        ends = {index_of(x): x for x in (first, last or first)}
        for peer in names(peers):
            for index in range(min(ends), max(ends) + 1):
                self.arrows[peer, index].append((row, sender, ends.get(index)))

    def check_copies(self):
        for e, entry in self.copies:
            arrows = self.arrows[e["node"], index_of(entry)]
            fitting = [a for a in arrows if a[0].seq <= e["seq"] and a[2] in (None, entry)]
            if not fitting:
                self.require("every copy is told", entry not in self.row_of, e["seq"], entry)
                continue
            arrows.remove(fitting[0])
            row, sender, _ = fitting[0]
            self.acts[e["node"]].append((e["seq"], row))
            sent = [s for s, seq in self.carried[sender, e["node"], entry] if seq < e["seq"]]
            self.require("entry arrow", sent, row, entry, e["node"])
            if sent:
                self.check_precedence(row, sender, e["node"], entry, min(sent))
        self.require(
            "every arrow has a copy",
            not any(self.arrows.values()),
            [x for x in self.arrows.items() if x[1]],
        )

    def check_precedence(self, row, sender, receiver, entry, sent):
        """The rows below an arrow that began before its message was sent."""
        written, members = self.members.get(entry, (0, self.nodes))
        for below in self.rows[row.number + 1 :]:
            if below.seq > sent:
                break
            e = self.events[below.seq - 1]
            joins = (
                receiver not in members
                and self.row_of.get(entry) is row
                and command_of(row.text)
                and below.seq > written
                and re.match(
                    rf'(change|{sender} writes) "(add|reconfigure) [^"]*{receiver}[^"]*" '
                    rf"(at {sender}: no|to)",
                    below.text,
                )
            )
            heals = e["kind"] == "heal" and (sender, receiver) in self.cuts_after(e["seq"] - 1)[0]
            returns = re.match(rf"{sender} (leads|restarts|resumes)", below.text)
            self.require("precedence", not (joins or heals or returns), row, below, receiver)

    # ---- order ----

    def start_of(self, e, row):
        """hashicorp/raft votes for itself only after its disk has stored the campaign's term."""
        if e["kind"] != "vote":
            return e["seq"]
        terms = self.of_kind("term", node=e["node"], to=e["term"])
        return max([row.seq, *(x["seq"] for x in terms if x["seq"] < e["seq"])])

    def read_acts(self):
        ordered = {e["seq"] for e in self.of_kind("request") if e["command"].startswith("snapshot")}
        counts = Counter()
        for act, (values, pattern) in ACTS.items():
            rows = [(r, names(x[1])) for r in self.rows if (x := re.match(pattern % NAMES, r.text))]
            unused = {(row.number, node) for row, nodes in rows for node in nodes}
            for e in self.of_kind(**values):
                own = [row for row, nodes in rows if e["node"] in nodes]
                if act == "step down":  # it may stand in the election that follows it
                    own = [row for row in own if (row.number, e["node"]) in unused][:1]
                else:
                    own = [row for row in own if row.seq <= e["seq"]]
                self.require(act, own, e)
                if not own:
                    continue
                unused.discard((own[-1].number, e["node"]))
                counts[own[-1].number] += 1
                if act != "take" or e["cause"] in ordered:  # the others go on beside writes
                    self.acts[e["node"]].append((self.start_of(e, own[-1]), own[-1]))
            self.require("every row has its act", not unused or act == "stand", act, unused)
        for row in self.rows:
            if found := re.fullmatch(r"stale read .* at (n\d): returns \d+", row.text):
                answer = self.answers[self.events[row.seq - 1]["id"]]
                self.acts[found[1]].append((answer["seq"], row))
            if found := re.search(r"takes? (\d+) snapshots", row.text):
                self.require("count", int(found[1]) == counts[row.number], row)

    def check_order(self):
        for node, acts in self.acts.items():
            acts.sort(key=lambda act: act[0])
            for one, other in itertools.pairwise(acts):
                self.require("order", one[1].number <= other[1].number, node, one, other)


def audit(trace, rows):
    """Returns the broken rules, and how often each rule was applied."""
    a = Audit(trace, rows)
    a.read_requests()
    a.read_arrows()
    a.check_copies()
    a.read_acts()
    a.check_order()
    return a.wrong, a.checked

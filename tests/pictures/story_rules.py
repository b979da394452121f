"""The rules that make a story true, checked with nothing but its files and the trace's JSON.

A row that begins with a type and two ends tells of single messages:

- each is a delivery or a loss with that type and those ends, and has no second row;
- the term, the entries, the match and the fate that the row names hold for each;
- so do its other fields, the time at which it was sent, and its receiver's reaction;
- so does what the script did to it, and the reason for which it is ignored;
- one that has flown for long, or has outlasted a crash or a pause, says so;
- as many follow as the row counts;
- it stands above what it causes, and a reply stands below its request.

Without these words a story is a summary, and meets summary_rules.py and summary_formats.py."""

import json
import re
import subprocess
from collections import Counter, defaultdict
from pathlib import Path

from harness import built
from summary_claims import RANGE
from summary_formats import IS_LOGS, differences, missing_rows, wrong_arrows
from summary_rules import audit, printed_rows

LATE_US = 20_000
LIFECYCLE = ("crash", "restart", "pause", "resume")
LOSSES = {"cut": "cut", "node is down": "crashed"}
NAMED = r'(?:(?<=write )|(?<=writes )|(?<=read )|(?<=change ))"([^"]*)" as (\w+)'
IGNORED = r"\S+ (?:ignores|refuses) (?:it|them)\b(?:: (.*))?"
MORE = r" \(\d+ more follows?\)$"


def is_reason(words, e):
    """A script's reason is in quotes, and one of the engine's names the node."""
    if words == f"{e['to']} does not lead":
        words = "an answer to a leader, which this node is not"
    return "ignored" in e and words in (e["ignored"], f'"{e["ignored"]}"')


def is_effect(text):
    """Logs and evidence stand at an event, but do not tell it."""
    return not IS_LOGS.match(text) and not re.match("[①②!] |outage |prepared:", text)


class Messages:
    def __init__(self, trace):
        header, *self.events, _ = map(json.loads, Path(trace).read_text("utf-8").splitlines())
        self.nodes = header["nodes"]
        self.sends, self.ends = {}, defaultdict(list)
        self.handled = defaultdict(set)  # what the script did to each message, in a row's words
        for e in self.events:
            if e["kind"] == "send":
                self.sends[e["id"]] = e
                self.handled[e["id"]] |= {"forged"} if e.get("forged") else set()
            elif e["kind"] == "hold" and not e.get("released"):
                self.handled[e["id"]].add("delayed" if e.get("due") else "was held")
            elif e["kind"] == "duplicate":
                self.sends[e["copy"]] = self.sends[e["id"]]
                self.handled[e["copy"]] = self.handled[e["id"]] & {"forged"} | {"duplicate"}
            elif e["kind"] in ("deliver", "drop"):
                self.ends[e["type"], e["from"], e["to"]].append(e)
        name = "|".join(map(re.escape, sorted(self.nodes, key=len, reverse=True)))
        nodes = rf"(?:{name})(?:[ –](?:{name}))*"
        types = "|".join({kind for kind, _, _ in self.ends}) or "none"
        self.form = re.compile(rf"(?:meanwhile, )?({types}) ({nodes}) → ({nodes})(?![\w@])(.*)")
        self.sender = None  # of the latest row that as_summary() has seen
        self.told = {}  # the position of the row of each delivery or loss, by its number
        self.wrong, self.checked = [], Counter()

    def require(self, rule, holds, *about):
        self.checked[rule] += 1
        if not holds:
            self.wrong.append(f"{rule}: {about}")

    def names(self, words):
        found = []
        for part in words.split():
            first, _, last = part.partition("–")
            found += self.nodes[self.nodes.index(first) : self.nodes.index(last or first) + 1]
        return found

    def message_of(self, text):
        return self.form.fullmatch(text)

    def read(self, position, seq, text):
        for command, name in re.findall(NAMED, text):
            named = [e for e in self.events if e["kind"] == "request" and e.get("name") == name]
            start = command.split("…")[0]
            self.require("a request's name", any(start in e["command"] for e in named), text)
        e = self.events[seq - 1]
        kind = re.match(r'(?:\d+ )?(lease |stale )?reads? "', text)
        if e["kind"] == "request" and kind:
            has_lease = e["command"].endswith('" lease')
            self.require("the kind of a read", has_lease == (kind[1] == "lease "), text)
        found = self.message_of(text)
        if not found:
            return
        label, _, reaction = found[4].partition(" · ")
        followers = 0
        for sender in self.names(found[2]):
            for receiver in self.names(found[3]):
                ends = self.ends[found[1], sender, receiver]
                fitting = [e for e in ends if not self.objections(e, label, reaction)]
                own = [e for e in fitting if e["seq"] >= seq] or fitting[-1:]
                # The row of a cause has the number of its effect.
                is_cause = self.events[seq - 1]["kind"] not in ("deliver", "drop")
                earlier = [e for e in fitting if e["seq"] < seq and e["seq"] not in self.told]
                own = earlier[-1:] if is_cause and earlier else own
                self.require("a message fits the row", own, text, sender, receiver)
                if own:
                    self.require("one row", own[0]["seq"] not in self.told, text)
                    self.told[own[0]["seq"]] = position
                    self.check_lateness(own[0], label, text)
                    self.check_reaction(own[0], reaction, text)
                    first = min(e["seq"] for e in own + earlier * is_cause)
                    later = [x for x in ends if x["seq"] > first]
                    followers += sum(x["kind"] == own[0]["kind"] for x in later)
        if more := re.search(r"\((\d+) more follows?\)", text):
            self.require("so many follow", int(more[1]) <= followers, text, followers)

    def delivery_behind(self, e):
        """The delivery to which the node reacts with this event, also after a write; or None."""
        while e.get("cause") and e["kind"] not in ("timer", "request", "command"):
            cause = self.events[e["cause"] - 1]
            if cause["node"] != e["node"]:
                return None
            if cause["kind"] == "deliver":
                return cause
            e = cause
        return None

    def check_order(self, rows):
        """After read() has seen all rows."""
        effects = [(self.events[seq - 1], at) for at, (seq, x) in enumerate(rows) if is_effect(x)]
        effects = [(e, at) for e, at in effects if e["kind"] not in ("deliver", "drop", "send")]
        effects += [(self.sends[self.events[seq - 1]["id"]], at) for seq, at in self.told.items()]
        for e, at in effects:
            if (cause := self.delivery_behind(e)) and cause["seq"] in self.told:
                above = self.told[cause["seq"]]
                self.require("a cause stands above", above <= at, rows[above], rows[at])
        step_downs = {e["cause"]: at for e, at in effects if e.get("from") == "leader"}
        for e, at in effects:
            if e["kind"] == "response" and e["status"] != "ok" and e["cause"] in step_downs:
                self.require("a cause stands above", step_downs[e["cause"]] < at, rows[at])

    def check_replies(self, rows):
        """The row of a write or of a repair has the arrow of a request that brings entries."""
        bringing = {
            cause["seq"]
            for e in self.events
            if e["kind"] == "append" and (cause := self.delivery_behind(e))
            if any(x.split()[1] not in ("noop", "session") for x in e["entries"])
        }
        omitted = {e["section"] for e in self.events if e.get("role") == "prepare"}
        for seq, at in self.told.items():
            send = self.sends[self.events[seq - 1]["id"]]
            # An acknowledgment causes it.
            if send["type"] == "ReadIndexReply" and send["section"] not in omitted:
                asked = self.ends["ReadIndex", send["to"], send["from"]]
                is_drawn = any(self.told.get(e["seq"], at) < at for e in asked)
                self.require("a reply has its request", is_drawn, rows[at])
            request = self.delivery_behind(send)
            if not request or request["section"] in omitted:
                continue
            if send["type"] == request["type"] + "Reply" and send["to"] == request["from"]:
                # The replies to later requests may have waited for the same write.
                ends = self.ends[request["type"], request["from"], request["to"]]
                possible = [e["seq"] for e in ends if request["seq"] <= e["seq"] < send["seq"]]
                is_drawn = any(x in self.told or x in bringing for x in possible)
                self.require("a reply has its request", is_drawn, rows[at])

    def objections(self, e, label, reaction):
        """What the row says and is not true of this delivery or loss."""
        send, words = self.sends[e["id"]], label.split("(sent")[0]
        loss = re.match("lost: (.*)", re.sub(MORE, "", reaction))
        term = re.search(r" T(\d+)\b", words)
        entries = re.search(rf"\+{RANGE}", words)
        match = re.search(r" match (\d+)\b", words)
        carried = [x.split()[0] for x in send.get("entries", [])] or [None]
        ignored = re.match(IGNORED, re.sub(MORE, "", reaction))
        handling = re.findall("was held|delayed|duplicate|forged", words)
        fields = re.findall(r" (last|round) (\d[\d@]*)(?![\d@,–])", words)
        fields += [("next", n) for n in re.findall(r" has (\d+) bytes", words)]
        fields += [("offset", n) for n in re.findall(r" bytes (\d+)–", words)]
        sent = re.search(r"\(sent at ([\d.]+)(m?s)", label)
        claims = {
            "fields": all(str(send.get(name, 0)) == value for name, value in fields),
            "time": not sent
            or round(float(sent[1]) * (1000 if sent[2] == "s" else 1)) == send["at_us"] // 1000,
            "handling": set(handling) <= self.handled[e["id"]],
            "ignored": is_reason(ignored[1], e) if ignored else "ignored" not in e,
            "fate": bool(loss) == (e["kind"] == "drop"),
            "reason": not loss or LOSSES.get(loss[1], e.get("reason")) == e.get("reason"),
            "term": not term or int(term[1]) == send["term"],
            "entries": not entries
            or (entries[1], entries[2] or entries[1]) == (carried[0], carried[-1]),
            "match": not match or int(match[1]) == send.get("match"),
            "answer": not re.match(" (refused|denied)", words)
            or "yes" not in (send.get("ok"), send.get("granted")),
        }
        return [claim for claim, holds in claims.items() if not holds]

    def check_reaction(self, e, reaction, text):
        deeds = re.fullmatch(rf"{re.escape(e['to'])} ([^:]*)(:.*)?", reaction)
        if not deeds or not re.match("votes|forgets|commits|follows|refuses(?! it)", deeds[1]):
            return
        done = set()
        for x in self.events[e["seq"] :]:
            if x.get("node") != e["to"] or self.delivery_behind(x) is not e:
                continue
            done |= {
                "vote": {f"votes for {x['candidate']}", "campaigns"}
                if x.get("candidate")
                else {"forgets its vote"},
                "commit": {f"commits {x.get('to')}"},
                "role": {f"follows {e['from']}"} if x.get("to") == "follower" else set(),
                "send": {"refuses"} if "no" in map(x.get, ("ok", "granted", "done")) else set(),
            }.get(x["kind"], set())
        self.require("the receiver's reaction", set(deeds[1].split(" and ")) <= done, text)

    def check_lateness(self, e, label, text):
        send = self.sends[e["id"]]
        changes = [
            x
            for x in self.events[send["seq"] : e["seq"]]
            if x["kind"] in LIFECYCLE and x["node"] in (e["from"], e["to"])
        ]
        if e["kind"] == "deliver" and (changes or e["at_us"] - send["at_us"] > LATE_US):
            says_why = re.search(r"\(sent |was held|delayed|forged", label)
            self.require("a late message says so", says_why, text)
        if found := re.search(r"before (\S+) (crashed|restarted|was paused|resumed)", label):
            kind = next(x for x in LIFECYCLE if x in found[2])
            is_true = any((x["kind"], x["node"]) == (kind, found[1]) for x in changes)
            self.require("what it has outlasted", is_true, text)

    def as_summary(self, text):
        """The row in the words that a summary has for it."""
        if found := self.message_of(text):
            self.sender, text = found[2], re.sub(MORE, "", found[4].partition(" · ")[2])
        text = re.sub(r"\bcampaign(s?) in term", r"stand\1 in term", text)
        text = re.sub(r"\bstart(s?) a pre-vote", r"want\1 to stand", text)
        text = text.replace("stand: it fails", "stand: the pre-vote fails")
        text = text.replace("lease read", "read")
        text = re.sub(NAMED, r'"\1"', text).replace(": pending", ": not committed")
        text = re.sub(r'(n\d writes .*"(?: \(a retry\))?): ', r"\1 to no other node: ", text)
        text = re.sub(rf"^(\S+) appends ({RANGE})$", rf"\1 catches up: \2 from {self.sender}", text)
        return text.replace("a snapshot up", f"a snapshot from {self.sender} up") if found else text


def write_story(trace):
    """Writes NAME.svg, .mmd, .puml and .txt beside the trace, and returns the first."""
    name = str(trace).removesuffix(".trace.jsonl")
    subprocess.run([built("tests/story_files"), name], input=Path(trace).read_bytes(), check=True)
    return Path(name + ".svg")


def rows_of_story(svg):
    return printed_rows(svg.with_suffix(".txt").read_text("utf-8"))


def judge_story(trace, rows=None, has_own_commands=False):
    """Returns the broken rules, and how often each was applied.  With `has_own_commands`, each
    write has another command, as summary_rules.py requires."""
    svg, m = write_story(trace), Messages(trace)
    rows = rows or rows_of_story(svg)
    for position, (seq, text) in enumerate(rows):
        m.read(position, seq, text)
    m.check_order(rows)
    m.check_replies(rows)
    m.wrong += missing_rows(svg, rows_of_story(svg), m)
    m.wrong += wrong_arrows(svg, rows_of_story(svg), m)
    if has_own_commands:
        m.wrong += differences(svg, rows_of_story(svg), m)
        wrong, checked = audit(trace, [(seq, m.as_summary(text)) for seq, text in rows])
        return m.wrong + wrong, m.checked + checked
    return m.wrong, m.checked

"""The rules that make a story true, checked with nothing but its files and the trace's JSON.

A row that begins with a type and two ends tells of single messages:

- each is a delivery or a loss with that type and those ends, and has no second row;
- the term, the entries, the match and the fate that the row names hold for each;
- one that has flown for long, or has outlasted a crash or a pause, says so.

Without these words a story is a summary, and meets summary_rules.py and summary_formats.py."""

import json
import re
import subprocess
from collections import Counter, defaultdict
from pathlib import Path

from harness import built
from summary_claims import RANGE
from summary_formats import differences, missing_rows, wrong_arrows
from summary_rules import audit, printed_rows

LATE_US = 20_000
LIFECYCLE = ("crash", "restart", "pause", "resume")
LOSSES = {"cut": "cut", "node is down": "crashed"}
NAMED = r'(?:(?<=write )|(?<=writes )|(?<=read )|(?<=change ))"([^"]*)" as (\w+)'
MORE = r" \(\d+ more follows?\)$"


class Messages:
    def __init__(self, trace):
        header, *self.events, _ = map(json.loads, Path(trace).read_text("utf-8").splitlines())
        self.nodes = header["nodes"]
        self.sends, self.ends = {}, defaultdict(list)
        for e in self.events:
            if e["kind"] == "send":
                self.sends[e["id"]] = e
            elif e["kind"] == "duplicate":
                self.sends[e["copy"]] = self.sends[e["id"]]
            elif e["kind"] in ("deliver", "drop"):
                self.ends[e["type"], e["from"], e["to"]].append(e)
        name = "|".join(map(re.escape, sorted(self.nodes, key=len, reverse=True)))
        nodes = rf"(?:{name})(?:[ –](?:{name}))*"
        types = "|".join({kind for kind, _, _ in self.ends}) or "none"
        self.form = re.compile(rf"(?:meanwhile, )?({types}) ({nodes}) → ({nodes})(?![\w@])(.*)")
        self.sender = None  # of the latest row that as_summary() has seen
        self.told, self.wrong, self.checked = set(), [], Counter()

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

    def read(self, seq, text):
        for command, name in re.findall(NAMED, text):
            named = [e for e in self.events if e["kind"] == "request" and e.get("name") == name]
            start = command.split("…")[0]
            self.require("a request's name", any(start in e["command"] for e in named), text)
        found = self.message_of(text)
        if not found:
            return
        label, _, reaction = found[4].partition(" · ")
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
                    self.told.add(own[0]["seq"])
                    self.check_lateness(own[0], label, text)

    def objections(self, e, label, reaction):
        """What the row says and is not true of this delivery or loss."""
        send, words = self.sends[e["id"]], label.split("(sent")[0]
        loss = re.match("lost: (.*)", re.sub(MORE, "", reaction))
        term = re.search(r" T(\d+)\b", words)
        entries = re.search(rf"\+{RANGE}", words)
        match = re.search(r" match (\d+)\b", words)
        carried = [x.split()[0] for x in send.get("entries", [])] or [None]
        claims = {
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
    for seq, text in rows:
        m.read(seq, text)
    m.wrong += missing_rows(svg, rows_of_story(svg), m)
    m.wrong += wrong_arrows(svg, rows_of_story(svg), m)
    if has_own_commands:
        m.wrong += differences(svg, rows_of_story(svg), m)
        wrong, checked = audit(trace, [(seq, m.as_summary(text)) for seq, text in rows])
        return m.wrong + wrong, m.checked + checked
    return m.wrong, m.checked

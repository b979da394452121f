"""Reads a sequence diagram from top to bottom, and checks what its reader would conclude.

The reader remembers who is paused, down or leading, which links are cut or held, and each node's
term.  A fault or its end names one event beyond doubt, so it is an *anchor*: what stands between
two anchors must have happened between their events.  It knows up to nine nodes.  Of an SVG
picture, only the gray rows are read in this way."""

import re
from collections import Counter, defaultdict
from itertools import pairwise

import diagram_rows
from step_checks import effect_faults, start_faults

SLACK_US = 20_000  # a round trip; a smaller error of time misleads nobody
LONG_US = 100_000  # and this much more for each row, may pass without a gap or a band:
ROW_US = 5_000
EARLIER = re.compile(r"sent earlier|sent at|was held|delayed|forged")
ROLE = re.compile(
    r"(?:^|, |[①②] )(leader|candidate|pre-candidate|follower|learner|removed|down) T(\d+)"
)
ROUNDS = re.compile(r"(\w+): (\d+) (heartbeat|more × AppendEntries(?! \+))")
TURNS = re.compile(r"times more|more (election|attempt|pre-vote|failed pre-votes?(?! of|s of))")
BAND = re.compile(r"heartbeat|more\b|writes?\b|message|×\d")
LIFECYCLE = {"paused": "pause", "goes on": "resume", "crash": "crash", "restart": "restart"}
REQUESTS = {"RequestVote": "granted|denied", "PreVote": "pre-vote", "AppendEntries": "ok|refused"}


def names_in(words):
    """The nodes of "n1 n3–n7"."""
    ranges = re.findall(r"\bn(\d+)–n(\d+)", words)
    return {
        *re.findall(r"\w+", words),
        *(f"n{i}" for a, b in ranges for i in range(int(a), int(b))),
    }


def links_of(words, nodes):
    """The directed links that "a b | c", "a -> b c" or "a ↔ b, a → c" names."""
    links = set()
    for clause in words.split(";")[0].split(", "):
        parts = [
            [x for x in nodes if x in names_in(part) or "all" in part.split()]
            for part in re.split(r"\||<->|↔|->|→", clause)
        ]
        both = bool(re.search(r"\||<->|↔", clause))
        for i, one in enumerate(parts):
            others = parts[i + 1 :] + parts[:i] * both
            links |= {(a, b) for a in one for other in others for b in other}
    return links


def cuts_after_each_change(events, nodes):
    """The directed links that are cut, by the seq of each partition and heal."""
    cuts, found = frozenset(), {}
    for e in (x for x in events if x["kind"] in ("partition", "heal")):
        links = links_of(e.get("links") or e.get("groups", ""), nodes)
        cuts = cuts | links if e["kind"] == "partition" else cuts - (links or cuts)
        found[e["seq"]] = cuts
    return found


def is_injected(words):
    """Whether the label quotes a reason of `inject`, and not one of `ignore` or `refuse`."""
    return bool(re.search(r'(?<!ignored:)(?<!refused:) "it [^"]+"', words))


def call_of(words):
    """The type of request that an arrow's label is about, and whether it is the reply."""
    for kind, replies in REQUESTS.items():
        if re.match(rf"({replies})\b", words):
            return kind, True
        if words.startswith(kind) or (kind, words[:9]) == ("AppendEntries", "heartbeat"):
            return kind, False
    return None, False


def end_of_run(events, footer):
    """A last `advance` may end long after the last event."""
    command = [e for e in events if e["kind"] == "command"][-1]
    wait = re.fullmatch(r"advance ([\d.]+)(m?s)", command["text"])
    us = round(float(wait[1]) * (1e3 if wait[2] == "ms" else 1e6)) if wait else 0
    is_cut_short = any(e["kind"] == "violation" for e in events[command["seq"] :])
    waited = command["at_us"] + us if footer["result"] == "passed" and not is_cut_short else 0
    return max(waited, footer["at_us"], footer.get("end_us", 0))


class Facts:
    """What the trace says about one section."""

    def __init__(self, s):
        """`s` is a Section of figure_checks.py, whose SVG tells which events the bands count."""
        nodes, events, section = s.run.nodes, s.run.events, s.number
        self.nodes, self.all = nodes, events
        counted = set(s.bands) - set(s.labels)
        self.drawn = {seq for seq, x in enumerate(s.run.moment, 1) if x not in counted}
        self.events = [e for e in events if e["section"] == section]
        later = [e for e in events if e["section"] > section]
        self.end_us = later[0]["at_us"] if later else end_of_run(events, s.run.footer)
        self.sends = {e["id"]: e for e in events if e["kind"] == "send"}
        self.sends |= {e["copy"]: self.sends[e["id"]] for e in events if e["kind"] == "duplicate"}
        self.flights_ms = defaultdict(set)
        for e in (x for x in self.events if x["kind"] in ("deliver", "drop")):
            us = e["at_us"] - self.sends[e["id"]]["at_us"]
            self.flights_ms[e["from"], e["to"]].add(us // 1000)
        self.term, self.leaders, self.stopped = Counter(), set(), {}
        for e in events[: self.events[0]["seq"] - 1]:
            self.take(e)
        self.marks = defaultdict(list)
        self.cuts_after = cuts_after_each_change(events, nodes)
        term = self.term.copy()
        for e in self.events:
            term[e["node"]] = e.get("state", {}).get("term", term[e["node"]])
            self.marks[self.key_of(e, term[e["node"]])].append(e)
        self.rounds = self.find_rounds()
        self.repeats_appends = any(  # as etcd raft does when a heartbeat is answered
            e.get("type") == "AppendEntriesReply" and e.get("ok") == "yes" and not e["match"]
            for e in self.sends.values()
        )
        self.has_tcp = any(e["kind"] == "connection" for e in events)
        self.flows = any(e.get("verb") in ("advance", "await", "never") for e in events)
        self.has_hidden_requests = any(e.get("verb") == "load" or "hidden" in e for e in events)
        reached = [{timer["node"], *answers} for timer, answers in self.rounds]
        self.steady_members = [x for x in nodes if all(x in y for y in reached)]
        self.hides_time = self.events[0].get("hides_time") == "yes"

    def take(self, e):
        node, state = e["node"], e.get("state", {})
        self.term[node] = state.get("term", self.term[node])
        if "role" in state or e["kind"] == "crash":
            self.leaders = self.leaders - {node} | (
                {node} if state.get("role") == "leader" else set()
            )
        if e["kind"] in ("pause", "crash"):
            self.stopped[node] = e["kind"]
        elif e["kind"] in ("resume", "restart"):
            self.stopped.pop(node, None)

    def key_of(self, e, term):
        if e["kind"] in LIFECYCLE.values():
            return e["kind"], e["node"]
        if e["kind"] == "role" and e["to"] == "leader":
            return "leader", e["node"], term
        if e["kind"] == "command" and e.get("verb") in ("hold", "release", "link"):
            is_idle = " disk " in e["text"] and self.all[e["seq"]]["kind"] != "disk"  # not drawn
            return None if is_idle else (e["text"],)
        if e["kind"] == "partition" and "|" in e.get("links", ""):  # the sides that are in force
            return "cut", self.cuts_after[e["seq"]]
        if e["kind"] == "partition":
            return "cut", frozenset(links_of(e.get("links") or e.get("groups", ""), self.nodes))
        return ("heal",) if e["kind"] == "heal" and e.get("links") == "all" else None

    def find_rounds(self):
        """Each timer that sends appends, and by receiver the arrival of its answer, or None."""
        rounds, waiting, asked = {}, defaultdict(list), {}
        arrivals = {e["id"]: e for e in self.all if e["kind"] == "deliver"}
        for e in self.all:
            step = e["kind"], e.get("type")
            if step == ("send", "AppendEntries") and e["cause"]:
                timer = self.all[e["cause"] - 1]
                if timer["kind"] == "timer":
                    rounds.setdefault(timer["seq"], (timer, {}))[1][e["to"]] = None
                    asked[e["id"]] = timer["seq"]
            elif e["kind"] == "crash":
                for node in self.nodes:
                    waiting[node, e["node"]] = []
            elif step == ("deliver", "AppendEntries") and "ignored" not in e:
                waiting[e["from"], e["to"]].append(e)
            elif step == ("send", "AppendEntriesReply") and (queue := waiting[e["to"], e["from"]]):
                own = next((x for x in queue if x["seq"] == e["cause"]), queue[0])
                queue.remove(own)
                if own["id"] in asked:
                    rounds[asked[own["id"]]][1][e["from"]] = arrivals.get(e["id"])
        return list(rounds.values())

    def is_paused(self, node, seq):
        steps = [e for e in self.all[:seq] if e["node"] == node and e["kind"] in LIFECYCLE.values()]
        return bool(steps) and steps[-1]["kind"] == "pause"

    def end_of(self, e):
        """A delivery or a loss, in the terms of claims_of().  A refused snapshot has the label of
        a refused append."""
        call = e["type"].removesuffix("Reply"), e["type"].endswith("Reply")
        if call == ("InstallSnapshot", True) and self.answers_older_term(self.sends[e["id"]]):
            call = "AppendEntries", True
        return "arrives" if e["kind"] == "deliver" else "lost", e["from"], e["to"], call

    def answers_older_term(self, reply):
        cause = reply
        while cause["kind"] in ("send", "disk") and cause["cause"]:
            cause = self.all[cause["cause"] - 1]
        return cause["kind"] == "deliver" and self.sends[cause["id"]]["term"] < reply["term"]

    def deeds(self, first, end, only_drawn=False):
        """What arrives, is lost or is done from one seq to another, in the terms of claims_of()."""
        found = Counter()
        for e in self.all[first - 1 : end - 1]:
            if e["kind"] == "client" and e["outcome"] == "served" and e["cause"] < first:
                found["response", e["to"], None] += 1  # which was on its way
            if only_drawn and e["seq"] not in self.drawn and e["kind"] != "response":
                continue
            if e["kind"] in ("deliver", "drop"):
                _, sender, receiver, call = claim = self.end_of(e)
                found[claim] += 1
                found["term", sender, receiver, call, self.sends[e["id"]]["term"]] += 1
            elif e["kind"] == "commit":
                found["commits", e["node"], e["to"]] += 1
            elif e["kind"] == "append":
                found["appends", e["node"], e["index"] + len(e["entries"]) - 1] += 1
            elif e["kind"] == "role":
                found["becomes", e["node"], e["to"].replace("_", "-")] += 1
            elif e["kind"] == "vote":
                found["votes", e["node"], e["candidate"]] += 1
            elif e["kind"] in ("request", "response", "disk"):
                found[e["kind"], e["node"], e.get("op") if e["kind"] == "disk" else None] += 1
            if "term" in e.get("state", {}):
                found["enters", e["node"], e["state"]["term"]] += 1
            elif e["kind"] == "role" and e["to"] == "candidate":  # a bug may keep the old term
                own = [x for x in self.all[: e["seq"]] if x["node"] == e["node"]]
                changes = [x for x in own if "term" in x.get("state", {})]
                if changes and changes[-1]["cause"] != e["cause"]:
                    found["enters", e["node"], changes[-1]["state"]["term"]] += 1
        return found


def claims_of(row, nodes):
    call = call_of(row.words)
    if row.sender in nodes and call[0]:
        times = re.match(r"[^,:]* ×(\d+)", row.words)
        term = re.match(r"[^,:]* T(\d+)(?![–\d])", row.words)
        for b, fate in (x for x in row.heads if x[0] in nodes and x[1] != "waits"):
            yield from [(fate, row.sender, b, call)] * (int(times[1]) if times else 1)
            yield from [("term", row.sender, b, call, int(term[1]))] if term else []
    is_answer = row.words.startswith("ok: ") and not EARLIER.search(row.words)
    if row.sender in nodes and is_answer and row.heads[0][1] == "arrives":
        yield "response", row.sender, None
    for node in row.nodes if not re.match("✓|not true|by now", row.words) else ():
        for verb in "appends", "commits":
            for index in re.findall(verb + r" (?:\d+(?:@\w+)?[…–])?(\d+)", row.words):
                yield verb, node, int(index)
        yield from [("request", node, None)] * row.words.count("client asks")
        yield from (("disk", node, x) for x in re.findall(r"^disk (held|slow)", row.words))
        yield from [("becomes", node, "pre-candidate")] * row.words.startswith("pre-candidate")
        yield from (("votes", node, x) for x in re.findall(r"votes (n\d+)", row.words))
        for term in re.findall(r"(?:→|(?<!-)candidate )T(\d+)", row.words):
            yield "enters", node, int(term)


def acknowledged(words, nodes):
    """A band of rounds says that the nodes that it does not name have answered each."""
    found = ROUNDS.match(words)
    for peer in (x for x in nodes if found and x not in re.split(";|, plus", words)[0]):
        yield from [("arrives", found[1], peer, ("AppendEntries", False))] * int(found[2])
        yield from [("arrives", peer, found[1], ("AppendEntries", True))] * int(found[2])


def is_silent_about(band, sender, receiver):
    """Whether a band counts no messages between the two, beyond those of acknowledged()."""
    found = re.match(r"\w+: \d+ heartbeats", band)
    return found and not {sender, receiver} & set(re.findall(r"n\d", band[found.end() :]))


def round_faults(facts, words, first, end, claimed):
    """Of a band of rounds that stands between two seqs.  `claimed` sums up the bands there."""
    node, count = ROUNDS.search(words)[1], int(ROUNDS.search(words)[2])
    rounds = [x for x in facts.rounds if x[0]["node"] == node and first <= x[0]["seq"] < end]
    claimed[node] += count
    if count < 2:
        yield "a band for one round"
    if claimed[node] > len(rounds):
        yield f"band counts other times: {node} has sent {len(rounds)}"
        return
    for peer in (x for x in facts.nodes if x != node):
        clauses = re.findall(
            rf", (?:(\d+) of them )?([^,]*\b{peer}\b[^,]*)", re.split(";|, plus", words)[0]
        )
        clauses = [(int(n or count), x) for n, x in clauses if "refused by" not in x]
        asked = [got[peer] for _, got in rounds if peer in got]
        heard = sum(bool(x and x["seq"] < end) for x in asked)
        pauses = {facts.is_paused(peer, timer["seq"]) for timer, _ in rounds}
        if "heartbeat" in words and asked:
            claimed[node, peer, "heard"] += count - sum(n for n, _ in clauses)
        claimed[node, peer, "silent"] += sum(n for n, x in clauses if "no answer" in x)
        if claimed[node, peer, "heard"] > heard + len(rounds) - len(asked):
            yield f"band borrows answers: {peer} has answered {heard} of {len(asked)}"
        at_once = sum(  # a later answer may come after the band, but in the same period
            got[peer]["seq"] < end and got[peer]["at_us"] < timer["at_us"] + SLACK_US
            for timer, got in rounds
            if got.get(peer)
        )
        if claimed[node, peer, "silent"] > len(asked) - at_once:
            yield f"band denies answers: {peer} has answered {at_once} of {len(asked)}"
        if any("paused" in x for _, x in clauses) not in pauses and len(asked) == len(rounds):
            yield f"band is wrong about the pause of {peer}"


def beginning_of(fault):
    """A node that shuts down first sends what has waited for its disk."""
    return fault["cause"] if fault.get("how") == "shutdown" else fault["seq"]


class Reader:
    def __init__(self, facts, rows):
        self.facts, self.rows, self.found = facts, rows, []
        self.stopped, self.leaders = dict(facts.stopped), set(facts.leaders)
        self.term, self.cuts, self.holds = facts.term.copy(), set(), set()
        self.parked = set()  # cut links whose messages may wait at a paused receiver
        self.seen, self.counts_anchors = Counter(), True
        self.asked = Counter()
        self.refusals = set()  # the nodes and terms of the noes of `refuse`
        # Those that may answer, or get an answer to, a request that has no arrow.
        earlier = facts.all[: facts.events[0]["seq"] - 1]
        self.may_owe = set(facts.nodes if any(e["kind"] == "section" for e in earlier) else ())
        self.hides_campaigns = bool(self.may_owe) or any("hidden" in e for e in facts.all)
        self.anchors = [(-1, facts.events[0])]
        for self.at, row in enumerate(rows):
            self.check_signs(row)
            if row.kind != "gap":
                getattr(self, f"read_{row.kind}")(row)
        end = {"seq": facts.events[-1]["seq"] + 1, "at_us": facts.end_us}
        self.anchors.append((len(rows), facts.events[-1] | end))
        self.check_times()
        self.check_periods()
        self.check_quorums()
        self.check_appends()
        self.check_replies()

    def say(self, row, why):
        self.found.append(f"{why}, in {row.words!r}")

    def anchor(self, *key):
        """After a band of turns, which hides faults, only a new leader is beyond doubt."""
        marks = self.facts.marks[key]
        self.seen[key] += 1
        if self.rows[self.at].in_loop:  # it is one example of many
            return
        if self.seen[key] <= len(marks) and (self.counts_anchors or key[0] == "leader"):
            self.anchors.append((self.at, marks[self.seen[key] - 1]))

    def check_signs(self, row):
        for node in set(row.signs) & set(self.facts.nodes):
            state = self.stopped.get(node) or ("leader" if node in self.leaders else "plain")
            if state not in row.signs[node]:
                self.say(row, f"lifeline: the rows above make {node} {state}")

    def read_wide(self, row):
        words, nodes = row.words, self.facts.nodes
        links = links_of(words, nodes)
        if words.startswith(("cut ", "still cut")):
            if "|" in words and self.cuts - links and self.counts_anchors:
                self.say(row, "sides that are not in force")
            self.cuts |= links
            self.parked |= {(a, b) for a, b in links if self.stopped.get(b) == "pause"}
            self.anchor("cut", frozenset(links) if words[0] == "c" else None)
        elif words.startswith("healed"):
            self.cuts -= links or self.cuts
            self.anchor(
                "heal" if words == "healed all" else None, *[None] * (words != "healed all")
            )
        for setting in words.split(" · ") if re.match("hold|release|link", words) else ():
            if re.fullmatch(r"hold [\w ]+-> n\d+( n\d+)*", setting):
                self.holds |= links_of(setting, nodes)
            elif setting.startswith("release"):
                self.holds.clear()
            self.anchor(setting)
        if TURNS.search(words):
            self.counts_anchors = False
            self.cuts, self.holds = set(), set()
        self.hides_campaigns |= bool(
            re.search("Vote|vote|campaign|election|times more|late m|earlier", words)
        )
        if rounds := ROUNDS.search(words):
            self.may_owe |= set(re.findall(r"n\d", words[rounds.end() :]))
            if self.facts.repeats_appends and "all acknowledged" not in words:
                self.may_owe = set(nodes)
        elif BAND.search(words):
            self.may_owe = set(nodes)
        for term in re.findall(r"up to T(\d+)", words):  # the band admits to hiding terms
            self.term |= Counter(dict.fromkeys(nodes, int(term)))

    def read_note(self, row):
        if re.match(r"✓|not true|(\d+ requests )?unanswered", row.words):
            return
        for names in re.findall(r"→ ([n\d ]+), waits: node is paused", row.words):
            if any(self.stopped.get(x) != "pause" for x in names.split()):
                self.say(row, f"wait without its fault: {names} is not paused")
        pieces = [x.split(":")[0] for x in re.sub("[①②] ", "", row.words).split(", ")]
        pieces = ["crash" if x == "shutdown" else x for x in pieces]
        for node in (x for x in row.nodes if x in self.facts.nodes):
            if pieces[0] == "by now":
                self.stopped.pop(node, None)
                self.stopped |= {node: "crash"} if "down" in row.words else {}
                self.stopped |= {node: "pause"} if "paused" in pieces else {}
            else:
                self.read_deed(row, node, [LIFECYCLE[x] for x in pieces if x in LIFECYCLE])
            for role, _ in ROLE.findall(row.words):
                self.leaders = self.leaders - {node} | ({node} if role == "leader" else set())
            self.leaders -= {node} if self.stopped.get(node) == "crash" else set()
            self.term[node] = max([self.term[node], *map(int, re.findall(r"\bT(\d+)", row.words))])

    def read_deed(self, row, node, steps):
        acts = re.search(r"appends|commits|votes|T\d", row.words)
        if node in self.stopped and acts and not steps:
            self.say(row, f"stopped node acts: {node}, after its {self.stopped[node]}")
        if re.search(r"follower T\d+.*commits [\d–]+, quorum", row.words):
            self.say(row, f"out of order: {node} counts a quorum after it steps down")
        for role, term in ROLE.findall(row.words):
            self.anchor(role, node, int(term))
        for step in steps:
            self.anchor(step, node)
            self.stopped.pop(node, None)
            self.stopped |= {node: step} if step in ("pause", "crash") else {}

    def read_arrow(self, row):
        a, words = row.sender, row.words
        heads = [x for x in row.heads if x[0] in self.facts.nodes and a in self.facts.nodes]
        is_sent = heads or words.startswith(("ok", "redirect"))  # to a node, or to a client
        if is_sent and a in self.stopped and not EARLIER.search(words):
            self.say(row, f"stopped node sends: {a}, after its {self.stopped[a]}")
        term = re.match(r"(?!Pre|pre)[^,]* T(\d+)", words)
        is_scripted = (
            "forged" in words or is_injected(words) or (a, term and term[1]) in self.refusals
        )
        if heads and term and words.count('refused: "'):  # its no has this term
            self.refusals |= {(head[0], term[1]) for head in heads}
        if heads and term and int(term[1]) > self.term[a] and not is_scripted:
            self.say(row, f"term not reached: {a} was last shown in T{self.term[a]}")
        for b, fate in heads:
            self.read_call(row, b, fate)
            self.check_flight(row, b)
            if fate == "arrives" and b in self.stopped:
                self.say(row, f"stopped node receives: {b}, after its {self.stopped[b]}")
            has_crossed = (a, b) in self.parked and EARLIER.search(words) and self.facts.has_tcp
            is_closed = (a, b) in self.cuts | self.holds and not has_crossed
            if fate == "arrives" and is_closed and "forged" not in words:
                self.say(row, f"it crosses a cut or a hold: {a} → {b}")
        for b, fate in (x for x in row.heads if x[0] in self.facts.nodes):  # from a client too
            if "node is paused" in words and self.stopped.get(b) != "pause":
                self.say(row, f"wait without its fault: {b} is not paused")
            if fate == "lost" and "node is down" in words and self.stopped.get(b) != "crash":
                self.say(row, f"loss without its fault: {b} is not down")

    def check_flight(self, row, receiver):
        took = re.search(r"took (\d+) ms", row.words)
        if took and int(took[1]) not in self.facts.flights_ms[row.sender, receiver]:
            self.say(row, f"no message to {receiver} took that long")

    def read_call(self, row, receiver, fate):
        """Each reply needs a request above it, unless a band may have that."""
        kind, is_reply = call_of(row.words)
        times = re.match(r"[^,:]* ×(\d+)", row.words)
        count = int(times[1]) if times else 1
        if not is_reply:
            self.asked[row.sender, receiver, kind] += count * (fate == "arrives")
            return
        call = receiver, row.sender, kind
        is_excused = row.sender in self.may_owe or self.facts.has_hidden_requests
        is_excused &= kind == "AppendEntries" or self.hides_campaigns
        is_excused |= is_injected(row.words)
        if not self.asked[call] and not is_excused and not re.search("duplicate|forged", row.words):
            self.say(row, "reply above its request")
        self.asked[call] = max(self.asked[call] - count * (fate != "waits"), 0)

    def check_times(self):
        for (top, begin), (bottom, end) in pairwise(
            self.anchors[: None if not self.facts.hides_time else 0]
        ):
            rows, us = self.rows[top + 1 : bottom], end["at_us"] - begin["at_us"]
            row = self.rows[min(bottom, len(self.rows) - 1)]
            shown = sum(int(x.words.split()[1]) * 1000 for x in rows if x.kind == "gap")
            has_band = any(x.kind == "wide" and BAND.search(x.words) for x in rows)
            is_open = top < 0 and not shown and not self.facts.flows
            if us < (-SLACK_US if "role" in (begin["kind"], end["kind"]) else 0):
                self.say(row, f"out of order: {-us // 1000} ms before the row above")
            elif shown > us + SLACK_US and not (bottom == len(self.rows) and has_band):
                self.say(row, f"gaps too long: {shown // 1000} ms in {us // 1000} ms")
            elif us - shown > LONG_US + ROW_US * len(rows) and not has_band and not is_open:
                self.say(row, f"time vanishes: gaps of {shown // 1000} ms for {us // 1000} ms")

    def check_periods(self):
        """Independent steps may change places with a new leader, but not with a fault."""
        faults = [(i, e) for i, e in self.anchors if e["kind"] != "role" or i == len(self.rows)]
        for k in range(2, len(faults) - 1):  # `resume n1 n2` is one step, also in two notes
            (i, e), (place, before) = faults[k], faults[k - 1]
            is_same = e["kind"] == before["kind"] == "resume" and e["cause"] == before["cause"]
            if is_same and all(x.kind == "note" for x in self.rows[place:i]):
                faults[k] = place, e
        for (top, _), (bottom, _) in pairwise(faults):
            first = min(beginning_of(e) for i, e in faults if i == top)
            end = max(e["seq"] for i, e in faults if i == bottom)
            while end <= len(self.facts.all) and self.facts.all[end - 1]["kind"] == "partition":
                end += 1
            deeds, claimed = self.facts.deeds(first, end), Counter()
            drawn = self.facts.deeds(first, end, only_drawn=True)
            examples = deeds.copy()  # a loop shows again what its band counts
            for row in self.rows[top + 1 : bottom]:
                for claim in claims_of(row, self.facts.nodes):
                    left = examples if row.in_loop else deeds
                    left[claim] -= 1
                    drawn[claim] -= not row.in_loop
                    if min(left[claim], drawn[claim]) < 0:
                        self.say(row, f"not in this period: {claim}")
                if row.kind == "wide" and ROUNDS.search(row.words):
                    for claim in acknowledged(row.words, self.facts.steady_members):
                        deeds[claim] -= 1
                        if deeds[claim] < 0:
                            self.say(row, f"more than this period has: {claim}")
                    for why in round_faults(self.facts, row.words, first, end, claimed):
                        self.say(row, why)
            self.check_missing(self.rows[top + 1 : bottom], deeds)

    def check_missing(self, rows, deeds):
        """Where nothing is hidden or counted, each message that arrives has an arrow."""
        counts = [x for x in rows if x.kind == "wide" and BAND.search(x.words)]
        if self.facts.has_hidden_requests or not self.counts_anchors or not rows:
            return
        if counts and (self.facts.steady_members != self.facts.nodes or self.facts.repeats_appends):
            return
        for claim in (x for x in +deeds if x[0] == "arrives" and x[3][0] in REQUESTS):
            if all(is_silent_about(x.words, *claim[1:3]) for x in counts):
                self.say(rows[-1], f"missing from this period: {claim}")

    def check_replies(self):
        """Where a link has an arrow for each message that no band counts, each is known."""
        arrows, ends, places = defaultdict(list), defaultdict(list), {}
        for i, row in enumerate(self.rows):
            for claim in claims_of(row, self.facts.nodes) if not row.in_loop else ():
                arrows[claim].append(i)
        for e in self.facts.events:
            if e["kind"] in ("deliver", "drop") and e["seq"] in self.facts.drawn:
                ends[self.facts.end_of(e)].append(e["seq"])
        for claim, seqs in ends.items():
            if len(seqs) == len(arrows[claim]):
                places |= zip(seqs, arrows[claim], strict=True)
        for seq, place in places.items():
            cause = self.facts.sends[self.facts.all[seq - 1]["id"]]
            while cause["kind"] in ("send", "disk") and cause["cause"]:
                cause = self.facts.all[cause["cause"] - 1]
            if cause["kind"] == "deliver" and places.get(cause["seq"], place) > place:
                self.say(self.rows[place], "message above the one that has caused it")

    def check_appends(self):
        """A node cannot acknowledge an entry above the note in which it first appends it."""
        events = self.facts.all
        truncated = {e["node"] for e in events if e["kind"] in ("truncate", "crash", "snapshot")}
        highest = Counter()
        for row in (x for x in self.rows if not x.in_loop):
            if found := re.match(r"ok[^,]* match (\d+)", row.words):
                highest[row.sender] = max(highest[row.sender], int(found[1]))
            found = re.search(r"appends (\d+)@", row.words)
            for node in set(row.nodes) - truncated if found else ():
                if int(found[1]) <= highest[node]:
                    self.say(row, f"effect above its cause: {node} has acknowledged it")

    def check_quorums(self):
        """A win or a commit is wrong if an answer that it names is drawn only below it."""
        answers = defaultdict(list)
        for i, row in enumerate(self.rows):
            found = re.match(
                r"(granted)[^,]* T(\d+)|ok[^,]* (match) (?:\d+(?:–|, ))*(\d+)", row.words
            )
            for b, _ in row.heads if found else ():
                answers[found[1] or found[3], row.sender, b].append((i, int(found[2] or found[4])))
        for i, row in enumerate(self.rows):
            wins = re.findall(r"leader T(\d+), elected by ([n\d ]+)", row.words)
            commits = re.findall(r"commits (?:\d+–)?(\d+), quorum ([n\d ]+)", row.words)
            for kind, (number, voters) in [
                *(("granted", x) for x in wins),
                *(("match", x) for x in commits),
            ]:
                for voter in voters.split() if row.nodes else ():
                    places = [
                        (k, n) for k, n in answers[kind, voter, row.nodes[0]] if n >= int(number)
                    ]
                    is_only = voter not in self.may_owe or kind == "granted"
                    if (
                        places
                        and places[0][0] > i
                        and places[0][1] == int(number)
                        and is_only
                        and not self.facts.has_hidden_requests
                    ):
                        self.say(row, f"effect above its cause: the answer of {voter}")


def svg_faults(facts, s):
    """`s` is a Section of figure_checks.py.  A band ends at the next step of a node.  A row that
    begins with a send is none: it only starts an arrow whose step another band counts."""
    yield from effect_faults(s)
    yield from start_faults(s)
    for seq, words in s.bands.items():
        if ROUNDS.search(words):
            steps = [x for x in s.labels if x > seq and facts.all[x - 1]["kind"] != "send"]
            end = min(steps, default=facts.events[-1]["seq"] + 1)
            for why in round_faults(facts, " ".join(words.split()), seq, end, Counter()):
                yield f"{why}, in {words!r}"


def readings_of(s, diagram):
    """The rows of a Section in each format.  `diagram` is its text."""
    yield "text", diagram_rows.of_text(diagram, s.run.nodes)
    yield "PlantUML", diagram_rows.of_plantuml(s.files("plantuml", "puml")[0].read_text("utf-8"))
    mermaid = s.files("mermaid", "mmd")[0].read_text("utf-8")
    if "left out" not in mermaid:
        yield "Mermaid", diagram_rows.of_mermaid(mermaid)


def order_rules(s, diagram):
    facts = Facts(s)
    for name, rows in readings_of(s, diagram):
        yield f"order in {name}", Reader(facts, rows).found[:3], []
    yield "order in SVG", list(svg_faults(facts, s)), []

"""A small Raft with designs beyond the thesis, a bug for each, and ticks. It uses no binding.

Each argument is a design of DESIGNS, `undeclared`, or a variant that this file looks for.
"""

import json
import random
import sys
from typing import Any

Fields = dict[str, Any]
VARIANTS = set(sys.argv[1:])
DESIGNS = ("leaders_ordered_by_node", "stores_leader_as_vote", "leader_resumes")
ORDERED, STORES, RESUMES = (design in VARIANTS for design in DESIGNS)
TICK_US = 10_000
GREETING = {
    "protocol": 1,
    "name": "designs",
    "reset": True,
    "can": ["read"] if "reads_time_out" in VARIANTS else [],
    "cannot": [],
    "modes": ["ticks", "spare"],
    "settings": ["Ticks=on if modes=ticks"],
    "messages": {
        "RequestVote": {"last": "entry"},
        "RequestVoteReply": {"granted": "yesno"},
        "AppendEntries": {"prev": "entry", "commit": "number", "entries": "entries"},
        "AppendEntriesReply": {"ok": "yesno", "match": "number"},
    },
} | {design: design in VARIANTS and "undeclared" not in VARIANTS for design in DESIGNS}


def ballot(term: int, node: str) -> list[Any]:
    """What the thesis calls a term. The names n1 to n9 sort as the nodes do."""
    return [term, node if ORDERED else ""]


class Server:
    def __init__(self, start: Fields) -> None:
        disk = start["disk"]
        self.name, self.nodes, self.start = start["node"], start["nodes"], start
        self.term, self.vote = disk["term"], disk["vote"]
        self.log: list[Fields] = [{"term": 0}, *disk["entries"]]
        self.role, self.leader, self.commit = "follower", "", 0
        self.votes: set[str] = set()
        self.match: dict[str, int] = {}
        self.next: dict[str, int] = {}
        self.durable = len(self.log) - 1
        self.unwritten = 0
        self.actions: list[Fields] = []
        self.ticks = "ticks" in start["modes"]
        self.dice = random.Random(start["seed"])
        self.ticks_left = 0
        self.restart_timer()
        elected = disk.get("extra") == "elected" or "resumes_unelected" in VARIANTS
        if RESUMES and elected and self.vote == self.name:
            self.lead()

    def writer(self, index: int) -> list[Any]:
        return ballot(self.log[index]["term"], self.log[index].get("extra", ""))

    def point(self, index: int) -> str:
        return f"{index}@{self.log[index]['term']}"

    def peers(self) -> list[str]:
        return [node for node in self.nodes if node != self.name]

    def save(self, extra: str = "") -> None:
        self.actions.append({"do": "save", "term": self.term, "vote": self.vote, "extra": extra})

    def append(self, index: int, entries: list[Fields]) -> None:
        self.log[index:] = entries
        self.durable = min(self.durable, index - 1)
        self.actions.append({"do": "append", "index": index, "entries": entries})

    def send(self, to: str, kind: str, shown: Fields, **hidden: Any) -> None:
        early = kind == "AppendEntries" and "sends_unwritten" in VARIANTS
        raw = json.dumps({"term": self.term} | shown | hidden)
        head = {"do": "send", "to": to, "type": kind, "term": self.term, "raw": raw}
        self.actions.append(head | shown | {"after": "save" if early else "writes"})

    def restart_timer(self) -> None:
        leads = self.role == "leader"
        timer, other = ("heartbeat", "election") if leads else ("election", "heartbeat")
        low, high = [self.start["heartbeat"]] * 2 if leads else self.start["election"]
        self.ticks_left = self.dice.randint(low, high) // TICK_US
        later = high + 2 * TICK_US  # so that the ticks come first, and `timeout` still works
        span = {"min": later, "max": later} if self.ticks else {}
        self.actions.append({"do": "timer", "timer": other, "stop": True})
        self.actions.append({"do": "timer", "timer": timer} | span)

    def time_out(self) -> None:
        if self.role == "leader":
            self.replicate()
        else:
            self.term, self.vote, self.votes = self.term + 1, self.name, {self.name}
            self.role, self.leader = "candidate", ""
            self.save()
            last = len(self.log) - 1
            for node in self.peers():
                self.send(node, "RequestVote", {"last": self.point(last)}, end=self.log_end())
        self.restart_timer()

    def log_end(self) -> list[Any]:
        return [self.writer(-1), len(self.log)]

    def lead(self) -> None:
        self.role, self.leader = "leader", self.name
        self.match = dict.fromkeys(self.nodes, 0)
        self.next = dict.fromkeys(self.nodes, len(self.log))
        if RESUMES:
            self.save("elected")
        self.restart_timer()
        self.propose({"kind": "noop"})

    def propose(self, content: Fields) -> None:
        writer = {"extra": self.name} if ORDERED else {}
        self.append(len(self.log), [{"term": self.term} | content | writer])
        self.replicate()

    def replicate(self, *nodes: str) -> None:
        for node in nodes or self.peers():
            prev = self.next[node] - 1
            shown = {"prev": self.point(prev), "commit": self.commit}
            shown["entries"] = self.log[prev + 1 :]
            self.send(node, "AppendEntries", shown, index=prev, writer=self.writer(prev))

    def count_votes(self) -> None:
        if (
            self.role == "candidate"
            and not self.unwritten
            and 2 * len(self.votes) > len(self.nodes)
        ):
            self.lead()

    def count_matches(self) -> None:
        if self.role != "leader":
            return
        self.match[self.name] = self.durable
        index = sorted(self.match.values())[(len(self.nodes) - 1) // 2]
        if self.writer(index) == ballot(self.term, self.name):
            self.commit = max(self.commit, index)

    def follow(self, term: int, vote: str) -> None:
        changed = term != self.term or (vote != self.vote and "raises_unsaved" not in VARIANTS)
        self.term, self.vote, self.leader = term, vote, ""
        if self.role != "follower":
            self.role = "follower"
            self.restart_timer()
        if changed:
            self.save()

    def on_vote_request(self, sender: str, m: Fields) -> None:
        free = self.vote in ("", sender) or (ORDERED and sender > self.vote)
        free |= "votes_again" in VARIANTS and ORDERED
        careless = "votes_again" in VARIANTS and self.leader not in ("", self.name)
        granted = m["term"] == self.term and (careless or (free and m["end"] >= self.log_end()))
        if granted:
            self.follow(self.term, sender)
            self.restart_timer()
        self.send(sender, "RequestVoteReply", {"granted": granted})

    def has(self, index: int, writer: list[Any]) -> bool:
        if index >= len(self.log):
            return False
        width = 1 if "matches_by_term" in VARIANTS else 2
        return self.writer(index)[:width] == writer[:width]

    def on_append(self, sender: str, m: Fields) -> None:
        current = ballot(m["term"], sender) >= ballot(self.term, self.vote)
        if current:
            self.follow(self.term, sender if ORDERED or STORES else self.vote)
            self.leader = sender
            self.restart_timer()
        ok = current and self.has(m["index"], m["writer"])
        match = m["index"] + len(m["entries"]) if ok else 0
        for at, entry in enumerate(m["entries"] if ok else []):
            if not self.has(m["index"] + 1 + at, ballot(entry["term"], entry.get("extra", ""))):
                self.append(m["index"] + 1 + at, m["entries"][at:])
                break
        self.commit = max(self.commit, min(m["commit"], match))
        shown = {"ok": ok, "match": match}
        self.send(sender, "AppendEntriesReply", shown, vote=self.vote, asked=m["term"])

    def on_append_reply(self, sender: str, m: Fields) -> None:
        if ORDERED and m["vote"] > self.name:
            self.follow(self.term, m["vote"])
        elif m["ok"]:
            self.match[sender] = max(self.match[sender], m["match"])
            self.next[sender] = min(self.match[sender] + 1, len(self.log))
            self.count_matches()
        elif self.next[sender] > 1:
            self.next[sender] -= 1
            self.replicate(sender)

    def receive(self, sender: str, kind: str, m: Fields) -> None:
        if m["term"] > self.term:
            self.follow(m["term"], "")
        if kind == "RequestVote":
            self.on_vote_request(sender, m)
        elif kind == "AppendEntries":
            self.on_append(sender, m)
        elif kind == "AppendEntriesReply":
            if self.role == "leader" and m["asked"] == self.term:
                self.on_append_reply(sender, m)
        elif m["granted"] and m["term"] == self.term:
            self.votes.add(sender)
            self.count_votes()

    def written(self, count: int) -> None:
        self.unwritten -= count
        if not self.unwritten:
            self.durable = len(self.log) - 1
        self.count_votes()
        self.count_matches()

    def handle(self, call: Fields) -> Fields:
        kind = call["call"]
        if kind == "read":
            return {"refused": "timeout"}
        if kind == "propose" and self.role != "leader":
            return {"refused": "not_leader"}
        if kind == "propose":
            self.propose({"data": call["data"]})
        elif kind == "receive":
            self.receive(call["from"], call["type"], json.loads(call["raw"]))
        elif kind == "written":
            self.written(call["writes"])
        self.ticks_left -= kind == "wake"
        if kind == "timer" or (kind == "wake" and self.ticks_left <= 0):
            self.time_out()
        if self.ticks and kind in ("start", "wake"):
            self.actions.append({"do": "wake", "at": call["now"] + TICK_US})
        actions, self.actions = self.actions, []
        self.unwritten += any(action["do"] in ("save", "append") for action in actions)
        state = {key: getattr(self, key) for key in ("role", "term", "vote", "leader", "commit")}
        return {"do": actions} | state


def main() -> None:
    servers: dict[str, Server] = {}
    for line in sys.stdin:
        call = json.loads(line)
        if call["call"] == "start":
            servers[call["node"]] = Server(call)
        if call["call"] in ("hello", "stop", "reset"):
            answer = GREETING if call["call"] == "hello" else {}
        else:
            answer = servers[call["node"]].handle(call)
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()

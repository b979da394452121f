"""The Raft of design_engine.py with legal habits of real libraries. Each argument turns one on.

hides_commit  the adapter knows only what is applied, which happens in a later wake-up
pulls         followers fetch entries, and the leader holds a fetch until it has news
asks_few      a candidate first asks only as many voters as it needs
goes_on       a candidate that restarts goes on with its campaign in the same term
times_alike   a follower's timeout is fixed, and each timeout is followed by a wake-up
rests         pre-vote with a guard; a pre-candidate whose timer expires becomes a follower first
drains        a leader's handler waits for a while before it takes a request of a higher term

These are bugs:

blind         it votes for any log
echoes        the leader answers each successful reply with another AppendEntries
swallows      the leader accepts its first command, and does not append it
denies        with `rests`, it refuses every pre-vote
hastens       with `rests`, a PreVote proposes the next term, and its receiver enters that
"""

import json

import design_engine
from design_engine import GREETING, VARIANTS, Fields

APPLY_US = 4000
DRAIN_US = 3000
PULLED = {"AppendEntries": "FetchReply", "AppendEntriesReply": "Fetch"}
MESSAGES = GREETING["messages"]
GREETING.update(name="habits", modes=[], settings=[])
if "pulls" in VARIANTS:
    MESSAGES.update({new: MESSAGES.pop(old) for old, new in PULLED.items()}, Begin={})
    GREETING.update(cannot=["standard_messages"])
if "rests" in VARIANTS:
    MESSAGES.update(PreVote={"last": "entry"}, PreVoteReply={"granted": "yesno"})
    GREETING.update(can=["pre_vote"], always_pre_vote=True, always_guards_leader=True)


class Server(design_engine.Server):
    def __init__(self, start: Fields) -> None:
        super().__init__({"modes": []} | start)
        self.applied, self.applies = 0, False
        self.fetching: set[str] = set()
        self.asks_all = False
        self.waiting: list[Fields] = []  # the deliveries whose handlers have not returned
        self.swallows = "swallows" in VARIANTS
        if "goes_on" in VARIANTS and self.vote == self.name and self.log[-1]["term"] < self.term:
            self.role, self.votes = "candidate", {self.name}
            self.ask("RequestVote")

    def ask(self, kind: str) -> None:
        for node in self.peers():
            self.send(node, kind, {"last": self.point(len(self.log) - 1)}, end=self.log_end())

    def send(self, to: str, kind: str, shown: Fields, **hidden) -> None:
        if kind == "RequestVote" and "asks_few" in VARIANTS and not self.asks_all:
            if to not in self.peers()[: len(self.nodes) // 2]:
                return
        elif "pulls" in VARIANTS and kind == "AppendEntries" and to not in self.fetching:
            kind, shown, hidden = "Begin", {}, {}
        elif "pulls" in VARIANTS:
            self.fetching -= {to} if kind == "AppendEntries" else set()
            kind = PULLED.get(kind, kind)
        proposes = kind == "PreVote" and "hastens" in VARIANTS and self.term > 0
        self.term += proposes
        super().send(to, kind, shown, **hidden)
        self.term -= proposes

    def time_out(self) -> None:
        self.asks_all = self.role in ("candidate", "pre_candidate") or self.asks_all
        if "rests" not in VARIANTS or self.role == "leader" or not self.peers():
            super().time_out()
            return
        self.role = "follower" if self.role == "pre_candidate" else "pre_candidate"
        self.leader, self.votes = "", {self.name}
        if self.role == "pre_candidate":
            self.ask("PreVote")
        self.restart_timer()

    def restart_timer(self) -> None:
        super().restart_timer()
        if "times_alike" in VARIANTS and self.role == "follower" and self.leader:
            self.actions[-1].update(min=self.start["election"][0], max=self.start["election"][0])

    def lead(self) -> None:
        self.fetching, self.asks_all = set(), False
        super().lead()

    def on_vote_request(self, sender: str, m: Fields) -> None:
        super().on_vote_request(sender, m | {"end": self.log_end()} if "blind" in VARIANTS else m)

    def propose(self, content: Fields) -> None:
        if self.swallows and content.get("data"):
            self.swallows = False
        else:
            super().propose(content)

    def on_append_reply(self, sender: str, m: Fields) -> None:
        super().on_append_reply(sender, m)
        if "echoes" in VARIANTS and m["ok"]:
            self.replicate(sender)

    def on_fetch(self, sender: str, m: Fields) -> None:
        self.fetching.add(sender)
        self.on_append_reply(sender, m)
        if sender in self.fetching and self.next[sender] < len(self.log):
            self.replicate(sender)

    def receive(self, sender: str, kind: str, m: Fields) -> None:
        if m["term"] > self.term:
            self.follow(m["term"], "")
        current = m["term"] == self.term
        if kind == "PreVote":
            granted = current and not self.leader and m["end"] >= self.log_end()
            self.send(sender, "PreVoteReply", {"granted": granted and "denies" not in VARIANTS})
        elif kind == "PreVoteReply":
            if current and m["granted"] and self.role == "pre_candidate":
                self.votes.add(sender)
                if 2 * len(self.votes) > len(self.nodes):
                    super().time_out()
        elif kind == "Begin":
            start = {"index": 0, "writer": self.writer(0), "entries": [], "commit": 0}
            self.on_append(sender, m | start)
        elif kind == "FetchReply":
            self.on_append(sender, m)
        elif kind == "Fetch":
            if self.role == "leader" and m["asked"] == self.term:
                self.on_fetch(sender, m)
        elif kind != "RequestVoteReply" or self.role == "candidate":
            super().receive(sender, kind, m)

    def handle(self, call: Fields) -> Fields:
        is_deposed = self.role == "leader" and call.get("type") == "AppendEntries"
        if "drains" in VARIANTS and is_deposed and json.loads(call["raw"])["term"] > self.term:
            wake = [] if self.waiting else [{"do": "wake", "at": call["now"] + DRAIN_US}]
            self.waiting.append(call)
            return {"blocked": "drain (habit_engine.py)", "do": wake}
        if call["call"] == "wake" and self.waiting:
            *earlier, last = self.waiting
            self.waiting, self.applies = [], False
            for each in earlier:
                self.receive(each["from"], each["type"], json.loads(each["raw"]))
            return self.handle_now(last | {"now": call["now"]}) | {"blocked": ""}
        return self.handle_now(call)

    def handle_now(self, call: Fields) -> Fields:
        if call["call"] == "wake":
            self.applied, self.applies = self.commit, False
            return {"commit": self.applied}
        answer = super().handle(call)
        if "hides_commit" in VARIANTS and "do" in answer:
            answer["commit"] = self.applied
            if self.applied < self.commit and not self.applies:
                answer["do"].append({"do": "wake", "at": call["now"] + APPLY_US})
                self.applies = True
        if "times_alike" in VARIANTS and call.get("timer") == "election" and not self.applies:
            answer["do"].append({"do": "wake", "at": call["now"] + 1})
        return answer


if __name__ == "__main__":
    design_engine.Server = Server
    design_engine.main()

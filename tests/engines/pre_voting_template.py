"""The Python template, correct, with two declared habits: each election begins with a pre-vote,
and a node that knows a leader gives no vote."""

import sys
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/new/python"))

import main
from wavetank import observed

import raft


class PreVote(NamedTuple):
    term: int
    last_log_index: int
    last_log_term: int


class PreVoteReply(NamedTuple):
    term: int
    vote_granted: bool


class Raft(raft.Raft):
    def campaign(self) -> None:
        if self.role == "leader":
            return
        self.role, self.leader, self.votes = "pre_candidate", None, {self.name}
        for to in self.peers:
            self.send(to, PreVote(self.term + 1, self._last(), self._term_at(self._last())))

    def receive(self, sender: str, m: Any) -> None:
        if isinstance(m, PreVote):
            own = self._term_at(self._last()), self._last()
            is_complete = (m.last_log_term, m.last_log_index) >= own
            self.send(sender, PreVoteReply(self.term, is_complete and not self.leader))
        elif isinstance(m, PreVoteReply):
            self.count_pre_vote(sender, m)
        elif not (isinstance(m, raft.RequestVote) and self.leader):
            super().receive(sender, m)

    def count_pre_vote(self, sender: str, m: PreVoteReply) -> None:
        if self.role != "pre_candidate" or not m.vote_granted:
            return
        self.votes.add(sender)
        if 2 * len(self.votes) > len(self.voters):
            super().campaign()


class Adapter(main.Adapter):
    def start(self, node: Any, disk: Any) -> None:
        super().start(node, disk)
        self.raft.__class__ = Raft


observed.run(
    "pre_voting",
    "0.1",
    Adapter,
    reset=True,
    can=["pre_vote"],
    always_guards_leader=True,
    always_pre_vote=True,
)

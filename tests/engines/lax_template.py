"""The Python template with `remove`, and with the bug that the argument names.

last_voter   it removes even its last voter
by_length    a voter compares logs only by their length
unconfirmed  a follower commits past the end of a heartbeat, which it answers with HeartbeatReply
"""

import sys
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/new/python"))

import main
import wavetank
from wavetank import observed

import raft

BUG = sys.argv.pop(1)
VOTERS = b"voters "  # begins the command of a membership


class HeartbeatReply(NamedTuple):
    term: int


class Raft(raft.Raft):
    def adopt_voters(self) -> None:
        for entry in self.store.log:
            if entry.command.startswith(VOTERS):
                self.voters = entry.command.decode().split()[1:]
        self.peers = [voter for voter in self.voters if voter != self.name]

    def remove(self, who: str) -> None:
        rest = " ".join(voter for voter in self.voters if voter != who)
        self.store.log.append(raft.Entry(self.term, VOTERS + rest.encode()))
        self.adopt_voters()
        self._count_matches()
        self.heartbeat()

    def campaign(self) -> None:
        if self.name in self.voters:
            super().campaign()

    def beat(self) -> None:
        for to in self.peers:
            index = self.match[to]
            self.send(
                to, raft.AppendEntries(self.term, index, self._term_at(index), [], self.commit)
            )

    def receive(self, sender: str, m: Any) -> None:
        is_from_stranger = self.role == "leader" and sender not in self.peers
        if not is_from_stranger and not isinstance(m, HeartbeatReply):
            super().receive(sender, m)

    def _count_matches(self) -> None:
        if self.voters:
            super()._count_matches()

    def _on_request_vote(self, sender: str, m: raft.RequestVote) -> None:
        if BUG == "by_length" and m.last_log_index < self._last():
            self.send(sender, raft.RequestVoteReply(self.term, False))
        else:
            super()._on_request_vote(sender, m)

    def _on_append_entries(self, sender: str, m: raft.AppendEntries) -> Any:
        reply = super()._on_append_entries(sender, m)
        self.adopt_voters()
        if BUG != "unconfirmed" or m.entries or not reply.success:
            return reply
        self._commit_up_to(min(m.commit, self._last()))
        return HeartbeatReply(self.term)


class Adapter(main.Adapter):
    names = main.Adapter.names | {"HeartbeatReply": "HeartbeatReply"}

    def start(self, node: Any, disk: Any) -> None:
        super().start(node, disk)
        self.raft.__class__ = Raft
        self.raft.adopt_voters()
        apply = self.raft.apply
        self.raft.apply = lambda data, index: apply(b"" if data.startswith(VOTERS) else data, index)

    def heartbeat_timeout(self) -> None:
        if BUG == "unconfirmed":
            self.raft.beat()
        else:
            self.raft.heartbeat()

    def entry(self, own: raft.Entry) -> wavetank.Entry:
        if not own.command.startswith(VOTERS):
            return wavetank.Entry(own.term, own.command, "command" if own.command else "noop")
        members = wavetank.Members(own.command.decode().split()[1:])
        return wavetank.Entry(own.term, own.command, "config", members)

    def change(self, _ticket: int, change: str, who: str, _members: Any) -> str | None:
        """A change that is taken never gets an answer."""
        if change != "remove" or self.raft.role != "leader":
            return "not_leader" if change == "remove" else "unsupported"
        self.raft.remove(who)
        return None

    def memory(self) -> Any:
        return super().memory()._replace(members=wavetank.Members(self.raft.voters))


observed.run("lax", "0.1", Adapter, reset=True)

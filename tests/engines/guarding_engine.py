"""The Python example, whose nodes refuse every vote while they know a leader.

Each argument is `name=…`, `version=…`, `modes=A,B`, `count=FILE` or one of these.  That file
gets a byte for each run.

undeclared         it does not declare `always_guards_leader`
never_votes_again  it refuses every vote after term 1
stops              it raises an error where it would refuse
any_previous_term  it does not compare the term of an append's previous entry
lease              a leader refuses writes 100ms after its last reply
"""

import dataclasses
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/examples/python"))

import main
import wavetank

import raft

VARIANTS = set(sys.argv[1:])
VALUES = dict(word.split("=") for word in VARIANTS if "=" in word)


class Library(raft.Raft):
    def __init__(self, name, *state):
        super().__init__(name, *state)
        self.replied_us = 0
        if name == "n1" and not self.term and "count" in VALUES:
            with open(VALUES["count"], "a", encoding="utf-8") as file:
                file.write(".")

    def propose(self, data):
        has_expired = "lease" in VARIANTS and wavetank.now() - self.replied_us > 100_000
        return not has_expired and super().propose(data)

    def receive(self, m):
        if m.type == "AppendEntriesReply":
            self.replied_us = wavetank.now()
        is_over = "never_votes_again" in VARIANTS and m.term > 1
        if m.type == "RequestVote" and (is_over or self.leader not in ("", m.sender)):
            assert "stops" not in VARIANTS
            return self._send(m.sender, "RequestVoteReply", yes=False)
        has_previous = m.type == "AppendEntries" and m.index <= self._last()
        if "any_previous_term" in VARIANTS and has_previous:
            m = dataclasses.replace(m, index_term=self.log[m.index].term)
        return super().receive(m)


if __name__ == "__main__":
    raft.Raft = Library
    about = wavetank.About(
        VALUES.get("name", "guarding"),
        VALUES.get("version", "1"),
        main.MESSAGES,
        reset=True,
        cannot=("applied",),
        always_guards_leader="undeclared" not in VARIANTS,
        modes=tuple(filter(None, VALUES.get("modes", "").split(","))),
    )
    wavetank.run(about, main.Server)

"""The template `python`, whose leader adds or removes a voter in two entries.  In between, that
node is a learner.  With any $HABIT it never answers, and with `gives_up` it removes a new learner
again."""

import json
import os

import main
import wavetank
from wavetank import observed

import raft

HABIT = os.environ.get("HABIT")


class Raft(raft.Raft):
    def look(self):
        changes = [e.command for e in self.store.log if e.command[:1] == b"["]
        self.voters, self.learners = json.loads(changes[-1]) if changes else (self.first, [])
        self.peers = [name for name in self.voters + self.learners if name != self.name]
        for name in self.peers:
            self.next.setdefault(name, 1)
            self.match.setdefault(name, 0)

    def heartbeat(self):
        self.look()
        super().heartbeat()

    def _count_matches(self):
        held = sorted(self.match.get(name, self._last()) for name in self.voters)
        index = held[(len(held) - 1) // 2]
        if index > self.commit and self._term_at(index) == self.term:
            self._commit_up_to(index)


class Adapter(main.Adapter):
    ticket = None

    def start(self, node, disk):
        store = raft.Store(disk.term, disk.vote, [raft.Entry(e.term, e.data) for e in disk.log])
        self.raft = Raft(node.name, node.members.voters, store, self.send,
                         lambda command, index: command[:1] == b"[" or self.apply(command, index))
        self.raft.first = node.members.voters

    def entry(self, own):
        if own.command[:1] != b"[":
            return super().entry(own)
        voters, learners = json.loads(own.command)
        members = wavetank.Members(voters, [], learners)
        return wavetank.Entry(own.term, own.command, "config", members)

    def change(self, ticket, change, who, members):
        if self.ticket:
            return "change_in_progress"
        others = [name for name in self.raft.voters if name != who]
        self.ticket = ticket
        self.wanted = others if change == "remove" or HABIT == "gives_up" else [*others, who]
        return self.propose(json.dumps([others, [who]]).encode())

    def election_timeout(self):
        if self.raft.name in self.raft.voters:
            self.raft.campaign()

    def step(self):
        r = self.raft
        r.look()
        if self.ticket and r.commit == r._last():
            if not r.learners:
                if not HABIT:
                    self.answer.done(self.ticket)
                self.ticket = None
            elif r.match[r.learners[0]] == r.commit:
                r.propose(json.dumps([self.wanted, []]).encode())

    def memory(self):
        r = self.raft
        return super().memory()._replace(role="learner" if r.name in r.learners else r.role,
                                         members=wavetank.Members(r.voters, [], r.learners))


observed.run("two_steps", "1", Adapter, can=("learners",))

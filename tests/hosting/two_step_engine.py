"""The template `python`, whose leader takes several entries for a change of membership.  The first
makes learners of the nodes that join, or of the one to remove.  Each later one changes one node,
once it has caught up.  $HABIT has any of these words:

silent    it never answers
gives_up  it removes a new learner again
applied   members count when their entry is applied
slow      it lets 20 heartbeats pass before the second entry
"""

import json
import os

import main
import wavetank
from wavetank import observed

import raft

HABIT = os.environ.get("HABIT", "").split()


class Raft(raft.Raft):
    def look(self):
        log = self.store.log[:self.commit] if "applied" in HABIT else self.store.log
        changes = [e.command for e in log if e.command[:1] == b"["]
        self.voters, self.learners = json.loads(changes[-1]) if changes else self.first
        self.peers = [name for name in self.voters + self.learners if name != self.name]
        for name in self.peers:
            self.next.setdefault(name, 1)
            self.match.setdefault(name, 0)

    def heartbeat(self):
        self.look()
        super().heartbeat()

    def _count_votes(self):
        self.votes &= set(self.voters)
        super()._count_votes()

    def _count_matches(self):
        held = sorted(self.match.get(name, self._last()) for name in self.voters)
        index = held[(len(held) - 1) // 2]
        if index > self.commit and self._term_at(index) == self.term:
            self._commit_up_to(index)


class Adapter(main.Adapter):
    ticket = None
    snapshot = None  # it would lose the members
    beats = 0

    def start(self, node, disk):
        store = raft.Store(disk.term, disk.vote, [raft.Entry(e.term, e.data) for e in disk.log])
        self.raft = Raft(node.name, node.members.voters, store, self.send,
                         lambda command, index: command[:1] == b"[" or self.apply(command, index))
        self.raft.first = node.members.voters, node.members.learners
        self.raft.look()

    def entry(self, own):
        if own.command[:1] != b"[":
            return super().entry(own)
        voters, learners = json.loads(own.command)
        members = wavetank.Members(voters, [], learners)
        return wavetank.Entry(own.term, own.command, "config", members)

    def change(self, ticket, change, who, members):
        r = self.raft
        if r.role != "leader":
            return "not_leader"
        if self.ticket or r.commit < r._last():
            return "change_in_progress"
        stays = r.name in members.voters if change == "reconfigure" else r.name != who
        if change == "leave" or not stays:
            return "invalid"
        voters, learners = set(r.voters), set(r.learners)
        if change == "reconfigure":
            joining, leaving = set(members.voters) - voters, voters - set(members.voters)
        else:
            joining = {who} if change in ("add_voter", "promote") else set()
            leaving = {who} if change == "remove" else set()
            voters -= leaving
            learners.add(who)
        self.ticket, self.beats = ticket, 20 if "slow" in HABIT else 0
        self.joining, self.todo = joining, sorted(joining) + sorted(leaving)
        return self.propose_members(voters, (learners | joining) - voters)

    def propose_members(self, voters, learners):
        return self.propose(json.dumps([sorted(voters), sorted(learners)]).encode())

    def heartbeat_timeout(self):
        self.beats -= 1
        super().heartbeat_timeout()

    def election_timeout(self):
        if self.raft.name in self.raft.voters:
            self.raft.campaign()

    def step(self):
        r = self.raft
        r.look()
        if r.role != "leader":
            self.ticket = None
        if not self.ticket or r.commit < r._last():
            return
        if not self.todo:
            if "silent" not in HABIT:
                self.answer.done(self.ticket)
            self.ticket = None
        elif self.beats <= 0 and r.match.get(self.todo[0]) == r.commit:
            who = {self.todo.pop(0)}
            joins = set() if "gives_up" in HABIT else who & self.joining
            self.propose_members(set(r.voters) - who | joins, set(r.learners) - who)

    def memory(self):
        r = self.raft
        return super().memory()._replace(role="learner" if r.name in r.learners else r.role,
                                         members=wavetank.Members(r.voters, [], r.learners))


observed.run("two_steps", "1", Adapter, can=("learners", "joint"), reset=True,
             members_count="applied" if "applied" in HABIT else "appended")

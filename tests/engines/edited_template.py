"""The Python template with one edit, which the argument names. It runs beside the template's files.

lags        a follower applies nothing, and installs a snapshot below its commit index; correct
goes_back   it installs that snapshot too, but has applied the later entries
blind       a heartbeat is accepted whatever its previous entry is
compacts    a request that follows the last entry of the snapshot is refused; correct
volatile    it starts with the commit index 0, although it has restored a snapshot; correct
falls       its commit index falls to 0 once it has three entries
twice       the members that it reports name one voter twice once it has two entries
"""

import sys

import main
from wavetank import observed

import raft

EDIT = sys.argv[1]


class Raft(raft.Raft):
    def _commit_up_to(self, index):
        if EDIT == "lags" and self.role != "leader":
            self.commit = max(self.commit, index)
        else:
            super()._commit_up_to(index)

    def _on_install_snapshot(self, sender, m):
        if self._base() < m.last_index < self.commit:
            self.compact(m.last_index, m.state)
            self.restore(m.state)
        else:
            super()._on_install_snapshot(sender, m)

    def _on_append_entries(self, sender, m):
        if EDIT == "compacts" and 0 < m.prev_log_index == self._base():
            return raft.AppendEntriesReply(self.term, False, 0)
        if EDIT == "blind" and not m.entries and self._follow(sender, m.term):
            return raft.AppendEntriesReply(self.term, True, m.prev_log_index)
        return super()._on_append_entries(sender, m)


class Adapter(main.Adapter):
    def start(self, node, disk):
        super().start(node, disk)
        self.raft.__class__ = Raft
        self.raft.restore = self.load_state
        self.restored = self.raft.commit

    def memory(self):
        shown = super().memory()
        repeats = EDIT == "twice" and self.raft._last() > 1
        if EDIT == "volatile" and self.raft.commit == self.restored:
            return shown._replace(commit=0)
        if EDIT == "falls" and self.raft._last() > 2:
            return shown._replace(commit=0)
        return shown._replace(members=[*self.raft.voters, "n3"]) if repeats else shown


observed.run("edited", "0.1", Adapter, reset=True)

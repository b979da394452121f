"""main.py - the adapter between Wavetank and a Raft library.  Edit this for yours.

It runs as it stands, with the tiny library in raft.py; README.md says how.
"""
import raft
from machine import StateMachine
from wavetank import observed


class Adapter(observed.Adapter):
    # One line for each type or field of a message that has another name than in the thesis.
    names = {"leaderCommit": "commit"}
    state_machine = StateMachine
    forwards = ("propose", "read", "change", "transfer")  # the library gets them in every role

    def start(self, node, disk):
        store = raft.Store(disk.term, disk.vote)
        store.log = [raft.Entry(entry.term, entry.data) for entry in disk.log]
        if disk.snapshot:
            saved = disk.snapshot
            store.snapshot = raft.Snapshot(saved.index, saved.term, saved.state)
        self.raft = raft.Raft(node.name, node.members.voters, store,
                              send=self.send, apply=self.apply, restore=self.load_state)

    # ---- pass each input on to the library ----

    def receive(self, sender, message):
        self.raft.receive(sender, message)

    def election_timeout(self):
        self.raft.campaign()

    def heartbeat_timeout(self):
        self.raft.heartbeat()

    def propose(self, command):
        self.raft.propose(command)
        return None if self.raft.role == "leader" else "not_leader"

    def campaign(self):
        self.raft.campaign()

    def snapshot(self, index, term):
        self.raft.compact(index, self.save_state())

    # ---- show what the library has ----

    def memory(self):
        library = self.raft
        return observed.Memory(library.role, library.term, library.vote, library.leader,
                               library.commit)

    def status(self):
        """Any text, which the debugger shows for `:print n1`."""
        library = self.raft
        peers = library.peers if library.role == "leader" else ()
        return "\n".join([f"{library.role} term={library.term}", *(
            f"{peer}: next={library.next[peer]} match={library.match[peer]}" for peer in peers)])

    def storage(self):
        store, snapshot = self.raft.store, None
        if store.snapshot:
            saved = store.snapshot
            snapshot = observed.Snapshot(saved.last_index, saved.last_term, saved.state)
        return observed.Storage(store.term, store.vote, store.log, snapshot)


if __name__ == "__main__":
    # Remove `reset` and `independent_nodes` if your Raft keeps state in global variables.
    observed.run("my_raft", "0.1", Adapter, reset=True, independent_nodes=True)

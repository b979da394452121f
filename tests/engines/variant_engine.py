"""The Python example with the habits and bugs of real libraries.

Each argument is a variant that this file looks for, a declaration of the greeting, or a setting.
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/examples/python"))

import main
import wavetank

import raft

VARIANTS = set(sys.argv[1:])
DECLARATIONS = {
    "synchronous_writes",
    "ordered_links",
    "always_pre_vote",
    "commits_with_half",
    "stale_lease_reads",
    "leases_all_reads",
}
CONFIGURATION = b"n1"  # free text, although it looks like a membership


def entry_of(entry):
    kind = {CONFIGURATION: "config", b"": "noop"}.get(entry.data, "command")
    return wavetank.Entry(entry.term, entry.data, kind)


class Library(raft.Raft):
    def propose(self, data):
        if not data and "no_noop" in VARIANTS:
            self.replicate()
            return True
        if not super().propose(data):
            return False
        if "counts_itself_at_once" in VARIANTS:
            self.on_saved(self._last(), self.term)
        return True

    def _count_matches(self):
        self.match[self.name] = self.saved
        place = (len(self.voters) - ("counts_half" in VARIANTS)) // 2
        index = sorted(self.match.values(), reverse=True)[place]
        if self.log[index].term == self.term or "commits_old_terms" in VARIANTS:
            self.commit = max(self.commit, index)

    def _append(self, index, entries):
        super()._append(index, entries)
        if "saves_last_append_only" in VARIANTS:
            self.ready.save_from = index


class Server(main.Server):
    snapshot = None

    def __init__(self, node):
        super().__init__(node)
        self.node = node
        self.newest = {}  # the term and commit index of each leader's last AppendEntries
        assert node.pre_vote or "always_pre_vote" not in VARIANTS
        self.queued = []
        if "first_configuration" in VARIANTS and not node.disk.entries:
            self.raft._enter(1, "follower")
            self.raft._append(1, [raft.Entry(1, CONFIGURATION)])
        if "leads_at_start" in VARIANTS:
            self.raft.campaign()
            self.raft.on_saved(0, 0)

    def receive(self, message):
        received = main.pickle.loads(message.raw)
        if "needs_order" in VARIANTS and message.type == "AppendEntries":
            position = (received.term, received.commit)
            assert position >= self.newest.get(message.sender, position), "overtaken"
            self.newest[message.sender] = position
        if "adopts_old_terms" in VARIANTS and received.term < self.raft.term:
            self.raft.term = received.term
        if "stays_leader" in VARIANTS and received.term > self.raft.term:
            self.raft._enter(received.term, self.raft.role)
        if "guards" in VARIANTS and message.type == "RequestVote" and self.raft.leader:
            self.raft.term = received.term
            return
        super().receive(message)

    def propose(self, data):
        if "appends_later" in VARIANTS and self.raft.role == "leader":
            self.queued.append(data)
            return None
        return super().propose(data)

    def timer(self, name):
        while self.queued:
            super().propose(self.queued.pop(0))
        super().timer(name)

    def shutdown(self):
        if "shutdown_clears_term" in VARIANTS:
            self.raft.term, self.raft.vote = 0, ""
        self.raft.ready.save_state = True
        self.raft.heartbeat()

    def answer(self, answer):
        if "never_saves_term" in VARIANTS:
            self.raft.ready.save_state = False
        if "needs_peers" in VARIANTS and len(self.node.nodes) == 1:
            answer.unsupported("run alone")
        super().answer(answer)
        for action in answer.fields["do"]:
            if "asks_before_saving" in VARIANTS and action.get("type") == "RequestVote":
                action["after"] = "nothing"


class SlowReader(Server):
    """Keeps a read waiting until it loses its leadership."""

    ticket = 0

    def read(self, ticket, _lease):
        self.ticket = ticket

    def answer(self, answer):
        super().answer(answer)
        if self.ticket and self.raft.role != "leader":
            answer.refuse(self.ticket, "not_leader")
            self.ticket = 0


class HastyReader(Server):
    """A leader answers lease reads at once. It refuses the others, unless it treats them alike."""

    ticket = 0

    def read(self, ticket, lease):
        if self.raft.role != "leader" or not (lease or "all_reads" in VARIANTS):
            return "not_leader"
        self.ticket = ticket
        return None

    def answer(self, answer):
        super().answer(answer)
        if self.ticket:
            answer.ready(self.ticket, self.raft.commit)
            self.ticket = 0


class Remover(Server):
    """Only the leader learns of a removal, which is enough for one call."""

    def change(self, _ticket, _change, who, _members):
        self.raft.voters.remove(who)
        del self.raft.match[who]
        self.raft.propose(CONFIGURATION)
        self.raft._count_matches()

    def answer(self, answer):
        super().answer(answer)
        answer.fields["members"] = wavetank.Members(self.raft.voters)


class PreVoter(Server):
    """Refuses pre-votes until its own timer expires, like a library that is ticked only then."""

    supporters = frozenset()
    posts = ()

    def post(self, to, kind, term, content, **values):
        self.posts = (*self.posts, (to, kind, term, main.pickle.dumps(content), values))

    def timer(self, name):
        library = self.raft
        if name != "election":
            super().timer(name)
            return
        library.role, library.leader, library.ready.restart_timer = "pre_candidate", "", True
        last = (library.log[-1].term, library._last())
        for to in library.voters:
            if to != library.name:
                self.post(to, "PreVote", library.term + 1, last)
        self.supporters = frozenset()
        self.count(library.name)

    def count(self, supporter):
        self.supporters |= {supporter}
        if self.raft.role == "pre_candidate" and 2 * len(self.supporters) > len(self.raft.voters):
            self.raft.campaign()

    def receive(self, message):
        library, content = self.raft, main.pickle.loads(message.raw)
        if message.type == "PreVote":
            yes = not library.leader and content >= (library.log[-1].term, library._last())
            self.post(message.sender, "PreVoteReply", library.term, yes, granted=yes)
        elif message.type != "PreVoteReply":
            super().receive(message)
        elif content:
            self.count(message.sender)

    def answer(self, answer):
        super().answer(answer)
        for to, kind, term, raw, values in self.posts:
            answer.send(to, kind, term, raw, "writes", **values)
        self.posts = ()


if __name__ == "__main__":
    if "pre_votes" in VARIANTS:
        main.MESSAGES |= {"PreVote": {}, "PreVoteReply": {"granted": "yesno"}}
    raft.Raft = Library
    main.entry_of = entry_of
    about = wavetank.About(
        "variant",
        "1",
        main.MESSAGES,
        reset=True,
        cannot=("applied",),
        no_op="no_noop" not in VARIANTS,
        always_guards_leader="guards" in VARIANTS,
        can=tuple(VARIANTS & {"busy", "lease_read", "pre_vote"}),
        settings=tuple(word for word in sys.argv[1:] if "=" in word),
        **dict.fromkeys(VARIANTS & DECLARATIONS, True),
    )
    servers = {
        "slow_reads": SlowReader,
        "removes": Remover,
        "hasty_reads": HastyReader,
        "pre_votes": PreVoter,
    }
    wavetank.run(about, next((servers[word] for word in VARIANTS if word in servers), Server))

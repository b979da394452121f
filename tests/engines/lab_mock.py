"""The Python example, greeting like a lab engine: lab_mock.py NAME PARTS [FAULT...]."""

import random
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "sim/engines/examples/python"))

import main
import wavetank

import raft

NAME, PARTS, *FAULTS = sys.argv[1:]


class Library(raft.Raft):
    def _on_request_vote(self, m):
        if "votes_twice" in FAULTS:
            self.vote = ""
        assert m.term < 2 or "dies_in_second_election" not in FAULTS
        super()._on_request_vote(m)

    def _on_append_entries(self, m):
        assert not m.entries or "dies_at_entries" not in FAULTS
        super()._on_append_entries(m)

    def _count_matches(self):
        if "commits_alone" in FAULTS:
            self.commit = self.saved
        elif "never_commits" not in FAULTS:
            super()._count_matches()

    def campaign(self):
        if "gambles" in FAULTS:
            self.term += random.randrange(1 << 30)
        if "never_stands" not in FAULTS:
            super().campaign()


class Server(main.Server):
    snapshot = None

    def __init__(self, node):
        super().__init__(node)
        self.lacks_disk = node.disk.term > 0 and "3C" not in PARTS
        self.compacted = None
        assert not node.disk.term or "dies_at_restart" not in FAULTS
        if "forgets_vote" in FAULTS:
            self.raft.vote = ""

    def propose(self, data):
        assert "dies_in_start" not in FAULTS
        return super().propose(data)

    def answer(self, answer):
        super().answer(answer)
        if self.lacks_disk:
            answer.unsupported("start from a disk before part 3C is written")
        if self.compacted:
            answer.compact(self.compacted)
            self.compacted = None


class Snapshotter(Server):
    def snapshot(self, last, _data, _members):
        assert "dies_in_snapshot" not in FAULTS
        if "ignores_snapshots" in FAULTS:
            return "it takes no snapshots"
        self.compacted = last
        return None


raft.Raft = Library
about = wavetank.About(NAME, PARTS, main.MESSAGES, reset=True, no_op=False, cannot=("applied",))
wavetank.run(about, Snapshotter if "3D" in PARTS else Server)

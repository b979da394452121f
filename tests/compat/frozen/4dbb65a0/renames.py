"""A node that saves its term by a rename, and never syncs the folder. Its arguments are further
capabilities."""

import sys
from pathlib import Path

import wavetank


class Renames(wavetank.Server):
    def __init__(self, node):
        self.node, self.path = node, Path(node.folder, "term")
        self.term = int(self.path.read_text()) if self.path.exists() else 0
        self.role = "follower"

    def receive(self, _):
        pass

    written = propose = receive

    def timer(self, _):
        self.term, self.role = self.term + 1, "candidate"
        with open(self.path.with_suffix(".new"), "wb", buffering=0) as file:
            file.write(b"%d" % self.term)
            wavetank.sync(file.fileno())
        self.path.with_suffix(".new").rename(self.path)

    def answer(self, answer):
        answer.state(self.role, self.term, self.stored().vote, "", 0)
        answer.start_timer("election")

    def stored(self):
        return wavetank.Disk(self.term, self.node.name if self.term else "", [])


wavetank.run(wavetank.About("renames", "1", {}, can=("own_files", "syncs", *sys.argv[1:])), Renames)

"""The least that keeps a file, in each binding. An election adds a byte to the file, and sends a
Ping before the sync and one after it. A node that is alone leads, and each byte is a no-op."""

from __future__ import annotations

import os
from pathlib import Path

import wavetank

os.fsync = wavetank.sync


class Tiny(wavetank.Server):
    def __init__(self, node: wavetank.Node) -> None:
        self.node, self.path = node, Path(node.folder, "log")
        self.path.touch()
        self.term, self.role = self.path.stat().st_size, "follower"
        self.is_alone, self.stands = len(node.nodes) == 1, False

    def receive(self, _: object) -> None:
        pass

    written = propose = receive

    def timer(self, name: str) -> None:
        if wavetank.read_fails("log") or (name == "never" and wavetank.write_fails("append")):
            wavetank.halt("the disk is broken")
        self.stands = True

    def stand(self, answer: wavetank.Answer) -> None:
        self.term += 1
        self.role = "leader" if self.is_alone else "candidate"
        if not self.is_alone:
            answer.send("n2", "Ping", self.term)
        with open(self.path, "ab", buffering=0) as file:
            file.write(b"x")
            if not os.environ.get("NO_SYNC"):
                os.fsync(file.fileno())
        if not self.is_alone:
            answer.send("n2", "Ping", self.term)

    def answer(self, answer: wavetank.Answer) -> None:
        if self.stands:
            self.stands = False
            self.stand(answer)
        leads = self.role == "leader"
        answer.state(self.role, self.term, self.stored().vote, self.node.name * leads,
                     self.term * leads)
        answer.start_timer("election")

    def stored(self) -> wavetank.Disk:
        log = [wavetank.Entry(i + 1, kind="noop") for i in range(self.term * self.is_alone)]
        return wavetank.Disk(self.term, self.node.name if self.term else "", log)


wavetank.run(wavetank.About("tiny", "1", {"Ping": {}}, modes=("files",), own_files_mode="files",
                            can=("own_files", "syncs", "storage_errors")), Tiny)

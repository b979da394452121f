"""The least that keeps a file, in each binding. An election adds a byte to the file, and sends a
Ping before the sync and one after it. A node that is alone leads, and each byte is a no-op."""

import gc
import os
from pathlib import Path

import wavetank

os.fsync = wavetank.sync
RETRY = os.environ.get("RETRY")  # after a failed sync: "sync", or "write" and sync


class Tiny(wavetank.Server):
    def __init__(self, node: wavetank.Node) -> None:
        self.node, self.path = node, Path(node.folder, "log")
        gc.collect()
        self.path.touch()
        self.term, self.role = self.path.stat().st_size, "follower"
        self.is_alone, self.stands = len(node.nodes) == 1, False

    def receive(self, _: object) -> None:
        pass

    written = propose = receive

    def timer(self, name: str) -> None:
        self.stands = True

    def sync(self, fd: int) -> None:
        try:
            os.fsync(fd)
        except OSError:
            if not RETRY:
                raise
            if RETRY == "write":
                with open(self.path, "r+b") as file:
                    file.write(b"x" * self.term)
            os.fsync(fd)

    def on_stop(self) -> None:
        """No restart may find what this removes, or a later finalizer."""
        self.path.unlink(missing_ok=True)
        self.cycle = self

    def __del__(self) -> None:
        self.path.unlink(missing_ok=True)

    def stand(self, answer: wavetank.Answer) -> None:
        self.term += 1
        self.role = "leader" if self.is_alone else "candidate"
        if not self.is_alone:
            answer.send("n2", "Ping", self.term)
        with open(self.path, "ab", buffering=0) as file:
            file.write(b"x")
            if not os.environ.get("NO_SYNC"):
                self.sync(file.fileno())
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

"""The Raft of the template `python`, with its term, vote, log and snapshot in SQLite.

SQLite syncs in its own C code, where the binding cannot see it. So this engine does not declare
`syncs`, and its files survive a crash as they were written.
"""

import os
import sqlite3
import sys
from pathlib import Path
from typing import Any

ENGINES = Path(__file__).resolve().parents[3] / "sim/engines"
sys.path[:0] = [str(ENGINES / "sdk/python"), str(ENGINES / "new/python")]

from wavetank import Node, observed  # noqa: E402

import raft  # noqa: E402


class Database:
    """The library's storage. Each transaction writes what has changed in its `store`."""

    def __init__(self, path: str) -> None:
        self.db = sqlite3.connect(path)
        self.db.executescript("""
            CREATE TABLE IF NOT EXISTS state (id UNIQUE, term, vote, base, base_term, snapshot);
            CREATE TABLE IF NOT EXISTS log (position INTEGER PRIMARY KEY, term, command);""")
        row = self.db.execute("SELECT term, vote, base, base_term, snapshot FROM state").fetchone()
        term, vote, base, base_term, snapshot = row or (0, None, 0, 0, b"")
        entries = self.db.execute("SELECT term, command FROM log ORDER BY position")
        self.store = raft.Store(term, vote, [raft.Entry(*entry) for entry in entries],
                                raft.Snapshot(base, base_term, snapshot) if base else None)
        self.state, self.log = self.wanted()

    def wanted(self) -> tuple[tuple[Any, ...], dict[int, raft.Entry]]:
        snapshot = self.store.snapshot or raft.Snapshot(0, 0, b"")
        return ((self.store.term, self.store.vote, *snapshot),
                dict(enumerate(self.store.log, snapshot.last_index + 1)))

    def flush(self) -> None:
        state, log = self.wanted()
        if (state, log) == (self.state, self.log):
            return
        with self.db:
            self.db.execute("REPLACE INTO state VALUES (1, ?, ?, ?, ?, ?)", state)
            self.db.executemany("DELETE FROM log WHERE position = ?",
                                [(index,) for index in self.log if index not in log])
            self.db.executemany("REPLACE INTO log VALUES (?, ?, ?)",
                                [(index, *entry) for index, entry in log.items()
                                 if self.log.get(index) != entry])
        self.state, self.log = state, log


class Adapter(observed.Adapter):
    names = {"leaderCommit": "commit"}  # noqa: RUF012

    def open(self, folder: str) -> Any:
        return Database(os.path.join(folder, "raft.db"))

    def start(self, node: Node, disk: observed.Storage) -> None:
        self.database = self.open(node.folder)
        self.raft = raft.Raft(node.name, node.members.voters, self.database.store,
                              send=self.flush_and_send, apply=self.apply, restore=self.load_state)

    def flush_and_send(self, to: str, message: raft.Message) -> None:
        self.database.flush()
        self.send(to, message)

    def step(self) -> None:
        self.database.flush()

    def on_stop(self) -> None:
        self.database.db.close()

    def receive(self, sender: str, message: raft.Message) -> None:
        self.raft.receive(sender, message)

    def election_timeout(self) -> None:
        self.raft.campaign()

    def heartbeat_timeout(self) -> None:
        self.raft.heartbeat()

    def propose(self, command: bytes) -> None:
        self.raft.propose(command)

    def snapshot(self, index: int, term: int) -> None:
        self.raft.compact(index, self.save_state())

    def memory(self) -> observed.Memory:
        library = self.raft
        return observed.Memory(library.role, library.term, library.vote, library.leader,
                               library.commit)

    def storage(self) -> observed.Storage:
        store = self.raft.store
        return observed.Storage(store.term, store.vote, store.log,
                                store.snapshot and observed.Snapshot(*store.snapshot))


if __name__ == "__main__":
    observed.run("sqlite_raft", "0.1", Adapter, can=("own_files",), cannot=("syncs",), reset=True)

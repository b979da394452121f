"""The Raft of the template `python`, on the files S, N and L of order_store.c."""

import os
import pickle
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

import sqlite_engine as base


class Files:
    def __init__(self, folder: str) -> None:
        self.folder = Path(folder)
        self.saved: dict[str, Any] = {"S": (0, None), "N": None, "L": (0, [])}
        for path in self.folder.glob("?"):
            self.saved[path.name] = pickle.loads(path.read_bytes())
        (term, vote), snapshot, (start, log) = self.saved.values()
        covered = (snapshot.last_index if snapshot else 0) - start
        if covered < 0:
            raise ValueError("entries are missing between the snapshot and the log")
        fits = not covered or (covered <= len(log) and log[covered - 1].term == snapshot.last_term)
        self.store = base.raft.Store(term, vote, log[covered:] if fits else [], snapshot)

    def flush(self) -> None:
        store = self.store
        start = store.snapshot.last_index if store.snapshot else 0
        wanted = {"S": (store.term, store.vote), "N": store.snapshot, "L": (start, list(store.log))}
        for name in os.environ["ORDER"]:
            if wanted[name] != self.saved[name]:
                with open(self.folder / f"{name}.new", "wb", buffering=0) as file:
                    file.write(pickle.dumps(wanted[name]))
                    os.fsync(file)
                os.replace(file.name, self.folder / name)
        if wanted != self.saved:  # a loss of power would undo the last rename
            folder = os.open(self.folder, os.O_RDONLY)
            os.fsync(folder)
            os.close(folder)
        self.saved = wanted


class Adapter(base.Adapter):
    def open(self, folder: str) -> Files:
        return Files(folder)

    def on_stop(self) -> None:
        pass


if __name__ == "__main__":
    base.observed.run("orders", "1", Adapter, reset=True, can=("own_files", "syncs"))

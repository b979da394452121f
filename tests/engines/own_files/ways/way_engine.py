"""The Raft of the template `python`, on a store that follows tests/hosting/storage_ways.py."""

import mmap
import os
import pickle
import struct
import sys
import zlib
from os import fdatasync
from pathlib import Path
from typing import Any, BinaryIO

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

import sqlite_engine as base

SEGMENT_BYTES, SLOT_BYTES, FILLER_BYTES = 64_000_000, 32_000_000, 600
RECORD_BYTES_MAX = 1 << 20
HEAD = struct.Struct("III")


def scan(path: Path) -> tuple[int, int, bytes]:
    """Returns the newest whole record's number, its end and its data."""
    newest = 0, 0, b""
    path.touch()
    with path.open("rb") as file:
        for start in (0, SLOT_BYTES):
            file.seek(start)
            while len(head := file.read(HEAD.size)) == HEAD.size:
                number, size, checksum = HEAD.unpack(head)
                data = file.read(size) if size < RECORD_BYTES_MAX else b""
                if not data or zlib.crc32(data, number) != checksum:
                    break
                newest = max(newest, (number, file.tell(), data))
    return newest


class Saving:
    """Saves one record."""

    file: BinaryIO
    memory: mmap.mmap

    def __init__(self, path: Path, data: bytes) -> None:
        number, self.end, _ = scan(path)
        self.path, self.number, self.at, self.fd = path, number + 1, 0, -1
        data += bytes([self.number % 256]) * FILLER_BYTES * (path.name == "log")
        self.record = HEAD.pack(self.number, len(data), zlib.crc32(data, self.number)) + data

    def open(self, flags: int = 0, suffix: str = "") -> None:
        self.fd = os.open(f"{self.path}{suffix}", os.O_RDWR | os.O_CREAT | flags)
        self.file = os.fdopen(self.fd, "wb", 1 << 20)

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> None:
        self.at = os.lseek(self.fd, offset, whence)

    def store(self) -> None:
        self.memory[self.at:self.at + len(self.record)] = self.record

    def sync_folder(self) -> None:
        folder = os.open(self.path.parent, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)

    def do(self, steps: list[str]) -> None:
        actions: dict[str, Any] = {
            "open": self.open,
            "open_empty": lambda: self.open(os.O_TRUNC),
            "open_new": lambda: self.open(os.O_TRUNC, ".new"),
            "open_sync": lambda: self.open(os.O_SYNC),
            "open_empty_sync": lambda: self.open(os.O_TRUNC | os.O_SYNC),
            "allocate": lambda: os.ftruncate(self.fd, SEGMENT_BYTES),
            "cut": lambda: os.ftruncate(self.fd, self.end),
            "cut_to_one": lambda: os.ftruncate(self.fd, 1),
            "after_record": lambda: self.seek(self.end),
            "after_file": lambda: self.seek(0, os.SEEK_END),
            "other_slot": lambda: self.seek(self.number % 2 * SLOT_BYTES),
            "write": lambda: os.write(self.fd, self.record),
            "buffer": lambda: self.file.write(self.record),
            "flush": lambda: self.file.flush(),  # noqa: PLW0108
            "map": lambda: setattr(self, "memory", mmap.mmap(self.fd, SEGMENT_BYTES)),
            "store": self.store,
            "msync": lambda: self.memory.flush(),  # noqa: PLW0108
            "sync": lambda: fdatasync(self.fd),
            "rename": lambda: os.replace(f"{self.path}.new", self.path),
            "sync_folder": self.sync_folder,
        }
        for step in steps:
            first, _, retry = step.partition("?")
            try:
                actions[first]()
            except OSError:
                if not retry:
                    raise
                self.do(retry.split(","))


class Files:
    def __init__(self, folder: str) -> None:
        self.folder = Path(folder)
        vote, log = (scan(self.folder / name)[2] for name in ("vote", "log"))
        self.store = base.raft.Store(*pickle.loads(vote) if vote else (0, None),
                                     *pickle.loads(log) if log else ())
        self.saved = self.wanted()

    def wanted(self) -> dict[str, Any]:
        store = self.store
        return {"vote": (store.term, store.vote), "log": (list(store.log), store.snapshot)}

    def flush(self) -> None:
        for name, value in self.wanted().items():
            if value != self.saved[name]:
                saving = Saving(self.folder / name, pickle.dumps(value))
                saving.do(os.environ[f"WAY_OF_{name}"].split())
                saving.file.close()
                self.saved[name] = value


class Adapter(base.Adapter):
    def open(self, folder: str) -> Files:
        return Files(folder)

    def on_stop(self) -> None:
        pass


if __name__ == "__main__":
    base.observed.run("ways", "1", Adapter, reset=True,
                      can=("own_files", "syncs", "storage_errors"),
                      cannot=() if os.environ.get("ALSO_CAN") else ("folder_syncs",))

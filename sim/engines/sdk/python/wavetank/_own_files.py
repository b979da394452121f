"""For a library that keeps its own files: its syncs, and the writes that show what it has.

Wavetank's docs/library/own_files.md is the guide.
"""

import contextlib
import errno
import os
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from . import _storage_errors

if TYPE_CHECKING:
    from . import Answer, Disk, Entry, EntryID

announce: Callable[[str], None] | None = None
"""Tells Wavetank of a sync in the middle of a call, and waits until it has read the folder."""
current: OwnFiles | None = None
"""Of the node that is asked."""


def sync(file: Any) -> None:
    """Reports a sync, in place of the real one. `file` is a path, a descriptor or an open file.
    The binding calls it for os.fsync() and the like (docs/reference/storage.md). It returns at
    once, and later messages wait until the simulated disk has done it. With "storage_errors" in
    About.can, it can raise OSError. In a run without a folder it does nothing."""
    if not current:
        return
    if _storage_errors.current.take("write", "sync"):
        current.mark_failed_sync(current.path_of(file))
        raise OSError(errno.EIO, os.strerror(errno.EIO))
    if current.answer and announce:
        announce(current.path_of(file))
        current.answer.fields["do"].append({"do": "sync"})


def _identity(entry: Entry) -> tuple[int, str, bytes]:
    return entry.term, entry.kind, entry.data


class OwnFiles:
    """One node's folder, and what it has shown of its library since its start."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        self.answer: Answer | None = None  # of the running call
        self.vote = 0, ""
        self.base = 0, 0  # the index and the term of the snapshot's last entry
        self.log: list[tuple[int, str, bytes]] = []

    def path_of(self, file: Any) -> str:
        """No portable call gives the path of a descriptor, so this searches the folder."""
        if isinstance(file, (str, bytes, os.PathLike)):
            return os.path.abspath(os.fsdecode(file))
        wanted = file if isinstance(file, os.stat_result) else os.fstat(
            file if isinstance(file, int) else file.fileno())
        for folder, _, names in os.walk(self.folder):
            for path in (folder, *(os.path.join(folder, name) for name in names)):
                if os.path.samestat(os.lstat(path), wanted):
                    return path
        return os.devnull

    def mark_failed_sync(self, path: str) -> None:
        """Sets the file's times, by which Wavetank sees whether it is written again. A store into
        a memory map need not change them, so a node with such a map gets no mark."""
        inside = self.folder + "/"
        with contextlib.suppress(OSError), open("/proc/self/maps", "rb") as maps:
            is_mapped = any(b"w-s " in line and os.fsencode(inside) in line for line in maps)
            if os.path.realpath(path).startswith(inside) and not is_mapped:
                os.utime(path, (10**9, 10**9))

    def show(self, stored: Disk, asked: EntryID | None, answer: Answer) -> None:
        """Puts the changes before the call's messages, which rely on them. `asked` is the last
        entry of the snapshot that this call has asked for."""
        later, answer.fields["do"] = answer.fields["do"], []
        if (stored.term, stored.vote or "") != self.vote:
            self.vote = stored.term, stored.vote or ""
            answer.save(*self.vote)
        self.show_snapshot(stored, asked, answer)
        log = [_identity(entry) for entry in stored.entries]
        if log != self.log:
            same = 0
            while same < min(len(log), len(self.log)) and log[same] == self.log[same]:
                same += 1
            answer.append(self.base[0] + same + 1, stored.entries[same:])
            self.log = log
        answer.fields["do"] += later

    def show_snapshot(self, stored: Disk, asked: EntryID | None, answer: Answer) -> None:
        snapshot = stored.snapshot
        if not snapshot or (snapshot.last.index, snapshot.last.term) == self.base:
            return
        covered = snapshot.last.index - self.base[0]
        keeps_log = (0 < covered <= len(self.log)
                     and self.log[covered - 1][0] == snapshot.last.term)
        if snapshot.last == asked:
            answer.compact(snapshot.last)
        else:
            answer.install(snapshot.last, snapshot.members, snapshot.data, keeps_log=keeps_log)
        self.base = snapshot.last.index, snapshot.last.term
        self.log = self.log[covered:] if keeps_log else []

"""Derives writes from what a library's storage holds, for wavetank.observed.

Wavetank's disk wants to be told each change, but a library's storage is easier to show than to
intercept. So Disk remembers what Wavetank's disk has, and reports the difference. If the disk
has the entries a b c and the storage now shows a d, that is one append of d at index 2.
"""

import json
from collections.abc import Callable, Iterable, Mapping
from typing import Any, NamedTuple

import wavetank

from . import Answer, Entry, EntryID, Members
from ._names import Impossible, Mistake


class Snapshot(NamedTuple):
    """A snapshot in the library's storage.

    index, term: of the last entry that it covers.
    state: the bytes that Adapter.save_state() returned, on this node or on another.
    extra: any other bytes that the library needs to find again after a crash.
    """

    index: int  # type: ignore[assignment]  # it hides tuple.index()
    term: int
    state: bytes
    extra: bytes = b""


class Storage(NamedTuple):
    """What the library's storage holds, and so what survives a crash.

    vote: a node's name, or None.
    log: the library's own entries, as a list or any other iterable, or as a dict by index.
        Entries that the snapshot covers are ignored.
    first: the index of the first entry of `log`. By default the log begins after the snapshot, or
        at Adapter.first_index. Give 0 if the list has a placeholder before the entry 1.
    commit: the commit index, if the library stores it.
    extra: any other bytes that the library stores with term and vote.
    """

    term: int
    vote: str | None
    log: Iterable[Any]
    snapshot: Snapshot | None = None
    first: int | None = None
    commit: int | None = None
    extra: bytes = b""


class State(NamedTuple):
    """The content of Adapter.save_state(): Wavetank's request, and the state machine.

    `machine` is None in a snapshot that a scenario has put on a disk.
    """

    last: EntryID
    data: bytes
    members: Members
    machine: bytes | None

    def encode(self) -> bytes:
        """The result is ASCII, so that a library can keep it in JSON."""
        machine = None if self.machine is None else self.machine.hex()
        return json.dumps([self.last.index, self.last.term, self.data.decode(), vars(self.members),
                           machine]).encode()

    @staticmethod
    def decode(state: bytes, what: str) -> State:
        """`what` names the bytes in the message of a mistake."""
        try:
            index, term, data, members, machine = json.loads(state)
            return State(EntryID(index, term), data.encode(), Members(**members),
                         None if machine is None else bytes.fromhex(machine))
        except (ValueError, TypeError, AttributeError):
            raise Mistake(f"{what} is {state!r:.60}, which save_state() has not returned") from None


def _common_length(a: list[Any], b: list[Any]) -> int:
    shorter = min(len(a), len(b))
    if a[:shorter] == b[:shorter]:
        return shorter
    return next(i for i in range(shorter) if a[i] != b[i])


class Disk:
    """What Wavetank's disk has for one node. A `shown` storage has Wavetank's indexes already."""

    def __init__(self, disk: wavetank.Disk, entry: Callable[[Any], Entry]) -> None:
        self.entry = entry
        self.saved = disk.term, disk.vote, disk.commit, disk.extra
        self.log = list(disk.entries)  # after the snapshot
        self.snapshot: Snapshot | None = None
        self.own_log: list[Any] = []  # the library's entries at the last look, if they are tuples
        self.taken: State | None = None  # by this node, and not stored yet
        if disk.snapshot:
            last = disk.snapshot.last
            state, _, extra = disk.snapshot.extra.partition(b"\n")
            state = state or State(last, disk.snapshot.data, disk.snapshot.members, None).encode()
            self.snapshot = Snapshot(last.index, last.term, state, extra)
        self.indexes = {entry.data: i for i, entry in enumerate(self.log, self.base + 1)}

    @property
    def base(self) -> int:
        """The index before the first entry of `log`."""
        return self.snapshot.index if self.snapshot else 0

    def contents(self, first_index: int) -> Storage:
        """What Adapter.start() gets, with the library's indexes."""
        term, vote, commit, extra = self.saved
        snapshot = self.snapshot and self.snapshot._replace(index=self.base + first_index - 1)
        return Storage(term, vote or None, list(self.log), snapshot, self.base + first_index,
                       commit + first_index - 1, extra)

    def check_loaded(self, shown: Storage) -> None:
        """An adapter that forgets to load the disk looks like a library that erases it.
        A library may add to its storage while it starts."""
        term, vote = self.saved[:2]
        if shown.term < term or (shown.term == term and vote and shown.vote != vote):
            has = f"term {term} and " + (f"a vote for {vote}" if vote else "no vote")
        elif self.snapshot and (shown.snapshot or ())[:2] != self.snapshot[:2]:
            has = f"a snapshot at {self.snapshot.index}@{self.snapshot.term}"
        else:
            log = [self.entry(own) for own in self._after(self.base, shown)]
            same = _common_length([(e.term, e.kind, e.data) for e in log],
                                  [(e.term, e.kind, e.data) for e in self.log])
            if same == len(self.log):
                return
            has = f"the entry {self.base + same + 1}@{self.log[same].term}"
        raise Impossible(f"start() was given a disk with {has}, which storage() does not show "
                         "afterwards: the adapter does not load it, or the library erases it")

    def follow(self, shown: Storage, answer: Answer) -> None:
        """Adds the writes that make the disk equal to the storage. A new term precedes the entries
        of that term, and a commit index follows the entries that it covers."""
        saved = shown.term, shown.vote or "", shown.commit or 0, shown.extra
        if saved[:2] != self.saved[:2]:
            self._save((*saved[:2], min(saved[2], self.saved[2]), shown.extra), answer)
        if shown.snapshot != self.snapshot:
            self._follow_snapshot(shown, answer)
        self._follow_log(self._after(self.base, shown), answer)
        if saved != self.saved:
            self._save(saved, answer)

    def _save(self, saved: tuple[int, str, int, bytes], answer: Answer) -> None:
        self.saved = saved
        answer.save(*saved)

    def _after(self, base: int, shown: Storage) -> list[Any]:
        """The library's entries after the index `base`."""
        if isinstance(shown.log, Mapping):
            indexes = sorted(index for index in shown.log if index > base)
            if indexes != list(range(base + 1, base + 1 + len(indexes))):
                raise Impossible(f"storage() shows a log with the indexes {indexes}, but they "
                                 f"must begin at {base + 1} and have no gap")
            return [shown.log[index] for index in indexes]
        log = list(shown.log)
        first = base + 1 if shown.first is None else shown.first
        if log and first > base + 1:
            raise Impossible(f"storage() shows a log that begins at index {first}, but "
                             + (f"its snapshot ends at {base}" if base else "no snapshot"))
        return log[max(0, base + 1 - first):]

    def _follow_log(self, own_log: list[Any], answer: Answer) -> None:
        """A tuple cannot change, so only new ones are converted. That keeps a long log cheap."""
        known = _common_length(own_log, self.own_log)
        log = self.log[:known] + [self.entry(own) for own in own_log[known:]]
        self.own_log = own_log if own_log and isinstance(own_log[0], tuple) else []
        same = _common_length(log, self.log)
        if same < max(len(log), len(self.log)):
            index = self.base + same + 1
            answer.append(index, log[same:])
            self.indexes.update((entry.data, i) for i, entry in enumerate(log[same:], index))
        self.log = log

    def _follow_snapshot(self, shown: Storage, answer: Answer) -> None:
        if shown.snapshot is None:
            raise Impossible(f"storage() no longer shows the snapshot at index {self.base}")
        index, term, encoded, extra = shown.snapshot
        state = State.decode(encoded, "the state of the snapshot in storage()")
        if (index, term) != (state.last.index, state.last.term):
            raise Mistake(f"storage() shows a snapshot at {index}@{term}, but its state was saved "
                          f"for {state.last.index}@{state.last.term} (unless the library itself "
                          "stores a wrong entry)")
        rest = self.log[index - self.base:] if index >= self.base else []
        extra = state.encode() + b"\n" + extra
        if state == self.taken:
            answer.compact(state.last, extra)
        else:
            # Entries that stay must not be written again, or a failing disk could lose them.
            after = self._after(index, shown)
            rest = rest if rest and after and self.entry(after[0]) == rest[0] else []
            answer.install(state.last, state.members, state.data, extra, keeps_log=bool(rest))
        self.snapshot, self.log, self.own_log, self.taken = shown.snapshot, rest, [], None

"""Reads a library's messages by the names of the thesis, for wavetank.observed.

Wavetank draws messages, and checks that a granted vote or an acknowledged entry survives a crash.
For that it needs a few of their values. Most libraries call them as the thesis does, in one
spelling or another. So

    {"type": "vote_request", "term": 2, "last_log_index": 5, "lastLogTerm": 1}

is a RequestVote with `last` 5@1, and the adapter describes nothing. A value that cannot be found
is a mistake of the adapter. Showing a zero in its place would put false statements into reports.
"""

import enum
import functools
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from . import Entry, EntryID


class Mistake(Exception):
    """The adapter has broken a rule of wavetank.observed. The library is not accused."""


class Impossible(Mistake):
    """The adapter shows what no node can have, but a faulty library may really have it."""


class OutOfRange(Impossible):
    """A value cannot be a term or an index."""


# What the greeting declares. A message of no known type is an Other, and shows only its term.
TYPES: dict[str, dict[str, str]] = {
    "RequestVote": {"last": "entry"},
    "RequestVoteReply": {"granted": "yesno"},
    "PreVote": {"last": "entry"},
    "PreVoteReply": {"granted": "yesno"},
    "AppendEntries": {"prev": "entry", "commit": "number", "entries": "entries"},
    "AppendEntriesReply": {"ok": "yesno", "match": "number"},
    "InstallSnapshot": {"last": "entry"},
    "InstallSnapshotReply": {},
    "TimeoutNow": {},
    "Other": {},
}
FIELDS = ("type", "term", "preVote", "lastLogIndex", "lastLogTerm", "voteGranted", "prevLogIndex",
          "prevLogTerm", "entries", "leaderCommit", "success", "matchIndex", "lastIndex",
          "lastTerm")
IN_THE_PAPER = {"lastIndex": "lastIncludedIndex", "lastTerm": "lastIncludedTerm"}
REQUEST_ENDINGS = ("", "request", "req", "args", "rpc", "message", "msg")
REPLY_ENDINGS = ("reply", "response", "resp", "result", "results")


@functools.cache
def plain(name: str) -> str:
    """Makes prevLogIndex, PrevLogIndex and prev_log_index the same."""
    return "".join(filter(str.isalnum, name)).lower()


def word_of(value: object) -> str:
    """The name of a member of an enumeration or of a class, and else the value as text."""
    if isinstance(value, enum.Enum):
        return value.name
    return value.__name__ if isinstance(value, type) else str(value)


@functools.cache
def _attributes(kind: type) -> dict[str, str]:
    """Properties, slots and the fields of a named tuple, without those of tuple itself."""
    return {plain(name): name for base in reversed(kind.__mro__) if base.__module__ != "builtins"
            for name in vars(base) if not name.startswith("__")}


@functools.cache
def _is_mapping(kind: type) -> bool:
    """It is cached because a test against an abstract class is slow."""
    return issubclass(kind, Mapping)


def field_of(thing: Any, name: str, missing: object = None) -> Any:
    """The item or attribute of that name in any spelling, or `missing`."""
    kind: type = type(thing)
    items = thing if _is_mapping(kind) else getattr(thing, "__dict__", {})
    if name in items:
        return items[name]
    wanted = plain(name)
    for key in items:
        if isinstance(key, str) and plain(key) == wanted:
            return items[key]
    attribute = _attributes(kind).get(wanted)
    value = getattr(thing, attribute, missing) if attribute else missing
    return missing if callable(value) and not isinstance(value, type) else value


def number(value: object, what: str) -> int:
    """Checks a term."""
    if not isinstance(value, int) or isinstance(value, bool) or value < 0:
        raise OutOfRange(f"{what} is {value!r:.60}, but must be a whole number from 0 on")
    return value


def index_of(value: object, what: str, first_index: int) -> int:
    """Checks an index of the library, and returns Wavetank's, which counts from 1."""
    lowest = min(first_index - 1, 0)
    if not isinstance(value, int) or isinstance(value, bool) or value < lowest:
        hint = "; if the log begins at index 0, set `first_index`" if value == -1 else ""
        raise OutOfRange(f"{what} is {value!r:.60}, but must be a whole number from {lowest} on"
                         + hint)
    return max(0, value + 1 - first_index)


class Description(NamedTuple):
    """A message as Answer.send() takes it. `term` is None if the message has none."""

    type: str
    term: int | None
    values: dict[str, Any]

    def end(self) -> int | None:
        """The index that a successful reply to this message acknowledges (thesis, figure 3.1)."""
        if self.type == "AppendEntries":
            return int(self.values["prev"].index) + len(self.values["entries"])
        return self.values["last"].index if self.type == "InstallSnapshot" else None


class Names:
    """The thesis's names, and those of Adapter.names."""

    UNKNOWN = Description("Other", None, {})

    def __init__(self, names: Mapping[str, Any], first_index: int) -> None:
        self.first_index = first_index
        self.fields = {name: own for name, own in names.items() if not name[:1].isupper()}
        self.declared = dict(TYPES)
        self.types: dict[str, str] = {}
        for name in TYPES:
            endings = REPLY_ENDINGS if name.endswith("Reply") else REQUEST_ENDINGS
            self.types.update({plain(name.removesuffix("Reply")) + end: name for end in endings})
        for name in [name for name in names if name not in self.fields]:
            self.declared.setdefault(name, {})
            several = names[name] if isinstance(names[name], (tuple, list)) else [names[name]]
            self.types.update({plain(word_of(own)): name for own in several})

    def check(self) -> None:
        """A misspelled name would otherwise have no effect, and nobody would notice."""
        for name in self.fields:
            if name not in FIELDS:
                raise Mistake(f"`names` has the field '{name}', but the known ones are "
                              + ", ".join(FIELDS))

    def find(self, message: Any, name: str) -> Any:
        """The value that the thesis calls `name`, or None."""
        own = self.fields.get(name)
        if callable(own):
            return own(message)
        for spelling in (own, name, IN_THE_PAPER.get(name)):
            value = field_of(message, spelling) if spelling else None
            if value is not None:
                return value
        return None

    def type_of(self, message: Any, answers_entries: bool) -> str:
        """The type's name decides. If it is unknown, the names of the fields do."""
        tag = self.find(message, "type")
        words = [plain(word_of(word)) for word in (tag, type(message)) if word is not None]
        kind = next((self.types[word] for word in words if word in self.types), None)
        kind = kind or self.type_by_fields(message, answers_entries)
        if kind.startswith("RequestVote") and (
                any("prevote" in word for word in words) or self.find(message, "preVote")):
            return kind.replace("RequestVote", "PreVote")
        return kind

    def type_by_fields(self, message: Any, answers_entries: bool) -> str:
        """A function in `names` may fit only one type, so it tells nothing about the type."""
        def has(*names: str) -> bool:
            return all(not callable(self.fields.get(name)) and self.find(message, name) is not None
                       for name in names)

        if has("voteGranted", "prevLogIndex"):  # one class has the fields of all messages
            return "Other"
        if has("voteGranted"):
            return "RequestVoteReply"
        if has("success"):  # other replies have such a field, too
            return "AppendEntriesReply" if answers_entries or has("matchIndex") else "Other"
        if has("prevLogIndex", "prevLogTerm"):
            return "AppendEntries"
        if has("lastLogIndex", "lastLogTerm"):
            return "RequestVote"
        is_snapshot = field_of(message, "data") is not None or field_of(message, "lastIncludedTerm")
        return "InstallSnapshot" if is_snapshot and has("lastIndex", "lastTerm") else "Other"

    def describe(self, message: Any, entry: Callable[[Any], Entry],
                 request: tuple[str, int | None] | None) -> Description:
        """request: the type and the end() of the message that this one answers, if any."""
        kind = self.type_of(message, request is not None and request[0] == "AppendEntries")

        def needed(name: str) -> Any:
            value = self.find(message, name)
            if value is None:
                raise Mistake(f"the {kind} has no field {name}, and `names` does not give another")
            return value

        def index(name: str) -> int:
            return index_of(needed(name), f"{name} of the {kind}", self.first_index)

        def place(name: str) -> EntryID:
            """The place before the first entry has no term, which some libraries write as -1."""
            at, term = index(name + "Index"), name + "Term"
            return EntryID(at, number(needed(term), f"{term} of the {kind}") if at else 0)

        values: dict[str, Any] = {}
        if kind in ("RequestVote", "PreVote"):
            values = {"last": place("lastLog")}
        elif kind in ("RequestVoteReply", "PreVoteReply"):
            values = {"granted": bool(needed("voteGranted"))}
        elif kind == "AppendEntries":
            values = {"prev": place("prevLog"), "commit": index("leaderCommit"),
                      "entries": [entry(own) for own in self.entries_of(message, needed)]}
        elif kind == "AppendEntriesReply":
            ok, own = bool(needed("success")), self.find(message, "matchIndex")
            if not ok:
                match = max(0, own + 1 - self.first_index) if isinstance(own, int) else 0
            elif own is None and request and request[1] is not None:
                match = request[1]
            elif own is None and request:  # what it acknowledges is unknown
                return self.UNKNOWN
            else:
                match = index("matchIndex")
            values = {"ok": ok, "match": match}
        elif kind == "InstallSnapshot":
            values = {"last": place("last")}
        term = self.find(message, "term")
        term = None if term is None else number(term, f"the term of the {kind}")
        return Description(kind, term, values)

    def entries_of(self, message: Any, needed: Callable[[str], Any]) -> Any:
        """A heartbeat may have None for its entries, which is not a missing field."""
        own = self.fields.get("entries", "entries")
        if callable(own) or field_of(message, own, missing=...) is not ...:
            return self.find(message, "entries") or ()
        return needed("entries")

"""Runs a library with synchronous storage by observing it.

An adapter for wavetank.Server tells Wavetank each write, timer and message. That bookkeeping is
about the same for every library, and most mistakes of adapters are in it. Here the adapter only
passes inputs on, and shows what the library has in memory and in its storage:

    class Adapter(observed.Adapter):
        def start(self, node, disk): ...          # creates the library, with self.send as its
        def receive(self, sender, message): ...   # transport and self.apply as its state machine
        def election_timeout(self): ...
        def heartbeat_timeout(self): ...
        def propose(self, command): ...
        def memory(self): return observed.Memory(role, term, vote, leader, commit)
        def storage(self): return observed.Storage(term, vote, log)

    observed.run("my_raft", "1.0", Adapter)

The binding looks at the storage before each message and after each input, and derives the writes
and their order. It also derives timers, refusals, digests, snapshots and what pictures show of a
message.

If the adapter breaks one of the binding's rules, the run ends with a mistake of the adapter, and
the library is not accused. The binding notices a missing function, an impossible role, node, term
or index, a log with a gap, a message that lacks a field, and a snapshot at another entry than the
requested one. It cannot tell who has changed the storage, so a library that leaves a gap in its log
or stores a snapshot under a wrong index gets the same message.

Wavetank's docs/library/python.md is the guide.
"""

import os
import pickle
import sys
import traceback
import zlib
from collections.abc import Callable, Iterable, Mapping
from typing import Any, ClassVar, NamedTuple, Protocol

import wavetank

from . import Answer, Entry, EntryID, Members, Message, Node, _by_name
from ._names import (
    Impossible,
    Mistake,
    Names,
    OutOfRange,
    field_of,
    index_of,
    number,
    plain,
    word_of,
)
from ._writes import Disk, Snapshot, State, Storage

__all__ = ["Adapter", "Memory", "Snapshot", "StateMachine", "Storage", "run"]

_ROLES = {
    plain(role): role for role in ("follower", "pre_candidate", "candidate", "leader", "learner")
}


class Memory(NamedTuple):
    """What the library has in memory.

    role: follower, pre_candidate, candidate, leader or learner, in any spelling. It may also be a
        member of an enumeration, or a class, with such a name.
    vote, leader, transferring: a node's name, or None. If the library does not remember its
        leader, give the sender of the last AppendEntries of the current term.
    members: those in force, if they can change. A list stands for the voters.
    match: a leader's match index for each other node. Add "match" to `can`.
    deadline: any value that changes whenever the library restarts its election timer. Without it,
        the binding restarts the timer by the rules of the thesis.
    """

    role: Any
    term: int
    vote: str | None
    leader: str | None
    commit: int
    members: Members | Iterable[str] | None = None
    match: Mapping[str, int] | None = None
    transferring: str | None = None
    deadline: Any = None


class StateMachine(Protocol):
    """A state machine of yours, for Adapter.state_machine."""

    def apply(self, command: bytes) -> object:
        """Applies a committed command."""

    def save(self) -> bytes:
        """The state, for a snapshot."""

    def restore(self, saved: bytes) -> None:
        """Replaces the state by a result of save()."""

    def digest(self) -> str:
        """At most 128 bytes that stand for the state. Wavetank compares them at each index."""


class _RunningHash:
    def __init__(self) -> None:
        self.hash = 0

    def apply(self, command: bytes) -> None:
        self.hash = zlib.crc32(command, self.hash)

    def save(self) -> bytes:
        return self.hash.to_bytes(4, "big")

    def restore(self, saved: bytes) -> None:
        self.hash = int.from_bytes(saved, "big")

    def digest(self) -> str:
        return f"{self.hash:08x}"


class Adapter:
    """One node. It is made anew whenever the node boots, and forgotten in a crash.

    An input may return a text that says why the library did nothing, such as "log_full".
    Add these functions if the library can do it:

        snapshot(index, term)   Take a snapshot now. The entry is the last committed one, and the
                                state machine has every command up to it.
        campaign, step_down, shutdown, transfer, read, change, wake, status, on_stop
                                As in wavetank.Server. Their results go to `answer`.

    The class can also set these attributes:

        names           The library's names for types and fields, where they are not those of the
                        thesis. A type that the thesis lacks gets an item too, such as
                        "Forward": "client_command". A true field preVote makes a vote a pre-vote.
        first_index     The library's index of the first entry that a leader appends.
        state_machine   The class of your StateMachine. The default is a hash of the commands.
        forwards        The requests that the library gets in every role; by default all. If it
                        trusts its caller, write (), and its checks of the role are not judged.

    The module `random` is seeded before each input. Seed any other generator with node.seed.
    """

    names: ClassVar[Mapping[str, Any]] = {}
    """The library's names where they are not those of the thesis, such as
    {"AppendEntriesReply": "ack", "leaderCommit": "commit", "matchIndex": lambda m: m.next - 1}."""

    first_index: ClassVar[int] = 1
    """The library's index of the first entry that a leader appends. The adapter gives and gets the
    library's indexes everywhere but in `answer`. Wavetank's reports count from 1."""

    state_machine: ClassVar[Callable[[], StateMachine]] = _RunningHash
    """The class of the state machine behind apply(), save_state() and load_state()."""

    forwards: ClassVar[tuple[str, ...]] = wavetank.REQUESTS
    """The requests that a follower's library gets too: "propose", "read", "change", "transfer".
    The binding refuses the others unless the node leads."""

    _host: _Host

    # ---- what the adapter writes ----

    def start(self, node: Node, disk: Storage) -> None:
        """Fills the library's storage from `disk`, and creates the library. disk.log is a list of
        wavetank.Entry, which begins at the index disk.first."""
        raise _missing("start(self, node, disk)")

    def receive(self, sender: str, message: Any) -> str | None:
        """Passes on a copy of the message that `sender` gave to send()."""
        raise _missing("receive(self, sender, message)")

    def election_timeout(self) -> str | None:
        """Makes the library act as if its election timer had run out. A leader gets no call."""
        raise _missing("election_timeout(self)")

    def heartbeat_timeout(self) -> str | None:
        """Makes a leader send its heartbeats."""
        raise _missing("heartbeat_timeout(self)")

    def propose(self, command: bytes) -> str | None:
        """Passes a client's command on. It is UTF-8 text, and must reach the log unchanged.
        A follower that knows its leader, and neither stores nor sends anything, has refused it.
        If yours keeps the command for later, name "propose" in `forwards`.
        If the library answers its caller, write propose_with_ticket(ticket, command) instead."""
        raise _missing("propose(self, command)")

    def memory(self) -> Memory:
        """Shows the library's memory, and changes nothing."""
        raise _missing("memory(self)")

    def storage(self) -> Storage:
        """Shows the library's storage, and changes nothing. It is also called inside send()."""
        raise _missing("storage(self)")

    def entry(self, own: Any) -> Entry:
        """Translates one of the library's entries, from its log or from a message. This default
        reads the fields `term` and `command` or `data`. An empty command makes it a no-op."""
        term, command = field_of(own, "term"), field_of(own, "command", missing=...)
        if command is ...:
            command = field_of(own, "data", missing=...)
        if term is None or not isinstance(command or b"", (bytes, str)):
            raise Mistake(
                f"the entry {own!r:.80} lacks `term`, or a `command` that is text; "
                "add entry(self, own), which returns a wavetank.Entry"
            )
        return Entry(term, _bytes(command), "command" if command else "noop")

    def step(self) -> None:
        """Is called after start() and after every input. If the library has a loop of its own, run
        that here until it has nothing left to do."""

    # ---- what the library calls ----

    def send(self, to: str, message: Any) -> None:
        """The transport. The message is pickled at once, and leaves after what is stored now."""
        self._host.guarded(self._host.send, to, message)

    def apply(self, command: bytes | str | None, index: int | None = None) -> None:
        """The state machine gets a command. Without `index`, it is looked up in the stored log.
        An empty command stands for an entry that is not a client's, and may be left out."""
        self._host.guarded(self._host.apply, _bytes(command), index)

    def save_state(self) -> bytes:
        """The state machine's state in ASCII, for the snapshot that snapshot() has asked for."""
        return self._host.guarded(self._host.save_state)

    def load_state(self, state: bytes) -> None:
        """The state machine loads a result of save_state(), from a leader or at a start."""
        self._host.guarded(self._host.load_state, state)

    @property
    def answer(self) -> Answer:
        """The current call's answer, for ready(), done(), refuse(), wake_at() and unsupported()."""
        return _answer()


_FOLDER = os.path.join(os.path.dirname(__file__), "")
_NEEDED_INPUTS = ("receive", "election_timeout", "heartbeat_timeout", "propose", "campaign")


def _missing(signature: str) -> Mistake:
    return Mistake(f"it has no function {signature}")


def _bytes(command: bytes | str | None) -> bytes:
    return command.encode() if isinstance(command, str) else command or b""


def _answer() -> Answer:
    assert wavetank._answer, "the library runs outside a call of Wavetank"
    return wavetank._answer


def _is_left_unset(error: Exception) -> bool:
    """Whether an object lacks an attribute that its own class uses, so the name is right."""
    methods = [
        it
        for kind in type(getattr(error, "obj", None)).__mro__
        for it in vars(kind).values()
        if hasattr(it, "__code__")
    ]
    return not isinstance(getattr(error, "obj", None), Adapter) and any(
        getattr(error, "name", None) in method.__code__.co_names for method in methods
    )


def _shown[T](what: str, function: Callable[..., T], *arguments: Any) -> T:
    """Calls a function that only shows something. An exception in it is the adapter's, unless the
    library's own code raises it, or has not set an attribute."""
    try:
        return function(*arguments)
    except Mistake:
        raise
    except Exception as error:
        traceback.print_exc()
        files = {frame.filename for frame in traceback.extract_tb(error.__traceback__)}
        is_own = len({it for it in files if not it.startswith(_FOLDER)}) <= 1
        kind = Mistake if is_own and not _is_left_unset(error) else Impossible
        raise kind(f"{what} raises {type(error).__name__}: {error}") from error


class _Host(wavetank.Server):
    """The Server around one Adapter. It is a separate object, so that an adapter is free to choose
    the names of its attributes."""

    adapter_class: ClassVar[type[Adapter]]
    names: ClassVar[Names]

    def __init__(self, node: Node) -> None:
        self.node = node
        self.adapter = self.adapter_class.__new__(self.adapter_class)
        self.adapter._host = self
        self.disk = Disk(node.disk, self.entry)
        self.machine = self.adapter_class.state_machine()
        self.has_digest = True
        self.applied = 0  # the index of the last command or snapshot in the state machine
        self.asked: wavetank.Snapshot | None = None
        self.mistake: Mistake | None = None
        self.inputs = self.reported = 0  # how many the library has had, and at the last report
        # The sender, the type and the end() of the message that is being received.
        self.received: tuple[str, str, int | None] | None = None
        self.running_timer = ""
        self.timer_cause: Any = None  # the election timer restarts when this changes
        # What the library does in its constructor waits, because it cannot be shown yet.
        self.early: list[Callable[[], None]] | None = []
        self.input(self.start)

    def start(self) -> None:
        self.names.check()
        self.adapter_class.__init__(self.adapter)
        self.adapter.start(self.node, self.disk.contents(self.adapter.first_index))
        if not self.node.folder:
            self.disk.check_loaded(self.storage())
        early, self.early = self.early, None
        for action in early or ():
            action()

    def guarded[T](self, function: Callable[..., T], *arguments: Any) -> T:
        """Remembers a mistake, because a library may catch every exception of a callback."""
        try:
            return function(*arguments)
        except Mistake as mistake:
            self.mistake = self.mistake or mistake
            raise

    def attempt[T](self, function: Callable[..., T], *arguments: Any) -> T | None:
        """After a mistake the run is over, and further exceptions are only its consequences."""
        try:
            return None if self.mistake else self.guarded(function, *arguments)
        except Exception:
            if not self.mistake:
                raise
            return None

    def input(self, function: Callable[..., object], *arguments: Any) -> str | None:
        """Passes an input on. Returns the adapter's reason for doing nothing, if it gives one."""
        self.inputs += 1
        if "random" in sys.modules:  # so a node's numbers do not depend on the other nodes
            sys.modules["random"].seed((self.node.seed << 32) + self.inputs)
        reason = self.attempt(function, *arguments)
        if reason is None:
            self.attempt(self.check_passed_on, function)
        self.attempt(self.adapter.step)
        return reason if isinstance(reason, str) else None

    def check_passed_on(self, function: Callable[..., object]) -> None:
        """An empty function looks like a library that ignores the input. It can be right only if
        the library gets its turn in step() or wake(), or if the input may be declined."""
        code = getattr(function, "__code__", None)
        has_own_turn = type(self.adapter).step is not Adapter.step or hasattr(self.adapter, "wake")
        if (
            code
            and code.co_name in _NEEDED_INPUTS
            and not code.co_names
            and not code.co_freevars
            and not has_own_turn
        ):
            raise Mistake(f"{code.co_name}() is empty, so the library never gets this input")

    # ---- what the adapter shows ----

    def name(self, value: object, what: str) -> str:
        if value is None or value == "":
            return ""
        if not isinstance(value, str) or value not in self.node.nodes:
            raise Mistake(
                f"{what} is {value!r:.60}, but must be a node's name such as '{self.node.nodes[0]}'"
            )
        return value

    def index(self, value: object, what: str) -> int:
        return index_of(value, what, self.adapter.first_index)

    def memory(self) -> Memory:
        shown = _shown("memory()", self.adapter.memory)
        if not isinstance(shown, Memory):
            raise Mistake(f"memory() returns {shown!r:.60}, which is no observed.Memory")
        role = _ROLES.get(plain(word_of(shown.role)))
        if not role:
            raise Mistake(
                f"the role in memory() is {shown.role!r:.60}, but must be one of "
                + ", ".join(_ROLES.values())
            )
        leader = self.name(shown.leader, "the leader in memory()")
        return Memory(
            role,
            number(shown.term, "the term in memory()"),
            self.name(shown.vote, "the vote in memory()"),
            self.node.name if role == "leader" else leader,
            self.index(shown.commit, "the commit index in memory()"),
            shown.members,
            shown.match,
            self.name(shown.transferring, "`transferring` in memory()"),
            shown.deadline,
        )

    def storage(self) -> Storage:
        shown = _shown("storage()", self.adapter.storage)
        if not isinstance(shown, Storage):
            raise Mistake(f"storage() returns {shown!r:.60}, which is no observed.Storage")
        number(shown.term, "the term in storage()")
        self.name(shown.vote, "the vote in storage()")
        if not isinstance(shown.snapshot, (Snapshot, type(None))):
            raise Mistake(
                f"the snapshot in storage() is {shown.snapshot!r:.60}, which is no "
                "observed.Snapshot"
            )
        term, vote, log, snapshot, first, commit, extra = shown
        shift = 1 - self.adapter.first_index
        if isinstance(log, Mapping):
            log = {self.index(at, "a key of the log in storage()"): own for at, own in log.items()}
        else:
            log = _shown("the log in storage()", list, log)
        if snapshot:  # a library may have an empty one at first
            last = self.index(snapshot.index, "the index of the snapshot in storage()")
            snapshot = snapshot._replace(index=last) if last else None
        if first is not None:
            first = number(first, "`first` in storage()") + shift
        if commit is not None:
            commit = self.index(commit, "the commit index in storage()")
        return Storage(term, vote, log, snapshot, first, commit, extra)

    def entry(self, own: Any) -> Entry:
        entry = own if isinstance(own, Entry) else _shown("entry()", self.adapter.entry, own)
        if not isinstance(entry, Entry) or not isinstance(entry.data, bytes):
            raise Mistake(f"entry() returns {entry!r:.80}, which is no wavetank.Entry with bytes")
        number(entry.term, "the term of an entry")
        if entry.kind == "noop" and entry.data:
            raise Mistake(
                f"entry() returns a no-op with the data {entry.data!r:.60}, which the "
                "disk would not keep; give it as `extra`"
            )
        return entry

    # ---- what the library calls ----

    def send(self, to: str, message: Any) -> None:
        if not self.name(to, "the receiver in send()"):
            raise Impossible("send() gets no receiver")
        request = self.received[1:] if self.received and self.received[0] == to else None
        try:
            said = _shown("reading a message", self.names.describe, message, self.entry, request)
        except OutOfRange:
            # With an empty log, this shows how the library counts. Later it is rather its bug,
            # such as a next index that falls too far, whose effect the checkers should see.
            if not self.disk.log and not self.disk.snapshot:
                raise
            said = Names.UNKNOWN
        dumps = _by_name.dumps if self.node.mixed else pickle.dumps
        raw = _shown("pickling a message", dumps, (said.type, said.end(), message))

        def leave() -> None:
            self.disk.follow(self.storage(), _answer())
            term = self.memory().term if said.term is None else said.term
            _answer().send(to, said.type, term, raw, **said.values)

        if self.early is None:
            leave()
        else:
            self.early.append(leave)

    def apply(self, command: bytes, index: int | None) -> None:
        if not isinstance(command, bytes):
            raise Mistake(f"apply() gets the command {command!r:.60}, which is no text")
        if not command:
            return
        if index is None:
            if command not in self.disk.indexes and self.early is None:
                self.disk.follow(self.storage(), _answer())
            index = self.disk.indexes.get(command)
        else:
            index = self.index(index, "the index in apply()")
        if index is None:
            raise Impossible(
                f"apply() gets the command {command!r:.60} without an index, and "
                "storage() has never shown it"
            )
        self.applied = index
        self.machine.apply(command)
        _answer().applied(index, command, self.digest())

    def digest(self) -> str:
        return self.machine.digest() if self.has_digest else ""

    def save_state(self) -> bytes:
        if not self.asked:
            raise Mistake(
                "save_state() is called, but snapshot() has not asked for it; switch off "
                "the library's own schedule of snapshots"
            )
        if self.applied > self.asked.last.index:
            raise Mistake(
                f"snapshot() has asked for index {self.asked.last.index}, but "
                f"save_state() is called after the command at {self.applied}"
            )
        self.disk.taken = State(
            self.asked.last,
            self.asked.data,
            self.asked.members,
            self.machine.save() if self.has_digest else None,
        )
        return self.disk.taken.encode()

    def load_state(self, encoded: bytes) -> None:
        state = State.decode(encoded, "the argument of load_state()")
        self.applied, self.has_digest = state.last.index, state.machine is not None
        self.asked = None
        if state.machine is not None:
            self.machine.restore(state.machine)
        _answer().restored(state.last.index, state.data, self.digest())

    # ---- what Wavetank calls ----

    def receive(self, message: Message) -> str | None:
        loads = _by_name.loads if self.node.mixed else pickle.loads
        try:
            kind, end, own = loads(message.raw)
        except _by_name.NotUnderstood as reason:
            return f"not understood: {reason}"
        self.received = message.sender, kind, end
        return self.input(self.adapter.receive, message.sender, own)

    def timer(self, name: str) -> str | None:
        self.running_timer = ""
        adapter = self.adapter
        return self.input(
            adapter.election_timeout if name == "election" else adapter.heartbeat_timeout
        )

    def written(self, last: EntryID) -> None:
        """The library has not waited for this, because its writes are synchronous."""

    def propose(self, data: bytes) -> str | None:
        reason = self.call("propose", data)
        if reason is None and self.attempt(self.has_dropped_command):
            return "not_leader"
        return reason

    def has_dropped_command(self) -> bool:
        """Whether a follower has neither stored nor forwarded the command that it just got. It may
        have kept it for later if it knows no leader, has wake(), or sets `forwards` itself."""
        if self.adapter.forwards is not wavetank.REQUESTS:
            return False
        memory = self.memory()
        if memory.role == "leader" or not memory.leader or hasattr(self.adapter, "wake"):
            return False
        self.disk.follow(self.storage(), _answer())
        return not _answer().fields["do"]

    def call(self, name: str, *arguments: Any) -> str | None:
        """A request, or an optional input."""
        request = "propose" if name == "propose_with_ticket" else name
        if request in wavetank.REQUESTS and request not in self.adapter.forwards:
            memory = self.attempt(self.memory)
            if memory and memory.role != "leader":
                return "not_leader" if memory.leader else "no_leader_yet"
        return self.input(getattr(self.adapter, name), *arguments)

    def take_snapshot(self, last: EntryID, data: bytes, members: Members) -> str | None:
        """Most libraries can take a snapshot only of their present state. Wavetank's application
        may be at another index, and then the library is not asked."""
        memory = self.attempt(self.memory)
        if not memory or last.index <= self.disk.base:
            return "it has that snapshot or a newer one"
        unapplied = self.disk.log[
            max(0, self.applied - self.disk.base) : last.index - self.disk.base
        ]
        if (
            memory.commit != last.index
            or self.applied > last.index
            or any(entry.kind == "command" for entry in unapplied)
        ):
            return "the library's state machine is at another index"
        self.asked = wavetank.Snapshot(last, data, members)
        return self.call("snapshot", last.index + self.adapter.first_index - 1, last.term)

    def on_stop(self) -> None:
        if not self.mistake and hasattr(self.adapter, "on_stop"):
            self.adapter.on_stop()

    def answer(self, answer: Answer) -> None:
        if self.reported < self.inputs:  # an answer may omit what has not changed
            self.attempt(self.report, answer)
        self.received, self.reported = None, self.inputs
        if self.mistake:
            answer.fields.update(do=[], failed=str(self.mistake))
            if not isinstance(self.mistake, Impossible):
                answer.fields["mistake"] = True

    def report(self, answer: Answer) -> None:
        self.disk.follow(self.storage(), answer)
        memory = self.memory()
        members = memory.members
        if members is not None and not isinstance(members, Members):
            members = Members(sorted(self.name(it, "a member in memory()") for it in members))
        answer.state(
            memory.role,
            memory.term,
            memory.vote,
            memory.leader,
            memory.commit,
            members,
            memory.transferring,
        )
        if memory.match is not None and memory.role == "leader":
            answer.match(
                {
                    name: self.index(index, "a match index in memory()")
                    for name, index in sorted(memory.match.items())
                    if name != self.node.name
                }
            )
        self.order_messages(answer.fields["do"])
        self.set_timers(memory, answer)

    def order_messages(self, actions: list[dict[str, Any]]) -> None:
        """Sorts each series of messages by receiver. A library may keep its peers in a set, whose
        order differs from one process to the next."""
        start = 0
        for end in range(len(actions) + 1):
            if end == len(actions) or actions[end]["do"] != "send":
                if end - start > 1:
                    actions[start:end] = sorted(
                        actions[start:end], key=lambda send: self.node.id(send["to"])
                    )
                start = end + 1

    def set_timers(self, memory: Memory, answer: Answer) -> None:
        """The election timer restarts when the node votes, and when it hears its leader (thesis,
        figure 3.1). A node outside the first membership has none until a leader has reached it."""
        if memory.role == "leader":
            timer, restarts = "heartbeat", False
        else:
            is_spare = memory.term == 0 and self.node.name not in self.node.members.voters
            timer = "" if is_spare else "election"
            cause, hears_leader = memory.deadline, False
            if cause is None:
                cause = (memory.term, memory.vote) if memory.vote else self.timer_cause
                sender, kind, _ = self.received or (None, "", None)
                # A former leader that asks for pre-votes must not keep the others from standing.
                hears_leader = sender == memory.leader and not kind.endswith(("Vote", "Reply"))
            restarts = hears_leader or cause != self.timer_cause
            self.timer_cause = cause
        if self.running_timer and timer != self.running_timer:
            answer.stop_timer(self.running_timer)
        if timer and (restarts or timer != self.running_timer):
            answer.start_timer(timer)
        self.running_timer = timer


def _engine(
    name: str, version: str, adapter: type[Adapter], **declarations: Any
) -> tuple[wavetank.About, type[_Host]]:
    """The greeting, and a Server that has exactly the adapter's optional functions."""

    def passed_on(call: str) -> Callable[..., str | None]:
        return lambda host, *arguments: host.call(call, *arguments)

    names = Names(adapter.names, adapter.first_index)
    functions = {
        call: _Host.take_snapshot if call == "snapshot" else passed_on(call)
        for call in (*wavetank.OPTIONAL, "wake", "propose_with_ticket")
        if getattr(adapter, call, None)
    }
    if getattr(adapter, "status", None):
        functions["status"] = lambda host: host.adapter.status()
    can = tuple(dict.fromkeys(("applied", *declarations.pop("can", ()))))
    cannot = tuple(declarations.pop("cannot", ()))
    offered = [request for request in wavetank.REQUESTS if getattr(adapter, request, None)]
    if any(request not in adapter.forwards for request in offered):
        cannot += ("forwards",)
    about = wavetank.About(
        name,
        version,
        names.declared,
        can=can,
        cannot=cannot,
        synchronous_writes=True,
        **declarations,
    )
    return about, type("Host", (_Host,), {"adapter_class": adapter, "names": names, **functions})


def run(name: str, version: str, adapter: type[Adapter], **declarations: Any) -> None:
    """Answers Wavetank until it has no more to ask. declarations: other fields of wavetank.About,
    such as no_op=False. `messages`, `synchronous_writes` and "applied" in `can` are set already."""
    wavetank.run(*_engine(name, version, adapter, **declarations))

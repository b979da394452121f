"""wavetank.py - lets Wavetank run a Raft library of yours.

    class Server(wavetank.Server):  # one node of the cluster: your glue, see below
        ...

    wavetank.run(wavetank.About("my raft", "1.0", messages={...}), Server)

Wavetank starts this program (`wavetank run --engine "python3 main.py" ...`) and is its network, its
disks, its clock and its clients.  It writes a call as one line of JSON, and this module has the
Server do it and writes what the Server answers.  Nothing here needs to be changed.

What the program prints goes to standard error, where Wavetank shows it when something went wrong.
"""
from __future__ import annotations

import abc
import base64
import json
import os
import sys
import traceback
from dataclasses import dataclass, field
from typing import Any, Callable, Dict, Iterator, List, Optional, Tuple

# ---- what is spoken of ---------------------------------------------------------------


@dataclass(frozen=True)
class EntryID:
    """The place of an entry in the log; 0@0 is the place before the first."""

    index: int = 0
    term: int = 0


@dataclass(frozen=True)
class Members:
    """Who belongs to the cluster.  outgoing: the old voters, during joint consensus, which goes on
    until somebody says "leave" if manual_leave is set."""

    voters: List[str] = field(default_factory=list)
    outgoing: List[str] = field(default_factory=list)
    learners: List[str] = field(default_factory=list)
    manual_leave: bool = False


@dataclass(frozen=True)
class Entry:
    """An entry of the log.  kind: "command"; "noop", a leader's own; "config", a change of members,
    whose data is your library's and whose members may be given if they are known already."""

    term: int
    data: bytes = b""
    kind: str = "command"
    members: Optional[Members] = None


@dataclass(frozen=True)
class Snapshot:
    """The application's state, up to the entry `last`."""

    last: EntryID
    data: bytes
    members: Members


@dataclass(frozen=True)
class Disk:
    """What a node finds when it boots.  entries: all behind the snapshot, or from index 1 on."""

    term: int
    vote: str  # "": none
    entries: List[Entry]
    snapshot: Optional[Snapshot] = None
    commit: int = 0  # if your library has it saved


@dataclass(frozen=True)
class Node:
    """What a node is told when it boots, for the first time or after a crash.  Times are
    microseconds."""

    name: str
    nodes: List[str]  # all that there will ever be
    members: Members  # with an empty log
    disk: Disk
    election: Tuple[int, int]
    heartbeat: int
    pre_vote: bool
    check_quorum: bool
    lease_reads: bool
    seed: int  # for the library's random numbers
    disruption_guard: bool = False  # if About.can has it
    limits: Dict[str, int] = field(default_factory=dict)  # those of About.can; 0: no limit

    def id(self, name: str) -> int:
        """The number of a node, for libraries that have no names: from 1 on; 0 for ""."""
        return self.nodes.index(name) + 1 if name else 0

    def name_of(self, id: int) -> str:
        """The node with that number; "" for 0."""
        return self.nodes[id - 1] if id else ""


@dataclass(frozen=True)
class Message:
    """raw: the bytes that its sender gave to Answer.send().  If it gave none, or if a scenario
    forged the message, it has term and the values that About.messages names."""

    sender: str
    type: str
    raw: bytes = b""
    term: int = 0
    values: Dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class About:
    """What Wavetank should know about your library.

    messages: for each type of message its values, which Wavetank shows in pictures and reports;
    their kinds are number, yesno, entry (an EntryID), entries, members, bytes.  With the thesis's
    names (RequestVote, AppendEntries, ...) scenarios know them, too.
    members_count: a change of members counts once its entry is "appended", "durable" or "applied".
    no_op: a leader begins its term with an entry of its own; if not, Wavetank proposes one.
    always_guards_leader: a node that hears a leader never votes for another (thesis 4.2.3).
    always_checks_quorum: a leader that hears no majority steps down (thesis 6.2).
    synchronous_writes: each write is durable before the next action of the same answer.
    ordered_links: a link may lose messages, but never reorders or duplicates them, as with TCP.
    always_pre_vote: pre-vote (thesis 9.6) cannot be switched off.
    commits_with_half: half of an even number of voters can commit an entry.
    stops_when_removed: a server shuts down when it learns of its removal.
    leases_all_reads: with lease reads on, the library uses its lease for every read.
    stale_lease_reads: the library documents its lease reads as not linearizable.
    settings: where the adapter departs from the library's defaults: "PreVote=true if pre_vote=on".
    reset: all state is in the servers, so one process can serve many runs of a search.
    can: "learners", "demote", "joint", "pre_vote", "check_quorum", "lease_read", "forged"; "disruption_guard",
    and the limits that it keeps: "batch_max", "batch_bytes_max", "pipeline_max",
    "inflight_bytes_max", "log_max", "catch_up_rounds".  What your Server has functions for is known
    without that.  With "busy", answer() is called only after the last message of a busy server.
    deterministic: the same calls give the same answers.  Wavetank holds it to that.
    """

    name: str
    version: str
    messages: Dict[str, Dict[str, str]]
    members_count: str = "appended"
    no_op: bool = True
    always_guards_leader: bool = False
    always_checks_quorum: bool = False
    deterministic: bool = True
    can: Tuple[str, ...] = ()
    reset: bool = False
    synchronous_writes: bool = False
    ordered_links: bool = False
    always_pre_vote: bool = False
    commits_with_half: bool = False
    stops_when_removed: bool = False
    stale_lease_reads: bool = False
    leases_all_reads: bool = False
    settings: Tuple[str, ...] = ()


# ---- what you write ------------------------------------------------------------------


class Server(abc.ABC):
    """One node.  It is made anew whenever the node boots, and forgotten in a crash.

    Each function may return a text that says why it does nothing, such as "not_leader".  After each
    of them answer() is called.

    Write these as well if your library can do it:
        campaign(), step_down()             stand for election now; stop leading
        transfer(to)                        hand leadership over; to "": whoever is furthest
        read(ticket, lease)                 Answer.ready() says when it may be answered
        change(ticket, change, who, members)
                                            add_voter, add_learner, promote, demote, remove: who;
                                            reconfigure: members; leave (joint consensus)
        snapshot(last, data, members)       the application was saved; the log up to there may go
        shutdown()                          a clean shutdown; the last answer may write and send
    """

    @abc.abstractmethod
    def __init__(self, node: Node) -> None:
        """Takes up from what stands in node.disk."""

    @abc.abstractmethod
    def receive(self, message: Message) -> Optional[str]:
        """A message arrived."""

    @abc.abstractmethod
    def timer(self, name: str) -> Optional[str]:
        """The "election" or "heartbeat" timer that Answer.start_timer() started has run out."""

    @abc.abstractmethod
    def written(self, last: EntryID) -> Optional[str]:
        """The next write is durable, and the log up to `last`.  Each answer that writes anything
        is one write."""

    @abc.abstractmethod
    def propose(self, data: bytes) -> Optional[str]:
        """A client's command, to be appended with just this data."""

    @abc.abstractmethod
    def answer(self, answer: Answer) -> None:
        """Tells what the library wants to be done, and how it stands now."""


class Answer:
    """How the node stands, and what it wants, in the order in which it shall be done."""

    def __init__(self) -> None:
        self.fields: Dict[str, Any] = {"do": []}

    def _do(self, what: str, **fields: Any) -> None:
        self.fields["do"].append({"do": what, **fields})

    def state(self, role: str, term: int, vote: Optional[str], leader: Optional[str],
              commit: int, members: Optional[Members] = None,
              transferring: Optional[str] = None) -> None:
        """role: follower, pre_candidate, candidate, leader.  vote, leader, transferring (to whom
        it hands over) "" or None: nobody.  members: those in force, if they can change."""
        self.fields.update(role=role, term=term, vote=vote or "", leader=leader or "",
                           commit=commit, transferring=transferring or "")
        if members:
            self.fields["members"] = members

    def save(self, term: int, vote: Optional[str], commit: int = 0) -> None:
        """Writes term and vote to the disk.  Where members count once a change is applied, the
        commit index must be saved, too, or a node comes back with members of old."""
        self._do("save", term=term, vote=vote or "", **({"commit": commit} if commit else {}))

    def append(self, index: int, entries: List[Entry]) -> None:
        """Writes entries to the disk; they replace all that stood from index on."""
        self._do("append", index=index, entries=entries)

    def send(self, to: str, type: str, term: int, raw: bytes = b"", after: str = "writes",
             **values: Any) -> None:
        """Sends a message once the disk has all "writes" so far, or "save" for term and vote
        alone, or "nothing".  raw: the library's own bytes, which arrive as they are; values: what
        About.messages names, for people."""
        self._do("send", to=to, type=type, term=term, after=after, **values,
                 **({"raw": raw} if raw else {}))

    def start_timer(self, name: str, min: Optional[int] = None, max: Optional[int] = None) -> None:
        """Starts the "election" or "heartbeat" timer anew.  It runs out once: between min and max,
        or when the scenario says."""
        self._do("timer", timer=name, **({} if max is None else {"min": min, "max": max}))

    def stop_timer(self, name: str) -> None:
        """Stops a timer."""
        self._do("timer", timer=name, stop=True)

    def install(self, last: EntryID, members: Members, data: bytes) -> None:
        """Writes a snapshot that came from the leader; it replaces log and application."""
        self._do("install", last=last, members=members, data=data.decode())

    def compact(self, last: EntryID) -> None:
        """Drops the log up to here, in the answer to snapshot()."""
        self._do("compact", last=last)

    def ready(self, ticket: int, index: int) -> None:
        """A read may be answered as soon as the entry at index is applied."""
        self._do("ready", ticket=ticket, index=index)

    def done(self, ticket: int) -> None:
        """A change of members has come to its end."""
        self._do("done", ticket=ticket)

    def refuse(self, ticket: int, why: str) -> None:
        """Fails the read or change of an earlier call, for example after a lost leadership."""
        self._do("refuse", ticket=ticket, why=why)

    def unsupported(self, what: str) -> None:
        """Ends the run as not applicable: the library cannot do `what`, such as "run alone"."""
        self.fields["unsupported"] = what


# ---- lines of JSON -------------------------------------------------------------------

PROTOCOL = 1
OPTIONAL = ("campaign", "step_down", "transfer", "change", "read", "snapshot", "shutdown")
REQUESTS = ("propose", "transfer", "read", "change")  # are refused; all else is ignored


def _write(value: Any) -> Any:
    """What JSON has no word for."""
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, EntryID):
        return f"{value.index}@{value.term}"
    if isinstance(value, Members):
        return {name: it for name, it in vars(value).items() if it or name == "voters"}
    if isinstance(value, Entry):
        if value.kind == "command":
            return {"term": value.term, "data": value.data.decode()}
        fields = {"term": value.term, "kind": value.kind}
        if value.kind == "config":
            fields.update(data=value.data, members=value.members)
        return {name: it for name, it in fields.items() if it is not None}
    raise TypeError(f"an answer cannot hold {value!r}")


_line = json.JSONEncoder(default=_write, separators=(",", ":")).encode


def _entry_id(text: str) -> EntryID:
    index, term = text.split("@")
    return EntryID(int(index), int(term))


def _members(fields: Dict[str, Any]) -> Members:
    return Members(fields.get("voters", []), fields.get("outgoing", []),
                   fields.get("learners", []), fields.get("manual_leave", False))


def _entry(fields: Dict[str, Any]) -> Entry:
    kind, data = fields.get("kind", "command"), fields.get("data", "")
    return Entry(fields["term"], base64.b64decode(data) if kind == "config" else data.encode(),
                 kind, _members(fields["members"]) if "members" in fields else None)


def _snapshot(fields: Dict[str, Any]) -> Snapshot:
    return Snapshot(_entry_id(fields["last"]), fields["data"].encode(), _members(fields["members"]))


READ: Dict[str, Callable[[Any], Any]] = {
    "entry": _entry_id, "entries": lambda list: [_entry(e) for e in list], "members": _members,
    "bytes": base64.b64decode}


def _node(call: Dict[str, Any]) -> Node:
    disk = call["disk"]
    return Node(call["node"], call["nodes"], _members(call["members"]),
                Disk(disk["term"], disk["vote"], [_entry(e) for e in disk["entries"]],
                     _snapshot(disk["snapshot"]) if disk.get("snapshot") else None,
                     disk.get("commit", 0)),
                (call["election"][0], call["election"][1]), call["heartbeat"],
                call["pre_vote"], call["check_quorum"], call.get("lease_reads", False),
                call["seed"], call.get("disruption_guard", False), call.get("limits", {}))


def _message(call: Dict[str, Any], about: About) -> Message:
    if "raw" in call:
        return Message(call["from"], call["type"], base64.b64decode(call["raw"]))
    values = {name: READ.get(kind, lambda it: it)(call[name])
              for name, kind in about.messages[call["type"]].items() if name in call}
    return Message(call["from"], call["type"], b"", call["term"], values)


_now = 0


def now() -> int:
    """The time on the clock of the node that is asked, in microseconds."""
    return _now


def _ask(server: Server, call: Dict[str, Any], about: About) -> Optional[str]:
    """Has the server do what Wavetank calls for; gives what it returns."""
    what = call["call"]
    if what == "start":
        return None
    if what == "receive":
        return server.receive(_message(call, about))
    if what == "timer":
        return server.timer(call["timer"])
    if what == "written":
        refusals = [server.written(_entry_id(call["last"])) for _ in range(call.get("writes", 1))]
        return refusals[-1]
    if what == "propose":
        return server.propose(call["data"].encode())
    function: Callable[..., Optional[str]] = getattr(server, what)
    if what == "transfer":
        return function(call["to"])
    if what == "read":
        return function(call["ticket"], call["lease"])
    if what == "change":
        return function(call["ticket"], call["change"], call.get("who", ""),
                        _members(call.get("members", {})))
    if what == "snapshot":
        snapshot = _snapshot(call)
        return function(snapshot.last, snapshot.data, snapshot.members)
    return function()


def _greet(about: About, server: Callable[[Node], Server]) -> Dict[str, Any]:
    can = [name for name in OPTIONAL if hasattr(server, name)]
    return {"protocol": PROTOCOL, "processes": "one", **vars(about),
            "can": can + list(about.can)}


def _calls() -> Iterator[Dict[str, Any]]:
    """Of Wavetank; with `--calls FILE` those that --engine-log FILE has kept, for a debugger."""
    kept = sys.argv[2] if sys.argv[1:2] == ["--calls"] else None
    if not kept and sys.stdin.isatty():
        sys.exit("Wavetank runs this program: wavetank run --engine "
                 f'"python3 {sys.argv[0]}" SCENARIO')
    for line in open(kept or 0, encoding="utf-8"):
        if not line.startswith("<"):
            yield json.loads(line.lstrip("> "))


def run(about: About, server: Callable[[Node], Server]) -> None:
    """Answers Wavetank until it has no more to ask."""
    global _now
    answers = os.fdopen(os.dup(1), "w", encoding="utf-8")
    os.dup2(2, 1)  # what the library prints is none of our answers
    servers: Dict[str, Server] = {}
    for call in _calls():
        what, node = call["call"], call.get("node", "")
        _now = call.get("now", 0)
        answer = Answer()
        try:
            if what == "hello":
                answer.fields = _greet(about, server)
            elif what == "reset":
                servers.clear()
            elif what == "stop":
                servers.pop(node, None)
            else:
                if what == "start":
                    servers[node] = server(_node(call))
                refusal = _ask(servers[node], call, about)
                if not ("busy" in about.can and call.get("more")):
                    servers[node].answer(answer)
                if refusal:
                    answer.fields["refused" if what in REQUESTS else "ignored"] = refusal
            print(_line(answer.fields), file=answers, flush=True)
        except Exception as error:
            traceback.print_exc()
            sys.exit(f"{node or 'the program'} failed at the call '{what}': "
                     f"{type(error).__name__}: {error}")

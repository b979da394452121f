"""Rebuilds from a trace each node's log and terms, and who has heard of them.  It judges nothing.

An entry points to the one before it, and equal chains are one object.  So `is` compares two logs
from their first entry on, and a snapshot stands for the chain that it was made of.  Nothing is ever
dropped, however long the run is."""

from collections.abc import Iterator
from dataclasses import dataclass, field

from stored_trace import Event, Point, Unreadable, point_of


@dataclass(eq=False)
class Entry:
    before: Entry | None = field(default=None, repr=False)
    index: int = 0
    term: int = 0
    text: str = ""
    author: str = ""  # the node that had it first
    written_at: int = 0  # the event of that
    is_heard: bool = False  # by another node than its author, or by a client
    successors: dict[tuple[int, str], Entry] = field(default_factory=dict, repr=False)

    def __str__(self) -> str:
        return f"{self.index}@{self.term} {self.text}"

    def followed_by(self, term: int, text: str) -> Entry:
        if (term, text) not in self.successors:
            self.successors[term, text] = Entry(self, self.index + 1, term, text)
        return self.successors[term, text]

    def detach(self) -> None:
        """An equal entry that is written from now on is another one."""
        assert self.before
        self.before.successors.pop((self.term, self.text), None)

    def attach(self) -> None:
        assert self.before
        self.before.successors[self.term, self.text] = self

    def backwards(self) -> Iterator[Entry]:
        """This entry and all before it."""
        entry = self
        while entry.before:
            yield entry
            entry = entry.before

    def become_known(self) -> None:
        for entry in self.backwards():
            if entry.is_heard:
                break
            entry.is_heard = True


Log = list[Entry]  # by index, so it begins with the empty chain


def holds(log: Log, entry: Entry) -> bool:
    return entry.index < len(log) and log[entry.index] is entry


@dataclass(eq=False)
class Stay:
    """One node's stay in one term."""

    term: int
    heard_at: int = 0  # when a message of it last arrived, or a client got `ok` from its leader
    is_lost: bool = False  # the node has crashed, and its disk does not have it any more
    has_committed: bool = False  # as its leader


@dataclass(eq=False)
class Node:
    name: str
    log: Log
    has_had: dict[Point, Entry]  # all that a restart or a snapshot can name
    stays: list[Stay] = field(default_factory=lambda: [Stay(0)])  # those that are not lost
    leads: bool = False
    runs: bool = True

    @property
    def term(self) -> int:
        return self.stays[-1].term

    def entry_at(self, index: int) -> Entry:
        """A node with a bug may commit or apply beyond the end of its log."""
        return self.log[min(index, len(self.log) - 1)]


@dataclass
class LogChange:
    removed: Log
    added: Log


class Cluster:
    def __init__(self, names: list[str]) -> None:
        empty = Entry()
        self.nodes = {name: Node(name, [empty], {(0, 0): empty}) for name in names}
        self.backups: dict[int, dict[Point, Entry]] = {}
        self.sent_in: dict[int, Stay] = {}  # by message
        self.last_sender: dict[str, Node] = {}  # by receiver

    def follow(self, node: Node, event: Event) -> LogChange | None:
        kind, state = event["kind"], event.get("state", {})
        if kind in ("send", "duplicate", "deliver"):
            self.follow_message(node, event)
        elif kind == "disk" and event["op"] == "backup":
            self.backups[event["seq"]] = dict(node.has_had)
        elif kind == "response":
            self.tell_client(node, event)
        elif kind == "commit":
            node.stays[-1].has_committed |= node.leads
        elif kind == "crash":
            node.leads = node.runs = False
        elif kind == "restart":
            self.restart(node, event)
        if state.get("term", node.term) != node.term:
            node.stays.append(Stay(state["term"]))
            node.leads = False
        if "role" in state:
            node.leads = state["role"] == "leader"
        if kind in ("append", "truncate") or "last" in state:
            return self.set_log(node, self.end_of_log(node, event), event["seq"])
        return None

    def follow_message(self, node: Node, event: Event) -> None:
        if event["kind"] == "send":
            stay = node.stays[-1]
            if event["term"] == stay.term and "forged" not in event:
                self.sent_in[event["id"]] = stay
        elif event["kind"] == "deliver":
            self.last_sender[node.name] = self.nodes[event["from"]]
            if event["id"] in self.sent_in:
                self.sent_in[event["id"]].heard_at = event["seq"]
        elif event["id"] in self.sent_in:
            self.sent_in[event["copy"]] = self.sent_in[event["id"]]

    def tell_client(self, node: Node, response: Event) -> None:
        """A success tells the client of its entry, and of all terms of a node that leads."""
        if response["status"] != "ok":
            return
        if node.leads and node.stays[-1].has_committed:
            for stay in node.stays:
                stay.heard_at = stay.heard_at or response["seq"]
            node.stays[-1].heard_at = response["seq"]
        if entry := node.has_had.get(point_of(response.get("at", "0@0"))):
            entry.become_known()

    def restart(self, node: Node, event: Event) -> None:
        node.runs = True
        if "copied" in event:
            node.has_had.update(self.backups[event["copied"]])
        term, last_term = event["state"]["term"], point_of(event["state"]["last"])[1]
        has_other_disk = "copied" in event or event.get("how") == "wiped"
        for stay in node.stays:
            stay.is_lost = stay.term > (last_term if has_other_disk else term)
        node.stays = [stay for stay in node.stays if not stay.is_lost]

    def end_of_log(self, node: Node, event: Event) -> Entry:
        """The last entry of the node's log after this event."""
        if event["kind"] == "truncate":
            return node.entry_at(event["index"] - 1)
        told = event.get("state", {}).get("last")  # absent if it has not changed
        last = point_of(told) if told else (node.log[-1].index, node.log[-1].term)
        if event["kind"] == "append":
            if event["index"] > len(node.log):
                raise Unreadable(f"event {event['seq']} appends behind a gap")
            end = node.log[event["index"] - 1]
            for text in event["entries"]:
                end = end.followed_by(point_of(text)[1], text.partition(" ")[2])
            for kept in node.log[end.index + 1:last[0] + 1]:  # only a bug keeps these
                end = end.followed_by(kept.term, kept.text)
            return end
        # The entries behind a snapshot are the receiver's own.
        is_received = event["kind"] == "snapshot" and last[0] <= point_of(event["point"])[0]
        source = self.last_sender.get(node.name, node) if is_received else node
        if last not in source.has_had:
            raise Unreadable(f"event {event['seq']} names an entry that {source.name} never had")
        return source.has_had[last]

    def set_log(self, node: Node, end: Entry, seq: int) -> LogChange:
        added = []
        while not holds(node.log, end):
            added.append(end)
            assert end.before  # every log holds the empty chain
            end = end.before
        change = LogChange(node.log[end.index + 1:], added[::-1])
        node.log[end.index + 1:] = change.added
        for entry in change.removed:
            if not entry.is_heard:  # whoever writes an equal entry later has not heard of this one
                entry.author = ""
        for entry in change.added:
            node.has_had[entry.index, entry.term] = entry
            if not entry.author:
                entry.author, entry.written_at = node.name, seq
            entry.is_heard |= entry.author != node.name
        return change


@dataclass(eq=False)
class Leadership:
    node: Node
    stay: Stay
    log: Log  # when it was elected
    began_at: int
    heard_at: int = 0  # that of its stay, when it ended
    committed_at: int = 0  # its latest commit
    ended_at: int = 0

    @property
    def term(self) -> int:
        return self.stay.term


@dataclass(frozen=True)
class Release:
    """A restart with `accepting loss` or `forcing config`."""

    seq: int
    term: int  # in which the node has started

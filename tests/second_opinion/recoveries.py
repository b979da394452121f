"""Works out what each recovery may give up, and compares Wavetank's list of writes with that.

    review = review_recoveries(read_trace(path))
    breaches = review.breaches | judge_figure_3(review.trace)

It reads only logs, disks and the operator's restarts.  The result is a trace with events of the
kind `given_up`, which the two judges follow.  These have the fields of Wavetank's event `loss`,
which is a claim here, and excuses nothing."""

from collections import defaultdict
from dataclasses import dataclass, replace

import excuses
from cluster_past import Cluster, Entry, Log, Node, holds
from stored_trace import Event, Trace, point_of

LOST_SILENTLY, NEEDLESSLY_GIVEN_UP = "a lost write is listed", "only a lost write is listed"
Effect = tuple[Entry, str]  # a plain write's entry and "", or a session's first entry and a request


@dataclass
class Write:
    """An acknowledged one."""

    name: str
    effect: Effect
    index: int  # at which it has taken effect
    was_given_up: bool = False
    listed_by: int = 0  # Wavetank's event, unless another has brought it back


@dataclass
class Review:
    trace: Trace
    breaches: dict[str, str]


def voters_of(config: str) -> list[set[str]]:
    """One set, or two in a joint configuration."""
    return [set(part.split()) for part in config.partition(" learners ")[0].split(" | ")]


def effect_of(entry: Entry, log: Log) -> Effect:
    """The attempts of a session's request have the same text: 'request "SESSION SERIAL …"'."""
    session = entry.text.removeprefix('request "').partition(" ")[0]
    is_in_session = session.isdigit() and int(session) < len(log)
    return (log[int(session)], entry.text) if is_in_session else (entry, "")


class Reviewer:
    def __init__(self, trace: Trace) -> None:
        self.cluster = Cluster(trace.header["nodes"])
        self.caused_by: dict[int, list[Event]] = defaultdict(list)
        for event in trace.events:
            if event["kind"] in ("restart", "truncate"):
                self.caused_by[event.get("cause", 0)].append(event)
        self.history: Log = list(next(iter(self.cluster.nodes.values())).log)  # all is committed
        self.given_up: dict[Entry, float] = {}  # with the event of that
        self.durable: dict[str, int] = defaultdict(int)
        # Since a recovery, until the cluster commits again: the most that each node has held.
        self.held: dict[str, int] = {}
        self.accepted_at = 0  # the latest such restart
        self.voters: list[set[str]] = []
        self.requests: dict[int, Event] = {}
        self.writes: dict[tuple[str, str], Write] = {}  # by name and entry, as Wavetank lists them
        self.took_effect: dict[Effect, list[Entry]] = defaultdict(list)
        self.events: list[Event] = []
        self.breaches: dict[str, str] = {}

    def shared(self, log: Log, last: int) -> int:
        """How much of the history the log has, up to the index `last`."""
        index = min(last, len(log) - 1, len(self.history) - 1)
        while log[index] is not self.history[index]:
            index -= 1
        return index

    def held_by(self, node: Node) -> int:
        return self.shared(node.log, len(node.log) if node.runs else self.durable[node.name])

    def place_of(self, effect: Effect) -> int:
        """The index at which the history has this effect, or 0."""
        entries = self.took_effect[effect] if effect[1] else [effect[0]]
        return next((entry.index for entry in entries if holds(self.history, entry)), 0)

    # ---- what may be given up ----

    def give_up(self, kept: int, event: Event, regained: Log) -> None:
        """A restored log may go on with what one recovery, or several, had given up."""
        own: Event = {"kind": "given_up", "seq": event["seq"] - 0.5, "node": event["node"],
                      "kept": kept, "requests": []}
        for write in self.writes.values():
            if self.place_of(write.effect) > kept:
                write.was_given_up = True
                own["requests"].append(write.name)
        for entry in self.history[kept + 1:]:
            self.given_up[entry] = own["seq"]
        if len(self.history) > kept + 1:
            self.history[kept + 1].detach()
        self.history[kept + 1:] = regained
        self.events.append(own)
        for entry in regained:
            entry.attach()
            undone = self.given_up.pop(entry)
            if own.setdefault("undoes", undone) != undone:
                own = {**own, "seq": (own["seq"] + event["seq"]) / 2, "kept": entry.index - 1,
                       "requests": [], "undoes": undone}
                self.events.append(own)
            own["regained"] = entry.index

    def last_kept_by(self, restart: Event) -> int:
        """A library's tool may cut the log while it forces the members."""
        cuts = [e["index"] - 1 for e in self.caused_by[restart["seq"]] if e["kind"] == "truncate"]
        return min([point_of(restart["state"]["last"])[0], *cuts * ("forced" in restart)])

    def accept_loss(self, node: Node, restart: Event) -> None:
        self.voters = voters_of(restart["state"].get("config", " ".join(self.cluster.nodes)))
        self.accepted_at = restart["seq"]
        last = self.last_kept_by(restart)
        own = self.shared(node.log, last)
        others = [self.held_by(other) for other in self.cluster.nodes.values()
                  if other is not node and other.runs
                  and not excuses.is_shut_out(other.name, restart, self.voters[-1])]
        others += [self.shared(self.cluster.nodes[e["node"]].log, point_of(e["state"]["last"])[0])
                   for e in self.caused_by[restart.get("cause", -1)]
                   if e["seq"] > restart["seq"] and "forced" in e and "copied" not in e]
        kept = max([own, *others])
        regained = []
        for entry in node.log[kept + 1:last + 1] if own == kept else ():
            if entry not in self.given_up:
                break
            regained.append(entry)
        if regained or kept < len(self.history) - 1:
            self.give_up(kept, restart, regained)
        self.held = {name: self.held_by(other) for name, other in self.cluster.nodes.items()}
        self.held[node.name] = self.shared(node.log, last)

    def elect(self, leader: Node, event: Event) -> None:
        kept = self.held_by(leader)
        lacking = {name for name, held in self.held.items() if held <= kept}
        if kept < len(self.history) - 1 and excuses.is_left_to_next_leader(lacking, self.voters):
            self.give_up(kept, event, [])

    def commit(self, node: Node, last: int, event: Event) -> None:
        kept = self.shared(node.log, last)
        self.history[kept + 1:] = node.log[kept + 1:last + 1]
        is_by_forcing = self.held and event.get("cause") == self.accepted_at
        self.held = self.held | {node.name: last} if is_by_forcing else {}

    # ---- the writes ----

    def acknowledge(self, node: Node, response: Event) -> None:
        request = self.requests[response["id"]]
        entry = node.has_had.get(point_of(response.get("at", "0@0")))
        is_write = request["command"].split()[0] not in ("read", "snapshot")
        if entry and is_write and entry.text.startswith(("command", "request")):
            name, effect = request["name"] or str(request["id"]), effect_of(entry, node.log)
            self.writes[name, response["at"]] = Write(name, effect,
                                                      self.place_of(effect) or entry.index)

    def note_effect(self, node: Node, entry: Entry) -> None:
        effect = effect_of(entry, node.log)
        if entry in self.took_effect[effect]:
            return
        self.took_effect[effect].append(entry)
        for write in self.writes.values() if self.given_up else ():
            if write.effect == effect and not write.listed_by:
                write.index = entry.index

    def read_claim(self, loss: Event) -> None:
        for write in self.writes.values():
            if write.listed_by == loss.get("undoes") and write.index <= loss["regained"]:
                write.listed_by = 0
        for listed in zip(loss.get("requests", ()), loss.get("entries", ()), strict=False):
            if listed in self.writes:
                self.writes[listed].listed_by = loss["seq"]

    def compare_with_claims(self) -> None:
        for write in self.writes.values():
            if write.listed_by and not write.was_given_up:
                self.breaches.setdefault(NEEDLESSLY_GIVEN_UP, f"event {write.listed_by}: no "
                                         f"recovery may give up the write {write.name}")
            if write.was_given_up and not write.listed_by and not self.place_of(write.effect):
                self.breaches.setdefault(LOST_SILENTLY, f"the write {write.name} has no effect at "
                                         "the end, and is not listed as given up")

    # ---- the events ----

    def take(self, node: Node, event: Event) -> None:
        kind, led = event["kind"], node.leads
        self.cluster.follow(node, event)
        if "durable" in event.get("state", ()):
            self.durable[node.name] = event["state"]["durable"]
            if self.held and kind == "disk":
                self.held[node.name] = max(self.held[node.name],
                                           self.shared(node.log, self.durable[node.name]))
        if kind == "restart" and "accepts_loss" in event:
            self.accept_loss(node, event)
        elif node.leads and not led and self.held:
            self.elect(node, event)
        elif kind == "commit" and not holds(self.history, last := node.entry_at(event["to"])):
            self.commit(node, last.index, event)
        elif kind == "apply" and event.get("took") == "yes":
            self.note_effect(node, node.entry_at(event["to"]))
        elif kind == "request":
            self.requests[event["id"]] = event
        elif kind == "response" and event["status"] == "ok":
            self.acknowledge(node, event)
        elif kind == "loss":
            self.read_claim(event)


def review_recoveries(trace: Trace) -> Review:
    """It may raise Unreadable."""
    if not any(event["kind"] == "loss" or "accepts_loss" in event for event in trace.events):
        return Review(trace, {})
    reviewer = Reviewer(trace)
    for event in trace.events:
        if node := reviewer.cluster.nodes.get(event["node"]):
            reviewer.take(node, event)
        reviewer.events.append(event)
    if trace.footer.get("result") == "passed" and not trace.violation:
        reviewer.compare_with_claims()
    return Review(replace(trace, events=reviewer.events), reviewer.breaches)

"""The first judge: the five properties of Figure 3 of the Raft paper, taken literally.

    breaches = judge_figure_3(read_trace(path))  # {"Election Safety": "event 61: n1 and n2 …"}

It deliberately has no early checks of votes, quorums or disks.  It sees a bug only once that has
broken one of the five properties.  Only the events of recoveries.py give up entries."""

from collections import defaultdict

import excuses
from cluster_past import Cluster, Entry, Leadership, LogChange, Node, Release, holds
from stored_trace import Event, Point, Trace, Unreadable, is_release, point_of


class Judge:
    def __init__(self, header: Event, footer: Event) -> None:
        if "leaders_ordered_by_node" in header:
            raise Unreadable("Figure 3 does not describe an engine with several leaders in a term")
        self.header, self.footer = header, footer
        self.cluster = Cluster(header["nodes"])
        self.leaderships: list[Leadership] = []
        self.in_office: dict[str, Leadership] = {}
        self.entries_at: dict[Point, list[Entry]] = defaultdict(list)
        self.committed: dict[Entry, int] = {}  # with the term of its first commit
        self.applied: dict[int, Entry] = {}
        self.given_up: dict[int, dict[Entry, int]] = {}  # parts of `committed`, by their loss
        self.releases: list[Release] = []
        self.regained = 0  # the last index that a second recovery has brought back
        self.seq = 0
        self.breaches: dict[str, str] = {}
        # A message that is still in flight may yet tell another node of such a leadership.
        self.breaches_if_heard: list[tuple[Leadership, str, str]] = []

    def breach(self, name: str, evidence: str) -> None:
        self.breaches.setdefault(name, f"event {self.seq}: {evidence}")

    def breach_with(self, leadership: Leadership, name: str, evidence: str) -> None:
        if excuses.is_released_leadership(leadership, self.releases):
            return
        if excuses.is_unheard_leadership(leadership):
            self.breaches_if_heard.append((leadership, name, f"event {self.seq}: {evidence}"))
        else:
            self.breach(name, evidence)

    def is_uncompared(self, entry: Entry) -> bool:
        return excuses.is_uncompared(entry.index, self.regained, self.footer)

    # ---- the five properties ----

    def election_safety(self, new: Leadership) -> None:
        """At most one leader can be elected in a given term."""
        for old in self.leaderships:
            if old.term == new.term:
                self.breach_with(old, "Election Safety",
                                 f"{new.node.name} is elected in term {new.term}, as "
                                 f"{old.node.name} was at event {old.began_at}")

    def leader_append_only(self, node: Node, change: LogChange) -> None:
        """A leader never overwrites or deletes entries in its log."""
        if node.leads and change.removed:
            self.breach("Leader Append-Only", f"the leader {node.name} removes {change.removed[0]}")

    def log_matching(self, node: Node, entry: Entry) -> None:
        """Two logs with an entry of the same index and term are identical up to it."""
        for rival in self.entries_at[entry.index, entry.term]:
            older, newer = sorted((entry, rival), key=lambda one: one.written_at)
            if rival is entry or excuses.is_released_entry(older, newer, self.releases):
                continue
            for other in self.cluster.nodes.values():
                if other.runs and holds(other.log, rival):
                    self.breach("Log Matching", f"the logs of {node.name} and {other.name} differ "
                                f"up to {entry.index}@{entry.term}")

    def leader_completeness(self, entry: Entry, leadership: Leadership) -> None:
        """An entry that is committed in a term is in the logs of the leaders of higher terms."""
        if leadership.term <= self.committed[entry] or holds(leadership.log, entry):
            return
        if not excuses.was_gone_before(leadership, entry):
            self.breach_with(leadership, "Leader Completeness",
                             f"{leadership.node.name} was elected in term {leadership.term} "
                             f"without {entry}, committed in term {self.committed[entry]}")

    def state_machine_safety(self, node: Node, last: Entry) -> None:
        """No two servers apply different entries at an index."""
        for entry in last.backwards():
            if self.applied.get(entry.index) is entry or self.is_uncompared(entry):
                break
            first = self.applied.setdefault(entry.index, entry)
            if (first.term, first.text) != (entry.term, entry.text):
                self.breach("State Machine Safety", f"{node.name} applies {entry} after {first}")

    # ---- the events ----

    def take(self, event: Event) -> None:
        self.seq, kind = event["seq"], event["kind"]
        node = self.cluster.nodes.get(event["node"])
        if not node:
            return
        change = self.cluster.follow(node, event)
        if kind == "restart" and is_release(event):
            self.releases.append(Release(self.seq, node.term))
        if change:
            self.change_log(node, change, event)
        if node.leads != (node.name in self.in_office):
            self.change_office(node, event)
        if kind == "commit":
            self.commit(node, node.entry_at(event["to"]))
        elif kind == "apply":
            self.state_machine_safety(node, node.entry_at(event["to"]))
        elif kind == "snapshot" and event["op"] in ("installed", "restored"):
            self.state_machine_safety(node, node.entry_at(point_of(event["point"])[0]))
        elif kind == "given_up":
            self.give_up(event)

    def change_log(self, node: Node, change: LogChange, event: Event) -> None:
        self.leader_append_only(node, change)
        is_restart = event["kind"] == "restart"
        if is_restart:
            self.forget([e for e in change.removed if excuses.is_unheard_entry(e, event)])
        for entry in change.added:
            if entry not in self.entries_at[entry.index, entry.term]:
                self.entries_at[entry.index, entry.term].append(entry)
        for entry in node.log[1:] if is_restart else change.added:
            if len(self.entries_at[entry.index, entry.term]) > 1:
                self.log_matching(node, entry)

    def change_office(self, node: Node, event: Event) -> None:
        if not node.leads:
            ended = self.in_office.pop(node.name)
            ended.ended_at, ended.heard_at = self.seq, ended.stay.heard_at
            return
        new = Leadership(node, node.stays[-1], list(node.log), self.seq)
        if not excuses.is_resumed(event, self.header):
            self.election_safety(new)
        self.leaderships.append(new)
        self.in_office[node.name] = new
        for entry in self.committed:
            self.leader_completeness(entry, new)

    def commit(self, node: Node, last: Entry) -> None:
        if node.leads:
            self.in_office[node.name].committed_at = self.seq
        for entry in last.backwards():
            if entry in self.committed or self.is_uncompared(entry):
                break
            self.committed[entry] = node.term
            for leadership in self.leaderships:
                self.leader_completeness(entry, leadership)

    def forget(self, entries: list[Entry]) -> None:
        for entry in entries:
            self.committed.pop(entry, None)
            if self.applied.get(entry.index) is entry:
                del self.applied[entry.index]

    def give_up(self, loss: Event) -> None:
        self.regained = loss.get("regained", min(self.regained, loss["kept"]))
        self.given_up[self.seq] = {entry: term for entry, term in self.committed.items()
                                   if excuses.is_given_up(entry.index, loss)}
        self.forget([entry for entry in (*self.committed, *self.applied.values())
                     if excuses.is_given_up(entry.index, loss)])
        for entry, term in self.given_up.get(loss.get("undoes", 0), {}).items():
            if entry.index <= loss["regained"]:
                self.committed[entry] = term
                self.applied[entry.index] = entry


def judge_figure_3(trace: Trace) -> dict[str, str]:
    """The broken properties, each with its first evidence.  It may raise Unreadable."""
    judge = Judge(trace.header, trace.footer)
    for event in trace.events:
        judge.take(event)
    for leadership, name, evidence in judge.breaches_if_heard:
        if not excuses.is_unheard_leadership(leadership):
            judge.breaches.setdefault(name, evidence)
    return judge.breaches

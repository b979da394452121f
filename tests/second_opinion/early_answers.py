"""A part of the first judge: a write that is acknowledged before its commit must stay possible.

    breaches = judge_early_answers(read_trace(path))  # {"acknowledged": "event 72: …"}

Such an answer normally ends the run, so this matters only under a waiver.  The write is lost once
no log can hold both its entry and the committed ones."""

from cluster_past import Cluster, Entry
from stored_trace import Trace, point_of

ACKNOWLEDGED = "acknowledged"


def can_share_a_log(one: Entry, other: Entry) -> bool:
    shorter, longer = sorted((one, other), key=lambda entry: entry.index)
    return any(entry is shorter for entry in longer.backwards())


def early_answers_of(trace: Trace) -> set[int]:
    """The numbers of the successful responses whose index no node had committed."""
    highest, early = 0, set()
    for event in trace.events:
        if event["kind"] == "commit":
            highest = max(highest, event["to"])
        is_success = event["kind"] == "response" and event["status"] == "ok"
        if is_success and point_of(event.get("at", "0@0"))[0] > highest:
            early.add(event["seq"])
    return early


def judge_early_answers(trace: Trace) -> dict[str, str]:
    """The breach with its first evidence, or nothing.  It may raise Unreadable."""
    early = early_answers_of(trace)
    if not early:
        return {}
    cluster = Cluster(trace.header["nodes"])
    promised: list[Entry] = []
    committed = Entry()  # the last one
    for event in trace.events:
        node = cluster.nodes.get(event["node"])
        if not node:
            continue
        cluster.follow(node, event)
        if event["kind"] == "commit" and event["to"] > committed.index:
            committed = node.entry_at(event["to"])
        elif event["seq"] in early and point_of(event["at"]) in node.has_had:
            promised.append(node.has_had[point_of(event["at"])])
        else:
            continue
        for entry in promised:
            if committed.index and not can_share_a_log(entry, committed):
                evidence = f"{entry} is acknowledged, but {committed} is committed"
                return {ACKNOWLEDGED: f"event {event['seq']}: {evidence}"}
        promised = [entry for entry in promised if entry.index > committed.index]
    return {}

"""A part of the first judge: at the end, some node or message holds each acknowledged write.

    breaches = judge_lost_writes(review_recoveries(read_trace(path)).trace)

Only the events of recoveries.py give up a write.  A backup holds nothing here.  A damaged disk
counts as whole, so Wavetank may see a loss that this judge does not."""

from cluster_past import Cluster, Entry, holds
from recoveries import Effect, effect_of
from stored_trace import Trace, has_ended, last_in_flight, point_of

WRITE_STAYS = "an acknowledged write stays"


def judge_lost_writes(trace: Trace) -> dict[str, str]:
    """The breach with its first evidence, or nothing.  It may raise Unreadable."""
    if not has_ended(trace):
        return {}
    cluster = Cluster(trace.header["nodes"])
    writes: list[tuple[int, Entry, Effect]] = []  # each with the event of its answer
    committed = 0
    early = set()
    for event in trace.events:
        node = cluster.nodes.get(event["node"])
        if not node:
            continue
        cluster.follow(node, event)
        if event["kind"] == "commit":
            committed = max(committed, event["to"])
        elif event["kind"] == "given_up":
            writes = [write for write in writes if write[1].index <= event["kept"]]
        elif event["kind"] == "restart" and "accepts_loss" in event:
            writes = [write for write in writes if write[0] not in early]
        elif event["kind"] == "response" and event["status"] == "ok":
            entry = node.has_had.get(point_of(event.get("at", "0@0")))
            if entry and entry.text.startswith(("command", "request")):
                writes.append((event["seq"], entry, effect_of(entry, node.log)))
                if entry.index > committed:
                    early.add(event["seq"])
    logs = [node.log for node in cluster.nodes.values()]
    for seq, entry, effect in writes:
        if any(holds(log, entry) for log in logs):
            continue
        has_other_attempt = any(effect_of(e, log) == effect for log in logs for e in log)
        may_be_in_flight = seq in early and last_in_flight(trace) > entry.written_at
        if not has_other_attempt and not may_be_in_flight:
            return {WRITE_STAYS: f"event {seq}: {entry} is acknowledged, and in no log at the end"}
    return {}

"""Claims about what a line of the scenario has done to a message or a node during the wait.

    `cut n1 -> n2` (line 4) made n2 miss an AppendEntries from n1.

Each must be true of that line, and must have mattered after the wait had begun (periods.py)."""

from typing import Any

from context import Context
from fault_claims import command_of, faults_of, writes_meet
from grammar import Place, reason
from periods import start_of_wait
from run_record import LOG_REQUESTS, NEVER, Fault

Event = dict[str, Any]
LINE = r"<command> \(<at>\) (?:had )?"


def has_missed_heartbeat(c: Context) -> bool:
    """News of a commit travels with the next call.  If none has left between the append and the
    commit, then a sooner commit would have been told by the same one."""
    commit = c.run.commits[c.entry]
    leader = commit["node"]
    append, _ = c.run.entry(leader, c.entry[0], commit["seq"])
    is_on_the_way = any(
        (f.node, f.peer) in ((c.lagging, ""), (leader, c.lagging))
        or ((f.kind, f.node) == ("paused", leader) and f.began > commit["seq"])
        for f in faults_of(c)
    ) or not faults_of(c)
    calls = c.find("send", leader, append["seq"], to=c.lagging, type=LOG_REQUESTS)
    is_prompt = any(append["at_us"] < e["at_us"] <= commit["at_us"] for e in calls)
    return (
        is_prompt
        or (is_on_the_way and any(e["seq"] > commit["seq"] for e in calls))
        or (is_on_the_way and "next heartbeat" not in c.paragraph)
    )


def can_matter(c: Context) -> bool:
    condition = set(c.run.event(c.failure).get("condition", "").split())
    is_about_all = condition & {"all", "equal", "converge"} and any(
        f.kind in ("down", "paused", "cut", "held") for f in faults_of(c)
    )
    return bool(not c.awaits_news or is_about_all or has_missed_heartbeat(c))


def own_faults(c: Context, *kinds: str) -> list[Fault]:
    return [f for f in c.run.faults_of_line(c.command["line"], c.now) if f.kind in kinds]


def sends(c: Context, kind: str | None, sender: str, receiver: str) -> list[Event]:
    return [e for e in c.find("send", sender, to=receiver) if kind in (None, e["type"])]


def end_of(c: Context, send: Event) -> int:
    return int(c.run.end_of(send, c.now).get("seq", NEVER))


def is_missed(c: Context, send: Event, start: int) -> bool:
    """A lost message is missed until one arrives that can take its place."""
    return not any(
        e["seq"] > send["seq"]
        and end_of(c, e) < start
        and c.run.end_of(e, c.now)["kind"] == "deliver"
        and e.get("entries", [])[:1] == send.get("entries", [])[:1]
        and e.get("match", 0) >= send.get("match", 0)
        for e in sends(c, send["type"], send["from"], send["to"])
    )


def meets(c: Context, send: Event, faults: list[Fault]) -> bool:
    """Whether one of them is on its link or its receiver while it is under way."""
    return any(
        (f.node, f.peer) in ((send["from"], send["to"]), (send["to"], ""))
        and f.began < end_of(c, send)
        and send["seq"] < f.ended
        for f in faults
    )


@reason("made it miss", LINE + r"made <n> miss an? (?:<type>|message) from <n>")
def made_miss(c: Context, text: str, at: Place, receiver: str, kind: str, sender: str) -> bool:
    command_of(c, text, at)
    faults, start = own_faults(c, "cut", "lossy", "down"), start_of_wait(c)

    def is_lost_to_it(send: Event) -> bool:
        drop = c.run.end_of(send, c.now)
        if drop.get("reason") in ("reset", "overflow"):  # any fault of its connection can do that
            return any({f.node, f.peer or f.node} <= {sender, receiver} for f in faults)
        return drop.get("kind") == "drop" and (
            meets(c, send, faults) or at.has(c.run.order_of_drop(drop))
        )

    found = sends(c, kind, sender, receiver)
    return can_matter(c) and any(is_lost_to_it(e) and is_missed(c, e, start) for e in found)


@reason("held back", LINE + r"held back an? (?:<type>|message) from <n> to <n>")
def held_back(c: Context, text: str, at: Place, kind: str, sender: str, receiver: str) -> bool:
    command_of(c, text, at)
    faults, start = own_faults(c, "held", "type held"), start_of_wait(c)
    holds = [e for e in c.find("hold") if at.has(e) and {e["from"], e["to"]} == {sender, receiver}]
    return can_matter(c) and any(
        meets(c, e, faults) or any(x["id"] <= e["id"] and x["seq"] < end_of(c, e) for x in holds)
        for e in sends(c, kind, sender, receiver)
        if end_of(c, e) > start
    )


@reason("slowed messages", LINE + r"slowed the messages from <n> to <n>")
def slowed(c: Context, text: str, at: Place, sender: str, receiver: str) -> bool:
    command_of(c, text, at)
    faults, start = own_faults(c, "slow link"), start_of_wait(c)
    return can_matter(c) and any(
        end_of(c, e) > start and meets(c, e, faults) for e in sends(c, None, sender, receiver)
    )


@reason("stalled a connection", LINE + r"stalled the TCP connection between <n> and <n>")
def stalled(c: Context, text: str, at: Place, one: str, other: str) -> bool:
    command_of(c, text, at)
    over = c.run.find("connection", until=start_of_wait(c), op=("resumed", "reset"))
    began = [f.began for f in own_faults(c, "cut", "lossy") if {f.node, f.peer} == {one, other}]
    return can_matter(c) and any(
        {e["from"], e["to"]} == {one, other} and e["seq"] not in {x.get("stall") for x in over}
        for e in c.find("connection", after=min(began), op="stalled")
    )


@reason("delayed a write", LINE + r"delayed a write to the disks? of <ns>")
def delayed_write(c: Context, text: str, at: Place, nodes: frozenset[str]) -> bool:
    command_of(c, text, at)
    faults, start = own_faults(c, "disk slow", "disk held", "reports held"), start_of_wait(c)

    def lasts(f: Fault, write: Event) -> bool:
        done = c.run.find("disk", f.node, until=start, write=write["write"], op=("durable", "lost"))
        return not done or f.ended > start and f.kind == "reports held"

    return can_matter(c) and nodes <= {
        f.node for f in faults if any(lasts(f, e) for e in writes_meet(c, f))
    }


@reason("kept from acting", LINE + r"kept <ns> from (acting|applying entries|timing out)")
def kept_from(c: Context, text: str, at: Place, nodes: frozenset[str], what: str) -> bool:
    command_of(c, text, at)
    kinds = {"acting": ("down", "paused", "thread"), "applying entries": ("app",)}
    start = start_of_wait(c)
    faults = own_faults(c, *kinds.get(what, ("drift",)))
    return can_matter(c) and nodes <= {f.node for f in faults if f.ended > start}

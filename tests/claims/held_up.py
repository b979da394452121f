"""For how long one line of a scenario can have held a wait up, judged by the trace alone.

Each message, write or stop that the line's faults have met gives a spell: two times between which
something could not go on.  A wait has been held up for most of all spells, or for a few of them
that follow each other."""

import re
from itertools import combinations, pairwise

from grammar import TIME
from run_record import NEVER, microseconds, seq_of

MOST = 0.76  # a change by a third leaves it, in either direction
CHAIN_MAX = 3
SPELLS_TRIED = 24


def start_of_wait(c):
    """When the request was made, or the entry was appended."""
    starts = [e["at_us"] for e, _, _ in c.run.origins(c.entry, c.now)[-1:]] if c.entry else []
    if c.attempt:
        starts.append(c.run.attempts_by_id[c.attempt.request["id"]][0].request["at_us"])
    return min(starts, default=0)


def spells_of_message(c, send):
    """One that is lost is missed until a further one leaves, at the latest until one arrives."""
    end = c.run.end_of(send, c.now)
    if end.get("kind") != "drop":
        return [(send["at_us"], end.get("at_us", NEVER))]
    ends = send["from"], send["to"]
    later = [e for node in ends for e in c.find("send", node, send["seq"], to=ends)]
    later.sort(key=seq_of)
    arrived = [e for e in later if c.run.end_of(e, c.now).get("kind") == "deliver"]
    times = [e["at_us"] for e in later[:2] + (arrived[:1] or [{"at_us": NEVER}])]
    # Older exchanges may end first.  The wait for the repetition then begins after those.
    own = (e for e in later if e["from"] == send["from"] and e["at_us"] > send["at_us"])
    again = next(own, {"seq": c.now, "at_us": NEVER})
    replies = c.run.find("deliver", send["from"], send["seq"], again["seq"], sender=send["to"])
    waits = [(e["at_us"], again["at_us"]) for e in replies[-1:]]
    return [(send["at_us"], us) for us in times] + waits


def messages_met(c, f):
    if f.peer:
        sends = c.find("send", f.node, to=f.peer)
    else:
        sends = c.find("send", to=f.node) if f.kind in ("down", "paused") else []
    return [
        e
        for e in sends
        if e["seq"] < f.ended
        and (end := c.run.end_of(e, c.now)).get("seq", NEVER) > f.began
        and (f.kind != "lossy" or end.get("kind") != "deliver" or c.find("connection"))
    ]


def spells_of_node(c, f):
    if f.kind not in ("disk slow", "disk held"):
        return [(c.run.time(f.began), c.run.time(f.ended) if f.ended < NEVER else NEVER)]
    done = {e["write"]: e for e in c.find("disk", f.node, op=("durable", "lost", "failed"))}
    return [
        (e["at_us"], done.get(e["write"], {"at_us": NEVER})["at_us"])
        for e in c.find("disk", f.node, op="submitted")
        if e["seq"] < f.ended and done.get(e["write"], {"seq": NEVER})["seq"] > f.began
    ]


def spells_of_line(c, line):
    faults = c.run.faults_of_line(line, c.now)
    sends = [e for f in faults for e in messages_met(c, f)]
    hit = c.find("hold") + [c.run.order_of_drop(e) | {"id": e["id"]} for e in c.find("drop")]
    sends += [c.run.sends[e["id"]] for e in hit if e["line"] == line]
    first, last = start_of_wait(c), c.run.time(c.now)
    spells = [x for e in sends for x in spells_of_message(c, e)]
    spells += [x for f in faults if not f.peer for x in spells_of_node(c, f)]
    return sorted({(max(a, first), min(b, last)) for a, b in spells if b > first and a < last})


def covered(spells):
    total = reached = 0
    for begin, end in spells:
        total += max(0, end - max(begin, reached))
        reached = max(reached, end)
    return total


def can_have_taken(c, line, time):
    spells = spells_of_line(c, line)
    if not spells and c.run.header["options"].get("network") == "tcp":
        # What a reset connection has swallowed has no events, so only the wait bounds the time.
        return time <= (c.run.time(c.now) - start_of_wait(c)) * 1.0051
    if MOST * covered(spells) <= time <= covered(spells) * 1.0051:
        return True
    # Faults that delay different voters side by side end with the first one's reply.
    others = re.findall(
        rf"\((?!line {line}\))[^()]*\) (?:ha[sd] ended, but its effect )?"
        rf"ha[sd] held this up for ({TIME})",
        c.paragraph,
    )
    if time <= covered(spells) and time in map(microseconds, others):
        return True
    # At these times another fault or another voter may take over, or a new call may begin.
    is_shared = c.awaits_news or any(
        line not in f.lines and f.began <= c.now for x in c.run.all_faults.values() for f in x
    )
    turns = {c.run.time(x) for x in c.run.turns}
    turns |= {e["at_us"] for kind in ("timer", "deliver", "drop", "disk") for e in c.find(kind)}
    parts = (
        later - earlier
        for a, b in spells[:SPELLS_TRIED]
        for earlier, later in combinations([a, *sorted(us for us in turns if a < us < b), b], 2)
        if earlier == a or later == b or is_shared
    )
    return any(map(time.is_about, parts)) or any(
        time.is_about(covered(chain))
        for size in range(1, CHAIN_MAX + 1)
        for chain in combinations(spells[:SPELLS_TRIED], size)
        if all(a[1] <= b[0] for a, b in pairwise(chain))
    )

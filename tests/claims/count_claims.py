"""Claims that count what a node did since some event."""

from collections import Counter

from grammar import reason
from message_claims import has_fields
from run_record import point

SINCE = "since event <k>"


def fired(c, nodes, timer, since):
    return sum(len(c.find("timer", x, since, timer=timer)) for x in nodes)


def has_lasted(c, time, since):
    return time.is_about(c.run.time(c.now) - c.run.time(since))


@reason(
    "answered none",
    rf"<n> received <k> <type> from <ns> {SINCE} and answered none with an? <type>"
    r"(; all had a term below its own)?",
)
def answered_none(c, node, count, kind, callers, since, reply, are_outdated):
    got = c.find("deliver", node, since, type=kind, sender=callers)
    return (
        len(got) == count
        and not c.find("send", node, since, type=reply, to=callers)
        and bool(are_outdated)
        == all(c.run.sends[e["id"]]["term"] < c.run.state(node, e["seq"] - 1).term for e in got)
    )


@reason("silent candidate", rf"<n> started <k> elections {SINCE} and sent no RequestVote to <ns>")
def silent_candidate(c, node, count, since, peers):
    return len(c.find("vote", node, since, candidate=node)) == count and not c.find(
        "send", node, since, type="RequestVote", to=peers
    )


@reason(
    "silent leader",
    rf"<n> led for <t> {SINCE}, (?:and its heartbeat timer never fired"
    r"|its heartbeat timer fired <k> times?, and it sent no AppendEntries to <ns>)",
)
def silent_leader(c, node, time, since, count, peers):
    led_us = c.run.time_with(
        lambda seq: c.run.state(node, seq).role == "leader", c.run.time(since), c.run.time(c.now)
    )
    return (
        time.is_about(led_us)
        and fired(c, [node], "heartbeat", since) == (count or 0)
        and not (peers and c.find("send", node, since, type="AppendEntries", to=peers))
    )


@reason(
    "few heartbeats",
    rf"the heartbeat timer of <n> fired <k> times {SINCE}, and it sent only <k> AppendEntries",
)
def few_heartbeats(c, node, count, since, sent):
    return (
        fired(c, [node], "heartbeat", since),
        len(c.find("send", node, since, type="AppendEntries")),
    ) == (count, sent)


@reason(
    "enough for a quorum",
    rf"<n> received <k> <type> that (?:grant the vote|acknowledge an uncommitted entry) {SINCE}, "
    r"enough for a quorum, and never (?:became (?:a )?(\w+)|committed)",
)
def enough_for_quorum(c, node, count, kind, since, role):
    """The quorum must be of one round, and have arrived before that round had ended."""
    rounds = {}
    for peer in c.run.nodes - {node}:
        for call in c.run.calls(node, peer):
            end = call.reply and c.run.end_of(call.reply, c.now)
            if (
                not end
                or end["kind"] != "deliver"
                or end["seq"] <= since
                or end["type"] != kind
                or call.is_refused
            ):
                continue
            own = [
                x.began
                for x in c.run.campaigns
                if call.request in x.requests and end["seq"] <= x.ended
            ]
            for began in own if role else [call.reply["term"]]:
                rounds.setdefault(began, []).append(peer)
    done = c.find("role", node, since, to=role) if role else c.find("commit", node, since)
    return (
        not done
        and count <= sum(map(len, rounds.values()))
        and any(c.run.is_quorum(node, {node, *x}, c.now) for x in rounds.values())
    )


@reason(
    "repeats a call",
    r"<n> sent (the same )?<type>(?: with prev <e>| with the same indexes)? to <n> <k> "
    rf"times {SINCE}"
    r", although \S+ (accepted it|answered it|refused it|refused)(?: with "
    r"match <k>| <k> of them)?"
    r" \(<type>, event <k>\)",
)
def repeats_call(
    c,
    node,
    is_same,
    kind,
    previous,
    peer,
    count,
    since,
    verb,
    match,
    refused,
    reply_kind,
    seq,
):
    sends = c.find("send", node, since, type=kind, to=peer)
    forms = Counter(
        str([e.get(x) for x in ("prev", "last", "commit", "offset", "entries")]) for e in sends
    )
    counts = [sum(point(e["prev"]) == previous for e in sends)] if previous else forms.values()
    reply = c.run.event(seq)
    return (
        count in counts
        and (reply["type"], reply["from"], reply["to"]) == (reply_kind, peer, node)
        and (
            verb == "answered it"
            or ("yes" in (reply.get("ok"), reply.get("done"))) == (verb == "accepted it")
        )
        and (match is None or has_fields(reply, f"match {match}"))
        and (refused or 0) <= len(c.find("send", peer, since, to=node, ok="no"))
    )


@reason(
    "timer fires in vain",
    rf"the election timer of <n> fired <k> times {SINCE}, and it sent no RequestVote(?: "
    r"\((.*?)\)(?=\.(?: |$)))?",
)
def timer_in_vain(c, node, count, since, why):
    return (
        fired(c, [node], "election", since) == count
        and not c.find("send", node, since, type="RequestVote")
        and (not why or c.find("timer", node, since, ignored=why))
    )


@reason(
    "timer never fired",
    rf"the election timer of <ns> never fired in the <t> {SINCE}, so (?:it|they) sent "
    r"no RequestVote",
)
def timer_never_fired(c, nodes, time, since):
    return (
        has_lasted(c, time, since)
        and not fired(c, nodes, "election", since)
        and not any(c.find("send", x, since, type="RequestVote") for x in nodes)
    )


@reason(
    "unheard leader",
    rf"<n> received no AppendEntriesReply from the voters? <ns> in the <t> {SINCE}, and has not "
    r"stepped down",
)
def unheard_leader(c, node, voters, time, since):
    return (
        has_lasted(c, time, since)
        and c.state(node).role == "leader"
        and not c.find("role", node, since)
        and not c.find("deliver", node, since, type="AppendEntriesReply", sender=voters)
    )


@reason(
    "ignores late replies",
    r"<n> ignores <k> <type> from <n>, because they come after their calls have ended",
)
def ignores_late(c, leader, count, kind, voter):
    replies = c.find("deliver", leader, type=kind, sender=voter)
    return count <= sum("ended" in e.get("ignored", "") for e in replies)

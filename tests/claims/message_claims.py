"""Claims about messages: where one is, how it was lost, and why it was refused."""

import re

from election_claims import series_of
from fault_claims import WHEN, in_period, is_true_of_row
from grammar import reason
from periods import present_verbs
from run_record import LOG_REQUESTS, NEVER, VOTE_REQUESTS, is_ahead, point, seq_of

RECENT = 40  # messages on one link; an older one is no news
LOG, TERM, VOTE, LEADER = "log", "term", "vote", "leader"
STATED = {
    "its log is more up to date": LOG,
    "it is in a later term": TERM,
    "it has voted for itself": VOTE,
    "it has voted for another candidate": VOTE,
    "it still hears a leader": LEADER,
    "the leader lives, no election is wanted (thesis 4.2.3)": LEADER,
}

# ---- which messages: each later clause must hold for one message of each group ----


def select(c, groups):
    c.message = [x for x in groups]
    return c.message and all(c.message)


def peers_of(c, peers):
    if peers and len(c.callers or ()) == 1 and c.callers <= peers:
        raise ValueError("no node asks itself")
    if peers:
        return [
            (caller, peer) for caller in c.callers or [None] for peer in peers if peer != caller
        ]
    return [(x, peer) for x in c.callers for peer in c.state(x).config.voters & c.running - {x}]


@reason("message", r"the <type> (to|from) (?:<ns>|the others)")
def message(c, kind, way, peers):
    def sends(caller, peer):
        sender, receiver = (caller, peer) if way == "to" else (peer, caller)
        found = c.find("send", sender, type=kind)
        return [e for e in found if receiver in (None, e["to"])]

    return select(c, (sends(*pair) for pair in peers_of(c, peers)))


@reason("message on a link", r"the (last )?<type> from <n> to <n>(?! and its)")
def message_on_link(c, is_last, kind, sender, receiver):
    sends = c.run.find("send", sender, until=c.last, type=kind, to=receiver)
    if is_last:  # the one that has ended last
        sends = sorted(sends, key=lambda e: c.run.end_of(e, c.now).get("seq", 0))[-1:]
    return select(c, [sends]) and (
        not c.silence or {sender, receiver} <= c.silence[0] | c.silence[1]
    )


def each_has(c, holds):
    c.message = [[e for e in group if holds(e)] for group in c.message]
    return all(c.message)


def is_flying(c, send):
    """Under a row, that must be so for half of the row's time."""
    moment = c.last if c.row_us is None else min(c.last, c.run.before((c.from_us + c.to_us) // 2))
    return not c.run.end_of(send, moment) and not (
        (hold := c.run.hold_of(send, c.last)) and hold.get("due", 1 << 62) > c.run.time(c.last)
    )


@reason("in flight", r" (?:is|is still|was still) in flight(?: \(link latency, <lines>\))?")
def in_flight(c, lines):
    def matters(send):
        """Its arrival changes nothing if only a reply is needed, and that cannot come back."""
        back = c.run.is_open(send["to"], send["from"], c.now)
        is_written = (
            c.entry
            and c.state(send["to"]).durable >= c.entry[0]
            and c.run.has(send["to"], c.entry, c.now)
        )
        return (
            back
            or send["from"] != c.needs_replies
            or not c.run.time_flows(c.now)
            or (c.entry and not is_written)
        )

    def is_slow(send):
        return not lines or any(
            lines[0] in f.lines
            for f in c.run.faults("slow link", send["from"], send["to"], send["seq"], send["seq"])
        )

    return each_has(c, lambda e: is_flying(c, e) and is_slow(e) and (c.silence or matters(e)))


@reason("try settle", "try `settle`")
def try_settle(c):
    return not c.run.time_flows(c.now) and any(is_flying(c, e) for e in c.find("send"))


def is_kept_by(c, send, at):
    holds = c.run.find("hold", after=send["seq"], until=c.last, id=send["id"])
    faults = [
        f
        for kind in ("held", "type held")
        for f in c.run.faults(kind, send["from"], send["to"], send["seq"], c.last)
    ]
    orders = [e for e in holds if c.run.command_at(e["seq"])["verb"] in ("hold", "delay")]
    return any(at.has(e) for e in orders + [c.run.event(f.began) for f in faults])


@reason("held", r" (is|was) (held|delayed)(?: until <t>)? \(<at>\)")
def held(c, tense, how, until, at):
    def holds(send):
        hold = c.run.hold_of(send, c.last)
        is_blocked = any(
            c.run.faults(kind, send["from"], send["to"], c.last, c.last)
            for kind in ("held", "type held")
        )
        if how == "delayed":  # a release leaves an earlier delay in force
            holds = c.run.find("hold", after=send["seq"], until=c.last, id=send["id"])
            due = holds and not c.run.end_of(send, c.last) and holds[-1].get("due")
            is_cited = due and any(at.has(x) and x.get("due") == due for x in holds)
            return is_cited and (not until or until.is_about(due))
        if tense == "was" and c.run.find("hold", after=send["seq"], until=c.last, id=send["id"]):
            return is_kept_by(c, send, at)
        return not c.run.end_of(send, c.last) and (hold or is_blocked) and is_kept_by(c, send, at)

    return each_has(c, holds)


@reason("behind another", r" (?:waits|was waiting) behind #<k>, which(?= )")
def behind(c, number):
    ahead = c.run.sends[number]
    holds = each_has(
        c,
        lambda e: (
            not c.run.end_of(e, c.last)
            and e["seq"] > ahead["seq"]
            and {e["from"], e["to"]} == {ahead["from"], ahead["to"]}
        ),
    )
    c.message = [[ahead]]
    return holds


def was_poor(c, send, what, is_back, at):
    ends = (send["to"], send["from"]) if is_back else (send["from"], send["to"])
    return not what or any(
        at.has(c.run.event(f.began)) for f in c.run.faults(what.split()[0], *ends, 0, c.now)
    )


STALL = r"(?: \((cut|lossy link)( on the way back)?, <at>\))?"


@reason("in a stalled connection", r" (?:waits|(was) waiting) in a stalled TCP connection" + STALL)
def stalled(c, is_past, what, is_back, at):
    def is_stalled(send):
        """In the past tense, a message that has not arrived yet may have been released."""
        until = send["seq"] if is_past else c.last
        ends = c.run.find("connection", until=until, op=("resumed", "reset"))
        return any(
            {e["from"], e["to"]} == {send["from"], send["to"]}
            and e["seq"] not in {end.get("stall") for end in ends}
            for e in c.run.find("connection", until=c.last, op="stalled")
        )

    def was_missed(send):
        """It may have begun the first of several campaigns of its receiver."""
        own = [x.began for x in c.run.campaigns if is_past and x.node == send["to"]]
        return not c.run.end_of(send, min([c.last, *(x for x in own if x > send["seq"])]))

    return each_has(
        c, lambda e: was_missed(e) and is_stalled(e) and was_poor(c, e, what, is_back, at)
    )


@reason("paused receiver", r" (?:waits|was waiting) for its paused receiver \(<at>\)")
def paused_receiver(c, at):
    return each_has(
        c,
        lambda e: (
            not c.run.end_of(e, c.last)
            and any(
                at.has(c.run.event(f.began))
                for f in c.run.faults("paused", e["to"], "", c.last, c.last)
            )
        ),
    )


def lost(c, reasons, holds):
    def is_so(send):
        end = c.run.end_of(send, c.now)
        return end.get("reason") in reasons and holds(send, end)

    return each_has(c, is_so)


def met_fault(c, kind, drop, at, healed=None):
    place = (drop["to"], "") if kind == "down" else (drop["from"], drop["to"])
    sent = c.run.sends[drop["id"]]["seq"]
    return any(
        (at.line in f.lines or at.has(c.run.event(f.began)))
        and (not healed or (f.ended <= c.now and healed.has(c.run.event(f.ended))))
        for f in c.run.faults(kind, *place, sent, drop["seq"])
    )


@reason("lost at a cut", r" was lost \(cut, <at>(?:; healed, <at>)?\)")
def lost_at_cut(c, at, healed):
    return lost(c, ["cut"], lambda _, drop: met_fault(c, "cut", drop, at, healed))


@reason("lost on a lossy link", r" was lost \(lossy link, <at>\)")
def lost_by_chance(c, at):
    return lost(c, ["lossy"], lambda _, drop: met_fault(c, "lossy", drop, at))


@reason("lost to a crash", r" was lost while the receiver was down \(<at>\)")
def lost_to_crash(c, at):
    return lost(c, ["crashed"], lambda _, drop: met_fault(c, "down", drop, at) or at.has(drop))


@reason(
    "lost with its connection", r" was lost, because its TCP connection was (full|reset)" + STALL
)
def lost_with_connection(c, how, what, is_back, at):
    return lost(
        c,
        ["overflow" if how == "full" else "reset"],
        lambda send, _: was_poor(c, send, what, is_back, at),
    )


@reason("dropped", r" was (dropped|corrupt) \(<at>\)")
def dropped(c, how, at):
    return lost(
        c,
        ["script" if how == "dropped" else "corrupt"],
        lambda send, drop: (
            at.has(drop)
            or any(
                at.has(e)
                for e in c.run.find("command", None, send["seq"], drop["seq"], verb="corrupt")
            )
        ),
    )


# ---- the messages of a row ----

WAY = r"(?:from <ns> to <ns>|between <n> and its peers <ns>)"


def sends_on(c, senders, receivers, node, peers):
    """A group for each link, with the messages that are sent up to the row's end."""
    if node:
        links = [[(node, x), (x, node)] for x in peers]
    else:
        links = [[(a, b)] for a in senders for b in receivers]
    c.message = [
        [e for a, b in link for e in c.run.find("send", a, until=c.last, to=b)] for link in links
    ]


@reason(
    "messages were lost",
    rf"(?:a message|messages) {WAY} (?:was|were) (lost|dropped)(?: \((?:(crash|cut|lossy "
    r"link), )?<at>\))?",
)
def messages_lost(c, senders, receivers, node, peers, how, tag, at):
    sends_on(c, senders, receivers, node, peers)
    kind = {"crash": "down", "cut": "cut", "lossy link": "lossy"}.get(tag)

    def holds(send):
        drop = c.run.end_of(send, c.now)
        if drop.get("kind") != "drop":
            return False
        if drop["reason"] in ("reset", "overflow") and kind:
            return any(
                at.line in f.lines
                for x in (
                    (send["from"], send["to"]),
                    (send["to"], send["from"]),
                    (send["to"], ""),
                    (send["from"], ""),
                )
                for f in c.run.faults(kind, *x, 0, drop["seq"])
            )
        return met_fault(c, kind, drop, at) if kind else not at or at.has(drop) or how == "dropped"

    return each_has(c, holds)


@reason(
    "messages are held",
    rf"(?:a message|messages) {WAY} (?:is|are|waits? behind a) (?:held|delayed)(?: one)? \(<at>\)",
)
def messages_held(c, senders, receivers, node, peers, at):
    sends_on(c, senders, receivers, node, peers)

    def holds(send):
        end = c.run.end_of(send, c.now) or {"seq": c.now}
        link = {"sender": send["from"], "to": send["to"]}
        return end["seq"] >= c.first and (
            any(at.has(e) for e in c.run.find("hold", until=c.last, **link))
            or any(
                in_period(c, kind, send["from"], send["to"], [at.line])
                for kind in ("held", "type held")
            )
        )

    faults = c.run.faults_of_line(at.line, c.now)
    return (not WHEN.match(c.rest) or is_true_of_row(c, faults)) and each_has(c, holds)


# ---- refusals ----


def objections(run, call):
    """What a reader may take for the reason.  If the voter states one, it is that and no other."""
    if call.stated:
        return {STATED.get(call.stated)}
    voter = run.state(call.delivery["node"], call.delivery["seq"] - 1)
    request = call.request
    found = {LOG} if "last" in request and is_ahead(voter.last, point(request["last"])) else set()
    least_term = voter.term + (request["type"] == "PreVote")
    found |= {TERM} if request.get("term", least_term) < least_term else set()
    has_voted = voter.vote not in ("", request["from"]) and request.get("term") == voter.term
    return found | ({VOTE} if has_voted and request["type"] == "RequestVote" else set())


def each_peer(c, peers, types, holds, lasting=lambda _: None):
    """Whether a recent call to each peer, which has arrived in the period, is so.  In the present
    tense, the peer must still have the part of its state that `lasting` picks."""

    def calls(caller, peer):
        found = [
            x
            for node in ([caller] if caller else c.run.nodes - {peer})
            for x in [
                x
                for x in c.run.calls(node, peer)
                if x.delivery["seq"] <= c.last and x.request["type"].startswith(types)
            ][-RECENT:]
        ]
        return [x for x in found if c.first == c.last or (x.reply or x.delivery)["seq"] >= c.first]

    def voter_of(call):
        return c.run.state(call.delivery["node"], call.delivery["seq"] - 1)

    def is_so(call):
        voter, now = voter_of(call), c.state(call.delivery["node"])
        is_current = lasting(voter) == lasting(now) or now.down or not present_verbs(c.clause)
        return is_current and holds(call, voter)

    return all(any(map(is_so, calls(*pair))) for pair in peers_of(c, peers))


def is_answered(c, call):
    return call.reply and call.reply["seq"] <= c.now


def has_fields(reply, text):
    """For "conflict 4@1, next 2"."""
    return all(
        str(reply.get(name)) == value.replace("none", "")
        for name, value in re.findall(r"(\w+) ([^,]+)", text or "")
    )


PEERS = "(?:<ns>|the others)"
REPLY_FIELDS = r"(?:; the reply has ((?:[^;.]|\.(?! |$))+))?"


def campaigns_with(c, objection):
    return sum(
        any(
            objection in objections(c.run, call)
            for peer in c.run.nodes - {x.node}
            for call in c.run.calls(x.node, peer)
            if call.request in x.requests
        )
        for x in c.rows[1]
    )


def is_typical(c, objection):
    """After "12 campaigns fail", the example must stand for at least half of them."""
    return not c.rows or 2 * campaigns_with(c, objection) >= c.rows[0]


@reason(
    "refused request",
    r"<n> (refused|ignored) the last <type> of <n> \(<at>\): ([^.]+(?:\.\d[^.]*)*)",
)
def refused_request(c, node, deed, kind, caller, at, why):
    request = c.run.find("deliver", node, until=c.last, type=kind)
    request = [e for e in request if e["from"] == caller][-1]
    replies = c.run.find("send", node, until=c.last, type=kind + "Reply", to=caller)
    given = request.get("ignored") if deed == "ignored" else replies[-1].get("why")
    asked = c.run.find("send", caller, id=request["id"])[0]
    if given is None and replies[-1]["term"] > asked["term"]:
        given = "it is in a later term"
    return given == why or (why == "it was the leader" and STATED.get(given) == LEADER)


@reason(
    "refuses for a leader",
    rf"{PEERS} (?:refuse[sd]?|ignore[sd]? <type>), because (?:it|they) "
    r"(?:was leading|were leading|still hears? <n>)",
)
def refuses_for_leader(c, peers, ignored, leader):
    return is_typical(c, LEADER) and each_peer(
        c,
        peers,
        ignored or VOTE_REQUESTS,
        lambda x, voter: (
            STATED.get(x.stated) == LEADER
            and bool(ignored) != bool(x.reply)
            and voter.leader == (leader or x.delivery["node"])
        ),
        lambda s: s.leader,
    )


@reason(
    "refuses for its log",
    rf"{PEERS} (?:refuses?, because|ha(?:s|ve) not answered <type>, and) (?:its log is|"
    r"their logs are)"
    r" ahead \(<e> against <e>\)" + REPLY_FIELDS,
)
def refuses_for_log(c, peers, unanswered, own, offered, fields):
    return is_typical(c, LOG) and each_peer(
        c,
        peers,
        unanswered or VOTE_REQUESTS,
        lambda x, voter: (
            LOG in objections(c.run, x)
            and voter.last == own
            and is_ahead(own, offered)
            and point(x.request["last"]) == offered
            and (
                not is_answered(c, x)
                if unanswered
                else x.is_refused and has_fields(x.reply, fields)
            )
        ),
        lambda s: s.last,
    )


@reason(
    "is in a later term",
    rf"{PEERS} (?:is|are) already in term <k>(?:, but <n> stays in term <k> after the "
    r"PreVoteReply)?",
)
def is_in_later_term(c, peers, term, caller, own):
    return (
        (not caller or c.state(caller).term == own < term)
        and is_typical(c, TERM)
        and each_peer(
            c,
            peers,
            VOTE_REQUESTS,
            lambda x, voter: TERM in objections(c.run, x) and voter.term == term,
            lambda s: s.term,
        )
    )


@reason("had voted", rf"{PEERS} had voted for (?:or followed )?(?:<n>|itself|themselves)")
def had_voted(c, peers, candidate):
    return each_peer(
        c,
        peers,
        "RequestVote",
        lambda x, voter: (
            VOTE in objections(c.run, x) and voter.vote == (candidate or x.delivery["node"])
        ),
    )


@reason("split votes", "(in most of them, )?the votes are split")
def split_votes(c, most):
    return c.rows and campaigns_with(c, VOTE) >= (c.rows[0] // 2 + 1 if most else c.rows[0])


COMPARISON = (
    r"the request had term \d+, but the receiver was in term \d+|"
    r"the request (?:followed|named) [\d@]+, (?:which the receiver had|but the receiver had "
    r"[\d@]+ there|(?:but|and) the receiver's \w+ ended at [\d@]+)|\S+ was the known leader"
)


def compares_rightly(c, call, voter, words):
    """For the words of COMPARISON."""
    node, before = call.delivery["node"], call.delivery["seq"] - 1
    if words.endswith("known leader"):
        return voter.leader == words.split()[0]
    if " term " in words:
        terms = tuple(map(int, re.findall(r"\d+", words)))
        return (call.request["term"], voter.term) == terms and terms[0] < terms[1]
    named, *own = map(point, re.findall(r"\d+@\d+", words))
    if point(call.request["prev" if "request follow" in words else "last"]) != named:
        return False
    if not own:
        return not named[0] or c.run.has(node, named, before)
    if words.endswith("there"):
        return own[0] != named and own[0][0] == named[0] and c.run.has(node, own[0], before)
    if "snapshot" in words:
        return own[0] == voter.snapshot
    return own[0] == voter.last and (", but" not in words or voter.last[0] < named[0])


@reason(
    "refuses",
    rf"{PEERS} (refuse|ignore)[sd]? <type>(?: with the reason <text>|( for an unknown reason)|"
    r"(, because in this engine a node gives no vote while it knows a leader)|"
    rf", because <n> is being removed|(?=: the request))(?:: ({COMPARISON}))?{REPLY_FIELDS}",
)
def refuses(c, peers, verb, kind, stated, is_unknown, guards, removed, compared, fields):
    def is_its_reason(call, voter):
        if guards:
            declares = c.run.header.get("always_guards_leader") and kind.endswith("Vote")
            return bool(declares and not call.stated and "known leader" in compared)
        if removed:
            own = voter.config
            return (
                "being removed" in (call.stated or "")
                and call.request["from"] == removed
                and removed not in own.voters | own.learners
            )
        return stated == (call.stated or None) and bool(stated or is_unknown or ", but" in compared)

    def holds(call, voter):
        if call.request["type"] != kind or (
            call.is_refused if verb == "ignore" else not call.is_refused
        ):
            return False
        if call.reply and call.reply.get("next") and kind == "InstallSnapshot":
            return False  # it has taken a chunk
        return (
            is_its_reason(call, voter)
            and (not compared or compares_rightly(c, call, voter, compared))
            and has_fields(call.reply, fields)
        )

    return each_peer(c, peers, kind, holds, lambda s: verb == "refuse" and s.last)


def is_caught(c, delivery, verb, at, why):
    rule = c.run.events[delivery["rule"] - 1] if "rule" in delivery else None
    return delivery.get("scripted") == verb and delivery["ignored"] == why and at.has(rule)


@reason("scripted reaction", rf"{PEERS} (refuse|ignore)[sd]? <type>, as <at> says: <text>")
def scripted_reaction(c, peers, verb, kind, at, why):
    return each_peer(c, peers, kind, lambda call, _: is_caught(c, call.delivery, verb, at, why))


@reason(
    "caught messages", r"<at> made <ns> (refuse|ignore) <k> (messages?|[A-Z]\w+) from <ns>: <text>"
)
def caught_messages(c, at, receivers, verb, count, kind, senders, why):
    caught = [e for e in c.run.find("deliver", until=c.last) if is_caught(c, e, verb, at, why)]
    return (
        len(caught) == count
        and {e["node"] for e in caught} == receivers
        and {e["from"] for e in caught} == senders
        and (kind == "messages" or {e["type"] for e in caught} == {kind})
    )


@reason("has not answered", rf"{PEERS} ha(?:s|ve) not answered <type>")
def not_answered(c, peers, kind):
    """A voter that is still granting earlier requests answers late, which is something else."""

    def is_silent(call, _):
        voter, since = call.delivery["node"], call.delivery["seq"]
        later = c.find("send", voter, since, type=f"{kind}Reply", to=call.request["from"])
        return not is_answered(c, call) and all(e.get("granted") != "yes" for e in later)

    return each_peer(c, peers, kind, is_silent)


@reason(
    "receives chunks",
    r"<ns> (?:is|are) receiving a snapshot, one chunk in each round trip: <k> bytes so far",
)
def receives_chunks(c, peers, size):
    return each_peer(
        c,
        peers,
        "InstallSnapshot",
        lambda x, _: is_answered(c, x) and x.reply.get("next") == size and x.reply["done"] == "no",
    )


@reason("asks", r"when <n> asks,(?= )")
def asks(c, node):
    c.callers, c.rest = {node}, ": " + c.rest.lstrip()
    return any(x.node == node for x in (c.rows[1] if c.rows else series_of(c, node)))


def campaigns_meant(c):
    """Those that a row has counted, or else those of the running nodes since they had a leader."""
    return c.rows[1] if c.rows else [x for node in c.running for x in series_of(c, node)]


def next_start(c, campaign):
    """The event with which its node begins the next one."""
    later = (x.began for x in c.run.campaigns if x.node == campaign.node)
    return next((seq for seq in later if seq > campaign.began), NEVER)


def late_replies(c):
    """How long each took that has come after its campaign had ended.  A quick refusal may find a
    candidate that has just given way to a rival, so it is late only in the next campaign."""
    return [
        [
            end["at_us"] - call.request["at_us"]
            for peer in c.run.nodes - {x.node}
            for call in c.run.calls(x.node, peer)
            if call.reply
            and call.request in x.requests
            and (end := c.run.end_of(call.reply, c.now)).get("kind") == "deliver"
            and end["seq"] > (next_start(c, x) if call.reply.get("granted") == "no" else x.ended)
        ]
        for x in campaigns_meant(c)
        if c.rows or not c.callers or x.node in c.callers
    ]


@reason("late replies", "replies come after their campaigns have ended")
def replies_are_late(c):
    if not c.rows and any(
        call.delivery and call.request in x.requests and x.ended < call.delivery["seq"] <= c.now
        for x in c.run.campaigns
        if not c.callers or x.node in c.callers
        for peer in c.run.nodes - {x.node}
        for call in c.run.calls(x.node, peer)
    ):
        return True  # not even the request has come in time
    return 2 * sum(map(bool, late_replies(c))) >= (c.rows[0] if c.rows else 1)


# ---- what has not been sent ----


@reason(
    "has sent nothing",
    r"<n> has sent (nothing|only replies) to <ns> since (?:that commit|event <k>)",
)
def sent_nothing(c, node, what, peers, since):
    since = c.find("commit", node)[-1]["seq"] if since is None else since
    sends = c.find("send", node, since, to=peers)
    if c.state(node).role != "leader" or (c.awaits_news and peers != {c.lagging}):
        return False
    return (
        all("forged" in e for e in sends)
        if what == "nothing"
        else sends and not any(e["type"] in LOG_REQUESTS and "forged" not in e for e in sends)
    )


@reason("waits for a heartbeat", r"<ns> waits? for the next heartbeat of <n>")
def waits_for_heartbeat(c, peers, leader):
    """It is not overdue, and no call has left since the commit, or has reached the node."""
    calls = c.find("send", leader, to=peers, type=LOG_REQUESTS)
    if c.awaits_news:
        since = max(c.find("commit", leader) + c.find("crash", c.lagging), key=seq_of)
        is_next = peers == {c.lagging} and not any(e["seq"] > since["seq"] for e in calls)
    else:
        since = calls[-1]
        is_next = all(c.state(x).leader != leader for x in peers)
    return (
        leader == c.leader
        and leader not in peers
        and is_next
        and c.run.time(c.now) - since["at_us"] <= c.run.longest("heartbeat", leader, c.now)
    )


@reason(
    "not understood",
    r"<ns>, on the (old|new) build, could not understand the <type> from <ns>(?:: "
    r"([^.]*(?:\.\S[^.]*)*))?",
)
def not_understood(c, receivers, build, kind, senders, why):
    is_undeclared = kind in c.run.header.get(f"unknown_to_{build}", ())
    return all(
        any(
            is_undeclared or ("ignored" in e and (why or "") in e["ignored"])
            for e in c.find("deliver", x, type=kind, sender=senders)
        )
        for x in receivers
    )


@reason("queue", r"(?:still|the oldest) in flight(?=: )")
def queue(c):
    return any(not c.run.end_of(e, c.now) for e in c.find("send"))


@reason("queued message", r"(?:, | and )?<type> from <n> to <n> \((cannot move; )?<at>\)")
def queued(c, kind, sender, receiver, is_held, at):
    copies = [x for x in c.find("duplicate") if x["copy"] not in c.run.ends]
    return any(
        at.has(e)
        and (not c.run.end_of(e, c.now) or any(x["id"] == e["id"] for x in copies))
        and (
            not is_held
            or c.run.hold_of(e, c.now)
            or not c.run.is_open(sender, receiver, c.now)
            or c.state(receiver).paused
            or c.find("connection", op="stalled")
        )
        for e in c.find("send", type=kind, sender=sender, to=receiver)
    )

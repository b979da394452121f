"""Claims about one request: how far it has got, how it has ended, and why it was refused."""

import re

from grammar import is_shortened, reason
from run_record import LOG_REQUESTS, is_ahead, microseconds, point


def attempts_named(c, name):
    return [
        x
        for x in c.run.attempts
        if x.request["seq"] <= c.now
        and is_shortened(name, x.request["name"] or x.request["command"] or str(x.request["id"]))
    ]


def choose(c, attempts):
    cited = [
        x for x in attempts if any(e["seq"] in c.line["events"] for e in (x.request, *x.responses))
    ]
    c.attempt = (cited or attempts)[-1]
    c.node = c.attempt.request["node"]
    return c.attempt


def response_of(c, attempt):
    return ([e for e in attempt.responses if e["seq"] <= c.now] or [{}])[-1]


def answer_of(response):
    return response.get("answer") or response.get("status", "")


def is_placed(attempt, at):
    return not at or at.has(attempt.request) or at.line == (attempt.load or {}).get("line")


@reason("waits on", r"<request> waits on <n>")
def waits_on(c, name, node):
    return choose(
        c,
        [x for x in attempts_named(c, name) if x.request["node"] == node and not response_of(c, x)],
    )


@reason(
    "returned",
    r"(?:earlier, )?<request> to <n>(?: \(<at>\))? (returned|failed with) <quoted>(, and is still "
    r"being retried)?",
)
def returned(c, name, node, at, verb, answer, is_retried):
    x = choose(
        c,
        [
            x
            for x in attempts_named(c, name)
            if x.request["node"] == node
            and is_placed(x, at)
            and is_shortened(answer, answer_of(response_of(c, x)))
        ],
    )
    response, c.is_aside = response_of(c, x), bool(at)
    return (bool(is_retried) == c.run.is_retried(x, response) or (at and verb == "returned")) and (
        verb == "returned" or response["status"] != "ok"
    )


@reason("is queued", r"<request> is queued behind another of its client")
def is_queued(c, name):
    return c.find("command", request=name, verb="request") and not attempts_named(c, name)


@reason(
    "its answer was lost",
    r"(in an earlier attempt, )?the answer of <n> to (\w+) was lost \(drop, <at>\)",
)
def answer_lost(c, is_earlier, node, client, at):
    request = c.attempt.request
    losses = c.find("note", node, lost_answer=request["id"])
    return any(
        e["text"] == f"its answer to {client} is lost"
        and (c.row_us is not None or bool(is_earlier) == (e["seq"] < request["seq"]))
        and at.has(drop)
        and drop["seq"] < e["seq"]
        and drop["text"].endswith(f"-> {client}")
        and node in drop["on"].split()
        for e in losses
        for drop in c.find("command", verb="drop")
    )


@reason("was not made", r"<request> was not made, because <at> was skipped")
def was_not_made(c, name, at):
    return not attempts_named(c, name) and any(
        at.has(e) and c.run.event(e["seq"] + 1).get("skipped")
        for e in c.find("command", request=name)
    )


@reason("not sent again", "the request has not been sent again since")
def not_sent_again(c):
    number = c.attempt.request["id"]
    return not c.find("request", None, c.find("note", lost_answer=number)[-1]["seq"], id=number)


@reason("the obstacle then", r", because(?= )", r"while it was open(?=, )")
def obstacle_then(c):
    c.look_at(c.attempt.request["seq"], response_of(c, c.attempt)["seq"])
    c.entry, c.rest = None, c.rest.lstrip(", ")
    return True  # the next clause must hold in that time


@reason("could not finish", r"<n> could not (commit its entry|confirm the read)")
def could_not_finish(c, node, what):
    c.attempt = c.attempt or None
    x, response = c.attempt, response_of(c, c.attempt)
    commit = c.run.commits.get(point(response.get("at", 0)), {})
    return (
        x.request["node"] == node
        and response["status"] != "ok"
        and (what == "confirm the read") == ("linearizable" in x.request)
        and not (commit.get("node") == node and commit["seq"] < response["seq"])
    )


@reason("committed all the same", r"<n> committed the request's entry <e> all the same \(<at>\)")
def committed_anyway(c, node, entry, at):
    c.entry = entry
    e = c.run.commits[entry]
    return (
        e["node"] == node
        and at.has(e)
        and e["seq"] <= c.failure
        and point(response_of(c, c.attempt).get("at", "{}@{}".format(*entry))) == entry
    )


@reason(
    "a snapshot hides the commit",
    r"<n> cannot know that, because it installed a snapshot in its place \(<at>\)",
)
def snapshot_hides(c, node, at):
    return node == c.node and any(
        at.has(e) and point(e["point"])[0] >= c.entry[0]
        for e in c.find("snapshot", node, c.attempt.request["seq"], op=("arrived", "installed"))
    )


@reason("was given up", r"entry <e> of <request> was committed, but a recovery gave it up \(<at>\)")
def given_up(c, entry, name, at):
    return attempts_named(c, name) and any(
        at.has(e) and e["kept"] < entry[0] <= e["last"] and c.run.commits[entry]["seq"] < e["seq"]
        for e in c.find("loss")
    )


@reason(
    "answered at once", r"<n> answered <request> at once \(<at>\), without waiting for another node"
)
def answered_at_once(c, node, name, at):
    x = choose(c, attempts_named(c, name))
    return (
        c.node == node
        and at.has(x.request)
        and not c.run.find("deliver", node, x.request["seq"], x.response["seq"])
    )


@reason("an applied command is ok", "an applied command is `ok`, whatever the application answers")
def applied_is_ok(c):
    return any(
        e["answer"]
        for e in c.find("response", status="ok", name=tuple(c.run.event(c.failure)["about"]))
    )


@reason("has appended no entry", r"<n> has appended no entry for it")
def appended_nothing(c, node):
    return not c.find("append", node, c.attempt.request["seq"])


@reason("has applied its entry", r"<n> has committed and applied its entry, at index <k>")
def applied_its_entry(c, node, index):
    append, _ = c.run.entry(node, index, c.now)
    return append["seq"] > c.attempt.request["seq"] and c.state(node).applied >= index


# ---- reads ----


@reason(
    "a quorum must confirm",
    r"a quorum must confirm that <n> still leads(, because the read lacks the word `lease`)?",
)
def must_confirm(c, node, lacks_word):
    c.needs_replies, c.entry = node, None
    if lacks_word and (
        c.attempt.request["command"].endswith(" lease")
        or c.run.option("lease_reads", node, c.now) != "on"
    ):
        return False
    return "linearizable" in c.attempt.request and c.state(node).role == "leader"


@reason(
    "a quorum has confirmed",
    r"since the read arrived, a quorum \(<ns>\) has accepted <n> as leader",
)
def has_confirmed(c, nodes, leader):
    since = c.attempt.request["seq"]
    return c.run.is_quorum(leader, nodes, c.now) and all(
        any(
            x.request["seq"] > since
            and x.reply
            and c.run.end_of(x.reply, c.now).get("kind") == "deliver"
            for x in c.run.calls(leader, node)
        )
        for node in nodes - {leader}
    )


@reason("the library has confirmed", r"the library has confirmed the read at index <k>")
def library_confirmed(c, index):
    c.read_index = index
    words = f"read R{c.attempt.request['id']} ready at {index}"
    return any(words in e.get("library_reports", "") for e in c.run.events[: c.now])


def own_types(c, sender, receiver):
    """The messages outside Raft's four calls since the request."""
    return [
        e
        for e in c.find("send", sender, c.attempt.request["seq"])
        if receiver in (None, e["to"])
        and not e["type"].startswith((*LOG_REQUESTS, "RequestVote", "PreVote"))
    ]


@reason("has not forwarded", r"<n> has not forwarded it")
def has_not_forwarded(c, node):
    return not [e for e in own_types(c, node, None) if not e["type"].endswith("Reply")]


@reason(
    "forwarded",
    r"<n> forwarded it(?: to <n>(?:, which (has not replied|refused it|replied)(?: with the read "
    r"index <k>)?)?)?",
)
def forwarded(c, node, leader, outcome, index):
    sends = own_types(c, node, leader)
    if not outcome:
        return sends
    replies = [e for e in own_types(c, leader, node) if e["type"].endswith("Reply")]
    c.read_index = index
    return any(c.run.end_of(e, c.now).get("kind") == "deliver" for e in sends) and (
        not replies
        if outcome == "has not replied"
        else any(
            index in (None, e.get("index")) and (e.get("ok") == "no") == (outcome == "refused it")
            for e in replies
        )
    )


@reason(
    "received the reply",
    r"<n> received the <type>(, and must apply that index first"
    r"|(?: and has applied that index)?, but has not answered the read)",
)
def received_reply(c, node, kind, words):
    return (
        c.find("deliver", node, c.attempt.request["seq"], type=kind)
        and not response_of(c, c.attempt)
        and ("index" not in words or (c.state(node).applied < c.read_index) == ("must" in words))
    )


# ---- transfers and new members ----


@reason("is transferring", r"<n> is transferring leadership to <n>(?: \(<at>\))?")
def is_transferring(c, node, target, at):
    return c.ever(node, lambda s: s.transferring == target) and (
        not at or any(map(at.has, c.find("request", node)))
    )


@reason("must catch up first", r"<n> must catch up first \(round <k> of <k>\)")
def must_catch_up(c, node, round_, rounds):
    return any(
        c.ever(x, lambda s: (s.catching_up, s.round, s.rounds) == (node, round_, rounds))
        for x in c.run.nodes
    )


@reason("has not given up", r"<n> has not given this up in <t>")
def has_not_given_up(c, node, time):
    since = c.run.until(c.run.time(c.last) - time * 0.99)
    return all(s.transferring or s.catching_up for s in c.run.states(node, since, c.last))


def transfer_of(c, node):
    return [
        x
        for x in c.run.attempts
        if x.request["node"] == node
        and x.request["seq"] <= c.now
        and c.run.verb_of(x) == "transfer"
    ][-1]


@reason(
    "sent no TimeoutNow",
    r"(during the transfer, )?<n> (?:has )?sent no TimeoutNow to <n>"
    r"(, whose log (?:is|was) behind|, which ha[sd] its whole log)?",
)
def sent_no_order(c, is_over, node, target, state):
    x = c.attempt = transfer_of(c, node)
    end = response_of(c, x).get("seq", c.now)
    c.look_at(end, end)
    last = c.run.state(node, end).last
    is_acknowledged = not any("match" in e for e in c.find("send", target)) or any(
        c.run.sends[e["id"]].get("match", 0) >= last[0]
        for e in c.run.find("deliver", node, until=end, sender=target)
    )
    return (
        bool(is_over) == bool(response_of(c, x))
        and not c.find("send", node, x.request["seq"], type="TimeoutNow", to=target)
        and (not state or is_ahead(last, c.run.state(target, end).last) == ("behind" in state))
        and (is_acknowledged or "whole" not in (state or ""))
    )  # else it blames the leader wrongly


@reason("ignores the TimeoutNow", r"<n> received the TimeoutNow, but has started no election")
def ignores_order(c, node):
    since = c.find("deliver", node, type="TimeoutNow")[-1]["seq"]
    return not any(x.node == node and since < x.stood <= c.now for x in c.run.campaigns)


@reason("appended during the transfer", r"<n> appended <k> more entr(?:y|ies) during the transfer")
def appended_during_transfer(c, node, count):
    return count <= sum(
        len(e["entries"])
        for e in c.find("append", node)
        if c.run.state(node, e["seq"]).transferring
    )


# ---- the engine's reason for a refusal: these are about the moment of the answer ----


def refuser(c):
    return c.run.state(c.node, c.attempt.response["seq"] - 1)


def at_refusal(c):
    c.look_at(*[response_of(c, c.attempt)["seq"] - 1] * 2)
    return c.run.state(c.node, c.last)


@reason("the engine's reason", "that is the engine's reason", "when it answered(?=, )")
def engines_reason(c):
    c.rest = c.rest.removeprefix(",").lstrip() if c.clause.startswith("when") else c.rest
    return at_refusal(c) and response_of(c, c.attempt)["answer"]


@reason(
    "size of the log",
    r"the log of <n> had <k> entr(?:y|ies)(?: after its snapshot)?, and (?:log_max is <k>|no "
    r"log_max is set)",
)
def size_of_log(c, node, count, limit):
    s = at_refusal(c)
    return (
        node == c.node
        and count == s.last[0] - s.snapshot[0]
        and str(limit or 0) == c.run.option("log_max", node, c.last)
    )


@reason("the log is full", r"the log of <n> is full; a snapshot makes room")
def log_is_full(c, node):
    s = at_refusal(c)
    return (
        node == c.node
        and s.last[0] - s.snapshot[0] >= int(c.run.option("log_max", node, c.last)) > 0
    )


@reason("led at the refusal", r"<n> was the leader(?: of| then, in) term <k>")
def led_then(c, node, term):
    at_refusal(c)
    return (c.run.state(node, c.last).role, c.run.state(node, c.last).term) == ("leader", term)


@reason("did not lead", r"<n> was not the leader")
def did_not_lead(c, node):
    return node == c.node and at_refusal(c).role != "leader"


@reason("knew a leader", r"<n> knew <n> as its leader")
def knew_leader(c, node, leader):
    return node == c.node and at_refusal(c).leader == leader


@reason(
    "transfer at the refusal",
    r"(?:<n> had reported no transfer in progress|the transfer to <n> \(<at>\) was "
    r"still open then)",
)
def transfer_then(c, _, target, at):
    if at_refusal(c).transferring != (target or ""):
        return False
    own = [e for e in c.run.events[: c.last] if e["node"] == c.node]
    return not at or at.has([e for e in own if e.get("state", {}).get("transferring")][-1])


def unapplied_changes(c):
    s = at_refusal(c)
    found = [c.run.entry(c.node, i, c.last) for i in range(s.applied + 1, s.last[0] + 1)]
    return [text for e, text in found if " config" in text or any(e.get("members", ()))]


@reason(
    "changes at the refusal",
    r"<n> had (applied every membership change in its log|not yet applied the previous change)",
)
def changes_then(c, node, words):
    return node == c.node and bool(unapplied_changes(c)) == words.startswith("not")


@reason("an open change", r"the change of <at> was still open then")
def open_change(c, at):
    at_refusal(c)
    return any(
        at.has(x.request)
        and x.request["seq"] < c.attempt.request["seq"]
        and x.response.get("seq", c.now + 1) > c.last
        for x in c.run.attempts
    )


@reason("joint at the refusal", r"<n> still had a joint configuration then")
def joint_then(c, node):
    return node == c.node and len(at_refusal(c).config.halves) == 2


@reason("no entry of its term", r"<n> had (?:not yet committed an|committed no) entry of its term")
def no_own_commit(c, node):
    s = at_refusal(c)
    return node == c.node and point(c.run.entry(node, s.commit, c.last)[1] or 0)[1] < s.term


@reason("had the whole log", r"<ns> had the whole log of <n>")
def had_whole_log(c, nodes, leader):
    return leader == c.node and not any(
        is_ahead(at_refusal(c).last, c.run.state(x, c.last).last) for x in nodes
    )


@reason("names no node", "the request names no node that must catch up")
def names_no_node(c):
    verb, *words = c.attempt.request["command"].split()
    return verb not in ("transfer", "add", "promote", "reconfigure") or not set(
        words
    ) & c.run.nodes - {c.node}


@reason("members at the refusal", r"<n> had the voters? <ns>(?:, and the learners? <ns>)?")
def members_then(c, node, voters, learners):
    own = at_refusal(c).config
    return node == c.node and (own.voters, own.learners) == (voters, learners or set())


def lease_ends(c):
    """The end of each lease that the node has had in its term.  A lease counts from the start of a
    round of heartbeats, and needs the answers of a quorum before it is over (thesis 6.4.1)."""
    term, run = at_refusal(c).term, c.run
    drift = float(run.option("clock_drift", c.node, c.last).rstrip("%") or 0) / 100
    shortest = microseconds(run.option("election_timeout", c.node, c.last).split("..")[0])
    length = shortest * (1 - drift) / (1 + drift)

    def round_of(send):
        """The built-in core numbers its rounds, and an append between two begins none."""
        return send.get("round", 0) if run.header["engine"] == "native" else send["seq"]

    starts = {}
    for e in run.find("send", c.node, until=c.last, type=LOG_REQUESTS, term=term):
        starts.setdefault(round_of(e), e["at_us"])
    answers = [
        (x, starts[round_of(call.request)], end)
        for x in run.nodes - {c.node}
        for call in run.calls(c.node, x)
        if call.request["type"] in LOG_REQUESTS
        and call.request["term"] == term
        and call.reply
        and (end := run.end_of(call.reply, c.last)).get("kind") == "deliver"
    ]
    return [
        us + length
        for number, us in starts.items()
        if number  # the appends before the first round have the number 0
        and run.is_quorum(
            c.node,
            {c.node} | {x for x, began, e in answers if began >= us and e["at_us"] < us + length},
            c.last,
        )
    ]


@reason(
    "never had a lease", r"no quorum had answered a round of heartbeats of <n> in time for a lease"
)
def never_had_lease(c, node):
    return node == c.node and not lease_ends(c)


@reason(
    "began no round",
    r"<n> never had a lease in this term: only a round of heartbeats begins one; "
    r"add `heartbeat <n>` and `settle`",
)
def began_no_round(c, node, advised):
    return node == advised and never_had_lease(c, node)


@reason(
    "lease had ended",
    r"the lease of <n> had ended (?:with the transfer \(<at>\)"
    r"|at <t>; no quorum had answered a later round of heartbeats in time to renew it)",
)
def lease_had_ended(c, node, at, end):
    at_refusal(c)
    if at:
        return any(
            at.has(e) and e.get("node") == node
            for e in c.run.events[: c.last]
            if e.get("state", {}).get("transferring") or e.get("type") == "TimeoutNow"
        )
    last = max(lease_ends(c))
    return node == c.node and end.is_about(last) and last <= c.run.time(c.last + 1) + 1


@reason("clock had jumped", r"the clock of <n> had jumped \(<at>\) since its lease began")
def clock_had_jumped(c, node, at):
    at_refusal(c)
    skews = c.run.find("command", until=c.last, verb="skew")
    return bool(lease_ends(c)) and any(at.has(e) and node in e["on"].split() for e in skews)


# ---- the failed expectation in a search's report ----


@reason(
    "unmet request",
    r"(?:a client's request|(?:a read|a write|a request for a snapshot|the membership "
    r"change \".*?\") at"
    r" the ([a-z -]+?) <n>|a leadership transfer from the ([a-z -]+?) <n>(?: to <ns>)?)"
    r" (?:fails with <text>|gets no (?:result|answer) in <t>|has no (?:result|answer) yet)",
)
def unmet_request(c, role, node, other_role, other, _, answer, time):
    name = c.run.event(c.now)["about"][0]
    x = attempts_named(c, name)[-1]
    response, s = response_of(c, x), c.run.state(x.request["node"], x.request["seq"] - 1)
    is_over = bool(response) and not c.run.is_retried(x, response)
    own = "crashed node" if s.down else s.role.replace("_", "-")
    waited = c.run.time(c.now) - c.find("command", request=name)[-1]["at_us"]
    return (node or other, role or other_role) in ((None, None), (x.request["node"], own)) and (
        is_over and is_shortened(answer, answer_of(response))
        if answer is not None
        else not is_over and (time.is_about(waited) if time else not waited)
    )


@reason("unmet state", r"<n> is down(?! \()", r"no node leads(?=$)()")
def unmet_state(c, node):
    if node:
        return c.state(node).down
    return no_node_leads(c)


def no_node_leads(c):
    if c.row_us is None:
        return not c.leader
    return c.run.time_with(lambda seq: not c.run.leaders(seq), c.from_us, c.to_us) >= c.row_us * 0.5


@reason(
    "circumstances",
    r", although (?:during the wait all nodes run(?:, no message is lost, and <n> leads| and no "
    r"message is lost)"
    r"|<n> leads and is connected to a quorum)",
)
def circumstances(c, leader, connected):
    since = c.run.until(c.line["from_us"])
    since = min(since, c.now)
    leads = all(
        s.role == "leader"
        for x in filter(None, (leader, connected))
        for s in c.run.states(x, since, c.now)
    )
    if connected:
        return leads and c.run.reaches_quorum(connected, c.now)
    return (
        leads
        and not c.find("drop", after=since)
        and not any(s.down or s.paused for x in c.run.nodes for s in c.run.states(x, since, c.now))
        and re.match("$", c.rest)
    )

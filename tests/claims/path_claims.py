"""Claims about an outage or a slow request, and about the rows that divide its time."""

from itertools import pairwise

from fault_claims import command_of, in_period, is_shortened, one_way
from grammar import reason
from request_claims import answer_of, attempts_named, choose, no_node_leads, response_of
from run_record import LOG_REQUESTS, VOTE_REQUESTS, point

LOAD = r"(write|read)s?(?: of ([\w-]+))?"
CLIENT = r"(the load|the client|[\w-]+)"


def load_command(c):
    return [
        e
        for e in c.run.find("command", until=c.last, verb="load")
        if e.get("load", "") == c.load and "off" not in e
    ][-1]


def begin_story(c, load):
    c.load, c.whole = load, (c.line["from_us"], c.line["to_us"])


def is_period(c, begin, end):
    return begin.is_about(c.line["from_us"]) and end.is_about(c.line["to_us"])


def begins_outage(c, us, served):
    """The first request after a success is due within one interval, unless the load was off."""
    loads = [e for e in c.find("command", verb="load") if e.get("load", "") == c.load]
    starts = served + [e["at_us"] for e in loads + c.find("section")]
    every = max(e.get("every_us", 0) for e in loads)
    latest = max(x for x in starts if x <= us)
    timers = c.run.find("timer", None, c.run.before(latest), c.run.until(us))
    return us - latest <= every or any(not c.run.time_flows(e["seq"]) for e in timers)


@reason(
    "no success",
    rf"no {LOAD} succeeded from <t> to (the end at |<command> \(<at>\) at )?<t>"
    r"(?:, the longest of <k> outages)?",
)
def no_success(c, noun, load, begin, is_open, text, at, end, count):
    begin_story(c, load or "")
    first, last = c.whole
    served = [e["at_us"] for e in c.run.successes(c.load)]
    if text:
        command_of(c, text, at)
    every = max(e.get("every_us", 0) for e in c.find("command", verb="load"))
    breaks = [e["at_us"] for e in c.run.find("command", verb="load") + c.run.find("section")]
    is_prepared = any(e["role"] == "prepare" for e in c.run.find("section"))
    longer = [
        (a, b)
        for a, b in pairwise(served)
        if b - a - every > last - first
        and not any(a <= us <= b for us in breaks)
        and not is_prepared
        and b <= c.run.time(c.failure)
    ]
    is_ending = [e["seq"] for e in c.run.successes(c.load) if e["at_us"] == last and not is_open]
    return (
        is_period(c, begin, end)
        and begins_outage(c, first, served)
        and (is_open or c.now in is_ending)
        and not any(first < us < last for us in served)
        and (is_open or last in served)
        and (noun == "read") == ("reads" in load_command(c))
        and (count is None or (not longer and 1 < count <= len(served) + len(breaks)))
    )


@reason("request took", r"<request>(?: of ([\w-]+))? (took|has waited) <t>, from <t>")
def request_took(c, name, load, verb, time, begin):
    x = choose(c, attempts_named(c, name))
    begin_story(c, load or ("" if x.load else None))
    latest = [a for a in c.run.attempts_by_id[x.request["id"]] if a.request["seq"] <= c.now][-1]
    response = response_of(c, latest)
    has_ended = bool(response) and not c.run.is_retried(latest, response)
    end_us = response["at_us"] if has_ended else c.run.time(c.now)
    if load:  # its wait begins when it is due, and ends when its client has the answer
        ends = c.run.find("client", after=x.request["seq"], name=load)
        end = next((e for e in ends if not e["outcome"].endswith("_cut")), None)
        has_ended = verb == "took"
        end_us = end["at_us"] if has_ended else c.run.time(c.now)
        return (
            c.whole[0] <= x.request["at_us"]
            and begin.is_about(c.whole[0])
            and end_us == c.whole[1]
            and time.is_about(end_us - c.whole[0])
        )
    c.whole = x.request["at_us"], end_us
    c.end = c.now = response["seq"] if has_ended else c.now
    return (
        begin.is_about(x.request["at_us"])
        and has_ended == (verb == "took")
        and time.is_about(end_us - x.request["at_us"])
    )


@reason(
    "a request of a load took",
    rf"(?:the slowest|a) {LOAD} took <t>, from <t> \(E(\d+)\) to <t> \(E(\d+)\)",
)
def load_request_took(c, _, load, time, begin, first, end, last):
    begin_story(c, load or "")
    answer, request = c.run.event(int(last)), c.run.event(int(first))
    return (
        answer in c.run.successes(c.load)
        and is_period(c, begin, end)
        and c.whole[1] == answer["at_us"]
        and request["kind"] == "request"
        and c.whole[0] <= request["at_us"]
        and time.is_about(c.whole[1] - c.whole[0])
    )


def unserved_turns(c):
    """The times at which the load without a name has asked only nodes that refused it."""
    own = [x for x in c.run.attempts if x.load and "load" not in x.load]
    return {x.request["at_us"] for x in own} - {
        x.request["at_us"] for x in own if x.response.get("status", "ok") == "ok"
    }


@reason("no request failed", "no request failed")
def no_request_failed(c):
    name = c.run.event(c.failure)["about"][1]
    return not (
        c.run.find(
            "client", until=c.failure, name=name, outcome=("refused", "timeout", "down", "unknown")
        )
        if name
        else unserved_turns(c)
    )


@reason(
    "still under way",
    r"<k> (?:write|read)s?(?: of (the unnamed load|\w+))? (?:was|were) still under way at the "
    r"failed line, which counts "
    r"as unserved\. "
    "To wait for the answers, write `load off` and a short `advance` before it",
)
def still_under_way(c, count, load):
    names = {e.get("load", "the unnamed load") for e in c.run.find("command", verb="load")}
    if load and load not in names:
        return False
    return 0 < count <= sum(
        bool(x.load) and x.response.get("seq", c.failure + 1) > c.failure for x in c.run.attempts
    ) + len({e["load"] for e in c.run.find("command", verb="load") if "load" in e})


@reason("share of the unserved", rf"this outage accounts for <k> of the <k> unserved {LOAD}")
def share_of_unserved(c, count, total, _, load):
    intervals = (c.whole[1] - c.whole[0]) / load_command(c)["every_us"]
    return (load or "") == c.load and count < total and count <= intervals + 2


@reason(
    "nothing was measured",
    r"no (?:write|read) of (?:a load|([\w-]+)) has waited outside the sections that prepare",
)
def nothing_measured(c, load):
    def is_measured(e):
        return [x["role"] for x in c.run.find("section", until=e["seq"])][-1:] == ["section"]

    return not any(
        x.load and load in (None, x.load.get("load")) and is_measured(x.request)
        for x in c.run.attempts
    )


@reason("waiting write", r"a write to <n> has had no answer since \S+ \(E(\d+)\)")
def waiting_write(c, node, seq):
    request = c.run.event(int(seq))
    is_request = request["kind"] == "request" and request["node"] == node
    return is_request and not c.run.find("response", None, int(seq), c.now, id=request["id"])


@reason(
    "skipped time",
    r"skipped time counts as an outage, from <command> \(<at>\) on; let time flow instead, as with "
    "`await leader within 1min`",
)
def skipped_time(c, text, at):
    command = command_of(c, text, at)
    return not c.run.time_flows(command["seq"]) and any(
        e["at_us"] > command["at_us"]
        for e in c.find("timer", after=command["seq"], line=command["line"])
    )


@reason(
    "a load is still on", r"<command> \(<at>\) is still on, so the leader keeps getting new entries"
)
def load_is_on(c, text, at):
    command = command_of(c, text, at)
    return not any(
        "off" in e and e.get("load") in (None, command.get("load"))
        for e in c.find("command", after=command["seq"], verb="load")
    ) and any(x.load is command and x.request["node"] == c.leader for x in c.run.attempts)


# ---- rows ----


def time_without_working_leader(c):
    return c.run.time_with(
        lambda seq: not c.run.has_working_leader(seq), c.line["from_us"], c.line["to_us"]
    )


@reason("no leader works", r"for <t>, no leader can commit, and no other node takes over")
def no_leader_works(c, time):
    c.row_us, c.node = time, None
    return time.is_about(time_without_working_leader(c))


@reason("a part of the time", r"(on and off|for a while),(?= )")
def part_of_time(c, words):
    c.rest, c.is_brief = ": " + c.rest.lstrip(), c.is_brief or words == "for a while"
    return words == "for a while" or c.row_us < c.line["to_us"] - c.line["from_us"]


@reason("later", r"later,(?= )")
def later(c):
    """The clause before has narrowed the period to the first office that has ended."""
    c.begin_sentence()
    c.rest = ": " + c.rest.lstrip()
    return c.run.find("role", None, c.first, c.last, to="leader")


@reason("other waits", "shorter waits", "other waits")
def other_waits(c):
    return c.is_rest


@reason("no node leads", r"no node leads")
def nobody_leads(c):
    c.node = None
    return no_node_leads(c)


@reason("a timer moves the clock", "a timer that is fired by hand moves the clock")
def timer_by_hand(c):
    return any(not c.run.time_flows(e["seq"]) for e in c.run.find("timer", None, c.first, c.last))


def attempts_of_story(c):
    """Those of the load or of the request that are open at some time of the row."""
    own = (
        c.run.attempts_by_id[c.attempt.request["id"]]
        if c.load is None
        else [x for x in c.run.attempts if x.load and x.load.get("load", "") == c.load]
    )
    return [
        x for x in own if x.request["seq"] <= c.last and x.response.get("seq", c.now) >= c.first
    ]


REQUESTS = r"(?:(?:the|the first|the next|a later|further) )?(?:write|read|request|attempt)s?"


@reason("waits on a node", rf"{REQUESTS} waits? on <n>(, which does not lead)?")
def waits_on_node(c, node, does_not_lead):
    c.node = node
    is_asked = any(x.request["node"] == node for x in attempts_of_story(c))
    is_forwarded = any(
        not e["type"].startswith(LOG_REQUESTS + VOTE_REQUESTS)
        for e in c.run.find("deliver", node, until=c.last)
    )
    is_stopped = c.load is not None and c.ever(node, lambda s: s.paused or s.down)
    return (
        is_asked or is_stopped or (is_forwarded and c.ever(node, lambda s: s.role == "leader"))
    ) and (
        not does_not_lead
        or c.ever(
            node,
            lambda s: (
                s.role != "leader"
                or s.term < c.run.state(c.run.leader(c.last) or node, c.last).term
            ),
        )
    )


@reason("forwards", rf"<n> forwards {REQUESTS}")
def forwards(c, node):
    c.node = node
    first = min(x.request["seq"] for x in attempts_of_story(c) if x.request["node"] == node)
    return any(
        not e["type"].startswith((*LOG_REQUESTS, "RequestVote", "PreVote"))
        for e in c.run.find("send", node, first, c.last)
    )


def responses_of_story(c, node):
    """The answers that have sent the client into this row, or that it gets in it."""
    first, c.first = c.first, c.run.before(c.whole[0])
    found = [
        e
        for x in attempts_of_story(c)
        if x.request["node"] == node
        for e in x.responses
        if e["seq"] <= c.last
    ]
    c.first = min([first, *(e["seq"] - 1 for e in found if e["seq"] in c.line["events"])])
    return found


@reason("redirects", rf"<ns> redirects? (?:{REQUESTS} )?to <n>( again)?")
def redirects(c, nodes, leader, is_again):
    c.node = leader if is_again else None
    return all(
        any(
            e["status"] == "redirect" and e.get("leader") == leader
            for e in responses_of_story(c, x)
        )
        for x in nodes
    )


@reason("answers", r"<ns> answers? <quoted>")
def answers(c, nodes, answer):
    c.node, c.refusers = None, nodes
    return all(
        any(is_shortened(answer, answer_of(e)) for e in responses_of_story(c, x)) for x in nodes
    )


@reason("finds down", rf"{REQUESTS} finds? <ns> down \(<lines>\)")
def finds_down(c, nodes, lines):
    c.first = min(
        [c.first, *(e["seq"] - 1 for e in c.cited if e["kind"] in ("client", "response"))]
    )
    return all(in_period(c, "down", x, "", lines) for x in nodes)


@reason("has not heard the leader yet", r"<n> has not heard from the leader <n> yet")
def not_heard_yet(c, node, leader):
    return any(
        leader in c.run.leaders(e["seq"]) and c.run.state(node, e["seq"]).leader != leader
        for e in responses_of_story(c, node)
    )


@reason(
    "waits for its next interval", rf"{CLIENT} waits until its next (?:write|read|request) is due"
)
def waits_for_interval(c, client):
    longest = c.line["to_us"] - c.line["from_us"]
    return is_client(c, client) and (
        c.load is None
        or c.row_us < longest * 0.99
        or c.row_us <= 1.01 * max(load_command(c)["every_us"], load_command(c).get("timeout_us", 0))
    )


def is_client(c, client):
    return client == (c.load or ("the client" if c.load is None else "the load"))


@reason("keeps to its nodes", rf"{CLIENT} (follows no redirect|asks no other node) \(<at>\)")
def keeps_to_nodes(c, client, words, at):
    command = load_command(c)
    return (
        is_client(c, client)
        and at.has(command)
        and "on" in command
        and (words != "follows no redirect" or not c.load)
    )


@reason("no answer yet", rf"{CLIENT}(?:, at the site of <n>,)? has no answer yet")
def no_answer_yet(c, client, site):
    return is_client(c, client) and c.line["to_us"] >= c.run.time(c.now)


@reason(
    "client's way",
    rf"{CLIENT}(?:, at the site of <n>,)?(?= (?:exchanges messages|cannot (?:reach|hear)|has a "
    r"\w+ link) )",
)
def clients_way(c, client, site):
    c.node, c.rest = None, ": it" + c.rest
    c.site = site
    return is_client(c, client) and (site is None or load_command(c)["site"] == site)


def nodes_on_the_way(c):
    """Those that the story's client asks.  Its last request may not have arrived yet."""
    since = c.run.before(c.whole[0])
    own = [x for x in c.run.attempts if x.load and x.load.get("load", "") == c.load]
    own = [x for x in own if x.response.get("seq", c.now) >= since and x.request["seq"] <= c.now]
    found = {x.request["node"] for x in own} | {x.response.get("leader") for x in own}
    found |= {e["to"] for e in c.run.find("client", None, since, c.now, name=c.load)}
    is_open = c.line["to_us"] >= c.run.time(c.now) and c.run.event(c.now)["kind"] != "client"
    return c.run.nodes if is_open else found


@reason(
    "client's link",
    r"(?:it )?(exchanges messages with|cannot reach|cannot hear|has a (?:slow|lossy|held) link "
    r"with) <ns>(?: \((?:cut, )?<lines>\))?",
)
def clients_link(c, verb, nodes, lines):
    if verb.startswith("exchanges"):
        return nodes <= nodes_on_the_way(c)
    if c.site in nodes:
        return False
    c.first = min([c.first, *(e["seq"] - 1 for e in c.cited if e["kind"] == "client")])
    out, back = one_way([c.site], nodes), one_way(nodes, [c.site])
    places = (
        out
        if verb == "cannot reach"
        else back
        if verb == "cannot hear"
        else [a + b for a, b in zip(out, back, strict=True)]
    )
    kind = "cut" if verb.startswith("cannot") else verb.split()[2].replace("slow", "slow link")
    return all(any(in_period(c, kind, *link, lines) for link in place) for place in places)


def timeouts(c, first, last):
    if c.load:
        return len(c.run.find("client", None, first, last, name=c.load, outcome="timeout"))
    attempts = c.run.attempts_by_id[c.attempt.request["id"]] if c.load is None else c.run.attempts
    return sum(
        first < later.request["seq"] <= last and not x.responses for x, later in pairwise(attempts)
    ) + len(c.run.find("response", None, first, last, status="timeout"))


@reason("times out", r"(?:it times|<k> (?:write|read|attempt)s? times?) out(?: \(<at>\))?")
def times_out(c, count, at):
    return (not at or at.has(load_command(c))) and (count or 1) <= timeouts(c, c.first, c.now)


@reason("timed out", r"<k> (?:write|read)s? timed out after <t> \(<at>\)")
def timed_out(c, count, time, at):
    command = load_command(c)
    return (
        at.has(command)
        and time.is_about(command["timeout_us"])
        and count <= timeouts(c, c.run.before(c.whole[0]), c.now)
    )


# ---- what a request waits for at a node, without a fault ----


@reason("has no outcome yet", r"it has no outcome yet, and the leader is <n>")
def no_outcome_yet(c, leader):
    return c.ever(leader, lambda s: s.role == "leader")


@reason("in a higher term", r"<ns> (?:is|are) in a higher term")
def in_higher_term(c, nodes):
    own = min(s.term for s in c.run.states(c.node, c.first, c.last))
    return all(c.ever(x, lambda s: s.term > own) for x in nodes)


@reason("has not sent anything", r"<n> has not sent anything for it yet")
def not_sent_yet(c, leader):
    def is_unsent(append):
        return not any(
            append["entries"][0] in e.get("entries", ())
            for e in c.run.find(
                "send", leader, append["seq"], c.run.until(append["at_us"]), type="AppendEntries"
            )
        )

    appends = c.run.find("append", leader, c.run.before(c.whole[0]), c.last)
    return c.ever(leader, lambda s: s.role == "leader") and (
        any(map(is_unsent, appends))
        or any(
            not c.run.find(
                "send", leader, x.request["seq"], c.run.until(x.request["at_us"]), type=LOG_REQUESTS
            )
            for x in attempts_of_story(c)
        )
    )


def lags(c, node):
    """Whether it lacks entries of the leader at some time of the row."""
    return any(
        c.run.state(node, seq).durable < max(c.run.state(x, seq).last[0] for x in c.run.nodes)
        for seq in [*c.moments(), *(e["seq"] for e in c.run.find("append", None, c.first, c.last))]
    )


@reason(
    "has to catch up",
    r"<ns> ha(?:s|ve) to catch up(?: on what it has missed \((?:[a-z ]+, )?<at>\))?",
)
def has_to_catch_up(c, nodes, at):
    def has_missed(node):
        return any(node in (f.node, f.peer) for f in c.run.faults_of_line(at.line, c.last)) or any(
            at.has(c.run.order_of_drop(e)) for e in c.find("drop") if node in (e["from"], e["to"])
        )

    return all(
        (
            lags(c, x)
            or any(
                call.is_refused and c.first <= c.run.ends.get(call.reply["id"], call.reply)["seq"]
                for call in c.run.calls(c.node, x)
            )
        )
        and (not at or has_missed(x))
        for x in nodes
    )


@reason("has not acknowledged", r"<ns> ha(?:s|ve) not (?:acknowledged it|replied)")
def has_not_acknowledged(c, nodes):
    """There is a time of the row in which the node owes an answer, or lacks an entry."""
    return c.node not in nodes and all(
        lags(c, x)
        or c.run.find("send", c.node, c.run.before(c.whole[0]), c.last, to=x)
        or "linearizable" in attempts_of_story(c)[0].request
        for x in nodes
    )


@reason("writes to disk", r"<ns> writes? to disk")
def writes_to_disk(c, nodes):
    def is_writing(node):
        done = {
            e["write"] for e in c.run.find("disk", node, until=c.first, op=("notified", "durable"))
        }
        return any(
            e["write"] not in done or c.run.find("disk", node, op="notified")
            for e in c.run.find("disk", node, until=c.last, op="submitted")
        )

    return all(map(is_writing, nodes))


@reason("exchanges messages", r"<n> exchanges messages with <ns>")
def exchanges_messages(c, node, peers):
    return c.node in (None, node) and all(
        any(
            c.run.ends.get(e["id"], {"seq": c.now})["seq"] >= c.first
            for a, b in ((node, x), (x, node))
            for e in c.run.find("send", a, until=c.last, to=b)
        )
        for x in peers
    )


@reason("entry was replaced", r"<n> has not told the client that a later leader replaced its entry")
def entry_was_replaced(c, node):
    return any(
        (
            c.run.find("truncate", node, x.request["seq"], c.last)
            or c.run.find("snapshot", node, x.request["seq"], c.last, op="arrived")
        )
        and x.request["node"] == node
        and point(x.response.get("at", 0)) not in c.run.commits
        for x in attempts_of_story(c)
    )


@reason("the trace does not show", r"the trace does not show what <ns> waits for")
def does_not_show(c, nodes):
    return not any(all(s.paused or s.down for s in c.run.states(x, c.first, c.last)) for x in nodes)

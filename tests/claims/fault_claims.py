"""Claims about faults, options and the lines of the scenario."""

import re

from grammar import TIME, Time, is_shortened, reason
from run_record import LOG_REQUESTS, NEVER, VOTE_REQUESTS, microseconds

WAITS_FOR_WRITE = ("disk held", "reports held", "disk slow", "disk full", "disk fail", "errors")
ASKING = ("add", "promote", "reconfigure", "transfer", "load", "elect")
WHEN = re.compile(rf" (?:from ({TIME}) (?:on|to ({TIME}))|until ({TIME}))")
WHOLE = 0.85  # of a row.  Its ends may include the way of a request, or the step that ends a fault.
NODE_FAULTS = {
    "down": r"(?:is|are|was|were) down",
    "paused": r"(?:is|are|was|were) paused",
    "app": r"(?:has a failing application|have failing applications"
    r"|cannot apply entries: (?:its application fails|their applications fail))",
    "skew": r"had (?:a clock|clocks) that had jumped",
    "drift": r"ha(?:s|ve|d) (?:a drifting clock|drifting clocks)",
    "thread": r"(?:has a stopped thread|have stopped threads)",
    "disk held": r"(?:wait(?:s|ed)? for (?:its|their) held disks?"
    r"|cannot write: (?:its disk is|their disks are) held)",
    "reports held": r"gets? no reports? from (?:its disk|their disks)",
    "disk slow": r"(?:wait(?:s|ed)? for (?:its|their) slow disks?|has a slow disk|have slow disks)",
    "refuses start": r"refuses? to start",
}


def end_of_effect(run, f):
    """A message or a write that has met a fault may stay slow after the fault has ended."""
    if f.ended == NEVER or f.kind not in ("slow link", "disk slow"):
        return f.ended
    if f.kind == "slow link":
        return run.until(run.time(f.ended) + microseconds(f.value.split("..")[-1])) + 1
    writes = {e["write"] for e in run.find("disk", f.node, until=f.ended, op="submitted")[-1:]}
    done = run.find("disk", f.node, after=f.ended, write=writes, op=("durable", "lost", "failed"))
    queued = run.find("disk", f.node, after=f.ended, op="durable")[:1]
    return max((e["seq"] + 1 for e in done + queued), default=NEVER)


def in_period(c, kind, node, peer, lines):
    return [
        f
        for f in c.run.faults(kind, node, peer, 0, c.last)
        if f.lines & set(lines) and end_of_effect(c.run, f) > c.first
    ]


def is_deposed(c, seq):
    """Whether a higher term than the leader's has had a leader."""
    leader = c.run.leader(seq)
    victories = c.run.find("role", until=seq, to="leader")
    won = [c.run.state(e["node"], e["seq"]).term for e in victories]
    return bool(leader) and max(won) > c.run.state(leader, seq).term


def is_needed(c, f):
    """Whether the wait can depend on this fault.  A slow disk matters only for a write, and
    a node that does not vote only if the condition, a request or a load is about it."""
    if f.kind == "disk slow" and not writes_meet(c, f):
        return False
    if c.refusers and f.peer:  # a node that knows no leader needs only the leader's calls
        leaders = {c.run.leader(x) for x in c.moments() if not is_deposed(c, x)}
        ends, leads = {f.node, f.peer}, any(c.refusers & {*c.run.leaders(x)} for x in c.moments())
        if not leads and not (ends & leaders and ends & c.refusers):
            return False
    voters = {
        x for node in c.run.nodes for s in c.run.states(node, 0, c.now) for x in s.config.voters
    }
    texts = [
        c.run.event(c.failure).get("condition", "all"),
        *(e["text"] for e in c.find("command") if e["verb"] in ASKING),
    ]
    words = {x for text in texts for x in text.split()} | {e["node"] for e in c.find("request")}
    words |= {e["to"] for e in c.find("client")}
    return {f.node, f.peer or f.node} <= voters | words or words & {
        "all",
        "logs",
        "converge",
        "followers",
    }


def covered(spans):
    total = reached = 0
    for begin, end in sorted(spans):
        total += max(0, end - max(begin, reached))
        reached = max(reached, end)
    return total


def read_when(c):
    """The two times of a following "from 1s to 2s" or the like, of which one may be None."""
    found = WHEN.match(c.rest)
    if not found:
        return None
    c.rest = c.rest[found.end() :]
    return [x and Time(microseconds(x)) for x in (found[1], found[2] or found[3])]


def is_true_of_row(c, faults):
    """A clause under a row is about the whole row, unless it says when it was."""
    if when := read_when(c):
        begin, end = when
        return any(
            (not begin or begin.is_about(c.run.time(f.began)))
            and (not end or (f.ended < NEVER and end.is_about(c.run.time(f.ended))))
            for f in faults
        )
    spans = [
        (
            max(c.run.time(f.began), c.from_us),
            c.to_us if end_of_effect(c.run, f) > c.last else c.run.time(end_of_effect(c.run, f)),
        )
        for f in faults
    ]
    return c.is_brief or bool(c.refusers) or covered(spans) >= c.row_us * WHOLE


def explains(c, faults):
    """Whether faults that are given as a reason are where and when they can be one."""
    if c.silence:
        speakers, listeners = c.silence
        return all(
            f.node in speakers | listeners and (not f.peer or f.peer in speakers | listeners)
            for f in faults
        )
    return (not c.row_us or is_true_of_row(c, faults)) and all(is_needed(c, f) for f in faults)


def all_have(c, kinds, places, lines):
    """Each place is a list of alternatives."""
    found = [
        [f for kind in kinds for x in place for f in in_period(c, kind, *x, lines)]
        for place in places
    ]
    faults = [f for x in found for f in x]
    return all(found) and set(lines) <= {x for f in faults for x in f.lines} and explains(c, faults)


def one_way(senders, receivers):
    return [[(a, b)] for a in senders for b in receivers if a != b]


def either_way(nodes, peers):
    return [[(a, b), (b, a)] for a in nodes for b in peers if a != b]


def node_fault(kind):
    def check(c, nodes, how, lines):
        if how not in (None, "held") and not all(
            any(how.endswith(f.value) and f.value for f in in_period(c, kind, x, "", lines))
            for x in nodes
        ):
            return False
        commands = [e for line in lines for e in c.find("command", line=line)]
        if any(c.run.time_flows(e["seq"]) for e in commands):  # that orders no fault
            return False
        return all_have(c, [kind], [[(x, "")] for x in nodes], lines)

    return check


for name, words in NODE_FAULTS.items():
    reason(name, rf"<ns> {words} \((?:([a-z ]+), )?<lines>\)")(node_fault(name))


@reason("storage error", r"<ns> (?:had a|has had a|have had) storage errors? \(<lines>\)")
def storage_error(c, nodes, lines):
    return all(
        c.find("disk", x, op="failed")
        and any(f.lines & set(lines) for f in c.run.faults("errors", x, "", 0, c.now))
        for x in nodes
    )


@reason("stopped thread", r"on <n>, the (.+?) is stopped at (.+?) \(since <at>\)")
def stopped_thread(c, node, thread, place, at):
    stops = [c.run.event(f.began) for f in c.run.faults("thread", node, "", c.now, c.now)]
    thread = thread.replace(" that ran ", " that runs ")
    return any(e["thread"] == thread and e["place"] in place and at.has(e) for e in stops)


# ---- links ----


@reason("does not hear", r"<ns> do(?:es)? not hear <ns> \((cut|held), <lines>\)")
def does_not_hear(c, listeners, speakers, kind, lines):
    return all_have(c, [kind], one_way(speakers, listeners), lines)


@reason("cut off", r"<ns> (?:is|are) cut off from <ns> \((cut|held), <lines>\)")
def cut_off(c, nodes, peers, kind, lines):
    return all_have(c, [kind], one_way(nodes, peers) + one_way(peers, nodes), lines)


@reason("do not hear each other", r"<ns> do not hear each other \((cut|held), <lines>\)")
def mutually_deaf(c, nodes, kind, lines):
    return all_have(c, [kind], one_way(nodes, nodes), lines)


@reason("more links", r"more links are (cut|held) \(<lines>\)")
def more_links(c, kind, lines):
    return all(
        any(f.kind == kind and f.ended > c.now for f in c.run.faults_of_line(x, c.now))
        for x in lines
    )


@reason(
    "cannot reach",
    r"<n> cannot (reach|hear) <ns>(?:, and cannot (reach|hear) <ns>)? \(cut, <lines>\)",
)
def cannot_reach(c, node, verb, peers, other_verb, others, lines):
    places = [
        x
        for way, nodes in ((verb, peers), (other_verb, others or ()))
        for x in (one_way([node], nodes) if way == "reach" else one_way(nodes, [node]))
    ]
    return all_have(c, ["cut"], places, lines)


@reason(
    "link was faulty",
    r"the links? from <ns> to <ns> (?:was|were) (cut|lossy|slow|held) \(<lines>\)",
)
def link_was(c, senders, receivers, state, lines):
    return all_have(c, [state.replace("slow", "slow link")], one_way(senders, receivers), lines)


@reason("slow link", r"<n> has (?:a slow link|slow links) with <ns> \(<lines>\)")
def slow_link(c, node, peers, lines):
    return all_have(c, ["slow link"], either_way([node], peers), lines)


@reason("lossy link", r"<n> loses messages (to or from|from|to) <ns> \(lossy link, <lines>\)")
def lossy_link(c, node, way, peers, lines):
    places = {"to": one_way([node], peers), "from": one_way(peers, [node])}
    return all_have(c, ["lossy"], places.get(way, either_way([node], peers)), lines)


@reason(
    "votes are slow or lost",
    r"votes between <ns>(?: and its peers <ns>)? are (slow|lost) \((?:link latency|lossy "
    r"link), <lines>\)",
)
def poor_votes(c, nodes, peers, how, lines):
    if c.first == c.last:
        c.first = min(x.began for x in c.run.campaigns)
    kind = "slow link" if how == "slow" else "lossy"
    asked = {frozenset((e["from"], e["to"])) for e in c.find("send", type=VOTE_REQUESTS)}
    return all_have(c, [kind], either_way(nodes, peers or nodes), lines) and any(
        x <= nodes | (peers or nodes) for x in asked
    )


@reason("late heartbeats", r"the last heartbeats of <n> reach <ns> late \((?:[a-z ]+, )?<lines>\)")
def late_heartbeats(c, leader, followers, lines):
    def is_late(send):
        end = c.run.end_of(send, c.now) or {"seq": c.now}
        return any(
            f.lines & set(lines)
            for kind in ("slow link", "held", "type held", "lossy", "cut")
            for ends in ((leader, send["to"]), (send["to"], leader))
            for f in c.run.faults(kind, *ends, send["seq"], end["seq"])
        ) or any(e["line"] in lines for e in c.find("hold", id=send["id"]))

    return all(
        any(map(is_late, c.find("send", leader, to=x, type=LOG_REQUESTS))) for x in followers
    )


@reason("fault has ended", r"the (cut|loss)(?: of <lines>)? (?:last )?ended at <t> \(<at>\)")
def fault_has_ended(c, what, lines, time, at):
    kind = "cut" if what == "cut" else "lossy"
    ends = [
        c.run.event(f.ended)
        for x in c.run.all_faults.values()
        for f in x
        if f.kind == kind and f.ended <= c.now and (not lines or f.lines & set(lines))
    ]
    c.message = next((e for e in ends if time.is_about(e["at_us"]) and at.has(e)), {})
    return c.message


def stalls(c, sender, receiver):
    """The connections between the two that are stalled at some time after the fault's end."""
    ended = {
        e.get("stall")
        for e in c.run.find("connection", until=c.message["seq"], op=("resumed", "reset"))
    }
    return [
        e
        for e in c.find("connection", op="stalled")
        if e["seq"] not in ended and sender in (None, e["from"]) and receiver in (None, e["to"])
    ]


@reason("still stalled", r"TCP(?: from <n> to <n>)? is still stalled")
def still_stalled(c, sender, receiver):
    return stalls(c, sender, receiver)


@reason(
    "retransmits",
    r"<ns> (?:reconnect|retransmit)(?:s|t?ed)? only at <t>( or later)?(?: \(to <ns>\))?",
)
def retransmits(c, senders, time, or_later, peers):
    def attempts(sender, receiver):
        events = c.run.find("connection", after=c.message["seq"] - 1, sender=sender)
        events += stalls(c, sender, receiver)
        return [e.get("retry_us", e["at_us"]) for e in events if receiver in (None, e["to"])]

    found = [attempts(a, b) for a in senders for b in peers or [None]]
    is_in_time = any(time.is_about(us) for x in found for us in x)
    is_of_all = all(found) or not (or_later or peers)
    return is_in_time and time >= c.message["at_us"] * 0.99 and is_of_all


# ---- lines of the scenario ----


def command_of(c, text, at):
    found = [e for e in c.find("command") if at.has(e) and is_shortened(text, e["text"])]
    c.command = c.preferred(found)
    return c.command


def faults_of(c):
    command = c.command
    until = next((e["seq"] for e in c.run.find("command", after=command["seq"])), NEVER)
    return [
        f for f in c.run.faults_of_line(command["line"], c.now) if command["seq"] <= f.began < until
    ]


def end_of_command(c):
    """The moment at which the last of its faults has ended, or else the present one."""
    return min(c.now, max((f.ended for f in faults_of(c)), default=c.now))


def writes_meet(c, f):
    """The writes of its node that are under way at some time while it is in force."""
    done = {
        e["write"]
        for e in c.run.find(
            "disk", f.node, until=f.began, op=("durable", "lost", "failed", "discarded", "torn")
        )
    }
    done = set() if f.kind == "reports held" and c.run.find("disk", f.node, op="notified") else done
    return [
        e
        for e in c.run.find("disk", f.node, until=min(f.ended, c.now), op="submitted")
        if e["write"] not in done or e["seq"] > f.began
    ]


@reason("scripted fault", r"<command> \(<at>\) lasted <t>")
def lasted(c, text, at, time):
    command = command_of(c, text, at)
    ends = {f.ended for f in faults_of(c)}
    later = c.find("command", after=command["seq"]) + c.find("disk", after=command["seq"])
    # A later line may also have replaced it.
    return any(
        time.is_about(us - command["at_us"])
        for us in [c.run.time(x) for x in ends if x <= c.now] or [e["at_us"] for e in later]
    )


@reason("fault in force", r"<command> \(<at>\) (is in force|is still in force in part)")
def in_force(c, text, at, words):
    command_of(c, text, at)
    lasts = {f.ended > c.now for f in faults_of(c)}
    return lasts == {True, False} if "part" in words else True in lasts


@reason("fault lasted until", r"<command> \(<at>\) lasted until <at>")
def lasted_until(c, text, at, end):
    command = command_of(c, text, at)
    return any(end.has(e) for e in c.find("command", after=command["seq"])) and (
        end.has(c.run.event(end_of_command(c))) or end_of_command(c) == c.now
    )


@reason("no election meanwhile", "no election began in that time", "no election has begun since")
def no_election_meanwhile(c):
    return not any(c.command["seq"] < x.began < end_of_command(c) for x in c.run.campaigns)


@reason("no time meanwhile", "no time passed meanwhile")
def no_time_meanwhile(c):
    return c.run.time(end_of_command(c)) == c.command["at_us"]


@reason("stalled connections", "(?:has )?stalled TCP connections")
def stalled_connections(c):
    links = {frozenset((f.node, f.peer)) for f in faults_of(c)}
    return any(
        frozenset((e["from"], e["to"])) in links
        for e in c.run.find("connection", None, c.command["seq"], end_of_command(c), op="stalled")
    )


@reason("lost to it", r"<k> messages? (?:was|were) lost to it")
def lost_to_it(c, count):
    def is_hit(e, alone):
        faults = [
            f
            for kind in ("cut", "lossy")
            if e["reason"] in (kind, "reset", "overflow")
            for f in c.run.faults(kind, e["from"], e["to"], e["seq"] - 1, e["seq"])
        ]
        faults += c.run.faults("down", e["to"], "", e["seq"], e["seq"]) * (e["reason"] == "crashed")
        own = [c.command["line"] in f.lines for f in faults]
        if e["reason"] in ("reset", "overflow"):
            return not alone
        return any(own) and (all(own) or not alone)

    drops = c.run.find("drop", None, c.command["seq"], end_of_command(c))
    return sum(is_hit(e, True) for e in drops) <= count <= sum(is_hit(e, False) for e in drops)


@reason(
    "fault without a write",
    r"<command> \(<at>\) (?:ended before <ns> wrote anything"
    r"|acts at the next write, and <ns> ha(?:s|ve) written nothing since)",
)
def no_write(c, text, at, ended, waiting):
    command = command_of(c, text, at)
    faults = faults_of(c)
    return (
        {f.node for f in faults} == (ended or waiting)
        and all(f.kind in WAITS_FOR_WRITE for f in faults)
        and (not waiting or any(f.ended > c.now for f in faults))
        and not any(
            c.run.find("disk", f.node, command["seq"], min(f.ended, c.now), op="submitted")
            for f in faults
            if waiting or f.ended <= c.now
        )
    )


@reason(
    "damage without a start",
    r"<command> \(<at>\) acts at the next start, and <ns> ha(?:s|ve) not restarted since",
)
def no_start(c, text, at, nodes):
    command = command_of(c, text, at)
    return command["verb"] == "corrupt" and not any(
        c.find("restart", x, command["seq"]) for x in nodes
    )


@reason(
    "clock",
    r"<command> \(<at>\) (?:moved|made) the timers of <ns> "
    r"(to an earlier time|to a later time|run fast|run slow)",
)
def clock(c, text, at, nodes, effect):
    command = command_of(c, text, at)
    is_back = command["text"].split()[-1].startswith("-")
    return (
        set(command["on"].split()) == nodes
        and is_back == (effect in ("to a later time", "run slow"))
        and (command["verb"] == "drift") == effect.startswith("run")
    )


# ---- options ----


def sets_option(c, name, nodes, line):
    commands = [e for e in c.find("command", line=line) if name in e.get("options", "")]
    if commands:
        return (nodes or c.run.nodes) <= {
            x for e in commands for x in e.get("on", "").split()
        } or any("on" not in e for e in commands)
    return f"{name}={line}" in c.run.header.get("option_lines", ()) or (
        bool(nodes) and re.search(rf"\b{name}\b", c.run.source_line(line))
    )


@reason("option's line", r"\((?:option (\w+)|(\w+) of <ns>), <lines>\)")
def option_line(c, name, own, nodes, lines):
    return sets_option(c, name or own, nodes, lines[0])


@reason("option of the command line", r"\(option (\w+), from --option\)")
def overridden(c, name):
    return any(x.startswith(f"{name}=") for x in c.run.header["overrides"])


@reason("option is off", r"(?:the option )?(lease_reads|pre_vote) is off(?: for <n>)?")
def option_is_off(c, name, node):
    nodes = [node or c.node] if node or c.node else c.run.nodes
    return any(c.run.option(name, x, c.now) == "off" for x in nodes)


# ---- advice, and what is not known ----


@reason(
    "time stands still",
    r"no timer fires while time stands still"
    r"(?:; try (?:`(timeout|heartbeat) <n>` or )?`advance`)?",
)
def time_stands_still(c, timer, node):
    return not c.run.time_flows(c.now) and (
        not node
        or (node in c.running and (c.state(node).role == "leader") == (timer == "heartbeat"))
    )


@reason("no time has passed", r"<command> \(<at>\) has let no time pass")
def no_time_passed(c, text, at):
    return command_of(c, text, at)["at_us"] == c.run.time(c.now)


@reason(
    "doubt",
    "the cause is unknown",
    "the condition may wait for something else",
    "no single request decides this measure, so its reason is not known",
)
def doubt(c):
    """It claims nothing, but it must not stand before a cause."""
    return c.rest in ("", ".")

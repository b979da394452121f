"""Claims about entries: who has one, who has committed it, and where a value comes from."""

import re

from grammar import is_shortened, reason
from run_record import is_ahead, point

SERIES = 3  # appends, before "in each" is more than chance

# ---- what an entry waits for ----


@reason(
    "is durable on",
    r"(?:among the voters, )?entry <e>(?: \(([a-z' -]+)\))? is (durable|stored|in the log) "
    r"(?:(only )?on <ns>|on no node)"
    r"(?:, but <n> has not committed it)?",
)
def is_durable_on(c, entry, what, how, is_all, nodes, leader):
    c.entry, c.too_few = entry, nodes
    c.needs_replies = leader or next(
        x
        for x in reversed(c.run.leaders(c.now))
        if c.run.has(x, entry, c.now)
        and c.state(x).commit < entry[0]
        and c.state(x).term >= entry[1]
        and (c.state(x).term == entry[1] or x == c.leader)
    )
    own = c.state(c.needs_replies)
    holders = {
        x
        for x in own.config.voters
        if c.run.has(x, entry, c.now) and (how == "stored" or c.state(x).durable >= entry[0])
    }
    return (
        holders == (nodes or set())
        and own.role == "leader"
        and own.commit < entry[0]
        and own.config.agree(frozenset(holders)) == bool(leader)
        and is_what_it_seems(c, entry, what)
    )


def is_what_it_seems(c, entry, what):
    """After a sentence about a write, an entry without further words is that write's."""
    _, text = c.run.entry(c.needs_replies, entry[0], c.now)
    kind = text.split()[1] if text else ""
    if what:
        return kind in {"no-op": ("noop",), "session": ("session",)}.get(
            what.split()[-1], ("command", "request", "config", "session")
        )
    is_write = c.attempt and c.run.verb_of(c.attempt) in ("propose", "request", "load")
    return not is_write or c.is_aside or kind not in ("noop", "session")


@reason(
    "needs an entry of the term",
    r"(?:it can commit only with an|a read needs a committed) entry of term <k>, and <n> has "
    r"appended none",
)
def needs_own_entry(c, term, leader):
    return c.state(leader).term == term > c.state(leader).last[1]


@reason("is still writing", r"<ns> (?:is|are|was) still writing it")
def still_writing(c, nodes):
    return all(
        c.run.has(x, c.entry, c.last) and c.run.state(x, c.last).durable < c.entry[0] for x in nodes
    )


@reason("is not durable", r"entry <e> is not durable on <n>")
def not_durable(c, entry, node):
    c.entry = entry
    return c.run.has(node, entry, c.now) and c.state(node).durable < entry[0]


@reason("has not applied", r"entry <e> is committed, but <n> has not applied it")
def has_not_applied(c, entry, node):
    return c.state(node).applied < entry[0] <= c.state(node).commit and c.run.has(
        node, entry, c.now
    )


@reason("lacks the leader's entry", r"<n> lacks entry <e> of the leader <n>")
def lacks_entry(c, node, entry, leader):
    c.entry, c.lagging = entry, node
    return (
        leader == c.leader and c.run.has(leader, entry, c.now) and not c.run.has(node, entry, c.now)
    )


@reason("lacks a voter's entry", r"<n> (lacks|lacked) entry <e>(?=: |; it had)")
def missed_entry(c, node, verb, entry):
    c.callers = None
    if c.rest.startswith(";"):
        c.entry, c.lagging = entry, node
    if not entry[1]:  # every log that has the entry has it in its snapshot
        lasts = [c.run.state(x, c.now).last[0] for x in c.run.nodes]
        return c.run.state(node, c.now).last[0] < entry[0] <= max(lasts)
    return (
        any(is_ahead(entry, s.last) for s in c.run.states(node, c.now * (verb == "lacks"), c.now))
        and any(c.run.find("append", until=c.now))
        and any(s.last == entry for x in c.run.nodes for s in c.run.states(x, 0, c.now))
    )


@reason(
    "had it before its restart",
    r"it had that index before its restart \((?:(\w+), )?<at>\)(?:, which found damage \(<at>\))?",
)
def had_it_before(c, how, at, damage):
    node = c.lagging
    return any(
        at.has(e)
        and e.get("how") == how
        and point(e["state"]["last"])[0]
        < c.entry[0]
        <= max(s.last[0] for s in c.run.states(node, 0, e["seq"] - 1))
        for e in c.find("restart", node)
    ) and (not damage or any(damage.line in f.lines for f in c.run.faults("damage", node)))


def lacks_commit(c, node, leader, entry):
    c.lagging, c.awaits_news = node, True
    c.entry = next((x for x in c.run.commits if x[0] == entry[0] and entry[1] in (0, x[1])), entry)
    return (
        leader == c.leader
        and c.state(node).commit < entry[0] <= c.state(leader).commit
        and c.run.has(leader, entry, c.now)
    )


def is_news_unused(c, node, leader, entry):
    """Whether the commit index has reached the node, which has not answered and still writes."""
    restarts = [e["seq"] for e in c.find("restart", node)]
    return c.run.is_writing(node, c.now) and any(
        max(restarts, default=0) < x.delivery["seq"] <= c.now
        and x.request.get("commit", 0) >= entry[0]
        and point(x.request.get("prev", 0))[0] + len(x.request.get("entries", ())) >= entry[0]
        and not x.is_refused
        for x in c.run.calls(leader, node)
    )


@reason("has not learned", r"<n> has not learned( again)? that <n> committed entry <e>")
def has_not_learned(c, node, _, leader, entry):
    return lacks_commit(c, node, leader, entry) and not is_news_unused(c, node, leader, entry)


@reason(
    "has the news",
    r"<n> has received the news that <n> committed entry <e>, but is still writing to its disk",
)
def has_the_news(c, node, leader, entry):
    return lacks_commit(c, node, leader, entry) and is_news_unused(c, node, leader, entry)


@reason("had committed more", r"<n> had committed more before")
def committed_more(c, node):
    c.lagging = node
    return any(s.commit > c.state(node).commit for s in c.run.states(node, 0, c.now))


@reason("restart reset the commit index", r"its restart \(<at>\) reset its commit index")
def restart_reset(c, at):
    return any(
        at.has(e)
        and e["state"]["commit"] < max(s.commit for s in c.run.states(c.lagging, 0, e["seq"] - 1))
        for e in c.find("restart", c.lagging)
    )


@reason("leader has no entry", r"the leader <n> has no entry <k>")
def leader_has_no_entry(c, leader, index):
    """That is the one which the condition or a read waits for."""
    failure = c.run.event(c.failure)
    wanted = [int(x) for text in failure.get("wanted", ()) for x in re.findall(r"^\d+", text)]
    is_awaited = index in wanted or index == c.read_index
    return leader == c.leader and c.state(leader).last[0] < index and is_awaited


@reason("is catching up", r"<n> is still catching up: it appended <e> in the last <t>")
def catching_up(c, node, entry, time):
    return c.state(node).last == entry and time.is_about(
        c.run.time(c.now) - c.find("append", node)[-1]["at_us"]
    )


@reason(
    "small batches",
    r"<n> is still catching up, with (?:one entry|<k> entries) in each (round trip|message)",
)
def small_batches(c, node, size, unit):
    appends = c.find("append", node, c.run.before(c.from_us))[-SERIES:]
    sends = [c.run.sends[c.run.input_of(e)["id"]] for e in appends]
    is_serial = all(e["seq"] < send["seq"] for e, send in zip(appends, sends[1:], strict=False))
    sizes = [len(e["entries"]) for e in appends]
    return sizes == [size or 1] * SERIES and (is_serial or unit == "message")


@reason(
    "only heartbeats",
    r"<n> lacks the entry and answers, but the <k> AppendEntries that <n> has sent it since event "
    r"<k> had no entries",
)
def only_heartbeats(c, node, count, leader, since):
    c.message = [[c.run.event(since)]]
    return (
        not c.run.has(node, c.entry, c.now)
        and c.find("deliver", leader, since, sender=node)
        and [e["entries"] for e in c.find("send", leader, since, to=node, type="AppendEntries")]
        == [[]] * count
    )


@reason("the call before", r"the <type> before them")
def call_before(c, kind):
    return c.message[0][0]["type"] == kind


@reason(
    "snapshots replace each other",
    r"<n> has begun to receive <k> snapshots in a row, and a newer one replaces each before "
    r"(it has caught up|it is stored|it has arrived in full)",
)
def snapshots_replace(c, node, count, end):
    def series(until):
        since = max(
            [
                0,
                *(
                    e["seq"]
                    for kind in ("append", "restart")
                    for e in c.run.find(kind, node, until=until)
                ),
            ]
        )
        sent = {
            c.run.sends[e["id"]].get("last")
            for e in c.run.find("deliver", node, since, until, type="InstallSnapshot")
        }
        events = c.run.find("snapshot", node, since, until, op=("chunk", "arrived", "installed"))
        ops = {e["op"] for e in events}
        reached = "caught up" if "installed" in ops else "stored" if "arrived" in ops else "in full"
        return count == len(sent | {e["point"] for e in events}) and end.endswith(reached)

    within = c.run.find("snapshot", node, c.first, c.last)
    within += c.run.find("deliver", node, c.first, c.last, type="InstallSnapshot")
    return any(map(series, [c.last, *(e["seq"] for e in within)]))


# ---- acknowledgments ----


def acknowledgments(c, voter):
    """The replies of the voter since the leader has appended the entry."""
    append, _ = c.run.entry(c.needs_replies, c.entry[0], c.now)
    sends = c.find("send", voter, append["seq"], to=c.needs_replies)
    return [e for e in sends if e["type"] in ("AppendEntriesReply", "InstallSnapshotReply")]


@reason("no acknowledgment was lost", "no acknowledgment was lost or refused")
def none_was_lost(c):
    ends = [
        (e, c.run.end_of(e, c.now))
        for x in c.run.nodes - {c.needs_replies}
        for e in acknowledgments(c, x)
    ]
    return not any(end and (end["kind"] == "drop" or e.get("ok") == "no") for e, end in ends)


def confirms(e, entry):
    return e.get("ok") == "yes" and e.get("match", entry[0]) >= entry[0]


@reason("acknowledgment", r"the <type> in which <n> acknowledged it")
def acknowledgment(c, kind, voter):
    c.message = [
        [e for e in acknowledgments(c, voter) if e["type"] == kind and confirms(e, c.entry)]
    ]
    return c.message[0]


@reason("no other acknowledgment", r"no other acknowledgment of it has arrived from <n>")
def no_other_acknowledgment(c, voter):
    return not any(
        confirms(e, c.entry) and "match" in e and c.run.end_of(e, c.now).get("kind") == "deliver"
        for e in acknowledgments(c, voter)
    )


@reason("has no acknowledgment", r"<n> (has|had) no acknowledgment from <n> for entry <e>")
def has_no_acknowledgment(c, leader, verb, voter, entry):
    if c.attempt and c.attempt.responses and c.last == c.now:
        c.look_at(*[min(c.now, c.attempt.response["seq"])] * 2)
    c.entry, c.needs_replies, c.voter = entry, leader, voter
    c.callers = {voter}  # "the AppendEntriesReply to n1"
    until = c.now if verb == "has" else c.last
    holds = not any(
        confirms(e, entry) and "match" in e and c.run.end_of(e, until).get("kind") == "deliver"
        for e in acknowledgments(c, voter)
    )
    if c.rest.startswith(": the"):
        c.first, c.last = c.last, c.now
    return holds


@reason("none was under way", "none was under way")
def none_under_way(c):
    return not any(
        e["seq"] <= c.last and confirms(e, c.entry) and not c.run.end_of(e, c.last)
        for e in acknowledgments(c, c.voter)
    )


@reason("arrived later", r"the <type> arrived only later \(<at>\)")
def arrived_later(c, kind, at):
    later = c.run.find("deliver", c.needs_replies, c.first, c.failure, type=kind, sender=c.voter)
    return any(map(at.has, later))


# ---- where a value comes from ----


@reason(
    "took a snapshot",
    r"<n> took a snapshot \(<at>\) of what it had applied, up to <e>(, and these entries have "
    r"left its log)?",
)
def took_snapshot(c, node, at, entry, have_left):
    e = c.find("snapshot", node)[-1]
    return (
        e["op"] == "taken"
        and at.has(e)
        and point(e["point"]) == entry
        and (not have_left or c.state(node).snapshot[0] >= entry[0])
    )


@reason(
    "installed a snapshot",
    r"<n> installed a leader's snapshot \(<at>\), which stands for the entries up to <e>",
)
def installed_snapshot(c, node, at, entry):
    e = c.find("snapshot", node)[-1]
    return e["op"] == "installed" and at.has(e) and point(e["point"]) == entry


@reason(
    "has a snapshot", r"<n> has (?:the entries up to <e> as|neither taken nor received) a snapshot"
)
def has_snapshot(c, node, entry):
    own = c.state(node).snapshot
    return c.is_about(node) and (own == entry if entry else not own[0])


@reason(
    "needed no snapshot",
    r"it needed none: the leader <n> still had the entries up to <e>, and sent them \(<at>\)",
)
def needed_no_snapshot(c, leader, entry, at):
    deliveries = [c.run.input_of(e) for e in c.find("append") if e["index"] <= entry[0]]
    sends = [c.run.sends[e["id"]] for e in deliveries if e.get("kind") == "deliver"]
    return any(
        at.has(e)
        and e["from"] == leader
        and leader in c.run.leaders(e["seq"])
        and c.run.has(e["to"], entry, c.now)
        and not c.state(e["to"]).snapshot[0]
        for e in sends
    )


def arrival(c, node, entry):
    append, _ = c.run.entry(node, entry[0], c.now)
    delivery = c.run.input_of(append)
    return delivery, c.run.sends[delivery["id"]]


@reason("replaced an entry", r"<n> replaced <e> on <n> with <e> \(<at>\)")
def replaced_entry(c, leader, old, node, new, at):
    return not c.run.has(node, old, c.now) and any(
        at.has(e)
        and c.run.has(node, old, e["seq"] - 1)
        and e["index"] <= new[0] <= old[0]
        and (send := c.run.sends[c.run.input_of(e)["id"]])["from"] == leader
        and new in map(point, send["entries"])
        for e in c.find("truncate", node)
    )


@reason(
    "got an entry",
    r"<n> got entry <e> \(<at>\) in a message that <n> had sent \(<at>\)"
    r"(?: before it went down \(<at>\))?",
)
def got_entry(c, node, entry, at, sender, sent, down):
    delivery, send = arrival(c, node, entry)
    crashes = c.run.find("crash", sender, send["seq"], delivery["seq"])
    return (
        c.run.has(node, entry, c.now)
        and at.has(delivery)
        and send["from"] == sender
        and entry in map(point, send["entries"])
        and sent.has(send)
        and (down.has(crashes[0]) if down else not crashes)
    )


@reason(
    "kinds of entries",
    r"(after its snapshot and )?up to index <k>, the log of <n> has ((?:[^.]|\.\S)*)",
)
def kinds_of_entries(c, after_snapshot, last, node, listing):
    def kind_of(index):
        _, text = c.run.entry(node, index, c.now)
        kind = text.split()[1].replace("request", "command")
        is_prepared = any(text in e["entries"] for e in c.find("append", cause=0))
        if kind == "noop" and (is_prepared or not c.run.origins(point(text), c.now)):
            kind = "prepared" if is_prepared else "made up"
        return kind, point(text)

    first = c.state(node).snapshot[0] + 1
    found = [kind_of(index) for index in range(first, last + 1)]
    words = {
        "no-op": "noop",
        "command": "command",
        "membership": "config",
        "session": "session",
        "prepared": "prepared",
        "no leader": "made up",
    }
    told = 0
    for count, noun, listed in re.findall(
        r"(\d[\d,]*|an?|the) ([a-z' -]+?)(?: \(([^)]*)\))?(?:, | and |$)", listing
    ):
        kind = next(kind for word, kind in words.items() if word in noun)
        entries = [entry for other, entry in found if other == kind]
        told += len(entries)
        if len(entries) != (int(count.replace(",", "")) if count[0].isdigit() else 1) or (
            listed and entries != [*map(point, re.findall(r"\d+@\d+", listed))]
        ):
            return False
    return c.is_about(node) and told == len(found) and bool(after_snapshot) == (first > 1)


@reason("committed with copies", r"<n> committed entry <k> \(<at>\), counting the copies on <ns>")
def committed_with_copies(c, leader, index, at, nodes):
    e = next(e for e in c.find("commit") if e["to"] >= index)
    return (
        e["node"] == leader
        and at.has(e)
        and all(any(s.last[0] >= index for s in c.run.states(x, 0, e["seq"])) for x in nodes)
    )


@reason(
    "has applied commands",
    r"<n> (?:has|had then) applied (?:a snapshot up to <k>, and then )?<k> commands?(?:, the "
    r"last ones(?= ))?",
)
def applied_commands(c, node, snapshot, count):
    c.node = node
    texts = [
        c.run.entry(node, i, c.now)[1]
        for i in range((snapshot or 0) + 1, c.state(node).applied + 1)
    ]
    answers = [e for e in [c.run.event(c.now)] if e["kind"] == "response"]
    return (
        c.is_about(node)
        and all(e["node"] == node for e in answers)
        and count == sum(x.split()[1] in ("command", "request") for x in texts)
    )


@reason(
    "applied command",
    r"(?:, | and | )?(?:<text> \(<e>, <at>(?:, committed although its request returned <quoted>)?\)"
    r"|(a session's request without effect) \(<e>\)|<e>(?=,| and|\.|$))",
)
def applied_command(c, command, entry, at, answer, is_skipped, skipped, bare):
    entry = entry or skipped or bare
    if not c.run.has(c.node, entry, c.now) or entry[0] > c.state(c.node).applied:
        return False
    if is_skipped:
        return any(
            e["from"] <= entry[0] <= e["to"] and e.get("took") != "yes"
            for e in c.find("apply", c.node)
        )
    return not command or any(
        is_shortened(command, x.request["command"])
        and at.line == (x.load or x.request)["line"]
        and (not answer or is_shortened(answer, x.response["answer"] or x.response["status"]))
        for x in c.run.attempts
    )


@reason(
    "had applied less",
    r"(?:it|<n>) had applied its log up to <k>, and the leader <n> had committed up to <k>",
)
def applied_less(c, node, applied, leader, commit):
    return (
        c.state(node or c.node).applied == applied
        and leader == c.leader
        and c.state(leader).commit == commit
    )


VALUES = {
    "term": "term",
    "last": "last",
    "durable": "durable",
    "commit": "commit",
    "applied": "applied",
}


def value_of(state, name):
    value = getattr(state, name)
    return value[0] if name == "last" else value


def is_hint(c, subject, wanted):
    return re.search(rf"\b{subject} {wanted}\b", c.run.event(c.now)["condition"])


@reason(
    "skipped the number",
    r"the (\w+)(?: index)? of <n> went from <k> to <k> \((?:entries <k> to <k> at once, "
    r")?event <k>\)"
    r"; try `(\w+) at least <k>`",
)
def skipped_number(c, name, node, old, new, first, last, seq, subject, wanted):
    values = [value_of(s, name) for s in c.run.states(node, seq - 1, c.now)]
    return (
        values[0] == old < wanted < new
        and new in values
        and is_hint(c, subject, wanted)
        and (first, last) in ((None, None), (old + 1, new))
    )


@reason("has passed the number", r"<n> has passed (\w+) <k>; try `\w+ at least \d+`")
def passed_number(c, node, name, wanted):
    return value_of(c.state(node), name) > wanted and is_hint(c, name, wanted)


@reason("is already beyond", r"the [a-z ]+? of <n> is already <k>; try `([\w ]+?) at least <k>`")
def already_beyond(c, node, found, words, wanted):
    actual = c.run.event(c.now)["actual"]
    return (
        found > wanted
        and is_hint(c, words, wanted)
        and f"{words} {found}" in actual
        and node in actual.split()
    )


@reason("index", r"the (commit) index of <n> is <k>")
def commit_index(c, name, node, index):
    return value_of(c.state(node), name) == index


@reason("applied index", r"<n> has applied (?:only )?up to (?:index )?<k>")
def applied_index(c, node, index):
    return c.state(node).applied == index


@reason(
    "end of the log",
    r"the log of <n> (?:is on disk up to index <k>|ends at index <k> with term <k>)",
)
def end_of_log(c, node, durable, index, term):
    return (
        c.state(node).last == (index, term) if durable is None else c.state(node).durable == durable
    )

"""Claims in the rows of a summary.  A row stands at its first event, and may take in later ones.

tests/pictures/summary_claims.py checks the opposite: that no event is left out."""

import itertools
import re

from grammar import is_shortened, summary
from message_claims import LEADER, LOG, TERM, VOTE, objections
from run_record import LOG_REQUESTS, NEVER, members, microseconds, point, replaces_disk, seq_of

RANGE = r"<e>(?:…<e>)?"
LINKS = r"(on all links|(?:(?:[\w–-]+ )+[→↔](?: (?!is\b|are\b)[\w–-]+)+(?:, (?=[^→↔:;]+[→↔]))?)+)"


def own(c):
    return c.cited[0]


def with_own(c, kind, node=None, **values):
    """The events of this kind from the row's first one on."""
    return c.find(kind, node, own(c)["seq"] - 1, **values)


def at_once(c, kind, node=None, **values):
    return [e for e in with_own(c, kind, node, **values) if e["at_us"] == own(c)["at_us"]]


@summary("meanwhile", r"meanwhile,(?= )")
def meanwhile(c):
    c.rest = ": " + c.rest.lstrip()
    return own(c)["seq"] > 1


@summary("section", r"== (.*) ==")
def section(c, title):
    return " ".join(own(c)["title"].split()) == " ".join(title.split()) or not title.isascii()


@summary("nothing", "no election, request or fault")
def nothing(c):
    return not (c.find("role", to="leader") or c.find("crash") or c.find("partition"))


@summary("failed expectation", r"Expectation failed: expected (.*?), found (.*)")
def failed_expectation(c, condition, actual):
    return (
        own(c)["passed"] == "no"
        and f"{condition}, found {actual}" == f"{own(c)['condition']}, found {own(c)['actual']}"
    )


# ---- leaders ----


@summary(
    "row: leads",
    r"<n> leads(?: term <k>)?(?:, elected by <row>| (again, without an election))?"
    r"(?:, counting (?:the votes? of <row> and )?(an old vote|old votes|a pre-vote|pre-votes) "
    r"of <row>)?(?:; <row> steps? down)?",
)
def leads(c, node, term, voters, resumes, counted, mistaken, miscounted, deposed):
    e, term, miscounted = own(c), term or 0, miscounted or set()

    def granting(kind, fits):
        arrivals = c.run.find("deliver", node, until=e["seq"], type=kind)
        sends = (c.run.sends[x["id"]] for x in arrivals)
        return {x["from"] for x in sends if x["granted"] == "yes" and fits(x["term"])}

    granted = granting("RequestVoteReply", lambda its: its == term)
    kind = "PreVoteReply" if "pre-vote" in (mistaken or "") else "RequestVoteReply"
    return (
        (e["node"], e["to"], c.run.state(node, e["seq"]).term) == (node, "leader", term)
        and miscounted <= granting(kind, lambda its: its < term or kind == "PreVoteReply") - granted
        and (voters or counted or set()) <= granted | {node}
        and bool(resumes) == ("resumed" in e)
        and all(
            any(term - 1 >= s.term and s.role == "leader" for s in c.run.states(x, 0, c.now))
            and c.find("role", x, sender="leader")
            for x in deposed or ()
        )
    )


@summary("row: steps down", r"<n> steps down(?:: (?:it learns of term <k>|(.*)))?")
def steps_down(c, node, term, why):
    e = own(c)
    if why == "it hears no majority":
        since = c.run.until(e["at_us"] - c.run.longest("heartbeat", node, c.now) / 2)
        heard = {
            x["from"]
            for x in c.run.find("deliver", node, since, e["seq"], type="AppendEntriesReply")
            if "ignored" not in x
        }
        holds = not c.run.is_quorum(node, heard | {node}, e["seq"] - 1)
    elif why == "it is no voter any more":
        holds = node not in c.run.state(node, c.run.until(e["at_us"])).config.voters
    elif why in ("it shuts down", "it had a storage error"):
        holds = (
            c.find("crash", node, how="shutdown")
            if "shuts" in why
            else c.find("disk", node, op="failed")
        )
    else:
        holds = (
            any(s.term == term for s in c.run.states(node, e["seq"], c.run.until(e["at_us"])))
            if term
            else (why in (None, e.get("why"), "heard a higher term"))
        )
    return (e["node"], e["from"]) == (node, "leader") and holds


@summary(
    "row: campaigns",
    r"<row> (?:stands? in terms? <k>(?:–<k>)?|wants? to stand): "
    r"(?:(not elected yet|not elected|the pre-vote fails)|(?:<k> campaigns?)?(?: and )?(?:<k> "
    r"pre-votes?)?( fail|, none won yet))",
)
def campaigns(c, nodes, first, last, single, elections, pre_votes, outcome):
    if single:
        elections, pre_votes = (1, 0) if first else (0, 1)
    later = [
        x for x in c.run.campaigns if x.node in nodes and not x.won and x.ended > own(c)["seq"]
    ]
    stood = [x for x in later if x.term and (first or 0) <= x.term <= (last or first or 0)]
    asked = [x for x in later if not x.term]
    c.campaigns = stood + asked
    c.told += ["election"] * (elections or 0) + ["pre-vote"] * (pre_votes or 0)
    is_open = "yet" in (single or outcome)

    def has_hope(x):
        has_winner = any(
            c.run.state(e["node"], e["seq"]).term == x.term for e in c.find("role", to="leader")
        )
        kind = "RequestVote" if x.term else "PreVote"
        is_coming = any(
            not c.run.end_of(e, c.now) or is_storing_vote(x, e["to"])
            for e in x.requests
            if e["type"] == kind
        )
        return x.ended == NEVER and not has_winner and is_coming

    def is_storing_vote(x, voter):
        s = c.state(voter)
        replies = c.find("send", voter, x.stood, to=x.node, type="RequestVoteReply", term=x.term)
        return (s.term, s.vote, s.down) == (x.term, x.node, False) and not replies

    return (
        len(stood) >= (elections or 0)
        and len(asked) >= (pre_votes or 0)
        and {first, last or first} - {None} <= {x.term for x in stood}
        and nodes == {x.node for x in c.campaigns}
        and (
            any(x.ended == NEVER for x in c.campaigns)
            if is_open
            else not (single and all(map(has_hope, c.campaigns)))
        )
    )


SETBACKS = {
    r"(?:(.*) voted for another|split votes|a rival wins)": VOTE,
    r"(?:its log is outdated for (.*)|an outdated log)": LOG,
    r"(?:(.*) ha(?:s|ve) a higher term|an outdated term)": TERM,
    r"(?:voters still have a leader|(.*) still ha(?:s|ve) a leader)": LEADER,
    r"(?:it is not a member for (.*)|not a member)": "member",
    r"(?:refused by (.*)|refusals)": "refused",
    r"(?:no answer from (.*)|missing answers)": "silence",
}


def counts_all_campaigns(c):
    """Rows that overlap cannot be counted one by one, but their sum can."""
    failed = ["election" if x.term else "pre-vote" for x in c.run.campaigns if not x.won]
    return sorted(c.told) == sorted(failed)


def is_stranger(c, call):
    """A library does not say why it refuses, so then the members of the voter decide."""
    if call.stated:
        return "not a member" in call.stated
    own = c.run.state(call.delivery["node"], call.delivery["seq"] - 1).config
    return call.is_refused and call.request["from"] not in own.voters | own.learners


def has_met(c, x, voter, setback):
    calls = [call for call in c.run.calls(x.node, voter) if call.request in x.requests]
    if setback == "silence":
        kind = "RequestVote" if x.term else "PreVote"
        return any(e["to"] == voter for e in x.requests) and not any(
            call.request["type"] == kind
            and call.reply
            and c.run.end_of(call.reply, x.ended - 1).get("kind") == "deliver"
            for call in calls
        )
    return any(
        call.is_refused
        if setback == "refused"
        else is_stranger(c, call)
        if setback == "member"
        else (call.is_refused or call.stated) and setback in objections(c.run, call)
        for call in calls
    )


def voters_of(c, x):
    replies = [
        c.run.sends[e["id"]]
        for e in c.run.find("deliver", x.node, x.stood, x.ended, type="RequestVoteReply")
    ]
    return {x.node} | {e["from"] for e in replies if (e["granted"], e["term"]) == ("yes", x.term)}


def is_setback(c, words):
    if found := re.fullmatch(r"has (?:only its own vote|the votes of (.*))", words):
        return any(voters_of(c, x) == (c.listed(found[1] or x.node)) for x in c.campaigns if x.term)
    if words.startswith("split vote: "):
        return all(
            any(x.node == node and voters_of(c, x) == c.listed(voters) for x in c.campaigns)
            for voters, node in re.findall(r"([^:,]+) for ([^,]+)", words)
        )
    setback, found = next(
        (x, m) for pattern, x in SETBACKS.items() if (m := re.fullmatch(pattern, words))
    )
    if words == "split votes" and any(
        x is not y and x.term == y.term > 0 and len(voters_of(c, x)) > 1
        for x in c.campaigns
        for y in c.run.campaigns
    ):
        return True  # candidates can split the votes without hearing each other
    met = {
        voter
        for x in c.campaigns
        for voter in c.run.nodes - {x.node}
        if has_met(c, x, voter, setback)
    }
    return c.listed(found[1]) <= met if found[1] else met


@summary(
    "row: setbacks",
    r" \(((?:has |split |[^()]*(?:outdated|higher term|leader|member|refus|answer|rival|"
    r"another))[^()]*)\)$",
)
def setbacks(c, text):
    return all(is_setback(c, words) for words in text.split("; "))


# ---- requests: the head of a row selects the attempts, and each clause must hold for enough ----

COMMANDS = r"(\".*?\")(?=(?: of | to | at | \(|:))"
LOADS = r"(?: of (\d+ loads|[\w-]+(?:(?:, | and )[\w-]+)*))?"


def select(c, attempts, count, commands, loads):
    texts = re.findall(r'"(.*?)"(?:, | … |$)', commands or "")

    def fits(x):
        name = (x.load or {}).get("load")
        command = x.request["command"]
        is_own_load = bool(name) == bool(loads) and (not name or name in loads or "loads" in loads)
        return (is_own_load or (loads and not name)) and (
            not texts
            or " … " in commands
            or any(
                is_shortened(t, command) or f'"{t}"' in command or t.endswith("…") for t in texts
            )
        )

    c.count = count or (len(texts) if " … " not in (commands or "") else 2) or 1
    c.attempts = [x for x in attempts if fits(x)]
    return len(c.attempts) >= c.count


def from_own(c, node=None):
    """The attempts that are open at the row's event or come later, those of that event first."""
    seq = own(c)["seq"]
    return [
        x
        for x in c.run.attempts
        if node in (None, x.request["node"]) and x.response.get("seq", NEVER) >= seq
    ]


def keep(c, holds):
    c.attempts = [x for x in c.attempts if holds(x)]
    return len(c.attempts) >= c.count


@summary(
    "row: writes",
    rf"<n> writes (?:step 2 of )?(?:<k>(?:×| commands) )?(?:{COMMANDS}|a change){LOADS}( "
    r"\(a retry\))?"
    r"(?: to (?:(all)|<row>|no other node))?",
)
def writes(c, node, count, commands, loads, is_retry, to_all, peers):
    append = with_own(c, "append", node)[0]
    peers = c.run.nodes - {node} if to_all else peers or set()
    c.entries = [
        (e, point(text))
        for e in with_own(c, "append", node)
        for text in e["entries"]
        if " noop" not in text
        and " session" not in text
        and c.run.state(node, e["seq"]).role == "leader"
    ]
    c.writer = node
    has_copies = any(
        all(any(point(text) == entry for _, text in c.run.appends[x, entry[0]]) for x in peers)
        for _, entry in c.entries[: len(append["entries"]) + 8]
    )
    attempts = [
        x
        for x in c.run.attempts
        if x.response.get("seq", NEVER) >= own(c)["seq"] or x.response["status"] != "ok"
    ]
    is_selected = select(c, attempts, count, commands, loads) or not commands or not c.run.attempts
    return (
        is_selected
        and has_copies
        and len(c.entries) >= c.count
        and (
            not is_retry or any(len(c.run.attempts_by_id[x.request["id"]]) > 1 for x in c.attempts)
        )
    )


@summary(
    "row: request",
    rf"(?:<k> writes|write|change|step 2 of) {COMMANDS}{LOADS} (?:at <n>|\({RANGE}\))",
    rf"the change of members()()() (?:at <n>|\({RANGE}\))",
)
def request(c, count, commands, loads, node, first, last):
    attempts = from_own(c, node) if node else c.run.attempts
    c.writer = None
    c.entries = [(None, x) for x in (first, last) if x]
    exist = all(
        any(point(text) == x for n in c.run.nodes for _, text in c.run.appends[n, x[0]])
        for _, x in c.entries
    )
    is_selected = select(c, attempts, count, commands, loads) or not commands
    if first and (
        answered := [
            x for x in c.attempts if first <= point(x.response.get("at", 0)) <= (last or first)
        ]
    ):
        c.attempts = answered if len(answered) >= c.count else c.attempts
    return exist and is_selected


@summary("row: read", rf"(?:<k> )?(stale )?reads? {COMMANDS}{LOADS} at <n>")
def read(c, count, is_stale, query, loads, node):
    c.entries = []
    return select(c, from_own(c, node), count, query, loads) and keep(
        c, lambda x: ("linearizable" in x.request) != bool(is_stale)
    )


@summary(
    "row: operator's request",
    r"(snapshot) at <n>()",
    r"()<n> is asked to hand over(?: to <n>)?",
    r"()the handover of <n>(?: to <n>)?",
)
def operators_request(c, verb, node, target):
    c.entries = []
    return select(c, from_own(c, node), 1, None, None) and keep(
        c,
        lambda x: (
            c.run.verb_of(x) == (verb or "transfer") and (target or "") in x.request["command"]
        ),
    )


def outcome_of(c, x):
    """A client with a session may have made further attempts."""
    responses = [e for a in c.run.attempts_by_id[x.request["id"]] for e in a.responses]
    return next((e for e in responses if e["status"] == "ok"), responses[-1] if responses else {})


@summary(
    "row: ok",
    r"ok(?:, (?:the last |each )?returns (?:<text>|(-?\d+)))?",
    r"(?:the last )?returns (?:<text>|(-?\d+))",
)
def is_ok(c, text, number):
    if not keep(c, lambda x: outcome_of(c, x).get("status") == "ok"):
        return False
    answers = [outcome_of(c, x)["answer"] for x in c.attempts]
    if c.entries and c.writer:  # the last one must be among the entries of this row
        own_entries = {entry for _, entry in c.entries[: 3 * c.count + 8]}
        answers = [
            outcome_of(c, x)["answer"]
            for x in c.attempts
            if point(outcome_of(c, x).get("at", 0)) in own_entries
            or "at" not in outcome_of(c, x)
            or not outcome_of(c, x)["answer"]
            or len(c.run.attempts_by_id[x.request["id"]]) > 1
        ]
    return answers and (
        (text or number) is None
        or any(is_shortened(text or number, x) or not x.isprintable() for x in answers)
    )


@summary(
    "row: failed",
    r"(refused|fails|outcome unknown|the client times out|still being retried)(?: \((?!the answer|"
    r"too late|the client)(.*?)\)(?=$|;| \())?",
)
def failed(c, words, answer):
    def holds(x):
        e = outcome_of(c, x)
        if not e or (answer and not is_shortened(answer, e["answer"])):
            return False
        if c.run.is_retried(x, e) or words == "still being retried":
            return c.run.is_retried(x, e) and words == "still being retried"
        return (
            e["status"] == "timeout"
            if words in ("outcome unknown", "the client times out")
            else (
                e["status"] not in ("ok", "timeout")
                and (
                    words == "fails"
                    or (e["answer"] == "no_leader_yet" and "at" not in e)  # it was never taken
                    or any(a.request["at_us"] == e["at_us"] for a in c.run.attempts_by_id[e["id"]])
                )
            )
        )

    return keep(c, holds)


@summary("row: redirected", r"redirected to <n>")
def redirected(c, leader):
    return keep(
        c, lambda x: (x.response.get("status"), x.response.get("leader")) == ("redirect", leader)
    )


@summary("row: no answer yet", "no answer yet")
def no_answer_yet(c):
    return keep(c, lambda x: outcome_of(c, x).get("seq", NEVER) > own(c)["seq"])


@summary(
    "row: the client misses the answer",
    r" \((the answer is lost at a cut|too late for the client|the client still waits)\)",
)
def misses_answer(c, words):
    def ends(x):
        return [
            e["outcome"] for e in c.run.find("client", after=x.request["seq"], name=x.load["load"])
        ][:1]

    wanted = {
        "the": (["answer_cut"], ["answer_lost"], ["timeout"]),
        "too": (["timeout"], ["answer_cut"], ["request_cut"], ["answer_lost"], ["request_lost"]),
    }
    return any(
        x.load and (not ends(x) if "waits" in words else ends(x) in wanted[words[:3]])
        for x in c.attempts
    )


def entries_are(c, holds):
    """Whether the entries of which the row may speak are so.  `holds` gets the index and term, the
    text, and the first commit or {}."""

    def fits(append, entry):
        made = c.run.origins(entry, (append or own(c))["seq"])
        return any(holds(entry, text, commit) for e, text, commit in made if append in (None, e))

    if c.writer:
        return any(fits(*x) for x in c.entries[: c.count + 8])
    return all(fits(*x) for x in c.entries)


@summary("row: committed", r"committed(?: by <n>)?")
def committed(c, node):
    def is_committed(_entry, _text, commit):
        return commit and node in (None, commit["node"])

    return entries_are(c, is_committed)


@summary("row: not committed", "not committed")
def not_committed(c):
    return entries_are(c, lambda _entry, _text, commit: commit.get("seq", NEVER) > own(c)["seq"])


@summary(
    "row: lost", r"lost(, although acknowledged)?", r"(?:these copies are|this copy is) discarded()"
)
def lost(c, was_acknowledged):
    def is_lost(entry, text, commit):
        """A committed entry is lost only if no log has it, or if a later term has replaced it."""
        seq = own(c)["seq"]
        states = {x: c.run.state(x, seq) for x in c.run.nodes}
        holders = [x for x, s in states.items() if not s.down or s.durable >= entry[0]]
        kept = [c.run.entry(x, entry[0], seq)[1] for x in holders]
        is_replaced = any(x[0] <= entry[0] and x[1] > entry[1] for x in c.run.commits)
        return not commit or text not in kept or is_replaced

    return entries_are(c, is_lost) and (
        not was_acknowledged or keep(c, lambda x: outcome_of(c, x).get("status") == "ok")
    )


@summary("row: members", r"(?:joint members old <row>, new|members) (.*?)( \(requested\))?$")
def new_members(c, old, text, is_requested):
    voters, _, learners = text.partition("learner")
    wanted = ((old,) if old else ()) + (c.listed(voters),), c.listed(learners)
    if is_requested:  # the library's entry does not show them
        now = c.run.state(c.writer, own(c)["seq"] - 1).config.voters
        return any(
            wanted[0][-1] in (now | named, now - named, named)
            for named in (c.listed(x.request["command"]) for x in c.attempts)
        )
    found = [
        x.partition(" config ")[2].strip('"')
        for e in with_own(c, "append", c.writer)
        for x in e["entries"]
    ]
    found += [x for e in with_own(c, "append", c.writer) for x in e.get("members", ())]
    found += [e["members"] for e in with_own(c, "config")]
    return any((members(x).halves, members(x).learners) == wanted for x in found)


@summary("row: reads succeed", rf"<k>( stale)? reads?{LOADS} at <row> succeeds?")
def reads_succeed(c, count, is_stale, loads, nodes):
    found = [
        x
        for x in from_own(c)
        if x.load
        and "reads" in x.load
        and x.request["node"] in nodes
        and x.response.get("status") == "ok"
        and not (is_stale and "linearizable" in x.request)
    ]
    return len(found) >= count and {x.request["node"] for x in found} == nodes and bool(loads)


# ---- logs ----


def got(c, node, entry):
    return any(
        point(text) == entry and e["seq"] >= own(c)["seq"]
        for e, text in c.run.appends[node, entry[0]]
    )


def has_sent(c, leader, nodes):
    return not leader or all(c.find("deliver", x, type=LOG_REQUESTS, sender=leader) for x in nodes)


@summary("row: catches up", rf"<row> catch(?:es)? up: {RANGE}(?: from <n>)?")
def catches_up(c, nodes, first, last, leader):
    return all(got(c, x, entry) for x in nodes for entry in (first, last or first)) and has_sent(
        c, leader, nodes
    )


@summary(
    "row: repairs",
    rf"(?:<n> repairs <row>|<row> cuts? (?:its log|their logs)): {RANGE} (?:is|are) (?:removed|"
    rf"replaced by {RANGE})",
)
def repairs(c, leader, nodes, cutters, first, last, new_first, new_last):
    def is_repaired(node):
        cuts = with_own(c, "truncate", node)
        return (
            any(c.run.has(node, first, e["seq"] - 1) and e["index"] <= first[0] for e in cuts)
            and any(c.run.has(node, last or first, e["seq"] - 1) for e in cuts)
            and all(got(c, node, x) for x in (new_first, new_last) if x)
        )

    return all(map(is_repaired, nodes or cutters)) and has_sent(c, leader, nodes or ())


@summary(
    "row: snapshots",
    r"<row> (take|install|receive)s? (?:a snapshot|<k> snapshots)(?: from <n>)?(?:, the "
    r"newest)?(?: up to <e>)?,?",
)
def snapshots(c, nodes, verb, count, leader, last):
    op = {"take": "taken", "install": "installed", "receive": "arrived"}[verb]
    found = [e for x in nodes for e in with_own(c, "snapshot", x, op=op)]
    return (
        {e["node"] for e in found} == nodes
        and len(found) >= (count or 1)
        and has_sent(c, leader, nodes)
        and (not last or any(point(e["point"]) == last for e in found))
    )


@summary("row: log", r"(?:all logs|(?:log of )?<row>( \(removed\))?): (empty|[≤…(\d][^;]*)")
def log(c, nodes, is_removed, text):
    def holds(node, seq):
        s = c.run.state(node, seq)
        ranges = re.findall(r"(\(?)(\d+)(?:–(\d+))?@(\d+)", text)
        snapshot = int((re.findall(r"≤(\d+)", text) or [0])[0])
        last = int(ranges[-1][2] or ranges[-1][1]) if ranges else snapshot
        return (snapshot, last) == (s.snapshot[0], s.last[0]) and all(
            c.run.has(node, entry, seq)
            and (entry[0] > s.commit if is_open else entry[0] <= s.commit or entry in c.run.commits)
            for is_open, a, b, term in ranges
            for entry in ((int(a), int(term)), (int(b or a), int(term)))
        )

    seq = own(c)["seq"]  # the trace does not show the log of a node that is down
    return all(c.run.state(x, seq).down or holds(x, seq) for x in nodes or c.run.nodes) and (
        not is_removed or all(is_excluded(c, x, seq) for x in nodes)
    )


def is_excluded(c, node, seq):
    """Some node has had members without it, and not all have lost these with their disks."""

    def excludes(s):
        return node not in s.config.voters | s.config.learners

    recoveries = [e["seq"] for e in c.run.find("restart", until=seq) if replaces_disk(e)]
    since = max(recoveries, default=0)
    return any(excludes(s) for x in c.run.nodes for s in c.run.states(x, since, c.now))


# ---- faults ----

SITE = r"([a-z][\w-]*)"
NODE_EVENTS = {
    r"<row> crash(?:es)?": ("crash", {}),
    r"<row> shuts? down": ("crash", {"how": "shutdown"}),
    r"<row> restarts?": ("restart", {}),
    r"<row> (?:is|are) paused": ("pause", {}),
    r"<row> resumes?": ("resume", {}),
    r"<row> (?:starts?|is repaired)": ("restart", {}),
    r"<row> refuses? to start": ("disk", {"op": "corrupt"}),
    r"the application of <row> fails": ("command", {"op": "fail_app"}),
    r"the application of <row> is mended": ("command", {"op": "mend_app"}),
    r"the no-op of <row> is held": ("command", {"verb": "hold"}),
    r"the no-op of <row> is released": ("command", {"verb": "release"}),
    r"the clock of <row> (?:jumps|is right again)": ("command", {"verb": "skew"}),
    r"the clock of <row> (?:drifts|stops drifting)": ("command", {"verb": "drift"}),
    r"a thread of <row> stops": ("preempt", {}),
    r"the thread of <row> goes on": ("proceed", {}),
    r"the disk of <row> is held": ("disk", {"op": "held", "what": None}),
    r"the disk of <row> is released": ("disk", {"op": "released", "what": None}),
    r"the disk of <row> stops reporting": ("disk", {"op": "held", "what": "persisted"}),
    r"the disk of <row> reports again": ("disk", {"op": "released", "what": "persisted"}),
    r"the disk of <row> is slow": ("disk", {"op": "slow"}),
    r"the disk of <row> is full": ("disk", {"op": "full"}),
    r"the disk of <row> fails": ("disk", {"op": "fail"}),
    r"the disk of <row> will fail": ("disk", {"op": "error"}),
    r"the disk of <row> (?:is normal|has room|works) again": ("disk", {"op": "ok"}),
    r"an entry on the disk of <row> is damaged": ("disk", {"op": "damaged", "what": None}),
    r"the vote on the disk of <row> is damaged": ("disk", {"op": "damaged", "what": "vote"}),
    r"the snapshot of <row> is damaged": ("disk", {"op": "damaged", "what": "snapshot"}),
    r"the disk of <row> is backed up": ("disk", {"op": "backup"}),
}


def node_event(kind, values):
    def check(c, nodes):
        events = with_own(c, kind, **values)
        return (
            events
            and own(c)["at_us"] == events[0]["at_us"]
            and nodes <= {x for e in events for x in (e["node"] or e.get("on", "")).split()}
        )

    return check


for pattern, (event_kind, event_values) in NODE_EVENTS.items():
    summary("row: fault of a node", pattern)(node_event(event_kind, event_values))


def site_event(check):
    return lambda c, site: len(nodes := side_of(c, site)) > 1 and check(c, nodes)


for pattern, (event_kind, event_values) in list(NODE_EVENTS.items())[:6]:
    summary("row: fault of a node", pattern.replace("<row>", SITE))(
        site_event(node_event(event_kind, event_values))
    )

CIRCUMSTANCES = {
    r" with an empty disk": lambda _, e: e["how"] == "wiped",
    r" in the middle of a write": lambda _, e: e["how"] == "torn",
    r" \(unsaved data is lost\)": lambda c, _: any(
        x["at_us"] == crash["at_us"]
        for crash in with_own(c, "crash")[: len(c.listed(c.line["text"]))]
        for x in c.find("disk", op=("lost", "failed", "torn", "unsynced", "discarded"))
    ),
    r" \((disk f\w+|storage error|application \w+)\)": lambda _, e, how: e["how"] == how,
    r" as a spare": lambda _, e: "as_spare" in e,
    r" (?:from the backup|as) ([\w-]+)": lambda _, e, name: e["backup"] == name,
    r" forcing members (.*?)(?= accepting| with| and|$)": lambda _, e, text: (
        "forced" in e and e["state"]["config"] == text
    ),
    r" accepting loss": lambda _, e: "accepts_loss" in e,
    r" (?:and|with) "
    r"(?!(?:a|an|the|held|ignored|refused|other) )([a-z]+_?[a-z_]* .*)": lambda c, e, text: (
        c.run.event(e["cause"])["options"] == text
    ),
    r" by ([+−]\S+)": lambda _, e, amount: (
        (amount[0] == "−") == e["text"].split()[-1].startswith("-")
        and (
            amount[1:] == e["text"].split()[-1].lstrip("+-")
            or microseconds(amount) == microseconds(e["text"].split()[-1]) > 0
        )
    ),
    r" \(index <k>\)": lambda _, e, index: e["first"] == index,
    r" its next (?:<k> )?(read|write)s?": lambda _, e, count, what: (
        (e.get("errors", 1), e["what"]) == (count or 1, what)
    ),
    r" at (\S+:\d+.*)": lambda _, e, place: e["place"] in place,
}
for pattern, holds_for in CIRCUMSTANCES.items():
    summary("row: circumstance", pattern)(
        lambda c, *values, holds=holds_for: holds(c, own(c), *values)
    )


def side_of(c, text):
    """A site's name means its nodes."""
    sites = dict(site.split("=") for site in c.run.header.get("sites", []))
    return c.listed(" ".join(sites.get(word, word) for word in text.split()))


def stated_links(c, text):
    if text == "on all links":
        return c.run.links("")
    found = set()
    for part in text.split(","):
        sides = [side_of(c, x) for x in re.split("[|→↔]", part)]
        pairs = [(a, b) for a in sides for b in sides if a is not b]
        found |= {
            (a, b)
            for one, other in (pairs[:1] if "→" in part else pairs)
            for a in one
            for b in other
            if a != b
        }
    return found


@summary(
    "row: cuts",
    r"(?:some links heal; )?(?:([\w-]+) (?:is|stays) cut off(?: from ([\w –-]+))?|"
    r"(?:partition|links are cut:|still cut:) (.*))",
    r"the network heals()()()",
)
def cuts(c, alone, rest, text):
    side = side_of(c, alone or "")
    if alone and (not side or (rest and side_of(c, rest) != c.run.nodes - side)):
        return False
    across = {(a, b) for a, b in c.run.links("") if (a in side) != (b in side)}
    wanted = across if alone else stated_links(c, text)
    return any(
        wanted == {x for x in c.run.links("") if c.run.faults("cut", *x, e["seq"], e["seq"])}
        for e in at_once(c, own(c)["kind"])
        if e["kind"] in ("partition", "heal")
    )


@summary(
    "row: flapping",
    rf"links are cut and healed <k> times: {LINKS}(?: \(<k> pre-votes? of <row> fails?\))?",
)
def flapping(c, rounds, text, pre_votes, nodes):
    """Later rows may have more rounds, so summary_claims.py checks the exact numbers."""

    def cuts_of(link):
        return [f for f in c.run.faults("cut", *link) if own(c)["seq"] <= f.began < f.ended < NEVER]

    sends = with_own(c, "send", type="PreVote")
    asked = {(e["from"], e["at_us"]) for e in sends if e["from"] in (nodes or ())}
    is_flapping = all(len(cuts_of(link)) >= rounds for link in stated_links(c, text))
    return is_flapping and len(asked) >= (pre_votes or 0)


@summary(
    "row: held messages", rf"(a message|messages|[A-Z][^→↔]*?) {LINKS} (?:is|are) (held|released)"
)
def held_messages(c, what, text, verb):
    def covers(link):
        faults = [f for kind in ("held", "type held") for f in c.run.faults(kind, *link)]
        ends = [c.run.time(f.ended) if f.ended < NEVER else NEVER for f in faults]
        return any(
            own(c)["at_us"] <= ended
            and (verb == "held" or ended < NEVER)
            and (what in ("messages", "a message") or what == f.value)
            for f, ended in zip(faults, ends, strict=True)
        )

    return all(map(covers, stated_links(c, text))) or (
        what == "a message" and own(c).get("verb") in ("hold", "release")
    )


@summary(
    "row: poor links",
    rf"messages {LINKS}(?: are (normal|reliable|fast) again|:(?: loss (\S+))?(?: latency (\S+))?)",
)
def poor_links(c, text, again, loss, latency):
    commands = at_once(c, "command", op="link")
    if again:
        loss, latency = (
            "0%" if again != "fast" else None,
            "default" if again != "reliable" else None,
        )
    return stated_links(c, text) <= {
        x
        for e in commands
        if (e.get("loss"), e.get("latency")) == (loss, latency)
        for x in c.run.links(e.get("on"))
    }


@summary("row: links are normal", "the links are normal again")
def links_are_normal(c):
    return own(c)["links"] == "all"


@summary(
    "row: single messages",
    rf"(dropped|duplicated|forged|released|delayed): (?:<k> )?(messages|[A-Z]\w+) {LINKS}",
)
def single_messages(c, fate, count, kind, text):
    events = with_own(c, own(c)["kind"])
    key = {
        "dropped": "reason",
        "duplicated": "copy",
        "forged": "forged",
        "released": "released",
        "delayed": "due",
    }[fate]
    found = [
        e
        for e in events
        if key in e
        and kind in ("messages", e["type"])
        and (e["from"], e["to"]) in stated_links(c, text)
    ]
    return (
        own(c) in found
        and len(found) >= (count or 1)
        and {(e["from"], e["to"]) for e in found} == stated_links(c, text)
    )


@summary("row: storage error", r"a (read|write) of <n> fails(?: in (\S+))?(?: ×<k>)?")
def storage_error(c, what, node, during, count):
    return own(c).get("during") == during and len(
        with_own(c, "disk", node, op="failed", what=what)
    ) >= (count or 1)


@summary("row: corrupt entry", r"<n> finds a corrupt entry, and cuts its log at index <k>")
def corrupt_entry(c, node, index):
    return (own(c)["node"], own(c)["op"], own(c)["truncate"]) == (node, "corrupt", index)


@summary(
    "row: recovery",
    r"the recovery (?:gives up (?:nothing|an uncommitted copy|uncommitted copies)|"
    r"(?:gives up entr(?:y|ies) <k>(?:\.\.<k>)?)?(?:, and )?"
    r"(?:brings back (?:the earlier )?entr(?:y|ies) \d+(?:\.\.<k>)?)?)(?: \((?:at the cost of "
    r")?<k> acknowledged writes?\): (.*))?",
)
def recovery(c, first, last, regained, count, commands):
    e = own(c)
    return (
        (not first or (first, last or first) == (e["kept"] + 1, e["last"]))
        and regained in (None, e.get("regained"))
        and (count or 0) == len(e.get("commands", ()))
        and all(
            any(is_shortened(x, y) for y in e["commands"])
            for x in re.findall(r'"(.*?)"', commands or "")
        )
    )


@summary("row: TCP", r"TCP: the (cut|loss) ended at <t>(?: \(<at>\))?, but (.*)")
def tcp(c, _, time, at, attempts):
    waits = with_own(c, "connection", op="waits")
    found = re.findall(
        r"(\S+) (reconnects|retransmits) only at (\S+) \((?:with its data )?to ([^)]*)\)", attempts
    )
    return (
        time.is_about(own(c)["at_us"])
        and (not at or at.has(own(c)))
        and found
        and all(
            any(
                (e["from"], e["to"], "dials" in e) == (sender, peer, verb == "reconnects")
                and abs(e["retry_us"] - microseconds(us)) <= e["retry_us"] * 0.0051
                for e in waits
            )
            for sender, verb, us, peers in found
            for peer in c.listed(peers)
        )
    )


# ---- outages ----


@summary("row: outage", r"outage(?: of ([\w-]+))? for (at least )?<t>, from <t>")
def outage(c, load, is_open, length, begin):
    c.load, c.reason_of = load or "", None
    first, last = c.line["from_us"], c.line["to_us"]
    served = [e["at_us"] for e in c.run.successes(c.load)]
    length += sum(map(microseconds, re.findall(r"its length omits (\S+)", c.rest)))
    return (
        begin.is_about(first)
        and abs(length - (last - first)) <= (last - first) * 0.0101 + 1
        and not any(first < us < last for us in served)
        and (is_open or last in served)
    )


@summary("row: skipped time", r"its length omits <t> of skipped time")
def omits_skipped_time(c, time):
    first, last = c.line["from_us"], c.line["to_us"]
    jumps = [
        e["at_us"] - max(first, c.run.time(e["seq"] - 1))
        for e in c.run.find("timer", None, c.run.until(first), c.run.until(last))
        if not c.run.time_flows(e["seq"])
    ]
    return time.is_about(sum(jumps))


CAUSES = {
    "the crash of": "down",
    "the shutdown of": "down",
    "the pause of": "paused",
    "the failing application of": "app",
    "the held no-op of": "noop held",
    "the clock's jump on": "skew",
    "the drifting clock of": "drift",
    "a stopped thread of": "thread",
    "the held disk of": "disk held",
    "the silent disk of": "reports held",
    "the slow disk of": "disk slow",
    "the full disk of": "disk full",
    "the failing disk of": "disk fail",
    "a write error of": "errors",
    "a read error of": "errors",
    "the failed start of": "refuses start",
    "the cut": "cut",
    "a lossy link": "lossy",
    "a slow link": "slow link",
    "a held link": "held",
    "held messages": "type held",
    "a held message": "type held",
}
OPERATIONS = {
    "the handover of": "transfer",
    "the step-down of": "step_down",
    "the removal of": None,
    "a campaign of": None,
    "a lost message": None,
    "a delayed message": None,
    "ignored messages": "ignore",
    "refused messages": "refuse",
}
CAUSE = "|".join([*CAUSES, *OPERATIONS])


@summary(
    "row: cause",
    rf"(?:, caused by |, | and |)(?:({CAUSE})(?: <ns>| \d+ nodes|(?<= of) {SITE})?(?: \(<at>\))?"
    r"|other faults)",
)
def cause(c, noun, nodes, site, at):
    nodes = side_of(c, site) if site else nodes
    if site and len(nodes) < 2:
        return False
    last = c.run.until(c.line["to_us"])
    if noun in CAUSES:
        faults = [
            f
            for x in c.run.all_faults.values()
            for f in x
            if f.kind == CAUSES[noun]
            and f.began <= last
            and (not at or at.line in f.lines)
            and ("shutdown" in noun) == (f.value == "shutdown")
        ]
        return faults and (nodes or set()) <= {f.node for f in faults}
    commands = [e for e in c.run.find("command", until=last) if not at or at.has(e)]
    if noun == "a campaign of":
        return commands and all(
            any(x.node == node and x.began <= last for x in c.run.campaigns) for node in nodes or ()
        )
    if noun == "the handover of":
        return commands and all(
            c.find("send", x, type="TimeoutNow") or c.find("response", x, answer="transferring")
            for x in nodes or ()
        )
    return not noun or any(OPERATIONS[noun] in (None, e["verb"]) for e in commands)


def requests_in(c):
    """How the requests of the load that begin in the outage have ended: (fate, node, answer)."""
    first, last = c.line["from_us"], c.line["to_us"]
    if c.load:
        ends = [
            e
            for e in c.run.find("client", name=c.load)
            if not e["outcome"].endswith("_cut") and e["at_us"] >= first and e["began_us"] <= last
        ]
        return [(e["outcome"], e["to"], c.run.event(e["cause"])) for e in ends]
    own_load = [
        x
        for x in c.run.attempts
        if x.load
        and "load" not in x.load
        and x.request["at_us"] <= last
        and x.response.get("at_us", NEVER) >= first
    ]
    names = {"ok": "served", "timeout": "unknown", None: "open"}
    return [
        (names.get(x.response.get("status"), "refused"), x.request["node"], x.response)
        for x in own_load
    ]


SERVERS = r"(?:<ns>|\d+ nodes)"
SOME = r"(?:all )?<k> (?:write|read)s?"
ANYWAY = r"(?: \(<k> (?:is|are) committed all the same\))?"
FATES = {
    rf"{SOME} found {SERVERS} down": ("down", "unknown"),
    rf"{SOME} to {SERVERS} (?:was|were) lost": ("refused",),
    rf"{SOME} to {SERVERS} ended with an unknown outcome": ("unknown",),
    rf"{SOME} to {SERVERS} timed out": ("timeout",),
    rf"{SOME} to {SERVERS} got no answer": ("open", "served", "unknown", "refused"),
    rf"{SOME} succeeded late()": ("served",),
}


def is_committed_anyway(c, count, requests):
    return not count or count <= min(
        requests, sum(e["seq"] > c.run.before(c.line["from_us"]) for e in c.run.commits.values())
    )


def fate(outcomes):
    def check(c, count, nodes, anyway):
        found = [
            node
            for outcome, node, _ in requests_in(c)
            if outcome in outcomes and (not nodes or node in nodes)
        ]
        is_whole = (
            not c.load
            or "served" in outcomes
            or "lost" in c.line["text"]
            or count >= len(found) - 2
        )
        return (
            count <= len(found)
            and is_whole
            and (nodes or set()) <= set(found)
            and is_committed_anyway(c, anyway, count)
        )

    return check


for pattern, fitting in FATES.items():
    summary("row: fate of requests", pattern + ANYWAY)(fate(fitting))


@summary(
    "row: refused requests", rf"{SERVERS} (?:redirected|refused) {SOME}(?: with <quoted>)?{ANYWAY}"
)
def refused_requests(c, nodes, count, answer, anyway):
    def fits(e):
        return (
            is_shortened(answer, e.get("answer") or e.get("status", ""))
            if answer
            else e.get("status") == "redirect"
        )

    found = [
        node
        for outcome, node, e in requests_in(c)
        if outcome == "refused" and fits(e) and (not nodes or node in nodes)
    ]
    edges = 2 if c.load else 2 * len(c.run.nodes)  # the requests at the two ends of the outage
    return (
        len(found) - edges <= count <= len(found)
        and (nodes or set()) <= set(found)
        and is_committed_anyway(c, anyway, count)
    )


@summary("row: failed everywhere", rf"{SOME} failed at every node that was asked{ANYWAY}")
def failed_everywhere(c, count, anyway):
    """The attempts of one write of the load without a name begin at the same time."""
    ends = {}
    for x in c.run.attempts:
        if x.load and "load" not in x.load:
            write = (x.request["at_us"], x.load["seq"])
            ends.setdefault(write, []).append(x.response.get("status"))
    first, last = c.line["from_us"], c.line["to_us"]
    failed = [us for (us, _), x in ends.items() if len(x) > 1 and not {"ok", None} & set(x)]
    least = sum(first < us < last for us in failed)
    return (
        not c.load
        and least <= count <= sum(first <= us <= last for us in failed)
        and is_committed_anyway(c, anyway, count)
    )


def intervals(c):
    every = min(
        e["every_us"]
        for e in c.find("command", verb="load")
        if e.get("load", "") == c.load and "every_us" in e
    )
    return (c.line["to_us"] - c.line["from_us"]) / every + 1


@summary(
    "row: unserved requests",
    rf"(?:{SOME} (found no leader|was skipped|were skipped|got no answer)|<k> more got no "
    rf"success){ANYWAY}",
)
def unserved_requests(c, count, words, more, anyway):
    first, last = c.run.before(c.line["from_us"]), c.run.until(c.line["to_us"])
    moments = [first, *(x for x in c.run.turns if first < x <= last)]
    if words == "found no leader" and all(
        any(
            c.run.state(x, seq).role == "leader" and not c.run.state(x, seq).paused
            for x in c.run.nodes
        )
        for seq in moments
    ):
        return False
    return (count or more) <= intervals(c) + len(requests_in(c)) and is_committed_anyway(
        c, anyway, count or more
    )


@summary("row: slow successors", r"the next <k> (?:was|were) slow too")
def slow_successors(c, count):
    def latency(e):
        return e["at_us"] - (
            e["began_us"] if c.load else c.run.attempts_by_id[e["id"]][0].request["at_us"]
        )

    later = sorted(
        (e for e in c.run.successes(c.load) if e["at_us"] >= c.line["to_us"]), key=seq_of
    )
    return sum(2.02 * latency(e) >= c.line["to_us"] - c.line["from_us"] for e in later) > count - (
        not c.load
    )


@summary(
    "row: misses the leader",
    r"(?:the load|[\w-]+) (?:was still (?:trying (?:<ns>|\d+ nodes)|waiting) while <n> led|does "
    r"not reach the leader <n>)",
)
def misses_leader(c, tried, leader, other):
    first, last = c.run.before(c.line["from_us"]), c.run.until(c.line["to_us"])
    asked = {node for _, node, _ in requests_in(c)} | {
        x.request["node"] for x in c.run.attempts if x.load
    }
    return (
        any(s.role == "leader" for s in c.run.states(leader or other, first, last))
        and (tried or set()) <= asked
    )


@summary("row: similar outages", r" \(and <k> similar outages? of (?:up to )?<t>, until <t>\)")
def similar_outages(c, count, longest, until):
    served = [
        e["at_us"]
        for e in c.run.successes(c.load)
        if c.line["to_us"] <= e["at_us"] <= until * 1.0051
    ]
    gaps = [b - a for a, b in itertools.pairwise(served)]
    return (
        any(map(until.is_about, served))
        and longest * 0.99 <= max(gaps)
        and count <= sum(2.02 * us >= c.line["to_us"] - c.line["from_us"] for us in gaps)
    )

"""Derives what a band under load counts again from the events."""

import re
from collections import Counter, defaultdict

from fold_checks import LIFECYCLE, fold_claims
from label_claims import of_kind
from summary_claims import names

WORDS = {"election": "campaign", "pre-vote": "pre-vote"}
OUTCOME = "ok|unanswered|still under way|redirected|timed out|found the node down|outcome unknown"
OUTCOME += '|told "[^"]+"|waited'
REQUESTS = re.compile(
    r"(?:(\w+): )?(\d+) more (write|read)s?, (\d+) ms(?: to (\d+) ms)?: "
    rf"((?:(?:, )?(?:all |\d+ )?(?:{OUTCOME})(?: \([^)]*ended later[^)]*\))?)+)"
)


def outcome_of(response):
    words = {"ok": "ok", "redirect": "redirected"}
    return words.get(response["status"], f"told {response['answer'] or response['status']}")


def requests_of(run):
    """By the event at which it first shows: its client, its time if known, and its outcomes."""
    answers, found, waiting, instants = defaultdict(list), {}, {}, defaultdict(list)
    for e in of_kind(run.events, "response"):
        answers[e["id"]].append(outcome_of(e))
    for e in run.events:
        cause = run.events[e["cause"] - 1] if e["cause"] else {}
        if e["kind"] == "request" and cause.get("verb") == "load":
            name = cause["text"].split()[1]
            if name.startswith('"'):
                instants[e["at_us"]].append(e)
            elif name not in waiting:
                waiting[name] = e["seq"]
                found[e["seq"]] = name, None, "unanswered"
        elif e["kind"] == "client" and not e["outcome"].startswith(("request_", "answer_")):
            words = {"timeout": "timed out", "down": "found the node down", "served": "ok"}
            words |= {"unknown": "outcome unknown"} if cause["kind"] != "response" else {}
            outcome = words.get(e["outcome"]) or outcome_of(cause)
            found[waiting.pop(e["name"], e["seq"])] = e["name"], e["began_us"], outcome
    for us, attempts in instants.items():
        told = [x for e in attempts for x in answers[e["id"]] or ["unanswered"]]
        outcome = next((x for x in ("ok", "unanswered") if x in told), told[0])
        found[attempts[0]["seq"]] = "", us, outcome
    return found


def kind_of(outcome):
    """The nodes may refuse one write for different reasons."""
    outcome = outcome.replace("still under way", "unanswered").replace("waited", "ok")
    return "refused" if outcome.startswith(("told", "redirected")) else outcome


def request_claims(words, folded):
    said = {found[0]: found[1:] for found in REQUESTS.findall(words)}
    yield "clients", set(said), {name for name, _, _ in folded}
    for name, (count, noun, first, last, outcomes) in said.items():
        own = [x for x in folded if x[0] == name]
        yield "requests", int(count), len(own)
        yield "kind", noun, "read" if name == "carol" else "write"
        for ms, (_, us, _) in zip((first, last or first), own[:1] + own[-1:], strict=False):
            if us is not None:
                yield "time", int(ms), us // 1000
        counts = Counter()
        for n, outcome in re.findall(rf"(?:(\d+) )?({OUTCOME})", outcomes):
            counts[kind_of(outcome)] += int(n or count)
        yield "outcomes", counts, Counter(kind_of(x[2]) for x in own)


def campaign_claims(run, words, events):
    """A band changes a role, a term or a vote only for a campaign that fails."""
    wins = {
        (e["node"], run.state(e["node"], e["seq"])["term"])
        for e in of_kind(run.events, "role")
        if e["to"] == "leader"
    }
    votes = {(e["from"], e["term"]) for e in run.sends.values() if e["type"] == "RequestVote"}
    found = {"election": [], "pre-vote": []}
    for timer in of_kind(events, "timer"):
        node, done = timer["node"], run.effects[timer["seq"]]
        if not any(e["kind"] == "term" or "PreVote" in e.get("type", "") for e in done):
            continue
        later = (e for e in run.events[timer["seq"] :] if e["node"] == node)
        end = next(
            (
                e
                for e in later
                if e["kind"] == "term"
                or (
                    "PreVote" in e.get("type", "")
                    and e["kind"] == "send"
                    and e not in done
                    and "Re" not in e["type"][2:]
                )
            ),
            {},
        )
        ends = [
            e
            for e in run.events[timer["seq"] :]
            if e["node"] == node and e not in done and e["kind"] in ("role", "crash")
        ]
        if not end and not ends:  # the run is over before this pre-vote has failed
            continue
        stands = end.get("kind") == "term" and (node, end["to"]) in votes
        found["election" if stands else "pre-vote"].append((node, end["to"] if stands else 0))
    for noun, own in found.items():
        said = re.findall(
            rf"(\d+) more failed {WORDS[noun]}s? of ({run.names})(?:, up to T(\d+))?", words
        )
        said = [(int(n), set(names(nodes)), int(term or 0)) for n, nodes, term in said]
        true = [(len(own), {x for x, _ in own}, max(x for _, x in own))] if own else []
        yield f"failed {noun}s", said, true
    yield "hidden win", wins & set(found["election"]), set()
    roles = of_kind(events, "role")
    yield "hidden office", [e for e in roles if "leader" in (e["from"], e["to"])], []
    cast = {(e["candidate"], e["term"]) for e in of_kind(events, "vote")}
    yield "hidden vote for a winner", wins & cast, set()


def traffic_claims(run, words, events, rises):
    def number(pattern):
        return sum(map(int, re.findall(rf"(\d+) {pattern}", words)))

    yield from campaign_claims(run, words, events)
    notable = (*LIFECYCLE, "partition", "heal", "truncate")
    yield "hidden", [e for e in events if e["kind"] in notable or e.get("op") == "installed"], []
    ms = [int(x) for found in REQUESTS.findall(words) for x in found[3:5] if x]
    begins = ms or map(int, re.findall(r"more messages?, (\d+) ms", words))
    first_ms = min(begins, default=0)
    events = [e for e in events if e["at_us"] // 1000 >= first_ms]
    drops = of_kind(events, "drop")
    if ms and drops:
        by = re.search(r"\(by (\d+) ms", words)
        end = int(by[1]) if by else max(ms) + 100
        yield "lost within the period", drops[-1]["at_us"] // 1000 <= end, True
    for receivers in re.findall(r"messages? to ([\w ]+) lost", words):
        yield "receivers", set(receivers.split()), {e["to"] for e in drops}
    arrived = [run.sends[e["id"]] for e in of_kind(events, "deliver")]
    yield "lost", number(r"messages? (?:to [\w ]+ )?lost"), len(drops)
    acted = {e["cause"] for e in events if e["kind"] != "send"}
    ignored = [e for e in of_kind(events, "deliver") if "ignored" in e and e["seq"] not in acted]
    yield "late", number("late message") >= len(ignored), True
    yield "late at most", number("late message") <= len(arrived), True
    yield "refusals", number("refused append"), sum(e.get("ok") == "no" for e in arrived)
    yield "chunks", number("snapshot chunk"), sum(e["type"] == "InstallSnapshot" for e in arrived)
    yield "snapshots", number("snapshots? taken"), sum(e.get("op") == "taken" for e in events)
    if "more message" in words:
        yield "messages", number("more message"), len(arrived) + len(drops)
    own = [rises[e["seq"]] for e in events if e["seq"] in rises]
    said = [tuple(map(int, x)) for x in re.findall(r"commit (\d+) to (\d+)", words)]
    yield "commit", said, [(own[0][0], own[-1][1])] if own else []


def leaderless_claims(run):
    loads = [e["text"] for e in run.events if e.get("text", "").startswith('load "')]
    pattern = r">(\d+) writes?, (\d+) ms(?: to (\d+) ms)?: no leader"
    for count, first, last in re.findall(pattern, "".join(run.data["pictures"])):
        ms = [int(x) for x in (first, last or first)]
        every = int(re.search(r"every (\d+)", loads[0])[1])
        yield "leaderless writes", int(count), (ms[1] - ms[0]) // every + 1
        for due in range(ms[0], ms[1] + 1, every):
            seqs = [sum(e["at_us"] < (due + late) * 1000 for e in run.events) for late in (0, 1)]
            states = [[run.state(node, seq) for node in run.nodes] for seq in seqs]
            led = [any(x["role"] == "leader" and not x["down"] for x in now) for now in states]
            yield "no leader", all(led), False


def was_cut(run, seq):
    """The event in which a cut has taken the request that times out in this one, or None."""
    end = run.events[seq - 1]
    same = [e for e in of_kind(run.events[:seq], "client") if e["name"] == end.get("name")]
    return next((e["seq"] for e in same if e["began_us"] == end["began_us"]), None)


def claims_of(run):
    requests, rises, highest = requests_of(run), {}, 0
    for e in of_kind(run.events, "commit"):
        if e["to"] > highest:
            rises[e["seq"]], highest = (highest, e["to"]), e["to"]
    missing = set(requests)
    for words, kind, events in run.labels():
        seqs = [e["seq"] for e in events if e["seq"] in requests]
        if kind is fold_claims and re.search(r"more (write|read|message)", words):
            yield from ((x, words) for x in request_claims(words, [requests[x] for x in seqs]))
            yield from ((x, words) for x in traffic_claims(run, words, events, rises))
            missing -= set(seqs)
        elif "asks" in words:
            missing -= set(seqs)
    pattern = r'data-seq="(\d+)" data-from="(\d+)" data-load'
    drawn = {int(x) for pair in re.findall(pattern, "".join(run.data["pictures"])) for x in pair}
    yield ("drawn and counted", drawn & (set(requests) - missing), set()), ""
    missing -= drawn | {seq for seq in missing if was_cut(run, seq) in drawn}
    yield ("drawn or counted", missing, set()), ""
    yield from ((x, "") for x in leaderless_claims(run))

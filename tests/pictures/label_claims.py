"""Reads every word and time of a picture, and says what the trace has in its place.

Each claim has a name, what the picture says, and what the events say. A server's label is consumed
word by word, so that words which no claim knows are a failure too."""

import re
from collections import Counter, defaultdict
from xml.etree import ElementTree

from order_checks import end_of_run
from svg_checks import SVG

RANGES = r"\d+(?:–\d+)?(?:, \d+(?:–\d+)?)*"
TERMS = RANGES.replace(r"\d+", r"T\d+")
POINTS = r"\d+@\d+(?:, \d+@\d+)*"
ROLES = "pre-candidate|candidate|follower|leader|learner"
DROPS = {"script": "dropped", "crashed": "node is down"}
WRITE_MS = 5  # a shorter write belongs to the moment that began it


def of_kind(events, kind):
    return [e for e in events if e["kind"] == kind]


def numbers(ranges):
    ends = [[int(n) for n in part.split("–")] for part in ranges.replace("T", "").split(", ")]
    return {n for pair in ends for n in range(pair[0], pair[-1] + 1)}


def index_of(point):
    return int(point.split("@")[0])


def words_in(texts):
    return " ".join(" ".join("".join(x.itertext()) for x in texts).split())


class Words:
    def __init__(self, text):
        # A long word is broken after an underscore or a hyphen, or before a capital.
        self.rest = re.sub(r"(_|\bpre-|\bInstall) ", r"\1", f" {text} ")

    def take(self, pattern):
        found = re.search(rf"(?<= )(?:{pattern})(?=[ ;])", self.rest)
        if found:
            self.rest = self.rest[: found.start()] + self.rest[found.end() :].lstrip("; ")
        return found

    def take_text(self, text):
        return bool(self.take(re.escape(text)))


def message_name(send):
    answer = send.get("granted") or send.get("ok")
    names = {
        "RequestVoteReply": ("denied", "granted"),
        "PreVoteReply": ("pre-vote denied", "pre-vote granted"),
        "AppendEntriesReply": ("refused", "ok"),
        "InstallSnapshotReply": ("has", "has"),
    }
    if send["type"] == "ReadIndexReply" and "index" in send:
        return "read refused" if answer == "no" else "read index"
    if send["type"] in names:
        return names[send["type"]][answer == "yes"]
    if send["type"].endswith("Reply"):
        return send["type"].removesuffix("Reply") + " answered"
    return "heartbeat" if send.get("entries") == [] else send["type"]


def was_leader(run, reply):
    """When the request arrived."""
    asked = reply["type"].removesuffix("Reply"), reply["to"], reply["from"]
    deliveries = (e for e in reversed(run.events[: reply["seq"]]) if e["kind"] == "deliver")
    request = next(e for e in deliveries if (e["type"], e["from"], e["to"]) == asked)
    before = run.events[: request["seq"] - 1]
    states = [e.get("state", {}) for e in before if e["node"] == reply["from"]]
    return [None, *(state["role"] for state in states if "role" in state)][-1] == "leader"


def reason_of(run, reply):
    """The engine's own reason says which of the three it is, and the follower's log the rest."""
    if reply["why"] == "it still hears a leader" and was_leader(run, reply):
        return "it is the leader"
    if reply["type"] != "AppendEntriesReply":
        return re.escape(reply["why"])
    if "later term" in reply["why"]:
        return "stale term"
    if "lacks" in reply["why"]:
        last = reply["conflict"]  # the log may have grown while the refusal waited for the disk
        return "log is empty" if last == "0@0" else f"log ends at {last}"
    request = run.sends[next(run.deliveries_of(reply))["id"]]
    return rf"has {index_of(request['prev'])}@\d+, not {request['prev']}"


def refusal_claims(run, words, sends):
    reasons = defaultdict(set)
    for send in sends:
        waited = run.events[send["cause"] - 1]["kind"] == "disk"  # its request may be unknown
        as_given = waited and send["why"] in words.rest
        reasons[re.escape(send["why"]) if as_given else reason_of(run, send)].add(send["from"])
    if senders := reasons.pop(re.escape("its log is more up to date"), None):
        found = words.take(rf"({run.names}) (?:has a newer log|have newer logs)")
        yield "reason of a refusal", bool(found), True
        yield "who refused", found and run.servers(found[1]), senders
    for reason, senders in reasons.items():
        found = words.take(rf"(?:({run.names}): )?{reason}")
        yield "reason of a refusal", bool(found), True
        if found and found[1]:
            yield "who refused", run.servers(found[1]), senders


def lost_refusal_claims(run, words, sends):
    """Its reason stands in parentheses."""
    if found := words.take(r"\((?!from )(.+?)\)"):
        reason = Words(found[1])
        yield from refusal_claims(run, reason, sends)
        yield "no other reason", reason.rest.strip(), ""


def field_claims(words, sends):
    if found := words.take(rf"match ({RANGES})"):
        yield "match", numbers(found[1]), {e["match"] for e in sends} - {0}
    elif message_name(sends[0]) == "read index" and (found := words.take(RANGES)):
        yield "read index", numbers(found[0]), {e["index"] for e in sends}
    elif "Snapshot" in sends[0]["type"]:
        if found := words.take(rf"({TERMS})(?= \d+@)"):
            yield "terms", numbers(found[0]), {e["term"] for e in sends}
        if found := words.take(rf"({POINTS}) bytes ({RANGES}) of (\d+)"):
            yield "snapshot", set(found[1].split(", ")), {e["last"] for e in sends}
            covered = {n for e in sends for n in range(e["offset"], e["offset"] + e["bytes"] + 1)}
            yield "chunk", numbers(found[2]), covered
        elif found := words.take(rf"({RANGES}) bytes(, done)?"):
            yield "received bytes", numbers(found[1]), {e["next"] for e in sends}
    elif found := words.take(TERMS):
        yield "terms", numbers(found[0]), {e["term"] for e in sends}
    for name in "last", "prev":
        if found := words.take(rf"{name} ({POINTS})"):
            yield name, set(found[1].split(", ")), {e[name] for e in sends}
    said = set()
    while found := words.take(r"\+(\d+)@\d+[a-z]?(?:… ?(\d+)@\d+[a-z]?)?,?"):
        said |= set(range(int(found[1]), int(found[2] or found[1]) + 1))
    yield "entries", said, {index_of(x) for e in sends for x in e.get("entries", [])}
    if found := words.take(rf"commit ({RANGES})"):
        yield "leader's commit", numbers(found[1]), {e["commit"] for e in sends}


def message_claims(run, words, ends):
    """`ends` are the deliveries or the drops of one moment."""
    sends = [run.sends[e["id"]] for e in ends]
    name = message_name(sends[0])
    lost = ends[0]["kind"] == "drop"
    found = words.take(rf"(?:{'snapshot reply' if lost and name == 'has' else name})(?: ×(\d+))?")
    yield "name", {name} if found else set(), {message_name(e) for e in sends}
    receivers = words.take(rf"→ ({run.names})")
    if receivers:
        yield "receivers", run.servers(receivers[1]), {e["to"] for e in sends}
    elif found:
        yield "messages", int(found[1] or 1), len(ends)
    if found := words.take(rf"\(from ({run.names})\)"):
        yield "senders", run.servers(found[1]) <= {e["from"] for e in sends}, True
    if lost:
        reasons = {DROPS.get(e["reason"], e["reason"]) for e in ends}
        yield "reason of a loss", [words.take_text(reason) for reason in reasons], [True]
        yield from lost_refusal_claims(run, words, sends)
    else:
        yield from field_claims(words, sends)
        if "scripted" in ends[0]:
            quoted = {f'{e.get("scripted")}d: "{e.get("ignored")}"' for e in ends}
            yield "caught", [words.take_text(x) for x in quoted], [True]
        else:
            yield "ignored", {words.take_text("ignored")}, {"ignored" in e for e in ends}
        if "why" in sends[0] and "ignored" not in ends[0] and "scripted" not in sends[0]:
            yield from refusal_claims(run, words, sends)
    for pattern, kind in ("was held|while held|delayed", "hold"), ("duplicate", "duplicate"):
        while words.take(pattern):
            yield kind, any(run.handled[kind] & {e["id"]} for e in ends), True
    words.take("forged")
    if sends[0].get("scripted") == "inject":
        yield "reason of inject", words.take_text(f'"{sends[0]["why"]}"'), True


def role_claims(run, words, events):
    roles, terms = of_kind(events, "role"), of_kind(events, "term")
    while found := words.take(r"T(\d+)→T(\d+)"):
        yield "old term", int(found[1]) in {e["from"] for e in terms}, True
        yield "new term", int(found[2]) in {e["to"] for e in terms}, True
    if found := words.take(rf"elected by ({run.names})"):
        (won,) = [e for e in roles if e["to"] == "leader"]
        yield "voters", run.servers(found[1]) - run.voters(won), set()
    for e in roles:
        words.take_text(e["why"])
    said = []
    while found := words.take(rf"({ROLES})(?: T\d+)?"):
        said.append(found[1])
        words.rest += " ".join(found[0].split()[1:]) + " "
    again = ["candidate"] if words.take("election timeout again|campaigns again") else []
    yield "roles", sorted(said), sorted([e["to"].replace("_", "-") for e in roles] + again)
    restarts = of_kind(events, "restart")
    yield "restart", words.take_text("restart"), bool(restarts)
    for e in [*roles, *(terms[:1] if again else []), *restarts]:
        term = run.state(e["node"], e["seq"])["term"]
        yield "term of a role", words.take_text(f"T{term}"), True
    said = set()
    while found := words.take(rf"votes ({run.name})"):
        said.add(found[1])
    votes = {e["candidate"] for e in of_kind(events, "vote") if e["candidate"] != e["node"]}
    yield "votes", said, votes - {""}


def log_claims(run, words, events):
    commits = of_kind(events, "commit")
    said = set()
    while found := words.take(r"commits (\d+(?:–\d+)?)"):
        said |= numbers(found[1])
    yield "commits", said, {n for e in commits for n in range(e["from"], e["to"] + 1)}
    while found := words.take(rf"(?:quorum|supported by) ({run.names})"):
        known = set().union(*(run.acknowledgers(e) for e in commits))
        yield "quorum", run.servers(found[1]) - known, set()
    for e in of_kind(events, "snapshot"):
        words.take_text(f"snapshot {e['point']} {e['op']}")
    for e in of_kind(events, "truncate"):
        boxes = words.take(r"\d+@\d+[a-z]?(?: \d+@\d+[a-z]?)*")
        more = words.take(r"… (\d+) removed") or not words.take_text("removed")
        yield "removed", int(more[1]) if more else len(boxes[0].split()), e["count"]
        yield "first removed", min(int(box.split("@")[0]) for box in boxes[0].split()), e["index"]


def client_claims(words, events):
    for verb, kind in ("asks", "request"), ("told", "response"):
        texts = [e.get("command") or e["answer"] or e["status"] for e in of_kind(events, kind)]
        known = "|".join(sorted(map(re.escape, texts), key=len, reverse=True))
        count = 0
        while found := words.take(rf"client {verb}(?: ×(\d+))?: ({known})(?:(?:,| …) ({known}))?"):
            own = texts[count : count + int(found[1] or 1)]
            count += len(own)
            yield f"words of {kind}s", (found[2], found[3] or found[2]), (own[0], own[-1])
        yield f"client {verb}", count, len(texts)
    if words.take_text("first opens a session"):
        yield "session", any("session" in e["entries"][0] for e in of_kind(events, "append")), True


def fault_claims(run, words, events):
    crashes = of_kind(events, "crash")
    yield "crash", bool(words.take("crash|shutdown")), bool(crashes)
    if found := words.take(r"loses (.*?) \(not on disk\)"):
        before = run.state(crashes[0]["node"], crashes[0]["seq"] - 1)
        for point in re.findall(r"\d+@\d+", found[1])[-1:]:
            yield "lost entries", point, before["last"]
        for term in re.findall(r"T(\d+)", found[1]):
            yield "lost term", int(term), before["term"]
    if words.take_text("not yet on disk: lost"):
        yield "lost write", any(e["op"] == "lost" for e in of_kind(events, "disk")), True
    if words.take_text("write is on disk"):
        causes = [run.events[e["cause"] - 1]["kind"] for e in of_kind(events, "send")]
        yield "waited for the disk", "disk" in causes, True
    yield "paused", words.take_text("paused"), bool(of_kind(events, "pause"))
    yield "goes on", words.take_text("goes on"), bool(of_kind(events, "resume"))


def node_claims(run, text, events):
    words = Words(text)
    ends = of_kind(events, "deliver") + of_kind(events, "drop")
    if ends and len(run.nodes) <= run.COLUMNS:
        yield from message_claims(run, words, ends)
    if not run.is_plain:
        return  # it has more kinds of events than are read here, or servers that share a column
    yield from client_claims(words, events)
    while found := words.take(r"for (?:\w+: )?((?:\w+: )?add \d+|snapshot \w+)"):
        answered = {e["id"] for e in of_kind(events, "response")}
        asked = {e["command"] for e in of_kind(run.events, "request") if e["id"] in answered}
        yield "answered request", found[1] in asked or found[0][4:] in asked, True
    yield from fault_claims(run, words, events)
    yield from role_claims(run, words, events)
    yield from log_claims(run, words, events)
    yield "no other words", words.rest.strip(), ""


def in_flight_claims(run, text, events):
    """A moment's second label is about its messages that end in no event of the section."""
    found = re.fullmatch(rf"(.+?)( \(.+\))? → ({run.names}) (in flight|paused|held)( .*)?", text)
    waiting = [
        e
        for e in of_kind(events, "send")
        if not any(end["section"] == e["section"] for end in run.ends[e["id"]])
    ]
    names = {"snapshot reply" if message_name(e) == "has" else message_name(e) for e in waiting}
    yield "in flight", bool(found) and found[1] in names, True
    if found:
        yield "receivers in flight", run.servers(found[3]) - {e["to"] for e in waiting}, set()
        refusals = [e for e in waiting if message_name(e) == found[1]]
        yield from lost_refusal_claims(run, Words(found[2] or ""), refusals)


# ---- the margin, passed expectations, and the heading ----


def varied(first, last):
    """The words of a line that a loop has given several times."""
    pairs = zip(*(re.findall(r'"[^"]*"|\S+', text) for text in (first, last)), strict=False)
    return " ".join(a if a == b else f"{a} … {b}" for a, b in pairs)


def script_claims(group, commands):
    """`commands` has those of each line that no label has used yet."""
    said = []
    for line in group.findall(SVG + "g[@data-line]"):
        text = line.findtext(SVG + "text")
        if text.startswith("  "):
            said[-1][1] += text
        else:
            said.append([int(line.get("data-line")), text])
    for number, text in said:
        if text == "…":  # it stands for the lines that have no room
            commands.clear()
        found = re.fullmatch(r"(?:(\d+)× )?(.*)", text)
        own, commands[number] = (
            commands[number][: int(found[1] or 1)],
            commands[number][int(found[1] or 1) :],
        )
        if own:
            last = next((text for text in reversed(own) if text != own[0]), own[0])
            name = "varying script" if last != own[0] else "script"
            yield name, found[2].replace(" ", ""), varied(own[0], last).replace(" ", "")


def check_claims(run, text, first, period):
    """The passed expectations of one band, which begins at the event `first`."""
    counts = Counter()
    for item in text.split("✓ ")[1:]:
        found = re.fullmatch(r"(.*?)(?: ×(\d+))?(?: ·)? ?", item)
        counts[found[1]] += int(found[2] or 1)
    times = []
    for e in of_kind(run.events[first["seq"] - 1 :], "expect"):
        if counts[e["condition"]]:
            counts[e["condition"]] -= 1
            times.append(e["at_us"] // 1000)
    yield "checks", +counts, Counter()
    yield (
        "period of checks" if period[0] != period[1] else "time of checks",
        period,
        (times[0], times[-1]),
    )


def dated_by_bands(run):
    """The events within the period that their band names.  Rows and gaps can lie in it too."""
    found = set()
    for words, _, events in run.labels():
        if period := re.search(r"more messages, (\d+) ms to (\d+) ms", words):
            first, last = map(int, period.groups())
            found |= {e["seq"] for e in events if first <= e["at_us"] // 1000 <= last}
    return found


def silence_claims(run, text, after):
    count, unit = text[1:].split()
    ms, slack = (int(count), 1) if unit == "ms" else (int(count) * 1000, 1000)
    start = after["at_us"] - ms * 1000
    earlier = [e for e in run.events[: after["seq"] - 1] if e["at_us"] > start - (slack + 1) * 1000]
    yield "start of a silence", bool(earlier) and earlier[0]["at_us"] <= start + 1000, True
    noise = [
        e["seq"]
        for e in earlier
        if e["kind"] in ("send", "deliver", "role", "commit")
        and start + (WRITE_MS + 1) * 1000 < e["at_us"] < after["at_us"] - 1000
    ]
    yield "silence", noise and sorted(set(noise) - dated_by_bands(run)), []


def heading_claims(run, root):
    found = re.search(r"(page \d+ of \d+ · )?events (\d+)–", words_in(root.findall(SVG + "text")))
    if found[1] and not found[1].startswith("page 1 "):
        return  # the rows of a later page need not begin at one event
    texts = ["".join(x.itertext()) for x in root.findall(SVG + "text")]
    for name in root.findall(SVG + "text[@class='n']"):
        state = run.state(name.text, int(found[2]) - 1)
        said = texts[texts.index(name.text) + 1 :][:2]
        role = "down" if state["down"] else state["role"].replace("_", "-")
        yield "role at the top", said[0], role
        if not state["down"]:
            yield "term at the top", said[1], f"T{state['term']}"


def page_claims(run):
    """Claims with the words that they are about."""
    commands = defaultdict(list)
    for picture in run.data["pictures"]:
        root = ElementTree.fromstring(picture)
        if run.is_plain:
            yield from ((claim, "the heading") for claim in heading_claims(run, root))
        period, silence, section, end = None, None, None, {}
        for x in root:
            if x.tag == SVG + "text" and x.get("x") == "42" and x.text != "ms":
                period = (period[0], int(x.text[1:])) if x.text[0] == "–" else (int(x.text),) * 2
            elif x.tag == SVG + "text" and x.get("x") == "8":
                silence = x.text
            if x.tag != SVG + "g" or x.get("data-from") or not x.get("data-seq"):
                continue
            first = run.events[int(x.get("data-seq")) - 1]
            if section is None and re.search(
                r'"end">(?:section[^<]*· )?(?:page 1 |events)', picture
            ):
                commands.clear()
                for e in of_kind(run.events, "command"):
                    commands[e["line"]] += [e["text"]] * (e["section"] == first["section"])
            section = first["section"]
            if "the section ends" in words_in(x.iter(SVG + "text")):  # later than its last event
                later = run.events[first["seq"] :]
                us = later[0]["at_us"] if later else end_of_run(run.events, run.footer)
                end = {first["seq"]: first | {"at_us": us, "seq": first["seq"] + 1}}
            first = end.get(first["seq"], first)
            text = words_in(x.findall(SVG + "text[@class='k tick']"))
            claims = [("time", period[0], first["at_us"] // 1000)]
            if text and run.is_plain:
                claims += check_claims(run, text, first, period)
            if silence:
                claims += silence_claims(run, silence, first)
            if run.is_plain:
                claims += script_claims(x, commands)
            silence = None
            yield from (
                (claim, f"event {first['seq']}: {words_in(x.iter(SVG + 'text'))}")
                for claim in claims
            )

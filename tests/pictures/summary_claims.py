"""Random scenarios, and a comparison of each row of their summaries with the trace.

Every write of these scenarios has a command of its own, `add 1`, `add 2` and so on, so that a row
can be matched with its events without any of the program's code."""

import json
import random
import re
from itertools import groupby
from pathlib import Path
from xml.etree import ElementTree

SVG = "{http://www.w3.org/2000/svg}"
NAMES = r"n\d(?:[ –]n\d)*"
ENTRY = r"\d+@\d+"
RANGE = rf"({ENTRY})(?:…({ENTRY}))?"
WRITES = r'"add (\d+)"(?:(?:, "add \d+",|,| …) "add (\d+)")?'
SERVER_FAULTS = {
    r"(%s) crash(?:es)?\b.*": ("crash", None),
    r"(%s) shuts? down": ("crash", "shutdown"),
    r"(%s) restarts?": ("restart", None),
    r"(%s) (?:is|are) paused": ("pause", None),
    r"(%s) resumes?": ("resume", None),
    r"the disk of (%s) is held": ("disk", "held"),
    r"the disk of (%s) is released": ("disk", "released"),
}


def random_scenario(seed):
    rng = random.Random(seed)
    nodes = [f"n{i + 1}" for i in range(3 + seed % 7)]
    lines = [f'scenario "Run {seed}"', f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    lines += [f"option {name} on" for name in ("pre_vote", "check_quorum") if rng.random() < 0.3]
    lines.append("advance 600ms")
    writes = 0
    for step in range(rng.randint(15, 45)):
        one, other = rng.sample(nodes, 2)
        node = rng.choice([one, "leader"])
        mixed, border = rng.sample(nodes, len(nodes)), rng.randrange(1, len(nodes))
        if rng.random() < 0.3:
            for _ in range(rng.choice([1, 1, 2, 4])):
                writes += 1
                lines.append(f'propose {rng.choice([node, "leader"])} "add {writes}"')
        lines.append(
            rng.choice(
                [
                    f"partition {' '.join(mixed[:border])} | {' '.join(mixed[border:])}",
                    *(f"{verb} {node}" for verb in ("isolate", "crash", "snapshot")),
                    *(f"{verb} {one}" for verb in ("restart", "restart", "shutdown", "resume")),
                    *(f"{verb} {one}" for verb in ("pause", "hold disk", "release disk")),
                    *(f"{verb} {one} -> {other}" for verb in ("cut", "drop", "duplicate")),
                    *(f"advance {ms}ms" for ms in (3, 30, 200, 400, 700)),
                    *("heal", "heal", "settle", f'read {node} "get"', f'section "Part {step}"'),
                ]
            )
        )
    return "\n".join([*lines, "heal", "advance 700ms", ""])


def names(text):
    found = set()
    for first, last in re.findall(r"n(\d)(?:–n(\d))?", text):
        found |= {f"n{i}" for i in range(int(first), int(last or first) + 1)}
    return found


def pages_of(path):
    """The first page, and those that continue it."""
    pages = [Path(path)]
    while (page := pages[0].with_suffix(f".page{len(pages) + 1}{pages[0].suffix}")).exists():
        pages.append(page)
    return pages


def rows_of(path):
    """(event, sentence, element) of each row.  The sentence of the logs is empty."""
    for page in pages_of(path):
        for row in ElementTree.parse(page).getroot().findall(SVG + "g[@data-seq]"):
            lines = [x for x in row.findall(SVG + "text") if not x.get("text-anchor")]
            yield int(row.get("data-seq")), " ".join("".join(x.itertext()) for x in lines), row


def sentences_of(path):
    return [sentence for _, sentence, _ in rows_of(path) if sentence]


class Run:
    def __init__(self, path):
        header, *self.events, _ = map(json.loads, Path(path).read_text("utf-8").splitlines())
        self.nodes = header["nodes"]
        self.entries, self.copies = {}, {}  # of a write: its entry; of an entry: node -> seq
        self.committed = {}  # the first commit of each entry
        self.logs = {node: {} for node in self.nodes}
        for e in self.events:
            for text in e["entries"] if e["kind"] == "append" else []:
                entry = text.split()[0]
                self.logs[e["node"]][int(entry.split("@")[0])] = entry
                self.copies.setdefault(entry, {}).setdefault(e["node"], e["seq"])
                if found := re.search(r'"add (\d+)"', text):
                    self.entries[int(found[1])] = entry
            for index in range(e["from"], e["to"] + 1) if e["kind"] == "commit" else []:
                self.committed.setdefault(self.logs[e["node"]].get(index), e)
        self.requests = {e["id"]: e for e in self.of_kind("request")}
        self.answers = {
            int(self.requests[e["id"]]["command"][4:]): e
            for e in self.of_kind("response")
            if self.requests[e["id"]]["command"].startswith("add ")
        }

    def of_kind(self, kind, **values):
        return [e for e in self.events if e["kind"] == kind and values.items() <= e.items()]

    def state(self, node, name, seq):
        found = [
            e["state"][name]
            for e in self.events[:seq]
            if e.get("node") == node and name in e.get("state", {})
        ]
        return found[-1] if found else None

    def cuts_after(self, seq):
        """The links that are cut, and the events up to there that have changed them."""
        cut, changes = set(), []
        for e in self.events[:seq]:
            if e["kind"] not in ("partition", "heal"):
                continue
            sides = [names(side) for side in re.split(r"\||<?->", e["links"])]
            sides = [{node} for node in self.nodes] if e["links"] == "all" else sides
            links = {
                (a, b)
                for one in sides
                for other in sides
                if one != other
                for a in one
                for b in other
            }
            if " -> " in e["links"]:
                links = {(a, b) for a in sides[0] for b in sides[1]}
            now = cut | links if e["kind"] == "partition" else cut - links
            changes += [e] if now != cut else []
            cut = now
        return cut, changes


def stated_cuts(run, text):
    if found := re.fullmatch(r"(?:some links heal; )?(n\d) (?:is|stays) cut off", text):
        text = f"{found[1]} | " + " ".join(set(run.nodes) - {found[1]})
    cut = set()
    for part in text.split(","):
        sides = [names(side) for side in re.split("[|→↔]", part)]
        pairs = [(a, b) for a in sides for b in sides if a is not b]
        for one, other in pairs[:1] if "→" in part else pairs:
            cut |= {(a, b) for a in one for b in other}
    return cut


def index_of(entry):
    return int(entry.split("@")[0])


def copies_in(run, nodes, first, last):
    indexes = range(index_of(first), index_of(last or first) + 1)
    return {(x, node) for x in run.copies if index_of(x) in indexes for node in names(nodes)}


def write_claims(run, seq, text, told):
    found = re.fullmatch(
        rf"(?:(n\d) writes (?:(\d+) commands )?|(?:(\d+) writes|write) ){WRITES} (.*?): (.*)", text
    )
    leader, count, counted, first, last, place, outcome = found.groups()
    ends = set(map(int, re.findall(r'"add (\d+)"', text)))
    between = range(min(ends), max(ends) + 1)
    # A run is named by its ends.  Of the writes between them, it has those that fared alike.
    is_whole = int(count or counted or len(ends)) == len(between)
    told["uncertain"] |= set() if is_whole else set(between) - ends
    for write in between if is_whole else ends:
        entry, answer = run.entries.get(write), run.answers.get(write, {})
        told[write] = [*told.get(write, []), outcome]
        if leader:
            copies = run.copies[entry]
            peers = set(run.nodes) - {leader} if place == "to all" else names(place)
            yield "writer", min(copies, key=copies.get), leader
            yield "copies", peers - set(copies), set()
            told["copies"] |= {(entry, node) for node in (leader, *peers)}
        elif found := re.fullmatch(rf"\({RANGE}\)", place):
            yield (
                "entries",
                (run.entries[int(first)], run.entries[int(last or first)]),
                (found[1], found[2] or found[1]),
            )
        if re.search(r"\bok\b", outcome):
            yield "ok", answer.get("status"), "ok"
        if (found := re.search(r"returns (\d+)", outcome)) and write == int(last or first):
            yield "answer", answer["answer"], found[1]
        if found := re.match(r"committed(?: by (n\d))?", outcome):
            yield (
                "committed",
                run.committed[entry]["node"],
                found[1] or run.committed[entry]["node"],
            )
        if outcome == "not committed":
            yield "not committed", run.committed.get(entry, {"seq": seq + 1})["seq"] > seq, True
        if outcome.startswith("lost"):
            yield "lost", entry in run.committed, False
        for words, statuses in (
            ("times out", "timeout"),
            ("redirected", "redirect"),
            ("refused|fails", "failed retry"),
        ):
            if re.search(words, outcome):
                yield "refusal", answer["status"] in statuses, True


def flapping_claims(run, seq, until, found, told):
    """Before the next row, the stated links are cut and healed so often, and no other link is."""
    before, stated = run.cuts_after(seq - 1)[0], stated_cuts(run, found[2])
    changes = [e for e in run.cuts_after(until - 1)[1] if e["seq"] >= seq]
    ends = [list(group)[-1] for _, group in groupby(changes, lambda e: (e["kind"], e["at_us"]))]
    told["links"] |= {e["seq"] for e in changes}
    yield (
        "flapping",
        [run.cuts_after(e["seq"])[0] for e in ends],
        [before | stated, before] * int(found[1]),
    )
    asked = {
        (e["node"], e["at_us"])
        for e in run.events[seq : changes[-1]["seq"]]
        if e["kind"] == "send" and e["type"] == "PreVote"
    }
    pre_votes = re.fullmatch(r"(?:\((\d+) pre-votes? of (.*) fails?\))?", found[3])
    yield (
        "pre-votes while flapping",
        (len(asked), {node for node, _ in asked}),
        (int(pre_votes[1] or 0), names(pre_votes[2] or "")),
    )


def row_claims(run, seq, until, text, told):
    """Yields (name, what the trace shows, what the row says).  `until`: the next row's event."""
    e, text = run.events[seq - 1], text.removeprefix("meanwhile, ")
    for pattern, fault in SERVER_FAULTS.items():
        if found := re.fullmatch(pattern % NAMES, text):
            told["faults"] += [(node, *fault) for node in names(found[1])]
            yield "fault", (e["kind"], e["node"] in names(found[1])), (fault[0], True)
            return
    if found := re.fullmatch(
        rf"(n\d) leads term (\d+), elected by ({NAMES})(?:; (.*) down)?", text
    ):
        told["leaders"].append(seq)
        voters = {v["node"] for v in run.of_kind("vote", candidate=found[1], term=int(found[2]))}
        yield (
            "leader",
            (e["node"], e["to"], run.state(e["node"], "term", seq)),
            (found[1], "leader", int(found[2])),
        )
        yield (
            "voters",
            (names(found[3]) - voters, 2 * len(names(found[3])) > len(run.nodes)),
            (set(), True),
        )
        told["step-downs"] += names(found[4] or "")
    elif found := re.fullmatch(r"(n\d) steps down: (?:it learns of term (\d+)|(.*))", text):
        told["step-downs"].append(found[1])
        yield "step-down", (e["node"], e["from"]), (found[1], "leader")
        if found[2]:
            yield "higher term", run.state(e["node"], "term", seq), int(found[2])
    elif found := re.fullmatch(
        rf"({NAMES}) stands? in terms? (\d+)(?:–(\d+))?: (not|\d+) .*", text
    ):
        told["failed"] += 1 if found[4] == "not" else int(found[4])
        own = [
            v
            for v in run.of_kind("vote")
            if v["node"] == v["candidate"] and v["node"] in names(found[1])
        ]
        yield (
            "campaigns",
            {int(found[2]), int(found[3] or found[2])} - {v["term"] for v in own},
            set(),
        )
    elif re.fullmatch(rf"{NAMES} wants? to stand: .*", text):
        yield "pre-vote", run.state(e["node"], "role", seq), "pre_candidate"
    elif found := re.fullmatch(r"links are cut and healed (\d+) times: ([^(]*)(.*)", text):
        yield from flapping_claims(run, seq, until, found, told)
    elif e["kind"] in ("partition", "heal") and "write" not in text:
        last = seq
        for x in run.events[seq : until - 1]:
            last = x["seq"] if x["kind"] == e["kind"] else last
        told["links"] |= set(range(seq, last + 1))
        yield "cuts", run.cuts_after(last)[0], stated_cuts(run, text)
    elif '"add ' in text:
        yield from write_claims(run, seq, text, told)
    elif found := re.fullmatch(r'(?:\d+ )?reads? "get" at (n\d): (?:returns (\d+)|.*)', text):
        answers = [x["answer"] for x in run.of_kind("response", id=e["id"], node=found[1])]
        yield (
            "read",
            (run.requests[e["id"]]["node"], answers if found[2] else None),
            (found[1], found[2] and [found[2]]),
        )
    elif found := re.fullmatch(rf"({NAMES}) catch(?:es)? up: {RANGE} from n\d", text):
        for entry in found[2], found[3] or found[2]:
            yield "catch-up", names(found[1]) - set(run.copies[entry]), set()
        told["copies"] |= copies_in(run, found[1], found[2], found[3])
    elif found := re.fullmatch(
        rf"n\d repairs ({NAMES}): {RANGE} \w+ (?:removed|replaced by {RANGE})", text
    ):
        cut = {x["node"] for x in run.of_kind("truncate", index=int(found[2].split("@")[0]))}
        yield (
            "repair",
            (e["kind"], run.state(e["node"], "last", seq - 1)),
            ("truncate", found[3] or found[2]),
        )
        yield "repaired", names(found[1]) - cut, set()
        told["copies"] |= copies_in(run, found[1], found[4], found[5]) if found[4] else set()
    elif found := re.fullmatch(rf"({NAMES}) (take|install)s? .*snapshot.* up to ({ENTRY})", text):
        op = {"take": "taken", "install": "installed"}[found[2]]
        yield (
            "snapshot",
            bool(
                names(found[1])
                & {x["node"] for x in run.of_kind("snapshot", op=op, point=found[3])}
            ),
            True,
        )
    elif text.startswith("snapshot at"):
        yield "no snapshot", run.requests[e["id"]]["node"], text.split()[2][:2]
    elif found := re.fullmatch(r"(dropped|duplicated): (\d+ )?.*", text):
        told["messages"] += int(found[2] or 1)
        yield "message", e["kind"], {"dropped": "drop", "duplicated": "duplicate"}[found[1]]
    else:
        yield "heading", e.get("title"), text


def log_claims(run, row):
    """The last box of each log at the end."""
    for group in row.findall(SVG + "g[@data-node]"):
        box = [x.text for x in group.iter(SVG + "text")][-1]
        for node in group.get("data-node").split():
            if [
                e for e in run.events if e.get("node") == node and e["kind"] in ("crash", "restart")
            ][-1:] in ([], run.of_kind("restart", node=node)[-1:]):
                last = run.state(node, "last", len(run.events)) or "0@0"
                index = last.split("@")[0]
                endings = (last, f"≤{index}", f"index {index}", "empty" if index == "0" else last)
                yield "end of a log", (node, box.endswith(endings)), (node, True)


def whole_claims(run, told):
    """Nothing is missing."""
    faults = [
        (e["node"], e["kind"], e.get("op") or e.get("how"))
        for e in run.events
        if e["kind"] in ("crash", "restart", "pause", "resume")
        or e.get("op") in ("held", "released")
    ]
    for node in run.nodes:
        yield (
            f"faults of {node}",
            [f for f in faults if f[0] == node],
            [f for f in told["faults"] if f[0] == node],
        )
    yield (
        "cuts and heals",
        [e["seq"] for e in run.cuts_after(len(run.events))[1] if e["seq"] not in told["links"]],
        [],
    )
    yield (
        "messages",
        len(run.of_kind("drop", reason="script") + run.of_kind("duplicate")),
        told["messages"],
    )
    won = [e["seq"] for e in run.of_kind("role", to="leader")]
    yield "leaders", won, told["leaders"]
    yield (
        "step-downs",
        sorted(e["node"] for e in run.of_kind("role", **{"from": "leader"})),
        sorted(told["step-downs"]),
    )
    yield (
        "failed elections",
        sum(e["node"] == e["candidate"] for e in run.of_kind("vote")) - len(won),
        told["failed"],
    )
    winners = {entry.split("@")[0] for entry in run.committed if entry}
    for e in run.requests.values():
        write = int(e["command"][4:]) if e["command"].startswith("add ") else None
        if write is None or write in told["uncertain"]:
            continue
        entry, outcomes = run.entries.get(write), " ".join(told.get(write, []))
        yield f"write {write} is told", bool(outcomes), True
        yield (
            f"write {write} is ok",
            run.answers.get(write, {}).get("status") == "ok",
            bool(re.search(r"\bok\b", outcomes)),
        )
        if entry:
            yield (
                f"copies of write {write}",
                {(entry, n) for n in run.copies[entry]} - told["copies"],
                set(),
            )
        if entry and entry in run.committed:
            yield (
                f"write {write} is committed",
                bool(re.search(r"(?<!not )committed|\bok\b", outcomes)),
                True,
            )
        elif entry and entry.split("@")[0] in winners:
            yield f"write {write} is lost", outcomes.count("lost"), 1


def disagreements(trace, summary):
    """Returns the rows that the trace contradicts, and the names of all claims."""
    run, rows = Run(trace), list(rows_of(summary))
    told = {"faults": [], "leaders": [], "step-downs": [], "links": set(), "uncertain": set()}
    told |= {"copies": set(), "failed": 0, "messages": 0}
    claims = [("order", "", [seq for seq, _, _ in rows], sorted(seq for seq, _, _ in rows))]
    for (seq, text, _), following in zip(rows, [*rows[1:], (len(run.events) + 1,)], strict=True):
        if text:
            claims += [
                (name, text, *both)
                for name, *both in row_claims(run, seq, following[0], text, told)
            ]
    claims += [
        (name, "", *both)
        for name, *both in (*log_claims(run, rows[-1][2]), *whole_claims(run, told))
    ]
    wrong = [
        f"{Path(trace).name}: {name} {text!r}: {a} against {b}"
        for name, text, a, b in claims
        if a != b
    ]
    return wrong, {re.sub(r" ?n?\d+", "", name) for name, *_ in claims}

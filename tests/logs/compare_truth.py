"""Compares what `wavetank import` says about parts of a run's logs with the run's trace."""

import json
import random
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain, combinations
from pathlib import Path
from typing import Any

Json = dict[str, Any]
EPOCH_US = 946684800 * 10**6  # of the engines' logs
SLACK_US = 1000  # hashicorp/raft logs milliseconds
PROMPT_US = 100_000  # an ending that is called certain may be this much too early
REACTION_US = 5000  # from a timeout to the lines that it causes
LEAD_UP_US = 60 * 10**6  # observations are at most this far from the ending
WINDOWS = 3  # of each kind


class Truth:
    """A run's elections, and the periods in which a majority follows no running leader."""

    def __init__(self, path: Path) -> None:
        header, *events = map(json.loads, path.read_text().splitlines())
        self.size = len(header["nodes"])
        self.events = [e for e in events if e.get("node")]
        self.elections: dict[tuple[str, int], int] = {}
        self.states: dict[str, list[tuple[int, Json]]] = {n: [(0, {})] for n in header["nodes"]}
        self.outages: list[list[int]] = [[0, 2**62]]
        states: dict[str, Json] = {node: {} for node in header["nodes"]}
        for e in self.events:
            state = states[e["node"]]
            state.update(e.get("state", {}))
            if e["kind"] == "crash":
                state.update(role="down", leader="")
            if "state" in e or e["kind"] == "crash":
                self.states[e["node"]].append((e["at_us"], dict(state)))
            if e["kind"] == "role" and e["to"] == "leader":
                self.elections[e["node"], state["term"]] = e["at_us"]
            following = sum(
                states.get(s.get("leader", ""), {}).get("role") == "leader"
                and "candidate" not in s.get("role", "")
                and s["term"] == states[s["leader"]]["term"]
                for s in states.values()
            )
            lacks = 2 * (self.size - following) > self.size
            if lacks and self.outages[-1][1] < 2**62:
                self.outages.append([e["at_us"], 2**62])
            elif not lacks and self.outages[-1][1] == 2**62:
                self.outages[-1][1] = e["at_us"]
        self.outages[-1][1] = min(self.outages[-1][1], self.events[-1]["at_us"])

    def outage_us(self, begin: int, end: int) -> int:
        """The time without a leader between two times."""
        return sum(max(0, min(end, b) - max(begin, a)) for a, b in self.outages)

    def has(self, begin: int, end: int, fields: Json) -> bool:
        """Whether an event between two times has these fields."""
        return any(
            begin - SLACK_US <= e["at_us"] <= end + SLACK_US and fields.items() <= e.items()
            for e in self.events
        )

    def states_during(self, node: str, begin: int, end: int) -> list[Json]:
        """The states that a node had between two times."""
        states = [(at, state) for at, state in self.states[node] if at <= end + SLACK_US]
        first = sum(at < begin - SLACK_US for at, _ in states)
        return [state for _, state in states[max(0, first - 1) :]]


@dataclass
class Tally:
    """Microseconds without a leader, over all runs."""

    imports: int = 0
    true_us: int = 0
    proven_with_all: int = 0
    listed_with_all: float = 0
    proven_with_one: float = 0
    listed_with_one: float = 0

    def __str__(self) -> str:
        return (
            f"{self.imports} imports. Of the true time without a leader, all logs prove "
            f"{self.proven_with_all / self.true_us:.0%} and list "
            f"{self.listed_with_all / self.true_us:.0%}; one log proves "
            f"{self.proven_with_one / self.true_us:.0%} and lists "
            f"{self.listed_with_one / self.true_us:.0%}."
        )


def time_of(moment: Json) -> int:
    """The simulator's time of a cited line."""
    return int(moment["wall_us"]) - EPOCH_US


def node_of(name: str) -> str:
    """The simulator's name for a server, which a log may know only by its number."""
    return "n" + name.removeprefix("n")


def spans(report: Json, *keys: str) -> list[tuple[int, int]]:
    """The periods of these lists."""
    periods = [p for key in keys for p in report.get(key, [])]
    return [(time_of(p["from"]), time_of(p["from"]) + p["duration_us"]) for p in periods]


def is_true_ending(led: Json, term: int, truth: Truth) -> bool:
    """Whether the stated end of a term's leadership happened. An unknown wording is false."""
    server, at = node_of(led["server"]), time_of(led["until"])
    text, _, witness = led["ended"].partition(", according to ")
    if text == "a newer leader was elected":
        return any(t > term and when <= at + SLACK_US for (_, t), when in truth.elections.items())
    name, what = text.split(" ", 1)
    node = node_of(name)
    since = truth.elections[server, term] if witness else at  # another server learns it later
    states = truth.states_during(node, since, at)

    def happened(**fields: object) -> bool:
        return truth.has(since, at, {"node": node, **fields})

    if handover := re.fullmatch(r"(handed|began to hand) over its leadership to (\w+)", what):
        heir, kind = node_of(handover[2]), "deliver" if handover[1] == "handed" else "send"
        order = {"kind": kind, "type": "TimeoutNow", "from": server, "to": heir}
        won = truth.elections.get((heir, term + 1))
        return won is not None and truth.has(truth.elections[server, term], max(won, at), order)
    if found := re.fullmatch(r"was in the higher term (\d+)", what):
        return any(state.get("term") == int(found[1]) for state in states)
    if higher := re.fullmatch(r"saw the higher term (\d+)(?: in a message from (\w+))?", what):
        source = {"from": node_of(higher[2])} if higher[2] else {}
        return happened(kind="term", to=int(higher[1])) and happened(kind="deliver", **source)
    campaigns = any("candidate" in state.get("role", "") for state in states)
    # A former leader's replication routines log for a moment longer.
    resigned = {"node": node, "kind": "role", "from": "leader"}
    resigns, has_resigned = happened(**resigned), truth.has(since - PROMPT_US, at, resigned)
    moves_on = any(state.get("term", 0) > term for state in states)
    later = truth.states_during(node, truth.elections[server, term], at)
    timed_out = truth.has(since - REACTION_US, at, {"node": node, "kind": "timer"})
    newer_term = any(  # hashicorp/raft steps down without entering it
        truth.states_during(other, at, at)[-1].get("term", 0) > term for other in truth.states
    )
    if answer := re.fullmatch(r"saw a newer term in a message from (\w+)", what):
        sender = node_of(answer[1])
        is_ahead = any(s.get("term", 0) > term for s in truth.states_during(sender, 0, at))
        arrival = {"kind": "deliver", "from": sender, "to": node}
        return has_resigned and is_ahead and truth.has(since - PROMPT_US, at, arrival)
    return {
        "timed out and began an election": campaigns and timed_out,
        "began an election": campaigns,
        "moved on to a higher term": moves_on,
        "lost its leader": moves_on or campaigns or any(s.get("leader") != server for s in states),
        "lost its quorum": resigns and happened(kind="timer"),
        "stepped down": resigns,
        "was no longer the leader": states[-1].get("role") != "leader",
        "named a leader that may be newer": any(state.get("leader") for state in later),
        "also acted as leader": has_resigned or states[-1].get("role") == "leader",
        "saw a newer term": has_resigned and newer_term,
        "restarted, and its log does not show when it stopped": happened(kind="restart"),
    }.get(what, False)


def is_over(led: Json, term: int, truth: Truth) -> bool:
    """Whether the leader has resigned, been replaced or lost its majority at the stated end."""
    server, at = node_of(led["server"]), time_of(led["until"])
    soon = at + PROMPT_US
    state = truth.states_during(server, soon, soon)[-1]
    return (
        (state["role"], state["term"]) != ("leader", term)
        or any(t > term and when <= soon + SLACK_US for (_, t), when in truth.elections.items())
        or truth.outage_us(at - SLACK_US, soon + SLACK_US) > 0
    )


def is_true_observation(seen: Json, ended_us: int, truth: Truth) -> bool:
    """Whether the trace has what a server is said to have logged."""
    node, at = node_of(seen["server"]), time_of(seen["at"])
    if abs(at - ended_us) > LEAD_UP_US or f"{node}.log:" not in seen["at"]["source"]:
        return False
    if seen["text"].startswith("begins to hand over its leadership"):
        return truth.has(0, at, {"kind": "request"}) and any(
            state.get("role") == "leader" for state in truth.states_during(node, at, at)
        )
    if seen["text"].startswith("finishes a write"):
        return truth.has(at, at, {"kind": "disk", "node": node})
    if unreachable := re.match(r"cannot reach (\w+)", seen["text"]):
        peer = node_of(unreachable[1])
        signs = [{"kind": "drop", "from": a, "to": b} for a, b in ((node, peer), (peer, node))]
        signs += [{"kind": kind, "node": n} for kind in ("pause", "crash") for n in (node, peer)]
        expired = truth.has(at, at, {"kind": "timer", "node": node})  # with its pending calls
        asked = truth.has(0, at, {"kind": "send", "from": node, "to": peer})
        return asked and (expired or any(truth.has(0, at, sign) for sign in signs))
    return False


def leadership_contradictions(led: Json, truth: Truth) -> Iterator[str]:
    """What is false in one leadership. Without a stated term, any earlier one may be meant."""
    terms = [
        term
        for (node, term), at in truth.elections.items()
        if node == node_of(led["server"])
        and led["term"] in (None, term)
        and at <= time_of(led["from"]) + SLACK_US
    ]
    if not terms:
        yield "false leadership"
    elif led["ended"] and led["ended"] != "the logs of this cluster end":
        if not any(is_true_ending(led, term, truth) for term in terms):
            yield "false reason"
        if not led["may_continue"] and not is_over(led, max(terms), truth):
            yield "false certainty of the end"
        for seen in led["observations"]:
            if not is_true_observation(seen, time_of(led["until"]), truth):
                yield f"false observation '{seen['text']}'"


def contradictions(report: Json, truth: Truth) -> Iterator[str]:
    """Each statement of a report that the trace refutes."""
    for led in report["leaderships"]:
        yield from (f"{what}: {led}" for what in leadership_contradictions(led, truth))
    for begin, end in spans(report, "without_leader"):
        if end - begin - truth.outage_us(begin, end) > SLACK_US:
            yield f"false outage from {begin} to {end}"
    quorum = re.search(r"a quorum is (\d+) of (\d+)", " ".join(report["why_it_waits"]))
    if quorum and (int(quorum[1]), int(quorum[2])) != (truth.size // 2 + 1, truth.size):
        yield f"false quorum: {quorum[0]}"


def unlisted_outages(report: Json, truth: Truth) -> Iterator[str]:
    """With all logs, the time just before an election that ends an outage must be listed."""
    listed = spans(report, "without_leader", "leader_unknown")
    for at in truth.elections.values():
        if truth.outage_us(at - 2 * SLACK_US, at) == 2 * SLACK_US and not any(
            begin <= at + SLACK_US and at - 2 * SLACK_US <= end for begin, end in listed
        ):
            yield f"the outage before the election at {at} is not listed"


def random_windows(logs: dict[str, list[str]], seed: int) -> Iterator[list[tuple[str, str]]]:
    """Lines with their files: of one log, of one period of all logs, and of unrelated periods."""
    choose = random.Random(seed)

    def window(lines: list[tuple[str, str]]) -> list[tuple[str, str]]:
        length = choose.randint(5, 30)
        return lines[choose.randrange(max(1, len(lines) - length)) :][:length]

    each = [[(name, line) for line in lines] for name, lines in logs.items()]
    merged = sorted(chain(*each), key=lambda x: re.findall(r"\d\d:\d\d:[\d.]+", x[1])[:1])
    for _ in range(WINDOWS):
        yield window(choose.choice(each))
        yield window(merged)
        yield list(chain(*map(window, choose.sample(each, choose.randint(2, len(each))))))


def check_excerpts(program: str, folder: Path, truth: Truth, seed: int, tally: Tally) -> str:
    """Imports all logs, each one, each pair and random windows. Returns what is wrong, or ""."""
    logs = sorted(path.name for path in folder.glob("n*.log"))
    cases = [logs, *([log] for log in logs), *map(list, combinations(logs, 2))]
    lines = {log: (folder / log).read_text().splitlines(keepends=True) for log in logs}
    for i, window in enumerate(random_windows(lines, seed)):
        (folder / f"window{i}").mkdir()
        names = sorted({name for name, _ in window})
        for name in names:
            text = "".join(line for log, line in window if log == name)
            (folder / f"window{i}" / name).write_text(text)
        cases.append([f"window{i}/{name}" for name in names])
    problems = []
    tally.true_us += truth.outage_us(0, 2**62)
    for files in cases:
        command = [program, "import", "--json", "--out", "part.trace.jsonl", *files]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if "several servers" in done.stderr:
            problems.append(f"{files}: {done.stderr}")
            continue
        if done.returncode == 2 and files[0].startswith("window"):
            continue  # it has no line about Raft
        report = json.loads(done.stdout)
        tally.imports += 1
        problems += [f"{files}: {text}" for text in contradictions(report, truth)]
        proven = sum(truth.outage_us(*span) for span in spans(report, "without_leader"))
        listed = proven + sum(truth.outage_us(*span) for span in spans(report, "leader_unknown"))
        if files == logs:
            problems += unlisted_outages(report, truth)
            tally.proven_with_all += proven
            tally.listed_with_all += listed
        elif len(files) == 1 and files[0] in logs:
            tally.proven_with_one += proven / len(logs)
            tally.listed_with_one += listed / len(logs)
    return "\n".join(problems)

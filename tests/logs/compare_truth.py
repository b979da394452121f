"""Compares what `wavetank import` says about parts of a run's logs with the run's trace."""

import json
import random
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import combinations
from pathlib import Path
from typing import Any

Json = dict[str, Any]
EPOCH_US = 946684800 * 10**6  # of the engines' logs
SLACK_US = 1000  # hashicorp/raft logs milliseconds
WINDOWS = 6
ENDINGS = {"timed out": "timer", "restarted": "restart", "saw the higher term": "term"}


class Truth:
    """A run's elections, and the periods in which a majority follows no running leader."""

    def __init__(self, path: Path) -> None:
        header, *events = map(json.loads, path.read_text().splitlines())
        self.size = len(header["nodes"])
        self.events = [e for e in events if e.get("node")]
        self.elections: dict[tuple[str, int], int] = {}
        self.outages: list[list[int]] = [[0, 2**62]]
        states: dict[str, Json] = {node: {} for node in header["nodes"]}
        for e in self.events:
            state = states[e["node"]]
            state.update(e.get("state", {}))
            if e["kind"] == "crash":
                state.update(role="down", leader="")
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

    def has(self, node: str, kind: str, at_us: int) -> bool:
        """Whether the node had such an event at that time."""
        return any(
            e["kind"] == kind and e["node"] == node and abs(e["at_us"] - at_us) <= SLACK_US
            for e in self.events
        )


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


def contradictions(report: Json, truth: Truth) -> Iterator[str]:
    """Each statement of a report that the trace refutes."""
    for led in report["leaderships"]:
        server, ended = node_of(led["server"]), led["ended"] or ""
        if not any(
            node == server and led["term"] in (None, term) and at <= time_of(led["from"]) + SLACK_US
            for (node, term), at in truth.elections.items()
        ):
            yield f"false leadership: {led}"
        for words, kind in ENDINGS.items():
            is_own = words in ended and "according to" not in ended
            if is_own and not truth.has(node_of(ended.split()[0]), kind, time_of(led["until"])):
                yield f"false reason: {led}"
        if "handed over" in ended and not any(
            e["node"] == server and "TimeoutNow" in e.get("type", "") for e in truth.events
        ):
            yield f"false handover: {led}"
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


def check_excerpts(program: str, folder: Path, truth: Truth, seed: int, tally: Tally) -> str:
    """Imports all logs, each one, each pair and random windows. Returns what is wrong, or ""."""
    logs = sorted(path.name for path in folder.glob("n*.log"))
    cases = [logs, *([log] for log in logs), *map(list, combinations(logs, 2))]
    choose = random.Random(seed)
    for i in range(WINDOWS):
        log, length = choose.choice(logs), choose.randint(5, 30)
        lines = (folder / log).read_text().splitlines(keepends=True)
        first = choose.randrange(max(1, len(lines) - length))
        (folder / f"window{i}").mkdir()
        (folder / f"window{i}" / log).write_text("".join(lines[first : first + length]))
        cases.append([f"window{i}/{log}"])
    problems = []
    tally.true_us += truth.outage_us(0, 2**62)
    for files in cases:
        command = [program, "import", "--json", "--out", "part.trace.jsonl", *files]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if done.returncode == 2 and files[0].startswith("window"):
            continue  # it has no line about an election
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

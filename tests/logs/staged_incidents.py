"""Stages incidents with a hosted library, imports its logs, and scores the diagnoses.

Usage: staged_incidents.py WAVETANK FOLDER ENGINE FIRST_SEED RUNS

Each run has one fault, or none, amid harmless noise. With all logs, the answer must name that
fault and its server. With each subset of the logs, every diagnosis is compared with the trace.

Clusters have 3 to 7 servers. Of more than four, 14 random subsets are tried. A fault about which
the library logs nothing is no incident. A stalled disk is staged only on etcd raft, because it
costs the other libraries no leader in the simulator.
"""

import json
import os
import random
import re
import shutil
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass, field
from itertools import combinations
from pathlib import Path

from compare_truth import Json, Truth, node_of, time_of

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.figure_record import record

KINDS = ("disruptive_follower", "no_majority", "broken_link", "leader_stalled", "leader_stopped")
RIGHT_MIN, PROVEN_MIN, WRONG_SUGGESTIONS_MAX = 0.8, 0.5, 0.1
SUBSETS_MAX = 14  # of one run; a cluster of four has that many
AFTERMATH_US = 700_000  # a timeout that began during a fault can expire this much later
TIMEOUT_US = 300_000
LATENCY_US = 13_000  # the longest that a scenario has, and the rounding of a log's times


@dataclass
class Fault:
    """The commands of a fault, and what they do."""

    kind: str
    servers: set[str]  # an answer must name one of these
    begin: list[str] = field(default_factory=list)
    end: list[str] = field(default_factory=list)
    down: set[str] = field(default_factory=set)
    cuts: set[tuple[str, str]] = field(default_factory=set)


def split(kind: str, servers: set[str], side: list[str], nodes: list[str]) -> Fault:
    """Separates one side from all other nodes."""
    rest = [node for node in nodes if node not in side]
    cuts = {(a, b) for a in side for b in rest} | {(b, a) for a in side for b in rest}
    return Fault(kind, servers, [f"cut {' '.join(side)} <-> {' '.join(rest)}"], ["heal"], cuts=cuts)


def crash(kind: str, down: list[str], restarts: bool) -> Fault:
    """Kills servers, which log nothing about it."""
    end = [f"restart {node}" for node in down if restarts]
    return Fault(kind, set(down), [f"crash {node}" for node in down], end, set(down))


def random_fault(choose: random.Random, kind: str, nodes: list[str], has_disk: bool) -> Fault:
    """One of the usual forms of a cause. The first node leads."""
    leader, follower = nodes[:2]
    minority = (len(nodes) - 1) // 2
    link = {(leader, follower)}
    forms = {
        "disruptive_follower": [
            split(kind, {follower}, [follower], nodes),
            split(kind, set(nodes[1 : minority + 1]), nodes[1 : minority + 1], nodes),
        ],
        "no_majority": [
            crash(kind, choose.sample(nodes, len(nodes) - minority), True),
            crash(kind, nodes[minority:], True),
            split(kind, {leader}, nodes[: choose.randint(1, minority)], nodes),
        ],
        "broken_link": [
            Fault(kind, {follower}, [f"cut {leader} -> {follower}"], ["heal"], cuts=link),
            Fault(kind, {follower}, [f"cut {leader} <-> {follower}"], ["heal"], cuts=link),
        ],
        "leader_stalled": [Fault(kind, {leader}, [f"pause {leader}"], [f"resume {leader}"])],
        "leader_stopped": [
            crash(kind, [leader], choose.random() < 0.7),
            Fault("handover", {leader}, [f"transfer {leader} -> {follower}"]),
        ],
        "healthy": [Fault(kind, set())],
    }[kind]
    if kind == "leader_stalled" and has_disk:
        hold = [f"hold disk {leader}", f'propose {leader} "add 1"']
        forms += [*forms, Fault(kind, {leader}, hold, [f"release disk {leader}"])]
    fault = choose.choice(forms)
    if kind == "broken_link" and "<->" in fault.begin[0]:
        fault.cuts = link | {(follower, leader)}
    return fault


def noise(choose: random.Random, nodes: list[str]) -> list[str]:
    """Events that cost no leader."""
    lines = []
    for _ in range(choose.randint(1, 4)):
        other = choose.choice(nodes[1:])
        lines += choose.choice(
            (
                [f'propose {nodes[0]} "add 1"'],
                [f"crash {other}", f"advance {choose.randint(1, 400)}ms", f"restart {other}"],
                [f"pause {other}", "advance 40ms", f"resume {other}"],
                [f"isolate {other}", "advance 40ms", "heal"],
                [f"cut {other} -> {nodes[0]}", "advance 60ms", "heal"],
            )
        )
        lines.append(f"advance {choose.randint(200, 900)}ms")
    return lines


def random_scenario(seed: int, engine: str) -> tuple[str, Fault, list[str]]:
    """Returns the text, its fault, and its nodes with the leader first."""
    choose = random.Random(seed)
    kind = (*KINDS, "healthy")[seed % (len(KINDS) + 1)]
    nodes = [f"n{i + 1}" for i in range(choose.choice((3, 3, 3, 4, 5, 5, 7)))]
    choose.shuffle(nodes)
    fault = random_fault(choose, kind, nodes, Path(engine).name == "etcd")
    pre_vote = kind != "disruptive_follower" and choose.random() < 0.5
    lines = [f"cluster {len(nodes)}", f"seed {seed}", "tolerant"]
    lines += [f"option pre_vote {'on' if pre_vote else 'off'}"]
    lines += choose.choice(([], ["option check_quorum on"]))
    lines += [f"option latency 1ms..{choose.randint(2, 12)}ms"]
    lines += ['option modes "advance"'] if any("disk" in line for line in fault.begin) else []
    lines += [f"elect {nodes[0]}", f"advance {choose.randint(300, 3000)}ms", *noise(choose, nodes)]
    lines += ['section "Fault"', *fault.begin, f"advance {choose.randint(500, 3000)}ms"]
    lines += ['section "Repair"', *fault.end, f"advance {choose.randint(1000, 2000)}ms"]
    return "\n".join(lines) + "\n", fault, nodes


class Incident:
    """A staged fault and the trace of its run."""

    def __init__(self, path: Path, fault: Fault, nodes: list[str]) -> None:
        self.fault, self.nodes, self.truth = fault, nodes, Truth(path)
        events = list(map(json.loads, path.read_text().splitlines()))
        sections = [e["at_us"] for e in events if e.get("kind") == "section"]
        self.begin, self.end = sections[-2:]
        roles = [e for e in self.truth.events if e["kind"] == "role"]
        elected = min(self.truth.elections.values())
        self.is_clean = not any(
            elected < e["at_us"] < self.begin and e["to"] != "follower" for e in roles
        )
        # Without a step-down or a campaign, the library has nothing to log.
        self.is_visible = any(
            e["at_us"] >= self.begin and (e["to"] != "follower" or e["from"] == "leader")
            for e in roles
        )

    def reaches(self, a: str, b: str) -> bool:
        """Whether two servers could talk during the fault."""
        fault = self.fault
        return not {a, b} & fault.down and not {(a, b), (b, a)} & fault.cuts

    def has_majority(self, node: str) -> bool:
        """Whether a server could talk to a majority during the fault."""
        return 2 * sum(self.reaches(node, other) for other in self.nodes) > len(self.nodes)

    def is_disruption(self, follower: str, leader: str, times: list[int]) -> bool:
        """Whether a follower's own higher term ended a leadership that a majority followed."""
        for e in self.truth.events:
            at = e["at_us"]
            if e["kind"] != "role" or (e["node"], e["from"]) != (leader, "leader"):
                continue
            won = self.truth.elections.items()
            led, term = max((when, t) for (node, t), when in won if node == leader and when <= at)
            higher = self.truth.states_during(follower, led, at)
            was_hindered = (
                at < self.end + TIMEOUT_US
                and led < self.end
                and (
                    not self.has_majority(leader)
                    or (self.fault.kind == "leader_stalled" and leader in self.fault.servers)
                )
            )
            if (
                times[0] - 1000 <= at <= times[-1] + TIMEOUT_US
                and not was_hindered
                and any(
                    s.get("term", 0) > term and "candidate" in s.get("role", "") for s in higher
                )
            ):
                return True
        return False

    def stands_in_vain(self, candidate: str, leader: str, times: list[int], text: str) -> bool:
        """Whether a server lost as many elections as the text says, while the other one led."""
        begin, end = times[0], times[-1]
        requests = {
            e["at_us"]
            for e in self.truth.events
            if (e["kind"], e["node"]) == ("send", candidate)
            and e["type"] in ("PreVote", "RequestVote")
            and begin - LATENCY_US <= e["at_us"] <= end + LATENCY_US
        }
        return len(requests) >= int(re.findall(r"campaigned (\d+) times", text)[0]) and all(
            state.get("role") == "leader" for state in self.truth.states_during(leader, begin, end)
        )

    def is_true(self, diagnosis: Json) -> bool:
        """Whether all that a diagnosis claims has happened at the time of its lines."""
        fault, cause, server = self.fault, diagnosis["cause"], node_of(diagnosis["server"])
        peer = node_of(diagnosis["peer"] or "")
        times = sorted(time_of(line["at"]) for line in diagnosis["evidence"])
        if cause == "disruptive_follower":
            return self.is_disruption(server, peer, times)
        if cause == "endless_candidate":
            return self.stands_in_vain(server, peer, times, diagnosis["text"])
        if times[-1] < self.begin - 1000 or times[0] > self.end + AFTERMATH_US:
            return False
        if cause == "broken_link":
            return (
                fault.kind == cause
                and bool({(peer, server), (server, peer)} & fault.cuts)
                and ((peer, server) in fault.cuts or "each other" in diagnosis["reasoning"])
            )
        if cause == "no_majority" and "down" in diagnosis["text"]:
            return fault.kind == cause and set(map(node_of, diagnosis["servers"])) <= fault.down
        if cause == "no_majority":
            return fault.kind == cause and not self.has_majority(server)
        if cause == "leader_stopped":
            return server in fault.down and server == self.nodes[0]
        return cause == fault.kind and server in fault.servers

    def is_answered_by(self, diagnosis: Json) -> bool:
        """Whether a diagnosis names the staged cause and its server."""
        named = {node_of(name) for name in (diagnosis["server"], *diagnosis["servers"])}
        if diagnosis["cause"] == "broken_link":
            named.add(node_of(diagnosis["peer"]))
        return (
            diagnosis["cause"] == self.fault.kind
            and bool(named & self.fault.servers)
            and self.is_true(diagnosis)
        )


def simulate(program: str, folder: Path, engine: str, seed: int) -> Incident:
    """Makes one run, which writes its logs into the folder."""
    text, fault, nodes = random_scenario(seed, engine)
    folder.mkdir(parents=True)
    (folder / "staged.scenario").write_text(text)
    run = subprocess.run(
        [program, "run", "--engine", engine, "staged.scenario"],
        cwd=folder,
        env={**os.environ, "WAVETANK_ENGINE_LOGS": str(folder)},
        capture_output=True,
        text=True,
        check=False,
    )
    if "1 passed" not in run.stdout:
        raise SystemExit(f"{folder}: the run did not pass\n{run.stdout}{run.stderr}")
    if random.Random(-seed).random() < 0.5:  # most servers log at level INFO
        for log in folder.glob("*.log"):
            log.write_text(re.sub(r"(?m)^.*\[DEBUG\].*\n", "", log.read_text()))
    return Incident(folder / "out/json/staged.trace.jsonl", fault, nodes)


def score(program: str, folder: Path, incident: Incident, counts: Counter[str]) -> list[str]:
    """Imports the subsets of a run's logs, and counts. Returns a line for each mistake."""
    logs = tuple(sorted(f"{node}.log" for node in incident.nodes))
    parts = [part for n in range(1, len(logs)) for part in combinations(logs, n)]
    kind, mistakes = incident.fault.kind.replace("handover", "leader_stopped"), []
    for files in (logs, *random.Random(folder.name).sample(parts, min(len(parts), SUBSETS_MAX))):
        command = [program, "import", "--json", "--out", "part.trace.jsonl", *files]
        report = json.loads(subprocess.check_output(command, cwd=folder))
        for diagnosis in report["diagnoses"]:
            certainty = "proven" if diagnosis["proven"] else "suggested"
            counts[certainty] += 1
            if not incident.is_true(diagnosis):
                counts[f"wrong {certainty}"] += 1
                mistakes.append(f"{kind}, wrongly {certainty} from {files}: {diagnosis['text']}")
        if not incident.is_visible:
            counts["healthy imports"] += 1
            counts["healthy with a diagnosis"] += bool(report["diagnoses"])
        elif files == logs:
            answer = " ".join(report["answer"][:2])
            main = [d for d in report["diagnoses"] if d["text"] in answer]
            right = [d for d in main if incident.is_answered_by(d)]
            for name in ("all", kind):
                counts[f"{name} incidents"] += 1
                counts[f"{name} right"] += bool(right)
                counts[f"{name} proven"] += any(d["proven"] for d in right)
            mistakes += [] if right else [f"{kind}, missed: {answer}"]
    return mistakes


def print_scores(counts: Counter[str], source: str) -> None:
    """Also records the figures of docs/performance.md, for this source of logs."""
    record(
        f"diagnoses.{source}",
        f"{counts['all right']} of {counts['all incidents']}",
        *(f"{counts[f'wrong {kind}']} of {counts[kind]}" for kind in ("proven", "suggested")),
    )
    for name in (*KINDS, "all"):
        print(
            f"{name}: {counts[f'{name} right']} of {counts[f'{name} incidents']} right, "
            f"{counts[f'{name} proven']} of these proven"
        )
    print(
        f"Any subset: {counts['wrong proven']} of {counts['proven']} proven and "
        f"{counts['wrong suggested']} of {counts['suggested']} suggested diagnoses are wrong. "
        f"Without an incident, {counts['healthy with a diagnosis']} of {counts['healthy imports']} "
        "imports have one."
    )


def meets_targets(counts: Counter[str]) -> bool:
    """Whether there were incidents, and all shares are within their limits."""
    return (
        counts["all right"] >= max(1, RIGHT_MIN * counts["all incidents"])
        and counts["all proven"] >= PROVEN_MIN * counts["all right"]
        and counts["wrong proven"] + counts["healthy with a diagnosis"] == 0
        and counts["wrong suggested"] <= WRONG_SUGGESTIONS_MAX * counts["suggested"]
    )


def main() -> None:
    """Keeps the folders of the runs with a mistake, and exits with 1 if a target is missed."""
    program, work, engine, first, runs = sys.argv[1:]
    counts: Counter[str] = Counter()
    for seed in range(int(first), int(first) + int(runs)):
        folder = Path(work, str(seed))
        incident = simulate(program, folder, engine, seed)
        if not incident.is_clean or (incident.fault.kind == "healthy" and incident.is_visible):
            print(f"{folder}: left out, because its noise caused an election")
        elif mistakes := score(program, folder, incident, counts):
            print(f"{folder}: {len(mistakes)} mistakes, such as: {mistakes[0]}")
        else:
            shutil.rmtree(folder)
    print_scores(counts, Path(engine).name)
    sys.exit(not meets_targets(counts))


if __name__ == "__main__":
    main()

"""invented_logs.py - seeded histories of a cluster, in the words of etcd or hashicorp/raft."""

import json
import random
from datetime import datetime, timedelta
from typing import NamedTuple

from harness import check

START = datetime.fromisoformat("2025-03-01T10:00:00+00:00")
IDS = ["a1b2c3d4e5f60011", "b2c3d4e5f6a70022", "c3d4e5f6a7b80033"]
ADDRESSES = [f"10.0.0.{i}:8300" for i in (1, 2, 3)]
OUT = "out/imported.trace.jsonl"


class Line(NamedTuple):
    time: datetime
    server: int
    text: str


def etcd_election(winner, voters, term):
    name, log = IDS[winner], "logterm: 1, index: 9"
    yield winner, f"{name} is starting a new election at term {term - 1}"
    yield winner, f"{name} became candidate at term {term}"
    for voter in voters:
        own = IDS[voter]
        yield winner, f"{name} [{log}] sent MsgVote request to {own} at term {term}"
        yield voter, f"{own} became follower at term {term}"
        yield voter, f"{own} [{log}, vote: 0] cast MsgVote for {name} [{log}] at term {term}"
        yield winner, f"{name} received MsgVoteResp from {own} at term {term}"
    yield winner, f"{name} became leader at term {term}"
    for other in sorted({0, 1, 2} - {winner}):
        yield other, f"{IDS[other]} became follower at term {term}"
        yield other, f"raft.node: {IDS[other]} elected leader {name} at term {term}"


def hashicorp_state(server, role):
    return f'entering {role} state: node="Node at {ADDRESSES[server]} [{role.title()}]"'


def hashicorp_election(winner, voters, term):
    yield winner, f"{hashicorp_state(winner, 'candidate')} term={term}"
    for voter in voters:
        yield winner, f"asking for vote: term={term} from={IDS[voter]} address={ADDRESSES[voter]}"
        yield winner, f"vote granted: from={IDS[voter]} term={term} tally=2"
    yield winner, f"election won: term={term} tally=2"
    yield winner, hashicorp_state(winner, "leader")
    for other in sorted({0, 1, 2} - {winner}):
        yield other, f"{hashicorp_state(other, 'follower')} leader-address={ADDRESSES[winner]}"


def history(election, seed=1, terms=6, start=START, pauses=(5,)):
    """Returns the lines in their true order, and each leader with its term."""
    rng = random.Random(seed)
    lines, winners, now, winner = [], [], start, 2
    for term in range(8, 8 + terms):
        winner = (winner + rng.choice([1, 2])) % 3
        voters = rng.sample(sorted({0, 1, 2} - {winner}), rng.choice([1, 2]))
        for server, text in election(winner, voters, term):
            now += timedelta(milliseconds=rng.randrange(3))
            lines.append(Line(now, server, text))
        winners.append((winner, term))
        now += timedelta(seconds=rng.choice(pauses))
    return lines, winners


def iso(line):
    return line.time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def plain(line):
    return f"{iso(line)} [INFO]  raft: {line.text}"


def whole_seconds(line):
    return f"{line.time:%Y/%m/%d %T} [INFO] raft: {line.text}"


def journald(line):
    return f"{line.time:%b %e %T} host{line.server} daemon[7{line.server}]: raft: {line.text}"


def as_json(line):
    return json.dumps({"ts": line.time.timestamp(), "logger": "raft", "msg": line.text})


PREFIXED = {
    "journald": journald,
    "journald on one host": lambda x: f"{x.time:%b %d %T} box d[7{x.server}]: {plain(x)}",
    "journald iso": lambda x: f"{x.time:%FT%T%z} host{x.server} daemon[7]: {plain(x)}",
    "journald json": lambda x: json.dumps({"MESSAGE": plain(x), "_HOSTNAME": f"h{x.server}"}),
    "compose": lambda x: f"db-{x.server}  | {plain(x)}",
    "compose colored": lambda x: f"\x1b[3{x.server}mdb_{x.server} |\x1b[0m {plain(x)}\x1b[K",
    "goreman": lambda x: f"{x.time:%T} db{x.server} | {plain(x)}",
    "kubectl": lambda x: f"[pod/db-{x.server}/db] {iso(x)} {whole_seconds(x)}",
    "stern": lambda x: f"db-{x.server} main {plain(x)}",
    "grep": lambda x: f"logs/s{x.server}.log:17:{plain(x)}",
    "host first": lambda x: f"db-{x.server} {plain(x)}",
    "host column": lambda x: f"{plain(x)}\tdb-{x.server}.example.org",
    "host column with blanks": lambda x: f"{plain(x)}    db{x.server}",
    "host column with a bar": lambda x: f"{plain(x)} | db{x.server}",
    "host after json": lambda x: f"{as_json(x)} db{x.server}",
    "host before json": lambda x: f"db{x.server}: {as_json(x)}",
    "stern, indented": lambda x: f"db-{x.server} main     {plain(x)}",
    "stern with namespace": lambda x: f"kube-system db-{x.server} main {plain(x)}",
    "quoted": lambda x: f"> db-{x.server} | {plain(x)}",
}
UNPREFIXED = {
    "plain": plain,
    "whole seconds": whole_seconds,
    "json": as_json,
    "docker": lambda x: json.dumps({"log": plain(x) + "\n", "stream": "stderr", "time": iso(x)}),
    "container runtime": lambda x: f"{iso(x)} stderr F {whole_seconds(x)}",
    "klog": lambda x: f"I{x.time:%m%d %T.%f}       1 raft.go:7] {x.text}",
    "time of day": lambda x: f"{x.time:%T} INFO: raft: {x.text}",
    "no-break spaces": lambda x: plain(x).replace(" ", "\u00a0"),
    "no time": lambda x: f"INFO raft: {x.text}",
}


def text_of(lines, style=plain):
    return "".join(style(line) + "\n" for line in lines)


def of_server(lines, server):
    return [line for line in lines if line.server == server]


def write_each(t, lines, style=plain):
    return [t.write(f"s{i + 1}.log", text_of(of_server(lines, i), style)) for i in range(3)]


def imported(t, *args, verdict=0, **more):
    """Returns the JSON report, after `check` has given the expected exit code."""
    result = t.wavetank("import", "--json", *args, **more).expect(0)
    t.wavetank("check", "-q", OUT).expect(verdict)
    return json.loads(result.out)


def expect_leaders(report, expected, case=""):
    numbers = {
        server["name"]: i
        for server in report["servers"] + report["unmatched_names"]
        for i in range(3)
        if {IDS[i], ADDRESSES[i]} & set(server["aliases"])
    }
    found = [(numbers.get(x["server"]), x["term"]) for x in report["leaderships"]]
    check(found == expected, f"{case}: {found}, not {expected}\n{report['warnings']}")

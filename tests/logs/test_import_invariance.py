"""Copies, excerpts, splits and wrappings of the captured clusters leave the result as it is."""

import json
import random
import re
from collections.abc import Callable
from pathlib import Path

import pytest
from harness import ROOT, Case
from invented_logs import OUT

CAPTURED = Path(ROOT, "tests/logs/captured")
CLUSTERS = sorted(path.name.removesuffix("-s1.log") for path in CAPTURED.glob("*-s1.log"))
STAMP = re.compile(r"(\d{4})[-.](\d\d)[-.](\d\d)[T ](\d\d:\d\d:\d\d)[.,](\d+)")
SEEDS = range(6)

Files = dict[str, list[str]]  # the records of each file; a record may have several lines


def records_of(cluster: str) -> Files:
    """A record is a stamped line with the lines below it. A banner belongs to the first."""
    files: Files = {}
    for server in ("s1", "s2", "s3"):
        records = [""]
        for line in (CAPTURED / f"{cluster}-{server}.log").read_text().splitlines(True):
            if STAMP.search(line) and STAMP.search(records[-1]):
                records.append("")
            records[-1] += line
        files[f"{server}.log"] = records
    return files


def time_of(record: str) -> str:
    stamp = STAMP.search(record)
    assert stamp
    year, month, day, clock, fraction = stamp.groups()
    return f"{year}-{month}-{day}T{clock}.{fraction:0<6}+00:00"


def escaped(line: str) -> str:
    return line.replace("\t", "#011")


WRAPPINGS: dict[str, Callable[[str, str, str], str]] = {
    "rsyslog": lambda time, host, line: f"{time} {host} server[7]: {escaped(line)}",
    "rfc 5424": lambda time, host, line: f"<30>1 {time} {host} server 7 - -  {escaped(line)}",
    "rfc 5424 with data": lambda time, host, line: (
        f'<30>1 {time} {host} server - ID7 [origin ip="a\\]"][meta n="1"] {escaped(line)}'
    ),
    "docker service": lambda time, host, line: f"{time} db.1.x7k2@{host}    | {line}",
    "vector": lambda time, host, line: json.dumps(
        {"host": host, "message": line, "source_type": "journald", "timestamp": time}
    ),
    "filebeat": lambda time, host, line: json.dumps(
        {"@timestamp": time, "message": line, "host": {"name": host}}
    ),
    "docker": lambda time, _, line: json.dumps({"log": line + "\n", "time": time}),
}


def wrapped(records: list[str], wrapping: str, host: str) -> list[str]:
    wrap = WRAPPINGS[wrapping]
    return [
        "".join(wrap(time_of(record), host, line) + "\n" for line in record.splitlines())
        for record in records
    ]


def result_of(t: Case, folder: str, files: Files) -> list[object]:
    """The leaderships and the verdict. Servers are numbered, because hosts may rename them."""
    for name, records in files.items():
        t.write(f"{folder}/{name}", "".join(records))
    report = json.loads(t.wavetank("import", "--json", "--zone", "UTC", folder).expect(0).out)
    t.wavetank("check", "-q", OUT).expect(0)
    leaders = [x["server"] for x in report["leaderships"]]
    return [
        len(report["servers"]),
        [leaders.index(leader) for leader in leaders],
        [(x["term"], x["from"]["time"], bool(x["ended"])) for x in report["leaderships"]],
        re.findall(r"ended \w+|without a leader", report["answer"][0]),
    ]


def excerpt_of(rng: random.Random, records: list[str]) -> list[str]:
    start = rng.randrange(len(records))
    window = records[start : start + rng.choice([1, 4, 20, len(records)])]
    return rng.choice([window, [record for record in window if rng.random() < 0.5]])


def add_copies(rng: random.Random, files: Files) -> Files:
    originals = list(files.values())
    joined = [record for records in originals for record in records]
    merged = sorted(joined, key=time_of)
    choices = {
        "a copy.log": rng.choice(originals),
        "backup/s2.log": rng.choice(originals),
        "incident.log": excerpt_of(rng, rng.choice(originals)),
        "ticket.txt": excerpt_of(rng, rng.choice(originals)),
        "all.log": joined,
        "merged.log": merged,
        "night.log": excerpt_of(rng, merged),
    }
    return files | {name: choices[name] for name in rng.sample(sorted(choices), rng.randint(1, 3))}


def split(rng: random.Random, files: Files) -> Files:
    pieces: Files = {}
    for name, records in files.items():
        server = name.removesuffix(".log")
        cut = rng.randrange(1, len(records) - 8)
        older, newer, overlap = rng.choice(
            [
                (f"{name}.1", name, rng.choice([0, 3])),
                (f"ns_{server}/db/0.log", f"ns_{server}/db/1.log", 0),
                (f"{server}-before.log", f"{server}-after.log", 8),
            ]
        )
        pieces |= {older: records[: cut + overlap], newer: records[cut:]}
    return pieces


@pytest.mark.slow
@pytest.mark.parametrize("cluster", CLUSTERS)
def test_copies_excerpts_and_splits_change_nothing(t: Case, cluster: str) -> None:
    plain = records_of(cluster)
    expected = result_of(t, "plain", plain)
    assert expected[1]
    for seed in SEEDS:
        rng = random.Random(f"{cluster} {seed}")
        pieces = split(rng, plain)
        variants = {
            "copies": add_copies(rng, plain),
            "split": pieces,
            "both": add_copies(rng, pieces),
        }
        for kind, files in variants.items():
            assert result_of(t, f"{kind}{seed}", files) == expected, (kind, seed, list(files))


@pytest.mark.slow
@pytest.mark.parametrize("cluster", CLUSTERS)
def test_a_wrapping_changes_nothing(t: Case, cluster: str) -> None:
    plain = records_of(cluster)
    expected = result_of(t, "plain", plain)
    for wrapping in WRAPPINGS:
        rng = random.Random(f"{cluster} {wrapping}")
        files = {name: wrapped(plain[name], wrapping, f"db{name[1]}") for name in plain}
        variants = {
            "each": files,
            "copies": add_copies(rng, files),
            "beside plain": plain | {"collected.log": files[rng.choice(sorted(files))]},
        }
        if wrapping != "docker":  # it names no host
            variants["one file"] = {"syslog": sorted(sum(files.values(), []), key=time_of)}
        for kind, variant in variants.items():
            found = result_of(t, f"{wrapping} {kind}", variant)
            assert found == expected, (wrapping, kind, list(variant))


def report_of(t: Case, files: Files) -> list[str]:
    """The whole report, but for the count of lines."""
    for name, records in files.items():
        t.write(f"logs/{name}", "".join(records))
    report = t.wavetank("import", "--zone", "UTC", "logs").expect(0).out
    return [line for line in report.splitlines() if not line.startswith("Read ")]


@pytest.mark.slow
@pytest.mark.parametrize("cluster", CLUSTERS)
def test_lines_that_a_file_repeats_change_nothing(t: Case, cluster: str) -> None:
    plain = records_of(cluster)
    expected = report_of(t, plain)
    rng = random.Random(cluster)
    for name, records in plain.items():
        for again in records, records[-1:], records[-8:], excerpt_of(rng, records):
            assert report_of(t, plain | {name: records + again}) == expected, (name, again[:1])


def test_two_hosts_may_write_the_same_line(t: Case) -> None:
    line = "2025-03-01T02:10:00.123Z [ERROR] raft: something odd"
    hosts = ["db1", "db2", "db1"]
    log = t.write("syslog", "".join(f"Mar  1 02:10:00 {x} vault[7]: {line}\n" for x in hosts))
    t.wavetank("import", log).expect(0, out="2 errors about Raft")


@pytest.mark.slow
@pytest.mark.parametrize("cluster", CLUSTERS)
def test_a_piece_with_a_host_continues_a_plain_one(t: Case, cluster: str) -> None:
    plain = records_of(cluster)
    files: Files = {}
    for name, records in plain.items():
        cut = len(records) // 2
        files[name] = records[: cut + 8]
        files[f"journal-{name}"] = wrapped(records[cut:], "rsyslog", f"db{name[1]}")
    assert result_of(t, "pieces", files) == result_of(t, "plain", plain)

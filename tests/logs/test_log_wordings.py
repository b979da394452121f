"""The built-in log formats, on the logs of tests/logs/.

written/ has every known wording. captured/ has the Raft lines of three real servers, without
repeated errors. There the first leader was paused, the second killed and restarted, and the third
shut down. Then the last follower was killed.

The servers of nuraft-3.0 were NuRaft with its example's state machine, and a logger that writes
Keeper's prefix. Its leaders were paused, asked to yield, killed, left without followers, and shut
down.
"""

import json
from collections import defaultdict
from pathlib import Path

import pytest
from harness import ROOT, check, golden

LOGS = Path(ROOT, "tests/logs")
FORMATS = Path(ROOT, "traces/import/formats")

# Each log's name begins with its format. The values are its leaders, as SERVER@TERM.
WRITTEN = {
    "etcd-2-journal": "alpha@17",
    "etcd-3-text": "alpha@4 c@5 b@6",
    "etcd-3-json": "beta@4",
    "etcd-zaptest": "m0@2 m1@3",
    "etcd-go-test": "1@1 2@1",
    "hashicorp-0": "alpha@?",
    "hashicorp-1.0": "a@7 b@8",
    "hashicorp-1.7": "alpha@2 b@3",
    "hashicorp-json": "id-b@? a@5",
    "kraft-2.8": "0@2",
    "kraft-4": "3@6 1@7 2@8 3@9",
    "kraft-releases": "1@2 2@3 3@4 1@5 2@6",
    "raft-rs-tikv": "11@5 12@6",
    "nuraft-keeper": "2@3",
    "etcd-trouble": "a@4 b@5",
    "hashicorp-trouble": "a@2",
    "etcd-recovery": "oak@8",
    "hashicorp-recovery": "",
    "kraft-recovery": "",
    "nuraft-recovery": "",
    "raft-rs-recovery": "",
    "etcd-remarks": "a@4",
    "hashicorp-remarks": "hashicorp-remarks@2",
    "kraft-remarks": "",
    "nuraft-remarks": "nuraft-remarks@?",
    "raft-rs-remarks": "11@7",
}
CAPTURED = {
    "etcd-3.6": "s2@2 s1@3 s3@4 s2@5",
    "hashicorp-consul-1.7": "con1@2 con3@4 con1@6 con2@8",
    "hashicorp-nomad-1.11": "nom2.global@2 nom3.global@3 nom2.global@4 nom3.global@5",
    "hashicorp-vault-2.0": "s1@2 s1@3 s3@4 s1@5 s2@6",
    "kraft-4.4": "s1@1 s3@2 s1@4 s2@5",
    "nuraft-3.0": "s2@1 s3@2 s2@3 s1@4 s1@5 s2@6",
}
SHOWN = ("type", "to", "candidate", "term", "granted", "members", "how", "text", "why", "ignored")


def files_of(name):
    if name in WRITTEN:
        return [LOGS / "written" / f"{name}.log"]
    return sorted((LOGS / "captured").glob(f"{name}-*.log"))


def imported(t, name, *options):
    """Returns the report and the events. Captured logs are read as s1.log, s2.log and s3.log."""
    files = [t.write(f.name.removeprefix(f"{name}-"), f.read_text()) for f in files_of(name)]
    result = t.wavetank("import", "--json", "--out", "x.jsonl", *options, *files).expect(0)
    return json.loads(result.out), [json.loads(line) for line in t.lines("x.jsonl")]


@pytest.mark.slow
@pytest.mark.long
def test_every_log_has_its_leaders_and_no_violation(t):
    for name, expected in (WRITTEN | CAPTURED).items():
        report, _ = imported(t, name)
        found = " ".join(f"{led['server']}@{led['term'] or '?'}" for led in report["leaderships"])
        check(name.startswith(report["format"]), f"{name} is read as {report['format']}")
        check(found == expected, f"{name} has the leaders {found}, not {expected}")
        check(not report["samples"], f"{name}: not understood: {report['samples']}")
        check(name in WRITTEN or len(report["servers"]) == 3, f"{name}: {report['servers']}")
        t.wavetank("check", "x.jsonl").expect(0)


@pytest.mark.slow
def test_every_written_line_gives_its_events(t):
    text = ""
    for name in WRITTEN:
        report, events = imported(t, name)
        text += f"== {name}\n"
        for server in report["servers"]:
            text += " = ".join([server["name"], *sorted(server["aliases"])]) + "\n"
        by_line = defaultdict(list)
        for event in events:
            if event.get("node"):
                values = [str(event[key]) for key in ("node", "kind", *SHOWN) if key in event]
                by_line[int(event["source"].split(":")[-1])].append(" ".join(values))
        text += "".join(f"{line:3} {'; '.join(by_line[line])}\n" for line in sorted(by_line))
    golden("log_wordings.txt", text)


@pytest.mark.slow
def test_every_pattern_matches_a_line(t):
    """Replaces each rule's facts by a note with the rule's line number."""
    for path in FORMATS.glob("*.format"):
        probe, unmatched = "", {}
        for number, line in enumerate(path.read_text().splitlines(), 1):
            if not line.startswith(" "):
                probe += f"{line}\n"
            if line.startswith(("match ", "also ")):
                probe += f"    problem server=probe peer= text=rule{number}\n"
                unmatched[f"rule{number}"] = line
        t.write("probe.format", probe)
        for name in WRITTEN | CAPTURED:
            if name.startswith(path.stem.replace("_", "-")):
                for event in imported(t, name, "--format", "probe.format")[1]:
                    unmatched.pop(event.get("text"), None)
        check(not unmatched, "\n".join([f"{path.name}: no test line for", *unmatched.values()]))


def test_a_new_wording_is_shown_as_not_understood(t):
    for name, known in (
        ("etcd-3-text", "became leader"),
        ("etcd-3-json", "became leader"),
        ("etcd-2-journal", "became leader"),
        ("hashicorp-1.7", "election won"),
        ("hashicorp-json", "election won"),
        ("kraft-4", "transition to Leader"),
    ):
        t.write("new.log", files_of(name)[0].read_text().replace(known, "was crowned"))
        t.wavetank("import", "new.log").expect(0, out="was crowned", not_out=" 0 not understood")


def test_long_repetitive_lines_stay_within_the_limit_for_patterns(t):
    pieces = ("raft: 1 ", "raft: election won: ", "raft: vote granted: from= ")
    noise = "".join(piece * (32000 // len(piece)) + "\n" for piece in pieces)
    t.write("long.log", noise * 4 + files_of("hashicorp-1.7")[0].read_text())
    t.wavetank("import", "long.log").expect(0, out="leader of term 3")

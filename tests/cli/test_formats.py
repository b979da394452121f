"""test_formats.py - what other programs read: results as JUnit XML and TAP, traces and tables, a log
for ShiViz, trace events for Perfetto.

Perl's prove reads TAP, junitparser reads JUnit XML.  No package reads the other two
without a browser, so the rules here are those that their authors publish: the log's own regular
expression and the law of vector clocks; the fields that each phase of a trace event must have, and
slices that lie inside each other."""
import csv
import json
import os
import re
import shutil
import subprocess
import sys

import pytest
from harness import ROOT, check

CATALOGUE = os.path.join(ROOT, "scenarios/partitions")


def written(t, option):
    t.wavetank("run", "-q", "--out", "o", f"--{option}", CATALOGUE).expect(0)
    for folder, _, files in os.walk(t.path(f"o/{option}")):
        for name in sorted(x for x in files if not x.endswith(".checksum")):
            path = os.path.join(folder, name)
            with open(path, encoding="utf-8") as f:
                yield os.path.relpath(path, t.path(f"o/{option}")), f.read()


def write_three(t):
    t.scenario("scenarios/good.scenario", "cluster 3\nelect n1\n")
    t.scenario("scenarios/bad.scenario", "cluster 3\nexpect n1 leader\n")
    t.scenario("scenarios/wrong & <odd>.scenario", "cluster 3\nelct n1\n")


def test_prove_reads_the_results(t):
    if not shutil.which("prove"):
        pytest.skip("prove is not installed (Debian: perl)")
    write_three(t)
    t.write("results.tap", t.wavetank("run", "--tap", "scenarios").expect(2).out)
    read = subprocess.run(["prove", "results.tap"], capture_output=True, text=True, cwd=t.folder,
                          check=False)
    for text in ("Failed 2/3 subtests", "Failed tests:  1, 3"):
        check(text in read.stdout, read.stdout + read.stderr)
    check("Parse error" not in read.stdout, read.stdout)


def test_junitparser_reads_the_results(t):
    pytest.importorskip("junitparser")
    program = ("import junitparser; x = junitparser.JUnitXml.fromfile('x.xml'); "
               "cases = [c for s in ([x] if isinstance(x, junitparser.TestSuite) else x) for c in s]; "
               "print(*[(c.name, [type(r).__name__ for r in c.result]) for c in cases])")
    write_three(t)
    t.wavetank("run", "--junit", "x.xml", "scenarios").expect(2)
    read = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True,
                          cwd=t.folder, check=False)
    for text in ("('good', [])", "('bad', ['Failure'])", "('wrong & <odd>', ['Error'])"):
        check(text in read.stdout, f"no {text} in {read.stdout}{read.stderr}")


@pytest.mark.slow
@pytest.mark.long
def test_the_states_of_a_trace_give_every_node_at_any_moment(t):
    """Put together as traces.md says, and compared with the table of events."""
    catalogue = os.path.join(ROOT, "scenarios/membership")
    t.wavetank("run", "-q", "--out", "o", "--csv", catalogue).expect(0)
    for folder, _, files in os.walk(t.path("o/json")):
        for path in (os.path.join(folder, name) for name in files):
            with open(path, encoding="utf-8") as f:
                header, *events, _ = [json.loads(line) for line in f]
            learners = header.get("members", "").partition("learners ")[2].split()
            nodes = {n: {"role": "learner" if n in learners else "follower", "term": 0, "vote": "",
                         "leader": "", "commit": 0, "applied": 0} for n in header["nodes"]}
            with open(path.replace("/json/", "/csv/").replace(".trace.jsonl", ".csv"),
                      encoding="utf-8", newline="") as f:
                for event, row in zip(events, csv.DictReader(f), strict=True):
                    nodes.get(event["node"], {}).update(event.get("state", {}))
                    for name, node in nodes.items():
                        shown = {key: row[f"{name}_{key}"] for key in
                                 ("role", "term", "vote", "leader", "commit", "applied")}
                        check(row[f"{name}_crashed"] == "yes" or
                              shown == {key: str(node[key]) for key in shown},
                              f"{path}: event {event['seq']}, {name}: {node}, {shown}")


@pytest.mark.slow
def test_shiviz_finds_every_event_and_every_clock_ticks(t):
    seen = 0
    for name, text in written(t, "shiviz"):
        pattern, executions, log = text.split("\n", 2)
        check(executions == "", f"{name}: one run has no delimiter")
        clocks, end = {}, 0
        for event in re.finditer(pattern.replace("(?<", "(?P<"), log):
            check(event.start() == end, f"{name}: text between events at {log[end:end + 80]!r}")
            end = event.end() + 1
            host, clock = event["host"], json.loads(event["clock"])
            before = clocks.get(host, {})
            check(clock[host] == before.get(host, 0) + 1, f"{name}: {host} skips at {event[0]}")
            check(all(clock[h] >= n for h, n in before.items()), f"{name}: back at {event[0]}")
            check(all(n <= clocks[h][h] for h, n in clock.items() if h != host),
                  f"{name}: it knows the future at {event[0]}")
            clocks[host] = clock
            seen += 1
        check(end == len(log), f"{name}: text behind the last event")
    check(seen > 1000, f"{seen} events")


@pytest.mark.slow
def test_trace_events_have_what_their_phase_needs(t):
    arrows = 0
    for name, text in written(t, "chrome"):
        events = json.loads(text)["traceEvents"]
        slices, begun = {}, {}
        for e in events:
            check(set("name ph pid tid ts".split()) <= set(e), f"{name}: {e}")
            if e["ph"] == "X":
                slices.setdefault(e["tid"], []).append((e["ts"], e["ts"] + e["dur"]))
            elif e["ph"] == "s":
                begun[e["cat"], e["name"], e["id"]] = e["ts"]
            elif e["ph"] == "f":
                check(begun[e["cat"], e["name"], e["id"]] < e["ts"], f"{name}: too early: {e}")
                arrows += 1
            else:
                check(e["ph"] == "M" and e["args"]["name"], f"{name}: {e}")
        for track in slices.values():
            open_until = []
            for begin, end in sorted(track, key=lambda s: (s[0], -s[1])):
                while open_until and open_until[-1] <= begin:
                    open_until.pop()
                check(not open_until or end <= open_until[-1], f"{name}: slices cross at {begin}")
                open_until.append(end)
    check(arrows > 500, f"{arrows} arrows")

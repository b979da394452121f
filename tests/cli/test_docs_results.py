"""What a generated page says about its run, and `wavetank docs --engine`."""

import csv
import os
import re
import shlex
import sys

import pytest
from harness import ROOT

BLIP = """scenario "A blip"
cluster 3
option network tcp
option election_timeout 3s..6s
prepare "n1 leads"
  elect n1
section "A blip of 900 ms"
  load web "add 1" every 50ms timeout 5s
  advance 200ms
  isolate n1
  advance 900ms
  heal
  advance 2s
  expect outage of web at least 1500ms
"""
ELECTS = "cluster 3\nelect n1\nexpect n1 leader\n"


def table(page, title):
    rows = page.split(f".. csv-table:: {title}\n")[1].split("\n\n")[1]
    return list(csv.reader(line.strip() for line in rows.splitlines()))


@pytest.mark.slow
def test_a_page_under_load_begins_with_what_the_run_showed(t):
    t.write("scenarios/blip.scenario", BLIP)
    t.wavetank("docs", "scenarios").expect(0)
    page = t.read("out/rst/blip.rst")
    parts = [":Result: passed", ":Engine: native", "summary/blip.svg", "timeline/blip.svg"]
    places = [page.index(x) for x in [*parts, "Measured in", ":: Expectations", "logs/blip.svg"]]
    assert places == sorted(places)
    printed = t.wavetank("run", "--measure", "--seeds", "1..1", "--out", "m", "scenarios").out
    value = dict(re.findall(r"^(\w+):web +(\S+)$", printed, re.M))
    ((load, outage, unserved, median, slowest),) = table(page, "Measured in this run")
    assert (load, outage, unserved.split()[0], median, slowest) == (
        "web (writes)",
        value["outage"],
        value["unserved_writes"],
        value["write_latency"],
        value["slowest_write"],
    )
    ((line, expected, actual, result),) = table(page, "Expectations")
    assert (line, expected, result) == ("14", "outage of web at least 1500ms", "holds")
    assert actual.startswith("outage of web 1.66")


@pytest.mark.parametrize("last", ["await n2 leader within 100ms", "never n1 leader within 1s"])
def test_waits_are_listed_once_with_what_happened(t, last):
    waits = "await n2 commit 1 within 1s\nnever n2 leader within 100ms\n"
    t.write("scenarios/a.scenario", f"{ELECTS}{waits}{last}\n")
    t.wavetank("docs", "scenarios").expect(1)
    page = t.read("out/rst/a.rst")
    rows = table(page, "Expectations")
    assert [(row[0], row[3]) for row in rows] == [
        ("3", "holds"),
        ("4", "holds"),
        ("5", "holds"),
        ("6", "**fails**"),
    ]
    assert rows[1][2].startswith("true after ") and rows[2][2] == "never true in 100ms"
    assert ":Result: failed" in page and "summary/a.svg" in page and "timeline/" not in page


@pytest.mark.slow
def test_a_library_is_documented_with_one_command(t):
    plugin = os.path.join(ROOT, "build", "engines", "etcd.so")
    if not os.path.exists(plugin):
        pytest.skip("the engine etcd is not built")
    t.write("scenarios/a.scenario", ELECTS)
    t.write("scenarios/planted.scenario", "cluster 3\nbug vote_twice\nelect n1\n")
    t.wavetank("docs", "scenarios").expect(0)
    engine = ("--engine", plugin, "scenarios")
    t.wavetank("docs", "--check", *engine).expect(1, out="stale    a")
    t.wavetank("docs", *engine).expect(0, out="not applicable  planted")
    page = t.read("out/rst/a.rst")
    assert re.search(r":Engine: etcd \d+\.\d+", page)
    assert not t.exists("out/rst/planted.rst") and "planted" not in t.read("out/rst/index.rst")
    t.wavetank("docs", "--check", *engine).expect(0)
    t.wavetank("docs", *engine).expect(0, out="0 of ")
    t.wavetank("docs", "--from", "out/json/a.trace.jsonl", "--out", "p").expect(0)
    assert t.read("p/rst/a.rst") == page


@pytest.mark.slow
def test_an_engine_that_is_a_command_runs_each_time(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("scenarios/a.scenario", "cluster 3\nexpect n1 follower\n")
    engine = ("--engine", f"{shlex.quote(sys.executable)} mine/main.py", "scenarios")
    t.wavetank("docs", *engine).expect(0)
    assert ":Engine: mine" in t.read("out/rst/a.rst")
    t.wavetank("docs", *engine).expect(0, out="1 of ")
    t.wavetank("docs", "--check", *engine).expect(0)
    t.write("mine/main.py", t.read("mine/main.py") + "# changed\n")
    t.wavetank("docs", "--check", *engine).expect(1, out="stale    a")


@pytest.mark.slow
def test_a_page_is_stale_when_a_module_of_the_engine_changes_its_run(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("scenarios/a.scenario", "cluster 3\nelect n1\nelect n2\n")
    t.write("scenarios/b.scenario", "cluster 3\nexpect n1 follower\n")
    engine = ("--engine", f"{shlex.quote(sys.executable)} mine/main.py", "scenarios")
    t.wavetank("docs", *engine).expect(0)
    t.wavetank("docs", "--check", *engine).expect(0)
    library = t.read("mine/raft.py")
    t.write("mine/raft.py", library.replace("{name: self._last() + 1 for", "{name: 1 for"))
    t.wavetank("docs", "--check", *engine).expect(1, out="stale    a", not_out="stale    b")


def test_an_engine_needs_scenarios(t):
    t.wavetank("docs", "--engine", "native", "--from", "x").expect(2, err="needs scenarios")

"""Runs the table of storage_ways.py. test_own_files_bindings.py has Java and Rust."""

import shutil
import sys

import pytest
from each_once import each_once
from go_projects import BUILD, go
from harness import PROGRAM, ROOT, Case, built
from storage_ways import GO_STORE, RIGHT, UNSEEN, WRONG, variables

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")]

# Crashes in the sync of a vote and of an entry, after a failed sync, and at rest.
CRASHES = """cluster 2; option power_loss {}; tolerant; elect n1; repeat {}
    hold disk n2; timeout n2; crash n2; release disk n2; restart n2
    crash n1; restart n1; elect n1; converge
    hold disk n2; propose n1 "add 1"; settle; crash n2; release disk n2; restart n2; converge
    disk n2 error write; propose n1 "add 1"; settle; crash n2; restart n2; converge
    crash n2; restart n2
end""".replace(";", "\n")


@pytest.fixture(scope="module")
def go_engine(tmp_path_factory):
    t = Case(str(tmp_path_factory.mktemp("ways")))
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    shutil.copy(f"{ROOT}/docs/examples/own_files/main.go", t.path("mine"))
    t.write("mine/raft/files.go", GO_STORE)
    go(t, "mine", *BUILD)
    return t.path("mine/engine")


@pytest.fixture
def engine(request, language):
    if language == "c":
        return built("tests/engines/own_files/ways.so")
    if language == "python":
        return f"python3 -S {ROOT}/tests/engines/own_files/ways/way_engine.py"
    return request.getfixturevalue("go_engine")


def each_way(ways, languages):
    """A way's two tests take the languages in another order, so it meets two of them."""
    return pytest.mark.parametrize(("name", "language"), each_once(ways, languages.split()))


def crash(t, engine, way, times, power_loss="on"):
    scenario = t.scenario("x.scenario", CRASHES.format(power_loss, times))
    return t.wavetank("run", "--no-trace", "--engine", engine, scenario, env=variables(way))


def search(t, engine, way, seeds):
    return t.wavetank("fuzz", "-j1", "--engine", engine, "--seeds", seeds, env=variables(way))


@each_way(RIGHT, "c go python")
def test_a_right_way_survives_crashes(t, engine, name):
    crash(t, engine, RIGHT[name], 5).expect(0, out="1 passed")


def test_large_sparse_files_are_not_held_in_memory(t):
    """Each node makes two of 64 MB, as a store that allocates its segments in advance."""
    peak = ("import os, subprocess, sys; "
            "print(os.wait4(subprocess.Popen(sys.argv[1:]).pid, 0)[2].ru_maxrss)")
    command = "-c", peak, PROGRAM, "run", "--engine", built("tests/engines/own_files/ways.so")
    scenario = t.scenario("x.scenario", CRASHES.format("on", 2))
    peaks_kb = []
    for more in {}, {"SPARSE_FILES": "a b"}:
        way = variables(RIGHT["rename"]) | more
        result = t.wavetank(*command, scenario, program=sys.executable, env=way)
        peaks_kb.append(int(result.expect(0, out="1 passed").out.split()[-1]))
    assert peaks_kb[1] < peaks_kb[0] + 32_000


@each_way(WRONG, "c go python")
def test_a_wrong_way_loses_what_was_confirmed(t, engine, name):
    r = crash(t, engine, WRONG[name], 20, "on" if name == "folder_not_synced" else "off")
    report = " ".join(r.expect(1, out=" violated").out.split())
    assert "lost in the restart" in report, report
    assert ("had truncated the file" in report) == ("truncated" in name), report
    assert ("sync had failed" in report) == ("error" in name), report


@each_way(UNSEEN, "c go python")
def test_a_doubt_counts_for_the_library_and_is_named(t, engine, name):
    way, words = UNSEEN[name]
    crash(t, engine, way, 5).expect(0, out="1 passed")
    limits = " ".join(search(t, engine, way, "1..1").expect(0).out.split()).split("not judged:")[1]
    assert words in limits and "no byte is damaged" in limits


@pytest.mark.long
@each_way(RIGHT, "go python c")
def test_a_search_finds_nothing_in_a_right_way(t, engine, name):
    search(t, engine, RIGHT[name], "1..20").expect(0, out="20 judged to the end")


@pytest.mark.long
@each_way(WRONG, "python c go")
def test_a_search_finds_a_wrong_way(t, engine, name):
    if name == "folder_not_synced":  # only Go's builder is known to see every sync
        assert engine.endswith("mine/engine")
        search(t, built("tests/engines/own_files/ways.so"), WRONG[name], "1..40").expect(
            0, out="unsynced")
    assert any(search(t, engine, WRONG[name], f"{first}..{first + 9}").code == 1
               for first in range(1, 500, 10))

"""The search stops threads, and its findings name real places."""

import re
import zlib
from pathlib import Path

import pytest
from threaded import PLACE, SOURCE, STATEMENT, engine

REAL_PLACE = f'at "{PLACE}" in "count_vote" before "{STATEMENT}"'


def finding(t):
    (path,) = Path(t.folder, "found").glob("*.scenario")
    return path


def commands(path, name):
    return re.findall(rf"^ *({name} .*)", path.read_text("utf-8"), re.M)


def pick_of(function):
    """A pick that has this function's place. It has one in 1,024 of the others."""
    picks = range(10, 10**6, 16)
    return next(p for p in picks if zlib.crc32(f"{p} {function}".encode()) % 65521 % 1024 == 0)


def search_until_found(t, mistake):
    """One seed in twenty finds it. Returns the arguments and the result of the search that did."""
    for first in range(1, 300, 10):
        seeds = f"{first}..{first + 9}"
        search = ("fuzz", "--engine", engine(mistake, "dense"), "--seeds", seeds, "-j1")
        done = t.wavetank(*search)
        if done.code:
            break
    return search, done


@pytest.mark.slow
def test_shrinking_leaves_one_stop_at_its_real_place(t):
    lines = [f"preempt n1 pick {pick_of('count_vote')}", "timeout n1", "settle", "elect n2"]
    lines += ["preempt n2 pick 0", "proceed n2", "proceed n1"]
    t.write("race.scenario", "cluster 2\n" + "".join(f"{line}\n" for line in lines))
    t.wavetank("shrink", "--engine", engine("office"), "race.scenario").expect(1)
    assert commands(finding(t), "preempt") == [f"preempt n1 {REAL_PLACE}"]
    assert commands(finding(t), "proceed") == ["proceed n1"]
    assert "a thread of n1 stops in count_vote" in finding(t).read_text("utf-8")


@pytest.mark.slow
def test_the_search_stops_threads_of_a_correct_engine(t):
    search = ("fuzz", "--engine", engine("dense"), "--seeds", "1..10", "-j1")
    t.wavetank(*search, "--engine-log", "log").expect(0)
    assert t.read("log").count('"preempted"') >= 5


@pytest.mark.slow
@pytest.mark.long
def test_a_deadlock_is_a_cause_of_its_own(t):
    _, done = search_until_found(t, "deadlock")
    done.expect(1, out="found  deadlock: ", not_out="not repeatable")
    text = finding(t).read_text("utf-8")
    assert "# Cause for --known: deadlock: threads wait for each other\n" in text
    assert "pick" not in text and len(commands(finding(t), "preempt")) == 1


@pytest.mark.slow
@pytest.mark.long
def test_a_race_is_found_known_and_outlives_edits_until_its_fix(t):
    search, done = search_until_found(t, "office")
    done.expect(1, out="Election Safety")
    (stop,) = commands(finding(t), "preempt")
    assert stop.endswith(REAL_PLACE)
    t.wavetank(*search, "--known", "found", "--found", "new").expect(0)
    edited = t.path(t.write(SOURCE.name, "\n" * 7 + SOURCE.read_text("utf-8")))
    for mistakes, code in ((["office"], 1), ([], 0)):
        run = ("run", "--engine", engine(*mistakes, source=edited), str(finding(t)))
        t.wavetank(*run).expect(code, not_err="warning")


@pytest.mark.slow
@pytest.mark.long
def test_half_finished_state_gives_no_finding(t):
    t.wavetank("fuzz", "--engine", engine("dense"), "--seeds", "1..300").expect(0)

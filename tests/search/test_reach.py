"""`run --reach` adds the steps with which a scenario's expectations hold."""

import re
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, needs_bugs
from hosted_library import built_engine

THREE_LOGS = """cluster 5
elect n1
propose n1 "add 1"
expect n1 last 2@1 and n2 last 2@2 and n3 last 2@3
"""
IMPOSSIBLE = THREE_LOGS.replace("cluster 5", "cluster 3")
COPY = "found/x-reached.scenario"
HONEST = {"timeout", "heartbeat", "elect", "propose", "settle", "converge", "deliver", "drop"}
HONEST |= {"isolate", "heal", "crash", "restart", "snapshot"}


def run(t, text, *options):
    return t.wavetank("run", "--reach", *options, t.write("x.scenario", text.replace("; ", "\n")))


def reach(t, text, *options):
    """The added lines.  The copy is the original with these, and passes with other seeds."""
    out = run(t, text, *options).expect(0, out=["reached      x  ", "holds with 20 seeds"]).out
    copy = t.lines(COPY)[:-1]  # the last line has its checksum
    added = {int(n): line for n, line in re.findall(r"^ *(\d+) \+ (.*)", out, re.M)}
    steps = [line for line in added.values() if not line.startswith("engine ")]
    assert f" {len(steps)} line" in out
    assert all(copy[number - 1] == line for number, line in added.items())
    assert [x for n, x in enumerate(copy, 1) if n not in added] == t.lines("x.scenario")
    assert t.read("x.scenario") == text.replace("; ", "\n")
    assert {line.split()[0] for line in steps} <= HONEST
    t.wavetank("run", "--seeds", "1001..1020", *options, COPY).expect(0)
    return list(added.values())


@pytest.mark.slow
def test_three_different_logs_take_about_five_lines(t):
    assert len(reach(t, THREE_LOGS)) <= 6


@pytest.mark.slow
def test_the_same_command_gives_the_same_file(t):
    reach(t, "cluster 3; expect n1 n2 leader")
    run(t, "cluster 3; expect n1 n2 leader", "--found", "again").expect(0)
    assert t.read("again/x-reached.scenario") == t.read(COPY)


def test_the_added_lines_are_printed_in_their_place(t):
    text = 'cluster 3; elect n1; remove n3; expect n1 config n1 n2; note "Rolled back."; '
    out = run(t, text + "expect n1 config n1 n2 n3").expect(0, out="1 reached, 0 not reached").out
    shown = '    5 | note "Rolled back."\n    6 + elect n2\n    7 | expect n1 config n1 n2 n3\n'
    assert f"{COPY}:\n{shown}" in out


@pytest.mark.slow
@pytest.mark.parametrize("text", [
    "cluster 3; expect n2 leader; expect n3 crashed",
    "cluster 3; elect n1; expect n2 term 7 leader or n3 candidate term 2",
    "cluster 3; elect n1; expect event snapshot n3 op installed",
    "cluster 3; app kv; elect n1; expect n1 commit 3 and others last at most 3",
    "cluster 3; option pre_vote on; option check_quorum on; elect n1; expect n1 n2 leader",
    "cluster 3; elect n1; crash n3; expect n3 follows n2",
    "cluster 3; repeat 2; expect n2 leader; end",
])  # fmt: skip
def test_a_situation_is_reached(t, text):
    assert len(reach(t, text)) <= 8


@pytest.mark.slow
def test_the_way_to_one_stage_leaves_room_for_the_next(t):
    """`elect n2` alone would let n1 learn of it, and n1 would then refuse the write."""
    text = 'cluster 3; elect n1; expect n2 leader; propose n1 "add 1" as w; expect w pending'
    assert reach(t, text) != ["elect n2"]


@pytest.mark.slow
def test_names_sites_sections_and_comments_stay(t):
    text = """scenario "Two \\$ leaders"
cluster ann bob cy
site east ann
site west bob cy
prepare "A leader"
  elect east   # the first
figure "A second one"
  # Both believe that they lead.
  expect leader west and ann leader
  expect event role to leader 1 times
"""
    added = reach(t, text)
    assert all(line.startswith("  ") for line in added)
    assert f'figure "A second one"\n{added[0]}\n' in t.read(COPY)
    assert "lead.\n  expect leader west" in t.read(COPY)


def test_the_copy_finds_the_included_file(t):
    t.write("lib/common.inc", "define leads n\n  expect $n leader\nend\n")
    t.write("tests/x.scenario", 'include "../lib/common.inc"  # shared\ncluster 3\nleads n2\n')
    t.wavetank("run", "--reach", "--found", "a/b", "tests/x.scenario").expect(0, out="+ elect n2")
    copy = "a/b/tests/x-reached.scenario"
    assert t.lines(copy)[0] == 'include "../../../lib/common.inc"  # shared'
    t.wavetank("run", copy).expect(0)


def test_what_holds_already_writes_nothing(t):
    run(t, "cluster 3; elect n1; expect n1 leader").expect(0, out="it holds already")
    assert not t.exists("found")


@pytest.mark.slow
def test_a_miss_gives_the_bounds_of_the_search(t):
    told = "not reached  x  line 4 held in none of 3,000 runs; it may still be possible"
    run(t, IMPOSSIBLE).expect(3, out=[told, "up to 24 random moves"], not_out="impossible")
    assert not t.exists("found")


def test_a_miss_says_why_a_later_command_could_not_run(t):
    text = "cluster 3; elect n1; expect n1 n2 leader; timeout n1; expect n1 candidate"
    told = ["line 4 could run in none of 100 runs", "is not running, it is leader"]
    run(t, text, "--seeds", "1..100").expect(3, out=told)
    text = "cluster 3; expect n1 leader; await n1 term 0 within 1ms"
    run(t, text, "--seeds", "1..100").expect(3, out="line 3 held in none", not_out="but then")


def test_a_refused_command_is_forgotten_once_a_run_gets_further(t):
    text = "cluster 3; expect n3 term 1; timeout n1; expect n1 term 2 and n1 term 3"
    run(t, text, "--seeds", "1..200").expect(3, out="line 4 held in none", not_out="but then")


def test_the_seeds_number_the_runs(t):
    text = "cluster 3; expect n1 leader; expect n1 follower"
    run(t, text, "--seeds", "5..24").expect(3, out="lines 2 to 3 held together in none of 20 runs")


@pytest.mark.slow
def test_lines_that_need_a_seed_are_not_written(t):
    text = "cluster 3; let x = any all; expect x candidate term 1 and others term 0"
    run(t, text, "--seeds", "1..200").expect(3, out="with every seed in none of 200 runs")
    assert not t.exists("found")


@pytest.mark.slow
def test_a_violation_on_the_way_is_saved(t):
    needs_bugs(t)
    told = "fails on the way, in found/x.scenario"
    run(t, IMPOSSIBLE, "--bug", "vote_twice").expect(1, out=[told, "Election Safety"])
    t.wavetank("run", "found/x.scenario").expect(1, out="Election Safety is violated")
    t.write("fixed.scenario", t.read("found/x.scenario").replace("bug vote_twice\n", ""))
    t.wavetank("run", "fixed.scenario").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("text", [
    "elect n1",
    "cut n1 <-> n2; timeout n1; deliver n1 -> n3; crash n3; restart n3; await n3 vote n1 within 1s",
    "await leader within 2s; never no leader within 10ms",
])  # fmt: skip
@pytest.mark.parametrize("bug", ["vote_twice", "vote_by_length"])
def test_a_saved_violation_passes_once_its_bug_is_gone(t, text, bug):
    needs_bugs(t)
    text = f"cluster 3; {text}; expect n1 leader and n1 follower"
    run(t, text, "--bug", bug, "--seeds", "1..600").expect(1, out="is violated")
    saved = t.read("found/x.scenario")
    assert not re.search(r"^ *(await|never|expect)", saved, re.M)
    t.wavetank("run", t.write("fixed.scenario", saved.replace(f"bug {bug}\n", ""))).expect(0)


@pytest.mark.slow
def test_a_violation_does_not_cost_the_result(t):
    needs_bugs(t)
    out = ["fails on the way", "Other steps reach the situation", COPY]
    run(t, THREE_LOGS, "--bug", "vote_by_length").expect(1, out=out)
    t.wavetank("run", "--bug", "vote_by_length", COPY).expect(0)


@pytest.mark.slow
def test_an_expected_violation_is_a_situation_too(t):
    needs_bugs(t)
    reach(t, 'cluster 3; bug vote_twice; expect violation "Election Safety"')


@pytest.mark.parametrize(("text", "reason"), [
    ("with cluster 3; expect leader", "has 'with'"),
    ("cluster 3; option network tcp; expect leader", "option network tcp"),
])  # fmt: skip
def test_what_steps_cannot_drive_is_refused(t, text, reason):
    run(t, text).expect(2, out=["--reach cannot search", reason])


@pytest.mark.parametrize(
    "text", ["heartbeat n1; expect leader", "repeat 2; settle; expect leader; end"]
)
def test_another_failure_gets_the_ordinary_report(t, text):
    assert not run(t, "cluster 3; " + text).expect(1, out="What next").out.count("--reach")
    assert not t.exists("found")


def test_an_edited_copy_is_kept(t):
    run(t, "cluster 3; expect leader").expect(0)
    t.write(COPY, "# mine\n" + t.read(COPY))
    run(t, "cluster 3; expect n2 leader").expect(0, err="found/x-reached.2.scenario")
    assert t.lines(COPY)[0] == "# mine"


def test_it_does_not_go_with_other_ways_to_run(t):
    run(t, THREE_LOGS, "--every-order").expect(2, err="--reach cannot be combined with")


@pytest.mark.slow
def test_it_works_on_a_library(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    added = reach(t, "cluster 3; expect n2 leader", "--engine", "python3 mine/main.py")
    assert added == ["engine mine", "elect n2"]


def interrupted(t, text, number, *options):
    """Interrupts a search that has worked for a while, and returns what it has printed."""
    t.write("x.scenario", text)
    command = [PROGRAM, "run", "--reach", "--seeds", "1..999999999", *options, "x.scenario"]
    with subprocess.Popen(
        command, cwd=t.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as search:
        while cpu_ticks_of_children(search.pid) < 30 and search.poll() is None:
            time.sleep(0.01)
        search.send_signal(number)
        out = search.communicate()[0]
    assert search.returncode == 130, out
    return out


def cpu_ticks_of_children(pid):
    children = Path(f"/proc/{pid}/task/{pid}/children").read_text("ascii").split()
    stats = [Path(f"/proc/{each}/stat").read_text("ascii") for each in [pid, *children]]
    return sum(int(stat.rpartition(")")[2].split()[11]) for stat in stats)


@pytest.mark.slow
def test_an_interrupt_ends_the_search(t):
    assert "1 interrupted" in interrupted(t, IMPOSSIBLE, signal.SIGINT)
    assert not t.exists("found")


@pytest.mark.slow
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_an_interrupt_keeps_a_violation(t, number):
    needs_bugs(t)
    out = interrupted(t, IMPOSSIBLE, number, "--bug", "vote_twice")
    assert "fails on the way, in found/x.scenario: Election Safety is violated" in out
    assert "1 failed" in out
    t.wavetank("run", "found/x.scenario").expect(1, out="Election Safety is violated")


@pytest.mark.slow
def test_an_interrupt_keeps_the_steps_found_so_far(t):
    engine = shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/interrupting_engine.py"])
    options = "--engine", engine, "--seeds", "1..40"
    text = "cluster 3; elect n1; expect n1 leader term 1 and n2 leader term 2"
    run(t, text, *options, "--found", "whole").expect(0, out="reached")
    late_run = len(t.read("runs")) - 5
    t.write("runs", "")
    with subprocess.Popen(
        [PROGRAM, "run", "--reach", *options, "x.scenario"],
        cwd=t.folder,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as search:
        t.write("interrupt", f"{late_run} {search.pid}")
        out = search.communicate()[0]
    assert search.returncode == 130, out
    assert f"the steps found so far are in {COPY}" in out
    assert "1 interrupted" in out
    t.write("native.scenario", t.read(COPY).replace("engine interrupting\n", ""))
    t.wavetank("run", "native.scenario").expect(0)


def test_a_violation_on_the_way_does_not_hide_that_nothing_was_reached(t):
    needs_bugs(t)
    text = "cluster 3\nbug vote_twice\nexpect n1 leader and n1 follower\n"
    result = t.wavetank("run", "--reach", "--seeds=1..200", t.write("a.scenario", text))
    result.expect(1, out="No steps that reach the situation were found in 200 runs")


@pytest.mark.slow
def test_a_go_plugin_is_not_blamed_for_its_reset(t):
    engine = built_engine("etcd", "etcd.so")
    for condition in ("n1 leader", "n2 leader"):
        path = t.write("a.scenario", f"cluster 3\nelect n1\nexpect {condition}\n")
        t.wavetank("run", "--reach", "--engine", engine, path).expect(0, not_err="reset")


@pytest.mark.parametrize(
    "measure",
    ["elections at most 5", "messages at least 1", "outage at most 1s", "write_latency at most 1s"],
)
def test_a_scenario_may_expect_a_measure(t, measure):
    text = 'cluster 3; elect n1; expect n2 leader and n3 crashed; load "add 1" every 50ms; '
    run(t, f"{text}advance 200ms; expect {measure}").expect(0, out="reached")


@pytest.mark.slow
def test_the_steps_hold_with_seeds_that_the_search_has_not_used(t):
    reach(t, "cluster 3; await leader within 2s; expect n1 leader")
    t.wavetank("run", "--seeds", "1..200", COPY).expect(0)


@pytest.mark.slow
@pytest.mark.parametrize("leaders", ["n1 n2 n3", "n1 n5 n2", "n1 n7 n4 n2"])
def test_several_leaders_are_reached(t, leaders):
    names = leaders.split()
    goal = " and ".join(f"{name} leader term {term}" for term, name in enumerate(names, 1))
    added = reach(t, f"cluster {2 * len(names) - 1}; elect n1; expect {goal}")
    assert len(added) <= 2 * (len(names) - 1)


def test_stages_that_name_a_leader_need_no_random_run(t):
    stages = [f'note "{i}"; expect n{i % 3 + 1} leader' for i in range(6)]
    text = "; ".join(["cluster 3", *stages])
    run(t, text, "--seeds", "1..1").expect(0, out="6 lines added")


@pytest.mark.parametrize(("goal", "is_forbidden"), [
    ("n1 leader term 2 and n2 leader term 2", True),
    ("n2 n3 leader; expect n3 n2 term 4", True),
    ("n1 n2 leader and n1 n2 term at least 2 and n1 follower", False),
    ("n1 n2 leader term 2 or n3 leader and n3 follower", False),
    ("n1 leader term 2 and not n2 leader term 2 and n1 follower", False),
])  # fmt: skip
def test_two_leaders_of_one_term_are_forbidden(t, goal, is_forbidden):
    out = run(t, f"cluster 3; elect n1; expect {goal}", "--seeds", "1..5").expect(3).out
    assert ("Election Safety forbids it" in out) == is_forbidden
    assert ("may still be possible" in out and "search more" in out) != is_forbidden


def test_an_included_path_may_have_a_dollar(t):
    t.write("lib$1/steps.inc", "define begin\n  elect n1\nend\n")
    wish = t.write("lib$1/x.scenario", 'include "steps.inc"\ncluster 3\nbegin\nexpect n2 leader\n')
    t.wavetank("run", "--reach", wish).expect(0, out="reached")
    text = 'include "lib\\$1/steps.inc"\ncluster 3\nbegin\nexpect n2 leader\n'
    again = t.write("y.scenario", text)
    t.wavetank("run", "--reach", again).expect(0, out="reached")


@pytest.mark.slow
@pytest.mark.parametrize(
    "goal", ["n3 first at least 3", "event snapshot n3 op installed", "sent InstallSnapshot"]
)
def test_a_goal_about_snapshots_is_reached_in_few_runs(t, goal):
    run(t, f"cluster 3; elect n1; expect {goal}", "--seeds", "1..60").expect(0, out="snapshot n")

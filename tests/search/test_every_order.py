"""wavetank run --every-order: verdicts, added faults, the written scenario, limits."""

import os
import re
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check, needs_bugs

ELECTION = "cluster 3\nelect n1\nexpect n1 leader\n"
RACE = "cluster 3\ntimeout n1\ntimeout n2\nsettle\n"
WRITE = 'cluster 3\npreset elected n1\npropose n1 "add 1" as one\nsettle\nexpect one ok\n'
UNSAVED_VOTE = "cluster 3\nbug vote_not_durable\nelect n1\n"
# The rules that this bug breaks even without a crash.
WAIVERS = "--waive", "candidate_votes_for_itself", "--waive", "restart_lowers_vote"


def search(t, text, *options):
    t.write("x.scenario", text)
    return t.wavetank("run", "--every-order", "--no-trace", *options, "x.scenario")


def states(result):
    return int(re.search(r"holds in every order: (\d+) states", result.expect(0).out).group(1))


def found(t, reason, *options):
    """Checks that the written scenario fails in a plain run, and returns its commands."""
    t.wavetank("run", "--no-trace", *options, "found/x.scenario").expect(1, out=reason)
    return [re.sub("# .*", "", line).strip() for line in t.lines("found/x.scenario")]


def test_a_scenario_that_holds_writes_nothing(t):
    check(states(search(t, ELECTION)) > 20, "too few states")
    check(not t.exists("found") and not t.exists("out"), "files were written")


def test_a_rule_that_fails_a_plain_run_fails_the_search_too(t):
    needs_bugs(t)
    for options in ((), ("--drops", "1")):
        search(t, UNSAVED_VOTE, *options).expect(1, out="campaigns without saving its own vote")
    search(t, UNSAVED_VOTE, *WAIVERS).expect(0, out=["holds in every order", "the waived rules"])


def test_an_unsafe_step_can_be_expected_in_every_order(t):
    needs_bugs(t)
    result = search(t, UNSAVED_VOTE + 'expect violation "Election Safety"\n')
    result.expect(0, out="holds in every order")
    t.wavetank("run", "x.scenario").expect(0)


@pytest.mark.slow
def test_a_failing_order_is_written_as_deliveries(t):
    search(t, RACE + "expect n1 leader\n").expect(
        1, out="found/x.scenario", not_out="holds in every order"
    )
    t.wavetank("run", "x.scenario").expect(0)
    commands = found(t, "expected n1 leader")
    check("deliver n2 -> n3 RequestVote" in commands and "settle" not in commands, commands)
    t.wavetank("run", "--every-order", "--svg", "x.scenario").expect(1, out="svg")
    t.wavetank("replay", "out/json/found/x.trace.jsonl").expect(0)


@pytest.mark.slow
def test_commands_that_fail_in_some_order_fail_in_the_file(t):
    for ending, reason in (
        ("timeout n2\nsettle until n1 leader", "expected n1 leader"),
        ("elect n2", "expected n2 leader"),
        ("settle\ntimeout n1", "election timer of n1 is not running"),
        ("timeout n2\nsettle\nheartbeat n1", "heartbeat timer of n1 is not running"),
        ("advance 1us\nsettle until n1 leader\nexpect n2 vote n1", "expected n2 vote n1"),
    ):
        search(t, f"cluster 3\ntimeout n1\n{ending}\n").expect(1)
        found(t, reason)
        os.unlink(t.path("found/x.scenario"))


def test_the_file_needs_no_include_and_no_option(t):
    t.write("parts.inc", "define stand who\n  timeout $who\nend\n")
    text = 'cluster 3\nseed 3\ninclude "parts.inc"\nsection "\\"\\$5\\""\n'
    text += 'note "\\$6"\nstand n1\nstand n2\nsettle\nexpect n1 leader\n'
    search(t, text, "--seed", "9").expect(1)
    commands = found(t, "expected n1 leader")
    check({"seed 9", 'note "\\$6"', 'section "\\"\\$5\\""'} <= set(commands), commands)


def test_after_an_added_fault_only_invariants_are_judged(t):
    search(t, WRITE + "expect n3 leader\n", "--drops", "1").expect(1, out="expected n3 leader")
    text = WRITE + "expect n1 leader\nexpect n3 last 2\n"
    counts = [states(search(t, text, "--drops", n)) for n in "12"]
    check(states(search(t, WRITE)) < counts[0] < counts[1], counts)
    search(t, text, "--drops", "1", "--crashes", "1").expect(0, out="invariants only")


def test_a_drop_reveals_a_bug(t):
    needs_bugs(t)
    # If n2 misses the heartbeat, it leads with a lower commit index than n3 has.
    text = WRITE + "heartbeat n1\nsettle\nisolate n1\nelect n2\n"
    states(search(t, text, "--bug", "commit_regresses"))
    search(t, text, "--bug", "commit_regresses", "--drops", "1").expect(1)
    commands = found(t, " violated")
    check(sum(c.startswith("drop ") for c in commands) == 1, commands)


@pytest.mark.slow
def test_a_crash_reveals_a_forgotten_vote(t):
    needs_bugs(t)
    bug = ("--bug", "vote_not_durable")
    states(search(t, RACE, *bug, *WAIVERS))
    impossible_first = RACE.replace("timeout n1", "expect leader\nrestart n1\ntimeout n1")
    for text in RACE, impossible_first, RACE.replace("settle", "deliver 4"):
        search(t, text, *bug, *WAIVERS, "--crashes", "1").expect(1)
        commands = found(t, "Election Safety", *bug)
        check(sum("crash " in c for c in commands) == 1, commands)


def test_a_crash_can_interrupt_a_write(t):
    needs_bugs(t)
    for bug in "reply_before_durable", "leader_counts_unwritten":
        states(search(t, WRITE, "--bug", bug))
        search(t, WRITE, "--bug", bug, "--crashes", "1").expect(1)
        check(any(c.startswith("hold disk") for c in found(t, "Committed stays")), bug)


def test_faults_are_added_while_time_flows(t):
    needs_bugs(t)
    text = RACE.replace("timeout", "campaign").replace("settle", "advance 30ms")
    result = search(t, text, "--bug", "vote_not_durable", *WAIVERS)
    result.expect(0, out="only in the seed's order")
    search(t, text, "--bug", "vote_not_durable", *WAIVERS, "--crashes", "1").expect(1)
    check(sum(c.startswith("advance") for c in found(t, "Election Safety")) == 2, "not split")


def test_an_expected_violation_must_come_in_every_order(t):
    needs_bugs(t)
    text = RACE + 'expect violation "Election Safety"\n'
    states(search(t, text, "--bug", "vote_twice"))
    search(t, text).expect(1, out="no invariant was violated")


def test_a_limit_is_named_and_exits_with_3(t):
    needed = states(search(t, ELECTION))
    search(t, ELECTION, "--max-states", str(needed)).expect(0)
    for text, options, limit in (
        (ELECTION, ["--max-states", str(needed - 1)], "state limit"),
        ("cluster 9\nelect n1\n", ["--max-memory", "1"], "memory limit"),
        ("cluster 3\noption settle_limit 3\nelect n1\n", [], "settle_limit"),
    ):
        search(t, text, *options).expect(3, out=limit, not_out="holds")


def test_mistakes_are_refused(t):
    failing = RACE + "expect n1 leader\n"
    search(t, failing, "--found", ".").expect(2, out="would overwrite")
    check(t.read("x.scenario") == failing, "the scenario was changed")
    search(t, failing, "--found", "x.scenario").expect(2, err="takes a folder")
    search(t, failing, "--drops", "many").expect(2, err="--drops")
    search(t, failing, "--seeds", "1..2").expect(2, err="cannot be combined")
    t.wavetank("run", "--crashes", "1", "x.scenario").expect(2, err="needs --every-order")


def search_on(t, engine):
    states(search(t, WRITE, "--engine", engine))
    text = "cluster 3\nelect n1\nheartbeat n1\nsettle\n"
    text += 'propose n1 "add 1"\nsettle until n1 commit 2\nexpect n3 last 2\n'
    search(t, text, "--engine", engine).expect(1)
    found(t, "expected n3 last 2", "--engine", engine)


@pytest.mark.slow
@pytest.mark.long
def test_a_process_engine_is_searched(t):
    search_on(t, f"python3 -B {ROOT}/sim/engines/new/python/main.py")


@pytest.mark.slow
def test_a_plug_in_is_searched(t):
    craft = Path(PROGRAM).with_name("craft.so")
    if not craft.exists():
        pytest.skip("C-Raft is not installed")
    search_on(t, str(craft))

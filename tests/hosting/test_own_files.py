"""A library in C that keeps its own files, with its planted bugs and the tools around a run."""

import json
import os
import re

import pytest
from harness import ROOT
from own_files_store import CRASHES_IN_AN_APPEND, ENGINE, TRACE, VOTES_TWICE, WRITES, run, words

RESTARTS = WRITES + "crash n2\nrestart n2\nsettle\n"
CRASHES_IN_A_SYNC = "cluster 3\nhold disk n1\ntimeout n1\ncrash n1\nrestart n1\n"
REPLACES = (
    WRITES
    + """isolate n1
propose n1 "add 2"
elect n2
heal
converge
crash n1
restart n1
"""
)


def test_the_report_says_what_the_manual_shows(t):
    r = run(t, RESTARTS, bug="no_sync")
    r.expect(1, out='Invariant "Committed stays" violated')
    with open(f"{ROOT}/docs/library/own_files.md", encoding="utf-8") as page:
        shown = page.read().split("```")[1].removeprefix("text")
    assert re.search(".*".join(map(re.escape, words(shown).split("…"))), words(r.out)), r.story()


@pytest.mark.parametrize(
    "bug, script, sentence",
    [
        ("late_sync", CRASHES_IN_AN_APPEND, "Entry 3 was lost in the restart"),
        ("early_rename", CRASHES_IN_A_SYNC, "the state file is too short"),
        ("off_by_one", REPLACES, "n1 restarted with another log than it had"),
        ("torn_kept", CRASHES_IN_AN_APPEND, "n2 restarted with another log than it had"),
        ("vote_forgotten", VOTES_TWICE, "It loads term 1, no vote"),
    ],
    ids=lambda value: value.split()[0],
)
def test_a_planted_bug_is_a_finding_and_the_correct_library_passes(t, bug, script, sentence):
    r = run(t, script, "--seeds", "1..6", bug=bug)
    assert r.code == 1 and sentence in words(r.out), r.story()
    run(t, script, "--seeds", "1..6").expect(0)


def test_a_temporary_file_may_have_another_name_in_a_replay(t):
    run(t, CRASHES_IN_A_SYNC).expect(0)
    trace = t.read(TRACE)
    assert '"file":"new"' in trace
    t.write("other.trace.jsonl", trace.replace('"file":"new"', '"file":"new.4711"'))
    t.wavetank("replay", *ENGINE, "other.trace.jsonl").expect(0, out="the same again")
    t.wavetank("diff", TRACE, "other.trace.jsonl").expect(0)


def test_another_log_is_told_with_what_was_confirmed_loaded_and_unsynced(t):
    r = run(t, CRASHES_IN_AN_APPEND, "--seeds", "1..6", bug="torn_kept")
    section = words(r.expect(1, out="another log than it had").out.split("restart changed")[1])
    assert re.search(
        r"It had confirmed its log up to index 2 to n1 \(E\d+\)\. It loads another log, which ends "
        r'at 3@\d+\. Its file "log" was unsynced since E\d+ \(line \d+\)',
        section,
    ), section


@pytest.mark.parametrize("node", ["n1", "n2"])
def test_a_restore_gives_up_nothing_that_the_backup_has(t, node):
    script = WRITES + f"backup {node} as b\ncrash all\nrestart all from b accepting loss\n"
    run(t, script, bug="last_forgotten").expect(
        1, out=["Committed stays", "had confirmed its log up to index 2"], not_out="No fault"
    )
    run(t, script).expect(0, out="1 passed")


def test_a_trace_is_replayed_checked_and_drawn(t):
    env = {"STORE_BUG": "no_sync"}
    run(t, RESTARTS, "--svg", bug="no_sync").expect(1)
    assert "unsynced" in t.read("out/svg/x_1.svg")
    assert "differs" not in t.wavetank("replay", *ENGINE, TRACE, env=env).out
    t.wavetank("replay", *ENGINE, TRACE).expect(1)
    t.wavetank("check", TRACE).expect(1, err="n2 restarted with a log that ends at 0@0")


def test_the_debugger_goes_back_over_a_restart_and_branches(t):
    run(t, RESTARTS).expect(0)
    [crash] = (e["seq"] for e in map(json.loads, t.lines(TRACE)) if e.get("kind") == "crash")
    keys = f">\n:goto {crash}\n:do restart n2 wiped\n:do expect n2 last 0\n:save y.scenario\n"
    t.wavetank("replay", "--step", *ENGINE, TRACE, stdin=keys).expect(0)
    assert "restart n2 wiped" in t.read("y.scenario")
    t.wavetank("run", *ENGINE, "y.scenario").expect(0)


def test_a_rerun_gets_folders_of_its_own(t):
    run(t, WRITES + "crash n2\nrestart n2 wiped\nexpect n2 last 2\n").expect(
        1, out=["What would make it hold", "with `converge`"]
    )


@pytest.mark.parametrize("line", ["expect n2 durable 3", "await n1 n2 durable 3 within 1s"])
def test_a_condition_on_what_is_durable_is_not_applicable(t, line):
    r = run(t, WRITES + f'hold disk n2\npropose n1 "add 2"\nsettle\n{line}\n')
    assert "not applicable" in r.out and "cannot see what is durable" in words(r.out), r.story()


def test_a_reason_calls_no_entry_durable_whose_sync_is_held(t):
    script = WRITES + 'hold disk n2 n3\npropose n1 "add 2" as w\nsettle\nexpect w ok\n'
    run(t, script).expect(1, out="Entry 3@1 is in the log on n1, n2 and n3", not_out="is durable")


def test_the_debugger_calls_no_entry_durable_whose_sync_is_held(t):
    run(t, WRITES + 'hold disk n2\npropose n1 "add 2"\nsettle\n').expect(0)
    keys = ">\n:log n2\n:print n2 durable\n:print n2 durable 3\n"
    shown = t.wavetank("replay", "--step", TRACE, stdin=keys).expect(0, out="3@1  appended").out
    assert shown.count("unknown") == 2 and "\nn2 durable 3" not in shown, shown


def test_a_failed_sync_stops_only_its_node(t):
    script = WRITES + 'disk n2 error write\npropose n1 "add 2"\nsettle\nexpect n2 crashed\n'
    run(t, script + "restart n2\nconverge\nexpect n2 commit 3\n").expect(0, out="1 passed")


@pytest.mark.parametrize("options", [(), ("--seeds", "1..3")])
@pytest.mark.parametrize("later", ["", "disk n2 ok", "disk n2 error read"])
def test_an_error_that_never_arrives_is_named(t, options, later):
    script = WRITES + f"crash n2\ndisk n2 error read 5\nrestart n2\n{later}\n"
    run(t, script, *options).expect(1, out="line 8: this storage error never arrived")
    run(t, "tolerant\n" + script.replace("read 5", "write"), *options).expect(0, not_out="line 9")


def test_every_order_with_a_crash_finds_the_missing_sync(t):
    script = "cluster 2\nelect n1\nsettle\n"
    options = "--every-order", "--crashes", "1"
    run(t, script, *options, bug="no_sync").expect(1, out="Committed stays")
    run(t, script, *options).expect(0)


def test_the_shrinker_presets_no_log(t):
    t.scenario("x.scenario", RESTARTS)
    r = t.wavetank("shrink", *ENGINE, "x.scenario", env={"STORE_BUG": "no_sync"})
    assert "restart" in r.out and "preset log" not in r.out, r.story()


@pytest.mark.slow
@pytest.mark.long
def test_a_missing_sync_does_not_hide_another_bug(t):
    env = {"STORE_BUG": "no_sync off_by_one"}
    r = t.wavetank("fuzz", "-j1", *ENGINE, "--seeds", "1..100", env=env)
    r.expect(1, out=["Committed stays", "restarted with another log"])


@pytest.mark.slow
def test_a_build_equals_itself_and_all_of_its_runs_are_judged(t):
    r = t.wavetank("fuzz", "-j2", *ENGINE, "--against", ENGINE[1], "--seeds", "1..6")
    r.expect(0, out="6 judged to the end")
    r = t.wavetank("fuzz", "-j1", *ENGINE, "--seeds", "1..1").expect(0)
    assert not re.search("storage(?! errors)|unsynced", r.out.split("not judged: ")[1])


@pytest.mark.slow
@pytest.mark.long
def test_it_passes_the_check_of_an_engine_and_conformance(t):
    t.wavetank("check", *ENGINE).expect(0, out=" 0 wrong")
    t.wavetank("conformance", "-j1", "--seeds", "1..20", ENGINE[1]).expect(0, out=" 0 failed")


@pytest.mark.slow
def test_a_library_on_sqlite_keeps_its_log_and_reports_no_syncs(t):
    engine = "--engine", f"python3 {ROOT}/tests/engines/own_files/sqlite_engine.py"
    t.scenario("x.scenario", RESTARTS + "expect n2 last 2\n")
    t.wavetank("run", *engine, "x.scenario").expect(0, out="1 passed")
    t.wavetank("fuzz", "-j1", *engine, "--seeds", "1..1").expect(0, out="unsynced writes")


def test_the_folders_go_when_a_plug_in_aborts(t):
    t.write("tmp/other", "")
    t.scenario("x.scenario", CRASHES_IN_A_SYNC)
    env = {"STORE_BUG": "early_rename", "TMPDIR": t.path("tmp")}
    t.wavetank("run", *ENGINE, "--seeds", "1..6", "x.scenario", env=env).expect(1, out="Aborted")
    assert os.listdir(t.path("tmp")) == ["other"]

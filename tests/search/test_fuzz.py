"""wavetank fuzz: findings, shards, interrupts, and engines that crash or hang."""

import contextlib
import glob
import json
import os
import pty
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from xml.etree import ElementTree

import pytest
from harness import PROGRAM, ROOT, check, craft_plugin, needs_bugs
from stories import commands, without_bugs, without_engine

LOST_VOTE = ("--bug", "vote_not_durable")
PYTHON_ENGINE = f"{shlex.quote(sys.executable)} -B mine/main.py"


def fuzz(t, *args, code=1):
    """Returns the findings and the summary."""
    if "--bug" in args:
        needs_bugs(t)
    out = t.wavetank("fuzz", "--json", *args).expect(code).out
    *findings, summary = map(json.loads, out.splitlines())
    return findings, summary


def scenarios(t, folder):
    return {os.path.basename(p): t.read(p) for p in glob.glob(t.path(f"{folder}/*.scenario"))}


def edit(t, path, old, new):
    check(old in t.read(path), f"{old!r} is not in {path}")
    t.write(path, t.read(path).replace(old, new, 1))


def plugin(t, name, statement):
    """The C template, with a statement at the start of an election."""
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", name).expect(0)
    head = re.search(r"void raft_elect\(.*\n\{", t.read(f"{name}/raft.c"))[0]
    edit(t, f"{name}/raft.c", head, f"#include <assert.h>\n#include <unistd.h>\n{head}{statement}")
    subprocess.run(["make", "-sC", t.path(name), "CFLAGS="], check=True, capture_output=True)
    return "--engine", f"{name}/{name}.so"


@pytest.mark.slow
@pytest.mark.long
def test_the_correct_core_has_no_finding(t):
    t.wavetank("fuzz", "--seeds", "1..3000").expect(
        0, out=["3000 runs", "0 new findings", "never reached: none"], not_out="\x1b"
    )
    check(not t.exists("found"), "nothing is to be written")
    t.wavetank("fuzz", "--seeds", "1..1").expect(0, out="1 run ", not_out="reached: none")
    check(not fuzz(t, "--for", "100ms", code=0)[0], "a finding")
    top = 2**64 - 1
    check(fuzz(t, "--seeds", f"{top - 2}..{top}", code=0)[1]["runs"] == 3, "seeds wrapped around")


@pytest.mark.slow
def test_the_last_line_reproduces_a_finding_that_passes_after_the_fix(t):
    needs_bugs(t)
    out = t.wavetank("fuzz", *LOST_VOTE, "--seeds", "1..500", "--found", "a b").expect(1).out
    command = shlex.split(out.splitlines()[-1])
    t.wavetank(*command[1:]).expect(1, out="Election Safety is violated")
    t.wavetank("run", without_bugs(t, command[-1])).expect(0)
    text = t.read("fixed.scenario")
    check(not re.search("^(bug|expect)", text, re.MULTILINE) and len(commands(text)) <= 8, text)


@pytest.mark.slow
@pytest.mark.long
def test_no_progress_is_a_finding(t):
    for bug in ("quorum_heard_once", "no_noop", "newcomer_counts_at_once", "transfer_to_lagging"):
        findings = fuzz(t, "--bug", bug, "--seeds", "1..1500")[0]  # the gravest comes first
        finding = next((x for x in findings if x["title"] == "no progress"), None)
        check(finding, findings)
        t.wavetank("run", "--no-trace", "--bug", bug, finding["file"]).expect(1)
        t.wavetank("run", "--no-trace", without_bugs(t, finding["file"])).expect(0)


@pytest.mark.slow
@pytest.mark.long
def test_a_frequent_known_bug_hides_no_other(t):
    frequent = ("--bug", "commit_regresses", "--seeds", "1..600")
    fuzz(t, *frequent, "--found", "known")
    t.wavetank("fuzz", *frequent, "--known", "known").expect(0, out="0 new findings, 1 known")
    findings, _ = fuzz(t, *frequent, *LOST_VOTE, "--known", "known", "--junit", "fuzz.xml")
    harm, *steps, old = findings  # a second vote after a restart; an unsaved grant and own vote
    check([f["known"] for f in findings] == [False, False, False, True], findings)
    check(old["runs"] > 5 * harm["runs"], findings)
    new = {os.path.basename(f["file"]) for f in (*steps, harm)}
    check(set(scenarios(t, "found")) == new, "only the new ones")
    suite = ElementTree.parse(t.path("fuzz.xml")).getroot()
    check([suite.get(key) for key in ("tests", "failures", "skipped")] == list("531"), suite.attrib)
    fixed = without_bugs(t, f"known/{next(iter(scenarios(t, 'known')))}")
    t.wavetank("fuzz", "--seeds", "1..1", "--known", fixed).expect(0, err="shows no finding")


@pytest.mark.slow
def test_a_scenario_that_expects_its_violation_can_be_known(t):
    steps = 'timeout n1\ntimeout n2\nsettle\nexpect violation "Election Safety"\n'
    t.scenario("known/votes.scenario", f"cluster 3\nbug vote_twice\n{steps}")
    findings, _ = fuzz(t, "--bug", "vote_twice", "--seeds", "1..20", "--known", "known")
    known = [finding["file"] for finding in findings if finding["known"]]
    check(known == ["known/votes.scenario"], findings)


@pytest.mark.slow
def test_shards_and_jobs_do_not_change_the_findings(t):
    search = ("--bug", "reply_before_durable", "--seeds", "5..120")
    whole, _ = fuzz(t, *search, "-j1", "--found", "whole")
    fuzz(t, *search, "-j3", "--found", "jobs")
    for shard in "123":
        fuzz(t, *search, "--shard", f"{shard}/3", "--found", f"shards/{shard}")
    merged, summary = fuzz(t, "--merge", "shards/3", "shards", "--found", "merged")
    check(len(whole) > 1 and summary["runs"] == 116 and summary["complete"], summary)
    check([f["runs"] for f in whole] == [f["runs"] for f in merged], (whole, merged))
    check(scenarios(t, "whole") == scenarios(t, "jobs") == scenarios(t, "merged"), "they differ")
    t.wavetank("fuzz", "--merge", "shards/2", "absent").expect(
        1, out=["missing shard 1/3\nmissing shard 3/3\n", "run --bug reply_before_durable found/"]
    )
    fuzz(t, "--seeds", "1..3", "--shard", "1/3", "--found", "other", code=0)
    t.wavetank("fuzz", "--merge", "shards", "other").expect(2, err="from another search")
    t.write("other/shard-1-of-3.json", t.read("other/shard-1-of-3.json")[:99])
    t.wavetank("fuzz", "--merge", "other").expect(2, err="not a valid shard record")


def test_a_signal_keeps_the_findings(t):
    needs_bugs(t)
    for number in (signal.SIGINT, signal.SIGTERM):
        folder = number.name
        command = [PROGRAM, "fuzz", *LOST_VOTE, "--for", "9min", "--shard=1/1", "--found", folder]
        with subprocess.Popen(
            command, cwd=t.folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        ) as search:
            while not scenarios(t, folder) and search.poll() is None:
                time.sleep(0.01)
            search.send_signal(number)
            check(b"to reproduce" in search.stdout.read() and search.wait() == 130, "no summary")
        t.wavetank("run", "--no-trace", *LOST_VOTE, folder).expect(1)
        t.wavetank("fuzz", "--merge", folder).expect(1, out="missing shard 1/1")


def test_a_terminal_shows_progress(t):
    ours, theirs = pty.openpty()
    shown = b""
    command = [PROGRAM, "fuzz", "-j1", "--for", "1min"]
    with subprocess.Popen(
        command, cwd=t.folder, stdout=theirs, stderr=theirs, env=t.environment()
    ) as search:
        os.close(theirs)
        with contextlib.suppress(OSError):
            while shown.count(b"searching") < 2 and search.poll() is None:
                shown += os.read(ours, 4096)
        search.terminate()
    os.close(ours)
    check(re.search(rb"searching +\d+ runs? in .*\r.*searching", shown), shown)


@pytest.mark.slow
@pytest.mark.long
def test_scenarios_are_starting_points(t):
    t.scenario(
        "start.scenario", 'cluster x y z\napp kv\nelect x\npropose x "put a 1"\nexpect y leader\n'
    )
    findings, _ = fuzz(t, "start.scenario", *LOST_VOTE, "--seeds", "1..500")
    check("cluster x y z" in t.read(findings[0]["file"]), findings)
    t.wavetank("run", "--no-trace", *LOST_VOTE, "found").expect(1)
    t.wavetank("fuzz", f"{ROOT}/scenarios", "--seeds", "1..1000").expect(0, err="left out")
    t.wavetank("fuzz", f"{ROOT}/scenarios/bugs").expect(2, err="no 'bug' or")


@pytest.mark.slow
@pytest.mark.long
def test_each_assertion_of_a_plugin_is_a_finding(t):
    broken = plugin(
        t, "broken", "if (r->id == 1) assert(r->term != 2); else assert(!(r->term > 2 && r->id));"
    )
    findings, _ = fuzz(t, *broken, "--seeds", "1..12")
    check(len(findings) == 2 and all("ssertion" in f["message"] for f in findings), findings)
    t.wavetank("run", "--no-trace", *broken, "found").expect(1, out="0 passed, 2 failed")
    fixed = plugin(t, "fixed", "")
    for finding in findings:
        t.wavetank("run", "--no-trace", *fixed, without_engine(t, finding["file"])).expect(0)
    fuzz(t, *fixed, "--seeds", "1..500", code=0)


@pytest.mark.slow
def test_the_search_outlives_a_plugin_that_ends_the_process(t):
    engine = plugin(t, "mine", "if (r->term == 1) _exit(7);")
    (finding,), summary = fuzz(t, *engine, "--seeds", "1..10")
    check("exit code 7" in finding["message"] and finding["commands"] <= 3, finding)
    check(summary["runs"] == 10, summary)
    t.wavetank("run", "--no-trace", *engine, "found").expect(1)


@pytest.mark.slow
def test_a_hang_is_a_finding_even_after_the_time_is_up(t):
    engine = plugin(t, "mine", "for (;;) pause();")
    findings, _ = fuzz(t, *engine, "--engine-timeout", "1", "--for", "100ms", "-j1")
    check(findings[0]["title"] == "engine hang", findings)


@pytest.mark.slow
def test_a_failure_that_does_not_repeat_is_reported(t):
    engine = plugin(t, "mine", "static int calls; assert(calls++);")
    findings, _ = fuzz(t, *engine, "--seeds", "1..3", "-j1")
    check([f["title"] for f in findings] == ["not repeatable"], findings)


@pytest.mark.slow
@pytest.mark.long
def test_a_program_that_offers_reset_serves_many_runs(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)

    def calls():
        options = ("--engine", PYTHON_ENGINE, "--engine-log", "log", "--seeds", "1..4", "-j1")
        events = fuzz(t, *options, code=0)[1]["events"]
        return [t.read("log").count(f'"call":"{call}"') for call in ("hello", "reset")], events

    reused = calls()
    edit(t, "mine/main.py", ", reset=True", "")
    # The first three seeds are played twice.
    check(reused[0] == [2, 7] and calls() == ([8, 0], reused[1]), reused)


@pytest.mark.slow
@pytest.mark.long
def test_the_false_acknowledgment_of_craft_is_found(t):
    findings, _ = fuzz(t, "--engine", craft_plugin(), "--seeds", "1..40")
    files = [f["file"] for f in findings if "acknowledged that" in f["message"]]
    t.wavetank("run", "--no-trace", "--engine", craft_plugin(), files[0]).expect(1)
    for file in files:
        t.wavetank("run", "--no-trace", without_engine(t, file)).expect(0)


@pytest.mark.slow
def test_bad_options_are_refused(t):
    for options in (
        "--for 10",
        "--for 0s",
        "--seeds 9..1",
        "--shard 0/2",
        "--shard 3/2",
        "--shard 2",
        "--jobs 0",
        "--merge",
        "--merge .",
        "--merge . --for 1s",
    ):
        t.wavetank("fuzz", *options.split()).expect(2, err=options.split()[0])
    t.wavetank("fuzz", "--known", "absent").expect(4, err="absent")
    t.wavetank("fuzz", t.scenario("bad.scenario", "cluster 3\ncrash n7\n")).expect(2, err="'n7'")
    t.wavetank("fuzz", "--shard", "1/2", "--found", "bad.scenario").expect(2, err="takes a folder")

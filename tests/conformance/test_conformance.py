"""`wavetank conformance`, on the native core and on small engines with one fault each."""

import fcntl
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import PROGRAM, ROOT, check, needs_bugs
from stories import commands, without_bugs

ELECTION = "cluster 3\nelect n1\n"
RESTART = 'cluster 3\npreset elected n1\npropose n1 "add 1"\nconverge\ncrash n2 n3\nrestart n2 n3'
START = "def start(self, node, disk):"
TIMER = "def election_timeout(self):"
PROPOSE = "def propose(self, command):"


def judge(t, *args, code=1):
    result = t.wavetank("conformance", "--json", *args).expect(code)
    return json.loads(result.out)["engines"]


def own(t, seeds="none", **scenarios):
    """Options that replace the catalogue."""
    for name, text in scenarios.items():
        t.scenario(f"own/{name}.scenario", text)
    return "--scenarios", "own", "--seeds", seeds


def classes(engine):
    return [cause["class"] for cause in engine["causes"]]


def counts(engine):
    return engine["safe"], engine["as_expected"], engine["not_applicable"]


def replays(t, printed):
    commands = re.findall(r"^  wavetank (.*)", printed, re.MULTILINE)
    return [t.wavetank(*shlex.split(command)) for command in commands]


def edit(t, path, old, new):
    check(old in t.read(path), f"{old!r} is not in {path}")
    t.write(path, t.read(path).replace(old, new, 1))


def program(t, name, method=TIMER, statement="pass"):
    """The Python template, with a statement at the start of a method."""
    t.wavetank("new", "--engine", "python", name).expect(0)
    edit(t, f"{name}/main.py", "import raft", "import os, raft, signal, sys")
    edit(t, f"{name}/main.py", method, f"{method}\n        {statement}")
    return f"{shlex.quote(sys.executable)} -S {name}/main.py"


def plugin(t, name, statement, definitions=""):
    """The C template, with a statement at the start of an election."""
    if not shutil.which("cc") or not shutil.which("make"):
        pytest.skip("cc and make are not both installed")
    t.wavetank("new", "--engine", "c", name).expect(0)
    head = re.search(r"void raft_elect\(.*\n\{", t.read(f"{name}/raft.c"))[0]
    includes = "".join(f"#include <{header}.h>\n" for header in ("assert", "stdio", "unistd"))
    edit(t, f"{name}/raft.c", head, includes + definitions + head + statement)
    subprocess.run(["make", "-sC", t.path(name), "CFLAGS="], check=True, capture_output=True)
    return f"{name}/{name}.so"


@pytest.mark.slow
def test_a_plugin_that_hangs_or_dies_while_loading_does_not_start(t):
    loading = "__attribute__((constructor)) static void load(void) { %s; }\n"
    engines = [
        plugin(t, "hangs", "", loading % "for (;;) pause()"),
        plugin(t, "dies", "", loading % "_exit(7)"),
    ]
    hangs, dies, native = judge(t, *engines, "native", "--engine-timeout", "1", *own(t, a=ELECTION))
    check("does not start: it was killed" in hangs["causes"][0]["summary"], hangs)
    check("exit code 7" in dies["causes"][0]["summary"], dies)
    check(counts(native) == (1, 1, 0), native)


@pytest.mark.slow
def test_the_native_core_has_no_cause(t):
    t.scenario("scenarios/unrelated.scenario", "cluster 3\nexpect leader\n")
    (native,) = judge(t, "native", code=0)
    keys = ["name", "version", "safe", "as_expected", "not_applicable", "causes"]
    keys += ["apply_path_judged", "not_judged", "runs", "outcomes", "caveats"]
    check(list(native) == keys and native["name"] == "native", native)
    check(native["version"] == t.wavetank("version").out.split()[1], native)
    texts = (p.read_text() for p in Path(ROOT, "scenarios").rglob("*.scenario")
             if p.parent.name != "bugs")  # fmt: skip
    unsafe = sum(bool(re.search("^ *expect violation", text, re.M)) for text in texts)
    check(native["safe"] + unsafe == native["as_expected"] > 200 and not native["causes"], native)


@pytest.mark.slow
def test_a_trap_finds_a_bug_that_the_catalogue_only_calls_a_difference(t):
    needs_bugs(t)
    bug = "--bug", "vote_counted_twice", "--waive", "leads_without_majority"
    shown = t.wavetank("conformance", "native", *bug, "--seeds", "none")
    shown.expect(1, out=["safety   Election Safety (1 trap)", "leader_election"], not_out="\033")
    violation, difference = replays(t, shown.out)
    violation.expect(1, out="Election Safety is violated")
    difference.expect(1, out="doubled_vote_replies_count_once")


@pytest.mark.slow
def test_random_runs_are_shrunk_and_jobs_change_nothing(t):
    needs_bugs(t)
    options = ("native", "--bug", "vote_twice", *own(t, seeds="1..30", a=ELECTION))
    (alone,), page = judge(t, *options, "-j1"), t.read("out/conformance.html")
    check(judge(t, *options, "-j5") == [alone] and page == t.read("out/conformance.html"), alone)
    cause = alone["causes"][0]
    check(list(cause) == ["class", "summary", "scenarios", "guilty_step"], cause)
    check(cause["class"] == "safety" and cause["guilty_step"]["rule"] == "vote_is_kept", cause)
    check(counts(alone) == (1, 1, 0) and len(commands(t.read(cause["scenarios"][0]))) < 8, alone)
    t.wavetank("run", "--bug", "vote_twice", cause["scenarios"][0]).expect(1, out=" violated")
    t.wavetank("run", without_bugs(t, cause["scenarios"][0])).expect(0)


def test_a_violation_counts_behind_a_failed_expectation_unless_it_is_expected(t):
    needs_bugs(t)
    split = "timeout n1\ntimeout n2\nsettle\n"
    expected = 'expect violation "Election Safety"\n'
    options = own(
        t,
        hidden="cluster 3\nexpect n1 term 9\n" + split,
        expected="cluster 3\n" + split + expected,
        both="cluster 3\nexpect n1 term 9\n" + split + expected,
    )
    options = ("native", "--bug", "vote_twice", *options)
    (native,) = judge(t, *options)
    check(classes(native) == ["safety", "differs"] and counts(native) == (0, 1, 0), native)
    check(native["causes"][0]["scenarios"] == ["own/hidden.scenario"], native)
    report = t.wavetank("conformance", *options).out
    check("An expected violation ended 2 scenarios." in " ".join(report.split()), report)
    replays(t, report)[0].expect(1, out=" violated")


def test_faults_outside_the_model_only_differ(t):
    lease = "cluster 3\noption lease_reads on\npreset elected n1\n"
    stale = 'settle\nread n1 "get" lease\n'
    options = own(
        t,
        disk=RESTART + " wiped\nisolate n1\nelect n2\n",
        forged="cluster 3\ntimeout n1\ntimeout n2\ndrop all\n"
        "inject n3 -> n1 RequestVoteReply term 1 granted yes\n"
        "inject n3 -> n2 RequestVoteReply term 1 granted yes\nsettle\n",
        clock=lease + "isolate n1\nskew n2 +1s\nskew n3 +1s\ncampaign n2\n" + stale,
        forced=lease + "cut n1 <-> n2\nrepeat 4\nheartbeat n1\nsettle\nend\n"
        "isolate n1\ncampaign n3 anyway\n" + stale,
    )
    (native,) = judge(t, "native", *options, code=0)
    check(classes(native) == ["differs"] * 4 and counts(native) == (0, 0, 0), native)
    for cause in native["causes"]:
        fault = Path(cause["scenarios"][0]).stem
        check(re.match(f"outside Raft's model, [^:]*{fault}", cause["summary"]), cause)


def test_a_clock_excuses_only_a_stale_read(t):
    needs_bugs(t)
    text = "cluster 3\noption lease_reads on\nskew n1 +1ms\ntimeout n1\ntimeout n2\nsettle\n"
    (native,) = judge(t, "native", "--bug", "vote_twice", *own(t, a=text))
    check(classes(native) == ["safety"], native)


def test_differences_are_grouped_by_the_first_and_none_is_stuck(t):
    options = own(
        t,
        a_long=ELECTION + "expect n1 leader commit 7\nawait n1 crashed within 1s\nrestart n1\n",
        b_short=ELECTION + "expect n2 applied 7\n",
        message="cluster 3\ntimeout n1\nexpect message n1 -> n2 RequestVote term 7\n",
        missing=ELECTION + "deliver n2 -> n3\n",
        minority="cluster 3\ncrash n2 n3\nawait leader within 1s\n",
        pending=ELECTION + 'propose n1 "add 1" as first\nexpect first ok\n',
    )
    (native,) = judge(t, "native", *options, code=0)
    groups = [
        (cause["summary"].split(":")[0], *(Path(path).stem for path in cause["scenarios"]))
        for cause in native["causes"]
    ]
    wanted = [
        ("entries are committed or applied at another moment", "b_short", "a_long"),
        ("other messages are sent", "message", "missing"),
        ("elections take another course", "minority"),
        ("a request is not answered yet", "pending"),
    ]
    check(groups == wanted and counts(native) == (6, 0, 0), native)


@pytest.mark.slow
def test_an_engine_that_never_elects_is_stuck_and_given_up(t):
    options = own(t, seeds="1..500", **dict.fromkeys("bcdefghijklmn", ELECTION))
    shown = t.wavetank("conformance", plugin(t, "idle", "return;"), *options)
    shown.expect(1, out=["stuck    no progress (13 scenarios)", "no leader is elected"])
    shown.expect(1, out="500 runs were left out")
    replays(t, shown.out)[0].expect(1, out="probe pending")


@pytest.mark.slow
@pytest.mark.long
def test_a_failure_in_the_progress_probe_is_a_cause_but_the_scenario_is_safe(t):
    dies = program(t, "dies", PROPOSE, "os._exit(3)")
    (died,) = judge(t, dies, *own(t, a=ELECTION + "expect n1 term 9\n"))
    check(classes(died) == ["crash"] and counts(died) == (1, 0, 0), died)
    needs_bugs(t)
    race = "cluster 3\ntimeout n1\ntimeout n2\nexpect n1 term 9\n"
    (native,) = judge(t, "native", "--bug", "vote_twice", *own(t, a=race))
    check(classes(native) == ["safety"] and counts(native) == (1, 0, 0), native)
    shortest = native["causes"][0]["scenarios"][0]
    t.wavetank("run", "--bug", "vote_twice", shortest).expect(1, out=" violated")
    intended = race + 'settle\n  expect  violation "Election Safety"\n'
    judge(t, "native", "--bug", "vote_twice", *own(t, a=intended), code=0)


@pytest.mark.slow
@pytest.mark.long
def test_endless_messages_are_stuck(t):
    echo = "if self.raft.role == 'leader': self.raft.heartbeat()"
    engine = program(t, "echo", "def receive(self, sender, message):", echo)
    (result,) = judge(t, engine, *own(t, a="cluster 2\noption settle_limit 50\nelect n1\n"))
    check(classes(result) == ["stuck"] and "circle" in result["causes"][0]["summary"], result)


@pytest.mark.slow
@pytest.mark.long
def test_a_program_that_dies_or_does_not_start_costs_only_its_own_results(t):
    panic = r"thread 'main' (77) panicked at src/raft.rs:1:2:\nlog is short\n"
    dies = program(t, "dies", PROPOSE, f'os.write(2, b"{panic}"); os._exit(3)')
    options = own(t, a=RESTART, b=ELECTION, c=ELECTION + "transfer n1\n")
    absent, typo, died, native = judge(t, "./absent", "nativ", dies, "native", *options)
    check(classes(absent) == ["crash"] and counts(absent) == (0, 0, 0), absent)
    check("did you mean 'native'?" in typo["causes"][0]["summary"], typo)
    check(classes(died) == ["crash"] and counts(died) == (1, 1, 1), died)
    check(died["causes"][0]["summary"].endswith("n1): log is short"), died)
    check(counts(native) == (3, 3, 0), native)


@pytest.mark.slow
def test_the_path_of_a_program_needs_no_inner_quotes(t):
    path = "Bo O'Neil/engine"
    t.write(path, f"#!/bin/sh\nexec {program(t, 'mine')}\n")
    Path(t.path(path)).chmod(0o755)
    results = judge(t, path, shlex.quote(path), *own(t, a=ELECTION), code=0)
    check([counts(result) for result in results] == [(1, 1, 0)] * 2, results)


@pytest.mark.slow
def test_each_run_of_a_plugin_has_its_own_process(t):
    """A process survives the elections of only one node, so a run can be repeated in it."""
    fault = 'static int calls, first; puts("noise"); if (r->id == 3) _exit(7);'
    fault += "assert(!calls++ || first == r->id); first = r->id;"
    twice, other = ELECTION + "elect n2\n", "cluster 3\nelect n2\n"
    options = own(t, a=ELECTION, b=twice, c="cluster 3\nelect n3\n", d=other, seeds="1..3")
    (result,) = judge(t, plugin(t, "mine", fault), "-j1", *options)
    summaries = " ".join(cause["summary"] for cause in result["causes"])
    check(set(classes(result)) == {"crash"} and counts(result) == (2, 2, 0), result)
    check("exit code 7" in summaries and "calls++" in summaries, summaries)
    check("recur" not in summaries, summaries)


@pytest.mark.slow
@pytest.mark.long
def test_an_engine_that_always_hangs_is_given_up(t):
    engines = program(t, "one", TIMER, "signal.pause()"), plugin(t, "two", "for (;;) pause();")
    options = own(t, seeds="1..500", **dict.fromkeys("abcde", ELECTION))
    shown = t.wavetank("conformance", *engines, "--engine-timeout", "1", "-j4", *options)
    for text in ("crash    engine hang (3 scenarios)", "502 runs were left out", "timeout 1 own/a"):
        check(shown.expect(1).out.count(text) == 2, shown.story())


@pytest.mark.slow
@pytest.mark.long
def test_an_engine_that_hangs_after_each_run_is_given_up(t):
    options = ("--engine-timeout", "1", "-j3", *own(t, **dict.fromkeys("abcde", ELECTION)))
    for call in ("stop", "reset"):
        engine, branch = program(t, call), 'if what in ("stop", "reset")'
        hang = f" and (what != '{call}' or __import__('signal').pause())"
        edit(t, f"{call}/wavetank/__init__.py", branch, branch + hang)
        shown = t.wavetank("conformance", engine, *options)
        shown.expect(1, out=["crash    engine hang", f"call '{call}'", "2 runs were left out"])


@pytest.mark.slow
@pytest.mark.long
def test_random_runs_end_early_if_they_keep_crashing(t):
    options = (plugin(t, "mine", "_exit(7);"), *own(t, seeds="1..9999", a=ELECTION))
    one, many = (t.wavetank("conformance", "--json", jobs, *options) for jobs in ("-j1", "-j4"))
    many.expect(1, out=one.out, err=[one.err, "mine was given up after 1"])


@pytest.mark.slow
def test_a_signal_leaves_no_process_and_keeps_finished_engines(t):
    os.mkfifo(t.path("ready"))
    hold = "import fcntl; f = open('lock', 'w'); fcntl.flock(f, fcntl.LOCK_EX); "
    engine = program(t, "mine", TIMER, hold + "open('ready', 'w').close(); signal.pause()")
    command = [PROGRAM, "conformance", "--json", "-j1", "native", engine, *own(t, a=ELECTION)]
    for number in (signal.SIGKILL, signal.SIGTERM):
        pipe = subprocess.PIPE
        with subprocess.Popen(command, cwd=t.folder, stdout=pipe, stderr=pipe) as running:
            t.read("ready")
            running.send_signal(number)
            out, err = running.communicate()
        with Path(t.path("lock")).open("rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # waits until the engine has ended
    check(running.returncode == 130 and b"after 1 of 2 engines" in err, err)
    check([e["name"] for e in json.loads(out)["engines"]] == ["native"], out)


@pytest.mark.slow
@pytest.mark.long
def test_a_failure_that_does_not_recur_says_so(t):
    once = "if not os.path.exists('mark'): os.mkdir('mark'); os._exit(3)"
    engine = program(t, "mine", START, once)
    (result,) = judge(t, engine, *own(t, a=ELECTION))
    check("did not recur" in result["causes"][0]["summary"], result)
    Path(t.path("mark")).rmdir()
    (result,) = judge(t, engine, *own(t, seeds="1..1", a="cluster 3\ntransfer n1\n"))
    check(classes(result) == ["crash"] and "not repeatable" in str(result), result)


@pytest.mark.slow
@pytest.mark.long
def test_what_an_engine_declines_is_not_applicable(t):
    engine = program(t, "mine", START, "self.answer.unsupported('do that')")
    (result,) = judge(t, engine, *own(t, seeds="1..2", a=ELECTION), code=2)
    check(counts(result) == (0, 0, 1) and not result["causes"], result)
    for more in ([], ["--seeds", "1..2"], ["--every-order"]):
        run = "run", "--engine", engine, *more
        t.wavetank(*run, "own/a.scenario").expect(0, out="1 not applicable")
        t.wavetank(*run, "own").expect(2, out="1 not applicable", err="nothing was judged")


@pytest.mark.slow
def test_a_scenario_that_names_an_engine_applies_to_no_other(t):
    options = own(t, a="engine mine\n" + ELECTION, b="engine native\ncluster 3\nexpect leader\n")
    mine, native = judge(t, program(t, "mine"), "native", *options, code=0)
    check(counts(mine) == (1, 1, 1) and counts(native) == (1, 0, 1), (mine, native))


@pytest.mark.slow
@pytest.mark.long
def test_the_page_and_junit_hold_names_as_plain_text(t):
    engine = program(t, "mine", PROPOSE, "raise ValueError('<script>&')")
    differs = ELECTION + "crash n2 n3\nexpect n2 leader\n"  # no write probes a minority
    options = own(t, a=RESTART, b=differs, c="cluster 3\ntransfer n1\n")
    engines = [engine, engine + " <b>", "./absent"]
    judge(t, *engines, *options, "--html", "page.html", "--junit", "junit.xml")
    page = t.read("page.html")
    check("&lt;script&gt;&amp;" in page and page.count("<svg") >= 4, page[:9000])
    check(not re.search(r'<script|<b>|src=|href="[^#]', page), "the page is not self-contained")
    check("runs the students' code" in page, "the warning is missing")
    suites = ElementTree.fromstring(t.read("junit.xml"))
    check([suite.get("name") for suite in suites] == engines, t.read("junit.xml"))
    tags = [[case[0].tag for case in suite.iter("testcase")] for suite in suites]
    check(tags[1:] == [["failure", "system-out", "skipped"], ["skipped"] * 3 + ["failure"]], tags)
    check([suite.get("failures") for suite in suites] == ["1"] * 3, t.read("junit.xml"))


def test_an_installed_program_finds_its_catalogue(t):
    t.scenario("usr/share/wavetank/scenarios/x/a.scenario", ELECTION + "expect n2 leader\n")
    Path(t.path("usr/bin")).mkdir()
    command = [shutil.copy(PROGRAM, t.path("usr/bin")), "conformance", "native", "--seeds", "none"]
    out = subprocess.check_output(command, cwd=t.folder, text=True)
    check(" run scenarios/x/a.scenario\n" in out, out)
    t.scenario("scenarios/x/a.scenario", ELECTION)
    out = subprocess.check_output(command, cwd=t.folder, text=True)
    check("/share/wavetank/scenarios/x/a.scenario\n" in out, out)


def test_mistakes_are_refused(t):
    t.wavetank("conformance").expect(2, err="name at least one engine")
    t.wavetank("conformance", "native", "--seeds", "1..999999").expect(2, err="wavetank fuzz")
    t.wavetank("conformance", "native", *own(t, a="cluster 3\nelect n7\n")).expect(2, err="'n7'")
    options = (*own(t, a=ELECTION), "--out", "own/a.scenario/below")
    t.wavetank("conformance", "native", *options).expect(4, out="0 causes", err="cannot make")
    needs_bugs(t)
    t.wavetank("conformance", "./x", "--bug", "vote_twice").expect(2, err="needs the engine")


def test_an_engine_may_be_given_as_an_option(t):
    path = t.scenario("a.scenario", "cluster 3\nelect n1\nexpect n1 leader\n")
    options = "--scenarios", path, "--seeds", "none", "--json"
    as_option = t.wavetank("conformance", "--engine", "native", *options).expect(0)
    assert as_option.out == t.wavetank("conformance", "native", *options).out
    both = t.wavetank("conformance", "--engine", "native", "./missing.so", *options)
    assert [e["name"] for e in json.loads(both.out)["engines"]] == ["native", "./missing.so"]

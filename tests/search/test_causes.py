"""Different bugs get different causes, one bug gets few, and nothing that went wrong is dropped."""

import json
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from c_templates import ON_ANSWER, ON_APPEND, ON_REPLY, ON_VOTE, plugin
from fuzz_findings import fuzz
from go_projects import go
from harness import check, needs_bugs
from python_engines import DYING
from stories import without_engine

ELECTED = "cluster 3\nelect n1\n"
ACKNOWLEDGED = "        r->next[m->from] = r->match[m->from] + 1;"
SAYS_ZERO = "send(r, (raft_message){.type = RAFT_APPENDED, .to = m->from, .yes = yes}); return;"
STACKS = {
    "log.py:40": (
        'Traceback (most recent call last):\n  File "/a b/main.py", line 7, in timer\n    go()\n'
        '  File "/a b/log.py", line 40, in get\n    return copy(x[9])\n'
        '  File "/usr/lib/python3.11/copy.py", line 8, in copy\nIndexError: out of range'
    ),
    "log.go:324": (
        "panic: out of range\n\ngoroutine 1 [running]:\nlog.(*Logger).Panicf(0x1, {0x2, 0x3})\n"
        "\t/go/src/log/log.go:395 +0x5d\nraft.(*DefaultLogger).Panicf(0x1)\n"
        "\t/raft/logger.go:135 +0x2c\nraft.(*raftLog).commitTo(0xc0, 0x5)\n"
        "\t/raft/log.go:324 +0xf3\nmain.main()\n\t/mine/main.go:9 +0x1"
    ),
    "raft.go:92": (
        'n1 failed at the call "timer": out of range\n  mine/raft.must (/mine/raft/util.go:5)\n'
        "  mine/raft.(*Raft).abort_transfer (/mine/raft/raft.go:92)\n  main.main (/mine/main.go:9)"
    ),
    "raft_log.rs:61": "thread 'main' (7) panicked at /raft/src/raft_log.rs:61:13:\nout of range",
    "Log.java:88": (
        "java.lang.RuntimeException: wrapped\n\tat mine.Main.timer(Main.java:5)\n"
        "Caused by: java.lang.IndexOutOfBoundsException: out of range\n"
        "\tat java.base/java.util.ArrayList.get(ArrayList.java:427)\n"
        "\tat raft.Log.get(Log.java:88)\n\tat mine.Main.timer(Main.java:4)"
    ),
}


def causes(t, engine, script, *options, seeds="none"):
    t.scenario("own.scenario", script)
    arguments = (engine, "--json", "--scenarios", "own.scenario", "--seeds", seeds, *options)
    (result,) = json.loads(t.wavetank("conformance", *arguments).out)["engines"]
    return [(cause["class"], cause["summary"].split(":")[0]) for cause in result["causes"]]


@pytest.mark.slow
@pytest.mark.long
def test_circling_messages_are_a_shrunk_finding(t):
    echo = (ACKNOWLEDGED, "if (r->last == 3 && m->index == 3) replicate(r, m->from);")
    engine = plugin(t, "echo", echo=echo)
    (finding,), _ = fuzz(t, "--engine", engine, "--seeds", "1..80")
    check(finding["title"] == "messages circle forever" and finding["commands"] <= 6, finding)
    t.wavetank("run", "--no-trace", "--engine", engine, finding["file"]).expect(3)
    portable = without_engine(t, finding["file"])
    t.wavetank("run", "--no-trace", "--engine", plugin(t, "fixed"), portable).expect(0)
    found = causes(t, engine, ELECTED, seeds="1..40")
    check(found == [("stuck", "messages circle forever")], found)

    writes = ELECTED + '{}\npropose n1 "add 1"\npropose n1 "add 1"\nsettle\n'
    limit = "option settle_limit 300\n"
    found = causes(t, engine, limit + writes.format(""))
    check(found == [("stuck", "messages circle forever")], found)
    found = causes(t, engine, limit + writes.format("crash n3"))
    check(found == [("stuck", "messages circle forever")], f"n3 takes no part: {found}")
    found = causes(t, engine, limit + writes.format("fail app n2"))
    check(found == [("differs", "a command reaches its limit of events")], found)


@pytest.mark.slow
@pytest.mark.long
def test_a_known_circle_hides_no_circle_of_other_messages(t):
    echo = (ACKNOWLEDGED, "if (r->last == 3 && m->index == 3) replicate(r, m->from);")
    again = (
        "if (m->type == RAFT_VOTED && !m->yes && r->role == RAFT_CANDIDATE)"
        " send(r, (raft_message){.type = RAFT_VOTE, .to = m->from});"
    )
    votes = ("    switch (m->type)", again)
    fuzz(t, "--engine", plugin(t, "one", echo=echo), "--seeds", "1..12", "--found", "accepted")
    engine = plugin(t, "two", echo=echo, votes=votes)
    findings, _ = fuzz(t, "--engine", engine, "--seeds", "1..30", "--known", "accepted")
    check(findings[0]["message"].endswith("RequestVote, which is refused"), findings)
    check(findings[-1]["known"] and "AppendEntries" in findings[-1]["cause"], findings)


def test_a_long_exchange_that_ends_does_not_circle(t):
    script = "cluster 3\noption settle_limit 20\npreset elected n1\n"
    found = causes(
        t, "native", script + 'repeat 30\npropose n1 "add 1"\nheartbeat n1\nend\nsettle\n'
    )
    check(found == [("differs", "a command reaches its limit of events")], found)


def two_crashes(t, flags):
    """Returns the findings of a plug-in with two crashes, of which the first is known."""
    first = (ON_APPEND, "if (r->last == 4 && r->term < 3) abort();")
    second = (ON_VOTE, "if (r->term == 3) abort();")
    engine = plugin(t, "mine", flags, first=first)
    fuzz(t, "--engine", engine, "--seeds", "1..30", "--found", "accepted")
    shutil.rmtree(t.path("mine"))
    engine = plugin(t, "mine", flags, first=first, second=second)
    findings, _ = fuzz(t, "--engine", engine, "--seeds", "1..30", "--known", "accepted")
    return engine, sorted(findings, key=lambda finding: finding["known"])


@pytest.mark.slow
@pytest.mark.long
def test_a_known_crash_hides_no_crash_at_another_line(t):
    if not shutil.which("addr2line"):
        pytest.skip("addr2line is not installed")
    engine, (new, known) = two_crashes(t, "-g -O0")
    lines = t.lines("mine/raft.c")
    for finding, condition in ((new, "r->term == 3"), (known, "r->last == 4")):
        number = int(re.match(r"raft\.c:(\d+): the engine 'mine' died", finding["message"])[1])
        check(condition in lines[number - 1] and finding["known"] == (finding is known), finding)
    shown = t.wavetank("run", "--engine", engine, known["file"])
    shown.expect(1, out=["Backtrace:", "at on_append (raft.c:", "at receive (mine.c:"])


@pytest.mark.slow
@pytest.mark.long
def test_the_templates_own_flags_keep_two_faults_apart(t):
    if not shutil.which("addr2line"):
        pytest.skip("addr2line is not installed")
    first = (ON_APPEND, "if (r->last == 4) abort();")
    engine = plugin(t, "mine", first=first, second=(ON_VOTE, "if (r->term == 3) abort();"))
    subprocess.run(["make", "-sBC", t.path("mine")], check=True, capture_output=True)
    check(len(fuzz(t, "--engine", engine, "--seeds", "1..30")[0]) == 2, "they share a cause")


@pytest.mark.slow
@pytest.mark.long
def test_a_record_with_an_outdated_cause_still_matches_known_files(t):
    engine = ("--engine", plugin(t, "mine", first=(ON_APPEND, "if (r->last == 4) abort();")))
    (finding,), _ = fuzz(t, *engine, "--seeds", "1..30", "--shard", "1/1", "--found", "shard")
    record = t.read("shard/shard-1-of-1.json").replace(finding["cause"], "engine failure: old")
    t.write("old/shard-1-of-1.json", record)
    (merged,), _ = fuzz(t, "--merge", "old", *engine, "--known", "shard", code=0)
    check(merged["known"] and merged["runs"] == finding["runs"], merged)


@pytest.mark.slow
@pytest.mark.long
def test_crashes_stay_apart_without_debug_information(t):
    _, (new, known) = two_crashes(t, "-O0 -s")
    check(re.match(r"mine\.so\+0x\w+: ", new["message"]) and known["known"], (new, known))


@pytest.mark.slow
@pytest.mark.long
def test_one_crash_in_two_calls_is_one_cause(t):
    save = "static void save(raft *r, uint64_t term, int vote)\n{\n"
    engine = plugin(t, "mine")
    t.write("mine/raft.c", t.read("mine/raft.c").replace(save, save + "if (r->id == 2) abort();"))
    subprocess.run(["make", "-sBC", t.path("mine")], check=True, capture_output=True)
    for call, script in (("timer", "timeout n2"), ("receive", "elect n1")):
        name = t.scenario(f"{call}.scenario", f"cluster 3\n{script}\n")
        t.wavetank("run", "--engine", engine, name).expect(1, out=f"died in {call}()")
    found = causes(t, engine, ELECTED, "--scenarios", "timer.scenario")
    check(found == [("crash", "engine failure")], found)


@pytest.mark.slow
@pytest.mark.long
def test_a_programs_crash_has_the_place_of_its_stack_trace(t):
    t.write("mock.py", DYING)
    t.scenario("a.scenario", "cluster 1\ntimeout n1\n")
    options = ("--json", "--engine", f"{shlex.quote(sys.executable)} -S mock.py", "a.scenario")
    for place, stack in STACKS.items():
        t.write("stack.txt", stack)
        finding = json.loads(t.wavetank("shrink", *options).expect(1).out)
        check(finding["message"].startswith(f"{place}: "), finding)
        check(re.fullmatch(f"engine failure: at {place} .*out of range", finding["cause"]), finding)


@pytest.mark.slow
def test_a_quoted_value_does_not_split_a_crash(t):
    t.write("mock.py", DYING)
    t.scenario("a.scenario", "cluster 1\ntimeout n1\n")
    options = ("--json", "--engine", f"{shlex.quote(sys.executable)} -S mock.py", "a.scenario")
    found = []
    for error in ("KeyError: 'left'", 'KeyError: "it\'s right"', "ValueError: can't: 'left'"):
        t.write("stack.txt", STACKS["log.py:40"].replace("IndexError: out of range", error))
        finding = json.loads(t.wavetank("shrink", *options).expect(1).out)
        check(finding["message"].endswith(error), finding)
        found.append(finding["cause"])
    check(found[0] == found[1] != found[2], found)


@pytest.mark.slow
@pytest.mark.long
def test_no_progress_is_divided_by_what_blocks_it(t):
    bugs = {
        "has the entries, but does not answer": (ON_APPEND, "if (m->n && r->last >= 2) return;"),
        "commit an entry that a quorum has": (ON_REPLY, "if (r->last > 2) return;"),
        "does not acknowledge them": (ON_ANSWER, f"if (r->last > 2) {{ {SAYS_ZERO} }}"),
        "candidates get no answers": (ON_VOTE, "if (m->term > 1) return;"),
    }
    files = set()
    for number, (blocker, bug) in enumerate(bugs.items()):
        engine = plugin(t, f"bug{number}", bug=bug)
        options = ("--engine", engine, "--seeds", "1..8", "--found", f"found{number}")
        findings, _ = fuzz(t, *options)
        check(any(finding["message"].endswith(blocker) for finding in findings), findings)
        check(len(findings) <= 2, findings)
        files |= {Path(finding["file"]).name for finding in findings}
    check(len(files) >= len(bugs), files)


@pytest.mark.slow
@pytest.mark.long
def test_an_engine_that_is_not_deterministic_is_a_crash_cause(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    engine = f"{shlex.quote(sys.executable)} -B mine/main.py"
    check(causes(t, engine, ELECTED, seeds="1..2") == [], "the template is deterministic")
    random_terms = "self.term + 1 + __import__('os').urandom(1)[0],"
    t.write("mine/raft.py", t.read("mine/raft.py").replace("self.term + 1,", random_terms))
    wanted = [("crash", "the engine is not deterministic")]
    for script, seeds in ((ELECTED, "none"), ("cluster 1\n", "1..4")):
        check(causes(t, engine, script, seeds=seeds) == wanted, script)
    declared = t.read("mine/main.py").replace(", reset=True", ", deterministic=False")
    t.write("mine/main.py", declared)
    check(causes(t, engine, ELECTED) == [], "it has declared that")


def test_a_skipped_timer_of_the_answering_leader_is_a_clock_fault(t):
    needs_bugs(t)
    script = "cluster 3\noption lease_reads on\n{}elect n1\nheartbeat n1\nsettle\n"
    script += "transfer n1 -> n2\ndeliver n1 -> n2\nisolate n1\nsettle\n{}"
    script += 'read n1 "get" lease\n'
    bug = ("--bug", "lease_survives_transfer")
    fair = [("safety", "linearizable, with a lease during a transfer")]
    check(causes(t, "native", script.format("", ""), *bug) == fair, "no timer is skipped")
    found = causes(t, "native", script.format("timeout n3\nsettle\n", ""), *bug)
    check(found == fair, f"the timer was skipped before it led: {found}")
    found = causes(t, "native", script.format("", "pause n1\nadvance 60ms\nresume n1\n"), *bug)
    check([grade for grade, _ in found] == ["differs"] and "clock" in found[0][1], found)
    found = causes(t, "native", script.format("", "advance 60ms\n"), *bug)
    check(found == fair, f"its timer fires: {found}")


def test_a_skipped_timer_excuses_no_read_without_a_lease(t):
    needs_bugs(t)
    script = "cluster 3\noption lease_reads on\npreset elected n1\nisolate n1\nelect n2\n"
    found = causes(t, "native", script + 'read n1 "get"\nsettle\n', "--bug", "read_unconfirmed")
    check(found == [("safety", "linearizable")], found)


@pytest.mark.slow
def test_a_search_finds_a_stale_lease_without_a_clock_fault_and_counts_the_others(t):
    needs_bugs(t)
    bug = ("--bug", "lease_ignores_drift")
    (finding,), summary = fuzz(t, *bug, "--seeds", "501..1000")
    check(summary["excused"] > 0, summary)
    found = causes(t, "native", t.read(finding["file"]), *bug)
    check(found == [("safety", "linearizable, with leases")], f"shrinking made it unfair: {found}")


SNAPSHOT_MISTAKES = {
    "keeps_tail": {
        "save": (
            "        r->io->install(r->program, s);",
            "raft_entry tail[256]; uint32_t n = 0; for (; n < 256 && s->index + n < r->last; n++)"
            "{ tail[n] = r->log[s->index + n + 1]; r->log[s->index + n + 1].data = NULL; }",
        ),
        "keep": ("    }\n    on_append(r, &(raft", "if (n) append(r, s->index + 1, tail, n);"),
    },
    "skips_append": {
        "skip": ("    if (yes && known < m->n)", "if (m->index < r->snapshot.index) known = m->n;")
    },
}


@pytest.mark.slow
@pytest.mark.long
def test_two_common_snapshot_mistakes_show_in_many_runs(t):
    for name, changes in SNAPSHOT_MISTAKES.items():
        findings, _ = fuzz(t, "--engine", plugin(t, name, "-O0", **changes), "--seeds", "1..460")
        runs = sum(finding["runs"] for finding in findings)
        print(f"# {name}: {runs} of 460 runs")
        check(runs >= 20, findings)


@pytest.mark.slow
@pytest.mark.long
def test_synchronous_writes_leave_no_write_to_tear(t):
    engine = plugin(t, "mine")
    head = "const sim_engine wavetank_engine = {"
    unreached = fuzz(t, "--engine", engine, "--seeds", "1..1", code=0)[1]["never_reached"]
    check("a torn write" in unreached, unreached)
    t.write(
        "mine/mine.c", t.read("mine/mine.c").replace(head, head + ".synchronous_writes = true,")
    )
    subprocess.run(["make", "-sBC", t.path("mine")], check=True, capture_output=True)
    unreached = fuzz(t, "--engine", engine, "--seeds", "1..1", code=0)[1]["never_reached"]
    check(not {"a torn write", "a write lost in a crash"} & set(unreached), unreached)


@pytest.mark.slow
@pytest.mark.long
def test_a_stale_durable_index_shows_when_the_repaired_server_leads(t):
    """The cause is made known beforehand, because shrinking would take most of the time."""
    t.wavetank("new", "--engine", "go", "mine").expect(0)
    lowering = "\tr.durable = min(r.durable, last-1)\n"
    t.write("mine/raft/raft.go", t.read("mine/raft/raft.go").replace(lowering, ""))
    go(t, "mine", "build", "-o", "engine")
    cause = "Committed stays: committed; too few disks hold it"
    t.write("known/a.scenario", f"# Cause for --known while this passes: {cause}\ncluster 1\n")
    options = ("--engine", "mine/engine", "--seeds", "81..140", "--known", "known", "-j1")
    findings, _ = fuzz(t, *options, code=0)
    check([finding["cause"] for finding in findings] == [cause], findings)


def test_a_refused_step_down_after_a_jump_of_the_clock_leaves_the_run_repeatable(t):
    needs_bugs(t)
    result = t.wavetank("fuzz", "--bug", "half_is_quorum", "--seeds", "5062..5062")
    assert "not repeatable" not in result.out


@pytest.mark.slow
def test_a_message_loses_an_event_number_that_is_cut_off_but_no_other_words(t):
    t.write("dying.py", DYING)
    t.write("stack.txt", "thread 'main' (7) panicked at log.rs:6:1:\nfull (event queue) (event 12")
    (finding,), _ = fuzz(t, "--engine", f"{sys.executable} -S dying.py", "--seeds=1..1")
    assert finding["message"].endswith(": full (event queue)")

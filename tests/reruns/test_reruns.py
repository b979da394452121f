"""What the reruns of a failed line print, where they print it, and what they must not cost."""

import re
import subprocess

import pytest
from harness import Case
from lsp_session import opened, session
from python_templates import WAITS_FOR_ALL, python_library
from rerun_cases import (
    CASES,
    DEAF_LEADER,
    DISRUPTION,
    ITS_CHANGES,
    NEVER_DEPOSED,
    ONE_IS_MISSING,
    changes,
)
from rerun_changes import HEADING, changes_in, reports_in

# It fails on every engine, and n3 learns of the second commit only in a rerun.
CUT_OFF = 'cluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\nconverge\nexpect n3 commit 2\n'


@pytest.mark.parametrize("name", CASES)
def test_the_changes(t: Case, name: str) -> None:
    text, wanted = CASES[name]
    assert changes(t, text) == wanted


@pytest.mark.slow
def test_the_paragraph_follows_why_it_waits_and_is_left_out_when_empty(t: Case) -> None:
    t.write("x.scenario", DISRUPTION)
    t.write("wrong.scenario", CASES["a wrong value"][0])
    for arguments in [], ["--verbose"], ["--keep-going"], ["--junit", "x.xml"]:
        out = t.wavetank("run", *arguments, "x.scenario").expect(1).out
        assert re.search(rf"\nWhy it failed\n(  .*\n)+It passes .*\n\n{HEADING}\n", out), out
    assert ITS_CHANGES[0] in t.read("x.xml")
    t.wavetank("run", "wrong.scenario").expect(1, not_out=HEADING)


def test_a_wait_comes_first_and_the_end_of_a_fault_last(t: Case) -> None:
    text = "cluster 3\nelect n1\nlink n1 -> n2 n3 latency 100ms\nadvance 60ms\n"
    *first, last = changes(t, text + 'propose n1 "add 1" as w\nawait w ok within 90ms\n')
    assert first[0].startswith("with `await w ok within 270ms`"), first
    assert last.startswith("with `link n1 -> n2 n3 ok`")


def test_a_quiet_run_makes_reruns_only_for_its_junit_file(t: Case) -> None:
    t.write("x.scenario", DISRUPTION)
    t.wavetank("run", "-q", "x.scenario").expect(1, "Why it failed", not_out=[HEADING, "reruns"])
    t.wavetank("run", "-q", "--junit", "x.xml", "x.scenario").expect(1)
    assert HEADING in t.read("x.xml")


def test_a_guard_from_the_command_line_can_be_turned_off(t: Case) -> None:
    text = "cluster 3\nelect n1\ncut n1 <-> n2\nawait n3 term at least 2 within 2s\n"
    assert "with `option disruption_guard off`" in changes(t, text, "--option", "check_quorum=on")


def test_options_of_the_command_line_count(t: Case) -> None:
    found = changes(t, NEVER_DEPOSED, "--option", "check_quorum=on")
    assert found == ["without `--option check_quorum=on`"]
    assert not changes(t, DEAF_LEADER, "--option", "check_quorum=off")


def test_a_users_text_stays_plain(t: Case) -> None:
    t.write("a\x1b]0;b/link.inc", 'define write\n  propose n1 "add 1" as w\n  expect w ok\nend\n')
    t.write("a\x1b]0;b/x.scenario", 'include "link.inc"\ncluster 3\nelect n1\nwrite\n')
    found = changes_in(t.wavetank("run", "--no-trace", "a\x1b]0;b/x.scenario").expect(1).out)
    assert found == [r"with `settle` before line 3 of a\x1b]0;b/link.inc"]


# ---- luck ----------------------------------------------------------------------------------------


def test_a_winner_by_luck_points_to_let(t: Case) -> None:
    [found] = changes(t, "cluster 5\nelect n1\ncrash n1\nawait n2 leader within 2s\n")
    seed = re.fullmatch(r"with seed (\d+) .*: the winner depends on the seed; .*`let .*", found)
    assert seed, found
    t.wavetank("run", "--seed", seed[1], "x.scenario").expect(0)


def test_a_time_by_luck_does_not_point_to_let(t: Case) -> None:
    t.write("x.scenario", "cluster 3\nawait leader within 190ms\n")
    wait, seed = changes_in(t.wavetank("run", "--seeds", "1..20", "x.scenario").expect(1).out)
    assert seed.endswith(": the result depends on the seed"), seed
    assert wait == "with `await leader within 570ms` in place of line 2: it holds after 237ms"


# ---- faults without an effect --------------------------------------------------------------------


def test_a_fault_without_an_effect_is_no_change(t: Case) -> None:
    text = 'cluster 5\nelect n1\npartition n1 n2 | others\npropose n1 "add 5" as w\nsettle\n'
    assert not changes(t, text + 'crash n1\nheal\nelect n2\nconverge\nexpect n3 state "0"\n')


# ---- other engines -------------------------------------------------------------------------------


@pytest.mark.slow
def test_the_engines_do_not_differ_if_the_core_is_only_lucky(t: Case) -> None:
    engine = python_library(t, "mine", "")
    for node in "n1", "n2", "n3", "n4", "n5":
        text = f"cluster 5\nawait leader within 2s\nexpect {node} leader\n"
        t.write(f"all/{node}.scenario", text)
    assert "passed  " in t.wavetank("run", "all").out
    t.wavetank("run", *engine, "all").expect(1, out="with seed", not_out="the built-in Raft")


@pytest.mark.slow
def test_no_edit_hides_the_bug_of_a_library(t: Case) -> None:
    engine = python_library(t, "mine", WAITS_FOR_ALL)
    for text in ONE_IS_MISSING, "engine mine\n" + ONE_IS_MISSING:
        t.wavetank("run", *engine, t.write("x.scenario", text)).expect(
            1, out="The scenario passes on the built-in Raft", not_out="What would make it hold"
        )


@pytest.mark.usefixtures("planted_bugs")
def test_no_edit_hides_a_planted_bug(t: Case) -> None:
    text = "cluster 3\nelect n1\nexpect n1 commit 1\n"
    assert changes(t, text, "--bug", "no_noop") == ["with no planted bug"]
    assert changes(t, f"bug no_noop\n{text}") == ["with no planted bug"]
    assert changes(t, DISRUPTION, "--bug", "vote_twice") == ITS_CHANGES


@pytest.mark.slow
@pytest.mark.long
def test_reruns_add_nothing_to_the_trace_or_the_engine_log(t: Case) -> None:
    engine = python_library(t, "mine", "")
    assert changes(t, CUT_OFF, *engine, "--engine-log", "with.log") == [
        "with `heal n3` before line 5"
    ]
    trace = t.read("out/json/x.trace.jsonl")
    t.wavetank("run", *engine, "--engine-log", "without.log", "--annotate", "x.scenario").expect(1)
    assert t.read("out/json/x.trace.jsonl") == trace
    assert t.read("with.log") == t.read("without.log")


@pytest.mark.slow
@pytest.mark.usefixtures("plugin_crashes")
@pytest.mark.parametrize("deed", ["abort()", "raise(SIGKILL)", "for (;;) pause()"])
def test_a_rerun_that_crashes_or_hangs_does_not_cost_the_report(t: Case, deed: str) -> None:
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    head = "void raft_receive(raft *r, const raft_message *m)\n{"
    signs = 'puts("trapped"); fclose(fopen("met", "w"));'
    trap = f"if (r->id == 3 && m->commit == 2) {{ {signs} {deed}; }}"
    includes = "".join(f"#include <{name}.h>\n" for name in ("signal", "stdio", "stdlib", "unistd"))
    t.write("mine/raft.c", includes + t.read("mine/raft.c").replace(head, head + trap))
    subprocess.run(["make", "-C", t.path("mine"), "CFLAGS=-O0"], check=True, capture_output=True)
    t.write("x.scenario", CUT_OFF)
    r = t.wavetank("run", "--engine", "mine/mine.so", "--engine-timeout", "1", "x.scenario")
    r.expect(1, out=["expected n3 commit 2", "Why it failed", "What next"], not_out="trapped")
    assert t.exists("met")
    assert not changes_in(r.out)
    assert not r.err


# ---- budgets -------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("seconds", [2, 60])
def test_the_reruns_of_a_library_are_a_few_runs_or_few_events(t: Case, seconds: int) -> None:
    """The library counts the messages that it receives, in all of its processes."""
    t.wavetank("new", "--engine", "c", "mine").expect(0)
    head = "void raft_receive(raft *r, const raft_message *m)\n{"
    count = 'static int fd; fd = fd ? fd : open("calls", O_WRONLY | O_APPEND); write(fd, "x", 1);'
    includes = "#include <fcntl.h>\n#include <unistd.h>\n"
    t.write("mine/raft.c", includes + t.read("mine/raft.c").replace(head, head + count))
    subprocess.run(["make", "-C", t.path("mine"), "CFLAGS=-O0"], check=True, capture_output=True)
    t.write("x.scenario", f"cluster 3\nelect n1\nadvance {seconds}s\nexpect n1 term 9\n")
    calls = []
    for options in ["--annotate"], []:
        t.write("calls", "")
        t.wavetank("run", "--engine", "mine/mine.so", *options, "x.scenario").expect(1)
        calls.append(len(t.read("calls")))
    assert calls[0] < calls[1] <= max(4 * calls[0], calls[0] + 15000)


@pytest.mark.slow
def test_the_budget_of_the_command_does_not_depend_on_the_jobs(t: Case) -> None:
    faults = "".join(f"skew n2 +{i}us\n" for i in range(1, 33))
    for i in range(100):
        t.write(f"all/{i:02}.scenario", f"cluster 3\n{faults}crash n2\nexpect n2 up\n")
    outs = []
    for jobs in "1", "7":
        r = t.wavetank("run", "--no-trace", "--jobs", jobs, "--junit", "x.xml", "all").expect(1)
        outs.append(r.out.rsplit("(", 1)[0])
        assert t.read("x.xml").count(HEADING) == r.out.count(HEADING)
    assert outs[0] == outs[1]
    served = [bool(changes_in(report)) for report in reports_in(outs[0]).values()]
    assert served == sorted(served, reverse=True)
    assert 25 <= sum(served) < len(served)
    assert f"spent before the last {served.count(False)} failures" in outs[0]


# ---- the debugger and the editor -----------------------------------------------------------------


def why(t: Case, keys: str, *arguments: str) -> str:
    path = "out/json/x.trace.jsonl"
    return t.wavetank("replay", "--step", *arguments, path, stdin=f"{keys}\n:why\n").expect(0).out


@pytest.mark.parametrize("name", ["a fault and an option", "elect", "never"])
def test_the_debugger_shows_them_at_the_failure(t: Case, name: str) -> None:
    text, wanted = CASES[name]
    changes(t, text)
    assert changes_in(why(t, "f")) == wanted
    assert name == "never" or "Why it " in why(t, "f")
    assert HEADING not in why(t, "g 5")


def test_the_debugger_reruns_the_stored_scenario_with_its_settings(t: Case) -> None:
    wanted = changes(t, NEVER_DEPOSED + 'note "on"\n', "-k", "--option", "check_quorum=on")
    t.write("x.scenario", "")
    assert changes_in(why(t, "f")) == wanted


def test_the_debugger_is_silent_if_the_scenario_runs_differently_now(t: Case) -> None:
    changes(t, DISRUPTION)
    path = "out/json/x.trace.jsonl"
    t.write(path, t.read(path).replace("advance 1s\\n", "advance 3s\\n", 1))
    assert HEADING not in why(t, "f")


@pytest.mark.slow
@pytest.mark.long
def test_the_debugger_needs_the_engine(t: Case) -> None:
    engine = python_library(t, "mine", WAITS_FOR_ALL)
    assert not changes(t, ONE_IS_MISSING, *engine)  # the report begins with where the runs part
    assert changes_in(why(t, "f", *engine)) == ["on the built-in Raft, in place of this engine"]
    out = why(t, "f")
    assert "Why it failed" in out
    assert HEADING not in out


def test_the_editor_shows_them_at_the_failed_line(t: Case) -> None:
    for text, wanted in (CASES["a fault and an option"], CASES["a combination"]):
        [reply] = session(t, opened(t, text))
        [diagnostic] = reply["params"]["diagnostics"]
        assert diagnostic["range"]["start"]["line"] == text.count("\n") - 1
        assert changes_in(diagnostic["message"]) == wanted


def test_a_picture_of_a_stored_trace_has_the_same_reason_as_the_report(t: Case) -> None:
    path = t.write("a.scenario", "cluster 3\nelect n1\nisolate all\nawait n1 last 5 within 1s\n")
    words, trace = "No side has a majority", "out/json/a.trace.jsonl"
    t.wavetank("run", path).expect(1, out=words)
    t.wavetank("render", "--summary", "--text", trace).expect(0, out=words)
    t.wavetank("render", "--summary", "--mermaid", trace).expect(0)
    assert words in " ".join(t.read("out/summary/a.mmd").replace("<br/>", " ").split())

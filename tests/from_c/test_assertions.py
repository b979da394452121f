"""What the assertions of wavetank_check.h print and write.  assertions.c is the test program."""

import subprocess
from pathlib import Path

import pytest
from build_folder import ROOT, built, compiler, has_target, link_flags
from harness import Case

ELECTS = "cluster 3\nelect n1\n"
TRACE = "out/json/text.trace.jsonl"


def run(t: Case, case: str, code: int = 1, **variables: str) -> str:
    if not has_target("tests/c_assertions"):
        pytest.skip("Check is not installed")
    done = subprocess.run(
        [built("tests/c_assertions")],
        cwd=t.folder,
        env=t.environment(CK_RUN_CASE=case, WAVETANK=None, **variables),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == code, done.stdout
    return done.stdout


@pytest.mark.parametrize("fork", ["yes", "no"])
def test_a_passing_test_writes_nothing_and_leaves_the_process_as_it_was(t: Case, fork: str) -> None:
    t.write("steps.inc", "define lead\n  elect n1\nend\n")
    t.write("includes.scenario", 'include "steps.inc"\ncluster 3\nlead\nexpect n1 leader\n')
    output = run(t, "passes", 0, CK_FORK=fork)
    assert "candidate" in output and "@pre_vote=on.scenario: not applicable" in output
    assert not t.exists("out")


@pytest.mark.slow
def test_the_report_and_the_trace_are_those_of_wavetank_run(t: Case) -> None:
    text = ELECTS + 'isolate n3\npropose n1 "add 1"\nsettle\nexpect n3 commit 2\n'
    output = run(t, "text", TEXT=text)
    trace = Path(t.path(TRACE)).read_text("utf-8")
    sources = Path(ROOT, "sim/engines/new/c").glob("*.c")
    words = [*compiler(), f"-I{ROOT}", "-shared", "-fPIC", "-o", "mine.so", *sources, *link_flags()]
    subprocess.run(words, cwd=t.folder, check=True)
    usual = t.wavetank("run", "--engine", "./mine.so", t.write("text.scenario", text)).expect(1).out
    report = usual[usual.index("text.scenario:6:") : usual.index("What next")]
    assert report.count("\n") > 8 and report in output
    assert trace == Path(t.path(TRACE)).read_text("utf-8")


@pytest.mark.parametrize(
    ("text", "fault", "words", "has_trace"),
    [
        (ELECTS + "expect n1 term 7\n", "", "line 3: expected n1 term 7, found n1 term 1", True),
        (ELECTS + "expect n1 term 7\n", "unrepeatable", "What next", True),
        (ELECTS + "crash n3\nrestart n3\n", "forgets", " violated", True),
        (ELECTS, "crashes", "died in timer(): Aborted", True),
        (ELECTS + "expect n1 term 7\n", "varies", "not deterministic", False),
        (ELECTS, "varies", "not deterministic", False),
        (ELECTS, "incomplete", "its engine has no 'receive'", False),
        (ELECTS + "transfer n1 -> n2\n", "", "not applicable: line 3", False),
        ("cluster 3\nelect n9\n", "", "text.scenario:2:7: there is no node 'n9'", False),
    ],
)
def test_a_failure(t: Case, text: str, fault: str, words: str, has_trace: bool) -> None:
    assert words in run(t, "text", TEXT=text, FAULT=fault)
    assert t.exists(TRACE) == has_trace


@pytest.mark.parametrize("fork", ["yes", "no"])
def test_a_library_that_calls_exit_fails_its_test(t: Case, fork: str) -> None:
    output = run(t, "text", TEXT=ELECTS, FAULT="exits", CK_FORK=fork)
    assert "'my_raft' ended the process with exit() in timer() of n1" in output


def test_a_library_that_ends_without_exit_handlers_fails_the_program(t: Case) -> None:
    assert "in the middle of a run" in run(t, "text", TEXT=ELECTS, FAULT="vanishes")


def test_slow_reruns_are_stopped_before_check_stops_the_test(t: Case) -> None:
    text = "cluster 3\ntimeout n1\nexpect n1 term 7\n"
    output = run(t, "text", TEXT=text, FAULT="slow", CK_DEFAULT_TIMEOUT="0.2")
    assert "actual    n1 term 1" in output and "the reruns were stopped" in output
    assert t.exists(TRACE)


def test_a_repetition_that_takes_too_long_is_named(t: Case) -> None:
    text = "cluster 3\ntimeout n1\ntimeout n1\n"
    output = run(t, "text", 0, TEXT=text, FAULT="slow", CK_DEFAULT_TIMEOUT="0.2")
    assert "not judged: whether the run repeats" in output


def test_a_pass_names_the_lines_that_never_ran(t: Case) -> None:
    text = ELECTS + 'crash n3\nrestart n3\nexpect n1 term 7\nexpect violation "Log Matching"\n'
    assert "text: passed, but line 5 never ran" in run(t, "text", 0, TEXT=text, FAULT="forgets")


def test_a_backtrace_has_the_engines_frames_and_not_the_simulators(t: Case) -> None:
    lines = run(t, "text", TEXT=ELECTS, FAULT="crashes").splitlines()
    assert len([line for line in lines if line.startswith("  at ")]) == 1


def test_every_combination_runs(t: Case) -> None:
    output = run(t, "text", TEXT="with cluster 3 1\ntimeout n1\nexpect n1 candidate\n")
    assert "text@cluster=1.scenario: line 3" in output and "cluster=3" not in output
    assert t.exists("out/json/text@cluster=1.trace.jsonl")


def test_a_trace_replaces_no_file_of_the_user(t: Case) -> None:
    t.write(TRACE, "notes\n")
    output = run(t, "text", TEXT=ELECTS + "expect n1 term 7\n")
    assert "moved aside" in output
    assert t.read(TRACE + ".old") == "notes\n"
    edited = "notes\n" + t.read(TRACE)
    t.write(TRACE, edited)
    output = run(t, "text", TEXT=ELECTS + "expect n1 term 7\n")
    assert "no trace" in output and "What next" not in output
    assert Path(t.path(TRACE)).read_text("utf-8") == edited


@pytest.mark.parametrize("fork", ["yes", "no"])
@pytest.mark.usefixtures("plugin_crashes")
def test_each_failure_by_hand_has_a_report_and_its_own_trace(t: Case, fork: str) -> None:
    reports = run(t, "steps", CK_FORK=fork).split("help notation")[:-1]
    wanted = ["term == 1", "actual    n2 follower", "The risk", "died in timer()"]
    names = ["steps", "steps.2", "steps.3", "steps.4"]
    for report, words, name in zip(reports, wanted, names, strict=True):
        trace = f"out/json/{name}.trace.jsonl"
        assert words in report and "assertions.c:" in report and f"render {trace}" in report
        assert "--verbose" not in report and "n3 " in report  # it has every node's state
        t.wavetank("render", trace).expect(0)
        t.wavetank("replay", trace, "--at", "1").expect(0)


def test_options_are_applied_or_refused(t: Case) -> None:
    assert "call sim_options_default(" in run(t, "options")

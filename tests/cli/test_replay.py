"""wavetank replay: the same again, the first difference, a moment, stepping."""
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check, golden, without_ansi
from screen import Screen

SCENARIO = '''scenario "Two sections"
cluster 3
prepare "A leader"
  timeout n1
  settle
  expect n1 leader term 1
section "A command"
  propose n1 "add 1" as first
  settle
  expect first ok
'''
FAILING = SCENARIO + "  expect n3 term 9\n"


def traced(t, text=SCENARIO):
    t.write("scenarios/a.scenario", text)
    t.wavetank("run", "--quiet", "scenarios")
    return "out/json/a.trace.jsonl"


def test_a_trace_and_a_scenario_replay(t):
    trace = traced(t)
    t.wavetank("replay", trace).expect(0, out=["the same again", "passed", "digest"])
    os.remove(t.path("scenarios/a.scenario"))
    t.wavetank("replay", trace).expect(0, out="the same again")
    t.write("scenarios/a.scenario", FAILING)
    t.wavetank("replay", "scenarios/a.scenario").expect(0, out=["the same again", "failed"])
    t.wavetank("replay", "--seed", "5", trace).expect(2, err="--seed goes with a scenario")


def test_the_first_difference_is_explained(t):
    trace = traced(t)
    lines = t.lines(trace)
    at = next(i for i, line in enumerate(lines) if '"kind":"deliver"' in line.replace(" ", ""))
    lines[at] = re.sub(r'"line": ?\d+', '"line":99', lines[at], count=1)
    t.write("changed.trace.jsonl", "\n".join(lines) + "\n")
    r = t.wavetank("replay", "changed.trace.jsonl").expect(1, out=[
        f"differ from event {at} on (line {at + 1} of the file)", "both", "the trace", "this run",
        "what differs", "line         99, "])
    check(r.err == "", r.err)


def test_another_header_or_footer_is_shown(t):
    trace = traced(t)
    lines = t.lines(trace)
    changed = lines[:-1] + [re.sub(r'"digest": ?"[0-9a-f]{4}', '"digest":"0000', lines[-1])]
    t.write("footer.trace.jsonl", "\n".join(changed) + "\n")
    t.wavetank("replay", "footer.trace.jsonl").expect(1, out="differ in the footer")
    changed = [lines[0].replace("Two sections", "Too sections", 1)] + lines[1:]
    t.write("header.trace.jsonl", "\n".join(changed) + "\n")
    t.wavetank("replay", "header.trace.jsonl").expect(1, out="differ in the header")


def test_any_moment_can_be_shown(t):
    trace = traced(t)
    n = len(t.lines(trace)) - 2
    for seq in (0, 1, n // 2, n):
        t.wavetank("replay", "--at", str(seq), trace).expect(
            0, out=[f"Nodes after event {seq} of {n}", "n1", "n3", "Queue"])
    t.wavetank("replay", "--at", str(n + 1), trace).expect(2, err=f"from 0 to {n}")
    t.wavetank("replay", "--at", "x", trace).expect(2, err="--at wants a whole number")
    golden("moment.txt", t.wavetank("replay", "--at", "10", trace).expect(0).out)


def test_stepping_takes_commands_line_by_line(t):
    trace = traced(t)
    n = len(t.lines(trace)) - 2
    r = t.wavetank("replay", "--step", trace, stdin="n\n\np\ng 9\nN\nP\ns\nS\nc\nq\nn\n")
    r.expect(0)
    places = [int(x) for x in re.findall(r"^event (\d+) of", r.out, re.M)]
    check(places[:5] == [1, 2, 3, 2, 9], places)
    check(len(places) == 10, places)
    t.wavetank("replay", "--step", trace, stdin="g 0\n").expect(2, out="there is no event '0'")
    t.wavetank("replay", "--step", trace, stdin="zap\n").expect(2, out="no command 'zap'")
    t.wavetank("replay", "--step", trace, stdin="p\n").expect(0, out="this is the first event")
    t.wavetank("replay", "--step", trace, stdin=">\nn\n").expect(
        0, out=[f"event {n} of {n}", "this is the last event"])
    t.wavetank("replay", "--step", trace, stdin="h\n").expect(
        0, out=["next message or section", "q", "the cause"])
    t.wavetank("replay", "--step", trace, stdin="f\n").expect(0, out="nothing failed")


def test_stepping_searches_and_wraps_around(t):
    trace = traced(t)
    r = t.wavetank("replay", "--step", trace, stdin="/ add 1\n/\n/ nothing like it\n").expect(
        0, out="'nothing like it' is nowhere")
    places = [int(x) for x in re.findall(r"^event (\d+) of", r.out, re.M)]
    check(places[1] > 1 and places[2] > places[1], places)
    t.wavetank("replay", "--step", trace, stdin=">\n/ n1\n").expect(
        0, out="searched on from the start")


def test_stepping_goes_to_the_failure_and_its_cause(t):
    trace = traced(t, FAILING)
    n = len(t.lines(trace)) - 2
    r = t.wavetank("replay", "--step", trace, stdin="f\nc\n").expect(0)
    places = [int(x) for x in re.findall(r"^event (\d+) of", r.out, re.M)]
    check(places[1] >= n - 1, places)
    t.wavetank("replay", "--step", "--at", "12", trace).expect(0, out=f"event 12 of {n}")


@pytest.mark.slow
def test_why_an_expectation_failed_is_an_event(t):
    cases = [("n3 term 9", "n3  term 0 -> 1"),
             ("n2 follower vote n3", "n2  votes for n1 in term 1"),
             ("first failed", "response R1 first ok"),
             ("n1 n3 follower", "n1  candidate -> leader"),
             ("all log \"1@1\"", "n1  append 2@1"),
             ("leader n2", "n1  candidate -> leader"),
             ("n2 role_changes 7", "no cause was found")]
    cases += [("leader", "n1  crash")]
    for expected, why in cases:
        gone = "  crash n1\n  crash n2\n" if expected == "leader" else ""
        trace = traced(t, SCENARIO + gone + f"  expect {expected}\n")
        r = t.wavetank("replay", "--step", trace, stdin="f\n").expect(0)
        reason = re.findall(r"^  ((?:caused by|no cause).*)", r.out, re.M)[-1]
        check(why in reason, f"{expected}: {reason}")
        report = t.wavetank("run", "--verbose", "scenarios").expect(1).out
        told = report.partition("How it came to this")[2]
        words = why.split("  ")[-1].replace("term 0 -> 1", "in term 1")
        check(words in told or (not told and why == "no cause was found"), (reason, told))


def test_the_report_tells_why_what_was_awaited_never_came(t):
    t.scenario("a.scenario", "cluster 3\npartition n1 | others\nawait leader n1 within 1s\n")
    t.wavetank("run", "--verbose", "a.scenario").expect(
        1, out=["How it came to this", "  leader n2", "candidate -> leader"])
    t.scenario("a.scenario", "cluster 3\npartition n1 | others\nnever leader n2 within 1s\n")
    t.wavetank("run", "--verbose", "a.scenario").expect(
        1, out=["it came to hold: leader n2", "How it came to this", "candidate -> leader"])


@pytest.mark.slow
def test_what_failed_is_told_where_it_failed(t):
    """In the picture and in the debugger, also of what was awaited and of a command."""
    for line, found in (("await leader n1 within 1s", "expect leader n1: FAILED, leader n2"),
                        ("settle until n1 leader", "expect n1 leader: FAILED, n1 follower"),
                        ("never n2 leader within 1s", "expect never n2 leader: FAILED, n2 leader"),
                        ("deliver n1 -> n2", "no message n1 -> n2 is in flight")):
        t.scenario("a.scenario", f"cluster 3\npartition n1 | others\n{line}\n")
        t.wavetank("run", "--svg", "a.scenario").expect(1)
        t.wavetank("replay", "--step", "out/json/a.trace.jsonl", stdin="f\n").expect(0, out=found)
        check("FAILED" not in found or "Expectation failed" in t.read("out/svg/a_1.svg"), line)


def test_a_recorded_message_came_from_its_sender(t):
    recording = os.path.join(ROOT, "docs", "examples", "recording.trace.jsonl")
    r = t.wavetank("replay", "--step", recording, stdin="/deliver\nc\nc\n").expect(
        0, out=["its cause was not recorded", "its cause was not recorded"])
    check(re.search(r"  deliver #(\d+) .*\n  caused by E\d+ .*  send #\1 ", r.out), r.out)


def test_a_scenario_steps_without_being_written(t):
    t.write("scenarios/a.scenario", FAILING)
    t.wavetank("replay", "--step", "scenarios/a.scenario", stdin="f\n").expect(0, out="term 9")
    check(not t.exists("out"), "it was written")


def test_the_screen_is_walked_with_keys(t):
    trace = traced(t, FAILING)
    n = len(t.lines(trace)) - 2
    s = Screen(t, 24, 80, "replay", "--step", "--at", "1", trace)
    first = s.wait_for(f"event 1 of {n}")
    check("Two sections" in first, first)
    s.press("n", f"event 2 of {n}")
    s.press(" ", f"event 3 of {n}")
    s.press("\x1b[C", f"event 4 of {n}")
    s.press("\x1b[D", f"event 3 of {n}")
    s.press("g9\r", f"event 9 of {n}")
    s.press("f", "term 9")
    s.press("h", "next message or section")
    s.press("x", "q quit")
    s.press("/add 1\r", "add 1")
    s.press("<", f"event 1 of {n}")
    s.press("p", "this is the first event")
    os.write(s.fd, b"q")
    code, rest = s.end()
    check(code == 0, f"exit code {code}")
    check("\x1b[?1049l" in rest and "\x1b[?25h" in rest, f"the terminal is not restored: {rest!r}")


def test_the_screen_fits_its_terminal(t):
    trace = traced(t)
    for rows, columns in ((24, 80), (10, 40), (50, 200), (6, 40), (3, 10), (1, 10)):
        s = Screen(t, rows, columns, "replay", "--step", trace)
        s.wait_for("\x1b[H")
        os.kill(s.pid, signal.SIGWINCH)
        s.wait_for("\x1b[H")
        os.write(s.fd, b"nnNsq")
        code, rest = s.end()
        check(code == 0, f"{rows}x{columns}: exit code {code}\n{rest}")
        frames = rest.split("\x1b[H")[1:]
        check(frames, rest)
        for frame in frames[-3:]:
            lines = [x.rstrip("\r") for x in without_ansi(frame).split("\n")]
            check(len(lines) <= rows, f"{rows}x{columns}: {len(lines)} lines")
            check(all(len(line) <= columns for line in lines), f"{rows}x{columns}: too wide")
            check(rows < 5 or re.search(r"\bE\d+ ", " ".join(lines)),
                  f"{rows}x{columns}: no event in {lines}")


def test_signals_restore_the_terminal(t):
    trace = traced(t)
    for number, wanted in ((signal.SIGTERM, 130), (signal.SIGINT, 130), (signal.SIGABRT, -6)):
        s = Screen(t, 24, 80, "replay", "--step", trace)
        s.wait_for("event 1 of")
        os.kill(s.pid, number)
        code, rest = s.end()
        check(code == wanted, f"{number}: exit code {code}")
        check("\x1b[?1049l" in rest, f"{number}: the terminal is not restored")


EARLY_SIGNAL = """#define _GNU_SOURCE
#include <poll.h>
#include <signal.h>
int poll(struct pollfd *fds, nfds_t n, int ms)
{
    raise(SIGTERM);
    return ppoll(fds, n, ms < 0 ? 0 : &(struct timespec){ms / 1000, ms % 1000 * 1000000}, 0);
}
"""


def test_a_signal_just_before_the_wait_for_a_key_is_not_lost(t):
    if not shutil.which("cc") or b"/ld-linux" not in Path(PROGRAM).read_bytes():
        pytest.skip("this needs cc and glibc's dynamic loader")
    subprocess.run(["cc", "-shared", "-fPIC", "-o", "early.so", t.write("early.c", EARLY_SIGNAL)],
                   cwd=t.folder, check=True)
    s = Screen(t, 24, 80, "replay", "--step", traced(t),
               env={"LD_PRELOAD": "./early.so", "ASAN_OPTIONS": "verify_asan_link_order=0"})
    s.wait_for("\x1b[?1049l")
    check(s.end()[0] == 130, "another exit code")


def test_who_is_a_member_is_known_from_the_start(t):
    t.scenario("scenarios/a.scenario",
               "cluster 3\nlearner n4\nspare n5\nelect n1\nexpect n4 learner\n")
    t.wavetank("run", "--csv", "scenarios").expect(0)
    trace = "out/json/a.trace.jsonl"
    t.wavetank("replay", "--at", "1", trace).expect(
        0, out=["  n4    learner   0 ", "n1 n2 n3 learners n4"])
    t.wavetank("replay", trace).expect(0, out="the same again")
    header, first = (line.split(",") for line in t.lines("out/csv/a.csv")[:2])
    check(first[header.index("n4_role")] == "learner", "the table has another role")
    check(first[header.index("n5_role")] == "follower", "the table has another role")

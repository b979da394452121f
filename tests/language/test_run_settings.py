"""One story in several settings: `with`, --option, --keep-going and --watch."""

import json
import signal
import subprocess
import sys

import pytest
from harness import PROGRAM, ROOT, check, needs_bugs

STORY = "with cluster 3 5\nwith pre_vote on off\ntimeout n1\nexpect queue 2 or n1 candidate\n"
NAMES = [f"x@cluster={n},pre_vote={switch}" for n in (3, 5) for switch in ("on", "off")]
FAILING = NAMES[2]


def header(t, name):
    trace = f"out/json/{name}.trace.jsonl"
    t.wavetank("replay", trace).expect(0, out="the same again")
    return json.loads(t.lines(trace)[0])


@pytest.mark.slow
def test_each_combination_has_its_own_result_and_trace(t):
    t.write("x.scenario", STORY)
    r = t.wavetank("run", "--junit", "j.xml", "x.scenario")
    r.expect(1, out=["3 passed, 1 failed", "failed       " + FAILING, "x.scenario:4:1"])
    check(t.read("j.xml").count('file="x.scenario"') == 4, t.read("j.xml"))
    for name in NAMES:
        h = header(t, name)
        check(name == f"x@cluster={len(h['nodes'])},pre_vote={h['options']['pre_vote']}", h)
    t.wavetank("run", FAILING + ".scenario").expect(1, out="0 passed, 1 failed")
    t.wavetank("run", "x@cluster=4.scenario").expect(2, err="no combination 'cluster=4'")
    t.wavetank("run", "-", stdin=STORY).expect(1, out=["3 passed", "stdin" + FAILING[1:]])
    header(t, "stdin" + FAILING[1:])
    t.write("x.scenario", ("\u00a0" + STORY).replace("\n", "\r\n").encode("utf-8-sig"))
    t.wavetank("run", "x.scenario").expect(1, out="3 passed, 1 failed")


@pytest.mark.slow
def test_other_subcommands_take_combinations(t):
    t.write("x.scenario", STORY)
    t.wavetank("run", "--every-order", "x.scenario").expect(1, out="3 passed, 1 failed")
    t.wavetank("run", f"found/{FAILING}.scenario").expect(1, out="0 passed, 1 failed")
    t.wavetank("replay", "--at", "1", FAILING + ".scenario").expect(0, out="n5")
    t.wavetank("shrink", "x.scenario").expect(1)
    t.wavetank("run", "found/x-shrunk.scenario").expect(1, out="n1 pre_candidate")
    t.write("held.scenario", "with cluster 3 5\nelect n1\nhold AppendEntries\nconverge\n")
    t.wavetank("fuzz", "held.scenario", "--seeds", "1..50").expect(0)
    t.wavetank("docs", "x.scenario").expect(1)
    check(all(t.exists(f"out/rst/{name}.rst") for name in NAMES), "a page is missing")


@pytest.mark.slow
def test_mistakes_in_any_combination_stop_all(t):
    many = " ".join(map(str, range(1, 41)))
    for text, place, message in [
        ("with cluster 5 3\ncrash n5", "2:7", "no node 'n5'"),
        ("cluster 3\nwith pre_vote on maybe", "2:18", "on or off"),
        ("cluster 3\nwith prevote on", "2:6", "did you mean 'pre_vote'"),
        ("cluster 3\nwith cluster 5", "2:6", "second 'cluster'"),
        ("with cluster 3 3", "1:16", "listed twice"),
        ("with cluster 3 99", "1:16", "at most 64"),
        ("with cluster a b", "1:14", "not a number"),
        ("with cluster", "1:13", "a value is missing"),
        (f"with cluster {many}\nwith seed {many}", "2:1",
         "1600 combinations, and the limit is 1024"),
    ]:
        t.write("x.scenario", text + "\n")
        for command in ("check", "run"):
            r = t.wavetank(command, "x.scenario").expect(2, err=[f":{place}:", message, "= "])
            check(r.err.count("error:") == 1 and not t.exists("out"), r.story())


@pytest.mark.slow
def test_only_what_an_engine_lacks_is_not_applicable(t):
    engine = f"{sys.executable} -B {ROOT}/sim/engines/new/python/main.py"
    t.write("x.scenario", "cluster 3\nwith pre_vote on off\nelect n1\nconverge\n")
    t.write("y.scenario", "cluster 3\nelect n1\nexpect n1 sees n2 match 1\n")
    r = t.wavetank("run", "--engine", engine, ".")
    r.expect(0, out=["1 passed, 0 failed, 2 not applicable", "a leader's view"])


@pytest.mark.slow
def test_an_option_is_overridden_and_recorded(t):
    t.write("y.scenario", "cluster 3\noption pre_vote off\ntimeout n1\nexpect n1 candidate\n")
    t.wavetank("run", "--option", "pre_vote=on", "y.scenario").expect(1, out="n1 pre_candidate")
    h = header(t, "y")
    check(h["options"]["pre_vote"] == "on" and h["overrides"] == ["pre_vote=on"], h)
    t.wavetank("run", "--every-order", "--option", "pre_vote=on", "y.scenario").expect(1)
    t.wavetank("run", "found/y.scenario").expect(1, out="n1 pre_candidate")
    t.write("x.scenario", STORY)
    t.wavetank("run", "--option", "pre_vote=off", "x.scenario").expect(0, out="2 passed")
    check(header(t, "x@cluster=5")["options"]["pre_vote"] == "off", "the override is lost")
    for wrong, hint in [
        ("pre_vote", "NAME=VALUE"),
        ("prevote=on", "'pre_vote'"),
        ("pre_vote=2", "on or off"),
    ]:
        t.wavetank("run", "--option", wrong, "x.scenario").expect(2, err=hint)


def test_keep_going_reports_every_failure(t):
    t.write(
        "x.scenario",
        "cluster 3\nexpect leader\nconverge\nnever leader within 1s\n"
        "await n1 term 9 within 1s\nexpect leader\n",
    )
    places = [f"x.scenario:{line}:" for line in range(2, 7)]
    t.wavetank("run", "x.scenario").expect(1, not_out=places[1:])
    r = t.wavetank("run", "--keep-going", "x.scenario")
    r.expect(1, out=[*places[:4], "3 more failed expectations"], not_out=places[4])
    check(header(t, "x")["keep_going"] == "yes", "the trace lacks the option")
    t.write("x.scenario", "cluster 3\nexpect leader\ndeliver\nexpect leader\n")
    t.wavetank("run", "-k", "x.scenario").expect(1, out=places[:2], not_out=places[2])


def test_keep_going_reaches_a_later_violation(t):
    needs_bugs(t)
    story = "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\nexpect queue 0\nsettle\n"
    t.wavetank("run", "-", stdin=story).expect(1, not_out="Election Safety")
    t.wavetank("run", "-k", "-", stdin=story).expect(1, out=["queue 4", "Election Safety"])
    footer = json.loads(t.lines("out/json/stdin.trace.jsonl")[-1])
    check(footer["result"] == "violation", footer)
    t.wavetank("run", "-k", "-", stdin=story + "expect violation election_safety\n").expect(1)


def test_watch_runs_again_after_each_change(t):
    t.wavetank("run", "--watch", "-").expect(2, err="standard input")
    t.write("s/x.scenario", 'include "../a.inc"\ncluster 3\nact\nexpect leader\n')
    with subprocess.Popen(
        [PROGRAM, "run", "--watch", "s"],
        cwd=t.folder,
        env=t.environment(),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:

        def expect_round(summary):
            output = ""
            for line in process.stdout:
                output += line
                if "watching" in line:
                    break
            check(summary in output, output)

        try:
            expect_round("1 with mistakes")
            t.write("a.inc", "define act\nelect n1\nend\n")
            expect_round("1 passed, 0 failed")
            t.write("a.inc", "define act\ncrash n1\nend\n")
            expect_round("0 passed, 1 failed")
            t.write("s/x.scenario", "cluster 1\n")
            expect_round("1 passed, 0 failed")
            t.write("s/y.scenario", "cluster 1\n")
            expect_round("2 passed, 0 failed")
        finally:
            process.send_signal(signal.SIGINT)
        check(process.wait() == 130, "an interrupt must end it")

"""Each subcommand that plays a scenario takes each setting of a run, and plays the same run.

The reference is the trace that `wavetank run` writes with the setting.
"""

import json
import re

import pytest
from program_help import options

MINE = "python3 mine/main.py"
TWO_VOTES = "cut n1 <-> n2\ntimeout n1\ntimeout n2\nsettle\n"
# The scenario fails with the setting.  Without it, it passes, fails otherwise, or cannot run.
SETTINGS = {
    "seed": (["--seed", "3"], "cluster 3\nseed 2\nawait leader within 5s\nexpect not n2 leader\n"),
    "bug": (["--bug", "vote_twice"], "cluster 3\n" + TWO_VOTES),
    "option": (["--option", "pre_vote=on"], "cluster 3\ntimeout n1\nexpect n1.term == 1\n"),
    "waive": (["--waive", "two_votes"], "cluster 3\nbug vote_twice\n" + TWO_VOTES),
    "keep-going": (["-k"], "cluster 3\nbug vote_twice\nexpect n2 leader\n" + TWO_VOTES),
    "engine": (["--engine", MINE], "engine mine\ncluster 3\nelect n1\nexpect n2 leader\n"),
    "against": (
        ["--against", MINE],
        "cluster 3\noption build old\nelect n1\nexpect n2 leader\n",
    ),
}
TRACE = "out/json/x.trace.jsonl"


def digest_of_run(t, *words):
    done = t.wavetank("run", "-o", "again", *words)
    if done.code > 1 or "not applicable" in done.out:
        return None
    return json.loads(t.lines("again/json/x.trace.jsonl")[-1])["digest"]


def digest_of_replay(t, *words):
    return re.findall(r"digest (\w+)", t.wavetank("replay", *words).out)


def table_of_render(t, *words):
    return t.wavetank("render", "--csv", "-o", "-", *words).out


def verdict_of_diff(t, *words):
    return t.wavetank("diff", *words, TRACE).code


def cause_of_shrink(t, *words):
    return re.findall(r'"cause":"[^"]*"', t.wavetank("shrink", "--json", *words).out)


OBSERVERS = {
    "run": digest_of_run,
    "replay": digest_of_replay,
    "render": table_of_render,
    "diff": verdict_of_diff,
    "shrink": cause_of_shrink,
}


def prepare(t, setting):
    """Returns the words that the setting needs beside it, and its own."""
    words, text = SETTINGS[setting]
    t.write("x.scenario", text)
    if MINE in words:
        t.wavetank("new", "--engine", "python", "mine").expect(0)
    beside = ["--engine", MINE] if setting == "against" else []
    t.wavetank("run", *beside, *words, "x.scenario").expect(1)
    return beside, words


@pytest.mark.slow
@pytest.mark.parametrize("setting", SETTINGS)
def test_every_subcommand_plays_the_run_that_a_setting_describes(t, setting):
    beside, words = prepare(t, setting)
    for name, observe in OBSERVERS.items():
        needs_engine = MINE in words and name in ("run", "replay", "shrink")
        of_trace = observe(t, *(beside + words if needs_engine else []), TRACE)
        assert observe(t, *beside, *words, "x.scenario") == of_trace, name
        assert observe(t, *beside, "x.scenario") != of_trace, name

    t.wavetank("page", "-o", "with.html", *beside, *words, "x.scenario").expect(0)
    without = t.wavetank("page", "-o", "without.html", *beside, "x.scenario")
    assert without.code == 2 or t.read("with.html") != t.read("without.html")


def test_the_help_describes_a_setting_in_the_same_words_everywhere():
    for setting in SETTINGS:
        helps = {
            option.help.removesuffix("; repeatable")
            for name in [*OBSERVERS, "page"]
            for option in options(name)
            if option.name == f"--{setting}"
        }
        assert len(helps) == 1, setting


@pytest.mark.parametrize("setting", ["seed", "bug", "option", "waive", "keep-going"])
def test_a_setting_that_cannot_change_a_trace_is_refused(t, setting):
    _, words = prepare(t, setting)
    for command in (["replay"], ["render"], ["page"], ["diff", TRACE]):
        t.wavetank(*command, *words, TRACE).expect(2, err=f"--{setting} goes with a scenario")


@pytest.mark.slow
def test_an_engine_that_has_not_made_the_trace_is_refused(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("x.scenario", "cluster 3\nelect n1\n")
    t.wavetank("run", "x.scenario").expect(0)
    for command in (["replay"], ["render"], ["page"], ["diff", TRACE]):
        t.wavetank(*command, "--engine", MINE, TRACE).expect(2, err="--engine does not apply")
        t.wavetank(*command, "--engine", "native", TRACE).expect(0)
    t.wavetank("render", "--against", "native", TRACE).expect(2, err="--against")
    both = ["--engine", MINE, "--engine", "native"]
    t.wavetank("run", "--annotate", *both, "x.scenario").expect(2, err="takes one --engine")
    t.wavetank("docs", *both, "x.scenario").expect(2, err="no scenario would run")
    assert not t.exists("out/rst")


def test_a_report_without_a_trace_opens_the_debugger_with_its_settings(t):
    _, words = prepare(t, "keep-going")
    shown = t.wavetank("run", "--no-trace", *words, "x.scenario").expect(1).out
    (command,) = re.findall(r"show the state +wavetank (.*)", shown)
    t.wavetank(*command.split()).expect(0, out="VIOLATION of Election Safety")


def test_going_on_does_not_change_the_shrinking_of_a_failed_expectation(t):
    t.write("x.scenario", "cluster 3\nelect n1\nexpect n2 leader\nexpect n3 leader\n")
    assert cause_of_shrink(t, "-k", "x.scenario") == cause_of_shrink(t, "x.scenario") != []

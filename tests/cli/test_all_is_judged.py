"""Exit code 0 means that all that was asked was judged, and every form of the result says so."""

import json
import re
from xml.etree import ElementTree

import pytest
from program_help import options, subcommands

PASSES = "cluster 3\nelect n1\n"
FAILS = "cluster 3\nelect n1\nexpect n2 leader\n"
NOT_APPLICABLE = 'cluster 3\noption modes "of_another_engine"\nelect n1\n'
MINE = "python3 mine/main.py"


CHOOSE_WHAT_IS_JUDGED = [
    *("--seed", "--seeds", "--engine", "--against", "--golden", "--shard", "--drops", "--crashes"),
    *("--since", "--until", "--group", "--format", "--scenarios", "--into", "--map"),
    "--server-field",
]


def is_repeatable(option):
    return "repeatable" in option.help or "several times" in option.help


def chooses_what_is_judged(subcommand, option):
    if option.name == "--for":
        return subcommand == "fuzz"
    return option.name in CHOOSE_WHAT_IS_JUDGED


@pytest.mark.slow
def test_a_repeated_option_is_refused_only_if_it_chooses_what_is_judged(t):
    rows = [(name, o) for name in subcommands() for o in options(name) if o.value]
    assert len(rows) > 60
    for name, option in rows:
        done = t.wavetank(name, option.name, "a=1", option.name, "b=2", "--help")
        if is_repeatable(option) or not chooses_what_is_judged(name, option):
            done.expect(0)
        else:
            done.expect(2, err=f"{option.name} is given twice, as 'a=1' and as 'b=2'")
        t.wavetank(name, option.name, "a=1", option.name, "a=1", "--help").expect(0)


def test_the_last_value_of_any_other_option_counts(t):
    t.write("good.scenario", PASSES)
    t.wavetank("run", "-j2", "-j1", "-o", "first", "-o", "last", "good.scenario").expect(0)
    assert t.exists("last/json/good.trace.jsonl") and not t.exists("first")


def test_two_values_for_one_name_are_refused(t):
    t.wavetank("run", "--option", "pre_vote=on", "--option=pre_vote=off", ".").expect(
        2, err="--option is given twice"
    )


def test_every_filter_counts(t):
    t.write("bad.scenario", FAILS)
    t.write("good.scenario", PASSES)
    t.write("other.scenario", PASSES)
    t.wavetank("run", "-f", "bad", "-f", "good", ".").expect(1, out="1 passed, 1 failed")


@pytest.mark.slow
def test_no_subcommand_leaves_an_engine_unused(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("any.scenario", PASSES)
    t.write("own.scenario", "engine mine\n" + FAILS)
    both = ["--engine", MINE, "--engine", "native"]
    names = [name for name in subcommands() if "--engine" in [o.name for o in options(name)]]
    for name in set(names) - {"conformance", "run"}:  # which judge each engine
        done = t.wavetank(name, *both, "any.scenario")
        assert done.code == 2, done.story()
        assert re.search("is given twice|no scenario would run on", done.err), done.story()
    t.wavetank("check", *both).expect(2, err="is given twice")
    t.wavetank("run", "--measure", *both, "own.scenario").expect(2, err="no scenario would run")
    t.wavetank("run", *both, "any.scenario", "own.scenario").expect(
        1, out=f"--engine '{MINE}'", not_out="--engine native"
    )


RUNS = {
    "a pass": (0, ["good"]),
    "a failure": (1, ["bad"]),
    "one file that is not applicable": (0, ["other/a.scenario"]),
    "a folder with nothing applicable": (2, ["other"]),
    "two files that are not applicable": (2, ["other/a.scenario", "other/b.scenario"]),
    "one that is applicable among others": (0, ["other", "good"]),
    "two scenarios of one name": (2, ["twins"]),
    "a missing path beside a good one": (4, ["good", "missing.scenario"]),
    "only a missing path": (4, ["missing.scenario"]),
    "an empty folder beside a good one": (2, ["good", "empty"]),
    "a trace beside a scenario": (2, ["good", "x.trace.jsonl"]),
    "a filter that matches nothing": (2, ["-f", "good", "-f", "god", "good"]),
    "a false expectation and added faults": (1, ["--every-order", "--drops", "1", "bad"]),
}


@pytest.mark.parametrize("name", RUNS)
def test_the_exit_code_junit_and_tap_agree(t, name):
    code, arguments = RUNS[name]
    for path in ("good/g", "twins/a/scenarios/same", "twins/b/scenarios/same"):
        t.write(f"{path}.scenario", PASSES)
    t.write("bad/b.scenario", FAILS)
    t.write("other/a.scenario", NOT_APPLICABLE)
    t.write("other/b.scenario", NOT_APPLICABLE)
    t.write("empty/readme.txt", "")
    t.write("x.trace.jsonl", "")
    t.wavetank("run", *arguments).expect(code)
    tap = t.wavetank("run", "--tap", "--junit", "j.xml", *arguments).expect(code).out
    suite = ElementTree.parse(t.path("j.xml")).getroot()
    problems = int(suite.get("failures")) + int(suite.get("errors"))
    assert problems == tap.count("\nnot ok ")
    assert bool(problems) == bool(code)
    assert f"\n1..{suite.get('tests')}\n" in tap
    if name == "one file that is not applicable":
        assert suite.find("testcase/skipped") is not None


def test_a_picture_that_cannot_be_made_is_an_error_in_junit_and_tap(t):
    t.write("a.scenario", PASSES)
    done = t.wavetank("run", "--png", "--tap", "--junit", "j.xml", "a.scenario", env={"PATH": ""})
    assert done.code
    assert re.search("^(not ok|Bail out!)", done.out, re.M)
    assert 'errors="1"' in t.read("j.xml")


def test_a_merge_without_a_shard_is_no_pass(t):
    t.wavetank("fuzz", "--seeds", "1..4", "--shard", "1/2", "--found", "shards/1").expect(0)
    t.wavetank("fuzz", "--merge", "shards", "--junit", "j.xml").expect(2, out="verdict: unknown")
    assert 'errors="1"' in t.read("j.xml")
    summary = t.wavetank("fuzz", "--merge", "shards", "--json").expect(2).out.splitlines()[-1]
    assert json.loads(summary)["missing_shards"] == [2]


@pytest.mark.slow
def test_a_slip_in_a_mode_is_a_mistake(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    declared = 'sed -u \'1s/^{/{"modes":["own_timers"],/\''
    t.write("engine.sh", f"{MINE} | {declared}\n")
    t.write("slip.scenario", 'cluster 3\noption modes "own_timerz"\nelect n1\n')
    t.write("other.scenario", NOT_APPLICABLE)
    t.write("plain.scenario", PASSES)
    run = ["run", "--engine", "sh engine.sh"]
    t.wavetank(*run, "slip.scenario").expect(2, err="did you mean 'own_timers'?")
    t.wavetank(*run, "--option", "modes=own_timer", "plain.scenario").expect(2, err="has no mode")
    t.wavetank(*run, "other.scenario").expect(0, out="not applicable")

"""wavetank shrink: a user's failing scenario becomes a short one with the same cause."""

import json
from pathlib import Path

import pytest
from build_folder import sanitizers
from harness import check, needs_bugs
from stories import commands

SHORT = "found/long-shrunk.scenario"
LOST_VOTE = """cluster 5
option batch_max 2
include "work.inc"
section "Noise"
  elect n1
  for n in n2 n3 n4
    work $n
  end
  expect n1 commit 4
section "The vote"
  timeout n2
  timeout n3
  crash n3
  restart n3
  settle
  advance 1s
"""
WORK = 'define work n\n  pause $n\n  propose n1 "add 1"\n  resume $n\n  settle\nend\n'


def shrink(t, text, *options):
    """Returns the commands of the result."""
    t.write("work.inc", WORK)
    t.write("long.scenario", text)
    Path(t.path(SHORT)).unlink(missing_ok=True)
    result = json.loads(t.wavetank("shrink", "--json", "long.scenario", *options).expect(1).out)
    check(result["file"] == SHORT and t.read("long.scenario") == text, result)
    check(result["shrunk"], result)
    t.wavetank("run", "--no-trace", SHORT, *options).expect(1)
    return commands(t.read(SHORT))


def test_blocks_options_and_nodes_go(t):
    needs_bugs(t)
    lines = shrink(t, LOST_VOTE, "--bug", "vote_not_durable")
    check(lines[0] == "cluster 2" and len(lines) <= 7, lines)
    t.wavetank("run", SHORT).expect(1)


def test_it_does_not_slip_to_a_simpler_bug_of_the_same_invariant(t):
    needs_bugs(t)
    shrink(t, LOST_VOTE, "--bug", "vote_not_durable", "--bug", "vote_twice")
    t.wavetank("run", SHORT, "--bug", "vote_not_durable").expect(1)


def test_only_the_necessary_bug_line_stays(t):
    needs_bugs(t)
    lines = shrink(t, "bug no_dedupe\nbug vote_not_durable\n" + LOST_VOTE)
    check([line for line in lines if line.startswith("bug")] == ["bug vote_not_durable"], lines)


@pytest.mark.slow
def test_a_failed_expectation_keeps_its_actual_value(t):
    work = 'repeat 30\npropose n1 "add 1"\nheal\nend\nsettle\n'
    lines = shrink(t, f"cluster 3\nelect n1\n{work}expect n1 commit 99\n")
    check("repeat 30" in lines and "heal" not in lines, lines)
    t.wavetank("run", SHORT).expect(1, out="found n1 commit 31")


@pytest.mark.slow
@pytest.mark.long
def test_it_says_when_it_has_reached_its_limit(t):
    if sanitizers():
        pytest.skip("it takes a minute with sanitizers")
    work = "".join(f'propose n1 "add {i}"\nsettle\n' for i in range(1000))
    t.write("long.scenario", f"cluster 3\nelect n1\n{work}expect n1 commit 1\n")
    patient = ("--engine-timeout", "600")  # so that the limit of events comes before that of time
    shown = t.wavetank("shrink", "--json", *patient, "long.scenario")
    shown.expect(1, err="reached its limit")
    check(json.loads(shown.out)["shrunk"] is False, shown.out)
    check("# Shrinking reached its limit." in t.lines(SHORT), t.lines(SHORT)[:3])


@pytest.mark.slow
def test_sections_that_counts_depend_on_and_dollar_signs_survive(t):
    start = 'cluster 1\napp kv\nelect n1\nsection "b"\n'
    shrink(t, start + "expect event role n1\n")
    lines = shrink(t, start + 'propose n1 "put a \\$5"\nexpect n1 state "a=6"\n')
    check('propose n1 "put a \\$5"' in lines, lines)


@pytest.mark.slow
def test_an_impossible_command_stays_impossible(t):
    lines = shrink(t, "cluster a b c\nelect a\ncrash b\nheal\ntimeout b\nsettle\n")
    check(lines == ["cluster a b c", "crash b", "timeout b"], lines)
    t.wavetank("shrink", "long.scenario").expect(1, out=["2 commands", f"wavetank run {SHORT}\n"])


def test_a_scenario_that_passes_or_has_mistakes_is_refused(t):
    t.wavetank("shrink", t.scenario("a.scenario", "cluster 3\nelect n1\n")).expect(2, err="passes")
    t.wavetank("shrink", t.scenario("b.scenario", "cluster 3\nelect n7\n")).expect(2, err="'n7'")
    t.wavetank("shrink").expect(2, err="one failing scenario")
    check(not t.exists("found"), "nothing is to be written")


@pytest.mark.slow
def test_a_history_longer_than_the_lines_with_facts_is_cut_at_once(t):
    history = 'for i in 1..400\n  propose n1 "add 1" as w$i\n  settle\n  expect w$i ok\nend\n'
    failure = 'isolate n1\npropose n1 "add 1" as last\nawait last ok within 100ms\n'
    commands = shrink(t, f"cluster 3\nelect n1\n{history}{failure}")
    assert len(commands) <= 6, commands

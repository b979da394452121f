"""Each design of elections passes if declared, is accused if not, and hides no bug."""

import json
import shlex
import sys

import pytest
from harness import ROOT, check
from scripted import append, noop, play, save, step

ORDERED, STORES, RESUMES = "leaders_ordered_by_node", "stores_leader_as_vote", "leader_resumes"
TRACE = "out/json/x.trace.jsonl"
RIVALS = "cluster 3\ntimeout n1\ntimeout n3\n"
# n1 leads term 1 and has entries that no other node has. Then n3 wins the same term.
DISPLACED = (
    RIVALS
    + "hold n3 -> n2\nhold n3 -> n1\nhold n1 -> n3\nhold AppendEntries\nsettle\n"
    + 'propose n1 "add 1" as first\nsettle\nrelease n3 -> n2\nsettle\n'
    + "expect n1 leader and n3 leader\n"
)
RELEASE = "release n3 -> n1\nrelease n1 -> n3\nrelease AppendEntries\nsettle\n"
REBOOT = "crash n1\nrestart n1\n"


def engine(variants):
    script = f"{ROOT}/tests/engines/design_engine.py"
    return ["--engine", shlex.join([sys.executable, "-S", script, *variants.split()])]


def verdict(t, variants, text):
    """The broken rule, or "passed", and the report. The stored trace must get the same verdict."""
    result = t.wavetank("run", *engine(variants), t.scenario("x.scenario", text))
    events = [json.loads(line) for line in t.lines(TRACE)]
    rules = [e["rule"] for e in events if e.get("kind") == "violation"]
    result.expect(len(rules))
    t.wavetank("check", TRACE).expect(len(rules))
    return [*rules, "passed"][0], result.out


def expect(t, variants, text, rule, *phrases):
    found, report = verdict(t, variants, text)
    check(found == rule and all(p in " ".join(report.split()) for p in phrases), (found, report))


def findings(t, variants, seeds):
    result = t.wavetank("fuzz", *engine(variants), "--json", "-j", "1", "--seeds", seeds)
    *found, summary = map(json.loads, result.out.splitlines())
    check(summary["complete"], result.story())
    return found


@pytest.mark.slow
def test_a_higher_node_displaces_the_leader_of_its_term(t):
    text = DISPLACED + RELEASE + 'propose n3 "add 2"\nconverge\n'
    text += "expect all term 1 commit 2 and first failed\n"
    expect(t, ORDERED, text, "passed")
    check("heard a higher node of this term" in t.read(TRACE), t.read(TRACE))
    expect(t, f"{ORDERED} undeclared", text, "two_votes")


def test_a_crash_brings_back_the_entry_of_the_displaced_leader(t):
    text = DISPLACED + "hold disk n1\n" + RELEASE + REBOOT
    text += 'release disk n1\npropose n3 "add 2"\nconverge\nexpect all commit 2\n'
    expect(t, ORDERED, text, "passed")


@pytest.mark.slow
@pytest.mark.long
def test_bugs_of_ordered_leaders_are_found(t):
    falls = "cluster 3\ntimeout n3\ntimeout n1\nsettle\n"
    expect(t, ORDERED, falls, "passed")
    expect(
        t, f"{ORDERED} votes_again", falls, "vote_falls", "voted for the lower node n1 in term 1"
    )
    mixed = DISPLACED + RELEASE
    expect(t, f"{ORDERED} matches_by_term", mixed, "ack_of_other_entry", "1@1 of n1", "1@1 of n3")
    lowers = DISPLACED + "crash n2\nrestart n2\n"
    expect(t, ORDERED, lowers, "passed")
    expect(t, f"{ORDERED} raises_unsaved", lowers, "restart_lowers_vote", "supports n3 in term 1")


@pytest.mark.slow
def test_a_follower_stores_its_leader(t):
    text = RIVALS + "settle\nexpect n1 leader and n3 vote n1\ncrash n3\nrestart n3\nconverge\n"
    expect(t, STORES, text, "passed")
    stored = [line for line in t.lines(TRACE) if '"leads":"yes"' in line]
    check(len(stored) == 1 and '"node":"n3"' in stored[0], stored)
    shown = t.wavetank("replay", "--at", str(json.loads(stored[0])["seq"]), TRACE)
    shown.expect(0, out="stores the leader n1 as its vote")
    expect(t, f"{STORES} undeclared", text, "two_votes")


@pytest.mark.slow
def test_a_second_vote_after_the_stored_leader_is_found(t):
    text = "cluster 5\ntimeout n1\ndeliver n1 -> n2\ndeliver n1 -> n3\ntimeout n4\ntimeout n5\n"
    text += "hold n5 -> n4\nhold disk n4\nsettle\nrelease n5 -> n4\nsettle\n"
    expect(t, STORES, text, "passed")
    expect(t, f"{STORES} votes_again", text, "two_votes", "n4 voted for n4", "n4 voted for n5")


@pytest.mark.slow
def test_a_leader_resumes_its_term(t):
    text = "cluster 3\nelect n1\n" + 2 * (REBOOT + 'propose n1 "add 1"\nconverge\n')
    expect(t, RESUMES, text + "expect n1 leader term 1 commit 5\n", "passed")
    check(t.read(TRACE).count('"why":"resumes its term after a restart"') == 2, t.read(TRACE))
    expect(t, f"{RESUMES} undeclared", text, "term_led_twice")


@pytest.mark.slow
def test_a_leader_resumes_its_term_in_every_order(t):
    t.scenario("x.scenario", f"cluster 2\nelect n1\n{REBOOT}settle\nexpect n1 leader term 1\n")
    options = "run", "--every-order", "x.scenario"
    t.wavetank(*options, *engine(RESUMES)).expect(0, out="holds in every order")
    t.wavetank(*options, *engine(f"{RESUMES} undeclared")).expect(1, out="Election Safety")


@pytest.mark.slow
@pytest.mark.long
def test_bugs_of_a_resumed_leader_are_found(t):
    loser = "cluster 3\ntimeout n1\nisolate n1\nelect n2\n" + REBOOT
    expect(t, RESUMES, loser, "passed")
    expect(t, f"{RESUMES} resumes_unelected", loser, "two_leaders")
    loses = 'cluster 3\nelect n1\nhold disk n1\npropose n1 "add 1"\n'
    early = f"{RESUMES} sends_unwritten"
    expect(t, RESUMES, loses + "settle\n" + REBOOT, "passed")
    expect(t, early, loses + "settle\n" + REBOOT, "resumes_without_entry", "resumed as leader")
    expect(t, early, loses + "deliver n1 -> n2\n" + REBOOT, "entry_content_differs")
    late = loses + "hold n1 -> n2\ndrop n1 -> n3\n" + REBOOT
    expect(t, early, late, "passed")
    expect(t, early, late + "release n1 -> n2\nsettle\n", "entry_content_differs")


@pytest.mark.slow
def test_a_resumed_leader_must_read_what_a_client_was_told(t):
    def read_after_restart(written):
        lead = [save(1, "n1"), append(1, noop(1))]
        entry = append(2, {"term": 1, "data": "1 add 1"})
        steps = ["cluster 2", "tolerant", step("n1", *lead, role="leader"), step("n2", *lead)]
        steps += [step("n1", entry, command='propose n1 "add 1"'), step("n2", entry)]
        steps += [step("n2", commit=2), step("n1", commit=written), "crash n1", "restart n1"]
        steps += [step("n1", role="leader", commit=1), 'read n1 "get"']
        steps += [step("n1", {"do": "ready", "ticket": 2, "index": 1})]
        return play(t, steps, leader_resumes=True, can=["read"])

    read_after_restart(1).expect(0, out="1 passed")
    read_after_restart(2).expect(1, out='Invariant "linearizable" violated')


@pytest.mark.slow
@pytest.mark.long
def test_random_runs_accuse_no_design(t):
    for variants in (ORDERED, STORES, f"{ORDERED} {STORES} {RESUMES}"):
        found = findings(t, variants, "1..10")
        check(not found, found)


def test_a_second_restart_does_not_revive_the_entries_of_an_unsaved_term(t):
    """n1 twice elects itself as the sole voter, and crashes before its disk has the term."""
    stands = "hold disk n1\nsettle\ntimeout n1\n"
    text = (
        f'cluster 2\npreset elected n2\ndemote n2\n{stands}propose n1 "add 1"\ncrash n1\n'
        "release disk n1\nrestart n1\ncrash n2\nrestart n2\ntimeout n2\nsettle until n2 leader\n"
        f'{stands}crash n1\nrestart n1\npropose n2 "add 2"\nexpect n2 last 4@2\n'
    )
    path = t.write("a.scenario", text)
    t.wavetank("run", path).expect(0)
    t.wavetank("check", "out/json/a.trace.jsonl").expect(0)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("latency", "steps", "is_accused"),
    [
        ("25ms", "", True),
        ("26ms", "", False),  # a round trip outlasts a heartbeat
        ("25ms", REBOOT, False),  # it has just resumed
    ],
)
def test_an_idle_leader_needs_a_reason_to_refuse_a_read(t, latency, steps, is_accused):
    text = f"""cluster 2
        option latency {latency}
        option election_timeout 400ms..600ms
        preset elected n1
        advance 700ms
        {steps}settle
        read n1 "get" as probe
        await not probe pending within 5s
        expect probe ok"""
    path = t.scenario("x.scenario", text)
    shrunk = t.wavetank("shrink", *engine(f"{RESUMES} reads_time_out"), path)
    assert ("an idle leader refuses" in shrunk.expect(1).out) == is_accused

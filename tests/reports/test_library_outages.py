"""The report of a library's outage excuses no bug, and a cluster without voters is called so."""

import re
import shlex
import sys

import pytest
from harness import ROOT, built
from stuck_runs import paragraph
from waiting_claims import checker

pytestmark = pytest.mark.slow

PASSES = "The scenario passes on the built-in Raft"
SUSPICION = "suspect the library or its adapter"
NO_VOTER = "no progress: no voter is left"
BOTH_REMOVED = "cluster 2; elect n1; remove n2; settle; remove n1"
WRITE = 'request client_z "add 1" as probe; await probe ok within 1min'
CATCH_UP = "await all applied equal within 5s"
# Release 0.13.0 has saved these causes.
FORMER_CAUSES = {
    WRITE: "no progress: a write is never answered; step: the leader applies its whole log but "
    "that does not complete it",
    CATCH_UP: "slow recovery: a member never catches up; step: the members apply all that they "
    "have committed but end at different entries",
}


def engine(bug):
    return "--engine", shlex.join([sys.executable, f"{ROOT}/tests/engines/lax_template.py", bug])


def write(t, text, name="x.scenario"):
    return t.write(name, text.replace("; ", "\n") + "\n")


def test_a_guilty_step_makes_the_library_suspect(t):
    text = 'cluster 3; elect n3; isolate n3; propose n3 "add 1"; propose n3 "add 1"; elect n1; '
    text += "crash n1; heal; await n2 leader within 3s"
    result = t.wavetank("run", *engine("by_length"), write(t, text))
    result.expect(1, out=["! n3 refuses n2", PASSES, SUSPICION])


def test_a_finding_makes_the_library_suspect_but_the_same_lines_do_not(t):
    lines = BOTH_REMOVED.replace("elect", "tolerant; elect")  # the built-in Raft refuses the last
    path = write(t, f"{lines}; {CATCH_UP}")
    t.wavetank("run", *engine("last_voter"), path).expect(1, out=PASSES, not_out=SUSPICION)
    t.wavetank("shrink", *engine("last_voter"), path).expect(1)
    result = t.wavetank("run", *engine("last_voter"), "found/x-shrunk.scenario")
    result.expect(1, out=SUSPICION)


@pytest.mark.parametrize(
    "ending",
    [
        'request ada "add 1" as w; await w ok within 2s',
        "await all applied equal within 1s",
        "await n2 follows n1 and n2 commit 3 within 1s",
        "await n2 leader within 1s",
        "await leader other than n1 within 1s",
        "await not n1 leader within 1s",
        "crash n1; restart n1; await leader within 1s",
        'load "add 1" every 50ms to n1; advance 2s; expect outage at most 1s',
    ],
)
def test_the_reason_is_that_no_voter_is_left(t, ending):
    path = write(t, f"{BOTH_REMOVED}; {ending}")
    out = t.wavetank("run", *engine("last_voter"), path).expect(1).out
    assert out.count("`remove n1` (line 5) has left no voter") == 1, out
    assert not re.search(r"quorum|majority| (on|are) [,.]|something else|unknown", out), out
    assert not checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")])


def test_a_spare_node_does_not_show_that_no_voter_is_left(t):
    text = "cluster 1; spare n2; crash n1; await leader within 1s"
    assert "no voter" not in " ".join(paragraph(t.wavetank("run", write(t, text)).expect(1).out))


@pytest.mark.parametrize("probe", FORMER_CAUSES, ids=["write", "catch_up"])
def test_each_probe_has_that_cause_and_no_time_of_recovery(t, probe):
    result = t.wavetank("shrink", *engine("last_voter"), write(t, f"{BOTH_REMOVED}; {probe}"))
    result.expect(1, out=NO_VOTER, not_out="recovery")
    assert f"# Cause for --known: {NO_VOTER}\n" in t.read("found/x-shrunk.scenario")
    t.wavetank("run", "--report", *engine("last_voter"), "found/x-shrunk.scenario").expect(1)
    assert "**Harm:** No voter is left" in t.read("out/report/x-shrunk.md")


def test_released_findings_without_voters_are_still_known(t):
    for i, (probe, cause) in enumerate(FORMER_CAUSES.items()):
        path = write(t, f"{BOTH_REMOVED}; {probe}", f"known/{i}.scenario")
        t.write(path, f"{t.read(path)}# Cause for --known: {cause}\n")
    write(t, f"{BOTH_REMOVED}; {WRITE}", "suite/x.scenario")
    command = "conformance", engine("last_voter")[1], "--scenarios", "suite", "--seeds", "none"
    t.wavetank(*command).expect(1)
    result = t.wavetank(*command, "--known", "known").expect(0, not_out="records another cause")
    assert result.err.count(f"# Cause for --known: {NO_VOTER}") == len(FORMER_CAUSES)


def test_an_unreadable_reply_does_not_excuse_the_commit_of_a_later_entry(t):
    text = 'cluster 3; elect n2; heartbeat n2; settle; isolate n2; propose n2 "add 3"; elect n3; '
    text += "heal; heartbeat n3; settle"
    result = t.wavetank("run", *engine("unconfirmed"), write(t, text))
    result.expect(1, out="! n2 commits its own 2@1, which the request has not confirmed")

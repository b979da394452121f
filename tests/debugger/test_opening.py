"""Where the debugger opens, and where `c` and `:print` lead from there."""

import re
import sys

import pytest
from harness import ROOT
from hosted_library import built_engine
from screens import SIZES, last_frame

sys.path.append(f"{ROOT}/tests/claims")

import snapshot_claims
from run_record import Run

TRACE = "out/json/x.trace.jsonl"
LATE = (
    'cluster 3; bug deposed_appends; elect n1; elect n2; isolate n1; propose n1 "add 1"; advance 1s'
)
MEMBERS = (
    "cluster 3; bug snapshot_newest_config; preset elected n1; timeout n3; remove n2; "
    "snapshot n1; settle; shutdown n1; restart n1"
)
LOOP = (
    'cluster 3; preset elected n1; isolate n3; propose n1 "add 1"; settle; snapshot n1; heal; '
    'heartbeat n1; settle; propose n1 "add 1"; deliver n1 -> n3; drop n3 -> n1; '
    'propose n1 "add 1"; advance 100ms; await all applied equal within 1s'
)


def run(t, text, *options):
    return t.wavetank("run", "-q", *options, t.write("x.scenario", text.replace("; ", "\n") + "\n"))


def typed(t, keys, *options):
    return t.wavetank("replay", "--step", *options, TRACE, stdin=keys).expect(0).out


def opening(t, *options):
    return re.search(r"event (\d+) of", last_frame(t, SIZES[0], "", *options, TRACE))[1]


@pytest.mark.usefixtures("planted_bugs")
def test_the_report_and_the_debugger_begin_at_the_guilty_step(t):
    out = run(t, LATE).expect(1).out
    guilty = re.search(r"> E(\d+) .* request R1", out)[1]
    assert re.findall(r"--at (\d+)", out) == [guilty, guilty] and opening(t) == guilty
    assert "! n1 is follower, and appends" in last_frame(t, SIZES[0], "", TRACE)
    t.wavetank("replay", "--at", guilty, TRACE).expect(
        0, out=["fails later", "VIOLATION of Log Matching", f"Nodes after event {guilty} of"]
    )


@pytest.mark.slow
def test_a_loop_begins_at_its_first_round(t):
    engine = "--engine", built_engine("hashicorp", "hashicorp.so")
    out = run(t, LOOP, *engine).expect(1).out
    first = re.search(r"> E(\d+) .* n3  deliver", out)[1]
    assert re.findall(r"--at (\d+)", out) == [first, first] and opening(t, *engine) == first
    assert f"\nevent {first} of" in typed(t, "f\nc\n", *engine)


@pytest.mark.usefixtures("planted_bugs")
def test_a_restart_leads_to_its_snapshot_which_shows_its_members(t):
    words = "(members n1 n3 when loaded at event "
    out = run(t, MEMBERS).expect(1, out=words).out
    last = typed(t, "f\nc\nc\n:print n1\n").split("\nevent ")[-1]
    assert re.search(rf"\nE\d+ .* n1  snapshot taken 1@1.* {re.escape(words)}", last), last
    assert f"n1 snapshot: up to 1@1 {words}" in last
    trace = Run(t.path(TRACE))
    assert snapshot_claims.verdicts(trace, out + last) == [True] * 3
    assert snapshot_claims.verdicts(trace, out.replace("members n1 n3", "members n1 n2")) == [False]


def test_a_later_configuration_in_the_log_is_not_the_snapshots(t):
    text = "cluster 3; elect n1; snapshot n1; remove n3; settle; shutdown n1; restart n1"
    run(t, text).expect(0)
    out = typed(t, ":until n1 crashed\n:until n1 up\nc\n")
    assert "it loads the snapshot of" in out and "(members" not in out


def test_a_message_shows_the_members_of_the_snapshot_that_it_carries(t):
    text = 'cluster 3; elect n1; isolate n3; propose n1 "add 1"; settle; snapshot n1; '
    run(t, text + "heal; converge").expect(0)
    out = typed(t, ":until n1 snapshot 2@1\n")
    assert "(members n1 n2 n3 when sent at event " in out
    assert set(snapshot_claims.verdicts(Run(t.path(TRACE)), out)) == {True}


@pytest.mark.usefixtures("planted_bugs")
def test_an_entry_is_replaced_only_by_an_append_in_the_same_step(t):
    run(t, "cluster 2; bug new_term_truncates; elect n2; timeout n1").expect(1)
    assert "n1 removed it\n" in typed(t, "f\n:print 1@1\n")
    text = 'cluster 3; elect n1; isolate n1; propose n1 "add 1"; elect n2; heal; converge'
    run(t, text).expect(0)
    assert "n1 removed it, to replace it\n" in typed(t, ":print 2@1\n")


def test_an_ignore_that_has_delayed_a_request_is_named(t):
    text = 'cluster 3; elect n1; ignore n1 -> n2 n3 AppendEntries "stuck"; '
    text += 'propose n1 "add 1" as w; advance 100ms; release n1 -> n2 n3 AppendEntries; '
    text += "await w ok within 1s; "
    run(t, text + 'propose n1 "add 1" as later; await later ok within 1s').expect(0)
    assert "Line 3 made n2 and n3 ignore 4 AppendEntries" in typed(t, ":until w ok\n:why\n")
    assert "Line 3 made" not in typed(t, ":until later ok\n:why\n")

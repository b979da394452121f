"""A library's failed line says where its run parts from the built-in Raft's, and that is true."""

import re
import shlex
import sys
from pathlib import Path

import parting_claims
import pytest
from harness import ROOT, check_none
from hosted_library import built_engine
from run_record import Run

pytestmark = pytest.mark.slow

PASSES = "The scenario passes on the built-in Raft"
PARTS = "The runs part here"
BRIDGE = (
    "cluster 3; elect n1; converge; cut n1 <-> n3; timeout n3; settle; heartbeat n1; settle; "
    "expect n1 follower"
)
REFUSED = "cluster 3; elect n1; isolate n1; timeout n2; settle; expect n2 leader"


def engine(name):
    if name in ("guarding", "lease"):
        return shlex.join([sys.executable, "-S", f"{ROOT}/tests/engines/guarding_engine.py", name])
    return built_engine(name, f"{name}.so")


def report(t, name, text, *options):
    """With -q, the library has no reruns."""
    path = t.write("x.scenario", text.replace("; ", "\n") + "\n")
    return t.wavetank("run", "-q", "--engine", engine(name), *options, path).expect(1).out


def problems(t, out):
    t.write("core.scenario", re.sub("option modes.*", "", t.read("x.scenario")))
    t.wavetank("run", "--out", "core", "core.scenario").expect(0)
    runs = (Run(t.path(f"{x}.trace.jsonl")) for x in ("core/json/core", "out/json/x"))
    return parting_claims.problems(*runs, out)


def test_the_step_has_the_input_both_deeds_and_the_librarys_lines(t):
    out = report(t, "etcd", BRIDGE)
    assert out.splitlines()[1:6] == [
        f"{PASSES}. {PARTS}:",
        "  line 8: n2 receives n1's heartbeat of term 1.",
        "    the built-in Raft refuses it, because it is in a later term",
        "    etcd 3.7.0 sends nothing",
        "      | INFO: 2 [term: 2] ignored a MsgHeartbeat message with lower term from 1 [term: 1]",
    ]
    assert "\n".join(out.splitlines()[1:5]) in Path(ROOT, "docs/reference/reports.md").read_text()
    check_none(problems(t, out))
    for old, new in (
        ("line 8: n2", "line 7: n2"),
        ("n2 receives", "n3 receives"),
        ("of term 1", "of term 2"),
        ("refuses it, because it is in a later term", "accepts it"),
        ("because it is in a later term", "because it is late"),
        ("sends nothing", "refuses it"),
        ("sends nothing", "is lazy"),
    ):
        assert problems(t, out.replace(old, new)), new


CASES = {
    "a vote": ("guarding", REFUSED, "line 5: n3 receives n2's RequestVote of term 2", "refuses it"),
    "a timer that a command needs": (
        "guarding",
        "cluster 3; elect n1; crash n1; elect n2; expect n2 term 2",
        "line 4: `elect n2` runs.",
        "needs an election timeout at n3",
    ),
    "a message that a condition needs": (
        "etcd",
        "cluster 3; elect n1; cut n1 <-> n3; timeout n3; settle; heartbeat n1; deliver n1 -> n2; "
        "expect message n2 -> n1",
        "line 7: n2 receives n1's heartbeat of term 1.",
        "sends nothing",
    ),
    "a message that a command needs": (
        "etcd",
        "cluster 3; elect n1; cut n1 <-> n3; timeout n3; settle; heartbeat n1; deliver n1 -> n2; "
        "deliver n2 -> n1",
        "line 7: n2 receives n1's heartbeat of term 1.",
        "sends nothing",
    ),
    "a refused candidate": (
        "etcd",
        "cluster 2; timeout n1; timeout n2; settle; expect n1 candidate",
        "line 4: n1 receives n2's refusing RequestVoteReply of term 1.",
        "becomes a follower",
    ),
    "a forwarded read": (
        "etcd",
        'cluster 3; elect n1; isolate n1; elect n3; read n1 "get" as r; settle; heal; converge; '
        "expect r not ok",
        "line 8: n1 receives n3's",
        "sends a ReadIndex to n3",
    ),
    "a restart": (
        "etcd",
        'cluster 3; elect n1; propose n1 "add 1"; converge; shutdown n2; restart n2; '
        "expect n2 commit 0",
        "line 6: n2 restarts.",
        "commits up to index 2",
    ),
    "members that had differed before": (
        "etcd",
        "cluster 3; elect n1; crash n3; isolate n1; remove n3; expect n1 config n1 n2",
        "line 5: n1 gets a request.",
        "",
    ),
    "a request that only the library refuses": (
        "etcd",
        f'cluster 3; option modes "quotas"; elect n1; propose n1 "add {7:060}"; propose n1 "add 1"',
        "line 5: n1 gets a request.",
        'answers a client with failed "log_full"',
    ),
    "a TimeoutNow": (
        "craft",
        'cluster 5; elect n1; isolate n2; propose n1 "add 1"; settle; heal; transfer n1 -> n2; '
        "await n2 leader within 1s",
        "line 8: n2 receives n1's TimeoutNow of term 1.",
        "stays a follower",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_the_step_is_found_and_true(t, case):
    name, text, given, deed = CASES[case]
    out = report(t, name, text)
    lines = out.split(PARTS + ":\n")[1].splitlines()
    assert given in lines[0] and deed in lines[2], out
    assert "legal" not in out and "engines differ" not in out
    check_none(problems(t, out))


def test_the_time_that_a_timeout_has_skipped_is_named_if_the_leader_gives_up(t):
    text = 'cluster 3; elect n1; converge; isolate n3; timeout n3; propose n1 "add 1" as w; settle'
    out = report(t, "lease", text + "; expect w ok")
    assert re.search(r"\n  Line 5 has skipped \S+, and n1 has had no acknowledgment", out), out
    check_none(problems(t, out))
    assert problems(t, re.sub(r"skipped \S+,", "skipped 1ms,", out))


def test_the_time_of_several_timeouts_is_added_up(t):
    text = "cluster 3; elect n1; converge; isolate n3; timeout n3; timeout n3; "
    out = report(t, "lease", text + 'propose n1 "add 1" as w; settle; expect w ok')
    assert "\n  The timeouts of lines 5 to 6 have skipped " in out, out
    check_none(problems(t, out))
    assert problems(t, out.replace("lines 5 to 6", "lines 6 to 6"))


def test_a_step_that_only_repeats_the_failed_line_is_left_out(t):
    text = 'cluster 3; option lease_reads on; elect n1; read n1 "get" lease as r; expect r refused'
    out = report(t, "etcd", text)
    assert f"{PASSES}.\n" in out and PARTS not in out


def test_an_append_that_does_not_fit_the_log_is_not_taken_for_one_that_does(t):
    path = f"{ROOT}/scenarios/elections/power_transfer_to_a_node_behind.scenario"
    out = t.wavetank("run", "-q", "--engine", engine("hashicorp"), path).expect(1, out=PASSES).out
    assert "refuses it" not in out


def test_nothing_is_compared_if_a_selector_means_other_nodes(t):
    text = "cluster 3; timeout n1; settle; timeout n2; settle; crash leader; expect n2 crashed"
    out = report(t, "guarding", text)
    assert f"{PASSES}.\n" in out and PARTS not in out


def test_a_scenario_that_fails_on_both_is_not_said_to_pass(t):
    assert PASSES not in report(t, "guarding", REFUSED + "; expect n2 follower")


def test_a_line_that_names_the_engine_shifts_no_line(t):
    out = report(t, "guarding", "engine guarding; " + REFUSED)
    assert "  line 6: n3 receives n2's RequestVote of term 2.\n" in out


def test_the_failing_step_has_the_librarys_reason(t):
    text = f'cluster 3; option modes "quotas"; preset elected n1; propose n1 "add {7:060}"; '
    out = report(t, "etcd", text + "remove n3")
    assert out.count("would exceed uncommitted entry size limit") == 1, out
    text += "remove n3 as dropped; expect dropped refused; advance 1s; "
    out = report(t, "etcd", text + "remove n3 as blocked; settle; expect blocked ok")
    assert out.count("possible unapplied conf change at index 3 (applied to 2)") == 1, out


def test_each_failed_line_of_the_bundled_scenarios_is_compared_and_true(t):
    """The comparison has a process of its own, so a crash in it would only lose the paragraph."""
    folders = [f"{ROOT}/scenarios/{name}" for name in ("elections", "snapshots")]
    t.wavetank("run", "-q", "--out", "core", *folders).expect(0)
    out = t.wavetank("run", "-q", "--engine", engine("hashicorp"), *folders).expect(1).out
    reports = re.findall(r"(?ms)^failed +(\S+)  line \d+: expected (.*?)^What next", out)
    for name, text in reports:
        runs = (Run(t.path(f"{folder}/json/{name}.trace.jsonl")) for folder in ("core", "out"))
        assert PASSES in text, text
        check_none(parting_claims.problems(*runs, text))
    assert sum(PARTS in text for _, text in reports) >= 10

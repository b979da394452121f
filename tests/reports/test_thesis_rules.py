"""The mark `!` for reads, leases, members, snapshots and pre-vote."""

import json
import re
from pathlib import Path

import pytest
from harness import ROOT, needs_bugs
from python_engines import habit_run
from report_parts import marks

TABLE = Path(ROOT, "traces/conduct/thesis_rules.h").read_text("utf-8")
RULES = dict(re.findall(r'X\((\w+), "thesis \d[^"]+", \w+,[\s\\]+"(.*?)"\)', TABLE))
MARK = re.compile(
    r"^  > E(\d+) .*\n(?: {9,}.*\n)* {8}! (.*)\n {8}! Raft's rule \(thesis .*?\): (.*)", re.M
)

# By scenario of scenarios/bugs: the step in which the bug acts, its rule, and words of the mark.
PLANTED = {
    "applies_ahead": (58, "apply_needs_commit", "n1 applies entry 2"),
    "change_before_own_term": (172, "change_needs_own_term", "the change 2@1 of n1"),
    "config_at_commit_only": (75, "newest_members_are_used", "members (voters n1, n2 and n3)"),
    "config_survives_truncation": (108, "newest_members_are_used", "has no configuration"),
    "joint_new_only": (174, "election_counts_voters", "and n3, new voters n1, n4 and n5"),
    "late_read_index": (106, "read_is_confirmed", "n2 serves the read R3 on a reply of n1"),
    "lease_ignores_drift": (123, "lease_ends_in_time", "150ms"),
    "lease_survives_transfer": (128, "lease_ends_in_time", "told n2 to take over"),
    "read_before_own_term": (126, "read_needs_own_term", "its term 2"),
    "read_joins_round": (128, "read_is_confirmed", "older than the read"),
    "read_unconfirmed": (112, "read_is_confirmed", "confirmed only by n1"),
    "removed_leader_counts": (73, "commit_counts_voters", "counts itself although it is no voter"),
    "snapshot_ack_early": (120, "snapshot_is_saved", "n3 acknowledges"),
    "snapshot_drops_tail": (116, "snapshot_keeps_tail", "n3 discards"),
    "snapshot_newest_config": (154, "snapshot_has_its_members", "n1 takes a snapshot"),
    "snapshot_of_commit": (121, "snapshot_names_its_state", "n2 labels"),
    "snapshot_of_commit_stands_still": (35, "snapshot_names_its_state", "n1 labels"),
    "snapshot_old_config": (133, "newest_members_are_used", "n3 has a configuration"),
    "snapshot_rolls_back": (152, "snapshot_keeps_tail", "n3 discards"),
    "two_changes": (114, "one_change_at_a_time", "n1 begins a change"),
}
# The same for stored findings, without the step.
REAL = {
    "etcd/found/variants/demoted_leader_misleads_a_learner": ("read_is_confirmed", "n2 serves"),
    "etcd/found/stale_lease": ("lease_ends_in_time", "according to its adapter"),
    "hashicorp/found/nonvoter_obeys_a_transfer": ("only_voters_campaign", "n2 campaigns"),
    "hashicorp/found/failed_change_is_used": ("newest_members_are_used", "fails to store"),
    "hashicorp/found/variants/failed_change_commits_alone": (
        "newest_members_are_used",
        "fails to store",
    ),
}
PRE_VOTES = {
    "pre_vote_is_granted": ("denies", "await leader within 2s"),
    "pre_vote_keeps_term": ("hastens", "preset elected n1\ntimeout n3\nsettle\nexpect n1 leader"),
}


def report_of(t, scenario, *options):
    """The report of a violation that the scenario expects."""
    t.wavetank("run", *options, f"{ROOT}/{scenario}.scenario").expect(0)
    [trace] = Path(t.folder).rglob("*.trace.jsonl")
    events = map(json.loads, trace.read_text("utf-8").splitlines())
    seq = next(e["seq"] for e in events if e.get("kind") == "violation")
    return t.wavetank("replay", f"--at={seq}", str(trace)).expect(0).out


def test_the_manual_and_these_tests_have_every_rule():
    page = Path(ROOT, "docs/reference/rules.md").read_text("utf-8")
    manual = page.partition("[thesis_rules.h]")[2].partition("\n## ")[0]
    tested = {row[-2] for row in (PLANTED | REAL).values()} | set(PRE_VOTES)
    assert set(re.findall(r"`(\w+)`", manual)) == tested == set(RULES)


@pytest.mark.parametrize("name", PLANTED)
def test_the_step_in_which_a_planted_bug_acts_is_marked(t, name):
    needs_bugs(t)
    step, rule, words = PLANTED[name]
    [(marked, deed, statement)] = MARK.findall(report_of(t, f"scenarios/bugs/{name}"))
    assert (int(marked), statement) == (step, RULES[rule]) and words in deed


@pytest.mark.slow
@pytest.mark.parametrize("name", REAL)
def test_a_finding_of_a_real_library_is_marked(t, name):
    engine = Path(ROOT, "build/engines", name.split("/")[0])
    if not engine.exists():
        pytest.skip(f"run tools/engines {engine.name}")
    [(_, deed, statement)] = MARK.findall(report_of(t, f"sim/engines/{name}", f"--engine={engine}"))
    assert statement == RULES[REAL[name][0]] and REAL[name][1] in deed


@pytest.mark.parametrize("rule", PRE_VOTES)
def test_a_wrong_answer_to_a_pre_vote_is_marked(t, rule):
    bug, story = PRE_VOTES[rule]
    habit_run(t, f"cluster 3\n{story}\n", "rests").expect(0)
    done = habit_run(t, f"cluster 3\n{story}\n", "rests", bug).expect(1)
    assert [mark[2] for mark in MARK.findall(done.out)] == [RULES[rule]], done.out


def test_a_leader_with_a_valid_lease_is_not_marked(t):
    needs_bugs(t)
    assert not MARK.search(report_of(t, "scenarios/bugs/votes_while_leader_lives"))


def test_a_follower_is_not_marked_for_believing_its_leader(t):
    needs_bugs(t)
    story = """cluster 5
bug read_unconfirmed
preset elected n1
partition n1 n2 | n3 n4 n5
elect n3
propose n3 "add 1"
settle
read n2 "get"
settle
"""
    done = t.wavetank("run", t.scenario("a.scenario", story)).expect(1, out="linearizable")
    assert [mark.split()[0] for mark in marks(done)] == ["n1"]


def test_a_breach_that_has_done_no_harm_is_not_named(t):
    needs_bugs(t)
    story = 'cluster 3\nbug read_unconfirmed\nelect n1\nread n1 "get"\nexpect n1 follower\n'
    done = t.wavetank("run", "--verbose", t.scenario("a.scenario", story))
    done.expect(1, not_out="Raft's rule")


@pytest.mark.slow
@pytest.mark.long
def test_a_rule_of_the_thesis_tells_two_bugs_apart_unless_the_known_file_is_older(t):
    """The files of releases up to 0.10.0 list none of these rules."""
    needs_bugs(t)
    one = "fuzz", "--bug=read_before_own_term", "--seeds=1..1500"
    both = *one, "--bug=read_unconfirmed"
    t.wavetank(*one, "--found=one").expect(1)
    t.wavetank(*one, "--known=one").expect(0)
    t.wavetank(*both, "--known=one").expect(1, out="breaks the rule read_is_confirmed")
    t.wavetank(*both, "--found=both").expect(1)
    for file in Path(t.path("both")).glob("*.scenario"):
        lines = file.read_text("utf-8").splitlines(keepends=True)
        t.write(f"old/{file.name}", "".join(it for it in lines if not set(it.split()) & set(RULES)))
    t.wavetank(*both, "--known=old").expect(0)

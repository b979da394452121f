"""A step that breaks a rule of safety fails its run before it does harm, like any violation."""

import json
import re
import sys
from pathlib import Path

import pytest
from fuzz_findings import fuzz
from harness import ROOT, golden, needs_bugs
from hosted_library import built_engine

BUG = "--bug=vote_from_old_term"
SEARCH = BUG, "--seeds=1..60", "-j1"
CAUSE = "Election Safety: a node becomes leader without a majority"
OLD_VOTE = "cluster 2\ntimeout n2\nelect n2\nadvance 10ms\nexpect n2 leader\n"
WAIVE = "--waive=leads_without_majority"
TABLE = Path(ROOT, "sim/checker/step_rules.h").read_text("utf-8")
ROWS = re.findall(r'X\((\w+), (\w+), \w+,[\s\\]*(?:"[^"]*"[\s\\]*)+,[\s\\]*"([^"]*)"', TABLE)
PYTHON = "--engine", f"{sys.executable} mine/main.py"


@pytest.fixture(autouse=True)
def planted_bugs(t):
    needs_bugs(t)


def test_run_fails_at_the_line_of_the_step(t):
    x = t.scenario("x.scenario", OLD_VOTE)
    t.wavetank("run", x).expect(0)
    words = ["line 4: Election Safety is violated", "! n2 becomes leader of term 2", "The risk"]
    result = t.wavetank("run", BUG, x).expect(1, out=words)
    assert "fuzz --waive leads_without_majority" in result.out
    t.wavetank("check", "out/json/x.trace.jsonl").expect(1)
    t.wavetank("replay", "out/json/x.trace.jsonl").expect(0)
    t.wavetank("replay", "--step", "out/json/x.trace.jsonl", stdin=":print n2 state\n").expect(
        0, not_out="diverge", not_err="diverge"
    )
    t.wavetank("run", BUG, "--seeds=1..3", x).expect(1, out="3 of 3 seeds failed")


def test_a_scenario_can_waive_or_expect_it(t):
    broken = "the waived rule leads_without_majority was broken"
    t.wavetank("run", BUG, WAIVE, t.scenario("x.scenario", OLD_VOTE)).expect(0, out=broken)
    own = OLD_VOTE.replace("\n", '\noption waive "leads_without_majority"\n', 1)
    t.wavetank("run", BUG, t.scenario("x.scenario", own)).expect(0, out=broken)
    for invariant, code in ("Election Safety", 0), ("Log Matching", 1):
        x = t.scenario("x.scenario", f'{OLD_VOTE}expect violation "{invariant}"\n')
        t.wavetank("run", BUG, x).expect(code)


@pytest.mark.parametrize("length", ["10ms", "1400s"])
@pytest.mark.parametrize("invariant", ["monotonic term", "Election Safety"])
def test_each_rule_that_the_first_unsafe_step_breaks_can_be_expected(t, invariant, length):
    """Steps are judged in windows of 131,072 events, and the long run has more."""
    text = f'cluster 2\nelect n2\nadvance {length}\nexpect violation "{invariant}"\n'
    bugs = "--bug=term_not_durable", "--bug=vote_not_durable"
    t.wavetank("run", "--no-trace", *bugs, t.scenario("x.scenario", text)).expect(0)


def test_a_later_unsafe_step_does_not_meet_the_expectation(t):
    x = t.scenario("x.scenario", f'{OLD_VOTE}expect violation "Election Safety"\n')
    t.wavetank("run", BUG, x).expect(0)
    t.wavetank("run", BUG, "--bug=term_not_durable", x).expect(1, out='"monotonic term" violated')


LONGER_LOG = """cluster 3
spare n4
bug vote_by_length
preset log n1 "1@1 2@1 3@1"
preset log n2 n3 "1@1 2@2"
preset term n1 2
"""
OUTDATED = "n3 votes for n1, whose log ends at"


@pytest.mark.slow
def test_a_step_is_judged_however_late_it_comes(t):
    text = (
        'cluster 3\nbug vote_by_length\nelect n1\nadvance 30min\nisolate n1\npropose n1 "add 1"\n'
        'propose n1 "add 1"\ntimeout n2\nsettle until n2 leader\ndeliver n2 -> n3\ncrash n2\n'
        "step_down n1\ntimeout n1\nheal\ntimeout n1\ndeliver n1 -> n3 RequestVote\n"
    )
    t.wavetank("run", "--no-trace", t.scenario("x.scenario", text)).expect(1, out=OUTDATED)


def test_a_step_is_judged_in_every_order(t):
    x = t.scenario("x.scenario", f"{LONGER_LOG}cut n1 <-> n2\ntimeout n2\ntimeout n1\nsettle\n")
    t.wavetank("run", x).expect(0)
    t.wavetank("run", "--every-order", x).expect(1, out=OUTDATED)


def test_a_wiped_disk_excuses_only_what_it_can_have_caused(t):
    text = f"{LONGER_LOG}crash n4\nrestart n4 wiped\ntimeout n1\ndeliver n1 -> n3\n"
    t.wavetank("run", t.scenario("x.scenario", text)).expect(1, out=OUTDATED)


@pytest.mark.parametrize("history", ["", "elect n2\nconverge\n"], ids=["empty", "used"])
def test_no_wiped_disk_excuses_an_early_acknowledgment_of_another_node(t, history):
    needs_bugs(t)
    text = f"cluster 3\nbug reply_before_durable\n{history}crash n3\nrestart n3 wiped\nelect n1\n"
    text += 'converge\nhold disk n2\npropose n1 "add 1"\ndeliver n1 -> n2\n'
    t.wavetank("run", t.scenario("x.scenario", text)).expect(1, out="! n2 acknowledges entry")


def test_a_known_file_hides_the_steps_that_it_names(t):
    harm = (
        "cluster 2\ntimeout n2\ncrash n2\nrestart n2\ntimeout n1\nsettle\n"
        "# Cause for --known: Election Safety, after a restart: "
        "voted for in term; voted for in term\n"
        "# Rule for --known: vote_is_saved\n"
    )
    search = "--bug=vote_not_durable", "--seeds=1..30", "-j1", "--known=known"
    t.write("known/x.scenario", f"{harm}# Further rules for --known: candidate_votes_for_itself\n")
    fuzz(t, *search, code=0)
    t.write("known/x.scenario", harm)
    fuzz(t, *search, code=1)


def test_every_run_of_a_search_is_judged(t):
    _, summary = fuzz(t, "--bug=vote_not_durable", "--seeds=7001..7020", "-j1")
    assert summary["outcomes"]["failed"] > 10


@pytest.mark.slow
def test_each_rule_has_one_id_to_waive(t):
    x = t.scenario("x.scenario", "cluster 1\n")
    assert len(ROWS) == 31
    for name, waiver, _ in ROWS:
        t.wavetank("run", x, "--waive", waiver).expect(0)
        if name != waiver:
            t.wavetank("run", x, "--waive", name).expect(2, err=f"is '{waiver}'")


def test_no_recorded_cause_is_reworded():
    golden("recorded_step_causes.txt", "".join(f"{name}: {deed}\n" for name, _, deed in ROWS))


@pytest.mark.slow
def test_it_is_a_finding_like_any_other(t):
    findings, summary = fuzz(t, *SEARCH, "--junit=j.xml")
    (finding,) = (it for it in findings if it["cause"] == CAUSE)
    assert finding["evidence"] == "rule"
    assert finding["guilty_step"]["rule"] == "leader_needs_quorum"
    assert finding["commands"] <= 3 and summary["broken_rules"] == []
    assert "<failure" in t.read("j.xml")
    t.wavetank("run", finding["file"]).expect(1)
    fixed = t.read(finding["file"]).replace("bug vote_from_old_term\n", "")
    t.wavetank("run", t.scenario("fixed.scenario", fixed)).expect(0)
    assert fuzz(t, *SEARCH, "--known=found", code=0)[1]["known"] == len(findings)
    broken = f"leads_without_majority, broken in {summary['outcomes']['failed']} runs"
    t.wavetank("fuzz", *SEARCH, WAIVE).expect(0, out=broken)


@pytest.mark.slow
def test_neither_shards_nor_the_start_of_a_range_change_the_failures(t):
    def failed(*arguments):
        lines = t.wavetank("fuzz", "--json", *arguments).expect(1).out.splitlines()
        return json.loads(lines[-1])["outcomes"]["failed"]

    search = "--bug=vote_cleared_on_step_down", "-j1"
    whole = failed(*search, "--seeds=5001..5400")
    halves = [failed(*search, f"--seeds={seeds}") for seeds in ("5001..5200", "5201..5400")]
    for shard in 1, 2:
        failed(*search, "--seeds=5001..5400", f"--shard={shard}/2", f"--found=s/{shard}")
    assert whole == sum(halves) == failed("--merge", "s") > 4


@pytest.mark.slow
def test_a_comparison_counts_it_against_the_new_build(t):
    findings, _ = fuzz(t, BUG, "--seeds=1..30", "--against=native", "--allow-differences", "-j1")
    assert CAUSE in [finding["cause"] for finding in findings]


def library(t, *edits):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    for old, new in edits:
        assert old in t.read("mine/raft.py")
        t.write("mine/raft.py", t.read("mine/raft.py").replace(old, new, 1))


@pytest.mark.slow
def test_a_library_that_does_not_save_its_own_vote_fails_everywhere(t):
    saves = "self._save(self.term + 1, self.name)"
    library(t, (saves, "self._save(self.term + 1, None); self.vote = self.name"))
    x = t.scenario("s/x.scenario", "cluster 3\nelect n1\n")
    words = "without saving"
    t.wavetank("run", *PYTHON, x).expect(1, out=words)
    t.wavetank("run", *PYTHON, x, "--waive=candidate_votes_for_itself").expect(0)
    t.wavetank("fuzz", *PYTHON, "--seeds=1..3", "-j1").expect(1, out=words)


LAZY_TERM = [
    ("self._save(m.term, None)", "self.term, self.vote = m.term, None"),
    ('self.role, self.leader = "follower", sender', "self._save(self.term, self.vote); "
     'self.role, self.leader = "follower", sender'),
]  # fmt: skip
LOW_ACK = [
    ("Reply(self.term, True, match)", "Reply(self.term, True, min(match, prev + 1))"),
    ("max(self.next[sender], m.match_index + 1)", "self.match[sender] + 1"),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edits", "rule"), [(LAZY_TERM, "term_is_saved"), (LOW_ACK, "reply_names_the_match")]
)
def test_the_harmless_half_of_a_rule_is_a_remark(t, edits, rule):
    library(t, *edits)
    _, summary = fuzz(t, *PYTHON, "--seeds=2..3", "-j1", code=0)
    assert [remark["rule"] for remark in summary["broken_rules"]] == [rule]


@pytest.mark.slow
def test_cutting_a_stale_tail_is_a_remark(t):
    _, summary = fuzz(t, "--bug=new_term_truncates", "--seeds=7..7", code=0)
    assert [remark["rule"] for remark in summary["broken_rules"]] == ["only_conflicts_are_deleted"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        'cluster 3\noption persisted_latency 0ms..20ms\noption modes "short_reads"\ntolerant\n'
        'preset elected n1\npropose n1 "add 1"\nreconfigure n3\nsettle\nreconfigure n2\n'
        'advance 61ms\npropose n1 "add 1"\nelect n2\n',
        'cluster 3\nseed 5062\noption modes "ticks short_reads"\ntolerant\npreset elected n1\n'
        'reconfigure n3\nsettle\npropose n1 "add 1"\nreconfigure n2\npause n1\nadvance 120ms\n'
        'resume n1\nadvance 44ms\npropose n1 "add 1"\ndrop n1 -> n2 AppendEntries\nadvance 174ms\n',
    ],
    ids=["with its own entry", "before its own entry"],
)
def test_a_follower_may_win_and_append_in_the_step_of_a_request(t, text):
    engine = built_engine("openraft", "openraft.so")
    t.wavetank("run", "--engine", engine, t.scenario("x.scenario", text)).expect(0)

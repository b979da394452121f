"""A search remarks on the rules that runs break although they pass."""

import shlex
import sys

import pytest
from c_templates import plugin
from fuzz_findings import fuzz
from harness import ROOT, needs_bugs
from hosted_library import built_engine

pytestmark = pytest.mark.slow

STAYS_CANDIDATE = "--bug=learner_counts", "--seeds=10..12"


def rules(summary):
    return [remark["rule"] for remark in summary["broken_rules"]]


def test_the_core_gets_no_remark(t):
    _, summary = fuzz(t, "--seeds=1..100", "-j1", code=0)
    assert summary["reviewed_runs"] == 98 and rules(summary) == []  # two seeds are drills
    assert not t.exists("found")


@pytest.mark.long
def test_a_long_search_judges_a_smaller_share(t):
    """100 at first, and about 15 of the rest."""
    _, summary = fuzz(t, "--seeds=1..20000", "-j1", code=0)
    assert 105 < summary["reviewed_runs"] < 135


def test_a_remark_has_a_short_scenario_and_a_command_that_shows_its_step(t):
    needs_bugs(t)
    findings, summary = fuzz(t, *STAYS_CANDIDATE, "-j1", "--junit=j.xml", code=0)
    (remark,) = summary["broken_rules"]
    assert not findings and remark["rule"] == "quorum_elects"
    assert "stays candidate" in remark["deed"]
    assert len(t.lines(remark["file"])) < 25 and "quorum_elects" not in t.read("j.xml")
    t.wavetank("run", STAYS_CANDIDATE[0], remark["file"]).expect(0)
    t.wavetank("run", remark["file"]).expect(0)
    t.wavetank(*shlex.split(remark["replay"])[1:]).expect(0, out=f"E{remark['event']} ")
    t.wavetank("fuzz", *STAYS_CANDIDATE, "--known=found").expect(
        0, out="remark quorum_elects: A candidate with", not_out="known", not_err="--known"
    )


def test_jobs_and_shards_give_the_same_remarks(t):
    needs_bugs(t)
    whole = fuzz(t, *STAYS_CANDIDATE, "-j1", code=0)[1]
    for shard in 1, 2:
        fuzz(t, *STAYS_CANDIDATE, "-j2", f"--shard={shard}/2", f"--found=s/{shard}", code=0)
    merged = fuzz(t, "--merge", "s", code=0)[1]
    assert merged["broken_rules"] == whole["broken_rules"] != []
    assert merged["reviewed_runs"] == whole["reviewed_runs"]


def test_a_rule_of_the_thesis_is_judged_in_a_starting_scenario(t):
    needs_bugs(t)
    start = t.scenario("a.scenario", "cluster 4\ntimeout n1\nsettle until n1 leader\nremove n4\n")
    search = "--seeds=1..5", "-j1", start
    assert rules(fuzz(t, *search, code=0)[1]) == []
    (finding,), _ = fuzz(t, "--bug=change_before_own_term", *search)
    assert finding["guilty_step"]["rule"] == "change_needs_own_term"


def test_a_remark_on_a_library_opens_its_source(t):
    no_timer = "        r->io->wait(r->program);\n    send(", "{} if (0)"
    engine = plugin(t, "mine", "-g", no_timer=no_timer)
    summary = fuzz(t, "--engine", engine, "--seeds=1..100", "-j1", code=0)[1]
    assert "vote_restarts_timer" in rules(summary)
    assert all(" replay --debug --at " in it["replay"] for it in summary["broken_rules"])


def test_a_remark_on_a_go_plugin_has_a_command_that_works(t):
    engine = built_engine("hashicorp", "hashicorp.so")
    start = f"{ROOT}/sim/engines/hashicorp/found/remarks/commit_counts_voters.scenario"
    remarks = fuzz(t, "--engine", engine, "--seeds=1..10", "-j1", start)[1]["broken_rules"]
    assert remarks
    for remark in remarks:
        t.wavetank(*shlex.split(remark["replay"])[1:]).expect(0, out=f"E{remark['event']} ")


SAYS_BLOCKED = """import subprocess, sys
with subprocess.Popen([sys.executable, "mine/main.py"], stdout=subprocess.PIPE, text=True) as p:
    print(p.stdout.readline(), end="", flush=True)
    for line in p.stdout:
        rest = line.strip()[1:]
        print('{"blocked":"handler.py:7"' + "," * (rest != "}") + rest, flush=True)
"""


def test_a_blocked_handler_gets_no_remark(t):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    answer = "self.send(sender, self._on_append_entries(sender, m))"
    unless_idle = (
        "r = self._on_append_entries(sender, m); "
        "(r.success and not m.entries and self.commit == self._last()) or self.send(sender, r)"
    )
    t.write("mine/raft.py", t.read("mine/raft.py").replace(answer, unless_idle))
    t.write("blocked.py", SAYS_BLOCKED)
    search = "--seeds=2..2", "-j1"
    silent = fuzz(t, "--engine", f"{sys.executable} mine/main.py", *search, code=0)[1]
    blocked = fuzz(t, "--engine", f"{sys.executable} blocked.py", *search, code=0)[1]
    assert "request_is_answered" in rules(silent)
    assert (rules(blocked), blocked["reviewed_runs"]) == ([], 1)


def test_the_documented_race_of_hashicorp_gets_its_remark(t):
    start = f"{ROOT}/sim/engines/hashicorp/found/remarks/commit_counts_voters.scenario"
    engine = "--engine", built_engine("hashicorp", "hashicorp")
    t.wavetank("run", *engine, start).expect(0, out="1 passed")
    result = t.wavetank("fuzz", *engine, "--seeds=1..10", "-j1", start)
    assert "remark commit_counts_voters" in result.out

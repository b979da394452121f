"""Reports about the Python template with one edit state only what its run has shown."""

import shlex
import sys
from pathlib import Path

import pytest
from harness import ROOT, needs_bugs

pytestmark = pytest.mark.slow
CAMPAIGN = "self._save(self.term + 1, self.name)"
UNSAVED_CAMPAIGN = {CAMPAIGN: "self.term, self.vote = self.term + 1, self.name"}


def run(t, edits, text, *options):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    files = {path: path.read_text("utf-8") for path in Path(t.folder, "mine").glob("*.py")}
    for old, new in edits.items():
        (path,) = (path for path, source in files.items() if old in source)
        files[path] = files[path].replace(old, new)
        path.write_text(files[path], "utf-8")
    engine = shlex.join([sys.executable, "mine/main.py"])
    return t.wavetank("run", "--engine", engine, *options, t.scenario("x.scenario", text))


def test_a_leader_in_an_unsaved_term_is_not_elected_by_earlier_voters(t):
    saves = "self._save(self.term, self.vote)\n        "
    edits = UNSAVED_CAMPAIGN | {
        "if m.success:": saves + "if m.success:",
        "match = prev + len": saves + "match = prev + len",
        "self._save(m.term, None)": "self.term, self.vote = m.term, None",
    }
    text = 'cluster 3\noption waive "tells_unsaved_term candidate_votes_for_itself"\n'
    text += "timeout n1\nsettle only n1 n2\ndrop all\ncrash n2\n"
    text += "timeout n3\ntimeout n3\nsettle\ntimeout n1\nsettle\nexpect n1 leader term 3\n"
    run(t, edits, text).expect(0)
    diagram = t.wavetank("render", "--text", "out/json/x.trace.jsonl").out
    (row,) = (line for line in diagram.splitlines() if "n1: leader T3" in line)
    assert "n2" not in row


def test_half_of_the_votes_are_no_majority(t):
    edits = {"2 * len(self.votes) <= len": "2 * len(self.votes) < len"}
    result = run(t, edits, "cluster 4\npartition n1 n2 | n3 n4\ntimeout n1\ntimeout n3\nsettle\n")
    result.expect(1, out="leader: elected (supported by n1 n2)", not_out="elected by a majority")


def test_a_candidate_may_refuse_its_rival(t):
    text = "cluster 3\ncrash n3\ntimeout n1\ntimeout n2\nsettle\nexpect n1 leader\n"
    result = run(t, UNSAVED_CAMPAIGN, text)
    result.expect(1, out="has saved only term 0", not_out="although it has voted for no other")


REPEATS = {CAMPAIGN: f'if self.role != "candidate":\n            {CAMPAIGN}'}


def test_a_repeated_request_is_no_new_campaign(t):
    result = run(t, REPEATS, "cluster 3\nisolate n1\ntimeout n1\ntimeout n1\nexpect n1 leader\n")
    result.expect(1, not_out=["campaigns in term", "! n1"])


def test_a_candidate_that_only_repeats_its_request_for_ever_is_marked(t):
    text = "cluster 3\ncrash n3\ntimeout n1\ntimeout n2\nawait leader within 10s\n"
    run(t, REPEATS, text).expect(1, out="still repeats its RequestVote of term 1 after")


def test_an_entry_that_was_dropped_in_memory_is_not_blamed_on_a_leadership(t):
    refusal = "            return AppendEntriesReply(self.term, False, min(prev - 1, self._last()))"
    edits = {
        refusal: "            if prev <= self._last():\n"
        "                self.store.on_disk = list(self.store.log)\n"
        "                del self.store.log[prev - self._base() - 1:]\n" + refusal,
        "self.store.log.append(Entry(self.term, command))": "self.store.on_disk = None\n"
        "        self.store.log.append(Entry(self.term, command))",
        "store.vote, store.log,": 'store.vote, getattr(store, "on_disk", None) or store.log,',
    }
    text = """cluster 3
        preset elected n1
        isolate n1
        propose n1 "add 1"
        timeout n2
        deliver n2 -> n3
        deliver n3 -> n2
        drop all
        heal
        heartbeat n2
        deliver n2 -> n1
        crash n2
        drop all
        timeout n1
        settle
    """
    words = ["already named a log without", "engines.md#truncations", "! n1 names 1@1"]
    run(t, edits, text).expect(1, out=words, not_out=["leads, and deletes", "while it leads"])


def test_an_older_entry_that_is_safe_is_not_called_lost(t):
    needs_bugs(t)
    text = """cluster 3
        bug commit_old_term
        option batch_max 1
        option pipeline_max 1
        preset elected n1
        propose n1 "add 1"
        drop all
        crash n1
        restart n1
        timeout n1
        settle only n1 n2
    """
    result = t.wavetank("run", t.scenario("x.scenario", text))
    words = ["Leader Completeness is violated", "If a node without that entry can win"]
    result.expect(1, out=words, not_out=["can still", "can overwrite"])


def test_an_entry_that_a_leader_has_written_is_still_its_own_fault(t):
    needs_bugs(t)
    text = Path(ROOT, "scenarios/bugs/leader_drops.scenario").read_text("utf-8")
    result = t.wavetank("run", "--verbose", t.scenario("x.scenario", text))
    result.expect(0, out="leads, and deletes its entry", not_out="RequestVote of n1")

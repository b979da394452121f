"""Correct designs pass, and an adapter learns what it has to declare or to waive."""

import shutil
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, built
from waiting_claims import checker

sys.path.append(str(ROOT))
from tests.engines import designs
from tests.engines.designs import BUGS, DESIGNS, Variant, before, go, python

needs_go = pytest.mark.skipif(not shutil.which("go"), reason="Go is not installed")
WRITE = 'cluster 3\nelect n1\npropose n1 "add 1"\nsettle\n'
REPLICATION = {
    "append_cache": (
        'cluster 3\nelect n1\npropose n1 "add 1"\npropose n1 "add 2"\nreorder n1 -> n2\nsettle\n'
    ),
    "relays": (
        'cluster 3\noption snapshot_every 2\nelect n2\npropose n2 "add 1"\npropose n2 "add 1"\n'
        'settle only n2 n3\npropose n2 "add 1"\nduplicate n2 -> n1\nsettle\n'
    ),
    "match_from_refusal": (
        'cluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\ndeliver n1 -> n2\ndrop all\n'
        'propose n1 "add 2"\ndrop all\npropose n1 "add 3"\nsettle\n'
    ),
}
IN_MEMORY = "main.py", "        store = raft.Store(disk.term, disk.vote)\n"
NO_RESTARTS = "main.py", "Adapter, reset=True", 'Adapter, cannot=("restarts",), reset=True'


def engine(t, variant):
    return designs.write(variant, str(PROGRAM), Path(t.folder, "mine"))


def edited(t, *edits):
    return engine(t, Variant("python", "", list(edits)))


@pytest.mark.slow
@pytest.mark.parametrize("name", REPLICATION)
def test_a_correct_design_passes(t, name):
    t.wavetank(
        "run", *engine(t, DESIGNS[name]), t.scenario("x.scenario", REPLICATION[name])
    ).expect(0)


@pytest.mark.slow
def test_a_relay_may_pass_on_a_commit_index_that_it_has_only_heard(t):
    t.wavetank("fuzz", *engine(t, DESIGNS["relays"]), "--seeds=1000383..1000383").expect(0)


@pytest.mark.slow
def test_all_waivers_are_named_at_once_and_hold_in_check(t):
    mine = engine(t, DESIGNS["no_stored_vote"])
    waivers = [f"--waive {name}" for name in DESIGNS["no_stored_vote"].waivers]
    t.wavetank("check", "-q", *mine).expect(1, out=waivers)
    t.wavetank("check", "-q", *mine, *" ".join(waivers).split()).expect(0)
    t.wavetank("run", *mine, t.scenario("x.scenario", WRITE)).expect(1, out=waivers)
    t.wavetank("fuzz", *mine, "--seeds=1..2", "-j1").expect(1, out=waivers)


@pytest.mark.slow
def test_a_library_without_a_disk_is_not_restarted(t):
    forgets = (*IN_MEMORY, "        store = raft.Store(0, None)\n")
    mine = edited(t, forgets, NO_RESTARTS)
    t.wavetank("check", *mine).expect(0, out=["restarts, ", "has `restarts` in `cannot`"])
    t.wavetank("fuzz", *mine, "--seeds=1..6", "-j1").expect(0, out=["6 judged", "restarts, "])
    t.wavetank("fuzz", *mine, "--seeds=74..74").expect(0, out="1 judged")  # an availability run


@pytest.mark.slow
def test_a_sole_voter_must_be_elected(t):
    mine = edited(t, python("        self._count_votes()  # a cluster of one has won now\n", ""))
    t.wavetank("check", "-q", *mine).expect(1, out="n1 is the only voter, and is still candidate")


def test_a_vote_counts_only_in_its_term(t):
    receives = "        self.raft.receive(sender, message)\n"
    loses = "        if isinstance(message, raft.RequestVote):\n"
    loses += "            message = message._replace(term=0)\n"
    mine = edited(t, ("main.py", receives, loses + receives))
    t.wavetank("check", "-q", *mine).expect(1, out="the replies grant them in term 0")
    t.wavetank("run", *mine, t.scenario("x.scenario", WRITE)).expect(
        1, out="the reply of n2 grants its vote in term 0", not_out="votes of a quorum"
    )
    assert not checker.problems(built("tests/print_claims"), [t.path("out/json/x.trace.jsonl")])


@pytest.mark.slow
def test_a_check_that_passes_leaves_the_waiver_of_its_random_runs_to_a_finding(t):
    commits = "        self._commit_up_to(min(m.commit, match))\n"
    early = "        if len(self.voters) <= 3 and m.entries and m.entries[-1].term == m.term:\n"
    early += "            self._commit_up_to(match)  # this node and its leader are a majority\n"
    mine = edited(t, python(commits, commits + early))
    t.wavetank("check", *mine).expect(0, out="so run `wavetank fuzz`", not_out="--waive")
    found = t.wavetank("fuzz", *mine, "--seeds=1..6").expect(1).out.split()[-1]
    t.wavetank("run", *mine, found).expect(1, out="--waive follower_commit_is_bounded")


@pytest.mark.slow
@needs_go
def test_retries_of_an_unanswered_write_do_not_accuse_the_leader(t):
    ticket = "func (s *server) ProposeWithTicket(_ uint64, d []byte) error { return s.Propose(d) }"
    edit = "main.go", "\nfunc main() {", f"\n{ticket}\n\nfunc main() {{"
    t.wavetank("fuzz", *engine(t, Variant("go", "", [edit])), "-j1", "--seeds=1..6").expect(
        1, out="answers", not_out=["again and again", "does not commit"]
    )


def test_a_default_check_says_how_to_turn_it_off(t):
    role = '        """Does nothing unless it leads."""\n'
    mine = edited(t, python(role, '        assert self.role == "leader"\n'))
    x = t.scenario("x.scenario", WRITE.replace("propose n1", "propose n2"))
    t.wavetank("run", *mine, x).expect(1, out="`forwards`")
    t.wavetank("check", "-q", *mine).expect(1, out="`forwards`")


@needs_go
@pytest.mark.slow
def test_a_late_report_of_a_write_is_tried(t):
    mine = engine(t, BUGS["written_aba"])
    t.wavetank("fuzz", *mine, "--seeds=78..78").expect(1, out="Committed stays")


@needs_go
@pytest.mark.slow
def test_a_refusal_must_not_restart_the_timer(t):
    refuses = go('\t\tr.send(Message{Type: "RequestVoteReply"', "\t\tr.ready.ResetTimeout = true\n")
    text = (
        "cluster 3\noption election_timeout 200ms..210ms\ntimeout n1\ntimeout n3\n"
        "deliver n1 -> n2\ncrash n1\ndelay n3 -> n2 140ms\ncut n2 -> n3\npause n3\n"
        "advance 400ms\nexpect leader\n"
    )
    mine = engine(t, Variant("go", "", [before(refuses)]))
    t.wavetank("run", *mine, t.scenario("x.scenario", text)).expect(1, out="election timer anew")

"""The cause of a member that never learns its leader, because nothing is sent to it."""

import shlex
import sys

import pytest
from harness import Case

REPLICATES = "    def _replicate_to(self, to: str) -> None:\n"
SKIPS_N3 = '        if to == "n3":\n            return\n'


@pytest.mark.slow
def test_a_leader_that_skips_a_member_sends_it_nothing(t: Case) -> None:
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    t.write("mine/raft.py", t.read("mine/raft.py").replace(REPLICATES, REPLICATES + SKIPS_N3))
    # Otherwise n3 would campaign, and elections would be the cause.
    patient = 'if self.raft.name != "n3": self.raft.campaign()\n\n    def heartbeat_timeout'
    eager = "self.raft.campaign()\n\n    def heartbeat_timeout"
    t.write("mine/main.py", t.read("mine/main.py").replace(eager, patient))
    t.scenario("known/a.scenario", "cluster 3\nelect n1\nawait all follows leader within 5s\n")
    engine = shlex.join([sys.executable, "-S", "mine/main.py"])
    result = t.wavetank("fuzz", "-j1", "--engine", engine, "--seeds=1..1", "--known", "known")
    assert "Cause for --known: no progress: the leader sends nothing to a member\n" in result.err

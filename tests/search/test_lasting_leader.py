"""Occasional elections are blamed for a stuck run only if they undo the leaders' progress."""

import pytest
from fuzz_findings import RECORD
from python_templates import changed_template

BEHIND = """cluster 3
elect n1
converge
isolate n3
repeat 100
propose n1 "add 1"
end
settle
elect n2
crash n1
heal
"""
PROBE = 'request client_z "add 1" as probe\nawait probe ok within 1min\n'
ADOPTS = "        if m.term > self.term:\n"
TIRES = """        self.heard = getattr(self, "heard", 0) + (self.role == "leader")
        if self.role == "leader" and self.name != "n1" and self.heard % 70 == 0:
            self.role = "follower"
            return
"""
RETRIES = "self.next[sender] = m.match_index + 1\n            self._replicate_to(sender)"
ADVANCES = "        self.next[to] = self._last() + 1\n"


def tiring_engine(t, after_a_refusal):
    return changed_template(
        t,
        ("raft.py", ADOPTS, TIRES + ADOPTS),
        ("raft.py", RETRIES, after_a_refusal),
        ("raft.py", ADVANCES, ""),
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("after_a_refusal", "cause"),
    [
        ("pass", "the leader sends entries again and again"),
        ("self.next[sender] -= 1", "leaders keep changing; step:"),
    ],
)
@pytest.mark.long
def test_a_leader_that_still_backs_off_is_not_stuck(t, after_a_refusal, cause):
    engine = tiring_engine(t, after_a_refusal)
    t.write("known/a.scenario", f"{BEHIND}{PROBE}{RECORD}: no progress: leaders keep changing\n")
    search = t.wavetank("fuzz", "--seeds", "1..1", "--engine", engine, "--known", "known")
    assert f"{RECORD}: no progress: {cause}" in search.err


@pytest.mark.slow
@pytest.mark.long
def test_the_texts_fit_a_cluster_that_has_had_leaders(t):
    engine = tiring_engine(t, "pass")
    t.write("known/a.scenario", f"{BEHIND}{PROBE}{RECORD}: no progress: another cause\n")
    t.wavetank("fuzz", "--seeds", "1..1", "--engine", engine, "--known", "known").expect(
        1, out="no progress: the cluster does not recover"
    )
    t.wavetank("run", "--engine", engine, "known").expect(1, out="stepped down: gave up")

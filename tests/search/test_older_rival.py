"""A finding says truly whether a rival's term has deposed the leader, and former records match."""

import json

import pytest
from fuzz_findings import RECORD
from python_templates import changed_template

SYMPTOM = "no progress: leaders keep changing; step: "
FORMER_STEP = "the leader steps down although no other node has begun a term"
OTHER_STEP = "a follower campaigns although it hears its leader"
STEP = "the leader steps down while another node has a higher term"
UNRELATED_STEP = "the leader steps down, but not because of a higher term"
FAR_AHEAD = """cluster 3
isolate n3
repeat 200
timeout n3
end
heal
await n3 follows leader within 1min
"""
ADOPTS = "        if m.term > self.term:\n"
# Like hashicorp/raft, it steps down for a reply's higher term without adopting that term. It also
# ignores the candidate, which therefore stays ahead.
ONLY_STEPS_DOWN = """        if m.term > self.term and isinstance(m, AppendEntriesReply):
            self.role = "follower"
            return
        if m.term > self.term + 50:
            return
"""
# The candidate and the others ignore each other, and each leader steps down for no reason.
TIRES = """        if abs(m.term - self.term) > 50:
            return
        self.heard = getattr(self, "heard", 0) + (self.role == "leader")
        if self.role == "leader" and self.heard % 100 == 0:
            self.role = "follower"
            return
"""


def surprises(t, flaw, cause):
    """The causes that a search reports, although a file records this one."""
    engine = changed_template(t, ("raft.py", ADOPTS, flaw + ADOPTS))
    t.write("known/a.scenario", f"{FAR_AHEAD}{RECORD}: {cause}\n")
    search = t.wavetank("fuzz", "--json", "-j1", "--seeds", "1..1", "--engine", engine,
                        "--known", "known")
    lines = map(json.loads, search.out.splitlines())
    return [line["cause"] for line in lines if line.get("cause", "").startswith(SYMPTOM)]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("flaw", "recorded", "reported"), [
    (ONLY_STEPS_DOWN, SYMPTOM + OTHER_STEP, [SYMPTOM + STEP]),
    (ONLY_STEPS_DOWN, SYMPTOM + FORMER_STEP, []),
    (TIRES, "no progress: no node asks for votes", [SYMPTOM + UNRELATED_STEP]),
    (TIRES, SYMPTOM + FORMER_STEP, []),
], ids=["deposed", "deposed, former record", "tired", "tired, former record"])
def test_the_step_is_true_and_a_former_record_still_matches(t, flaw, recorded, reported):
    assert surprises(t, flaw, recorded) == reported

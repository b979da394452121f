"""A finding does not deny a rival that became a candidate before the leader was elected."""

import json

import pytest
from test_known import RECORD, python_engine

SYMPTOM = "no progress: leaders keep changing; step: "
FORMER_STEP = "the leader steps down although no other node has begun a term"
OTHER_STEP = "a follower campaigns although it hears its leader"
STEP = "the leader steps down while another node has a higher term"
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


@pytest.mark.slow
@pytest.mark.long
def test_the_step_names_the_higher_term_and_a_former_record_still_matches(t):
    engine = ("--engine", python_engine(t, ("raft.py", ADOPTS, ONLY_STEPS_DOWN + ADOPTS)))
    search = ("fuzz", "--json", "-j1", "--seeds", "1..1", *engine, "--known")

    def surprises(folder, step):
        t.write(f"{folder}/a.scenario", f"{FAR_AHEAD}{RECORD}: {SYMPTOM}{step}\n")
        lines = map(json.loads, t.wavetank(*search, folder).out.splitlines())
        return [line["cause"] for line in lines if line.get("cause", "").startswith(SYMPTOM)]

    assert surprises("other", OTHER_STEP) == [SYMPTOM + STEP]
    assert surprises("former", FORMER_STEP) == []

"""`check --engine` lets a leader decline a snapshot, but not every node."""

import sys

import pytest
from go_projects import replace

COMPACTS = "        self.raft.compact(index, self.save_state())"


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize(("condition", "code"), [('self.raft.role != "leader"', 0), ("False", 1)])
def test_the_snapshot_is_taken_on_a_follower(t, condition, code):
    t.wavetank("new", "--engine", "python", "mine").expect(0)
    replace(t, "mine/main.py", COMPACTS, f"        if {condition}:\n    {COMPACTS}")
    words = "neither as a leader nor as a follower" if code else "ok      snapshot kept"
    t.wavetank("check", "--engine", f"{sys.executable} mine/main.py").expect(code, out=words)

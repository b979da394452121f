"""An adapter of the package goroutines may report a digest of its own state machine."""

import pytest
from go_projects import go, replace

OWN_DIGEST = """entry := wavetank.EntryID{Index: next.Index, Term: next.Term}
            s.node.Answer.Applied(entry, next.Command, fmt.Sprint("own ", next.Index))"""
STORY = """cluster 3
elect n1
isolate n3
propose n1 "add 5"
advance 200ms
snapshot n1
settle
heal
advance 1s
expect sent InstallSnapshot
expect all state "5"
"""


@pytest.mark.slow
@pytest.mark.long
def test_it_gets_snapshots(t):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    replace(t, "mine/main.go", "s.node.Apply(next.Index, next.Term, next.Command)", OWN_DIGEST)
    go(t, "mine", "run", "wavetank/goroutines/builder")
    t.wavetank("run", "--engine", "mine/engine", t.scenario("x.scenario", STORY)).expect(0)
    t.wavetank("check", "--engine", "mine/engine").expect(0, out="ok      snapshot kept")

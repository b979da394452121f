"""Edits and builds the template of package goroutines."""

from go_projects import BUILD, go, replace

MAIN, RAFT = "mine/main.go", "mine/raft/raft.go"
ELECTION, REPLICATION = "mine/raft/election.go", "mine/raft/replication.go"


def template(t, *edits):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    for edit in edits:
        replace(t, *edit)


def engine(t, *edits, **env):
    template(t, *edits)
    assert "not repeatable" not in go(t, "mine", *BUILD, **env)
    return "mine/engine"

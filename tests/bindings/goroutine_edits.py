"""Edits of the template for goroutines that several tests of its builder use."""

import subprocess

from go_projects import replace

ENGINE = "mine/engine"
# Propose checks the role before it takes the lock.
RACE = ("mine/raft/raft.go", """bool {
\tr.mu.Lock()
\tdefer r.mu.Unlock()
\tif r.role == "leader" {""", """bool {
\tleads := r.Status().Role == "leader"
\tr.mu.Lock()
\tdefer r.mu.Unlock()
\tif leads {""")
LATE = """cluster 2
preset elected n1
preempt n1 at "raft.go:109" in "Raft.Propose" before "r.mu.Lock()"
propose n1 "add 1"
timeout n2
deliver n2 -> n1 RequestVote
proceed n1
settle
"""
# These print the order of initialization, and which settings of Go the build had.
PROGRAM_FILES = {
    "raft/kinds.go": """package raft
var kindNames []string
var kindVote = registerKind("vote")
var kindAppend = registerKind("append")
var kindCount = len(kindNames)
var linked = "no"
func registerKind(name string) int { kindNames = append(kindNames, name); return len(kindNames) }
func init() { println("kinds", kindCount); println("linked", linked) }
""",
    **{f"raft/with_{tag}.go":
       f'//go:build {tag}\n\npackage raft\nfunc init() {{ println("{tag}") }}\n'
       for tag in ("fast", "other", "cgo")},
    "raft/z.go": 'package raft\nfunc init() { println("initialized") }\n',
}


def racy(t, *edits):
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    for edit in (RACE, *edits):
        replace(t, *edit)


def printed_at_start(t, program):
    """Returns the lines that PROGRAM_FILES print."""
    printed = subprocess.run([t.path(program)], input="", capture_output=True, text=True,
                             check=False).stderr
    assert "initialized\n" in printed, printed
    return printed.split("initialized\n")[0].splitlines()

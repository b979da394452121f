"""What the lab's adapter says of a solution's votes, disk and log was observed (docs/observed.md)."""

import pytest
from harness import check
from lab_variants import build, replaced, write
from test_evidence import marks
from test_lab_races import solution

# $FAULT chooses among these edits, so that one build serves all.
EDITS = [
    ('\t"slices"\n', '\t"os"\n\t"slices"\n'),
    ("type Entry struct", 'var fault = os.Getenv("FAULT")\n\ntype Entry struct'),
    ("term, -1, follower\n\t\trf.persist()",
     'term, -1, follower\nif fault != "unsaved term" { rf.persist() }'),
    ("args.Entries[i:]...)\n\t\t\trf.persist()",
     'args.Entries[i:]...)\nif fault != "unsaved entry" { rf.persist() }'),
    ("\tif current {\n", 'if current {\nif fault == "clears vote" && rf.role == candidate '
                         "{ rf.votedFor = -1; rf.persist() }\n"),
    ("rf.lastIndex() && rf.termAt(index) == term",
     'rf.lastIndex() && (fault == "keeps suffix" || rf.termAt(index) == term)'),
    ("\tvar reply RequestVoteReply\n", """var reply RequestVoteReply
        started := args.Term
        rf.mu.Lock()
        if fault == "late request" { args.Term = rf.currentTerm }
        rf.mu.Unlock()
        """),
    ("rf.currentTerm == args.Term && rf.role == candidate",
     "rf.currentTerm == started && rf.role == candidate"),
    ("\t\tif index > rf.lastIndex() ||",
     'if fault == "cuts log" && index > rf.commitIndex || index > rf.lastIndex() ||'),
    ("\tif rf.role != leader {\n\t\treturn -1",
     'if rf.role != leader && fault != "late start" {\nreturn -1'),
]
ELECTED = "cluster 3; preset elected n1\n"
CLEARS = "cluster 5; hold noop n1; timeout n1; timeout n2; timeout n3; settle only n1 n4 n5\n"
CASES = [
    ("late request", None, """cluster 2
        preempt n2 at "raft.go:1" in "Raft.askForVote" before "rf.mu.Lock() #1"
        timeout n2; timeout n1; timeout n1; settle; proceed n2
        expect message n2 -> n1 RequestVote term 2
        expect n2 follower term 2 vote n1
        settle"""),
    ("clears vote", None, CLEARS + "settle only n1 n2; expect n2 vote nobody"),
    ("clears vote", "n2 forgets its vote for n2 in term 1",
     CLEARS + "settle only n1 n2; deliver n3 -> n2 RequestVote"),
    ("unsaved term", "n3 enters term 2, and later restarts in term 1: term 2 was never saved",
     ELECTED + 'isolate n2; propose n1 "add 1"; settle; heal; timeout n2; settle\n'
     "crash n3; restart n3"),
    ("unsaved entry", "n2 acknowledges entry 2, and later restarts without it",
     ELECTED + 'isolate n3; snapshot n2; propose n1 "add 1"; settle; crash n2; restart n2'),
    ("keeps suffix", "n1 keeps 3@1 after a snapshot up to 2@2",
     ELECTED + 'isolate n1; propose n1 "add 1"; propose n1 "add 1"; elect n3; snapshot n3; heal\n'
     "heartbeat n3; settle; heartbeat n3; settle"),
    ("cuts log", "n2 deletes entry 3", """cluster 2; preset elected n1
        preempt n2 at "raft.go:1" in "Raft.AppendEntries" before "rf.mu.Lock()"
        propose n1 "add 1"; deliver n1 -> n2; propose n1 "add 2"; settle; proceed n2"""),
    ("late start", "n1 is follower, and appends 3@2", ELECTED + """
        preempt n1 at "raft.go:1" in "Raft.Start" before "rf.mu.Lock()"
        propose n1 "add 1"; elect n2; proceed n1; propose n2 "add 2"; settle"""),
]


@pytest.mark.slow
def test_reports_say_what_a_solution_has_done(t):
    engine = build(t, write(t, "lab", replaced(solution(), *EDITS)), "x")
    for fault, mark, text in CASES:
        command = ("run", "--engine", engine, t.scenario("a.scenario", text.replace("; ", "\n")))
        t.wavetank(*command, env={"FAULT": fault}).expect(1 if mark else 0, not_err="warning")
        if mark:
            done = t.wavetank(*command, "--verbose", env={"FAULT": fault})
            check(any(found.startswith(mark) for found in marks(done)), done.out)
            steps = done.out.split("How it came to this")[1].split("\nNodes after")[0]
            check("durable" not in steps and "restart {" not in done.out, done.out)
            t.wavetank(*command).expect(0, out="1 passed")

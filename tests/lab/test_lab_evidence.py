"""What the lab's adapter says of votes, disks and logs was observed.

See docs/reference/not_judged.md#derived-values."""

import pytest
from harness import check
from lab_variants import build, replaced, write
from lab_with_locks import solution
from report_parts import listed, marks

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
    ("\tentries := slices.Clone(rf.log[prev-rf.base+1:])\n",
     "entries := rf.log[prev-rf.base+1:]\n"
     'if fault != "shared entries" { entries = slices.Clone(entries) }\n'),
    ("\tif rf.role != leader {\n\t\treturn -1",
     'if rf.role != leader && fault != "late start" {\nreturn -1'),
    ("\t\trf.role = follower\n\t\trf.resetElectionTimer()",
     'rf.role = follower\nif fault != "ignores leader" { rf.resetElectionTimer() }'),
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
    ("clears vote", "n2 forgets its vote for n2 in term 1", CLEARS + "settle only n1 n2"),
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
    ("shared entries", "n1 sends n3 2@2 in a request of the earlier term 1", ELECTED +
     'preempt n1 at "raft.go:1" in "Raft.send" '
     'before "if !rf.peers[peer].Call(method, args, &reply) {"\n'
     'propose n1 "add 1"; elect n2; proceed n1'),
    ("late start", "n1 is follower, and appends 3@2", ELECTED + """
        preempt n1 at "raft.go:1" in "Raft.Start" before "rf.mu.Lock()"
        propose n1 "add 1"; elect n2; proceed n1; propose n2 "add 2"; settle"""),
]


@pytest.mark.slow
@pytest.mark.long
def test_reports_say_what_a_solution_has_done(t):
    engine = build(t, write(t, "lab", replaced(solution(), *EDITS)), "x")
    for fault, mark, text in CASES:
        command = ("run", "--engine", engine, t.scenario("a.scenario", text.replace("; ", "\n")))
        t.wavetank(*command, env={"FAULT": fault}).expect(1 if mark else 0, not_err="warning")
        if mark:
            done = t.wavetank(*command, "--verbose", env={"FAULT": fault})
            told = listed(done.out) if 'Invariant "assertion" violated' in done.out else marks(done)
            check(any(found.startswith(mark) for found in told), done.out)
            steps = done.out.split("How it came to this")[1].split("\nNodes after")[0]
            check("durable" not in steps and "restart {" not in done.out, done.out)
            t.wavetank(*command).expect(0, out="1 passed")
    own_timers = ("fuzz", "--engine", engine, "--seeds", "16..16")
    t.wavetank(*own_timers).expect(0)
    t.wavetank(*own_timers, env={"FAULT": "ignores leader"}).expect(
        1, out="a follower campaigns although it hears its leader")


# A leader appends its own no-op, and a snapshot's position is in a struct of its own.
HABITS = [
    ("\trf.role = leader\n",
     "rf.role = leader\nrf.log = append(rf.log, Entry{Term: term})\nrf.persist()\n"),
    ("Term, LeaderId, LastIncludedIndex, LastIncludedTerm int",
     "Term, LeaderId int\nSnapshot Position"),
    ("type InstallSnapshotArgs",
     "type Position struct{ Index, Term int }\n\ntype InstallSnapshotArgs"),
    ("rf.me, rf.base, rf.termAt(rf.base), rf.snapshot}",
     "rf.me, Position{rf.base, rf.termAt(rf.base)}, rf.snapshot}"),
]


@pytest.mark.slow
@pytest.mark.long
def test_check_accepts_an_own_no_op_and_a_nested_snapshot(t):
    files = replaced(solution(), *HABITS)
    source = files["raft/raft.go"].replace("args.LastIncluded", "args.Snapshot.")
    engine = build(t, write(t, "lab", files | {"raft/raft.go": source}), "x")
    t.wavetank("check", "--engine", engine).expect(0, out=" 0 wrong")
    text = "cluster 3\nisolate n3\nelect n1\nadvance 200ms\nsnapshot n1\nheal\n"
    text += "heartbeat n1\nsettle\nheartbeat n1\nsettle\n"
    text += "expect sent n1 -> n3 InstallSnapshot last 2@1 at least 1 times\n"
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", text)).expect(0, out="1 passed")


@pytest.mark.slow
@pytest.mark.long
def test_check_does_not_judge_snapshots_if_the_command_index_skips_no_ops(t):
    skips = ("\t\tmessages = append(messages, ApplyMsg{CommandValid: true, "
             "CommandIndex: rf.lastApplied,",
             "if rf.log[rf.lastApplied-rf.base].Command == nil { continue }\nrf.given++\n"
             "messages = append(messages, ApplyMsg{CommandValid: true, CommandIndex: rf.given,")
    field = ("\tlastApplied int\n", "lastApplied, given int\n")
    counts = ("\treturn rf.lastIndex(), rf.currentTerm, true",
              "n := 0\nfor _, e := range rf.log { if e.Command != nil { n++ } }\n"
              "return n, rf.currentTerm, true")
    files = replaced(solution(), HABITS[0], skips, field, counts)
    engine = build(t, write(t, "lab", files), "x")
    t.wavetank("check", "--engine", engine).expect(0, out=[" 0 wrong", "no snapshot was taken"])

"""The template `goroutines` with planted bugs and legal habits, on each kind of disk.

The variable PLANTED lists those that are on, so two builds serve all. An edit is a file, a text
that it has once, and its replacement, in which ON is the condition.
"""

ELECTION, RAFT, REPLICATION = "raft/election.go", "raft/raft.go", "raft/replication.go"
# The build that a disk needs, and its word in PLANTED.
DISKS = {"instant": "template", "blocking": "template", "files": "files"}

PROTOCOL_BUGS = {
    "late_vote": [(ELECTION, "r.stored.Term == args.Term", "(ON || r.stored.Term == args.Term)")],
    "second_vote": [(ELECTION, 'r.stored.Vote == ""', 'ON || r.stored.Vote == ""')],
    "longer_log_wins": [(ELECTION, "args.LastLogTerm == lastTerm",
                         "(ON || args.LastLogTerm == lastTerm)")],
    "half_elects": [(ELECTION, "2*votes >", "ON && 2*votes == len(r.config.Voters) || 2*votes >")],
    "late_acknowledgment": [(REPLICATION, "r.stored.Term == term",
                             'ON && r.role == "leader" || r.stored.Term == term')],
    "acknowledges_whole_log": [(REPLICATION, "if reply.Success {", """if ON && reply.Success {
        r.acknowledged(peer, r.lastIndex()) } else if reply.Success {""")],
    "two_of_five_commit": [(REPLICATION, "slices.Sort(indexes)",
                            "slices.Sort(indexes); if ON && len(indexes) == 5 "
                            "{ indexes = indexes[2:] }")],
    "previous_term_unchecked": [(REPLICATION, "index >= covered", "!ON && index >= covered")],
    "old_request_truncates": [(REPLICATION, "r.termAt(index) != e.Term",
                               "(ON || r.termAt(index) != e.Term)")],
    "old_leader_followed": [(REPLICATION, "!r.sees(term)", "!r.sees(term) && !ON")],
    "old_snapshot_installed": [(REPLICATION, "args.LastIncludedIndex > r.commit",
                                "(ON || args.LastIncludedIndex > r.commit)")],
}

WAITS = """if Is("answers") && r.role == "leader" {
    index, term := r.lastIndex()+1, r.stored.Term
    r.appendOwn(command)
    for r.commit < index && r.pause(r.progress) {}
    isOwn := r.commit >= index && index >= r.stored.Snapshot.Index && r.termAt(index) == term
    if !isOwn && ON { r.pause(nil) }
    if !isOwn && Is("times_out") { r.pause(time.After(30 * time.Second)) }
    return isOwn
}
"""
PROPOSES = '\tif r.role == "leader" {\n\t\tr.appendOwn'
SAVES = "r.stored.Term, r.stored.Vote = term, vote"
OTHERS = {
    "unanswered": [
        (RAFT, PROPOSES, WAITS + PROPOSES),
        (RAFT, "\tdeadline ", "progress chan time.Time\n\tdeadline "),
        (RAFT, "stored: stored,", "stored: stored, progress: make(chan time.Time),"),
        (RAFT, "r.commit = index",
         "r.commit = index; close(r.progress); r.progress = make(chan time.Time)"),
    ],
    "term_after_sync": [
        (RAFT, "Status() Status {",
         "Status() Status {\nif ON { return Status{r.role, r.stored.Term, r.commit} }"),
        (RAFT, SAVES,
         f"if ON {{ r.config.Storage.SaveVote(term, vote); {SAVES}; return }}\n{SAVES}"),
    ],
    "size_limit": [("main.go", "if !s.raft.Propose(", """if raft.ON && len(command) > 112 {
        return wavetank.Refusal("too_large") } else if !s.raft.Propose(""")],
    "saves_later": [(RAFT, "r.config.Storage.SaveEntries(first, entries)", """
        if ON && r.role == "leader" && first > 1 {
            time.AfterFunc(10*time.Millisecond, func() {
                r.config.Storage.SaveEntries(first, entries) })
            return
        }
        r.config.Storage.SaveEntries(first, entries)"""),
        (REPLICATION, "[]uint64{r.lastIndex()}",
         "[]uint64{r.lastIndex()}; if ON { indexes[0] = 0 }")],
}
LOADED = "\t}\n\treturn f.rewriteLog(stored)"
OF_BUILD = {
    "template": {
        "instant": [("main.go", "BlockingWrites: true",
                     'Cannot: map[bool][]string{true: {"blocking_writes"}}[raft.ON]')],
        "answers": [("main.go", "Reset: true,",
                     'Can: map[bool][]string{true: {"answers"}}[raft.ON], Reset: true,')],
    },
    "files": {
        "reads_one_page": [("raft/files.go", "var e Entry",
                            "var e Entry; if ON { record = record[:min(len(record), 4096)] }")],
        "old_entry_returns": [("raft/files.go", LOADED, """}
            if ON && len(stored.Log) > 1 { stored.Log[0].Term = 1\n""" + LOADED)],
        "newline_not_needed": [("raft/files.go", "break //", """var e Entry
            if ON && decode(record, &e) == nil {
                stored.Log = append(stored.Log, e)
                must(f.rewriteLog(stored))
                f.ends[len(f.ends)-1]--
                return f.log.Truncate(f.end())
            }
            break //""")],
    },
}
HELPERS = """package raft

import ("os"; "slices"; "strings"; "time")

var planted = strings.Fields(os.Getenv("PLANTED"))

func Is(name string) bool { return slices.Contains(planted, name) }

func (r *Raft) pause(until <-chan time.Time) bool {
    r.mu.Unlock()
    defer r.mu.Lock()
    select {
    case <-until: return true
    case <-r.stopped: return false
    }
}
"""


def edits_of(build: str) -> list[tuple[str, str, str]]:
    return [(file, old, new.replace("ON", f'Is("{name}")'))
            for name, edits in (PROTOCOL_BUGS | OTHERS | OF_BUILD[build]).items()
            for file, old, new in edits]

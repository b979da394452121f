"""The template for goroutines with other ways to write, of which $HABIT chooses one.

bench/library_bugs/races.py searches the habit `parallel` too."""

MAIN, RAFT = "main.go", "raft/raft.go"
ELECTION, REPLICATION = "raft/election.go", "raft/replication.go"
# parallel, groups: the leader writes beside its followers, with and without its lock.
# refuses: after an error, a follower refuses the entries, and a leader tries again.
# queues: another goroutine writes, and the one that waits for it panics at an error.
# exits: it calls os.Exit at an error.  instant: `parallel`, in an adapter that has opted out.
# supervised: it refuses the entries, and another goroutine panics 80 ms later.
CORRECT = ("parallel", "groups", "refuses", "exits", "instant", "queues", "supervised")
BUGS = ("early_vote", "early_ack", "counts_unsaved", "ignored_error", "stale_last_index",
        "asserts_later")  # fmt: skip
FILES = {
    "raft/habits.go": """package raft

import (
    "os"
    "slices"
    "sync"
    "time"
)

// Habit is read by the adapter too.
var Habit = os.Getenv("HABIT")

var writesLater = Habit == "parallel" || Habit == "groups" || Habit == "instant" ||
    Habit == "counts_unsaved"

type writer struct {
    disk           sync.Mutex // orders the writes that are made without r.mu
    begun, durable uint64
    isBusy         bool
    cachedLast     uint64 // 0: there is none
}

// flush precedes every other write.
func (r *Raft) flush() {
    r.disk.Lock()
    defer r.disk.Unlock()
    if (writesLater || Habit == "early_ack") && r.begun < r.lastIndex() {
        r.config.Storage.SaveEntries(r.begun+1, r.entriesAfter(r.begun))
    }
    r.noteSaved()
}

func (r *Raft) noteSaved() { r.begun, r.durable = r.lastIndex(), r.lastIndex() }

func (r *Raft) write() {
    r.mu.Lock()
    defer r.mu.Unlock()
    if r.flush(); r.role == "leader" {
        r.advanceCommit()
    }
}

func (r *Raft) writeGroups() {
    r.mu.Lock()
    for !r.isBusy && r.begun < r.lastIndex() {
        term, first, group := r.stored.Term, r.begun+1, slices.Clone(r.entriesAfter(r.begun))
        last := r.lastIndex()
        r.begun, r.isBusy = last, true
        r.disk.Lock()
        r.mu.Unlock()
        r.config.Storage.SaveEntries(first, group)
        r.disk.Unlock()
        r.mu.Lock()
        if r.isBusy = false; r.stored.Term == term {
            r.durable = max(r.durable, last)
            r.advanceCommit()
        }
    }
    r.mu.Unlock()
}

func (r *Raft) saveOwn(e Entry) {
    disk := r.config.Storage.(stopping).disk
    switch first := r.lastIndex() + 1; {
    case writesLater:
        r.stored.Log = append(r.stored.Log, e)
        if Habit == "groups" {
            go r.writeGroups()
        } else {
            go r.write()
        }
    case Habit == "refuses":
        for disk.SaveEntries(first, []Entry{e}) != nil {
        }
        r.stored.Log = append(r.stored.Log, e)
    default:
        r.saveEntries(first, []Entry{e})
    }
}

func (r *Raft) ownCopy() uint64 {
    if writesLater && Habit != "counts_unsaved" {
        return r.durable
    }
    return r.lastIndex()
}

func (r *Raft) grant(term uint64, candidate string) {
    if Habit != "early_vote" {
        r.saveVote(term, candidate)
        return
    }
    r.stored.Vote = candidate
    go func() {
        r.mu.Lock()
        defer r.mu.Unlock()
        r.saveVote(r.stored.Term, r.stored.Vote)
    }()
}

func (r *Raft) saveReceived(first uint64, entries []Entry) (isSaved bool) {
    disk, kept := r.config.Storage.(stopping).disk, first-1-r.stored.Snapshot.Index
    switch Habit {
    case "early_ack":
        r.begun = min(r.begun, first-1)
        go r.write()
    case "ignored_error":
        _ = disk.SaveEntries(first, entries)
    case "refuses", "stale_last_index":
        if Habit == "stale_last_index" {
            r.cachedLast = first + uint64(len(entries)) - 1
        }
        if disk.SaveEntries(first, entries) != nil {
            return false
        }
        r.cachedLast = 0
    case "queues":
        done := make(chan error)
        go func() { done <- disk.SaveEntries(first, entries) }()
        if <-done != nil {
            panic("the disk is broken")
        }
    case "supervised":
        if disk.SaveEntries(first, entries) != nil {
            time.AfterFunc(80*time.Millisecond, func() { panic("the disk is broken") })
            return false
        }
    case "asserts_later":
        done := make(chan bool)
        go func() {
            hasFailed := disk.SaveEntries(first, entries) != nil
            for disk.SaveEntries(first, entries) != nil {
            }
            done <- true
            if time.Sleep(80 * time.Millisecond); hasFailed {
                panic("the log has a gap")
            }
        }()
        <-done
    case "exits":
        if disk.SaveEntries(first, entries) != nil {
            os.Exit(3)
        }
    default:
        r.saveEntries(first, entries)
    }
    r.stored.Log = append(r.stored.Log[:kept], entries...)
    return true
}
"""
}
EDITS = [
    (RAFT, "\tstopped chan struct{}\n", "\tstopped chan struct{}\n\twriter\n"),
    (RAFT, "\tr.commitUpTo(stored.Snapshot.Index)\n",
     "\tr.commitUpTo(stored.Snapshot.Index)\n\tr.noteSaved()\n"),
    (RAFT, "lastIndex() uint64 { return ",
     "lastIndex() uint64 {\nif r.cachedLast > 0 { return r.cachedLast }\nreturn "),
    (RAFT, "\tr.stored.Term, r.stored.Vote = ", "\tr.flush()\n\tr.stored.Term, r.stored.Vote = "),
    (RAFT, "Storage.SaveEntries(first, entries)\n",
     "Storage.SaveEntries(first, entries)\n\tr.noteSaved()\n"),
    (RAFT, "\tvar kept []Entry\n", "\tr.flush()\n\tvar kept []Entry\n"),
    (RAFT, "Storage.SaveSnapshot(s)\n", "Storage.SaveSnapshot(s)\n\tr.noteSaved()\n"),
    (ELECTION, "r.saveVote(args.Term, args.CandidateID)", "r.grant(args.Term, args.CandidateID)"),
    (REPLICATION, "r.saveEntries(index, args.Entries[i:])",
     "if !r.saveReceived(index, args.Entries[i:]) { return nil }"),
    (REPLICATION, "r.saveEntries(r.lastIndex()+1, []Entry{{r.stored.Term, command}})",
     "r.saveOwn(Entry{r.stored.Term, command})"),
    (REPLICATION, "[]uint64{r.lastIndex()}", "[]uint64{r.ownCopy()}"),
    (MAIN, "BlockingWrites: true,",
     'Cannot: map[string][]string{"instant": {"blocking_writes", "storage_errors"}}[raft.Habit],\n'
     'Can: []string{"answers"},'),
    # A client is answered when its command is applied, or another entry with its index.
    (MAIN, "\traft *raft.Raft\n",
     "\traft *raft.Raft\nseen map[string]bool\nindexOf map[string]uint64\n"
     "applied uint64\nrestores int\n"),
    (MAIN, "&server{node: n}",
     "&server{node: n, seen: map[string]bool{}, indexOf: map[string]uint64{}}"),
    (MAIN, "\tfor _, e := range entries {\n",
     "for i, e := range entries {\ns.indexOf[string(e.Command)] = first + uint64(i)\n"),
    (MAIN, "\t\t\ts.node.Restore(", "s.restores++\ns.node.Restore("),
    (MAIN, "\t\t\ts.node.Apply(",
     "s.seen[string(next.Command)], s.applied = true, next.Index\ns.node.Apply("),
    (MAIN, "wavetank.NotLeader\n\t}\n", '''wavetank.NotLeader\n\t}
        restores := s.restores
        s.node.WaitUntil(func() bool {
            index := s.indexOf[string(command)]
            isDecided := 0 < index && index <= s.applied
            return isDecided || s.seen[string(command)] || s.restores > restores
        })
        if !s.seen[string(command)] { return wavetank.Unknown }
     '''),
]  # fmt: skip

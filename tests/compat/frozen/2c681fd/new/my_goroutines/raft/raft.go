// Package raft is a small Raft with goroutines. Put yours in its place.
//
// One mutex guards all state. A goroutine waits for the timer, each remote call blocks a goroutine
// of its own, and another one sends the committed entries on a channel. It knows nothing of Wavetank.
package raft

import (
	"errors"
	"math/rand"
	"slices"
	"sync"
	"time"
)

// Entry is one entry of the log.
type Entry struct {
	Term    uint64
	Command []byte // nil: a new leader's own
}

// Snapshot is the state machine after the entry at Index.
type Snapshot struct {
	Index, Term uint64
	Data        []byte
}

// Stored is what survives a crash.
type Stored struct {
	Term     uint64
	Vote     string
	Snapshot Snapshot
	Log      []Entry // after the snapshot
}

// Storage returns when the data is durable.
type Storage interface {
	SaveVote(term uint64, vote string)
	// SaveEntries replaces the log from first on.
	SaveEntries(first uint64, entries []Entry)
	// SaveSnapshot keeps the later entries only if the log has the snapshot's last one.
	SaveSnapshot(Snapshot)
}

// Applied is a committed entry, or a snapshot in place of all entries up to Index.
type Applied struct {
	Index, Term       uint64
	Command, Snapshot []byte
}

// Config connects a server to its surroundings.
type Config struct {
	Name                                string
	Voters                              []string
	ElectionMin, ElectionMax, Heartbeat time.Duration
	// Call runs the handler for this request on another server, and waits for the reply.
	Call    func(to string, request, reply any) error
	Storage Storage
	Applied chan<- Applied // is closed after Stop
}

// Status is how a server stands.
type Status struct {
	Role         string // follower, candidate or leader
	Term, Commit uint64
}

// Raft is one server.
type Raft struct {
	config  Config
	peers   []string
	stopped chan struct{}

	mu          sync.Mutex
	stored      Stored
	role        string
	commit      uint64
	committed   chan struct{} // wakes applyLoop
	timer       *time.Timer
	deadline    time.Time
	next, match map[string]uint64
}

// Start returns a running server.
func Start(config Config, stored Stored) *Raft {
	r := &Raft{config: config, stored: stored, role: "follower", stopped: make(chan struct{}),
		committed: make(chan struct{}, 1), timer: time.NewTimer(config.ElectionMax)}
	r.peers = slices.DeleteFunc(slices.Clone(config.Voters),
		func(name string) bool { return name == config.Name })
	r.commitUpTo(stored.Snapshot.Index)
	r.resetTimer()
	go r.timerLoop()
	go r.applyLoop()
	return r
}

// Stop ends the server's goroutines.
func (r *Raft) Stop() { close(r.stopped) }

// Status returns how the server stands.
func (r *Raft) Status() Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return Status{r.role, r.stored.Term, r.commit}
}

// Propose appends a command, if this server leads.
func (r *Raft) Propose(command []byte) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role == "leader" {
		r.appendOwn(command)
	}
	return r.role == "leader"
}

// Compact replaces the log up to an applied index with the state machine's data.
func (r *Raft) Compact(index uint64, data []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if index <= r.stored.Snapshot.Index || index > r.commit {
		return errors.New("this index is not committed, or in the snapshot already")
	}
	r.saveSnapshot(Snapshot{index, r.termAt(index), data})
	return nil
}

func (r *Raft) timerLoop() {
	for {
		select {
		case <-r.stopped:
			return
		case <-r.timer.C:
		}
		r.mu.Lock()
		switch {
		case time.Now().Before(r.deadline): // the timer was reset after it had fired
		case r.role == "leader":
			r.resetTimer()
			r.replicateToAll()
		default:
			r.campaign()
		}
		r.mu.Unlock()
	}
}

// applyLoop does not hold the lock while it sends, because the receiver may call Compact.
func (r *Raft) applyLoop() {
	defer close(r.config.Applied)
	for applied := uint64(0); ; {
		if next, exists := r.appliedAfter(applied); exists {
			r.config.Applied <- next
			applied = next.Index
			continue
		}
		select {
		case <-r.stopped:
			return
		case <-r.committed:
		}
	}
}

func (r *Raft) appliedAfter(index uint64) (next Applied, exists bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.stored.Snapshot; index < s.Index {
		return Applied{Index: s.Index, Term: s.Term, Snapshot: s.Data}, true
	} else if index >= r.commit {
		return next, false
	}
	e := r.entriesAfter(index)[0]
	return Applied{Index: index + 1, Term: e.Term, Command: e.Command}, true
}

// The caller of the remaining methods holds the lock.

func (r *Raft) resetTimer() {
	delay := r.config.Heartbeat
	if r.role != "leader" {
		spread := r.config.ElectionMax - r.config.ElectionMin
		delay = r.config.ElectionMin + time.Duration(rand.Int63n(int64(spread)+1))
	}
	r.deadline = time.Now().Add(delay)
	r.timer.Reset(delay)
}

// sees adopts a newer term. It reports whether term is the current one afterwards.
func (r *Raft) sees(term uint64) bool {
	if term > r.stored.Term {
		r.saveVote(term, "")
		led := r.role == "leader"
		r.role = "follower"
		if led {
			r.resetTimer()
		}
	}
	return term == r.stored.Term
}

func (r *Raft) commitUpTo(index uint64) {
	if index > r.commit {
		r.commit = index
		select {
		case r.committed <- struct{}{}:
		default:
		}
	}
}

func (r *Raft) lastIndex() uint64 { return r.stored.Snapshot.Index + uint64(len(r.stored.Log)) }

// entriesAfter and termAt take an index from the snapshot's to the last.
func (r *Raft) entriesAfter(index uint64) []Entry {
	return r.stored.Log[index-r.stored.Snapshot.Index:]
}

func (r *Raft) termAt(index uint64) uint64 {
	if index == r.stored.Snapshot.Index {
		return r.stored.Snapshot.Term
	}
	return r.entriesAfter(index - 1)[0].Term
}

func (r *Raft) saveVote(term uint64, vote string) {
	r.stored.Term, r.stored.Vote = term, vote
	r.config.Storage.SaveVote(term, vote)
}

func (r *Raft) saveEntries(first uint64, entries []Entry) {
	r.stored.Log = append(r.stored.Log[:first-1-r.stored.Snapshot.Index], entries...)
	r.config.Storage.SaveEntries(first, entries)
}

func (r *Raft) saveSnapshot(s Snapshot) {
	var kept []Entry
	if s.Index <= r.lastIndex() && r.termAt(s.Index) == s.Term {
		kept = slices.Clone(r.entriesAfter(s.Index))
	}
	r.stored.Snapshot, r.stored.Log = s, kept
	r.config.Storage.SaveSnapshot(s)
}

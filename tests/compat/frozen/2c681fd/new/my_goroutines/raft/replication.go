package raft

import "slices"

// AppendEntriesArgs carries entries, or is a heartbeat (thesis 3.5).
type AppendEntriesArgs struct {
	Term                      uint64
	PrevLogIndex, PrevLogTerm uint64
	Entries                   []Entry
	LeaderCommit              uint64
}

// AppendEntriesReply answers AppendEntriesArgs.
type AppendEntriesReply struct {
	Term    uint64
	Success bool
	Commit  uint64 // the logs agree at least up to here
}

// InstallSnapshotArgs carries a whole snapshot (thesis 5.1).
type InstallSnapshotArgs struct {
	Term                                uint64
	LastIncludedIndex, LastIncludedTerm uint64
	Data                                []byte
}

// InstallSnapshotReply answers InstallSnapshotArgs.
type InstallSnapshotReply struct{ Term uint64 }

// AppendEntries is the handler for a leader's call.
func (r *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	follows := r.follows(args.Term)
	reply.Term, reply.Commit = r.stored.Term, r.commit
	index, covered := args.PrevLogIndex, r.stored.Snapshot.Index
	if !follows || index > r.lastIndex() || index >= covered && r.termAt(index) != args.PrevLogTerm {
		return nil
	}
	for i, e := range args.Entries {
		if index++; index > r.lastIndex() || index > covered && r.termAt(index) != e.Term {
			r.saveEntries(index, args.Entries[i:])
			break
		}
	}
	r.commitUpTo(min(args.LeaderCommit, args.PrevLogIndex+uint64(len(args.Entries))))
	reply.Success = true
	return nil
}

// InstallSnapshot is the handler for a leader that has compacted the entries which are missing here.
func (r *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.follows(args.Term) && args.LastIncludedIndex > r.commit {
		r.saveSnapshot(Snapshot{args.LastIncludedIndex, args.LastIncludedTerm, args.Data})
		r.commitUpTo(args.LastIncludedIndex)
	}
	reply.Term = r.stored.Term
	return nil
}

// The caller of the remaining methods holds the lock.

// follows accepts the leader of a term, unless that term is over.
func (r *Raft) follows(term uint64) bool {
	if !r.sees(term) {
		return false
	}
	r.role = "follower"
	r.resetTimer()
	return true
}

func (r *Raft) appendOwn(command []byte) {
	r.saveEntries(r.lastIndex()+1, []Entry{{r.stored.Term, command}})
	r.advanceCommit()
	r.replicateToAll()
}

func (r *Raft) replicateToAll() {
	for _, peer := range r.peers {
		r.replicate(peer)
	}
}

func (r *Raft) replicate(peer string) {
	term, prev := r.stored.Term, r.next[peer]-1
	if s := r.stored.Snapshot; prev < s.Index {
		var reply InstallSnapshotReply
		go r.callAsLeader(peer, term, &InstallSnapshotArgs{term, s.Index, s.Term, s.Data}, &reply,
			&reply.Term, func() { r.acknowledged(peer, s.Index) })
		return
	}
	args := &AppendEntriesArgs{term, prev, r.termAt(prev), slices.Clone(r.entriesAfter(prev)), r.commit}
	var reply AppendEntriesReply
	go r.callAsLeader(peer, term, args, &reply, &reply.Term, func() {
		if reply.Success {
			r.acknowledged(peer, prev+uint64(len(args.Entries)))
		} else if next := max(reply.Commit, r.match[peer]) + 1; next < r.next[peer] {
			r.next[peer] = next
			r.replicate(peer)
		}
	})
}

func (r *Raft) acknowledged(peer string, index uint64) {
	if index > r.match[peer] {
		r.match[peer], r.next[peer] = index, max(r.next[peer], index+1)
		r.advanceCommit()
	}
}

// advanceCommit counts replicas only for an entry of the current term (thesis 3.6.2).
func (r *Raft) advanceCommit() {
	indexes := []uint64{r.lastIndex()}
	for _, peer := range r.peers {
		indexes = append(indexes, r.match[peer])
	}
	slices.Sort(indexes)
	if index := indexes[(len(indexes)-1)/2]; index > r.commit && r.termAt(index) == r.stored.Term {
		r.commitUpTo(index)
	}
}

// callAsLeader is the exception: it takes the lock only after the call. By then the term may be
// over, and the reply no longer counts.
func (r *Raft) callAsLeader(peer string, term uint64, args, reply any, replyTerm *uint64, then func()) {
	if r.config.Call(peer, args, reply) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sees(*replyTerm); r.stored.Term == term {
		then()
	}
}

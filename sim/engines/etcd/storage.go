package main

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// storage is what the library reads.
type storage struct {
	*raft.MemoryStorage
	s *server
}

// InitialState must return the membership at Config.Applied, which may be after the snapshot.
func (d storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, _, err := d.MemoryStorage.InitialState()
	return hard, d.s.config().state, err
}

// Snapshot asks for a newer one if it lacks a member, because that member would discard it. etcd's
// server likewise sends a snapshot of its present state. The library tries again at the next reply.
func (d storage) Snapshot() (*pb.Snapshot, error) {
	snapshot, err := d.MemoryStorage.Snapshot()
	if raft.IsEmptySnap(snapshot) { // only a faulty library asks for it
		return snapshot, err
	}
	then := config{state: snapshot.GetMetadata().GetConfState()}
	now := d.s.config().state
	joined := slices.DeleteFunc(slices.Concat(now.Voters, now.Learners),
		func(id uint64) bool { return then.votes(id) || then.learns(id) })
	for _, id := range now.VotersOutgoing {
		if !then.votes(id) && !then.learns(id) &&
			!slices.Contains(slices.Concat(joined, then.state.VotersOutgoing), id) {
			joined = append(joined, id)
		}
	}
	if len(joined) == 0 {
		return snapshot, err
	} else if isForced(snapshot) {
		return withLearners(snapshot, joined), err
	}
	d.s.wantsSnapshot = true
	return nil, raft.ErrSnapshotTemporarilyUnavailable
}

func (d storage) Term(index uint64) (uint64, error) {
	term, err := d.MemoryStorage.Term(index)
	checkTermInRange(err)
	return term, err
}

// Entries meets a late compaction at the worst moment: the library has just checked its bounds.
func (d storage) Entries(lo, hi, maxSize uint64) ([]*pb.Entry, error) {
	if lo <= d.s.compactUpTo {
		d.s.compact()
	}
	return d.MemoryStorage.Entries(lo, hi, maxSize)
}

// compact runs right after a snapshot, or later in the mode background. A snapshot of the leader may
// have replaced these entries meanwhile.
func (s *server) compact() {
	if first, _ := s.disk.FirstIndex(); s.compactUpTo >= first {
		must(s.disk.Compact(s.compactUpTo))
	}
	s.compactUpTo = 0
}

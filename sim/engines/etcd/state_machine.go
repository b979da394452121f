package main

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"wavetank"

	pb "go.etcd.io/raft/v3/raftpb"
)

// A stateMachine keeps a running hash of the commands; the simulator's own application executes
// them. It has the state after each entry since the last snapshot, because the simulator may ask
// for a snapshot of an earlier one. It is never empty.
type stateMachine []appliedState

type appliedState struct {
	index  uint64
	digest string
	config *config
}

func (m stateMachine) newest() *appliedState { return &m[len(m)-1] }

func (s *server) apply(a *wavetank.Answer, entries []*pb.Entry) {
	s.checkCommitted(entries)
	for _, e := range entries {
		next := *s.machine.newest()
		checkOrder(next.index, e)
		s.noteApplied(e)
		next.index = e.GetIndex()
		if next.index == 1 && s.startsEmpty() {
			next.config = s.applyFirstMembers()
		}
		if e.GetType() != pb.EntryNormal {
			next.config = s.applyChange(a, e)
		} else if len(e.Data) > 0 {
			next.digest = wavetank.NextDigest(next.digest, e.Data)
			a.Applied(wavetank.EntryID{Index: next.index, Term: e.GetTerm()}, e.Data, next.digest)
		}
		s.machine = append(s.machine, next)
	}
}

/* ---- snapshots ---- */

func lastOf(snapshot *pb.Snapshot) wavetank.EntryID {
	return wavetank.EntryID{Index: snapshot.Metadata.GetIndex(), Term: snapshot.Metadata.GetTerm()}
}

func (s *server) Snapshot(taken *wavetank.Snapshot) error {
	index := taken.Last.Index
	if index > s.machine.newest().index {
		s.runApplyThread()
	}
	i := slices.IndexFunc(s.machine, func(state appliedState) bool { return state.index == index })
	if index > s.machine.newest().index {
		return errors.New("the application has not reached this entry")
	} else if i < 0 {
		return errors.New("the application on disk is already beyond this entry")
	} else if index > s.raft.BasicStatus().Applied { // Compact forbids that
		return errors.New("the library does not know yet that this entry is applied")
	}
	s.machine = s.machine[i:]
	state := s.machine[0]
	data := wavetank.JoinSnapshot(taken.Data, state.digest)
	if _, err := s.disk.CreateSnapshot(index, state.config.state, data); err != nil {
		return err
	}
	if s.compactUpTo = index; !s.node.Mode(modeBackground) {
		s.compact()
	}
	s.node.Answer.CompactExtra(taken.Last, []byte(state.digest))
	return nil
}

func (s *server) install(a *wavetank.Answer, snapshot *pb.Snapshot) {
	data, digest := wavetank.SplitSnapshot(snapshot.Data)
	a.Install(&wavetank.Snapshot{Last: lastOf(snapshot), Members: s.members(snapshot.Metadata.ConfState),
		Data: data, Extra: []byte(digest)})
	s.skipUnapplied()
	s.restore(snapshot)
}

func (s *server) restore(snapshot *pb.Snapshot) {
	data, extra := wavetank.SplitSnapshot(snapshot.Data)
	digest := strings.TrimSuffix(extra, forcedMark)
	index := snapshot.Metadata.GetIndex()
	s.machine = stateMachine{{index, digest, s.newConfig(snapshot.Metadata.ConfState)}}
	s.node.Answer.Restored(index, data, digest)
}

/* ---- the mode applied_on_disk ---- */

// A durableState is stored with term and vote. A restarted server continues from there, and tells
// the library so with Config.Applied.
type durableState struct {
	Index   uint64
	Digest  string
	Members wavetank.Members
}

func (s *server) durableState() []byte {
	if !s.node.Mode(modeAppliedOnDisk) {
		return nil
	}
	state := s.machine.newest()
	text, err := json.Marshal(durableState{state.index, state.digest, state.config.members})
	must(err)
	return text
}

// startsEmpty is true for a server that joins later. It has no configuration until it gets a
// snapshot or applies the first entry.
func (s *server) startsEmpty() bool {
	n := s.node
	return n.Mode(modeAppliedOnDisk) && !slices.Contains(n.Members.Voters, n.Name) &&
		!slices.Contains(n.Members.Learners, n.Name)
}

// applyFirstMembers makes the changes with which Bootstrap would begin the log. Scenarios count
// indexes without such entries, so the first entry stands for them.
func (s *server) applyFirstMembers() *config {
	var state *pb.ConfState
	add := func(t pb.ConfChangeType, names []string) {
		for _, id := range s.ids(names) {
			state = s.raft.ApplyConfChange(&pb.ConfChange{Type: t.Enum(), NodeId: &id})
		}
	}
	add(pb.ConfChangeAddNode, s.node.Members.Voters)
	add(pb.ConfChangeAddLearnerNode, s.node.Members.Learners)
	return s.newConfig(state)
}

// loadStateMachine uses the durable state if it lies within the log, which a damaged disk may have
// shortened. Otherwise it begins at the snapshot, whose index may be 0.
func (s *server) loadStateMachine(snapshot *pb.Snapshot) {
	var kept durableState
	if extra := s.node.Disk.Extra; len(extra) > 0 {
		must(json.Unmarshal(extra, &kept))
	}
	base := snapshot.Metadata.GetIndex()
	last := base + uint64(len(s.node.Disk.Entries))
	switch {
	case kept.Index > base && kept.Index <= min(last, s.hard.commit):
		s.machine = stateMachine{{kept.Index, kept.Digest, s.newConfig(s.confState(&kept.Members))}}
		s.node.Answer.Restored(kept.Index, nil, kept.Digest)
	case base > 0:
		s.restore(snapshot)
	case s.startsEmpty(): // Wavetank still shows the first members, as for every spare
		s.machine = stateMachine{{0, wavetank.InitialDigest, &config{&pb.ConfState{}, s.node.Members}}}
	default:
		s.machine = stateMachine{{0, wavetank.InitialDigest, s.newConfig(snapshot.Metadata.ConfState)}}
	}
}

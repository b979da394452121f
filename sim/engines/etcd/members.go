package main

import (
	"encoding/binary"
	"math"
	"slices"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

type progress = tracker.Progress

// Who is a member once index is applied.
type config struct {
	index uint64
	state *pb.ConfState
}

func (c *config) votes(id uint64) bool {
	return slices.Contains(c.state.Voters, id)
}

func (c *config) learns(id uint64) bool {
	return slices.Contains(c.state.Learners, id)
}

// storage is the library's, but for a snapshot that is older than a member: who gets one in which
// he is no member throws it away, and is sent it again without end. Until there is a newer one, it
// says so; etcd's own server makes one then.
type storage struct {
	*raft.MemoryStorage
	s *server
}

func (d storage) Snapshot() (*pb.Snapshot, error) {
	snapshot, err := d.MemoryStorage.Snapshot()
	then := config{state: snapshot.GetMetadata().GetConfState()}
	now := d.s.configs[len(d.s.configs)-1].state
	for _, id := range slices.Concat(now.Voters, now.Learners) {
		if !then.votes(id) && !then.learns(id) {
			return nil, raft.ErrSnapshotTemporarilyUnavailable
		}
	}
	return snapshot, err
}

func (s *server) ids(names []string) (out []uint64) {
	for _, name := range names {
		out = append(out, s.node.ID(name))
	}
	return
}

func (s *server) names(ids ...[]uint64) (out []string) {
	for _, some := range ids {
		for _, id := range some {
			out = append(out, s.node.NameOf(id))
		}
	}
	return
}

// Learners that still vote until joint consensus is left are the library's LearnersNext.
func (s *server) members(c *pb.ConfState) wavetank.Members {
	return wavetank.Members{Voters: s.names(c.Voters), Outgoing: s.names(c.VotersOutgoing),
		Learners:    s.names(c.Learners, c.LearnersNext),
		ManualLeave: len(c.VotersOutgoing) > 0 && !c.GetAutoLeave()}
}

func (s *server) confState(m *wavetank.Members) *pb.ConfState {
	c := &pb.ConfState{Voters: s.ids(m.Voters), VotersOutgoing: s.ids(m.Outgoing),
		AutoLeave: new(len(m.Outgoing) > 0 && !m.ManualLeave)}
	for _, id := range s.ids(m.Learners) {
		if slices.Contains(c.VotersOutgoing, id) {
			c.LearnersNext = append(c.LearnersNext, id)
		} else {
			c.Learners = append(c.Learners, id)
		}
	}
	return c
}

// Change checks what etcd's own server checks before it proposes: the library takes the rest as
// it comes, and would remove its last voter.
func (s *server) Change(ticket uint64, c wavetank.Change) error {
	if why := s.notLeading(); why != nil {
		return why
	}
	now := &s.configs[len(s.configs)-1]
	who := s.node.ID(c.Who)
	context := binary.BigEndian.AppendUint64(nil, ticket)
	one := func(t pb.ConfChangeType) pb.ConfChangeI {
		return &pb.ConfChange{Type: t.Enum(), NodeId: &who, Context: context}
	}
	var change pb.ConfChangeI
	switch c.What {
	case "add_voter", "add_learner":
		if now.votes(who) || now.learns(who) {
			return wavetank.AlreadyMember
		}
		change = one(pb.ConfChangeAddNode)
		if c.What == "add_learner" {
			change = one(pb.ConfChangeAddLearnerNode)
		}
	case "promote":
		if now.votes(who) {
			return wavetank.AlreadyMember
		}
		if !now.learns(who) {
			return wavetank.UnknownNode
		}
		if !s.isReady(who) {
			return wavetank.NotCaughtUp
		}
		change = one(pb.ConfChangeAddNode)
	case "remove", "demote":
		if !now.votes(who) && !now.learns(who) {
			return wavetank.UnknownNode
		}
		if now.votes(who) && len(now.state.Voters) == 1 {
			return wavetank.LastVoter
		}
		change = one(pb.ConfChangeRemoveNode)
		if c.What == "demote" {
			if now.learns(who) {
				return wavetank.AlreadyMember
			}
			change = one(pb.ConfChangeAddLearnerNode)
		}
	case "reconfigure":
		to := s.reconfigure(now.state, &c.Members, context)
		if len(to.Changes) == 0 {
			return wavetank.AlreadyMember
		}
		change = to
	case "leave":
		if len(now.state.VotersOutgoing) == 0 {
			return wavetank.AlreadyMember
		}
		change = &pb.ConfChangeV2{Context: context}
	}
	if s.raft.ProposeConfChange(change) != nil {
		return s.refusal()
	}
	// Where another change is under way, the library appends an empty entry and says nothing.
	s.work(s.node.Answer)
	last, _ := s.disk.LastIndex()
	entries, _ := s.disk.Entries(last, last+1, math.MaxUint64)
	if entries[0].GetType() == pb.EntryNormal {
		return wavetank.ChangeInProgress
	}
	s.change = ticket
	return nil
}

// A learner is promoted when it has nine tenths of the leader's log.
func (s *server) isReady(learner uint64) bool {
	match := map[uint64]uint64{}
	s.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) { match[id] = p.Match })
	return match[learner]*10 >= match[s.node.ID(s.node.Name)]*9
}

func (s *server) reconfigure(now *pb.ConfState, to *wavetank.Members, context []byte) *pb.ConfChangeV2 {
	change := &pb.ConfChangeV2{Context: context,
		Transition: pb.ConfChangeTransitionJointImplicit.Enum()}
	if to.ManualLeave {
		change.Transition = pb.ConfChangeTransitionJointExplicit.Enum()
	}
	voters, learners := s.ids(to.Voters), s.ids(to.Learners)
	add := func(t pb.ConfChangeType, ids, not []uint64) {
		for _, id := range ids {
			if !slices.Contains(not, id) {
				change.Changes = append(change.Changes,
					&pb.ConfChangeSingle{Type: t.Enum(), NodeId: &id})
			}
		}
	}
	all := slices.Concat(voters, learners)
	add(pb.ConfChangeRemoveNode, now.Voters, all)
	add(pb.ConfChangeRemoveNode, now.Learners, all)
	add(pb.ConfChangeAddNode, voters, now.Voters)
	add(pb.ConfChangeAddLearnerNode, learners, now.Learners)
	return change
}

func (s *server) applyChange(a *wavetank.Answer, e *pb.Entry) {
	var change pb.ConfChangeI = &pb.ConfChangeV2{}
	if e.GetType() == pb.EntryConfChange {
		change = &pb.ConfChange{}
	}
	must(proto.Unmarshal(e.Data, change.(proto.Message)))
	now := s.raft.ApplyConfChange(change)
	s.configs = append(s.configs, config{e.GetIndex(), now})
	if s.change != 0 && !now.GetAutoLeave() { // else the library goes on by itself
		a.Done(s.change)
		s.change = 0
	}
}

package main

import (
	"bytes"
	"encoding/binary"
	"slices"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

type progress = tracker.Progress

// A config is one membership, in the library's form and in the simulator's.
type config struct {
	state   *pb.ConfState
	members wavetank.Members
}

func (s *server) newConfig(state *pb.ConfState) *config { return &config{state, s.members(state)} }

// config returns the membership that is in force.
func (s *server) config() *config { return s.machine.newest().config }

// hasVote also counts the old voters of a joint configuration.
func (c *config) hasVote(id uint64) bool {
	return c.votes(id) || slices.Contains(c.state.VotersOutgoing, id)
}

func (c *config) votes(id uint64) bool {
	return slices.Contains(c.state.Voters, id)
}

func (c *config) learns(id uint64) bool {
	return slices.Contains(c.state.Learners, id)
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

// Change passes a change to the library in every role.
func (s *server) Change(ticket uint64, c wavetank.Change) error {
	change := s.changeFor(c, binary.BigEndian.AppendUint64(nil, ticket))
	if why := s.notLeading(); why != nil {
		if err := s.raft.ProposeConfChange(change); why == wavetank.NotLeader {
			s.checkForwarded(err)
		}
		return s.outcomeAtNonLeader(why)
	}
	if err := s.checkChange(c, change); err != nil {
		return err
	}
	if s.collectsProposals() {
		s.collectChange(ticket, change)
		return nil
	}
	if s.raft.ProposeConfChange(change) != nil {
		return s.refusal()
	}
	s.changes = append(s.changes, proposedChange{ticket, s.raft.BasicStatus().GetTerm()})
	return nil
}

func (s *server) changeFor(c wavetank.Change, context []byte) pb.ConfChangeI {
	who, kind := s.node.ID(c.Who), pb.ConfChangeAddNode
	switch c.What {
	case "reconfigure":
		return s.reconfigure(s.config().state, &c.Members, context)
	case "leave":
		return &pb.ConfChangeV2{Context: context}
	case "add_learner", "demote":
		kind = pb.ConfChangeAddLearnerNode
	case "remove":
		kind = pb.ConfChangeRemoveNode
	}
	if !s.node.Mode(modeChangeV2) {
		return &pb.ConfChange{Type: kind.Enum(), NodeId: &who, Context: context}
	}
	change := &pb.ConfChangeV2{Context: context,
		Changes: []*pb.ConfChangeSingle{{Type: kind.Enum(), NodeId: &who}}}
	if c.What == "demote" { // no other request reaches the library's LearnersNext
		change.Transition = pb.ConfChangeTransitionJointImplicit.Enum()
	}
	return change
}

// checkChange checks what etcd's own server checks at a leader: the library takes the rest as it
// comes, and would remove its last voter. The mode unchecked lets those pass that change nothing.
func (s *server) checkChange(c wavetank.Change, change pb.ConfChangeI) error {
	now, who, unchecked := s.config(), s.node.ID(c.Who), s.node.Mode(modeUnchecked)
	votes, learns := now.votes(who), now.learns(who)
	switch c.What {
	case "add_voter", "add_learner":
		if changesRole := votes != (c.What == "add_voter"); (votes || learns) && (changesRole || !unchecked) {
			return wavetank.AlreadyMember
		}
	case "promote":
		if votes {
			return wavetank.AlreadyMember
		} else if !learns {
			return wavetank.UnknownNode
		} else if !s.isReady(who) {
			return wavetank.NotCaughtUp
		}
	case "remove", "demote":
		if !votes && !learns && (c.What == "demote" || !unchecked) {
			return wavetank.UnknownNode
		} else if votes && len(now.state.Voters) == 1 {
			return wavetank.LastVoter
		} else if c.What == "demote" && learns {
			return wavetank.AlreadyMember
		}
	case "reconfigure":
		if len(change.AsV2().Changes) == 0 {
			return wavetank.AlreadyMember
		}
	case "leave":
		if len(now.state.VotersOutgoing) == 0 && !unchecked {
			return wavetank.AlreadyMember
		}
	}
	return nil
}

type proposedChange struct{ ticket, term uint64 }

// findChanges looks for the proposed changes in the entries of the next Ready. If another change is
// under way, the library has appended an empty entry instead, without an error.
func (s *server) findChanges(a *wavetank.Answer, entries []*pb.Entry) {
	for _, proposed := range s.changes {
		context := binary.BigEndian.AppendUint64(nil, proposed.ticket)
		isProposed := func(e *pb.Entry) bool {
			return e.GetType() != pb.EntryNormal && bytes.Equal(changeIn(e).AsV2().Context, context)
		}
		if proposed.term != s.hard.term {
			continue // a later leader may have replaced the entry, or may still commit it
		} else if slices.ContainsFunc(entries, isProposed) {
			s.change = proposed.ticket
		} else {
			a.Refuse(proposed.ticket, wavetank.ChangeInProgress)
		}
	}
	s.changes = nil
}

// A learner is promoted when it has nine tenths of the leader's log.
func (s *server) isReady(learner uint64) bool {
	match := map[uint64]uint64{}
	s.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) { match[id] = p.Match })
	return match[learner]*10 >= match[s.id]*9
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

func changeIn(e *pb.Entry) pb.ConfChangeI {
	var change pb.ConfChangeI = &pb.ConfChangeV2{}
	if e.GetType() == pb.EntryConfChange {
		change = &pb.ConfChange{}
	}
	must(proto.Unmarshal(e.Data, change.(proto.Message)))
	return change
}

func (s *server) applyChange(a *wavetank.Answer, e *pb.Entry) *config {
	s.proposeCollected() // a collected change was validated against the present membership
	change := changeIn(e)
	if old, ok := change.(*pb.ConfChange); ok && old.GetType() == pb.ConfChangeAddNode &&
		s.config().votes(old.GetNodeId()) {
		old.NodeId = new(raft.None) // the library's way to cancel a committed change
	}
	now := s.raft.ApplyConfChange(change)
	checkApplied(change.AsV2(), s.config().state, now)
	s.matchTerm = 0
	if s.change != 0 && !now.GetAutoLeave() { // else the library goes on by itself
		a.Done(s.change)
		s.change = 0
	}
	return s.newConfig(now)
}

package main

import (
	"slices"

	"wavetank"

	pb "go.etcd.io/raft/v3/raftpb"
)

// The library needs a transport that never repeats a MsgProp, because each copy would be committed.
// The simulator's network does repeat messages. So a leader takes each forwarded proposal once, and
// only in the term in which it was sent.

// stampProposal puts that term into a field that a MsgProp does not use.
func (s *server) stampProposal(m *pb.Message) { m.LogTerm = new(s.hard.term) }

// receiveProposal also demands that the leader's term is durable. A restart forgets the commands
// that it has taken, and must not be followed by a second leadership in this term.
func (s *server) receiveProposal(m *pb.Message) {
	term := m.GetLogTerm()
	if !s.leads || term != s.durableTerm || term != s.raft.BasicStatus().GetTerm() {
		return
	}
	entry := m.Entries[0]
	if entry.GetType() != pb.EntryNormal && !s.config().canApply(changeIn(entry).AsV2()) {
		return
	}
	if data := string(entry.Data); !s.forwarded[data] { // a change has its ticket in it
		s.forwarded[data], m.LogTerm = true, nil
		_ = s.raft.Step(m) // the library has no reply to a forwarded proposal
	}
}

// canApply reports whether ApplyConfChange would take a change. The library leaves that check to
// its user, and a follower has made the change from members that may be outdated.
func (c *config) canApply(change *pb.ConfChangeV2) bool {
	voters := slices.Clone(c.state.Voters)
	for _, one := range change.Changes {
		voters = slices.DeleteFunc(voters, func(id uint64) bool { return id == one.GetNodeId() })
		if one.GetType() == pb.ConfChangeAddNode {
			voters = append(voters, one.GetNodeId())
		}
	}
	return len(voters) > 0 && (len(change.Changes) > 0 || change.LeaveJoint())
}

// carries reports whether the transport takes a message. The library forwards a transfer even with
// DisableProposalForwarding.
func (s *server) carries(m *pb.Message) bool {
	return m.GetType() != pb.MsgTransferLeader || s.node.Mode(modeForwarding)
}

// outcomeAtNonLeader answers a transfer or a change that the library has dropped or forwarded.
func (s *server) outcomeAtNonLeader(why error) error {
	if why == wavetank.NotLeader && s.node.Mode(modeForwarding) {
		return wavetank.Unknown // the library has no reply to what it forwards
	}
	return why
}

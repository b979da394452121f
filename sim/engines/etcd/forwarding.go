package main

import pb "go.etcd.io/raft/v3/raftpb"

// The library needs a transport that never repeats a MsgProp, because each copy would be committed.
// The simulator's network does repeat messages. So a leader takes each forwarded command once, and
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
	if command := string(m.Entries[0].Data); !s.forwarded[command] {
		s.forwarded[command], m.LogTerm = true, nil
		_ = s.raft.Step(m) // the library has no reply to a forwarded proposal
	}
}

// carries reports whether the transport takes a message. The library forwards a transfer whatever its
// settings. It also forwards a membership change, which nobody would check at the leader.
func (s *server) carries(m *pb.Message) bool {
	if m.GetType() == pb.MsgProp {
		return m.Entries[0].GetType() == pb.EntryNormal
	}
	return m.GetType() != pb.MsgTransferLeader || s.node.Mode(modeForwarding)
}

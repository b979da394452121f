package main

import (
	"cmp"
	"encoding/binary"
	"slices"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// What people see of a message. The library's own bytes travel beside that.
var messageTypes = []wavetank.MessageType{
	{Name: "RequestVote", Values: "last entry"},
	{Name: "RequestVoteReply", Values: "granted yesno"},
	{Name: "PreVote", Values: "last entry"},
	{Name: "PreVoteReply", Values: "granted yesno"},
	// A heartbeat of this library is an empty one without prev.
	{Name: "AppendEntries", Values: "prev entry, commit number, entries entries"},
	{Name: "AppendEntriesReply", Values: "ok yesno, prev number, match number, conflict entry"},
	{Name: "InstallSnapshot", Values: "last entry, config members"},
	{Name: "TimeoutNow"},
	{Name: "ReadIndex", Values: "ticket number"},
	{Name: "ReadIndexReply", Values: "ticket number, index number"},
	{Name: "Propose"},
	{Name: "TransferLeader"},
}

var names = [64]string{
	pb.MsgVote: "RequestVote", pb.MsgVoteResp: "RequestVoteReply",
	pb.MsgPreVote: "PreVote", pb.MsgPreVoteResp: "PreVoteReply",
	pb.MsgApp: "AppendEntries", pb.MsgAppResp: "AppendEntriesReply",
	pb.MsgHeartbeat: "AppendEntries", pb.MsgHeartbeatResp: "AppendEntriesReply",
	pb.MsgSnap: "InstallSnapshot", pb.MsgTimeoutNow: "TimeoutNow",
	pb.MsgReadIndex: "ReadIndex", pb.MsgReadIndexResp: "ReadIndexReply", pb.MsgProp: "Propose",
	pb.MsgTransferLeader: "TransferLeader",
}

// send reuses its buffers, because Answer keeps nothing.
func (s *server) send(a *wavetank.Answer, m *pb.Message, after wavetank.After) {
	if !s.carries(m) {
		return
	} else if m.GetType() == pb.MsgProp {
		s.stampProposal(m)
	}
	s.checkWindow(m)
	rawBuffer = marshal(rawBuffer[:0], m)
	var values []any
	at := wavetank.EntryID{Index: m.GetIndex(), Term: m.GetLogTerm()}
	switch m.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		values = []any{at}
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		values = []any{!m.GetReject()}
	case pb.MsgApp:
		s.checkSent(m)
		values = []any{at, m.GetCommit(), fromLibrary(m.Entries)}
	case pb.MsgHeartbeat:
		values = []any{nil, m.GetCommit(), nil}
	case pb.MsgHeartbeatResp:
		values = []any{true, nil, nil, nil}
	case pb.MsgAppResp:
		// Without an index it says only that the leader's term is over.
		values = []any{m.Index != nil, nil, m.GetIndex(), nil}
		if m.GetReject() {
			values = []any{false, m.GetIndex(), nil,
				wavetank.EntryID{Index: m.GetRejectHint(), Term: m.GetLogTerm()}}
		} else if len(s.prev) == 1 && s.prev[0] != nil {
			values = []any{m.Index != nil, *s.prev[0], m.GetIndex(), nil}
		}
	case pb.MsgSnap:
		values = []any{lastOf(m.Snapshot), s.members(m.Snapshot.Metadata.ConfState)}
	case pb.MsgReadIndex:
		values = []any{binary.BigEndian.Uint64(m.Entries[0].Data)}
	case pb.MsgReadIndexResp:
		values = []any{binary.BigEndian.Uint64(m.Entries[0].Data), m.GetIndex()}
	}
	a.Send(wavetank.Message{To: s.node.NameOf(m.GetTo()), Type: names[m.GetType()],
		Term: cmp.Or(m.GetTerm(), s.hard.term), // the library sends some without
		Raw:  rawBuffer, Values: values, After: after})
	if s.reports != nil {
		s.reports.sent(m)
	} else if m.GetType() == pb.MsgSnap { // it has left in one piece
		s.raft.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
	}
}

var (
	rawBuffer   []byte
	entryBuffer []wavetank.Entry
)

func (s *server) received(m *wavetank.Message) *pb.Message {
	if len(m.Raw) > 0 {
		return unmarshal(m.Raw)
	}
	out := &pb.Message{}
	out.From, out.To, out.Term = new(s.node.ID(m.From)), new(s.node.ID(m.To)), new(m.Term)
	s.forge(out, m)
	return out
}

// A scenario made the message up: the library gets what its values say.
func (s *server) forge(out *pb.Message, m *wavetank.Message) {
	at := func(index, term **uint64, value any) {
		e := value.(wavetank.EntryID)
		*index, *term = &e.Index, &e.Term
	}
	for t, name := range names {
		if t := pb.MessageType(t); name == m.Type && t != pb.MsgHeartbeat && t != pb.MsgHeartbeatResp {
			out.Type = t.Enum()
		}
	}
	v := m.Values
	switch out.GetType() {
	case pb.MsgVote, pb.MsgPreVote:
		at(&out.Index, &out.LogTerm, v[0])
	case pb.MsgVoteResp, pb.MsgPreVoteResp:
		out.Reject = new(!v[0].(bool))
	case pb.MsgApp:
		at(&out.Index, &out.LogTerm, v[0])
		out.Commit = new(v[1].(uint64))
		out.Entries = toLibrary(v[2].([]wavetank.Entry), out.GetIndex()+1)
	case pb.MsgAppResp:
		out.Reject, out.Index = new(!v[0].(bool)), new(v[2].(uint64))
		if out.GetReject() {
			out.Index = new(v[1].(uint64))
			at(&out.RejectHint, &out.LogTerm, v[3])
		}
	case pb.MsgSnap:
		members := v[1].(wavetank.Members)
		out.Snapshot = &pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: s.confState(&members)}}
		at(&out.Snapshot.Metadata.Index, &out.Snapshot.Metadata.Term, v[0])
	case pb.MsgReadIndex, pb.MsgReadIndexResp:
		out.Entries = []*pb.Entry{{Data: binary.BigEndian.AppendUint64(nil, v[0].(uint64))}}
		if len(v) > 1 {
			out.Index = new(v[1].(uint64))
		}
	}
}

/* ---- entries: of a change of members, the first byte says which of the library's two forms ---- */

// fromLibrary returns a slice that is valid until its next call.
func fromLibrary(entries []*pb.Entry) []wavetank.Entry {
	entryBuffer = slices.Grow(entryBuffer[:0], len(entries))
	out := entryBuffer[:len(entries)]
	for i, e := range entries {
		out[i] = wavetank.Entry{Term: e.GetTerm(), Data: e.Data}
		if e.GetType() != pb.EntryNormal {
			out[i].Kind = wavetank.Config
			out[i].Data = append([]byte{byte(e.GetType())}, e.Data...)
		} else if len(e.Data) == 0 {
			out[i].Kind = wavetank.Noop
		}
	}
	return out
}

func toLibrary(entries []wavetank.Entry, first uint64) []*pb.Entry {
	out := make([]*pb.Entry, len(entries))
	for i, e := range entries {
		out[i] = &pb.Entry{Term: new(e.Term), Index: new(first + uint64(i)), Data: e.Data}
		if e.Kind == wavetank.Config {
			out[i].Type, out[i].Data = pb.EntryType(e.Data[0]).Enum(), e.Data[1:]
		}
	}
	return out
}

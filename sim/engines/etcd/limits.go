package main

import (
	"slices"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// limits asserts that a leader obeys its limits on entries in flight and on uncommitted entries. It
// sees less than the library does, so in doubt it counts too little.
type limits struct {
	windows     []window // by ID
	quotaTerm   uint64   // in which uncommitted is a lower bound of the library's count
	uncommitted uint64
}

// A window has the latest appends to one follower that continue each other, without those that it has
// acknowledged. The library resends entries whenever it empties its own window.
type window struct {
	term, acknowledged uint64
	appends            []sentAppend
}

type sentAppend struct{ last, bytes uint64 }

func (s *server) windowOf(id, term uint64) *window {
	if s.windows == nil {
		s.windows = make([]window, len(s.node.Nodes)+1)
	}
	if s.windows[id].term < term {
		s.windows[id] = window{term: term}
	}
	return &s.windows[id]
}

func (s *server) noteAcknowledgment(m *pb.Message) {
	if m.GetType() == pb.MsgAppResp && !m.GetReject() && m.GetTerm() == s.raft.BasicStatus().GetTerm() {
		w := s.windowOf(m.GetFrom(), m.GetTerm())
		w.acknowledged = max(w.acknowledged, m.GetIndex())
	}
}

func (s *server) checkWindow(m *pb.Message) {
	if m.GetType() != pb.MsgSnap && (m.GetType() != pb.MsgApp || len(m.Entries) == 0) {
		return
	}
	w := s.windowOf(m.GetTo(), m.GetTerm())
	if m.GetType() == pb.MsgSnap || w.term != m.GetTerm() {
		w.appends = nil
		return
	}
	if n := len(w.appends); n > 0 && w.appends[n-1].last != m.GetIndex() {
		w.appends = w.appends[:0]
	}
	w.appends = slices.DeleteFunc(w.appends, func(a sentAppend) bool { return a.last <= w.acknowledged })
	var inFlight, bytes uint64
	for _, a := range w.appends {
		inFlight += a.bytes
	}
	for _, e := range m.Entries {
		bytes += uint64(len(e.Data))
	}
	wavetank.Always("a leader obeys MaxInflightMsgs and MaxInflightBytes",
		len(w.appends) < s.settings.MaxInflightMsgs && inFlight < s.settings.MaxInflightBytes)
	w.appends = append(w.appends, sentAppend{m.GetIndex() + uint64(len(m.Entries)), bytes})
}

// proposeWithinQuota starts to count when the leader is idle. Before that, the library also subtracts
// the entries of earlier leaders.
func (s *server) proposeWithinQuota(data []byte) error {
	status := s.raft.BasicStatus()
	if status.RaftState != raft.StateLeader || !s.node.Mode(modeQuotas) {
		return s.raft.Propose(data)
	}
	if s.isIdle() {
		s.quotaTerm, s.uncommitted = status.GetTerm(), 0
	}
	err := s.raft.Propose(data)
	if err == nil && s.quotaTerm == status.GetTerm() {
		wavetank.Always("a leader obeys MaxUncommittedEntriesSize",
			s.uncommitted == 0 || s.uncommitted+uint64(len(data)) <= uncommittedBytesMax)
		s.uncommitted += uint64(len(data))
	}
	return err
}

func (s *server) noteApplied(e *pb.Entry) {
	s.uncommitted -= min(s.uncommitted, uint64(len(e.Data)))
	if e.GetType() != pb.EntryNormal { // a member that is added again has a new window
		for i := range s.windows {
			s.windows[i].appends = nil
		}
	}
}

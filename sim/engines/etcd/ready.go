package main

import (
	"encoding/binary"
	"slices"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// readyLoop is the state of the loop that handles the library's Ready, in either of its two forms.
type readyLoop struct {
	synchronous bool
	// Term, vote and commit index: as the last Ready had them, and as they were last written.
	hard, saved hardState
	soft        raft.SoftState // as the last Ready had it
	durableTerm uint64
	lastIndex   uint64 // of the log, with the writes that are under way
	// One answer is one write. The synchronous loop has at most one.
	writes     []pendingWrite
	writing    bool       // the current answer has a write
	unadvanced raft.Ready // waits for that write
	prev       []*uint64  // of each message received since the last Ready; shown in a reply
}

type hardState struct{ term, vote, commit uint64 }

// A pendingWrite is not durable yet. The library's Storage shows it only when it is, so the library
// has to keep these entries itself until then.
type pendingWrite struct {
	term      uint64
	parts     []logChange   // one for each Ready
	responses []*pb.Message // for the library, from the asynchronous loop
}

type logChange struct {
	snapshot *pb.Snapshot
	entries  []*pb.Entry
}

func (s *server) waitsForDisk() bool { return s.synchronous && len(s.writes) > 0 }

// handleReady takes all work that the library has. While the synchronous loop waits for its disk,
// the library still gets messages, proposals and ticks, as it does in a raft.Node.
func (s *server) handleReady(a *wavetank.Answer) {
	if s.waitsForDisk() {
		return
	}
	for !(s.synchronous && s.writing) && (s.raft.HasReady() || s.stepPostponed()) {
		ready := s.raft.Ready()
		if h := ready.HardState; h != nil && s.synchronous {
			s.hard = hardState{h.GetTerm(), h.GetVote(), h.GetCommit()}
		}
		if ready.SoftState != nil {
			s.soft = *ready.SoftState
		}
		if s.synchronous {
			s.findChanges(a, ready.Entries)
			s.handleSynchronously(a, &ready)
		} else {
			s.handleAsynchronously(a, ready.Messages)
		}
		for _, r := range ready.ReadStates {
			ticket := binary.BigEndian.Uint64(r.RequestCtx)
			s.reads = slices.DeleteFunc(s.reads, func(open read) bool { return open.ticket == ticket })
			a.Ready(ticket, r.Index)
		}
	}
	s.writing, s.prev = false, s.prev[:0]
}

// handleSynchronously follows the library's README. Like etcd's server, it replicates and applies
// entries while it writes, and leaves a new commit index for the next write unless MustSync is set.
func (s *server) handleSynchronously(a *wavetank.Answer, ready *raft.Ready) {
	if ready.MustSync || !raft.IsEmptySnap(ready.Snapshot) {
		s.write(a, ready.Snapshot, ready.Entries)
	}
	for _, m := range ready.Messages {
		if m.GetType() == pb.MsgApp { // thesis 10.2.1
			s.send(a, m, wavetank.Nothing)
		} else {
			s.send(a, m, wavetank.Writes)
		}
	}
	s.apply(a, ready.CommittedEntries)
	if s.writing {
		s.unadvanced = *ready
	} else {
		s.raft.Advance(*ready)
	}
}

func (s *server) handleAsynchronously(a *wavetank.Answer, messages []*pb.Message) {
	var entries []*pb.Entry
	for _, m := range messages { // first, so that the trace has an entry before it is sent
		if m.GetTo() == raft.LocalAppendThread {
			entries = m.Entries
			s.appendAsynchronously(a, m)
		}
	}
	s.findChanges(a, entries)
	for _, m := range messages {
		switch m.GetTo() {
		case raft.LocalAppendThread:
		case raft.LocalApplyThread:
			s.applyOrQueue(a, m)
		default:
			s.send(a, m, wavetank.Nothing)
		}
	}
}

// appendAsynchronously handles a MsgStorageAppend. By its contract, everything must be durable before
// a response is delivered. Only a new commit index without responses waits for the next write.
func (s *server) appendAsynchronously(a *wavetank.Answer, m *pb.Message) {
	if m.Term != nil { // a storage thread sees only this message, and not the Ready
		s.hard = hardState{m.GetTerm(), m.GetVote(), m.GetCommit()}
	}
	voted := s.hard.term != s.saved.term || s.hard.vote != s.saved.vote
	if voted || len(m.Entries) > 0 || m.Snapshot != nil || s.hard != s.saved && len(m.Responses) > 0 {
		s.write(a, m.Snapshot, m.Entries)
	}
	var own []*pb.Message
	for _, r := range m.Responses {
		if r.GetTo() == s.id {
			own = append(own, r)
		} else {
			s.send(a, r, wavetank.Writes)
		}
	}
	if last := len(s.writes) - 1; last >= 0 {
		s.writes[last].responses = append(s.writes[last].responses, own...)
	} else {
		s.respond(own)
	}
}

func (s *server) write(a *wavetank.Answer, snapshot *pb.Snapshot, entries []*pb.Entry) {
	if !s.writing {
		s.writes, s.writing = append(s.writes, pendingWrite{}), true
	}
	w := &s.writes[len(s.writes)-1]
	w.term, w.parts = s.hard.term, append(w.parts, logChange{snapshot, entries})
	s.save(a)
	if !raft.IsEmptySnap(snapshot) {
		s.lastIndex = snapshot.Metadata.GetIndex()
		s.install(a, snapshot)
	}
	if len(entries) > 0 {
		s.lastIndex = entries[len(entries)-1].GetIndex()
		a.Append(entries[0].GetIndex(), fromLibrary(entries)...)
	}
}

func (s *server) save(a *wavetank.Answer) {
	if s.hard != s.saved {
		s.saved = s.hard
		a.SaveExtra(s.hard.term, s.node.NameOf(s.hard.vote), s.hard.commit, s.durableState())
	}
}

func (s *server) Written(wavetank.EntryID) error {
	w := s.writes[0]
	s.writes, s.durableTerm = slices.Delete(s.writes, 0, 1), w.term
	for _, part := range w.parts {
		if !raft.IsEmptySnap(part.snapshot) {
			must(s.disk.ApplySnapshot(part.snapshot))
		}
		must(s.disk.Append(part.entries))
	}
	if s.synchronous {
		s.raft.Advance(s.unadvanced)
	}
	s.respond(w.responses)
	return nil
}

// entryAt returns an entry up to lastIndex and after the snapshot, also if it is not durable yet.
func (s *server) entryAt(index uint64) *pb.Entry {
	for _, w := range slices.Backward(s.writes) {
		for _, part := range slices.Backward(w.parts) {
			if len(part.entries) > 0 && index >= part.entries[0].GetIndex() {
				return part.entries[index-part.entries[0].GetIndex()]
			}
		}
	}
	entries, err := s.disk.Entries(index, index+1, 0)
	must(err)
	return entries[0]
}

// respond ignores errors, because the library rejects a response that has become obsolete.
func (s *server) respond(responses []*pb.Message) {
	for _, m := range responses {
		_ = s.raft.Step(m)
	}
}

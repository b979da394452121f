package main

import (
	"time"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// background holds the work that the mode of this name postpones. Without the mode it stays empty.
type background struct {
	unapplied   []*pb.Message // for the apply thread, oldest first
	applyAt     time.Duration // when that thread runs; 0: it has no work
	applying    bool          // it runs during the current call
	timeoutNow  []*pb.Message // received, and not yet given to the library
	commit      uint64        // see reportedCommit
	compactUpTo uint64        // see storage.Entries; 0: nothing is left to compact

	proposals []*pb.Entry // collected for one MsgProp
	tickets   []uint64    // of the membership changes among them
	collected bool        // the current call has added one
}

// beginAnswer and endAnswer surround the handling of Ready.
func (s *server) beginAnswer() {
	if !s.collected {
		s.proposeCollected()
	}
	s.catchUpAsLeader()
}

func (s *server) endAnswer() { s.applying, s.collected = false, false }

/* ---- the apply thread ---- */

// The thread usually runs within a quarter of a heartbeat interval. Sometimes it stalls for up to
// two election timeouts, as during a long command or a compaction of the application's database.
const stallsOneIn = 8

func (s *server) stallMax() time.Duration { return 2 * s.node.ElectionMax }

// applyOrQueue handles a MsgStorageApply.
func (s *server) applyOrQueue(a *wavetank.Answer, m *pb.Message) {
	if s.applying || !s.node.Mode(modeBackground) {
		s.apply(a, m.Entries)
		s.respond(m.Responses)
		return
	}
	s.checkQueued()
	s.unapplied = append(s.unapplied, m)
	if s.applyAt == 0 {
		limit := s.node.HeartbeatEvery / 4
		if s.random.Uint64()%stallsOneIn == 0 {
			limit = s.stallMax()
		}
		delay := 1 + s.random.Uint64()%uint64(limit/time.Microsecond+1)
		s.applyAt = s.node.Now() + time.Duration(delay)*time.Microsecond
	}
}

// runApplyThread also takes the entries that the library offers until the end of this call.
// Otherwise a small MaxCommittedSizePerReady would cost one delay for each entry.
func (s *server) runApplyThread() {
	s.applying = true
	for _, m := range s.takeUnapplied() {
		s.applyOrQueue(s.node.Answer, m)
	}
}

// reportedCommit is the commit index that Wavetank gets. Wavetank takes the reported members as
// those at this index, so it stops before a change that is not applied. It must not lag further:
// Wavetank judges a commit by the term and the members of the first server that reports it.
func (s *server) reportedCommit() uint64 {
	s.commit = max(s.commit, s.machine.newest().index)
	if s.synchronous {
		return s.commit
	}
	// The log may still have a replaced entry until the next Ready, but not below hard.commit.
	for s.commit < min(s.hard.commit, s.lastIndex) && s.entryAt(s.commit+1).GetType() == pb.EntryNormal {
		s.commit++
	}
	return s.commit
}

// A leader does not lag, and a server catches up before it obeys MsgTimeoutNow. Otherwise the library
// would rightly refuse changes and transfers that the search expects of an idle cluster.
func (s *server) catchUpAsLeader() {
	if s.node.Mode(modeBackground) && s.raft.BasicStatus().RaftState == raft.StateLeader {
		s.runApplyThread()
	}
}

// step passes a received message to the library, or keeps it for stepPostponed.
func (s *server) step(m *pb.Message) error {
	if m.GetType() == pb.MsgTimeoutNow && !s.synchronous && s.node.Mode(modeBackground) {
		s.timeoutNow = append(s.timeoutNow, m)
		return nil
	}
	return s.raft.Step(m)
}

// stepPostponed is called when the library has no Ready, and reports whether it has one now.
func (s *server) stepPostponed() bool {
	if len(s.timeoutNow) == 0 {
		return false
	}
	if s.runApplyThread(); !s.raft.HasReady() {
		s.respond(s.timeoutNow)
		s.timeoutNow = nil
	}
	return s.raft.HasReady()
}

// skipUnapplied is for entries that a received snapshot covers. The library already uses that
// snapshot's membership, so an older change must not reach it.
func (s *server) skipUnapplied() {
	for _, m := range s.takeUnapplied() {
		s.respond(m.Responses)
	}
}

func (s *server) takeUnapplied() (messages []*pb.Message) {
	messages, s.unapplied, s.applyAt = s.unapplied, nil, 0
	return messages
}

/* ---- batches of proposals ---- */

// collectsProposals is true while the leader waits for earlier entries. Its next other input ends the
// batch. What the library would refuse is not collected, so that the client hears of it at once.
func (s *server) collectsProposals() bool {
	if !s.node.Mode(modeBackground) {
		return false
	}
	status := s.raft.BasicStatus()
	return status.RaftState == raft.StateLeader && status.LeadTransferee == raft.None && !s.removed &&
		status.GetCommit() < s.lastIndex
}

func (s *server) collect(e *pb.Entry) {
	s.proposals, s.collected = append(s.proposals, e), true
}

func (s *server) collectChange(ticket uint64, change pb.ConfChangeI) {
	kind, data, err := pb.MarshalConfChange(change)
	must(err)
	s.collect(&pb.Entry{Type: kind.Enum(), Data: data})
	s.tickets = append(s.tickets, ticket)
}

// proposeCollected steps one MsgProp. If the library drops it, a command gets no answer, because
// the engine protocol can refuse a command only in its own call.
func (s *server) proposeCollected() {
	if len(s.proposals) == 0 {
		return
	}
	err := s.raft.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(s.id), Entries: s.proposals})
	for _, ticket := range s.tickets {
		if err != nil {
			s.node.Answer.Refuse(ticket, s.refusal().(wavetank.Refusal))
		} else {
			s.changes = append(s.changes, proposedChange{ticket, s.raft.BasicStatus().GetTerm()})
		}
	}
	s.proposals, s.tickets = nil, nil
}

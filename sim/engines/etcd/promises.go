package main

import (
	"maps"
	"slices"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// These functions assert what the library documents for Config and Ready. A break of these promises
// harms some applications, but need not harm this one, so no invariant of Raft would show it.

// checkAnnounced is called when the library has no Ready.
func (s *server) checkAnnounced(status *raft.BasicStatus) {
	if s.soft != status.SoftState {
		wavetank.Always("Ready announces each new role and leader", false,
			"it has announced ", s.soft, ", but the status is ", status.SoftState)
	}
	if now := (hardState{status.GetTerm(), status.GetVote(), status.GetCommit()}); s.hard != now {
		wavetank.Always("Ready announces each new term, vote and commit index", false,
			"it has announced ", s.hard, ", but the status is ", now)
	}
}

func fits(entries []*pb.Entry, limit uint64) bool {
	if len(entries) < 2 {
		return true
	}
	size := 0
	for _, e := range entries {
		size += proto.Size(e)
	}
	return uint64(size) <= limit
}

func (s *server) checkSent(m *pb.Message) {
	wavetank.Always("a message with several entries obeys MaxSizePerMsg",
		fits(m.Entries, s.settings.MaxSizePerMsg))
}

func (s *server) checkCommitted(entries []*pb.Entry) {
	wavetank.Always("several committed entries obey MaxCommittedSizePerReady",
		fits(entries, s.settings.MaxCommittedSizePerReady))
	if !s.synchronous && len(entries) > 0 {
		last := entries[len(entries)-1]
		term, err := s.disk.Term(last.GetIndex())
		wavetank.Always("the apply thread gets only entries that are durable on its node",
			err == nil && term == last.GetTerm())
	}
}

// checkQueued is for entries that will wait for the apply thread. With quotas, one uses up the limit.
func (s *server) checkQueued() {
	wavetank.Always("entries that wait to be applied count for MaxCommittedSizePerReady",
		!s.node.Mode(modeQuotas) || len(s.unapplied) == 0)
}

// checkDropped is for a proposal that a leader has dropped, although it is not transferring.
func (s *server) checkDropped() {
	wavetank.Always("without MaxUncommittedEntriesSize, a leader accepts every proposal",
		s.node.Mode(modeQuotas) || s.removed)
	wavetank.Always("a leader that has applied its whole log accepts a proposal", !s.isIdle() || s.removed)
}

func (s *server) isIdle() bool {
	return s.raft.BasicStatus().Applied == s.lastIndex && len(s.writes) == 0 && !s.raft.HasReady()
}

// checkRemoved is for a leader that is no voter.
func (s *server) checkRemoved() {
	wavetank.Always("with StepDownOnRemoval, only a voter leads", !s.settings.StepDownOnRemoval)
}

func (s *server) checkForwarded(err error) {
	wavetank.Always("a follower forwards a proposal unless DisableProposalForwarding is set",
		(err != nil) == s.settings.DisableProposalForwarding)
}

// A leader that is removed along with the target of its transfer does not abort that transfer.
func (s *server) checkIgnoredTransfer(target, before uint64) {
	wavetank.Always("leadership is transferred only to another voter",
		s.raft.BasicStatus().LeadTransferee != target || before == target)
}

func (s *server) checkForgotten(before *raft.BasicStatus) {
	wanted := before.Lead
	if before.RaftState == raft.StateFollower && !s.node.LeaseReads {
		wanted = raft.None
	}
	wavetank.Always("ForgetLeader acts on exactly the followers that have granted no lease",
		s.raft.BasicStatus().Lead == wanted)
}

func checkTermInRange(err error) {
	wavetank.Always("Storage.Term gets only indexes from FirstIndex()-1 to LastIndex()", err == nil)
}

func checkProgress(p *progress) {
	wavetank.Always("in each Progress, Match is less than Next", p.Match < p.Next)
	wavetank.Always("a Progress has a PendingSnapshot only in StateSnapshot",
		p.PendingSnapshot == 0 || p.State == tracker.StateSnapshot)
}

func checkOrder(applied uint64, next *pb.Entry) {
	if next.GetIndex() != applied+1 {
		wavetank.Always("committed entries come once each, and in order", false,
			"entry ", next.GetIndex(), " follows entry ", applied)
	}
}

// checkCampaign looks at a new candidate. With an outdated membership, its majority may overlap no
// current one. With pre-vote, the library decides that earlier, and a commit may come in between.
func (s *server) checkCampaign(status *raft.BasicStatus) {
	if status.RaftState != raft.StateCandidate || s.candidacy == status.GetTerm() {
		return
	}
	s.candidacy = status.GetTerm()
	for i := s.machine.newest().index + 1; i <= min(s.hard.commit, s.lastIndex) && !s.node.PreVote; i++ {
		wavetank.Always("a node campaigns only when it has applied all committed membership changes",
			s.entryAt(i).GetType() == pb.EntryNormal)
	}
}

// checkApplied compares the result of ApplyConfChange with the change.
func checkApplied(change *pb.ConfChangeV2, before, after *pb.ConfState) {
	// Unsorted voters would have the random order of a map, so equal inputs would give different outputs.
	wavetank.Always("the voters of a ConfState are sorted",
		slices.IsSorted(after.Voters) && slices.IsSorted(after.VotersOutgoing))
	wanted := rolesIn(before)
	for _, c := range change.Changes {
		wanted[c.GetNodeId()] = c.GetType()
		if c.GetType() == pb.ConfChangeRemoveNode || c.GetNodeId() == raft.None {
			delete(wanted, c.GetNodeId())
		}
	}
	var outgoing []uint64
	autoLeave, isJoint := change.EnterJoint()
	if isJoint {
		outgoing = before.Voters
	}
	if !maps.Equal(wanted, rolesIn(after)) || !slices.Equal(sorted(outgoing), sorted(after.VotersOutgoing)) ||
		autoLeave != after.GetAutoLeave() {
		wavetank.Always("ApplyConfChange makes the change, and no other", false,
			raft.DescribeConfState(before), " has become ", raft.DescribeConfState(after))
	}
}

// rolesIn names each member's role by the change that gives it. Outgoing voters do not count.
func rolesIn(state *pb.ConfState) map[uint64]pb.ConfChangeType {
	roles := map[uint64]pb.ConfChangeType{}
	for _, id := range slices.Concat(state.Learners, state.LearnersNext) {
		roles[id] = pb.ConfChangeAddLearnerNode
	}
	for _, id := range state.Voters {
		roles[id] = pb.ConfChangeAddNode
	}
	return roles
}

func sorted(ids []uint64) []uint64 { return slices.Sorted(slices.Values(ids)) }

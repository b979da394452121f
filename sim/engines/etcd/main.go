// Command etcd runs go.etcd.io/raft, unmodified, in Wavetank's simulator.
//
// Each node is a RawNode. The modes in config.go select among the legal ways to use one.
//
// The adapter supports pre-vote, check-quorum, snapshots, single and joint membership changes,
// learners, transfer, reads, busy nodes and clean shutdown. It lacks `step_down`. Requests reach the
// library in every role. promises.go asserts what the library promises beyond Raft.
//
//   - The library's Storage shows a write only when it is durable.
//   - A membership change counts when it is applied. Random runs may add a removed node again,
//     which the library's contract forbids. No documented finding depends on that.
//   - With `lease_reads`, all reads use the lease. The library leaves retries to its caller, so an
//     open read is repeated in each new term and after each election timeout.
//   - A node discards a snapshot that does not list it. So, like etcd's server, the leader takes a
//     new one for a member that joins after a compaction.
//   - `forcing config` imitates the flag --force-new-cluster of etcd's server (recovery.go).
//   - A heartbeat is shown as an AppendEntries without `prev`. The library answers it before a new
//     term is durable, which is no fault, because that answer acknowledges nothing.
package main

import (
	"encoding/binary"
	"runtime/debug"
	"time"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const module = "go.etcd.io/raft/v3"

// Of the library that stands in go.mod.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == module {
				return m.Version[1:]
			}
		}
	}
	return "unknown"
}

func main() {
	useSeededRandomness()
	wavetank.Run(wavetank.About{
		Name: "etcd", Version: version(), MembersCount: "applied", LeasesAllReads: true,
		Reset: true, IndependentNodes: true, OwnEncoding: true,
		Can: []string{"learners", "demote", "joint", "pre_vote", "check_quorum", "lease_read", "forged",
			"batch_bytes_max", "pipeline_max", "inflight_bytes_max", "busy", "follower_reads", "timers",
			"applied", "match"},
		Messages: messageTypes, Modes: modes, Settings: settings, ForceConfig: forceNewCluster,
	}, start)
}

type server struct {
	node     *wavetank.Node
	id       uint64
	raft     *raft.RawNode
	settings *raft.Config // with the defaults that the library has filled in
	disk     *raft.MemoryStorage
	machine  stateMachine
	clock    clock
	random   seededReader
	readyLoop
	background
	limits
	candidacy uint64            // the last term that checkCampaign has seen
	forwarded map[string]bool   // the proposals that it has taken from followers
	reports   *transportReports // nil unless that mode is on

	reads   []read
	changes []proposedChange // that no Ready has shown yet
	change  uint64           // the ticket of the one that is under way; 0: none is

	wantsSnapshot bool // the library has asked for one that lists a new member

	leads     bool          // at the last answer
	matchTerm uint64        // in which the match indexes were reported; 0: they may have changed
	removed   bool          // it leads, but is no voter
	removedAt time.Duration // since when
	wakeAt    time.Duration // as requested from the simulator; 0: not at all
}

// read is an open read, with the term and the time of its last submission.
type read struct {
	ticket, term uint64
	at           time.Duration
}

func start(n *wavetank.Node) *server {
	s := &server{node: n, id: n.ID(n.Name), disk: raft.NewMemoryStorage(),
		forwarded: map[string]bool{}}
	s.synchronous = n.Mode(modeAdvance)
	s.random.Seed(n.Seed, s.id) // nodes with equal seeds must not tick in step
	currentRandom = &s.random
	s.clock = newTimerClock(s)
	if n.Mode(modeTicks) {
		s.clock = newTickClock(s)
	}
	if n.Mode(modeTransportReports) {
		s.reports = newTransportReports(s)
	}
	s.load()
	s.newRawNode()
	return s
}

// load fills the library's storage and the state machine from the disk.
func (s *server) load() {
	d := &s.node.Disk
	base := wavetank.Snapshot{Members: s.node.Members}
	if d.Snapshot != nil {
		base = *d.Snapshot
	}
	snapshot := &pb.Snapshot{Data: wavetank.JoinSnapshot(base.Data, string(base.Extra)),
		Metadata: &pb.SnapshotMetadata{Index: &base.Last.Index, Term: &base.Last.Term,
			ConfState: s.confState(&base.Members)}}
	if d.Snapshot != nil { // the first membership comes from storage.InitialState
		must(s.disk.ApplySnapshot(snapshot))
	}
	must(s.disk.Append(toLibrary(d.Entries, base.Last.Index+1)))
	s.saved = hardState{d.Term, s.node.ID(d.Vote), max(d.Commit, base.Last.Index)}
	s.hard, s.durableTerm, s.lastIndex = s.saved, d.Term, base.Last.Index+uint64(len(d.Entries))
	s.loadStateMachine(snapshot)
}

// newRawNode starts the library from its storage, after the entries that are applied.
func (s *server) newRawNode() {
	must(s.disk.SetHardState(&pb.HardState{Term: new(s.hard.term), Vote: new(s.hard.vote),
		Commit: new(s.hard.commit)}))
	s.compact()
	s.takeUnapplied() // the new library offers them again
	var err error
	s.settings, s.soft = s.libraryConfig(), raft.SoftState{}
	s.raft, err = raft.NewRawNode(s.settings)
	must(err)
	s.clock.attach(s.raft)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

/* ---- what happens to the node ---- */

// Pass precedes every call but start.
func (s *server) Pass(now time.Duration) {
	currentRandom = &s.random
	s.clock.pass(now)
	s.applyAt = min(s.applyAt, now+s.stallMax()) // the clock may have been set back
}

func (s *server) Timer(t wavetank.Timer) error {
	if s.leads && s.node.Mode(modeUnchecked) {
		_ = s.raft.Campaign() // a leader ignores it
	}
	if t == wavetank.Election && s.reports != nil {
		s.reports.leaderIsSilent()
	}
	s.clock.expire(t)
	s.restartIfRemoved()
	return nil
}

func (s *server) Wake() error {
	s.wakeAt = 0
	if s.applyAt != 0 && s.applyAt <= s.node.Now() {
		s.runApplyThread()
	}
	if ticks, ok := s.clock.(*tickClock); ok && ticks.next <= s.node.Now() {
		ticks.wake()
		s.restartIfRemoved()
	}
	return nil
}

// requestWake asks for the earlier of the next tick and the next run of the apply thread.
func (s *server) requestWake(a *wavetank.Answer) {
	at := s.applyAt
	if ticks, ok := s.clock.(*tickClock); ok && (at == 0 || ticks.next < at) {
		at = ticks.next
	}
	if at != 0 && at != s.wakeAt {
		s.wakeAt = at
		a.WakeAt(at)
	}
}

// restartIfRemoved ends the leadership of a server that is no voter any more. Without
// StepDownOnRemoval, the library leaves that to its application. etcd's server stops such a member
// after a delay; here it restarts after an election timeout, because a scenario may add it again.
func (s *server) restartIfRemoved() {
	if s.removed && len(s.writes) == 0 && (s.node.Now()-s.removedAt).Abs() >= s.node.ElectionMin {
		s.newRawNode()
	}
}

func (s *server) Receive(m *wavetank.Message) error {
	in := s.received(m)
	if in.GetType() == pb.MsgProp {
		s.receiveProposal(in)
		return nil
	}
	if in.GetType() == pb.MsgTransferLeader {
		s.proposeCollected() // the library drops proposals during a transfer
	}
	s.prev = append(s.prev, in.Index)
	s.noteAcknowledgment(in)
	err := s.step(in)
	if in.GetType() == pb.MsgAppResp {
		s.matchTerm = 0
	}
	s.clock.received(in)
	if s.reports != nil {
		s.reports.received(in)
	}
	return err
}

func (s *server) Propose(data []byte) error {
	if s.collectsProposals() {
		s.collect(&pb.Entry{Data: data})
		return nil
	}
	err := s.proposeWithinQuota(data)
	if s.notLeading() == wavetank.NotLeader {
		s.checkForwarded(err)
	}
	if err != nil {
		return s.refusal()
	}
	return nil
}

func (s *server) Campaign() error {
	return s.raft.Campaign()
}

func (s *server) Transfer(to string) error {
	id := s.node.ID(to)
	if to == "" {
		id = s.furthest()
	}
	if why := s.notLeading(); why != nil {
		s.raft.TransferLeader(id)
		return s.outcomeAtNonLeader(why)
	}
	if id == s.id || !s.config().votes(id) {
		if s.node.Mode(modeUnchecked) && id != raft.None && (id == s.id || !s.config().hasVote(id)) {
			before := s.raft.BasicStatus().LeadTransferee
			s.raft.TransferLeader(id)
			s.checkIgnoredTransfer(id, before)
		}
		return wavetank.UnknownNode
	}
	s.proposeCollected() // the library drops proposals during a transfer
	s.raft.TransferLeader(id)
	return nil
}

func (s *server) Read(ticket uint64, lease bool) error {
	if lease && !s.node.LeaseReads {
		return wavetank.NoLease
	}
	if s.raft.BasicStatus().Lead == raft.None {
		s.raft.ReadIndex(binary.BigEndian.AppendUint64(nil, ticket)) // it should drop that silently
		return wavetank.NoLeaderYet
	}
	s.reads = append(s.reads, read{ticket: ticket})
	return nil
}

// submitReads repeats an open read in each term and after each election timeout. The library may
// drop a read without notice, and leaves the retry to its user.
func (s *server) submitReads() {
	for i, r := range s.reads {
		status, now := s.raft.BasicStatus(), s.node.Now()
		due := r.term != status.GetTerm() || (now-r.at).Abs() >= s.node.ElectionMax
		if status.Lead != raft.None && due {
			s.reads[i] = read{r.ticket, status.GetTerm(), now}
			s.raft.ReadIndex(binary.BigEndian.AppendUint64(nil, r.ticket))
		}
	}
}

// Shutdown saves a commit index that was waiting for the next write.
func (s *server) Shutdown() error {
	s.save(s.node.Answer)
	return nil
}

// notLeading names the reason for which the library drops or forwards a request.
func (s *server) notLeading() error {
	status := s.raft.BasicStatus()
	if status.RaftState == raft.StateLeader {
		return nil
	}
	if status.Lead == raft.None {
		return wavetank.NoLeaderYet
	}
	return wavetank.NotLeader
}

func (s *server) refusal() error {
	if why := s.notLeading(); why != nil {
		return why
	}
	if s.raft.BasicStatus().LeadTransferee != raft.None {
		return wavetank.Transferring
	}
	if _, isMember := s.raft.Status().Progress[s.id]; !isMember {
		return wavetank.NotLeader // it has applied its own removal, and drops all proposals
	}
	s.checkDropped()
	return wavetank.LogFull
}

func (s *server) furthest() (best uint64) {
	match := uint64(0)
	s.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		if id != s.id && !p.IsLearner && (best == 0 || p.Match > match) {
			best, match = id, p.Match
		}
	})
	return
}

/* ---- what the library wants ---- */

func (s *server) Answer(a *wavetank.Answer) {
	s.beginAnswer()
	s.submitReads()
	s.handleReady(a)
	s.endAnswer()
	status, config := s.raft.BasicStatus(), s.config()
	if !s.waitsForDisk() {
		s.checkAnnounced(&status)
	}
	s.checkCampaign(&status)
	role := roles[status.RaftState]
	if role == wavetank.Follower && config.learns(s.id) {
		role = wavetank.Learner
	}
	a.State(wavetank.State{Role: role, Term: status.GetTerm(), Vote: s.node.NameOf(status.GetVote()),
		Leader: s.node.NameOf(status.Lead), Commit: s.reportedCommit(), Members: &config.members,
		Transferring: s.node.NameOf(status.LeadTransferee)})
	s.leads = role == wavetank.Leader
	if !s.leads {
		s.change = 0
	} else if s.matchTerm != status.GetTerm() {
		s.matchTerm = status.GetTerm()
		s.reportMatch(a)
	}
	if removed := s.leads && !config.hasVote(s.id); removed != s.removed {
		s.removed, s.removedAt = removed, s.node.Now()
	}
	if s.removed {
		s.checkRemoved()
	}
	if s.wantsSnapshot {
		s.wantsSnapshot = false
		a.WantSnapshot()
	}
	s.requestWake(a)
	s.clock.schedule(a)
}

func (s *server) reportMatch(a *wavetank.Answer) {
	s.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		checkProgress(&p)
		if id != s.id {
			a.Match(s.node.NameOf(id), p.Match)
		}
	})
}

var roles = [...]wavetank.Role{raft.StateFollower: wavetank.Follower,
	raft.StatePreCandidate: wavetank.PreCandidate, raft.StateCandidate: wavetank.Candidate,
	raft.StateLeader: wavetank.Leader}

// etcd's Raft library, unmodified, in Wavetank's simulator.
//
// Each node is a RawNode with asynchronous storage writes: the library hands out what is to be
// written as messages to a storage thread and hears of it by their responses. That is how the
// simulator's disks work, too.
package main

import (
	"encoding/binary"
	"math"
	"runtime/debug"
	"slices"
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
	wavetank.Run(wavetank.About{
		Name: "etcd", Version: version(), MembersCount: "applied", Reset: true, LeasesAllReads: true,
		Can: []string{"learners", "demote", "joint", "pre_vote", "check_quorum", "lease_read", "forged",
			"batch_bytes_max", "pipeline_max", "inflight_bytes_max", "busy"},
		Messages: messageTypes, Settings: settings,
	}, start)
}

type server struct {
	node *wavetank.Node
	raft *raft.RawNode
	disk *raft.MemoryStorage
	clock

	// Term, vote and commit index: as the library has them, and as they were written last.
	hard, saved hardState

	// What the library hears when a write is durable, the oldest first. One answer is one write,
	// however often the library was asked for work meanwhile.
	writes  [][]*pb.Message
	writing bool

	prev    []*uint64 // of each message received since the last answer; shown in a reply
	reads   []read
	applied uint64
	configs []config // the newest last; those before the newest snapshot are forgotten
	change  uint64   // the ticket of the one that is under way; 0: none is
}

// read is an open read, with the term and the time of its last submission.
type read struct {
	ticket, term uint64
	at           time.Duration
}

type hardState struct{ term, vote, commit uint64 }

// batchBytes is the most that one message brings. The library takes 0 for one entry each, and no
// more than may be on its way.
func batchBytes(n *wavetank.Node) uint64 {
	most := uint64(math.MaxUint64)
	for _, limit := range []string{"batch_bytes_max", "inflight_bytes_max"} {
		if n.Limits[limit] > 0 {
			most = min(most, n.Limits[limit])
		}
	}
	return most
}

// settings lists the fields of start's raft.Config that are not zero, which is their default.
var settings = []string{
	"AsyncStorageWrites=true",
	"PreVote=true if pre_vote=on",
	"CheckQuorum=true if check_quorum=on",
	"CheckQuorum=true if lease_reads=on",
	"ReadOnlyOption=ReadOnlyLeaseBased if lease_reads=on",
	"StepDownOnRemoval=true",
	"DisableProposalForwarding=true",
	"MaxSizePerMsg={batch_bytes_max} (0: unlimited; at most MaxInflightBytes) if inflight_bytes_max!=0",
	"MaxSizePerMsg=unlimited if batch_bytes_max=0",
	"MaxSizePerMsg={batch_bytes_max}",
	"MaxInflightMsgs={pipeline_max}",
	"MaxInflightBytes={inflight_bytes_max} if inflight_bytes_max!=0",
	"election timeout={election_timeout}",
	"heartbeat={heartbeat}",
}

func start(n *wavetank.Node) *server {
	s := &server{node: n, disk: raft.NewMemoryStorage()}
	s.load()
	reads := raft.ReadOnlySafe
	if n.LeaseReads { // then the library has no others
		reads = raft.ReadOnlyLeaseBased
	}
	rn, err := raft.NewRawNode(&raft.Config{
		ID: n.ID(n.Name), Storage: storage{s.disk, s}, Applied: s.applied,
		Logger:       newLogger(n),
		ElectionTick: ticksPerElection, HeartbeatTick: ticksPerHeartbeat,
		AsyncStorageWrites: true, MaxSizePerMsg: batchBytes(n),
		MaxInflightMsgs:  int(n.Limits["pipeline_max"]),
		MaxInflightBytes: n.Limits["inflight_bytes_max"],
		PreVote:          n.PreVote, CheckQuorum: n.CheckQuorum || n.LeaseReads, ReadOnlyOption: reads,
		DisableProposalForwarding: true, StepDownOnRemoval: true,
	})
	if err != nil {
		panic(err)
	}
	s.raft = rn
	s.clock = newClock(n, rn)
	return s
}

// What the disk kept becomes the library's storage.
func (s *server) load() {
	d := &s.node.Disk
	members := s.node.Members
	snapshot := &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: new(uint64), Term: new(uint64)}}
	if d.Snapshot != nil {
		members = d.Snapshot.Members
		snapshot.Data = d.Snapshot.Data
		snapshot.Metadata.Index = &d.Snapshot.Last.Index
		snapshot.Metadata.Term = &d.Snapshot.Last.Term
	}
	snapshot.Metadata.ConfState = s.confState(&members)
	s.applied = snapshot.Metadata.GetIndex()
	s.configs = []config{{s.applied, snapshot.Metadata.ConfState}}
	must(s.disk.ApplySnapshot(snapshot))
	must(s.disk.Append(toLibrary(d.Entries, s.applied+1)))
	s.saved = hardState{d.Term, s.node.ID(d.Vote), max(d.Commit, s.applied)}
	s.hard = s.saved
	must(s.disk.SetHardState(&pb.HardState{Term: &s.hard.term, Vote: &s.hard.vote,
		Commit: &s.hard.commit}))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

/* ---- what happens to the node ---- */

func (s *server) Receive(m *wavetank.Message) error {
	in := s.received(m)
	s.prev = append(s.prev, in.Index)
	return s.raft.Step(in)
}

func (s *server) Written(wavetank.EntryID) error {
	told := s.writes[0]
	s.writes = s.writes[1:]
	s.tell(told)
	return nil
}

func (s *server) Propose(data []byte) error {
	if s.raft.Propose(data) != nil {
		return s.refusal()
	}
	return nil
}

func (s *server) Campaign() error {
	return s.raft.Campaign()
}

func (s *server) Transfer(to string) error {
	if why := s.notLeading(); why != nil {
		return why
	}
	id := s.node.ID(to)
	if to == "" {
		id = s.furthest()
	}
	if id == s.node.ID(s.node.Name) || !s.configs[len(s.configs)-1].votes(id) {
		return wavetank.UnknownNode
	}
	s.raft.TransferLeader(id)
	return nil
}

func (s *server) Read(ticket uint64, lease bool) error {
	if lease && !s.node.LeaseReads {
		return wavetank.NoLease
	}
	if s.raft.BasicStatus().Lead == raft.None {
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

func (s *server) Snapshot(snap *wavetank.Snapshot) error {
	i := len(s.configs) - 1
	for s.configs[i].index > snap.Last.Index {
		i--
	}
	s.configs = s.configs[i:]
	if _, err := s.disk.CreateSnapshot(snap.Last.Index, s.configs[0].state, snap.Data); err != nil {
		return err
	}
	must(s.disk.Compact(snap.Last.Index))
	s.node.Answer.Compact(snap.Last)
	return nil
}

// Shutdown saves a commit index that was waiting for the next write.
func (s *server) Shutdown() error {
	s.save(s.node.Answer)
	return nil
}

// notLeading says why a request can only come to nothing, as etcd's own server does.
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
	return wavetank.LogFull
}

func (s *server) furthest() (best uint64) {
	match := uint64(0)
	s.raft.WithProgress(func(id uint64, _ raft.ProgressType, p progress) {
		if id != s.node.ID(s.node.Name) && !p.IsLearner && (best == 0 || p.Match > match) {
			best, match = id, p.Match
		}
	})
	return
}

/* ---- what the library wants ---- */

func (s *server) Answer(a *wavetank.Answer) {
	s.submitReads()
	s.work(a)
	s.writing, s.prev = false, nil
	status := s.raft.BasicStatus()
	newest := &s.configs[len(s.configs)-1]
	members := s.members(newest.state)
	role := roles[status.RaftState]
	if role == wavetank.Follower && newest.learns(status.ID) {
		role = wavetank.Learner
	}
	a.State(wavetank.State{Role: role, Term: status.GetTerm(), Vote: s.node.NameOf(status.GetVote()),
		Leader: s.node.NameOf(status.Lead), Commit: s.applied, Members: &members,
		Transferring: s.node.NameOf(status.LeadTransferee)})
	if role != wavetank.Leader {
		s.change = 0
	}
	s.timers(a, role == wavetank.Leader)
}

var roles = map[raft.StateType]wavetank.Role{raft.StateFollower: wavetank.Follower,
	raft.StatePreCandidate: wavetank.PreCandidate, raft.StateCandidate: wavetank.Candidate,
	raft.StateLeader: wavetank.Leader}

func (s *server) work(a *wavetank.Answer) {
	for s.raft.HasReady() {
		ready := s.raft.Ready()
		for _, m := range ready.Messages { // first: so the trace has an entry before it is sent
			if m.GetTo() == raft.LocalAppendThread {
				s.write(a, m)
			}
		}
		for _, m := range ready.Messages {
			switch m.GetTo() {
			case raft.LocalAppendThread:
			case raft.LocalApplyThread:
				s.apply(a, m)
			default:
				a.Send(s.sent(m, wavetank.Nothing))
				if m.GetType() == pb.MsgSnap { // it has left in one piece
					s.raft.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
				}
			}
		}
		for _, r := range ready.ReadStates {
			ticket := binary.BigEndian.Uint64(r.RequestCtx)
			s.reads = slices.DeleteFunc(s.reads, func(open read) bool { return open.ticket == ticket })
			a.Ready(ticket, r.Index)
		}
	}
}

func (s *server) write(a *wavetank.Answer, m *pb.Message) {
	if m.Term != nil {
		s.hard = hardState{m.GetTerm(), m.GetVote(), m.GetCommit()}
	}
	voted := s.hard.term != s.saved.term || s.hard.vote != s.saved.vote
	if voted || len(m.Entries) > 0 || m.Snapshot != nil { // a new commit index alone can wait
		if !s.writing {
			s.writes = append(s.writes, nil)
		}
		s.writing = true
		s.save(a)
	}
	if m.Snapshot != nil {
		must(s.disk.ApplySnapshot(m.Snapshot))
		s.install(a, m.Snapshot)
	}
	if len(m.Entries) > 0 {
		must(s.disk.Append(m.Entries))
		a.Append(m.Entries[0].GetIndex(), s.fromLibrary(m.Entries)...)
	}
	var own []*pb.Message
	for _, r := range m.Responses {
		if r.GetTo() == s.node.ID(s.node.Name) {
			own = append(own, r)
		} else {
			a.Send(s.sent(r, wavetank.Writes))
		}
	}
	if last := len(s.writes) - 1; last >= 0 {
		s.writes[last] = append(s.writes[last], own...)
	} else {
		s.tell(own)
	}
}

func (s *server) save(a *wavetank.Answer) {
	if s.hard != s.saved {
		s.saved = s.hard
		a.SaveCommit(s.hard.term, s.node.NameOf(s.hard.vote), s.hard.commit)
	}
}

func (s *server) install(a *wavetank.Answer, snap *pb.Snapshot) {
	meta := snap.Metadata
	s.applied = meta.GetIndex()
	s.configs = []config{{s.applied, meta.ConfState}}
	a.Install(&wavetank.Snapshot{Last: wavetank.EntryID{Index: meta.GetIndex(), Term: meta.GetTerm()},
		Members: s.members(meta.ConfState), Data: snap.Data})
}

// The application is the simulator's: it applies what State says is committed. The library hears
// at once that this is done.
func (s *server) apply(a *wavetank.Answer, m *pb.Message) {
	for _, e := range m.Entries {
		s.applied = e.GetIndex()
		if e.GetType() != pb.EntryNormal {
			s.applyChange(a, e)
		}
	}
	s.tell(m.Responses)
}

// The library refuses what comes too late for it, and that is no fault.
func (s *server) tell(responses []*pb.Message) {
	for _, m := range responses {
		_ = s.raft.Step(m)
	}
}

// The engine "solo" (see ../check.sh), which uses the binding of 0.3.0.
package main

import (
	"encoding"
	"encoding/json"
	"fmt"
	"log"
	"log/slog"
	"os"
	"testing"
	"time"

	w "wavetank"
)

const voteBytes, entryBytes, snapshotBytes = "\xff\x00vote", "\xff\x00entry", "\xff\x00snapshot"

type solo struct {
	node   *w.Node
	state  w.State
	last   uint64
	log    map[uint64]w.Entry
	logger *log.Logger
}

func start(n *w.Node) *solo {
	s := &solo{node: n, log: map[uint64]w.Entry{}, logger: n.Logger(),
		state: w.State{Role: w.Follower, Term: n.Disk.Term, Vote: n.Disk.Vote}}
	w.Always("the vote has its bytes", n.Disk.Term == 0 || string(n.Disk.Extra) == voteBytes)
	n.Answer.StartTimer(w.Election)
	if kept := n.Disk.Snapshot; kept != nil {
		w.Always("the snapshot has its bytes", string(kept.Extra) == snapshotBytes)
		s.last, s.state.Commit = kept.Last.Index, kept.Last.Index
		data, digest := w.SplitSnapshot(w.JoinSnapshot(kept.Data, fmt.Sprint(s.last)))
		n.Answer.Restored(s.last, data, digest)
	}
	for _, entry := range n.Disk.Entries {
		w.Always("entries have their bytes", string(entry.Extra) == entryBytes)
		s.last++
		s.log[s.last] = entry
	}
	return s
}

func (s *solo) append(kind w.Kind, data []byte) {
	s.last++
	s.log[s.last] = w.Entry{Term: s.state.Term, Kind: kind, Data: data, Extra: []byte(entryBytes)}
	s.node.Answer.Append(s.last, s.log[s.last])
}

func (s *solo) Receive(*w.Message) error { return fmt.Errorf("it is alone") }

func (s *solo) Timer(w.Timer) error {
	s.state.Term++
	s.state.Role, s.state.Vote, s.state.Leader = w.Leader, s.node.Name, s.node.Name
	s.logger.Printf("leads term %d", s.state.Term)
	s.node.Answer.SaveExtra(s.state.Term, s.state.Vote, 0, []byte(voteBytes))
	s.append(w.Noop, nil)
	if s.node.Mode("resigns") {
		s.node.Answer.WakeAt(s.node.Now() + 10*time.Millisecond)
	}
	return nil
}

func (s *solo) Written(last w.EntryID) error {
	for s.state.Role == w.Leader && s.state.Commit < last.Index {
		s.state.Commit++
		index, entry := s.state.Commit, s.log[s.state.Commit]
		s.node.Answer.Applied(w.EntryID{Index: index, Term: entry.Term}, entry.Data, fmt.Sprint(index))
	}
	return nil
}

func (s *solo) Propose(data []byte) error {
	if s.state.Role != w.Leader {
		return w.NoLeaderYet
	}
	w.Always("takes no command", !s.node.Mode("broken"), "it got one in term ", s.state.Term)
	s.append(w.Command, data)
	return nil
}

func (s *solo) Snapshot(taken *w.Snapshot) error {
	s.node.Answer.CompactExtra(taken.Last, []byte(snapshotBytes))
	return nil
}

func (s *solo) Read(ticket uint64, _ bool) error {
	s.node.Answer.Ready(ticket, s.state.Commit)
	return nil
}

func (s *solo) Wake() error {
	w.Sometimes("woken")
	s.state.Role, s.state.Leader = w.Follower, ""
	s.node.Answer.StartTimer(w.Election)
	return nil
}

func (s *solo) Answer(a *w.Answer) { a.State(s.state) }

func main() {
	on := os.Getenv("SOLO_DECLARES") != ""
	w.Run(w.About{
		Name: "solo", Version: "1", Messages: []w.MessageType{{Name: "Hello", Values: "last entry"}},
		MembersCount: "appended", Can: []string{"applied", "match"}, Unrepeatable: false, NoNoop: false,
		Reset: true, IndependentNodes: true, Settings: []string{"Resigns=true if modes=resigns"},
		Modes: []string{"resigns", "broken"}, Sometimes: []string{"woken", "never"},
		AlwaysGuardsLeader: on, AlwaysChecksQuorum: on, SynchronousWrites: on, OrderedLinks: on,
		AlwaysPreVote: on, CommitsWithHalf: on, StopsWhenRemoved: on, StaleLeaseReads: on,
		LeasesAllReads: on, LeadersOrderedByNode: on, StoresLeaderAsVote: on, LeaderResumes: on,
	}, start)
}

// The rest of the interface only has to compile.

type everyCall interface {
	Receive(*w.Message) error
	Timer(w.Timer) error
	Written(w.EntryID) error
	Propose([]byte) error
	Answer(*w.Answer)
	Campaign() error
	StepDown() error
	Transfer(string) error
	Read(uint64, bool) error
	Change(uint64, w.Change) error
	Snapshot(*w.Snapshot) error
	Shutdown() error
	Stop()
	Wake() error
	Pass(time.Duration)
}

func useTheRest(server everyCall, n *w.Node, a *w.Answer, t *testing.T) {
	var _ interface {
		w.Server
		w.Campaigner
		w.StepDowner
		w.Transferrer
		w.Reader
		w.Changer
		w.Snapshotter
		w.Shutdowner
		w.Stopper
		w.Waker
		w.Clock
	} = server
	last := w.EntryID{1, 1}
	members := w.Members{Voters: n.Nodes, Outgoing: nil, Learners: nil, ManualLeave: true}
	snapshot := &w.Snapshot{Last: last, Members: members, Data: []byte{}, Extra: []byte{}}
	a.State(w.State{Members: &members, Transferring: "n2"})
	a.Match("n2", n.Disk.Commit)
	a.Save(1, "n1")
	a.SaveCommit(1, "n1", 1)
	a.Append(1, w.Entry{Kind: w.Config, Members: &members}, w.Entry{})
	a.Send(w.Message{From: "n1", To: "n2", Type: "Hello", Term: 1, Raw: []byte{}, After: w.Save,
		Values: []any{last}})
	a.StartTimer(w.Heartbeat, n.ElectionMin, n.ElectionMax)
	a.StopTimer(w.Heartbeat)
	a.StopWake()
	a.Install(snapshot)
	a.InstallKeepingLog(snapshot)
	a.Compact(last)
	a.Done(1)
	a.Refuse(1, w.NotLeader)
	a.Unsupported("run alone")
	a.Failed("it is broken")
	w.Test(t, main)
	var _ *slog.Logger = n.Slog()
	var _ json.Unmarshaler = &w.Entry{}
	var _ encoding.TextUnmarshaler = &last
	_ = w.Change{What: "reconfigure", Who: "", Members: n.Members}
	_ = []time.Duration{n.HeartbeatEvery}
	_ = []bool{n.PreVote, n.CheckQuorum, n.LeaseReads, n.DisruptionGuard, n.Log}
	_ = []uint64{n.Seed, n.Limits["batch_max"], n.ID("n1")}
	_ = []string{w.Version, n.NameOf(1), last.String(), w.NextDigest(w.InitialDigest, []byte{})}
	_ = []w.After{w.Writes, w.Save, w.Nothing}
	_ = []w.Role{w.Follower, w.PreCandidate, w.Candidate, w.Leader, w.Learner}
	_ = []w.Refusal{w.NotLeader, w.NoLeaderYet, w.ChangeInProgress, w.NotCaughtUp, w.Transferring,
		w.UnknownNode, w.AlreadyMember, w.LastVoter, w.LogFull, w.NoLease}
}

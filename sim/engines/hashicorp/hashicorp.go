// Command hashicorp runs github.com/hashicorp/raft, unmodified, in Wavetank's simulator.
//
// The library has its own goroutines and timers. Each server therefore runs in a [bubble]. A call
// passes one input to the library and waits until all goroutines block. Their writes and messages
// are the answer. The adapter uses only the library's public interface.
package main

import (
	"cmp"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"wavetank"

	"github.com/hashicorp/raft"
)

func main() {
	runAsTest(func(t *testing.T) {
		wavetank.Run(wavetank.About{
			Name: "hashicorp", Version: libraryVersion(), Messages: messageTypes, Reset: true,
			Can: []string{"pre_vote", "check_quorum", "disruption_guard", "learners", "demote",
				"batch_max", "pipeline_max", "applied"},
			AlwaysGuardsLeader: true, AlwaysChecksQuorum: true,
			SynchronousWrites: true, OrderedLinks: true, Settings: settings,
		}, func(n *wavetank.Node) *server { return start(newBubble(t), n) })
	})
}

func libraryVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, module := range info.Deps {
			if module.Path == "github.com/hashicorp/raft" {
				return strings.TrimPrefix(module.Version, "v")
			}
		}
	}
	return "unknown"
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

type server struct {
	bubble
	node    *wavetank.Node
	raft    *raft.Raft
	store   *store
	network *transport
	app     application
	log     serverLog

	armed        timerState
	reads        []*read
	transferring string
}

const batchMax = 1024 // the library rejects a larger MaxAppendEntries

// settings lists where start and the transport depart from DefaultConfig and NetworkTransport.
var settings = []string{
	"TrailingLogs=0",
	"PreVoteDisabled=true if pre_vote=off",
	"ShutdownOnRemove=false",
	"MaxAppendEntries=1 if batch_max=1",
	"MaxAppendEntries=min({batch_max}, 1024) if batch_max!=64",
	"MaxRPCsInFlight={pipeline_max} if pipeline_max!=2",
	"SnapshotThreshold=never",
	"HeartbeatTimeout and ElectionTimeout={election_timeout}",
	"LeaderLeaseTimeout=the shortest of these",
	"CommitTimeout={heartbeat}",
	"RPC timeout=two round trips (at least {heartbeat})",
}

func start(b bubble, n *wavetank.Node) *server {
	s := &server{bubble: b, node: n, store: loadStore(n)}
	s.app = application{store: s.store, digest: wavetank.InitialDigest}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(n.Name)
	config.Logger = s.log.open(n)
	config.PreVoteDisabled = !n.PreVote
	config.MaxAppendEntries = int(min(cmp.Or(n.Limits["batch_max"], batchMax), batchMax))
	config.ShutdownOnRemove = false // a scenario may add the server again
	config.TrailingLogs = 0         // the simulator's disk keeps no entries below a snapshot
	config.NoSnapshotRestoreOnStart = n.Disk.Snapshot == nil
	config.NoLegacyTelemetry = true
	setTimeouts(config, n)
	s.run(func() {
		var err error
		s.network = newTransport(n)
		s.raft, err = raft.NewRaft(config, &s.app, s.store, s.store, s.store, s.network)
		must(err)
	})
	return s
}

// Receive passes a request to the library, or a reply to the goroutine that waits for it.
func (s *server) Receive(m *wavetank.Message) (err error) {
	s.run(func() {
		if !s.leads() {
			time.Sleep(time.Nanosecond) // so that each contact has its own LastContact
		}
		err = s.network.receive(m)
	})
	return err
}

// Written has nothing to do, because the library writes synchronously.
func (s *server) Written(wavetank.EntryID) error { return nil }

// Shutdown stops the library and waits for its goroutines.
func (s *server) Shutdown() error {
	s.run(func() {
		stopped := s.raft.Shutdown()
		s.network.close()
		must(stopped.Error())
	})
	return nil
}

// Stop frees the server. After a crash, the writes and log lines of this shutdown are discarded.
func (s *server) Stop() {
	s.node.Answer = &wavetank.Answer{}
	must(s.Shutdown())
	s.close()
}

// Answer reports messages, timers and state. The store has already reported the writes.
func (s *server) Answer(a *wavetank.Answer) {
	s.advanceReads(a)
	s.network.flush(a)
	s.log.flush()
	s.armTimers(a)
	_, leader := s.raft.LeaderWithID()
	members := s.members()
	a.State(wavetank.State{Role: s.role(), Term: s.raft.CurrentTerm(), Vote: s.store.vote(),
		Leader: string(leader), Members: &members, Transferring: s.transferring,
		// A snapshot advances only the library's applied index.
		Commit: max(s.raft.CommitIndex(), s.raft.AppliedIndex())})
}

func (s *server) leads() bool { return s.raft.State() == raft.Leader }

func (s *server) role() wavetank.Role {
	switch {
	case s.leads():
		return wavetank.Leader
	case s.raft.State() != raft.Candidate:
		return wavetank.Follower
	case s.network.preVoteTerm > s.raft.CurrentTerm():
		return wavetank.PreCandidate
	}
	return wavetank.Candidate
}

func (s *server) members() wavetank.Members {
	return toMembers(s.store.orInitial(s.raft.GetConfiguration().Configuration()))
}

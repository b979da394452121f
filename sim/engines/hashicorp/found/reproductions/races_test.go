// Reproductions of the races between the heartbeat fast path and the main goroutine. One real server runs, and
// the test plays its two peers. A slow log line or a slow write holds a goroutine up. Each "control" differs only
// in passing the heartbeat to the main goroutine.
package hashicorp

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// A lonely server has peers that grant every vote and answer nothing else.
type lonely struct {
	*raft.Raft
	store    *raft.InmemStore
	incoming chan raft.RPC
	fastPath func(raft.RPC) // nil in a control
	slowAt   any            // the log message or the term that waits for goOn
	isSlow   chan struct{}
	goOn     chan struct{}
}

func (s *lonely) reach(what any) {
	if what == s.slowAt {
		close(s.isSlow)
		<-s.goOn
	}
}

type slowLogger struct {
	hclog.Logger
	reach func(any)
}

func (l slowLogger) Info(message string, _ ...any) { l.reach(message) }

type slowStable struct {
	raft.StableStore
	s *lonely
}

func (store slowStable) SetUint64(key []byte, value uint64) error {
	if string(key) == "CurrentTerm" {
		store.s.reach(value)
	}
	return store.StableStore.SetUint64(key, value)
}

type playedPeers struct {
	raft.Transport
	s           *lonely
	hasFastPath bool
}

func (p playedPeers) Consumer() <-chan raft.RPC { return p.s.incoming }

func (p playedPeers) SetHeartbeatHandler(handler func(raft.RPC)) {
	if p.hasFastPath {
		p.s.fastPath = handler
	}
}

func (playedPeers) RequestVote(_ raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, r *raft.RequestVoteResponse) error {
	r.Term, r.Granted = a.Term, true
	return nil
}

func (playedPeers) AppendEntries(raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error {
	return errors.New("unreachable")
}

func sentBy(name string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(name), Addr: []byte(name)}
}

// receive returns when the server has done all that it can.
func (s *lonely) receive(request any) {
	rpc := raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}
	if _, isHeartbeat := request.(*raft.AppendEntriesRequest); isHeartbeat && s.fastPath != nil {
		go s.fastPath(rpc)
	} else {
		s.incoming <- rpc
	}
	synctest.Wait()
}

func (s *lonely) proceed() {
	close(s.goOn)
	synctest.Wait()
}

// race starts n1 in term 1, so its first election is for term 2.
func race(t *testing.T, slowAt any, test func(*testing.T, *lonely)) {
	for _, name := range []string{"control", "fast_path"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &lonely{store: raft.NewInmemStore(), incoming: make(chan raft.RPC, 2), slowAt: slowAt,
					isSlow: make(chan struct{}), goOn: make(chan struct{})}
				_, inner := raft.NewInmemTransport("n1")
				peers, snapshots := playedPeers{inner, s, name != "control"}, raft.NewInmemSnapshotStore()
				config := raft.DefaultConfig()
				config.LocalID, config.Logger, config.PreVoteDisabled = "n1", slowLogger{hclog.NewNullLogger(), s.reach}, true
				members := []raft.Server{{ID: "n1", Address: "n1"}, {ID: "n2", Address: "n2"}, {ID: "n3", Address: "n3"}}
				err := raft.BootstrapCluster(config, s.store, s.store, snapshots, peers, raft.Configuration{Servers: members})
				if err == nil {
					s.Raft, err = raft.NewRaft(config, &counter{}, s.store, slowStable{s.store, s}, snapshots, peers)
				}
				if err != nil {
					t.Fatal("setup: ", err)
				}
				t.Cleanup(func() { s.Shutdown().Error(); time.Sleep(time.Minute) })
				test(t, s)
			})
		})
	}
}

func TestDeposedLeaderAppendsNothing(t *testing.T) {
	race(t, nil, func(t *testing.T, s *lonely) {
		await(t, func() bool { return s.State() == raft.Leader })
		s.receive(&raft.AppendEntriesRequest{RPCHeader: sentBy("n2"), Term: 3})
		s.Apply([]byte("x"), 0)
		synctest.Wait()
		var last raft.Log
		if s.store.GetLog(s.LastIndex(), &last); last.Term == 3 {
			t.Errorf("n2 leads term 3, but n1 created the entry %d in that term", last.Index)
		}
	})
}

func TestWinnerTakesOfficeInItsOwnTerm(t *testing.T) {
	race(t, "election won", func(t *testing.T, s *lonely) {
		<-s.isSlow
		s.receive(&raft.AppendEntriesRequest{RPCHeader: sentBy("n2"), Term: 3})
		if s.proceed(); s.State() == raft.Leader && s.CurrentTerm() == 3 {
			t.Error("n2 leads term 3, and so does n1, which won term 2")
		}
	})
}

func TestTermNeverFalls(t *testing.T) {
	race(t, uint64(3), func(t *testing.T, s *lonely) {
		s.receive(&raft.AppendEntriesRequest{RPCHeader: sentBy("n2"), Term: 3})
		s.receive(&raft.RequestVoteRequest{RPCHeader: sentBy("n3"), Term: 4, LastLogIndex: 1, LastLogTerm: 1})
		before := s.CurrentTerm()
		s.proceed()
		if saved, _ := s.store.GetUint64([]byte("CurrentTerm")); saved < before {
			t.Errorf("the saved term fell from %d to %d", before, saved)
		}
	})
}

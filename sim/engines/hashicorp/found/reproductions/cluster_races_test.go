// Reproductions of the races whose harm shows only in a cluster of real servers. A slow log line, write or reply
// holds a goroutine up until the test lets it go on.
package hashicorp

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// steps are the calls from one server into its application: a log message, "StoreLogs" or "Persist".
type steps struct{ held sync.Map }

func (s *steps) reach(step any) {
	if goOn, isHeld := s.held.LoadAndDelete(step); isHeld {
		<-goOn.(chan struct{})
	}
}

// hold makes the next such step wait for proceed. Defer that call too, or a failed setup cannot shut the server down.
func (s *steps) hold(step string) (isReached func() bool, proceed func()) {
	goOn := make(chan struct{})
	s.held.Store(step, goOn)
	return func() bool { _, isAhead := s.held.Load(step); return !isAhead }, sync.OnceFunc(func() { close(goOn) })
}

type slowLog struct {
	raft.LogStore
	steps *steps
}

func (store slowLog) StoreLogs(entries []*raft.Log) error {
	store.steps.reach("StoreLogs")
	return store.LogStore.StoreLogs(entries)
}

// onlyVotesForN1 loses all other messages. So n1 loses its office, and wins the next election.
func onlyVotesForN1(from, to raft.ServerAddress, request any, isReply bool) bool {
	switch request.(type) {
	case *raft.RequestPreVoteRequest, *raft.RequestVoteRequest:
		return isReply && to != "n1" || !isReply && from != "n1"
	}
	return true
}

// n1 wins an election with an uncommitted entry, and stops while it takes office. Its successor commits a write,
// and a heartbeat raises the term of n1. While n1 then writes its no-op, it sends its old entry in that term.
// The control differs only in passing heartbeats to the main goroutine.
//
// The scenario needs no old entry, because there the no-op itself is sent. Here that would depend on a select.
func TestStaleWinnerErasesNoCommit(t *testing.T) {
	for _, name := range []string{"control", "fast_path"} {
		run(t, name, func(t *testing.T, c *cluster) {
			n1 := c.rafts["n1"]
			c.hasFastPath.Store(name != "control")
			hasWon, takeOffice := c.steps["n1"].hold("entering leader state")
			defer takeOffice()
			c.set(onlyVotesForN1)
			n1.Apply([]byte("old"), 0)
			await(t, hasWon)

			c.set(isolate("n1"))
			write := successor(t, c).Apply([]byte("new"), 0)
			must(t, write)
			c.set(func(_, to raft.ServerAddress, request any, isReply bool) bool {
				return to == "n1" && !isReply && !isHeartbeat(request)
			})
			time.Sleep(time.Second) // at least one heartbeat

			isWriting, endWrite := c.steps["n1"].hold("StoreLogs")
			defer endWrite()
			takeOffice()
			await(t, isWriting)
			time.Sleep(10 * time.Millisecond) // the write takes this long
			var lacking []raft.ServerAddress
			for _, server := range []raft.ServerAddress{"n2", "n3"} {
				var entry raft.Log
				if c.logs[server].GetLog(write.Index(), &entry) != nil || string(entry.Data) != "new" {
					lacking = append(lacking, server)
				}
			}
			if lacking != nil {
				t.Errorf("the write at index %d was acknowledged, and then erased on %v", write.Index(), lacking)
			}
		})
	}
}

// One reply of n2 is slow. The first transfer fills the channel to the goroutine that waits for this reply, and the
// second one blocks on that channel. The reply arrives when n1 has lost its office, so the goroutine ends.
func TestLeaderWritesAfterAbandonedTransfer(t *testing.T) {
	for name, transfers := range map[string]int{"control": 1, "two_transfers": 2} {
		run(t, name, func(t *testing.T, c *cluster) {
			n1 := c.rafts["n1"]
			var network steps
			isSlow, deliver := network.hold("reply")
			defer deliver()
			c.set(func(from, _ raft.ServerAddress, request any, isReply bool) bool {
				if a, is := request.(*raft.AppendEntriesRequest); is && isReply && from == "n2" && len(a.Entries) > 0 {
					network.reach("reply")
				}
				return false
			})
			must(t, n1.Apply(nil, 0))
			await(t, isSlow)
			for range transfers {
				if err := n1.LeadershipTransferToServer("n2", "n2").Error(); err == nil || err.Error() != "leadership transfer timeout" {
					t.Fatal("setup: the transfer did not time out: ", err)
				}
				time.Sleep(10 * time.Millisecond)
			}

			c.set(onlyVotesForN1)
			await(t, func() bool { return n1.State() != raft.Leader })
			time.Sleep(10 * time.Millisecond)
			deliver()
			await(t, func() bool { return n1.State() == raft.Leader })
			c.set(healthy)
			time.Sleep(time.Minute)
			if write := n1.Apply(nil, 0); errors.Is(write.Error(), raft.ErrLeadershipTransferInProgress) {
				t.Errorf("n1 has led a later term for a minute, and refuses a write: %v", write.Error())
			} else {
				must(t, write)
			}
		})
	}
}

// n3 installs a snapshot while its FSM persists an older one. Then it leads, and the log of n2 ends at the index of
// the installed snapshot. In the control, Persist ends before the installation.
func TestSnapshotIndexNeverFalls(t *testing.T) {
	for _, name := range []string{"control", "slow_persist"} {
		run(t, name, func(t *testing.T, c *cluster) {
			n1, n2, n3 := c.rafts["n1"], c.rafts["n2"], c.rafts["n3"]
			must(t, n1.Apply(nil, 0))
			await(t, func() bool { return c.fsms["n3"].value.Load() == 1 })
			isPersisting, endPersist := c.steps["n3"].hold("Persist")
			defer endPersist()
			own := n3.Snapshot()
			await(t, isPersisting)
			if name == "control" {
				endPersist()
				must(t, own)
			}

			c.set(isolate("n3"))
			compact(t, n1)
			c.set(healthy)
			await(t, func() bool { return n3.LastIndex() == n1.LastIndex() })
			c.set(isolate("n2"))
			must(t, n1.Apply(nil, 0))
			endPersist()
			must(t, own)

			c.set(isolate("n1"))
			await(t, func() bool { return n3.State() == raft.Leader })
			restores := &c.fsms["n2"].restores
			await(t, func() bool { return n2.LastIndex() == n3.LastIndex() || restores.Load() >= 100 })
			if n2.LastIndex() != n3.LastIndex() {
				t.Errorf("the snapshot index of n3 went back to %s; n2 is at %d of %d after %d restores",
					n3.Stats()["last_snapshot_index"], n2.LastIndex(), n3.LastIndex(), restores.Load())
			}
		})
	}
}

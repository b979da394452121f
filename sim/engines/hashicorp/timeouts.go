package main

import (
	"math"
	"testing/synctest"
	"time"

	"wavetank"

	"github.com/hashicorp/raft"
)

// A bubble's clock is not the node's clock. When one of the simulator's timers expires, the bubble
// sleeps until the library's corresponding timer has expired too.
//
// After a failed call, the library backs off for up to 10.24 s, whatever its configuration says.
// The bubble's durations are long, so that every heartbeat of the simulator includes a retry.
const (
	tick            = time.Minute       // passes for each heartbeat of the simulator
	sendInterval    = 45 * time.Second  // fits into a tick together with the longest backoff
	electionTimeout = 10 * sendInterval // the library fixes this ratio
	leaseTicksMax   = electionTimeout / tick
)

func setTimeouts(config *raft.Config, n *wavetank.Node) {
	config.HeartbeatTimeout, config.ElectionTimeout = electionTimeout, electionTimeout
	config.CommitTimeout = sendInterval
	leaseTicks := (n.ElectionMin-1)/heartbeatInterval(n) + 1
	config.LeaderLeaseTimeout = min(leaseTicks, leaseTicksMax) * tick
	config.SnapshotInterval, config.SnapshotThreshold = 1000*tick, math.MaxUint64 // never
}

// heartbeatInterval is long enough for the leader's lease to last an election timeout.
func heartbeatInterval(n *wavetank.Node) time.Duration {
	return max(n.HeartbeatEvery, n.ElectionMin/leaseTicksMax)
}

// Timer fails the overdue calls and lets the library's timer expire.
func (s *server) Timer(timer wavetank.Timer) error {
	s.armed.running = false
	s.run(func() {
		s.network.failOverdueCalls()
		synctest.Wait()
		if timer == wavetank.Heartbeat {
			time.Sleep(tick)
			return
		}
		time.Sleep(electionTimeout)
		synctest.Wait()
		// A follower checks its last contact once per timeout, so it can need a second one.
		if s.raft.State() == raft.Follower {
			time.Sleep(electionTimeout)
		}
	})
	return nil
}

// A timerState changes whenever the library begins a new timeout.
type timerState struct {
	running bool
	role    wavetank.Role
	contact time.Time
}

func (s *server) armTimers(a *wavetank.Answer) {
	now := timerState{true, s.role(), s.raft.LastContact()}
	if now == s.armed {
		return
	}
	if s.leads() {
		if s.armed.role != wavetank.Leader {
			a.StopTimer(wavetank.Election)
		}
		interval := heartbeatInterval(s.node)
		a.StartTimer(wavetank.Heartbeat, interval, interval)
	} else {
		if s.armed.role == wavetank.Leader {
			a.StopTimer(wavetank.Heartbeat)
		}
		a.StartTimer(wavetank.Election)
	}
	s.armed = now
}

package main

import (
	"math"
	"time"

	"wavetank"
	"wavetank/goroutines"

	"github.com/hashicorp/raft"
)

// After a failed call, the library backs off for up to 10.24 s, whatever its configuration says. So
// its clock does not follow the simulator's. Its durations are long, so that every heartbeat of the
// simulator includes a retry, and Expire runs the clock for each of them.
const (
	tick            = time.Minute       // passes for each heartbeat of the simulator
	sendInterval    = 45 * time.Second  // fits into a tick together with the longest backoff
	electionTimeout = 10 * sendInterval // the library fixes this ratio
	leaseTicksMax   = electionTimeout / tick
)

const shortestTimeout = 5 * time.Millisecond // that the library accepts
const modeDefaultLease = "default_lease"     // DefaultConfig's ratio of lease to election timeout

func leaseOf(n *goroutines.Node) time.Duration {
	if usual := raft.DefaultConfig(); n.Mode(modeDefaultLease) {
		return n.ElectionMin / (usual.ElectionTimeout / usual.LeaderLeaseTimeout)
	}
	return n.ElectionMin
}

func setTimeouts(config *raft.Config, n *goroutines.Node) {
	config.SnapshotInterval, config.SnapshotThreshold = 1000*tick, math.MaxUint64 // never
	if n.Mode(goroutines.OwnTimers) {
		timeout := max(n.ElectionMin, shortestTimeout)
		config.HeartbeatTimeout, config.ElectionTimeout = timeout, timeout
		config.LeaderLeaseTimeout = max(leaseOf(n), shortestTimeout)
		config.CommitTimeout = max(n.HeartbeatEvery, time.Millisecond)
		return
	}
	n.Clock.Late, n.Clock.NoRandomness = 0, true // no jitter, because the simulator draws timeouts
	n.Clock.Enter()
	// The leader's lease must be able to last an election timeout.
	n.HeartbeatEvery = max(n.HeartbeatEvery, n.ElectionMin/leaseTicksMax)
	config.HeartbeatTimeout, config.ElectionTimeout = electionTimeout, electionTimeout
	config.CommitTimeout = sendInterval
	leaseTicks := max(leaseOf(n)-1, 0)/n.HeartbeatEvery + 1
	config.LeaderLeaseTimeout = min(leaseTicks, leaseTicksMax) * tick
}

// Expire lets the library's timer expire.
func (s *server) Expire(timer wavetank.Timer) {
	if timer == wavetank.Heartbeat {
		s.node.Clock.RunUntil(tick, nil)
		return
	}
	s.node.Clock.RunUntil(electionTimeout, nil)
	// A follower checks its last contact once per timeout, so it can need a second one.
	if s.raft.State() == raft.Follower {
		s.node.Clock.RunUntil(electionTimeout, nil)
	}
}

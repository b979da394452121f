package main

import (
	"time"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A tickClock calls Tick at a fixed interval, so the library's own counting and its own random
// numbers decide its timeouts.
//
// The simulator's timers serve only the commands `timeout` and `heartbeat`. Each is set to half a
// tick after the library is due, so it never expires while time flows.
type tickClock struct {
	counters
	s                   *server
	tick, next          time.Duration // the interval; the time of the next tick
	election, heartbeat int           // in ticks

	quiet   int // ticks since it last heard its leader or timed out
	skipped int // ticks that pass has just counted without acting on them

	// As requested from the simulator; 0: not at all.
	electionAt, heartbeatAt time.Duration
}

const electionTicksMin = 10 // as in etcd's server

func newTickClock(s *server) *tickClock {
	n := s.node
	tick := max(min(n.HeartbeatEvery, n.ElectionMin/electionTicksMin).Truncate(time.Microsecond), tickMin)
	election := max(int((n.ElectionMin+tick-1)/tick), 2)
	phase := time.Duration(1+s.random.Uint64()%uint64(tick/time.Microsecond)) * time.Microsecond
	return &tickClock{s: s, tick: tick, next: n.Now() + phase, election: election,
		heartbeat: min(max(int(n.HeartbeatEvery/tick), 1), election-1)}
}

const tickMin = 100 * time.Microsecond // the simulator allows no shorter ticks

func (c *tickClock) timeouts() (int, int) { return c.election, c.heartbeat }

// pass counts the ticks that a pause or a jump of the clock has skipped. The newest stays due.
func (c *tickClock) pass(now time.Duration) {
	if c.next > now+c.tick { // the clock was set back
		c.next = now + c.tick
	}
	missed, before := max((now-c.next)/c.tick, 0), *c.elapsed
	c.next += missed * c.tick
	c.idle(int(min(missed, time.Duration(2*c.election))), c.election, c.s.leads)
	c.skipped = *c.elapsed - before
	c.quiet += c.skipped
}

func (c *tickClock) wake() {
	c.next += c.tick
	c.tickOnce()
}

// expire makes up for the ticks until the library acts.
func (c *tickClock) expire(t wavetank.Timer) {
	*c.elapsed -= c.skipped
	c.quiet -= c.skipped
	if c.next <= c.s.node.Now() {
		c.next += c.tick
	}
	if t == wavetank.Heartbeat {
		c.heartbeatAt = 0
		tickUntilReset(c.beat, c.tickOnce, c.heartbeat)
	} else {
		c.electionAt = 0
		tickUntilReset(c.elapsed, c.tickOnce, 2*c.election)
	}
}

// tickOnce checks the promise of Config.ElectionTick. A server that campaigns too often may still
// make progress, so the search alone would not always notice.
func (c *tickClock) tickOnce() {
	c.s.raft.Tick()
	if c.quiet++; *c.elapsed != 0 {
		return
	}
	if role := c.s.raft.BasicStatus().RaftState; role == raft.StateCandidate || role == raft.StatePreCandidate {
		wavetank.Always("a node times out only after ElectionTick ticks without a leader",
			c.quiet >= c.election, "it did after ", c.quiet, " of ", c.election)
		c.quiet = 0
	}
}

func (c *tickClock) received(m *pb.Message) {
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		if status := c.s.raft.BasicStatus(); status.Lead == m.GetFrom() && status.GetTerm() == m.GetTerm() {
			c.quiet = 0
		}
	}
}

func (c *tickClock) schedule(a *wavetank.Answer) {
	if !c.s.leads {
		c.setTimer(a, wavetank.Election, &c.electionAt, min(*c.limit, 2*c.election)-*c.elapsed)
		if c.heartbeatAt != 0 {
			c.heartbeatAt = 0
			a.StopTimer(wavetank.Heartbeat)
		}
		return
	}
	c.setTimer(a, wavetank.Election, &c.electionAt, c.election-*c.elapsed)
	c.setTimer(a, wavetank.Heartbeat, &c.heartbeatAt, c.heartbeat-*c.beat)
}

func (c *tickClock) setTimer(a *wavetank.Answer, t wavetank.Timer, current *time.Duration, ticks int) {
	now := c.s.node.Now()
	at := max(c.next, now) + time.Duration(max(ticks, 1)-1)*c.tick + c.tick/2
	if at != *current {
		*current = at
		a.StartTimer(t, at-now, at-now)
	}
}

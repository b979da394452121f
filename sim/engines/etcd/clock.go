package main

import (
	"reflect"
	"time"
	"unsafe"

	"wavetank"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A clock turns the simulator's time and timers into the library's ticks.
type clock interface {
	timeouts() (electionTicks, heartbeatTicks int)
	attach(*raft.RawNode)
	pass(now time.Duration) // before each call
	received(*pb.Message)   // after the library has got it
	expire(wavetank.Timer)
	schedule(*wavetank.Answer) // at each answer
}

// counters point into the library, which has no function that tells when a timeout began.
type counters struct {
	elapsed, limit *int // ticks since the election timeout began; when it expires
	beat           *int // ticks since the last heartbeat
}

func (c *counters) attach(rn *raft.RawNode) {
	inner := reflect.ValueOf(rn).Elem().FieldByName("raft")
	counter := func(name string) *int {
		if inner.Kind() == reflect.Pointer {
			if field := inner.Elem().FieldByName(name); field.Kind() == reflect.Int {
				return (*int)(unsafe.Pointer(field.UnsafeAddr()))
			}
		}
		panic("this version of " + module + " has no counter raft." + name +
			": clock.go must learn its new name")
	}
	*c = counters{elapsed: counter("electionElapsed"), limit: counter("randomizedElectionTimeout"),
		beat: counter("heartbeatElapsed")}
}

// idle counts ticks without acting on them, like TickQuiesced. A leader checks its quorum at the
// end of an election timeout, and does not get beyond that without the check.
func (c *counters) idle(ticks, electionTicks int, leads bool) {
	if leads {
		ticks = min(ticks, electionTicks-1-*c.elapsed)
	}
	*c.elapsed += max(ticks, 0)
}

// A timerClock lets the simulator's timers decide what expires. The library is told of the time
// that has passed, so that it knows how long it has not heard a leader.
//
// A call begins with the counter at 1 or more. Otherwise a reset would not show while time stands
// still.
type timerClock struct {
	counters
	s            *server
	tick, at     time.Duration
	before       int  // elapsed as the call began
	leads, armed bool // when the election timer was started; it runs
	beats        bool // the heartbeat timer runs
}

const (
	ticksPerElection = 1000
	// More than one, so that a leader can check its quorum without sending a heartbeat.
	ticksPerHeartbeat = 10
)

func newTimerClock(s *server) *timerClock {
	return &timerClock{s: s, tick: max(s.node.ElectionMin/ticksPerElection, 1), at: s.node.Now()}
}

func (c *timerClock) timeouts() (int, int) { return ticksPerElection, ticksPerHeartbeat }

func (c *timerClock) received(*pb.Message) {}

func (c *timerClock) pass(now time.Duration) {
	c.noteRestart() // a busy server has not answered its previous message
	ticks := (now - c.at) / c.tick
	c.at += ticks * c.tick
	if ticks < 0 { // the clock was set back
		c.at = now
	}
	// More than two timeouts make no difference.
	c.idle(int(min(ticks, 2*ticksPerElection)), ticksPerElection, c.leads)
	*c.elapsed = max(*c.elapsed, 1)
	c.before = *c.elapsed
}

// noteRestart asks for a new election timer if the library has reset its counter.
func (c *timerClock) noteRestart() {
	c.armed = c.armed && *c.elapsed >= c.before
	c.before = 0
}

func (c *timerClock) expire(t wavetank.Timer) {
	if t == wavetank.Heartbeat {
		c.beats = false
		tickUntilReset(c.beat, c.s.raft.Tick, ticksPerHeartbeat)
		return
	}
	// The simulator has drawn the timeout, so skip to the tick that the library has drawn.
	limit := *c.limit
	if c.leads {
		limit = ticksPerElection // the check of its quorum
	}
	c.idle(limit-1-*c.elapsed, ticksPerElection, c.leads)
	c.armed = false
	c.s.raft.Tick()
}

// tickUntilReset gives up after the ticks within which a correct library resets the counter.
func tickUntilReset(counter *int, tick func(), ticksMax int) {
	for range ticksMax {
		if tick(); *counter == 0 {
			return
		}
	}
}

func (c *timerClock) schedule(a *wavetank.Answer) {
	leads := c.s.leads
	if leads && !c.beats {
		a.StartTimer(wavetank.Heartbeat)
	} else if !leads && c.beats {
		a.StopTimer(wavetank.Heartbeat)
	}
	c.beats = leads
	c.noteRestart()
	again := !c.armed || leads != c.leads
	c.leads, c.armed = leads, true
	if again && leads {
		a.StartTimer(wavetank.Election, c.s.node.ElectionMin, c.s.node.ElectionMin)
	} else if again {
		a.StartTimer(wavetank.Election)
	}
}

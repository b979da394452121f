package main

import (
	"reflect"
	"time"
	"unsafe"

	"wavetank"

	"go.etcd.io/raft/v3"
)

// The library counts ticks. It is told of the time that has passed before each call, so that it
// knows how long it has not heard a leader; what runs out is decided by the simulator's timers.
//
// Whether a call began the library's election timeout anew is not guessed: its own counter says so.
// Idle time is added to that counter directly, because Tick would fire the library's own timers.
// A call takes a tick at least, else that could not be seen where time stands still.
const (
	ticksPerElection = 1000
	// On a leader's own tick only: its heartbeats follow the simulator's timer as well. More than
	// one, so that it can look for its quorum without one.
	ticksPerHeartbeat = 10
)

type clock struct {
	tick, at       time.Duration
	elapsed, limit reflect.Value // ticks since the timeout began; when it runs out
	beat           reflect.Value // ticks since the last heartbeat
	before         int64         // elapsed as the call began
	leads, armed   bool
	beats          bool // the heartbeat timer runs
}

func newClock(n *wavetank.Node, rn *raft.RawNode) clock {
	inner := reflect.ValueOf(rn).Elem().FieldByName("raft")
	counter := func(name string) reflect.Value {
		if inner.Kind() == reflect.Pointer {
			if field := inner.Elem().FieldByName(name); field.CanInt() {
				return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
			}
		}
		panic("this version of " + module + " has no counter raft." + name +
			": clock.go must learn its new name")
	}
	return clock{tick: max(n.ElectionMin/ticksPerElection, 1), at: n.Now(),
		elapsed: counter("electionElapsed"), limit: counter("randomizedElectionTimeout"),
		beat: counter("heartbeatElapsed")}
}

// Pass hears the time before every call.
func (s *server) Pass(now time.Duration) {
	s.noteRestart() // a busy server has not answered its previous message
	ticks := int64((now - s.at) / s.tick)
	s.at += time.Duration(ticks) * s.tick
	if ticks < 0 { // the clock was set back
		s.at = now
	}
	s.idle(min(max(ticks, 1), 2*ticksPerElection)) // longer makes no difference
	s.before = s.elapsed.Int()
}

// noteRestart asks for a new election timer if the library has reset its counter.
func (s *server) noteRestart() {
	s.armed = s.armed && s.elapsed.Int() >= s.before
	s.before = 0
}

// idle lets time pass in which nothing runs out. A leader looks for its quorum at the end of an
// election timeout, and never gets beyond that without.
func (s *server) idle(ticks int64) {
	if s.leads {
		ticks = min(ticks, ticksPerElection-1-s.elapsed.Int())
	}
	s.elapsed.SetInt(s.elapsed.Int() + max(ticks, 0))
}

func (s *server) Timer(t wavetank.Timer) error {
	if t == wavetank.Election {
		s.runOut()
		s.raft.Tick()
		return nil
	}
	s.beats = false
	s.raft.Tick()
	for s.beat.Int() != 0 {
		s.raft.Tick()
	}
	return nil
}

// runOut lets time pass until the next tick is the one that the library waits for. It has drawn its
// timeout with dice of its own; the simulator has drawn, too, and so those never matter.
func (s *server) runOut() {
	limit := s.limit.Int()
	if s.leads {
		limit = ticksPerElection // then it looks whether it still has a quorum
	}
	s.idle(limit - 1 - s.elapsed.Int())
	s.armed = false
}

func (s *server) timers(a *wavetank.Answer, leads bool) {
	if leads && !s.beats {
		a.StartTimer(wavetank.Heartbeat)
	} else if !leads && s.beats {
		a.StopTimer(wavetank.Heartbeat)
	}
	s.beats = leads
	s.noteRestart()
	again := !s.armed || leads != s.leads
	s.leads, s.armed = leads, true
	if !again {
		return
	}
	if leads {
		a.StartTimer(wavetank.Election, s.node.ElectionMin, s.node.ElectionMin)
	} else {
		a.StartTimer(wavetank.Election)
	}
}

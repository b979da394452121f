package goroutines

// This file decides when the library's timers fire.
//
// The simulator wants to choose who times out: `timeout n1` must start an election on n1 alone. If
// every timer fired at its own time, n2's could expire on the way. So the node's clock follows the
// simulator's, but a timer that looks like an election timeout waits, however overdue it is. When
// the simulator's election timer expires, the node's timers fire in their order until the library
// sends something. If that takes longer, the node's clock stays ahead from then on. A leader's
// timers wait for the heartbeat timer in the same way. All other timers, such as the 10 ms of a
// polling loop, fire at their own time as wake-ups.
//
// A real timer can also be late, and a real clock fast, so each such run is a legal one. But it says
// nothing about when the library restarts its timers. For that there is the mode [OwnTimers].

import (
	"errors"
	"time"

	"wavetank"
)

const (
	// How long a library may take to act on a timer, if its durations are not those of the node.
	patience = 5 * time.Second
)

type timing struct {
	pacer      Pacer         // nil if the library is none
	simulated  time.Duration // the simulator's time at the last call
	followed   leadership    // since the last election timeout
	isExpiring bool          // a timer has expired, and the library still writes before it sends

	// What the simulator has been told.
	role          wavetank.Role
	restartsTimer bool
	alarm         Alarm
}

// mayHurry reports whether the binding may run the node's clock ahead of the simulator's.
func (s *server) mayHurry() bool { return s.pacer == nil && !s.n.hasOwnTimers }

// Pass precedes every call.
func (s *server) Pass(now time.Duration) {
	s.n.enter()
	if s.pacer == nil {
		s.n.Clock.Elapsed += max(now-s.simulated, 0)
	}
	s.simulated = now
}

func (s *server) hasSent() bool { return len(s.n.outbox) > 0 }

// runUntil runs the clock for something that the library should do, and reports whether it has. It
// gives up when a goroutine is held up, because that may be the one which has to do it.
func (s *server) runUntil(limit time.Duration, done func() bool) bool {
	s.n.Clock.RunUntil(limit, func() bool { return done() || s.isHeldUp() })
	return done()
}

// awaitMessage runs the clock until the library sends. A sole voter has nobody to send to.
func (s *server) awaitMessage(limit time.Duration) (hasRun bool) {
	if !s.mayHurry() || s.hasSent() || len(s.otherVoters()) == 0 {
		return false
	}
	s.runUntil(limit, s.hasSent)
	return true
}

// catchUp gives a library with polling loops the time to count its votes, and a new leader the time
// for its first heartbeat. It reports whether the clock has run.
func (s *server) catchUp() bool {
	if s.leads() && s.role != wavetank.Leader {
		return s.awaitMessage(s.n.ElectionMin)
	}
	hasNewVote := s.n.hasNewVote
	s.n.hasNewVote = false
	return hasNewVote && s.state.Role == wavetank.Candidate && s.n.votesTerm == s.state.Term &&
		2*len(s.n.votes) >= len(s.otherVoters()) && s.awaitMessage(s.n.HeartbeatEvery)
}

// hurry gives a polling loop the time to do what the simulator waits for, because no wake-up comes
// while a scenario settles. It starts no election. A clock that jumps would end a follower's promise
// to its leader too early, so it does nothing if reads rely on that.
func (s *server) hurry(done func() bool) {
	n := s.n
	if !s.mayHurry() || done() {
		return
	} else if s.leads() {
		s.runUntil(n.ElectionMin, done)
		return
	}
	for end := n.Clock.Elapsed + n.ElectionMin; !n.LeaseReads && !done() && !s.isHeldUp(); {
		t := n.Clock.first(s.runsByItself)
		if t == nil || t.due > end {
			return
		}
		n.Clock.Elapsed = max(n.Clock.Elapsed, t.due)
		t.fire()
		Settle()
	}
}

// Timer lets the library act on a timeout.
//
// A library that makes one call at a time is stuck behind a lost message, so that call must fail.
// But a library with a goroutine for each call goes on, and should get its late replies, because
// these reveal bugs. So only the calls to those peers fail that the library has not called again.
func (s *server) Timer(timer wavetank.Timer) error {
	n := s.n
	s.restartsTimer, s.followed = true, leadership{}
	if s.pacer != nil {
		n.failOverdueCalls(func(string) bool { return true })
		s.pacer.Expire(timer)
		return nil
	}
	term, asked, isAlone := n.term, n.asked, len(s.otherVoters()) == 0
	hasActed := func() bool { return s.hasSent() || n.term != term || n.asked != asked }
	limit := 2 * n.ElectionMax
	if timer == wavetank.Heartbeat {
		limit = ShortestDelay
	}
	n.Clock.RunUntil(limit, hasActed)
	if timer == wavetank.Heartbeat {
		n.Clock.RunUntil(0, nil) // each peer may have a timer of its own
	}
	s.failStuckCalls()
	if len(n.calls) > 0 || timer == wavetank.Heartbeat && isAlone ||
		s.runUntil(max(patience, limit), hasActed) {
		return nil
	}
	return errors.New("the library sent nothing")
}

// failStuckCalls follows a timeout. A candidate saves its vote before it calls anybody, so it shows
// only after that write whether it is stuck behind its old calls.
func (s *server) failStuckCalls() {
	s.isExpiring = s.n.isWriting() && !s.hasSent()
	s.n.failOverdueCalls(func(peer string) bool { return !s.isExpiring && !s.n.isInOutbox(peer) })
}

// runsByItself reports whether a timer with this delay is a wake-up.
func (s *server) runsByItself(delay time.Duration) bool {
	if s.n.hasOwnTimers {
		return true
	} else if s.leads() {
		return delay < s.n.HeartbeatEvery
	}
	return delay < s.n.ElectionMin || delay > 2*s.n.ElectionMax
}

func (s *server) Wake() error {
	s.alarm.ring(&s.n.Clock, s.runsByItself)
	return nil
}

// reportTimers restarts the election timer where the thesis does: for a message of the leader, a
// granted vote and a new election.
func (s *server) reportTimers(a *wavetank.Answer, role wavetank.Role) {
	n, led := s.n, s.role == wavetank.Leader
	restarts := s.restartsTimer || role != s.role || n.hasVoted
	switch {
	case n.hasOwnTimers:
	case s.leads() && restarts:
		if !led {
			a.StopTimer(wavetank.Election)
		}
		a.StartTimer(wavetank.Heartbeat, n.HeartbeatEvery, n.HeartbeatEvery)
	case restarts:
		if led {
			a.StopTimer(wavetank.Heartbeat)
		}
		a.StartTimer(wavetank.Election)
	}
	s.role, s.restartsTimer, n.hasVoted = role, false, false
	if s.pacer == nil {
		s.alarm.set(a, &n.Clock, s.simulated, s.runsByItself)
	}
}

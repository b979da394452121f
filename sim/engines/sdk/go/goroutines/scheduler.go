package goroutines

import (
	"slices"

	"wavetank"
)

// A Scheduler stops and reorders the goroutines of one boot of a node. [Run] gives each node one. An
// adapter needs it only if it is written directly on package wavetank.
//
// A goroutine normally runs until it blocks, so nothing can happen between its Unlock and its next
// Lock. On a real machine, a whole election can. `preempt n1 at "raft.go:383"` makes the next
// goroutine that gets to this line wait there, while the node's other goroutines go on.
//
// A goroutine passes the place without stopping while it holds a lock. For data that the lock
// guards, a stop inside shows no more than one before it, and Status could not answer. It also
// passes while the library is calling the adapter, which therefore needs no locks.
type Scheduler struct {
	// Postpone is for an adapter that reports writes and messages only at the end of a call. It gets
	// a function for each stop, and must call it after those, or they would seem to follow the stop.
	Postpone func(report func())

	node     *wavetank.Node
	runtime  runtimeNode
	requests uint64
	stops    int
	traps    []trap          // the requests that no goroutine has reached, oldest first
	stopped  []chan struct{} // oldest first

	server       any    // the goroutine that serves the simulator
	turns        int    // the points that were passed while a goroutine was stopped,
	turnsSettled uint64 // since Settled last had another value than this
}

// A trap is one request to stop a goroutine.
type trap struct {
	request uint64
	covers  []bool // by point
}

// shuffleMode makes the node's seed decide which runnable goroutine is next, and each select.
const shuffleMode = "shuffle"

// OfferRaces adds the mode "shuffle" to about, and the capability "preempt" if the library has
// points. The server must then be a [wavetank.Preempter] that calls its node's Scheduler. It also
// sets about.StoppingPoints.
func OfferRaces(about *wavetank.About) {
	if Repeatable {
		offerMode(about, shuffleMode)
	}
	about.StoppingPoints = packagesWithPoints()
	if len(allPoints()) > 0 && !slices.Contains(about.Can, "preempt") {
		about.Can = append(slices.Clip(about.Can), "preempt")
	}
}

// NewScheduler returns the scheduler of a node that starts.
func NewScheduler(node *wavetank.Node) *Scheduler {
	return &Scheduler{node: node, runtime: runtimeNode{Visits: make([]uint32, len(allPoints())),
		Shuffles: node.Mode(shuffleMode), Order: mix(node.Seed)}}
}

// Enter makes s the scheduler of all goroutines. Call it after [Clock.Enter], from the goroutine
// that serves the simulator. That one never stops.
func (s *Scheduler) Enter() {
	s.server, self().NeverStops = self(), true
	entered = &s.runtime
	enterNode(entered)
}

var entered = &runtimeNode{}

// withoutShuffling keeps work that is no part of the run from using up the node's random numbers.
func withoutShuffling(work func()) {
	shuffles := entered.Shuffles
	entered.Shuffles = false
	work()
	entered.Shuffles = shuffles
}

// WithoutStops runs a call into the library that the adapter needs at once, such as one for its state.
func WithoutStops(call func()) {
	goroutine := self()
	before := goroutine.NeverStops
	goroutine.NeverStops = true
	call()
	goroutine.NeverStops = before
}

// Preempt is that of [wavetank.Preempter].
func (s *Scheduler) Preempt(p wavetank.Preemption) error {
	s.requests++
	t := trap{request: s.requests}
	if p.Line == "" {
		t.covers = allPoints().picked(p.Pick, s.runtime.Visits)
	} else if covers, err := pointsAt(p.Place); err == nil {
		t.covers = covers
	} else {
		s.node.Answer.NoPlace(err.Error())
		return nil
	}
	s.traps, s.runtime.Reach = append(s.traps, t), s.reach
	return nil
}

// reach runs before each statement of the library from a Preempt to the next Proceed.
func (s *Scheduler) reach(point int) {
	if s.HasStopped() && s.spins() {
		s.awaitProceed()
		return
	}
	first := slices.IndexFunc(s.traps, func(t trap) bool { return t.covers[point] })
	if goroutine := self(); first < 0 || goroutine.Locks > 0 || goroutine.NeverStops {
		return
	}
	calls, mayStop := libraryCalls()
	if !mayStop {
		return
	}
	request, name := s.traps[first].request, nameOfGoroutine(calls)
	report := func() { s.node.Answer.Preempted(request, name, allPoints()[point].Place, describeCalls(calls)) }
	if s.Postpone != nil {
		s.Postpone(report)
	} else {
		report()
	}
	s.traps, s.stops = slices.Delete(s.traps, first, first+1), s.stops+1
	s.awaitProceed()
}

func (s *Scheduler) awaitProceed() {
	proceed := make(chan struct{})
	s.stopped = append(s.stopped, proceed)
	<-proceed
}

// spins notices a goroutine that waits for a stopped one without blocking, as at a spin lock. The
// call of the simulator would never end, so it has to wait for Proceed too.
func (s *Scheduler) spins() bool {
	const turnsMax = 50_000
	if s.turns++; s.turnsSettled != Settled() {
		s.turns, s.turnsSettled = 0, Settled()
	}
	return s.turns%turnsMax == turnsMax-1 && s.server != any(self())
}

// Proceed is that of [wavetank.Preempter]. It returns when all goroutines are blocked.
func (s *Scheduler) Proceed() error {
	for s.traps, s.runtime.Reach = nil, nil; len(s.stopped) > 0; Settle() {
		close(s.stopped[0])
		s.stopped = s.stopped[1:]
	}
	return nil
}

// Crash lets the stopped goroutines of a crashed node go on, so that they can end. They would have
// died with their process, so a panic that follows is no fault of the run, and is ignored.
func (s *Scheduler) Crash() {
	s.runtime.IgnoresPanics = s.runtime.IgnoresPanics || s.HasStopped()
	_ = s.Proceed() // it never fails
}

// HasStopped reports whether a goroutine waits for Proceed. Any other may then be waiting for that
// one, so a call that does not return is no deadlock.
func (s *Scheduler) HasStopped() bool { return len(s.stopped) > 0 }

// Stops counts the goroutines that have stopped in this boot.
func (s *Scheduler) Stops() int { return s.stops }

// AllHoldersWait reports whether goroutines wait for locks, and only these hold any. That is a
// deadlock, unless a goroutine is going to unlock what another one has locked.
func (s *Scheduler) AllHoldersWait() bool {
	return s.runtime.Waiters > 0 && s.runtime.Locks == s.runtime.LocksOfWaiters
}

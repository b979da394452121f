// Package hooks replaces the clock and the network in the compiled copy of a solution.
//
// Each server has its own Clock. Only one server's goroutines are runnable at a time, so the
// global Current tells whose clock a call means. The engine runs on one processor without
// preemption, so this package needs no locks.
package hooks

import (
	"context"
	"slices"
	"sort"
	"time"
)

// Clock is one server's time. It moves only in RunUntil.
type Clock struct {
	Elapsed time.Duration // since the epoch
	Spins   string        // position of the last busy loop that was put to sleep
	// A loop that starts now waits until the clock runs. Some solutions would otherwise begin an
	// election at start-up, which no scenario expects.
	DelaysLoops bool
	timers      []*Timer      // by due time, then by creation
	read        time.Duration // the last result of Now
}

var (
	// Current is the clock of the running server.
	Current = &Clock{}
	// DrainsTimers makes Stop and Reset discard an unread tick, as Go 1.23 does.
	DrainsTimers bool

	epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
)

// Shorter timers are rounded up, which bounds the cost of a polling loop.
const resolution = time.Millisecond

// Settle returns when all other goroutines are blocked. With the build tag faketime, Go's own
// clock advances only then.
func Settle() {
	openTurns, countedTurns = 0, 0
	time.Sleep(1)
	Current.DelaysLoops = false
}

// RunUntil fires timers in order until done holds or limit has passed. It returns done's result.
func (c *Clock) RunUntil(limit time.Duration, done func() bool) bool {
	end := c.Elapsed + limit
	for !done() {
		if len(c.timers) == 0 || c.timers[0].due > end {
			c.Elapsed = end
			return false
		}
		for c.Elapsed = c.timers[0].due; len(c.timers) > 0 && c.timers[0].due == c.Elapsed; {
			timer := c.timers[0]
			c.timers = c.timers[1:]
			timer.fire()
		}
		Settle()
	}
	return true
}

// Timer replaces time.Timer.
type Timer struct {
	C           <-chan time.Time
	ticks       chan time.Time
	action      func()
	due, period time.Duration
}

func (t *Timer) schedule(delay time.Duration) *Timer {
	c := Current
	// A real timer is never exactly on time, and solutions rely on that: Since(start) > timeout.
	t.due = c.Elapsed + min(max(delay, resolution), 1<<62) + 10*time.Microsecond
	at := sort.Search(len(c.timers), func(i int) bool { return c.timers[i].due > t.due })
	c.timers = slices.Insert(c.timers, at, t)
	return t
}

func (t *Timer) fire() {
	if t.action != nil {
		go t.action()
	} else if len(t.ticks) == 0 {
		t.ticks <- Now()
	}
	if t.period > 0 {
		t.schedule(t.period)
	}
}

// Stop cancels the timer and reports whether it was active.
func (t *Timer) Stop() bool {
	at := slices.Index(Current.timers, t)
	if at >= 0 {
		Current.timers = slices.Delete(Current.timers, at, at+1)
	}
	if DrainsTimers && len(t.ticks) > 0 {
		<-t.ticks
		return true
	}
	return at >= 0
}

// Reset restarts the timer and reports whether it was active.
func (t *Timer) Reset(delay time.Duration) bool {
	active := t.Stop()
	t.schedule(delay)
	return active
}

// Ticker replaces time.Ticker.
type Ticker struct{ *Timer }

// Stop ends the ticks.
func (t *Ticker) Stop() { t.Timer.Stop() }

// Reset restarts the ticker with another period.
func (t *Ticker) Reset(period time.Duration) {
	t.period = period
	t.Timer.Reset(period)
}

// The remaining functions replace those of the same names in the packages time and context.

func NewTimer(delay time.Duration) *Timer {
	ticks := make(chan time.Time, 1)
	return (&Timer{C: ticks, ticks: ticks}).schedule(delay)
}

func NewTicker(period time.Duration) *Ticker {
	ticker := &Ticker{NewTimer(period)}
	ticker.period = period
	return ticker
}

func AfterFunc(delay time.Duration, f func()) *Timer { return (&Timer{action: f}).schedule(delay) }
func After(delay time.Duration) <-chan time.Time     { return NewTimer(delay).C }
func Tick(period time.Duration) <-chan time.Time     { return NewTicker(period).C }
func Sleep(delay time.Duration)                      { <-After(delay) }
func Since(t time.Time) time.Duration                { return Now().Sub(t) }
func Until(t time.Time) time.Duration                { return t.Sub(Now()) }

// Now never returns the same time twice, because solutions order events by their timestamps.
func Now() time.Time {
	Current.read = max(Current.read+1, Current.Elapsed)
	return epoch.Add(Current.read)
}

func WithDeadline(parent context.Context, t time.Time) (context.Context, context.CancelFunc) {
	return WithTimeout(parent, Until(t))
}

func WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	inner, cancel := context.WithCancelCause(parent)
	AfterFunc(d, func() { cancel(context.DeadlineExceeded) })
	return timedContext{inner}, func() { cancel(nil) }
}

type timedContext struct{ context.Context }

func (c timedContext) Err() error { return context.Cause(c.Context) }

package goroutines

// This file lets the library's timers fire by themselves.

import (
	"os"
	"slices"
	"time"

	"wavetank"
)

// OwnTimers is the mode in which every timer of the library fires at its own time, and the simulator
// has no election or heartbeat timer. Some runs of a search turn it on. They demand that a healthy
// cluster keeps its leader, and replaces a dead one.
//
// [Run] offers the mode, unless the adapter is a [Pacer]. A Pacer opts in by listing it in
// About.Modes. While it is on, Expire is never called and the node's clock follows the simulator's,
// so start must give the library real durations.
const OwnTimers = "own_timers"

// OfferOwnTimers adds the mode [OwnTimers] to about, if there is room.
func OfferOwnTimers(about *wavetank.About) { offerMode(about, OwnTimers) }

func offerMode(about *wavetank.About, mode string) {
	const modesMax = 16
	if len(about.Modes) < modesMax && !slices.Contains(about.Modes, mode) {
		about.Modes = append(slices.Clip(about.Modes), mode)
	}
}

// An Alarm makes the simulator wake a node for the timers of its [Clock]. Only an adapter that is
// written directly on package wavetank needs one.
type Alarm struct {
	isSet bool
	at    time.Duration // on the simulator's clock
}

// Set asks for a wake-up at the clock's next timer. Call it in each answer, with the simulator's time.
func (w *Alarm) Set(a *wavetank.Answer, c *Clock, now time.Duration) { w.set(a, c, now, anyDelay) }

// Ring fires the timers that are due. Call it in Wake.
func (w *Alarm) Ring(c *Clock) { w.ring(c, anyDelay) }

func anyDelay(time.Duration) bool { return true }

func (w *Alarm) set(a *wavetank.Answer, c *Clock, now time.Duration, accepts func(time.Duration) bool) {
	t := c.first(accepts)
	if t == nil {
		if w.isSet {
			a.StopWake()
		}
		w.isSet = false
		return
	}
	at := now + max(min(t.due-c.Elapsed, 24*time.Hour), ShortestDelay/2)
	if !w.isSet || at != w.at {
		a.WakeAt(at)
	}
	w.isSet, w.at = true, at
}

func (w *Alarm) ring(c *Clock, accepts func(time.Duration) bool) {
	w.isSet = false
	for t := c.first(accepts); t != nil && t.due <= c.Elapsed; t = c.first(accepts) {
		t.fire()
		Settle()
	}
}

// limit gives a call a timeout, because no timer of the simulator will end it. That is short, so that
// a library which calls one peer after another gets past a dead one. It grows if replies are slow.
func (n *Node) limit(c *Call) {
	timeout := min(max(2*n.slowestReply, n.HeartbeatEvery), callTimeoutsMax*n.ElectionMax)
	c.timeout = &timer{clock: &n.Clock, action: func() {
		if n.IsTraveling(c.call) {
			c.timeout.Start(timeout, 0)
		} else if n.take(c.call) != nil {
			c.end(os.ErrDeadlineExceeded)
		}
	}}
	c.timeout.Start(timeout, 0)
}

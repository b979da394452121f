package goroutines

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"sort"
	"time"
)

// A Clock is the time, the timers and the random numbers of one node. [Run] gives each node one. An
// adapter needs it only to implement [Pacer], or if it is written directly on package wavetank:
//
//	clock.Enter()   // from now on, package time means this clock
//	go raft.Start() // it calls time.Sleep(time.Second), and blocks
//	Settle()
//	clock.RunUntil(2*time.Second, hasSent)
//
// One clock for the process would not do, because one node's wait would fire the timers of all.
// But only one node's goroutines are runnable at a time, so a global variable can tell whose clock
// a call of package time means. They run on one processor, and each until it blocks. For that
// reason nothing in this package needs a lock.
type Clock struct {
	Elapsed time.Duration // since 2000-01-01 in UTC
	Seed    uint64        // the state of the generator for select, math/rand and crypto/rand
	// Timers fire this much too late. Real ones are never exactly on time, and some libraries rely
	// on that: time.Since(start) > timeout.
	Late time.Duration
	// time.Now never returns the same time twice, for a library that orders events by their times.
	Distinct bool
	// Random numbers are 0, and a select tries its cases in a fixed order, except for one
	// that it has passed over eight times in a row. It counts from the next call of Enter on.
	NoRandomness bool

	timers []*timer      // by due time, then by start
	read   time.Duration // the last result of now

	zeroDelays   int    // the timers and sleeps without a delay, since all goroutines were blocked
	zeroDelaysAt uint64 // the value of settled for that count
	hasSpun      bool
}

// ShortestDelay bounds the cost of a polling loop. Positive delays below it are rounded up.
const ShortestDelay = time.Millisecond

var (
	current = &Clock{} // this first one belongs to no node, and never runs
	epoch   = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)
)

// Enter makes c the clock of all goroutines. Call it before each input to c's node, while all
// other goroutines are blocked.
func (c *Clock) Enter() {
	if !isSettling { // a goroutine of the node would look blocked while it waits for the collector
		collectGarbage()
	}
	current = c
	if c.NoRandomness {
		drawFrom(nil)
	} else {
		drawFrom(&c.Seed)
	}
}

// Settle returns when all other goroutines are blocked: on a channel, a mutex, a timer or anything
// else. Only the goroutine that serves the simulator may call it.
func Settle() {
	isSettling = true
	waitForOthers()
	isSettling, settled = false, settled+1
}

var (
	isSettling bool
	settled    uint64
)

// Settled counts the calls of [Settle] that have returned. A loop that takes very many turns at one
// count never blocks.
func Settled() uint64 { return settled }

// RunUntil fires timers in their order until done holds or limit has passed, and returns the result
// of done. It settles after each instant. done may be nil, and must not block.
func (c *Clock) RunUntil(limit time.Duration, done func() bool) bool {
	end := c.Elapsed + limit
	for done == nil || !done() {
		if len(c.timers) == 0 || c.timers[0].due > end {
			c.Elapsed = end
			return false
		}
		due := c.timers[0].due
		for c.Elapsed = max(c.Elapsed, due); len(c.timers) > 0 && c.timers[0].due == due; {
			c.timers[0].fire()
		}
		Settle()
	}
	return true
}

// fireInstant fires the timers of less than a microsecond, without moving the clock. A request
// with such a timeout means "refuse me unless you are free now".
func (c *Clock) fireInstant() {
	for _, t := range slices.Clone(c.timers) {
		if t.active && t.delay < time.Microsecond && t.period == 0 {
			t.fire()
			Settle()
		}
	}
}

// first returns the earliest timer whose delay is accepted, or nil.
func (c *Clock) first(accepts func(delay time.Duration) bool) *timer {
	for _, t := range c.timers {
		if accepts(t.delay) {
			return t
		}
	}
	return nil
}

func (c *Clock) now() time.Time {
	if !c.Distinct {
		return epoch.Add(c.Elapsed)
	}
	c.read = max(c.read+1, c.Elapsed)
	return epoch.Add(c.read)
}

// spins counts a timer or a sleep without a delay, and reports whether it must wait for the clock.
//
// Suppose that a library sleeps for the rest of a lease until that lease is over, and wakes exactly
// at its end. It then sleeps for no time again and again, which ends because a real clock moves on.
// This clock moves only when all goroutines are blocked.
func (c *Clock) spins() bool {
	const zeroDelaysMax, zeroDelaysAfterSpinMax = 2048, 4 // the second keeps endless polling cheap
	if c.zeroDelaysAt != settled {
		c.zeroDelays, c.zeroDelaysAt = 0, settled
	}
	c.zeroDelays++
	c.hasSpun = c.hasSpun || c.zeroDelays > zeroDelaysMax
	return c.hasSpun && c.zeroDelays > zeroDelaysAfterSpinMax && isSettling
}

// A timer stands behind time.Timer, time.Ticker and time.Sleep.
type timer struct {
	clock              *Clock
	ticks              chan time.Time // nil if it has an action
	action             func()
	delay, due, period time.Duration
	active             bool // it is in clock.timers
}

// Start is Reset of package time. A period of 0 fires once.
func (t *timer) Start(delay, period time.Duration) (wasActive bool) {
	const longestDelay = 1 << 62 // leaves room to add the time
	wasActive = t.Stop()
	if delay <= 0 && !t.clock.spins() {
		t.deliver()
		return wasActive
	}
	rounded := min(max(delay, ShortestDelay), longestDelay)
	if t.delay, t.period = delay, 0; period > 0 {
		t.period = rounded
	}
	t.insert(t.clock.Elapsed + rounded + t.clock.Late)
	return wasActive
}

// Stop is that of package time, so it discards an unread tick.
func (t *timer) Stop() (wasActive bool) {
	if wasActive = t.active; wasActive {
		t.remove()
	}
	if len(t.ticks) > 0 {
		<-t.ticks
		return true
	}
	return wasActive
}

func (t *timer) insert(due time.Duration) {
	c := t.clock
	at := sort.Search(len(c.timers), func(i int) bool { return c.timers[i].due > due })
	c.timers, t.due, t.active = slices.Insert(c.timers, at, t), due, true
}

func (t *timer) remove() {
	c := t.clock
	at := slices.Index(c.timers, t)
	c.timers, t.active = slices.Delete(c.timers, at, at+1), false
}

// fire skips the ticks that a ticker has missed, as package time does.
func (t *timer) fire() {
	t.remove()
	if t.period > 0 {
		t.insert(t.due + t.period*(1+max(t.clock.Elapsed-t.due, 0)/t.period))
	}
	t.deliver()
}

func (t *timer) deliver() {
	if t.ticks == nil {
		go t.action()
	} else if len(t.ticks) == 0 {
		t.ticks <- t.clock.now()
	}
}

func buildSetting(key string) string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == key {
				return setting.Value
			}
		}
	}
	return ""
}

const (
	inputsPerHeapCheck = 256
	garbageBytesMin    = 8 << 20
	heapBytesMax       = 1 << 30 // Go collects by itself only here
)

var inputs uint64

// collectGarbage replaces the automatic collector, which would interrupt and reorder goroutines.
func collectGarbage() {
	if inputs++; inputs == 1 {
		debug.SetGCPercent(-1)
		debug.SetMemoryLimit(heapBytesMax)
		runtime.GC() // ends a collection that has begun
		Settle()
	}
	if inputs%inputsPerHeapCheck != 0 {
		return
	}
	heap := []metrics.Sample{
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(heap)
	if used, live := heap[0].Value.Uint64(), heap[1].Value.Uint64(); used > 2*live+garbageBytesMin {
		withoutShuffling(func() {
			runtime.GC()
			Settle() // the runtime's own goroutines, such as the one for finalizers
		})
	}
}

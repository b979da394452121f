package overlay

// This file has the sources that are added to the standard library. They are constants because a
// module for a Go before 1.16 cannot embed files.

const timeSource = `// This file replaces sleep.go and tick.go of package time. Package goroutines sets the variables.

package time

import _ "unsafe" // the runtime supplies the body of WavetankSleep

// A WavetankTimer is a timer of a node's clock.
type WavetankTimer interface {
	Start(delay, period Duration) (wasActive bool)
	Stop() (wasActive bool)
}

// The packages that are initialized before the binding see a clock that stands still.
var (
	WavetankNow      = func() Time { return Unix(946684800, 0).UTC() }
	WavetankSpins    = func() bool { return false }
	WavetankNewTimer = func(ticks chan Time, action func()) WavetankTimer { return idleTimer{} }
)

type idleTimer struct{}

func (idleTimer) Start(delay, period Duration) bool { return true }
func (idleTimer) Stop() bool                        { return true }

// WavetankSleep is Go's own Sleep.
func WavetankSleep(d Duration)

type Timer struct {
	C      <-chan Time
	hosted WavetankTimer
}

func wavetankStart(ticks chan Time, action func(), delay, period Duration) WavetankTimer {
	t := WavetankNewTimer(ticks, action)
	t.Start(delay, period)
	return t
}

func NewTimer(d Duration) *Timer {
	ticks := make(chan Time, 1)
	return &Timer{ticks, wavetankStart(ticks, nil, d, 0)}
}

func AfterFunc(d Duration, f func()) *Timer { return &Timer{nil, wavetankStart(nil, f, d, 0)} }

func After(d Duration) <-chan Time {
	ticks := make(chan Time, 1)
	wavetankStart(ticks, nil, d, 0)
	return ticks
}

func Sleep(d Duration) {
	if d > 0 || WavetankSpins() {
		<-After(d)
	}
}

func (t *Timer) Stop() bool {
	if t.hosted == nil {
		panic("time: Stop called on uninitialized Timer")
	}
	return t.hosted.Stop()
}

func (t *Timer) Reset(d Duration) bool {
	if t.hosted == nil {
		panic("time: Reset called on uninitialized Timer")
	}
	return t.hosted.Start(d, 0)
}

type Ticker struct {
	C      <-chan Time
	hosted WavetankTimer
}

func NewTicker(d Duration) *Ticker {
	if d <= 0 {
		panic("non-positive interval for NewTicker")
	}
	ticks := make(chan Time, 1)
	return &Ticker{ticks, wavetankStart(ticks, nil, d, d)}
}

func Tick(d Duration) <-chan Time {
	if d <= 0 {
		return nil
	}
	return NewTicker(d).C
}

func (t *Ticker) Stop() {
	if t.hosted != nil {
		t.hosted.Stop()
	}
}

func (t *Ticker) Reset(d Duration) {
	if d <= 0 {
		panic("non-positive interval for Ticker.Reset")
	}
	if t.hosted == nil {
		panic("time: Reset called on uninitialized Ticker")
	}
	t.hosted.Start(d, d)
}
`

const runtimeSource = `// This file is added to package runtime.

package runtime

import _ "unsafe" // for go:linkname

// WavetankState is the state of the running node's random generator. If it is nil, random numbers
// are 0, and a select tries its cases in a fixed order.
var WavetankState = &wavetankInitialState

var wavetankInitialState uint64

// WavetankRandom is the generator SplitMix64.
//
//go:linkname WavetankRandom
func WavetankRandom() uint64 {
	if WavetankState == nil {
		return 0
	}
	return wavetankNext(WavetankState)
}

func wavetankNext(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	x := *state
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// wavetankChoose returns a number below n. A select shuffles its cases with it.
func wavetankChoose(n uint32) uint32 {
	if wavetankNode.Shuffles {
		return wavetankDraw(n)
	} else if WavetankState == nil {
		return n - 1
	}
	return uint32(WavetankRandom() >> 32 * uint64(n) >> 32)
}

// Go passes over a ready case this often in a row in at most one of 256 tries, if two are ready.
const wavetankPassesMax = 8

// wavetankPasses counts how often in a row the selects of a goroutine have passed over a ready
// channel. The pointers keep the channels alive, so no result depends on a reused address.
type wavetankPasses [8]struct {
	channel *hchan
	count   int
}

func (p *wavetankPasses) of(c *hchan) int {
	for i := range p {
		if p[i].channel == c {
			return p[i].count
		}
	}
	return 0
}

// set gives a new channel the place with the lowest count.
func (p *wavetankPasses) set(c *hchan, count int) {
	lowest := 0
	for i := range p {
		if p[i].channel == c {
			p[i].count = count
			return
		} else if p[i].count < p[lowest].count {
			lowest = i
		}
	}
	if count > 0 {
		p[lowest].channel, p[lowest].count = c, count
	}
}

func wavetankIsReady(c *hchan, sends bool) bool {
	if sends {
		return c.closed != 0 || c.qcount < c.dataqsiz || c.recvq.first != nil
	}
	return c.closed != 0 || c.qcount > 0 || c.sendq.first != nil
}

// wavetankStarveNoCase changes the fixed order of a select if that has passed over a ready case too
// often. A leader whose clients never pause would otherwise never look at its commits.
func wavetankStarveNoCase(cases []scase, order []uint16, sends int) {
	if WavetankState != nil || wavetankNode.Shuffles {
		return
	}
	passes := &getg().wavetank.passes
	first, starved, most := -1, -1, wavetankPassesMax-1
	for at, i := range order {
		c := cases[i].c
		if !wavetankIsReady(c, int(i) < sends) {
			passes.set(c, 0)
			continue
		}
		count := passes.of(c)
		if first < 0 {
			first = at
		}
		if count > most {
			starved, most = at, count
		}
		passes.set(c, count+1)
	}
	if starved >= 0 {
		order[first], order[starved] = order[starved], order[first]
	}
	if first >= 0 {
		passes.set(cases[order[first]].c, 0)
	}
}

// WavetankIsAlone reports whether no other goroutine can run. There is only one processor.
func WavetankIsAlone() bool { return runqempty(getg().m.p.ptr()) && sched.runq.empty() }
`

const cryptoRandSource = `// This file is added to package crypto/rand. An engine needs repeatable numbers, not secret ones.

package rand

import "runtime"

type wavetankReader struct{}

func (wavetankReader) Read(to []byte) (int, error) {
	for i := range to {
		to[i] = byte(runtime.WavetankRandom())
	}
	return len(to), nil
}

func init() { Reader = wavetankReader{} }
`

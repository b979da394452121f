//go:build wavetank_goroutines

package goroutines

// This file connects package time, as package overlay has changed it, to the running node's clock.

import (
	"runtime"
	"time"
)

const hasOverlay = true

func init() {
	runtime.GOMAXPROCS(1)
	time.WavetankNow = func() time.Time { return current.now() }
	time.WavetankSpins = func() bool { return current.spins() }
	time.WavetankNewTimer = func(ticks chan time.Time, action func()) time.WavetankTimer {
		return &timer{clock: current, ticks: ticks, action: action}
	}
}

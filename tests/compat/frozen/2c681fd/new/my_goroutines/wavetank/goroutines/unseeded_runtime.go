//go:build wavetank_goroutines && faketime

package goroutines

import "time"

// Repeatable is false, because package overlay did not know the runtime of this Go.
const Repeatable = false

// With the build tag faketime, Go's own clock advances only when all goroutines are blocked. It
// stands still otherwise, so no goroutine is preempted for running too long.
func waitForOthers() { time.WavetankSleep(1) }

func drawFrom(*uint64) {}

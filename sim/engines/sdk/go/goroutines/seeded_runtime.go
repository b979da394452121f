//go:build wavetank_goroutines && !faketime

package goroutines

import "runtime"

// Repeatable reports whether this program has the changed runtime that makes runs repeatable.
const Repeatable = true

// Goroutines that hand work to each other need one yield. Only runtime.Gosched needs more.
const yieldsMax = 1_000_000

func waitForOthers() {
	for yields := 0; !runtime.WavetankIsAlone(); yields++ {
		if yields == yieldsMax {
			panic("a goroutine calls runtime.Gosched in a loop, and never blocks")
		}
		runtime.WavetankYield()
	}
}

func drawFrom(state *uint64) { runtime.WavetankState = state }

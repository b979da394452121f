// Package hooks replaces the network, and watches the loops, in the compiled copy of a solution.
package hooks

import (
	"os"
	"runtime/debug"
	"time"

	"wavetank/goroutines"
)

// Answers is the real standard output, which carries the engine protocol.
var Answers = os.Stdout

// Every file of the solution imports this package, so this runs before any of its code.
func init() {
	os.Stdout = os.Stderr
	debug.SetMaxStack(64 << 20) // reports endless recursion quickly
	enterOwnFolder()
}

// Call replaces the body of labrpc's ClientEnd.Call. The adapter sets it.
var Call func(end any, method string, args, reply any) bool

// Ignore replaces calls that would disturb the simulation, such as the tester's annotations.
func Ignore(...any) int64 { return 0 }

const (
	openTurnsMax    = 1000
	countedTurnsMax = 100_000_000
	busyLoopSleep   = 5 * time.Millisecond
)

var (
	// Spins is the position of the last busy loop that was put to sleep.
	Spins string
	// DelaysLoops makes a loop that starts now wait until the clock runs. Some solutions would
	// otherwise begin an election at start-up, which no scenario expects.
	DelaysLoops bool

	// Loop iterations since all goroutines were last blocked, and when that was.
	openTurns, countedTurns int
	countedSince            uint64
)

func beginTurn() {
	if settled := goroutines.Settled(); settled != countedSince {
		openTurns, countedTurns, countedSince = 0, 0, settled
	}
}

// OpenLoop starts each iteration of a loop without a counter. A loop that polls without sleeping
// works on a real machine, but would stop virtual time, so it is put to sleep now and then.
func OpenLoop(position string) {
	if beginTurn(); DelaysLoops {
		time.Sleep(goroutines.ShortestDelay)
	} else if openTurns++; openTurns > openTurnsMax {
		openTurns, Spins = 0, position
		time.Sleep(busyLoopSleep)
	}
}

// CountedLoop starts each iteration of a loop with a counter.
func CountedLoop(position string) {
	beginTurn()
	if countedTurns++; countedTurns > countedTurnsMax {
		panic("endless loop at " + position)
	}
}

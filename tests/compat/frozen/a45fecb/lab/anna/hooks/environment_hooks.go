package hooks

import (
	"io"
	"math/rand"
	"os"
	"runtime"
	"runtime/debug"
	"time"
)

// Answers is the real standard output, which carries the engine protocol.
var Answers = os.Stdout

// Every file of the solution imports this package, so this runs before any of its code.
func init() {
	os.Stdout = os.Stderr
	runtime.GOMAXPROCS(1)
	debug.SetMaxStack(64 << 20) // reports endless recursion quickly
	enterOwnFolder()
}

// Call replaces the body of labrpc's ClientEnd.Call. The adapter sets it.
var Call func(end any, method string, args, reply any) bool

// Ignore replaces calls that would disturb the simulation, such as the tester's annotations.
func Ignore(...any) int64 { return 0 }

// Reader replaces crypto/rand.Reader.
var Reader io.Reader = rand.New(rand.NewSource(1))

// Read replaces crypto/rand.Read.
func Read(to []byte) (int, error) { return Reader.Read(to) }

const (
	openTurnsMax    = 1000
	countedTurnsMax = 100_000_000
	busyLoopSleep   = 5 * time.Millisecond
)

// Loop iterations since the last Settle.
var openTurns, countedTurns int

// OpenLoop starts each iteration of a loop without a counter. A loop that polls without sleeping
// works on a real machine, but would stop virtual time, so it is put to sleep now and then.
func OpenLoop(position string) {
	if Current.DelaysLoops {
		Sleep(resolution)
	} else if openTurns++; openTurns > openTurnsMax {
		openTurns, Current.Spins = 0, position
		Sleep(busyLoopSleep)
	}
}

// CountedLoop starts each iteration of a loop with a counter.
func CountedLoop(position string) {
	if countedTurns++; countedTurns > countedTurnsMax {
		panic("endless loop at " + position)
	}
}

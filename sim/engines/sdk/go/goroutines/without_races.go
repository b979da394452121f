//go:build !wavetank_goroutines || faketime

package goroutines

// Without the changed runtime there are no points, and the scheduler does nothing.

type runtimeNode struct {
	Visits                         []uint32
	Reach                          func(point int)
	Shuffles, IgnoresPanics        bool
	Order                          uint64
	Locks, Waiters, LocksOfWaiters int
	Halt                           func(panicked interface{}, exitCode int)
}

type runtimeGoroutine struct {
	Locks        int
	IgnoresLocks bool
	NeverStops   bool
	GotError     bool
	HadError     bool
}

func enterNode(*runtimeNode)            {}
func self() *runtimeGoroutine           { return &runtimeGoroutine{} }
func creatorOfSelf() uintptr            { return 0 }
func filesWithPoints() []fileWithPoints { return nil }
func knownSources() []knownSource       { return nil }
func belongsToNode(string) bool         { return true }

//go:build !wavetank_goroutines

package goroutines

// Without the overlay, this package compiles for editors, `go vet` and [Test], but hosts nothing.

const hasOverlay = false

// Repeatable reports whether this program has the changed runtime that makes runs repeatable. That
// is so if the builder has built it with a release of Go that it knows.
const Repeatable = false

func waitForOthers() {}

func drawFrom(*uint64) {}

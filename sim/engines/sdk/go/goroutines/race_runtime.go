//go:build wavetank_goroutines && !faketime

package goroutines

// This file connects the scheduler to the runtime, as package overlay has changed it.

import (
	"runtime"
	"strconv"
)

type (
	runtimeNode      = runtime.WavetankNode
	runtimeGoroutine = runtime.WavetankGoroutine
)

func enterNode(n *runtimeNode)          { runtime.WavetankEnter(n) }
func self() *runtime.WavetankGoroutine  { return runtime.WavetankSelf() }
func creatorOfSelf() uintptr            { return runtime.WavetankCreator() }
func filesWithPoints() []fileWithPoints { return runtime.WavetankFiles }
func knownSources() []knownSource       { return runtime.WavetankSources }

func belongsToNode(goroutineID string) bool {
	id, _ := strconv.ParseUint(goroutineID, 10, 64)
	return runtime.WavetankBelongsToNode(id)
}

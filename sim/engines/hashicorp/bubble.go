package main

import (
	"flag"
	"log"
	"math/rand"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"testing/synctest"
)

// A bubble holds the goroutines of one server. They run only during [bubble.run], one at a time
// and each until it blocks, so the adapter needs no locks. The bubble's clock advances only while
// the function given to run waits.
type bubble struct {
	work chan func()
	idle chan struct{}
}

// runAsTest runs the whole program as one test, because synctest needs a testing.T.
func runAsTest(program func(*testing.T)) {
	if rand.Int63() != 0 {
		log.Fatal("this build is not deterministic; use ./tools/engines hashicorp")
	}
	runtime.GOMAXPROCS(1)
	flag.String("calls", "", "replay the calls in this file") // testing rejects unknown flags
	matchAll := func(string, string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "engine", F: func(t *testing.T) {
		program(t)
		os.Exit(0) // without the test report
	}}}, nil, nil)
}

func newBubble(t *testing.T) bubble {
	debug.SetGCPercent(-1) // wavetank.Run has enabled it
	b := bubble{make(chan func()), make(chan struct{})}
	go func() {
		defer close(b.idle)
		// Test panics if a goroutine outlives the server. That leak does not concern Raft.
		defer func() { _ = recover() }()
		synctest.Test(t, func(*testing.T) {
			for f := range b.work {
				f()
				synctest.Wait()
				b.idle <- struct{}{}
			}
		})
	}()
	return b
}

// run calls f in the bubble, and returns when all of the bubble's goroutines are blocked.
func (b bubble) run(f func()) {
	b.work <- f
	<-b.idle
	collectGarbage()
}

func (b bubble) close() {
	close(b.work)
	<-b.idle
}

const (
	runsPerHeapCheck = 256
	garbageBytesMin  = 16 << 20
)

var runs uint64

// collectGarbage replaces the automatic collector, which would interrupt and reorder goroutines.
func collectGarbage() {
	if runs++; runs%runsPerHeapCheck != 0 {
		return
	}
	heap := []metrics.Sample{
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(heap)
	if used, live := heap[0].Value.Uint64(), heap[1].Value.Uint64(); used > 2*live+garbageBytesMin {
		runtime.GC()
	}
}

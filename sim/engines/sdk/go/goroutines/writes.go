package goroutines

// This file lets the library's writes take time, and fail.
//
// A disk is instant until the scenario delays it. Only then does a write block its goroutine, and
// only then do messages leave without waiting for the writes of the same call.

import (
	"fmt"
	"runtime"
	"slices"

	"wavetank"
)

type writes struct {
	asked, confirmed uint64   // the answers with a write, and those of them that are durable
	writers          []writer // the blocked goroutines, oldest first
	hasBlocked       bool     // in this boot
	isInWrite        bool     // the function of Node.Write is running

	// The adapter has not said that its writes block, so one that cannot is a mistake.
	mustBlock bool
	inStatus  *runtimeGoroutine // the one that runs Status, or nil

	erred []*runtimeGoroutine // those that got a storage error in this call of the simulator
	// The library may still be passing its latest storage error from one goroutine to another.
	isErrorOpen bool
	hasHadError bool // in this boot
	hasGoneOn   bool // it has written or replied since that error
}

type writer struct {
	write   uint64 // the value of confirmed that it waits for
	durable chan struct{}
}

// offerDiskFaults turns them on, except in the engines that cannot have them. Without the changed
// runtime, the binding does not know which goroutine writes or panics. With mirrors_memory, no write
// is real.
func offerDiskFaults(about *wavetank.About) {
	if !Repeatable || slices.Contains(about.Can, "mirrors_memory") {
		about.Cannot = append(slices.Clip(about.Cannot), "blocking_writes", "storage_errors")
	}
	about.BlockingWrites = true
	about.Can = slices.Clone(about.Can)
	for word, declared := range map[string]*bool{
		"blocking_writes": &about.BlockingWrites, "storage_errors": &about.StorageErrors} {
		*declared = !slices.Contains(about.Cannot, word) && (*declared || slices.Contains(about.Can, word))
		about.Can = slices.DeleteFunc(about.Can, func(other string) bool { return other == word })
	}
}

// Write is one write of the library's storage. It runs write, which reports what is stored with
// [Node.SaveVote], [Node.Append] and the like, and must not block. All of that is one write of the disk.
//
//	func (s *storage) SetTerm(term uint64) error {
//		return s.node.Write(func() { s.node.SaveVote(term, "") })
//	}
//
// Write returns when the disk has this and all earlier writes. So does
// SaveVote or Append when it is called alone. Meanwhile the node's other goroutines go on, and may
// call the adapter. Writes do not block during the start, in Status, or during a shutdown.
//
// It may instead return [wavetank.ErrStorage] at once, and not run write. If any goroutine of the
// library then panics or calls os.Exit, only this node stops. docs/reference/storage.md says which
// panics are findings.
func (n *Node) Write(write func()) error {
	if !n.crashed {
		what := ""
		if n.FailsNextWrite() {
			caller, _, _, _ := runtime.Caller(1)
			what = shortName(runtime.FuncForPC(caller).Name())
		}
		if err := n.WriteError(what); err != nil {
			return err
		}
	}
	wasInWrite := n.isInWrite
	n.isInWrite = true
	write()
	n.isInWrite = wasInWrite
	n.endWrite()
	return nil
}

func (n *Node) endWrite() {
	if n.mustBlock && n.Folder == "" && n.inStatus == self() {
		reportMistake(`Status writes, and such a write cannot block; list "blocking_writes" in About.Cannot`)
	}
	n.hasGoneOn = true
	if self().GotError = false; !n.isInWrite {
		n.awaitWrite()
	}
}

// awaitWrite blocks until the simulator has confirmed all writes so far.
func (n *Node) awaitWrite() {
	if !n.SlowDisk() || n.Folder != "" || n.crashed || self().NeverStops {
		return
	}
	if n.Answer.HasWrite() {
		n.blockUntil(n.asked + 1)
	} else {
		n.blockUntil(n.asked)
	}
}

func (n *Node) blockUntil(write uint64) {
	if write > n.confirmed {
		w := writer{write, make(chan struct{})}
		n.writers, n.hasBlocked = append(n.writers, w), true
		<-w.durable
	}
}

func (n *Node) isWriting() bool { return len(n.writers) > 0 }

func (n *Node) endAnswer(a *wavetank.Answer) {
	if n.erred = nil; a.HasWrite() && n.Folder == "" { // with own files, only syncs count
		n.asked++
	}
}

// confirmWrite lets each goroutine that has waited for the oldest write run until it blocks.
func (n *Node) confirmWrite() {
	for n.confirmed++; n.isWriting() && n.writers[0].write <= n.confirmed; Settle() {
		close(n.writers[0].durable)
		n.writers = n.writers[1:]
	}
}

// abandonWrites lets the blocked goroutines of a crashed node end, as [Scheduler.Crash] does.
func (n *Node) abandonWrites() {
	if n.isWriting() {
		n.scheduler.runtime.IgnoresPanics = true
		n.confirmed = n.asked + 1
		n.confirmWrite()
	}
}

// WriteError is the first half of [Node.Write], for a write that the adapter reports in another way.
func (n *Node) WriteError(what string) error { return n.noteError(n.Node.WriteError(what)) }

// ReadError returns [wavetank.ErrStorage] if the library's next read of its log or of a snapshot is
// to fail. Call it once at the beginning of each such read. what names the read in the trace. A panic
// after the error counts as for [Node.Write].
func (n *Node) ReadError(what string) error { return n.noteError(n.Node.ReadError(what)) }

func (n *Node) noteError(err error) error {
	if err != nil {
		self().GotError, self().HadError = true, true
		n.erred = append(n.erred, self())
		n.hasHadError, n.isErrorOpen, n.hasGoneOn = true, true, false
		n.proposals.noteStorageError()
	}
	return err
}

// forgetErrors follows each reply to a peer or a client. A library often handles a request in one
// goroutine, and passes its reply to another. That reply is still the first one's next message.
func (n *Node) forgetErrors() {
	for _, goroutine := range n.erred {
		goroutine.GotError = false
	}
	n.erred, n.hasGoneOn = nil, true
}

// closeError follows each input. A goroutine that is held up may not have heard of the error yet.
func (n *Node) closeError(isHeldUp bool) {
	if n.hasGoneOn && !isHeldUp {
		n.isErrorOpen = false
	}
}

// stopsOverError reports whether the running goroutine's panic or exit is the library's way to stop
// after a storage error. panicked is nil for an exit.
func (n *Node) stopsOverError(panicked any) bool {
	err, _ := panicked.(error)
	switch {
	case self().GotError: // it has got the error itself, and has neither sent nor written since
		return true
	case is[runtime.Error](panicked): // an index out of range is no decision to stop
		return false
	case !self().HadError: // it may hear of the error at any time, and in any words
		return n.hasHadError
	}
	// It has gone on after its error, so a later panic about something else is a failed assertion.
	return n.isErrorOpen || isStorageError(err)
}

// Halt stops the node, because the library has shut itself down after a storage error. The run goes
// on, and a scenario can restart the node. Nothing that it has done since its last input counts.
func (n *Node) Halt(why string) {
	if !n.crashed {
		n.Answer.HaltAbruptly(why)
	}
	n.crashed, n.scheduler.runtime.IgnoresPanics = true, true
}

func (n *Node) haltAfter(panicked any, exitCode int) {
	if !n.stopsOverError(panicked) {
		return
	}
	if panicked != nil {
		n.Halt(fmt.Sprint("panic: ", panicked))
	} else {
		n.Halt(fmt.Sprint("exit status ", exitCode))
	}
}

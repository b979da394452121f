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

	erred []*runtimeGoroutine // those that got a storage error in this call of the simulator
}

type writer struct {
	write   uint64 // the value of confirmed that it waits for
	durable chan struct{}
}

// withdrawDiskFaults serves the engines that cannot have them. Without the changed runtime, the
// binding does not know which goroutine writes or panics. With mirrors_memory, no write is real.
func withdrawDiskFaults(about *wavetank.About) {
	isOffered := Repeatable && !slices.Contains(about.Can, "mirrors_memory")
	about.Can = slices.Clone(about.Can)
	for word, declared := range map[string]*bool{
		"blocking_writes": &about.BlockingWrites, "storage_errors": &about.StorageErrors} {
		*declared = isOffered && (*declared || slices.Contains(about.Can, word))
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
// With About.BlockingWrites, Write returns when the disk has this and all earlier writes. So does
// SaveVote or Append when it is called alone. Meanwhile the node's other goroutines go on, and may
// call the adapter. Writes do not block during the start, in Status, or during a shutdown.
//
// With About.StorageErrors, it may instead return [wavetank.ErrStorage] at once, and not run write.
// If the goroutine then panics or calls os.Exit before its next write or message, only this node stops.
func (n *Node) Write(write func()) error {
	if n.FailsNextWrite() && !n.crashed {
		caller, _, _, _ := runtime.Caller(1)
		return n.WriteError(shortName(runtime.FuncForPC(caller).Name()))
	}
	wasInWrite := n.isInWrite
	n.isInWrite = true
	write()
	n.isInWrite = wasInWrite
	n.endWrite()
	return nil
}

func (n *Node) endWrite() {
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
		self().GotError, n.erred = true, append(n.erred, self())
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
	n.erred = nil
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
	if panicked != nil {
		n.Halt(fmt.Sprint("panic: ", panicked))
	} else {
		n.Halt(fmt.Sprint("exit status ", exitCode))
	}
}

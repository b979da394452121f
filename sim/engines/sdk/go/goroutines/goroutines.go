// Package goroutines runs a Raft library that has goroutines, timers and blocking calls in
// Wavetank's simulator.
//
// The adapter starts the library with a transport and a storage that call a [Node], and implements
// [Library]. It has no timer code:
//
//	func main() { goroutines.Run(wavetank.About{Name: "mine"}, start) }
//
//	func start(n *goroutines.Node) *server {
//		r := raft.New(n.Name, transport{n}, storage{n}, machine{n})
//		goroutines.Handle(n, r.RequestVote)
//		goroutines.Handle(n, r.AppendEntries)
//		return &server{r}
//	}
//
// For each input, this package lets the node's goroutines run until all are blocked. Their writes
// and messages are the answer to the simulator. That needs a changed runtime, so build the adapter
// with `go run wavetank/goroutines/builder`. [Test] does that by itself.
// In that runtime, select, math/rand and crypto/rand draw from the node's seed, and rand.Seed does
// nothing. A timer of less than a millisecond takes one. `go test -race` does not apply to the
// engine.
//
// Every method of the adapter runs in a goroutine of its own, and may block. A scenario can stop a
// goroutine inside the library (see [Scheduler]), but never inside a call from there to the adapter.
package goroutines

import (
	"fmt"
	"os"
	"runtime"
	"slices"

	"wavetank"
)

// Library is one server of the library, from its start to its crash.
type Library interface {
	// Status needs Role, Term and Commit, and Members if they can change. The binding adds the
	// vote that was saved. If Leader is empty, it adds the sender of this term's AppendEntries.
	Status() wavetank.State
	// Propose appends a client's command unchanged, or returns [wavetank.NotLeader]. It may wait
	// for the commit. If it does, list "answers" in About.Can: nil is then the client's success, and
	// an error its failure. (If its nil promises nothing, list that in About.Cannot.)
	// That failure is definite only if the command was neither appended nor
	// forwarded, or if [Definite] says so. Otherwise the outcome is unknown.
	Propose(command []byte) error
	// Stop ends the library's goroutines after a crash. What they write or send is discarded.
	Stop()
}

// What a library can do beyond elections and replication. A scenario that needs a method which it
// lacks is not run. An error that is returned at once refuses the request.
type (
	// Snapshotter lets the library take a snapshot of the state after the entry at index, which it
	// has applied. The library stores data with [Node.SaveSnapshot], and sends it unchanged.
	Snapshotter interface {
		Snapshot(index uint64, data []byte) error
	}
	// Reader waits until the library has confirmed a linearizable read. It returns the index that
	// the state machine must reach before the read is served.
	Reader interface {
		Read(lease bool) (index uint64, err error)
	}
	// Changer changes the members, and waits until that is complete. After a later error, the
	// outcome is unknown, unless it is a [wavetank.Refusal] other than NotLeader.
	Changer interface{ Change(wavetank.Change) error }
	// Transferrer hands the leadership to another voter, and waits until that has ended.
	Transferrer interface{ Transfer(to string) error }
	// TargetChooser is a Transferrer whose library can choose the target itself. If ChoosesTarget is
	// true, a transfer that names no node reaches Transfer with "", and a leader's Transfer is also
	// called while another is open. ChoosesTarget must not block.
	TargetChooser interface{ ChoosesTarget() bool }
	// Campaigner starts an election now.
	Campaigner = wavetank.Campaigner
	// StepDowner gives up the leadership.
	StepDowner = wavetank.StepDowner
	// Shutdowner stops the library cleanly. Its writes and messages count. Stop follows. If
	// About.Can has "concurrent_shutdown", it may begin while a scenario has stopped goroutines of the
	// library. They then go on, and it must return.
	Shutdowner = wavetank.Shutdowner

	// StatusTeller gives the debugger the node's state in the library's own terms. It must change
	// nothing.
	StatusTeller interface{ StatusText() string }

	// Pacer replaces the binding's rules for timers, for a library whose durations cannot be
	// configured to fit. The node's clock then moves only when Expire runs it. Expire is the one
	// method that must not block. The library's own timers are judged only if the adapter also
	// offers the mode [OwnTimers].
	Pacer interface{ Expire(wavetank.Timer) }
)

// Run answers the simulator's calls until it has no more. start creates the library of a node that
// starts. Run adds the message types, the apply path and synchronous writes to about. Writes also
// take time, and fail if the adapter uses [Node.Write].
func Run[L Library](about wavetank.About, start func(*Node) L, options ...Option) {
	if !hasOverlay {
		fmt.Fprintln(os.Stderr, "this engine needs a changed runtime, which `go build` does not "+
			"give it\n  hint: build it with `go run wavetank/goroutines/builder`")
		os.Exit(1)
	}
	if !Repeatable {
		why := "the binding does not know the runtime of " + runtime.Version()
		fmt.Fprintln(os.Stderr, "this engine is not repeatable:", why)
		about.Unrepeatable = true
		about.Settings = append(slices.Clip(about.Settings), "Repeatable=no ("+why+")")
	}
	about.Messages, about.SynchronousWrites = messageTypes, true
	for _, word := range []string{"applied", "calls"} {
		if !slices.Contains(about.Can, word) {
			about.Can = append(slices.Clip(about.Can), word)
		}
	}
	assumesBlocking := !about.BlockingWrites && !slices.Contains(about.Can, "blocking_writes")
	offerDiskFaults(&about)
	OfferRaces(&about)
	// If L is an interface, any of its values may be a Pacer.
	if none := *new(L); any(none) != nil && !is[Pacer](none) {
		OfferOwnTimers(&about)
	}
	names := newVocabulary(options)
	wavetank.Run(about, func(n *wavetank.Node) serverOf[L] {
		s := boot(n, names, func(n *Node) Library { return start(n) })
		ignoresAnswers := slices.Contains(about.Cannot, "answers")
		s.answers = slices.Contains(about.Can, "answers") && !ignoresAnswers
		s.mustNotWait = !s.answers && !ignoresAnswers
		s.n.mayLag = about.BlockingWrites
		s.n.mustBlock = about.BlockingWrites && assumesBlocking
		return serverOf[L]{s}
	})
}

// serverOf has the methods for all calls, but offers only those that L supports.
type serverOf[L Library] struct{ *server }

func (serverOf[L]) Supports(call string) bool {
	var none L
	return map[string]bool{
		"snapshot": is[Snapshotter](none), "read": is[Reader](none), "change": is[Changer](none),
		"transfer": is[Transferrer](none), "campaign": is[Campaigner](none),
		"step_down": is[StepDowner](none), "shutdown": is[Shutdowner](none),
		"status": is[StatusTeller](none),
	}[call]
}

func is[Interface any](library any) bool {
	_, does := library.(Interface)
	return does
}

// A Node is the library's network, disk and state machine. The embedded node has the name, the
// members, the timeouts and what the disk held at the start. Any goroutine of the library may call
// the methods.
type Node struct {
	*wavetank.Node
	// Clock is what package time shows. Only a [Pacer] needs it.
	Clock Clock

	scheduler *Scheduler
	network
	disk
	writes
	unsavedEntries
	ownFiles
	machine
	proposals proposals
	waiters   []chan struct{} // of WaitUntil
	crashed   bool

	hasOwnTimers bool
}

// enter precedes each input to the node.
func (n *Node) enter() {
	n.Clock.Enter()
	n.scheduler.Enter()
}

// Crashed reports whether the node is gone, and its goroutines run only to end.
func (n *Node) Crashed() bool { return n.crashed }

// WaitUntil blocks until holds is true, for a state that the library has no notification for. It
// tests that after each input. It returns false if the node crashes first.
func (n *Node) WaitUntil(holds func() bool) bool {
	for held := false; !n.crashed; {
		if WithoutStops(func() { held = holds() }); held {
			break
		}
		next := make(chan struct{})
		n.waiters = append(n.waiters, next)
		<-next
	}
	return !n.crashed
}

// The first rule of this package that the adapter has broken in this call of the simulator. The
// library goes on until it blocks, and the answer then ends the run.
var mistake string

// Whether a faithful adapter around a faulty library can have caused that mistake.
var mayBeLibrarys bool

func reportMistake(format string, values ...any) {
	if mistake == "" {
		mistake, mayBeLibrarys = fmt.Sprintf(format, values...), false
	}
}

// reportFailure is like reportMistake, but does not blame the adapter.
func reportFailure(format string, values ...any) {
	if mistake == "" {
		mistake, mayBeLibrarys = fmt.Sprintf(format, values...), true
	}
}

func (n *Node) wakeWaiters() {
	waiters := n.waiters
	n.waiters = nil
	for _, waiter := range waiters {
		close(waiter)
		Settle()
	}
}

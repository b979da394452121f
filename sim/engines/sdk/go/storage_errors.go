package wavetank

// This file tells a server how its disk behaves: whether it is slow, and whether it fails.

import (
	"errors"
	"fmt"
	"strings"
)

// ErrStorage is the error that `disk n1 error write` and `disk n1 error read` give to a library.
var ErrStorage = errors.New("simulated storage error")

// diskState holds during one call.
type diskState struct {
	isSlow                      bool
	failingWrites, failingReads uint64
}

func (d *diskState) readErrors(r *reader) {
	for r.expect('{'); r.more('}'); {
		switch string(r.key()) {
		case "writes":
			d.failingWrites = r.number()
		case "reads":
			d.failingReads = r.number()
		default:
			r.skip()
		}
	}
}

// SlowDisk reports whether the scenario delays the node's disk. With About.BlockingWrites, a write
// is then durable only at [Server.Written], in spite of About.SynchronousWrites.
func (n *Node) SlowDisk() bool { return n.disk.isSlow }

// WriteError returns [ErrStorage] if the library's next write is to fail, and otherwise nil. Call it
// once at the beginning of each write. After an error, store nothing, and return it to the library.
// what names the write in the trace, such as "StoreLogs".
//
// If the server panics before its next write or message, only its node stops, as by [Answer.Halt].
func (n *Node) WriteError(what string) error {
	return n.storageError(&n.disk.failingWrites, "write", what)
}

// ReadError is [Node.WriteError] for the library's reads of its log or of a snapshot.
func (n *Node) ReadError(what string) error {
	return n.storageError(&n.disk.failingReads, "read", what)
}

// FailsNextWrite reports whether [Node.WriteError] would return an error now.
func (n *Node) FailsNextWrite() bool { return n.disk.failingWrites > 0 }

func (n *Node) storageError(due *uint64, op, what string) error {
	if n.errorsAreUndeclared {
		n.Answer.Mistake(`the store asks whether it must fail; set About.StorageErrors, or list ` +
			`"storage_errors" in About.Cannot to turn that check off`)
	}
	if *due == 0 {
		return nil
	}
	*due--
	a := n.Answer
	a.add(putText(putText(a.actions, `{"do":"storage_error","op":`, op), `,"what":`, what))
	a.mayHalt = true
	return ErrStorage
}

// halting is the part of an answer that stops a node after a storage error.
type halting struct {
	mayHalt  bool // the server has neither written nor sent since its last storage error
	haltedAt int  // the length of the actions that count; 0: it has not halted
}

// Halt stops the node, because the library has given up after a storage error. The run goes on, and
// a scenario can restart the node. Later actions of this answer are discarded.
func (a *Answer) Halt(why string) { a.halt(why, "") }

// HaltAbruptly is [Answer.Halt] for a library whose state cannot be read any more. The node seems to
// have crashed before this call, so the answer's earlier writes and messages are lost too.
func (a *Answer) HaltAbruptly(why string) { a.halt(why, `,"abrupt":true`) }

func (a *Answer) halt(why, more string) {
	if a.haltedAt == 0 {
		firstLine, _, _ := strings.Cut(why, "\n")
		a.add(append(putText(a.actions, `{"do":"halt","why":`, firstLine), more...))
		a.haltedAt = len(a.actions)
	}
}

func (r *runner[S]) haltAfterPanic(why any) []byte {
	if i := r.find(r.call.node); i >= 0 {
		r.nodes[i].hasPanicked = true
	}
	r.out.HaltAbruptly(fmt.Sprint("panic: ", why))
	return r.out.end(nil)
}

// callStop allows for a server that its panic has left in a state in which it cannot stop.
func (n *Node) callStop(server Stopper) {
	if n.hasPanicked {
		defer func() { _ = recover() }()
	}
	server.Stop()
}

package goroutines

// This file serves a library that keeps its own files.
//
// A sync blocks its goroutine, which often holds the library's lock and is halfway through a change.
// So the binding looks at the library's term, vote and log when no goroutine is held up. It looks at
// other times only if the node says something that relies on more than the simulator has seen.

import (
	"bytes"
	"strings"

	"wavetank"
)

// A FileKeeper is a [Library] that keeps its own files in Node.Folder. About.Can needs "own_files".
// The builder sees its syncs, and each blocks its goroutine for as long as the disk takes. With
// About.StorageErrors, a sync can also fail with EIO.
//
// An adapter that sees each write may report it with [Node.SaveVote], [Node.Append] and
// [Node.SaveSnapshot] instead, and must then also report what the library loads at its start.
type FileKeeper interface {
	// Stored shows the term, vote, snapshot and log that the library has in memory. The snapshot's
	// Data is what [Snapshotter] got, and its Members may be empty if they never change. The result
	// is not kept, so it needs no copies.
	//
	// Stored also runs while the library is in a sync or sends a message, so it must not block. It
	// may call methods that take a sync.Mutex or sync.RWMutex, because these have no effect there.
	Stored() wavetank.Disk
}

type ownFiles struct {
	keeper      FileKeeper // nil if the library is none, or has not started yet
	isShowing   bool       // Stored is running
	shownCommit uint64     // the commit index in Status when it last ran
}

// AwaitSync is that of [wavetank.SyncWaiter].
func (s *server) AwaitSync(begin func()) error {
	n := s.n
	if n.crashed { // it has halted, so this sync never ends, and nothing after it may reach the files
		n.blockUntil(n.asked + 1)
		return nil
	}
	if n.keeper != nil && n.FailsNextWrite() { // other adapters have asked before their write
		return n.WriteError("fsync")
	}
	begin()
	if n.asked++; !self().NeverStops {
		n.blockUntil(n.asked)
	}
	self().GotError, n.hasGoneOn = false, true
	return nil
}

func (n *Node) isSyncing() bool { return n.Folder != "" && n.isWriting() }

// resumeAfterSync goes on with a request for a snapshot, which may take several syncs.
func (s *server) resumeAfterSync() {
	if s.n.Folder != "" && s.n.isRequestOpen {
		s.awaitSnapshot()
	}
}

// abandonFiles precedes Stop. The simulator has taken the files already, and the binding is about to
// close them, so nothing that the library's goroutines meet from now on is a fault of the run.
func (n *Node) abandonFiles() {
	n.scheduler.runtime.IgnoresPanics = n.scheduler.runtime.IgnoresPanics || n.Folder != ""
}

// withoutFolder is for a text that goes into a message, because the folder's path differs in each run.
func (n *Node) withoutFolder(text string) string {
	if n.Folder == "" {
		return text
	}
	return strings.ReplaceAll(text, n.Folder, n.Name)
}

// showLoaded goes before the entries and the snapshot that the library has applied in its start.
func (s *server) showLoaded() {
	n := s.n
	if n.keeper, _ = s.library.(FileKeeper); n.Folder == "" {
		n.keeper = nil
	}
	n.Answer.Prepend(func() { s.showAtRest() })
}

// showAtRest is for the goroutine that serves the simulator. It returns the end of the snapshot.
func (s *server) showAtRest() wavetank.EntryID {
	if s.n.keeper != nil && !s.isHeldUp() {
		spawn("Stored", func() error {
			s.n.show()
			return nil
		})
	}
	return s.n.snapshot.Last
}

// showStatus follows each call of Status.
func (s *server) showStatus() {
	n, state := s.n, &s.state
	if !s.isHeldUp() || state.Term > n.term || state.Commit > n.shownCommit {
		n.shownCommit = state.Commit
		n.show()
	}
}

// showSent precedes a message.
func (n *Node) showSent(s *summary) {
	if n.keeper != nil && !n.isBackedByShown(s) {
		n.show()
	}
}

func (n *Node) isBackedByShown(s *summary) bool {
	switch {
	case s.term > n.term && s.kind != preVote:
		return false
	case s.kind == other || s.kind == timeoutNow || s.isReply && (!s.yes || s.kind == preVote):
		return true
	case s.kind == requestVote:
		return false
	case s.isReply: // only the acknowledgment of a heartbeat names the term of its entry
		return s.kind == appendEntries && s.match == s.at.Index && n.hasEntry(s.at)
	case len(s.entries) > 0:
		return n.hasEntry((&batch{prev: s.at, entries: s.entries}).last())
	}
	return n.hasEntry(s.at)
}

// showApplied precedes the report of an applied command.
func (n *Node) showApplied(id wavetank.EntryID, command []byte) {
	if n.keeper == nil {
		return
	}
	e := n.entryAt(id.Index)
	if e == nil || id.Term != 0 && id.Term != e.Term || !bytes.Equal(e.Data, command) {
		n.show()
	}
}

// show reports what has changed in a [FileKeeper].
func (n *Node) show() {
	if n.keeper == nil || n.isShowing || n.crashed {
		return
	}
	var stored wavetank.Disk
	n.isShowing, self().IgnoresLocks = true, true
	WithoutStops(func() { stored = n.keeper.Stored() })
	n.isShowing, self().IgnoresLocks = false, false

	n.SaveVote(stored.Term, stored.Vote)
	var last wavetank.EntryID
	if s := stored.Snapshot; s != nil && s.Last.Index > 0 {
		members := &s.Members
		if last = s.Last; len(members.Voters) == 0 {
			members = nil
		}
		n.SaveSnapshot(last, members, s.Data)
	} else if n.snapshot.Last.Index > 0 {
		reportFailure("the library no longer has its snapshot at %v", n.snapshot.Last)
	}
	n.SaveLog(last.Index+1, stored.Entries)
}

// checkStoredReturned follows each input, when all goroutines are blocked.
func (n *Node) checkStoredReturned() {
	if n.isShowing {
		reportMistake("Stored blocks, but it must return at once; read the library's fields there, " +
			"and do not ask one of its goroutines")
	}
}

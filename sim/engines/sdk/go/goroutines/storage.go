package goroutines

// This file has the library's disk and state machine.

import (
	"bytes"
	"slices"

	"wavetank"
)

// disk is what the simulator's disk holds, so that only differences are written.
type disk struct {
	term     uint64
	vote     string
	snapshot wavetank.Snapshot // at 0@0 if there is none
	log      []wavetank.Entry  // after the snapshot
	unsavedN int               // so many of its last entries are only in memory (unsaved.go)
	// The saved term at the latest Append.
	appendedIn uint64
	// No-ops and configurations, also those that have left the log. A goroutine may have read one
	// before that, and send it, and its fields do not tell it from a command.
	ownEntries map[wavetank.EntryID]wavetank.Entry

	newestSaved   uint64             // the highest index of a snapshot that the library has saved
	isRequestOpen bool               // the simulator waits for a snapshot
	requested     wavetank.EntryID   // its last entry
	late          []wavetank.EntryID // the snapshots of earlier calls that the library had not saved in them
	delayedData   [][]byte           // the data of those that a stopped goroutine has delayed
}

func newDisk(stored *wavetank.Disk) disk {
	d := disk{term: stored.Term, vote: stored.Vote, log: slices.Clone(stored.Entries),
		ownEntries: map[wavetank.EntryID]wavetank.Entry{}}
	if stored.Snapshot != nil {
		d.snapshot, d.newestSaved = *stored.Snapshot, stored.Snapshot.Last.Index
	}
	d.noteOwnEntries(d.snapshot.Last.Index+1, d.log)
	return d
}

func (d *disk) noteOwnEntries(first uint64, entries []wavetank.Entry) {
	for i, e := range entries {
		if e.Kind = kindOf(&e); e.Kind != wavetank.Command {
			e.Data = bytes.Clone(e.Data)
			d.ownEntries[wavetank.EntryID{Index: first + uint64(i), Term: e.Term}] = e
		}
	}
}

func (d *disk) lastIndex() uint64 { return d.snapshot.Last.Index + uint64(len(d.log)) }

func (d *disk) lastSaved() uint64 { return d.lastIndex() - uint64(d.unsavedN) }

// entryAt returns nil for an index outside the log.
func (d *disk) entryAt(index uint64) *wavetank.Entry {
	if base := d.snapshot.Last.Index; index > base && index-base <= uint64(len(d.log)) {
		return &d.log[index-base-1]
	}
	return nil
}

// savedEntry returns the entry with this ID if it is in the log, or one without a command that was.
func (d *disk) savedEntry(id wavetank.EntryID) (e wavetank.Entry, exists bool) {
	if saved := d.entryAt(id.Index); saved != nil && saved.Term == id.Term {
		return *saved, true
	}
	e, exists = d.ownEntries[id]
	return e, exists
}

// TermAt returns the term of a saved entry or of the snapshot's last one, and otherwise 0.
func (n *Node) TermAt(index uint64) uint64 {
	if e := n.entryAt(index); e != nil {
		return e.Term
	} else if index == n.snapshot.Last.Index {
		return n.snapshot.Last.Term
	}
	return 0
}

// SaveVote writes term and vote. The vote is a node's name, or "". Like all writes, it is durable
// when it returns, and Node.Disk has it at the next start. See also [Node.Write].
func (n *Node) SaveVote(term uint64, vote string) {
	defer n.endWrite()
	if term != n.term || vote != n.vote {
		n.term, n.vote = term, vote
		n.Answer.Save(term, vote)
	}
}

// Append replaces the log from index on, so without entries it truncates the log. The first index
// is 1. An entry without Data and Kind is a no-op. Entries that the snapshot covers are left out.
// If the library's files keep such entries, pass them at each start. Otherwise a membership change
// among them is taken for a command when the library sends it.
func (n *Node) Append(index uint64, entries ...wavetank.Entry) {
	defer n.endWrite()
	base, end := n.snapshot.Last.Index, n.lastSaved()+1
	if index == 0 || index > end && len(entries) > 0 {
		reportFailure("Append or SaveLog writes index %d, but the first index is 1 and the next free "+
			"one is %d", index, end)
		return
	}
	n.noteOwnEntries(index, entries)
	if index <= base {
		if len(entries) > 0 && index+uint64(len(entries)) <= base+1 {
			return
		}
		entries, index = entries[min(base+1-index, uint64(len(entries))):], base+1
	}
	if len(entries) == 0 && index >= end {
		return
	}
	unsaved := n.unsavedAfter(index, entries)
	n.log = n.log[:index-base-1]
	for _, e := range entries {
		e.Kind, e.Data = kindOf(&e), bytes.Clone(e.Data)
		n.log = append(n.log, e)
		n.proposals.noteAppended(n.lastIndex(), e.Data)
	}
	n.Answer.Append(index, n.log[index-base-1:]...)
	n.log, n.unsavedN, n.appendedIn = append(n.log, unsaved...), len(unsaved), n.term
}

func isSameEntry(saved, e *wavetank.Entry) bool {
	return saved != nil && saved.Term == e.Term && saved.Kind == kindOf(e) && bytes.Equal(saved.Data, e.Data)
}

func kindOf(e *wavetank.Entry) wavetank.Kind {
	if e.Kind == wavetank.Command && len(e.Data) == 0 {
		return wavetank.Noop
	}
	return e.Kind
}

// SaveLog is for a library that stores its whole log each time. entries[0] has the index first.
// Only the entries from the first difference on are written.
func (n *Node) SaveLog(first uint64, entries []wavetank.Entry) {
	for ; len(entries) > 0; first, entries = first+1, entries[1:] {
		e, old := &entries[0], n.entryAt(first)
		isCovered := first > 0 && first <= n.snapshot.Last.Index
		if !isCovered && (first > n.lastSaved() || !isSameEntry(old, e) || !bytes.Equal(old.Extra, e.Extra)) {
			break
		}
	}
	n.Append(first, entries...)
}

// SaveSnapshot writes a snapshot, the library's own or its leader's. data is what [Snapshotter] got.
// members may be nil if they never change. Saving the current snapshot again has no effect.
//
// The entries after the snapshot stay if the log has its last entry. Otherwise the log is empty
// afterwards, and the result is false. A library that does something else then calls Append.
func (n *Node) SaveSnapshot(last wavetank.EntryID, members *wavetank.Members,
	data []byte) (keepsLog bool) {
	defer n.endWrite()
	old, hasMembers := n.snapshot.Last, members != nil
	n.newestSaved = max(n.newestSaved, last.Index)
	keepsLog = last.Index >= old.Index && n.TermAt(last.Index) == last.Term
	if last == old {
		return true
	}
	isRequested := n.isRequestOpen && last == n.requested
	if isRequested && last.Index < old.Index {
		return true // the leader's snapshot has overtaken it while a goroutine was stopped
	}
	if !isRequested && slices.Contains(n.late, last) && (keepsLog || last.Index < old.Index) {
		return true // the simulator takes it only in the same call, so its disk keeps the entries
	}
	isDelayed := func(delayed []byte) bool { return bytes.Equal(delayed, data) }
	if !isRequested && !slices.Contains(n.offered, last) && slices.ContainsFunc(n.delayedData, isDelayed) {
		// The library has applied more in the meantime, so the simulator's data does not fit.
		n.Answer.Unsupported("take a snapshot while a goroutine is preempted")
		return keepsLog
	}
	if n.isRequestOpen && !isRequested && !slices.Contains(n.offered, last) {
		reportMistake("Snapshot was asked for one at %v, but SaveSnapshot gets one at %v; if the "+
			"library cannot take it there, return an error", n.requested, last)
		return keepsLog
	}
	if members == nil {
		members = &n.Members
	}
	state, digest := wavetank.SplitSnapshot(bytes.Clone(data))
	n.snapshot = wavetank.Snapshot{Last: last, Members: *members, Data: state, Extra: []byte(digest)}
	switch {
	case !keepsLog:
		n.log, n.unsavedN, n.batches = nil, 0, nil // it may have refused those
		n.Answer.Install(&n.snapshot)
		return false
	case isRequested && hasMembers:
		n.Answer.CompactTo(&n.snapshot)
	case isRequested:
		n.Answer.CompactExtra(last, n.snapshot.Extra)
	default:
		n.Answer.InstallKeepingLog(&n.snapshot)
	}
	n.log = n.log[last.Index-old.Index:]
	if n.unsavedN = min(n.unsavedN, len(n.log)); n.SlowDisk() {
		n.Answer.Append(n.lastIndex() + 1) // the simulator confirms this, but no compaction
	}
	return true
}

// ReinstallSnapshot says that the library has installed its current snapshot once more, because its
// leader has sent that again. [Node.SaveSnapshot] cannot tell this from a repeated write.
func (n *Node) ReinstallSnapshot() {
	if len(n.late) == 0 || n.newestSaved == n.snapshot.Last.Index { // else the simulator's is older
		n.Answer.InstallKeepingLog(&n.snapshot)
	}
	n.endWrite()
}

// StoredSnapshot returns the last entry and the data of the snapshot that the node started with.
// Both are zero if it has none.
func (n *Node) StoredSnapshot() (last wavetank.EntryID, data []byte) {
	if s := n.Disk.Snapshot; s != nil {
		return s.Last, wavetank.JoinSnapshot(s.Data, string(s.Extra))
	}
	return last, nil
}

// machine is a state machine that keeps a running hash of the commands. The simulator's own
// application executes them.
type machine struct {
	states []machineState // since the last Restore, and never empty
	// The adapter has called LastApplied, so the commit index in its Status may be only that.
	mayHideCommit bool
}

type machineState struct {
	index  uint64
	digest string
}

func newMachine() machine { return machine{states: []machineState{{0, wavetank.InitialDigest}}} }

// Apply is the library's state machine. Call it for each command, wherever the library hands that
// over. term may be 0 if it is unknown. Entries without a command may be left out.
//
// To report a digest of your own state machine instead, call n.Answer.Applied in its place.
func (n *Node) Apply(index, term uint64, command []byte) {
	digest := n.states[len(n.states)-1].digest
	if len(command) > 0 {
		digest = wavetank.NextDigest(digest, command)
	}
	n.Answer.Applied(wavetank.EntryID{Index: index, Term: term}, command, digest)
}

// Restore makes the state machine load the snapshot that ends at index, also at the node's start.
func (n *Node) Restore(index uint64, data []byte) {
	state, digest := wavetank.SplitSnapshot(data)
	n.Answer.Restored(index, state, digest)
}

// A stateWatcher keeps the machine up to date, whether the adapter reports through the Node or
// through its Answer.
type stateWatcher struct{ n *Node }

func (w stateWatcher) WillApply(entry wavetank.EntryID, command []byte, digest string) {
	w.n.showApplied(entry, command)
	w.n.states = append(w.n.states, machineState{entry.Index, digest})
}

func (w stateWatcher) WillRestore(index uint64, digest string) {
	w.n.show()
	w.n.states = append(w.n.states[:0], machineState{index, digest})
}

// LastApplied returns the index of the latest Apply or Restore. It can stand for the commit index
// of a library that does not reveal that, because Wavetank takes that index as a lower bound.
func (n *Node) LastApplied() uint64 {
	n.mayHideCommit = true
	return n.appliedIndex()
}

func (m *machine) appliedIndex() uint64 { return m.states[len(m.states)-1].index }

// digestAt returns the digest after the entry at index, if the state machine has passed that.
// Entries without a command count as passed, because a library need not hand them over.
func (n *Node) digestAt(index uint64) (digest string, isApplied bool) {
	at := len(n.states) - 1
	for at >= 0 && n.states[at].index > index {
		at--
	}
	if at < 0 {
		return "", false
	}
	for i := n.states[at].index + 1; i <= index; i++ {
		if e := n.entryAt(i); e == nil || e.Kind == wavetank.Command {
			return "", false
		}
	}
	n.states = n.states[at:] // later snapshots do not go back
	return n.states[0].digest, true
}

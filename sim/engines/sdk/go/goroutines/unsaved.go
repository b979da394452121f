package goroutines

// This file reports the entries that a library has in memory, and has not begun to write.
//
// The adapter sees only writes. But a leader may send entry 5 at once, and leave the write to a
// goroutine that is still busy with entry 4. Its followers then commit an entry that its log seems to
// lack (thesis 10.2.1). So the binding reads such entries from the messages: from those that a leader
// sends, and from those that a follower gets, once it has committed them.

import (
	"slices"

	"wavetank"
)

type unsavedEntries struct {
	// The engine has blocking writes. Otherwise only a stopped goroutine excuses a missing
	// write, because the adapter may have forgotten to report it.
	mayLag  bool
	batches []batch // of the node's term, with entries that the log lacks
}

// A batch is the entries of one AppendEntries.
type batch struct {
	term, commit uint64
	prev         wavetank.EntryID
	entries      []wavetank.Entry
}

func (n *Node) hasEntry(id wavetank.EntryID) bool {
	return id.Index < n.snapshot.Last.Index || id.Index <= n.lastIndex() && n.TermAt(id.Index) == id.Term
}

func (b *batch) idOf(i int) wavetank.EntryID {
	return wavetank.EntryID{Index: b.prev.Index + uint64(i) + 1, Term: b.entries[i].Term}
}

func (b *batch) last() wavetank.EntryID { return b.idOf(len(b.entries) - 1) }

// noteEntries takes each message that is sent, and each one of a leader that arrives.
func (n *Node) noteEntries(s *summary) {
	const batchesMax = 64 // a follower that refuses them all keeps only the latest
	b := batch{s.term, s.commit, s.at, s.entries}
	if len(b.entries) == 0 || n.hasEntry(b.last()) {
		return
	}
	if len(n.batches) == batchesMax {
		n.batches = slices.Delete(n.batches, 0, 1)
	}
	n.batches = append(n.batches, b)
}

// reportUnsaved follows the writes of a call.
func (s *server) reportUnsaved(state *wavetank.State) {
	n := s.n
	if !n.mayLag && !s.isPreempted() {
		n.batches = slices.Delete(n.batches, 0, len(n.batches))
	}
	n.batches = slices.DeleteFunc(n.batches, func(b batch) bool {
		if b.term == state.Term && s.leads() {
			n.adopt(&b, b.last().Index, state)
		} else if b.term == state.Term && b.prev.Index < state.Commit {
			n.adopt(&b, min(state.Commit, b.commit), state)
		}
		return b.term < state.Term || n.hasEntry(b.last())
	})
}

// adopt adds the entries of a batch up to an index to the log, if they continue it.
func (n *Node) adopt(b *batch, upTo uint64, state *wavetank.State) {
	// A library that has answered a request, and still stores other entries, has not replaced them.
	mayReplace := n.mayLag && (n.handling > 0 || n.isWriting())
	prev := b.prev
	for i := 0; i < len(b.entries) && prev.Index < upTo && n.hasEntry(prev); i++ {
		id, e := b.idOf(i), b.entries[i]
		isFirstOfTerm := prev.Term < e.Term
		if prev = id; n.hasEntry(id) {
			continue
		} else if id.Index <= n.snapshot.Last.Index || id.Index <= n.lastSaved() && !mayReplace {
			return
		} else if !isCommand(e.Data) && (len(e.Data) > 0 || !isFirstOfTerm) {
			// It may be a change, whose members only the adapter's write can tell.
			if state.Commit >= id.Index && n.mayLag {
				n.Answer.Unsupported("commit an entry of its own format before it begins to write it")
			}
			return
		}
		if id.Index <= n.lastIndex() { // the library has replaced these in its memory
			gone := int(n.lastIndex() - id.Index + 1)
			n.log, n.unsavedN = n.log[:len(n.log)-gone], max(n.unsavedN-gone, 0)
			n.Answer.Append(id.Index)
		}
		e = wavetank.Entry{Term: e.Term, Kind: kindOf(&e), Data: slices.Clone(e.Data)}
		n.log, n.unsavedN = append(n.log, e), n.unsavedN+1
		n.proposals.noteAppended(id.Index, e.Data)
		n.Answer.Unsaved(id.Index, e)
	}
}

// isCommand recognizes the simulator's commands, such as "17 add 1", by their leading number.
func isCommand(data []byte) bool {
	digits := 0
	for digits < len(data) && '0' <= data[digits] && data[digits] <= '9' {
		digits++
	}
	return digits > 0 && (digits == len(data) || data[digits] == ' ')
}

// unsavedAfter returns the unsaved entries that stay when these are written from index on. A write
// that differs from the log ends it.
func (d *disk) unsavedAfter(index uint64, written []wavetank.Entry) []wavetank.Entry {
	end := index + uint64(len(written))
	if end <= d.lastSaved() || end > d.lastIndex() {
		return nil
	}
	for i := range written {
		if !isSameEntry(d.entryAt(index+uint64(i)), &written[i]) {
			return nil
		}
	}
	return slices.Clone(d.log[end-d.snapshot.Last.Index-1:])
}

package wavetank

// This file serves a library that keeps its own files. About.Can then has "own_files", and
// [Node.Folder] is the node's only disk.

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A FileKeeper is a server whose library keeps its own files. It needs no [Answer.Save],
// [Answer.Append], [Answer.Install] or [Answer.Compact], and gets no Written.
type FileKeeper interface {
	// Stored shows the term, vote, snapshot and log that the library has in memory. It is called
	// at the end of every call, and the result is not kept.
	Stored() Disk
}

// A SyncWaiter is a server with threads, which wait for their syncs. It gets one Written for each,
// in their order. Package goroutines implements it, so an adapter on that package needs nothing of it.
type SyncWaiter interface {
	// AwaitSync calls begin, and blocks the calling thread until the Written for that sync. After
	// [Node.WriteError], it returns the error instead.
	AwaitSync(begin func()) error
}

// ownFiles is the part of a Node for a run with own files.
type ownFiles struct {
	// How a sync is reported. It is nil while syncs do not matter: at the start, where all files
	// count as synced, and from a shutdown or a crash on.
	reportSync func(file string) error
	shown      Disk // what the simulator knows of a FileKeeper

	syncsAreUndeclared bool // "syncs" is neither in About.Can nor in About.Cannot
}

// Sync stands for an fsync of a file in [Node.Folder], so a crash can no longer lose what the file
// holds now. Call it in place of the real one, and list "syncs" in About.Can. With
// About.StorageErrors, it can return [ErrStorage], and the file then stays unsynced until it has
// been written and synced again.
//
// A program that the builder has built (see package goroutines) needs neither on Linux, because the
// binding sees the library's own syncs there.
func (n *Node) Sync(file string) error {
	if n.syncsAreUndeclared {
		n.Answer.Mistake(`the store calls Sync; list "syncs" in About.Can, or in About.Cannot to turn ` +
			`that check off`)
	}
	if n.reportSync == nil {
		return nil
	}
	err := n.reportSync(file)
	if err != nil {
		n.markFailedSync(file)
	}
	return err
}

// markFailedSync sets the file's times, by which the simulator sees whether it is written again. A
// store into a memory map need not change them, so a node with such a map gets no mark.
func (n *Node) markFailedSync(file string) {
	if !filepath.IsAbs(file) {
		file = filepath.Join(n.Folder, file)
	}
	file, _ = filepath.EvalSymlinks(file) // "" if it is gone
	table, err := os.ReadFile("/proc/self/maps")
	isWritableMap := func(line string) bool {
		return strings.Contains(line, "w-s ") && strings.Contains(line, n.Folder+"/")
	}
	if err == nil && strings.HasPrefix(file, n.Folder+"/") &&
		!slices.ContainsFunc(strings.Split(string(table), "\n"), isWritableMap) {
		mark := time.Unix(1_000_000_000, 0)
		_ = os.Chtimes(file, mark, mark) // without it, the next sync counts
	}
}

// seesEverySync includes those of folders.
var seesEverySync bool

// offerSyncs adds the capability "syncs" if the binding sees them.
func offerSyncs(about *About) {
	if slices.Contains(about.Cannot, "syncs") {
		about.Can = slices.DeleteFunc(slices.Clone(about.Can), func(word string) bool { return word == "syncs" })
		return
	}
	if !observesFiles || about.UnseenSyncs || !slices.Contains(about.Can, "own_files") {
		return
	}
	if !slices.Contains(about.Can, "syncs") {
		about.Can = append(slices.Clip(about.Can), "syncs")
	}
	seesEverySync = !slices.Contains(about.Cannot, "folder_syncs")
}

// reportSyncsOf follows the start of a node.
func (r *runner[S]) reportSyncsOf(n runningNode) {
	if n.Folder == "" || !slices.Contains(r.about.Can, "syncs") {
		return
	}
	a := &r.out
	if seesEverySync { // a sync at the start takes no time, and this one lets a search undo names
		a.add(append(a.actions, `{"do":"sync","file":"."`...))
	}
	if waiter, waits := n.server.(SyncWaiter); waits {
		n.reportSync = func(file string) error {
			return waiter.AwaitSync(func() { a.add(putText(a.actions, `{"do":"sync","file":`, file)) })
		}
		return
	}
	n.reportSync = func(file string) error {
		if n.FailsNextWrite() {
			return n.WriteError("fsync")
		}
		r.interludes.exchange(append(putText(nil, `{"sync":`, file), "}\n"...))
		a.add(append(a.actions, `{"do":"sync"`...))
		return nil
	}
}

// interludes let the simulator look at the files in the middle of a call. The call runs in a
// goroutine of its own, which waits while a line goes to the simulator and the reply comes back.
// That works in a shared library too, where the line is the result of a function.
type interludes struct{ calls, answers chan []byte }

// withInterludes returns a function that passes each call to answer, or to the exchange that waits
// for it. For a server that needs no interludes, that is answer itself.
func (r *runner[S]) withInterludes(answer func(call []byte) []byte) func(call []byte) []byte {
	if is[SyncWaiter](*new(S)) || !slices.Contains(r.about.Can, "syncs") {
		return answer
	}
	i := &r.interludes
	i.calls, i.answers = make(chan []byte), make(chan []byte)
	go func() {
		for call := range i.calls {
			i.answers <- answer(call)
		}
	}()
	return func(call []byte) []byte {
		i.calls <- call
		return <-i.answers
	}
}

func (i *interludes) exchange(line []byte) {
	i.answers <- line
	<-i.calls
}

// showStored reports what has changed in a FileKeeper. That goes before the server's own actions,
// because its messages and applied entries rely on it.
func (r *runner[S]) showStored(n runningNode) {
	if keeper, keeps := n.server.(FileKeeper); keeps && n.Folder != "" && r.out.haltedAt == 0 {
		stored, c := keeper.Stored(), &r.call
		r.out.Prepend(func() { n.show(&stored, c.name == "snapshot" && c.last == stored.snapshotEnd()) })
	}
}

// Prepend runs add, and puts its actions before those that the answer has already.
func (a *Answer) Prepend(add func()) {
	earlier := len(a.actions)
	if add(); len(a.actions) > earlier {
		a.actions = append(a.actions, a.actions[:earlier]...)
		a.actions = a.actions[:copy(a.actions, a.actions[earlier:])]
	}
}

func (n *Node) show(stored *Disk, isSnapshotRequested bool) {
	a := n.Answer
	if stored.Term != n.shown.Term || stored.Vote != n.shown.Vote {
		n.shown.Term, n.shown.Vote = stored.Term, stored.Vote
		a.Save(stored.Term, stored.Vote)
	}
	if stored.snapshotEnd() != n.shown.snapshotEnd() && stored.Snapshot != nil {
		n.showSnapshot(*stored.Snapshot, isSnapshotRequested)
	}
	if stored.snapshotEnd() != n.shown.snapshotEnd() {
		a.Failed("the library no longer has its snapshot at " + n.shown.snapshotEnd().String())
		return
	}
	n.showEntries(stored.Entries)
}

func (d *Disk) snapshotEnd() EntryID {
	if d.Snapshot == nil {
		return EntryID{}
	}
	return d.Snapshot.Last
}

// showSnapshot keeps the later entries if the log has the snapshot's last one.
func (n *Node) showSnapshot(s Snapshot, isRequested bool) {
	log, covered := n.shown.Entries, s.Last.Index-n.shown.snapshotEnd().Index
	keepsLog := s.Last.Index > n.shown.snapshotEnd().Index && covered <= uint64(len(log)) &&
		log[covered-1].Term == s.Last.Term
	hasMembers := len(s.Members.Voters) > 0
	if !hasMembers {
		s.Members = n.Members
	}
	n.shown.Snapshot, n.shown.Entries = &Snapshot{Last: s.Last}, nil
	switch {
	case !keepsLog:
		n.Answer.Install(&s)
		return
	case isRequested && hasMembers:
		n.Answer.CompactTo(&s)
	case isRequested:
		n.Answer.Compact(s.Last)
	default:
		n.Answer.InstallKeepingLog(&s)
	}
	n.shown.Entries = log[covered:]
}

// showEntries reports the entries from the first difference on.
func (n *Node) showEntries(entries []Entry) {
	log, same := n.shown.Entries, 0
	for same < min(len(log), len(entries)) && log[same].Term == entries[same].Term &&
		log[same].Kind == entries[same].Kind && bytes.Equal(log[same].Data, entries[same].Data) {
		same++
	}
	if same == len(log) && same == len(entries) {
		return
	}
	n.Answer.Append(n.shown.snapshotEnd().Index+uint64(same)+1, entries[same:]...)
	log = log[:same]
	for _, e := range entries[same:] {
		log = append(log, Entry{Term: e.Term, Kind: e.Kind, Data: bytes.Clone(e.Data)})
	}
	n.shown.Entries = log
}

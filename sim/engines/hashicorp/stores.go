package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"

	"wavetank"
	"wavetank/goroutines"

	"github.com/hashicorp/raft"
)

// The library's keys in its StableStore.
const (
	termKey     = "CurrentTerm"
	voteTermKey = "LastVoteTerm"
	voteKey     = "LastVoteCand"
)

// A store is the library's StableStore, LogStore and SnapshotStore. It keeps everything in memory,
// and makes each write on the simulator's disk first.
type store struct {
	database
	files    *raft.FileSnapshotStore // nil unless the mode is files
	node     *goroutines.Node
	snapshot *snapshot // the newest; nil on a new server that waits to be added
	fallback uint64    // the index of the file that the library has opened after the newest had failed
	// Holds a value during each write. As in BoltDB, there is one at a time, and reads do not wait.
	writing chan struct{}
	commits // in the mode commit_tracking
}

type database interface {
	raft.LogStore
	raft.StableStore
}

func newStore(n *goroutines.Node, d database) *store {
	return &store{database: d, node: n, writing: make(chan struct{}, 1), commits: loadCommits(&n.Disk)}
}

// write reports a write to the simulator, and makes it in memory when it is durable.
func (s *store) write(name string, report func(), change func() error) error {
	s.writing <- struct{}{}
	defer func() { <-s.writing }()
	if err := s.node.WriteError(name); err != nil {
		return err
	}
	must(s.node.Write(report))
	return change()
}

// loadStore fills a store from the simulator's disk.
func loadStore(n *goroutines.Node) *store {
	if n.Folder != "" {
		return openStore(n)
	}
	memory, disk := raft.NewInmemStore(), &n.Disk
	s := newStore(n, memory)
	must(memory.SetUint64([]byte(termKey), disk.Term))
	if disk.Vote != "" {
		must(memory.SetUint64([]byte(voteTermKey), disk.Term))
		must(memory.Set([]byte(voteKey), []byte(disk.Vote)))
	}
	last, data := n.StoredSnapshot()
	if disk.Snapshot == nil {
		s.bootstrap()
	} else {
		// The configuration index 0 would mean that there is no configuration.
		s.snapshot = s.newSnapshot(last, toConfiguration(disk.Snapshot.Members), max(last.Index, 1))
		s.snapshot.Write(data)
	}
	must(memory.StoreLogs(toLogs(disk.Entries, last.Index+1)))
	return s
}

// BootstrapCluster would write the initial membership as entry 1@1, but the simulator's log starts
// empty. A snapshot at 0@0 holds that membership instead, so both have the same indexes and terms.
func (s *store) bootstrap() {
	if members := s.node.Members; slices.Contains(members.Voters, s.node.Name) {
		s.snapshot = s.newSnapshot(wavetank.EntryID{}, toConfiguration(members), 1)
	}
}

// orInitial replaces the empty configuration of a new server with the initial membership.
func (s *store) orInitial(c raft.Configuration) raft.Configuration {
	if len(c.Servers) == 0 {
		return toConfiguration(s.node.Members)
	}
	return c
}

/* ---- term and vote ---- */

func (s *store) number(key string) uint64 {
	value, _ := s.GetUint64([]byte(key)) // 0 if it is missing
	return value
}

func (s *store) SetUint64(key []byte, value uint64) error {
	return s.write("SetUint64 "+string(key), func() {
		if string(key) == termKey && value != s.number(termKey) {
			s.saveVote(value, "")
		}
	}, func() error { return s.database.SetUint64(key, value) })
}

// Set completes a vote, whose term the library has just written. If a heartbeat has saved another
// term in between, that stays, and has no vote. If this write fails, the library's two keys name the
// candidate of an earlier vote for the new term.
func (s *store) Set(key, candidate []byte) error {
	report := func() {
		if term := s.number(termKey); term == s.number(voteTermKey) {
			s.saveVote(term, string(candidate))
		}
	}
	err := s.write("Set "+string(key), report, func() error { return s.database.Set(key, candidate) })
	if err != nil {
		candidate, _ = s.Get(key) // nil if there is none
		goroutines.WithoutStops(report)
	}
	return err
}

/* ---- log ---- */

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s *store) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	} else if err := s.refuseGap(entries[0].Index); err != nil {
		return err
	}
	return s.write("StoreLogs", func() {
		s.node.Append(entries[0].Index, toEntries(entries)...)
		s.saveStagedCommit()
	}, func() error { return s.database.StoreLogs(entries) })
}

// DeleteRange gets either a suffix of the log, or a prefix that has gone with a snapshot already.
func (s *store) DeleteRange(first, last uint64) error {
	return s.write("DeleteRange", func() {
		if last > s.snapshotIndex() {
			s.node.Append(max(first, s.snapshotIndex()+1))
		}
	}, func() error {
		if first == 0 { // the log is empty, and InmemStore would take 0-1 for its last index
			return nil
		}
		return s.database.DeleteRange(first, last)
	})
}

func (s *store) GetLog(index uint64, entry *raft.Log) error {
	if err := s.node.ReadError("GetLog"); err != nil {
		return err
	}
	return s.database.GetLog(index, entry)
}

/* ---- snapshots ---- */

// A snapshot is also the sink that the library writes it to.
type snapshot struct {
	bytes.Buffer
	meta   raft.SnapshotMeta
	store  *store
	isOwn  bool   // it is not a leader's
	fileID string // in the FileSnapshotStore

	hasFailed bool // the library could not open it
}

func (s *store) newSnapshot(last wavetank.EntryID, c raft.Configuration, since uint64) *snapshot {
	return &snapshot{store: s, meta: raft.SnapshotMeta{Version: raft.SnapshotVersionMax,
		ID: fmt.Sprintf("%d-%d", last.Term, last.Index), Index: last.Index, Term: last.Term,
		Configuration: s.orInitial(c), ConfigurationIndex: since}}
}

func (s *store) snapshotIndex() uint64 {
	if s.snapshot == nil {
		return 0
	}
	return s.snapshot.meta.Index
}

// storedConfiguration returns the newest one after the snapshot, or else that of the snapshot.
func (s *store) storedConfiguration() raft.Configuration {
	c, e := s.snapshot.meta.Configuration, new(raft.Log)
	for index := s.snapshotIndex() + 1; s.database.GetLog(index, e) == nil; index++ {
		if e.Type == raft.LogConfiguration {
			c = raft.DecodeConfiguration(e.Data)
		}
	}
	return c
}

func (s *store) Create(_ raft.SnapshotVersion, index, term uint64, c raft.Configuration,
	since uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return s.newSnapshot(entryID(index, term), c, since), nil
}

func (s *store) List() ([]*raft.SnapshotMeta, error) {
	if s.hasSnapshotFile() {
		return s.files.List()
	} else if s.snapshot == nil {
		return nil, nil
	}
	return []*raft.SnapshotMeta{s.snapshot.describe()}, nil
}

func (s *store) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := s.node.ReadError("Open"); err != nil {
		s.snapshot.hasFailed = true
		return nil, nil, err
	} else if s.hasSnapshotFile() {
		meta, file, err := s.files.Open(id)
		if s.fallback = 0; err == nil && s.snapshot.hasFailed {
			s.fallback = meta.Index
		}
		return meta, file, err
	}
	return s.snapshot.describe(), io.NopCloser(bytes.NewReader(s.snapshot.Bytes())), nil
}

func (s *snapshot) describe() *raft.SnapshotMeta {
	s.meta.Size = int64(s.Len())
	return &s.meta
}

func (s *snapshot) ID() string    { return cmp.Or(s.fileID, s.meta.ID) }
func (s *snapshot) Cancel() error { return nil }

// With files, a report takes effect at once. So a leader's snapshot is reported after its syncs.
func (s *snapshot) Close() error {
	before, after := s.report, func() {}
	if s.store.files != nil && !s.isOwn {
		before, after = after, before
	}
	return s.store.write("SnapshotSink.Close", before, func() error {
		err := s.writeFile()
		if err == nil {
			after()
		}
		if err == nil && !s.isOutdated() {
			s.store.snapshot = s
		}
		return err
	})
}

// isOutdated follows the library's own store, which lists the newest snapshot first.
func (s *snapshot) isOutdated() bool { return s.isOwn && s.store.snapshotIndex() > s.meta.Index }

func (s *snapshot) report() {
	n, previous := s.store.node, s.store.snapshot
	if s.isOutdated() {
		return
	} else if previous != nil && previous.meta.ID == s.meta.ID {
		if !s.isOwn {
			n.ReinstallSnapshot()
		}
		return
	}
	last, members := entryID(s.meta.Index, s.meta.Term), toMembers(s.meta.Configuration)
	if n.SaveSnapshot(last, &members, s.Bytes()) || s.store.IsMonotonic() { // that is emptied next
		return
	}
	// The library also keeps entries that follow another entry than the snapshot's last. They
	// are appended again, so that the run goes on and shows what they do.
	s.store.showEntriesAfter(last.Index)
}

func (s *store) showEntriesAfter(index uint64) {
	var entries []*raft.Log
	for e := new(raft.Log); s.database.GetLog(index+uint64(len(entries))+1, e) == nil; e = new(raft.Log) {
		entries = append(entries, e)
	}
	s.node.Append(index+1, toEntries(entries)...)
}

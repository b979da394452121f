package main

import (
	"bytes"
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
// and repeats each write on the simulator's disk.
type store struct {
	*raft.InmemStore
	node     *goroutines.Node
	snapshot *snapshot // the newest; nil on a new server that waits to be added
}

// loadStore fills a store from the simulator's disk.
//
// BootstrapCluster would write the initial membership as entry 1@1, but the simulator's log starts
// empty. A snapshot at 0@0 holds that membership instead, so both have the same indexes and terms.
func loadStore(n *goroutines.Node) *store {
	memory, disk := raft.NewInmemStore(), &n.Disk
	s := &store{InmemStore: memory, node: n}
	must(memory.SetUint64([]byte(termKey), disk.Term))
	if disk.Vote != "" {
		must(memory.SetUint64([]byte(voteTermKey), disk.Term))
		must(memory.Set([]byte(voteKey), []byte(disk.Vote)))
	}
	last, data := n.StoredSnapshot()
	members := n.Members
	if disk.Snapshot != nil {
		members = disk.Snapshot.Members
	}
	if disk.Snapshot != nil || slices.Contains(members.Voters, n.Name) {
		// The configuration index 0 would mean that there is no configuration.
		s.snapshot = s.newSnapshot(last, toConfiguration(members), max(last.Index, 1))
		s.snapshot.Write(data)
	}
	must(memory.StoreLogs(toLogs(disk.Entries, last.Index+1)))
	return s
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
	if string(key) == termKey && value != s.number(termKey) {
		s.node.SaveVote(value, "")
	}
	return s.InmemStore.SetUint64(key, value)
}

// Set completes a vote, whose term the library has just written. If a heartbeat has saved another
// term in between, that stays, and has no vote.
func (s *store) Set(key, candidate []byte) error {
	if term := s.number(termKey); term == s.number(voteTermKey) {
		s.node.SaveVote(term, string(candidate))
	}
	return s.InmemStore.Set(key, candidate)
}

/* ---- log ---- */

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

// StoreLogs also truncates the simulator's log: the library deletes a suffix only to replace it.
func (s *store) StoreLogs(entries []*raft.Log) error {
	if len(entries) > 0 {
		s.node.Append(entries[0].Index, toEntries(entries)...)
	}
	return s.InmemStore.StoreLogs(entries)
}

/* ---- snapshots ---- */

// A snapshot is also the sink that the library writes it to.
type snapshot struct {
	bytes.Buffer
	meta  raft.SnapshotMeta
	store *store
	isOwn bool // it is not a leader's
}

func (s *store) newSnapshot(last wavetank.EntryID, c raft.Configuration, since uint64) *snapshot {
	return &snapshot{store: s, meta: raft.SnapshotMeta{Version: raft.SnapshotVersionMax,
		ID: fmt.Sprintf("%d-%d", last.Term, last.Index), Index: last.Index, Term: last.Term,
		Configuration: s.orInitial(c), ConfigurationIndex: since}}
}

func (s *store) Create(_ raft.SnapshotVersion, index, term uint64, c raft.Configuration,
	since uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return s.newSnapshot(entryID(index, term), c, since), nil
}

func (s *store) List() ([]*raft.SnapshotMeta, error) {
	if s.snapshot == nil {
		return nil, nil
	}
	return []*raft.SnapshotMeta{s.snapshot.describe()}, nil
}

func (s *store) Open(string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	return s.snapshot.describe(), io.NopCloser(bytes.NewReader(s.snapshot.Bytes())), nil
}

func (s *snapshot) describe() *raft.SnapshotMeta {
	s.meta.Size = int64(s.Len())
	return &s.meta
}

func (s *snapshot) ID() string    { return s.meta.ID }
func (s *snapshot) Cancel() error { return nil }

func (s *snapshot) Close() error {
	previous := s.store.snapshot
	if s.isOwn && previous != nil && previous.meta.Index > s.meta.Index {
		return nil // the library's own store lists the newest one first
	}
	s.store.snapshot = s
	last, members := entryID(s.meta.Index, s.meta.Term), toMembers(s.meta.Configuration)
	if previous != nil && previous.meta.ID == s.meta.ID {
		if !s.isOwn {
			s.store.node.ReinstallSnapshot()
		}
		return nil
	}
	if s.store.node.SaveSnapshot(last, &members, s.Bytes()) {
		return nil
	}
	// The library also keeps entries that follow another entry than the snapshot's last. They
	// are appended again, so that the run goes on and shows what they do.
	var kept []*raft.Log
	for e := new(raft.Log); s.store.GetLog(last.Index+uint64(len(kept))+1, e) == nil; e = new(raft.Log) {
		kept = append(kept, e)
	}
	s.store.node.Append(last.Index+1, toEntries(kept)...)
	return nil
}

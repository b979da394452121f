package main

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"wavetank"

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
	node       *wavetank.Node
	snapshot   *snapshot // the newest; nil on a new server that waits to be added
	compacting bool      // the next snapshot is the server's own, not the leader's
}

// loadStore fills a store from the simulator's disk.
//
// BootstrapCluster would write the initial membership as entry 1@1, but the simulator's log starts
// empty. A snapshot at 0@0 holds that membership instead, so both have the same indexes and terms.
func loadStore(n *wavetank.Node) *store {
	memory, disk := raft.NewInmemStore(), &n.Disk
	s := &store{InmemStore: memory, node: n}
	must(memory.SetUint64([]byte(termKey), disk.Term))
	if disk.Vote != "" {
		must(memory.SetUint64([]byte(voteTermKey), disk.Term))
		must(memory.Set([]byte(voteKey), []byte(disk.Vote)))
	}
	base := wavetank.Snapshot{Members: n.Members}
	if disk.Snapshot != nil {
		base = *disk.Snapshot
	}
	if disk.Snapshot != nil || slices.Contains(n.Members.Voters, n.Name) {
		// The configuration index 0 would mean that there is no configuration.
		s.snapshot = s.newSnapshot(base.Last, toConfiguration(base.Members), max(base.Last.Index, 1))
		s.snapshot.Write(wavetank.JoinSnapshot(base.Data, string(base.Extra)))
	}
	must(memory.StoreLogs(toLogs(disk.Entries, base.Last.Index+1)))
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

func (s *store) vote() string {
	if s.number(voteTermKey) != s.number(termKey) {
		return ""
	}
	name, _ := s.Get([]byte(voteKey))
	return string(name)
}

func (s *store) SetUint64(key []byte, value uint64) error {
	if string(key) == termKey && value != s.number(termKey) {
		s.node.Answer.Save(value, "")
	}
	return s.InmemStore.SetUint64(key, value)
}

// Set completes a vote, whose term the library has just written.
func (s *store) Set(key, candidate []byte) error {
	s.node.Answer.Save(s.number(voteTermKey), string(candidate))
	return s.InmemStore.Set(key, candidate)
}

/* ---- log ---- */

func (s *store) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

// StoreLogs also truncates the simulator's log: the library deletes a suffix only to replace it.
// After a restart with an empty log, it can store entries again that its snapshot covers.
func (s *store) StoreLogs(entries []*raft.Log) error {
	after := entries
	for s.snapshot != nil && len(after) > 0 && after[0].Index <= s.snapshot.meta.Index {
		after = after[1:]
	}
	if len(after) > 0 {
		s.node.Answer.Append(after[0].Index, toEntries(after)...)
	}
	return s.InmemStore.StoreLogs(entries)
}

// termAt returns 0 if the term is unknown.
func (s *store) termAt(index uint64) uint64 {
	if s.snapshot != nil && s.snapshot.meta.Index == index {
		return s.snapshot.meta.Term
	}
	var entry raft.Log
	_ = s.GetLog(index, &entry)
	return entry.Term
}

/* ---- snapshots ---- */

// A snapshot is also the sink that the library writes it to.
type snapshot struct {
	bytes.Buffer
	meta  raft.SnapshotMeta
	store *store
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
	continuesLog := s.store.termAt(s.meta.Index) == s.meta.Term &&
		(previous == nil || previous.meta.Index <= s.meta.Index)
	s.store.snapshot = s
	answer, last := s.store.node.Answer, entryID(s.meta.Index, s.meta.Term)
	data, digest := wavetank.SplitSnapshot(s.Bytes())
	if s.store.compacting {
		answer.CompactExtra(last, []byte(digest))
		return nil
	}
	received := &wavetank.Snapshot{Last: last, Members: toMembers(s.meta.Configuration),
		Data: data, Extra: []byte(digest)}
	if continuesLog {
		answer.InstallKeepingLog(received)
		return nil
	}
	// The library also keeps entries that follow another entry than the snapshot's last. They
	// are appended again, so that the run goes on and shows what they do.
	answer.Install(received)
	var kept []*raft.Log
	for index := last.Index + 1; ; index++ {
		entry := new(raft.Log)
		if s.store.GetLog(index, entry) != nil {
			break
		}
		kept = append(kept, entry)
	}
	if len(kept) > 0 {
		answer.Append(last.Index+1, toEntries(kept)...)
	}
	return nil
}

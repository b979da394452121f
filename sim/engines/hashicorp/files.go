package main

// In the mode files, the library has the storage that Consul and Nomad give it: raft-boltdb and its
// own FileSnapshotStore. The store's reports then only show what the library writes there.

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"wavetank"
	"wavetank/goroutines"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

const (
	modeFiles         = "files"
	retainedSnapshots = 2
)

// openStore opens the node's files, and shows what they hold.
func openStore(n *goroutines.Node) *store {
	bolt, err := raftboltdb.NewBoltStore(filepath.Join(n.Folder, "raft.db"))
	must(err)
	s := newStore(n, bolt)
	s.files, err = raft.NewFileSnapshotStoreWithLogger(n.Folder, retainedSnapshots, newLogger(n))
	must(err)
	s.showVote()
	s.showSnapshot()
	for index, _ := bolt.FirstIndex(); index > 0 && index <= s.snapshotIndex(); index++ {
		if e := new(raft.Log); bolt.GetLog(index, e) == nil {
			n.Append(index, toEntries([]*raft.Log{e})...)
		}
	}
	s.showEntriesAfter(s.snapshotIndex())
	return s
}

func (s *store) showVote() {
	var candidate []byte
	if s.number(termKey) == s.number(voteTermKey) {
		candidate, _ = s.Get([]byte(voteKey)) // nil if there is none
	}
	s.saveVote(s.number(termKey), string(candidate))
}

func (s *store) showSnapshot() {
	newestFirst, err := s.files.List()
	if must(err); len(newestFirst) == 0 {
		s.bootstrap()
		return
	}
	meta, file, err := s.files.Open(newestFirst[0].ID)
	must(err)
	last, members := entryID(meta.Index, meta.Term), toMembers(meta.Configuration)
	s.snapshot = s.newSnapshot(last, meta.Configuration, meta.ConfigurationIndex)
	_, err = io.Copy(s.snapshot, file)
	must(cmp.Or(err, file.Close()))
	s.node.SaveSnapshot(last, &members, s.snapshot.Bytes())
}

// checkOlderSnapshot follows the start, in which the library takes an older snapshot if it cannot open
// the newest. If the log does not reach that one, any later step can go wrong, each with another cause.
func (s *server) checkOlderSnapshot() {
	if last := s.raft.LastIndex(); s.store.fallback > 0 {
		wavetank.Always("a node that falls back to an older snapshot has the entries up to the newest",
			last >= s.store.snapshotIndex(), "its last index is ", last)
	}
}

// hasSnapshotFile is false as long as only the initial membership stands in for a snapshot.
func (s *store) hasSnapshotFile() bool { return s.files != nil && s.snapshotIndex() > 0 }

// writeFile gives the snapshot to the FileSnapshotStore, if there is one.
func (s *snapshot) writeFile() error {
	if s.store.files == nil {
		return nil
	}
	sink, err := s.store.createFile(&s.meta)
	if err != nil {
		return err
	}
	s.fileID = sink.ID()
	_, err = sink.Write(s.Bytes())
	return cmp.Or(err, sink.Close())
}

// createFile avoids a name that is taken. The store puts the millisecond into it, and the library's
// clock can stand still between two copies of one snapshot.
func (s *store) createFile(m *raft.SnapshotMeta) (raft.SnapshotSink, error) {
	for clock := &s.node.Clock; ; clock.Elapsed += time.Millisecond {
		name := fmt.Sprintf("%d-%d-%d", m.Term, m.Index, time.Now().UnixMilli())
		if _, err := os.Stat(filepath.Join(s.node.Folder, "snapshots", name)); err != nil {
			return s.files.Create(m.Version, m.Index, m.Term, m.Configuration, m.ConfigurationIndex,
				&transport{})
		}
	}
}

func (s *store) close() {
	if bolt, isFile := s.database.(io.Closer); isFile {
		must(bolt.Close())
	}
}

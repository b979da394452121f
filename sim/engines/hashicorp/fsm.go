package main

import (
	"io"

	"wavetank"

	"github.com/hashicorp/raft"
)

// An application is the library's FSM, and also its snapshot. It keeps a running hash of the
// commands and reports each call. The simulator's own application executes the commands.
type application struct {
	store   *store
	applied uint64 // the last command or configuration since the last Restore
	digest  string
	state   []byte // the simulator's data for the snapshot that is being taken
}

func (a *application) Apply(entry *raft.Log) any {
	a.applied, a.digest = entry.Index, wavetank.NextDigest(a.digest, entry.Data)
	a.store.node.Answer.Applied(entryID(entry.Index, entry.Term), entry.Data, a.digest)
	return nil
}

func (a *application) StoreConfiguration(index uint64, _ raft.Configuration) { a.applied = index }

// Restore is not told an index. The library continues after the store's newest snapshot.
func (a *application) Restore(snapshot io.ReadCloser) error {
	joined, err := io.ReadAll(snapshot)
	data, digest := wavetank.SplitSnapshot(joined)
	a.applied, a.digest = 0, digest
	a.store.node.Answer.Restored(a.store.snapshot.meta.Index, data, digest)
	return err
}

func (a *application) Snapshot() (raft.FSMSnapshot, error) { return a, nil }
func (a *application) Release()                            {}

// Persist leaves the sink open, because the library closes it.
func (a *application) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(wavetank.JoinSnapshot(a.state, a.digest))
	return err
}

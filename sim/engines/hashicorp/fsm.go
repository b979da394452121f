package main

import (
	"cmp"
	"io"

	"github.com/hashicorp/raft"
)

// An application is the library's FSM, and also its snapshot. It reports each call.
type application struct {
	store   *store
	applied uint64 // the last command or configuration since the last Restore
	state   []byte // the simulator's data for the snapshot that is being taken
	stateAt uint64 // its last entry
}

func (a *application) Apply(entry *raft.Log) any {
	a.applied = entry.Index
	a.store.node.Apply(entry.Index, entry.Term, entry.Data)
	return nil
}

func (a *application) StoreConfiguration(index uint64, _ raft.Configuration) { a.applied = index }

// The library has a path of its own for an FSM with ApplyBatch, and one for an FSM that has neither
// that nor StoreConfiguration. These modes choose them.
const modeBatching, modePlain = "batching_fsm", "plain_fsm"

func (a *application) asFSM() raft.FSM {
	if a.store.node.Mode(modeBatching) {
		return batchingApplication{a}
	} else if a.store.node.Mode(modePlain) {
		return struct{ raft.FSM }{a}
	}
	return a
}

type batchingApplication struct{ *application }

func (a batchingApplication) ApplyBatch(entries []*raft.Log) []any {
	for _, entry := range entries {
		if a.applied = entry.Index; entry.Type == raft.LogCommand {
			a.Apply(entry)
		}
	}
	return make([]any, len(entries))
}

// Restore is not told an index. The library continues after the store's newest snapshot, or
// after an older one if it could not open that.
func (a *application) Restore(snapshot io.ReadCloser) error {
	data, err := io.ReadAll(snapshot)
	a.applied = 0
	a.store.node.Restore(cmp.Or(a.store.fallback, a.store.snapshotIndex()), data)
	return err
}

// Snapshot fails if more was applied while a goroutine was stopped, because state is then too old.
func (a *application) Snapshot() (raft.FSMSnapshot, error) {
	if a.applied != a.stateAt {
		return nil, errOtherEntry
	}
	return a, nil
}

func (a *application) Release() {}

// Persist leaves the sink open, because the library closes it.
func (a *application) Persist(sink raft.SnapshotSink) error {
	sink.(*snapshot).isOwn = true
	_, err := sink.Write(a.state)
	return err
}

package main

import (
	"io"

	"github.com/hashicorp/raft"
)

// An application is the library's FSM, and also its snapshot. It stands in for the simulator's
// application, which executes the commands.
type application struct {
	applied uint64 // the last command or configuration since the last Restore
	state   []byte // for the snapshot that is being taken
}

func (a *application) Apply(entry *raft.Log) any {
	a.applied = entry.Index
	return nil
}

func (a *application) StoreConfiguration(index uint64, _ raft.Configuration) { a.applied = index }

func (a *application) Restore(snapshot io.ReadCloser) error {
	a.applied = 0
	_, err := io.Copy(io.Discard, snapshot)
	return err
}

func (a *application) Snapshot() (raft.FSMSnapshot, error) { return a, nil }
func (a *application) Release()                            {}

// Persist leaves the sink open, because the library closes it.
func (a *application) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(a.state)
	return err
}

package main

import (
	"wavetank"
	"wavetank/goroutines"

	"github.com/hashicorp/raft"
)

// recoverCluster does what Consul and Nomad do when they find a peers.json. The library replays its
// whole log, and replaces it with a snapshot that has the given members.
func recoverCluster(n *goroutines.Node, members wavetank.Members) (wavetank.EntryID,
	wavetank.Members, error) {
	s := loadStore(n)
	if n.Disk.Snapshot == nil && s.snapshot != nil {
		// The library rejects the snapshot at 0@0 here, which stands for BootstrapCluster. That
		// would also have written a term, by which the library knows that it has some state.
		s.snapshot = nil
		must(s.database.SetUint64([]byte(termKey), max(n.Disk.Term, 1)))
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(n.Name)
	config.Logger = newLogger(n)
	snapshots := &recoveredSnapshots{store: s}
	err := raft.RecoverCluster(config, &replay{application{store: s}}, s, s, snapshots,
		newTransport(n), toConfiguration(members))
	if err != nil {
		return wavetank.EntryID{}, members, err
	}
	meta := snapshots.made.meta
	if s.GetLog(meta.Index, new(raft.Log)) == nil {
		panic("RecoverCluster has left entries in the log")
	}
	return entryID(meta.Index, meta.Term), toMembers(meta.Configuration), nil
}

// A replay is the FSM during a recovery. The simulator makes the data of its snapshot.
type replay struct{ application }

func (r *replay) Snapshot() (raft.FSMSnapshot, error) { return r, nil }
func (r *replay) Persist(raft.SnapshotSink) error     { return nil }

// recoveredSnapshots keeps the new snapshot in memory, because the simulator writes it.
type recoveredSnapshots struct {
	*store
	made *snapshot
}

type unsavedSink struct{ *snapshot }

func (unsavedSink) Close() error { return nil }

func (r *recoveredSnapshots) Create(_ raft.SnapshotVersion, index, term uint64,
	c raft.Configuration, since uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	r.made = r.newSnapshot(entryID(index, term), c, since)
	return unsavedSink{r.made}, nil
}

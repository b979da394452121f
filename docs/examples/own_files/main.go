// An adapter for a library that keeps its own files. It replaces main.go of the template goroutines.
package main

import (
	"engine/raft"
	"wavetank"
	"wavetank/goroutines"
)

func main() {
	goroutines.Run(wavetank.About{Name: "my_raft", Version: "0.1", Reset: true,
		Can: []string{"own_files"}, StorageErrors: true}, start)
}

type server struct{ raft *raft.Raft }

func start(n *goroutines.Node) server {
	applied := make(chan raft.Applied)
	r, err := raft.Open(raft.Config{
		Name: n.Name, Voters: n.Members.Voters,
		ElectionMin: n.ElectionMin, ElectionMax: n.ElectionMax, Heartbeat: n.HeartbeatEvery,
		Call: n.Call, Applied: applied,
	}, n.Folder)
	if err != nil {
		panic(err)
	}
	goroutines.Handle(n, r.RequestVote)
	goroutines.Handle(n, r.AppendEntries)
	goroutines.Handle(n, r.InstallSnapshot)
	go apply(n, applied)
	return server{r}
}

func (s server) Stored() wavetank.Disk {
	stored := s.raft.Stored()
	last := wavetank.EntryID{Index: stored.Snapshot.Index, Term: stored.Snapshot.Term}
	disk := wavetank.Disk{Term: stored.Term, Vote: stored.Vote,
		Snapshot: &wavetank.Snapshot{Last: last, Data: stored.Snapshot.Data}}
	for _, e := range stored.Log {
		disk.Entries = append(disk.Entries, wavetank.Entry{Term: e.Term, Data: e.Command})
	}
	return disk
}

func apply(n *goroutines.Node, applied <-chan raft.Applied) {
	for next := range applied {
		if next.Snapshot != nil {
			n.Restore(next.Index, next.Snapshot)
		} else {
			n.Apply(next.Index, next.Term, next.Command)
		}
	}
}

func (s server) Status() wavetank.State {
	status := s.raft.Status()
	return wavetank.State{Role: wavetank.Role(status.Role), Term: status.Term, Commit: status.Commit}
}

func (s server) Propose(command []byte) error {
	if !s.raft.Propose(command) {
		return wavetank.NotLeader
	}
	return nil
}

func (s server) Snapshot(index uint64, data []byte) error { return s.raft.Compact(index, data) }

func (s server) Stop() { s.raft.Stop() }

// The small Raft of the folder raft/ in Wavetank's simulator. Put your library in its place: what
// is to be changed is this file. README.md says how to run it.
package main

import (
	"fmt"

	"engine/raft"
	"wavetank"
	"wavetank/goroutines"
)

// The library's messages have the thesis's field names. For another name, add an argument such as
// goroutines.Name("LeaderCommit", "Committed").
func main() {
	goroutines.Run(wavetank.About{
		Name: "my_raft", Version: "0.1", BlockingWrites: true, StorageErrors: true,
		Reset: true, // remove this if your Raft has global state, or goroutines that outlive Stop
	}, start)
}

// A server is one node that runs. It is also the library's storage.
type server struct {
	node *goroutines.Node
	raft *raft.Raft
}

// The node starts, for the first time or after a crash, with what its disk holds.
func start(n *goroutines.Node) *server {
	if err := n.ReadError("the start"); err != nil { // this library reads only here
		panic(err)
	}
	stored := raft.Stored{Term: n.Disk.Term, Vote: n.Disk.Vote}
	last, data := n.StoredSnapshot()
	stored.Snapshot = raft.Snapshot{Index: last.Index, Term: last.Term, Data: data}
	for _, e := range n.Disk.Entries {
		stored.Log = append(stored.Log, raft.Entry{Term: e.Term, Command: e.Data})
	}
	s := &server{node: n}
	applied := make(chan raft.Applied)
	s.raft = raft.Start(raft.Config{
		Name: n.Name, Voters: n.Members.Voters,
		ElectionMin: n.ElectionMin, ElectionMax: n.ElectionMax, Heartbeat: n.HeartbeatEvery,
		Call: n.Call, Storage: raft.StopOnError(s), Applied: applied,
	}, stored)
	goroutines.Handle(n, s.raft.RequestVote)
	goroutines.Handle(n, s.raft.AppendEntries)
	goroutines.Handle(n, s.raft.InstallSnapshot)
	go s.apply(applied)
	return s
}

// apply passes on what the library gives to its state machine.
func (s *server) apply(applied <-chan raft.Applied) {
	for next := range applied {
		if next.Snapshot != nil {
			s.node.Restore(next.Index, next.Snapshot)
		} else {
			s.node.Apply(next.Index, next.Term, next.Command)
		}
	}
}

func (s *server) Status() wavetank.State {
	status := s.raft.Status()
	return wavetank.State{Role: wavetank.Role(status.Role), Term: status.Term, Commit: status.Commit}
}

// StatusText is any text, which the debugger shows for `:print n1`.
func (s *server) StatusText() string { return fmt.Sprintf("%+v", s.raft.Status()) }

func (s *server) Propose(command []byte) error {
	if !s.raft.Propose(command) {
		return wavetank.NotLeader
	}
	return nil
}

// Wavetank decides when to take a snapshot. Its data must return unchanged.
func (s *server) Snapshot(index uint64, data []byte) error { return s.raft.Compact(index, data) }

func (s *server) Stop() { s.raft.Stop() }

// The library calls the remaining methods to write. Each returns when the write is durable or has failed.

func (s *server) SaveVote(term uint64, vote string) error {
	return s.node.Write(func() { s.node.SaveVote(term, vote) })
}

func (s *server) SaveEntries(first uint64, entries []raft.Entry) error {
	return s.node.Write(func() { s.append(first, entries) })
}

func (s *server) append(first uint64, entries []raft.Entry) {
	var converted []wavetank.Entry
	for _, e := range entries {
		converted = append(converted, wavetank.Entry{Term: e.Term, Data: e.Command})
	}
	s.node.Append(first, converted...)
}

func (s *server) SaveSnapshot(snapshot raft.Snapshot) error {
	last := wavetank.EntryID{Index: snapshot.Index, Term: snapshot.Term}
	return s.node.Write(func() { s.node.SaveSnapshot(last, nil, snapshot.Data) })
}

package main

import (
	"io"
	"time"

	"github.com/hashicorp/raft"
)

// The transport has no defaults for these.
const poolSize, callTimeout = 3, 10 * time.Second

type hashicorp struct{ *raft.Raft }

// No trial is long enough for a snapshot.
type noState struct{}

func (noState) Apply(*raft.Log) any                 { return nil }
func (noState) Snapshot() (raft.FSMSnapshot, error) { panic("a snapshot is taken") }
func (noState) Restore(io.ReadCloser) error         { panic("a snapshot is restored") }

func startHashicorp(self int, hosts []string) server {
	config, store, snapshots := raft.DefaultConfig(), raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	config.LocalID, config.LogOutput = raft.ServerID(hosts[self]), io.Discard
	transport := must(raft.NewTCPTransport(hosts[self]+peerPort, nil, poolSize, callTimeout, io.Discard))
	var members raft.Configuration
	for _, host := range hosts {
		members.Servers = append(members.Servers,
			raft.Server{ID: raft.ServerID(host), Address: raft.ServerAddress(host + peerPort)})
	}
	must(0, raft.BootstrapCluster(config, store, store, snapshots, transport, members))
	return hashicorp{must(raft.NewRaft(config, noState{}, store, store, snapshots, transport))}
}

func (h hashicorp) leads() bool  { return h.State() == raft.Leader }
func (h hashicorp) write() error { return h.Apply([]byte("add 1"), 0).Error() }

func (h hashicorp) status() (term, commit, applied uint64) {
	return h.CurrentTerm(), h.CommitIndex(), h.AppliedIndex()
}

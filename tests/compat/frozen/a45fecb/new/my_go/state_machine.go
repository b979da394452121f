package main

import (
	"engine/raft"
	"wavetank"
)

// A stateMachine keeps a running hash of the commands, and reports each call of the library to
// Wavetank. With your own state machine, report a hash of its state.
type stateMachine struct {
	node    *wavetank.Node
	digest  string
	history map[uint64]string // by index, because Wavetank may ask for a snapshot of an earlier state
}

func newStateMachine(n *wavetank.Node) *stateMachine {
	return &stateMachine{node: n, digest: wavetank.InitialDigest, history: map[uint64]string{}}
}

func (m *stateMachine) Apply(entry raft.ID, command []byte) {
	if command != nil {
		m.digest = wavetank.NextDigest(m.digest, command)
	}
	m.history[entry.Index] = m.digest
	m.node.Answer.Applied(wavetank.EntryID(entry), command, m.digest)
}

func (m *stateMachine) Restore(s raft.Snapshot) {
	var data []byte
	data, m.digest = wavetank.SplitSnapshot(s.Data)
	m.node.Answer.Restored(s.Last.Index, data, m.digest)
}

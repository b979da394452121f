package main

import (
	"maps"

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
	return &stateMachine{node: n, digest: wavetank.InitialDigest, history: map[uint64]string{0: wavetank.InitialDigest}}
}

func (m *stateMachine) Apply(entry raft.ID, command []byte) {
	if command != nil {
		m.digest = wavetank.NextDigest(m.digest, command)
	}
	m.history[entry.Index] = m.digest
	m.node.Answer.Applied(wavetank.EntryID(entry), command, m.digest)
}

// Snapshot returns the state after index, and forgets the earlier ones. The history can have gaps,
// because a library need not apply an entry without a command.
func (m *stateMachine) Snapshot(index uint64) string {
	for index > 0 && m.history[index] == "" {
		index--
	}
	maps.DeleteFunc(m.history, func(earlier uint64, _ string) bool { return earlier < index })
	return m.history[index]
}

func (m *stateMachine) Restore(s raft.Snapshot) {
	var data []byte
	data, m.digest = wavetank.SplitSnapshot(s.Data)
	m.history = map[uint64]string{s.Last.Index: m.digest}
	m.node.Answer.Restored(s.Last.Index, data, m.digest)
}

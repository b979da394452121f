// Package raftapi has the names that the adapter expects from the skeleton.
package raftapi

type ApplyMsg struct {
	CommandValid, SnapshotValid bool
	CommandIndex, SnapshotIndex int
	Command                     interface{}
	Snapshot                    []byte
}

type Peer interface{ GetState() (int, bool) }

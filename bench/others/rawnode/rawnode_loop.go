// Command rawnode commits commands one at a time on three etcd RawNodes with MemoryStorage,
// and prints commands per CPU second as JSON. It has no clock, latency or invariant checks.
//
//	rawnode COMMANDS
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"syscall"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A short log keeps the garbage collector's work small.
const compactEvery, trailing = 64, 16

type node struct {
	*raft.RawNode
	storage *raft.MemoryStorage
	counter int
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func newNode(id uint64) *node {
	storage := raft.NewMemoryStorage()
	must(storage.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{
		Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &pb.ConfState{Voters: []uint64{1, 2, 3}},
	}}))
	raw, err := raft.NewRawNode(&raft.Config{
		ID: id, Storage: storage, ElectionTick: 10, HeartbeatTick: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 16,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	must(err)
	return &node{RawNode: raw, storage: storage}
}

// step handles one Ready of each node, and reports whether there was any.
func step(nodes []*node) (progressed bool) {
	for _, n := range nodes {
		if !n.HasReady() {
			continue
		}
		progressed = true
		ready := n.Ready()
		if !raft.IsEmptyHardState(ready.HardState) {
			must(n.storage.SetHardState(ready.HardState))
		}
		must(n.storage.Append(ready.Entries))
		for _, message := range ready.Messages {
			must(nodes[message.GetTo()-1].Step(message))
		}
		for _, entry := range ready.CommittedEntries {
			if len(entry.Data) > 0 {
				n.counter++
			}
			if entry.GetIndex()%compactEvery == 0 {
				must(n.storage.Compact(entry.GetIndex() - trailing))
			}
		}
		n.Advance(ready)
	}
	return progressed
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

func main() {
	commands, err := strconv.Atoi(os.Args[len(os.Args)-1])
	must(err)
	nodes := []*node{newNode(1), newNode(2), newNode(3)}
	leader := nodes[0]
	must(leader.Campaign())
	for step(nodes) {
	}

	command := []byte("add 1")
	start := cpuSeconds()
	for done := range commands {
		must(leader.Propose(command))
		for leader.counter == done {
			if !step(nodes) {
				log.Fatal("the command was not applied")
			}
		}
	}
	fmt.Printf("{\"commands_per_s\":%.0f}\n", float64(commands)/(cpuSeconds()-start))
}

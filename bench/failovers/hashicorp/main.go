// Command hashicorp times failovers of hashicorp/raft in real time, with its default settings and
// its transport in memory. For each it prints the milliseconds, and the rise of the term.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

type node struct {
	raft      *raft.Raft
	transport *raft.InmemTransport
}

type election struct {
	winner node
	at     time.Time
}

func start(elections chan<- election) []node {
	nodes := make([]node, 3)
	var members raft.Configuration
	for i := range nodes {
		var address raft.ServerAddress
		address, nodes[i].transport = raft.NewInmemTransport("")
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(address), Address: address})
	}
	for i, n := range nodes {
		for _, other := range nodes {
			n.transport.Connect(other.transport.LocalAddr(), other.transport)
		}
		config, store := raft.DefaultConfig(), raft.NewInmemStore()
		config.LocalID, config.LogOutput = members.Servers[i].ID, io.Discard
		var err error
		n.raft, err = raft.NewRaft(config, &raft.MockFSM{}, store, store, raft.NewDiscardSnapshotStore(), n.transport)
		if err == nil {
			err = n.raft.BootstrapCluster(members).Error()
		}
		if err != nil {
			log.Fatal(err)
		}
		nodes[i] = n
		go func() {
			for leads := range n.raft.LeaderCh() {
				if leads {
					elections <- election{n, time.Now()}
				}
			}
		}()
	}
	return nodes
}

// failOver returns false if the first leader has not lasted, as can happen on a busy machine.
func failOver() bool {
	elections := make(chan election, 64)
	nodes := start(elections)
	for _, n := range nodes {
		defer n.raft.Shutdown()
	}
	old := (<-elections).winner
	time.Sleep(5*time.Second + rand.N(1500*time.Millisecond))
	if len(elections) > 0 || old.raft.State() != raft.Leader {
		return false
	}
	term, crashed := old.raft.CurrentTerm(), time.Now()
	old.transport.DisconnectAll()
	for _, n := range nodes {
		n.transport.Disconnect(old.transport.LocalAddr())
	}
	old.raft.Shutdown()
	next := <-elections
	fmt.Println(next.at.Sub(crashed).Milliseconds(), next.winner.raft.CurrentTerm()-term)
	return true
}

func main() {
	count := flag.Int("failovers", 300, "how many to time")
	flag.Parse()
	var all sync.WaitGroup
	for range *count {
		time.Sleep(200 * time.Millisecond)
		all.Go(func() {
			for range 5 {
				if failOver() {
					return
				}
			}
			log.Fatal("no leader lasts; is the machine too busy?")
		})
	}
	all.Wait()
}

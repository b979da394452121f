// Command server is one server of upgrade_test.go, with the library's TCP transport and DefaultConfig.
// It builds with v1.6.0 and with v1.7.3, and prints "committed" for each write that it gets through.
//
//	server POSITION pre_vote|no_pre_vote ADDRESS...
package main

import (
	"fmt"
	"io"
	"os"
	"reflect"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	addresses := os.Args[3:]
	own := addresses[must(strconv.Atoi(os.Args[1]))]
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = raft.ServerID(own), io.Discard
	if os.Args[2] == "no_pre_vote" { // v1.6.0 has no such field
		reflect.ValueOf(config).Elem().FieldByName("PreVoteDisabled").SetBool(true)
	}
	var members raft.Configuration
	for _, address := range addresses {
		members.Servers = append(members.Servers,
			raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)})
	}
	store := raft.NewInmemStore()
	transport := must(raft.NewTCPTransport(own, nil, 3, 10*time.Second, io.Discard))
	r := must(raft.NewRaft(config, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), transport))
	must(0, r.BootstrapCluster(members).Error())
	for range time.Tick(100 * time.Millisecond) {
		if r.Apply([]byte("write"), time.Second).Error() == nil {
			fmt.Println("committed")
		}
	}
}

package main

import (
	"bytes"
	"errors"
	"io"

	"wavetank/goroutines"

	"github.com/hashicorp/raft"
)

// fieldNames lists where the library's messages differ from the thesis.
var fieldNames = []goroutines.Option{
	goroutines.Name("VoteGranted", "Granted"),
	goroutines.Name("PrevLogIndex", "PrevLogEntry"),
	goroutines.Name("LeaderCommit", "LeaderCommitIndex"),
	goroutines.Name("LastIncludedIndex", "snapshotRequest.LastLogIndex"),
	goroutines.Name("LastIncludedTerm", "snapshotRequest.LastLogTerm"),
}

// A snapshotRequest has the data that the library streams after its request.
type snapshotRequest struct {
	raft.InstallSnapshotRequest
	Snapshot []byte
}

// In this mode, heartbeats wait for the library's main goroutine like all other requests.
const modeNoFastPath = "no_fast_path"

// A transport is the library's raft.Transport. Each node's name is its ID and its address.
type transport struct {
	node     *goroutines.Node
	incoming chan raft.RPC
	fastPath func(raft.RPC) // handles a heartbeat beside the library's main goroutine
	// It is called after each InstallSnapshot that has succeeded.
	installed func()
}

func newTransport(n *goroutines.Node) *transport {
	t := &transport{node: n, incoming: make(chan raft.RPC)}
	handle[raft.AppendEntriesRequest, raft.AppendEntriesResponse](t)
	handle[raft.RequestVoteRequest, raft.RequestVoteResponse](t)
	handle[raft.RequestPreVoteRequest, raft.RequestPreVoteResponse](t)
	handle[raft.TimeoutNowRequest, raft.TimeoutNowResponse](t)
	goroutines.Handle(n, func(r *snapshotRequest, reply *raft.InstallSnapshotResponse) error {
		err := serve(t, &r.InstallSnapshotRequest, bytes.NewReader(r.Snapshot), reply)
		if reply.Success {
			t.installed()
		}
		return err
	})
	return t
}

func handle[Request, Reply any](t *transport) {
	goroutines.Handle(t.node, func(r *Request, reply *Reply) error { return serve(t, r, nil, reply) })
}

func serve[Reply any](t *transport, request any, data io.Reader, reply *Reply) error {
	responses := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: request, Reader: data, RespChan: responses}
	if isHeartbeat(request) && !t.node.Mode(modeNoFastPath) {
		t.fastPath(rpc)
	} else {
		t.incoming <- rpc
	}
	response := <-responses
	if typed, ok := response.Response.(*Reply); ok {
		*reply = *typed
	}
	return response.Error
}

func isHeartbeat(request any) bool {
	r, appends := request.(*raft.AppendEntriesRequest)
	return appends && r.PrevLogEntry == 0 && len(r.Entries) == 0 && r.LeaderCommitIndex == 0
}

func (t *transport) Consumer() <-chan raft.RPC     { return t.incoming }
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.node.Name) }

func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

func (t *transport) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler offers the fast path, which the library's TCP transport always takes.
func (t *transport) SetHeartbeatHandler(handler func(raft.RPC)) { t.fastPath = handler }

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress,
	request *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) error {
	return t.node.Call(string(to), request, reply)
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	return t.node.Call(string(to), request, reply)
}

func (t *transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse) error {
	return t.node.Call(string(to), request, reply)
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress,
	request *raft.TimeoutNowRequest, reply *raft.TimeoutNowResponse) error {
	return t.node.Call(string(to), request, reply)
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress,
	request *raft.InstallSnapshotRequest, reply *raft.InstallSnapshotResponse, data io.Reader) error {
	if request.LastLogIndex == 0 { // it is loadStore's, so the library itself would have none to send
		return errors.New("no snapshots found")
	}
	snapshot, err := io.ReadAll(data)
	must(err)
	return t.node.Call(string(to), &snapshotRequest{*request, snapshot}, reply)
}

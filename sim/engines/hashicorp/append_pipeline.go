package main

import (
	"cmp"
	"runtime"
	"time"

	"wavetank/goroutines"

	"github.com/hashicorp/raft"
)

const inFlightMax = 256 // the highest pipeline_max

// A pipeline sends AppendEntries to one peer without waiting, and returns the results in order.
type pipeline struct {
	node     *goroutines.Node
	to       raft.ServerID
	inFlight chan pipelinedCall
	results  chan raft.AppendFuture
	ended    chan struct{} // closed by forward
	closed   chan struct{}
	room     int // for further calls after a failure
}

// AppendEntriesPipeline treats pipeline_max as the library's TCP transport treats MaxRPCsInFlight.
func (t *transport) AppendEntriesPipeline(to raft.ServerID,
	_ raft.ServerAddress) (raft.AppendPipeline, error) {
	limit := min(cmp.Or(t.node.Limits["pipeline_max"], inFlightMax), inFlightMax)
	if limit < 2 {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	// Two calls are outside the channel: forward waits for one, and the sender blocks with one.
	p := &pipeline{node: t.node, to: to, inFlight: make(chan pipelinedCall, limit-2),
		results: make(chan raft.AppendFuture), ended: make(chan struct{}), closed: make(chan struct{}),
		room: int(limit) - 1}
	go p.forward()
	return p, nil
}

// forward passes on the results up to the first failure, after which the library reads no more.
func (p *pipeline) forward() {
	defer close(p.ended)
	for c := range p.inFlight {
		failed := c.Error() != nil || !c.Response().Success
		select {
		case p.results <- c:
		case <-p.closed:
			return
		}
		if failed {
			return
		}
	}
}

func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest,
	reply *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	c := pipelinedCall{p.node.Begin(string(p.to), request, reply), time.Now(), request, reply}
	select {
	case p.inFlight <- c:
		return c, nil
	case <-p.ended:
	}
	// The TCP transport goes on until its results fill a channel, and then blocks. An earlier error
	// would make the library give up a transfer.
	if p.room == 0 {
		return nil, raft.ErrPipelineShutdown
	}
	p.room--
	runtime.Gosched() // as a write to a socket does; the library reads the failure meanwhile
	return c, nil
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.results }

func (p *pipeline) Close() error {
	close(p.closed)
	close(p.inFlight)
	return nil
}

type pipelinedCall struct {
	call    *goroutines.Call
	start   time.Time
	request *raft.AppendEntriesRequest
	reply   *raft.AppendEntriesResponse
}

func (c pipelinedCall) Error() error                          { return c.call.Wait() }
func (c pipelinedCall) Start() time.Time                      { return c.start }
func (c pipelinedCall) Request() *raft.AppendEntriesRequest   { return c.request }
func (c pipelinedCall) Response() *raft.AppendEntriesResponse { return c.reply }

package main

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"wavetank"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// A transport turns each of the library's blocking calls into a request and a reply message.
type transport struct {
	node     *wavetank.Node
	incoming chan raft.RPC
	outgoing []wavetank.Message
	waiting  []*call
	closed   bool

	lastCall    uint64
	roundTrip   map[string]time.Duration // of each peer's latest AppendEntries, even a late one
	match       map[string]uint64        // each peer's latest acknowledgment
	preVoteTerm uint64                   // of the latest PreVote that was sent
}

// A header precedes the library's request or reply. A reply repeats Call and SentAt.
type header struct {
	Call     uint64
	SentAt   time.Duration
	Error    string
	Snapshot []byte
}

type call struct {
	header
	to             string
	request, reply any
	done           chan struct{}
	err            error
}

func (c *call) finish(err error) {
	c.err = err
	close(c.done)
}

// Error waits until the call has ended.
func (c *call) Error() error {
	<-c.done
	return c.err
}

var (
	msgpack = func() (h *codec.MsgpackHandle) {
		h = new(codec.MsgpackHandle)
		h.StructToArray = true
		return h
	}()
	encoder = codec.NewEncoder(nil, msgpack)
	decoder = codec.NewDecoder(nil, msgpack)
)

func newTransport(n *wavetank.Node) *transport {
	return &transport{node: n, incoming: make(chan raft.RPC),
		lastCall:  n.Seed, // differs at each boot, so a reply from before a restart fits no call
		roundTrip: map[string]time.Duration{}, match: map[string]uint64{}}
}

func (t *transport) begin(to raft.ServerID, request, reply any, snapshot []byte) *call {
	t.lastCall++
	c := &call{header: header{Call: t.lastCall, SentAt: t.node.Now(), Snapshot: snapshot},
		to: string(to), request: request, reply: reply, done: make(chan struct{})}
	if t.closed {
		// A leadership transfer retries without a pause, and would starve the other goroutines.
		time.Sleep(time.Millisecond)
		c.finish(raft.ErrTransportShutdown)
		return c
	}
	t.waiting = append(t.waiting, c)
	t.send(c.to, &c.header, request, request)
	return c
}

func (t *transport) send(to string, h *header, body, request any) {
	m := toMessage(body, request)
	m.To = to
	encoder.ResetBytes(&m.Raw)
	encoder.MustEncode(h)
	encoder.MustEncode(body)
	t.outgoing = append(t.outgoing, m)
}

// flush reports the new messages in the order of their receivers.
func (t *transport) flush(a *wavetank.Answer) {
	slices.SortStableFunc(t.outgoing, func(x, y wavetank.Message) int {
		return cmp.Compare(t.node.ID(x.To), t.node.ID(y.To))
	})
	for _, m := range t.outgoing {
		a.Send(m)
	}
	t.outgoing = t.outgoing[:0]
}

func (t *transport) receive(m *wavetank.Message) error {
	var h header
	decoder.ResetBytes(m.Raw)
	decoder.MustDecode(&h)
	if request := newRequest(m.Type); request != nil {
		decoder.MustDecode(request)
		t.serve(m.From, &h, request)
		return nil
	}
	if m.Type == "AppendEntriesReply" {
		t.roundTrip[m.From] = t.node.Now() - h.SentAt
	}
	i := slices.IndexFunc(t.waiting, func(c *call) bool { return c.Call == h.Call })
	if i < 0 {
		return errors.New("its call has already ended")
	}
	c := t.waiting[i]
	t.waiting = slices.Delete(t.waiting, i, i+1)
	decoder.MustDecode(c.reply)
	if reply, ok := c.reply.(*raft.AppendEntriesResponse); ok {
		t.match[c.to] = cmp.Or(matched(c.request.(*raft.AppendEntriesRequest), reply), t.match[c.to])
	}
	if h.Error != "" {
		c.finish(errors.New(h.Error))
	} else {
		c.finish(nil)
	}
	return nil
}

func (t *transport) serve(from string, h *header, request any) {
	replies := make(chan raft.RPCResponse, 1)
	t.incoming <- raft.RPC{Command: request, Reader: bytes.NewReader(h.Snapshot), RespChan: replies}
	reply := <-replies
	h.Snapshot = nil
	if reply.Error != nil {
		h.Error = reply.Error.Error()
	}
	t.send(from, h, reply.Response, request)
}

// failOverdueCalls ends the calls that have waited for two round trips. The simulator does not
// retransmit as TCP does, so a long fixed timeout would silence a link after each lost message.
// A round trip can take no time in a scenario, so each call gets at least a heartbeat interval.
func (t *transport) failOverdueCalls() {
	t.waiting = slices.DeleteFunc(t.waiting, func(c *call) bool {
		timeout := max(min(2*t.roundTrip[c.to], t.node.ElectionMax), t.node.HeartbeatEvery)
		overdue := t.node.Now()-c.SentAt >= timeout
		if overdue {
			c.finish(os.ErrDeadlineExceeded)
		}
		return overdue
	})
}

func (t *transport) close() {
	for _, c := range t.waiting {
		c.finish(raft.ErrTransportShutdown)
	}
	t.waiting, t.closed = nil, true
}

// furthest returns the first of the peers that have acknowledged the most.
func (t *transport) furthest(peers []string) string {
	return slices.MaxFunc(peers, func(x, y string) int { return cmp.Compare(t.match[x], t.match[y]) })
}

/* ---- raft.Transport ---- */

func (t *transport) Consumer() <-chan raft.RPC     { return t.incoming }
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.node.Name) }

func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

func (t *transport) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler declines the optional fast path, which bypasses a busy main goroutine.
func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress,
	request *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) error {
	return t.begin(to, request, reply, nil).Error()
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	return t.begin(to, request, reply, nil).Error()
}

func (t *transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse) error {
	t.preVoteTerm = request.Term
	return t.begin(to, request, reply, nil).Error()
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress,
	request *raft.TimeoutNowRequest, reply *raft.TimeoutNowResponse) error {
	return t.begin(to, request, reply, nil).Error()
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress,
	request *raft.InstallSnapshotRequest, reply *raft.InstallSnapshotResponse, data io.Reader) error {
	snapshot, err := io.ReadAll(data)
	must(err)
	return t.begin(to, request, reply, snapshot).Error()
}

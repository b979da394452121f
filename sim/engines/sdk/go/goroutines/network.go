package goroutines

// This file turns each blocking call into two messages, a request and a reply. Both carry a header
// and the library's own value. The caller's goroutine waits until a later input brings the reply.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"time"

	"wavetank"
)

// A call fails at the latest after this many of the longest election timeouts.
const callTimeoutsMax = 20

type network struct {
	names    *vocabulary
	handlers map[uint64]func(from string, h header, body *decoder) error // by the ID of a type
	calls    []*Call                                                     // the open ones, oldest first
	outbox   []outgoing
	lastCall uint64
	handling int // the handlers of Handle that have not returned
	serving  int // the same, with those of Listen
	closed   bool

	slowestReply time.Duration // so far, even a late one

	// What the messages show.
	roundTrip   map[string]time.Duration // of each peer's latest AppendEntries, even a late one
	match       map[string]uint64        // each peer's latest acknowledgment
	preVoteTerm uint64                   // of the latest PreVote that was sent
	appendTerm  uint64                   // of the latest AppendEntries that was sent
	sentCommit  uint64                   // its commit index
	heard       leadership               // in this call of the simulator
	rivalTerms  []uint64                 // in which it has heard another leader; a message may still be waiting
	hasVoted    bool                     // in this call, also for itself
	votes       []string                 // the peers that have granted their vote in votesTerm
	offered     []wavetank.EntryID       // the snapshots that leaders have sent
	votesTerm   uint64
	hasNewVote  bool
}

type outgoing struct {
	wavetank.Message
	call wavetank.CallPart
}

type leadership struct {
	leader string
	term   uint64
}

// A header precedes the library's value. A reply repeats call and sentAt.
type header struct {
	call    uint64 // 0 for a message that needs no reply
	sentAt  time.Duration
	typeID  uint64
	isReply bool
	isBeat  bool   // a leader's request of an unknown type, which may be its heartbeat
	problem string // the handler's error

	isPipelined bool // only the sender knows this
}

func newNetwork(n *wavetank.Node, names *vocabulary) network {
	isMixed = n.Mixed
	return network{names: names, handlers: map[uint64]func(string, header, *decoder) error{},
		// The seed differs at each boot, so a reply from before a restart fits no call.
		lastCall:  n.Seed >> 1,
		roundTrip: map[string]time.Duration{}, match: map[string]uint64{}}
}

// A Call is a request that waits for its reply.
type Call struct {
	header
	to      string
	request summary
	reply   any
	done    chan struct{}
	err     error
	timeout *timer // in the mode OwnTimers
}

// Wait blocks until the call has ended. It returns the handler's error, os.ErrDeadlineExceeded if
// no reply came, or os.ErrClosed if the node stops.
func (c *Call) Wait() error {
	<-c.done
	return c.err
}

func (c *Call) end(err error) {
	if c.timeout != nil {
		c.timeout.Stop()
	}
	c.err = err
	close(c.done)
}

// Call sends a request to the node named to, and blocks until *reply has the reply of its handler.
// Both are copied, with their exported fields. The errors are those of [Call.Wait].
//
// While time runs, a call stays open as long as its request or its reply is on its way. Otherwise
// it fails when one of the simulator's two timers expires. If the library has not called that node
// again, the call fails after two round trips and at least one heartbeat interval. Otherwise it
// stays open for 20 election timeouts, so a late reply can still arrive. If the library holds its
// lock during a call, the call also fails when a client waits for that lock. In the mode
// [OwnTimers], a call fails after a heartbeat interval, or after twice the time of the slowest
// reply so far.
//
// With `option network tcp`, there are no such timeouts. A call takes an idle connection or dials
// another, and fails when that is reset, or after the option reconnect_after.
func (n *Node) Call(to string, request, reply any) error {
	return n.begin(to, request, reply, false).Wait()
}

// CallContext is [Node.Call], but also ends with ctx.
func (n *Node) CallContext(ctx context.Context, to string, request, reply any) error {
	c := n.begin(to, request, reply, false)
	select {
	case <-c.done:
	case <-ctx.Done():
		if n.take(c.call) != nil {
			c.end(ctx.Err())
		}
	}
	return c.err
}

// Begin is [Node.Call] without the waiting, for a pipeline. Over TCP, such calls to one node share
// a connection, so they arrive in their order.
func (n *Node) Begin(to string, request, reply any) *Call { return n.begin(to, request, reply, true) }

func (n *Node) begin(to string, request, reply any, isPipelined bool) *Call {
	if v := reflect.ValueOf(reply); v.Kind() != reflect.Pointer || v.IsNil() {
		panic(fmt.Errorf("the reply of a call is a %T, but must be a pointer to a value", reply))
	}
	n.lastCall++
	c := &Call{header: header{call: n.lastCall, sentAt: n.Now(), isPipelined: isPipelined},
		to: to, reply: reply, done: make(chan struct{})}
	if n.closed {
		time.Sleep(ShortestDelay) // a loop that retries at once would never let another goroutine run
		c.end(os.ErrClosed)
		return c
	}
	if n.calls = append(n.calls, c); n.hasOwnTimers && (!n.TCP || to == n.Name) {
		n.limit(c)
	}
	c.request = n.send(to, c.header, request)
	return c
}

// Send sends a message that has no reply, to a handler of [Listen].
func (n *Node) Send(to string, message any) {
	if !n.closed {
		n.send(to, header{}, message)
	}
}

func (n *Node) send(to string, h header, message any) summary {
	body := valueOf(message)
	s := n.names.summarize(body)
	h.typeID = infoOf(body.Type()).id
	n.post(to, h, body, &s)
	return s
}

func (n *Node) post(to string, h header, body reflect.Value, s *summary) {
	switch {
	case s.kind == preVote && !s.isReply:
		n.preVoteTerm = s.term
	case s.kind == appendEntries && !s.isReply:
		n.appendTerm, n.sentCommit = s.term, s.commit
	case s.kind == requestVote && (s.yes || !s.isReply):
		n.hasVoted = true
	case s.kind == other && !s.isReply:
		h.isBeat = s.term != 0 && s.term == n.appendTerm
	}
	if self().GotError = false; s.isReply {
		n.forgetErrors()
	}
	raw := encode(h, body)
	n.proposals.noteSent(s, raw)
	if to == n.Name { // a library may call itself, which needs no network
		_ = n.receive(&wavetank.Message{From: to, Raw: raw})
		return
	}
	n.showSent(s)
	m := n.describe(s)
	n.noteEntries(s)
	if m.To, m.Raw = to, raw; n.SlowDisk() {
		m.After = wavetank.Nothing
	}
	call := wavetank.CallPart{Number: h.call, IsReply: h.isReply, IsPipelined: h.isPipelined}
	n.outbox = append(n.outbox, outgoing{m, call})
}

// Handle serves the requests of one type, in the style of net/rpc. Request is a struct or a pointer
// to one. Each request gets a goroutine. The caller gets the reply, and the text of the error.
func Handle[Request, Reply any](n *Node, handler func(Request, *Reply) error) {
	listen(n, func(from string, h header, request Request, asked summary) {
		reply := new(Reply)
		n.handling++
		err := handler(request, reply)
		n.handling--
		if n.closed || h.call == 0 {
			return
		}
		body := reflect.ValueOf(reply).Elem()
		s := n.names.summarizeReply(body, &asked)
		h.typeID, h.isReply, h.isBeat = infoOf(body.Type()).id, true, false
		if s.yes && s.kind != preVote && (n.scheduler.Stops() > 0 || n.hasBlocked) {
			// The handler may have read its term before a stop, during which another goroutine
			// adopted the request's. A vote or an acknowledgment counts for the latter.
			s.term = max(s.term, asked.term)
		}
		if err != nil {
			h.problem = cmp.Or(n.withoutFolder(err.Error()), "the handler failed")
		}
		if err != nil && s.term == 0 { // the handler has not filled in the reply
			s = summary{kind: other, isReply: true}
		}
		n.post(from, h, body, &s)
	})
}

// Listen receives the messages of one type that [Node.Send] sends. Each gets a goroutine.
func Listen[Message any](n *Node, handler func(from string, message Message)) {
	listen(n, func(from string, _ header, message Message, _ summary) { handler(from, message) })
}

func listen[Message any](n *Node, handler func(string, header, Message, summary)) {
	t := reflect.TypeFor[Message]()
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	n.handlers[infoOf(t).id] = func(from string, h header, body *decoder) error {
		value := reflect.New(t)
		if err := body.message(value.Elem()); err != nil {
			return err
		}
		s := n.names.summarize(value.Elem())
		s.isBeat = h.isBeat
		n.observe(from, &s)
		message, isPointer := value.Interface().(Message)
		if !isPointer {
			message = value.Elem().Interface().(Message)
		}
		n.serving++
		go func() {
			handler(from, h, message, s)
			n.serving--
		}()
		return nil
	}
}

func (n *Node) receive(m *wavetank.Message) error {
	body := &decoder{m.Raw}
	h := body.header()
	if !h.isReply {
		handler := n.handlers[h.typeID]
		if isMixed {
			return n.serveOtherBuild(m.From, h, body, handler)
		} else if handler == nil {
			reportMistake("there is no handler for a %v; call goroutines.Handle for it at the start",
				typesByID[h.typeID])
			return nil
		}
		return handler(m.From, h, body)
	}
	n.slowestReply = max(n.slowestReply, n.Now()-h.sentAt)
	if m.Type == replyNames[appendEntries] {
		n.roundTrip[m.From] = n.Now() - h.sentAt
	}
	c := n.take(h.call)
	if c == nil {
		return errors.New("its call has already ended")
	}
	reply := reflect.ValueOf(c.reply).Elem()
	if h.typeID == notServed {
		c.end(n.errorOfUnknownCall(h.problem))
		return nil
	} else if sent := typesByID[h.typeID]; sent != reply.Type() && !isMixed {
		reportMistake("Call expects a %v as its reply, but the handler's is a %v", reply.Type(), sent)
		return nil
	}
	if err := body.message(reply); err != nil {
		c.end(err)
		return err
	}
	s := n.names.summarizeReply(reply, &c.request)
	n.observe(m.From, &s)
	if h.problem != "" {
		c.end(errors.New(h.problem))
	} else {
		c.end(nil)
	}
	return nil
}

// observe notes what a message that has arrived says about leaders, votes and logs.
func (n *Node) observe(from string, s *summary) {
	switch {
	case from == n.Name:
	case !s.isReply && (s.kind == appendEntries || s.kind == installSnapshot || s.isBeat):
		if s.kind == installSnapshot && !slices.Contains(n.offered, s.at) {
			n.offered = append(n.offered, s.at)
		}
		if s.term >= n.heard.term {
			n.heard = leadership{from, s.term}
		}
		if !slices.Contains(n.rivalTerms, s.term) {
			isOver := func(term uint64) bool { return term < n.term }
			n.rivalTerms = append(slices.DeleteFunc(n.rivalTerms, isOver), s.term)
		}
		n.noteEntries(s)
	case s.yes && s.kind == appendEntries && s.match > 0:
		n.match[from] = s.match
	case s.yes && s.kind == requestVote && s.term >= n.votesTerm:
		if s.term > n.votesTerm {
			n.votes, n.votesTerm = n.votes[:0], s.term
		}
		if n.hasNewVote = !slices.Contains(n.votes, from); n.hasNewVote {
			n.votes = append(n.votes, from)
		}
	}
}

// take removes an open call. It returns nil if there is none with this number.
func (n *Node) take(number uint64) *Call {
	for i, c := range n.calls {
		if c.call == number {
			n.calls = slices.Delete(n.calls, i, i+1)
			return c
		}
	}
	return nil
}

// failOverdueCalls ends the calls that have waited for two round trips, if isStuck holds for their
// peer. The default network does not retransmit, so a long fixed timeout would silence a link
// after each lost message. A round trip can take no time in a scenario, so each call gets at least
// a heartbeat interval.
func (n *Node) failOverdueCalls(isStuck func(peer string) bool) {
	n.calls = slices.DeleteFunc(n.calls, func(c *Call) bool {
		timeout := callTimeoutsMax * n.ElectionMax
		if isStuck(c.to) {
			timeout = max(min(2*n.roundTrip[c.to], n.ElectionMax), n.HeartbeatEvery)
		}
		isOverdue := n.Now()-c.sentAt >= timeout && (!n.TCP || c.to == n.Name) && !n.IsTraveling(c.call)
		if isOverdue {
			c.end(os.ErrDeadlineExceeded)
		}
		return isOverdue
	})
	Settle()
}

// hasCallOfEarlierTerm reports whether a call is open that the node made as a former leader or
// candidate.
func (n *Node) hasCallOfEarlierTerm() bool {
	return slices.ContainsFunc(n.calls, func(c *Call) bool {
		return c.request.term != 0 && c.request.term < n.term
	})
}

func (n *Node) close() {
	for _, c := range n.calls {
		c.end(os.ErrClosed)
	}
	n.calls, n.closed = nil, true
	Settle()
}

func (n *Node) isInOutbox(peer string) bool {
	return slices.ContainsFunc(n.outbox, func(m outgoing) bool { return m.To == peer })
}

// flush sends the new messages in the order of their receivers.
func (n *Node) flush(a *wavetank.Answer) {
	slices.SortStableFunc(n.outbox, func(x, y outgoing) int {
		return cmp.Compare(n.ID(x.To), n.ID(y.To))
	})
	for _, m := range n.outbox {
		a.SendCall(m.Message, m.call)
	}
	n.outbox = n.outbox[:0]
}

// furthest returns the first of the peers that have acknowledged the most, or "".
func (n *Node) furthest(peers []string) string {
	if len(peers) == 0 {
		return ""
	}
	return slices.MaxFunc(peers, func(x, y string) int { return cmp.Compare(n.match[x], n.match[y]) })
}

package wavetank

import "slices"

// A Caller is a server whose library waits for the reply to each request. It lists "calls" in
// About.Can, and sends requests and replies with [Answer.SendCall]. If Node.TCP is set, it gives
// its calls no timeouts. Each then travels on a connection of a pool (docs/reference/tcp.md).
type Caller interface {
	// CallFailed ends the call with this number, whose connection is reset or whose time is over.
	CallFailed(number uint64) error
}

// IsTraveling reports whether time runs, and the request or the reply of this call is on its way.
// Ask in Timer or Wake, before you give a call up. In any other method, it is false.
func (n *Node) IsTraveling(call uint64) bool { return slices.Contains(n.traveling, call) }

// A CallPart says which call a message belongs to.
type CallPart struct {
	Number      uint64 // the caller never uses it twice, even after a restart; 0: no call
	IsReply     bool
	IsPipelined bool // it shares a connection with the open pipelined calls to that node
}

func (c CallPart) put(b []byte) []byte {
	if c.Number == 0 {
		return b
	}
	b = putNumber(b, `,"call":{"number":`, c.Number)
	if c.IsReply {
		b = append(b, `,"reply":true`...)
	} else if c.IsPipelined {
		b = append(b, `,"pipelined":true`...)
	}
	return append(b, '}')
}

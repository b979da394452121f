package wavetank

import (
	"bytes"
	"time"
)

// A call is one line of the simulator. Nothing in it points into that line.
type call struct {
	name, node, from, to, messageType, timer, change, who string

	now                  time.Duration
	term, ticket, writes uint64
	data, raw            []byte
	last                 EntryID
	members, forced      Members
	lease, more, stops   bool
	disk                 diskState
	preemption           Preemption
	settings             *Node // the fields that only `start` has
}

func (c *call) read(r *reader, line []byte) {
	*c = call{}
	r.line, r.at = line, 0
	r.expect('{')
	c.readUsualStart(r)
	for r.more('}') {
		switch key := r.key(); string(key) {
		case "call":
			c.name = r.word()
		case "node":
			c.node = r.word()
		case "now":
			c.now = r.microseconds()
		case "from":
			c.from = r.word()
		case "type":
			c.messageType = r.word()
		case "raw":
			c.raw = r.base64()
		case "term":
			c.term = r.number()
		case "more":
			c.more = r.isTrue() || c.more
		case "@stop":
			c.stops = r.isTrue()
		case "slow_disk":
			c.disk.isSlow = r.isTrue()
		case "storage_errors":
			c.disk.readErrors(r)
		default:
			c.readArgument(r, key)
		}
	}
}

// readUsualStart is a shortcut for the order in which the simulator writes the commonest keys.
func (c *call) readUsualStart(r *reader) {
	if r.skips(`"call":`) {
		c.name = r.word()
	}
	if r.skips(`,"node":`) {
		c.node = r.word()
	}
	if r.skips(`,"now":`) {
		c.now = r.microseconds()
	}
	if r.skips(`,"from":`) {
		c.from = r.word()
	}
	if r.skips(`,"type":`) {
		c.messageType = r.word()
	}
	if r.skips(`,"term":`) {
		c.term = r.number()
	}
	if r.skips(`,"raw":`) {
		c.raw = r.base64()
	}
}

func (c *call) readArgument(r *reader, key []byte) {
	if c.name == "receive" { // a message's own values may have any of the names below
		r.skip()
		return
	}
	switch string(key) {
	case "timer":
		c.timer = r.word()
	case "last":
		c.last = r.entryID()
	case "writes":
		c.writes = r.number()
	case "ticket", "number":
		c.ticket = r.number()
	case "data":
		c.data = bytes.Clone(r.text())
	case "lease":
		c.lease = r.isTrue()
	case "to":
		c.to = r.word()
	case "change":
		c.change = r.word()
	case "who":
		c.who = r.word()
	case "members":
		c.members = r.members()
	case "forced":
		c.forced = r.members()
	case "place":
		c.preemption.Line = string(r.text())
	case "function":
		c.preemption.Function = string(r.text())
	case "statement":
		c.preemption.Statement = string(r.text())
	case "pick":
		c.preemption.Pick = r.number()
	default:
		if c.settings == nil {
			c.settings = &Node{}
		}
		c.settings.readSetting(r, key)
	}
}

// newNode returns the node that a `start` describes.
func (c *call) newNode() *Node {
	n := c.settings
	if n == nil {
		n = &Node{}
	}
	n.Name, n.Members, n.now, n.silent = c.node, c.members, c.now, true
	n.disk = c.disk
	return n
}

func (n *Node) readSetting(r *reader, key []byte) {
	switch string(key) {
	case "nodes":
		n.Nodes = r.wordList()
	case "election":
		r.expect('[')
		n.ElectionMin = r.microseconds()
		r.expect(',')
		n.ElectionMax = r.microseconds()
		r.expect(']')
	case "heartbeat":
		n.HeartbeatEvery = r.microseconds()
	case "pre_vote":
		n.PreVote = r.isTrue()
	case "check_quorum":
		n.CheckQuorum = r.isTrue()
	case "lease_reads":
		n.LeaseReads = r.isTrue()
	case "disruption_guard":
		n.DisruptionGuard = r.isTrue()
	case "limits":
		n.Limits = map[string]uint64{}
		for r.expect('{'); r.more('}'); {
			name := r.word()
			r.expect(':')
			n.Limits[name] = r.number()
		}
	case "seed":
		n.Seed = r.number()
	case "log":
		n.Log = r.isTrue()
	case "tcp":
		n.TCP = r.isTrue()
	case "mixed":
		n.Mixed = r.isTrue()
	case "folder":
		n.Folder = string(r.text())
	case "modes":
		n.modes = r.wordList()
	case "applied":
		n.Disk.Applied = r.number()
	case "disk":
		n.Disk = r.disk()
	default:
		r.skip()
	}
}

func (r *reader) disk() (d Disk) {
	for r.expect('{'); r.more('}'); {
		switch string(r.key()) {
		case "term":
			d.Term = r.number()
		case "vote":
			d.Vote = r.word()
		case "commit":
			d.Commit = r.number()
		case "extra":
			d.Extra = r.base64()
		case "snapshot":
			d.Snapshot = r.snapshot()
		case "entries":
			d.Entries = r.entries()
		default:
			r.skip()
		}
	}
	return d
}

func (r *reader) snapshot() *Snapshot {
	s := &Snapshot{}
	for r.expect('{'); r.more('}'); {
		switch string(r.key()) {
		case "last":
			s.Last = r.entryID()
		case "members":
			s.Members = r.members()
		case "data":
			s.Data = bytes.Clone(r.text())
		case "extra":
			s.Extra = r.base64()
		default:
			r.skip()
		}
	}
	return s
}

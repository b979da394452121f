package wavetank

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

/* ---- what the simulator writes ---- */

type call struct {
	Call, Node, From, To, Type, Timer, Data, Change, Who string
	Now, Term, Ticket, Heartbeat, Seed                   uint64
	Election                                             [2]uint64
	Writes                                               int
	Raw                                                  []byte
	Last                                                 EntryID
	Members                                              Members
	Nodes                                                []string
	Lease                                                bool
	More                                                 any // a message may have a value of this name
	PreVote                                              bool `json:"pre_vote"`
	CheckQuorum                                          bool `json:"check_quorum"`
	LeaseReads                                           bool `json:"lease_reads"`
	DisruptionGuard                                      bool `json:"disruption_guard"`
	Limits                                               map[string]uint64
	Disk                                                 disk
}

type disk struct {
	Term     uint64
	Commit   uint64
	Vote     string
	Entries  []Entry
	Snapshot *struct {
		Last    EntryID
		Members Members
		Data    string
	}
}

func (c *call) read(line []byte) error {
	if c.isPlain(line) {
		return nil
	}
	*c = call{}
	return json.Unmarshal(line, c)
}

// isPlain reads a line that has words and numbers only, as nearly all have: encoding/json alone took
// two fifths of an exchange.
func (c *call) isPlain(line []byte) bool {
	for at := 0; at < len(line) && (line[at] == '{' || line[at] == ','); {
		key, next := quotedAt(line, at+1)
		if next < 0 || next+1 >= len(line) || line[next] != ':' {
			return false
		}
		at = next + 1
		if text, end := quotedAt(line, at); end > 0 {
			at = end
			if !c.setText(string(key), text) {
				return false
			}
		} else {
			n, begin := uint64(0), at
			for ; at < len(line) && line[at] >= '0' && line[at] <= '9'; at++ {
				n = n*10 + uint64(line[at]-'0')
			}
			if at == begin || !c.setNumber(string(key), n) {
				return false
			}
		}
		if at < len(line) && line[at] == '}' {
			return true
		}
	}
	return false
}

// quotedAt is the string that begins there, and the place behind it; -1: none, or one with escapes.
func quotedAt(line []byte, at int) ([]byte, int) {
	if at >= len(line) || line[at] != '"' {
		return nil, -1
	}
	end := bytes.IndexByte(line[at+1:], '"')
	if end < 0 || bytes.IndexByte(line[at+1:at+1+end], '\\') >= 0 {
		return nil, -1
	}
	return line[at+1 : at+1+end], at + end + 2
}

func (c *call) setText(key string, text []byte) bool {
	switch key {
	case "call":
		c.Call = string(text)
	case "node":
		c.Node = string(text)
	case "from":
		c.From = string(text)
	case "type":
		c.Type = string(text)
	case "timer":
		c.Timer = string(text)
	case "data":
		c.Data = string(text)
	case "raw":
		var err error
		c.Raw, err = base64.StdEncoding.AppendDecode(nil, text)
		return err == nil
	case "last":
		return c.Last.UnmarshalText(text) == nil
	default:
		return false
	}
	return true
}

func (c *call) setNumber(key string, n uint64) bool {
	switch key {
	case "now":
		c.Now = n
	case "term":
		c.Term = n
	case "ticket":
		c.Ticket = n
	case "writes":
		c.Writes = int(n)
	default:
		return false
	}
	return true
}

func (c *call) node() Node {
	d := Disk{Term: c.Disk.Term, Vote: c.Disk.Vote, Commit: c.Disk.Commit,
		Entries: c.Disk.Entries}
	if s := c.Disk.Snapshot; s != nil {
		d.Snapshot = &Snapshot{s.Last, s.Members, []byte(s.Data)}
	}
	return Node{Name: c.Node, Nodes: c.Nodes, Members: c.Members, Disk: d, Seed: c.Seed,
		ElectionMin: microseconds(c.Election[0]), ElectionMax: microseconds(c.Election[1]),
		HeartbeatEvery: microseconds(c.Heartbeat), PreVote: c.PreVote, CheckQuorum: c.CheckQuorum,
		LeaseReads: c.LeaseReads, DisruptionGuard: c.DisruptionGuard, Limits: c.Limits, now: microseconds(c.Now), silent: true}
}

func (e *EntryID) UnmarshalText(text []byte) error {
	index, term, ok := strings.Cut(string(text), "@")
	i, wrong := strconv.ParseUint(index, 10, 64)
	t, also := strconv.ParseUint(term, 10, 64)
	if !ok || wrong != nil || also != nil {
		return fmt.Errorf("%q is not an entry's place like \"3@2\"", text)
	}
	*e = EntryID{i, t}
	return nil
}

func (e *Entry) UnmarshalJSON(text []byte) error {
	var in struct {
		Term       uint64
		Kind, Data string
		Members    *Members
	}
	err := json.Unmarshal(text, &in)
	*e = Entry{Term: in.Term, Kind: Kind(in.Kind), Members: in.Members}
	if in.Data != "" {
		e.Data = []byte(in.Data)
	}
	if e.Kind == "command" {
		e.Kind = Command
	}
	if e.Kind == Config && err == nil {
		e.Data, err = base64.StdEncoding.DecodeString(in.Data)
	}
	return err
}

type messageType struct{ names, kinds []string }

// The values of a message without bytes, each of the Go type of its kind.
func (t *messageType) read(line []byte) []any {
	var in map[string]json.RawMessage
	if err := json.Unmarshal(line, &in); err != nil || t == nil {
		panic(fmt.Errorf("a message of no known type: %s", line))
	}
	out := make([]any, len(t.names))
	for i, name := range t.names {
		out[i] = value(t.kinds[i], name, in[name])
	}
	return out
}

func value(kind, name string, text json.RawMessage) any {
	switch kind {
	case "number":
		return read[uint64](name, text)
	case "yesno":
		return read[bool](name, text)
	case "entry":
		return read[EntryID](name, text)
	case "entries":
		return read[[]Entry](name, text)
	case "members":
		return read[Members](name, text)
	}
	return read[[]byte](name, text)
}

func read[T any](name string, text json.RawMessage) (out T) {
	if text == nil {
		return
	}
	if err := json.Unmarshal(text, &out); err != nil {
		panic(fmt.Errorf("the value %q: %w", name, err))
	}
	return
}

/* ---- what it reads ---- */

// Answer collects what a server says after a call. The actions are carried out in their order.
type Answer struct {
	ending []byte // the field that ends the run, or nil

	types       map[string]*messageType
	state       State
	told        bool
	text, todo  []byte
	why, reason string
}

func (a *Answer) begin() {
	a.ending = nil
	a.told, a.text, a.todo, a.why = false, a.text[:0], a.todo[:0], ""
}

func (a *Answer) nothing(call string, err error) {
	a.why, a.reason = `"ignored":`, err.Error()
	switch call {
	case "propose", "transfer", "read", "change":
		a.why = `"refused":`
	}
}

func (a *Answer) end(n *Node) []byte {
	b := append(a.text, '{')
	if n != nil && a.told {
		b = a.state.changes(b, n)
	}
	if a.ending != nil {
		b = append(append(b, a.ending...), ',')
	}
	if a.why != "" {
		b = append(quoted(append(b, a.why...), a.reason), ',')
	}
	if len(a.todo) > 0 {
		b = append(append(b, `"do":[`...), a.todo[:len(a.todo)-1]...)
		b = append(b, ']', ',')
	}
	if b[len(b)-1] == ',' {
		b = b[:len(b)-1]
	}
	a.text = append(b, '}', '\n')
	return a.text
}

// State says how the server stands.
func (a *Answer) State(s State) { a.state, a.told = s, true }

func (s *State) changes(b []byte, n *Node) []byte {
	was, all := &n.said, n.silent
	word := func(name, now, before string) {
		if all || now != before {
			b = append(quoted(append(b, name...), now), ',')
		}
	}
	count := func(name string, now, before uint64) {
		if all || now != before {
			b = append(strconv.AppendUint(append(b, name...), now, 10), ',')
		}
	}
	word(`"role":`, string(s.Role), string(was.Role))
	count(`"term":`, s.Term, was.Term)
	word(`"vote":`, s.Vote, was.Vote)
	word(`"leader":`, s.Leader, was.Leader)
	count(`"commit":`, s.Commit, was.Commit)
	if s.Transferring != was.Transferring {
		word(`"transferring":`, s.Transferring, was.Transferring)
	}
	if s.Members == nil {
		s.Members = was.Members
	} else if was.Members == nil || !s.Members.equal(was.Members) {
		b = append(s.Members.text(append(b, `"members":`...)), ',')
	}
	n.said, n.silent = *s, false
	return b
}

// Save writes term and vote.
func (a *Answer) Save(term uint64, vote string) {
	b := strconv.AppendUint(append(a.todo, `{"do":"save","term":`...), term, 10)
	a.todo = append(quoted(append(b, `,"vote":`...), vote), '}', ',')
}

// SaveCommit also writes how far the log is committed. A library needs that back at its start when
// members count from applying an entry: else it returns with members of long ago.
func (a *Answer) SaveCommit(term uint64, vote string, commit uint64) {
	a.Save(term, vote)
	b := append(a.todo[:len(a.todo)-2], `,"commit":`...)
	a.todo = append(strconv.AppendUint(b, commit, 10), '}', ',')
}

// Append writes entries from index on, and replaces what stood there and behind.
func (a *Answer) Append(index uint64, entries ...Entry) {
	b := strconv.AppendUint(append(a.todo, `{"do":"append","index":`...), index, 10)
	a.todo = append(list(append(b, `,"entries":`...), entries), '}', ',')
}

func (a *Answer) Send(m Message) {
	b := quoted(append(a.todo, `{"do":"send","to":`...), m.To)
	b = quoted(append(b, `,"type":`...), m.Type)
	b = strconv.AppendUint(append(b, `,"term":`...), m.Term, 10)
	if len(m.Raw) > 0 {
		b = base64.StdEncoding.AppendEncode(append(b, `,"raw":"`...), m.Raw)
		b = append(b, '"')
	}
	t := a.types[m.Type]
	if t == nil {
		panic(fmt.Errorf("a message of the type %q: add {Name: %q} to About.Messages", m.Type, m.Type))
	}
	if m.Values != nil && len(m.Values) != len(t.names) {
		panic(fmt.Errorf("%s with %d values: About.Messages has %d", m.Type, len(m.Values),
			len(t.names)))
	}
	for i, value := range m.Values {
		if value == nil {
			continue
		}
		b = append(quoted(append(b, ','), t.names[i]), ':')
		b = put(b, value)
	}
	if m.After != Writes {
		b = quoted(append(b, `,"after":`...), string(m.After))
	}
	a.todo = append(b, '}', ',')
}

// StartTimer starts a timer anew: the simulator draws when it runs out, as long as between says
// nothing else.
func (a *Answer) StartTimer(t Timer, between ...time.Duration) {
	b := quoted(append(a.todo, `{"do":"timer","timer":`...), string(t))
	for i, d := range between {
		b = append(b, []string{`,"min":`, `,"max":`}[i]...)
		b = strconv.AppendInt(b, d.Microseconds(), 10)
	}
	a.todo = append(b, '}', ',')
}

func (a *Answer) StopTimer(t Timer) {
	b := quoted(append(a.todo, `{"do":"timer","timer":`...), string(t))
	a.todo = append(b, `,"stop":true},`...)
}

// Install writes a snapshot that came and replaces log and state.
func (a *Answer) Install(s *Snapshot) {
	b := s.Last.text(append(a.todo, `{"do":"install","last":`...))
	b = s.Members.text(append(b, `,"members":`...))
	a.todo = append(quoted(append(b, `,"data":`...), string(s.Data)), '}', ',')
}

// Compact says that the log up to last is gone, after a [Snapshotter] was called.
func (a *Answer) Compact(last EntryID) {
	a.todo = append(last.text(append(a.todo, `{"do":"compact","last":`...)), '}', ',')
}

// Ready says that a read may be answered as soon as index is applied.
func (a *Answer) Ready(ticket, index uint64) {
	b := strconv.AppendUint(append(a.todo, `{"do":"ready","ticket":`...), ticket, 10)
	a.todo = append(strconv.AppendUint(append(b, `,"index":`...), index, 10), '}', ',')
}

// Done says that a change of members has come to its end.
func (a *Answer) Done(ticket uint64) {
	b := strconv.AppendUint(append(a.todo, `{"do":"done","ticket":`...), ticket, 10)
	a.todo = append(b, '}', ',')
}

// Refuse fails the read or change of an earlier call, for example after a lost leadership.
func (a *Answer) Refuse(ticket uint64, why error) {
	b := strconv.AppendUint(append(a.todo, `{"do":"refuse","ticket":`...), ticket, 10)
	a.todo = append(quoted(append(b, `,"why":`...), why.Error()), '}', ',')
}

/* ---- values as text ---- */

func put(b []byte, value any) []byte {
	switch v := value.(type) {
	case uint64:
		return strconv.AppendUint(b, v, 10)
	case bool:
		return strconv.AppendBool(b, v)
	case EntryID:
		return v.text(b)
	case []Entry:
		return list(b, v)
	case Members:
		return v.text(b)
	case []byte:
		return append(base64.StdEncoding.AppendEncode(append(b, '"'), v), '"')
	}
	panic(fmt.Errorf("a message has no values of type %T", value))
}

func quoted(b []byte, s string) []byte {
	for i := 0; i < len(s); i++ {
		if s[i] < ' ' || s[i] > '~' || s[i] == '"' || s[i] == '\\' {
			text, _ := json.Marshal(s)
			return append(b, text...)
		}
	}
	return append(append(append(b, '"'), s...), '"')
}

func (e EntryID) text(b []byte) []byte {
	b = append(strconv.AppendUint(append(b, '"'), e.Index, 10), '@')
	return append(strconv.AppendUint(b, e.Term, 10), '"')
}

func (e EntryID) String() string { return fmt.Sprintf("%d@%d", e.Index, e.Term) }

func list(b []byte, entries []Entry) []byte {
	b = append(b, '[')
	for i := range entries {
		e := &entries[i]
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(append(b, `{"term":`...), e.Term, 10)
		if e.Kind != Command {
			b = quoted(append(b, `,"kind":`...), string(e.Kind))
		}
		if e.Kind == Config {
			b = base64.StdEncoding.AppendEncode(append(b, `,"data":"`...), e.Data)
			b = append(b, '"')
		} else if e.Kind == Command {
			b = quoted(append(b, `,"data":`...), string(e.Data))
		}
		if e.Members != nil {
			b = e.Members.text(append(b, `,"members":`...))
		}
		b = append(b, '}')
	}
	return append(b, ']')
}

func (m *Members) text(b []byte) []byte {
	text, _ := json.Marshal(m)
	return append(b, text...)
}

func (m *Members) equal(o *Members) bool {
	return slices.Equal(m.Voters, o.Voters) && slices.Equal(m.Outgoing, o.Outgoing) &&
		slices.Equal(m.Learners, o.Learners) && m.ManualLeave == o.ManualLeave
}

// Unsupported ends the run as not applicable: the library cannot do what, such as "run alone".
func (a *Answer) Unsupported(what string) { a.ending = quoted([]byte(`"unsupported":`), what) }

// Failed ends the run with a fault of the library. Lines after the first are details.
func (a *Answer) Failed(text string) { a.ending = quoted([]byte(`"failed":`), text) }

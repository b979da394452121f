package wavetank

// This file reads and writes the protocol's values: entry IDs, entries, members and the values of
// messages.

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
)

// String returns the form that traces use, such as "3@2".
func (e EntryID) String() string { return fmt.Sprintf("%d@%d", e.Index, e.Term) }

// UnmarshalText reads the form that String returns.
func (e *EntryID) UnmarshalText(text []byte) error {
	index, term, _ := bytes.Cut(text, []byte("@"))
	i, indexError := strconv.ParseUint(string(index), 10, 64)
	t, termError := strconv.ParseUint(string(term), 10, 64)
	if indexError != nil || termError != nil {
		return fmt.Errorf("%q is not an entry's place like \"3@2\"", text)
	}
	*e = EntryID{i, t}
	return nil
}

func (r *reader) entryID() EntryID {
	text := r.text()
	index, at := leadingNumber(text)
	term, length := leadingNumber(text[min(at+1, len(text)):])
	if at == 0 || length == 0 || text[at] != '@' || at+1+length != len(text) {
		r.fail(`an entry's place like "3@2"`)
	}
	return EntryID{index, term}
}

func putEntryID(b []byte, prefix string, id EntryID) []byte {
	b = putNumber(append(b, prefix...), `"`, id.Index)
	return append(putNumber(b, "@", id.Term), '"')
}

// UnmarshalJSON reads an entry as the engine protocol writes it.
func (e *Entry) UnmarshalJSON(text []byte) (err error) {
	defer func() { err, _ = recover().(error) }()
	*e = (&reader{line: text}).entry()
	return nil
}

func (r *reader) entry() (e Entry) {
	var data []byte
	for r.expect('{'); r.more('}'); {
		switch string(r.key()) {
		case "term":
			e.Term = r.number()
		case "kind":
			e.Kind = Kind(r.word())
		case "data":
			data = r.text()
		case "members":
			members := r.members()
			e.Members = &members
		case "extra":
			e.Extra = r.base64()
		default:
			r.skip()
		}
	}
	if e.Kind == "command" {
		e.Kind = Command
	}
	if e.Kind == Config {
		e.Data = r.decode(data)
	} else if len(data) > 0 {
		e.Data = bytes.Clone(data)
	}
	return e
}

func (r *reader) entries() []Entry {
	list := []Entry{}
	for r.expect('['); r.more(']'); {
		list = append(list, r.entry())
	}
	return list
}

func putEntries(b []byte, prefix string, entries []Entry) []byte {
	b = append(append(b, prefix...), '[')
	for i := range entries {
		e := &entries[i]
		b = putNumber(b, `{"term":`, e.Term)
		if e.Kind == Command {
			b = putText(b, `,"data":`, e.Data)
		} else {
			b = putText(b, `,"kind":`, string(e.Kind))
		}
		if e.Kind == Config {
			b = putBase64(b, `,"data":`, e.Data)
		}
		if e.Members != nil {
			b = putMembers(b, `,"members":`, e.Members)
		}
		b = append(putExtra(b, e.Extra), "},"...)
	}
	return closeWith(b, ']')
}

func putExtra(b, extra []byte) []byte {
	if len(extra) == 0 {
		return b
	}
	return putBase64(b, `,"extra":`, extra)
}

func (r *reader) members() (m Members) {
	for r.expect('{'); r.more('}'); {
		switch string(r.key()) {
		case "voters":
			m.Voters = r.wordList()
		case "outgoing":
			m.Outgoing = r.wordList()
		case "learners":
			m.Learners = r.wordList()
		case "manual_leave":
			m.ManualLeave = r.isTrue()
		default:
			r.skip()
		}
	}
	return m
}

func putMembers(b []byte, prefix string, m *Members) []byte {
	b = putWords(append(b, prefix...), `{"voters":`, m.Voters)
	if len(m.Outgoing) > 0 {
		b = putWords(b, `,"outgoing":`, m.Outgoing)
	}
	if len(m.Learners) > 0 {
		b = putWords(b, `,"learners":`, m.Learners)
	}
	if m.ManualLeave {
		b = append(b, `,"manual_leave":true`...)
	}
	return append(b, '}')
}

func (m *Members) equal(o *Members) bool {
	return slices.Equal(m.Voters, o.Voters) && slices.Equal(m.Outgoing, o.Outgoing) &&
		slices.Equal(m.Learners, o.Learners) && m.ManualLeave == o.ManualLeave
}

func (m *Members) clone() *Members {
	return &Members{slices.Clone(m.Voters), slices.Clone(m.Outgoing), slices.Clone(m.Learners),
		m.ManualLeave}
}

// valueKinds has the zero value and the reader for each kind of MessageType.Values.
var valueKinds = map[string]struct {
	zero any
	read func(*reader) any
}{
	"number":  {uint64(0), func(r *reader) any { return r.number() }},
	"yesno":   {false, func(r *reader) any { return r.isTrue() }},
	"entry":   {EntryID{}, func(r *reader) any { return r.entryID() }},
	"entries": {[]Entry(nil), func(r *reader) any { return r.entries() }},
	"members": {Members{}, func(r *reader) any { return r.members() }},
	"bytes":   {[]byte(nil), func(r *reader) any { return r.base64() }},
}

// readValues reads a message that has no raw bytes. A missing value is zero.
func (t *messageType) readValues(r *reader, line []byte) []any {
	if t == nil {
		panic(fmt.Errorf("a message of no known type: %s", line))
	}
	values := make([]any, len(t.names))
	for i, kind := range t.kinds {
		values[i] = valueKinds[kind].zero
	}
	r.line, r.at = line, 0
	for r.expect('{'); r.more('}'); {
		if i := slices.Index(t.names, string(r.key())); i >= 0 {
			values[i] = valueKinds[t.kinds[i]].read(r)
		} else {
			r.skip()
		}
	}
	return values
}

// putValues does not pass a value to package fmt, because all values would then need the heap.
func (t *messageType) putValues(b []byte, values []any) []byte {
	for i, value := range values {
		if value == nil {
			continue
		}
		b = append(b, t.keys[i]...)
		switch v := value.(type) {
		case uint64:
			b = putNumber(b, ":", v)
		case bool:
			b = strconv.AppendBool(append(b, ':'), v)
		case EntryID:
			b = putEntryID(b, ":", v)
		case []Entry:
			b = putEntries(b, ":", v)
		case Members:
			b = putMembers(b, ":", &v)
		case []byte:
			b = putBase64(b, ":", v)
		default:
			panic(fmt.Errorf("the value %q of a message must be a %T", t.names[i],
				valueKinds[t.kinds[i]].zero))
		}
	}
	return b
}

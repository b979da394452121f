package goroutines

// This file reads the library's messages by the names of their fields. A struct with Term,
// PrevLogIndex, PrevLogTerm, Entries and LeaderCommit is an AppendEntries, and its values go into
// pictures and checks. An adapter that described each message by hand could get an index wrong, and
// that would look like a bug of the library.

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"wavetank"
)

type kind int

const (
	other kind = iota
	requestVote
	preVote
	appendEntries
	installSnapshot
	timeoutNow
)

var (
	kindNames = []string{"Other", "RequestVote", "PreVote", "AppendEntries", "InstallSnapshot",
		"TimeoutNow"}
	replyNames = []string{"OtherReply", "RequestVoteReply", "PreVoteReply", "AppendEntriesReply",
		"InstallSnapshotReply", "TimeoutNowReply"}
	messageTypes = []wavetank.MessageType{
		{Name: "RequestVote", Values: "last entry, transfer yesno"},
		{Name: "RequestVoteReply", Values: "granted yesno"},
		{Name: "PreVote", Values: "last entry"},
		{Name: "PreVoteReply", Values: "granted yesno"},
		{Name: "AppendEntries", Values: "prev entry, commit number, entries entries"},
		{Name: "AppendEntriesReply", Values: "ok yesno, prev number, match number"},
		{Name: "InstallSnapshot", Values: "last entry, config members"},
		{Name: "InstallSnapshotReply", Values: "ok yesno"},
		{Name: "TimeoutNow"}, {Name: "TimeoutNowReply"}, {Name: "Other"}, {Name: "OtherReply"},
	}
)

// A meaning is the position of a name in fieldNames.
type meaning int

const (
	termField meaning = iota
	lastLogIndexField
	lastLogTermField
	voteGrantedField
	prevLogIndexField
	prevLogTermField
	entriesField
	leaderCommitField
	successField
	lastIncludedIndexField
	lastIncludedTermField
	matchIndexField
	isPreVoteField
	transferField
	commandField
	meanings
)

// The first eleven are those of the thesis (figures 3.1 and 5.3).
var fieldNames = [meanings]string{"Term", "LastLogIndex", "LastLogTerm", "VoteGranted",
	"PrevLogIndex", "PrevLogTerm", "Entries", "LeaderCommit", "Success", "LastIncludedIndex",
	"LastIncludedTerm", "MatchIndex", "IsPreVote", "LeadershipTransfer", "Command"}

// An Option tells [Run] how to read the library's messages.
type Option func(*vocabulary)

// Name gives the library's own name for a field or a message of the thesis. A field's name may
// begin with its type, and then counts only there.
//
//	goroutines.Name("PrevLogIndex", "PrevLogEntry")
//	goroutines.Name("LastIncludedIndex", "SnapshotRequest.Index")
//	goroutines.Name("AppendEntries", "Heartbeat")
//
// The fields are Term, LastLogIndex, LastLogTerm, VoteGranted, PrevLogIndex, PrevLogTerm, Entries,
// LeaderCommit, Success, LastIncludedIndex, LastIncludedTerm, MatchIndex, IsPreVote,
// LeadershipTransfer, and an entry's Command. The messages are RequestVote, PreVote, AppendEntries,
// InstallSnapshot, TimeoutNow and Other. Letter case does not matter.
//
// A type whose name contains that of a message is that message. Otherwise its fields decide, and an
// unknown type appears as Other. A message of [Node.Send] is a reply if it has VoteGranted or
// Success, or if its name ends in Reply, Response or Resp. If a type has the fields of several
// messages, only its name counts.
func Name(thesis, own string) Option {
	isThesis := func(name string) bool { return strings.EqualFold(name, thesis) }
	return func(v *vocabulary) {
		if i := slices.IndexFunc(fieldNames[:], isThesis); i >= 0 {
			v.fields[strings.ToLower(own)] = meaning(i)
		} else if i := slices.IndexFunc(kindNames, isThesis); i >= 0 {
			v.kinds[strings.ToLower(own)] = kind(i)
		} else {
			panic(fmt.Errorf("goroutines.Name(%q, %q): the first name must be one of %s, %s", thesis,
				own, strings.Join(fieldNames[:], ", "), strings.Join(kindNames, ", ")))
		}
	}
}

// FirstIndexIsZero says that the library's messages call the first entry 0, and the place before
// it -1. The methods of [Node] still count from 1.
func FirstIndexIsZero() Option { return func(v *vocabulary) { v.indexOffset = 1 } }

type vocabulary struct {
	fields      map[string]meaning // by "field" or "type.field", in lower case
	kinds       map[string]kind    // by the type's name, in lower case
	indexOffset int64
	unknownCall error // see UnknownCall
	layouts     map[reflect.Type]*layout
}

func newVocabulary(options []Option) *vocabulary {
	v := &vocabulary{fields: map[string]meaning{"prevote": isPreVoteField, "data": commandField},
		kinds: map[string]kind{}, layouts: map[reflect.Type]*layout{}}
	for i, name := range fieldNames {
		v.fields[strings.ToLower(name)] = meaning(i)
	}
	for _, option := range options {
		option(v)
	}
	return v
}

// A layout says where one type has its fields.
type layout struct {
	paths   [meanings][]int // nil: it has no such field
	kind    kind
	isReply bool
}

func (l *layout) has(m meaning) bool { return l.paths[m] != nil }

func (v *vocabulary) layoutOf(t reflect.Type) *layout {
	l := v.layouts[t]
	if l == nil {
		l = &layout{}
		v.findFields(l, t)
		v.findKind(l, strings.ToLower(t.Name()))
		v.layouts[t] = l
	}
	return l
}

// findFields also looks into embedded structs. A name of the adapter wins over one of the thesis.
func (v *vocabulary) findFields(l *layout, t reflect.Type) {
	if t.Kind() != reflect.Struct {
		return
	}
	var ranks [meanings]int
	for _, f := range reflect.VisibleFields(t) {
		m, isKnown := v.fields[strings.ToLower(t.Name()+"."+f.Name)]
		rank := 3
		if !isKnown {
			m, isKnown = v.fields[strings.ToLower(f.Name)]
			if rank = 2; strings.EqualFold(f.Name, fieldNames[m]) || f.Name == "Data" {
				rank = 1
			}
		}
		if isKnown && f.IsExported() && rank > ranks[m] {
			l.paths[m], ranks[m] = f.Index, rank
		}
	}
}

func (v *vocabulary) findKind(l *layout, name string) {
	isForAll := l.has(entriesField) &&
		(l.has(voteGrantedField) || l.has(successField) && l.has(lastLogTermField))
	named, isNamed := v.kinds[name]
	switch {
	case isNamed:
		l.kind = named
	case kindInName(name) != other:
		l.kind = kindInName(name)
	case isForAll:
		l.kind = shortKindNames[nameAffixes.Replace(name)]
	case l.has(lastIncludedIndexField):
		l.kind = installSnapshot
	case l.has(prevLogIndexField):
		l.kind = appendEntries
	case l.has(lastLogIndexField) || l.has(voteGrantedField):
		l.kind = requestVote
	}
	l.isReply = hasEnding(name, "reply", "response", "resp")
	if l.isReply || !l.has(voteGrantedField) && !l.has(successField) {
		return
	}
	// A request has the field of its reply too if both are made from one struct.
	mayBeRequest := isForAll || l.hasRequestFields() &&
		hasEnding(name, strings.ToLower(kindNames[l.kind]), "request", "req", "args")
	l.isReply = !mayBeRequest || strings.Contains(name, "reply") || strings.Contains(name, "resp") ||
		hasEnding(name, "result", "res", "ack")
}

// These read a name such as MsgVoteResp, where the fields say nothing.
var (
	nameAffixes = strings.NewReplacer("message", "", "msg", "", "request", "", "req", "", "args", "",
		"reply", "", "response", "", "resp", "", "result", "", "res", "", "ack", "")
	shortKindNames = map[string]kind{"vote": requestVote, "append": appendEntries, "app": appendEntries,
		"snapshot": installSnapshot, "snap": installSnapshot}
)

func kindInName(name string) kind {
	for _, k := range []kind{installSnapshot, timeoutNow, appendEntries, preVote, requestVote} {
		if strings.Contains(name, strings.ToLower(kindNames[k])) {
			return k
		}
	}
	return other
}

func hasEnding(name string, endings ...string) bool {
	return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(name, ending) })
}

func (l *layout) hasRequestFields() bool {
	return l.has(lastLogTermField) || l.has(entriesField) || l.has(lastIncludedTermField)
}

// A view reads the fields of one value. A missing field is zero.
type view struct {
	*layout
	value  reflect.Value
	offset int64
}

func (v *vocabulary) viewOf(value reflect.Value) view {
	return view{v.layoutOf(value.Type()), value, v.indexOffset}
}

// field returns an invalid value if the field is missing or nil.
func (v view) field(m meaning) reflect.Value {
	if !v.has(m) {
		return reflect.Value{}
	}
	f, _ := v.value.FieldByIndexErr(v.paths[m])
	for f.Kind() == reflect.Pointer || f.Kind() == reflect.Interface {
		f = f.Elem()
	}
	return f
}

func (v view) integer(m meaning, offset int64) uint64 {
	switch f := v.field(m); {
	case !f.IsValid():
		return 0
	case f.CanUint():
		return f.Uint() + uint64(offset)
	case f.CanInt():
		return uint64(max(f.Int()+offset, 0))
	}
	reportMistake("the %s of a %v is no integer", fieldNames[m], v.value.Type())
	return 0
}

func (v view) index(m meaning) uint64 { return v.integer(m, v.offset) }

func (v view) entryID(index, term meaning) wavetank.EntryID {
	return wavetank.EntryID{Index: v.index(index), Term: v.integer(term, 0)}
}

func (v view) isTrue(m meaning) bool {
	f := v.field(m)
	return f.Kind() == reflect.Bool && f.Bool()
}

// require reports a missing field, because the checks would otherwise judge a zero.
func (v view) require(k kind, all ...meaning) {
	for _, m := range all {
		if !v.has(m) {
			reportMistake("%v belongs to %s, but has no field %s; pass goroutines.Name(%[3]q, "+
				"\"ITS_NAME\") to Run", v.value.Type(), kindNames[k], fieldNames[m])
		}
	}
}

// A summary is what a message says, in the simulator's terms.
type summary struct {
	kind              kind
	isReply           bool
	term, commit      uint64
	at                wavetank.EntryID // the last, previous or last included entry
	entries           []wavetank.Entry // their Data belongs to the library
	hasEntries        bool             // the type has such a field; a heartbeat's need not
	yes, isTransfer   bool
	isBeat            bool // as in its header
	match             uint64
	hasPrev, hasMatch bool // of a reply
}

// summarize reads a request, or a message of [Node.Send].
func (v *vocabulary) summarize(message reflect.Value) summary {
	m := v.viewOf(message)
	if m.isReply {
		return v.summarizeReply(message, nil)
	}
	s := summary{kind: m.kind, term: m.integer(termField, 0)}
	switch m.kind {
	case requestVote, preVote:
		m.require(m.kind, termField, lastLogIndexField, lastLogTermField)
		s.at, s.isTransfer = m.entryID(lastLogIndexField, lastLogTermField), m.isTrue(transferField)
		if m.isTrue(isPreVoteField) {
			s.kind = preVote
		}
	case appendEntries:
		m.require(m.kind, termField)
		if s.hasEntries = m.has(entriesField) || m.has(prevLogIndexField); s.hasEntries {
			m.require(m.kind, prevLogIndexField, prevLogTermField, entriesField, leaderCommitField)
		}
		s.at, s.commit = m.entryID(prevLogIndexField, prevLogTermField), m.index(leaderCommitField)
		s.entries = v.readEntries(m.field(entriesField))
	case installSnapshot:
		m.require(m.kind, termField, lastIncludedIndexField, lastIncludedTermField)
		s.at = m.entryID(lastIncludedIndexField, lastIncludedTermField)
	}
	return s
}

func (v *vocabulary) readEntries(list reflect.Value) []wavetank.Entry {
	if list.Kind() != reflect.Slice || list.Len() == 0 {
		return nil
	}
	entries := make([]wavetank.Entry, list.Len())
	for i := range entries {
		e := v.viewOf(reflect.Indirect(list.Index(i)))
		e.require(appendEntries, termField)
		entries[i].Term = e.integer(termField, 0)
		if command := e.field(commandField); command.Kind() == reflect.String {
			entries[i].Data = []byte(command.String())
		} else if command.Kind() == reflect.Slice && command.Type().Elem().Kind() == reflect.Uint8 {
			entries[i].Data = command.Bytes()
		}
	}
	return entries
}

// summarizeReply reads a reply. request is nil for a message of [Node.Send].
func (v *vocabulary) summarizeReply(reply reflect.Value, request *summary) summary {
	m := v.viewOf(reply)
	s := summary{kind: m.kind, isReply: true, term: m.integer(termField, 0)}
	if request != nil {
		s.kind = request.kind
	} else if m.isTrue(isPreVoteField) {
		s.kind = preVote
	}
	switch s.kind {
	case requestVote, preVote:
		m.require(s.kind, termField, voteGrantedField)
		s.yes = m.isTrue(voteGrantedField)
	case appendEntries, installSnapshot:
		m.require(s.kind, termField)
		s.hasPrev = request != nil && request.hasEntries
		if s.hasPrev {
			m.require(s.kind, successField)
			s.at = request.at
		}
		s.yes = m.isTrue(successField) || !m.has(successField) && request != nil && s.term == request.term
		if s.hasMatch = s.hasPrev || m.has(matchIndexField); s.yes && m.has(matchIndexField) {
			s.match = m.index(matchIndexField)
		} else if s.yes && s.hasPrev {
			s.match = request.at.Index + uint64(len(request.entries))
		}
	}
	return s
}

// describe returns a message with its type, term and values.
func (n *Node) describe(s *summary) wavetank.Message {
	m := wavetank.Message{Type: kindNames[s.kind], Term: s.term}
	if s.isReply {
		m.Type = replyNames[s.kind]
	}
	switch {
	case s.kind == other || s.kind == timeoutNow:
	case s.isReply && s.kind == appendEntries:
		m.Values = []any{s.yes, valueIf(s.hasPrev, s.at.Index), valueIf(s.hasMatch, s.match)}
	case s.isReply:
		m.Values = []any{s.yes}
	case s.kind == requestVote:
		m.Values = []any{s.at, s.isTransfer}
	case s.kind == preVote:
		m.Values = []any{s.at}
	case s.kind == appendEntries:
		m.Values = []any{s.at, s.commit, n.asSaved(s)}
	case s.kind == installSnapshot:
		m.Values = []any{s.at, valueIf(s.at == n.snapshot.Last, n.snapshot.Members)}
	}
	return m
}

func valueIf[T any](isKnown bool, value T) any {
	if !isKnown {
		return nil
	}
	return value
}

// asSaved takes a message's entries from the sender's disk, where the adapter has given their kinds
// and members. An entry that is not there keeps what its fields say.
func (n *Node) asSaved(s *summary) []wavetank.Entry {
	for i := range s.entries {
		e := &s.entries[i]
		id := wavetank.EntryID{Index: s.at.Index + uint64(i) + 1, Term: e.Term}
		if saved, exists := n.savedEntry(id); exists {
			*e = saved
			e.Extra = nil
		} else {
			e.Kind, e.Data = kindOf(e), slices.Clone(e.Data)
		}
	}
	return s.entries
}

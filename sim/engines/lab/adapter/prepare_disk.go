package adapter

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"lab/shape"
	"wavetank"
)

// prepareDisk returns a disk with the content that a scenario prescribes, or nil. Only the
// solution can write its format, so a temporary server receives RPCs that lead to that content.
func prepareDisk(node *wavetank.Node) *disk {
	d, wanted := &disk{persister: newValue(makeRaft.Type().In(2))}, node.Disk
	if makePersister.IsValid() {
		d.persister = makePersister.Call(nil)[0]
	}
	if d.equals(wanted) {
		return d
	} else if wanted.Snapshot != nil {
		return nil
	}
	var log []entry
	for i, e := range wanted.Entries {
		text := cmp.Or(string(e.Data), fmt.Sprintf("no-op %d@%d", i+1, e.Term))
		if commands[text] == nil {
			commands[text] = &command{text: text, index: uint64(i + 1), term: e.Term,
				promise: &promise{index: i + 1}, isFiller: e.Kind == wavetank.Noop}
		}
		log = append(log, entry{e.Term, commands[text]})
	}
	s := boot(node, d)
	voters := node.Members.Voters
	peer := (slices.Index(voters, node.Name) + 1) % len(voters)
	if wanted.Vote != "" {
		s.dictate(shape.Vote, wanted.Term, slices.Index(voters, wanted.Vote), nil)
	}
	d.votedFor = s.votedFor()
	if len(log) > 0 || wanted.Vote == "" {
		s.dictate(shape.Append, wanted.Term, peer, log)
	}
	if s.hasTrouble() || s.currentTerm() != wanted.Term || d.votedFor != s.votedFor() ||
		!slices.Equal(s.readLog(d.base), log) {
		return nil
	}
	d.term, d.vote, d.log = wanted.Term, wanted.Vote, log
	if d.voteField = d.votedFor; d.vote != "" {
		d.hasVotedIn = d.term
	}
	return d
}

// dictate gives a server with an empty log a request that no peer has sent.
func (s *server) dictate(kind string, term uint64, sender int, log []entry) {
	which := slices.IndexFunc(solution.RPCs,
		func(rpc shape.RPC) bool { return rpc.Kind == kind && (len(log) == 0 || rpc.Log.Command != nil) })
	if which < 0 || s.hasTrouble() {
		s.fail("no suitable handler")
		return
	}
	rpc := &solution.RPCs[which]
	method, args, reply := handler(rpc)
	setField(args, rpc.Term, term)
	setField(args, rpc.Sender, sender)
	if count, at := elements(fieldAt(s.raft, solution.Log.Entries)); count > 0 && solution.Log.Term != nil {
		setField(args, rpc.IndexTerm, integer(fieldAt(at(0), solution.Log.Term))) // 0 or -1
	}
	if list := fieldAt(args, rpc.Log.Entries); list.CanSet() && list.Kind() == reflect.Slice {
		for i, e := range log {
			item := newValue(list.Type().Elem())
			setField(item, rpc.Log.Term, e.term)
			setField(item, rpc.Log.Index, i+1)
			if e.command != nil {
				setField(item, rpc.Log.Command, e.command.text)
			}
			// An entry with further fields cannot be invented.
			if known := 2 + len(rpc.Log.Index); item.Elem().NumField() > known {
				s.fail("unknown fields")
			}
			if list.Type().Elem().Kind() != reflect.Pointer {
				item = item.Elem()
			}
			list.Set(reflect.Append(list, item))
		}
	}
	if s.hasTrouble() {
		return
	}
	s.finish(spawn(rpc.Method, func() {
		defer func() {
			// The request may break the solution's own conventions, so a panic is not its fault.
			granted := isTrue(reply, rpc.Accepted) || rpc.Accepted == nil && s.votedFor() == int64(sender)
			if recover() != nil || kind == shape.Vote && (rpc.Sender == nil || !granted) {
				s.fail("refused")
			}
		}()
		s.handle(method, args, reply)
	}))
}

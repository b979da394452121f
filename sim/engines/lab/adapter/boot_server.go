package adapter

import (
	"reflect"
	"slices"
	"time"

	"engine/wavetank"
	"lab/shape"
)

func start(node *wavetank.Node) *server {
	d := disks[node.Name]
	restarts := d != nil && d.equals(node.Disk)
	unsupported := ""
	switch {
	case len(node.Members.Voters) < 2:
		unsupported = "run as a single server, which the lab does not require"
	case !slices.Contains(node.Members.Voters, node.Name):
		unsupported = "run a server outside the cluster"
	case node.Disk.Term > 0 && !solution.Persists:
		unsupported = "start from a disk before part 3C is written"
	case !restarts:
		if d = prepareDisk(node); d == nil {
			unsupported = "start from this prepared or damaged disk"
		}
	}
	if unsupported != "" {
		return &server{trouble: trouble{unsupported: unsupported}}
	}
	disks[node.Name] = d
	s := boot(node, d)
	if d.term > 0 && !s.hasTrouble() {
		s.compareWithDisk()
	}
	return s
}

func (d *disk) equals(other wavetank.Disk) bool {
	return d.term == other.Term && d.vote == other.Vote &&
		(other.Snapshot == nil) == (d.base.Index == 0) && slices.Equal(d.log, fromSimulator(other.Entries))
}

// boot calls Make.
func boot(node *wavetank.Node, d *disk) *server {
	s := &server{node: node, disk: d, restartElection: true}
	s.peers, s.lastCalled = map[any]string{}, map[string]time.Duration{}
	s.clock.Elapsed = time.Duration(node.Seed % uint64(time.Hour)) // solutions seed from the time
	if s.snapshot = s.savedSnapshot(); s.snapshot == nil {
		s.snapshot = &snapshot{}
	}
	s.lastIndex, s.delivered, s.commit = s.snapshot.commandIndex, s.snapshot.Last.Index, d.base.Index
	s.Pass(0)
	parameter := makeRaft.Type().In
	ends := reflect.Zero(parameter(0))
	for _, name := range node.Members.Voters {
		end := newValue(parameter(0).Elem())
		ends, s.peers[end.Interface()] = reflect.Append(ends, end), name
	}
	me := reflect.ValueOf(slices.Index(node.Members.Voters, node.Name)).Convert(parameter(1))
	applyChannel := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, parameter(3).Elem()), 0)
	go s.readApplyChannel(applyChannel)
	s.finish(spawn("Make", func() {
		made := makeRaft.Call([]reflect.Value{ends, me, d.persister, applyChannel})[0]
		s.raft = reflect.ValueOf(made.Interface())
		if d.term == 0 {
			d.hasDummy = len(readEntries(s.raft, solution.Log)) > 0
		}
	}))
	return s
}

// compareWithDisk handles what a restart has lost, apart from log entries.
func (s *server) compareWithDisk() {
	d, term := s.disk, s.currentTerm()
	switch {
	case d.base.Index > 0 && s.savedSnapshot() == nil:
		s.fail("the persister has lost its snapshot\neach Save must pass the current snapshot again")
	case term < d.term && term >= d.announcedTerm:
		// This loss is harmless, but the simulator believes that the term was durable.
		s.unsupported = "restart without a term that it neither saved nor sent"
	case term == d.term && integer(fieldAt(s.raft, solution.Vote)) != d.votedFor:
		d.save(s.node.Answer, term, "")
	}
}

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
	for i, e := range wanted.Entries {
		if text := string(e.Data); text != "" && commands[text] == nil {
			commands[text] = &command{text, uint64(i + 1), i + 1}
		}
	}
	s, log := boot(node, d), fromSimulator(wanted.Entries)
	voters := node.Members.Voters
	peer := (slices.Index(voters, node.Name) + 1) % len(voters)
	if wanted.Vote != "" {
		s.dictate(shape.Vote, wanted.Term, slices.Index(voters, wanted.Vote), nil)
	}
	d.votedFor = integer(fieldAt(s.raft, solution.Vote))
	if len(log) > 0 || wanted.Vote == "" {
		s.dictate(shape.Append, wanted.Term, peer, log)
	}
	if s.hasTrouble() || s.currentTerm() != wanted.Term || d.votedFor != integer(fieldAt(s.raft, solution.Vote)) ||
		!slices.Equal(s.readLog(d.base), log) {
		return nil
	}
	d.term, d.vote, d.log = wanted.Term, wanted.Vote, log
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
			if recover() != nil || kind == shape.Vote && (rpc.Sender == nil || !isTrue(reply, rpc.Accepted)) {
				s.fail("refused")
			}
		}()
		s.handle(method, args, reply)
	}))
}

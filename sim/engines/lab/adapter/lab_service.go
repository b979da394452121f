package adapter

import (
	"errors"
	"fmt"
	"reflect"

	"wavetank"
)

// service is the application above a solution. It reads applyCh and takes snapshots. The
// simulator's commit index follows applyCh, as the lab's tests do.
type service struct {
	applied   []application // since the last answer
	lastIndex int           // the last CommandIndex, which need not count the solution's no-ops
	delivered uint64        // the same entry's index in the log
	commit    uint64
	snapshot  *wavetank.Snapshot // where the solution's log starts
	saved     *wavetank.Snapshot // in the persister, at the last answer
	offered   *wavetank.Snapshot // given to Snapshot in this call
}

// application is one ApplyMsg.
type application struct {
	index    int
	command  *command
	snapshot *wavetank.Snapshot
}

// snapshots is keyed by the bytes that the solution gets.
var snapshots = map[string]*wavetank.Snapshot{}

func (s *server) savedSnapshot() *wavetank.Snapshot {
	if persister, ok := s.disk.persister.Interface().(interface{ ReadSnapshot() []byte }); ok {
		return snapshots[string(persister.ReadSnapshot())]
	}
	return nil
}

func (s *server) readApplyChannel(channel reflect.Value) {
	for message, open := channel.Recv(); open; message, open = channel.Recv() {
		field := reflect.Indirect(message).FieldByName
		if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
			s.applySnapshot(int(integer(field("SnapshotTerm"))), int(integer(field("SnapshotIndex"))),
				field("Snapshot").Bytes())
		} else if valid := field("CommandValid"); !valid.IsValid() || valid.Bool() {
			index := integer(field("CommandIndex"))
			if !field("CommandIndex").IsValid() {
				index = integer(field("Index"))
			}
			s.applied = append(s.applied, application{index: int(index), command: commandIn(field("Command"))})
		}
	}
}

func (s *server) applySnapshot(term, index int, data []byte) {
	known := snapshots[string(data)]
	if len(data) == 0 && index <= 0 {
		return
	} else if known == nil || known.Last.Index != uint64(index) {
		s.fail("applyCh delivers a snapshot that does not match its SnapshotIndex\n"+
			"SnapshotIndex is %d, and the data is %q", index, data)
		return
	}
	// The skeletons of 2021 and 2022 let the service confirm a snapshot.
	const confirm = "CondInstallSnapshot"
	if !s.raft.IsValid() || !s.raft.MethodByName(confirm).IsValid() ||
		invoke(s.raft, confirm, term, index, data)[0].Bool() {
		s.applied = append(s.applied, application{index: index, snapshot: known})
		if known.Last.Index > s.snapshot.Last.Index {
			s.snapshot = known
		}
	}
}

// logIndex returns the index in the simulator's log.
func (a application) logIndex() uint64 {
	if a.snapshot != nil {
		return a.snapshot.Last.Index
	} else if a.command != nil {
		return a.command.index
	}
	return uint64(max(a.index, 0))
}

func (s *server) appliedIndex() uint64 {
	if len(s.applied) == 0 {
		return s.delivered
	}
	return s.applied[len(s.applied)-1].logIndex()
}

// checkApplied checks the promises of applyCh that a commit index cannot express.
func (s *server) checkApplied() {
	for _, next := range s.applied {
		index := next.logIndex()
		switch {
		case next.snapshot != nil:
		case next == application{}: // the dummy entry
			continue
		case next.index != s.lastIndex+1:
			s.fail("applyCh delivers commands out of order\nindex %d follows %d", next.index, s.lastIndex)
		case next.command != nil && next.command.promised != next.index:
			s.fail("applyCh delivers a command at another index than Start returned\n"+
				"CommandIndex is %d, and Start returned %d", next.index, next.command.promised)
		case index > s.disk.base.Index && s.disk.entryAt(index).command != next.command:
			s.fail("applyCh delivers a command that is not in the log\nits index is %d", next.index)
		}
		s.lastIndex, s.delivered, s.commit = next.index, index, max(s.commit, index)
	}
	s.applied, s.disk.commit = nil, s.commit
}

// snapshotter is a server of a solution that has part 3D.
type snapshotter struct{ *server }

func (s snapshotter) Snapshot(taken *wavetank.Snapshot) error {
	if taken.Last.Index > s.delivered || taken.Last.Index <= s.snapshot.Last.Index {
		return fmt.Errorf("index %d has not been applied since the last snapshot", taken.Last.Index)
	}
	if uint64(s.lastIndex) != s.delivered {
		return errors.New("the solution's CommandIndex differs from its log index")
	}
	data := fmt.Sprintf("%s up to %v", taken.Data, taken.Last)
	// Snapshots are compared by address, so equal ones must share it.
	if known := snapshots[data]; known != nil {
		*known = *taken // an earlier run may have had other members
		taken = known
	}
	snapshots[data], s.offered = taken, taken
	before := len(readEntries(s.raft, solution.Log))
	s.finish(spawn("Snapshot", func() { invoke(s.raft, "Snapshot", taken.Last.Index, []byte(data)) }))
	// A solution may shorten its log now and save the snapshot with its next write.
	if s.clock.RunUntil(pollMax, func() bool {
		return s.savedSnapshot() == taken || len(readEntries(s.raft, solution.Log)) < before
	}) {
		s.snapshot = taken
	}
	return nil
}

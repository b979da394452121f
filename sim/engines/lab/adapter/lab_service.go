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
	digest    string             // of the commands so far; a snapshot has it as Extra
	digests   map[uint64]string  // by index in the log
	snapshot  *wavetank.Snapshot // where the solution's log starts
	saved     *wavetank.Snapshot // in the persister, at the last answer
	offered   *wavetank.Snapshot // given to Snapshot in this call, or while a goroutine is stopped

	compacting *wavetank.Snapshot // given to Snapshot, which a stopped goroutine has delayed
	// A service has one goroutine that applies messages and calls Snapshot, so it does one at a time.
	turn chan struct{}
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

// readApplyChannel calls GetState after each message. A real service also calls Raft before it reads
// the next message: GetState to answer its clients, and Snapshot. So a solution that holds its lock
// while it sends on applyCh has a deadlock, which a reader that only reads would hide.
func (s *server) readApplyChannel(channel reflect.Value) {
	for message, open := channel.Recv(); open; message, open = channel.Recv() {
		s.turn <- struct{}{}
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
		<-s.turn
		if s.raft.IsValid() { // Make has returned
			s.getState()
		}
		s.turn <- struct{}{} // a Snapshot that has begun meanwhile returns before the next read
		<-s.turn
	}
}

func (s *server) applySnapshot(term, index int, data []byte) {
	known := snapshots[string(data)]
	if len(data) == 0 && index <= 0 {
		return
	} else if known == nil || known.Last.Index != uint64(index) {
		// The simulator objects to this. Without a term, it does not count as committed.
		wrong := &wavetank.Snapshot{Last: wavetank.EntryID{Index: uint64(max(index, 1))},
			Data: fmt.Appendf(nil, "%q", data)}
		if known != nil {
			wrong.Data = known.Data
		}
		s.applied = append(s.applied, application{index: index, snapshot: wrong})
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
	} else if a.command != nil && a.command.index > 0 {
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

// reportApplied passes on what has arrived on applyCh, for the simulator to judge.
func (s *server) reportApplied(a *wavetank.Answer) {
	for _, next := range s.applied {
		index := next.logIndex()
		switch {
		case next.snapshot != nil:
			s.digest = string(next.snapshot.Extra)
			a.Restored(index, next.snapshot.Data, s.digest)
		case next == application{}: // the dummy entry
			continue
		default:
			s.checkCommandIndex(next)
			var text []byte
			if next.command.isProposal() {
				text = []byte(next.command.text)
				s.digest = wavetank.NextDigest(s.digest, text)
			}
			a.Applied(wavetank.EntryID{Index: index}, text, s.digest)
		}
		s.digests[index] = s.digest
		s.lastIndex, s.delivered = next.index, index
		if next.snapshot == nil || next.snapshot.Last.Term > 0 {
			s.commit = max(s.commit, index)
		}
	}
	s.applied, s.disk.commit = nil, s.commit
}

// checkCommandIndex asserts what the lab demands beyond the simulator, for which an entry without a
// client's command may be missing. The simulator's own rules are judged first.
func (s *server) checkCommandIndex(next application) {
	wavetank.Always("CommandIndex on applyCh counts up by one", next.index == s.lastIndex+1,
		"index ", next.index, " follows ", s.lastIndex)
	if next.command != nil {
		next.command.applied = next.index
		next.command.checkPromise()
	}
}

// checkPromise waits until the command is applied and Start has returned, in either order.
func (c *command) checkPromise() {
	if c.applied == 0 || c.promise == nil {
		return
	}
	wavetank.Always("CommandIndex on applyCh is the index that Start returned", c.applied == c.promise.index,
		"CommandIndex is ", c.applied, ", and Start returned ", c.promise.index)
	if c.term > 0 {
		wavetank.Always("Start returns no later term than that of its entry", c.promise.term <= c.term,
			"the entry has term ", c.term, ", and Start returned ", c.promise.term)
	}
}

// snapshotter is a server of a solution that has part 3D.
type snapshotter struct{ *server }

func (s snapshotter) Snapshot(taken *wavetank.Snapshot) error {
	if taken.Last.Index > s.delivered || taken.Last.Index <= s.snapshot.Last.Index {
		return fmt.Errorf("index %d has not been applied since the last snapshot", taken.Last.Index)
	}
	if len(s.turn) > 0 || s.compacting != nil && s.scheduler.HasStopped() {
		return errors.New("the service is waiting for its last call to the solution")
	}
	if uint64(s.lastIndex) != s.delivered {
		return errors.New("the solution's CommandIndex differs from its log index")
	}
	data := fmt.Sprintf("%s up to %v", taken.Data, taken.Last)
	taken.Extra = []byte(s.digests[taken.Last.Index])
	// Snapshots are compared by address, so equal ones must share it.
	if known := snapshots[data]; known != nil {
		*known = *taken // an earlier run may have had other members
		taken = known
	}
	snapshots[data], s.offered = taken, taken
	before := len(readEntries(s.raft, solution.Log))
	s.finish(spawn("Snapshot", func() {
		s.turn <- struct{}{}
		invoke(s.raft, "Snapshot", taken.Last.Index, []byte(data))
		<-s.turn
	}))
	// A solution may shorten its log now and save the snapshot with its next write.
	isTaken := func() bool {
		return s.savedSnapshot() == taken || len(readEntries(s.raft, solution.Log)) < before
	}
	if s.runUntil(pollMax, isTaken); isTaken() {
		s.snapshot = taken
	} else if s.scheduler.HasStopped() {
		s.compacting = taken
	}
	return nil
}

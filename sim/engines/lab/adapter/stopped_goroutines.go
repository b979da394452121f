package adapter

// This file has what changes when a scenario stops one of the solution's goroutines.
//
// Without a stop, the solution has finished its work whenever all its goroutines are blocked. So the
// adapter can wait for Start to return, and can read the log from memory. With a stop, neither
// holds. For example, an event loop may be stopped between these statements:
//
//	rf.log = rf.log[:prev+1]
//	rf.log = append(rf.log, args.Entries...)
//
// Start then waits for that loop, which is no deadlock, and the log lacks committed entries, which
// nobody can see. So unfinished calls are awaited again at `proceed`, and the log is shown only when
// the solution saves it or acts on it.

import (
	"bytes"
	"slices"
	"time"

	"lab/shape"
	"wavetank"
)

// stops is a server's record of its stopped goroutines.
type stops struct {
	stopsBefore int      // how many there were when the current call began
	unreported  []func() // the stops of the current call
	unfinished  []*task  // calls that may be waiting for a stopped goroutine
	mayStop     bool     // there was a `preempt` since the last `proceed`
	shownState  []byte   // while mayStop: the persister's state when the log was last shown
}

func (s *stops) noteStop(report func()) { s.unreported = append(s.unreported, report) }

func (s *stops) reportStops() {
	for _, report := range s.unreported {
		report()
	}
	s.unreported = nil
}

func (s *server) Preempt(p wavetank.Preemption) error {
	if !s.scheduler.HasStopped() {
		s.mayStop, s.shownState = true, s.savedState()
	}
	return s.scheduler.Preempt(p)
}

func (s *server) Proceed() error {
	hadStopped := s.scheduler.HasStopped()
	if err := s.scheduler.Proceed(); err != nil {
		return err
	}
	for _, t := range s.unfinished {
		s.finish(t)
	}
	s.unfinished, s.mayStop = nil, false
	if hadStopped { // a polling loop may have lost its turn
		s.awaitedCommit, s.awaitedOffice = 0, false
		s.runUntil(pollMax, func() bool { return s.appliedIndex() >= s.learnedCommit })
	}
	return nil
}

// runUntil runs the server's clock like Clock.RunUntil. But it also returns true when a goroutine has
// stopped in this call, because the scenario decides what happens next.
func (s *server) runUntil(limit time.Duration, done func() bool) bool {
	if s.hasOwnTimers {
		return done()
	}
	return s.clock.RunUntil(limit, func() bool { return s.scheduler.Stops() > s.stopsBefore || done() })
}

func (s *server) savedState() []byte {
	if persister, ok := s.disk.persister.Interface().(interface{ ReadRaftState() []byte }); ok {
		return slices.Clone(persister.ReadRaftState())
	}
	return nil
}

// showsLog reports whether this answer tells the simulator the log that is in memory.
func (s *server) showsLog() bool {
	if !s.mayStop {
		return true
	}
	state := s.savedState()
	if s.scheduler.HasStopped() {
		acts := len(s.outbox) > 0 || len(s.applied) > 0
		if !acts && bytes.Equal(state, s.shownState) {
			return false
		}
		log, fits := s.logAfterSnapshot()
		if !fits && acts {
			s.unsupported = "show a log that a stopped goroutine has left without its snapshot"
		}
		// A candidate's log is complete, and it must be known before that server leads.
		if !fits || s.isShortened(log) && !s.hasSent(shape.Vote) {
			return false
		}
	}
	s.shownState = state
	return true
}

// logAfterSnapshot returns the entries in memory. They do not fit while only one of log and snapshot
// has been replaced.
func (s *server) logAfterSnapshot() (log []entry, fits bool) {
	if s.hasLostSnapshot() {
		return nil, false
	}
	base := s.snapshot.Last
	log = s.entriesAfter(base)
	for i, e := range log {
		if e.command != nil && e.command.index != 0 && e.command.index != base.Index+uint64(i)+1 {
			return nil, false
		}
	}
	return log, base.Index+uint64(len(log)) >= s.disk.base.Index
}

// isShortened reports whether log differs from what the simulator knows only by a missing end.
func (s *server) isShortened(log []entry) bool {
	d, base := s.disk, s.snapshot.Last
	if base.Index+uint64(len(log)) >= d.lastIndex() || base.Index > d.base.Index && d.entryAt(base.Index).term != base.Term {
		return false
	}
	for i, e := range log {
		if index := base.Index + uint64(i) + 1; index > d.base.Index && e != d.entryAt(index) {
			return false
		}
	}
	return true
}

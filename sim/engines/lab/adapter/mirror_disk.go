package adapter

import (
	"reflect"
	"slices"

	"wavetank"
)

// disk is what outlives a crash: the student's persister, and a copy of what the simulator has
// been told. The persister's format is unknown, so the simulator is told the state in memory.
// The capability mirrors_memory keeps reports from calling that durable. Whatever the solution has
// not saved disappears at the restart, where the checkers see the loss.
type disk struct {
	persister reflect.Value
	term      uint64
	vote      string
	base      wavetank.EntryID // the snapshot's last entry
	log       []entry          // after base
	commit    uint64

	announcedTerm uint64     // the highest term in a message that it sent
	votedFor      int64      // the solution's field, in its own encoding
	voteField     int64      // its value when the vote was given
	hasVotedIn    uint64     // the last term with a vote, even if that was cleared since
	followed      leadership // the last leader that it heard
	leads         bool       // at its last answer
	hasDummy      bool       // its log starts with a dummy entry

	votesGot map[uint64]int // from other servers, by term; it may count too many
}

type leadership struct {
	name string
	term uint64
}

var disks = map[string]*disk{}

func (d *disk) lastIndex() uint64 { return d.base.Index + uint64(len(d.log)) }

// entryAt returns the zero entry for an index outside the log.
func (d *disk) entryAt(index uint64) entry {
	if index == d.base.Index {
		return entry{term: d.base.Term}
	} else if index < d.base.Index || index > d.lastIndex() {
		return entry{}
	}
	return d.log[index-d.base.Index-1]
}

func (d *disk) save(a *wavetank.Answer, term uint64, vote string) {
	if term != d.term || vote != d.vote {
		d.term, d.vote = term, vote
		a.Save(term, vote)
	}
}

// entriesAfter returns the solution's entries after its snapshot.
func (s *server) entriesAfter(base wavetank.EntryID) []entry {
	log := readEntries(s.raft, solution.Log)
	first := 0
	if len(log) > 0 && log[0].command == nil && (log[0].term <= base.Term || s.disk.hasDummy) {
		first = 1
	}
	for i, e := range log {
		if e.command != nil && e.command.index != 0 && e.command.index <= base.Index {
			first = i + 1
		}
	}
	return slices.DeleteFunc(log[first:], isDummy)
}

// readLog is entriesAfter. It also records where new commands stand, and checks the known ones.
func (s *server) readLog(base wavetank.EntryID) []entry {
	log := s.entriesAfter(base)
	for i, e := range log {
		if index := base.Index + uint64(i) + 1; e.command != nil && e.command.index == 0 {
			e.command.index, e.command.term = index, e.term
		} else if e.command != nil && e.command.index != index {
			s.fail("an entry has moved in the log, or the saved snapshot does not fit the log\n"+
				"entry %d is now at index %d, counted from the saved snapshot's index %d",
				e.command.index, index, base.Index)
		}
	}
	return log
}

// findSnapshot finds out where the solution's log starts.
func (s *server) findSnapshot() {
	if saved := s.savedSnapshot(); saved != nil && saved != s.saved {
		s.snapshot, s.saved = saved, saved
	}
	if s.compacting == nil {
		return
	}
	// The first entry is committed, so only a compaction removes it.
	base := s.snapshot.Last
	if s.compacting.Last.Index <= base.Index {
		s.compacting = nil
	} else if log := s.entriesAfter(base); len(log) == 0 || log[0] != s.disk.entryAt(base.Index+1) {
		s.snapshot, s.compacting = s.compacting, nil
	}
}

func (s *server) hasLostSnapshot() bool {
	return s.savedSnapshot() == nil && (s.saved != nil || s.snapshot.Last.Index < s.disk.base.Index)
}

func (s *server) reportLog(a *wavetank.Answer) {
	d := s.disk
	if s.hasLostSnapshot() {
		s.fail("the persister has lost its snapshot\neach Save must pass the current snapshot again")
	}
	base := s.snapshot.Last
	log := s.readLog(base)
	if s.hasTrouble() {
		return
	}
	if base.Index > d.base.Index {
		if s.snapshot == s.offered && s.offered == s.saved {
			a.Compact(base)
			d.log, d.base = d.log[base.Index-d.base.Index:], base
		} else if d.entryAt(base.Index).term != base.Term && len(log) > 0 && log[0] == d.entryAt(base.Index+1) {
			a.InstallKeepingLog(s.snapshot) // it has kept what followed a conflicting entry
			d.log, d.base = d.log[base.Index-d.base.Index:], base
		} else if d.entryAt(base.Index).term != base.Term ||
			base.Index == d.lastIndex() && base.Index > max(s.commit, s.delivered) {
			a.Install(s.snapshot)
			d.log, d.base = nil, base
		}
		// Otherwise the simulator keeps the entries: an install would discard acknowledged ones
		// after the snapshot, or roll the application back.
		s.commit = max(s.commit, base.Index)
	}
	if base.Index+uint64(len(log)) < d.base.Index {
		s.fail("a snapshot was replaced by an older one\n"+
			"it covered index %d, and the log now ends at %d", d.base.Index, base.Index+uint64(len(log)))
		return
	}
	same := max(base.Index, d.base.Index)
	for log = log[same-base.Index:]; len(log) > 0 && log[0] == d.entryAt(same+1); log = log[1:] {
		same++
	}
	if len(log) > 0 || same < d.lastIndex() {
		a.Append(same+1, forSimulator(log)...)
		d.log = append(d.log[:same-d.base.Index], log...)
	}
}

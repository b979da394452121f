package goroutines

// This file notices a call that never returns, and a snapshot that is never stored.
//
// The simulator sees neither. It learns of a snapshot or a change from the library's writes, so it
// is content while the library's caller waits forever. But a correct call may also wait for long:
// for a quorum, for a lock, or for a slow timer. So a promise is judged only when its work has been
// done for a while, and the node has nothing else to do. It then gets a minute on the node's clock.

import (
	"slices"
	"time"

	"wavetank"
)

// A promise is something that a call of the adapter still owes.
type promise struct {
	symptom string
	isKept  func() bool
	isDue   func() bool // the work that it waits for is done
	// The call has returned, so nothing waits and a broken promise is no deadlock.
	hasReturned bool
	grace       time.Duration // on the simulator's clock, if two election timeouts are too short

	wasDue bool
	since  time.Duration // on the simulator's clock
}

func (s *server) promise(p *promise) {
	if !p.isKept() {
		s.promises = append(s.promises, p)
	}
}

// promiseReturn demands that the latest request returns once its work is done.
func (s *server) promiseReturn(what string, isDone func() bool) {
	t := s.lastRequest
	s.promise(&promise{symptom: "the call for " + what + " never returns",
		isKept: func() bool { return t.done }, isDue: isDone})
}

// promiseSnapshot follows the request for a snapshot at this index. A newer one serves as well.
func (s *server) promiseSnapshot(index uint64) {
	t := s.lastRequest
	s.promiseReturn("a snapshot", func() bool { return true }) // it needs no other node
	s.promise(&promise{symptom: "the call for a snapshot has succeeded, but the snapshot is never stored",
		isKept: func() bool { return s.n.newestSaved >= index || t.err != nil },
		isDue:  func() bool { return t.done }, hasReturned: true})
}

// hasMade reports whether the node's members are as a change of one node wants them.
func (s *server) hasMade(c wavetank.Change) bool {
	m := s.state.Members
	if m == nil || len(m.Outgoing) > 0 {
		return false
	}
	votes, learns := slices.Contains(m.Voters, c.Who), slices.Contains(m.Learners, c.Who)
	switch c.What {
	case "add_voter", "promote":
		return votes
	case "add_learner", "demote":
		return learns
	}
	return c.What == "remove" && !votes && !learns
}

// isInvalid reports whether a change of one node has nothing to do, or would leave no voter.
func (s *server) isInvalid(c wavetank.Change) bool {
	m := s.state.Members
	endsVote := c.What == "remove" || c.What == "demote"
	return s.hasMade(c) || endsVote && m != nil && slices.Equal(m.Voters, []string{c.Who})
}

// promiseChange follows the request for a change. An invalid one has no work to do, but it may wait
// for its turn behind another call, or for a leader.
func (s *server) promiseChange(c wavetank.Change, isInvalid bool) {
	term := s.state.Term
	if isInvalid {
		s.promiseReturn("an invalid membership change",
			func() bool { return s.openChanges == 1 && s.leads() && s.state.Term == term })
	} else {
		s.promiseReturn("a membership change", func() bool { return s.hasMade(c) })
	}
}

// promiseEntry follows a write at a leader. One that loses its office may have had the entry only in
// its memory, and may then wait for that index, which lies behind those of the other open writes.
func (s *server) promiseEntry(p *proposal) {
	term, latest := s.state.Term, s.n.lastIndex()+uint64(len(s.n.proposals)+s.openChanges)+1
	s.promise(&promise{symptom: "the call for a write never returns, although the write is in no log",
		isKept: func() bool { return p.done || p.mayGoOn },
		isDue: func() bool {
			return s.transferring() == "" && s.openChanges == 0 &&
				(s.leads() && s.state.Term == term || s.n.appliedIndex() >= latest)
		}})
}

// promiseAnswer lets a write wait until its outcome is certain. Many libraries then leave a replaced
// entry to a timeout, and running a follower's clock for that would start an election.
func (s *server) promiseAnswer(p *proposal) {
	s.promise(&promise{symptom: "the call for a write never returns, although its node has applied that index",
		isKept: func() bool { return p.done }, grace: blockedMax,
		isDue: func() bool { return p.index > 0 && s.n.appliedIndex() >= p.index }})
}

// isAtRest reports whether the node knows a leader, has committed its log, and waits for nobody.
func (s *server) isAtRest() bool {
	n := s.n
	return s.query.done && len(n.calls) == 0 && !s.isHeldUp() && s.knowsLeader() &&
		s.state.Commit == n.lastIndex()
}

func (s *server) knowsLeader() bool {
	return s.leads() || s.state.Leader != "" || s.followed.leader != "" && s.followed.term == s.state.Term
}

// judgePromises reports whether the clock has run.
func (s *server) judgePromises() (hasRun bool) {
	s.promises = slices.DeleteFunc(s.promises, func(p *promise) bool {
		if p.isKept() {
			return true
		}
		if isDue := p.isDue(); !isDue || !p.wasDue {
			p.wasDue, p.since = isDue, s.simulated
			return false
		}
		if hasRun || s.simulated-p.since < max(p.grace, 2*s.n.ElectionMax) || !s.isAtRest() {
			return false
		}
		if hasRun = true; !p.hasReturned {
			s.awaitOrFail(p.symptom, p.isKept)
		} else if s.neverHolds(p.isKept) {
			s.n.Answer.Failed(p.symptom)
		}
		return true
	})
	return hasRun
}

package main

import (
	"errors"
	"slices"
	"time"

	"wavetank"

	"github.com/hashicorp/raft"
)

// request calls the library in a goroutine, which may wait beyond this call of the simulator. It
// returns the error only if the library refuses at once.
func (s *server) request(f func() error) error {
	var err error
	s.run(func() { go func() { err = f() }() })
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		return wavetank.NotLeader
	case errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return wavetank.Transferring
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return wavetank.ChangeInProgress
	}
	return err
}

// Propose appends a command.
func (s *server) Propose(data []byte) error {
	return s.request(func() error { return s.raft.Apply(data, 0).Error() })
}

// Transfer hands the leadership to another voter.
func (s *server) Transfer(to string) error {
	others := slices.DeleteFunc(s.members().Voters, func(v string) bool { return v == s.node.Name })
	if to == "" && len(others) > 0 {
		to = s.network.furthest(others) // LeadershipTransfer would not reveal its choice
	}
	switch {
	case !s.leads():
		return wavetank.NotLeader
	case s.transferring != "":
		return wavetank.Transferring
	case !slices.Contains(others, to):
		return wavetank.UnknownNode
	}
	s.transferring = to
	return s.request(func() error {
		defer func() { s.transferring = "" }()
		return s.raft.LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to)).Error()
	})
}

// Change adds, promotes, demotes or removes one server.
func (s *server) Change(ticket uint64, c wavetank.Change) error {
	if err := s.checkChange(c); err != nil {
		return err
	}
	const timeout = time.Nanosecond // without one, the library waits for the previous change
	id, address := raft.ServerID(c.Who), raft.ServerAddress(c.Who)
	var change raft.Future
	s.run(func() {
		switch c.What {
		case "add_voter", "promote":
			change = s.raft.AddVoter(id, address, 0, timeout)
		case "add_learner":
			change = s.raft.AddNonvoter(id, address, 0, timeout)
		case "demote":
			change = s.raft.DemoteVoter(id, 0, timeout)
		case "remove":
			change = s.raft.RemoveServer(id, 0, timeout)
		}
	})
	return s.request(func() error {
		err := change.Error()
		if err == nil {
			s.node.Answer.Done(ticket)
		}
		return err
	})
}

// checkChange names the changes that the library would accept without effect, or reject with an
// error that has no type.
func (s *server) checkChange(c wavetank.Change) error {
	members := s.members()
	votes, learns := slices.Contains(members.Voters, c.Who), slices.Contains(members.Learners, c.Who)
	adds := c.What == "add_voter" || c.What == "add_learner"
	switch {
	case !s.leads():
		return wavetank.NotLeader
	case !adds && !votes && !learns:
		return wavetank.UnknownNode
	case votes && (adds || c.What == "promote"),
		learns && (c.What == "add_learner" || c.What == "demote"):
		return wavetank.AlreadyMember
	case votes && len(members.Voters) == 1:
		return wavetank.LastVoter
	}
	return nil
}

type read struct {
	ticket   uint64
	index    uint64 // 0 until the leader has committed an entry of its term
	verified bool
}

// Read follows thesis 6.4 with the two calls that the library documents for this purpose:
// CommitIndex and VerifyLeader.
func (s *server) Read(ticket uint64, _ bool) error {
	if !s.leads() {
		return wavetank.NotLeader
	}
	s.reads = append(s.reads, &read{ticket: ticket})
	return nil
}

func (s *server) advanceReads(a *wavetank.Answer) {
	commit := s.raft.CommitIndex()
	_, leader := s.raft.LeaderWithID()
	waiting := s.reads[:0]
	for _, r := range s.reads {
		if r.index == 0 && s.store.termAt(commit) == s.raft.CurrentTerm() {
			r.index = commit
			s.run(func() { go func() { r.verified = s.raft.VerifyLeader().Error() == nil }() })
		}
		switch {
		case r.verified:
			a.Ready(r.ticket, r.index)
		case s.leads():
			waiting = append(waiting, r)
		case leader == "":
			a.Refuse(r.ticket, wavetank.NoLeaderYet)
		default:
			a.Refuse(r.ticket, wavetank.NotLeader)
		}
	}
	s.reads = waiting
}

// Snapshot lets the library take a snapshot. That always ends at the last entry which the library
// gave to its FSM, so it cannot end at a no-op, or where a failed application has stopped.
func (s *server) Snapshot(snapshot *wavetank.Snapshot) error {
	if snapshot.Last.Index != s.app.applied {
		return errors.New("the library's snapshot would end at another entry")
	}
	s.app.state = snapshot.Data
	s.store.compacting = true
	defer func() { s.store.compacting = false }()
	return s.request(func() error { return s.raft.Snapshot().Error() })
}

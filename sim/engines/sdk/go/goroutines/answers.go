package goroutines

// This file ends the proposals of an adapter that declares "answers".
//
// An error of Propose rarely says whether the command can still be committed. For example, a leader
// appends it, loses its office, and returns NotLeader, but the next leader has the entry too. So
// the binding watches where the command has gone, and calls an error definite only if it is nowhere.

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"syscall"

	"wavetank"
)

// Definite marks an error of Propose by which the library promises that the command never takes
// effect, even though it was appended or forwarded. It returns nil for nil.
func Definite(err error) error {
	if err == nil {
		return nil
	}
	return definiteError{err}
}

type definiteError struct{ error }

func (e definiteError) Unwrap() error { return e.error }

// A proposal is one call of Propose, until its outcome is reported.
type proposal struct {
	ticket  uint64
	command []byte
	done    bool // Propose has returned err
	err     error
	index   uint64 // of its entry in this node's log, or 0

	isLate  bool // it has not returned at once
	hasLed  bool // its node has led meanwhile
	mayGoOn bool // the command was appended, or may have been sent

	metStorageError bool // the library got one during the call
}

// proposals are the open ones, oldest first.
type proposals []*proposal

func (open proposals) noteAppended(index uint64, command []byte) {
	for _, p := range open {
		if bytes.Equal(command, p.command) {
			p.mayGoOn, p.index = true, index
		}
	}
}

// noteSent counts every message that is not Raft's own as a forwarding, because a library may
// encode the command.
func (open proposals) noteSent(s *summary, raw []byte) {
	for _, p := range open {
		p.mayGoOn = p.mayGoOn || s.kind == other || bytes.Contains(raw, p.command)
	}
}

// noteStorageError is needed because a library may replace that error with one of its own.
func (open proposals) noteStorageError() {
	for _, p := range open {
		p.metStorageError = p.metStorageError || !p.done
	}
}

// isStorageError knows both forms: a failed sync of an own file reaches the library as EIO.
func isStorageError(err error) bool {
	return errors.Is(err, wavetank.ErrStorage) || errors.Is(err, syscall.EIO)
}

// isNowhere reports whether the command of a failed proposal is in no log, message or queue.
func (p *proposal) isNowhere() bool {
	var refusal wavetank.Refusal
	isRefusal := errors.As(p.err, &refusal)
	switch {
	case p.mayGoOn, refusal == wavetank.Unknown, errors.Is(p.err, context.DeadlineExceeded),
		errors.Is(p.err, context.Canceled), errors.Is(p.err, os.ErrDeadlineExceeded):
		return false
	case !p.isLate:
		return true
	}
	// The command may still be in a queue of the library, or in a log that it has not saved yet.
	lostOffice := refusal == wavetank.NotLeader || refusal == wavetank.NoLeaderYet
	return isRefusal && !(p.hasLed && lostOffice)
}

func (p *proposal) report(a *wavetank.Answer) {
	var refusal wavetank.Refusal
	isPromised := errors.As(p.err, new(definiteError))
	switch {
	case p.err == nil:
		a.Done(p.ticket)
	case !isPromised && (isStorageError(p.err) || p.metStorageError && p.isNowhere()):
		// The command may be in a file whose sync has failed, or the library may try again.
		a.Refuse(p.ticket, wavetank.Refusal("disk_failed")) // this leaves the outcome open too
	case !isPromised && !p.isNowhere():
		a.Refuse(p.ticket, wavetank.Unknown)
	case errors.As(p.err, &refusal):
		a.Refuse(p.ticket, refusal)
	default:
		a.Refuse(p.ticket, p.err)
	}
}

func (s *server) ProposeWithTicket(ticket uint64, command []byte) error {
	if !s.answers || ticket == 0 { // no client waits for the substitute no-op
		return s.Propose(command)
	}
	p := &proposal{ticket: ticket, command: bytes.Clone(command), hasLed: s.leads()}
	s.n.proposals = append(s.n.proposals, p)
	err := s.request("Propose", func() error {
		p.err = s.library.Propose(command)
		p.done = true
		return p.err
	}, nil)
	if p.isLate = !p.done; err == nil {
		s.awaitEntry()
	}
	if p.hasLed {
		s.promiseEntry(p)
	}
	s.promiseAnswer(p)
	return nil
}

// reportProposals follows Status, in which a library without a storage saves its log.
func (s *server) reportProposals(a *wavetank.Answer) {
	s.n.proposals = slices.DeleteFunc(s.n.proposals, func(p *proposal) bool {
		if p.hasLed = p.hasLed || s.leads(); p.done {
			p.report(a)
		}
		return p.done
	})
}

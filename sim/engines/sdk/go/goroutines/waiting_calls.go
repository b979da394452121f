package goroutines

// This file notices a Propose that waits for the commit, in an adapter that has not declared "answers".
//
// Its nil then tells the client that the command is committed, and that would not be judged. The
// greeting comes before any call, so the binding cannot add the capability itself. A call that only
// waits for its disk or for a lock is no such call.

import (
	"bytes"
	"slices"
)

type waitingCalls struct {
	mustNotWait bool // "answers" is neither in About.Can nor in About.Cannot
	waiting     []*waitingCall
}

// A waitingCall is a call of Propose that has not returned at once.
type waitingCall struct {
	task    *task
	command []byte
	index   uint64 // of its entry, once the call has waited with nothing holding it up; else 0
}

// watchCall follows the request for this command.
func (s *server) watchCall(command []byte) {
	if s.mustNotWait && !s.lastRequest.done {
		s.waiting = append(s.waiting, &waitingCall{task: s.lastRequest, command: bytes.Clone(command)})
	}
}

// uncommittedIndexOf returns 0 if no entry after the commit index has this command.
func (s *server) uncommittedIndexOf(command []byte) uint64 {
	for index := s.n.lastIndex(); index > s.state.Commit; index-- {
		if e := s.n.entryAt(index); e != nil && bytes.Equal(e.Data, command) {
			return index
		}
	}
	return 0
}

// judgeWaitingCalls follows Status.
func (s *server) judgeWaitingCalls() {
	s.waiting = slices.DeleteFunc(s.waiting, func(c *waitingCall) bool {
		if !c.task.done && c.index == 0 && s.query.done && !s.isHeldUp() {
			c.index = s.uncommittedIndexOf(c.command)
		}
		if c.task.done && c.task.err == nil && c.index > 0 && c.index <= s.state.Commit {
			reportMistake(`Propose waits for the commit, so its nil is an answer; list "answers" in ` +
				`About.Can, or in About.Cannot if that nil promises nothing`)
		}
		return c.task.done
	})
}

package wavetank

// This file has the protocol's part for races between the threads of one server. Package goroutines
// implements it, so an adapter on that package needs nothing of it.

// A Preempter can stop single threads of its library. About.Can needs "preempt".
type Preempter interface {
	// Preempt stops the next thread that reaches a place, which [Answer.Preempted] reports. It
	// calls [Answer.NoPlace] if the library has no such place.
	Preempt(Preemption) error
	// Proceed lets the stopped threads go on, oldest first, and cancels the other preemptions.
	Proceed() error
}

// A Place is a statement of the library.
type Place struct {
	Line string // such as "raft.go:383"
	// These two find the statement after an edit has moved it. A scenario may leave them out.
	Function, Statement string
}

// A Preemption has a Place, or else a Pick of the search, which stands for a random set of places.
type Preemption struct {
	Place
	Pick uint64
}

// Preempted reports that a thread has stopped. request counts the node's calls of
// [Preempter.Preempt] from 1. stack begins with the innermost call.
func (a *Answer) Preempted(request uint64, thread string, at Place, stack []string) {
	b := putText(putNumber(a.actions, `{"do":"preempted","request":`, request), `,"thread":`, thread)
	b = putText(putText(b, `,"place":`, at.Line), `,"function":`, at.Function)
	a.add(putWords(putText(b, `,"statement":`, at.Statement), `,"stack":`, stack))
}

// NoPlace says why the place of this call's [Preemption] does not exist.
func (a *Answer) NoPlace(why string) { a.add(putText(a.actions, `{"do":"no_place","why":`, why)) }

// Deadlock is [Answer.Failed] for threads that wait for good. Their stacks follow the first line.
func (a *Answer) Deadlock(text string) { a.ending = putText(nil, `"deadlock":true,"failed":`, text) }

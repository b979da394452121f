// What an adapter may use of package goroutines beyond the template. It only has to compile.
package main

import (
	"context"
	"time"

	"wavetank"
	"wavetank/goroutines"
)

type everything struct{ *server }

func (everything) Read(lease bool) (uint64, error)   { return 0, wavetank.NotLeader }
func (everything) Change(wavetank.Change) error      { return nil }
func (everything) Transfer(to string) error          { return nil }
func (everything) Expire(wavetank.Timer)             {}
func (everything) Preempt(wavetank.Preemption) error { return nil }
func (everything) Proceed() error                    { return nil }

var (
	_ goroutines.Library     = everything{}
	_ goroutines.Snapshotter = everything{}
	_ goroutines.Reader      = everything{}
	_ goroutines.Changer     = everything{}
	_ goroutines.Transferrer = everything{}
	_ goroutines.Pacer       = everything{}
	_ wavetank.Preempter     = everything{}
	_ goroutines.Campaigner
	_ goroutines.StepDowner
	_ goroutines.Shutdowner
)

func unused(n *goroutines.Node, clock *goroutines.Clock, a *wavetank.Answer) []any {
	goroutines.Run(wavetank.About{}, start, goroutines.Name("LeaderCommit", "Committed"),
		goroutines.FirstIndexIsZero())
	goroutines.Listen(n, func(from string, message *int) { n.Send(from, message) })
	goroutines.WithoutStops(goroutines.Settle)
	goroutines.OfferRaces(&wavetank.About{})
	n.SaveLog(1, []wavetank.Entry{})
	n.ReinstallSnapshot()
	clock.Enter()
	place := wavetank.Place{Line: "raft.go:1", Function: "f", Statement: "s"}
	a.Preempted(1, "thread", place, []string{"f"})
	a.NoPlace("why")
	a.Deadlock("text")
	s := goroutines.NewScheduler(&wavetank.Node{})
	s.Enter()
	s.Crash()
	var call *goroutines.Call = n.Begin("n2", 1, new(int))
	return []any{
		[]error{call.Wait(), n.CallContext(context.Background(), "n2", 1, new(int)),
			s.Preempt(wavetank.Preemption{Place: place, Pick: 1}), s.Proceed()},
		[]bool{n.Crashed(), n.WaitUntil(n.Crashed), clock.RunUntil(time.Second, n.Crashed),
			s.HasStopped(), s.AllHoldersWait(), goroutines.Repeatable},
		[]uint64{n.TermAt(1), n.LastApplied(), goroutines.Settled()},
		[]int{s.Stops()},
		[]string{goroutines.Blocked(func(string) bool { return true })},
	}
}

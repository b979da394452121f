// The engine "teller" (see ../check.sh), which uses the binding of 0.5.0.
package main

import (
	"errors"

	w "wavetank"
)

type teller struct {
	node         *w.Node
	state        w.State
	last, ticket uint64
	digit        byte
}

func force(n *w.Node, members w.Members) (*w.Snapshot, error) {
	if len(members.Voters) > 1 {
		return nil, errors.New("it takes one voter")
	}
	made := &w.Snapshot{Members: members, Extra: []byte("forced")}
	for _, entry := range n.Disk.Entries {
		made.Last = w.EntryID{Index: made.Last.Index + 1, Term: entry.Term}
	}
	return made, nil
}

func start(n *w.Node) *teller {
	s := &teller{node: n, state: w.State{Role: w.Follower, Term: n.Disk.Term, Vote: n.Disk.Vote}}
	if kept := n.Disk.Snapshot; kept != nil {
		w.Always("the snapshot has its bytes", string(kept.Extra) == "forced")
		s.state.Commit = kept.Last.Index
	}
	s.last = s.state.Commit + uint64(len(n.Disk.Entries))
	n.Answer.StartTimer(w.Election)
	return s
}

func (s *teller) append(kind w.Kind, data []byte) {
	s.last++
	s.node.Answer.Append(s.last, w.Entry{Term: s.state.Term, Kind: kind, Data: data})
}

func (s *teller) Timer(w.Timer) error {
	s.state.Term++
	s.state.Role, s.state.Vote, s.state.Leader = w.Leader, s.node.Name, s.node.Name
	s.node.Answer.Save(s.state.Term, s.state.Vote)
	s.append(w.Noop, nil)
	return nil
}

func (s *teller) ProposeWithTicket(ticket uint64, data []byte) error {
	if s.ticket, s.digit = ticket, data[len(data)-1]; s.digit == '3' {
		return w.LogFull
	}
	s.append(w.Command, data)
	return nil
}

func (s *teller) Written(last w.EntryID) error {
	s.state.Commit = last.Index
	switch a := s.node.Answer; s.digit {
	case '1':
		a.DoneAt(s.ticket, last.Index)
	case '2':
		a.Done(s.ticket)
	case '4':
		a.Refuse(s.ticket, w.Unknown)
	case '5':
		a.DoneAt(s.ticket, 1)
	}
	return nil
}

func (s *teller) Receive(*w.Message) error { return errors.New("it is alone") }
func (s *teller) Propose([]byte) error     { panic("ProposeWithTicket takes its place") }
func (s *teller) Answer(a *w.Answer)       { a.State(s.state) }

func main() {
	w.Run(w.About{Name: "teller", Version: "1", Messages: []w.MessageType{{Name: "Hello"}},
		Can: []string{"answers"}, ForceConfig: force}, start)
}

// The rest of the interface only has to compile.
var (
	_ w.TicketProposer             = &teller{}
	_ func(*w.Answer, *w.Snapshot) = (*w.Answer).CompactTo
	_ []string                     = w.About{}.StoppingPoints
)

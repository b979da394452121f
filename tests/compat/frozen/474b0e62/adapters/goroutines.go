// Takes the place of main() in the goroutines template, after answers.diff.  It adds a tool that
// forces a membership, and the answers to "add 3" and "add 4" of the engine "teller".
package main

import (
	"errors"

	"wavetank"
	"wavetank/goroutines"
)

type teller struct{ *server }

func (t teller) Propose(command []byte) error {
	if command[len(command)-1] == '3' {
		return goroutines.Definite(wavetank.LogFull)
	}
	err := t.server.Propose(command)
	if command[len(command)-1] == '4' {
		return wavetank.Unknown
	}
	return err
}

func force(n *goroutines.Node, members wavetank.Members) (wavetank.EntryID, wavetank.Members, error) {
	var last wavetank.EntryID
	if len(members.Voters) > 1 {
		return last, members, errors.New("it takes one voter")
	}
	for _, entry := range n.Disk.Entries {
		last = wavetank.EntryID{Index: last.Index + 1, Term: entry.Term}
		n.Apply(last.Index, last.Term, entry.Data)
	}
	return last, members, nil
}

func main() {
	about := wavetank.About{Name: "teller", Version: "1", Can: []string{"answers"},
		ForceConfig: goroutines.ForceConfig(force)}
	goroutines.Run(about, func(n *goroutines.Node) teller {
		if kept := n.Disk.Snapshot; kept != nil {
			n.Members = kept.Members
		}
		return teller{start(n)}
	})
}

// The rest of the interface only has to compile.

type chooser struct{}

func (chooser) ChoosesTarget() bool { return true }

var (
	_ goroutines.TargetChooser = chooser{}
	_                          = wavetank.About{Modes: []string{goroutines.OwnTimers}}
)

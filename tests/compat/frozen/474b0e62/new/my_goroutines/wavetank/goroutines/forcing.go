package goroutines

// This file lets a scenario force a membership on a node that is down.

import (
	"errors"

	"wavetank"
)

// ForceConfig makes a function for About.ForceConfig. force runs the library's recovery tool on what
// n.Disk holds, and may block. It passes the commands that the tool replays to [Node.Restore] and
// [Node.Apply]. It returns the last entry that the tool keeps, and the members that it has stored.
// What it writes through the node is discarded.
func ForceConfig(force func(n *Node, members wavetank.Members) (wavetank.EntryID, wavetank.Members,
	error)) func(*wavetank.Node, wavetank.Members) (*wavetank.Snapshot, error) {
	return func(node *wavetank.Node, members wavetank.Members) (*wavetank.Snapshot, error) {
		node.Answer = &wavetank.Answer{}
		made, err := &wavetank.Snapshot{}, errors.New("the recovery never returns")
		boot(node, newVocabulary(nil), func(n *Node) Library {
			made.Last, made.Members, err = force(n, members)
			made.Extra = []byte(n.states[len(n.states)-1].digest)
			return nil
		}).Stop()
		return made, err
	}
}

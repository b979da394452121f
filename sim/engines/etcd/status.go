package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Status is the library's Status, with the names of nodes. Only a leader has the progress of peers.
func (s *server) Status() string {
	status := s.raft.Status()
	name := func(id uint64) string {
		if id == 0 {
			return "None"
		}
		return s.node.NameOf(id)
	}
	names := func(ids []uint64) (all []string) {
		for _, id := range ids {
			all = append(all, name(id))
		}
		return all
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%v Term=%d Vote=%s Lead=%s Commit=%d Applied=%d LeadTransferee=%s\n",
		status.RaftState, status.GetTerm(), name(status.GetVote()), name(status.Lead),
		status.GetCommit(), status.Applied, name(status.LeadTransferee))
	c := status.Config
	// The library's Status does not copy AutoLeave, so that comes from the last applied change.
	fmt.Fprintf(&text, "Voters=%v VotersOutgoing=%v Learners=%v LearnersNext=%v AutoLeave=%v\n",
		names(c.Voters[0].Slice()), names(c.Voters[1].Slice()),
		names(slices.Sorted(maps.Keys(c.Learners))), names(slices.Sorted(maps.Keys(c.LearnersNext))),
		s.config().state.GetAutoLeave())
	for _, id := range slices.Sorted(maps.Keys(status.Progress)) {
		if p := status.Progress[id]; id != s.id {
			fmt.Fprintf(&text, "%s: %s\n", name(id), p.String())
		}
	}
	return text.String()
}

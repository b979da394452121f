package adapter

// This file judges a leader's requests as they leave the server.
//
// A goroutine may read the term or the entries of its request after the server has stepped down. A
// follower then takes the wrong server for its leader, and may give up committed entries for it.
// The simulator sees that only in the few runs where the follower has such entries and gets the
// request in time. The request itself shows the mistake in every run.

import (
	"lab/shape"
	"wavetank"
)

// countVote records a reply to RequestVote that is not a refusal.
func (d *disk) countVote(term uint64) {
	if d.votesGot == nil {
		d.votesGot = map[uint64]int{}
	}
	d.votesGot[term]++
}

func (s *server) judgeRequest(r *request, to string) {
	// The kind is guessed from the name, and a follower may have an RPC such as AppendEntriesAck.
	isLeaders := r.rpc.Method == shape.Append || r.rpc.Method == shape.Install || r.rpc.Log.Entries != nil
	if !isLeaders || r.term == 0 {
		return
	}
	if s.disk.votesGot[r.term] < len(s.peers)/2 {
		wavetank.Always("only the winner of a term's election sends requests as its leader", false,
			s.node.Name, " sends ", r.kind, " of term ", r.term, " to ", to, ", and has not won that term")
	}
	newest := r.at.Term
	for _, e := range r.entries {
		newest = max(newest, e.term)
	}
	if newest > r.term {
		wavetank.Always("a leader's request names no entry of a later term", false,
			s.node.Name, " sends ", r.kind, " of term ", r.term, " to ", to, ", with an entry of term ", newest)
	}
}

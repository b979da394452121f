package adapter

// This file judges the requests of a leader that the simulator cannot recognize as such.
//
// A goroutine may read the term or the entries of its request after the server has stepped down. The
// simulator checks that for a message with the name AppendEntries. But a solution may have other
// names, and in the lab only a leader sends snapshots.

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
	isLeaders := r.rpc.Method == shape.Install || r.rpc.Log.Entries != nil
	if !isLeaders || r.term == 0 || r.rpc.Method == shape.Append {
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
	if newest > r.term && r.rpc.Method != shape.Install {
		wavetank.Always("a leader's request names no entry of a later term", false,
			s.node.Name, " sends ", r.kind, " of term ", r.term, " to ", to, ", with an entry of term ", newest)
	}
}

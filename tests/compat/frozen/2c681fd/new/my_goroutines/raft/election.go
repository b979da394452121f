package raft

import "slices"

// RequestVoteArgs asks for a vote (thesis 3.4).
type RequestVoteArgs struct {
	Term                      uint64
	CandidateID               string
	LastLogIndex, LastLogTerm uint64
}

// RequestVoteReply answers RequestVoteArgs.
type RequestVoteReply struct {
	Term        uint64
	VoteGranted bool
}

// RequestVote is the handler for a candidate's call.
func (r *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	lastTerm := r.termAt(r.lastIndex())
	isUpToDate := args.LastLogTerm > lastTerm ||
		args.LastLogTerm == lastTerm && args.LastLogIndex >= r.lastIndex()
	if r.sees(args.Term) && isUpToDate && (r.stored.Vote == "" || r.stored.Vote == args.CandidateID) {
		r.saveVote(args.Term, args.CandidateID)
		r.resetTimer()
		reply.VoteGranted = true
	}
	reply.Term = r.stored.Term
	return nil
}

// campaign is called with the lock held.
func (r *Raft) campaign() {
	r.resetTimer()
	if !slices.Contains(r.config.Voters, r.config.Name) {
		return
	}
	r.role = "candidate"
	r.saveVote(r.stored.Term+1, r.config.Name)
	args := RequestVoteArgs{r.stored.Term, r.config.Name, r.lastIndex(), r.termAt(r.lastIndex())}
	votes := 0
	countVote := func() {
		if votes++; 2*votes > len(r.config.Voters) {
			r.lead()
		}
	}
	countVote()
	for _, peer := range r.peers {
		go func() {
			var reply RequestVoteReply
			if r.config.Call(peer, &args, &reply) != nil {
				return
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.sees(reply.Term)
			if r.stored.Term == args.Term && r.role == "candidate" && reply.VoteGranted {
				countVote()
			}
		}()
	}
}

func (r *Raft) lead() {
	r.role, r.next, r.match = "leader", map[string]uint64{}, map[string]uint64{}
	for _, peer := range r.peers {
		r.next[peer] = r.lastIndex() + 1
	}
	r.resetTimer()
	r.appendOwn(nil)
}

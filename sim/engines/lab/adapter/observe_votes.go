package adapter

// This file finds out whom a server has voted for.
//
// Neither the field votedFor nor the messages say that alone. Solutions also store their leader in
// votedFor, and number the servers in their own way. And a goroutine that builds its request late
// sends a RequestVote of a term in which the server is a follower. So a vote needs a message that
// gives it, and a field that does not contradict it.

import (
	"slices"

	"lab/shape"
	"wavetank"
)

// hasNoVote reports whether votedFor names no server, whether these count from 0 or from 1.
func (s *server) hasNoVote() bool {
	return s.votedFor() < 0 || s.votedFor() > int64(len(s.peers))
}

// noteOwnTerm remembers a term that no message has told the server of.
func (s *server) noteOwnTerm() {
	if term := s.currentTerm(); term > s.heardTerm {
		s.ownTerm = term
	}
}

// standsIn reports whether a RequestVote of this term, which is being sent, belongs to a campaign.
func (s *server) standsIn(term uint64) bool {
	s.noteOwnTerm()
	if term > s.heardTerm || term == s.ownTerm || term == s.stoodIn {
		return true
	}
	d := s.disk
	namesOther := term == d.term && d.vote != s.node.Name && s.votedFor() == d.votedFor
	return term == s.currentTerm() && !namesOther &&
		s.votedFor() == int64(slices.Index(s.node.Members.Voters, s.node.Name))
}

func (s *server) saveVote(a *wavetank.Answer, term uint64, candidate string) {
	d := s.disk
	if term != d.term || candidate != d.vote {
		d.voteField, d.hasVotedIn = s.votedFor(), term
	}
	d.save(a, term, candidate)
}

func (s *server) reportTermAndVote(a *wavetank.Answer) {
	d := s.disk
	s.noteOwnTerm()
	for i, out := range s.outbox {
		if out.isOwnVote && out.term >= d.term {
			s.saveVote(a, out.term, s.node.Name)
		} else if out.Type == shape.Vote+"Reply" && out.accepted && out.Term >= d.term {
			s.restartElection = true
			// A late request from the winner decides nothing, so a yes to it is no second vote.
			s.outbox[i].isNoVote = out.Term == d.hasVotedIn && d.vote != out.To &&
				d.followed == (leadership{out.To, out.Term})
			if !s.outbox[i].isNoVote {
				s.saveVote(a, out.Term, out.To)
			}
		}
	}
	// A stopped goroutine may have cleared the field for a term that it has not set yet.
	isCleared := s.hasNoVote() && s.votedFor() != d.voteField && !s.scheduler.HasStopped()
	if s.term != d.term || isCleared {
		d.save(a, s.term, "")
	}
	d.votedFor, d.leads = s.votedFor(), s.leads
}

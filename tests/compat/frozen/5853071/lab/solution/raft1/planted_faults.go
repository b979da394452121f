package raft

import (
	"log"
	"math/rand"
	"time"
)

func (r *Raft) misbehaveAtStart() {
	switch fault {
	case "forgets_vote":
		r.Ballot = -1
	case "forgets_term":
		r.CurrentTerm = 0
	case "forgets_log":
		r.Log = r.Log[:1]
	case "stands_at_once":
		r.due = time.Time{}
	}
}

func (r *Raft) misbehave() {
	r.gate.Lock()
	defer r.gate.Unlock()
	switch fault {
	case "panics":
		r.Log[7].Term++
	case "exits":
		log.Fatal("giving up")
	case "deadlocks":
		r.GetState()
	case "loops":
		for r.me >= 0 {
		}
	case "counts_forever":
		for i := 0; i < 1; i *= 2 {
		}
	case "calls_nothing":
		r.ask("Raft.Missing", nil)
	case "gambles": // makes every source of chance visible in the term
		ready := make(chan bool)
		close(ready)
		term := rand.Intn(1000)
		for key := range map[string]bool{"a": true, "bb": true, "ccc": true, "dddd": true} {
			select {
			case <-ready:
				term = 5*term + len(key)
			case <-ready:
				term = 7*term + len(key)
			}
		}
		r.isCurrent(term)
	}
}

// Package raft is a stand-in for testing the lab adapter. It cannot pass the lab: it accepts only
// strings, sends its whole state in every message, never stops, and has no locking, so it works
// only under the adapter's scheduler. The environment variable FAULT plants a fault.
package raft

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"sync"
	"time"

	"6.5840/labrpc"
	"6.5840/raftapi"
	"6.5840/tester1"
)

var fault = os.Getenv("FAULT")

func init() { fmt.Println("a debug print at start-up") }

// withoutStops takes a lock that guards nothing. The adapter stops no goroutine that holds a lock.
func withoutStops() (end func()) {
	var own sync.Mutex
	own.Lock()
	return own.Unlock
}

type item struct {
	Term    int
	Command interface{}
}

// History starts with a dummy entry at the index Base.
type History struct {
	Base  int
	Log   []item
	Image []byte
}

func (h History) last() int { return h.Base + len(h.Log) - 1 }

// rank orders histories by their last term, then by their length.
func (h History) rank() int { return h.Log[len(h.Log)-1].Term<<20 + h.last() }

type Raft struct {
	CurrentTerm, VotedFor int
	History
	me, commit, applied int
	leads               bool
	due                 time.Time
	peers               map[int]*labrpc.ClientEnd
	disk                *tester.Persister
	gate                sync.Mutex
}

type Request struct {
	Term, From, Commit, PrevIndex, PrevTerm, LastIndex, LastTerm int
	Entries                                                      []item
	Image                                                        []byte
}

type Response struct {
	Term int
	Yes  bool
}

func (r *Raft) save() {
	state, _ := json.Marshal(r)
	image := r.Image
	if fault == "drops_snapshot" && r.last() > r.Base {
		image = nil
	}
	r.disk.Save(state, image)
}

func (r *Raft) wait() { r.due = time.Now().Add(time.Duration(600+rand.Intn(300)) * time.Millisecond) }

func (r *Raft) isCurrent(term int) bool {
	if term > r.CurrentTerm {
		r.CurrentTerm, r.VotedFor, r.leads = term, -1, false
		r.wait()
		r.save()
	}
	return term == r.CurrentTerm
}

func (r *Raft) RequestVote(in *Request, out *Response) {
	defer withoutStops()()
	r.misbehave()
	if r.isCurrent(in.Term) && r.VotedFor < 0 && in.LastTerm<<20+in.LastIndex >= r.rank() {
		r.VotedFor, out.Yes = in.From, true
		r.wait()
		r.save()
	}
	out.Term = r.CurrentTerm
}

func (r *Raft) AppendEntries(in *Request, out *Response) {
	defer withoutStops()()
	if out.Yes = r.isCurrent(in.Term); out.Yes {
		offered := History{in.PrevIndex, append([]item{{Term: in.PrevTerm}}, in.Entries...), in.Image}
		if in.LastTerm == in.Term && offered.rank() >= r.rank() {
			if offered.Base < r.Base {
				offered = History{r.Base, offered.Log[r.Base-offered.Base:], r.Image}
			}
			r.History = offered
			r.save()
		}
		if in.LastTerm == in.Term && in.Commit > r.commit {
			r.commit = in.Commit
		}
		r.wait()
	}
	out.Term = r.CurrentTerm
}

// ask sends the state to all peers, and calls agreed when a majority has accepted it.
func (r *Raft) ask(method string, agreed func(Request)) {
	request := Request{r.CurrentTerm, r.me, r.commit, r.Base, r.Log[0].Term, r.last(),
		r.rank() >> 20, r.Log[1:], r.Image}
	missing := (len(r.peers) + 1) / 2
	for _, peer := range r.peers { // in random order, which the builder must make repeatable
		go func(peer *labrpc.ClientEnd) {
			defer withoutStops()()
			var response Response
			if peer.Call(method, &request, &response) && r.isCurrent(response.Term) &&
				response.Term == request.Term && response.Yes {
				if missing--; missing == 0 {
					agreed(request)
				}
			}
		}(peer)
	}
}

func (r *Raft) tick() {
	if r.leads {
		r.due = time.Now().Add(100 * time.Millisecond)
		r.ask("Raft.AppendEntries", func(sent Request) {
			if sent.LastTerm == sent.Term && sent.LastIndex > r.commit {
				r.commit = sent.LastIndex
			}
		})
		return
	}
	fmt.Println("a debug print of", r.me)
	tester.Annotate("election")
	r.isCurrent(r.CurrentTerm + 1)
	r.VotedFor = r.me
	r.save()
	r.ask("Raft.RequestVote", func(Request) { r.leads, r.due = true, time.Now() })
}

func (r *Raft) poll(applyCh chan raftapi.ApplyMsg) {
	defer withoutStops()()
	for {
		if r.applied < r.Base {
			r.applied = r.Base
			applyCh <- raftapi.ApplyMsg{SnapshotValid: true, SnapshotIndex: r.Base, Snapshot: r.Image}
		} else if r.applied < r.commit {
			if r.applied++; fault != map[int]string{1: "skips", 2: "skips_command"}[r.applied] || fault == "" {
				applyCh <- raftapi.ApplyMsg{CommandValid: true, CommandIndex: r.applied,
					Command: r.Log[r.applied-r.Base].Command.(string)}
			}
		} else if time.Now().After(r.due) && fault != "never_stands" {
			r.tick()
		} else if fault != "never_sleeps" {
			time.Sleep(20 * time.Millisecond)
		}
	}
}

func (r *Raft) GetState() (int, bool) {
	r.gate.Lock()
	defer r.gate.Unlock()
	return r.CurrentTerm, r.leads
}

func (r *Raft) Start(command interface{}) (int, int, bool) {
	defer withoutStops()()
	if r.leads {
		r.Log = append(r.Log, item{r.CurrentTerm, command.(string)})
		r.save()
	}
	return r.last(), r.CurrentTerm, r.leads
}

func (r *Raft) Snapshot(index int, image []byte) {
	defer withoutStops()()
	if index < r.Base { // a newer one has come from the leader while this call was on its way
		return
	}
	r.History = History{index, r.Log[index-r.Base:], image}
	r.save()
}

func Make(ends []*labrpc.ClientEnd, me int, disk *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Peer {
	r := &Raft{VotedFor: -1, me: me, disk: disk, peers: map[int]*labrpc.ClientEnd{}}
	for i, end := range ends {
		r.peers[i] = end
	}
	delete(r.peers, me)
	if json.Unmarshal(disk.ReadRaftState(), r) != nil {
		r.Log = []item{{}}
	}
	r.wait()
	r.misbehaveAtStart()
	go r.poll(applyCh)
	return r
}

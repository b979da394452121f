// Package raft is a Raft without races, in the usual style of the lab: one mutex, a goroutine for
// each RPC, and an applier. bench/library_bugs/lab_mistakes has edits for it.
//
// It cannot pass the lab. It accepts only strings, and the lab's commands are numbers. It cannot be
// killed. Its saved state includes the snapshot, so it exceeds the lab's limit on that size. After
// one rejection, a leader sends everything again that the follower has not acknowledged.
package raft

import (
	"encoding/json"
	"math/rand"
	"slices"
	"sync"
	"time"

	"6.5840/labrpc"
)

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

type Entry struct {
	Term    int
	Command interface{}
}

const (
	follower = iota
	candidate
	leader
)

type Raft struct {
	mu        sync.Mutex
	committed *sync.Cond
	peers     []*labrpc.ClientEnd
	persister *Persister
	applyCh   chan ApplyMsg
	me        int

	currentTerm int
	votedFor    int
	log         []Entry // log[0] stands for the index base
	base        int
	snapshot    []byte

	role        int
	due         time.Time // of the next election or heartbeat
	commitIndex int
	lastApplied int
	nextIndex   []int
	matchIndex  []int
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, applyCh: applyCh, votedFor: -1,
		log: []Entry{{}}, nextIndex: make([]int, len(peers)), matchIndex: make([]int, len(peers))}
	rf.committed = sync.NewCond(&rf.mu)
	var s saved
	if json.Unmarshal(persister.ReadRaftState(), &s) == nil {
		rf.currentTerm, rf.votedFor, rf.log, rf.base, rf.snapshot = s.Term, s.Vote, s.Log, s.Base, s.Snapshot
	}
	rf.commitIndex, rf.lastApplied = rf.base, rf.base
	rf.resetElectionTimer()
	go rf.ticker()
	go rf.applier()
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == leader
}

// The functions from here to ticker need the lock.

type saved struct {
	Term, Vote, Base int
	Log              []Entry
	Snapshot         []byte
}

func (rf *Raft) encode() []byte {
	state, _ := json.Marshal(saved{rf.currentTerm, rf.votedFor, rf.base, rf.log, rf.snapshot})
	return state
}

func (rf *Raft) persist() { rf.persister.Save(rf.encode(), rf.snapshot) }

func (rf *Raft) lastIndex() int { return rf.base + len(rf.log) - 1 }

func (rf *Raft) termAt(index int) int { return rf.log[index-rf.base].Term }

func (rf *Raft) resetElectionTimer() {
	rf.due = time.Now().Add(time.Duration(400+rand.Intn(400)) * time.Millisecond)
}

// observe steps down if term is newer. It reports whether term is the current one.
func (rf *Raft) observe(term int) bool {
	if term > rf.currentTerm {
		if rf.role == leader {
			rf.resetElectionTimer()
		}
		rf.currentTerm, rf.votedFor, rf.role = term, -1, follower
		rf.persist()
	}
	return term == rf.currentTerm
}

func (rf *Raft) commit(index int) {
	if index > rf.commitIndex {
		rf.commitIndex = index
		rf.committed.Signal()
	}
}

// compact replaces the log up to index by a snapshot.
func (rf *Raft) compact(index, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if index <= rf.lastIndex() && rf.termAt(index) == term {
		log = append(log, rf.log[index-rf.base+1:]...)
	}
	rf.log, rf.base, rf.snapshot = log, index, snapshot
	rf.persist()
}

func (rf *Raft) ticker() {
	for {
		time.Sleep(50 * time.Millisecond)
		rf.mu.Lock()
		if due := time.Now().After(rf.due); due && rf.role == leader {
			rf.broadcast()
		} else if due {
			rf.startElection()
		}
		rf.mu.Unlock()
	}
}

// Elections

type RequestVoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	current := rf.observe(args.Term)
	reply.Term = rf.currentTerm
	lastTerm := rf.termAt(rf.lastIndex())
	upToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.lastIndex()
	if current && upToDate && (rf.votedFor < 0 || rf.votedFor == args.CandidateId) {
		rf.votedFor, reply.VoteGranted = args.CandidateId, true
		rf.persist()
		rf.resetElectionTimer()
	}
}

// startElection needs the lock.
func (rf *Raft) startElection() {
	rf.currentTerm, rf.votedFor, rf.role = rf.currentTerm+1, rf.me, candidate
	rf.persist()
	rf.resetElectionTimer()
	args := RequestVoteArgs{rf.currentTerm, rf.me, rf.lastIndex(), rf.termAt(rf.lastIndex())}
	votes := 1
	for peer := range rf.peers {
		if peer != rf.me {
			go rf.askForVote(peer, args, &votes)
		}
	}
}

func (rf *Raft) askForVote(peer int, args RequestVoteArgs, votes *int) {
	var reply RequestVoteReply
	if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
		return
	}
	rf.mu.Lock()
	rf.observe(reply.Term)
	won := false
	if reply.VoteGranted && rf.currentTerm == args.Term && rf.role == candidate {
		*votes++
		won = *votes == len(rf.peers)/2+1
	}
	rf.mu.Unlock()
	if won {
		rf.becomeLeader(args.Term)
	}
}

func (rf *Raft) becomeLeader(term int) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.currentTerm != term || rf.role != candidate {
		return
	}
	rf.role = leader
	for peer := range rf.peers {
		rf.nextIndex[peer], rf.matchIndex[peer] = rf.lastIndex()+1, 0
	}
	rf.broadcast()
}

// Replication

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	if _, isLeader := rf.GetState(); !isLeader {
		return -1, -1, false
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader {
		return -1, -1, false
	}
	rf.log = append(rf.log, Entry{rf.currentTerm, command.(string)})
	rf.persist()
	rf.broadcast()
	return rf.lastIndex(), rf.currentTerm, true
}

// broadcast needs the lock.
func (rf *Raft) broadcast() {
	rf.due = time.Now().Add(100 * time.Millisecond)
	for peer := range rf.peers {
		if peer != rf.me {
			go rf.replicate(peer)
		}
	}
}

func (rf *Raft) replicate(peer int) {
	rf.mu.Lock()
	if rf.role != leader {
		rf.mu.Unlock()
		return
	}
	prev := min(rf.nextIndex[peer]-1, rf.lastIndex())
	if prev < rf.base {
		args := InstallSnapshotArgs{rf.currentTerm, rf.me, rf.base, rf.termAt(rf.base), rf.snapshot}
		rf.mu.Unlock()
		rf.send(peer, "Raft.InstallSnapshot", &args, args.Term, args.LastIncludedIndex)
		return
	}
	entries := slices.Clone(rf.log[prev-rf.base+1:])
	args := AppendEntriesArgs{rf.currentTerm, rf.me, prev, rf.termAt(prev), entries, rf.commitIndex}
	rf.mu.Unlock()
	rf.send(peer, "Raft.AppendEntries", &args, args.Term, prev+len(entries))
}

// send makes a call of the leader of term, after which the follower has its log up to last.
func (rf *Raft) send(peer int, method string, args interface{}, term, last int) {
	var reply LeaderReply
	if !rf.peers[peer].Call(method, args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(reply.Term)
	if rf.currentTerm != term || rf.role != leader {
		return
	}
	if reply.Success {
		rf.matchIndex[peer] = max(rf.matchIndex[peer], last)
		rf.advanceCommitIndex()
	}
	rf.nextIndex[peer] = rf.matchIndex[peer] + 1
}

// advanceCommitIndex needs the lock.
func (rf *Raft) advanceCommitIndex() {
	matches := slices.Clone(rf.matchIndex)
	matches[rf.me] = rf.lastIndex()
	slices.Sort(matches)
	index := matches[(len(matches)-1)/2]
	if index > rf.commitIndex && rf.termAt(index) == rf.currentTerm {
		rf.commit(index)
	}
}

type AppendEntriesArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm int
	Entries                                   []Entry
	LeaderCommit                              int
}

// LeaderReply answers AppendEntries and InstallSnapshot.
type LeaderReply struct {
	Term    int
	Success bool
}

// follow needs the lock. It reports whether the sender is the leader of the current term.
func (rf *Raft) follow(term int, reply *LeaderReply) bool {
	current := rf.observe(term)
	reply.Term = rf.currentTerm
	if current {
		rf.role = follower
		rf.resetElectionTimer()
	}
	return current
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *LeaderReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !rf.follow(args.Term, reply) {
		return
	}
	prev := args.PrevLogIndex
	if prev > rf.lastIndex() || prev >= rf.base && rf.termAt(prev) != args.PrevLogTerm {
		return
	}
	for i, entry := range args.Entries {
		index := prev + 1 + i
		if index > rf.lastIndex() || index > rf.base && rf.termAt(index) != entry.Term {
			rf.log = append(rf.log[:index-rf.base], args.Entries[i:]...)
			rf.persist()
			break
		}
	}
	reply.Success = true
	rf.commit(min(args.LeaderCommit, prev+len(args.Entries)))
}

// Snapshots

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.base {
		rf.compact(index, rf.termAt(index), snapshot)
	}
}

type InstallSnapshotArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *LeaderReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !rf.follow(args.Term, reply) {
		return
	}
	reply.Success = true
	if args.LastIncludedIndex > rf.commitIndex {
		rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commit(args.LastIncludedIndex)
	}
}

// Applying

func (rf *Raft) applier() {
	for {
		rf.mu.Lock()
		for rf.lastApplied >= rf.commitIndex {
			rf.committed.Wait()
		}
		messages := rf.takeCommitted()
		rf.mu.Unlock()
		for _, message := range messages {
			rf.applyCh <- message
		}
	}
}

// takeCommitted needs the lock. It returns what the service has not been given yet.
func (rf *Raft) takeCommitted() (messages []ApplyMsg) {
	if rf.lastApplied < rf.base {
		rf.lastApplied = rf.base
		messages = append(messages, rf.snapshotMessage())
	}
	for rf.lastApplied < rf.commitIndex {
		rf.lastApplied++
		messages = append(messages, ApplyMsg{CommandValid: true, CommandIndex: rf.lastApplied,
			Command: rf.log[rf.lastApplied-rf.base].Command})
	}
	return messages
}

// snapshotMessage needs the lock.
func (rf *Raft) snapshotMessage() ApplyMsg {
	return ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.base,
		SnapshotTerm: rf.termAt(rf.base)}
}

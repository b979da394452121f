// Package raft is a small Raft: it elects, replicates, applies and takes snapshots. Put yours in its place.
//
// It has no clock, no disk and no network. Its user calls Timeout, Heartbeat, Receive,
// Propose, Written and Compact, and then takes what is to be done from Ready.
package raft

import "fmt"

type Entry struct {
	Term uint64
	Data []byte // nil: a new leader's own
}

type ID struct{ Index, Term uint64 } // of an entry

// Snapshot is the state machine after the entry Last.
type Snapshot struct {
	Last ID
	Data []byte
}

// StateMachine gets each committed entry once, or a snapshot in place of the first ones.
type StateMachine interface {
	Apply(entry ID, command []byte)
	Restore(s Snapshot)
}

type Message struct {
	Type     string // RequestVote, AppendEntries, their replies, or InstallSnapshot
	From, To string
	Term     uint64
	Last     ID   // RequestVote: the end of the log; AppendEntries: the entry before Entries
	Yes      bool // a reply: the vote is granted, the entries are there
	Entries  []Entry
	Index    uint64 // AppendEntries: committed; its reply: how far the logs agree, or may agree
	Data     []byte // InstallSnapshot: the snapshot that ends at Last
}

// Ready is what is to be done, in this order: write the state, the snapshot and the entries, and
// send the messages when all are durable; AppendEntries need not wait for the entries.
type Ready struct {
	Save         bool   // Term and Vote have changed
	Install      bool   // Snapshot has replaced the whole log
	From         uint64 // the log has changed from this index on; 0: it has not
	ResetTimeout bool   // wait anew for a leader; a leader: for the next heartbeat
	Messages     []Message
}

type Raft struct {
	Name         string
	Peers        []string // the others
	Term         uint64
	Vote, Leader string
	Role         string // follower, candidate, leader
	Snapshot     Snapshot
	Log          []Entry // after the snapshot
	Commit       uint64

	machine StateMachine
	applied uint64
	writing int    // that so many writes are durable is not known yet
	durable uint64 // of the own log
	votes   map[string]bool
	match   map[string]uint64 // how far the others' logs are known to agree
	next    map[string]uint64 // what they get next
	ready   Ready
}

func New(name string, peers []string, term uint64, vote string, snapshot Snapshot, log []Entry,
	machine StateMachine) *Raft {
	r := &Raft{Name: name, Peers: peers, Term: term, Vote: vote, Log: log, Role: "follower",
		machine: machine, ready: Ready{ResetTimeout: true}}
	if snapshot.Last.Index > 0 {
		r.restore(snapshot)
	}
	r.durable = r.last().Index
	return r
}

// Status describes the server for people.
func (r *Raft) Status() string {
	text := fmt.Sprintf("%s term=%d durable=%d\n", r.Role, r.Term, r.durable)
	if r.Role == "leader" {
		for _, peer := range r.Peers {
			text += fmt.Sprintf("%s: next=%d match=%d\n", peer, r.next[peer], r.match[peer])
		}
	}
	return text
}

func (r *Raft) Ready() Ready {
	out := r.ready
	r.ready = Ready{}
	if out.Save || out.Install || out.From > 0 {
		r.writing++
	}
	return out
}

func (r *Raft) last() ID { return r.at(r.Snapshot.Last.Index + uint64(len(r.Log))) }

// at returns the zero ID for an index outside the log.
func (r *Raft) at(index uint64) ID {
	base := r.Snapshot.Last
	if index == base.Index {
		return base
	} else if index < base.Index || index > base.Index+uint64(len(r.Log)) {
		return ID{}
	}
	return ID{index, r.Log[index-base.Index-1].Term}
}

// EntriesAfter needs an index from the snapshot's last to the log's last.
func (r *Raft) EntriesAfter(index uint64) []Entry { return r.Log[index-r.Snapshot.Last.Index:] }

// Compact replaces applied entries with a snapshot of them.
func (r *Raft) Compact(s Snapshot) { r.Log, r.Snapshot = r.EntriesAfter(s.Last.Index), s }

func (r *Raft) restore(s Snapshot) {
	r.Snapshot, r.Commit, r.applied = s, s.Last.Index, s.Last.Index
	r.machine.Restore(s)
}

func (r *Raft) commit(index uint64) {
	r.Commit = max(r.Commit, index)
	for r.applied < r.Commit {
		command := r.EntriesAfter(r.applied)[0].Data
		r.applied++
		r.machine.Apply(r.at(r.applied), command)
	}
}

func (r *Raft) majority(yes int) bool { return yes > (len(r.Peers)+1)/2 }

func (r *Raft) send(m Message) {
	m.From, m.Term = r.Name, r.Term
	r.ready.Messages = append(r.ready.Messages, m)
}

func (r *Raft) follow(term uint64, leader string) {
	if term > r.Term {
		r.Term, r.Vote, r.ready.Save = term, "", true
	}
	if r.Role == "leader" {
		r.ready.ResetTimeout = true
	}
	r.Role, r.Leader = "follower", leader
}

// Timeout: no leader was heard for too long.
func (r *Raft) Timeout() {
	if r.Role == "leader" {
		return
	}
	r.Term, r.Vote, r.Leader, r.Role = r.Term+1, r.Name, "", "candidate"
	r.votes = map[string]bool{}
	r.ready.Save, r.ready.ResetTimeout = true, true
	for _, peer := range r.Peers {
		r.send(Message{Type: "RequestVote", To: peer, Last: r.last()})
	}
}

func (r *Raft) Heartbeat() {
	if r.Role == "leader" {
		r.ready.ResetTimeout = true
		r.sendToAll()
	}
}

// Propose says whether this server leads and has taken the command.
func (r *Raft) Propose(data []byte) bool {
	if r.Role != "leader" {
		return false
	}
	r.grow(Entry{r.Term, data})
	r.sendToAll()
	return true
}

// Written: the next write is durable, and the log up to last.
func (r *Raft) Written(last ID) {
	r.writing--
	if r.at(last.Index) == last { // else another entry has taken its place
		r.durable = max(r.durable, last.Index)
	}
	r.count()
}

func (r *Raft) Receive(m Message) {
	if m.Term > r.Term {
		r.follow(m.Term, "")
	}
	switch m.Type {
	case "RequestVote":
		last := r.last()
		upToDate := m.Last.Term > last.Term ||
			m.Last.Term == last.Term && m.Last.Index >= last.Index
		yes := m.Term == r.Term && upToDate && (r.Vote == "" || r.Vote == m.From)
		if yes {
			r.ready.Save = r.ready.Save || r.Vote == ""
			r.Vote, r.ready.ResetTimeout = m.From, true
		}
		r.send(Message{Type: "RequestVoteReply", To: m.From, Yes: yes})
	case "RequestVoteReply":
		if r.Role == "candidate" && m.Term == r.Term && m.Yes {
			r.votes[m.From] = true
			r.count()
		}
	case "AppendEntries", "InstallSnapshot":
		r.append(m)
	case "AppendEntriesReply":
		if r.Role != "leader" || m.Term != r.Term {
			return
		}
		r.next[m.From] = m.Index + 1
		if m.Yes {
			r.match[m.From] = max(r.match[m.From], m.Index)
			r.next[m.From] = r.match[m.From] + 1
		}
		r.count()
		if r.next[m.From] <= r.last().Index {
			r.replicate(m.From)
		}
	}
}

func (r *Raft) append(m Message) {
	if m.Term < r.Term {
		r.send(Message{Type: "AppendEntriesReply", To: m.From})
		return
	}
	r.follow(m.Term, m.From)
	r.ready.ResetTimeout = true
	if base := r.Snapshot.Last.Index; m.Last.Index < base { // committed, so the leader has it, too
		r.send(Message{Type: "AppendEntriesReply", To: m.From, Yes: true, Index: base})
		return
	}
	// If the log has a snapshot's last entry, the snapshot is like an empty AppendEntries.
	if m.Type == "InstallSnapshot" && r.at(m.Last.Index) != m.Last {
		r.Log, r.durable, r.ready.Install = nil, min(r.durable, r.Commit), true
		r.restore(Snapshot{m.Last, m.Data})
	}
	if r.at(m.Last.Index) != m.Last {
		r.send(Message{Type: "AppendEntriesReply", To: m.From,
			Index: min(m.Last.Index-1, r.last().Index)})
		return
	}
	agree := m.Last.Index
	for _, e := range m.Entries {
		agree++
		if r.at(agree).Term == e.Term {
			continue
		}
		r.Log = r.Log[:agree-1-r.Snapshot.Last.Index]
		r.grow(e)
	}
	r.commit(min(m.Index, agree))
	r.send(Message{Type: "AppendEntriesReply", To: m.From, Yes: true, Index: agree})
}

func (r *Raft) grow(e Entry) {
	r.Log = append(r.Log, e)
	last := r.last().Index
	r.durable = min(r.durable, last-1)
	if r.ready.From == 0 || last < r.ready.From {
		r.ready.From = last
	}
}

func (r *Raft) replicate(to string) {
	prev := r.next[to] - 1
	if s := r.Snapshot; prev < s.Last.Index {
		r.send(Message{Type: "InstallSnapshot", To: to, Last: s.Last, Index: r.Commit, Data: s.Data})
		return
	}
	r.send(Message{Type: "AppendEntries", To: to, Last: r.at(prev), Index: r.Commit,
		Entries: append([]Entry(nil), r.EntriesAfter(prev)...)})
}

func (r *Raft) sendToAll() {
	for _, peer := range r.Peers {
		r.replicate(peer)
	}
}

// count looks whether a majority has elected this server, or has its entries. Its own vote and
// its own log count as soon as they are durable; whoever answers was asked after the vote was.
func (r *Raft) count() {
	durable := r.writing == 0 || len(r.votes) > 0
	if r.Role == "candidate" && durable && r.majority(len(r.votes)+1) {
		r.Role, r.Leader, r.ready.ResetTimeout = "leader", r.Name, true
		r.match, r.next = map[string]uint64{}, map[string]uint64{}
		for _, peer := range r.Peers {
			r.next[peer] = r.last().Index + 1
		}
		r.grow(Entry{Term: r.Term}) // without it, older entries would not be committed
		r.sendToAll()
	}
	if r.Role != "leader" {
		return
	}
	for index := r.last().Index; index > r.Commit && r.at(index).Term == r.Term; index-- {
		have := 0
		if r.durable >= index {
			have++
		}
		for _, peer := range r.Peers {
			if r.match[peer] >= index {
				have++
			}
		}
		if r.majority(have) {
			r.commit(index)
			return
		}
	}
}

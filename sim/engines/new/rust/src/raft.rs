//! A tiny Raft to begin with: elections, replication and snapshots (Ongaro's thesis, 3 and 5.1).
//!
//! Put your own library in its place.  This one knows no network, no disk and no clock: after each
//! call the caller saves, sends, applies and waits as `take_ready` says.  Nodes are numbers; 0 is none.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Entry {
    pub term: u64,
    /// empty: the leader's own, at the start of its term
    pub data: Vec<u8>,
}

/// The state machine's state, in place of the log up to the entry `index`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Snapshot {
    pub index: u64,
    pub term: u64,
    pub data: Vec<u8>,
}

/// A step of the state machine.
pub enum Apply {
    /// the index and the data of a committed entry
    Entry(u64, Vec<u8>),
    Snapshot(Snapshot),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Body {
    /// the last entry of the candidate's log
    RequestVote {
        index: u64,
        term: u64,
    },
    RequestVoteReply {
        granted: bool,
    },
    /// index, term: the entry before those that it brings
    AppendEntries {
        index: u64,
        term: u64,
        commit: u64,
        entries: Vec<Entry>,
    },
    /// up to where both logs agree, or may agree
    AppendEntriesReply {
        ok: bool,
        index: u64,
    },
    /// in one piece; its answer is an AppendEntriesReply
    InstallSnapshot(Snapshot),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Message {
    pub from: u64,
    pub to: u64,
    pub term: u64,
    pub body: Body,
}

impl Message {
    /// For the network: numbers of eight bytes.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut all = vec![self.from, self.to, self.term];
        match &self.body {
            Body::RequestVote { index, term } => all.extend([0, *index, *term]),
            Body::RequestVoteReply { granted } => all.extend([1, *granted as u64]),
            Body::AppendEntries { index, term, commit, entries } => {
                all.extend([2, *index, *term, *commit]);
                for Entry { term, data } in entries {
                    all.extend([*term, data.len() as u64]);
                    all.extend(data.iter().map(|&byte| byte as u64));
                }
            }
            Body::AppendEntriesReply { ok, index } => all.extend([3, *ok as u64, *index]),
            Body::InstallSnapshot(Snapshot { index, term, data }) => {
                all.extend([4, *index, *term]);
                all.extend(data.iter().map(|&byte| byte as u64));
            }
        }
        all.iter().flat_map(|number| number.to_le_bytes()).collect()
    }

    /// None: these bytes are no message.
    pub fn from_bytes(bytes: &[u8]) -> Option<Message> {
        let eight = |bytes: &[u8]| u64::from_le_bytes(bytes.try_into().expect("eight"));
        let mut all = bytes.chunks_exact(8).map(eight);
        let (from, to, term) = (all.next()?, all.next()?, all.next()?);
        let body = match all.next()? {
            0 => Body::RequestVote { index: all.next()?, term: all.next()? },
            1 => Body::RequestVoteReply { granted: all.next()? == 1 },
            2 => {
                let (index, term, commit) = (all.next()?, all.next()?, all.next()?);
                let mut entries = Vec::new();
                while let Some(term) = all.next() {
                    let length = all.next()? as usize;
                    let data = all.by_ref().take(length).map(|byte| byte as u8).collect();
                    entries.push(Entry { term, data });
                }
                Body::AppendEntries { index, term, commit, entries }
            }
            3 => Body::AppendEntriesReply { ok: all.next()? == 1, index: all.next()? },
            _ => {
                let (index, term) = (all.next()?, all.next()?);
                let data = all.map(|byte| byte as u8).collect();
                Body::InstallSnapshot(Snapshot { index, term, data })
            }
        };
        Some(Message { from, to, term, body })
    }
}

/// What is to be done, in this order.
#[derive(Default)]
pub struct Ready {
    /// term and vote
    pub save_state: bool,
    /// the snapshot, in place of the whole log
    pub save_snapshot: bool,
    /// the log from this index on; 0: nothing new
    pub save_from: u64,
    /// once all that is saved
    pub messages: Vec<Message>,
    pub apply: Vec<Apply>,
    /// as a leader the one for heartbeats, else the one for elections
    pub restart_timer: bool,
}

pub struct Raft {
    pub role: Role,
    pub term: u64,
    pub vote: u64,
    pub leader: u64,
    pub commit: u64,
    /// with index 0, there is none
    pub snapshot: Snapshot,
    /// as a leader, up to where each voter's log agrees
    pub matching: BTreeMap<u64, u64>,
    /// the entries after the snapshot
    log: Vec<Entry>,
    applied: u64,
    id: u64,
    voters: Vec<u64>,
    saved: u64,
    votes: BTreeSet<u64>,
    next: BTreeMap<u64, u64>,
    ready: Ready,
}

impl Raft {
    pub fn new(
        id: u64,
        voters: Vec<u64>,
        term: u64,
        vote: u64,
        snapshot: Snapshot,
        log: Vec<Entry>,
    ) -> Raft {
        let mut raft = Raft {
            role: Role::Follower,
            term,
            vote,
            leader: 0,
            commit: 0,
            snapshot: Snapshot::default(),
            matching: BTreeMap::new(),
            applied: 0,
            saved: snapshot.index + log.len() as u64,
            log,
            id,
            voters,
            votes: BTreeSet::new(),
            next: BTreeMap::new(),
            ready: Ready { restart_timer: true, ..Ready::default() },
        };
        if snapshot.index > 0 {
            raft.restore(snapshot);
        }
        raft
    }

    pub fn take_ready(&mut self) -> Ready {
        wavetank::always("the commit index is within the log", self.commit <= self.last());
        while self.applied < self.commit {
            self.applied += 1;
            let data = self.entries_from(self.applied)[0].data.clone();
            self.ready.apply.push(Apply::Entry(self.applied, data));
        }
        std::mem::take(&mut self.ready)
    }

    fn send(&mut self, to: u64, body: Body) {
        self.ready.messages.push(Message { from: self.id, to, term: self.term, body });
    }

    fn last(&self) -> u64 {
        self.snapshot.index + self.log.len() as u64
    }

    /// `index` lies after the snapshot.
    pub fn entries_from(&self, index: u64) -> &[Entry] {
        &self.log[(index - self.snapshot.index - 1) as usize..]
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        match index.checked_sub(self.snapshot.index)? {
            0 => Some(self.snapshot.term),
            count => self.log.get(count as usize - 1).map(|entry| entry.term),
        }
    }

    fn others(&self) -> Vec<u64> {
        self.voters.iter().copied().filter(|&id| id != self.id).collect()
    }

    fn enter(&mut self, term: u64, role: Role, vote: u64) {
        self.ready.restart_timer |= self.role == Role::Leader;
        self.ready.save_state = true;
        (self.term, self.role, self.vote, self.leader) = (term, role, vote, 0);
    }

    fn append(&mut self, index: u64, entries: &[Entry]) {
        if index <= self.last() {
            wavetank::sometimes("a follower replaces entries");
        }
        self.log.truncate((index - self.snapshot.index - 1) as usize);
        self.log.extend_from_slice(entries);
        self.saved = self.saved.min(index - 1);
        let from = self.ready.save_from;
        self.ready.save_from = if from == 0 { index } else { from.min(index) };
    }

    // ---- elections ----

    /// No leader was heard for an election timeout.
    pub fn campaign(&mut self) {
        if self.role == Role::Leader {
            return;
        }
        self.enter(self.term + 1, Role::Candidate, self.id);
        self.votes = BTreeSet::from([self.id]);
        self.ready.restart_timer = true;
        let (index, term) = (self.last(), self.term_at(self.last()).unwrap_or(0));
        for to in self.others() {
            self.send(to, Body::RequestVote { index, term });
        }
    }

    fn on_request_vote(&mut self, from: u64, asked: u64, index: u64, term: u64) {
        let complete = (Some(term), index) >= (self.term_at(self.last()), self.last());
        let granted = asked == self.term && complete && (self.vote == 0 || self.vote == from);
        if granted {
            self.vote = from;
            self.ready.save_state = true;
            self.ready.restart_timer = true;
        }
        self.send(from, Body::RequestVoteReply { granted });
    }

    fn count_votes(&mut self) {
        if self.role != Role::Candidate || 2 * self.votes.len() <= self.voters.len() {
            return;
        }
        self.role = Role::Leader;
        self.leader = self.id;
        self.next = self.voters.iter().map(|&id| (id, self.last() + 1)).collect();
        self.matching = self.voters.iter().map(|&id| (id, 0)).collect();
        self.propose(Vec::new());
        self.ready.restart_timer = true;
    }

    // ---- replication ----

    /// Returns false unless it leads.
    pub fn propose(&mut self, data: Vec<u8>) -> bool {
        if self.role != Role::Leader {
            return false;
        }
        self.append(self.last() + 1, &[Entry { term: self.term, data }]);
        self.replicate();
        true
    }

    /// The time for heartbeats has come.
    pub fn heartbeat(&mut self) {
        if self.role == Role::Leader {
            self.replicate();
            self.ready.restart_timer = true;
        }
    }

    fn replicate(&mut self) {
        for to in self.others() {
            self.replicate_to(to);
        }
    }

    fn replicate_to(&mut self, to: u64) {
        let index = self.next[&to] - 1;
        let term = match self.term_at(index) {
            Some(term) => term,
            None => return self.send_snapshot(to),
        };
        self.next.insert(to, self.last() + 1);
        let entries = self.entries_from(index + 1).to_vec();
        self.send(to, Body::AppendEntries { index, term, commit: self.commit, entries });
    }

    fn follow(&mut self, leader: u64) {
        self.role = Role::Follower;
        self.leader = leader;
        self.ready.restart_timer = true;
    }

    fn on_append_entries(&mut self, from: u64, index: u64, term: u64, commit: u64, new: &[Entry]) {
        self.follow(from);
        if index < self.snapshot.index {
            let index = self.snapshot.index; // it is committed, so the leader's log agrees
            return self.send(from, Body::AppendEntriesReply { ok: true, index });
        }
        if self.term_at(index) != Some(term) {
            let index = self.last().min(index - 1);
            return self.send(from, Body::AppendEntriesReply { ok: false, index });
        }
        let known = |&i: &usize| self.term_at(index + 1 + i as u64) == Some(new[i].term);
        let known = (0..new.len()).take_while(known).count();
        if known < new.len() {
            self.append(index + 1 + known as u64, &new[known..]);
        }
        let index = index + new.len() as u64;
        self.commit = self.commit.max(commit.min(index));
        self.send(from, Body::AppendEntriesReply { ok: true, index });
    }

    fn on_append_entries_reply(&mut self, from: u64, ok: bool, index: u64) {
        if ok {
            let matching = self.matching[&from].max(index);
            self.matching.insert(from, matching);
            self.next.insert(from, self.next[&from].max(matching + 1));
            self.count_matches();
            if self.next[&from] <= self.last() {
                self.replicate_to(from); // the entries after a snapshot
            }
        } else {
            self.next.insert(from, index + 1);
            self.replicate_to(from);
        }
    }

    fn count_matches(&mut self) {
        self.matching.insert(self.id, self.saved);
        let mut all: Vec<u64> = self.matching.values().copied().collect();
        all.sort_by(|a, b| b.cmp(a));
        let index = all[self.voters.len() / 2];
        if index > self.commit && self.term_at(index) == Some(self.term) {
            self.commit = index; // an older entry is never committed by counting (thesis 3.6.2)
        }
    }

    // ---- snapshots ----

    /// The state machine's state after an applied entry replaces the log up to there.
    pub fn compact(&mut self, snapshot: Snapshot) {
        self.log.drain(..(snapshot.index - self.snapshot.index) as usize);
        self.snapshot = snapshot;
    }

    fn send_snapshot(&mut self, to: u64) {
        self.next.insert(to, self.snapshot.index + 1);
        self.send(to, Body::InstallSnapshot(self.snapshot.clone()));
    }

    fn on_install_snapshot(&mut self, from: u64, snapshot: Snapshot) {
        self.follow(from);
        let index = snapshot.index;
        // A log that has the snapshot's last entry stays: it may hold acknowledged entries after it.
        if index > self.commit && self.term_at(index) != Some(snapshot.term) {
            self.log.clear();
            self.saved = 0;
            self.ready.save_snapshot = true;
            self.restore(snapshot);
        }
        self.commit = self.commit.max(index);
        self.send(from, Body::AppendEntriesReply { ok: true, index });
    }

    fn restore(&mut self, snapshot: Snapshot) {
        (self.commit, self.applied) = (snapshot.index, snapshot.index);
        self.ready.apply.push(Apply::Snapshot(snapshot.clone()));
        self.snapshot = snapshot;
    }

    // ---- what reaches it ----

    pub fn receive(&mut self, message: Message) {
        let Message { from, term, body, .. } = message;
        if term > self.term {
            self.enter(term, Role::Follower, 0);
        }
        match body {
            Body::RequestVote { index, term: last } => {
                self.on_request_vote(from, term, index, last)
            }
            Body::AppendEntries { .. } | Body::InstallSnapshot(_) if term < self.term => {
                self.send(from, Body::AppendEntriesReply { ok: false, index: 0 })
            }
            Body::AppendEntries { index, term, commit, entries } => {
                self.on_append_entries(from, index, term, commit, &entries)
            }
            Body::InstallSnapshot(snapshot) => self.on_install_snapshot(from, snapshot),
            _ if term < self.term => {}
            Body::RequestVoteReply { granted } => {
                self.votes.extend(granted.then_some(from));
                self.count_votes();
            }
            Body::AppendEntriesReply { ok, index } if self.role == Role::Leader => {
                self.on_append_entries_reply(from, ok, index)
            }
            Body::AppendEntriesReply { .. } => {}
        }
    }

    /// The disk has term, vote and the log up to this entry.
    pub fn on_saved(&mut self, index: u64, term: u64) {
        if self.term_at(index) == Some(term) {
            self.saved = index;
        }
        self.count_votes(); // a cluster of one has won now
        if self.role == Role::Leader {
            self.count_matches();
        }
    }
}

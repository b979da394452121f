//! The Raft of TiKV (the crate `raft`), unmodified, in Wavetank's simulator.
//!
//! An example of glue for a library with ticks and a `Ready`; docs/engines.md begins at the
//! beginning.
mod disk;
mod library_log;
mod members;
mod messages;

use disk::{to_library, Disk};
use messages::{to_entries, to_message};
use protobuf::Message as _;
use raft::eraftpb::{Message, MessageType, Snapshot};
use raft::{Config, RawNode, ReadOnlyOption, SnapshotStatus, StateRole, NO_LIMIT};
use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use wavetank::{now, About, After, Answer, Done, EntryId, Members, Node, Timer};

/// One that the disk has not done yet.
struct Write {
    /// of the last `Ready` that is in it
    number: u64,
    /// the last entry of a snapshot that is in it; 0: none is
    snapshot: u64,
    /// These leave after `on_persist_ready`, because `become_leader` asserts that it came first.
    vote_requests: Vec<Message>,
}

/// The last submission of an open read.
#[derive(Default)]
struct Read {
    term: u64,
    at: u64,
    attempt: u64,
}

struct Server {
    node: Node,
    raft: RawNode<Disk>,
    /// when the library last set its counter of ticks back, and so its election timer
    heard: u64,
    restart: bool,
    /// what ran out in this call
    timer: Option<Timer>,
    /// as the last answer said; None: there was none yet
    leads: Option<bool>,
    writing: VecDeque<Write>,
    /// vote requests whose write was confirmed in this call
    released: Vec<Message>,
    /// term, vote and commit index, as they were written last
    saved: (u64, u64, u64),
    applied: u64,
    /// by ticket
    reads: BTreeMap<u64, Read>,
    /// the ticket of the change of members that is under way
    change: Option<u64>,
    /// the log is gone up to here
    compacted: Option<EntryId>,
    shutting_down: bool,
}

/// Where `Server::new` departs from `Config::default()`.
const SETTINGS: &[&str] = &[
    "writes=advance_append_async",
    "pre_vote=true if pre_vote=on",
    "check_quorum=true if check_quorum=on",
    "check_quorum=true if lease_reads=on",
    "read_only_option=LeaseBased if lease_reads=on",
    "max_size_per_msg=NO_LIMIT if batch_bytes_max=0",
    "max_size_per_msg={batch_bytes_max}",
    "max_inflight_msgs={pipeline_max} if pipeline_max!=256",
    "election timeout={election_timeout}",
    "heartbeat={heartbeat}",
];

impl wavetank::Server for Server {
    fn new(node: Node) -> Server {
        let disk = Disk::new(&node);
        let applied = disk.base().index;
        let saved = (disk.hard.term, disk.hard.vote, disk.hard.commit);
        let limit = |name| match node.limits.get(name).number() {
            0 => NO_LIMIT,
            limit => limit,
        };
        let config = Config {
            id: node.id(&node.name),
            applied,
            election_tick: node.election.0.max(2) as usize, // a tick is a microsecond
            heartbeat_tick: 1,
            pre_vote: node.pre_vote,
            check_quorum: node.check_quorum || node.lease_reads,
            read_only_option: match node.lease_reads {
                true => ReadOnlyOption::LeaseBased, // then the library has no others
                false => ReadOnlyOption::Safe,
            },
            max_size_per_msg: limit("batch_bytes_max"),
            max_inflight_msgs: limit("pipeline_max") as usize,
            ..Default::default()
        };
        let logger = library_log::logger(&node.name);
        let raft = RawNode::new(&config, disk, &logger).expect("a good configuration");
        Server {
            node,
            raft,
            heard: now(),
            restart: true,
            timer: None,
            leads: None,
            writing: VecDeque::new(),
            released: Vec::new(),
            saved,
            applied,
            reads: BTreeMap::new(),
            change: None,
            compacted: None,
            shutting_down: false,
        }
    }

    fn receive(&mut self, message: wavetank::Message) -> Done {
        let message = Message::parse_from_bytes(&message.raw).map_err(|error| error.to_string())?;
        self.timed(|raft| raft.step(message)).map_err(|error| error.to_string())
    }

    fn timer(&mut self, timer: Timer) -> Done {
        self.timer = Some(timer);
        let raft = &mut self.raft.raft;
        if raft.state != StateRole::Leader {
            // The next tick is the last before its timeout.
            raft.election_elapsed = raft.randomized_election_timeout();
        } else if timer == Timer::Election {
            return self.look_for_a_quorum();
        } else {
            raft.election_elapsed = 0;
        }
        self.raft.tick();
        Ok(())
    }

    fn written(&mut self, _last: EntryId) -> Done {
        let write = self.writing.pop_front().expect("a write that was asked for");
        self.raft.on_persist_ready(write.number);
        self.released.extend(write.vote_requests);
        if write.snapshot > self.applied {
            self.applied = write.snapshot;
            self.raft.advance_apply_to(write.snapshot);
        }
        Ok(())
    }

    fn propose(&mut self, data: Vec<u8>) -> Done {
        self.lead()?;
        self.raft.propose(Vec::new(), data).map_err(|_| self.refusal())
    }

    fn campaign(&mut self) -> Done {
        if !self.raft.raft.promotable() {
            return Err("it is not a voter".into()); // the library checks this only in tick()
        }
        self.timed(RawNode::campaign).map_err(|error| error.to_string())
    }

    fn transfer(&mut self, to: &str) -> Done {
        self.lead()?;
        let raft = &self.raft.raft;
        let voters = &self.raft.store().members.voters;
        let others = raft.prs().iter().filter(|(id, _)| **id != raft.id && voters.contains(id));
        let to = match to {
            "" => others.max_by_key(|(id, progress)| (progress.matched, Reverse(**id))),
            name => others.into_iter().find(|(id, _)| **id == self.node.id(name)),
        };
        let to = *to.ok_or("unknown_node")?.0;
        self.timed(|raft| raft.transfer_leader(to));
        Ok(())
    }

    fn read(&mut self, ticket: u64, lease: bool) -> Done {
        if lease && !self.node.lease_reads {
            return Err("no_lease".into());
        }
        if self.raft.raft.leader_id == 0 {
            return Err("no_leader_yet".into());
        }
        self.reads.insert(ticket, Read::default());
        Ok(())
    }

    fn change(&mut self, ticket: u64, change: &str, who: &str, members: Members) -> Done {
        self.propose_change(ticket, change, who, members)
    }

    fn snapshot(&mut self, snapshot: wavetank::Snapshot) -> Done {
        self.compacted = Some(snapshot.last);
        self.raft.mut_store().compact(to_library(&self.node, snapshot));
        Ok(())
    }

    fn shutdown(&mut self) -> Done {
        self.shutting_down = true;
        Ok(())
    }

    fn answer(&mut self, answer: &mut Answer) {
        if self.shutting_down {
            return self.save(answer); // a commit index may be waiting for the next write
        }
        if let Some(last) = self.compacted.take() {
            answer.compact(last);
        }
        self.submit_reads();
        let (mut last, mut writes, mut installs) = (None, false, 0);
        let mut vote_requests = Vec::new();
        while self.raft.has_ready() {
            let mut ready = self.raft.ready();
            if let Some(state) = ready.hs() {
                self.raft.mut_store().hard = state.clone();
            }
            if ready.must_sync() {
                self.save(answer);
                writes = true;
            }
            if ready.snapshot().get_metadata().index > 0 {
                installs = ready.snapshot().get_metadata().index;
                self.install(answer, ready.snapshot().clone());
            }
            if let Some(first) = ready.entries().first() {
                answer.append(first.index, to_entries(ready.entries()));
                self.raft.mut_store().append(ready.entries());
            }
            let mut snapshot_receivers = Vec::new();
            for message in ready.take_messages() {
                answer.send(to_message(&self.node, &message, After::Nothing));
                if message.get_msg_type() == MessageType::MsgSnapshot {
                    snapshot_receivers.push(message.to);
                }
            }
            for message in ready.take_persisted_messages() {
                match message.get_msg_type() {
                    MessageType::MsgRequestVote => vote_requests.push(message),
                    _ => answer.send(to_message(&self.node, &message, After::Writes)),
                }
            }
            for read in ready.take_read_states() {
                let ticket = read.request_ctx[..8].try_into().expect("the bytes of a ticket");
                self.reads.remove(&u64::from_le_bytes(ticket));
                answer.ready(u64::from_le_bytes(ticket), read.index);
            }
            let committed = ready.take_committed_entries();
            last = Some(ready.number());
            self.raft.advance_append_async(ready);
            // A snapshot leaves in one piece.  raft-rs forbids reporting that while a Ready is open.
            for receiver in snapshot_receivers {
                self.raft.report_snapshot(receiver, SnapshotStatus::Finish);
            }
            for entry in committed {
                self.applied = entry.index;
                if entry.entry_type != raft::eraftpb::EntryType::EntryNormal {
                    self.apply_change(answer, &entry);
                }
                self.raft.advance_apply_to(entry.index);
            }
        }
        match (last, self.writing.back_mut()) {
            (Some(number), _) if writes => {
                self.writing.push_back(Write { number, snapshot: installs, vote_requests })
            }
            (Some(number), Some(behind)) => behind.number = number,
            (Some(number), None) => self.raft.on_persist_ready(number),
            (None, _) => {}
        }
        for message in self.released.drain(..) {
            answer.send(to_message(&self.node, &message, After::Nothing));
        }
        self.tell_state(answer);
        self.tell_timers(answer);
    }
}

impl Server {
    /// Gives the library the time since it last heard a leader, and notes whether `call` restarts
    /// the election timeout.  A leader's timeout limits quorum checks and transfers.
    fn timed<T>(&mut self, call: impl FnOnce(&mut RawNode<Disk>) -> T) -> T {
        let role = self.raft.raft.state;
        self.raft.raft.election_elapsed = match role {
            StateRole::Leader => 1,
            _ => now().saturating_sub(self.heard).max(1) as usize,
        };
        let result = call(&mut self.raft);
        if self.raft.raft.state != role || self.raft.raft.election_elapsed == 0 {
            (self.heard, self.restart) = (now(), true);
        }
        result
    }

    /// Repeats an open read in each term and after each election timeout.  The library drops it
    /// when the leader changes or has not yet committed in its term, and a message may be lost.
    fn submit_reads(&mut self) {
        let raft = &self.raft.raft;
        if raft.leader_id == 0 || !raft.commit_to_current_term() {
            return;
        }
        let term = raft.term;
        for (ticket, read) in &mut self.reads {
            if read.term == term && now().abs_diff(read.at) < self.node.election.1 {
                continue;
            }
            *read = Read { term, at: now(), attempt: read.attempt + 1 };
            // The library matches heartbeat replies by context, so each attempt needs its own.
            self.raft.read_index([ticket.to_le_bytes(), read.attempt.to_le_bytes()].concat());
        }
    }

    fn lead(&self) -> Done {
        match (self.raft.raft.state, self.raft.raft.leader_id) {
            (StateRole::Leader, _) => Ok(()),
            (_, 0) => Err("no_leader_yet".into()),
            _ => Err("not_leader".into()),
        }
    }

    /// Why the library drops a proposal to a leader.
    fn refusal(&self) -> String {
        match self.raft.raft.lead_transferee {
            Some(_) => "transferring".into(),
            None => "not_leader".into(), // it is no member any more
        }
    }

    /// A leader does so once in an election timeout.  The library would count that in heartbeats.
    fn look_for_a_quorum(&mut self) -> Done {
        let raft = &mut self.raft.raft;
        if raft.check_quorum {
            let mut message = Message { from: raft.id, ..Default::default() };
            message.set_msg_type(MessageType::MsgCheckQuorum);
            raft.step(message).map_err(|error| error.to_string())?;
        }
        if raft.state == StateRole::Leader && raft.lead_transferee.is_some() {
            raft.abort_leader_transfer();
        }
        Ok(())
    }

    fn save(&mut self, answer: &mut Answer) {
        let hard = &self.raft.store().hard;
        let state = (hard.term, hard.vote, hard.commit);
        if state != self.saved {
            answer.save_with_commit(hard.term, self.node.name_of(hard.vote), hard.commit);
            self.saved = state;
        }
    }

    fn install(&mut self, answer: &mut Answer, snapshot: Snapshot) {
        let about = snapshot.get_metadata();
        answer.install(wavetank::Snapshot {
            last: EntryId { index: about.index, term: about.term },
            data: snapshot.data.to_vec(),
            members: members::names(&self.node, about.get_conf_state()),
        });
        self.raft.mut_store().install(snapshot);
    }

    fn tell_state(&self, answer: &mut Answer) {
        let raft = &self.raft.raft;
        let members = &self.raft.store().members;
        let name = |id| self.node.name_of(id);
        let role = match raft.state {
            StateRole::Follower if members.learners.contains(&raft.id) => "learner",
            StateRole::Follower => "follower",
            StateRole::PreCandidate => "pre_candidate",
            StateRole::Candidate => "candidate",
            StateRole::Leader => "leader",
        };
        let commit = self.applied.max(self.raft.store().base().index);
        answer.state(role, raft.term, name(raft.vote), name(raft.leader_id), commit);
        answer.members(members::names(&self.node, members));
        answer.transferring(name(raft.lead_transferee.unwrap_or(0)));
    }

    fn tell_timers(&mut self, answer: &mut Answer) {
        let leads = self.raft.raft.state == StateRole::Leader;
        let begins = self.leads.replace(leads) != Some(leads);
        let (restart, timer) = (std::mem::take(&mut self.restart), self.timer.take());
        if !leads {
            if begins {
                answer.stop_timer(Timer::Heartbeat);
            }
            if begins || restart || timer.is_some() {
                answer.start_timer(Timer::Election);
            }
            return;
        }
        if begins || timer == Some(Timer::Heartbeat) {
            answer.start_timer(Timer::Heartbeat);
        }
        if begins || restart || timer == Some(Timer::Election) {
            let patience = self.node.election.0;
            answer.start_timer_between(Timer::Election, patience, patience);
        }
    }
}

/// The version of the library in Cargo.lock.
fn version() -> &'static str {
    let lines = include_str!("../Cargo.lock").lines();
    let line = lines.skip_while(|line| *line != r#"name = "raft""#).nth(1);
    line.and_then(|line| line.split('"').nth(1)).expect("the crate raft in Cargo.lock")
}

pub fn main() {
    wavetank::run::<Server>(About {
        name: "tikv",
        version: version(),
        messages: messages::TYPES,
        aliases: messages::ALIASES,
        settings: SETTINGS,
        members_count: "applied",
        reset: true,
        independent_nodes: true,
        leases_all_reads: true,
        can: &[
            "campaign",
            "transfer",
            "read",
            "lease_read",
            "follower_reads",
            "change",
            "learners",
            "demote",
            "joint",
            "snapshot",
            "pre_vote",
            "check_quorum",
            "batch_bytes_max",
            "pipeline_max",
            "busy",
            "shutdown",
        ],
        ..About::default()
    });
}

wavetank::shared_library!(main);

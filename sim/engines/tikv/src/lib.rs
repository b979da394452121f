//! The Raft of TiKV (the crate `raft`), unmodified, in Wavetank's simulator.
//!
//! An example of glue for a library with ticks and a `Ready`; docs/library/engines.md begins at the
//! beginning.
//!
//! The adapter writes with `advance_append_async`, unless a mode of modes.rs says otherwise. It
//! supports pre-vote, check-quorum, snapshots, single and joint membership changes, learners,
//! transfer, reads, busy nodes and clean shutdown. It lacks `step_down`, and never sets a
//! `priority` or calls `request_snapshot`. Requests reach the library in every role, but the
//! `campaign` of a node that is no voter does so only in the mode `unchecked`.
//!
//! - A membership change counts when it is applied, and a removed leader is made to step down.
//! - With `lease_reads`, all reads use the lease. `conformance` excuses the catalogue's scenario of
//!   the lease that is lost in a restart, because its `heartbeat` skips the leader's quorum check.
//!   The scenario in found/ skips no timer.
//! - A node discards a snapshot that does not list it. So, like TiKV, the leader takes a new one
//!   for a member that joins after a compaction.
//! - A scenario can select heartbeats alone as `Heartbeat` and `HeartbeatReply`.
mod clock;
mod disk;
mod forwarding;
mod library_log;
mod machine;
mod members;
mod messages;
mod modes;
mod ready;
mod status;

use clock::Clock;
use disk::{Disk, to_library};
use machine::Machine;
use modes::{Modes, Random};
use protobuf::Message as _;
use raft::eraftpb::{Message, MessageType};
use raft::{RawNode, StateRole};
use ready::Work;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use wavetank::{About, Answer, Done, EntryId, Members, Node, Timer, now};

/// The last submission of an open read.
#[derive(Default)]
struct Read {
    term: u64,
    at: u64,
    attempt: u64,
}

struct Server {
    node: Node,
    modes: Modes,
    raft: RawNode<Disk>,
    machine: Machine,
    clock: Clock,
    work: Work,
    random: Random,
    /// by ticket
    reads: BTreeMap<u64, Read>,
    /// the proposals that it has taken from followers
    forwarded: BTreeSet<Vec<u8>>,
    /// the ticket and the term of the change of members that is under way
    change: Option<(u64, u64)>,
    /// the ticket of one that has ended in this call
    finished_change: Option<u64>,
    members_changed: bool,
    /// the log is gone up to here
    compacted: Option<EntryId>,
    shutting_down: bool,
    /// for the bytes of a message
    buffer: Vec<u8>,
}

impl wavetank::Server for Server {
    fn new(node: Node) -> Server {
        let modes = Modes::of(&node);
        let (disk, applied_entries) = Disk::new(&node, modes);
        let machine = Machine::new(&disk.snapshot, &disk.entries[..applied_entries]);
        let mut work = Work::default();
        work.saved = (disk.hard.term, disk.hard.vote, disk.hard.commit, 0);
        let config = modes::config(&node, modes, machine.applied());
        let logger = library_log::logger(&node.name);
        Server {
            raft: RawNode::new(&config, disk, &logger).expect("a good configuration"),
            clock: Clock::new(&node, modes.ticks),
            random: Random::new(&node),
            node,
            modes,
            machine,
            work,
            reads: BTreeMap::new(),
            forwarded: BTreeSet::new(),
            change: None,
            finished_change: None,
            members_changed: true,
            compacted: None,
            shutting_down: false,
            buffer: Vec::new(),
        }
    }

    fn receive(&mut self, message: wavetank::Message) -> Done {
        let message = Message::parse_from_bytes(&message.raw).map_err(|error| error.to_string())?;
        self.stop_waiting();
        if message.get_msg_type() == MessageType::MsgPropose {
            return self.receive_proposal(message);
        }
        if message.get_msg_type() == MessageType::MsgSnapshot {
            self.apply_committed(); // an older change must not be applied to the snapshot's members
        }
        self.timed(|raft| raft.step(message)).map_err(|error| error.to_string())
    }

    fn timer(&mut self, timer: Timer) -> Done {
        self.stop_waiting();
        self.expire(timer)
    }

    fn wake(&mut self) -> Done {
        self.stop_waiting();
        self.woken();
        Ok(())
    }

    fn written(&mut self, _last: EntryId) -> Done {
        self.confirm_write();
        Ok(())
    }

    fn propose(&mut self, data: Vec<u8>) -> Done {
        let has_leader = self.lead().or_else(|why| self.forwards().then_some(()).ok_or(why));
        let proposed = self.raft.propose(Vec::new(), data);
        has_leader.and(proposed.map_err(|_| self.refusal()))
    }

    fn campaign(&mut self) -> Done {
        let (votes, term) = (self.raft.raft.promotable(), self.raft.raft.term);
        if !votes && !self.modes.unchecked {
            return Err("it is not a voter".into()); // the library checks this only in tick()
        }
        self.stop_waiting();
        let role = self.raft.raft.state;
        let result = self.timed(RawNode::campaign).map_err(|error| error.to_string());
        let stands = (self.raft.raft.state, self.raft.raft.term) != (role, term);
        wavetank::always("a node that is not promotable does not campaign", votes || !stands);
        result
    }

    fn transfer(&mut self, to: &str) -> Done {
        if let Err(why) = self.lead() {
            let to = self.node.id(to);
            self.raft.transfer_leader(to);
            return self.outcome_at_non_leader(why);
        }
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
            self.raft.read_index(ticket.to_le_bytes().to_vec()); // it should drop that silently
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
        let hash = self.machine.snapshot(snapshot.last.index);
        self.raft.mut_store().compact(to_library(&self.node, &snapshot, &hash));
        Ok(())
    }

    fn shutdown(&mut self) -> Done {
        self.shutting_down = true;
        Ok(())
    }

    fn status(&self) -> String {
        self.describe()
    }

    fn answer(&mut self, answer: &mut Answer) {
        if self.shutting_down {
            return self.save(answer); // a commit index may be waiting for the next write
        }
        if let Some(last) = self.compacted.take() {
            answer.compact(last);
            answer.extra(machine::snapshot_parts(&self.raft.store().snapshot).0);
        }
        self.handle_readies(answer);
        self.machine.report(answer);
        if let Some(ticket) = self.finished_change.take() {
            answer.done(ticket);
        }
        if self.raft.store().wants_snapshot.take() {
            answer.want_snapshot();
        }
        self.tell_state(answer);
        self.tell_timers(answer);
        self.tell_wake(answer);
    }
}

impl Server {
    /// Repeats an open read in each term and after each election timeout.  The library drops it
    /// when the leader changes or has not yet committed in its term, and a message may be lost.
    fn submit_reads(&mut self) {
        let raft = &self.raft.raft;
        if self.reads.is_empty() || raft.leader_id == 0 || !raft.commit_to_current_term() {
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

    /// Prepares a request that only a leader takes, and says why any other node has to refuse it.
    fn lead(&mut self) -> Done {
        self.stop_waiting();
        match (self.raft.raft.state, self.raft.raft.leader_id) {
            (StateRole::Leader, _) => Ok(()),
            (_, 0) => Err("no_leader_yet".into()),
            _ => Err("not_leader".into()),
        }
    }

    /// Why the library drops a proposal to a leader.
    fn refusal(&self) -> String {
        let raft = &self.raft.raft;
        match (raft.lead_transferee, raft.prs().get(raft.id)) {
            (Some(_), _) => "transferring".into(),
            (None, None) => "not_leader".into(), // it is no member any more
            (None, Some(_)) => "log_full".into(), // by max_uncommitted_size
        }
    }

    fn tell_state(&mut self, answer: &mut Answer) {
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
        let commit = self.machine.applied().max(self.raft.store().base().index);
        answer.state(role, raft.term, name(raft.vote), name(raft.leader_id), commit);
        answer.transferring(name(raft.lead_transferee.unwrap_or(0)));
        if take(&mut self.members_changed) {
            let is_known = !members.voters.is_empty();
            let first = || self.node.members.clone();
            answer.members(if is_known { members::names(&self.node, members) } else { first() });
        }
        if raft.state == StateRole::Leader {
            let others = raft.prs().iter().filter(|(id, _)| **id != raft.id);
            answer.matches(others.map(|(id, progress)| (name(*id), progress.matched)));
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
        settings: modes::SETTINGS,
        modes: Modes::NAMES,
        members_count: "applied",
        reset: true,
        independent_nodes: true,
        own_encoding: true,
        leases_all_reads: true,
        can: &[
            "campaign",
            "timers",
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
            "applied",
            "match",
            "status",
        ],
        ..About::default()
    });
}

wavetank::shared_library!(main);

//! openraft as a Wavetank engine, with its default leader IDs and its tokio runtime.
//!
//! Wavetank's timers trigger elections and heartbeats. In the mode `ticks`, openraft's own do.
//!
//! The adapter supports pre-vote, snapshots, joint membership changes, learners, transfer and
//! reads, also by lease. Messages never wait for the disk, so the library's own waiting is under
//! test. openraft leaves a joint configuration in place if its leader changes. The adapter then
//! ends it at the new leader, and keeps the outgoing voters as learners.
//!
//! The state machine is not durable, so a leader saves its commit index, as the library's default
//! `enable_leader_restore` requires. ../../freedoms.md explains the other modes.
mod network;
mod store;

use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ChangeMembershipError, ClientWriteError, Fatal, ForwardReason, RaftError};
use openraft::type_config::alias::VoteOf;
use openraft::{ChangeMembers, ReadPolicy, ServerState};
use std::collections::BTreeSet;
use std::{future::Future, sync::Arc, time::Duration};
use store::Store;
use wavetank::{About, Answer, Done, EntryId, Members, Message, Node, Tasks, Timer};

/// tokio, with seeded random numbers. Each task that calls openraft needs its `scope`.
type Seeded = openraft_rt::deterministic_rng::DeterministicRng<openraft::TokioRuntime>;
openraft::declare_raft_types!(pub C: D = String, R = (), Node = (), AsyncRuntime = Seeded);
type Raft = openraft::Raft<C, Store>;

struct Server {
    /// None if openraft rejects the scenario's timeouts, or could not read its store.
    raft: Option<Raft>,
    store: Store,
    tasks: Tasks,
    /// As in the last answer. None restarts the timers.
    leads: Option<bool>,
    /// When the timers were last restarted.
    restarted: u64,
    /// The end of the lease that it has granted to its leader.
    leased_until: u64,
    /// Each running membership change holds a clone.
    changing: Arc<()>,
    /// The leadership that is being transferred, and its target.
    transfer: Option<(VoteOf<C>, u64)>,
    /// As in the last answer. None: openraft has not started.
    shown: Option<(&'static str, VoteOf<C>)>,
    has_config: bool,
}

fn refusal(error: RaftError<C, ClientWriteError<C>>) -> String {
    let why = match error.api_error() {
        Some(ClientWriteError::ForwardToLeader(forward)) => match forward.reason {
            ForwardReason::LeadershipTransfer => "transferring",
            ForwardReason::LeaseExpired => "no_lease",
            ForwardReason::NotLeader => "not_leader",
        },
        Some(ClientWriteError::ChangeMembershipError(error)) => match error {
            ChangeMembershipError::EmptyMembership(_) => "last_voter",
            ChangeMembershipError::LearnerNotFound(_) => "unknown_node",
            _ => "change_in_progress",
        },
        Some(ClientWriteError::PreconditionFailed(_)) => "change_in_progress",
        _ => unknown_outcome(&error),
    };
    why.into()
}

/// Every fatal error is one of the store, or else `halt` fails.
fn unknown_outcome<E: std::fmt::Debug>(error: &RaftError<C, E>) -> &'static str {
    error.fatal().map_or("timeout", |_| "disk_failed")
}

/// openraft shuts down at any error of its store. Every other reason is a failure.
fn halt(store: &Store, fatal: &Fatal<C>) {
    let why = fatal.to_string();
    assert!(store.has_caused(&why), "openraft has stopped: {why}");
    wavetank::halt(&why);
}

impl Server {
    fn raft(&self) -> &Raft {
        self.raft.as_ref().unwrap()
    }
    fn task<F: Future, T: FnOnce(Raft) -> F>(
        &self,
        task: T,
    ) -> impl Future<Output = F::Output> + use<F, T> {
        Seeded::scope(self.store.node.seed, task(self.raft().clone()))
    }
    fn change_members(
        &self,
        how: ChangeMembers<u64, ()>,
        retain: bool,
    ) -> impl Future<Output = Done> + use<> {
        let changing = self.changing.clone();
        self.task(move |raft| async move {
            let _changing = changing;
            raft.change_membership(how, retain).await.map(drop).map_err(refusal)
        })
    }
    /// For the requests to which openraft has no answer.
    fn leading(&self) -> Done {
        (self.leads == Some(true)).then_some(()).ok_or("not_leader".into())
    }
    /// The metrics are stale while the core waits in `save_vote`, so the stored vote decides.
    fn role(&self, metrics: &openraft::RaftMetrics<C>) -> &'static str {
        let mut memory = self.store.memory();
        memory.asking &= !memory.heard;
        let (vote, stopped) = (memory.vote(), metrics.running_state.is_err());
        let saving = stopped || vote > metrics.vote;
        if let Some((role, _)) = self.shown.filter(|&(_, shown)| stopped && shown == vote) {
            return role; // the metrics only say that it has shut down
        }
        match (vote.leader_id.node_id == metrics.id, vote.committed) {
            // A leader whose transfer has timed out asks too, and stays in office meanwhile.
            _ if memory.asking && metrics.state != ServerState::Leader => "pre_candidate",
            (true, true) if saving || metrics.state == ServerState::Leader => "leader",
            (true, false) if saving || metrics.state == ServerState::Candidate => "candidate",
            _ => "follower",
        }
    }
    /// As in openraft, an election timeout begins when the leader's lease has ended. With ticks,
    /// these timers serve only a scenario's commands.
    fn restart_timers(&self, answer: &mut Answer, leads: bool, follows: bool) {
        let (node, ticks) = (&self.store.node, self.store.node.has_mode("ticks"));
        let ((min, max), lease) = (node.election, if follows { node.election.1 } else { 0 });
        let (timer, other, min, max) = match leads {
            true if ticks => (Timer::Heartbeat, Timer::Election, max, max),
            true => (Timer::Heartbeat, Timer::Election, node.heartbeat, node.heartbeat),
            false if ticks => (Timer::Election, Timer::Heartbeat, 2 * max, 2 * max),
            false => (Timer::Election, Timer::Heartbeat, lease + min, lease + max),
        };
        answer.stop_timer(other);
        answer.start_timer_between(timer, min, max);
    }
}

impl wavetank::Server for Server {
    fn new(node: Node) -> Server {
        let (mut tasks, ticks) = (Tasks::new(&node), node.has_mode("ticks"));
        if ticks {
            tasks = tasks.with_wake_ups(Duration::from_micros(node.heartbeat / 2));
        }
        let trails = node.has_mode("trailing_logs");
        let config = openraft::Config {
            election_timeout_min: node.election.0 / 1000,
            election_timeout_max: (node.election.1 / 1000).max(node.election.0 / 1000 + 1),
            heartbeat_interval: node.heartbeat / 1000,
            enable_tick: ticks,
            enable_elect: false, // see wake()
            enable_pre_vote: node.pre_vote.then_some(true),
            snapshot_policy: openraft::SnapshotPolicy::Never,
            max_in_snapshot_log_to_keep: if trails { 2 } else { 0 },
            purge_batch_size: if trails { 2 } else { 1 },
            enable_leader_restore: node.has_mode("no_restore").then_some(false),
            broadcast_submitted_on_append: node.has_mode("early_entries").then_some(true),
            ..Default::default()
        };
        let (id, seed) = (node.id(&node.name), node.seed);
        let store = Store::load(node, tasks.port().clone());
        let config = config.validate().ok();
        let has_config = config.is_some();
        let raft = config.and_then(|config| {
            let new = Raft::new(id, Arc::new(config), store.clone(), store.clone(), store.clone());
            let started = tasks.run(Seeded::scope(seed, new)).expect("a start without a write");
            started.map_err(|error| halt(&store, error.fatal().expect("a valid config"))).ok()
        });
        Server {
            raft,
            store,
            tasks,
            leads: None,
            restarted: 0,
            leased_until: 0,
            changing: Arc::default(),
            transfer: None,
            shown: None,
            has_config,
        }
    }
    /// openraft suggests timeouts as short as a heartbeat interval. Late replies lengthen them.
    fn receive(&mut self, message: Message) -> Done {
        let (raft, store, seed) = (self.raft().clone(), self.store.clone(), self.store.node.seed);
        let serve = |request| Seeded::scope(seed, network::serve(raft, store, request));
        self.tasks.receive(message, serve).inspect_err(|_| {
            let (node, mut memory) = (&self.store.node, self.store.memory());
            memory.patience = (2 * memory.patience.max(node.heartbeat)).min(node.election.0);
        })
    }
    fn written(&mut self, _: EntryId) -> Done {
        self.tasks.written()
    }
    /// After `timeout n1` has moved the clock, no other node may begin an election in `receive`.
    fn wake(&mut self) -> Done {
        self.raft().runtime_config().elect(true);
        let done = self.tasks.wake();
        self.raft().runtime_config().elect(false);
        done
    }
    fn timer(&mut self, timer: Timer) -> Done {
        let pre_vote = self.store.node.pre_vote;
        self.leads = None;
        // Finishing the change of an earlier leader is the application's job.
        let joint = !self.store.newest_members().outgoing.is_empty();
        if timer == Timer::Heartbeat && joint && Arc::strong_count(&self.changing) == 1 {
            let leave = self.change_members(ChangeMembers::AddVoterIds(BTreeSet::new()), true);
            self.tasks.run(leave);
        }
        // A leader ends a transfer that has timed out only by an automatic election.
        self.raft().runtime_config().elect(timer == Timer::Heartbeat);
        let task = self.task(move |raft| async move {
            match timer {
                Timer::Election => raft.trigger().elect(pre_vote).await,
                Timer::Heartbeat => raft.trigger().heartbeat().await,
            }
        });
        self.tasks.run(task);
        self.raft().runtime_config().elect(false);
        Ok(())
    }
    /// `elect` ignores the lease that this node has granted, so its caller must not.
    fn campaign(&mut self) -> Done {
        if self.store.node.lease_reads && wavetank::now() <= self.leased_until {
            return Err("lease_given".into());
        }
        self.leads = None;
        let task = self.task(move |raft| async move { raft.trigger().elect(false).await });
        self.tasks.run(task);
        Ok(())
    }
    fn propose(&mut self, _: Vec<u8>) -> Done {
        unreachable!("propose_with_ticket() takes its place")
    }
    fn propose_with_ticket(&mut self, ticket: u64, data: Vec<u8>) -> Done {
        let port = self.store.port.clone();
        let task = self.task(move |raft| async move {
            let written = raft.client_write(String::from_utf8(data).unwrap()).await;
            let index = written.map_err(refusal)?.log_id.index;
            port.act(move |answer| answer.done_at(ticket, index));
            Ok(())
        });
        self.tasks.request(ticket, task)
    }
    fn transfer(&mut self, to: &str) -> Done {
        let leading = self.leading();
        let metrics = self.raft().metrics().borrow_watched().clone();
        let voters = metrics.membership_config.voter_ids().filter(|&id| id != metrics.id);
        let best =
            voters.max_by_key(|id| metrics.replication.as_ref().map(|of| of.get(id).copied()));
        let Some(to) = (if to.is_empty() { best } else { Some(self.store.node.id(to)) }) else {
            return leading.and(Err("unknown_node".into()));
        };
        if leading.is_ok() {
            self.transfer = Some((self.store.memory().vote(), to));
        }
        let task = self.task(move |raft| async move { raft.trigger().transfer_leader(to).await });
        self.tasks.run(task);
        leading
    }
    fn read(&mut self, ticket: u64, lease: bool) -> Done {
        let (port, leads) = (self.store.port.clone(), self.leading().is_ok());
        let policy = if lease { ReadPolicy::LeaseRead } else { ReadPolicy::ReadIndex };
        let task = self.task(move |raft| async move {
            let index = match raft.ensure_linearizable(policy).await {
                Ok(read) => read.index(),
                Err(error) if lease && leads && error.fatal().is_none() => {
                    return Err("no_lease".into());
                }
                Err(error) if error.forward_to_leader().is_some() => {
                    return Err("not_leader".into());
                }
                Err(error) => return Err(unknown_outcome(&error).into()),
            };
            port.act(move |answer| answer.ready(ticket, index));
            Ok(())
        });
        self.tasks.request(ticket, task)
    }
    fn change(&mut self, ticket: u64, change: &str, who: &str, members: Members) -> Done {
        use ChangeMembers::*;
        let nodes = |ids: &BTreeSet<u64>| ids.iter().map(|&id| (id, ())).collect();
        let votes = self.store.newest_members().voters.iter().any(|voter| voter == who);
        let (who, voters) = (self.store.ids(&[who.into()]), self.store.ids(&members.voters));
        let port = self.store.port.clone();
        let (changes, retain) = match change {
            "add_learner" => (AddNodes(nodes(&who)), true),
            "add_voter" => (AddVoters(nodes(&who)), true),
            "promote" => (AddVoterIds(who), true),
            "demote" => (RemoveVoters(who), true),
            "remove" if votes => (RemoveVoters(who), false),
            "remove" => (RemoveNodes(who), false),
            "reconfigure" if !members.manual_leave && members.learners.is_empty() => {
                (Batch(vec![AddNodes(nodes(&voters)), ReplaceAllVoters(voters)]), false)
            }
            _ => {
                self.leading()?;
                port.act(|answer| answer.unsupported("stay joint, or set learners, in one change"));
                return Ok(());
            }
        };
        let task = self.change_members(changes, retain);
        let done = move |()| port.act(move |answer| answer.done(ticket));
        self.tasks.request(ticket, async move { task.await.map(done) })
    }
    fn snapshot(&mut self, snapshot: wavetank::Snapshot) -> Done {
        if !self.store.take_snapshot(snapshot) {
            return Ok(());
        }
        let triggers = if self.store.memory().defers_snapshot { 2 } else { 1 };
        for _ in 0..triggers {
            let task = self.task(move |raft| async move { raft.trigger().snapshot().await });
            self.tasks.run(task);
        }
        Ok(())
    }
    /// The library's metrics. Their `replication` has only what each peer has confirmed.
    fn status(&self) -> String {
        let Some(receiver) = self.raft.as_ref().map(Raft::metrics) else { return String::new() };
        let m = receiver.borrow_watched();
        let index = |id: Option<u64>| id.map_or("None".into(), |index| index.to_string());
        let mut text = format!(
            "{:?} vote={} last_log_index={} last_applied={} snapshot={} purged={}\n",
            m.state,
            m.vote,
            index(m.last_log_index),
            index(m.last_applied.map(|id| id.index)),
            index(m.snapshot.map(|id| id.index)),
            index(m.purged.map(|id| id.index))
        );
        for (&id, matched) in m.replication.iter().flatten().filter(|&(&id, _)| id != m.id) {
            let (name, matched) = (self.store.node.name_of(id), matched.map(|id| id.index));
            text += &format!("{name}: matched={}\n", index(matched));
        }
        text
    }

    fn answer(&mut self, answer: &mut Answer) {
        if !self.has_config {
            return answer.unsupported("run with these timeouts, which openraft rejects");
        }
        let Some(receiver) = self.raft.as_ref().map(Raft::metrics) else { return };
        let (metrics, node) = (receiver.borrow_watched(), &self.store.node);
        if let Err(fatal) = &metrics.running_state {
            halt(&self.store, fatal);
            if self.shown.is_none() {
                return; // nothing tells which role it had taken
            }
        }
        self.tasks.answer(answer);
        let role = self.role(&metrics);
        answer.members(self.store.newest_members());
        let mut memory = self.store.memory();
        let (vote, leads, heard) =
            (memory.vote(), role == "leader", std::mem::take(&mut memory.heard));
        let voted = node.name_of(vote.leader_id.node_id);
        let follows = vote.committed && voted != node.name && !memory.asking;
        let leader = if leads || follows { voted } else { "" };
        answer.state(role, vote.leader_id.term, voted, leader, memory.commit);
        self.shown = Some((role, vote));
        self.transfer = self.transfer.filter(|(from, _)| *from == vote || !vote.committed);
        answer.transferring(node.name_of(self.transfer.map_or(0, |(_, to)| to)));
        if let (true, Some(progress)) = (leads && metrics.vote == vote, &metrics.replication) {
            let others = progress.iter().filter(|&(&id, _)| id != metrics.id);
            answer.matches(others.map(|(&id, at)| (node.name_of(id), at.map_or(0, |at| at.index))));
        }
        if follows && heard {
            self.leased_until = wavetank::now() + node.election.1;
        }
        // A server that has seen a newer log waits longer, and the timer must not preempt that.
        let due = node.has_mode("ticks")
            && wavetank::now() + 2 * node.heartbeat >= self.restarted + 2 * node.election.1;
        if self.leads.replace(leads) != Some(leads) || ((heard || due) && !leads) {
            self.restarted = wavetank::now();
            self.restart_timers(answer, leads, follows && heard);
        }
        // Without ticks, the timer has to do that waiting: openraft's `smaller_log_timeout`.
        if std::mem::take(&mut memory.behind) && !leads && !follows && !node.has_mode("ticks") {
            let (min, max) = node.election;
            answer.start_timer_between(Timer::Election, 2 * max + min, 3 * max);
        }
    }
}

pub fn main() {
    wavetank::connect_log!(log::LevelFilter::Info);
    wavetank::run::<Server>(About {
        name: "openraft",
        version: "0.10.2",
        messages: network::MESSAGES,
        can: &[
            "campaign",
            "transfer",
            "read",
            "lease_read",
            "snapshot",
            "change",
            "learners",
            "demote",
            "joint",
            "pre_vote",
            "applied",
            "answers",
            "watch_unknown",
            "match",
            "status",
            "storage_errors",
        ],
        settings: &[
            "enable_tick=false if modes!=ticks",
            "snapshot_policy=Never",
            "max_in_snapshot_log_to_keep=0 if modes!=trailing_logs",
            "max_in_snapshot_log_to_keep=2 if modes=trailing_logs",
            "purge_batch_size=2 if modes=trailing_logs",
            "enable_leader_restore=false if modes=no_restore",
            "broadcast_submitted_on_append=true if modes=early_entries",
            "enable_pre_vote=true if pre_vote=on",
            "election_timeout={election_timeout} if election_timeout!=150ms..300ms",
            "heartbeat_interval={heartbeat} if heartbeat!=50ms",
        ],
        modes: &[
            "ticks",
            "saves_commit",
            "no_restore",
            "transient_machine",
            "trailing_logs",
            "short_reads",
            "early_entries",
            "callback_errors",
            "key_log_ids",
            "deferred_snapshots",
            "empty_spares",
            "swapped_reports",
            "no_hints",
            "partial_appends",
            "unreachable",
            "durable_state",
        ],
        always_guards_leader: true,
        leaders_ordered_by_node: true,
        stores_leader_as_vote: true,
        independent_nodes: true,
        reset: true,
        ..About::default()
    });
}

wavetank::shared_library!(main);

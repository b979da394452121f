//! openraft's log store and state machine, on Wavetank's disk.
use crate::C;

use futures_util::{Stream, StreamExt};
use openraft::impls::leader_id_adv::LeaderId;
use openraft::storage::*;
use openraft::type_config::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf};
use openraft::type_config::alias::{StoredMembershipOf, VoteOf};
use openraft::{EntryPayload, LogId, Membership, StoredMembership, Vote};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::{RangeBounds, RangeInclusive};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{fmt::Debug, io};
use wavetank::{Answer, Entry, EntryId, EntryRef, Kind, Members, Node, Port};

/// The text of Wavetank's snapshot, and the state machine's hash.
pub type Data = (String, u64);

/// The state machine: a running hash of its commands, and what openraft keeps with it.
#[derive(Clone, Default)]
struct State(SnapshotMetaOf<C>, u64);

#[derive(Default)]
pub struct Memory {
    pub commit: u64,
    /// Since the last answer, something has restarted openraft's election timeout.
    pub heard: bool,
    /// It has sent a PreVote since then. The metrics do not show that.
    pub asking: bool,
    /// Since the last answer, a voter with a newer log has refused its vote.
    pub behind: bool,
    vote: Option<VoteOf<C>>,
    /// The least time in microseconds that a call waits for its reply, until the term ends.
    pub patience: u64,
    saved_commit: u64,
    log: BTreeMap<u64, EntryOf<C>>,
    purged: Option<LogIdOf<C>>,
    state: State,
    /// By index, because Wavetank may ask for a snapshot of an earlier state.
    history: BTreeMap<u64, State>,
    snapshot: Option<SnapshotOf<C, Data>>,
    /// The write of the snapshot that openraft builds next has failed.
    snapshot_failed: bool,
    /// The next request for a snapshot builder is declined.
    pub defers_snapshot: bool,
    /// The first entry for which the callback of `append` has got an error.
    pub first_failed: Option<LogIdOf<C>>,
    /// In the mode `swapped_reports`: the appends that are not durable, and a callback that waits.
    open_appends: usize,
    held_report: Option<IOFlushed<C>>,
}

impl Memory {
    pub fn vote(&self) -> VoteOf<C> {
        self.vote.unwrap_or(Vote::new(0, 0))
    }
}

#[derive(Clone)]
pub struct Store {
    pub node: Arc<Node>,
    pub port: Port,
    memory: Arc<Mutex<Memory>>,
    has_failed: Arc<AtomicBool>,
}

pub fn entry_id(id: Option<&LogIdOf<C>>) -> EntryId {
    id.map_or(EntryId::default(), |id| EntryId { index: id.index, term: id.leader_id.term })
}

const ERROR: &str = "the simulated disk has failed";

impl Store {
    /// Returns the error that a scenario has ordered for this function.
    fn may_write(&self, function: &str) -> io::Result<()> {
        self.error_if(wavetank::write_fails(function))
    }
    fn may_read(&self, function: &str) -> io::Result<()> {
        self.error_if(wavetank::read_fails(function))
    }
    fn error_if(&self, fails: bool) -> io::Result<()> {
        self.has_failed.fetch_or(fails, Ordering::Relaxed);
        (!fails).then_some(()).ok_or_else(|| io::Error::other(ERROR))
    }
    /// An error ends the state machine's task, and the core may then stop without a cause.
    pub fn has_caused(&self, fatal: &str) -> bool {
        let has_failed = self.has_failed.load(Ordering::Relaxed);
        fatal.contains(ERROR) || (has_failed && fatal == "raft stopped")
    }
    pub fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock().unwrap()
    }
    pub fn ids(&self, names: &[String]) -> BTreeSet<u64> {
        names.iter().map(|name| self.node.id(name)).collect()
    }
    fn membership(&self, of: &Members) -> Membership<u64, ()> {
        let configs = [&of.outgoing, &of.voters].into_iter().filter(|set| !set.is_empty());
        let configs = configs.map(|set| self.ids(set)).collect();
        Membership::new_with_defaults(configs, self.ids(&of.learners))
    }
    fn members(&self, of: &Membership<u64, ()>) -> Members {
        if of.get_joint_config().is_empty() {
            // A spare that starts empty knows no members. Wavetank shows the first ones for it.
            return self.node.members.clone();
        }
        let names =
            |ids: &BTreeSet<u64>| ids.iter().map(|&i| self.node.name_of(i).into()).collect();
        let mut configs = of.get_joint_config().iter().rev().map(names);
        let (voters, outgoing) = (configs.next().unwrap(), configs.next().unwrap_or_default());
        let learners = names(&of.non_write_voter_ids().collect());
        Members { voters, outgoing, learners, manual_leave: false }
    }
    /// The metrics have them too, but are stale while openraft's core waits for a write.
    pub fn newest_members(&self) -> Members {
        let memory = self.memory();
        let applied = &memory.state.0;
        let open = memory.log.values().rev().take_while(|e| Some(e.log_id) > applied.last_log_id);
        let mut logged = open.filter_map(|entry| match &entry.payload {
            EntryPayload::Membership(members) => Some(members),
            _ => None,
        });
        self.members(logged.next().unwrap_or(applied.last_membership.membership()))
    }
    pub fn shown(&self, entry: &EntryOf<C>) -> Entry {
        let (kind, data, members) = match &entry.payload {
            EntryPayload::Blank => (Kind::Noop, vec![], None),
            EntryPayload::Normal(data) => (Kind::Command, data.clone().into(), None),
            EntryPayload::Membership(of) => (Kind::Config, vec![], Some(self.members(of))),
        };
        Entry { term: entry.log_id.leader_id.term, kind, data, members }
    }

    /// Entry 0 is the first membership. Wavetank's log begins at 1, so a spare that starts empty
    /// counts as having that entry once it has saved a term.
    pub fn load(node: Node, port: Port) -> Store {
        let (memory, has_failed) = Default::default();
        let store = Store { node: Arc::new(node), port, memory, has_failed };
        let (node, extra) = (&store.node, store.node.extra());
        let leader_id = LeaderId { term: node.disk.term, node_id: node.id(&node.disk.vote) };
        let state = extra.state.strip_prefix(b"committed");
        let vote = Vote { leader_id, committed: state.is_some() };
        store.memory().vote = Some(vote).filter(|&vote| vote != Vote::new(0, 0));
        store.memory().heard = vote.committed; // a start renews the lease of the stored leader
        store.memory().saved_commit = node.disk.commit;
        store.memory().commit = node.disk.commit;
        let mut log = vec![(0, 0, EntryPayload::Membership(store.membership(&node.members)))];
        let mut first = 0;
        let Members { voters, learners, .. } = &node.members;
        let is_spare = !voters.contains(&node.name) && !learners.contains(&node.name);
        let is_new = node.disk.term == 0 && node.disk.entries.is_empty();
        if node.has_mode("empty_spares") && is_spare && is_new {
            log.clear();
        }
        if let Some(snapshot) = &node.disk.snapshot {
            let (meta, hash) = serde_json::from_slice(&extra.snapshot).unwrap();
            let meta: SnapshotMetaOf<C> = meta;
            let data = (String::from_utf8_lossy(&snapshot.data).into(), hash);
            store.memory().purged = meta.last_log_id;
            if node.has_mode("transient_machine") {
                store.memory().snapshot = Some(Snapshot { meta, snapshot: data });
            } else {
                store.restore(&meta, data);
            }
            (first, log) = (snapshot.last.index + 1, vec![]);
        }
        for (entry, leader) in node.disk.entries.iter().zip(&extra.entries) {
            let payload = match (entry.kind, &entry.members) {
                (Kind::Noop, _) => EntryPayload::Blank,
                (_, Some(members)) => EntryPayload::Membership(store.membership(members)),
                _ => EntryPayload::Normal(String::from_utf8_lossy(&entry.data).into()),
            };
            log.push((entry.term, leader.first().map_or(0, |&id| id.into()), payload));
        }
        for (index, (term, node_id, payload)) in (first..).zip(log) {
            let log_id = LogId::new(LeaderId { term, node_id }, index);
            store.memory().log.insert(index, openraft::Entry { log_id, payload });
        }
        if node.has_mode("durable_state") {
            store.load_state(state.unwrap_or(&extra.state));
        }
        store
    }

    /// Loads a durable state machine, unless the snapshot is newer or the disk has lost its entry.
    fn load_state(&self, saved: &[u8]) {
        let Ok((meta, hash)) = serde_json::from_slice::<(SnapshotMetaOf<C>, u64)>(saved) else {
            return;
        };
        let (mut memory, index) = (self.memory(), entry_id(meta.last_log_id.as_ref()).index);
        let logged = memory.log.get(&index).map(|entry| entry.log_id);
        if index > 0 && logged == meta.last_log_id {
            memory.state = State(meta, hash);
            memory.commit = memory.commit.max(index);
            self.port.act(move |answer| answer.restored(index, b"", hash));
        }
    }

    /// The write of the vote, and of all that is kept with it.
    fn state_write(&self) -> impl FnOnce(&mut Answer) + Send + use<> {
        let vote = self.memory().vote();
        let commit = self.memory().saved_commit;
        let name = self.node.name_of(vote.leader_id.node_id).to_string();
        let mut extra = if vote.committed { b"committed".to_vec() } else { vec![] };
        if self.node.has_mode("durable_state") {
            let State(meta, hash) = &self.memory().state;
            serde_json::to_writer(&mut extra, &(meta, hash)).unwrap();
        }
        move |answer: &mut Answer| {
            answer.save_with_commit(vote.leader_id.term, &name, commit);
            answer.extra(&extra);
        }
    }

    async fn save(&self) -> io::Result<()> {
        self.port.write(self.state_write()).await;
        Ok(())
    }

    /// Of two appends that are under way together, the later one is reported first.
    fn report_swapped(&self, flushed: IOFlushed<C>) {
        let mut memory = self.memory();
        memory.open_appends -= 1;
        let held = memory.held_report.take();
        if held.is_none() && memory.open_appends > 0 {
            memory.held_report = Some(flushed);
            return;
        }
        drop(memory);
        flushed.io_completed(Ok(()));
        if let Some(older) = held {
            older.io_completed(Ok(()));
        }
    }

    fn restore(&self, meta: &SnapshotMetaOf<C>, data: Data) {
        let (mut memory, index) = (self.memory(), entry_id(meta.last_log_id.as_ref()).index);
        memory.state = State(meta.clone(), data.1);
        memory.commit = memory.commit.max(index);
        memory.history.clear();
        memory.snapshot = Some(Snapshot { meta: meta.clone(), snapshot: data.clone() });
        self.port.act(move |answer| answer.restored(index, data.0.as_bytes(), data.1));
    }

    /// Persists a snapshot, which `build_snapshot` then returns. False: it has no such state.
    pub fn take_snapshot(&self, given: wavetank::Snapshot) -> bool {
        let mut memory = self.memory();
        let Some(State(meta, hash)) = memory.history.remove(&given.last.index) else {
            return false;
        };
        memory.history = memory.history.split_off(&given.last.index);
        if self.may_write("build_snapshot").is_err() {
            memory.snapshot_failed = true;
            return true;
        }
        let extra = serde_json::to_vec(&(&meta, hash)).unwrap();
        let snapshot = (String::from_utf8_lossy(&given.data).into(), hash);
        memory.snapshot = Some(Snapshot { meta, snapshot });
        memory.defers_snapshot = self.node.has_mode("deferred_snapshots");
        self.port.act(move |answer| {
            answer.compact(given.last);
            answer.extra(&extra);
        });
        true
    }
}

impl RaftLogReader<C> for Store {
    async fn try_get_log_entries<R>(&mut self, range: R) -> io::Result<Vec<EntryOf<C>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        self.may_read("try_get_log_entries")?;
        Ok(self.memory().log.range(range).map(|(_, entry)| entry.clone()).collect())
    }
    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<C>>> {
        Ok(self.memory().vote)
    }
    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> io::Result<Vec<EntryOf<C>>> {
        let limit = if self.node.has_mode("short_reads") { start + 1 + start % 2 } else { end };
        self.try_get_log_entries(start..end.min(limit)).await
    }
    /// openraft needs the last entry of each leader, although it documents the first.
    async fn get_key_log_ids(
        &mut self,
        range: RangeInclusive<LogIdOf<C>>,
    ) -> io::Result<Vec<LogIdOf<C>>> {
        if !self.node.has_mode("key_log_ids") {
            return PlainReader(self.clone()).get_key_log_ids(range).await;
        }
        self.may_read("get_key_log_ids")?;
        let memory = self.memory();
        let entries = memory.log.range(range.start().index..=range.end().index);
        let mut ids: Vec<_> = entries.rev().map(|(_, entry)| entry.log_id).collect();
        ids.dedup_by_key(|id| id.leader_id);
        ids.reverse();
        Ok(ids)
    }
}

/// Has openraft's own `get_key_log_ids`, which a reader that replaces it cannot call.
struct PlainReader(Store);

impl RaftLogReader<C> for PlainReader {
    async fn try_get_log_entries<R>(&mut self, range: R) -> io::Result<Vec<EntryOf<C>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        self.0.try_get_log_entries(range).await
    }
    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<C>>> {
        self.0.read_vote().await
    }
}

impl RaftLogStorage<C> for Store {
    type LogReader = Store;
    async fn get_log_state(&mut self) -> io::Result<LogState<C>> {
        self.may_read("get_log_state")?;
        let memory = self.memory();
        let last_log_id = memory.log.values().last().map(|entry| entry.log_id).or(memory.purged);
        Ok(LogState { last_purged_log_id: memory.purged, last_log_id })
    }
    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }
    async fn save_vote(&mut self, &vote: &VoteOf<C>) -> io::Result<()> {
        self.may_write("save_vote")?;
        if self.memory().vote().leader_id.term != vote.leader_id.term {
            self.memory().patience = 0;
        }
        self.memory().vote = Some(vote);
        self.memory().heard = true;
        self.save().await
    }
    /// `enable_leader_restore` asks for this, because the state machine is not durable.
    async fn save_committed(&mut self, committed: Option<LogIdOf<C>>) -> io::Result<()> {
        let index = entry_id(committed.as_ref()).index;
        let leads = self.memory().vote().leader_id.node_id == self.node.id(&self.node.name);
        if self.node.has_mode("saves_commit") || (leads && !self.node.has_mode("no_restore")) {
            self.may_write("save_committed")?;
            self.memory().saved_commit = index;
            self.save().await?;
        }
        let mut memory = self.memory();
        memory.commit = memory.commit.max(index);
        Ok(())
    }
    async fn read_committed(&mut self) -> io::Result<Option<LogIdOf<C>>> {
        let memory = self.memory();
        Ok(memory.log.get(&memory.saved_commit).map(|entry| entry.log_id).filter(|id| id.index > 0))
    }
    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<C>> + Send,
    {
        let error = match self.may_write("append") {
            Err(error) if !self.node.has_mode("callback_errors") => return Err(error),
            result => result.err(),
        };
        let mut entries: Vec<_> = entries.into_iter().collect();
        if entries[0].log_id.index == 0 {
            // An empty spare gets the first membership, for which Wavetank's disk has no place.
            self.memory().log.insert(0, entries.remove(0));
        }
        let Some(first) = entries.first().map(|entry| entry.log_id) else {
            flushed.io_completed(error.map_or(Ok(()), Err));
            return Ok(());
        };
        let index = first.index;
        let with_leader = |e: &EntryOf<C>| (self.shown(e), [e.log_id.leader_id.node_id as u8]);
        let shown: Vec<_> = entries.iter().map(with_leader).collect();
        self.memory().log.extend((index..).zip(entries));
        let append = move |answer: &mut Answer| {
            answer.append_refs(index, shown.iter().map(|(e, id)| EntryRef::from(e).with_extra(id)))
        };
        if let Some(error) = error {
            self.memory().first_failed.get_or_insert(first);
            self.port.write_then(append, || ()); // lost if the node stops before it is durable
            flushed.io_completed(Err(error));
        } else if self.node.has_mode("swapped_reports") {
            self.memory().open_appends += 1;
            let store = self.clone();
            self.port.write_then(append, move || store.report_swapped(flushed));
        } else {
            self.port.write_then(append, || flushed.io_completed(Ok(())));
        }
        Ok(())
    }
    async fn truncate_after(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        self.may_write("truncate_after")?;
        let index = entry_id(last.as_ref()).index + 1;
        if !self.memory().log.split_off(&index).is_empty() {
            self.port.write_then(move |answer| answer.append(index, vec![]), || ());
        }
        Ok(())
    }
    /// On Wavetank's disk, the snapshot's write has done this.
    async fn purge(&mut self, last: LogIdOf<C>) -> io::Result<()> {
        self.may_write("purge")?;
        let mut memory = self.memory();
        (memory.log, memory.purged) = (memory.log.split_off(&(last.index + 1)), Some(last));
        Ok(())
    }
}

impl RaftSnapshotBuilder<C> for Store {
    type SnapshotData = Data;
    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<C, Data>> {
        self.error_if(std::mem::take(&mut self.memory().snapshot_failed))?;
        Ok(self.memory().snapshot.clone().expect("take_snapshot() before the trigger"))
    }
}

impl RaftStateMachine<C> for Store {
    type SnapshotData = Data;
    type SnapshotBuilder = Store;
    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<C>>, StoredMembershipOf<C>)> {
        let State(meta, _) = self.memory().state.clone();
        Ok((meta.last_log_id, meta.last_membership))
    }
    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.next().await.transpose()? {
            let (command, index) = (self.shown(&entry).data, entry.log_id.index);
            let memory = &mut *self.memory();
            let (State(meta, hash), mut hasher) = (&mut memory.state, DefaultHasher::new());
            (*hash, &command).hash(&mut hasher);
            (meta.last_log_id, *hash) = (Some(entry.log_id), hasher.finish());
            if let EntryPayload::Membership(members) = entry.payload {
                meta.last_membership = StoredMembership::new(Some(entry.log_id), members);
            }
            if let (1.., &mut hash) = (index, hash) {
                memory.history.insert(index, memory.state.clone());
                self.port.act(move |answer| answer.applied(index, &command, hash));
            }
            responder.into_iter().for_each(|responder| responder.send(()));
        }
        if self.node.has_mode("durable_state") {
            // It does not wait, because openraft also applies entries while it starts.
            self.port.write_then(self.state_write(), || ());
        }
        Ok(())
    }
    async fn try_create_snapshot_builder(&mut self, force: bool) -> Option<Store> {
        (force || !std::mem::take(&mut self.memory().defers_snapshot)).then(|| self.clone())
    }
    async fn get_snapshot_builder(&mut self) -> Store {
        self.clone()
    }
    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<C>, data: Data) -> io::Result<()> {
        // At a start, openraft loads a transient state machine from the stored snapshot.
        let is_empty = self.memory().state.0.last_log_id.is_none();
        if is_empty && self.memory().snapshot.is_some() {
            self.restore(meta, data);
            return Ok(());
        }
        self.may_write("install_snapshot")?;
        let last = entry_id(meta.last_log_id.as_ref());
        let members = self.members(meta.last_membership.membership());
        let snapshot = wavetank::Snapshot { last, data: data.0.clone().into(), members };
        let extra = serde_json::to_vec(&(meta, data.1)).unwrap();
        let written = self.port.write(move |answer| {
            answer.install_keeping_log(snapshot);
            answer.extra(&extra);
        });
        self.restore(meta, data);
        written.await;
        Ok(())
    }
    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<C, Data>>> {
        self.may_read("get_current_snapshot")?;
        Ok(self.memory().snapshot.clone())
    }
}

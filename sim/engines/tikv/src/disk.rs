//! What a node has on its disk, as the library wants to read it.
use crate::machine::snapshot_data;
use crate::members::ids;
use crate::modes::Modes;
use protobuf::Message as _;
use raft::eraftpb::{ConfState, Entry, EntryType, HardState, Snapshot, SnapshotMetadata};
use raft::util::limit_size;
use raft::{Error, GetEntriesContext, RaftState, Result, Storage, StorageError};
use std::cell::{Cell, RefCell};
use wavetank::{Kind, Node};

#[derive(Default)]
pub struct Disk {
    pub hard: HardState,
    /// with an index of 0 there is none
    pub snapshot: Snapshot,
    pub entries: Vec<Entry>,
    /// by all that was applied
    pub members: ConfState,
    /// Only the newest entry is cached.  The others are fetched if the library can wait for them.
    pub is_slow: bool,
    /// The library has asked for a snapshot that lists a new member.
    pub wants_snapshot: Cell<bool>,
    fetching: RefCell<Vec<GetEntriesContext>>,
}

impl Disk {
    /// Also returns how many of the entries a durable state machine has applied.
    pub fn new(node: &Node, modes: Modes) -> (Disk, usize) {
        let (kept, extra) = (&node.disk, node.extra());
        let first = &node.members;
        let is_spare = !first.voters.contains(&node.name) && !first.learners.contains(&node.name);
        let mut disk = Disk::default();
        if !(is_spare && modes.empty_spares) {
            disk.members = ids(node, first);
        }
        if let Some(snapshot) = &kept.snapshot {
            disk.members = ids(node, &snapshot.members);
            disk.snapshot = to_library(node, snapshot, &extra.snapshot);
        }
        let first = disk.base().index + 1;
        disk.entries = (first..).zip(&kept.entries).map(|(index, e)| entry(index, e)).collect();
        let commit = kept.commit.max(disk.base().index);
        disk.hard =
            HardState { term: kept.term, vote: node.id(&kept.vote), commit, ..Default::default() };
        let applied_entries = disk.load_applied_state(&extra.state).unwrap_or(0);
        (disk, applied_entries)
    }

    /// What a durable state machine stores with term and vote.
    pub fn applied_state(&self, applied: u64) -> Vec<u8> {
        let members = self.members.write_to_bytes().expect("the members");
        [&applied.to_le_bytes(), &members[..]].concat()
    }

    /// None: there is no such state, the snapshot is newer, or the disk has lost its entries.
    fn load_applied_state(&mut self, state: &[u8]) -> Option<usize> {
        let (applied, members) = state.split_first_chunk()?;
        let applied = u64::from_le_bytes(*applied);
        let count = applied.checked_sub(self.base().index + 1)? as usize + 1;
        if applied > self.hard.commit || count > self.entries.len() {
            return None;
        }
        self.members = ConfState::parse_from_bytes(members).expect("the saved members");
        Some(count)
    }

    pub fn is_fetching(&self) -> bool {
        !self.fetching.borrow().is_empty()
    }

    /// Returns the waiting requests.  All entries are at hand until `is_slow` is set again.
    pub fn finish_fetching(&mut self) -> Vec<GetEntriesContext> {
        self.is_slow = false;
        self.fetching.take()
    }

    /// What the log begins behind.
    pub fn base(&self) -> &SnapshotMetadata {
        self.snapshot.get_metadata()
    }

    pub fn append(&mut self, entries: Vec<Entry>) {
        let kept = entries[0].index - self.base().index - 1;
        self.entries.truncate(kept as usize);
        self.entries.extend(entries);
    }

    /// The application was saved: its state stands for the log up to there.
    pub fn compact(&mut self, snapshot: Snapshot) {
        let gone = snapshot.get_metadata().index - self.base().index;
        self.entries.drain(..gone as usize);
        self.snapshot = snapshot;
    }

    /// One that the leader has sent.
    pub fn install(&mut self, snapshot: Snapshot) {
        self.members = snapshot.get_metadata().get_conf_state().clone();
        self.entries.clear();
        self.snapshot = snapshot;
    }

    fn place(&self, index: u64) -> Result<usize> {
        let at = index.checked_sub(self.base().index + 1);
        at.map(|at| at as usize).ok_or(Error::Store(StorageError::Compacted))
    }
}

pub fn to_library(node: &Node, from: &wavetank::Snapshot, hash: &[u8]) -> Snapshot {
    let data = snapshot_data(hash, &from.data).into();
    let mut snapshot = Snapshot { data, ..Default::default() };
    let about = snapshot.mut_metadata();
    (about.index, about.term) = (from.last.index, from.last.term);
    about.set_conf_state(ids(node, &from.members));
    snapshot
}

fn entry(index: u64, from: &wavetank::Entry) -> Entry {
    let entry_type = match from.kind {
        Kind::Config => EntryType::EntryConfChangeV2,
        Kind::Command | Kind::Noop => EntryType::EntryNormal,
    };
    let data = from.data.clone().into();
    Entry { entry_type, term: from.term, index, data, ..Default::default() }
}

impl Storage for Disk {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState { hard_state: self.hard.clone(), conf_state: self.members.clone() })
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        most: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if self.is_slow && context.can_async() && self.place(low)? + 1 < self.entries.len() {
            self.fetching.borrow_mut().push(context);
            return Err(Error::Store(StorageError::LogTemporarilyUnavailable));
        }
        let mut entries = self.entries[self.place(low)?..self.place(high)?].to_vec();
        limit_size(&mut entries, most.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index == self.base().index {
            return Ok(self.base().term);
        }
        let entry = self.entries.get(self.place(index)?);
        entry.map(|entry| entry.term).ok_or(Error::Store(StorageError::Unavailable))
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.base().index + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.base().index + self.entries.len() as u64)
    }

    /// A member discards a snapshot that does not list it, so this asks for a newer one then.
    fn snapshot(&self, _request_index: u64, to: u64) -> Result<Snapshot> {
        let then = self.base().get_conf_state();
        let members = [&then.voters, &then.voters_outgoing, &then.learners];
        if self.base().index == 0 || !members.iter().any(|ids| ids.contains(&to)) {
            self.wants_snapshot.set(true);
            return Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable));
        }
        Ok(self.snapshot.clone())
    }
}

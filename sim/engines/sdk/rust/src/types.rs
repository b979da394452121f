//! The values that Wavetank and an adapter exchange.
//!
//! Adapters write these structs as literals and match these enums exhaustively, so they never get
//! another field or variant.
use super::Json;

/// The position of an entry in the log. 0@0 precedes the first entry.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct EntryId {
    /// Counts from 1.
    pub index: u64,
    /// The term of the leader that created the entry.
    pub term: u64,
}

/// The members of the cluster, by name.
#[derive(Clone, Debug, Default)]
pub struct Members {
    /// During joint consensus, the new voters.
    pub voters: Vec<String>,
    /// The old voters, during joint consensus.
    pub outgoing: Vec<String>,
    /// They receive the log, but do not vote.
    pub learners: Vec<String>,
    /// Joint consensus lasts until the change `leave`.
    pub manual_leave: bool,
}

/// What an entry is for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// A client's command, with the unchanged data of `propose`.
    Command,
    /// The entry with which a leader begins its term.
    Noop,
    /// A membership change, with any bytes as data.
    Config,
}

/// An entry of the log.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The term of the leader that created it.
    pub term: u64,
    /// What it is for.
    pub kind: Kind,
    /// Empty for a no-op.
    pub data: Vec<u8>,
    /// The result of a `Config`, if the library knows it already.
    pub members: Option<Members>,
}

impl Entry {
    /// An entry without members.
    pub fn new(term: u64, kind: Kind, data: Vec<u8>) -> Entry {
        Entry { term, kind, data, members: None }
    }
}

/// An [`Entry`] that borrows its data from the library, and can have extra bytes.
#[derive(Clone, Copy, Debug)]
pub struct EntryRef<'a> {
    pub(super) term: u64,
    pub(super) kind: Kind,
    pub(super) data: &'a [u8],
    pub(super) members: Option<&'a Members>,
    pub(super) extra: &'a [u8],
}

impl<'a> EntryRef<'a> {
    /// An entry without members and extra bytes.
    #[inline]
    pub fn new(term: u64, kind: Kind, data: &'a [u8]) -> Self {
        EntryRef { term, kind, data, members: None, extra: &[] }
    }
    /// Adds the result of a `Config`.
    pub fn with_members(self, members: &'a Members) -> Self {
        EntryRef { members: Some(members), ..self }
    }
    /// Adds bytes that are stored with the entry. [`Node::extra`] returns them after a restart.
    pub fn with_extra(self, extra: &'a [u8]) -> Self {
        EntryRef { extra, ..self }
    }
}

impl<'a> From<&'a Entry> for EntryRef<'a> {
    fn from(entry: &'a Entry) -> Self {
        let members = entry.members.as_ref();
        EntryRef { members, ..EntryRef::new(entry.term, entry.kind, &entry.data) }
    }
}

/// The state of Wavetank's application, which replaces the log up to `last`.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// The last entry that it covers.
    pub last: EntryId,
    /// A short text, which the library stores and sends unchanged.
    pub data: Vec<u8>,
    /// The members at `last`.
    pub members: Members,
}

/// What is durable when a node boots.
#[derive(Clone, Debug)]
pub struct Disk {
    /// The saved term.
    pub term: u64,
    /// The saved vote; "" for none.
    pub vote: String,
    /// The entries after the snapshot, or from index 1 on.
    pub entries: Vec<Entry>,
    /// The newest snapshot.
    pub snapshot: Option<Snapshot>,
    /// The commit index of `Answer::save_with_commit`, or 0.
    pub commit: u64,
}

/// The adapter's own bytes on the [`Disk`]. Those that it never stored are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Extra {
    /// Stored with term and vote.
    pub state: Vec<u8>,
    /// One for each of `Disk::entries`.
    pub entries: Vec<Vec<u8>>,
    /// Stored with the snapshot.
    pub snapshot: Vec<u8>,
}

/// What a node gets when it boots, also after a crash. Times are microseconds.
#[derive(Clone, Debug)]
pub struct Node {
    /// Such as "n1".
    pub name: String,
    /// All nodes of the run, also those that are not members yet.
    pub nodes: Vec<String>,
    /// The members while the log is empty.
    pub members: Members,
    /// What is durable.
    pub disk: Disk,
    /// The shortest and the longest election timeout.
    pub election: (u64, u64),
    /// The time between heartbeats.
    pub heartbeat: u64,
    /// The scenario's option `pre_vote`.
    pub pre_vote: bool,
    /// The scenario's option `check_quorum`.
    pub check_quorum: bool,
    /// The scenario's option `lease_reads`.
    pub lease_reads: bool,
    /// For the library's random numbers. It differs at each boot.
    pub seed: u64,
    /// The scenario's option `disruption_guard`, if `About::can` lists it.
    pub disruption_guard: bool,
    /// The limits that `About::can` lists: `limits.get("batch_max").number()`; 0 is unlimited.
    /// It also holds the data of `has_mode`, `folder` and `extra`.
    pub limits: Json,
}

impl Node {
    /// The number of a node, for libraries without names. It counts from 1, and is 0 for "".
    pub fn id(&self, name: &str) -> u64 {
        self.nodes.iter().position(|n| n == name).map_or(0, |i| i as u64 + 1)
    }
    /// The node with that number; "" for 0.
    #[inline]
    pub fn name_of(&self, id: u64) -> &str {
        id.checked_sub(1).map_or("", |i| &self.nodes[i as usize])
    }
    /// Whether this run has turned on one of `About::modes`.
    pub fn has_mode(&self, mode: &str) -> bool {
        self.limits.get("modes").list().iter().any(|on| on.text() == mode)
    }
    /// The place for the library's files, in a run with the capability own_files.
    pub fn folder(&self) -> Option<&std::path::Path> {
        Some(self.limits.get("folder").text()).filter(|path| !path.is_empty()).map(AsRef::as_ref)
    }
    /// The bytes that `Answer::extra` and `EntryRef::with_extra` have stored on the disk.
    pub fn extra(&self) -> Extra {
        let disk = self.limits.get("disk");
        let bytes = |owner: &Json| owner.get("extra").bytes();
        Extra {
            state: bytes(disk),
            entries: disk.get("entries").list().iter().map(bytes).collect(),
            snapshot: bytes(disk.get("snapshot")),
        }
    }
}

/// A message between two nodes.
#[derive(Clone, Debug, Default)]
pub struct Message {
    /// The sender. `Answer::send` ignores it.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// A type of `About::messages`, or an alias.
    pub kind: String,
    /// The sender's term. It arrives only if `raw` is empty.
    pub term: u64,
    /// The library's own bytes, which arrive unchanged.
    pub raw: Vec<u8>,
    /// The values that `About::messages` declares, for pictures and reports. They arrive only if
    /// `raw` is empty, as in a message that a scenario has forged.
    pub values: Json,
    /// When it may leave.
    pub after: After,
}

/// What the library waits for before it sends a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum After {
    /// The adapter does not say, which is legal only with synchronous writes or own files.
    #[default]
    Unsaid,
    /// All writes so far.
    Writes,
    /// Term and vote.
    Save,
    /// It leaves at once.
    Nothing,
}

/// A timer of the node, which Wavetank fires.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Timer {
    /// Starts an election, or makes a leader check its quorum.
    Election,
    /// Makes a leader send to its followers.
    Heartbeat,
}

impl Timer {
    pub(super) fn name(self) -> &'static str {
        match self {
            Timer::Election => "election",
            Timer::Heartbeat => "heartbeat",
        }
    }
}

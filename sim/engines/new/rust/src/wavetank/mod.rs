//! Lets Wavetank run a Raft library of yours.
//!
//! Wavetank starts this program (`wavetank run --engine target/release/my_raft ...`) and is its
//! network, its disks, its clock and its clients.  It writes a call as one line of JSON; this
//! module has your `Server` do it and writes what the server answers.  Nothing here needs to be
//! changed.
//!
//! What the program prints goes to standard error, where Wavetank shows it when something went
//! wrong.
#![allow(dead_code, unused_imports)] // a library seldom needs all of it

mod json;
mod run;

use json::{fields, text, Fields};
pub use json::{object, Json};
pub use run::{now, run};

// ---- what is spoken of ---------------------------------------------------------------

/// The place of an entry in the log; 0@0 is the place before the first.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct EntryId {
    pub index: u64,
    pub term: u64,
}

/// Who belongs to the cluster.
#[derive(Clone, Debug, Default)]
pub struct Members {
    pub voters: Vec<String>,
    /// the old voters, during joint consensus
    pub outgoing: Vec<String>,
    pub learners: Vec<String>,
    /// joint consensus goes on until somebody says "leave"
    pub manual_leave: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    Command,
    /// a leader's own, at the start of its term
    Noop,
    /// a change of members, whose data is your library's
    Config,
}

#[derive(Clone, Debug)]
pub struct Entry {
    pub term: u64,
    pub kind: Kind,
    pub data: Vec<u8>,
    /// of a `Config`, if they are known already
    pub members: Option<Members>,
}

impl Entry {
    pub fn new(term: u64, kind: Kind, data: Vec<u8>) -> Entry {
        Entry { term, kind, data, members: None }
    }
}

/// The application's state, up to the entry `last`.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub last: EntryId,
    pub data: Vec<u8>,
    pub members: Members,
}

/// What a node finds when it boots.
#[derive(Clone, Debug)]
pub struct Disk {
    pub term: u64,
    /// "": none
    pub vote: String,
    /// all behind the snapshot, or from index 1 on
    pub entries: Vec<Entry>,
    pub snapshot: Option<Snapshot>,
    /// if your library has it saved
    pub commit: u64,
}

/// What a node is told when it boots, for the first time or after a crash.  Times are microseconds.
#[derive(Clone, Debug)]
pub struct Node {
    pub name: String,
    /// all that there will ever be
    pub nodes: Vec<String>,
    /// with an empty log
    pub members: Members,
    pub disk: Disk,
    pub election: (u64, u64),
    pub heartbeat: u64,
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub lease_reads: bool,
    /// for the library's random numbers
    pub seed: u64,
    /// if `About::can` has it
    pub disruption_guard: bool,
    /// those that `About::can` has: `limits.get("batch_max").number()`; 0: no limit
    pub limits: Json,
}

impl Node {
    /// The number of a node, for libraries that have no names: from 1 on; 0 for "".
    pub fn id(&self, name: &str) -> u64 {
        self.nodes.iter().position(|n| n == name).map_or(0, |i| i as u64 + 1)
    }
    /// The node with that number; "" for 0.
    pub fn name_of(&self, id: u64) -> &str {
        id.checked_sub(1).map_or("", |i| &self.nodes[i as usize])
    }
}

/// `raw`: the library's own bytes, which arrive as they are.  `values`: what `About::messages`
/// names, for people; it arrives only where `raw` is empty, as in a message that a scenario forged.
#[derive(Clone, Debug, Default)]
pub struct Message {
    pub from: String,
    pub to: String,
    pub kind: String,
    pub term: u64,
    pub raw: Vec<u8>,
    pub values: Json,
    pub after: After,
}

/// A message leaves once the disk has all writes so far, or term and vote alone, or at once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum After {
    #[default]
    Writes,
    Save,
    Nothing,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Timer {
    Election,
    Heartbeat,
}

pub type Messages = &'static [(&'static str, &'static [(&'static str, &'static str)])];

/// What Wavetank should know about your library.
pub struct About {
    pub name: &'static str,
    pub version: &'static str,
    /// Each type of message and its values, which Wavetank shows in pictures and reports; their
    /// kinds are number, yesno, entry (an `EntryId`), entries, members, bytes.  With the thesis's
    /// names (RequestVote, AppendEntries, ...) scenarios know them, too.
    pub messages: Messages,
    /// What else your `Server` does: campaign, step_down, transfer, change, read, snapshot; and
    /// learners, joint, pre_vote, check_quorum, lease_read, forged, disruption_guard.  And the
    /// limits that it keeps: batch_max, batch_bytes_max, pipeline_max, inflight_bytes_max, log_max,
    /// catch_up_rounds.  With shutdown, `Server::shutdown` is called.  With busy, `Server::answer`
    /// is called only after the last message of a busy server.
    pub can: &'static [&'static str],
    /// A change of members counts once its entry is "appended", "durable" or "applied".
    pub members_count: &'static str,
    /// A leader begins its term with an entry of its own; if not, Wavetank proposes one.
    pub no_op: bool,
    /// A node that hears a leader never votes for another (thesis 4.2.3).
    pub always_guards_leader: bool,
    /// A leader that hears no majority steps down (thesis 6.2).
    pub always_checks_quorum: bool,
    /// The same calls give the same answers.  Wavetank holds it to that.
    pub deterministic: bool,
    /// All state is in the servers, so one process can serve many runs of a search.
    pub reset: bool,
    /// Each write is durable before the next action of the same answer.
    pub synchronous_writes: bool,
    /// A link may lose messages, but never reorders or duplicates them, as with TCP.
    pub ordered_links: bool,
    /// Pre-vote (thesis 9.6) cannot be switched off.
    pub always_pre_vote: bool,
    /// Half of an even number of voters can commit an entry.
    pub commits_with_half: bool,
    /// A server shuts down when it learns of its removal.
    pub stops_when_removed: bool,
    /// Own names for some messages of a type, such as `("Heartbeat", "AppendEntries")`.
    pub aliases: &'static [(&'static str, &'static str)],
    /// The library documents its lease reads as not linearizable.
    pub stale_lease_reads: bool,
    /// With lease reads on, the library uses its lease for every read.
    pub leases_all_reads: bool,
    /// Where the adapter departs from the library's defaults: "pre_vote=true if pre_vote=on".
    pub settings: &'static [&'static str],
}

impl Default for About {
    fn default() -> Self {
        About {
            name: "",
            version: "",
            messages: &[],
            can: &[],
            members_count: "appended",
            no_op: true,
            always_guards_leader: false,
            always_checks_quorum: false,
            deterministic: true,
            reset: false,
            synchronous_writes: false,
            ordered_links: false,
            always_pre_vote: false,
            commits_with_half: false,
            stops_when_removed: false,
            aliases: &[],
            stale_lease_reads: false,
            leases_all_reads: false,
            settings: &[],
        }
    }
}

// ---- what you write ------------------------------------------------------------------

/// An `Err` says why nothing was done, such as "not_leader".
pub type Done = Result<(), String>;

fn cannot() -> Done {
    Err("not written yet, though the greeting says that it can".into())
}

/// One node.  It is made anew whenever the node boots, and forgotten in a crash.  After each
/// function `answer` is called.
pub trait Server {
    /// Takes up from what stands in `node.disk`.
    fn new(node: Node) -> Self;
    /// A message arrived.
    fn receive(&mut self, message: Message) -> Done;
    /// A timer that `Answer::start_timer` started has run out.
    fn timer(&mut self, timer: Timer) -> Done;
    /// The next write is durable, and the log up to `last`.  Each answer that writes anything is
    /// one write.
    fn written(&mut self, last: EntryId) -> Done;
    /// A client's command, to be appended with just this data.
    fn propose(&mut self, data: Vec<u8>) -> Done;
    /// Tells what the library wants to be done, and how it stands now.
    fn answer(&mut self, answer: &mut Answer);

    // Write these as well if your library can do it, and name them in `About::can`.

    /// Stands for election now.
    fn campaign(&mut self) -> Done {
        cannot()
    }
    /// Stops leading.
    fn step_down(&mut self) -> Done {
        cannot()
    }
    /// Shuts down cleanly.  The last answer may still write and send.
    fn shutdown(&mut self) -> Done {
        cannot()
    }
    /// Hands leadership over; to "": whoever is furthest.
    fn transfer(&mut self, _to: &str) -> Done {
        cannot()
    }
    /// `Answer::ready` says when it may be answered.
    fn read(&mut self, _ticket: u64, _lease: bool) -> Done {
        cannot()
    }
    /// add_voter, add_learner, promote, demote, remove: `who`; reconfigure: `members`; leave.
    fn change(&mut self, _ticket: u64, _change: &str, _who: &str, _members: Members) -> Done {
        cannot()
    }
    /// The application was saved; the log up to there may go.
    fn snapshot(&mut self, _snapshot: Snapshot) -> Done {
        cannot()
    }
}

/// How the node stands, and what it wants, in the order in which it shall be done.
#[derive(Default)]
pub struct Answer {
    state: Fields,
    actions: Vec<Json>,
}

impl Answer {
    fn act<const N: usize>(&mut self, what: &str, fields: [(&str, Json); N]) {
        self.actions.push(object([("do", what.into())].into_iter().chain(fields)));
    }
    /// `role`: follower, pre_candidate, candidate, leader.  `vote`, `leader` "": nobody.
    pub fn state(&mut self, role: &str, term: u64, vote: &str, leader: &str, commit: u64) {
        self.state.extend(fields([
            ("role", role.into()),
            ("term", term.into()),
            ("vote", vote.into()),
            ("leader", leader.into()),
            ("commit", commit.into()),
        ]));
    }
    /// To whom the node hands leadership over; "": nobody.
    pub fn transferring(&mut self, to: &str) {
        self.state.extend(fields([("transferring", to.into())]));
    }
    /// The members in force, if they can change.
    pub fn members(&mut self, members: Members) {
        self.state.extend(fields([("members", members.into())]));
    }
    /// Ends the run as not applicable: the library cannot do `what`, such as "run alone".
    pub fn unsupported(&mut self, what: &str) {
        self.state.extend(fields([("unsupported", what.into())]));
    }
    /// Writes term and vote to the disk.
    pub fn save(&mut self, term: u64, vote: &str) {
        self.act("save", [("term", term.into()), ("vote", vote.into())]);
    }
    /// The same with the commit index.  Where members count once a change is applied it must be
    /// saved, too, or a node comes back with members of old.
    pub fn save_with_commit(&mut self, term: u64, vote: &str, commit: u64) {
        self.act("save", [("term", term.into()), ("vote", vote.into()), ("commit", commit.into())]);
    }
    /// Writes entries to the disk; they replace all that stood from `index` on.
    pub fn append(&mut self, index: u64, entries: Vec<Entry>) {
        self.act("append", [("index", index.into()), ("entries", entries.into())]);
    }
    pub fn send(&mut self, message: Message) {
        let after = match message.after {
            After::Writes => "writes",
            After::Save => "save",
            After::Nothing => "nothing",
        };
        let mut all = fields([
            ("do", "send".into()),
            ("to", message.to.into()),
            ("type", message.kind.into()),
            ("term", message.term.into()),
            ("after", after.into()),
        ]);
        if !message.raw.is_empty() {
            all.extend(fields([("raw", message.raw.into())]));
        }
        if let Json::Object(values) = message.values {
            all.extend(values);
        }
        self.actions.push(Json::Object(all));
    }
    /// Starts a timer anew.  It runs out once, when the scenario says.
    pub fn start_timer(&mut self, timer: Timer) {
        self.act("timer", [("timer", timer.into())]);
    }
    /// The same with a time of the library's own, between the two.
    pub fn start_timer_between(&mut self, timer: Timer, min: u64, max: u64) {
        self.act("timer", [("timer", timer.into()), ("min", min.into()), ("max", max.into())]);
    }
    pub fn stop_timer(&mut self, timer: Timer) {
        self.act("timer", [("timer", timer.into()), ("stop", true.into())]);
    }
    /// Writes a snapshot that came from the leader; it replaces log and application.
    pub fn install(&mut self, snapshot: Snapshot) {
        let data = text(snapshot.data).into();
        let members = snapshot.members.into();
        self.act("install", [("last", snapshot.last.into()), ("members", members), ("data", data)]);
    }
    /// Drops the log up to here, in the answer to `snapshot`.
    pub fn compact(&mut self, last: EntryId) {
        self.act("compact", [("last", last.into())]);
    }
    /// A read may be answered as soon as the entry at `index` is applied.
    pub fn ready(&mut self, ticket: u64, index: u64) {
        self.act("ready", [("ticket", ticket.into()), ("index", index.into())]);
    }
    /// Fails the read or change of an earlier call, for example after a lost leadership.
    pub fn refuse(&mut self, ticket: u64, why: &str) {
        self.act("refuse", [("ticket", ticket.into()), ("why", why.into())]);
    }
    /// A change of members has come to its end.
    pub fn done(&mut self, ticket: u64) {
        self.act("done", [("ticket", ticket.into())]);
    }
}

//! The answer to a call, which is written straight into its line.
use super::storage_errors::{Outcome, go_on};
use super::value::{Base64, Data, Hex, put, put_list, same_name};
use super::{After, Entry, EntryId, EntryRef, Json, Members, Message, Snapshot, Timer, Value};

/// Stands for the state machine's state. Nodes that have applied the same index must have the same
/// digest. `.into()` makes one from a number or a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Digest<'a> {
    /// The states are not compared.
    None,
    /// A hash, which is shown in hexadecimal.
    Hash(u64),
    /// At most 128 bytes.
    Text(&'a str),
}

impl From<u64> for Digest<'_> {
    #[inline]
    fn from(hash: u64) -> Self {
        Digest::Hash(hash)
    }
}

impl<'a, T: AsRef<str> + ?Sized> From<&'a T> for Digest<'a> {
    fn from(text: &'a T) -> Self {
        Digest::Text(text.as_ref())
    }
}

/// A part of the node's state. An answer contains it only if it has changed.
#[derive(Default)]
struct Tracked<T> {
    value: Option<T>,
    changed: bool,
}

impl Tracked<u64> {
    #[inline]
    fn set(&mut self, number: u64) {
        self.changed |= self.value.replace(number) != Some(number);
    }
}

impl Tracked<String> {
    #[inline]
    fn set(&mut self, text: &str) {
        if !matches!(&self.value, Some(value) if same_name(value, text)) {
            text.clone_into(self.value.get_or_insert_with(String::new));
            self.changed = true;
        }
    }
}

impl Tracked<Encoded> {
    /// Takes the content of `json`, and leaves another buffer there.
    #[inline]
    fn set(&mut self, json: &mut Vec<u8>) {
        let Encoded(value) = self.value.get_or_insert_with(Encoded::default);
        if value != json {
            std::mem::swap(value, json);
            self.changed = true;
        }
        json.clear();
    }
}

impl<T: Value> Tracked<T> {
    #[inline(always)]
    fn put_change(&mut self, out: &mut Vec<u8>, key: &str) {
        if let (true, Some(value)) = (std::mem::take(&mut self.changed), &self.value) {
            put(out, key, value);
        }
    }
}

/// A value that is JSON already.
#[derive(Default)]
struct Encoded(Vec<u8>);

impl Value for Encoded {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }
}

/// The node's state after a call, and its actions, which Wavetank executes in order.
#[derive(Default)]
pub struct Answer {
    /// Empty, or `{"do":[` and the complete actions so far.
    line: Vec<u8>,
    /// The length of `line` after the latest action that can have `extra`.
    storing_action_end: Option<usize>,
    scratch: Vec<u8>,
    role: Tracked<String>,
    term: Tracked<u64>,
    vote: Tracked<String>,
    leader: Tracked<String>,
    commit: Tracked<u64>,
    transferring: Tracked<String>,
    members: Tracked<Encoded>,
    matches: Tracked<Encoded>,
    has_matches: bool,
    has_state: bool,
    unsupported: Tracked<String>,
    mistake: Option<String>,
}

// The state
impl Answer {
    /// `role` is "follower", "pre_candidate", "candidate", "leader" or "learner". `vote` and
    /// `leader` are "" for none.
    #[inline]
    pub fn state(&mut self, role: &str, term: u64, vote: &str, leader: &str, commit: u64) {
        self.role.set(role);
        self.term.set(term);
        self.vote.set(vote);
        self.leader.set(leader);
        self.commit.set(commit);
        self.has_state = true;
    }
    /// The target of a leadership transfer; "" for none.
    #[inline]
    pub fn transferring(&mut self, to: &str) {
        self.transferring.set(to);
        self.transferring.changed |= !to.is_empty(); // Wavetank clears it when a transfer ends
    }
    /// The members in force. Report them at the start and whenever they change.
    pub fn members(&mut self, members: Members) {
        members.put(&mut self.scratch);
        self.members.set(&mut self.scratch);
    }
    /// A leader's match index of each other node, by name. List "match" in `About::can`.
    pub fn matches<'a>(&mut self, indexes: impl IntoIterator<Item = (&'a str, u64)>) {
        self.scratch.push(b'{');
        for (i, (name, index)) in indexes.into_iter().enumerate() {
            if i > 0 {
                self.scratch.push(b',');
            }
            name.put(&mut self.scratch);
            put(&mut self.scratch, ":", index);
        }
        self.scratch.push(b'}');
        self.matches.set(&mut self.scratch);
        self.has_matches = true;
    }
    /// Ends the run as not applicable. `what` completes "the engine cannot", such as "run alone".
    pub fn unsupported(&mut self, what: &str) {
        self.unsupported.value = Some(what.into());
        self.unsupported.changed = true;
    }
}

// The actions
impl Answer {
    #[inline(always)]
    fn open(&mut self, start: &str) -> Values<'_> {
        if self.line.is_empty() {
            self.line.extend_from_slice(b"{\"do\":[");
        } else {
            self.line.push(b',');
        }
        self.line.extend_from_slice(start.as_bytes());
        self.line.push(b'}');
        Values(&mut self.line)
    }

    /// Persists term and vote.
    pub fn save(&mut self, term: u64, vote: &str) {
        go_on();
        self.open("{\"do\":\"save\"").add(",\"term\":", term).add(",\"vote\":", vote);
        self.storing_action_end = Some(self.line.len());
    }
    /// Persists the commit index with them. A library needs this if a membership change counts once
    /// it is applied, because a restarted node would otherwise use an old membership.
    pub fn save_with_commit(&mut self, term: u64, vote: &str, commit: u64) {
        self.save(term, vote);
        Values(&mut self.line).add(",\"commit\":", commit);
        self.storing_action_end = Some(self.line.len());
    }
    /// Persists entries, which replace the log from `index` on.
    pub fn append(&mut self, index: u64, entries: Vec<Entry>) {
        self.append_refs(index, entries.iter().map(EntryRef::from));
    }
    /// Like `append`, without copies of the entries.
    pub fn append_refs<'a>(&mut self, index: u64, entries: impl IntoIterator<Item = EntryRef<'a>>) {
        go_on();
        self.open("{\"do\":\"append\"").add(",\"index\":", index).with_entries("entries", entries);
    }
    /// Persists a snapshot from the leader, in place of the whole log and the application's state.
    pub fn install(&mut self, snapshot: Snapshot) {
        go_on();
        self.open("{\"do\":\"install\"")
            .add(",\"last\":", snapshot.last)
            .add(",\"members\":", &snapshot.members)
            .add(",\"data\":", Data(&snapshot.data));
        self.storing_action_end = Some(self.line.len());
    }
    /// Like `install`, but the entries after the snapshot's last one stay in the log.
    pub fn install_keeping_log(&mut self, snapshot: Snapshot) {
        self.install(snapshot);
        Values(&mut self.line).add(",\"keeps_log\":", true);
        self.storing_action_end = Some(self.line.len());
    }
    /// Discards the log up to `last`, in answer to `Server::snapshot`.
    pub fn compact(&mut self, last: EntryId) {
        go_on();
        self.open("{\"do\":\"compact\"").add(",\"last\":", last);
        self.storing_action_end = Some(self.line.len());
    }
    /// Asks for a call of `Server::snapshot`, because the last snapshot does not serve a peer.
    pub fn want_snapshot(&mut self) {
        self.open("{\"do\":\"want_snapshot\"");
    }
    /// The next [`sync`](super::sync) of this call stands here, so earlier messages do not wait
    /// for it.
    pub fn synced(&mut self) {
        if super::own_files::take_unplaced() {
            self.open("{\"do\":\"sync\"");
        }
    }
    /// In `Server::force_config`: the library keeps the log up to `last`, and has stored these
    /// members. Wavetank makes a snapshot there, for which `extra` may follow.
    pub fn forced(&mut self, last: EntryId, members: &Members) {
        self.open("{\"do\":\"forced\"").add(",\"last\":", last).add(",\"members\":", members);
        self.storing_action_end = Some(self.line.len());
    }
    /// Stores bytes of your own with the preceding `save`, `install` or `compact`. They are as
    /// durable as that write, and `Node::extra` returns them after a restart.
    ///
    /// If the preceding action is another one, or has such bytes already, the run ends with a
    /// mistake of the adapter.
    #[track_caller]
    pub fn extra(&mut self, bytes: &[u8]) {
        let follows = self.storing_action_end.take() == Some(self.line.len());
        if !follows {
            let place = std::panic::Location::caller();
            let rule = "must directly follow save(), install() or compact()";
            self.mistake.get_or_insert(format!("extra() in line {} {rule}", place.line()));
            return;
        }
        Values(&mut self.line).add(",\"extra\":", Base64(bytes));
    }

    /// Sends a message.
    pub fn send(&mut self, message: Message) {
        let Message { to, kind, term, after, raw, values, .. } = message;
        let mut sent = self.send_raw(&to, &kind, term, after, &raw);
        if let Json::Object(values) = values {
            for (name, value) in &values {
                sent = sent.with(name, value);
            }
        }
    }
    /// Like `send`, without allocating. Add the declared values to the result:
    /// `answer.send_raw("n2", "RequestVote", 3, After::Writes, &raw).with("last", last);`
    pub fn send_raw(
        &mut self,
        to: &str,
        kind: &str,
        term: u64,
        after: After,
        raw: &[u8],
    ) -> Values<'_> {
        go_on();
        let sent = match after {
            After::Unsaid => self.open("{\"do\":\"send\""),
            After::Writes => self.open("{\"do\":\"send\",\"after\":\"writes\""),
            After::Save => self.open("{\"do\":\"send\",\"after\":\"save\""),
            After::Nothing => self.open("{\"do\":\"send\",\"after\":\"nothing\""),
        };
        let sent = sent.add(",\"to\":", to).add(",\"type\":", kind).add(",\"term\":", term);
        match raw {
            [] => sent,
            _ => sent.add(",\"raw\":", Base64(raw)),
        }
    }

    #[inline]
    fn timer(&mut self, timer: Timer) -> Values<'_> {
        match timer {
            Timer::Election => self.open("{\"do\":\"timer\",\"timer\":\"election\""),
            Timer::Heartbeat => self.open("{\"do\":\"timer\",\"timer\":\"heartbeat\""),
        }
    }
    /// Restarts a timer with the scenario's timeout. It fires once.
    pub fn start_timer(&mut self, timer: Timer) {
        self.timer(timer);
    }
    /// Restarts a timer with a delay from `min` to `max` microseconds.
    pub fn start_timer_between(&mut self, timer: Timer, min: u64, max: u64) {
        self.timer(timer).add(",\"min\":", min).add(",\"max\":", max);
    }
    /// Stops a timer, if it runs.
    pub fn stop_timer(&mut self, timer: Timer) {
        self.timer(timer).add(",\"stop\":", true);
    }
    /// Asks for `Server::wake` when [`now`](super::now) reaches `at`, in place of an earlier
    /// request.
    pub fn wake_at(&mut self, at: u64) {
        self.open("{\"do\":\"wake\"").add(",\"at\":", at);
    }
    /// Cancels `wake_at`.
    pub fn stop_wake(&mut self) {
        self.open("{\"do\":\"wake\",\"stop\":true");
    }

    /// The read can be served once the entry at `index` is applied.
    pub fn ready(&mut self, ticket: u64, index: u64) {
        self.open("{\"do\":\"ready\"").add(",\"ticket\":", ticket).add(",\"index\":", index);
    }
    /// Fails the request of an earlier call, for example after a lost leadership. With "answers",
    /// every reason but "timeout" promises that a proposal never takes effect.
    pub fn refuse(&mut self, ticket: u64, why: &str) {
        self.open("{\"do\":\"refuse\"").add(",\"ticket\":", ticket).add(",\"why\":", why);
    }
    /// The membership change is complete, or with "answers" the proposal has succeeded.
    pub fn done(&mut self, ticket: u64) {
        self.open("{\"do\":\"done\"").add(",\"ticket\":", ticket);
    }
    /// Like `done`, for a proposal whose index the library tells its caller.
    pub fn done_at(&mut self, ticket: u64, index: u64) {
        self.open("{\"do\":\"done\"").add(",\"ticket\":", ticket).add(",\"index\":", index);
    }

    /// The library has handed an entry to its state machine. Report this from the real apply path,
    /// not from the commit index, and list "applied" in `About::can`. `command` is empty for a
    /// no-op or a membership change, which may also be left out. `digest` is the state afterwards.
    pub fn applied<'a>(&mut self, index: u64, command: &[u8], digest: impl Into<Digest<'a>>) {
        self.open("{\"do\":\"applied\"").add_state(index, command, digest.into());
    }
    /// The state machine has loaded a snapshot, also at the start. `data` is that of
    /// [`Snapshot`], or empty if the state machine does not keep it.
    pub fn restored<'a>(&mut self, index: u64, data: &[u8], digest: impl Into<Digest<'a>>) {
        self.open("{\"do\":\"restored\"").add_state(index, data, digest.into());
    }
}

// For the engine
impl Answer {
    #[inline]
    pub(super) fn begin(&mut self) {
        self.line.clear();
        self.storing_action_end = None;
        self.has_state = false;
    }

    pub(super) fn add_mistake(&mut self, mistake: String) {
        self.mistake.get_or_insert(mistake);
    }

    /// Wavetank assumes that a transfer has begun until an answer says otherwise.
    pub(super) fn repeat_transferring(&mut self) {
        self.transferring.value = None;
    }

    pub(super) fn add_action(&mut self, action: &[u8]) {
        self.open("");
        self.line.pop();
        self.line.extend_from_slice(action);
    }

    /// What `add` does precedes the actions so far.
    pub(super) fn prepend(&mut self, add: impl FnOnce(&mut Answer)) {
        let others = std::mem::take(&mut self.line);
        add(self);
        if let Some(others) = others.strip_prefix(b"{\"do\":[") {
            self.add_action(others);
        }
    }

    /// The errors come first, because a write can succeed only after the last failed one.
    pub(super) fn add_storage_errors(&mut self, outcome: &Outcome) {
        self.prepend(|first| outcome.errors.iter().for_each(|error| first.add_action(error)));
        if let Some(why) = &outcome.halt {
            let is_abrupt = !self.has_state;
            self.open("{\"do\":\"halt\"")
                .add(",\"why\":", why.as_str())
                .add(",\"abrupt\":", is_abrupt);
        }
    }

    /// Completes the line. `error` is the key and the text of a refusal.
    pub(super) fn finish(&mut self, error: Option<(&str, &str)>) -> &[u8] {
        let out = &mut self.line;
        if !out.is_empty() {
            out.push(b']');
        }
        // Wavetank forgets the match indexes when a leadership ends.
        match (std::mem::take(&mut self.has_matches), self.role.changed || self.term.changed) {
            (true, true) => self.matches.changed = true,
            (false, true) => self.matches.value = None,
            (_, false) => {}
        }
        self.role.put_change(out, ",\"role\":");
        self.term.put_change(out, ",\"term\":");
        self.vote.put_change(out, ",\"vote\":");
        self.leader.put_change(out, ",\"leader\":");
        self.commit.put_change(out, ",\"commit\":");
        self.members.put_change(out, ",\"members\":");
        self.transferring.put_change(out, ",\"transferring\":");
        self.matches.put_change(out, ",\"match\":");
        self.unsupported.put_change(out, ",\"unsupported\":");
        if let Some(mistake) = self.mistake.take() {
            put(out, ",\"mistake\":true,\"failed\":", mistake.as_str());
        } else if let Some((key, why)) = error {
            put(out, ",", key);
            put(out, ":", why);
        }
        match out.first_mut() {
            Some(first) => *first = b'{', // it is a comma if there is no action
            None => out.push(b'{'),
        }
        out.extend_from_slice(b"}\n");
        out
    }
}

/// Takes the values of a message from [`Answer::send_raw`].
pub struct Values<'a>(&'a mut Vec<u8>);

impl Values<'_> {
    /// Inserts `key` and the value before the action's closing brace.
    #[inline(always)]
    fn add(self, key: &str, value: impl Value) -> Self {
        self.0.pop();
        put(self.0, key, value);
        self.0.push(b'}');
        self
    }

    fn add_state(mut self, index: u64, data: &[u8], digest: Digest) {
        self = self.add(",\"index\":", index);
        if !data.is_empty() {
            self = self.add(",\"data\":", Data(data));
        }
        match digest {
            Digest::None => self,
            Digest::Text(text) => self.add(",\"digest\":", text),
            Digest::Hash(hash) => self.add(",\"digest\":", Hex(hash)),
        };
    }

    /// Adds a `u64`, `bool`, [`EntryId`] or [`Members`]. The name "why" takes the reason of a
    /// refusal, for the trace.
    #[inline(always)]
    pub fn with(self, name: &str, value: impl Value) -> Self {
        self.add(",", name).add(":", value)
    }

    /// Adds a value of the kind `entries`.
    #[inline]
    pub fn with_entries<'a>(
        self,
        name: &str,
        entries: impl IntoIterator<Item = EntryRef<'a>>,
    ) -> Self {
        let named = self.add(",", name);
        named.0.pop();
        named.0.push(b':');
        put_list(named.0, entries);
        named.0.push(b'}');
        named
    }
}

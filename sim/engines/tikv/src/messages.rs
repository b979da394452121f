//! What people see of a message.  The library's own bytes travel beside that.
use crate::forwarding::is_forwarded;
use crate::members::names;
use crate::Server;
use protobuf::{CodedOutputStream, Message as _};
use raft::eraftpb::{Entry, EntryType, Message, MessageType};
use wavetank::{After, Answer, EntryId, EntryRef, Kind};

pub const TYPES: wavetank::Messages = &[
    ("RequestVote", &[("last", "entry")]),
    ("RequestVoteReply", &[("granted", "yesno")]),
    ("PreVote", &[("last", "entry")]),
    ("PreVoteReply", &[("granted", "yesno")]),
    ("AppendEntries", &[("prev", "entry"), ("commit", "number"), ("entries", "entries")]),
    (
        "AppendEntriesReply",
        &[("ok", "yesno"), ("prev", "number"), ("match", "number"), ("conflict", "entry")],
    ),
    ("InstallSnapshot", &[("last", "entry"), ("config", "members")]),
    ("TimeoutNow", &[]),
    ("ReadIndex", &[]),
    ("ReadIndexReply", &[("index", "number")]),
    ("Propose", &[]),
    ("TransferLeader", &[]),
];

/// A heartbeat of this library is an AppendEntries without `prev`, and its reply has no `match`.
pub const ALIASES: &[(&str, &str)] =
    &[("Heartbeat", "AppendEntries"), ("HeartbeatReply", "AppendEntriesReply")];

pub fn entry_refs(entries: &[Entry]) -> impl Iterator<Item = EntryRef<'_>> {
    let kind = |e: &Entry| match e.entry_type {
        EntryType::EntryNormal if e.data.is_empty() => Kind::Noop,
        EntryType::EntryNormal => Kind::Command,
        _ => Kind::Config,
    };
    entries.iter().map(move |e| EntryRef::new(e.term, kind(e), &e.data))
}

impl Server {
    pub fn send(&mut self, answer: &mut Answer, m: &Message, after: After) {
        if is_forwarded(m) && !self.modes.forwarding {
            return; // the client is sent to the leader instead
        }
        let stamped = (m.get_msg_type() == MessageType::MsgPropose).then(|| self.stamped(m));
        let m = stamped.as_ref().unwrap_or(m);
        self.buffer.resize(m.compute_size() as usize, 0);
        let mut stream = CodedOutputStream::bytes(&mut self.buffer);
        m.write_to_with_cached_sizes(&mut stream).expect("room for the message");
        drop(stream);
        let (to, raw) = (self.node.name_of(m.to), &self.buffer);
        let send = move |kind| {
            let answer = answer; // so that the result may outlive the closure
            answer.send_raw(to, kind, m.term, after, raw)
        };
        let (last, yes) = (EntryId { index: m.index, term: m.log_term }, !m.reject);
        match m.get_msg_type() {
            MessageType::MsgRequestVote => send("RequestVote").with("last", last),
            MessageType::MsgRequestVoteResponse => send("RequestVoteReply").with("granted", yes),
            MessageType::MsgRequestPreVote => send("PreVote").with("last", last),
            MessageType::MsgRequestPreVoteResponse => send("PreVoteReply").with("granted", yes),
            MessageType::MsgAppend => send("AppendEntries")
                .with("prev", last)
                .with("commit", m.commit)
                .with_entries("entries", entry_refs(&m.entries)),
            MessageType::MsgAppendResponse if m.reject => send("AppendEntriesReply")
                .with("ok", false)
                .with("prev", m.index)
                .with("conflict", EntryId { index: m.reject_hint, term: m.log_term }),
            // Without an index it says only that the leader's term is over.
            MessageType::MsgAppendResponse => {
                send("AppendEntriesReply").with("ok", m.index != 0).with("match", m.index)
            }
            MessageType::MsgSnapshot => {
                let about = m.get_snapshot().get_metadata();
                send("InstallSnapshot")
                    .with("last", EntryId { index: about.index, term: about.term })
                    .with("config", names(&self.node, about.get_conf_state()))
            }
            MessageType::MsgHeartbeat => send("Heartbeat").with("commit", m.commit),
            MessageType::MsgHeartbeatResponse => send("HeartbeatReply").with("ok", yes),
            MessageType::MsgTimeoutNow => send("TimeoutNow"),
            MessageType::MsgReadIndex => send("ReadIndex"),
            MessageType::MsgReadIndexResp => send("ReadIndexReply").with("index", m.index),
            MessageType::MsgPropose => send("Propose"),
            MessageType::MsgTransferLeader => send("TransferLeader"),
            other => panic!("{other:?} is not sent here"),
        };
    }
}

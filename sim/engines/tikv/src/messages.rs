//! What people see of a message.  The library's own bytes travel beside that.
use crate::members::names;
use protobuf::Message as _;
use raft::eraftpb::{Entry, EntryType, Message, MessageType};
use wavetank::{object, After, EntryId, Json, Kind, Node};

pub const TYPES: wavetank::Messages = &[
    ("RequestVote", &[("last", "entry")]),
    ("RequestVoteReply", &[("granted", "yesno")]),
    ("PreVote", &[("last", "entry")]),
    ("PreVoteReply", &[("granted", "yesno")]),
    ("AppendEntries", &[("prev", "entry"), ("commit", "number"), ("entries", "entries")]),
    ("AppendEntriesReply", &[("ok", "yesno"), ("match", "number")]),
    ("InstallSnapshot", &[("last", "entry"), ("config", "members")]),
    ("TimeoutNow", &[]),
    ("ReadIndex", &[]),
    ("ReadIndexReply", &[("index", "number")]),
];

/// A heartbeat of this library is an AppendEntries without `prev`, and its reply has no `match`.
pub const ALIASES: &[(&str, &str)] =
    &[("Heartbeat", "AppendEntries"), ("HeartbeatReply", "AppendEntriesReply")];

pub fn to_entries(entries: &[Entry]) -> Vec<wavetank::Entry> {
    let kind = |e: &Entry| match e.entry_type {
        EntryType::EntryNormal if e.data.is_empty() => Kind::Noop,
        EntryType::EntryNormal => Kind::Command,
        _ => Kind::Config,
    };
    entries.iter().map(|e| wavetank::Entry::new(e.term, kind(e), e.data.to_vec())).collect()
}

fn values_of(node: &Node, m: &Message) -> (&'static str, Json) {
    let last = || EntryId { index: m.index, term: m.log_term }.into();
    let yes = || (!m.reject).into();
    match m.get_msg_type() {
        MessageType::MsgRequestVote => ("RequestVote", object([("last", last())])),
        MessageType::MsgRequestVoteResponse => ("RequestVoteReply", object([("granted", yes())])),
        MessageType::MsgRequestPreVote => ("PreVote", object([("last", last())])),
        MessageType::MsgRequestPreVoteResponse => ("PreVoteReply", object([("granted", yes())])),
        MessageType::MsgAppend => {
            let entries = to_entries(&m.entries).into();
            let values = [("prev", last()), ("commit", m.commit.into()), ("entries", entries)];
            ("AppendEntries", object(values))
        }
        MessageType::MsgAppendResponse => {
            ("AppendEntriesReply", object([("ok", yes()), ("match", m.index.into())]))
        }
        MessageType::MsgSnapshot => {
            let about = m.get_snapshot().get_metadata();
            let last = EntryId { index: about.index, term: about.term };
            let config = names(node, about.get_conf_state());
            ("InstallSnapshot", object([("last", last.into()), ("config", config.into())]))
        }
        MessageType::MsgHeartbeat => ("Heartbeat", object([("commit", m.commit.into())])),
        MessageType::MsgHeartbeatResponse => ("HeartbeatReply", object([("ok", yes())])),
        MessageType::MsgTimeoutNow => ("TimeoutNow", object([])),
        MessageType::MsgReadIndex => ("ReadIndex", object([])),
        MessageType::MsgReadIndexResp => ("ReadIndexReply", object([("index", m.index.into())])),
        other => panic!("{other:?} is not sent here"),
    }
}

pub fn to_message(node: &Node, message: &Message, after: After) -> wavetank::Message {
    let (kind, values) = values_of(node, message);
    wavetank::Message {
        to: node.name_of(message.to).into(),
        kind: kind.into(),
        term: message.term,
        raw: message.write_to_bytes().expect("a message"),
        values,
        after,
        ..Default::default()
    }
}

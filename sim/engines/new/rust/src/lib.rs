//! The glue between Wavetank and a Raft library.  Edit this for yours.
//!
//! It runs as it stands, with the tiny library in raft.rs; README.md says how.
mod raft;

use raft::{Body, Raft, Role};
use wavetank::{object, About, Answer, Done, EntryId, Json, Kind, Node, Timer};

struct Server {
    node: Node,
    raft: Raft,
}

impl wavetank::Server for Server {
    fn new(node: Node) -> Server {
        let voters = node.members.voters.iter().map(|name| node.id(name)).collect();
        let log = node.disk.entries.iter().cloned().map(from_entry).collect();
        let raft =
            Raft::new(node.id(&node.name), voters, node.disk.term, node.id(&node.disk.vote), log);
        Server { node, raft }
    }

    // ---- what happens to the node: hand it to the library ----

    fn receive(&mut self, message: wavetank::Message) -> Done {
        let message = raft::Message::from_bytes(&message.raw).ok_or("no message of ours")?;
        self.raft.receive(message);
        Ok(())
    }

    fn timer(&mut self, timer: Timer) -> Done {
        match timer {
            Timer::Election => self.raft.campaign(),
            Timer::Heartbeat => self.raft.heartbeat(),
        }
        Ok(())
    }

    fn written(&mut self, last: EntryId) -> Done {
        self.raft.on_saved(last.index, last.term);
        Ok(())
    }

    fn propose(&mut self, data: Vec<u8>) -> Done {
        if self.raft.role != Role::Leader {
            let known = self.raft.leader != 0;
            return Err(if known { "not_leader" } else { "no_leader_yet" }.into());
        }
        self.raft.propose(data);
        Ok(())
    }

    fn campaign(&mut self) -> Done {
        self.raft.campaign();
        Ok(())
    }

    // ---- what the library wants then: tell Wavetank ----

    fn answer(&mut self, answer: &mut Answer) {
        let ready = self.raft.take_ready();
        let raft = &self.raft;
        let name = |id| self.node.name_of(id);
        let role = match raft.role {
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
        };
        answer.state(role, raft.term, name(raft.vote), name(raft.leader), raft.commit);
        if ready.save_state {
            answer.save(raft.term, name(raft.vote));
        }
        if ready.save_from > 0 {
            answer.append(ready.save_from, to_entries(&raft.log[ready.save_from as usize..]));
        }
        for message in ready.messages {
            let (kind, values) = values_of(&message);
            answer.send(wavetank::Message {
                to: name(message.to).into(),
                kind: kind.into(),
                term: message.term,
                raw: message.to_bytes(),
                values,
                ..Default::default()
            });
        }
        if ready.restart_timer {
            let leads = raft.role == Role::Leader;
            answer.stop_timer(if leads { Timer::Election } else { Timer::Heartbeat });
            answer.start_timer(if leads { Timer::Heartbeat } else { Timer::Election });
        }
    }
}

fn from_entry(entry: wavetank::Entry) -> raft::Entry {
    raft::Entry { term: entry.term, data: entry.data }
}

fn to_entries(entries: &[raft::Entry]) -> Vec<wavetank::Entry> {
    let kind = |e: &raft::Entry| if e.data.is_empty() { Kind::Noop } else { Kind::Command };
    let entry = |e: &raft::Entry| wavetank::Entry::new(e.term, kind(e), e.data.clone());
    entries.iter().map(entry).collect()
}

/// The types of message and their values, which Wavetank shows in pictures and reports.
const MESSAGES: wavetank::Messages = &[
    ("RequestVote", &[("last", "entry")]),
    ("RequestVoteReply", &[("granted", "yesno")]),
    ("AppendEntries", &[("prev", "entry"), ("commit", "number"), ("entries", "entries")]),
    ("AppendEntriesReply", &[("ok", "yesno"), ("match", "number")]),
];

fn values_of(message: &raft::Message) -> (&'static str, Json) {
    let at = |&index, &term| EntryId { index, term }.into();
    match &message.body {
        Body::RequestVote { index, term } => ("RequestVote", object([("last", at(index, term))])),
        Body::RequestVoteReply { granted } => {
            ("RequestVoteReply", object([("granted", (*granted).into())]))
        }
        Body::AppendEntries { index, term, commit, entries } => {
            let (prev, entries) = (at(index, term), to_entries(entries).into());
            let values = [("prev", prev), ("commit", (*commit).into()), ("entries", entries)];
            ("AppendEntries", object(values))
        }
        Body::AppendEntriesReply { ok, index } => {
            ("AppendEntriesReply", object([("ok", (*ok).into()), ("match", (*index).into())]))
        }
    }
}

pub fn main() {
    wavetank::run::<Server>(About {
        name: "my_raft",
        version: "0.1",
        messages: MESSAGES,
        can: &["campaign"],
        reset: true, // remove this if your Raft keeps state in global variables
        ..About::default()
    });
}

wavetank::shared_library!(main);

//! The requests that a follower's library forwards to its leader.
//!
//! The library has no option for that, so the transport drops them without the mode `forwarding`.
//!
//! The simulator's network repeats messages, and each copy of a `MsgPropose` would be committed. So
//! a leader takes each proposal once, and only in the term in which it was sent.
use crate::Server;
use protobuf::Message as _;
use raft::StateRole;
use raft::eraftpb::{ConfChangeType, ConfChangeV2, EntryType, Message, MessageType};
use wavetank::Done;

pub fn is_forwarded(message: &Message) -> bool {
    matches!(message.get_msg_type(), MessageType::MsgPropose | MessageType::MsgTransferLeader)
}

impl Server {
    /// Whether the library's leader gets the requests that this node gets.
    pub fn forwards(&self) -> bool {
        let raft = &self.raft.raft;
        self.modes.forwarding && raft.state == StateRole::Follower && raft.leader_id != 0
    }

    /// Answers a transfer or a change that the library has dropped or forwarded.
    pub fn outcome_at_non_leader(&self, why: String) -> Done {
        Err(if self.forwards() { "timeout".into() } else { why }) // the library has no reply
    }

    /// Puts the term into a field that a `MsgPropose` does not use.
    pub fn stamped(&self, proposal: &Message) -> Message {
        Message { log_term: self.raft.raft.term, ..proposal.clone() }
    }

    /// The leader's term must be durable. A restart forgets the proposals that it has taken, and
    /// must not be followed by a second leadership in this term.
    pub fn receive_proposal(&mut self, message: Message) -> Done {
        let (raft, entry) = (&self.raft.raft, &message.entries[0]);
        let is_durable = raft.raft_log.match_term(raft.raft_log.persisted, raft.term);
        if raft.state != StateRole::Leader || raft.term != message.log_term || !is_durable {
            return Err("it does not lead the term of this proposal durably".into());
        }
        if entry.entry_type != EntryType::EntryNormal && !self.can_apply(&entry.data) {
            return Err("this change cannot be applied".into());
        }
        // A change has its ticket in it.
        if !self.forwarded.insert(entry.data.to_vec()) {
            return Err("it has had this proposal".into());
        }
        self.raft.step(Message { log_term: 0, ..message }).map_err(|error| error.to_string())
    }

    /// Whether `apply_conf_change` would take a change. The library leaves that check to its user,
    /// and a follower has made the change from members that may be outdated.
    fn can_apply(&self, change: &[u8]) -> bool {
        let change = ConfChangeV2::parse_from_bytes(change).expect("a change of members");
        let mut voters = self.raft.store().members.voters.clone();
        for one in change.changes.iter() {
            voters.retain(|id| *id != one.node_id);
            if one.change_type == ConfChangeType::AddNode {
                voters.push(one.node_id);
            }
        }
        !voters.is_empty() && (!change.changes.is_empty() || change.leave_joint())
    }
}

//! Who is a member: the library's words for it, and its changes.
use crate::Server;
use protobuf::Message as _;
use raft::eraftpb::{
    ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, Entry,
};
use raft::StateRole;
use wavetank::{Done, Members, Node};
use ConfChangeType::{AddLearnerNode, AddNode, RemoveNode};

fn numbers(node: &Node, names: &[String]) -> Vec<u64> {
    names.iter().map(|name| node.id(name)).collect()
}

pub fn ids(node: &Node, from: &Members) -> ConfState {
    let outgoing = numbers(node, &from.outgoing);
    // A learner that still votes until joint consensus is left is the library's learners_next.
    let (next, learners) =
        numbers(node, &from.learners).into_iter().partition(|id| outgoing.contains(id));
    let auto_leave = !outgoing.is_empty() && !from.manual_leave;
    ConfState {
        voters: numbers(node, &from.voters),
        voters_outgoing: outgoing,
        learners,
        learners_next: next,
        auto_leave,
        ..Default::default()
    }
}

pub fn names(node: &Node, from: &ConfState) -> Members {
    let names = |ids: &[u64]| ids.iter().map(|id| node.name_of(*id).to_string()).collect();
    Members {
        voters: names(&from.voters),
        outgoing: names(&from.voters_outgoing),
        learners: names(&[&from.learners[..], &from.learners_next[..]].concat()),
        manual_leave: !from.voters_outgoing.is_empty() && !from.auto_leave,
    }
}

fn one(node_id: u64, change_type: ConfChangeType) -> ConfChangeSingle {
    ConfChangeSingle { node_id, change_type, ..Default::default() }
}

/// What leads from one configuration to another.
fn difference(from: &ConfState, voters: &[u64], learners: &[u64]) -> Vec<ConfChangeSingle> {
    let stays = |id: &u64| voters.contains(id) || learners.contains(id);
    let gone = from.voters.iter().chain(&from.learners).filter(|id| !stays(id));
    let votes = voters.iter().filter(|id| !from.voters.contains(id));
    let learns = learners.iter().filter(|id| !from.learners.contains(id));
    let gone = gone.map(|id| one(*id, RemoveNode));
    gone.chain(votes.map(|id| one(*id, AddNode)))
        .chain(learns.map(|id| one(*id, AddLearnerNode)))
        .collect()
}

impl Server {
    /// Passes a change to the library in every role.
    pub fn propose_change(&mut self, ticket: u64, what: &str, who: &str, to: Members) -> Done {
        let leads = self.lead();
        let id = self.node.id(who);
        let now = &self.raft.store().members;
        let mut change =
            ConfChangeV2 { context: ticket.to_le_bytes().to_vec().into(), ..Default::default() };
        let changes = match what {
            "add_voter" | "promote" => vec![one(id, AddNode)],
            "add_learner" | "demote" => vec![one(id, AddLearnerNode)],
            "remove" => vec![one(id, RemoveNode)],
            "leave" => vec![],
            _ => {
                let (voters, learners) =
                    (numbers(&self.node, &to.voters), numbers(&self.node, &to.learners));
                change.transition = match to.manual_leave {
                    true => ConfChangeTransition::Explicit,
                    false => ConfChangeTransition::Implicit,
                };
                difference(now, &voters, &learners)
            }
        };
        if leads.is_ok() {
            self.check_change(what, id, changes.is_empty())?;
        }
        change.changes = changes.into();
        let proposed = self.raft.propose_conf_change(vec![], change);
        leads.or_else(|why| self.outcome_at_non_leader(why))?;
        proposed.map_err(|_| self.refusal())?;
        self.change = Some((ticket, self.raft.raft.term));
        Ok(())
    }

    /// Checks what a leader has to check before it proposes: the library takes the rest as it comes,
    /// and puts an empty entry in the place of a change that cannot begin yet.
    fn check_change(&self, what: &str, id: u64, is_empty: bool) -> Done {
        let now = &self.raft.store().members;
        let (votes, learns) = (now.voters.contains(&id), now.learners.contains(&id));
        let is_joint = !now.voters_outgoing.is_empty();
        let unchecked = self.modes.unchecked;
        match what {
            "add_voter" | "promote" if unchecked && votes => {}
            "add_learner" | "demote" if unchecked && learns => {}
            "remove" if unchecked && !votes && !learns => {}
            "add_voter" | "add_learner" if votes || learns => return Err("already_member".into()),
            "promote" if votes => return Err("already_member".into()),
            "demote" if learns => return Err("already_member".into()),
            "promote" | "demote" | "remove" if !votes && !learns => {
                return Err("unknown_node".into())
            }
            "promote" if !self.has_caught_up(id) => return Err("not_caught_up".into()),
            "demote" | "remove" if now.voters == [id] => return Err("last_voter".into()),
            "leave" if !is_joint => return Err("already_member".into()),
            "reconfigure" if is_empty => return Err("already_member".into()),
            _ => {}
        }
        if self.raft.raft.has_pending_conf() || (is_joint && what != "leave") {
            return Err("change_in_progress".into());
        }
        Ok(())
    }

    /// A learner is promoted when it has nine tenths of the leader's log.
    fn has_caught_up(&self, learner: u64) -> bool {
        let raft = &self.raft.raft;
        let has = raft.prs().get(learner).map_or(0, |progress| progress.matched);
        has * 10 >= raft.raft_log.last_index() * 9
    }

    /// In a real log, the first entries would add these members one by one.
    pub fn apply_first_members(&mut self) {
        let first = ids(&self.node, &self.node.members);
        for single in difference(&ConfState::default(), &first.voters, &first.learners) {
            let change = ConfChangeV2 { changes: vec![single].into(), ..Default::default() };
            self.raft.mut_store().members =
                self.raft.apply_conf_change(&change).expect("a new node");
        }
    }

    pub fn apply_change(&mut self, entry: &Entry) {
        let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("a change of members");
        let now = self.raft.apply_conf_change(&change).expect("a change that can be made");
        // A later leader may have replaced the entry with a change of its own.
        self.change = self.change.filter(|&(_, term)| term == entry.term);
        if !now.auto_leave {
            // else the library goes on by itself
            let ticket = self.change.take().map(|(ticket, _)| ticket);
            self.finished_change = self.finished_change.or(ticket);
        }
        // The library would lead on; TiKV removes the whole server.
        let raft = &mut self.raft.raft;
        let votes = now.voters.contains(&raft.id) || now.voters_outgoing.contains(&raft.id);
        if raft.state == StateRole::Leader && !votes {
            raft.become_follower(raft.term, 0);
        }
        self.raft.mut_store().members = now;
        self.members_changed = true;
    }
}

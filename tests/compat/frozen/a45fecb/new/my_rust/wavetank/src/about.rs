//! The description of a library, and the greeting that is made of it.
use super::{object, Json};

/// Each type of message, with the name and kind of each of its values.
pub type Messages = &'static [(&'static str, &'static [(&'static str, &'static str)])];

/// What Wavetank must know about a library. New versions add fields, so end the literal with
/// `..About::default()`.
pub struct About {
    /// One word, for `engine NAME` in a scenario.
    pub name: &'static str,
    /// The library's version.
    pub version: &'static str,
    /// The kinds of values are number, yesno, entry (an `EntryId`), entries, members and bytes.
    /// Use the thesis's names, such as RequestVote, so that scenarios can refer to them.
    pub messages: Messages,
    /// The optional calls: campaign, step_down, transfer, change, read, snapshot, shutdown.
    ///
    /// The optional reports: applied (with `Answer::restored`), match.
    ///
    /// The features: learners, demote, joint, pre_vote, check_quorum, lease_read, follower_reads,
    /// forged, disruption_guard. With busy, `Server::answer` follows only the last message of a
    /// batch.
    ///
    /// The limits: batch_max, batch_bytes_max, pipeline_max, inflight_bytes_max, log_max,
    /// catch_up_rounds.
    pub can: &'static [&'static str],
    /// A membership change counts once its entry is "appended", "durable" or "applied".
    pub members_count: &'static str,
    /// A leader begins its term with an entry of its own. Otherwise Wavetank proposes one.
    pub no_op: bool,
    /// A node that hears a leader never votes for another (thesis 4.2.3).
    pub always_guards_leader: bool,
    /// A leader that hears no majority steps down (thesis 6.2).
    pub always_checks_quorum: bool,
    /// The same calls give the same answers. Wavetank checks this.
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
    /// Leaders are ordered by term and node, so a term can have several in turn.
    pub leaders_ordered_by_node: bool,
    /// A follower stores its leader in place of its vote.
    pub stores_leader_as_vote: bool,
    /// A leader resumes its term after a restart.
    pub leader_resumes: bool,
    /// A node's answers depend only on the calls to it since it booted, so Wavetank may remember
    /// them.
    pub independent_nodes: bool,
    /// Up to 12 other legal ways to use the library; see `Node::has_mode`.
    pub modes: &'static [&'static str],
    /// Up to 64 names: all that the library passes to [`sometimes`](super::sometimes).
    pub sometimes: &'static [&'static str],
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
            leaders_ordered_by_node: false,
            stores_leader_as_vote: false,
            leader_resumes: false,
            independent_nodes: false,
            modes: &[],
            sometimes: &[],
        }
    }
}

impl About {
    pub(super) fn greeting(&self) -> Json {
        let texts = |list: &[&str]| Json::List(list.iter().map(|&text| text.into()).collect());
        let pairs = |of: &[(&str, &str)]| object(of.iter().map(|&(key, text)| (key, text.into())));
        let mut fields = vec![
            ("protocol", 1.into()),
            ("processes", "one".into()),
            ("name", self.name.into()),
            ("version", self.version.into()),
            ("messages", object(self.messages.iter().map(|&(name, of)| (name, pairs(of))))),
            ("aliases", pairs(self.aliases)),
            ("members_count", self.members_count.into()),
            ("no_op", self.no_op.into()),
            ("deterministic", self.deterministic.into()),
        ];
        let lists = [
            ("can", self.can),
            ("settings", self.settings),
            ("modes", self.modes),
            ("sometimes", self.sometimes),
        ];
        let flags = [
            ("always_guards_leader", self.always_guards_leader),
            ("always_checks_quorum", self.always_checks_quorum),
            ("reset", self.reset),
            ("synchronous_writes", self.synchronous_writes),
            ("ordered_links", self.ordered_links),
            ("always_pre_vote", self.always_pre_vote),
            ("commits_with_half", self.commits_with_half),
            ("stops_when_removed", self.stops_when_removed),
            ("stale_lease_reads", self.stale_lease_reads),
            ("leases_all_reads", self.leases_all_reads),
            ("leaders_ordered_by_node", self.leaders_ordered_by_node),
            ("stores_leader_as_vote", self.stores_leader_as_vote),
            ("leader_resumes", self.leader_resumes),
            ("independent_nodes", self.independent_nodes),
        ];
        let used = lists.into_iter().filter(|(_, list)| !list.is_empty());
        fields.extend(used.map(|(key, list)| (key, texts(list))));
        fields.extend(flags.into_iter().filter(|flag| flag.1).map(|(key, _)| (key, true.into())));
        object(fields)
    }
}

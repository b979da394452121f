//! The engine "solo" (see ../../check.sh), which uses the binding of 0.3.0.
use std::collections::BTreeMap;
use wavetank::{always, always_with, object, sometimes, About, After, Answer, Digest, Disk, Done};
use wavetank::{Engine, Entry, EntryId, EntryRef, Extra, Json, Kind, Members, Message, Messages};
use wavetank::{Node, Server, Snapshot, Timer, Value, Values};

const VOTE: &[u8] = b"\xff\0vote";
const ENTRY: &[u8] = b"\xff\0entry";
const SNAPSHOT: &[u8] = b"\xff\0snapshot";
const MESSAGES: Messages = &[("Hello", &[("last", "entry")])];

struct Solo {
    node: Node,
    term: u64,
    vote: String,
    leads: bool,
    commit: u64,
    last: u64,
    log: BTreeMap<u64, Entry>,
    todo: Vec<Box<dyn FnOnce(&mut Answer)>>,
}

impl Solo {
    fn later(&mut self, action: impl FnOnce(&mut Answer) + 'static) {
        self.todo.push(Box::new(action));
    }

    fn append(&mut self, kind: Kind, data: Vec<u8>) {
        self.last += 1;
        let (index, term) = (self.last, self.term);
        self.log.insert(index, Entry::new(term, kind, data.clone()));
        self.later(move |a| a.append_refs(index, [EntryRef::new(term, kind, &data).with_extra(ENTRY)]));
    }
}

impl Server for Solo {
    fn new(node: Node) -> Solo {
        let Disk { term, vote, entries, snapshot, commit: _ } = node.disk.clone();
        let extra: Extra = node.extra();
        always("the vote has its bytes", term == 0 || extra.state == VOTE);
        always("entries have their bytes", extra.entries == vec![ENTRY; entries.len()]);
        let commit = snapshot.as_ref().map_or(0, |kept| kept.last.index);
        let last = commit + entries.len() as u64;
        let log = (commit + 1..).zip(entries).collect();
        let mut solo = Solo { node, term, vote, leads: false, commit, last, log, todo: vec![] };
        solo.later(|a| a.start_timer(Timer::Election));
        if let Some(kept) = snapshot {
            always("the snapshot has its bytes", extra.snapshot == SNAPSHOT);
            solo.later(move |a| a.restored(commit, &kept.data, &commit.to_string()));
        }
        solo
    }

    fn receive(&mut self, _: Message) -> Done {
        Err("it is alone".into())
    }

    fn timer(&mut self, _: Timer) -> Done {
        let (term, vote) = (self.term + 1, self.node.name.clone());
        (self.term, self.vote, self.leads) = (term, vote.clone(), true);
        if wavetank::logs() {
            eprintln!("leads term {term}");
        }
        self.later(move |a| {
            a.save(term, &vote);
            a.extra(VOTE);
        });
        self.append(Kind::Noop, vec![]);
        if self.node.has_mode("resigns") {
            self.later(|a| a.wake_at(wavetank::now() + 10_000));
        }
        Ok(())
    }

    fn written(&mut self, last: EntryId) -> Done {
        while self.leads && self.commit < last.index {
            self.commit += 1;
            let (index, data) = (self.commit, self.log[&self.commit].data.clone());
            self.later(move |a| a.applied(index, &data, &index.to_string()));
        }
        Ok(())
    }

    fn propose(&mut self, data: Vec<u8>) -> Done {
        if !self.leads {
            return Err("no_leader_yet".into());
        }
        let sound = !self.node.has_mode("broken");
        always_with("takes no command", sound, format_args!("it got one in term {}", self.term));
        self.append(Kind::Command, data);
        Ok(())
    }

    fn snapshot(&mut self, taken: Snapshot) -> Done {
        self.later(move |a| {
            a.compact(taken.last);
            a.extra(SNAPSHOT);
        });
        Ok(())
    }

    fn read(&mut self, ticket: u64, _lease: bool) -> Done {
        let commit = self.commit;
        self.later(move |a| a.ready(ticket, commit));
        Ok(())
    }

    fn wake(&mut self) -> Done {
        sometimes("woken");
        self.leads = false;
        self.later(|a| a.start_timer(Timer::Election));
        Ok(())
    }

    fn answer(&mut self, answer: &mut Answer) {
        self.todo.drain(..).for_each(|action| action(answer));
        let (role, leader) = if self.leads { ("leader", &*self.vote) } else { ("follower", "") };
        answer.state(role, self.term, &self.vote, leader, self.commit);
    }
}

pub fn main() {
    let on = std::env::var_os("SOLO_DECLARES").is_some();
    wavetank::run::<Solo>(About {
        name: "solo",
        version: "1",
        messages: MESSAGES,
        aliases: &[],
        can: &["read", "snapshot", "applied", "match"],
        members_count: "appended",
        no_op: true,
        deterministic: true,
        reset: true,
        independent_nodes: true,
        settings: &["Resigns=true if modes=resigns"],
        modes: &["resigns", "broken"],
        sometimes: &["woken", "never"],
        always_guards_leader: on,
        always_checks_quorum: on,
        synchronous_writes: on,
        ordered_links: on,
        always_pre_vote: on,
        commits_with_half: on,
        stops_when_removed: on,
        stale_lease_reads: on,
        leases_all_reads: on,
        leaders_ordered_by_node: on,
        stores_leader_as_vote: on,
        leader_resumes: on,
        ..About::default()
    });
}

wavetank::shared_library!(main);

// The rest of the interface only has to compile.  Literals and matches are exhaustive on purpose.

pub fn use_every_call<S: Server>(server: &mut S, members: Members) -> [Done; 6] {
    let _: &[u8] = Engine::<S>::new(About::default()).answer("{}");
    [
        server.propose_with_ticket(1, vec![]),
        server.campaign(),
        server.step_down(),
        server.shutdown(),
        server.transfer("n2"),
        server.change(1, "remove", "n2", members),
    ]
}

pub fn use_every_action(a: &mut Answer, value: impl Value) {
    let last = EntryId { index: 1, term: 1 };
    let members = Members { voters: vec![], outgoing: vec![], learners: vec![], manual_leave: true };
    let entry = Entry { term: 1, kind: Kind::Config, data: vec![], members: None };
    let snapshot = Snapshot { last, data: vec![], members: members.clone() };
    a.transferring("n2");
    a.matches([("n2", 1)]);
    a.unsupported("run alone");
    a.save_with_commit(1, "n1", 1);
    a.append(1, vec![entry.clone()]);
    a.install(snapshot.clone());
    a.install_keeping_log(snapshot);
    let (from, to, kind) = ("n1".into(), "n2".into(), "Hello".into());
    let values = object([("last", last.into())]);
    a.send(Message { from, to, kind, term: 1, raw: vec![], values, after: After::Save });
    let sent: Values = a.send_raw("n2", "Hello", 1, After::Nothing, b"raw").with("any", value);
    sent.with("entry", last)
        .with("number", 1u64)
        .with("yesno", true)
        .with("members", &members)
        .with_entries("entries", [EntryRef::from(&entry).with_members(&members)]);
    a.members(members);
    a.start_timer_between(Timer::Heartbeat, 1, 2);
    a.stop_timer(Timer::Heartbeat);
    a.stop_wake();
    a.refuse(1, "not_leader");
    a.done(1);
    a.applied(1, b"", 1u64);
    a.applied(1, b"", "text");
    for digest in [Digest::None, Digest::Hash(1), Digest::Text("text")] {
        a.restored(1, b"", digest);
    }
}

pub fn use_every_value(node: Node, after: After, timer: Timer, kind: Kind) {
    let _: (u64, &str) = (node.id("n1"), node.name_of(1));
    let Node { name, nodes, members, disk, election, heartbeat, pre_vote, check_quorum, lease_reads,
               seed, disruption_guard, limits } = node;
    let _: (String, Vec<String>, Members, Disk) = (name, nodes, members, disk);
    let _: ([u64; 2], (u64, u64)) = ([heartbeat, seed], election);
    let _: [bool; 4] = [pre_vote, check_quorum, lease_reads, disruption_guard];
    let (After::Writes | After::Save | After::Nothing) = after;
    let (Timer::Election | Timer::Heartbeat) = timer;
    let (Kind::Command | Kind::Noop | Kind::Config) = kind;
    let j: &Json = limits.get("batch_max");
    let _: (bool, bool, u64, &str, &[Json]) = (j.is_null(), j.yes(), j.number(), j.text(), j.list());
    let _: (Vec<String>, Vec<u8>, EntryId) = (j.texts(), j.bytes(), j.entry_id());
    let _: (Vec<Entry>, Members, Snapshot) = (j.entries(), j.members(), j.snapshot());
    let (Json::Null | Json::YesNo(_) | Json::Number(_) | Json::Text(_) | Json::List(_)
    | Json::Object(_)) = Json::read(&j.to_string());
}

pub fn use_the_test_runner(path: &std::path::Path) -> std::process::ExitCode {
    wavetank::testing::main(path, path, path)
}

//! Reproductions for raft-rs on its public API and `MemStorage`. Time passes only through `tick`.
//! Each test asserts the correct behavior, so it fails while the finding exists. Each `control_` passes.
use protobuf::Message as _;
use raft::{ReadOnlyOption, StateRole, prelude::*, storage::MemStorage};

struct Node {
    raw: RawNode<MemStorage>,
    slow_disk: bool,
    unsynced: Vec<(u64, Vec<Message>)>, // each Ready's number and its persisted_messages
    snapshot: u64,
    applied: Vec<String>,
    reads: Vec<ReadState>,
}

fn node(id: u64, voters: &[u64], learners: &[u64], config: &Config) -> Node {
    on_disk(id, MemStorage::new_with_conf_state((voters.to_vec(), learners.to_vec())), config)
}

fn on_disk(id: u64, disk: MemStorage, config: &Config) -> Node {
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let raw =
        RawNode::new(&Config { id, max_size_per_msg: 1 << 20, ..config.clone() }, disk, &logger)
            .unwrap();
    Node { raw, slow_disk: false, unsynced: vec![], snapshot: 0, applied: vec![], reads: vec![] }
}

impl Node {
    /// One round of the asynchronous loop. The storage is the cache; `on_persist_ready` stands for fsync.
    fn work(&mut self, out: &mut Vec<Message>) -> bool {
        let ready = self.raw.has_ready();
        if ready {
            let mut rd = self.raw.ready();
            out.extend(rd.take_messages());
            self.reads.extend(rd.take_read_states());
            let store = self.raw.store().clone();
            if !rd.snapshot().is_empty() {
                self.snapshot = rd.snapshot().get_metadata().index;
                store.wl().apply_snapshot(rd.snapshot().clone()).unwrap();
            }
            store.wl().append(rd.entries()).unwrap();
            if let Some(hs) = rd.hs() {
                store.wl().set_hardstate(hs.clone());
            }
            let committed = rd.take_committed_entries();
            self.unsynced.push((rd.number(), rd.take_persisted_messages()));
            self.raw.advance_append_async(rd);
            for e in committed {
                if e.get_entry_type() == EntryType::EntryConfChange {
                    self.raw
                        .apply_conf_change(&ConfChange::parse_from_bytes(&e.data).unwrap())
                        .unwrap();
                    // The library leaves it to the application to step down after its removal.
                    if !self.raw.raft.promotable() {
                        self.raw.raft.become_follower(self.raw.raft.term, 0);
                    }
                } else if !e.data.is_empty() {
                    self.applied.push(String::from_utf8(e.data.to_vec()).unwrap());
                }
                self.raw.advance_apply_to(e.index);
            }
        }
        if self.slow_disk || self.unsynced.is_empty() {
            return ready;
        }
        for (number, messages) in std::mem::take(&mut self.unsynced) {
            self.raw.on_persist_ready(number);
            out.extend(messages);
        }
        self.raw.advance_apply_to(std::mem::take(&mut self.snapshot));
        true
    }

    fn propose(&mut self, text: &str) {
        self.raw.propose(vec![], text.into()).unwrap();
    }

    fn leads(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }
}

fn settle(nodes: &mut [Node], deliver: impl Fn(&Message) -> bool) {
    loop {
        let mut out = vec![];
        if !nodes.iter_mut().fold(false, |busy, n| n.work(&mut out) | busy) {
            return;
        }
        for m in out.into_iter().filter(&deliver) {
            let _ = nodes[m.to as usize - 1].raw.step(m);
        }
    }
}

fn all(_: &Message) -> bool {
    true
}

fn without(id: u64) -> impl Fn(&Message) -> bool {
    move |m| m.from != id && m.to != id
}

fn tick(nodes: &mut [Node], times: usize, deliver: impl Fn(&Message) -> bool) {
    for _ in 0..times {
        nodes.iter_mut().for_each(|n| _ = n.raw.tick());
        settle(nodes, &deliver);
    }
}

fn elected(voters: &[u64], config: &Config) -> Vec<Node> {
    let mut nodes: Vec<_> = voters.iter().map(|&id| node(id, voters, &[], config)).collect();
    nodes[0].raw.campaign().unwrap();
    settle(&mut nodes, all);
    nodes
}

fn sole_voter_and_learner(slow_disk: bool) {
    let config = Config::default();
    let mut nodes = [node(1, &[1], &[2], &config), node(2, &[1], &[2], &config)];
    nodes[0].slow_disk = slow_disk;
    nodes[0].raw.campaign().unwrap();
    nodes[0].propose("A");
    settle(&mut nodes, all);
    nodes[0] = match slow_disk {
        true => node(1, &[1], &[2], &config), // the crash loses what was never reported as persisted
        false => on_disk(1, nodes[0].raw.store().clone(), &config),
    };
    nodes[0].raw.campaign().unwrap();
    nodes[0].propose("B");
    tick(&mut nodes, 5, all);
    assert_eq!(nodes[0].applied, nodes[1].applied, "voter and learner applied different commands");
}

fn timeout_after_snapshot(slow_disk: bool) {
    let mut nodes = elected(&[1, 2, 3], &Config::default());
    nodes[0].propose("A");
    nodes[0].propose("B");
    settle(&mut nodes, without(3));
    nodes[0].raw.store().wl().compact(3).unwrap();
    while nodes[2].raw.raft.raft_log.committed < 3 {
        nodes[0].raw.tick();
        let snapshot = std::cell::RefCell::new(None);
        settle(&mut nodes, |m| {
            let is_snapshot = m.get_msg_type() == MessageType::MsgSnapshot;
            is_snapshot.then(|| snapshot.replace(Some(m.clone())));
            !is_snapshot
        });
        if let Some(m) = snapshot.take() {
            nodes[2].slow_disk = slow_disk;
            nodes[2].raw.step(m).unwrap();
        }
    }
    tick(&mut nodes, 40, without(3));
}

fn remove_leader(slow_disk: bool) {
    let mut nodes = elected(&[1, 2], &Config::default());
    let mut removal = ConfChange { node_id: 1, ..Default::default() };
    removal.set_change_type(ConfChangeType::RemoveNode);
    nodes[0].raw.propose_conf_change(vec![], removal).unwrap();
    let mut out = vec![];
    nodes[0].work(&mut out);
    out.drain(..).for_each(|m| nodes[1].raw.step(m).unwrap());
    nodes[1].work(&mut out); // server 2 has stored and acknowledged the removal
    nodes[1].slow_disk = slow_disk;
    nodes[0].propose("A");
    out.drain(..).for_each(|m| nodes[0].raw.step(m).unwrap());
    settle(&mut nodes, all);
    tick(&mut nodes, 40, without(1));
    assert!(nodes[1].leads());
}

enum Lease {
    Partition,
    Restart,
    Transfer,
}

fn read_on_old_leader(read_only_option: ReadOnlyOption, case: Lease) {
    let config =
        Config { check_quorum: true, pre_vote: true, read_only_option, ..Default::default() };
    for _ in 0..50 {
        let mut nodes = elected(&[1, 2, 3], &config);
        match case {
            Lease::Partition => {
                tick(&mut nodes, config.election_tick + 2, all);
                while !nodes[1].leads() && !nodes[2].leads() {
                    tick(&mut nodes, 1, without(1));
                }
            }
            Lease::Restart => {
                tick(&mut nodes, 3 * config.election_tick, |m| m.from + m.to != 4);
                nodes[1] = on_disk(2, nodes[1].raw.store().clone(), &config);
                nodes[2].raw.campaign().unwrap();
            }
            Lease::Transfer => nodes[0].raw.transfer_leader(2),
        }
        settle(&mut nodes, |m| without(1)(m) || m.get_msg_type() == MessageType::MsgTimeoutNow);
        let leader = if nodes[1].leads() { 1 } else { 2 };
        nodes[leader].propose("A");
        settle(&mut nodes, without(1));
        assert_eq!(nodes[leader].applied, ["A"], "setup");
        nodes[0].raw.read_index(b"read".to_vec());
        settle(&mut nodes, without(1));
        assert_eq!(
            nodes[0].reads,
            [],
            "server 1 answered a read after its successor applied index 3"
        );
    }
}

/// Server 2 reads. A copy of its request and the heartbeat reply of server 3 arrive much later.
fn old_reply_and_new_read(repeated: bool) {
    let mut nodes = elected(&[1, 2, 3], &Config::default());
    let delayed = std::cell::RefCell::new(vec![]);
    nodes[1].raw.read_index(b"first".to_vec());
    settle(&mut nodes, |m| {
        if m.from == 3 || repeated && m.get_msg_type() == MessageType::MsgReadIndex {
            delayed.borrow_mut().push(m.clone());
        }
        m.from != 3
    });
    nodes[2].raw.campaign().unwrap();
    settle(&mut nodes, without(1));
    nodes[2].propose("A");
    settle(&mut nodes, without(1));
    assert_eq!(nodes[2].applied, ["A"], "setup");
    nodes[0].raw.read_index(b"second".to_vec());
    delayed.take().into_iter().for_each(|m| nodes[0].raw.step(m).unwrap());
    settle(&mut nodes, without(1));
    assert_eq!(nodes[0].reads, [], "server 1 answered a read after its successor applied index 3");
}

/// The append of A to server 2 is overtaken by later messages. Server 1 then gets a heartbeat reply
/// and a rejection before one `Ready`. No message carries B, and server 3 hears nothing meanwhile.
fn overtaken_append(batch_append: bool) {
    let mut nodes = elected(&[1, 2, 3], &Config { batch_append, ..Default::default() });
    let sent = |node: &mut Node| {
        let mut out = vec![];
        while node.work(&mut out) {}
        out.into_iter().filter(without(3)).collect::<Vec<_>>()
    };
    let answer = |node: &mut Node, messages: Vec<Message>| {
        messages.into_iter().for_each(|m| node.raw.step(m).unwrap());
        sent(node)
    };
    let heartbeat = |node: &mut Node| {
        node.raw.ping();
        sent(node)
    };
    let [one, two, _] = &mut nodes[..] else { unreachable!() };
    one.propose("A");
    let overtaken = sent(one);
    let reply = answer(two, heartbeat(one));
    let empty_append = answer(one, reply);
    let reply_and_rejection = answer(two, [heartbeat(one), empty_append].concat());
    let batch = answer(one, reply_and_rejection);
    let acknowledgments = answer(two, [overtaken, batch].concat());
    one.propose("B");
    sent(one);
    answer(one, acknowledgments);

    nodes[1].raw.campaign().unwrap();
    settle(&mut nodes, without(1));
    nodes[1].propose("C");
    settle(&mut nodes, without(1));
    let (old, new) = (&nodes[0].applied, &nodes[1].applied);
    assert_eq!(new, &["A", "C"], "setup");
    assert!(new.starts_with(old), "server 1 applied {old:?}, but its successor applied {new:?}");
}

macro_rules! tests { ($($name:ident: $body:expr;)*) => { $(#[test] fn $name() { $body })* } }

tests! {
    sole_voter_and_learner_agree: sole_voter_and_learner(true);
    control_sole_voter_and_learner_agree: sole_voter_and_learner(false);
    timeout_during_snapshot_write: timeout_after_snapshot(true);
    control_timeout_after_snapshot_write: timeout_after_snapshot(false);
    sole_voter_elected_during_write: remove_leader(true);
    control_sole_voter_elected_after_write: remove_leader(false);
    repeated_read_request: old_reply_and_new_read(true);
    control_single_read_request: old_reply_and_new_read(false);
    batched_append: overtaken_append(true);
    control_unbatched_append: overtaken_append(false);
    lease_and_partition: read_on_old_leader(ReadOnlyOption::LeaseBased, Lease::Partition);
    lease_and_restart: read_on_old_leader(ReadOnlyOption::LeaseBased, Lease::Restart);
    lease_and_transfer: read_on_old_leader(ReadOnlyOption::LeaseBased, Lease::Transfer);
    control_safe_reads: [Lease::Partition, Lease::Restart, Lease::Transfer]
        .into_iter().for_each(|case| read_on_old_leader(ReadOnlyOption::Safe, case));
}

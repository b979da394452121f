//! Carries out the library's `Ready`s: writes, messages, reads and committed entries.
use crate::Server;
use crate::machine::snapshot_parts;
use crate::members::names;
use crate::messages::entry_refs;
use raft::eraftpb::{Entry, EntryType, Message, MessageType, Snapshot};
use raft::{Ready, SnapshotStatus};
use std::collections::VecDeque;
use std::mem::take;
use wavetank::{After, Answer, EntryId};

/// One that the disk has not done yet.
#[derive(Default)]
struct Write {
    /// of the last `Ready` that is in it
    number: u64,
    /// The state machine loads it once it is durable.
    snapshot: Option<Box<Snapshot>>,
    /// These leave after `on_persist_ready`, because `become_leader` asserts that it came first.
    vote_requests: Vec<Message>,
}

#[derive(Default)]
pub struct Work {
    writing: VecDeque<Write>,
    /// confirmed in this call
    durable: Vec<Write>,
    /// In the mode `advance`, the `Ready` of the only write.
    open: Option<Box<Ready>>,
    /// Receivers of snapshots and of "failed" messages.  raft-rs forbids reporting them while a
    /// `Ready` is open.
    sent: Vec<(u64, MessageType)>,
    /// handed out by the library, but not applied yet
    committed: VecDeque<Entry>,
    /// term, vote, commit index and durably applied index, as they were written last
    pub saved: (u64, u64, u64, u64),
}

impl Server {
    pub fn confirm_write(&mut self) {
        let write = self.work.writing.pop_front().expect("a write that was asked for");
        if self.work.open.is_none() {
            self.raft.on_persist_ready(write.number);
        }
        self.work.durable.push(write);
    }

    /// No input may reach the library while a `Ready` is open.  An application would block, which
    /// would stop its clock too, so this one goes on asynchronously if the disk is not done.
    #[inline]
    pub fn stop_waiting(&mut self) {
        if let Some(ready) = self.work.open.take() {
            self.raft.advance_append_async(*ready);
        }
    }

    pub fn has_background_jobs(&self) -> bool {
        let has_jobs = !self.work.committed.is_empty() || self.raft.store().is_fetching();
        self.modes.background && has_jobs
    }

    pub fn handle_readies(&mut self, answer: &mut Answer) {
        let vote_requests = self.resume(answer);
        self.submit_reads();
        let (mut last, mut write) = (None, None::<Write>);
        while self.raft.has_ready() {
            let mut ready = self.raft.ready();
            let waits = self.modes.advance && write.is_none() && self.work.writing.is_empty();
            if let Some(state) = ready.hs() {
                self.raft.mut_store().hard = state.clone();
            }
            if ready.must_sync() {
                self.write(answer, &mut ready, write.get_or_insert_with(Write::default));
            }
            self.take_output(answer, &mut ready, write.as_mut());
            last = Some(ready.number());
            match (waits, ready.must_sync()) {
                (true, true) => {
                    self.work.open = Some(Box::new(ready));
                    break;
                }
                (true, false) => self.advance(answer, ready),
                (false, _) => self.raft.advance_append_async(ready),
            }
            self.report_sent();
            if !self.modes.background {
                self.apply_committed();
            }
        }
        match (last, write, self.work.writing.back_mut()) {
            (Some(number), Some(write), _) => {
                self.work.writing.push_back(Write { number, ..write })
            }
            (Some(number), None, Some(behind)) => behind.number = number,
            (Some(number), None, None) => self.raft.on_persist_ready(number),
            (None, ..) => {}
        }
        for message in vote_requests {
            self.send(answer, &message, After::Nothing);
        }
    }

    /// Finishes the work of earlier calls, and returns the vote requests that may leave now.
    fn resume(&mut self, answer: &mut Answer) -> Vec<Message> {
        if self.work.writing.is_empty()
            && let Some(ready) = self.work.open.take()
        {
            self.advance(answer, *ready);
        }
        self.stop_waiting();
        self.report_sent();
        let mut vote_requests = Vec::new();
        for write in self.work.durable.drain(..) {
            vote_requests.extend(write.vote_requests);
            let applied = self.machine.applied();
            if let Some(snapshot) = write.snapshot.filter(|s| s.get_metadata().index > applied) {
                self.raft.advance_apply_to(snapshot.get_metadata().index);
                self.machine.restore(*snapshot);
            }
        }
        self.apply_committed();
        if self.modes.background {
            let requests = self.raft.mut_store().finish_fetching();
            requests.into_iter().for_each(|request| self.raft.on_entries_fetched(request));
            self.raft.mut_store().is_slow = true;
        }
        vote_requests
    }

    /// Ends a `Ready` whose writes are durable.
    fn advance(&mut self, answer: &mut Answer, ready: Ready) {
        let all_applied = self.work.committed.is_empty() && ready.snapshot().is_empty();
        let mut light =
            if all_applied { self.raft.advance(ready) } else { self.raft.advance_append(ready) };
        if let Some(commit) = light.commit_index() {
            self.raft.mut_store().hard.commit = commit;
        }
        for message in light.messages() {
            self.send_at_once(answer, message);
        }
        self.work.committed.extend(light.take_committed_entries());
    }

    fn write(&mut self, answer: &mut Answer, ready: &mut Ready, write: &mut Write) {
        self.save(answer);
        if !ready.snapshot().is_empty() {
            self.install(answer, ready.snapshot());
            write.snapshot = Some(Box::new(ready.snapshot().clone()));
        }
        if let Some(first) = ready.entries().first() {
            answer.append_refs(first.index, entry_refs(ready.entries()));
            self.raft.mut_store().append(ready.take_entries());
        }
    }

    fn take_output(
        &mut self,
        answer: &mut Answer,
        ready: &mut Ready,
        mut write: Option<&mut Write>,
    ) {
        for message in ready.messages() {
            self.send_at_once(answer, message);
        }
        for message in ready.persisted_messages() {
            match (message.get_msg_type(), &mut write) {
                (MessageType::MsgRequestVote, Some(write)) => {
                    write.vote_requests.push(message.clone())
                }
                _ => self.send(answer, message, After::Writes),
            }
        }
        for read in ready.read_states() {
            let ticket = read.request_ctx[..8].try_into().expect("the bytes of a ticket");
            self.reads.remove(&u64::from_le_bytes(ticket));
            answer.ready(u64::from_le_bytes(ticket), read.index);
        }
        self.work.committed.extend(ready.take_committed_entries());
    }

    fn send_at_once(&mut self, answer: &mut Answer, message: &Message) {
        self.send(answer, message, After::Nothing);
        let kind = message.get_msg_type();
        if kind == MessageType::MsgSnapshot || self.transport_fails(8) {
            self.work.sent.push((message.to, kind));
        }
    }

    fn transport_fails(&mut self, one_in: u64) -> bool {
        self.modes.unreachable && self.random.below(one_in) == 0
    }

    /// A snapshot leaves in one piece, so its result is known at once.
    fn report_sent(&mut self) {
        for (receiver, kind) in take(&mut self.work.sent) {
            if kind != MessageType::MsgSnapshot {
                self.raft.report_unreachable(receiver);
            } else if self.transport_fails(2) {
                self.raft.report_snapshot(receiver, SnapshotStatus::Failure);
            } else {
                self.raft.report_snapshot(receiver, SnapshotStatus::Finish);
            }
        }
    }

    pub fn apply_committed(&mut self) {
        while let Some(entry) = self.work.committed.pop_front() {
            if self.raft.store().members.voters.is_empty() {
                self.apply_first_members();
            }
            if entry.entry_type != EntryType::EntryNormal {
                self.apply_change(&entry);
            }
            self.raft.advance_apply_to(entry.index);
            self.machine.apply(entry);
        }
    }

    pub fn save(&mut self, answer: &mut Answer) {
        let disk = self.raft.store();
        let applied = if self.modes.durable_state { self.machine.applied() } else { 0 };
        let state = (disk.hard.term, disk.hard.vote, disk.hard.commit, applied);
        if state == self.work.saved {
            return;
        }
        self.work.saved = state;
        answer.save_with_commit(
            disk.hard.term,
            self.node.name_of(disk.hard.vote),
            disk.hard.commit,
        );
        if self.modes.durable_state {
            answer.extra(&disk.applied_state(applied));
        }
    }

    fn install(&mut self, answer: &mut Answer, snapshot: &Snapshot) {
        let (about, (hash, text)) = (snapshot.get_metadata(), snapshot_parts(snapshot));
        answer.install(wavetank::Snapshot {
            last: EntryId { index: about.index, term: about.term },
            data: text.into(),
            members: names(&self.node, about.get_conf_state()),
        });
        answer.extra(hash);
        self.raft.mut_store().install(snapshot.clone());
        self.members_changed = true;
    }
}

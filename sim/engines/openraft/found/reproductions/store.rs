//! A log store whose disk can stall, and a state machine in memory.
//!
//! As the documentation of `RaftLogStorage` asks, `append` returns once the entries are readable,
//! and calls back once they are durable. Every other write returns only when it is durable, and no
//! write overtakes another. The commit index is saved, unless a test turns that off. A crash keeps
//! exactly what is durable.
use crate::C;

use futures_util::{Stream, StreamExt};
use openraft::storage::*;
use openraft::type_config::alias::{EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf};
use openraft::type_config::alias::{StoredMembershipOf, VoteOf};
use openraft::{EntryPayload, StoredMembership};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::{fmt::Debug, future::pending, io, ops::RangeBounds};

/// The state machine's value: the commands that it has applied.
pub type Commands = Vec<String>;

#[derive(Clone, Default)]
struct Files {
    vote: Option<VoteOf<C>>,
    committed: Option<LogIdOf<C>>,
    purged: Option<LogIdOf<C>>,
    log: BTreeMap<u64, EntryOf<C>>,
    snapshot: Option<SnapshotOf<C, Commands>>,
}

#[derive(Default)]
struct Memory {
    readable: Files,
    durable: Files,
    stalled: bool,
    skips_committed: bool,
    /// The callbacks of the appends that the stalled disk has not completed.
    unflushed: Vec<IOFlushed<C>>,
    applied: SnapshotMetaOf<C>,
    commands: Commands,
}

#[derive(Clone, Default)]
pub struct Store(Arc<Mutex<Memory>>);

impl Store {
    fn memory(&self) -> MutexGuard<'_, Memory> {
        self.0.lock().unwrap()
    }

    /// From now until the crash, no write completes.
    pub fn stall(&self) {
        self.memory().stalled = true;
    }

    /// From now until the crash, `save_committed` does nothing, like the trait's default method.
    pub fn skip_committed(&self) {
        self.memory().skips_committed = true;
    }

    pub fn last_durable_index(&self) -> Option<u64> {
        let files = &self.memory().durable;
        let in_snapshot = files.snapshot.as_ref().and_then(|snapshot| snapshot.meta.last_log_id);
        files.log.keys().last().copied().max(in_snapshot.map(|id| id.index))
    }

    pub fn after_crash(&self) -> Store {
        let durable = self.memory().durable.clone();
        let memory = Memory { readable: durable.clone(), durable, ..Memory::default() };
        Store(Arc::new(Mutex::new(memory)))
    }

    pub fn commands(&self) -> Commands {
        self.memory().commands.clone()
    }

    /// Returns whether the change is durable.
    fn write(&self, change: impl FnOnce(&mut Files)) -> bool {
        let mut memory = self.memory();
        change(&mut memory.readable);
        if !memory.stalled {
            memory.durable = memory.readable.clone();
        }
        !memory.stalled
    }

    async fn write_and_wait(&self, change: impl FnOnce(&mut Files)) -> io::Result<()> {
        match self.write(change) {
            true => Ok(()),
            false => pending().await,
        }
    }
}

impl RaftLogReader<C> for Store {
    async fn try_get_log_entries<R>(&mut self, range: R) -> io::Result<Vec<EntryOf<C>>>
    where
        R: RangeBounds<u64> + Clone + Debug + Send,
    {
        let log = &self.memory().readable.log;
        Ok(log.values().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect())
    }
    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<C>>> {
        Ok(self.memory().readable.vote)
    }
}

impl RaftLogStorage<C> for Store {
    type LogReader = Store;
    async fn get_log_state(&mut self) -> io::Result<LogState<C>> {
        let files = &self.memory().readable;
        let last_log_id = files.log.values().last().map(|entry| entry.log_id).or(files.purged);
        Ok(LogState { last_purged_log_id: files.purged, last_log_id })
    }
    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }
    async fn save_vote(&mut self, vote: &VoteOf<C>) -> io::Result<()> {
        self.write_and_wait(|files| files.vote = Some(*vote)).await
    }
    async fn save_committed(&mut self, committed: Option<LogIdOf<C>>) -> io::Result<()> {
        if self.memory().skips_committed {
            return Ok(());
        }
        self.write_and_wait(|files| files.committed = committed).await
    }
    async fn read_committed(&mut self) -> io::Result<Option<LogIdOf<C>>> {
        Ok(self.memory().readable.committed)
    }
    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<C>> + Send,
    {
        let entries = entries.into_iter().map(|entry| (entry.log_id.index, entry));
        match self.write(|files| files.log.extend(entries)) {
            true => flushed.io_completed(Ok(())),
            false => self.memory().unflushed.push(flushed),
        }
        Ok(())
    }
    async fn truncate_after(&mut self, last: Option<LogIdOf<C>>) -> io::Result<()> {
        let end = last.map_or(0, |id| id.index + 1);
        self.write_and_wait(|files| files.log.retain(|&index, _| index < end)).await
    }
    async fn purge(&mut self, last: LogIdOf<C>) -> io::Result<()> {
        let purge = |files: &mut Files| {
            files.log.retain(|&index, _| index > last.index);
            files.purged = Some(last);
        };
        self.write_and_wait(purge).await
    }
}

impl RaftSnapshotBuilder<C> for Store {
    type SnapshotData = Commands;
    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<C, Commands>> {
        let meta = self.memory().applied.clone();
        let snapshot = Snapshot { meta, snapshot: self.commands() };
        self.write_and_wait(|files| files.snapshot = Some(snapshot.clone())).await?;
        Ok(snapshot)
    }
}

impl RaftStateMachine<C> for Store {
    type SnapshotData = Commands;
    type SnapshotBuilder = Store;
    async fn applied_state(&mut self) -> io::Result<(Option<LogIdOf<C>>, StoredMembershipOf<C>)> {
        let applied = self.memory().applied.clone();
        Ok((applied.last_log_id, applied.last_membership))
    }
    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.next().await.transpose()? {
            let mut memory = self.memory();
            memory.applied.last_log_id = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(command) => memory.commands.push(command),
                EntryPayload::Membership(new) => {
                    memory.applied.last_membership = StoredMembership::new(Some(entry.log_id), new)
                }
            }
            responder.into_iter().for_each(|responder| responder.send(()));
        }
        Ok(())
    }
    async fn get_snapshot_builder(&mut self) -> Store {
        self.clone()
    }
    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMetaOf<C>,
        new: Commands,
    ) -> io::Result<()> {
        self.memory().applied = meta.clone();
        self.memory().commands = new;
        self.build_snapshot().await.map(drop)
    }
    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<C, Commands>>> {
        Ok(self.memory().readable.snapshot.clone())
    }
}

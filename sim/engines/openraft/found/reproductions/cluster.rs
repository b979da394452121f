//! Three nodes in one process. A remote call takes 1 ms in each direction, and is never repeated.
use crate::C;
use crate::store::{Commands, Store};

use openraft::Config;
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::*;
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{future::Future, io, time::Duration};

type Raft = openraft::Raft<C, Store>;

pub async fn sleep(ms: u64) {
    tokio::time::sleep(Duration::from_millis(ms)).await
}

pub async fn until(what: &str, condition: impl Fn() -> bool) {
    for _ in 0..10_000 {
        if condition() {
            return;
        }
        sleep(1).await;
    }
    panic!("setup: waited 10 s until {what}");
}

#[derive(Default)]
struct State {
    nodes: BTreeMap<u64, (Raft, Store)>,
    /// How often each node has crashed. What ran before a crash neither sends nor receives.
    crashes: [u32; 4],
    cut: BTreeSet<(u64, u64)>,
    /// The sender and the receiver of each vote request that is on its way.
    vote_requests: BTreeSet<(u64, u64)>,
}

#[derive(Clone)]
pub struct Cluster(Arc<Mutex<State>>, Arc<Config>);

impl Cluster {
    /// Starts the voters 1, 2 and 3 under the leader 1.
    pub async fn new(config: Config) -> Cluster {
        let cluster = Cluster(Arc::default(), Arc::new(config.validate().unwrap()));
        for id in 1..=3 {
            cluster.start(id, Store::default()).await;
        }
        cluster.raft(1).initialize(BTreeSet::from([1, 2, 3])).await.unwrap();
        sleep(1000).await;
        assert!(cluster.raft(1).is_leader(), "setup: node 1 does not lead");
        cluster
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }

    async fn start(&self, id: u64, store: Store) {
        let crashes = self.state().crashes[id as usize];
        let network = Link { cluster: self.clone(), from: id, crashes, to: 0 };
        let raft = Raft::new(id, self.1.clone(), network, store.clone(), store.clone()).await;
        self.state().nodes.insert(id, (raft.unwrap(), store));
    }

    pub fn raft(&self, id: u64) -> Raft {
        self.state().nodes[&id].0.clone()
    }

    pub fn store(&self, id: u64) -> Store {
        self.state().nodes[&id].1.clone()
    }

    /// The node is down for `ms`, and then starts from what was durable.
    pub async fn crash_and_restart(&self, id: u64, ms: u64) {
        let (raft, store) = self.state().nodes.remove(&id).unwrap();
        self.state().crashes[id as usize] += 1;
        let store = store.after_crash();
        tokio::spawn(async move { raft.shutdown().await });
        sleep(ms).await;
        self.start(id, store).await;
    }

    pub fn cut(&self, a: u64, b: u64) {
        self.state().cut.extend([(a, b), (b, a)]);
    }

    pub fn heal(&self) {
        self.state().cut.clear();
    }

    pub fn asks_for_vote(&self, candidate: u64, voter: u64) -> bool {
        self.state().vote_requests.contains(&(candidate, voter))
    }
}

#[derive(Clone)]
struct Link {
    cluster: Cluster,
    from: u64,
    crashes: u32,
    to: u64,
}

impl Link {
    /// Returns the node at the other end, and how often it has crashed.
    fn peer(&self) -> Result<(Raft, u32), Unreachable<C>> {
        let state = self.cluster.state();
        let connected = state.crashes[self.from as usize] == self.crashes
            && !state.cut.contains(&(self.from, self.to));
        let (raft, _) = state.nodes.get(&self.to).filter(|_| connected).ok_or_else(unreachable)?;
        Ok((raft.clone(), state.crashes[self.to as usize]))
    }

    async fn call<T, E, F>(&self, handle: impl FnOnce(Raft) -> F) -> Result<T, Unreachable<C>>
    where
        F: Future<Output = Result<T, E>>,
    {
        sleep(1).await;
        let (raft, crashes) = self.peer()?;
        let reply = handle(raft).await.ok();
        sleep(1).await;
        let (_, crashes_now) = self.peer()?;
        reply.filter(|_| crashes_now == crashes).ok_or_else(unreachable)
    }
}

fn unreachable() -> Unreachable<C> {
    Unreachable::new(&io::Error::from(io::ErrorKind::NotConnected))
}

impl RaftNetworkFactory<C> for Link {
    type Network = Link;
    async fn new_client(&mut self, to: u64, _: &()) -> Link {
        Link { to, ..self.clone() }
    }
}

impl RaftNetworkV2<C> for Link {
    type SnapshotData = Commands;
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<C>,
        how: RPCOption,
    ) -> Result<AppendEntriesResponse<C>, RPCError<C>> {
        let call = self.call(|raft| async move { raft.append_entries(rpc).await });
        Ok(tokio::time::timeout(how.hard_ttl(), call).await.map_err(|_| unreachable())??)
    }
    /// A vote request takes 20 ms longer, which is enough for a restart of its receiver.
    async fn vote(
        &mut self,
        rpc: VoteRequest<C>,
        how: RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        self.cluster.state().vote_requests.insert((self.from, self.to));
        sleep(20).await;
        self.cluster.state().vote_requests.remove(&(self.from, self.to));
        let call = self.call(|raft| async move { raft.vote(rpc).await });
        Ok(tokio::time::timeout(how.hard_ttl(), call).await.map_err(|_| unreachable())??)
    }
    async fn full_snapshot(
        &mut self,
        vote: VoteOf<C>,
        snapshot: SnapshotOf<C, Commands>,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        Ok(self
            .call(|raft| async move { raft.install_full_snapshot(vote, snapshot).await })
            .await?)
    }
}

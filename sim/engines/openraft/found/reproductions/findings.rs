//! Reproductions for openraft on its public API, with `Config::default()` and tokio's paused clock.
//! Each test asserts the correct behavior, so it fails while the finding exists. Each `control_` passes.
mod cluster;
mod store;

use cluster::{Cluster, sleep, until};
use openraft::async_runtime::WatchReceiver;
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{Config, ReadPolicy, StorageError};
use store::Store;

openraft::declare_raft_types!(pub C: D = String, R = (), Node = ());

#[derive(PartialEq)]
enum Crash {
    BeforeFlush,
    AfterFlush,
}

fn without_restore() -> Config {
    Config { enable_leader_restore: Some(false), ..Config::default() }
}

/// Node 1 gets the command A, crashes 10 ms later, and is down for 50 ms. Returns the next leader.
async fn crash_during_write(cluster: &Cluster, crash: Crash) -> u64 {
    if crash == Crash::BeforeFlush {
        cluster.store(1).stall();
    }
    let raft = cluster.raft(1);
    tokio::spawn(async move { raft.client_write("A".into()).await });
    sleep(10).await;
    cluster.crash_and_restart(1, 50).await;
    cluster.heal();
    sleep(2000).await;
    let leader = (1..=3).find(|&id| cluster.raft(id).is_leader()).expect("setup: no leader");
    // The documentation asks for either this or save_committed(). The tests do both.
    let patience = Some(std::time::Duration::from_secs(5));
    cluster.raft(leader).wait_for_recovery(patience).await.expect("setup");
    leader
}

/// Only node 2 receives A, so A is not committed. After the restart, B is acknowledged.
async fn write_after_restart(config: Config, crash: Crash) {
    let cluster = Cluster::new(config).await;
    cluster.cut(1, 3);
    let leader = crash_during_write(&cluster, crash).await;
    let written = cluster.raft(leader).client_write("B".into()).await.expect("setup").log_id;
    sleep(1000).await;
    let [one, two, three] = [1, 2, 3].map(|id| cluster.store(id).commands());
    assert!(
        one == two && two == three && one.contains(&"B".into()),
        "B was acknowledged as {written}, but the nodes applied {one:?}, {two:?} and {three:?}"
    );
}

/// Nodes 2 and 3 both store A, which commits it.
async fn read_after_restart(config: Config, crash: Crash) {
    let cluster = Cluster::new(config).await;
    let leader = crash_during_write(&cluster, crash).await;
    assert_eq!(cluster.store(2).commands(), ["A"], "setup");
    cluster.raft(leader).ensure_linearizable(ReadPolicy::ReadIndex).await.expect("setup");
    let read = cluster.store(leader).commands();
    assert_eq!(read, ["A"], "node 2 has applied A, but a linearizable read on the leader lacks it");
}

/// Node 3 does not hear node 1 and campaigns. Node 2 refuses its vote during the lease that it has
/// granted to node 1, unless it restarts.
async fn read_on_old_leader(policy: ReadPolicy, restart: bool) {
    let cluster = Cluster::new(Config::default()).await;
    cluster.cut(1, 3);
    until("node 3 campaigns", || cluster.asks_for_vote(3, 2)).await;
    cluster.cut(1, 2);
    if restart {
        cluster.crash_and_restart(2, 10).await;
    }
    let successor = || (2..=3).map(|id| cluster.raft(id)).find(|raft| raft.is_leader());
    until("node 1 has a successor", || successor().is_some()).await;
    sleep(10).await;
    successor().unwrap().client_write("A".into()).await.expect("setup");
    if cluster.raft(1).ensure_linearizable(policy).await.is_ok() {
        let read = cluster.store(1).commands();
        assert_eq!(read, ["A"], "node 1 answered a read after its successor acknowledged A");
    }
}

/// The disk of node 3 stalls, so it acknowledges no append, but it hears that A is committed. Node 1
/// keeps no entries behind its snapshot, so it sends that snapshot instead of repeating A.
async fn acknowledgment_before_flush(stall: bool, snapshot: bool) {
    let cluster =
        Cluster::new(Config { max_in_snapshot_log_to_keep: 0, ..Config::default() }).await;
    cluster.store(3).skip_committed();
    if stall {
        cluster.store(3).stall();
    }
    cluster.raft(1).client_write("A".into()).await.expect("setup");
    until("node 3 applies A", || cluster.store(3).commands() == ["A"]).await;
    if snapshot {
        cluster.raft(1).trigger().snapshot().await.expect("setup");
    }
    sleep(2000).await;
    let progress = cluster.raft(1).metrics().borrow_watched().replication.clone();
    let counted = progress.expect("setup: node 1 does not lead")[&3].expect("setup").index;
    let durable = cluster.store(3).last_durable_index().expect("setup");
    assert!(
        counted <= durable,
        "node 3 acknowledged index {counted}, but its disk ends at {durable}"
    );
}

struct EmptyStores;

impl StoreBuilder<C, Store, Store> for EmptyStores {
    async fn build(&self) -> Result<((), Store, Store), StorageError<C>> {
        let store = Store::default();
        Ok(((), store.clone(), store))
    }
}

macro_rules! tests { ($($name:ident: $body:expr;)*) => {
    $(#[tokio::test(start_paused = true)] async fn $name() { $body.await })*
} }

tests! {
    log_id_is_used_once: write_after_restart(Config::default(), Crash::BeforeFlush);
    control_log_id_after_flush: write_after_restart(Config::default(), Crash::AfterFlush);
    control_log_id_without_restore: write_after_restart(without_restore(), Crash::BeforeFlush);
    leader_has_committed_entry: read_after_restart(Config::default(), Crash::BeforeFlush);
    control_committed_after_flush: read_after_restart(Config::default(), Crash::AfterFlush);
    control_committed_without_restore: read_after_restart(without_restore(), Crash::BeforeFlush);
    lease_and_restart: read_on_old_leader(ReadPolicy::LeaseRead, true);
    control_lease_without_restart: read_on_old_leader(ReadPolicy::LeaseRead, false);
    control_read_index_and_restart: read_on_old_leader(ReadPolicy::ReadIndex, true);
    acknowledged_snapshot_is_durable: acknowledgment_before_flush(true, true);
    control_snapshot_after_flush: acknowledgment_before_flush(false, true);
    control_stall_without_snapshot: acknowledgment_before_flush(true, false);
    control_store_passes_the_library_suite: async { Suite::test_all(EmptyStores).await.unwrap() };
}

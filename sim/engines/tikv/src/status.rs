//! What the debugger shows of the library.
use crate::Server;
use raft::StateRole;
use std::collections::BTreeMap;

impl Server {
    pub fn describe(&self) -> String {
        let (raft, log) = (&self.raft.raft, &self.raft.raft.raft_log);
        let mut text = format!(
            "{:?} term={} committed={} persisted={} applied={} pending_conf_index={} promotable={}\n",
            raft.state,
            raft.term,
            log.committed,
            log.persisted,
            log.applied,
            raft.pending_conf_index,
            raft.promotable()
        );
        if raft.state != StateRole::Leader {
            return text;
        }
        let peers: BTreeMap<_, _> = raft.prs().iter().filter(|&(&id, _)| id != raft.id).collect();
        for (&id, p) in peers {
            text += &format!(
                "{}: {:?} matched={} next_idx={} paused={} pending_snapshot={} recent_active={} \
                 inflight={}\n",
                self.node.name_of(id),
                p.state,
                p.matched,
                p.next_idx,
                p.is_paused(),
                p.pending_snapshot,
                p.recent_active,
                p.ins.count()
            );
        }
        text
    }
}

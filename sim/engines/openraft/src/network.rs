//! openraft's remote calls as Wavetank's messages.
use crate::store::{Data, Store, entry_id};
use crate::{C, Raft};

use futures_util::future::{Either, select};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{Backoff, RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::*;
use openraft::type_config::alias::{LogIdOf, SnapshotOf, VoteOf};
use serde::{Serialize, de::DeserializeOwned};
use std::{future::Future, pin::pin, time::Duration};
use wavetank::{After, Json, Message, Request, object};

pub const MESSAGES: wavetank::Messages = &[
    ("RequestVote", &[("last", "entry")]),
    ("RequestVoteReply", &[("granted", "yesno")]),
    ("PreVote", &[("last", "entry")]),
    ("PreVoteReply", &[("granted", "yesno")]),
    ("AppendEntries", &[("prev", "entry"), ("commit", "number"), ("entries", "entries")]),
    ("AppendEntriesReply", &[("ok", "yesno"), ("match", "number")]),
    ("InstallSnapshot", &[("last", "entry")]),
    ("InstallSnapshotReply", &[]),
    ("TimeoutNow", &[]),
    ("TimeoutNowReply", &[]),
];

/// It leaves at once: waiting for the disk is openraft's job, and is under test.
fn message(kind: &str, vote: &VoteOf<C>, values: Json, body: &impl Serialize) -> Message {
    let (kind, term, raw) = (kind.into(), vote.leader_id.term, serde_json::to_vec(body).unwrap());
    Message { kind, term, values, raw, after: After::Nothing, ..Message::default() }
}

fn parse<T: DeserializeOwned>(raw: &[u8]) -> T {
    serde_json::from_slice(raw).unwrap()
}

fn last(id: &Option<LogIdOf<C>>) -> Json {
    object([("last", entry_id(id.as_ref()).into())])
}

/// An `AppendResult` on the wire. openraft's own serializable form lacks the hint of a conflict.
type Appended = (StreamAppendResult<C>, Option<Vec<LogIdOf<C>>>);

fn to_wire(result: AppendResult<C>, has_hints: bool) -> Appended {
    let hint = match &result {
        Err(AppendError::Conflict { hint: Some(hint), .. }) => Some(hint.log_ids.clone()),
        _ => None,
    };
    (result.map_err(Into::into), hint.filter(|_| has_hints))
}

fn from_wire((result, hint): Appended) -> AppendResult<C> {
    let hint = hint.map(ConflictHint::new);
    result.map_err(|error| match error {
        StreamAppendError::Conflict(log_id) => AppendError::Conflict { log_id, hint },
        StreamAppendError::HigherVote(vote) => AppendError::HigherVote(vote),
    })
}

pub struct Peer(Store, u64);
type Reply<T> = Result<T, RPCError<C>>;

impl RaftNetworkFactory<C> for Store {
    type Network = Peer;
    async fn new_client(&mut self, peer: u64, _: &()) -> Peer {
        Peer(self.clone(), peer)
    }
}

impl Peer {
    async fn call<T: DeserializeOwned>(&self, request: Message, how: RPCOption) -> Reply<T> {
        let reply = self.0.port.call(Message { to: self.0.node.name_of(self.1).into(), ..request });
        let limit = how.hard_ttl().max(Duration::from_micros(self.0.memory().patience));
        match tokio::time::timeout(limit, reply).await {
            Ok(reply) => Ok(parse(&reply)),
            Err(late) if self.0.node.has_mode("unreachable") => Err(Unreachable::new(&late).into()),
            Err(late) => Err(NetworkError::new(&late).into()),
        }
    }
    async fn ask(&self, kind: &str, rpc: VoteRequest<C>, how: RPCOption) -> Reply<VoteResponse<C>> {
        let request = message(kind, &rpc.vote, last(&rpc.last_log_id), &rpc);
        let reply: VoteResponse<C> = self.call(request, how).await?;
        self.0.memory().behind |= !reply.vote_granted && reply.last_log_id > rpc.last_log_id;
        Ok(reply)
    }
}

impl RaftNetworkV2<C> for Peer {
    type SnapshotData = Data;
    async fn append_entries(
        &mut self,
        mut rpc: AppendEntriesRequest<C>,
        how: RPCOption,
    ) -> Reply<AppendResult<C>> {
        if self.0.node.has_mode("partial_appends") {
            rpc.entries.truncate(rpc.entries.len().div_ceil(2));
        }
        let entries = rpc.entries.iter().filter(|entry| entry.log_id.index > 0);
        let values = object([
            ("prev", entry_id(rpc.prev_log_id.as_ref()).into()),
            ("commit", entry_id(rpc.leader_commit.as_ref()).index.into()),
            ("entries", entries.map(|entry| self.0.shown(entry)).collect::<Vec<_>>().into()),
        ]);
        self.call(message("AppendEntries", &rpc.vote, values, &rpc), how).await.map(from_wire)
    }
    async fn vote(&mut self, rpc: VoteRequest<C>, how: RPCOption) -> Reply<VoteResponse<C>> {
        self.ask("RequestVote", rpc, how).await
    }
    async fn pre_vote(&mut self, rpc: VoteRequest<C>, how: RPCOption) -> Reply<VoteResponse<C>> {
        self.0.memory().asking = true;
        self.ask("PreVote", rpc, how).await
    }
    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<C>,
        how: RPCOption,
    ) -> Reply<TransferLeaderResponse<C>> {
        self.call(message("TimeoutNow", rpc.from_leader(), object([]), &rpc), how).await
    }
    fn backoff(&self) -> Option<Backoff> {
        let wait = Duration::from_micros(self.0.node.heartbeat);
        self.0.node.has_mode("unreachable").then(|| Backoff::new(std::iter::repeat(wait)))
    }
    async fn full_snapshot(
        &mut self,
        vote: VoteOf<C>,
        sent: SnapshotOf<C, Data>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        how: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let (values, body) = (last(&sent.meta.last_log_id), (vote, sent.meta, sent.snapshot));
        let call = self.call(message("InstallSnapshot", &vote, values, &body), how);
        match select(pin!(cancel), pin!(call)).await {
            Either::Left((closed, _)) => Err(closed.into()),
            Either::Right((reply, _)) => Ok(reply?),
        }
    }
}

/// An error means that openraft has stopped, which the next answer reports.
pub async fn serve(raft: Raft, store: Store, request: Request) {
    if let Some(reply) = reply_to(&raft, &store, &request.message).await {
        store.port.reply(&request, reply);
    }
}

async fn reply_to(raft: &Raft, store: &Store, request: &Message) -> Option<Message> {
    let (raw, kind) = (&request.raw, &format!("{}Reply", request.kind));
    let (reply, accepted) = match request.kind.as_str() {
        "AppendEntries" => {
            let rpc: AppendEntriesRequest<C> = parse(raw);
            let end = rpc.entries.last().map(|entry| entry.log_id).or(rpc.prev_log_id);
            let asked = rpc.vote;
            let reply = raft.append_entries(rpc).await.ok()?;
            let vote = if let Err(AppendError::HigherVote(own)) = reply { own } else { asked };
            let matched = entry_id(end.as_ref().filter(|_| reply.is_ok())).index;
            let failed = store.memory().first_failed;
            let is_false = reply.is_ok() && failed.is_some() && end >= failed;
            wavetank::always("an entry whose write has failed is not acknowledged", !is_false);
            let values = object([("ok", reply.is_ok().into()), ("match", matched.into())]);
            let reply = to_wire(reply, !store.node.has_mode("no_hints"));
            (message(kind, &vote, values, &reply), vote == asked)
        }
        "InstallSnapshot" => {
            let (vote, meta, snapshot) = parse(raw);
            let snapshot = openraft::Snapshot { meta, snapshot };
            let reply = raft.install_full_snapshot(vote, snapshot).await.ok()?;
            (message(kind, &reply.vote, object([]), &reply), reply.vote == vote)
        }
        "TimeoutNow" => {
            let rpc: TransferLeaderRequest<C> = parse(raw);
            let vote = *rpc.from_leader();
            (message(kind, &vote, object([]), &raft.handle_transfer_leader(rpc).await.ok()?), false)
        }
        vote => {
            let real = vote == "RequestVote";
            let reply =
                if real { raft.vote(parse(raw)).await } else { raft.pre_vote(parse(raw)).await };
            let reply = reply.ok()?;
            let values = object([("granted", reply.vote_granted.into())]);
            (message(kind, &reply.vote, values, &reply), real && reply.vote_granted)
        }
    };
    store.memory().heard |= accepted;
    Some(reply)
}

//! The disk and the network as the tasks of one node see them.
use super::{Answer, Message, storage_errors};

use ::tokio::sync::oneshot;
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The first byte of a message's `raw`. The number of its call follows.
const ONE_WAY: u8 = 0;
const REQUEST: u8 = 1;
const REPLY: u8 = 2;
const HEADER_BYTES: usize = 9;

type Action = Box<dyn FnOnce(&mut Answer) + Send>;
type Callback = Box<dyn FnOnce() + Send>;

#[derive(Default)]
struct Pending {
    actions: Vec<Action>,
    messages: Vec<Message>,
    /// The callbacks of the present answer's writes, and those of earlier answers.
    open_write: Vec<Callback>,
    writes: VecDeque<Vec<Callback>>,
    calls: BTreeMap<(String, u64), oneshot::Sender<Vec<u8>>>,
    calls_made: BTreeMap<String, u64>,
}

/// Collects what a node's tasks write and send, until [`Tasks::answer`](super::Tasks::answer).
/// Clones share their state, so each store and each connection of the library can have one.
#[derive(Clone)]
pub struct Port {
    pending: Arc<Mutex<Pending>>,
    /// It differs at each boot, so a reply from before a crash matches no new call.
    first_call: u64,
}

/// A message of [`Port::send`] or [`Port::call`] that has arrived.
#[derive(Debug)]
pub struct Request {
    /// Its `raw` is what the sender gave.
    pub message: Message,
    call: Option<u64>,
}

impl Port {
    pub(super) fn new(seed: u64) -> Port {
        Port { pending: Arc::default(), first_call: seed }
    }

    fn pending(&self) -> MutexGuard<'_, Pending> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds to the answer of the present call, such as `ready`, `applied` or `compact`. Actions
    /// keep their order. Use [`Port::write`] for `save`, `append` and `install`.
    pub fn act(&self, action: impl FnOnce(&mut Answer) + Send + 'static) {
        self.pending().actions.push(Box::new(action));
    }

    /// `action` must call `save`, `append` or `install`. The write is submitted at once, and the
    /// result completes when it is durable. It need not be awaited.
    pub fn write(
        &self,
        action: impl FnOnce(&mut Answer) + Send + 'static,
    ) -> impl Future<Output = ()> + Send + 'static {
        let (durable, wait) = oneshot::channel();
        self.write_then(action, move || durable.send(()).unwrap_or(()));
        async { wait.await.unwrap_or(()) }
    }

    /// Like [`Port::write`], for a library that wants a callback.
    pub fn write_then(
        &self,
        action: impl FnOnce(&mut Answer) + Send + 'static,
        durable: impl FnOnce() + Send + 'static,
    ) {
        storage_errors::go_on();
        self.act(action);
        self.pending().open_write.push(Box::new(durable));
    }

    fn post(&self, role: u8, call: u64, mut message: Message) {
        storage_errors::go_on();
        message.raw.splice(..0, [role].into_iter().chain(call.to_be_bytes()));
        self.pending().messages.push(message);
    }

    /// Sends a message that gets no reply. A library that awaits its writes is under test for
    /// that, so give its messages `After::Nothing`.
    pub fn send(&self, message: Message) {
        self.post(ONE_WAY, 0, message);
    }

    /// Sends a request at once. The result is the `raw` of its first reply. That may never come,
    /// so use `tokio::time::timeout` unless the library does.
    pub fn call(&self, request: Message) -> impl Future<Output = Vec<u8>> + Send + 'static {
        let (reply, wait) = oneshot::channel();
        let mut pending = self.pending();
        pending.calls.retain(|_, caller| !caller.is_closed());
        // Counted for each peer, so that the order of tasks does not show in the numbers.
        let made = pending.calls_made.entry(request.to.clone()).or_default();
        *made += 1;
        let call = self.first_call.wrapping_add(*made);
        pending.calls.insert((request.to.clone(), call), reply);
        drop(pending);
        self.post(REQUEST, call, request);
        async {
            match wait.await {
                Ok(raw) => raw,
                Err(_) => std::future::pending().await, // the node is being dropped
            }
        }
    }

    /// Answers a request of [`Port::call`]. It sets the reply's `to`.
    ///
    /// # Panics
    /// If the message came from [`Port::send`].
    #[track_caller]
    pub fn reply(&self, request: &Request, reply: Message) {
        let call = request.call.expect("a request that was sent with Port::call");
        self.post(REPLY, call, Message { to: request.message.from.clone(), ..reply });
    }

    /// Hands a reply to its caller, and returns any other message. `Err`: nothing waits for it.
    pub(super) fn receive(&self, mut message: Message) -> Result<Option<Request>, String> {
        if message.raw.len() < HEADER_BYTES {
            return Ok(Some(Request { message, call: None })); // a scenario has forged it
        }
        let mut header = [0; HEADER_BYTES];
        header.iter_mut().zip(message.raw.drain(..HEADER_BYTES)).for_each(|(to, byte)| *to = byte);
        let [role, number @ ..] = header;
        let call = u64::from_be_bytes(number);
        if role != REPLY {
            return Ok(Some(Request { message, call: (role == REQUEST).then_some(call) }));
        }
        let caller = self.pending().calls.remove(&(message.from, call));
        match caller.map(|caller| caller.send(message.raw)) {
            Some(Ok(())) => Ok(None),
            _ => Err("its call has ended".into()),
        }
    }

    pub(super) fn confirm_write(&self) {
        let callbacks = self.pending().writes.pop_front();
        callbacks.expect("that every write goes through the port").into_iter().for_each(|f| f());
    }

    pub(super) fn drain(&self, answer: &mut Answer) {
        let mut pending = self.pending();
        let write = std::mem::take(&mut pending.open_write);
        if !write.is_empty() {
            pending.writes.push_back(write);
        }
        let actions = std::mem::take(&mut pending.actions);
        let mut messages = std::mem::take(&mut pending.messages);
        drop(pending);
        actions.into_iter().for_each(|action| action(answer));
        // A scenario selects messages by their order, which must not depend on the seed.
        messages.sort_by(|a, b| (a.to.len(), &a.to).cmp(&(b.to.len(), &b.to)));
        messages.into_iter().for_each(|message| answer.send(message));
    }
}

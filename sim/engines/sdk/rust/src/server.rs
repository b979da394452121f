//! The trait that an adapter implements.
use super::{Answer, EntryId, Members, Message, Node, Snapshot, Timer};

/// An `Err` says why the call had no effect. For a request, that is one of Wavetank's reasons of a
/// refusal, such as "not_leader".
pub type Done = Result<(), String>;

pub(super) fn unimplemented_call() -> Done {
    Err("the adapter does not implement this call".into())
}

/// One node. It is created at each boot and dropped in a crash. [`Server::answer`] follows each of
/// the other calls.
///
/// The provided methods are optional. List those that you implement in `About::can`, except `wake`.
/// A run fails if one is missing there.
pub trait Server {
    /// Boots from `node.disk`.
    fn new(node: Node) -> Self;
    /// A message has arrived.
    fn receive(&mut self, message: Message) -> Done;
    /// A timer has expired. It does not restart by itself.
    fn timer(&mut self, timer: Timer) -> Done;
    /// The oldest open write is durable, and so is the log up to `last`. Each answer with `save`,
    /// `append` or `install` is one write.
    fn written(&mut self, last: EntryId) -> Done;
    /// Appends a client's command with exactly this data.
    fn propose(&mut self, data: Vec<u8>) -> Done;
    /// Reports the library's state and output.
    fn answer(&mut self, answer: &mut Answer);

    /// Like `propose`, for a library that may refuse only in a later call, with `Answer::refuse`.
    /// With "answers" in `About::can`, it also reports a success, with `Answer::done`.
    fn propose_with_ticket(&mut self, _ticket: u64, data: Vec<u8>) -> Done {
        self.propose(data)
    }
    // generated:calls
    /// Start an election now.
    fn campaign(&mut self) -> Done {
        unimplemented_call()
    }
    /// Give up leadership.
    fn step_down(&mut self) -> Done {
        unimplemented_call()
    }
    /// Shut down cleanly. Earlier writes are durable and confirmed. The answer may write and send,
    /// and then the node is stopped.
    fn shutdown(&mut self) -> Done {
        unimplemented_call()
    }
    // generated:end
    /// Transfers leadership; "" means the most up-to-date voter.
    fn transfer(&mut self, _to: &str) -> Done {
        unimplemented_call()
    }
    /// Starts a read, which ends with `Answer::ready` or `Answer::refuse`.
    fn read(&mut self, _ticket: u64, _lease: bool) -> Done {
        unimplemented_call()
    }
    /// Starts a membership change, which ends with `Answer::done` or `Answer::refuse`. It is
    /// "add_voter", "add_learner", "promote", "demote" or "remove" with `who`; "reconfigure" with
    /// `members`; or "leave".
    fn change(&mut self, _ticket: u64, _change: &str, _who: &str, _members: Members) -> Done {
        unimplemented_call()
    }
    /// The snapshot can replace the log up to its last entry; answer with `Answer::compact`. That
    /// entry is committed, but the library may have applied later ones.
    fn snapshot(&mut self, _snapshot: Snapshot) -> Done {
        unimplemented_call()
    }
    /// Recovers `node.disk` with other members while the node is down, as an operator's tool does.
    /// It ends with `Answer::forced`, or refuses.
    fn force_config(_node: Node, _members: Members, _answer: &mut Answer) -> Done
    where
        Self: Sized,
    {
        unimplemented_call()
    }
    /// In a run with `Node::folder`, this shows the library's term, vote, log and snapshot after
    /// each `answer`, which then reports no writes. With `None`, it reports them itself.
    fn stored(&mut self) -> Option<super::Disk> {
        None
    }
    /// The node's state in the library's own terms, for the debugger. It must change nothing, and
    /// no `answer` follows.
    fn status(&self) -> String {
        String::new()
    }
    /// The time of `Answer::wake_at` has come.
    fn wake(&mut self) -> Done {
        Ok(())
    }
}

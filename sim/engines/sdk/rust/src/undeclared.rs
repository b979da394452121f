//! Notices what an adapter implements or uses, but has not listed in `About::can`.
//!
//! Rust cannot tell at compile time whether a provided method is overridden. So the first server
//! gets each undeclared call once. The provided method does nothing, and says so. Any other result
//! ends the run, so no correct run sees an effect of such a call.
use super::server::unimplemented_call;
use super::{About, Answer, Done, EntryId, Members, Node, Server, Snapshot, storage_errors};

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// Whether the store has called `write_fails` or `read_fails` since the last look.
pub static ASKS_FOR_ERRORS: AtomicBool = AtomicBool::new(false);
/// Whether it has called `sync` in a run with a folder.
pub static SYNCS: AtomicBool = AtomicBool::new(false);

/// The declarations of an engine, and what the trial of its calls has shown.
pub struct Declared {
    can: &'static [&'static str],
    cannot: &'static [&'static str],
    has_tried_calls: bool,
    undeclared_call: Option<&'static str>,
}

impl Declared {
    pub fn new(about: &About) -> Self {
        let (can, cannot) = (about.can, about.cannot);
        Declared { can, cannot, has_tried_calls: false, undeclared_call: None }
    }

    /// Keeps a copy of the first node, for `try_calls`.
    pub fn node_to_try(&self, node: &Node) -> Option<Node> {
        (!self.has_tried_calls).then(|| node.clone())
    }

    #[cold]
    pub fn try_calls<S: Server>(&mut self, server: &mut S, node: &Node) {
        let (last, members) = (EntryId::default(), node.members.clone());
        let snapshot = Snapshot { last, data: Vec::new(), members };
        self.has_tried_calls = true;
        // generated:calls
        self.try_call("campaign", || server.campaign());
        self.try_call("step_down", || server.step_down());
        self.try_call("shutdown", || server.shutdown());
        // generated:end
        self.try_call("transfer", || server.transfer(""));
        self.try_call("read", || server.read(1, false));
        self.try_call("change", || server.change(1, "leave", "", Members::default()));
        self.try_call("snapshot", || server.snapshot(snapshot));
        self.try_call("status", || match server.status().is_empty() {
            true => unimplemented_call(),
            false => Ok(()),
        });
        self.try_call("force_config", || {
            S::force_config(node.clone(), node.members.clone(), &mut Answer::default())
        });
    }

    fn try_call(&mut self, name: &'static str, call: impl FnOnce() -> Done) {
        if self.undeclared_call.is_some() || self.can.contains(&name) {
            return;
        }
        if storage_errors::catching_panic(call) != Some(unimplemented_call()) {
            self.undeclared_call = Some(name);
        }
    }

    #[inline]
    pub fn has_undeclared_call(&self) -> bool {
        self.undeclared_call.is_some()
    }

    /// The adapter's mistake, if it has made one so far.
    #[inline]
    pub fn mistake(&self) -> Option<String> {
        if let Some(call) = self.undeclared_call {
            return Some(format!("it implements {call}(); list \"{call}\" in About::can"));
        }
        self.mistake_of(&ASKS_FOR_ERRORS, "storage_errors", "write_fails() or read_fails()")
            .or_else(|| self.mistake_of(&SYNCS, "syncs", "sync()"))
    }

    #[inline]
    fn mistake_of(&self, is_used: &AtomicBool, word: &str, function: &str) -> Option<String> {
        let is_wrong = is_used.load(Relaxed)
            && is_used.swap(false, Relaxed)
            && !self.can.contains(&word)
            && !self.cannot.contains(&word);
        is_wrong.then(|| {
            format!(
                "the store calls {function}; list \"{word}\" in About::can, or in About::cannot \
                 to turn that check off"
            )
        })
    }
}

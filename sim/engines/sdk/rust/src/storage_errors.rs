//! The errors that a scenario has ordered for the store of the current node.
//!
//! Each call says how many are due. The store counts them down, and the engine reports them with
//! the answer. A task that has got one is remembered until its next message or write, because its
//! panic is then a legal stop of the node, and no crash of the engine.
use super::Json;
use super::undeclared::ASKS_FOR_ERRORS;
use super::value::put;

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The ID of a task of tokio. `None` is the code outside of tasks, which ends with its call.
pub type Task = Option<String>;

#[allow(unreachable_code)] // a copy as a module can have only this form of `cfg`
fn current_task() -> Task {
    #[cfg(feature = "tokio")]
    return ::tokio::task::try_id().map(|id| id.to_string());
    None
}

/// What has happened in a call.
#[derive(Default)]
pub struct Outcome {
    /// The actions `storage_error`.
    pub errors: Vec<Vec<u8>>,
    /// Those that have neither sent nor written since their error.
    pub tasks: Vec<Task>,
    /// Why the node stops.
    pub halt: Option<String>,
    pub has_panicked: bool,
}

struct State {
    writes: u64,
    reads: u64,
    outcome: Outcome,
}

/// Most calls have nothing to do with errors, and take no lock.
static IS_USED: AtomicBool = AtomicBool::new(false);
static STATE: Mutex<State> = Mutex::new(State {
    writes: 0,
    reads: 0,
    outcome: Outcome { errors: Vec::new(), tasks: Vec::new(), halt: None, has_panicked: false },
});

fn state() -> MutexGuard<'static, State> {
    STATE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Call this first in each function of the store that writes. If it returns true, store nothing,
/// and return an error to the library. `what` names that function in reports. List
/// "storage_errors" in `About::can`.
#[inline]
#[must_use]
pub fn write_fails(what: &str) -> bool {
    ASKS_FOR_ERRORS.store(true, Relaxed);
    take_write_error(what)
}

#[inline]
pub fn take_write_error(what: &str) -> bool {
    IS_USED.load(Relaxed) && take_error("write", what)
}

/// Like [`write_fails`], for a function that reads entries or a snapshot.
#[inline]
#[must_use]
pub fn read_fails(what: &str) -> bool {
    ASKS_FOR_ERRORS.store(true, Relaxed);
    IS_USED.load(Relaxed) && take_error("read", what)
}

#[cold]
fn take_error(op: &str, what: &str) -> bool {
    let state = &mut *state();
    let due = if op == "read" { &mut state.reads } else { &mut state.writes };
    if *due == 0 {
        return false;
    }
    *due -= 1;
    let mut action = Vec::new();
    put(&mut action, "{\"do\":\"storage_error\",\"op\":", op);
    put(&mut action, ",\"what\":", what);
    action.push(b'}');
    state.outcome.errors.push(action);
    state.outcome.tasks.push(current_task());
    true
}

/// The library has given up after a storage error. Its node crashes when this call ends, and the
/// run goes on. If the answer has no `Answer::state`, its writes and messages are left out.
pub fn halt(why: &str) {
    state().outcome.halt.get_or_insert_with(|| why.into());
    IS_USED.store(true, Relaxed);
}

/// `due` is the call's field. Returns whether a panic in this call can be a halt.
#[inline]
pub fn begin(due: &Json, tasks: Vec<Task>) -> bool {
    let is_used = !due.is_null() || !tasks.is_empty();
    if is_used {
        let (writes, reads) = (due.get("writes").number(), due.get("reads").number());
        *state() = State { writes, reads, outcome: Outcome { tasks, ..Outcome::default() } };
    }
    IS_USED.store(is_used, Relaxed);
    is_used
}

/// The current task sends or writes.
#[inline]
pub fn go_on() {
    if IS_USED.load(Relaxed) {
        let task = current_task();
        state().outcome.tasks.retain(|other| *other != task);
    }
}

/// Whether this panic only stops the node. So do all that follow from it in the same call.
pub fn take_panic(message: impl FnOnce() -> String) -> bool {
    let outcome = &mut state().outcome;
    if !outcome.has_panicked && outcome.tasks.contains(&current_task()) {
        (outcome.has_panicked, outcome.halt) = (true, Some(message()));
    }
    outcome.has_panicked
}

/// Runs what still follows from a panic that has stopped a node.
#[cold]
pub fn ignoring_panics(work: impl FnOnce()) {
    state().outcome.has_panicked = true;
    IS_USED.store(true, Relaxed);
    drop(std::panic::catch_unwind(std::panic::AssertUnwindSafe(work)));
    end();
}

/// Returns `None` after a panic, which does not end the engine.
#[cold]
pub fn catching_panic<T>(work: impl FnOnce() -> T) -> Option<T> {
    let had_panicked = std::mem::replace(&mut state().outcome.has_panicked, true);
    let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
    state().outcome.has_panicked = had_panicked;
    result.ok()
}

#[inline]
pub fn has_panicked() -> bool {
    IS_USED.load(Relaxed) && state().outcome.has_panicked
}

/// `None`: the call had nothing to do with errors.
#[inline]
pub fn end() -> Option<Outcome> {
    if !IS_USED.load(Relaxed) {
        return None;
    }
    IS_USED.store(false, Relaxed);
    let mut state = state();
    (state.writes, state.reads) = (0, 0);
    state.outcome.tasks.retain(Option::is_some);
    Some(std::mem::take(&mut state.outcome))
}

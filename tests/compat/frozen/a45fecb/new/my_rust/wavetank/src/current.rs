//! The call in progress, for code that has no access to the `Server`. Any thread may use it.
use super::value::put;

use std::fmt::Display;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

static NOW: AtomicU64 = AtomicU64::new(0);
static LOGS: AtomicBool = AtomicBool::new(false);
static IN_CALL: AtomicBool = AtomicBool::new(false);
/// The node and the name of the call, for the report of a panic in any thread. Their bytes are
/// packed into words, so that a call needs no lock.
static NODE: [AtomicU64; 4] = [ZERO; 4];
static NAME: [AtomicU64; 2] = [ZERO; 2];
#[allow(clippy::declare_interior_mutable_const)] // it only fills the arrays
const ZERO: AtomicU64 = AtomicU64::new(0);
/// Actions of `always` and `sometimes` that wait for the answer.
static ASSERTIONS: Mutex<Vec<Vec<u8>>> = Mutex::new(Vec::new());
static HAS_ASSERTIONS: AtomicBool = AtomicBool::new(false);

/// The time on the current node's clock, in microseconds. It stands still during a call.
#[inline]
pub fn now() -> u64 {
    NOW.load(Relaxed)
}

/// Whether this run keeps the library's output. If not, as in a search, skip formatting log lines.
#[inline]
pub fn logs() -> bool {
    LOGS.load(Relaxed)
}

/// States an invariant of your own. If it does not hold, the run fails with `name` as its cause.
/// Outside Wavetank it does nothing.
#[inline]
pub fn always(name: &str, condition: bool) {
    if !condition {
        violated(name, None);
    }
}

/// Like [`always`], with a detail for the report, such as `format_args!("commit {commit}")`. The
/// detail is formatted only if the invariant does not hold.
#[inline]
pub fn always_with(name: &str, condition: bool, detail: impl Display) {
    if !condition {
        violated(name, Some(detail.to_string()));
    }
}

#[cold]
fn violated(name: &str, detail: Option<String>) {
    let mut action = Vec::new();
    put(&mut action, "{\"do\":\"always\",\"holds\":false,\"name\":", name);
    if let Some(detail) = detail {
        put(&mut action, ",\"detail\":", detail);
    }
    add(action);
}

/// Marks a situation as reached. A search lists the names of `About::sometimes` that no run
/// reaches. Outside Wavetank it does nothing.
pub fn sometimes(name: &str) {
    let mut action = Vec::with_capacity(name.len() + 32);
    put(&mut action, "{\"do\":\"sometimes\",\"name\":", name);
    add(action);
}

fn assertions() -> MutexGuard<'static, Vec<Vec<u8>>> {
    ASSERTIONS.lock().unwrap_or_else(PoisonError::into_inner)
}

fn add(mut action: Vec<u8>) {
    action.push(b'}');
    let mut waiting = assertions();
    if IN_CALL.load(Relaxed) && !waiting.contains(&action) {
        waiting.push(action);
        HAS_ASSERTIONS.store(true, Relaxed);
    }
}

#[inline]
fn store(words: &[AtomicU64], text: &str) {
    let mut bytes = text.bytes();
    for word in words {
        let shifted = (0..8).zip(&mut bytes).map(|(i, byte)| u64::from(byte) << (8 * i));
        word.store(shifted.sum(), Relaxed);
    }
}

fn load(words: &[AtomicU64]) -> String {
    let bytes = words.iter().flat_map(|word| word.load(Relaxed).to_le_bytes());
    String::from_utf8_lossy(&bytes.take_while(|&byte| byte != 0).collect::<Vec<_>>()).into()
}

#[inline]
pub fn begin(node: &str, name: &str, now: u64) {
    store(&NODE, node);
    store(&NAME, name);
    NOW.store(now, Relaxed);
    IN_CALL.store(true, Relaxed);
}

#[inline]
pub fn set_logs(logs: bool) {
    LOGS.store(logs, Relaxed);
}

/// Returns the actions of the call's assertions.
#[inline]
pub fn end() -> Vec<Vec<u8>> {
    IN_CALL.store(false, Relaxed);
    if !HAS_ASSERTIONS.load(Relaxed) {
        return Vec::new();
    }
    let mut waiting = assertions();
    HAS_ASSERTIONS.store(false, Relaxed);
    std::mem::take(&mut waiting)
}

/// The node and the name of the latest call.
pub fn latest() -> (String, String) {
    (load(&NODE), load(&NAME))
}

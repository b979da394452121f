//! For a library that keeps its own files: its syncs, and the writes that show what it has.
use super::value::put;
use super::{Answer, Disk, Entry, EntryId, Snapshot, storage_errors, undeclared};

use std::ffi::CString;
use std::io;
use std::os::raw::{c_char, c_int, c_long};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

/// Gives Wavetank a line in the middle of a call, and waits for its reply.
pub type Announcer = Box<dyn FnMut(&[u8]) + Send>;

static ANNOUNCER: Mutex<Option<Announcer>> = Mutex::new(None);
/// The folder that holds those of the running nodes.
static RUN_FOLDER: Mutex<Option<PathBuf>> = Mutex::new(None);
static HAS_FOLDER: AtomicBool = AtomicBool::new(false);
static HAS_STARTED: AtomicBool = AtomicBool::new(false);
/// The syncs of this call that have no place in its answer yet.
static UNPLACED: AtomicU32 = AtomicU32::new(0);

/// Reports a sync of this file or folder, in place of the real one. It returns at once, and the
/// messages of the call wait until the simulated disk has done it. List "syncs" in `About::can`.
/// In a run without a folder it does nothing.
///
/// # Errors
/// It fails only with "storage_errors" in `About::can`.
pub fn sync(file: impl AsRef<Path>) -> io::Result<()> {
    undeclared::SYNCS.fetch_or(HAS_FOLDER.load(Relaxed), Relaxed);
    if HAS_FOLDER.load(Relaxed) && storage_errors::take_write_error("sync") {
        mark_failed_sync(file.as_ref());
        return Err(io::Error::other("Input/output error"));
    }
    let mut announcer = ANNOUNCER.lock().unwrap_or_else(PoisonError::into_inner);
    if let (true, Some(announce)) = (HAS_STARTED.load(Relaxed), announcer.as_mut()) {
        let file = file.as_ref();
        let whole =
            if file.is_absolute() { file.into() } else { std::env::current_dir()?.join(file) };
        let mut line = Vec::new();
        put(&mut line, "{\"sync\":", &*whole.to_string_lossy());
        line.extend_from_slice(b"}\n");
        announce(&line);
        UNPLACED.fetch_add(1, Relaxed);
    }
    Ok(())
}

/// Sets the file's times, by which Wavetank sees whether it is written again. A store into a memory
/// map need not change them, so a library with such a map gets no mark.
fn mark_failed_sync(file: &Path) -> Option<()> {
    unsafe extern "C" {
        fn utime(path: *const c_char, times: *const [c_long; 2]) -> c_int;
    }
    let run = RUN_FOLDER.lock().ok()?.clone()?;
    let (file, run) = (file.canonicalize().ok()?, run.to_str()?);
    let maps = std::fs::read_to_string("/proc/self/maps").ok()?;
    let is_mapped = maps.lines().any(|line| line.contains("w-s ") && line.contains(run));
    let path = CString::new(file.as_os_str().as_bytes()).ok()?;
    (file.starts_with(run) && !is_mapped).then(|| {
        // SAFETY: both arguments outlive the call, and a `utimbuf` is two longs.
        unsafe { utime(path.as_ptr(), &[1_000_000_000; 2]) };
    })
}

/// Only an engine whose `About::can` has "syncs" does this.
pub fn connect(announcer: Announcer) {
    *ANNOUNCER.lock().unwrap_or_else(PoisonError::into_inner) = Some(announcer);
}

/// Begins a call. Syncs during `start` and `stop` are not reported.
#[inline]
pub fn begin(has_folder: bool, has_started: bool) {
    HAS_FOLDER.store(has_folder, Relaxed);
    HAS_STARTED.store(has_folder && has_started, Relaxed);
}

/// Adds the syncs that the adapter has not placed.
pub fn end(answer: &mut Answer) {
    begin(false, false);
    for _ in 0..UNPLACED.load(Relaxed) {
        answer.synced();
    }
}

/// Whether a sync of this call was still without a place.
pub fn take_unplaced() -> bool {
    UNPLACED.try_update(Relaxed, Relaxed, |count| count.checked_sub(1)).is_ok()
}

/// What a node has shown of its library since its start.
#[derive(Default)]
pub struct Shown {
    term: u64,
    vote: String,
    base: EntryId,
    log: Vec<Entry>,
}

impl Shown {
    /// For a node that starts in this folder.
    pub fn new(folder: &Path) -> Self {
        *RUN_FOLDER.lock().unwrap_or_else(PoisonError::into_inner) =
            folder.parent().map(Into::into);
        Shown::default()
    }

    /// Adds the writes that lead to `stored`. `asked` is the last entry of the snapshot that this
    /// call has asked for.
    pub fn follow(&mut self, stored: Disk, asked: Option<EntryId>, answer: &mut Answer) {
        if (stored.term, &stored.vote) != (self.term, &self.vote) {
            answer.save(stored.term, &stored.vote);
            (self.term, self.vote) = (stored.term, stored.vote);
        }
        if let Some(snapshot) = stored.snapshot.filter(|snapshot| snapshot.last != self.base) {
            self.follow_snapshot(snapshot, asked, answer);
        }
        let is_same =
            |(a, b): &(&Entry, &Entry)| (a.term, a.kind, &a.data) == (b.term, b.kind, &b.data);
        let same = stored.entries.iter().zip(&self.log).take_while(is_same).count();
        if same < stored.entries.len().max(self.log.len()) {
            let index = self.base.index + same as u64 + 1;
            answer.append_refs(index, stored.entries[same..].iter().map(Into::into));
        }
        self.log = stored.entries;
    }

    fn follow_snapshot(&mut self, snapshot: Snapshot, asked: Option<EntryId>, answer: &mut Answer) {
        let last = snapshot.last;
        let covered = last.index.saturating_sub(self.base.index) as usize;
        let keeps_log =
            (1..=self.log.len()).contains(&covered) && self.log[covered - 1].term == last.term;
        match keeps_log {
            _ if asked == Some(last) => answer.compact(last),
            true => answer.install_keeping_log(snapshot),
            false => answer.install(snapshot),
        }
        self.log.drain(..if keeps_log { covered } else { self.log.len() });
        self.base = last;
    }
}

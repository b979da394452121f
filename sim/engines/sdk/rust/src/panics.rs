//! Ends the engine at a panic in any thread, with the same text in a program and a shared library.
use super::{current, storage_errors};

use std::cell::Cell;
use std::io::{self, Read, Write};
use std::os::unix::io::{AsFd, AsRawFd};
use std::os::unix::net::UnixStream;
use std::panic;
use std::sync::Mutex;
use std::thread;

extern "C" {
    pub fn dup2(from: i32, to: i32) -> i32;
}

/// Wavetank shows the last 4,096 bytes of standard error, which must include the message.
const STACK_BYTES_MAX: usize = 2500;

thread_local! {
    static ANSWERS: Cell<bool> = const { Cell::new(false) };
}

/// Marks the current thread as one that answers calls.
pub fn answer_in_this_thread() {
    ANSWERS.with(|answers| answers.set(true));
}

/// Installs the hook. The current thread is the one that answers.
pub fn end_engine_at_panic() {
    static FIRST_PANIC: Mutex<()> = Mutex::new(());
    let default_hook = panic::take_hook();
    answer_in_this_thread();
    panic::set_hook(Box::new(move |info| {
        let (thread, payload) = (thread::current(), info.payload());
        let answers = ANSWERS.with(Cell::get);
        let name = if answers { Some("main") } else { thread.name() };
        let location = info.location().map_or(String::new(), ToString::to_string);
        let message = payload.downcast_ref::<String>().map(String::as_str);
        let message = message.or_else(|| payload.downcast_ref::<&str>().copied());
        let words = || format!("panicked at {}: {}", short_path(&location), message.unwrap_or(""));
        if answers && storage_errors::take_panic(words) {
            return;
        }
        let _first = FIRST_PANIC.lock();
        let _ = io::stdout().flush();
        // Naming the frames takes as long as many runs, and a search replays what it reports.
        // In `start`, they tell Wavetank whether the adapter alone has failed.
        let is_standard = is_standard_path(&location);
        let needs_stack = is_standard || current::logs() || current::latest().1 == "start";
        let printed = if needs_stack { backtrace(|| default_hook(info)) } else { None };
        let printed = printed.unwrap_or_default();
        let frames = own_frames(&printed);
        // The place is a finding's cause, and two bugs can panic in one standard function.
        let place = match frames.first().filter(|_| is_standard) {
            Some(caller) => caller.place.map_or(caller.name.replace("::", "."), short_path),
            None => short_path(&location),
        };
        fail(&format!(
            "\nthread '{}' panicked at {place}:\n{}\n{}",
            name.unwrap_or("<unnamed>"),
            message.unwrap_or("Box<dyn Any>"),
            stack(&frames),
        ))
    }));
}

/// Writes `report` and names the call. It bypasses a test's capture of `eprintln!`.
pub fn fail(report: &str) -> ! {
    let (node, call) = current::latest();
    let _ =
        io::stderr().write_all(format!("{report}{node} failed at the call '{call}'\n").as_bytes());
    std::process::exit(1)
}

/// std::backtrace needs Rust 1.65, so the stack is taken from the default hook.
fn backtrace(default_hook: impl FnOnce()) -> Option<String> {
    std::env::set_var("RUST_BACKTRACE", "1");
    capture_stderr(default_hook).ok()
}

fn capture_stderr(print: impl FnOnce()) -> io::Result<String> {
    let (mut reader, writer) = UnixStream::pair()?;
    let original = io::stderr().as_fd().try_clone_to_owned()?;
    // Each piece of a line is a write, so the buffer would be full after a few frames.
    let reading = thread::Builder::new().spawn(move || {
        let mut bytes = Vec::new();
        reader.read_to_end(&mut bytes).map(|_| String::from_utf8_lossy(&bytes).into_owned())
    })?;
    // SAFETY: both descriptors are open, and standard error is never closed.
    unsafe { dup2(writer.as_raw_fd(), 2) };
    print();
    // SAFETY: as above.
    unsafe { dup2(original.as_raw_fd(), 2) };
    drop(writer);
    reading.join().unwrap_or_else(|_| Ok(String::new()))
}

/// Keeps `CRATE/src/…` of an absolute path, so that a report does not depend on the machine.
fn short_path(path: &str) -> String {
    let crate_end = path.rfind("/src/").filter(|_| path.starts_with('/'));
    let start = crate_end.and_then(|end| path[..end].rfind('/')).map_or(0, |slash| slash + 1);
    path[start..].trim_start_matches("./").into()
}

fn is_standard_path(path: &str) -> bool {
    ["library/core/src/", "library/alloc/src/", "library/std/src/", "/rust/deps/"]
        .iter()
        .any(|folder| path.contains(folder))
}

/// A function of the library or the adapter, and its place if the build has debug information.
struct Frame<'a> {
    name: &'a str,
    place: Option<&'a str>,
}

/// Reads the default hook's backtrace, the innermost frame first.
fn own_frames(printed: &str) -> Vec<Frame<'_>> {
    let mut frames: Vec<Frame> = Vec::new();
    let backtrace = printed.rsplit_once("stack backtrace:\n").map_or("", |parts| parts.1);
    for line in backtrace.lines().take_while(|line| line.starts_with(' ')).map(str::trim_start) {
        match (line.strip_prefix("at "), frames.last_mut()) {
            (Some(path), Some(frame)) => frame.place = Some(path),
            _ => {
                let name = line.split_once(": ").map_or(line, |parts| parts.1);
                frames.push(Frame { name, place: None });
            }
        }
    }
    let is_standard = |frame: &Frame| {
        let name = frame.name.trim_start_matches('<');
        let starts = ["std::", "core::", "alloc::", "rust_", "__rust"];
        starts.iter().any(|start| name.starts_with(start))
            || frame.place.map_or(name.contains(" as core::slice::"), is_standard_path)
    };
    let above_binding = frames.into_iter().take_while(|f| !f.name.contains("wavetank::engine::"));
    above_binding.filter(|frame| !is_standard(frame)).collect()
}

/// Has one line for each frame.
fn stack(frames: &[Frame]) -> String {
    let mut out = String::new();
    for Frame { name, place } in frames {
        let place = place.map_or(String::new(), |path| format!(" ({})", short_path(path)));
        if out.len() + name.len() + place.len() > STACK_BYTES_MAX {
            return out + "    ...\n";
        }
        out += &format!("    at {name}{place}\n");
    }
    out
}

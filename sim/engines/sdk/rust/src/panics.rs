//! Ends the engine at a panic in any thread, with the same text in a program and a shared library.
use super::{current, storage_errors};

use std::backtrace::Backtrace;
use std::cell::Cell;
use std::io::{self, Write};
use std::panic;
use std::sync::Mutex;
use std::thread;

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
    answer_in_this_thread();
    panic::set_hook(Box::new(move |info| {
        let thread = thread::current();
        let answers = ANSWERS.with(Cell::get);
        let name = if answers { Some("main") } else { thread.name() };
        let location = info.location().map_or(String::new(), ToString::to_string);
        let message = info.payload_as_str();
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
        let printed =
            if needs_stack { Backtrace::force_capture().to_string() } else { String::new() };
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

/// Reads a printed backtrace from the panic on, the innermost frame first.
fn own_frames(printed: &str) -> Vec<Frame<'_>> {
    let mut frames: Vec<Frame> = Vec::new();
    let backtrace = printed.lines().skip_while(|line| !line.contains("__rust_end_short_backtrace"));
    for line in backtrace.map(str::trim_start) {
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
    let ends = ["wavetank::engine::", "__rust_begin_short_backtrace"];
    let above_binding =
        frames.into_iter().take_while(|frame| !ends.iter().any(|end| frame.name.contains(end)));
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

//! Connects an engine to Wavetank: by standard input and output, or as a shared library.
use super::panics;
use super::{About, Engine, Server, logs, own_files};

use std::cell::Cell;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::io::AsFd;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::ptr::NonNull;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

unsafe extern "C" {
    fn dup2(from: i32, to: i32) -> i32;
    fn isatty(file: i32) -> i32;
}

/// An [`Engine`] of any server.
trait Answering {
    fn answer_or_fail(&mut self, line: &str) -> &[u8];
}

impl<S: Server> Answering for Engine<S> {
    fn answer_or_fail(&mut self, line: &str) -> &[u8] {
        // An unwinding gets here only if it bypasses the hook, or the library has replaced that.
        let engine = self;
        let answer = catch_unwind(AssertUnwindSafe(move || {
            let engine = engine;
            engine.answer(line)
        }));
        if logs() {
            let _ = io::stdout().flush(); // a part of a line belongs to this call too
        }
        answer.unwrap_or_else(|_| panics::fail(""))
    }
}

/// A shared library that reports syncs. A sync interrupts a call, and `wavetank_line` must return to
/// announce it. So the runs with a folder have an engine in a thread of its own, which waits meanwhile.
struct Interruptible<S> {
    /// It serves the runs without a folder, which need no second thread.
    direct: Engine<S>,
    has_folder: bool,
    calls: Sender<String>,
    answers: Receiver<Vec<u8>>,
    answer: Vec<u8>,
}

impl<S: Server> Interruptible<S> {
    fn new(about: About) -> Self {
        const STACK_BYTES: usize = 8 << 20; // as the main thread of a program has
        let ((calls, waiting), (answered, answers)) = (channel(), channel());
        let direct = Engine::new(About { ..about });
        // Unlike a closure, a pointer needs no `S: 'static`.
        let serve: fn(About, Receiver<String>, Sender<Vec<u8>>) = serve_with_folders::<S>;
        let thread = thread::Builder::new().name("main".into()).stack_size(STACK_BYTES);
        thread.spawn(move || serve(about, waiting, answered)).expect("a thread for the calls");
        Interruptible { direct, has_folder: false, calls, answers, answer: Vec::new() }
    }
}

impl<S: Server> Answering for Interruptible<S> {
    fn answer_or_fail(&mut self, line: &str) -> &[u8] {
        if line.starts_with(r#"{"call":"start""#) {
            self.has_folder = line.contains(r#","folder":"#);
        }
        if !self.has_folder {
            return self.direct.answer_or_fail(line);
        }
        let answer = self.calls.send(line.into()).ok().and_then(|()| self.answers.recv().ok());
        self.answer = answer.unwrap_or_else(|| panics::fail(""));
        &self.answer
    }
}

/// The line after an announced sync is Wavetank's reply, and goes to the thread that syncs.
fn serve_with_folders<S: Server>(about: About, calls: Receiver<String>, answers: Sender<Vec<u8>>) {
    let next = |calls: &Mutex<Receiver<String>>| {
        calls.lock().unwrap_or_else(PoisonError::into_inner).recv()
    };
    let calls = Arc::new(Mutex::new(calls));
    let (replies, announcements) = (Arc::clone(&calls), answers.clone());
    own_files::connect(Box::new(move |line| {
        if announcements.send(line.into()).is_ok() {
            let _ = next(&replies);
        }
    }));
    panics::answer_in_this_thread();
    let mut engine = Engine::<S>::new(about);
    while let Ok(line) = next(&calls) {
        let _ = answers.send(engine.answer_or_fail(&line).into());
    }
}

#[derive(Clone, Copy)]
enum Host {
    Program,
    /// The first call to the shared library is running `main`.
    Loading,
    Loaded(NonNull<dyn Answering>),
}

thread_local! {
    static HOST: Cell<Host> = const { Cell::new(Host::Program) };
}

/// Answers Wavetank's calls until its standard input closes. With the arguments `--calls FILE`, it
/// answers the calls that `--engine-log FILE` has recorded, for example under a debugger.
///
/// In a [shared library](super::shared_library), it returns at once, and the calls come later. With
/// "syncs", the servers of a run with a folder then live in another thread than the caller's.
pub fn run<S: Server>(about: About) {
    let is_loaded = matches!(HOST.with(Cell::get), Host::Loading);
    let syncs = about.can.contains(&"syncs") && !about.cannot.contains(&"syncs");
    if is_loaded {
        let engine: Box<dyn Answering + '_> = match syncs {
            true => Box::new(Interruptible::<S>::new(about)),
            false => Box::new(Engine::<S>::new(about)),
        };
        let engine = NonNull::from(Box::leak(engine));
        // SAFETY: this only extends the lifetime. A server is made from a `Node` alone, so it
        // cannot borrow from the caller. A bound `S: 'static` would break generic callers.
        let engine = unsafe {
            std::mem::transmute::<NonNull<dyn Answering + '_>, NonNull<dyn Answering>>(engine)
        };
        HOST.with(|host| host.set(Host::Loaded(engine)));
        return panics::end_engine_at_panic();
    }
    let mut engine = Engine::<S>::new(about);
    let (mut calls, mut answers, mut line) = (calls(), take_stdout(), String::new());
    panics::end_engine_at_panic();
    if syncs {
        announce_syncs(&answers);
    }
    while calls.read_line(&mut line).expect("a line of UTF-8") > 0 {
        if line.starts_with(r#"> {"call":"start""#) && line.contains(r#","folder":"#) {
            exit_with("--calls cannot replay a run with own files, because its folders are gone");
        }
        if !line.starts_with('<') {
            let answer = engine.answer_or_fail(line.trim_start_matches("> "));
            if answers.write_all(answer).is_err() {
                return; // Wavetank has ended
            }
        }
        line.clear();
    }
}

/// Any thread may sync, so this reads past the locked buffer of standard input. That is empty
/// during a call, because Wavetank sends nothing ahead to a node with a folder.
fn announce_syncs(answers: &File) {
    let mut out = answers.try_clone().expect("standard output");
    let input = io::stdin().as_fd().try_clone_to_owned().expect("standard input");
    let mut replies = BufReader::new(File::from(input));
    own_files::connect(Box::new(move |line| {
        let reply = out.write_all(line).and_then(|()| replies.read_line(&mut String::new()));
        if reply.unwrap_or(0) == 0 {
            std::process::exit(0); // Wavetank has ended
        }
    }));
}

/// The body of `wavetank_line`.
///
/// # Safety
/// `call` has `length` bytes, and `answer_length` is writable. All calls come from one thread.
pub unsafe fn answer_in_process(
    main: impl FnOnce(),
    call: *const u8,
    length: usize,
    answer_length: *mut usize,
) -> *const u8 {
    if let Host::Program = HOST.with(Cell::get) {
        HOST.with(|host| host.set(Host::Loading));
        if catch_unwind(AssertUnwindSafe(main)).is_err() {
            std::process::exit(101); // as the program does
        }
    }
    // SAFETY: the caller promises that.
    let bytes = unsafe { std::slice::from_raw_parts(call, length) };
    let line = match bytes.is_ascii() {
        // SAFETY: ASCII is UTF-8, and quicker to check.
        true => Ok(unsafe { std::str::from_utf8_unchecked(bytes) }),
        false => std::str::from_utf8(bytes),
    };
    let answer = match (HOST.with(Cell::get), line) {
        // SAFETY: the engine is never freed, and only this thread uses it.
        (Host::Loaded(mut engine), Ok(line)) => unsafe { engine.as_mut() }.answer_or_fail(line),
        (_, Ok(_)) => exit_with("main() has returned without calling wavetank::run()"),
        (_, Err(_)) => exit_with("a call is not UTF-8"),
    };
    // SAFETY: the caller promises that.
    unsafe { *answer_length = answer.len() };
    answer.as_ptr()
}

fn exit_with(message: &str) -> ! {
    eprintln!("{message}");
    std::process::exit(2)
}

fn calls() -> Box<dyn BufRead> {
    let mut arguments = std::env::args_os();
    let program = arguments.next().unwrap_or_default().to_string_lossy().into_owned();
    if arguments.next().is_some_and(|first| first == "--calls") {
        let path = arguments.next().unwrap_or_else(|| exit_with("--calls needs a file"));
        return match File::open(&path) {
            Ok(file) => Box::new(BufReader::new(file)),
            Err(error) => exit_with(&format!("cannot read {}: {error}", path.to_string_lossy())),
        };
    }
    // SAFETY: it accepts any descriptor.
    if unsafe { isatty(0) } == 1 {
        exit_with(&format!("Wavetank runs this program: wavetank run --engine {program} SCENARIO"));
    }
    Box::new(io::stdin().lock())
}

/// Returns the real standard output, and redirects `println!` to standard error.
fn take_stdout() -> File {
    let own = io::stdout().as_fd().try_clone_to_owned().expect("standard output");
    // SAFETY: it replaces descriptor 1, which stays open.
    unsafe { dup2(2, 1) };
    File::from(own)
}

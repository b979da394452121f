//! Reads the calls, has the server do them, and writes its answers.
use super::{object, About, After, Answer, Disk, Done, Json, Message, Node, Server, Timer};

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::io::AsFd;
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::sync::atomic::{AtomicU64, Ordering};

extern "C" {
    fn isatty(file: i32) -> i32;
    fn dup2(from: i32, to: i32) -> i32;
}

static NOW: AtomicU64 = AtomicU64::new(0);

/// The time on the clock of the node that is asked, in microseconds.
pub fn now() -> u64 {
    NOW.load(Ordering::Relaxed)
}

/// Of Wavetank; with `--calls FILE` those that its `--engine-log FILE` has kept, for a debugger.
fn calls() -> Box<dyn BufRead> {
    let mut arguments = std::env::args();
    let program = arguments.next().unwrap_or_default();
    if arguments.next().as_deref() == Some("--calls") {
        let name = arguments.next().expect("--calls FILE");
        return Box::new(BufReader::new(File::open(name).expect("a file of --engine-log")));
    }
    if unsafe { isatty(0) } == 1 {
        eprintln!("Wavetank runs this program: wavetank run --engine {program} SCENARIO");
        std::process::exit(2);
    }
    Box::new(io::stdin().lock())
}

/// Answers Wavetank until it has no more to ask.
pub fn run<S: Server>(about: About) {
    let mut answers = take_stdout();
    let mut servers: HashMap<String, S> = HashMap::new();
    for line in calls().lines().map(|line| line.expect("a line of UTF-8")) {
        if line.starts_with('<') {
            continue;
        }
        let call = Json::read(line.trim_start_matches("> "));
        NOW.store(call.get("now").number(), Ordering::Relaxed);
        let done = catch_unwind(AssertUnwindSafe(|| answer(&about, &mut servers, &call)));
        match done {
            Ok(answer) => writeln!(answers, "{answer}").expect("Wavetank listens"),
            Err(_) => {
                let (node, what) = (call.get("node").text(), call.get("call").text());
                eprintln!("{node} failed at the call '{what}'");
                std::process::exit(1)
            }
        }
    }
}

fn answer<S: Server>(about: &About, servers: &mut HashMap<String, S>, call: &Json) -> Json {
    let what = call.get("call").text();
    let node = call.get("node").text().to_string();
    if what == "hello" {
        return greet(about);
    }
    if what == "reset" {
        servers.clear();
        return object([]);
    }
    if what == "stop" {
        servers.remove(&node);
        return object([]);
    }
    if what == "start" {
        servers.insert(node.clone(), S::new(node_of(call)));
    }
    let server = servers.get_mut(&node).expect("a node that has started");
    let done = if what == "start" { Ok(()) } else { ask(server, what, call) };
    let mut answer = Answer::default();
    if !(about.can.contains(&"busy") && call.get("more").yes()) {
        server.answer(&mut answer);
    }
    let mut all = answer.state;
    all.push(("do".into(), Json::List(answer.actions)));
    if let Err(why) = done {
        let request = matches!(what, "propose" | "transfer" | "read" | "change");
        all.push((if request { "refused" } else { "ignored" }.into(), why.as_str().into()));
    }
    Json::Object(all)
}

fn ask<S: Server>(server: &mut S, what: &str, call: &Json) -> Done {
    let ticket = call.get("ticket").number();
    match what {
        "receive" => server.receive(Message {
            from: call.get("from").text().into(),
            to: call.get("node").text().into(),
            kind: call.get("type").text().into(),
            term: call.get("term").number(),
            values: if call.get("raw").is_null() { call.clone() } else { Json::Null },
            raw: call.get("raw").bytes(),
            after: After::Writes,
        }),
        "timer" if call.get("timer").text() == "election" => server.timer(Timer::Election),
        "timer" => server.timer(Timer::Heartbeat),
        "written" => {
            let last = call.get("last").entry_id();
            (0..call.get("writes").number().max(1)).try_for_each(|_| server.written(last))
        }
        "propose" => server.propose(call.get("data").text().into()),
        "campaign" => server.campaign(),
        "step_down" => server.step_down(),
        "shutdown" => server.shutdown(),
        "transfer" => server.transfer(call.get("to").text()),
        "read" => server.read(ticket, call.get("lease").yes()),
        "change" => server.change(
            ticket,
            call.get("change").text(),
            call.get("who").text(),
            call.get("members").members(),
        ),
        "snapshot" => server.snapshot(call.snapshot()),
        _ => panic!("this call is not known here"),
    }
}

fn greet(about: &About) -> Json {
    let texts = |list: &[&str]| Json::List(list.iter().map(|&text| text.into()).collect());
    let values = |of: &[(&str, &str)]| object(of.iter().map(|&(name, kind)| (name, kind.into())));
    object([
        ("protocol", 1.into()),
        ("processes", "one".into()),
        ("name", about.name.into()),
        ("version", about.version.into()),
        ("can", texts(about.can)),
        ("members_count", about.members_count.into()),
        ("no_op", about.no_op.into()),
        ("always_guards_leader", about.always_guards_leader.into()),
        ("always_checks_quorum", about.always_checks_quorum.into()),
        ("deterministic", about.deterministic.into()),
        ("synchronous_writes", about.synchronous_writes.into()),
        ("ordered_links", about.ordered_links.into()),
        ("always_pre_vote", about.always_pre_vote.into()),
        ("reset", about.reset.into()),
        ("messages", object(about.messages.iter().map(|&(name, of)| (name, values(of))))),
    ])
}

fn node_of(call: &Json) -> Node {
    let disk = call.get("disk");
    let snapshot = disk.get("snapshot");
    let election = call.get("election").list();
    Node {
        name: call.get("node").text().into(),
        nodes: call.get("nodes").texts(),
        members: call.get("members").members(),
        disk: Disk {
            term: disk.get("term").number(),
            vote: disk.get("vote").text().into(),
            entries: disk.get("entries").entries(),
            snapshot: (!snapshot.is_null()).then(|| snapshot.snapshot()),
            commit: disk.get("commit").number(),
        },
        election: (election[0].number(), election[1].number()),
        heartbeat: call.get("heartbeat").number(),
        pre_vote: call.get("pre_vote").yes(),
        check_quorum: call.get("check_quorum").yes(),
        lease_reads: call.get("lease_reads").yes(),
        seed: call.get("seed").number(),
        disruption_guard: call.get("disruption_guard").yes(),
        limits: call.get("limits").clone(),
    }
}

/// What a library prints with println!() is none of our answers, so it goes to standard error.
fn take_stdout() -> impl Write {
    let own = io::stdout().as_fd().try_clone_to_owned().expect("standard output");
    unsafe { dup2(2, 1) };
    io::LineWriter::new(File::from(own))
}

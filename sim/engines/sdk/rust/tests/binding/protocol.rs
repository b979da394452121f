//! Calls and their answers, as lines.
use std::cell::RefCell;
use std::sync::{Mutex, MutexGuard, PoisonError};
use wavetank::{About, After, Answer, Digest, Done, Engine, Entry, EntryId, EntryRef, object};
use wavetank::{Disk, Json, Kind, Members, Message, Node, Snapshot, Timer};

const START: &str = r#"{"call":"start","node":"n1","now":5,"nodes":["n1","n2"],"members":{"voters":["n1"]},"election":[10,20],"heartbeat":3"#;
const LAST: EntryId = EntryId { index: 12, term: 3 };

type Script = Box<dyn FnOnce(&mut Answer)>;

thread_local! {
    static INPUTS: RefCell<Vec<String>> = RefCell::default();
    static BOOTED: RefCell<Option<Node>> = RefCell::default();
    static STORED: RefCell<Option<Disk>> = RefCell::default();
    static SCRIPT: RefCell<Option<Script>> = RefCell::default();
}

/// Notes its inputs, and answers as the test says.
struct Recorder;

fn note(input: String) -> Done {
    INPUTS.with(|inputs| inputs.borrow_mut().push(input));
    Ok(())
}

impl wavetank::Server for Recorder {
    fn new(node: Node) -> Self {
        BOOTED.with(|booted| booted.replace(Some(node)));
        Recorder
    }
    fn receive(&mut self, m: Message) -> Done {
        note(format!("{} {} {} {:?} {}", m.from, m.kind, m.term, m.raw, m.values.get("last")))
    }
    fn timer(&mut self, timer: Timer) -> Done {
        Err(format!("{timer:?}"))
    }
    fn written(&mut self, last: EntryId) -> Done {
        note(format!("written {}@{}", last.index, last.term))
    }
    fn propose(&mut self, data: Vec<u8>) -> Done {
        Err(String::from_utf8(data).unwrap())
    }
    fn transfer(&mut self, to: &str) -> Done {
        note(format!("transfer {to}"))
    }
    fn force_config(node: Node, members: Members, answer: &mut Answer) -> Done {
        if node.disk.term == 0 {
            return Err("no state".into());
        }
        answer.forced(LAST, &members);
        answer.extra(b"abc");
        Ok(())
    }
    fn stored(&mut self) -> Option<Disk> {
        STORED.with(RefCell::take)
    }
    fn wake(&mut self) -> Done {
        note(format!("wake {} {}", wavetank::now(), wavetank::logs()))
    }
    fn answer(&mut self, answer: &mut Answer) {
        if let Some(script) = SCRIPT.with(RefCell::take) {
            script(answer);
        }
    }
}

struct Cluster {
    engine: Engine<Recorder>,
    /// The current call is global.
    _alone: MutexGuard<'static, ()>,
}

impl Cluster {
    fn new(about: About) -> Self {
        static ALONE: Mutex<()> = Mutex::new(());
        let _alone = ALONE.lock().unwrap_or_else(PoisonError::into_inner);
        INPUTS.with(RefCell::take);
        SCRIPT.with(RefCell::take);
        let mut cluster = Cluster { engine: Engine::new(about), _alone };
        cluster.ask(&format!("{START}}}"));
        cluster
    }
    fn ask(&mut self, line: &str) -> String {
        let answer = std::str::from_utf8(self.engine.answer(line)).unwrap();
        answer.strip_suffix('\n').unwrap().into()
    }
    fn answer(&mut self, script: impl FnOnce(&mut Answer) + 'static) -> String {
        SCRIPT.with(|next| next.replace(Some(Box::new(script))));
        self.ask(r#"{"call":"wake","node":"n1","now":7}"#)
    }
}

fn cluster() -> Cluster {
    Cluster::new(About { can: &["transfer", "force_config"], ..About::default() })
}

fn actions(list: &[&str]) -> String {
    format!(r#"{{"do":[{}]}}"#, list.join(","))
}

#[test]
fn the_greeting_has_the_declarations() {
    let mut cluster = Cluster::new(About {
        modes: &["ticks"],
        sometimes: &["split vote"],
        leader_resumes: true,
        independent_nodes: true,
        ..About::default()
    });
    let greeting = Json::read(&cluster.ask(r#"{"call":"hello","protocol":1}"#));
    assert_eq!(greeting.get("modes").texts(), ["ticks"]);
    assert_eq!(greeting.get("sometimes").texts(), ["split vote"]);
    assert!(greeting.get("leader_resumes").yes() && greeting.get("independent_nodes").yes());
    assert!(!greeting.get("stores_leader_as_vote").yes());
}

#[test]
fn only_changes_of_own_files_are_written_and_they_come_first() {
    let mut cluster = cluster();
    let mut writes = |call: &str, (index, term): (u64, u64), terms: &[u64]| {
        let (last, members) = (EntryId { index, term }, Members::default());
        let snapshot = (index > 0).then(|| Snapshot { last, data: Vec::new(), members });
        let entries = terms.iter().map(|&term| Entry::new(term, Kind::Noop, Vec::new())).collect();
        let disk = Disk { term: 2, vote: String::new(), entries, snapshot, commit: 0 };
        STORED.with(|stored| stored.replace(Some(disk)));
        SCRIPT.with(|next| next.replace(Some(Box::new(Answer::stop_wake))));
        let words = |it: &Json| {
            let number = it.get("index").number() + u64::from(it.get("keeps_log").yes());
            format!("{}{number} ", it.get("do").text())
        };
        Json::read(&cluster.ask(call)).get("do").list().iter().map(words).collect::<String>()
    };
    let start = format!(r#"{START},"folder":"/n1"}}"#);
    let snapshot = r#"{"call":"snapshot","node":"n1","last":"1@1"}"#;
    let wake = r#"{"call":"wake","node":"n1"}"#;
    assert_eq!(writes(&start, (0, 0), &[1, 1]), "save0 append1 wake0 ");
    assert_eq!(writes(snapshot, (1, 1), &[1]), "compact0 wake0 ");
    assert_eq!(writes(wake, (1, 1), &[2, 2]), "append2 wake0 ");
    assert_eq!(writes(wake, (2, 2), &[2]), "install1 wake0 ");
    assert_eq!(writes(wake, (5, 2), &[]), "install0 wake0 ");
    assert_eq!(writes(wake, (5, 2), &[]), "wake0 ");
}

#[test]
fn forcing_needs_no_running_node() {
    let mut cluster = cluster();
    let call = START.replace("start", "force_config") + r#","forced":{"voters":["n2"]}"#;
    let answer = Json::read(&cluster.ask(&format!(r#"{call},"disk":{{"term":1}}}}"#)));
    let action = &answer.get("do").list()[0];
    assert_eq!((action.get("do").text(), action.get("last").text()), ("forced", "12@3"));
    assert_eq!(action.get("members").get("voters").texts(), ["n2"]);
    assert_eq!(action.get("extra").text(), "YWJj");
    assert_eq!(cluster.ask(&format!("{call}}}")), r#"{"refused":"no state"}"#);
}

#[test]
fn a_start_brings_modes_and_extra_bytes() {
    let disk = r#"{"term":2,"extra":"AQ==","snapshot":{"last":"1@1","extra":"Ag=="},"entries":[{"term":1,"data":"1 a"},{"term":2,"kind":"noop","extra":"Aw=="}]}"#;
    cluster()
        .ask(&format!(r#"{START},"modes":["ticks"],"limits":{{"log_max":4}},"disk":{disk}}}"#));
    let node = BOOTED.with(RefCell::take).unwrap();
    assert!(node.has_mode("ticks") && !node.has_mode("tick"));
    assert_eq!((node.disk.term, node.limits.get("log_max").number()), (2, 4));
    let extra = node.extra();
    assert_eq!((extra.state, extra.snapshot), (vec![1], vec![2]));
    assert_eq!(extra.entries, [vec![], vec![3]]);
}

#[test]
fn inputs_reach_the_server() {
    let mut cluster = cluster();
    cluster.ask(&format!(r#"{},"log":true}}"#, START.replacen("n1", "n2", 1)));
    for call in [
        r#"{"call":"wake","node":"n2","now":8}"#,
        r#"{"call":"wake","node":"n1","now":9,"unknown":{"a":[1]}}"#,
        r#"{"call":"written","node":"n1","now":9,"last":"12@3","writes":2}"#,
        r#"{"call":"receive","node":"n1","now":9,"from":"n2","type":"A","raw":"AQI="}"#,
        r#"{"call":"receive","node":"n1","now":9,"from":"n2","type":"B","term":4,"last":7}"#,
    ] {
        assert_eq!(cluster.ask(call), "{}");
    }
    assert_eq!(
        INPUTS.with(RefCell::take),
        [
            "wake 8 true",
            "wake 9 false",
            "written 12@3",
            "written 12@3",
            "n2 A 0 [1, 2] null",
            "n2 B 4 [] 7"
        ]
    );
}

#[test]
fn an_error_refuses_a_request_and_explains_other_calls() {
    let mut cluster = cluster();
    let refusal = cluster.ask(r#"{"call":"propose","node":"n1","ticket":1,"data":"1 \"x\""}"#);
    assert_eq!(refusal, r#"{"refused":"1 \"x\""}"#);
    let note = cluster.ask(r#"{"call":"timer","node":"n1","timer":"election"}"#);
    assert_eq!(note, r#"{"ignored":"Election"}"#);
}

#[test]
fn a_busy_server_answers_after_its_last_message() {
    let can = &["busy", "transfer", "force_config"];
    let mut cluster = Cluster::new(About { can, ..About::default() });
    SCRIPT.with(|next| next.replace(Some(Box::new(|answer| answer.done(1)))));
    assert_eq!(cluster.ask(r#"{"call":"receive","node":"n1","more":true,"raw":"AQ=="}"#), "{}");
    let last = cluster.ask(r#"{"call":"receive","node":"n1","raw":"AQ=="}"#);
    assert_eq!(last, actions(&[r#"{"do":"done","ticket":1}"#]));
}

#[test]
fn only_changes_of_the_state_are_sent() {
    let leads = |term, commit, matched| {
        move |answer: &mut Answer| {
            answer.matches([("n2", matched), ("n3", 0)]);
            answer.state("leader", term, "n1", "n1", commit);
            answer.members(Members { voters: vec!["n1".into()], ..Members::default() });
        }
    };
    let all = r#"{"role":"leader","term":1,"vote":"n1","leader":"n1","commit":0,"members":{"voters":["n1"]},"match":{"n2":0,"n3":0}}"#;
    let mut cluster = cluster();
    assert_eq!(cluster.answer(leads(1, 0, 0)), all);
    assert_eq!(cluster.answer(leads(1, 0, 0)), "{}");
    assert_eq!(cluster.answer(leads(1, 5, 5)), r#"{"commit":5,"match":{"n2":5,"n3":0}}"#);
    assert_eq!(cluster.answer(leads(2, 5, 5)), r#"{"term":2,"match":{"n2":5,"n3":0}}"#);
    cluster.ask(r#"{"call":"stop","node":"n1"}"#);
    cluster.ask(&format!("{START}}}"));
    assert_eq!(cluster.answer(leads(1, 0, 0)), all);
}

#[test]
fn a_transfer_that_does_not_begin_is_reported() {
    let mut cluster = cluster();
    cluster.answer(|answer| answer.transferring(""));
    SCRIPT.with(|next| next.replace(Some(Box::new(|answer| answer.transferring("")))));
    let answer = cluster.ask(r#"{"call":"transfer","node":"n1","to":"n2"}"#);
    assert_eq!(answer, r#"{"transferring":""}"#);
}

#[test]
fn writes_carry_extra_bytes() {
    let answer = cluster().answer(|answer| {
        answer.save_with_commit(3, "n2", 10);
        answer.extra(&[1]);
        answer.append_refs(13, [EntryRef::new(3, Kind::Config, &[9]).with_extra(&[2])]);
        answer.install(Snapshot { last: LAST, data: b"s".to_vec(), members: Members::default() });
        answer.extra(&[3]);
        answer.compact(LAST);
        answer.extra(&[4]);
    });
    let wanted = actions(&[
        r#"{"do":"save","term":3,"vote":"n2","commit":10,"extra":"AQ=="}"#,
        r#"{"do":"append","index":13,"entries":[{"term":3,"kind":"config","data":"CQ==","extra":"Ag=="}]}"#,
        r#"{"do":"install","last":"12@3","members":{"voters":[]},"data":"s","extra":"Aw=="}"#,
        r#"{"do":"compact","last":"12@3","extra":"BA=="}"#,
    ]);
    assert_eq!(answer, wanted);
}

#[test]
fn extra_bytes_need_a_write() {
    let answer = cluster().answer(|answer| {
        answer.save(1, "");
        answer.stop_wake();
        answer.extra(&[1]);
    });
    assert!(answer.contains(r#""mistake":true,"failed":"extra() in line "#), "{answer}");
}

#[test]
fn both_ways_to_send_give_the_same_action() {
    let answer = cluster().answer(|answer| {
        let entries = vec![Entry::new(3, Kind::Command, b"1 a".to_vec())];
        answer
            .send_raw("n2", "A", 3, After::Save, &[1])
            .with("prev", LAST)
            .with_entries("entries", entries.iter().map(EntryRef::from));
        let values = object([("prev", LAST.into()), ("entries", entries.into())]);
        let (to, kind, after) = ("n2".into(), "A".into(), After::Save);
        answer.send(Message {
            to,
            kind,
            term: 3,
            raw: vec![1],
            values,
            after,
            ..Message::default()
        });
    });
    let sent = r#"{"do":"send","after":"save","to":"n2","type":"A","term":3,"raw":"AQ==","prev":"12@3","entries":[{"term":3,"data":"1 a"}]}"#;
    assert_eq!(answer, actions(&[sent, sent]));
}

#[test]
fn the_apply_path_and_wake_ups_are_actions() {
    let answer = cluster().answer(|answer| {
        answer.restored(5, b"s", "five");
        answer.applied(6, b"", Digest::None);
        answer.applied(7, b"1 \xff", 0xabc_u64);
        answer.wake_at(90);
        answer.stop_wake();
    });
    let wanted = actions(&[
        r#"{"do":"restored","index":5,"data":"s","digest":"five"}"#,
        r#"{"do":"applied","index":6}"#,
        "{\"do\":\"applied\",\"index\":7,\"data\":\"1 \u{fffd}\",\"digest\":\"0000000000000abc\"}",
        r#"{"do":"wake","at":90}"#,
        r#"{"do":"wake","stop":true}"#,
    ]);
    assert_eq!(answer, wanted);
}

#[test]
fn assertions_of_any_thread_belong_to_their_call() {
    let mut cluster = cluster();
    wavetank::always("between calls", false);
    let answer = cluster.answer(|_| {
        wavetank::always("holds", true);
        wavetank::sometimes("twice");
        wavetank::sometimes("twice");
        std::thread::spawn(|| wavetank::always_with("small", false, 7)).join().unwrap();
    });
    let wanted = actions(&[
        r#"{"do":"sometimes","name":"twice"}"#,
        r#"{"do":"always","holds":false,"name":"small","detail":"7"}"#,
    ]);
    assert_eq!(answer, wanted);
    assert_eq!(cluster.answer(|_| ()), "{}");
}

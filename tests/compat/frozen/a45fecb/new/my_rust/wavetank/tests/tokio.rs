//! `Tasks` and `Port`, driven by the lines of the protocol.
#![cfg(feature = "tokio")]
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio::time::{sleep, timeout};
use wavetank::{About, Answer, Done, Engine, EntryId, Message, Node, Port, Tasks, Timer};

/// A command names a task. What a task has seen appears as a message's type.
struct Server(Tasks);

fn message(to: &str, kind: &str) -> Message {
    Message { to: to.into(), kind: kind.into(), raw: kind.into(), ..Message::default() }
}

async fn task(port: Port, name: String) -> Done {
    let say = |text: &str| port.send(message("n2", text));
    match name.as_str() {
        "retry" => loop {
            sleep(Duration::from_millis(25)).await;
            say("tick");
        },
        "write" => {
            port.write(|answer| answer.save(1, "")).await;
            say("durable");
        }
        "call" => {
            let reply = timeout(Duration::from_millis(50), port.call(message("n1", "ask"))).await;
            say(&String::from_utf8(reply.map_err(|_| "timeout")?).unwrap());
        }
        "fan" => ["n10", "n3", "n2"].iter().for_each(|to| port.send(message(to, to))),
        "draw" => {
            let (sender, receiver) = tokio::sync::watch::channel(());
            for i in 0..8 {
                let (mut receiver, port) = (receiver.clone(), port.clone());
                tokio::spawn(async move {
                    receiver.changed().await.unwrap();
                    port.send(message("n2", &i.to_string()));
                });
            }
            tokio::task::yield_now().await;
            sender.send(()).unwrap();
        }
        _ => return Err(name),
    }
    Ok(())
}

impl wavetank::Server for Server {
    fn new(node: Node) -> Self {
        Server(Tasks::new(&node).with_wake_ups(Duration::from_millis(10)))
    }
    fn receive(&mut self, received: Message) -> Done {
        let port = self.0.port().clone();
        self.0.receive(received, |got| async move { port.reply(&got, message("", "answer")) })
    }
    fn timer(&mut self, _: Timer) -> Done {
        Ok(())
    }
    fn written(&mut self, _: EntryId) -> Done {
        self.0.written()
    }
    fn wake(&mut self) -> Done {
        self.0.wake()
    }
    fn propose(&mut self, data: Vec<u8>) -> Done {
        self.0.request(7, task(self.0.port().clone(), String::from_utf8(data).unwrap()))
    }
    fn answer(&mut self, answer: &mut Answer) {
        self.0.answer(answer)
    }
}

struct Run(Engine<Server>);

impl Run {
    fn call(&mut self, name: &str, now_ms: u64, fields: &str) -> String {
        let line = format!(r#"{{"call":"{name}","node":"n1","now":{}{fields}}}"#, now_ms * 1000);
        String::from_utf8(self.0.answer(&line).into()).unwrap()
    }
    fn start(&mut self, seed: u64) -> String {
        let fields = r#""nodes":["n1"],"election":[1,2],"disk":{"term":0,"vote":"","entries":[]}"#;
        self.call("start", 0, &format!(r#",{fields},"seed":{seed}"#))
    }
    fn task(&mut self, name: &str) -> String {
        self.call("propose", 0, &format!(r#","ticket":7,"data":"{name}""#))
    }
    /// Delivers the only message of an answer to the node itself.
    fn deliver(&mut self, answer: &str, now_ms: u64) -> String {
        let raw = values(answer, "raw")[0];
        self.call("receive", now_ms, &format!(r#","from":"n1","type":"any","raw":"{raw}""#))
    }
}

fn values<'a>(answer: &'a str, key: &str) -> Vec<&'a str> {
    let after = answer.split(&format!(r#""{key}":""#)).skip(1).collect::<Vec<_>>();
    after.into_iter().map(|rest| &rest[..rest.find('"').unwrap()]).collect()
}

fn with_node(test: impl FnOnce(&mut Run)) {
    static CURRENT_CALL: Mutex<()> = Mutex::new(());
    let _alone = CURRENT_CALL.lock().unwrap_or_else(PoisonError::into_inner);
    let mut run = Run(Engine::new(About::default()));
    assert!(run.start(1).contains(r#"{"do":"wake","at":10000}"#));
    test(&mut run)
}

#[test]
fn timers_follow_the_nodes_clock() {
    with_node(|run| {
        run.task("retry");
        let days_49 = 49 * 86_400_000;
        for (now_ms, ticks) in [(24, 0), (27, 1), (50, 0), (days_49, 1), (100, 0), (127, 1)] {
            let answer = run.call("wake", now_ms, "");
            assert_eq!(values(&answer, "type").len(), ticks, "at {now_ms}: {answer}");
            assert!(answer.contains(&format!(r#""at":{}"#, (now_ms + 10) * 1000)), "{answer}");
        }
    })
}

#[test]
fn each_answer_is_one_write() {
    with_node(|run| {
        for _ in 0..2 {
            assert_eq!(values(&run.task("write"), "do"), ["save"]);
        }
        for _ in 0..2 {
            assert_eq!(values(&run.call("written", 0, r#","writes":1"#), "type"), ["durable"]);
        }
    })
}

#[test]
fn a_call_takes_only_its_first_reply_in_time() {
    with_node(|run| {
        let request = run.task("call");
        let reply = run.deliver(&request, 1);
        assert_eq!(values(&run.deliver(&reply, 2), "type"), ["answer"]);
        assert_eq!(values(&run.deliver(&reply, 2), "ignored"), ["its call has ended"]);
        run.start(2);
        let request = run.task("call");
        assert_eq!(values(&run.deliver(&reply, 0), "ignored").len(), 1, "from before the crash");
        let reply = run.deliver(&request, 1);
        let late = run.deliver(&reply, 60);
        assert!(late.contains(r#""do":"refuse","ticket":7,"why":"timeout""#), "{late}");
    })
}

#[test]
fn a_failure_within_the_call_is_its_refusal() {
    with_node(|run| assert_eq!(run.task("not_leader"), "{\"refused\":\"not_leader\"}\n"))
}

#[test]
fn messages_leave_in_the_order_of_their_receivers() {
    with_node(|run| assert_eq!(values(&run.task("fan"), "to"), ["n2", "n3", "n10"]))
}

#[test]
fn tokios_random_choices_follow_the_seed() {
    with_node(|run| {
        let mut order = |seed| {
            run.start(seed);
            values(&run.task("draw"), "type").concat()
        };
        assert_eq!(order(1).len(), 8);
        assert_eq!(order(1), order(1));
        assert_ne!(order(1), order(2));
    })
}

//! Uses the parts of the binding of 0.3.0 that need crates of the registry.  It only has to compile.
use std::time::Duration;
use wavetank::{About, Answer, Done, EntryId, Message, Node, Port, Request, Tasks, Timer};

struct Server(Tasks);

async fn propose(port: Port) -> Done {
    port.act(|answer| answer.stop_timer(Timer::Election));
    port.write(|answer| answer.save(1, "n1")).await;
    port.write_then(|answer| answer.save(2, "n1"), || log::info!("durable"));
    port.send(Message::default());
    let reply: Vec<u8> = port.call(Message::default()).await;
    if reply.is_empty() { Err("not_leader".into()) } else { Ok(()) }
}

impl wavetank::Server for Server {
    fn new(node: Node) -> Self {
        Server(Tasks::new(&node).with_wake_ups(Duration::from_millis(10)))
    }
    fn receive(&mut self, message: Message) -> Done {
        let port = self.0.port().clone();
        self.0.receive(message, |got: Request| async move { port.reply(&got, got.message.clone()) })
    }
    fn timer(&mut self, _: Timer) -> Done {
        self.0.run(async { Ok(()) }).unwrap_or(Ok(()))
    }
    fn written(&mut self, _: EntryId) -> Done {
        self.0.written()
    }
    fn wake(&mut self) -> Done {
        self.0.wake()
    }
    fn propose(&mut self, _: Vec<u8>) -> Done {
        self.0.request(1, propose(self.0.port().clone()))
    }
    fn answer(&mut self, answer: &mut Answer) {
        self.0.answer(answer)
    }
}

fn main() {
    wavetank::connect_log!(log::LevelFilter::Info);
    wavetank::run::<Server>(About { name: "with_tokio", ..About::default() });
}

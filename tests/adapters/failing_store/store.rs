//! A command's number says what follows a storage error (test_openraft.py).
use std::time::Duration;
use wavetank::{About, Answer, Done, EntryId, Message, Node, Port, Tasks, Timer};

struct Server(Tasks);

async fn write(port: Port, how: u8) {
    assert!(wavetank::write_fails("append"));
    match how {
        b'3' => tokio::time::sleep(Duration::from_millis(25)).await,
        b'4' => port.send(Message { to: "n2".into(), kind: "M".into(), ..Message::default() }),
        b'5' => drop(port.write(|answer| answer.save(0, ""))),
        b'6' => return drop(tokio::spawn(async { panic!("no disk") })),
        b'8' => return wavetank::halt("gave up"),
        _ => {}
    }
    panic!("no disk")
}

impl wavetank::Server for Server {
    fn new(node: Node) -> Self {
        Server(Tasks::new(&node).with_wake_ups(Duration::from_millis(10)))
    }
    fn propose(&mut self, data: Vec<u8>) -> Done {
        let how = data[data.len() - 1];
        match how {
            b'1' => assert!(!wavetank::write_fails("append"), "no disk"),
            b'7' => panic!("no disk"),
            _ => drop(self.0.run(write(self.0.port().clone(), how))),
        }
        Ok(())
    }
    fn receive(&mut self, _: Message) -> Done {
        Ok(())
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
    fn answer(&mut self, answer: &mut Answer) {
        self.0.answer(answer)
    }
}

fn main() {
    let about = About { name: "x", messages: &[("M", &[])], ..About::default() };
    wavetank::run::<Server>(About { can: &["storage_errors"], ..about })
}

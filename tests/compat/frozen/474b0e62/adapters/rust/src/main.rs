//! The engine "teller" (see ../../check.sh), which uses the binding of 0.5.0.
use wavetank::{About, Answer, Done, Entry, EntryId, Kind, Members, Message, Node, Server, Timer};

#[derive(Default)]
struct Teller {
    name: String,
    term: u64,
    vote: String,
    leads: bool,
    commit: u64,
    last: u64,
    waiting: Option<(u64, u8)>,
    todo: Vec<Box<dyn FnOnce(&mut Answer)>>,
}

impl Teller {
    fn later(&mut self, action: impl FnOnce(&mut Answer) + 'static) {
        self.todo.push(Box::new(action));
    }

    fn append(&mut self, kind: Kind, data: Vec<u8>) {
        self.last += 1;
        let (index, entry) = (self.last, Entry::new(self.term, kind, data));
        self.later(move |a| a.append(index, vec![entry]));
    }
}

impl Server for Teller {
    fn force_config(node: Node, members: Members, answer: &mut Answer) -> Done {
        if members.voters.len() > 1 {
            return Err("it takes one voter".into());
        }
        let log = &node.disk.entries;
        let last = EntryId { index: log.len() as u64, term: log.last().map_or(0, |e| e.term) };
        answer.forced(last, &members);
        answer.extra(b"forced");
        Ok(())
    }

    fn new(node: Node) -> Teller {
        let commit = node.disk.snapshot.as_ref().map_or(0, |kept| kept.last.index);
        assert!(commit == 0 || node.extra().snapshot == b"forced");
        let last = commit + node.disk.entries.len() as u64;
        let (name, term, vote) = (node.name, node.disk.term, node.disk.vote);
        let mut teller = Teller { name, term, vote, commit, last, ..Teller::default() };
        teller.later(|a| a.start_timer(Timer::Election));
        teller
    }

    fn receive(&mut self, _: Message) -> Done {
        Err("it is alone".into())
    }

    fn timer(&mut self, _: Timer) -> Done {
        let (term, vote) = (self.term + 1, self.name.clone());
        (self.term, self.vote, self.leads) = (term, vote.clone(), true);
        self.later(move |a| a.save(term, &vote));
        self.append(Kind::Noop, vec![]);
        Ok(())
    }

    fn propose(&mut self, _: Vec<u8>) -> Done {
        panic!("propose_with_ticket takes its place")
    }

    fn propose_with_ticket(&mut self, ticket: u64, data: Vec<u8>) -> Done {
        if data.ends_with(b"3") {
            return Err("log_full".into());
        }
        self.waiting = Some((ticket, data[data.len() - 1]));
        self.append(Kind::Command, data);
        Ok(())
    }

    fn written(&mut self, last: EntryId) -> Done {
        self.commit = last.index;
        if let Some((ticket, digit)) = self.waiting.take() {
            self.later(move |a| match digit {
                b'1' => a.done_at(ticket, last.index),
                b'2' => a.done(ticket),
                b'4' => a.refuse(ticket, "timeout"),
                _ => a.done_at(ticket, 1),
            });
        }
        Ok(())
    }

    fn answer(&mut self, answer: &mut Answer) {
        self.todo.drain(..).for_each(|action| action(answer));
        let (role, leader) = if self.leads { ("leader", &*self.name) } else { ("follower", "") };
        answer.state(role, self.term, &self.vote, leader, self.commit);
    }
}

fn main() {
    wavetank::run::<Teller>(About {
        name: "teller",
        version: "1",
        messages: &[("Hello", &[])],
        can: &["answers", "force_config"],
        ..About::default()
    });
}

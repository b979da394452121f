//! See tiny.py.
use std::fs::OpenOptions;
use std::io::Write;
use std::path::PathBuf;
use wavetank::{About, Answer, Disk, Done, Entry, EntryId, Kind, Message, Node, Server, Timer};

struct Tiny {
    path: PathBuf,
    name: String,
    is_alone: bool,
    term: u64,
    role: &'static str,
    stands: bool,
}

impl Tiny {
    fn vote(&self) -> &str {
        if self.term > 0 { &self.name } else { "" }
    }
}

/// A crash does not run this, so no restart may find the file removed.
impl Drop for Tiny {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.path);
        assert!(!self.stands, "the node has panicked in the middle of a call");
    }
}

impl Server for Tiny {
    fn new(node: Node) -> Self {
        let path = node.folder().map_or(PathBuf::new(), |folder| folder.join("log"));
        let term = path.metadata().map_or(0, |file| file.len());
        let is_alone = node.nodes.len() == 1;
        Tiny { path, name: node.name, is_alone, term, role: "follower", stands: false }
    }
    fn receive(&mut self, _: Message) -> Done {
        Ok(())
    }
    fn written(&mut self, _: EntryId) -> Done {
        Ok(())
    }
    fn propose(&mut self, _: Vec<u8>) -> Done {
        Ok(())
    }
    fn timer(&mut self, _: Timer) -> Done {
        self.term += 1;
        self.role = if self.is_alone { "leader" } else { "candidate" };
        self.stands = true;
        let mut file = OpenOptions::new().create(true).append(true).open(&self.path).unwrap();
        file.write_all(b"x").unwrap();
        if std::env::var_os("NO_SYNC").is_none() && wavetank::sync(&self.path).is_err() {
            if std::env::var("RETRY").unwrap() == "write" {
                let mut file = OpenOptions::new().write(true).open(&self.path).unwrap();
                file.write_all(&vec![b'x'; self.term as usize]).unwrap();
            }
            wavetank::sync(&self.path).unwrap();
        }
        Ok(())
    }
    fn answer(&mut self, answer: &mut Answer) {
        if std::mem::take(&mut self.stands) && !self.is_alone {
            let (to, kind) = ("n2".into(), "Ping".into());
            let ping = Message { to, kind, term: self.term, ..Message::default() };
            answer.send(ping.clone());
            answer.synced();
            answer.send(ping);
        }
        let (leader, commit) =
            if self.role == "leader" { (&*self.name, self.term) } else { ("", 0) };
        answer.state(self.role, self.term, self.vote(), leader, commit);
        answer.start_timer(Timer::Election);
    }
    fn stored(&mut self) -> Option<Disk> {
        let last = if self.is_alone { self.term } else { 0 };
        let entries = (1..=last).map(|term| Entry::new(term, Kind::Noop, Vec::new())).collect();
        Some(Disk { term: self.term, vote: self.vote().into(), entries, snapshot: None, commit: 0 })
    }
}

fn main() {
    serve();
}

fn serve() {
    wavetank::run::<Tiny>(About {
        name: "tiny",
        version: "1",
        messages: &[("Ping", &[])],
        can: &["own_files", "syncs", "storage_errors"],
        modes: &["files"],
        own_files_mode: "files",
        ..About::default()
    });
}

wavetank::shared_library!(serve);

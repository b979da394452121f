//! The library's log lines, in the layout that slog-stdlog and env_logger give them.
use slog::{Drain, KV, Key, Level, Logger, Never, OwnedKVList, Record, Serializer};
use std::collections::BTreeMap;
use std::fmt::{Arguments, Write as _};
use std::fs::{File, create_dir_all};
use std::io::Write as _;
use std::path::Path;
use std::sync::Mutex;
use wavetank::{logs, now};

/// These stay open, so a restarted server appends and a new process starts with empty files.
static FILES: Mutex<BTreeMap<String, File>> = Mutex::new(BTreeMap::new());

/// Returns a logger that writes to standard error if the run keeps that.  It also writes to
/// NODE.log in the folder named by WAVETANK_ENGINE_LOGS, with the node's clock.
pub fn logger(node: &str) -> Logger {
    let folder = std::env::var_os("WAVETANK_ENGINE_LOGS").filter(|x| !x.is_empty());
    if let Some(folder) = &folder {
        FILES.lock().expect("one thread").entry(node.into()).or_insert_with(|| {
            create_dir_all(folder).expect("the folder for the logs");
            File::create(Path::new(folder).join(format!("{node}.log"))).expect("a new log")
        });
    } else if !logs() {
        return Logger::root(slog::Discard, slog::o!());
    }
    Logger::root(NodeLog(node.into()), slog::o!())
}

struct NodeLog(String);

impl Drain for NodeLog {
    type Ok = ();
    type Err = Never;

    fn log(&self, record: &Record, context: &OwnedKVList) -> Result<(), Never> {
        if !record.level().is_at_least(Level::Info) {
            return Ok(());
        }
        let (level, module) = (record.level().as_str(), record.module());
        let mut line = Line(record.msg().to_string());
        context.serialize(record, &mut line).expect("text");
        record.kv().serialize(record, &mut line).expect("text");
        if logs() {
            let _ = std::io::stderr().write_all(format!("{level} {}\n", line.0).as_bytes());
        }
        if let Some(mut file) = FILES.lock().expect("one thread").get(&self.0) {
            let dated = format!("[{} {level:<5} {module}] {}\n", date(now()), line.0);
            file.write_all(dated.as_bytes()).expect("room for the log");
        }
        Ok(())
    }
}

struct Line(String);

impl Serializer for Line {
    fn emit_arguments(&mut self, key: Key, value: &Arguments) -> slog::Result {
        Ok(write!(self.0, ", {key}: {value}")?)
    }
}

/// The time on a clock that shows zero on January 1, 2000. It is right until 2100.
fn date(microseconds: u64) -> String {
    let (seconds, fraction) = (microseconds / 1_000_000, microseconds % 1_000_000);
    let (mut year, mut month, mut day) = (2000, 0, seconds / 86_400);
    loop {
        let february = if year % 4 == 0 { 29 } else { 28 };
        let days = [31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month];
        if day < days {
            break;
        }
        day -= days;
        month = (month + 1) % 12;
        year += u64::from(month == 0);
    }
    let (hour, minute, second) = (seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
    let (month, day) = (month + 1, day + 1);
    format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{fraction:06}Z")
}

//! JSON as a tree, for the values of a message and for the rare calls.
use super::reader::Reader;
use super::{Entry, EntryId, EntryRef, Kind, Members, Snapshot, Timer, Value, base64};

use std::fmt;

/// A JSON value; `.into()` makes one. An accessor of another kind returns false, 0 or nothing.
#[derive(Clone, Debug, Default)]
pub enum Json {
    /// `null`, or a missing field.
    #[default]
    Null,
    /// `true` or `false`.
    YesNo(bool),
    /// The protocol has no negative numbers and no fractions.
    Number(u64),
    /// A string.
    Text(String),
    /// An array.
    List(Vec<Json>),
    /// The fields in their order.
    Object(Vec<(String, Json)>),
}

/// Makes the values of a message: `object([("prev", id.into()), ("commit", 3.into())])`.
pub fn object<'a>(of: impl IntoIterator<Item = (&'a str, Json)>) -> Json {
    Json::Object(of.into_iter().map(|(name, value)| (name.to_string(), value)).collect())
}

/// Reads "INDEX@TERM".
pub fn entry_id(text: &str) -> EntryId {
    let at = text.bytes().position(|byte| byte == b'@');
    let (index, term) = at.map_or(("0", "0"), |at| (&text[..at], &text[at + 1..]));
    EntryId { index: index.parse().unwrap_or(0), term: term.parse().unwrap_or(0) }
}

impl Json {
    /// Reads one value, and panics if the line is not JSON.
    pub fn read(line: &str) -> Json {
        Reader::new(line).value()
    }
    /// The field of an object, or `Null`.
    pub fn get(&self, name: &str) -> &Json {
        match self {
            Json::Object(all) => all.iter().find(|(n, _)| n == name).map_or(&Json::Null, |f| &f.1),
            _ => &Json::Null,
        }
    }
    /// Whether it is `null` or missing.
    pub fn is_null(&self) -> bool {
        matches!(self, Json::Null)
    }
    /// Whether it is `true`.
    pub fn yes(&self) -> bool {
        matches!(self, Json::YesNo(true))
    }
    /// The value of a number.
    pub fn number(&self) -> u64 {
        match self {
            Json::Number(number) => *number,
            _ => 0,
        }
    }
    /// The value of a string.
    pub fn text(&self) -> &str {
        match self {
            Json::Text(text) => text,
            _ => "",
        }
    }
    /// The items of an array.
    pub fn list(&self) -> &[Json] {
        match self {
            Json::List(list) => list,
            _ => &[],
        }
    }
    /// The items of an array of strings.
    pub fn texts(&self) -> Vec<String> {
        self.list().iter().map(|item| item.text().into()).collect()
    }
    /// The bytes of a string in base64.
    pub fn bytes(&self) -> Vec<u8> {
        base64::decode(self.text())
    }
    /// A value of the kind `entry`.
    pub fn entry_id(&self) -> EntryId {
        entry_id(self.text())
    }
    /// A value of the kind `entries`.
    pub fn entries(&self) -> Vec<Entry> {
        self.list().iter().map(Json::entry).collect()
    }
    fn entry(&self) -> Entry {
        let data = self.get("data");
        let (kind, data) = match self.get("kind").text() {
            "noop" => (Kind::Noop, Vec::new()),
            "config" => (Kind::Config, data.bytes()),
            _ => (Kind::Command, data.text().into()),
        };
        let members = self.get("members");
        let members = (!members.is_null()).then(|| members.members());
        Entry { term: self.get("term").number(), kind, data, members }
    }
    /// A value of the kind `members`.
    pub fn members(&self) -> Members {
        let names = |key| self.get(key).texts();
        Members {
            voters: names("voters"),
            outgoing: names("outgoing"),
            learners: names("learners"),
            manual_leave: self.get("manual_leave").yes(),
        }
    }
    /// An object with `last`, `data` and `members`.
    pub fn snapshot(&self) -> Snapshot {
        Snapshot {
            last: self.get("last").entry_id(),
            data: self.get("data").text().into(),
            members: self.get("members").members(),
        }
    }
}

fn encoded(put: impl FnOnce(&mut Vec<u8>)) -> String {
    let mut out = Vec::new();
    put(&mut out);
    String::from_utf8(out).expect("JSON and base64 are UTF-8")
}

/// Goes through the text, so that the wire format of a value is defined once.
fn tree(value: impl Value) -> Json {
    Json::read(&encoded(|out| value.put(out)))
}

macro_rules! into_json {
    ($($kind:ty, $value:ident => $json:expr;)*) => {
        $(impl From<$kind> for Json {
            fn from($value: $kind) -> Json {
                $json
            }
        })*
    };
}

into_json! {
    bool, yes => Json::YesNo(yes);
    u64, number => Json::Number(number);
    &str, text => Json::Text(text.into());
    String, text => Json::Text(text);
    Vec<u8>, bytes => Json::Text(encoded(|out| base64::encode(&bytes, out)));
    Vec<String>, texts => Json::List(texts.into_iter().map(Json::Text).collect());
    Vec<Entry>, entries => Json::List(entries.into_iter().map(Json::from).collect());
    Timer, timer => timer.name().into();
    EntryId, id => tree(id);
    Members, members => tree(members);
    Entry, entry => tree(EntryRef::from(&entry));
}

impl fmt::Display for Json {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(&encoded(|out| self.put(out)))
    }
}

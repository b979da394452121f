//! One call of Wavetank. The frequent calls are read without allocating.
use super::reader::Reader;
use super::{After, Disk, EntryId, Json, Message, Node, base64, json};

use std::borrow::Cow;

#[derive(Default)]
pub struct Call<'a> {
    line: &'a str,
    pub name: Cow<'a, str>,
    pub node: Cow<'a, str>,
    pub now: u64,
    from: Cow<'a, str>,
    kind: Cow<'a, str>,
    term: u64,
    raw: Option<Cow<'a, str>>,
    pub timer: Cow<'a, str>,
    pub data: Cow<'a, str>,
    pub last: EntryId,
    pub writes: u64,
    pub ticket: u64,
    /// All other fields.
    rest: Vec<(Cow<'a, str>, Json)>,
}

impl<'a> Call<'a> {
    #[inline]
    pub fn read(line: &'a str) -> Self {
        let mut call = Call { line, ..Call::default() };
        let mut reader = Reader::new(line);
        reader.open();
        call.read_usual_start(&mut reader);
        while let Some(name) = reader.name() {
            call.read_field(name, &mut reader);
        }
        call
    }

    /// Wavetank writes these fields in this order, which saves reading and looking up their names.
    #[inline(always)]
    fn read_usual_start(&mut self, reader: &mut Reader<'a>) {
        if reader.skip_exactly("\"call\":") {
            self.name = reader.text();
        }
        if reader.skip_exactly(",\"node\":") {
            self.node = reader.text();
        }
        if reader.skip_exactly(",\"now\":") {
            self.now = reader.number();
        }
        if reader.skip_exactly(",\"from\":") {
            self.from = reader.text();
        }
        if reader.skip_exactly(",\"type\":") {
            self.kind = reader.text();
        }
        if reader.skip_exactly(",\"term\":") {
            self.term = reader.number();
        }
        if reader.skip_exactly(",\"raw\":") {
            self.raw = Some(reader.text());
        }
    }

    fn read_field(&mut self, name: Cow<'a, str>, reader: &mut Reader<'a>) {
        match &*name {
            "call" => self.name = reader.text(),
            "node" => self.node = reader.text(),
            "now" => self.now = reader.number(),
            "from" => self.from = reader.text(),
            "type" => self.kind = reader.text(),
            "term" => self.term = reader.number(),
            "raw" => self.raw = Some(reader.text()),
            // The values of a message without `raw` may have any of the names below.
            _ if self.name == "receive" => self.rest.push((name, reader.value())),
            "timer" => self.timer = reader.text(),
            "data" => self.data = reader.text(),
            "last" => self.last = json::entry_id(&reader.text()),
            "writes" => self.writes = reader.number(),
            "ticket" => self.ticket = reader.number(),
            _ => {
                self.rest.reserve(if self.rest.is_empty() { 16 } else { 0 }); // enough for `start`
                self.rest.push((name, reader.value()));
            }
        }
    }

    /// A field that the struct does not have.
    #[inline]
    pub fn get(&self, name: &str) -> &Json {
        self.rest.iter().find(|field| field.0 == name).map_or(&Json::Null, |field| &field.1)
    }

    fn take(&mut self, name: &str) -> Json {
        let field = self.rest.iter_mut().find(|field| field.0 == name);
        field.map_or(Json::Null, |field| std::mem::take(&mut field.1))
    }

    /// The argument of `receive`.
    pub fn message(&self) -> Message {
        Message {
            from: String::from(&*self.from),
            to: String::from(&*self.node),
            kind: String::from(&*self.kind),
            term: self.term,
            raw: self.raw.as_deref().map_or(Vec::new(), base64::decode),
            values: if self.raw.is_none() { Json::read(self.line) } else { Json::Null },
            after: After::Unsaid,
        }
    }

    /// The argument of `start`.
    pub fn take_node(&mut self) -> Node {
        let stored = self.take("disk");
        let snapshot = stored.get("snapshot");
        let disk = Disk {
            term: stored.get("term").number(),
            vote: stored.get("vote").text().into(),
            entries: stored.get("entries").entries(),
            snapshot: (!snapshot.is_null()).then(|| snapshot.snapshot()),
            commit: stored.get("commit").number(),
        };
        let mut limits = match self.take("limits") {
            Json::Object(limits) => limits,
            _ => Vec::new(),
        };
        limits.extend([("modes".into(), self.take("modes")), ("disk".into(), stored)]);
        limits.push(("folder".into(), self.take("folder")));
        let election = self.get("election").list();
        Node {
            name: String::from(&*self.node),
            nodes: self.get("nodes").texts(),
            members: self.get("members").members(),
            disk,
            election: (election[0].number(), election[1].number()),
            heartbeat: self.get("heartbeat").number(),
            pre_vote: self.get("pre_vote").yes(),
            check_quorum: self.get("check_quorum").yes(),
            lease_reads: self.get("lease_reads").yes(),
            seed: self.get("seed").number(),
            disruption_guard: self.get("disruption_guard").yes(),
            limits: Json::Object(limits),
        }
    }
}

"""Stores for the templates `goroutines` and `rust`, with the files S, N and L of
tests/engines/own_files/orders/order_store.c."""

GO_STORE = """package raft

import (
    "bytes"
    "cmp"
    "encoding/json"
    "errors"
    "os"
    "path/filepath"
)

type files struct {
    folder string
    saved  map[rune][]byte
    raft   *Raft
}

// The parts of each file.
func parts(s *Stored, start *uint64) map[rune][]any {
    return map[rune][]any{'S': {&s.Term, &s.Vote}, 'N': {&s.Snapshot}, 'L': {start, &s.Log}}
}

func Open(config Config, folder string) (*Raft, error) {
    f, s, start := &files{folder: folder, saved: map[rune][]byte{}}, Stored{}, uint64(0)
    for name, values := range parts(&s, &start) {
        if data, err := os.ReadFile(filepath.Join(folder, string(name))); err == nil {
            must(json.Unmarshal(data, &values))
        }
        f.saved[name], _ = json.Marshal(values)
    }
    covered := int(s.Snapshot.Index) - int(start)
    switch {
    case covered < 0:
        return nil, errors.New("entries are missing between the snapshot and the log")
    case covered == 0 || covered <= len(s.Log) && s.Log[covered-1].Term == s.Snapshot.Term:
        s.Log = s.Log[covered:]
    default:
        s.Log = nil
    }
    config.Storage = StopOnError(f)
    f.raft = Start(config, s)
    return f.raft, nil
}

func (r *Raft) Stored() Stored { return r.stored }

func (f *files) SaveVote(uint64, string) error     { return f.save() }
func (f *files) SaveEntries(uint64, []Entry) error { return f.save() }
func (f *files) SaveSnapshot(Snapshot) error       { return f.save() }

func (f *files) save() error {
    s := &f.raft.stored
    for _, name := range os.Getenv("ORDER") {
        data, _ := json.Marshal(parts(s, &s.Snapshot.Index)[name])
        if bytes.Equal(data, f.saved[name]) {
            continue
        }
        path := filepath.Join(f.folder, string(name))
        file, err := os.Create(path + ".new")
        must(err)
        _, err = file.Write(data)
        if err = cmp.Or(err, file.Sync(), file.Close()); err != nil {
            return err
        }
        must(os.Rename(path+".new", path))
        f.saved[name] = data
    }
    folder, err := os.Open(f.folder) // a loss of power would undo the last rename
    must(err)
    return cmp.Or(folder.Sync(), folder.Close())
}
"""

# Each file holds a message of the library, because those can be encoded.
RUST_STORE = """
fn load(node: &Node) -> (u64, u64, raft::Snapshot, Vec<raft::Entry>) {
    let (mut state, mut snapshot, mut log) = ((0, 0), raft::Snapshot::default(), (0, vec![]));
    for name in ["S", "N", "L"] {
        let bytes = std::fs::read(node.folder().unwrap().join(name)).unwrap_or_default();
        match raft::Message::from_bytes(&bytes).map(|message| message.body) {
            Some(Body::RequestVote { index, term }) => state = (term, index),
            Some(Body::InstallSnapshot(kept)) => snapshot = kept,
            Some(Body::AppendEntries { index, entries, .. }) => log = (index, entries),
            _ => {}
        }
    }
    assert!(log.0 <= snapshot.index, "entries are missing between the snapshot and the log");
    let covered = (snapshot.index - log.0) as usize;
    let fits = covered == 0 || log.1.get(covered - 1).map(|e| e.term) == Some(snapshot.term);
    (state.0, state.1, snapshot, if fits { log.1.split_off(covered) } else { vec![] })
}

fn save(node: &Node, raft: &mut Raft) {
    let index = raft.snapshot.index;
    let log = raft.entries_from(index + 1);
    for name in std::env::var("ORDER").unwrap().chars() {
        let body = match name {
            'S' => Body::RequestVote { index: raft.vote, term: raft.term },
            'N' => Body::InstallSnapshot(raft.snapshot.clone()),
            _ => Body::AppendEntries { index, term: 0, commit: 0, entries: log.to_vec() },
        };
        let bytes = raft::Message { from: 0, to: 0, term: 0, body }.to_bytes();
        let path = node.folder().unwrap().join(name.to_string());
        if std::fs::read(&path).unwrap_or_default() != bytes {
            let new = path.with_extension("new");
            std::fs::write(&new, bytes).unwrap();
            wavetank::sync(&new).unwrap();
            std::fs::rename(new, path).unwrap();
        }
    }
    let (last, term) = (index + log.len() as u64, log.last().map_or(0, |entry| entry.term));
    raft.on_saved(last, term);
}
"""

# Patterns in the template's adapter, and what replaces each.
RUST_EDITS = {
    r"let snapshot = disk.*?log\);": """let (term, vote, snapshot, log) = load(&node);
        let raft = Raft::new(node.id(&node.name), voters, term, vote, snapshot, log);""",
    r"(?=let ready =)": """save(&self.node, &mut self.raft);
        save(&self.node, &mut self.raft); // a sole voter has won by the first""",
    r"if ready.save_state.*?(?=for message)": "",
    r"(?=fn campaign)": """fn stored(&mut self) -> Option<wavetank::Disk> {
        let (raft, members) = (&self.raft, self.node.members.clone());
        let last = EntryId { index: raft.snapshot.index, term: raft.snapshot.term };
        let data = split(&raft.snapshot).1.into();
        Some(wavetank::Disk {
            term: raft.term,
            vote: self.node.name_of(raft.vote).into(),
            entries: to_entries(raft.entries_from(last.index + 1)),
            snapshot: (last.index > 0).then_some(wavetank::Snapshot { last, data, members }),
            commit: 0,
        })
    }""",
    r'(?="campaign", )': '"own_files", "syncs",',
}

//! The adapter's state machine: a running hash of the commands that the library hands to it.
use raft::eraftpb::{Entry, EntryType, Snapshot};
use wavetank::Answer;

const HASH_BYTES: usize = 8;

enum Step {
    Applied(Entry),
    Restored(Snapshot),
}

pub struct Machine {
    /// The index of `hashes[0]`.
    first: u64,
    /// One for each index. Wavetank may ask for a snapshot of an earlier state than the newest.
    hashes: Vec<u64>,
    unreported: Vec<(Step, u64)>,
}

/// The data of the library's snapshot: the hash, then Wavetank's text.
pub fn snapshot_data(hash: &[u8], text: &[u8]) -> Vec<u8> {
    [hash, text].concat()
}

/// The inverse of `snapshot_data`. An empty snapshot has neither part.
pub fn snapshot_parts(snapshot: &Snapshot) -> (&[u8], &[u8]) {
    snapshot.data.split_at(HASH_BYTES.min(snapshot.data.len()))
}

fn command(entry: &Entry) -> &[u8] {
    match entry.entry_type {
        EntryType::EntryNormal => &entry.data,
        _ => &[],
    }
}

impl Machine {
    /// Starts with the state after `snapshot` and `entries`.
    pub fn new(snapshot: &Snapshot, entries: &[Entry]) -> Machine {
        let mut machine = Machine { first: 0, hashes: vec![0], unreported: Vec::new() };
        if snapshot.get_metadata().index > 0 {
            machine.restore(snapshot.clone());
        }
        if let Some(last) = entries.last() {
            entries.iter().for_each(|entry| machine.add(entry));
            let mut durable = Snapshot::default();
            durable.mut_metadata().index = last.index;
            machine.unreported = vec![(Step::Restored(durable), machine.hash())];
        }
        machine
    }

    pub fn applied(&self) -> u64 {
        self.first + self.hashes.len() as u64 - 1
    }

    fn hash(&self) -> u64 {
        *self.hashes.last().expect("the first hash is never removed")
    }

    /// FNV-1a. A library that skips or repeats an entry is reported by Wavetank, not here.
    fn add(&mut self, entry: &Entry) {
        let mix = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3);
        let (before, place) = (self.hash(), entry.index.saturating_sub(self.first) as usize);
        self.hashes.resize(place, before);
        self.hashes.push(command(entry).iter().fold(before, mix));
    }

    pub fn apply(&mut self, entry: Entry) {
        self.add(&entry);
        self.unreported.push((Step::Applied(entry), self.hash()));
    }

    pub fn restore(&mut self, snapshot: Snapshot) {
        let hash = snapshot_parts(&snapshot).0.try_into().map_or(0, u64::from_le_bytes);
        (self.first, self.hashes) = (snapshot.get_metadata().index, vec![hash]);
        self.unreported.push((Step::Restored(snapshot), hash));
    }

    /// Returns the state after `index`, and forgets the earlier ones.
    pub fn snapshot(&mut self, index: u64) -> [u8; HASH_BYTES] {
        self.hashes.drain(..(index - self.first) as usize);
        self.first = index;
        self.hashes[0].to_le_bytes()
    }

    pub fn report(&mut self, answer: &mut Answer) {
        for (step, hash) in self.unreported.drain(..) {
            match &step {
                Step::Applied(entry) => answer.applied(entry.index, command(entry), hash),
                Step::Restored(snapshot) => {
                    answer.restored(snapshot.get_metadata().index, snapshot_parts(snapshot).1, hash)
                }
            }
        }
    }
}

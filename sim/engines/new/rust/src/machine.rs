//! A tiny state machine: a running hash of the commands. Wavetank compares it between the nodes.
use std::collections::BTreeMap;

/// The hash after each index. Wavetank may ask for a snapshot of an earlier state than the newest.
#[derive(Default)]
pub struct Machine {
    hashes: BTreeMap<u64, u64>,
}

impl Machine {
    /// Stands for the whole state.
    pub fn digest(&self) -> u64 {
        self.hashes.values().next_back().copied().unwrap_or(0)
    }

    pub fn apply(&mut self, index: u64, command: &[u8]) {
        let mix = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3);
        self.hashes.insert(index, command.iter().fold(self.digest(), mix));
    }

    /// Returns the state after `index`, and forgets the earlier ones.
    pub fn snapshot(&mut self, index: u64) -> Vec<u8> {
        let hash = self.hashes.range(..=index).next_back().map_or(0, |(_, hash)| *hash);
        self.hashes = self.hashes.split_off(&index);
        self.hashes.insert(index, hash); // a library need not apply an entry without a command
        hash.to_le_bytes().into()
    }

    pub fn restore(&mut self, index: u64, state: &[u8]) {
        self.hashes = BTreeMap::from([(index, state.try_into().map_or(0, u64::from_le_bytes))]);
    }
}

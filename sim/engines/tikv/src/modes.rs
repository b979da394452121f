//! Other legal ways to use the library, and the configuration that follows from a run's options.
use crate::clock::Ticks;
use raft::{Config, NO_LIMIT, ReadOnlyOption};
use wavetank::Node;

macro_rules! modes {
    ($($(#[$doc:meta])* $name:ident,)*) => {
        #[derive(Clone, Copy)]
        pub struct Modes {
            $($(#[$doc])* pub $name: bool,)*
        }

        impl Modes {
            pub const NAMES: &'static [&'static str] = &[$(stringify!($name)),*];

            pub fn of(node: &Node) -> Modes {
                Modes { $($name: node.has_mode(stringify!($name)),)* }
            }
        }
    };
}

modes! {
    /// The library counts ticks, which decides its timeouts. There are two in a heartbeat
    /// interval, and the adapter replaces only the random draw.
    ticks,
    /// A `Ready` stays open until its write is durable, and ends with `advance`. If an input
    /// arrives first, the adapter goes on asynchronously.
    advance,
    /// The state machine is durable, so a restart sets `Config::applied` beyond the snapshot.
    durable_state,
    /// Entries are applied, and older ones are read from storage, in a later call.
    background,
    /// Sets the library's option of this name.
    batch_append,
    /// Sets the library's option of this name.
    skip_bcast_commit,
    /// One entry in each message and each `Ready`, and few uncommitted bytes.
    small_limits,
    /// The transport sometimes reports a failure, although it has sent the message.
    unreachable,
    /// Also passes on the membership changes that change nothing, such as adding a voter again,
    /// and the `campaign` of a node that is no voter.
    unchecked,
    /// The transport carries the commands, changes and transfers that a follower forwards.
    forwarding,
    /// A spare knows no members until it gets a snapshot or applies its first entry.
    empty_spares,
}

const UNCOMMITTED_BYTES_MAX: u64 = 64;

/// Where the adapter departs from `Config::default()`.
pub const SETTINGS: &[&str] = &[
    "writes=advance if modes=advance",
    "writes=advance_append_async",
    "pre_vote=true if pre_vote=on",
    "check_quorum=true if check_quorum=on",
    "check_quorum=true if lease_reads=on",
    "read_only_option=LeaseBased if lease_reads=on",
    "batch_append=true if modes=batch_append",
    "skip_bcast_commit=true if modes=skip_bcast_commit",
    "max_committed_size_per_ready=0 if modes=small_limits",
    "max_uncommitted_size=64 if modes=small_limits",
    "max_size_per_msg=0 if modes=small_limits",
    "max_size_per_msg=NO_LIMIT if batch_bytes_max=0",
    "max_size_per_msg={batch_bytes_max}",
    "max_inflight_msgs={pipeline_max} if pipeline_max!=256",
    "election timeout={election_timeout}",
    "heartbeat={heartbeat}",
];

pub fn config(node: &Node, modes: Modes, applied: u64) -> Config {
    let limit = |name| match node.limits.get(name).number() {
        0 => NO_LIMIT,
        limit => limit,
    };
    let mut config = Config {
        id: node.id(&node.name),
        applied,
        election_tick: node.election.0.max(2) as usize, // a tick is a microsecond
        heartbeat_tick: 1,
        pre_vote: node.pre_vote,
        check_quorum: node.check_quorum || node.lease_reads,
        read_only_option: match node.lease_reads {
            true => ReadOnlyOption::LeaseBased, // then the library has no others
            false => ReadOnlyOption::Safe,
        },
        max_size_per_msg: limit("batch_bytes_max"),
        max_inflight_msgs: limit("pipeline_max") as usize,
        batch_append: modes.batch_append,
        skip_bcast_commit: modes.skip_bcast_commit,
        ..Default::default()
    };
    if modes.ticks {
        Ticks::configure(node, &mut config);
    }
    if modes.small_limits {
        config.max_size_per_msg = 0;
        config.max_committed_size_per_ready = 0;
        config.max_uncommitted_size = UNCOMMITTED_BYTES_MAX;
    }
    config
}

/// SplitMix64, for the adapter's own decisions.
pub struct Random(u64);

impl Random {
    /// Two nodes with one seed would tick together and split every vote, so the ID counts too.
    pub fn new(node: &Node) -> Random {
        Random(node.seed ^ node.id(&node.name) << 56)
    }

    pub fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ self.0 >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ mixed >> 31) % bound
    }
}

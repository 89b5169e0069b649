//! A deterministic cluster simulator. It runs real replicas on simulated disks and a simulated network. All faults are
//! drawn from one seed, so the seed reproduces a failure.
//!
//! The seed also picks the setup: one to five initial voters, threaded or synchronous nodes, membership churn, log
//! retention, client load and the kinds of faults.
//!
//! A run has two phases. In the first, clients propose, retry and read while the simulator injects faults:
//!
//! - Nodes crash at any point, alone or together, and lose unsynced writes. Some restart with an empty disk.
//! - Disks are slow, fill up, fail or corrupt data.
//! - Messages are delayed, dropped, duplicated and reordered. The network is partitioned, sometimes in one direction
//!   only.
//! - Nodes are paused, and clocks are set wrong.
//! - Nodes join, are drained, restored and removed, or stay offline long enough to lose their votes.
//! - Nodes are upgraded to new data formats (`upgrades.rs`).
//!
//! These invariants are checked after each step:
//!
//! - Each term has at most one leader. That leader has every entry that was applied before its term.
//! - If two logs have an entry with the same index and term, they are identical up to that entry.
//! - All nodes apply the same entry at each index, and never truncate it. An entry is durable locally and on a majority
//!   before it is applied.
//! - All states that come from the same conversion have the same hash chain at each index.
//! - One conversion of each format is settled. Clients are served only from it, and only once a majority holds it.
//! - A request takes effect once, at one index, and every retry gets the same response.
//! - A read sees every write that was acknowledged, or seen by another read, before the read began.
//! - Membership changes happen one at a time. The leader must have waited `settle_ms`, and be in contact with
//!   majorities of the old and new voters.
//! - Node numbers are never reused, and messages from wiped or removed nodes are ignored.
//! - No command is stamped using a wrong clock.
//! - A node never panics. It only stops or refuses to start after a disk failure, and then gives a reason.
//!
//! In the second phase, all faults are healed. Within a time limit, every member that still has its data must apply all
//! acknowledged writes and one new write, and the membership must stabilize. The members' states are then compared with
//! the responses that clients received.
//!
//! Some runs then meet a fault that heartbeats don't reveal, such as a hung disk. Writes must resume while it lasts
//! (`gray_failures.rs`).
//!
//! Some runs end by restoring older copies of disks. Exactly the restored nodes must stop (`older_disks.rs`).
//!
//! ```
//! let report = lectern_raft_sim::run::<lectern_raft_sim::Ledger>(7, &lectern_raft_sim::Options::default()).unwrap();
//! assert!(report.counters.acknowledged > 0);
//! ```

mod checks;
mod churn;
mod clients;
mod clocks;
mod connections;
mod counters;
mod driver;
mod faults;
mod gray_failures;
mod healing;
mod lost_majority;
mod machine;
mod members;
mod network;
mod node;
mod older_disks;
mod plan;
mod roster_ops;
mod snapshots;
mod upgrades;
mod world;

pub use checks::Violation;
pub use counters::Counters;
pub use gray_failures::GrayFailure;
use lectern_raft::SimDisk;
pub use machine::{ApplyResult, Ledger, LoggedCommand, Machine};
pub use roster_ops::ROSTER_OP_KINDS;

/// Options for a simulation run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// The length of the first (fault injection) phase, in ticks.
    pub ticks: u64,
    /// If true, the report includes a human-readable event log.
    pub record_events: bool,
    /// If set, the run has only this fault. An even seed gives three voters, and an odd seed five.
    pub gray_failure: Option<GrayFailure>,
    /// If true, the run has upgrades. Otherwise, the seed decides.
    pub always_upgrades: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { ticks: 2_000, record_events: false, gray_failure: None, always_upgrades: false }
    }
}

/// The report of a successful run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The index of the last applied entry.
    pub last_index: u64,
    /// A hash of all events, in order. Identical runs have the same fingerprint.
    pub fingerprint: u64,
    /// Counts of each kind of event.
    pub counters: Counters,
    /// A human-readable event log, if `record_events` was set.
    pub event_log: Vec<String>,
}

/// Runs one simulation. The same seed and options always give the same report.
pub fn run<M: Machine>(seed: u64, options: &Options) -> Result<Report, Violation> {
    world::World::<M>::new(seed, *options).run()
}

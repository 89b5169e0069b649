//! Lectern's Raft replica: one node's part of a Raft group, written as a deterministic state machine that does no I/O.
//!
//! # Overview
//!
//! Start with [`Replica`]. Its `step` method takes events ([`Input`]) and the current time, and returns an ordered list
//! of actions ([`Effect`]). The code that supplies the inputs and executes the effects is called the *driver*, or the
//! shell:
//!
//! ```text
//!   ticks, messages, proposals, reads            messages to send, replies
//!   "write 7 is durable"            →  step  →   "write this, sync it, say 7"
//!   "applied up to 42"                           "apply these entries"
//! ```
//!
//! The replica has no clock, threads, sockets, files or source of randomness. The server drives it with threads,
//! RocksDB and gRPC. The simulator (`../sim`) drives the same code with faulty disks and networks, generated from a
//! seed.
//!
//! Consensus itself comes from raft-rs. This crate adds the parts that raft-rs leaves to its user: log storage, the
//! ordering of writes and messages, reads, proposals, membership changes, snapshots, compaction and handshakes.
//! Comments refer to known pitfalls as numbered *traps*, which `tests/README.md` lists with their tests.
//!
//! # Layout
//!
//! | file | contents |
//! |---|---|
//! | `replica.rs` | opening the replica, stepping it and reporting changes |
//! | `inputs.rs`, `transfer.rs` | the handlers for each input |
//! | `ready.rs` | turning each raft-rs `Ready` into effects |
//! | `delivery.rs` | passing committed entries to the state machine |
//! | `writes.rs` | delaying messages until the writes they depend on are durable |
//! | `log.rs`, `term_index.rs`, `format.rs`, `storage.rs`, `fetches.rs` | the log: in memory, on disk, and as raft-rs storage |
//! | `proposals.rs`, `reads.rs` | pending client requests |
//! | `snapshots.rs`, `compaction.rs` | log compaction, and snapshots for followers that are too far behind |
//! | `peers.rs`, `clock.rs`, `state_hash.rs` | checking peers' identities, clocks and state hashes |
//! | `leader_disk.rs`, `disk_space.rs` | detecting slow or nearly full disks |
//! | `stall.rs`, `packet_loss.rs` | giving way when nothing can commit, or large packets don't arrive |
//! | `membership/`, `recovery.rs` | membership changes, and recovery after losing a majority |
//! | `conversion/` | upgrades to a new data format |
//! | `sim_disk.rs` | a disk in memory, for tests and the simulator |
//! | `failpoints.rs` | points at which tests can crash the simulator's or the server's driver |
//! | `mutation.rs` | deliberate bugs, to check that the tests catch them |
//!
//! # Invariants
//!
//! - **Determinism.** The same inputs, times and disk contents yield the same effects. Election timeouts depend only on
//!   the seed, the node and its history. Nothing iterates over a hash map.
//! - **Persist before sending.** Votes, acknowledgements and handshake replies are only sent after [`Input::Persisted`]
//!   confirms the write they depend on. A leader's messages promise nothing, so they are sent immediately.
//! - **Atomic batches.** Replacing the log's tail, compacting the log and installing a snapshot are each one atomic
//!   batch. No other write is in flight while a snapshot replaces the log.
//! - **Entries are applied in order, once.** They are passed to the state machine without gaps, and only when they are
//!   committed and durable on this node. A configuration takes effect in raft-rs first, and is then stored in the same
//!   batch as the applied index.
//! - **Every proposal has one outcome.** Proposals are never forwarded. Each ends in exactly one of: an entry to apply
//!   with [`Committed::proposal`] set, [`Reply::ProposalRefused`], [`Reply::OutcomeUnknown`], or the process exiting.
//! - **Reads are linearizable.** A read is answered once the state machine reaches an index that the leader confirmed
//!   after the read arrived. There are no leases.
//! - **One function decides membership.** An established leader picks one change at a time, with a pure function of its
//!   observations. It never goes below three voters, and never starts a change that the remaining healthy voters could
//!   not finish alone ([`membership`]).
//! - **One conversion counts.** After an upgrade to a new format, clients are served only from the state that the log
//!   names, and only once a majority holds it.
//! - **Queues are bounded.** Every queue has a limit in [`Config`]. Requests over the limit get [`Refused::Busy`].
//! - **Fatal errors are explained.** An unrecoverable error stops the node with a message for the operator
//!   ([`Effect::Stop`], [`OpenError`]).
//!
//! # Example driver
//!
//! This is a complete synchronous driver. A threaded driver would run `Persist` and `Apply` on other threads and report
//! their completion later:
//!
//! ```
//! use lectern_raft::{Config, Disk, Effect, Hello, Input, Replica, bootstrap_log, bootstrap_state, SimDisk};
//!
//! let hello = Hello { cluster_id: "c1".into(), epoch: 1, node: 1, incarnation: "made once".into() };
//! let disk = SimDisk::new();
//! bootstrap_log(&disk, &hello, &[1])?;
//! let applied = bootstrap_state(&disk)?;
//! let logger = slog::Logger::root(slog::Discard, slog::o!());
//! let (mut replica, mut effects) = Replica::open(Config::new(hello), disk.clone(), applied, 7, &logger, 0)?;
//!
//! let mut inputs = vec![Input::Propose { id: 1, data: b"hello".to_vec() }];
//! let mut log = Vec::new();
//! loop {
//!     for effect in effects.drain(..) {
//!         match effect {
//!             Effect::Persist(persist) => {
//!                 disk.write(&persist.batch)?;
//!                 disk.sync()?;
//!                 inputs.push(Input::Persisted(persist.number));
//!             }
//!             Effect::Apply(entries) => {
//!                 inputs.extend(entries.last().map(|last| Input::Applied { index: last.index }));
//!                 log.extend(entries);
//!             }
//!             _ => {} // a cluster of one has nobody to talk to
//!         }
//!     }
//!     if inputs.is_empty() {
//!         break;
//!     }
//!     effects = replica.step(inputs.drain(..), 0);
//! }
//! assert!(log.iter().any(|entry| entry.proposal == Some(1)));
//! assert!(replica.status().ready);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod clock;
mod codec;
mod compaction;
mod conf_state;
mod config;
mod conversion;
mod delivery;
mod disk;
mod disk_space;
mod effect;
mod error;
mod failpoints;
mod fetches;
mod format;
mod hello;
mod history;
mod input;
mod inputs;
mod inspect;
mod leader_disk;
mod log;
pub mod membership;
pub mod mutation;
mod packet_loss;
mod peers;
mod proposals;
mod reads;
mod ready;
mod recovery;
mod replica;
pub mod rng;
mod round_trips;
mod sim_disk;
mod snapshots;
mod stall;
mod state_hash;
mod status;
mod storage;
mod term_index;
mod transfer;
mod writes;

pub use clock::{ClockVerdict, Trust};
pub use codec::{decode_conf_state, decode_message, describe_message, encode_conf_state};
pub use conf_state::members;
pub use config::Config;
pub use conversion::{Mark, Origin, StateReport, UpgradeStage};
pub use disk::{Batch, Disk, DiskError, Op, Record};
pub use effect::{Committed, CommittedKind, Effect, Persist, Refused, Reply, Role, RoleChange};
pub use error::{OpenError, REPLACE_NODE};
pub use failpoints::Failpoint;
pub use hello::{Greeting, Hello, HelloRejection};
pub use history::{Conflict, Histories, History, Run, Sample, Samples, Sighting, begin_run};
pub use input::{Input, RequestId, SnapshotMeta};
pub use inspect::{InspectedEntry, LogView, configuration_change, inspect, inspect_entries};
pub use log::{
    Applied, Identity, bootstrap_log, bootstrap_restored_log, bootstrap_state, load_identity, read_entries,
    require_applied, state_directory,
};
pub use packet_loss::PacketProbe;
pub use raft::eraftpb;
pub use recovery::{Recovery, RecoveryPreview, finish_recovery, preview_recovery, recover};
pub use replica::Replica;
pub use sim_disk::SimDisk;
pub use stall::{COOLDOWN_MS, LINK_SILENCE_MS, LinkReport, Stall, StallCause};
pub use status::{FileObstacle, PeerProgress, PeerStatus, ReplicationMode, Status, StepStatus};

/// A node's ID in the cluster. IDs are never 0 and never reused.
pub type NodeId = u64;

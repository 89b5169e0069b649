//! Node-to-node communication, on a separate listener from client traffic.
//!
//! Each node dials every other node and keeps two connections open to it, each with one ordered stream. The *control*
//! stream carries heartbeats, votes and probes. The *bulk* stream carries entries, which can fill a slow link for
//! seconds.
//!
//! A stream starts with a handshake (`handshake.rs`). Both sides prove that they know the cluster secret. Each side's
//! replica then checks the other's cluster, epoch, incarnation and log position. After the handshake, the reply
//! direction carries only responses to clock probes, never Raft messages.
//!
//! A snapshot uses a separate call. The sender streams its table rows, followed by the file chunks that the receiver is
//! missing.
//!
//! ```text
//! node 1 ── Messages: introduction, proof, raft, raft, clock, … ──► node 2      (node 2's own go on the stream it dials)
//!        ◄─ challenge, welcome, clock, …                        ──
//! ```
//!
//! Invariants:
//! * Unauthenticated data is never trusted, stored or passed to the replica. A caller has a few seconds to
//!   authenticate. Until then it may send only a few bytes (`unproven.rs`) and can't use the connection slots of real
//!   nodes.
//! * Entries use one ordered stream per direction. Spawning a task per message would reorder the messages (trap 22 in
//!   `server/raft/tests/README.md`). A peer's new control stream closes its old streams.
//! * No Raft message is sent before the Welcome, and no received message is stepped before the Hello is accepted.
//! * Nodes with different data formats refuse each other, which Raft treats as a partition.
//! * Every stream failure is reported to the replica as `PeerLost`.

mod dialer;
mod duplicate_process;
mod handshake;
mod hello;
mod history;
mod hub;
mod link_watch;
mod packet_probe;
mod peer_sessions;
mod receive_snapshot;
mod send_queue;
mod send_snapshot;
mod service;
mod unproven;

pub(crate) use dialer::error_to_status;
pub(crate) use handshake::PeerKey;
pub(crate) use hub::{Hub, PeerAddresses};
pub(crate) use service::serve;

/// The maximum frame size. It is far above the largest Raft append message, because a follower could never get past an
/// oversized append (trap 21 in `server/raft/tests/README.md`).
const MAX_FRAME_BYTES: usize = 64 << 20;

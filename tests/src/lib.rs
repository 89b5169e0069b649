//! End to end: the real programs, three server processes on a loopback net of their own, real signals.
//!
//! `cargo test` builds only what a test links; these tests run the programs of the whole workspace, so build them first:
//! `cargo build --release --workspace`, or simply `scripts/test`.

pub mod asker;
pub mod class;
pub mod cluster;
pub mod disk;
pub mod load;
pub mod machine;
pub mod mail_server;
pub mod open_id;
pub mod program;
pub mod proxy;
pub mod pty_suite;
pub mod runners;
mod skip;
pub mod slapd;
pub mod terminal;
pub mod tutored;
pub mod upgrade;
pub mod wait;

pub use asker::Asker;
pub use class::Class;
pub use cluster::Cluster;
pub use program::{Person, Ran};
pub use skip::skip;
pub use slapd::Slapd;
pub use terminal::{Launch, Terminal};

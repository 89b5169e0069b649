//! The harness for end-to-end tests, which run the real programs against real server processes. Each cluster gets its
//! own loopback subnet.
//!
//! Start with `Class`, which sets up a `Cluster` with a course and signed-in users. A `Person` runs a program's
//! subcommands, and a `Terminal` drives its full-screen interface. The programs in `src/bin` are mostly benchmarks and
//! drills.
//!
//! The tests run programs from the whole workspace, so run `cargo test` in its root, or use `scripts/test`.

pub mod asker;
pub mod chaos;
pub mod class;
pub mod cluster;
pub mod disk;
pub mod exam;
pub mod git;
pub mod image;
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
pub use program::{Person, RunResult};
pub use skip::skip;
pub use slapd::Slapd;
pub use terminal::{Launch, Terminal};

//! Runs a program in isolation from the rest of the machine, and stops it at its limits. It knows nothing about tests.
//!
//! A [`Sandbox`] lists what the program can see. Start reading at `process.rs`, which starts bubblewrap and watches it.

mod bubblewrap;
pub(crate) mod capture;
pub(crate) mod cgroup;
pub(crate) mod limits;
pub(crate) mod overlay;
pub(crate) mod process;
mod process_group;
pub mod safe_folder;
mod seccomp;
mod stopwatch;
mod usage;
pub(crate) mod user_ids;

pub use bubblewrap::{Mount, Sandbox};

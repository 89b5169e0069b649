//! Runs Lectern on one machine. `scripts/demo`, `scripts/cluster` and `cargo run` all end up here.
//!
//! Start at `cli`. `cluster` manages the nodes in a folder, `demo` adds the sample course and its class, and `tour`
//! breaks a cluster while `load` keeps submitting. The end-to-end tests create and start their nodes with [`Server`].

mod cli;
mod cluster;
mod daemon;
mod demo;
mod drill;
mod error;
mod files;
mod installation;
mod links;
mod load;
mod network;
mod output;
mod program;
mod server;
mod tour;
mod wait;

pub use cli::main;
pub use error::{Error, Result};
pub use network::Network;
pub use server::Server;

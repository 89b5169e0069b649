//! One node of a Lectern cluster: RocksDB stores, threads around the replica, the transport between nodes, and the gRPC
//! services.
//!
//! `main.rs` reads the configuration and starts things; [`node`] runs the replica and is what the services stand on;
//! [`store`] keeps the log and the state; [`peer`] carries what nodes say to each other; [`tls`] and
//! `listener` decide with whom connections are made at all, and `limits` how many there are; [`backup`] makes backups and clusters from them, and `inspect` shows what a
//! stopped node holds.

pub mod backup;
mod certs;
pub mod cli;
mod clock_source;
pub mod cluster_identity;
pub mod config;
mod descriptors;
pub mod fatal;
mod faults;
pub mod init;
mod inspect;
pub mod join;
pub mod join_token;
mod limits;
mod listener;
pub mod logging;
mod mail;
pub mod metrics;
pub mod node;
pub mod peer;
pub mod recover;
pub mod services;
mod sign_in;
pub mod store;
pub mod subcommand;
mod throttle;
pub mod tls;
pub mod wall_clock;

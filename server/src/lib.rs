//! One node of a Lectern cluster: its storage, the threads that drive the Raft replica, its network transport and its
//! gRPC services.
//!
//! Start with [`node`], which runs the replica. The gRPC handlers in `services` are built on that module. The other
//! main modules are:
//!
//! * `cli` parses the command line, loads the configuration and starts the node.
//! * `setup` turns a machine into the first node of a cluster, or into a further one.
//! * [`store`] keeps the Raft log and the state in RocksDB.
//! * [`peer`] sends and receives messages between nodes.
//! * [`tls`] and `listener` decide which connections are accepted, and `limits` caps the number of connections.
//! * [`backup`] creates backups and restores clusters from them.
//! * [`conversion`] takes an older release's data to this release's format.
//! * `inspect` prints the data of a stopped node.

pub mod backup;
pub mod cli;
mod clock_source;
pub mod cluster_identity;
pub mod config;
pub mod conversion;
mod descriptors;
pub mod fatal;
mod faults;
mod former_cluster;
pub mod identity;
pub mod init;
mod inspect;
pub mod join;
mod limits;
mod listener;
mod load;
pub mod logging;
mod mail;
pub mod metrics;
pub mod node;
mod own_thread;
pub mod peer;
pub mod recover;
pub mod s3;
pub mod search_index;
pub mod services;
mod setup;
pub mod store;
pub mod subcommand;
mod throttle;
pub mod tls;
pub mod wall_clock;
mod warnings;

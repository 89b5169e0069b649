//! Installation code shared by `lectern-server setup` and by the `join` subcommands of nodes, tutors and runners.
//!
//! Start with [`install`], which runs an [`Installer`]. [`JoinTokenText`] is the token that a new machine joins with,
//! and [`WorkerJoin`] redeems it for a tutor or a runner.
//!
//! Invariants:
//! * An installation can be interrupted anywhere and repeated. Files are replaced atomically, and a secret is on disk
//!   before the cluster learns of it.
//! * An existing configuration file is never replaced.
//! * Root only creates folders, and configures and starts units. The service's user writes the files.

pub mod files;
mod install;
mod token;
mod worker;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, TcpListener};

pub use crate::address::host_and_port;
pub use install::{InstallArgs, Installer, Plan, install, read_token};
pub use token::{InvalidJoinToken, JoinTokenText};
pub use worker::WorkerJoin;

/// An error whose message tells the operator what to do.
pub type Error = Box<dyn std::error::Error + Send + Sync>;

/// The result of a step of an installation.
pub type Result<T> = std::result::Result<T, Error>;

/// Returns the default address to listen on. For a host name, that is `::` if such a socket also accepts IPv4.
pub fn any_address(host: &str) -> IpAddr {
    let is_ipv6 = host.parse::<IpAddr>().map_or_else(|_| has_dual_stack(), |address| address.is_ipv6());
    if is_ipv6 { Ipv6Addr::UNSPECIFIED.into() } else { Ipv4Addr::UNSPECIFIED.into() }
}

fn has_dual_stack() -> bool {
    let setting = std::fs::read_to_string("/proc/sys/net/ipv6/bindv6only");
    setting.is_ok_and(|only_ipv6| only_ipv6.trim() == "0") && TcpListener::bind((Ipv6Addr::UNSPECIFIED, 0)).is_ok()
}

/// Quotes a value for a TOML file. The value must not contain control characters.
pub fn toml_string(value: impl std::fmt::Display) -> String {
    format!("\"{}\"", value.to_string().replace('\\', "\\\\").replace('"', "\\\""))
}

/// The files from which `lectern-monitor` reads its credentials and the cluster's addresses, when it runs on the same
/// machine as a node. The node stores them in the folder of its certificate authority (CA).
pub mod local_operator {
    /// The data directory of a node that `setup` or `join` created.
    pub const DATA_DIR: &str = "/var/lib/lectern";
    /// The file in the data directory that says why the node must not start again.
    pub const STOP_REASON: &str = "strayed";
    /// The CA's folder, in the data directory.
    pub const FOLDER: &str = "tls";
    /// The file with the client certificate that identifies an operator.
    pub const CERTIFICATE: &str = "monitor.pem";
    /// The file with the private key of the operator's certificate.
    pub const KEY: &str = "monitor.key";
    /// The file that lists the addresses at which clients reach the cluster's nodes, one per line.
    pub const NODES: &str = "nodes";
}

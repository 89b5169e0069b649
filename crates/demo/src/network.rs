//! The addresses of a cluster on one machine.

use std::fmt;
use std::io::ErrorKind;
use std::net::TcpListener;
use std::path::Path;

use crate::error::{Result, fail};

/// A loopback subnet such as `127.54.3`, in which node N has the address `127.54.3.N`. Each cluster has its own, so
/// that several can run side by side on the standard ports.
#[derive(Clone, Debug)]
pub struct Network(pub String);

impl Network {
    /// Chooses the subnet for a new cluster in `dir`.
    pub(crate) fn for_dir(dir: &Path) -> Self {
        // On macOS the user must add each address, so all clusters share the same few.
        if cfg!(target_os = "macos") {
            return Self("127.0.0".into());
        }
        let hash = crc32c::crc32c(dir.as_os_str().as_encoded_bytes()) >> 1;
        let subnet = |number: u32| Self(format!("127.{}.{}", number % 50 + 50, number / 50 % 254 + 1));
        let is_free = |network: &Self| TcpListener::bind(network.client(1)).is_ok();
        (hash..hash + 100).map(subnet).find(is_free).unwrap_or_else(|| subnet(hash))
    }

    /// Returns a node's IP address.
    pub fn host(&self, node: u64) -> String {
        format!("{self}.{node}")
    }

    /// Returns the address on which a node serves clients.
    pub fn client(&self, node: u64) -> String {
        format!("{self}.{node}:7600")
    }

    /// Returns the address on which a node serves other nodes.
    pub fn peer(&self, node: u64) -> String {
        format!("{self}.{node}:7601")
    }

    /// Returns the address on which a node serves metrics.
    pub fn metrics(&self, node: u64) -> String {
        format!("{self}.{node}:7602")
    }

    /// Returns the lines of `server.toml` that say where a node listens.
    pub fn config(&self, node: u64) -> String {
        format!(
            "client_listen = \"{}\"\npeer_listen = \"{}\"\nmetrics_listen = \"{}\"\n",
            self.client(node),
            self.peer(node),
            self.metrics(node)
        )
    }

    /// Fails if the system lacks a node's address. macOS has only 127.0.0.1 until the user adds more.
    pub(crate) fn require_addresses(&self, nodes: &[u64]) -> Result {
        let is_missing = |host: &String| {
            TcpListener::bind((host.as_str(), 0)).is_err_and(|error| error.kind() == ErrorKind::AddrNotAvailable)
        };
        let missing = nodes.iter().map(|node| self.host(*node)).filter(is_missing);
        let commands: Vec<_> = missing.map(|host| format!("  sudo ifconfig lo0 alias {host}")).collect();
        if commands.is_empty() {
            return Ok(());
        }
        fail(format!(
            "the nodes' addresses are missing. On macOS, add them after each restart:\n{}",
            commands.join("\n")
        ))
    }
}

impl fmt::Display for Network {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_missing_addresses() {
        Network("127.0.0".into()).require_addresses(&[1]).unwrap();
        // RFC 5737 reserves this subnet for documentation, so no machine can listen on it.
        let error = Network("203.0.113".into()).require_addresses(&[2, 3]).unwrap_err().to_string();
        assert!(error.ends_with("alias 203.0.113.2\n  sudo ifconfig lo0 alias 203.0.113.3"), "{error}");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn avoids_subnet_in_use() {
        let dir = tempfile::tempdir().unwrap();
        let first = Network::for_dir(dir.path());
        let _node = TcpListener::bind(first.client(1)).unwrap();
        assert_ne!(Network::for_dir(dir.path()).0, first.0);
    }
}

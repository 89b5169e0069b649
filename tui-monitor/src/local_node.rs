//! When the monitor runs on a node's machine, takes the cluster's addresses and the operator's credentials from that
//! node's data directory.

use std::path::Path;

use lectern_client::setup::local_operator::{CERTIFICATE, DATA_DIR, FOLDER, KEY, NODES, STOP_REASON};
use lectern_frontend::session::{Error, Result};

use crate::cli::Cli;

/// Fills in the connection options that the user left out (node addresses, CA and operator's certificate) from the
/// node's data directory, which is given by `--node-dir`.
///
/// Without `--node-dir`, uses the default directory if it is readable and the user named no cluster or credentials.
pub fn apply(cli: &mut Cli) -> Result<()> {
    let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    let (global, operator) = (&mut cli.global, &mut cli.operator);
    let has_endpoints = !global.endpoints.is_empty() || is_set("LECTERN_ENDPOINTS");
    let has_ca = global.ca.is_some() || is_set("LECTERN_CA");
    let has_profile = global.profile.is_some() || is_set("LECTERN_PROFILE");
    let has_credentials = operator.cert.is_some() || operator.operator_key.is_some();
    let is_chosen = operator.node_dir.is_some();
    if !is_chosen && (has_endpoints || has_ca || has_profile || has_credentials) {
        return Ok(());
    }
    let folder = operator.node_dir.get_or_insert_with(|| DATA_DIR.into()).join(FOLDER);
    let nodes = match std::fs::read_to_string(folder.join(NODES)) {
        Ok(nodes) => nodes,
        Err(error) if is_chosen => return Err(Error::io(folder.join(NODES), error)),
        Err(_) => return Ok(()),
    };
    if !has_endpoints {
        global.endpoints = nodes.lines().map(str::to_owned).collect();
    }
    if !has_ca {
        global.ca = Some(folder.join("ca.pem"));
    }
    if !has_credentials {
        (operator.cert, operator.key) = (Some(folder.join(CERTIFICATE)), Some(folder.join(KEY)));
    }
    Ok(())
}

/// What a node's data directory shows, even while the node is stopped.
#[derive(Debug, Default)]
pub struct LocalNode {
    /// Why the node has stopped for good, if it has.
    pub stop_reason: Option<String>,
    /// The free space on the directory's disk.
    pub free_bytes: Option<u64>,
}

/// Inspects the node that [`apply`] chose. Finds nothing if this machine has none.
pub fn inspect(cli: &Cli) -> LocalNode {
    let Some(dir) = &cli.operator.node_dir else { return LocalNode::default() };
    LocalNode { stop_reason: std::fs::read_to_string(dir.join(STOP_REASON)).ok(), free_bytes: free_bytes(dir) }
}

#[cfg(unix)]
fn free_bytes(dir: &Path) -> Option<u64> {
    let disk = rustix::fs::statvfs(dir).ok()?;
    Some(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Nodes run only on Unix.
#[cfg(not(unix))]
fn free_bytes(_dir: &Path) -> Option<u64> {
    None
}

//! Bootstraps a cluster: creates its genesis, and initializes each initial node's log from the genesis.
//!
//! All initial nodes start from an identical snapshot at index 1, which contains only the Raft configuration (trap 2 in
//! `server/raft/tests/README.md`). The first leader builds the cluster's first command from the genesis. That command
//! creates the first admin.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_raft::{Identity, NodeId, OpenError};
use serde::{Deserialize, Serialize};

use crate::cluster_identity::ClusterKeys;
use crate::config::is_address;
use crate::services::secrets::{self, NoRandomness};
use crate::store::{Caches, DiskProblem, NodeDisk};

const GENESIS_FORMAT: u32 = 1;
pub(crate) const FIRST_EPOCH: u64 = 1;
/// The default member of a single-node cluster on this machine, in `--member` syntax.
pub(crate) const DEFAULT_MEMBER: &str = "1=127.0.0.1:7601,127.0.0.1:7600";

/// A cluster's initial configuration, identical on every initial node. It contains the cluster secret, so only
/// operators should be able to read it.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct Genesis {
    /// The file format version, currently 1.
    pub format: u32,
    /// The cluster's id, a ULID.
    pub cluster_id: String,
    /// The initial voters.
    pub members: Vec<GenesisMember>,
    /// The first admin's username.
    pub admin_username: String,
    /// The BLAKE3 hash of the first admin's one-time code, in hexadecimal.
    pub admin_code_hash: String,
    /// The secret shared by the cluster's nodes. `None` for clusters created before this field was added.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_secret: Option<ClusterSecret>,
}

/// The cluster secret: 32 random bytes in hexadecimal. The `Debug` output omits the value.
#[derive(Clone, Serialize, Deserialize, PartialEq, Eq)]
#[serde(transparent)]
pub struct ClusterSecret(String);

impl ClusterSecret {
    fn new() -> Result<Self, NoRandomness> {
        let mut bytes = [0; blake3::OUT_LEN];
        getrandom::fill(&mut bytes)?;
        Ok(Self(lectern_lms::to_hex(bytes)))
    }

    fn bytes(&self) -> Option<Vec<u8>> {
        lectern_lms::from_hex(&self.0).filter(|bytes| bytes.len() == blake3::OUT_LEN)
    }
}

impl std::fmt::Debug for ClusterSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ClusterSecret")
    }
}

/// One of the cluster's initial voters.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct GenesisMember {
    /// The node's id.
    pub node: NodeId,
    /// The address for peers.
    pub peer_address: String,
    /// The address for clients.
    pub client_address: String,
}

/// An error while bootstrapping a cluster or a node.
#[derive(Debug, thiserror::Error)]
pub enum InitError {
    /// The member list or the admin's username is invalid.
    #[error("{0}")]
    Members(String),
    /// The genesis file cannot be used.
    #[error(
        "cannot use the genesis file {path}: {problem}. It is the same on all nodes that the cluster was created with, \
         and contains the cluster's secret: copy it from the data directory of another such node, or use the file that \
         `lectern-server init` wrote"
    )]
    Genesis {
        /// The file's path.
        path: String,
        /// The reason why the file cannot be used.
        problem: String,
    },
    /// The response that the node saved when it joined (`joined.json`) cannot be used.
    #[error(
        "cannot use {path}, which describes the cluster that this node joined: {problem}; empty the data directory, \
         and let the node join again"
    )]
    Joined {
        /// The file's path.
        path: String,
        /// The reason why the file cannot be used.
        problem: String,
    },
    /// The data directory contains neither `genesis.json` nor `joined.json`.
    #[error(
        "{0} contains neither genesis.json nor joined.json, so the cluster's secret is missing. If the cluster was \
         created with this node, copy genesis.json from the data directory of another such node. If the node joined \
         later, empty the data directory, and let it join again"
    )]
    NoClusterIdentity(String),
    /// The system's random number generator failed.
    #[error(transparent)]
    Random(#[from] NoRandomness),
    /// The node's storage could not be opened or initialized.
    #[error(transparent)]
    Disk(#[from] DiskProblem),
}

impl Genesis {
    /// Creates the genesis of a new cluster. Also returns the first admin's one-time code, which is not stored
    /// anywhere.
    pub fn new(members: Vec<GenesisMember>, admin_username: &str) -> Result<(Self, String), InitError> {
        check_members(&members)?;
        if admin_username.is_empty() {
            return Err(InitError::Members("the first admin needs a username; give --admin NAME".into()));
        }
        let code = secrets::new_code()?;
        let genesis = Self {
            format: GENESIS_FORMAT,
            cluster_id: ulid::Ulid::generate().to_string(),
            members,
            admin_username: admin_username.into(),
            admin_code_hash: lectern_lms::to_hex(&code.id),
            cluster_secret: Some(ClusterSecret::new()?),
        };
        Ok((genesis, code.text))
    }

    /// Reads and validates a genesis file.
    pub fn load(path: &Path) -> Result<Self, InitError> {
        let problem = |problem: String| InitError::Genesis { path: path.display().to_string(), problem };
        let text = std::fs::read_to_string(path).map_err(|error| problem(error.to_string()))?;
        if text.trim().is_empty() {
            return Err(problem("it is empty".into()));
        }
        let genesis: Self = serde_json::from_str(&text).map_err(|error| problem(error.to_string()))?;
        if genesis.format != GENESIS_FORMAT {
            return Err(problem(format!(
                "its format is {}, but this program only knows {GENESIS_FORMAT}",
                genesis.format
            )));
        }
        if genesis.code_hash().is_none() {
            return Err(problem("its admin_code_hash is not 32 bytes in hexadecimal".into()));
        }
        if genesis.cluster_secret.as_ref().is_some_and(|secret| secret.bytes().is_none()) {
            return Err(problem("its cluster_secret is not 32 bytes in hexadecimal".into()));
        }
        check_members(&genesis.members)?;
        Ok(genesis)
    }

    /// Serializes the genesis as the contents of `genesis.json`.
    pub fn to_json(&self) -> String {
        let mut text = serde_json::to_string_pretty(self).expect("the genesis serializes to JSON");
        text.push('\n');
        text
    }

    /// Returns the BLAKE3 hash of the first admin's code, or `None` if the stored hash is malformed.
    pub fn code_hash(&self) -> Option<Vec<u8>> {
        lectern_lms::from_hex(&self.admin_code_hash).filter(|hash| hash.len() == blake3::OUT_LEN)
    }

    /// Returns the keys that nodes use to authenticate each other. If the cluster has no secret, the keys are derived
    /// from the hash of the first admin's code. That hash can serve as a secret, because only the nodes know it.
    pub fn keys(&self) -> ClusterKeys {
        let secret = self.cluster_secret.as_ref().and_then(ClusterSecret::bytes);
        ClusterKeys::new(&self.cluster_id, secret.unwrap_or_else(|| self.admin_code_hash.clone().into_bytes()))
    }

    /// Returns the members, keyed by node id.
    pub fn by_node(&self) -> BTreeMap<NodeId, &GenesisMember> {
        self.members.iter().map(|member| (member.node, member)).collect()
    }
}

/// Initializes `data_dir` for one of the members in the genesis. Fails if the directory already contains a node.
pub fn bootstrap_node(genesis: &Genesis, node: NodeId, data_dir: &Path) -> Result<(), InitError> {
    if !genesis.by_node().contains_key(&node) {
        return Err(InitError::Members(format!("node {node} is not a member of the genesis")));
    }
    bootstrap_disk(&NodeDisk::open(data_dir, &Caches::new(8 << 20, 8 << 20))?, genesis, node).map_err(InitError::from)
}

fn bootstrap_disk(disk: &NodeDisk, genesis: &Genesis, node: NodeId) -> Result<(), DiskProblem> {
    if let Some(existing) = disk.identity.clone() {
        return Err(OpenError::AlreadyBootstrapped(existing).into());
    }
    let identity = Identity {
        cluster_id: genesis.cluster_id.clone(),
        epoch: FIRST_EPOCH,
        node,
        incarnation: ulid::Ulid::generate().to_string(),
    };
    let voters: Vec<NodeId> = genesis.by_node().into_keys().collect();
    disk.data.write_file(&disk.data.genesis(), genesis.to_json().as_bytes())?;
    lectern_client::setup::files::step_done("genesis.json");
    // Initialize the log last, because the log marks the directory as belonging to this node.
    Ok(lectern_raft::bootstrap_log(&disk.log, &identity, &voters)?)
}

/// Parses a `--member` argument of the form `N=HOST:PEERPORT,HOST:CLIENTPORT`.
pub fn parse_member(text: &str) -> Result<GenesisMember, String> {
    let format_error =
        || format!("`{text}` is not N=HOST:PEERPORT,HOST:CLIENTPORT, such as 1=127.0.5.1:7601,127.0.5.1:7600");
    let (node, addresses) = text.split_once('=').ok_or_else(format_error)?;
    let (peer_address, client_address) = addresses.split_once(',').ok_or_else(format_error)?;
    let node = node.trim().parse().map_err(|_| format_error())?;
    if !is_address(peer_address) || !is_address(client_address) {
        return Err(format_error());
    }
    Ok(GenesisMember { node, peer_address: peer_address.into(), client_address: client_address.into() })
}

fn check_members(members: &[GenesisMember]) -> Result<(), InitError> {
    let refuse = |problem: String| Err(InitError::Members(problem));
    if members.is_empty() {
        return refuse("a cluster needs at least one --member".into());
    }
    let mut addresses = BTreeMap::new();
    let mut nodes = BTreeSet::new();
    for member in members {
        if member.node == 0 {
            return refuse("0 is not a node's number; start with 1".into());
        }
        if !nodes.insert(member.node) {
            return refuse(format!("node {} is named twice", member.node));
        }
        for address in [&member.peer_address, &member.client_address] {
            if let Some(other) = addresses.insert(address.clone(), member.node) {
                return refuse(format!("nodes {other} and {} have the same address {address}", member.node));
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::DataDir;

    fn members(count: u64) -> Vec<GenesisMember> {
        (1..=count).map(|n| parse_member(&format!("{n}=127.0.5.{n}:7601,127.0.5.{n}:7600")).unwrap()).collect()
    }

    #[test]
    fn genesis_round_trips_and_does_not_contain_admin_code() {
        let temp = tempfile::tempdir().unwrap();
        let (genesis, code) = Genesis::new(members(3), "root").unwrap();
        let path = temp.path().join("genesis.json");
        std::fs::write(&path, genesis.to_json()).unwrap();
        assert_eq!(Genesis::load(&path).unwrap(), genesis);
        assert_eq!(genesis.code_hash().unwrap(), secrets::code_hash(&code));
        assert!(!genesis.to_json().contains(&code));
        assert_eq!(code.len(), 19);
    }

    #[test]
    fn keys_differ_between_clusters() {
        let (genesis, _) = Genesis::new(members(3), "root").unwrap();
        let (other, _) = Genesis::new(members(3), "root").unwrap();
        assert_ne!(genesis.keys(), other.keys());
        let secret = genesis.cluster_secret.clone().unwrap();
        assert!(!format!("{genesis:?}").contains(&secret.0), "a secret is not logged");
        let same_secret = Genesis { cluster_secret: Some(secret), ..other };
        assert_ne!(genesis.keys(), same_secret.keys());
    }

    #[test]
    fn loads_genesis_without_cluster_secret() {
        let temp = tempfile::tempdir().unwrap();
        let (genesis, _) = Genesis::new(members(3), "root").unwrap();
        let old = Genesis { cluster_secret: None, ..genesis.clone() };
        assert!(!old.to_json().contains("cluster_secret"));
        let path = temp.path().join("genesis.json");
        std::fs::write(&path, old.to_json()).unwrap();
        let loaded = Genesis::load(&path).unwrap();
        assert_eq!(loaded.keys(), old.keys());
        assert_ne!(loaded.keys(), genesis.keys());
        let broken = Genesis { cluster_secret: Some(ClusterSecret("abc".into())), ..genesis };
        std::fs::write(&path, broken.to_json()).unwrap();
        assert!(Genesis::load(&path).unwrap_err().to_string().contains("cluster_secret"));
    }

    #[test]
    fn genesis_file_is_private_to_owner() {
        use std::os::unix::fs::PermissionsExt as _;
        let temp = tempfile::tempdir().unwrap();
        let (genesis, _) = Genesis::new(members(1), "root").unwrap();
        bootstrap_node(&genesis, 1, temp.path()).unwrap();
        let data = DataDir::lock(temp.path()).unwrap();
        let mode = std::fs::metadata(data.genesis()).unwrap().permissions().mode();
        assert_eq!(mode & 0o077, 0, "{mode:o}");
    }

    #[test]
    fn node_cannot_be_bootstrapped_twice() {
        let temp = tempfile::tempdir().unwrap();
        let (genesis, _) = Genesis::new(members(3), "root").unwrap();
        bootstrap_node(&genesis, 2, temp.path()).unwrap();
        assert!(matches!(
            bootstrap_node(&genesis, 2, temp.path()),
            Err(InitError::Disk(DiskProblem::Log(OpenError::AlreadyBootstrapped(identity)))) if identity.node == 2
        ));
        assert!(matches!(bootstrap_node(&genesis, 4, temp.path()), Err(InitError::Members(_))));
    }

    #[test]
    fn rejects_invalid_members() {
        for text in ["", "1", "x=a:1,b:2", "1=a:1", "1=a,b:2", "1=:1,b:2", "1=a:1,b:99999"] {
            assert!(parse_member(text).is_err(), "{text}");
        }
        let twice = [members(1), members(1)].concat();
        let zero = vec![GenesisMember { node: 0, ..members(1).remove(0) }];
        let same_address = vec![members(1).remove(0), GenesisMember { node: 2, ..members(1).remove(0) }];
        for wrong in [vec![], twice, zero, same_address] {
            assert!(Genesis::new(wrong.clone(), "root").is_err(), "{wrong:?}");
        }
    }
}

//! Identifies the cluster that a node belongs to, and derives keys from the cluster's secret.
//!
//! An initial member stores the genesis in its data directory. A node that joined later stores the cluster's join
//! response instead. Both files contain the secret, so only their owner can read them.

use std::collections::BTreeMap;
use std::path::Path;

use lectern_raft::NodeId;
use lectern_rpc::proof::Prover;
use lectern_rpc::receipt::SigningKey;
use serde::{Deserialize, Serialize};

use crate::init::{Genesis, InitError};
use crate::node::Member;
use crate::store::{DataDir, DataDirError};

const JOINED_FORMAT: u32 = 1;

/// Context strings for key derivation, one for each use.
const FORWARDING_CONTEXT: &str = "lectern 2026-11 proof of a forwarded client's address";
const PEER_CONTEXT: &str = "lectern 2026-11 proof between nodes";
const OPERATOR_CONTEXT: &str = "lectern 2026-11 proof of an operator's name";
const RECEIPT_CONTEXT: &str = "lectern 2026-11 keys that sign receipts";

/// A node's stored record of its cluster: the id, the secret and the members' addresses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClusterIdentity {
    /// The node is one of the cluster's initial members.
    Founded(Genesis),
    /// The node joined an existing cluster.
    Joined(Joined),
}

/// The cluster's response to a joining node, as stored in the node's data directory.
#[derive(Clone, Serialize, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct Joined {
    /// The version of the file format, currently 1.
    pub format: u32,
    /// The id of the cluster.
    pub cluster_id: String,
    /// The node's number.
    pub node: NodeId,
    /// The cluster's other members at the time this node joined.
    pub members: Vec<JoinedMember>,
    /// The secret that only nodes of this cluster know, in hexadecimal.
    pub cluster_secret: String,
}

/// A cluster member listed in the join response.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct JoinedMember {
    /// The member's node number.
    pub node: NodeId,
    /// The address for peers.
    pub peer_address: String,
    /// The address for clients.
    pub client_address: String,
}

impl std::fmt::Debug for Joined {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Joined").field("cluster_id", &self.cluster_id).field("node", &self.node).finish_non_exhaustive()
    }
}

impl Joined {
    /// Creates the record from the fields of a join response.
    pub fn new(cluster_id: String, node: NodeId, members: Vec<JoinedMember>, secret: &[u8]) -> Self {
        Self { format: JOINED_FORMAT, cluster_id, node, members, cluster_secret: lectern_lms::to_hex(secret) }
    }

    /// Serializes the record for its file in the data directory.
    pub fn to_json(&self) -> String {
        let mut text = serde_json::to_string_pretty(self).expect("the identity serializes to JSON");
        text.push('\n');
        text
    }

    fn load(path: &Path) -> Result<Self, InitError> {
        let problem = |problem: String| InitError::Joined { path: path.display().to_string(), problem };
        let text = std::fs::read_to_string(path).map_err(|error| problem(error.to_string()))?;
        if text.trim().is_empty() {
            return Err(problem("it is empty".into()));
        }
        let joined: Self = serde_json::from_str(&text).map_err(|error| problem(error.to_string()))?;
        if joined.format != JOINED_FORMAT {
            return Err(problem(format!(
                "its format is {}, but this program only knows {JOINED_FORMAT}",
                joined.format
            )));
        }
        if lectern_lms::from_hex(&joined.cluster_secret).is_none_or(|secret| secret.is_empty()) {
            return Err(problem("its cluster_secret is not hexadecimal".into()));
        }
        Ok(joined)
    }
}

impl ClusterIdentity {
    /// Loads the identity from a data directory. A join record takes precedence over a genesis.
    pub fn load(data: &DataDir) -> Result<Self, InitError> {
        if data.joined().exists() {
            return Joined::load(&data.joined()).map(Self::Joined);
        }
        if !data.genesis().exists() {
            return Err(InitError::NoClusterIdentity(data.root().display().to_string()));
        }
        Genesis::load(&data.genesis()).map(Self::Founded)
    }

    /// Returns the cluster's keys, which nodes use to authenticate each other.
    pub fn keys(&self) -> ClusterKeys {
        match self {
            Self::Founded(genesis) => genesis.keys(),
            Self::Joined(joined) => {
                ClusterKeys::new(&joined.cluster_id, lectern_lms::from_hex(&joined.cluster_secret).unwrap_or_default())
            }
        }
    }

    /// Returns the genesis, or `None` if this node joined later.
    pub fn genesis(self) -> Option<Genesis> {
        match self {
            Self::Founded(genesis) => Some(genesis),
            Self::Joined(_) => None,
        }
    }

    /// Returns the addresses that the members had when this node was created or when it joined. The roster holds any
    /// newer addresses that the nodes have reported since.
    pub(crate) fn members(&self) -> BTreeMap<NodeId, Member> {
        let member = |peer: &str, client: &str| Member {
            peer_address: peer.to_owned(),
            client_address: client.to_owned(),
            ..Member::default()
        };
        match self {
            Self::Founded(genesis) => {
                let initial_members = genesis.members.iter();
                initial_members.map(|it| (it.node, member(&it.peer_address, &it.client_address))).collect()
            }
            Self::Joined(joined) => {
                let known_members = joined.members.iter();
                known_members.map(|it| (it.node, member(&it.peer_address, &it.client_address))).collect()
            }
        }
    }
}

/// Holds the cluster's secret and derives keys from it. The `Debug` output omits the secret.
#[derive(Clone, PartialEq, Eq)]
pub struct ClusterKeys {
    cluster_id: String,
    secret: Vec<u8>,
}

impl ClusterKeys {
    /// Creates the keys from a cluster's id and secret.
    pub fn new(cluster_id: &str, secret: Vec<u8>) -> Self {
        Self { cluster_id: cluster_id.into(), secret }
    }

    /// Returns the cluster's secret. It must only be sent to a joining node.
    pub fn secret(&self) -> &[u8] {
        &self.secret
    }

    /// Returns the key used when one node forwards a call to another. The key authenticates the original caller and
    /// that caller's address.
    pub fn forwarding_key(&self) -> [u8; blake3::KEY_LEN] {
        self.derive(FORWARDING_CONTEXT)
    }

    /// Returns the key that nodes use to prove to each other that they belong to this cluster.
    pub fn peer_key(&self) -> [u8; blake3::KEY_LEN] {
        self.derive(PEER_CONTEXT)
    }

    /// Returns the key that authenticates operators in a cluster without TLS. Anyone who can read a node's files has
    /// this key.
    pub fn operator_prover(&self) -> Prover {
        Prover::new(self.derive(OPERATOR_CONTEXT))
    }

    /// Derives the key that signs receipts. The state stores `salt` together with the public key.
    pub fn receipt_key(&self, salt: &[u8]) -> SigningKey {
        SigningKey::from_seed(blake3::keyed_hash(&self.derive(RECEIPT_CONTEXT), salt).as_bytes())
    }

    /// Derives a key for the given context from the cluster's id and secret.
    pub fn derive(&self, context: &str) -> [u8; blake3::KEY_LEN] {
        let mut hasher = blake3::Hasher::new_derive_key(context);
        hasher.update(self.cluster_id.as_bytes()).update(&self.secret);
        *hasher.finalize().as_bytes()
    }
}

impl std::fmt::Debug for ClusterKeys {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ClusterKeys")
    }
}

/// Writes the operator key to its file in the data directory, unless the file is up to date.
pub fn write_operator_key(data: &DataDir, keys: &ClusterKeys) -> Result<(), DataDirError> {
    let text = format!("{}\n", keys.operator_prover().to_hex());
    if std::fs::read_to_string(data.operator_key()).is_ok_and(|existing| existing == text) {
        return Ok(());
    }
    data.write_file(&data.operator_key(), text.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::init::parse_member;

    #[test]
    fn joined_node_has_same_keys_as_initial_member() {
        let temp = tempfile::tempdir().unwrap();
        let data = DataDir::lock(temp.path()).unwrap();
        let members = vec![parse_member("1=127.0.5.1:7601,127.0.5.1:7600").unwrap()];
        let (genesis, _) = Genesis::new(members, "root").unwrap();
        let initial = ClusterIdentity::Founded(genesis.clone());
        let member =
            JoinedMember { node: 1, peer_address: "127.0.5.1:7601".into(), client_address: "127.0.5.1:7600".into() };
        let joined = Joined::new(genesis.cluster_id.clone(), 4, vec![member], initial.keys().secret());
        data.write_file(&data.joined(), joined.to_json().as_bytes()).unwrap();
        let loaded = ClusterIdentity::load(&data).unwrap();
        assert_eq!(loaded, ClusterIdentity::Joined(joined.clone()));
        assert_eq!((loaded.keys(), loaded.members()), (initial.keys(), initial.members()));
        assert!(!format!("{joined:?} {:?}", loaded.keys()).contains(&joined.cluster_secret), "a secret is not logged");
        let damaged = Joined { cluster_secret: "x".into(), ..joined };
        data.write_file(&data.joined(), damaged.to_json().as_bytes()).unwrap();
        assert!(ClusterIdentity::load(&data).unwrap_err().to_string().contains("cluster_secret"));
    }

    #[test]
    fn operator_key_file_is_owner_only() {
        use std::os::unix::fs::PermissionsExt as _;
        let temp = tempfile::tempdir().unwrap();
        let data = DataDir::lock(temp.path()).unwrap();
        let keys = ClusterKeys::new("c", vec![7; 32]);
        write_operator_key(&data, &keys).unwrap();
        write_operator_key(&data, &keys).unwrap();
        assert_eq!(std::fs::metadata(data.operator_key()).unwrap().permissions().mode() & 0o077, 0);
        let text = std::fs::read_to_string(data.operator_key()).unwrap();
        assert_eq!(Prover::from_hex(&text).unwrap().to_hex(), keys.operator_prover().to_hex());
        assert_ne!(keys.operator_prover().to_hex(), Prover::new(keys.forwarding_key()).to_hex());
    }
}

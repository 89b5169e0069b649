//! Remembers the cluster that `recover` or `restore` gave up, and checks whether it still runs.
//!
//! Both commands assume that the old quorum is gone. If it was only out of reach, there are two histories. The old
//! nodes are asked for their status as any client would, which needs no secret and works with every release.

use std::path::Path;
use std::time::Duration;
use std::{fs, io};

use lectern_client::setup::local_operator;
use lectern_client::{Client, ClientOptions, Trust};
use lectern_proto::v1::{GetStatusResponse, MemberStanding};
use lectern_tls::{Fingerprint, read_certificates};
use serde::{Deserialize, Serialize};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use crate::node::Members;
use crate::store::{AUTHORITY_FILE, DataDir, DataDirError};
use crate::subcommand::print_warning;
use crate::wall_clock;

pub(crate) const RECORD_FILE: &str = "former-cluster.json";
const ASK_TIMEOUT: Duration = Duration::from_secs(3);

/// The cluster that a node was recovered or restored from.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub(crate) struct FormerCluster {
    pub(crate) cluster_id: String,
    pub(crate) epoch: u64,
    /// The last of its entries that this node has.
    pub(crate) shared_index: u64,
    /// Its members' addresses for clients.
    pub(crate) addresses: Vec<String>,
    /// The fingerprint of its CA. `None` without TLS, or if an older release didn't record it.
    pub(crate) authority: Option<String>,
    pub(crate) left_at_ms: i64,
    /// Whether the restore was meant to run beside it.
    pub(crate) is_drill: bool,
    /// Whether this node has stopped because that cluster had a quorum.
    pub(crate) has_yielded: bool,
}

/// A node of the former cluster that is in contact with a majority of its voters.
pub(crate) struct Quorum {
    pub(crate) node: u64,
    pub(crate) address: String,
    pub(crate) epoch: u64,
    pub(crate) last_index: u64,
    pub(crate) has_leader: bool,
}

impl FormerCluster {
    pub(crate) fn new(cluster_id: &str, epoch: u64, shared_index: u64, addresses: Vec<String>) -> Self {
        let left_at_ms = wall_clock::system_ms();
        Self { cluster_id: cluster_id.into(), epoch, shared_index, addresses, left_at_ms, ..Self::default() }
    }

    pub(crate) fn load(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&fs::read(data_dir.join(RECORD_FILE)).ok()?).ok()
    }

    pub(crate) fn save(&self, data: &DataDir) -> Result<(), DataDirError> {
        let json = serde_json::to_vec_pretty(self).expect("the record serializes to JSON");
        data.write_file(&data.root().join(RECORD_FILE), &json)
    }

    /// Asks all members at once, and returns the first that has a quorum.
    pub(crate) async fn find_quorum(&self) -> Option<Quorum> {
        let authority = self.authority.as_ref().and_then(|text| text.parse().ok());
        let mut answers = JoinSet::new();
        for address in &self.addresses {
            answers.spawn(ask(address.clone(), authority));
        }

        while let Some(answer) = answers.join_next().await {
            if let Ok(Some(status)) = answer
                && status.cluster_id == self.cluster_id
                && let Some(quorum) = Quorum::of(status)
            {
                return Some(quorum);
            }
        }
        None
    }

    /// Returns true if most members accept connections. Without the CA, nothing more can be learned about them.
    async fn is_majority_listening(&self) -> bool {
        let mut attempts = JoinSet::new();
        for address in &self.addresses {
            attempts.spawn(tokio::time::timeout(ASK_TIMEOUT, TcpStream::connect(address.clone())));
        }

        let results = attempts.join_all().await;
        results.iter().filter(|result| matches!(result, Ok(Ok(_)))).count() * 2 > self.addresses.len()
    }

    /// Warns the operator if the cluster still has a quorum.
    pub(crate) fn warn_if_running(&self) -> io::Result<()> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let quorum = runtime.block_on(self.find_quorum());
        let may_run = quorum.is_none() && self.authority.is_none() && runtime.block_on(self.is_majority_listening());
        // Don't wait for a name lookup that has timed out.
        runtime.shutdown_background();

        if let Some(Quorum { node, address, last_index, .. }) = quorum {
            print_warning(&format!(
                "a majority of the old cluster is still running.\n\
                 Node {node} ({address}) is at entry {last_index}, and this copy has its entries up to {}.\n\
                 A recovered or restored node stops when it meets that majority.\n\
                 To bring this machine back, let it join instead: `lectern-server join --help`.\n",
                self.shared_index
            ));
        } else if may_run {
            print_warning(&format!(
                "a majority of the old cluster's addresses still answers ({}). Stop those nodes before you start this \
                 one, or let this machine join them instead.",
                self.addresses.join(", ")
            ));
        }
        Ok(())
    }
}

impl Quorum {
    fn of(status: GetStatusResponse) -> Option<Self> {
        let own = status.self_?;
        let membership = status.membership?;

        let voters: Vec<_> = membership.members.iter().filter(|it| it.standing() == MemberStanding::Voter).collect();
        let is_connected = |number: u64| status.nodes.iter().any(|node| node.node_id == number && node.reachable);
        if voters.iter().filter(|voter| is_connected(voter.node_id)).count() * 2 <= voters.len() {
            return None;
        }

        Some(Self {
            node: own.node_id,
            address: own.client_address,
            epoch: membership.epoch,
            last_index: own.applied_index,
            has_leader: status.leader_id != 0,
        })
    }
}

async fn ask(address: String, authority: Option<Fingerprint>) -> Option<GetStatusResponse> {
    let trust = authority.map_or(Trust::Loopback, Trust::Fingerprint);
    let client = Client::connect(ClientOptions { trust, ..ClientOptions::new([address]) }).ok()?;

    tokio::time::timeout(ASK_TIMEOUT, client.status()).await.ok()?.ok()
}

pub(crate) fn client_addresses(members: &Members) -> Vec<String> {
    let addresses = members.present().into_values().map(|(_, member)| member.client_address);
    addresses.filter(|address| !address.is_empty()).collect()
}

/// Records the fingerprint of the node's CA, unless it is unchanged.
pub(crate) fn save_authority(data: &DataDir, authority: Fingerprint) -> Result<(), DataDirError> {
    let text = authority.to_string();
    if fs::read_to_string(data.root().join(AUTHORITY_FILE)).is_ok_and(|saved| saved == text) {
        return Ok(());
    }
    data.write_file(&data.root().join(AUTHORITY_FILE), text.as_bytes())
}

/// Returns the fingerprint of the CA of the node in `data_dir`. Without a record, that is the CA that `setup` created.
pub(crate) fn saved_authority(data_dir: &Path) -> Option<String> {
    fs::read_to_string(data_dir.join(AUTHORITY_FILE)).ok().or_else(|| {
        let certificates = read_certificates(&data_dir.join(local_operator::FOLDER).join("ca.pem")).ok()?;
        Some(Fingerprint::of(certificates.first()?).to_string())
    })
}

//! A profile's record of its cluster: the addresses, the trust settings and the cluster ids.

use std::path::{Path, PathBuf};

use lectern_proto::v1;
use lectern_tls::Trust;
use serde::{Deserialize, Serialize};

use crate::ClientError;
use crate::address::resolve_trust;

/// A saved connection to a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    /// Node addresses, in the order they are tried. The address that the user entered is saved at the front of the
    /// list.
    #[serde(default)]
    pub endpoints: Vec<String>,
    /// The SHA-256 fingerprint of the cluster's certificate authority (CA), in lower-case hexadecimal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fingerprint: Option<String>,
    /// The path of a file with the cluster's CA certificates. An alternative to `fingerprint`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// The id that the cluster reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_id: Option<String>,
    /// The ids of the clusters that this one was restored from, oldest first. Only includes clusters that this profile
    /// was connected to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub predecessor_ids: Vec<String>,
    /// The public keys that verify the cluster's receipts, in hexadecimal. Keys are never removed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub receipt_keys: Vec<String>,
}

impl Profile {
    /// Returns how to authenticate the cluster. Reads the CA file if the profile has one.
    pub fn trust(&self) -> Result<Trust, ClientError> {
        match (&self.fingerprint, &self.ca) {
            (Some(digits), _) => {
                let damaged = || {
                    ClientError::usage(format!("the profile's fingerprint {digits:?} is damaged; run `connect` again"))
                };
                Ok(Trust::Fingerprint(digits.parse().map_err(|_| damaged())?))
            }
            (None, Some(file)) => read_authorities(file),
            (None, None) => Ok(Trust::Loopback),
        }
    }

    /// Returns true if both profiles are for the same cluster. Any node can claim any cluster id, so the CA must match
    /// too.
    pub(super) fn is_same_cluster(&self, other: &Self) -> bool {
        (&self.cluster_id, &self.fingerprint, &self.ca) == (&other.cluster_id, &other.fingerprint, &other.ca)
    }

    /// Copies state from the profile that this one replaces.
    ///
    /// Keeps the receipt keys and the earlier cluster ids if both profiles are for the same cluster, or if the new
    /// cluster was restored from a backup of the previous one. The earlier ids ensure that users still own their
    /// locally saved work.
    pub(super) fn inherit_from(&mut self, previous: &Self, predecessor_ids: &[String]) {
        if previous.is_same_cluster(self) {
            self.receipt_keys.clone_from(&previous.receipt_keys);
        }
        if previous.cluster_id == self.cluster_id {
            self.predecessor_ids.clone_from(&previous.predecessor_ids);
        } else if previous.cluster_ids().last().is_some_and(|oldest| predecessor_ids.contains(oldest)) {
            self.predecessor_ids = previous.predecessor_ids.iter().chain(&previous.cluster_id).cloned().collect();
            // The restored cluster doesn't know the keys that were created after its backup.
            self.receipt_keys.clone_from(&previous.receipt_keys);
        }
    }

    /// Returns the cluster's id, followed by its predecessors' ids, newest first.
    pub(super) fn cluster_ids(&self) -> impl Iterator<Item = &String> {
        self.cluster_id.iter().chain(self.predecessor_ids.iter().rev())
    }
}

/// The ids that a cluster reports in its status.
#[derive(Clone, Copy, Debug)]
pub struct ClusterIds<'a> {
    /// The cluster's id. Empty if it didn't report one.
    pub id: &'a str,
    /// The ids of the clusters whose backups this cluster was restored from.
    pub predecessors: &'a [String],
}

impl<'a> From<&'a str> for ClusterIds<'a> {
    fn from(id: &'a str) -> Self {
        Self { id, predecessors: &[] }
    }
}

impl<'a> From<&'a v1::GetStatusResponse> for ClusterIds<'a> {
    fn from(status: &'a v1::GetStatusResponse) -> Self {
        Self { id: &status.cluster_id, predecessors: &status.predecessor_ids }
    }
}

/// How to authenticate a cluster, in a form that can be saved in a profile.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterTrust {
    /// The trusted certificate authority (CA), if any.
    pub trust: Trust,
    /// The path of the CA file, if `trust` was loaded from one.
    pub ca: Option<PathBuf>,
}

impl ClusterTrust {
    /// Loads the CA certificates from a file and records the file's absolute path. If `ca` is `None`, returns the
    /// default trust settings.
    pub(super) fn from_ca_file(ca: Option<PathBuf>) -> Result<Self, ClientError> {
        let Some(ca) = ca else { return Ok(Self::default()) };
        let ca = std::path::absolute(&ca).map_err(|error| ClientError::io(&ca, error))?;
        Ok(Self { trust: read_authorities(&ca)?, ca: Some(ca) })
    }

    pub(super) fn from_profile(profile: &Profile) -> Result<Self, ClientError> {
        Ok(Self { trust: profile.trust()?, ca: profile.ca.clone() })
    }

    /// Returns the trust settings for `endpoints`. A fingerprint in one of the addresses overrides `self`.
    pub(super) fn for_endpoints(&self, endpoints: &[String]) -> Result<Self, ClientError> {
        match resolve_trust(endpoints, &self.trust)? {
            same if same == self.trust => Ok(self.clone()),
            trust => Ok(Self { trust, ca: None }),
        }
    }

    /// Creates a profile with these trust settings. `cluster_id` may be empty.
    pub(super) fn to_profile(&self, cluster_id: &str, endpoints: Vec<String>) -> Profile {
        let (fingerprint, ca) = match &self.trust {
            Trust::Fingerprint(fingerprint) => (Some(fingerprint.digits()), None),
            Trust::Authorities(_) => (None, self.ca.clone()),
            Trust::Loopback => (None, None),
        };
        let cluster_id = Some(cluster_id.to_owned()).filter(|id| !id.is_empty());
        Profile { endpoints, fingerprint, ca, cluster_id, ..Profile::default() }
    }
}

fn read_authorities(path: &Path) -> Result<Trust, ClientError> {
    Trust::from_file(path).map_err(|error| ClientError::usage(error.to_string()))
}

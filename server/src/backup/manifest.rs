//! The manifest, which lists a backup's files. It also records which node was backed up, and at which log entry.

use std::collections::BTreeMap;

use lectern_lms::from_hex;
use serde::{Deserialize, Serialize};

use super::BackupError;

/// The manifest format that this program writes. Newer formats are rejected.
pub(super) const FORMAT: u32 = 1;

/// The list of a backup's files, stored encrypted in `backups/<id>`.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub(super) struct Manifest {
    pub(super) format: u32,
    /// A ULID, so backups sort by start time.
    pub(super) id: String,
    pub(super) created_at_ms: i64,
    /// The version of the program that created the backup.
    pub(super) version: String,
    pub(super) cluster_id: String,
    /// The clusters that this one was restored from, each with the cluster time of its restored state. Empty in backups
    /// from before release 0.4.0.
    #[serde(default)]
    pub(super) predecessors: BTreeMap<String, i64>,
    /// False in backups from before release 0.4.0.
    #[serde(default)]
    pub(super) lists_predecessors: bool,
    /// Empty in a cluster's first history. In any other, the id of that history's first backup (`history.rs`).
    #[serde(default)]
    pub(super) history: String,
    /// Whether the node's journal listed this backup before it was completed.
    #[serde(default)]
    pub(super) is_journaled: bool,
    /// The fingerprint of the cluster's CA, with which `restore` checks whether that cluster still runs.
    #[serde(default)]
    pub(super) authority: Option<String>,
    pub(super) epoch: u64,
    pub(super) node: u64,
    /// Identifies the disk of the node that was backed up.
    pub(super) incarnation: String,
    /// The index of the last log entry applied to the state.
    pub(super) index: u64,
    /// The term of the last applied entry.
    pub(super) term: u64,
    /// The hash chain after the last applied entry, in hexadecimal.
    pub(super) chain: String,
    pub(super) feature_level: u32,
    /// The cluster time recorded in the state.
    pub(super) state_time_ms: i64,
    /// True if a majority confirmed that the backup is complete. A complete backup contains every change that was
    /// acknowledged before the backup began.
    pub(super) confirmed: bool,
    pub(super) files: Vec<BackedUpFile>,
    /// Bytes that this backup added to the repository.
    pub(super) added_bytes: u64,
}

/// A manifest's entry for one file of the state.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub(super) struct BackedUpFile {
    pub(super) name: String,
    pub(super) bytes: u64,
    /// The BLAKE3 hash of the content, in hexadecimal.
    pub(super) digest: String,
    /// The modification time in Unix nanoseconds. Later backups use it to detect unchanged files.
    pub(super) modified_ns: i64,
    /// The size of the encrypted object in the repository. Absent before release 0.7.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) object_bytes: Option<u64>,
}

impl BackedUpFile {
    /// Returns the decoded digest. Panics if it is invalid, which [`Manifest::parse`] rules out.
    pub(super) fn digest(&self) -> blake3::Hash {
        blake3::Hash::from_hex(&self.digest).expect("the digest was validated when the manifest was read")
    }

    /// Returns true for RocksDB table and blob files, which never change once written.
    pub(super) fn is_immutable(name: &str) -> bool {
        [".sst", ".blob"].iter().any(|end| name.ends_with(end))
    }
}

impl Manifest {
    /// Returns the total size of the backup's files.
    pub(super) fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }

    /// Returns true if this backup's cluster was restored from `other`, or from a later backup of the same history.
    pub(super) fn continues(&self, other: &Self) -> bool {
        self.history == other.history
            && self.predecessors.get(&other.cluster_id).is_some_and(|restored_ms| *restored_ms >= other.state_time_ms)
    }

    /// Returns true if the two backups are of one cluster, but of different histories.
    pub(super) fn is_fork_of(&self, other: &Self) -> bool {
        self.cluster_id == other.cluster_id && self.history != other.history
    }

    /// Decodes the hash chain. Returns `None` if it is malformed.
    pub(super) fn chain(&self) -> Option<[u8; 32]> {
        from_hex(&self.chain)?.try_into().ok()
    }

    pub(super) fn to_json(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("the manifest serializes to JSON")
    }

    /// Parses and validates the decrypted manifest of backup `id`.
    pub(super) fn parse(id: &str, json: &[u8]) -> Result<Self, BackupError> {
        #[derive(Deserialize)]
        struct Format {
            format: u32,
        }
        let what = || format!("the manifest of backup {id}");
        let damaged = |why: String| BackupError::Damaged { what: what(), why };
        // Check the format first, because a newer manifest may have different fields.
        let Format { format } = serde_json::from_slice(json).map_err(|error| damaged(error.to_string()))?;
        if format > FORMAT {
            return Err(BackupError::UnsupportedVersion { what: what(), version: format!("format {format}") });
        }
        let manifest: Self = serde_json::from_slice(json).map_err(|error| damaged(error.to_string()))?;
        if manifest.id != id {
            return Err(damaged(format!("it is that of backup {}", manifest.id)));
        }
        if manifest.chain().is_none() {
            return Err(damaged("its hash chain is none".into()));
        }
        let is_invalid =
            |file: &&BackedUpFile| !is_safe_file_name(&file.name) || blake3::Hash::from_hex(&file.digest).is_err();
        match manifest.files.iter().find(is_invalid) {
            Some(file) => Err(damaged(format!("it names a file {:?}", file.name))),
            None => Ok(manifest),
        }
    }
}

/// Returns true if `name` looks like a RocksDB file name. Such a name can't point outside its directory.
pub(super) fn is_safe_file_name(name: &str) -> bool {
    !name.is_empty() && !name.starts_with('.') && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b))
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(crate) fn sample(id: &str) -> Manifest {
        let digest = blake3::hash(b"content").to_hex().to_string();
        let file = BackedUpFile {
            name: "000007.sst".into(),
            bytes: 7,
            digest,
            modified_ns: 1_700_000_000_000_000_001,
            object_bytes: None,
        };
        Manifest {
            format: FORMAT,
            id: id.into(),
            created_at_ms: 1_790_000_000_000,
            version: "0.1.0".into(),
            cluster_id: "C".into(),
            predecessors: BTreeMap::new(),
            lists_predecessors: false,
            history: String::new(),
            is_journaled: false,
            authority: None,
            epoch: 1,
            node: 2,
            incarnation: "I".into(),
            index: 40,
            term: 3,
            chain: "ab".repeat(32),
            feature_level: 1,
            state_time_ms: 1_790_000_000_000,
            confirmed: true,
            files: vec![file],
            added_bytes: 7,
        }
    }

    #[test]
    fn manifest_round_trips_through_json() {
        let manifest = sample("a");
        assert_eq!(Manifest::parse("a", &manifest.to_json()).unwrap(), manifest);
    }

    #[test]
    fn rejects_invalid_manifests() {
        let mut path_traversal = sample("a");
        path_traversal.files[0].name = "../../etc/passwd".into();
        let mut no_digest = sample("a");
        no_digest.files[0].digest = "12".into();
        let no_chain = Manifest { chain: "12".into(), ..sample("a") };
        for invalid in
            [path_traversal.to_json(), no_digest.to_json(), no_chain.to_json(), sample("b").to_json(), b"{".to_vec()]
        {
            let problem = Manifest::parse("a", &invalid).unwrap_err().to_string();
            assert!(problem.starts_with("the manifest of backup a is damaged"), "{problem}");
        }
        let newer = Manifest { format: FORMAT + 1, ..sample("a") };
        assert!(matches!(Manifest::parse("a", &newer.to_json()), Err(BackupError::UnsupportedVersion { .. })));
    }
}

//! Restores a backup as the first node of a new cluster.
//!
//! A restore always creates a new cluster, just as recovery from a lost majority does (`docs/decisions/0011`). The
//! backup is older than the latest acknowledged changes, so surviving nodes of the old cluster must never talk to the
//! restored node. The restored node therefore gets a new cluster id, secret and disk incarnation. It starts as the only
//! member, and other nodes join with empty data directories.
//!
//! The log is initialized last, and until then the directory does not hold a valid node. An interrupted restore must be
//! repeated in an empty directory.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use lectern_lms::Overlay;
use lectern_lms::restore::{RestoreParams, start_new_cluster};
use lectern_raft::eraftpb::ConfState;
use lectern_raft::{Identity, encode_conf_state};

use super::BackupError;
use super::files::{create_private_dir, require_empty, require_free_space};
use super::lineage::Lineage;
use super::manifest::Manifest;
use super::repository::Repository;
use super::storage::{Access, Storage};
use super::verify;
use crate::conversion;
use crate::former_cluster::{self, FormerCluster};
use crate::init::{DEFAULT_MEMBER, FIRST_EPOCH, Genesis, GenesisMember, parse_member};
use crate::node::Members;
use crate::store::{AppliedMeta, Caches, INITIAL_STATE, NodeDisk, StateDb, StateWrite};

const CACHE_BYTES: usize = 32 << 20;
/// A genesis must name a first admin. A restored cluster already has its accounts, so its genesis uses this
/// placeholder.
const PLACEHOLDER_ADMIN: &str = "restored";

/// Selects the backup to restore.
#[derive(Clone, Copy, Debug)]
pub(super) struct RestoreOptions<'a> {
    /// The backup's id, or `None` for the newest backup.
    pub(super) backup: Option<&'a str>,
    /// Whether to restore the backup even if it may lack acknowledged changes.
    pub(super) accept_loss: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RestoredNode {
    pub(super) manifest: Manifest,
    /// The new cluster's id.
    pub(super) cluster_id: String,
    pub(super) node: u64,
    /// The number of tokens that the restore revoked.
    pub(super) ended_tokens: usize,
    pub(super) former: FormerCluster,
}

/// Restores a backup into an empty directory.
pub(super) fn restore(
    storage: &dyn Storage,
    passphrase: &[u8],
    options: RestoreOptions<'_>,
    data_dir: &Path,
    member: GenesisMember,
) -> Result<RestoredNode, BackupError> {
    require_empty(data_dir)?;
    let repository = Repository::open(storage, passphrase, Access::Read)?;
    let manifest = repository.manifest_or_newest(options.backup)?;
    if options.backup.is_none() {
        let lineages = Lineage::all(&repository)?;
        if lineages.len() > 1 {
            return Err(BackupError::SeveralClusters(Lineage::describe(&lineages)));
        }
    }
    if !options.accept_loss {
        require_no_data_loss(&repository, &manifest)?;
    }
    if manifest.feature_level > lectern_proto::FORMAT {
        let (what, level) = (format!("backup {}", manifest.id), manifest.feature_level);
        return Err(BackupError::UnsupportedVersion { what, version: format!("feature level {level}") });
    }

    let (genesis, _unused_code) = Genesis::new(vec![member], PLACEHOLDER_ADMIN)?;
    create_private_dir(data_dir)?;
    require_free_space(data_dir, manifest.bytes(), "restore to a larger disk, or free some space")?;
    let caches = Caches::new(CACHE_BYTES, CACHE_BYTES);
    let disk = NodeDisk::open(data_dir, &caches)?;
    // Another restore may have finished since the first check.
    if disk.identity.is_some() {
        return Err(BackupError::NotEmpty(data_dir.into()));
    }

    match write_node(&repository, manifest, &genesis, &disk, &caches) {
        Ok(restored) => Ok(restored),
        Err(error) => {
            let NodeDisk { data, log, .. } = disk;
            drop(log);
            remove_node(data.root());
            Err(error)
        }
    }
}

/// Deletes what a failed restore has written, so that it can be repeated.
fn remove_node(data_dir: &Path) {
    for name in ["state", "log", "genesis.json", former_cluster::RECORD_FILE, "LOCK"] {
        let path = data_dir.join(name);
        let _reported_by_next_attempt = if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    }
}

fn write_node(
    repository: &Repository<'_>,
    manifest: Manifest,
    genesis: &Genesis,
    disk: &NodeDisk,
    caches: &Caches,
) -> Result<RestoredNode, BackupError> {
    let node = genesis.members[0].node;
    let state_dir = disk.data.state(INITIAL_STATE);
    create_private_dir(&state_dir)?;
    verify::extract(repository, &manifest, &state_dir, "restoring")?;

    let former = former_cluster_of(&verify::open_extracted(&manifest, &state_dir)?, &manifest, &genesis.members[0])?;
    former.save(&disk.data)?;

    let (meta, ended_tokens) =
        init_cluster_state(&StateDb::open(&state_dir, caches)?, &manifest, &genesis.cluster_id, node)?;
    disk.data.write_file(&disk.data.genesis(), genesis.to_json().as_bytes())?;
    let identity = Identity {
        cluster_id: genesis.cluster_id.clone(),
        epoch: FIRST_EPOCH,
        node,
        incarnation: ulid::Ulid::generate().to_string(),
    };
    lectern_raft::bootstrap_restored_log(&disk.log, &identity, meta.index, meta.term)
        .map_err(crate::store::DiskProblem::from)?;
    Ok(RestoredNode { manifest, cluster_id: identity.cluster_id, node, ended_tokens, former })
}

/// Describes the cluster that was backed up. `member` is the restored node.
fn former_cluster_of(
    state: &StateDb,
    manifest: &Manifest,
    member: &GenesisMember,
) -> Result<FormerCluster, BackupError> {
    let addresses = former_cluster::client_addresses(&Members::load(state, &state.meta()?)?);

    // A drill runs on a loopback address of its own, where no user finds it.
    let is_drill = member.client_address.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_loopback())
        && parse_member(DEFAULT_MEMBER).is_ok_and(|default| default.client_address != member.client_address)
        && !addresses.contains(&member.client_address);

    Ok(FormerCluster {
        authority: manifest.authority.clone(),
        is_drill,
        ..FormerCluster::new(&manifest.cluster_id, manifest.epoch, manifest.index, addresses)
    })
}

/// Fails if restoring this backup may lose data, so that the operator has to accept the loss explicitly.
///
/// The newest backup may have been taken from a stopped or disconnected node. In that case, it can hold less data than
/// an older backup.
fn require_no_data_loss(repository: &Repository<'_>, manifest: &Manifest) -> Result<(), BackupError> {
    let loss_error = |why: String| Err(BackupError::PossibleDataLoss { id: manifest.id.clone(), why });
    let extent = |backup: &Manifest| (backup.epoch, backup.index, backup.confirmed);
    let describe =
        |backup: &Manifest| format!("entry {}{}", backup.index, if backup.confirmed { " (confirmed)" } else { "" });
    for id in repository.backups()?.into_iter().rev() {
        match repository.manifest(&id) {
            Ok(other) if other.is_fork_of(manifest) => {
                return loss_error(format!("backup {id} holds another history, which ends at {}", describe(&other)));
            }
            Ok(other) if other.cluster_id == manifest.cluster_id => {
                if extent(&other) > extent(manifest) {
                    let (more, less) = (describe(&other), describe(manifest));
                    return loss_error(format!("backup {id} has more data: it ends at {more}, and this one at {less}"));
                }
            }
            // An unrelated cluster has none of this cluster's data.
            Ok(other) if other.lists_predecessors && !other.predecessors.contains_key(&manifest.cluster_id) => {}
            // Backup `id` is newer, but is damaged or may continue this cluster. We can't tell whether it has more data.
            _ if id > manifest.id => return loss_error(format!("backup {id} is newer")),
            _ => {}
        }
    }
    if manifest.confirmed {
        return Ok(());
    }
    loss_error(
        "no majority confirmed that the node was up to date when it was backed up, so acknowledged changes may be \
         missing"
            .into(),
    )
}

/// Makes the restored state the new cluster's initial state, and syncs it. The changes are added to the hash chain. An
/// older release's state is converted here, because it has no log to apply and no peers to agree with.
///
/// Returns the new apply metadata and the number of revoked tokens.
fn init_cluster_state(
    state: &StateDb,
    manifest: &Manifest,
    cluster_id: &str,
    node: u64,
) -> Result<(AppliedMeta, usize), BackupError> {
    conversion::require_supported(state)?;
    let newest = state.newest();
    let mut overlay = Overlay::new(&newest);
    conversion::migrate(&mut overlay)?;

    let audit_id = ulid::Ulid::generate().to_string();
    let restored = RestoreParams { cluster_id, backup_id: &manifest.id, audit_id: &audit_id, index: manifest.index };
    let ended = start_new_cluster(&mut overlay, restored)?;
    let changes_digest = overlay.keep();
    let before = state.meta()?;
    let single_voter = ConfState { voters: vec![node], ..ConfState::default() };
    let chain = *blake3::Hasher::new().update(&before.chain).update(&changes_digest).finalize().as_bytes();
    let conf_state = encode_conf_state(&single_voter);
    let meta = AppliedMeta { conf_state, chain, origin: conversion::FOUNDING, ..before };
    // Reset the membership, which drops the old cluster's nodes and join tokens.
    let members = Some(Members::initial(&single_voter).encode());
    state.write(&StateWrite { changes: overlay.into_changes(), meta: meta.clone(), members })?;
    // In a checkpoint taken during writes, the recorded applied index can be ahead of the tables. Reset that index to
    // match the tables. Otherwise, the new log would appear to have lost entries.
    state.set_highest_applied(meta.index)?;
    state.sync()?;
    Ok((meta, ended.tokens))
}

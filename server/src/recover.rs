//! Recovers a cluster that has lost its majority, by making one stopped node the only member. See
//! `lectern_raft::recover` for the consequences, and for why recovery uses a single node.
//!
//! The log and the state are separate databases. A marker in the log prevents the node from starting until both are
//! updated. An interrupted recovery is completed by running the recovery again.

use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use lectern_lms::lookup;
use lectern_raft::{
    Applied, Identity, OpenError, RecoveryPreview, decode_conf_state, encode_conf_state, finish_recovery,
    preview_recovery, recover,
};

use crate::cluster_identity::ClusterIdentity;
use crate::former_cluster::{self, FormerCluster};
use crate::node::{EntryContext, Members, open_state};
use crate::store::{AppliedMeta, Caches, DiskProblem, NodeDisk, StateDb, StateWrite, StoreProblem};

/// A stopped node from which the cluster can be recovered.
pub struct Survivor {
    disk: NodeDisk,
    identity: Identity,
    state: StateDb,
    meta: AppliedMeta,
    members: Members,
}

/// An error that prevents recovery. Its message says what went wrong and what to do.
#[derive(Debug, thiserror::Error)]
pub enum RecoverError {
    /// The node's data directory can't be used.
    #[error(transparent)]
    Disk(#[from] DiskProblem),
    /// A database operation failed.
    #[error(transparent)]
    Store(#[from] StoreProblem),
    /// The Raft log can't be opened, or recovery isn't possible for this node.
    #[error(transparent)]
    Log(#[from] OpenError),
    /// The state's tables can't be read.
    #[error(transparent)]
    Tables(#[from] lectern_lms::StoreError),
}

impl Survivor {
    /// Opens a stopped node's data directory. Fails if the node is running, because a running node holds a lock on the
    /// directory.
    pub fn open(data_dir: &Path) -> Result<Self, RecoverError> {
        if !data_dir.join("log").is_dir() {
            return Err(OpenError::NotBootstrapped.into());
        }
        let caches = Caches::new(32 << 20, 32 << 20);
        let disk = NodeDisk::open(data_dir, &caches)?;
        let identity = disk.identity.clone().ok_or(OpenError::NotBootstrapped)?;
        let (state, meta, members) = open_state(&disk.data, &disk.log, &caches)?;
        state.sync()?;
        Ok(Self { disk, identity, state, meta, members })
    }

    /// Returns the node's identity.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Previews the effects of a recovery. Returns `None` if an interrupted recovery still has to be completed.
    pub fn preview(&self) -> Result<Option<RecoveryPreview>, RecoverError> {
        match preview_recovery(&self.disk.log, &self.applied()?) {
            Ok(prospect) => Ok(Some(prospect)),
            Err(OpenError::RecoveryUnfinished(_)) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Keeps a copy of the node as it is before the recovery, and returns the copy's path.
    pub fn keep_copy(&self) -> Result<PathBuf, RecoverError> {
        Ok(self.disk.data.copy_aside(&self.disk.log, &self.state).map_err(DiskProblem::from)?)
    }

    /// Describes the cluster that a recovery would give up.
    pub(crate) fn former_cluster(&self, preview: &RecoveryPreview) -> FormerCluster {
        let Identity { cluster_id, epoch, .. } = &self.identity;
        let mut addresses = former_cluster::client_addresses(&self.members);
        // The state's files may be from before the members reported their addresses.
        if let Ok(identity) = ClusterIdentity::load(&self.disk.data) {
            let first_members = identity.members().into_iter().filter(|(node, _)| !self.members.has_left(*node));
            addresses.extend(first_members.map(|(_, member)| member.client_address));
        }
        addresses.sort();
        addresses.dedup();

        FormerCluster {
            authority: former_cluster::saved_authority(self.disk.data.root()),
            ..FormerCluster::new(cluster_id, *epoch, preview.last.1, addresses)
        }
    }

    /// Lets a node start again that had stopped because the `former` cluster had a quorum.
    pub(crate) fn resume(self, former: FormerCluster) -> Result<(), DiskProblem> {
        self.disk.data.clear_divergence_marker()?;
        Ok(FormerCluster { has_yielded: false, ..former }.save(&self.disk.data)?)
    }

    /// Makes this node the cluster's only member, and returns its new identity.
    pub fn recover(mut self) -> Result<Identity, RecoverError> {
        if let Some(preview) = self.preview()? {
            self.former_cluster(&preview).save(&self.disk.data).map_err(DiskProblem::from)?;
        }

        let recovery = recover(&self.disk.log, &self.applied()?, next_epoch(self.identity.epoch))?;
        let conf_state = encode_conf_state(&recovery.conf_state);
        if self.meta.conf_state != conf_state {
            let now_ms = lookup::cluster(&self.state.newest())?.now_ms;
            self.members.apply_recovery(EntryContext { index: self.meta.index, now_ms }, &recovery.conf_state);
            self.meta.conf_state = conf_state;
            let members = Some(self.members.encode());
            self.state.write(&StateWrite { changes: Vec::new(), meta: self.meta.clone(), members })?;
        }
        self.state.sync()?;
        self.disk.data.clear_divergence_marker().map_err(DiskProblem::from)?;
        finish_recovery(&self.disk.log)?;
        Ok(recovery.identity)
    }

    fn applied(&self) -> Result<Applied, RecoverError> {
        let path = || self.state.path().display().to_string();
        let conf_state = decode_conf_state(&self.meta.conf_state)
            .ok_or_else(|| StoreProblem::Damaged { what: "the configuration", path: path() })?;
        Ok(Applied { index: self.meta.index, term: self.meta.term, conf_state, origin: self.meta.origin })
    }
}

/// Returns a new epoch above the current one. Uses the Unix time, so that two independent recoveries choose different
/// epochs.
fn next_epoch(current: u64) -> u64 {
    let seconds = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
    seconds.max(current + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::init::{Genesis, bootstrap_node, parse_member};

    fn bootstrapped_node(members: u64) -> tempfile::TempDir {
        let temp = tempfile::tempdir().unwrap();
        let members = (1..=members).map(|n| parse_member(&format!("{n}=127.0.5.{n}:1,127.0.5.{n}:2")).unwrap());
        let (genesis, _) = Genesis::new(members.collect(), "root").unwrap();
        bootstrap_node(&genesis, 2.min(genesis.members.len() as u64), temp.path()).unwrap();
        temp
    }

    #[test]
    fn recovery_makes_survivor_the_only_member() {
        let temp = bootstrapped_node(3);
        let survivor = Survivor::open(temp.path()).unwrap();
        assert!(Survivor::open(temp.path()).is_err(), "the directory is locked");
        let before = survivor.identity().clone();
        // Mark the node as diverged from the others. Recovery must clear the marker, since the operator chose to trust
        // this node.
        let diverged_marker = survivor.disk.data.divergence_marker();
        std::fs::write(&diverged_marker, "no majority").unwrap();
        let warning = survivor.preview().unwrap().unwrap().warning();
        assert!(
            warning.contains("Recover node 2 only if") && warning.contains("The others (1, 3) are given up"),
            "{warning}"
        );
        let after = survivor.recover().unwrap();
        assert!(after.epoch > 1_700_000_000 && after.node == 2 && after.incarnation == before.incarnation);
        assert!(!diverged_marker.exists(), "the divergence marker is removed");
        let again = Survivor::open(temp.path()).unwrap();
        assert_eq!(again.identity(), &after);
        assert_eq!(again.members.present().into_keys().collect::<Vec<_>>(), [2]);
        assert!(again.preview().unwrap_err().to_string().contains("only voter"));
    }

    #[test]
    fn interrupted_recovery_can_be_resumed() {
        let temp = bootstrapped_node(3);
        let survivor = Survivor::open(temp.path()).unwrap();
        // Simulate an interruption: update the log, but not the state.
        let first = recover(&survivor.disk.log, &survivor.applied().unwrap(), 77).unwrap();
        drop(survivor);
        let again = Survivor::open(temp.path()).unwrap();
        assert_eq!(again.preview().unwrap(), None);
        assert_eq!(again.recover().unwrap(), first.identity);
        let done = Survivor::open(temp.path()).unwrap();
        assert_eq!(decode_conf_state(&done.meta.conf_state).unwrap().voters, [2]);
        assert!(done.preview().unwrap_err().to_string().contains("only voter"));
    }

    #[test]
    fn rejects_empty_directory_and_single_node_cluster() {
        let temp = tempfile::tempdir().unwrap();
        assert!(Survivor::open(temp.path()).is_err());
        let alone = bootstrapped_node(1);
        let refused = Survivor::open(alone.path()).unwrap().recover().unwrap_err();
        assert!(refused.to_string().contains("only voter"), "{refused}");
    }
}

//! Deletes old backups.

use std::collections::BTreeSet;

use super::lineage::Lineage;
use super::manifest::{BackedUpFile, Manifest};
use super::repository::Repository;
use super::storage::{Access, Storage};
use super::{BackupError, history};

const DAY_MS: i64 = 24 * 60 * 60 * 1000;

/// Which backups of each lineage to keep.
#[derive(Clone, Copy, Debug)]
pub(super) struct Retention<'a> {
    pub(super) newest: usize,
    /// Also keeps the last backup of this many days, counting only days (in UTC) that have one.
    pub(super) days: usize,
    /// Keeps nothing of the cluster with this id.
    pub(super) drop_cluster: Option<&'a str>,
    /// Keeps nothing of the lineage that has the backup with this id.
    pub(super) drop_history: Option<&'a str>,
}

impl Retention<'_> {
    pub(super) fn newest(newest: usize) -> Self {
        Self { newest, days: 0, drop_cluster: None, drop_history: None }
    }

    fn drops(&self, lineage: &Lineage) -> bool {
        self.drop_cluster == Some(lineage.newest().cluster_id.as_str())
            || lineage.backups.iter().any(|backup| self.drop_history == Some(backup.id.as_str()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pruned {
    /// The ids of the deleted backups.
    pub(super) backups: Vec<String>,
    /// The number of backups left.
    pub(super) kept: usize,
    /// The number of lineages that they belong to.
    pub(super) clusters: usize,
    /// The number of files deleted because no remaining backup needs them.
    pub(super) files: u64,
    /// The total size of the deleted files.
    pub(super) bytes: u64,
    /// The creation time of the oldest remaining backup, in Unix milliseconds. Data that was deleted from the cluster
    /// before this time is no longer in any backup.
    pub(super) oldest_ms: Option<i64>,
}

/// Deletes the backups that `retention` doesn't keep, and all files that no remaining backup needs. If pruning is
/// interrupted, the next run deletes the leftover files.
///
/// The newest backup that a majority confirmed is always kept. Otherwise, unconfirmed nightly backups of a stopped or
/// disconnected node would eventually replace it.
pub(super) fn prune(storage: &dyn Storage, passphrase: &[u8], retention: Retention<'_>) -> Result<Pruned, BackupError> {
    let repository = Repository::open(storage, passphrase, Access::Write)?;
    let mut old = repository.backups()?;
    // If a recent manifest is unreadable, we can't tell which files its backup needs. An older one is deleted.
    old.iter().rev().take(retention.newest).try_for_each(|id| repository.manifest(id).map(drop))?;

    let mut lineages = Lineage::all(&repository)?;
    if retention.drop_cluster.is_some() || retention.drop_history.is_some() {
        if lineages.len() < 2 || lineages.iter().filter(|lineage| retention.drops(lineage)).count() != 1 {
            return Err(BackupError::CannotDropCluster(Lineage::describe(&lineages)));
        }
        lineages.retain(|lineage| !retention.drops(lineage));
    }

    let kept: Vec<&Manifest> = lineages.iter().flat_map(|lineage| select(lineage, retention)).collect();
    old.retain(|id| !kept.iter().any(|manifest| manifest.id == *id));
    for id in &old {
        repository.delete_manifest(id)?;
    }
    let needed: Vec<_> = kept.iter().flat_map(|manifest| &manifest.files).map(BackedUpFile::digest).collect();
    let (files, bytes) = repository.delete_all_but(needed.iter())?;

    repository.failures().review(&repository);
    if !kept.iter().any(|one| kept.iter().any(|other| one.is_fork_of(other))) {
        for data_dir in repository.failures().data_dirs() {
            history::note_fork(&data_dir, storage, None);
        }
    }

    let oldest_ms = kept.iter().map(|manifest| manifest.created_at_ms).min();
    Ok(Pruned { backups: old, kept: kept.len(), files, bytes, oldest_ms, clusters: lineages.len() })
}

/// Returns the backups that `retention` keeps, and the newest confirmed one.
fn select<'a>(lineage: &'a Lineage, retention: Retention<'_>) -> Vec<&'a Manifest> {
    let confirmed = lineage.backups.iter().position(|backup| backup.confirmed);

    let mut days = BTreeSet::new();
    let mut kept = Vec::new();
    for (position, backup) in lineage.backups.iter().enumerate() {
        let is_last_of_day = days.len() < retention.days && days.insert(backup.created_at_ms / DAY_MS);
        if position < retention.newest || is_last_of_day || Some(position) == confirmed {
            kept.push(backup);
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::super::manifest::tests::sample;
    use super::super::storage::Folder;
    use super::*;

    const PASSPHRASE: &[u8] = b"a passphrase for tests";

    /// Creates a repository with three backups. Each has one unique file and one shared file.
    fn three_backups() -> (tempfile::TempDir, Folder, Vec<String>) {
        let temp = tempfile::tempdir().unwrap();
        let folder = Folder::new(temp.path());
        Repository::init(&folder, PASSPHRASE).unwrap();
        let repository = Repository::open(&folder, PASSPHRASE, Access::Write).unwrap();
        let ids: Vec<String> = (0..3).map(|n| format!("01ARZ3NDEKTSV4RRFFQ69G5FA{n}")).collect();
        for id in &ids {
            let mut manifest = sample(id);
            manifest.files = ["in all", id]
                .iter()
                .map(|text| {
                    let digest = repository.store(&mut text.as_bytes()).unwrap().content.digest;
                    let digest = digest.to_hex().to_string();
                    BackedUpFile { digest, ..manifest.files[0].clone() }
                })
                .collect();
            repository.add_manifest(&manifest).unwrap();
        }
        drop(repository);
        (temp, folder, ids)
    }

    #[test]
    fn keeps_newest_backups_and_their_files() {
        let (_temp, folder, ids) = three_backups();
        let pruned = prune(&folder, PASSPHRASE, Retention::newest(1)).unwrap();
        assert_eq!((&pruned.backups[..], pruned.kept, pruned.files), (&ids[..2], 1, 2));
        let repository = Repository::open(&folder, PASSPHRASE, Access::Read).unwrap();
        let left = repository.manifest_or_newest(None).unwrap();
        assert_eq!(left.id, ids[2]);
        assert!(left.files.iter().all(|file| repository.has(&file.digest()).unwrap()));
        drop(repository);
        assert_eq!(prune(&folder, PASSPHRASE, Retention::newest(5)).unwrap().backups, [""; 0]);
    }

    /// Unconfirmed backups of a disconnected node must not replace the last confirmed backup.
    #[test]
    fn keeps_newest_confirmed_backup() {
        let (_temp, folder, ids) = three_backups();
        let repository = Repository::open(&folder, PASSPHRASE, Access::Write).unwrap();
        let later: Vec<String> = (3..6).map(|n| format!("01ARZ3NDEKTSV4RRFFQ69G5FA{n}")).collect();
        for id in &later {
            repository.add_manifest(&Manifest { confirmed: false, ..sample(id) }).unwrap();
        }
        drop(repository);
        assert_eq!(prune(&folder, PASSPHRASE, Retention::newest(2)).unwrap().kept, 3);
        let repository = Repository::open(&folder, PASSPHRASE, Access::Read).unwrap();
        assert_eq!(repository.backups().unwrap(), [&ids[2], &later[1], &later[2]].map(String::clone));
        assert!(repository.manifest(&ids[2]).unwrap().files.iter().all(|file| repository.has(&file.digest()).unwrap()));
    }

    #[test]
    fn deletes_nothing_if_kept_manifest_is_damaged() {
        let (_temp, folder, ids) = three_backups();
        fs::write(folder.name().join("backups").join(&ids[2]), "damaged").unwrap();
        assert!(matches!(prune(&folder, PASSPHRASE, Retention::newest(1)), Err(BackupError::Damaged { .. })));
        let repository = Repository::open(&folder, PASSPHRASE, Access::Read).unwrap();
        assert_eq!(repository.backups().unwrap(), ids);
        let first = repository.manifest(&ids[0]).unwrap();
        assert!(first.files.iter().all(|file| repository.has(&file.digest()).unwrap()));
    }

    #[test]
    fn another_cluster_does_not_replace_backups() {
        let (_temp, folder, ids) = three_backups();
        let empty = Manifest { cluster_id: "E".into(), ..sample("01ARZ3NDEKTSV4RRFFQ69G5FA7") };
        Repository::open(&folder, PASSPHRASE, Access::Write).unwrap().add_manifest(&empty).unwrap();
        let prune = |drop_cluster| prune(&folder, PASSPHRASE, Retention { drop_cluster, ..Retention::newest(1) });
        assert_eq!(prune(None).unwrap().backups, ids[..2]);
        assert_eq!(prune(Some("E")).unwrap().backups, [empty.id]);
        assert!(matches!(prune(Some("C")), Err(BackupError::CannotDropCluster(_))), "it is the last one");
    }

    #[test]
    fn hourly_backups_do_not_displace_earlier_days() {
        let hour_ms = DAY_MS / 24;
        let backups = (0..100).rev().map(|hour| Manifest { created_at_ms: hour * hour_ms, ..sample("id") }).collect();
        let lineage = Lineage { backups };

        let kept = select(&lineage, Retention { days: 3, ..Retention::newest(2) });

        assert_eq!(kept.iter().map(|backup| backup.created_at_ms / hour_ms).collect::<Vec<_>>(), [99, 98, 95, 71]);
    }
}

//! Deletes old backups.

use std::path::Path;

use super::BackupError;
use super::lineage::Lineage;
use super::manifest::{BackedUpFile, Manifest};
use super::repository::{Access, Repository};

/// The result of pruning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pruned {
    /// The ids of the deleted backups.
    pub(super) backups: Vec<String>,
    /// The number of backups left.
    pub(super) kept: usize,
    /// The number of unrelated clusters that they belong to.
    pub(super) clusters: usize,
    /// The number of files deleted because no remaining backup needs them.
    pub(super) files: u64,
    /// The total size of the deleted files.
    pub(super) bytes: u64,
    /// The creation time of the oldest remaining backup, in Unix milliseconds. Data that was deleted from the cluster
    /// before this time is no longer in any backup.
    pub(super) oldest_ms: Option<i64>,
}

/// Keeps the newest `keep` backups of each cluster, except for `drop_cluster`. Deletes the others and all files that no
/// remaining backup needs. If pruning is interrupted, the next run deletes the leftover files.
///
/// The newest backup that a majority confirmed is always kept. Otherwise, unconfirmed nightly backups of a stopped or
/// disconnected node would eventually replace it.
pub(super) fn prune(
    root: &Path,
    passphrase: &[u8],
    keep: usize,
    drop_cluster: Option<&str>,
) -> Result<Pruned, BackupError> {
    let repository = Repository::open(root, passphrase, Access::Write)?;
    let mut old = repository.backups()?;
    // If a recent manifest is unreadable, we can't tell which files its backup needs. An older one is deleted.
    old.iter().rev().take(keep).try_for_each(|id| repository.manifest(id).map(drop))?;
    let mut lineages = Lineage::all(&repository)?;
    if let Some(cluster) = drop_cluster {
        let position = lineages.iter().position(|lineage| lineage.newest().cluster_id == cluster);
        let Some(position) = position.filter(|_| lineages.len() > 1) else {
            return Err(BackupError::CannotDropCluster(Lineage::describe(&lineages)));
        };
        lineages.remove(position);
    }
    let kept: Vec<&Manifest> = lineages.iter().flat_map(|lineage| select(lineage, keep)).collect();
    old.retain(|id| !kept.iter().any(|manifest| manifest.id == *id));
    for id in &old {
        repository.delete_manifest(id)?;
    }
    let needed: Vec<_> = kept.iter().flat_map(|manifest| &manifest.files).map(BackedUpFile::digest).collect();
    let (files, bytes) = repository.delete_all_but(needed.iter())?;
    repository.failures().review(&repository);
    let oldest_ms = kept.iter().map(|manifest| manifest.created_at_ms).min();
    Ok(Pruned { backups: old, kept: kept.len(), files, bytes, oldest_ms, clusters: lineages.len() })
}

/// Returns the newest `keep` backups, and the newest confirmed one.
fn select(lineage: &Lineage, keep: usize) -> impl Iterator<Item = &Manifest> {
    let confirmed = lineage.backups.iter().position(|backup| backup.confirmed).filter(|position| *position >= keep);
    lineage.backups.iter().take(keep).chain(confirmed.map(|position| &lineage.backups[position]))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::super::manifest::tests::sample;
    use super::*;

    const PASSPHRASE: &[u8] = b"a passphrase for tests";

    /// Creates a repository with three backups. Each has one unique file and one shared file.
    fn three_backups() -> (tempfile::TempDir, Vec<String>) {
        let temp = tempfile::tempdir().unwrap();
        Repository::init(temp.path(), PASSPHRASE).unwrap();
        let repository = Repository::open(temp.path(), PASSPHRASE, Access::Write).unwrap();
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
        (temp, ids)
    }

    #[test]
    fn keeps_newest_backups_and_their_files() {
        let (temp, ids) = three_backups();
        let pruned = prune(temp.path(), PASSPHRASE, 1, None).unwrap();
        assert_eq!((&pruned.backups[..], pruned.kept, pruned.files), (&ids[..2], 1, 2));
        let repository = Repository::open(temp.path(), PASSPHRASE, Access::Read).unwrap();
        let left = repository.manifest_or_newest(None).unwrap();
        assert_eq!(left.id, ids[2]);
        assert!(left.files.iter().all(|file| repository.has(&file.digest())));
        drop(repository);
        assert_eq!(prune(temp.path(), PASSPHRASE, 5, None).unwrap().backups, [""; 0]);
    }

    /// Unconfirmed backups of a disconnected node must not replace the last confirmed backup.
    #[test]
    fn keeps_newest_confirmed_backup() {
        let (temp, ids) = three_backups();
        let repository = Repository::open(temp.path(), PASSPHRASE, Access::Write).unwrap();
        let later: Vec<String> = (3..6).map(|n| format!("01ARZ3NDEKTSV4RRFFQ69G5FA{n}")).collect();
        for id in &later {
            repository.add_manifest(&Manifest { confirmed: false, ..sample(id) }).unwrap();
        }
        drop(repository);
        assert_eq!(prune(temp.path(), PASSPHRASE, 2, None).unwrap().kept, 3);
        let repository = Repository::open(temp.path(), PASSPHRASE, Access::Read).unwrap();
        assert_eq!(repository.backups().unwrap(), [&ids[2], &later[1], &later[2]].map(String::clone));
        assert!(repository.manifest(&ids[2]).unwrap().files.iter().all(|file| repository.has(&file.digest())));
    }

    #[test]
    fn deletes_nothing_if_kept_manifest_is_damaged() {
        let (temp, ids) = three_backups();
        fs::write(temp.path().join("backups").join(&ids[2]), "damaged").unwrap();
        assert!(matches!(prune(temp.path(), PASSPHRASE, 1, None), Err(BackupError::Damaged { .. })));
        let repository = Repository::open(temp.path(), PASSPHRASE, Access::Read).unwrap();
        assert_eq!(repository.backups().unwrap(), ids);
        let first = repository.manifest(&ids[0]).unwrap();
        assert!(first.files.iter().all(|file| repository.has(&file.digest())));
    }

    #[test]
    fn another_cluster_does_not_replace_backups() {
        let (temp, ids) = three_backups();
        let empty = Manifest { cluster_id: "E".into(), ..sample("01ARZ3NDEKTSV4RRFFQ69G5FA7") };
        Repository::open(temp.path(), PASSPHRASE, Access::Write).unwrap().add_manifest(&empty).unwrap();
        let prune = |drop_cluster| prune(temp.path(), PASSPHRASE, 1, drop_cluster);
        assert_eq!(prune(None).unwrap().backups, ids[..2]);
        assert_eq!(prune(Some("E")).unwrap().backups, [empty.id]);
        assert!(matches!(prune(Some("C")), Err(BackupError::CannotDropCluster(_))), "it is the last one");
    }
}

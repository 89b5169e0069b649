//! Notices when a node no longer continues the backups of its own cluster.
//!
//! This happens after a disk is reverted, or after a recovery that lost entries. The new backup then starts another
//! *history*, which `prune` and `restore` treat like another cluster.
//!
//! A reverted log soon grows past the last backup, so positions aren't enough. Each node also keeps a *journal* of its
//! backups' ids. A disk that doesn't know one of its own backups is older than that backup.

use std::cmp::Ordering;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

use lectern_proto::v1::BackupFork;
use rustix::fs::{Mode, OFlags};

use super::manifest::Manifest;
use super::notes;
use super::storage::Storage;
use crate::former_cluster::FormerCluster;
use crate::store::{BACKUP_JOURNAL, sync_dir};

/// The start of the names of the notes about a repository's other history.
const FORK_PREFIX: &str = "backup-fork-";

/// What a node's data directory knows about its past.
#[derive(Default)]
pub(super) struct Past {
    /// `None` if the journal can't be read, and so proves nothing.
    journal: Option<String>,
    /// The epoch that the node was recovered from, and the last entry that it had of it.
    recovered_from: Option<(u64, u64)>,
}

impl Past {
    pub(super) fn load(data_dir: &Path, cluster_id: &str) -> Self {
        let journal = match fs::read_to_string(data_dir.join(BACKUP_JOURNAL)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Some(String::new()),
            result => result.ok(),
        };
        let former = FormerCluster::load(data_dir).filter(|former| former.cluster_id == cluster_id);

        Self { journal, recovered_from: former.map(|former| (former.epoch, former.shared_index)) }
    }

    /// Returns the history that a new backup belongs to. `earlier` must be ordered oldest first.
    pub(super) fn history_of(&self, new: &Manifest, earlier: &[Manifest]) -> String {
        let own: Vec<_> = earlier.iter().filter(|old| old.cluster_id == new.cluster_id).collect();
        if own.is_empty() {
            let restored =
                earlier.iter().rfind(|old| new.predecessors.get(&old.cluster_id) == Some(&old.state_time_ms));
            return restored.map_or_default(|old| old.history.clone());
        }

        let left: Vec<_> = own.iter().filter(|old| self.contradicts(new, old)).map(|old| &old.history).collect();

        // Several histories may fit. Choose that of the most closely related backup, and among equals the newest.
        let fitting = own.iter().filter(|old| !left.contains(&&old.history));
        let closest =
            fitting.max_by_key(|old| (old.epoch == new.epoch, old.incarnation == new.incarnation, old.confirmed));
        closest.map_or(&new.id, |old| &old.history).clone()
    }

    /// Returns true if one log can't have produced both backups. A node that is only behind contradicts nothing.
    fn contradicts(&self, new: &Manifest, old: &Manifest) -> bool {
        let is_forgotten = old.is_journaled
            && old.incarnation == new.incarnation
            && self.journal.as_ref().is_some_and(|journal| !journal.contains(&old.id));

        let differs = match new.index.cmp(&old.index) {
            Ordering::Less => new.confirmed || new.term > old.term,
            Ordering::Equal => new.chain != old.chain,
            Ordering::Greater => new.term < old.term,
        };

        let was_given_up = match new.epoch.cmp(&old.epoch) {
            Ordering::Less => true,
            Ordering::Equal => false,
            // A recovery's epoch is its time in seconds.
            Ordering::Greater => {
                let is_later = old.created_at_ms.unsigned_abs() / 1_000 > new.epoch;
                match self.recovered_from {
                    Some((epoch, index)) if epoch == old.epoch => old.index > index || (is_later && old.confirmed),
                    _ => is_later,
                }
            }
        };

        is_forgotten || differs || was_given_up
    }
}

/// Durably adds a backup to the node's journal, and returns true if it did.
///
/// A stopped node's directory may be a temporary copy, whose journal the node never sees. So the journal also names the
/// paths at which the node was backed up while it ran.
pub(super) fn add_to_journal(data_dir: &Path, backup: &Manifest) -> io::Result<bool> {
    let path = data_dir.join(BACKUP_JOURNAL);
    let place = format!(" {}\n", data_dir.canonicalize()?.display());
    if !backup.confirmed && !fs::read_to_string(&path)?.contains(&place) {
        return Ok(false);
    }

    if let Ok(new) = File::create_new(&path) {
        notes::give_to_node(&new, data_dir);
    }

    let mut file =
        File::from(rustix::fs::open(&path, OFlags::WRONLY | OFlags::APPEND | OFlags::NOFOLLOW, Mode::empty())?);
    file.write_all(format!("{}{place}", backup.id).as_bytes())?;
    file.sync_all()?;
    sync_dir(data_dir)?;
    Ok(true)
}

/// Tells a node about the newest backup of another history, or that there is none.
pub(super) fn note_fork(data_dir: &Path, storage: &dyn Storage, other: Option<&Manifest>) {
    let name = format!("{FORK_PREFIX}{}", notes::tag(storage));
    // The command also reports the fork itself.
    let _ignored = match other {
        Some(other) => notes::write(data_dir, &name, &format!("{} {}", other.index, other.created_at_ms)),
        None => fs::remove_file(data_dir.join(name)),
    };
}

pub(super) fn noted_fork(data_dir: &Path) -> Option<BackupFork> {
    let text = fs::read_to_string(data_dir.join(notes::list(data_dir, FORK_PREFIX).next()?)).ok()?;
    let (index, created_at_ms) = text.split_once(' ')?;

    Some(BackupFork { last_index: index.parse().ok()?, created_at_ms: created_at_ms.parse().ok()? })
}

#[cfg(test)]
mod tests {
    use super::super::manifest::tests::sample;
    use super::*;

    /// An epoch from after the sample backup was made.
    const RECOVERED: u64 = 1_790_000_500;

    fn at(index: u64) -> Manifest {
        Manifest { index, ..sample("new") }
    }

    /// Compares a backup with an earlier one at entry 40.
    fn forks(past: &Past, new: &Manifest) -> bool {
        past.history_of(new, &[Manifest { is_journaled: true, ..sample("old") }]) == "new"
    }

    #[test]
    fn reverted_disk_starts_another_history() {
        let journal = |text: &str| Past { journal: Some(text.into()), recovered_from: None };

        assert!(forks(&Past::default(), &at(24)));
        assert!(forks(&Past::default(), &Manifest { chain: "other".into(), ..at(40) }));
        assert!(forks(&journal(""), &at(90)), "even after its log has grown");

        assert!(!forks(&journal("old\n"), &at(90)));
        assert!(!forks(&journal(""), &Manifest { incarnation: "another node".into(), ..at(90) }));
        assert!(!forks(&journal("old\n"), &Manifest { confirmed: false, ..at(24) }), "it is only behind");
    }

    #[test]
    fn recovery_forks_only_if_it_lost_something() {
        let recovered_at = |index| Past { journal: None, recovered_from: Some((1, index)) };
        let new = Manifest { epoch: RECOVERED, ..at(90) };

        assert!(!forks(&recovered_at(40), &new));
        assert!(forks(&recovered_at(39), &new));
        assert!(forks(&Past::default(), &Manifest { epoch: RECOVERED - 1_000, ..at(90) }), "the old quorum lived on");
    }

    #[test]
    fn later_backups_stay_in_their_history() {
        let earlier = [sample("old"), Manifest { history: "fork".into(), state_time_ms: 5, ..at(24) }];
        assert_eq!(Past::default().history_of(&at(30), &earlier), "fork");

        let restored = Manifest { cluster_id: "R".into(), predecessors: [("C".into(), 5)].into(), ..at(30) };
        assert_eq!(Past::default().history_of(&restored, &earlier), "fork");
    }

    /// The copy's backup would otherwise expire with those of the live node.
    #[test]
    fn live_node_does_not_join_history_of_copy() {
        let live = Manifest { epoch: RECOVERED, ..sample("live") };
        let copy = Manifest { history: "copy".into(), confirmed: false, ..at(50) };

        assert_eq!(Past::default().history_of(&Manifest { epoch: RECOVERED, ..at(90) }, &[live, copy]), "");
    }

    #[test]
    fn journals_stopped_node_but_not_its_copy() {
        let node = tempfile::tempdir().unwrap();
        let copy = tempfile::tempdir().unwrap();
        assert!(add_to_journal(node.path(), &at(1)).unwrap());
        fs::copy(node.path().join(BACKUP_JOURNAL), copy.path().join(BACKUP_JOURNAL)).unwrap();

        let stopped = Manifest { confirmed: false, ..at(2) };
        assert!(add_to_journal(node.path(), &stopped).unwrap());
        assert!(!add_to_journal(copy.path(), &stopped).unwrap());
    }
}

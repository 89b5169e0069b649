//! Creates the backup repository and the first backup for `lectern-server setup`. Both steps are safe to repeat after
//! an interruption.

use std::path::Path;

use lectern_client::setup::files;
use lectern_proto::v1::BackupStep;

use super::create::CreateOptions;
use super::outcome::Run;
use super::repository::Repository;
use super::storage::{Access, BACKUPS, Folder, HEADER_FILE, Storage};
use super::{Interval, age, create, job, keys, notes};
use crate::subcommand::CliError;

/// Creates a repository and its passphrase, unless they exist. Checks that the passphrase opens an existing repository.
pub(crate) fn ensure_repository(storage: &dyn Storage, passphrase_file: &Path) -> Result<(), CliError> {
    if storage.read(HEADER_FILE)?.is_none() {
        files::read_or_create(passphrase_file, files::random_line)?;
        if let Some(root) = storage.folder() {
            Folder::undo_init(root);
        }
        Repository::init(storage, &keys::read_passphrase(passphrase_file)?)?;
    } else if passphrase_file.exists() {
        Repository::open(storage, &keys::read_passphrase(passphrase_file)?, Access::Read)?;
    } else {
        let (root, file) = (storage.name().display(), passphrase_file.display());
        return Err(
            format!("{root} holds backups; put their passphrase into {file}, or choose another --backup-to").into()
        );
    }
    Ok(())
}

/// Fails if the storage can't be reached, or refuses this user.
pub(crate) fn require_readable(storage: &dyn Storage) -> Result<(), CliError> {
    storage.list(BACKUPS)?;
    Ok(())
}

/// Returns true if there are backups in the storage. Needs no passphrase.
pub(crate) fn has_backups(storage: &dyn Storage) -> bool {
    storage.list(BACKUPS).is_ok_and(|backups| !backups.is_empty())
}

/// Creates the node's first backup. Does nothing if the repository isn't empty, and the node has a record of an earlier
/// backup with the same interval.
pub(crate) fn ensure_backup(
    data_dir: &Path,
    storage: &dyn Storage,
    passphrase_file: &Path,
    interval: Option<Interval>,
) -> Result<(), CliError> {
    let passphrase = keys::read_passphrase(passphrase_file)?;
    let is_empty = Repository::open(storage, &passphrase, Access::Read)?.backups()?.is_empty();

    let last = age::last(data_dir);
    let known_ms = last.and_then(|last| last.schedule).map(|schedule| schedule.interval_ms);
    let is_needed = is_empty || last.is_none() || interval.is_some_and(|it| Some(it.as_millis()) != known_ms);
    if is_needed {
        create::create(data_dir, storage, &passphrase, CreateOptions { reread: false, interval })?;
    }

    let keeps_versions = storage.keeps_deleted_files();
    if keeps_versions {
        job::warn_of_versions(&storage.name().display());
    }
    if is_needed {
        Run::start(BackupStep::Backup, &notes::tag(storage), vec![data_dir.into()]).succeed(keeps_versions);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn interrupted_repository_creation_can_be_repeated() {
        let temp = tempfile::tempdir().unwrap();
        let (root, passphrase) = (temp.path().join("backups"), temp.path().join("passphrase"));
        for dir in ["objects", "backups", "partial"] {
            fs::create_dir_all(root.join(dir)).unwrap();
        }
        for file in ["lock", "partial/repository.json", "notes.txt"] {
            fs::write(root.join(file), "").unwrap();
        }
        assert!(ensure_repository(&Folder::new(&root), &passphrase).is_err() && root.join("lock").exists());
        fs::remove_file(root.join("notes.txt")).unwrap();
        ensure_repository(&Folder::new(&root), &passphrase).unwrap();

        fs::remove_file(&passphrase).unwrap();
        let problem = ensure_repository(&Folder::new(&root), &passphrase).unwrap_err().to_string();
        assert!(problem.contains("put their passphrase"), "{problem}");
        assert!(!passphrase.exists());
    }
}

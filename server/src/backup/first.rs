//! Creates the backup repository and the first backup for `lectern-server setup`. Both steps are safe to repeat after
//! an interruption.

use std::path::Path;

use lectern_setup::files;

use super::repository::{Access, Repository};
use super::{age, create, keys};
use crate::subcommand::CliError;

/// Creates a repository and its passphrase, unless they exist. Checks that the passphrase opens an existing repository.
pub(crate) fn ensure_repository(root: &Path, passphrase_file: &Path) -> Result<(), CliError> {
    if !Repository::exists(root) {
        files::read_or_create(passphrase_file, files::random_line)?;
        Repository::undo_init(root);
        Repository::init(root, &keys::read_passphrase(passphrase_file)?)?;
    } else if passphrase_file.exists() {
        Repository::open(root, &keys::read_passphrase(passphrase_file)?, Access::Read)?;
    } else {
        let (root, file) = (root.display(), passphrase_file.display());
        return Err(
            format!("{root} holds backups; put their passphrase into {file}, or choose another --backup-to").into()
        );
    }
    Ok(())
}

/// Returns true if there are backups in `root`.
pub(crate) fn has_backups(root: &Path) -> bool {
    Repository::has_backups(root)
}

/// Creates the node's first backup. Does nothing if the node has a record of an earlier backup and the repository isn't
/// empty.
pub(crate) fn ensure_backup(data_dir: &Path, root: &Path, passphrase_file: &Path) -> Result<(), CliError> {
    let passphrase = keys::read_passphrase(passphrase_file)?;
    let is_empty = Repository::open(root, &passphrase, Access::Read)?.backups()?.is_empty();
    if is_empty || age::last(data_dir).is_none() {
        create::create(data_dir, root, &passphrase, false)?;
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
        assert!(ensure_repository(&root, &passphrase).is_err() && root.join("lock").exists());
        fs::remove_file(root.join("notes.txt")).unwrap();
        ensure_repository(&root, &passphrase).unwrap();

        fs::remove_file(&passphrase).unwrap();
        assert!(ensure_repository(&root, &passphrase).unwrap_err().to_string().contains("put their passphrase"));
        assert!(!passphrase.exists());
    }
}

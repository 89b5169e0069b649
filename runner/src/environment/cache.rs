//! Folders that the runner builds once and then reuses: environments, corrected tests and copies of the host's system.
//!
//! A damaged folder would give correct work a wrong score, without any error. So each one is synced before it gets its
//! name, and holds an inventory of its files and their sizes. A process compares the two before its first use of a
//! folder, and discards the folder if a file is missing or has another size. Contents are not compared, because an
//! environment can hold gigabytes.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use lectern_frontend::session::{Error, Result};

use crate::environment::state::StateDir;

/// Holds `SIZE PATH` and a NUL for each file, and then [`END`].
const INVENTORY: &str = "inventory";
const END: &[u8] = b"end";

/// The folders that this process has published or checked.
static CHECKED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Returns the folder in `parent` for a cache key.
pub(crate) fn path(parent: &Path, key: &str) -> PathBuf {
    parent.join(&blake3::hash(format!("{key} with inventory").as_bytes()).to_hex()[..32])
}

/// Returns true if `folder` exists and is intact. Discards a damaged folder, so that the caller builds it again.
pub(crate) fn is_usable(state: &StateDir, folder: &Path) -> bool {
    if !folder.exists() {
        return false;
    }
    if checked().contains(folder) {
        return true;
    }

    // Without the lock, this could discard the replacement that another thread or process has just published.
    let lock = folder.parent().and_then(|parent| File::open(parent).ok());
    let _is_locked = lock.as_ref().map(File::lock);

    if matches_inventory(folder) {
        checked().insert(folder.into());
        return true;
    }
    if let Ok(scratch) = state.create_scratch()
        && fs::rename(folder, scratch.path().join("damaged")).is_ok()
    {
        tracing::warn!("{} was damaged, and is built again", folder.display());
    }
    false
}

/// Moves a finished folder into place. If another runner has published `folder` in the meantime, keeps that one.
pub(crate) fn publish(state: &StateDir, staged: &Path, folder: &Path) -> Result<()> {
    match write_inventory(staged).and_then(|()| lectern_base::atomic_file::publish(staged, folder)) {
        Ok(()) => {
            checked().insert(folder.into());
            Ok(())
        }
        Err(_) if is_usable(state, folder) => Ok(()),
        Err(error) => Err(Error::io(folder, error)),
    }
}

fn checked() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    CHECKED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Leaves out what the runner can't read: without root, a setup script can close a folder to it.
fn write_inventory(root: &Path) -> io::Result<()> {
    let mut inventory = Vec::new();
    let mut pending = vec![PathBuf::new()];

    while let Some(folder) = pending.pop() {
        for entry in fs::read_dir(root.join(&folder)).into_iter().flatten().flatten() {
            let name = folder.join(entry.file_name());
            let Ok(metadata) = root.join(&name).symlink_metadata() else { continue };

            if metadata.is_dir() {
                pending.push(name);
            } else if metadata.is_file() {
                inventory.extend(format!("{} ", metadata.len()).bytes());
                inventory.extend(name.as_os_str().as_bytes());
                inventory.push(0);
            }
        }
    }

    inventory.extend(END);
    fs::write(root.join(INVENTORY), inventory)
}

fn matches_inventory(root: &Path) -> bool {
    let inventory = fs::read(root.join(INVENTORY)).unwrap_or_default();
    let mut records = inventory.split(|byte| *byte == 0);

    records.next_back() == Some(END) && records.all(|record| matches_record(root, record))
}

fn matches_record(root: &Path, record: &[u8]) -> bool {
    let mut fields = record.splitn(2, |byte| *byte == b' ');
    let (Some(size), Some(name)) = (fields.next(), fields.next()) else { return false };

    let metadata = root.join(OsStr::from_bytes(name)).symlink_metadata();
    metadata.is_ok_and(|metadata| metadata.is_file() && metadata.len().to_string().as_bytes() == size)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    const FILE: &str = "layer/a file\nwith an odd name";

    fn publish_text(state: &StateDir, folder: &Path, text: &str) {
        let scratch = state.create_scratch().unwrap();
        let staged = scratch.path().join("staged");
        fs::create_dir_all(staged.join("layer")).unwrap();
        fs::write(staged.join(FILE), text).unwrap();

        publish(state, &staged, folder).unwrap();
    }

    fn restart(folder: &Path) {
        checked().remove(folder);
    }

    fn state_dir() -> (tempfile::TempDir, StateDir) {
        let home = tempfile::Builder::new().permissions(fs::Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = StateDir::open(home.path()).unwrap();
        (home, state)
    }

    #[test]
    fn damaged_folder_is_discarded() {
        let (_home, state) = state_dir();
        let folder = path(&state.path("environments"), "key");
        let damages: [fn(&Path) -> io::Result<()>; 4] = [
            |folder| fs::write(folder.join(FILE), ""),
            |folder| fs::remove_dir_all(folder.join("layer")),
            |folder| fs::write(folder.join(INVENTORY), ""),
            |folder| fs::remove_file(folder.join(INVENTORY)),
        ];

        for damage in damages {
            publish_text(&state, &folder, "12");
            restart(&folder);
            assert!(is_usable(&state, &folder));

            damage(&folder).unwrap();
            restart(&folder);
            assert!(!is_usable(&state, &folder) && !folder.exists());
        }
    }

    #[test]
    fn first_published_folder_stays() {
        let (_home, state) = state_dir();
        let folder = path(&state.path("environments"), "key");

        publish_text(&state, &folder, "first");
        publish_text(&state, &folder, "second");
        // Corrected tests are added to an environment later.
        fs::create_dir(folder.join("added")).unwrap();
        restart(&folder);

        assert!(is_usable(&state, &folder));
        assert_eq!(fs::read_to_string(folder.join(FILE)).unwrap(), "first");
    }
}

//! Writes the small files in a node's data directory through which backup commands report to the node.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{MetadataExt as _, fchown};
use std::path::Path;

use lectern_base::atomic_file::Replacement;

use super::storage::{Location, Storage};

/// Returns a name that tells a node's repositories apart, including copies of one.
pub(super) fn tag(storage: &dyn Storage) -> String {
    storage.folder().map_or_else(|| hash(storage.name()), folder_tag)
}

/// Returns the [`tag`] of a repository whose storage may be unusable.
pub(super) fn location_tag(location: &Location) -> String {
    match location {
        Location::Folder(root) => folder_tag(root),
        Location::S3(address) => hash(Path::new(&address.to_string())),
    }
}

fn folder_tag(root: &Path) -> String {
    hash(root.canonicalize().as_deref().unwrap_or(root))
}

fn hash(name: &Path) -> String {
    blake3::hash(name.as_os_str().as_encoded_bytes()).to_hex()[..16].to_owned()
}

pub(super) fn write(data_dir: &Path, name: &str, text: &str) -> io::Result<()> {
    prepare(data_dir, name, text)?.commit()
}

/// Writes a note that is locked from the moment it appears, until the result is dropped.
pub(super) fn write_locked(data_dir: &Path, name: &str, text: &str) -> io::Result<File> {
    let replacement = prepare(data_dir, name, text)?;
    let lock = replacement.file().try_clone()?;

    lock.lock()?;
    replacement.commit()?;
    Ok(lock)
}

fn prepare(data_dir: &Path, name: &str, text: &str) -> io::Result<Replacement> {
    let replacement = Replacement::new(&data_dir.join(name), text.as_bytes(), 0o666)?;
    give_to_node(replacement.file(), data_dir);
    Ok(replacement)
}

/// Gives a new file to the node's user, in case this command runs as root.
pub(super) fn give_to_node(file: &File, data_dir: &Path) {
    if let Ok(metadata) = fs::metadata(data_dir.join("LOCK")) {
        let _not_root = fchown(file, Some(metadata.uid()), None);
    }
}

/// Returns the names of the notes that start with `prefix`.
pub(super) fn list(data_dir: &Path, prefix: &'static str) -> impl Iterator<Item = String> {
    let entries = fs::read_dir(data_dir).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok()).filter(move |name| name.starts_with(prefix))
}

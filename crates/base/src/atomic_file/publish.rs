//! Gives a finished file or folder its final name, so that a power cut never leaves that name with partial contents.
//!
//! A rename alone isn't enough. A file system may write the new name to disk long before the data, which leaves empty
//! files after a crash.

use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::platform::System;
use crate::platform::fs::{rename, sync_file_system, sync_if_supported};

/// Above this number of files and folders, syncing their whole file system is faster than syncing each of them.
const MAX_SINGLE_SYNCS: usize = 100;

/// Syncs the file or folder `staged` with all its contents, renames it to `target`, and syncs the new name.
///
/// After a crash, `target` is either unchanged or complete. Once this returns, it is complete. Both paths must be on the
/// same file system, and nothing may still be writing to `staged`. Symbolic links are never followed.
pub fn publish(staged: &Path, target: &Path) -> io::Result<()> {
    publish_with(staged, target, &mut |flush| match flush {
        Flush::Entry(path) => sync_if_supported(path),
        Flush::FileSystem(path) => sync_file_system(path),
    })
}

/// One way of writing cached data to disk.
#[derive(Clone, Copy)]
enum Flush<'a> {
    /// The contents of a file, or the names in a folder.
    Entry(&'a Path),
    /// Everything on the file system that holds this folder.
    FileSystem(&'a Path),
}

fn publish_with(staged: &Path, target: &Path, flush: &mut dyn FnMut(Flush<'_>) -> io::Result<()>) -> io::Result<()> {
    let can_sync_file_system = System::CURRENT == System::Linux;
    let limit = if can_sync_file_system { MAX_SINGLE_SYNCS } else { usize::MAX };

    let flushed = entries(staged, limit).and_then(|entries| match entries {
        Some(entries) => entries.iter().try_for_each(|path| flush(Flush::Entry(path))),
        None => flush(Flush::FileSystem(folder_of(staged))),
    });
    match flushed {
        // A sandbox can leave files that even their owner may not open.
        Err(error) if can_sync_file_system && is_denied(&error) => flush(Flush::FileSystem(folder_of(staged)))?,
        result => result?,
    }

    rename(staged, target)?;

    match flush(Flush::Entry(folder_of(target))) {
        // A drop folder can be written to, but not opened.
        Err(error) if is_denied(&error) => Ok(()),
        result => result,
    }
}

/// Lists `root` and the regular files and folders below it. Returns `None` if there are more than `limit`.
fn entries(root: &Path, limit: usize) -> io::Result<Option<Vec<PathBuf>>> {
    let mut found = Vec::new();
    let mut pending = vec![(root.to_owned(), root.symlink_metadata()?.file_type())];

    while let Some((path, kind)) = pending.pop() {
        if kind.is_dir() {
            for entry in fs::read_dir(&path)? {
                let entry = entry?;
                pending.push((entry.path(), entry.file_type()?));
            }
        }
        if kind.is_dir() || kind.is_file() {
            found.push(path);
        }
        if found.len() > limit {
            return Ok(None);
        }
    }
    Ok(Some(found))
}

fn is_denied(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::PermissionDenied
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    /// Publishes `dir/staged` as `dir/target`. Returns the sorted flushes, each with whether the target existed by then.
    fn flushes(dir: &Path, failure: Option<io::ErrorKind>) -> io::Result<Vec<String>> {
        let target = dir.join("target");
        let mut seen = Vec::new();

        publish_with(&dir.join("staged"), &target, &mut |flush| {
            let when = if target.exists() { "after" } else { "before" };
            match (flush, failure) {
                (Flush::Entry(path), Some(kind)) if path.ends_with("file") => return Err(kind.into()),
                (Flush::Entry(path), _) => seen.push(format!("{when} /{}", path.strip_prefix(dir).unwrap().display())),
                (Flush::FileSystem(_), _) => seen.push(format!("{when} everything")),
            }
            Ok(())
        })?;

        seen.sort();
        Ok(seen)
    }

    fn staged_folder() -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir_all(dir.path().join("staged/inner")).unwrap();
        fs::write(dir.path().join("staged/inner/file"), "contents").unwrap();
        std::os::unix::fs::symlink("..", dir.path().join("staged/link")).unwrap();
        dir
    }

    #[test]
    fn syncs_contents_before_rename_and_name_after() {
        let dir = staged_folder();
        let expected = ["after /", "before /staged", "before /staged/inner", "before /staged/inner/file"];
        assert_eq!(flushes(dir.path(), None).unwrap(), expected);

        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("staged"), "contents").unwrap();
        assert_eq!(flushes(dir.path(), None).unwrap(), ["after /", "before /staged"]);
    }

    #[test]
    fn large_or_unreadable_folder_syncs_file_system() {
        let dir = staged_folder();
        for number in 0..MAX_SINGLE_SYNCS {
            fs::write(dir.path().join(format!("staged/{number}")), "").unwrap();
        }
        assert_eq!(flushes(dir.path(), None).unwrap(), ["after /", "before everything"]);

        let seen = flushes(staged_folder().path(), Some(io::ErrorKind::PermissionDenied)).unwrap();
        assert!(seen.contains(&"before everything".to_owned()), "{seen:?}");
    }

    #[test]
    fn failed_sync_publishes_nothing() {
        let dir = staged_folder();

        assert!(flushes(dir.path(), Some(io::ErrorKind::StorageFull)).is_err());
        assert!(!dir.path().join("target").exists());
    }

    #[test]
    fn publishes_real_folder() {
        let dir = staged_folder();

        publish(&dir.path().join("staged"), &dir.path().join("target")).unwrap();
        assert_eq!(fs::read_to_string(dir.path().join("target/inner/file")).unwrap(), "contents");
    }
}

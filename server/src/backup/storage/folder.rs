//! A repository in a folder.

use std::fs::{self, File, TryLockError};
use std::io::{self, BufReader, Read, Write};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use super::{Access, BACKUPS, LOCK, Lock, NewFile, OBJECTS, Storage};
use crate::backup::BackupError;
use crate::backup::error::io_error;
use crate::backup::files::{create_private_dir, private_file_options, require_empty};
use crate::store::{other_user, sync_dir};

const PARTIAL: &str = "partial";

pub(crate) struct Folder {
    root: PathBuf,
}

impl Folder {
    pub(crate) fn new(root: &Path) -> Self {
        Self { root: root.into() }
    }

    /// Removes what an interrupted `init` left in `root`. Removes nothing if the directory holds anything else.
    pub(crate) fn undo_init(root: &Path) {
        let names = |dir: &Path| fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.file_name());
        let is_ours =
            |name: std::ffi::OsString| [OBJECTS, BACKUPS, PARTIAL, LOCK, "lost+found"].iter().any(|it| name == *it);
        if !names(root).all(is_ours) || names(&root.join(OBJECTS)).chain(names(&root.join(BACKUPS))).next().is_some() {
            return;
        }
        // Ignore errors. If anything can't be removed, the next `init` reports that the directory isn't empty.
        if fs::remove_file(root.join(LOCK)).is_ok() {
            let _ = Self::new(root).delete_partial_files();
        }
        for dir in [OBJECTS, BACKUPS, PARTIAL] {
            let _ = fs::remove_dir(root.join(dir));
        }
    }

    /// Deletes partial files left by an interrupted backup.
    fn delete_partial_files(&self) -> Result<(), BackupError> {
        let dir = self.root.join(PARTIAL);
        // The directory may be missing, because some copy tools skip empty directories.
        create_private_dir(&dir)?;
        for entry in fs::read_dir(&dir).map_err(io_error("read", &dir))? {
            let path = entry.map_err(io_error("read", &dir))?.path();
            fs::remove_file(&path).map_err(io_error("delete", &path))?;
        }
        Ok(())
    }
}

impl Storage for Folder {
    fn name(&self) -> &Path {
        &self.root
    }

    fn folder(&self) -> Option<&Path> {
        Some(&self.root)
    }

    fn create(&self) -> Result<Box<dyn Lock>, BackupError> {
        require_empty(&self.root)?;
        for dir in [OBJECTS, BACKUPS] {
            create_private_dir(&self.root.join(dir))?;
        }

        let path = self.root.join(LOCK);
        private_file_options().create_new(true).open(&path).map_err(io_error("write", &path))?;
        self.lock(Access::Write)
    }

    fn lock(&self, access: Access) -> Result<Box<dyn Lock>, BackupError> {
        let lock = lock(&self.root, access)?;
        if access == Access::Write {
            // Root can read anybody's files.
            if let Some(owner @ 1..) = other_user(&self.root, LOCK) {
                return Err(BackupError::OtherOwner { path: self.root.clone(), owner });
            }
            self.delete_partial_files()?;
        }
        Ok(Box::new(lock))
    }

    fn open(&self, key: &str) -> Result<Option<Box<dyn Read>>, BackupError> {
        let path = self.root.join(key);
        match File::open(&path) {
            Ok(file) => Ok(Some(Box::new(BufReader::new(file)))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(io_error("read", &path)(error)),
        }
    }

    fn contains(&self, key: &str) -> Result<bool, BackupError> {
        let path = self.root.join(key);
        path.try_exists().map_err(io_error("read", &path))
    }

    fn list(&self, folder: &str) -> Result<Vec<(String, u64)>, BackupError> {
        let dir = self.root.join(folder);
        let mut files = Vec::new();
        for entry in fs::read_dir(&dir).map_err(io_error("read", &dir))? {
            let entry = entry.map_err(io_error("read", &dir))?;
            let key = format!("{folder}/{}", entry.file_name().to_string_lossy());
            let metadata = entry.metadata().map_err(io_error("read", &entry.path()))?;

            if metadata.is_dir() {
                files.extend(self.list(&key)?);
            } else if entry.path().is_file() {
                files.push((key, metadata.len()));
            }
        }
        Ok(files)
    }

    fn new_file(&self) -> Result<Box<dyn NewFile + '_>, BackupError> {
        let dir = self.root.join(PARTIAL);
        let file = NamedTempFile::new_in(&dir).map_err(io_error("write to", &dir))?;
        Ok(Box::new(PartialFile { root: &self.root, file }))
    }

    fn delete(&self, key: &str) -> Result<(), BackupError> {
        let path = self.root.join(key);
        fs::remove_file(&path).map_err(io_error("delete", &path))?;
        sync_dir(path.parent().unwrap_or(&self.root)).map_err(io_error("delete", &path))
    }
}

struct PartialFile<'a> {
    root: &'a Path,
    file: NamedTempFile,
}

impl Write for PartialFile<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl NewFile for PartialFile<'_> {
    fn commit(self: Box<Self>, key: &str) -> Result<u64, BackupError> {
        let Self { root, file } = *self;
        let path = root.join(key);
        create_private_dir(path.parent().unwrap_or(root))?;

        let store = || -> io::Result<u64> {
            let bytes = file.as_file().metadata()?.len();
            let mut partial = file.into_temp_path();
            lectern_base::atomic_file::publish(&partial, &path)?;
            partial.disable_cleanup(true);

            // The file's folder may be new.
            for dir in Path::new(key).ancestors().skip(2) {
                sync_dir(&root.join(dir))?;
            }
            Ok(bytes)
        };
        store().map_err(io_error("write", &path))
    }
}

impl Lock for File {
    fn check(&self) -> Result<(), BackupError> {
        Ok(())
    }
}

fn lock(root: &Path, access: Access) -> Result<File, BackupError> {
    let path = root.join(LOCK);
    // NFS only grants an exclusive lock on a file that is open for writing.
    let lock = File::options().read(true).write(access == Access::Write).open(&path);
    let lock = lock.map_err(io_error("open", &path))?;
    let locked = match access {
        Access::Read => lock.try_lock_shared(),
        Access::Write => lock.try_lock(),
    };
    match locked {
        Ok(()) => Ok(lock),
        Err(TryLockError::WouldBlock) => Err(BackupError::Busy(root.to_path_buf())),
        Err(TryLockError::Error(source)) => Err(io_error("lock", &path)(source)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// NFS only grants an exclusive lock on a file that is open for writing.
    #[test]
    fn only_a_writer_opens_the_lock_file_for_writing() {
        let temp = tempfile::tempdir().unwrap();
        Folder::new(temp.path()).create().unwrap();

        let writable = |access| {
            let flags = rustix::fs::fcntl_getfl(lock(temp.path(), access).unwrap()).unwrap();
            flags.contains(rustix::fs::OFlags::RDWR)
        };
        assert_eq!(
            [Access::Write, Access::Read].map(writable),
            [true, false],
            "read access doesn't need a writable repository"
        );
    }
}

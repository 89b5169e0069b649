//! Saves files to disk. Only regular files are ever overwritten, and only if the caller asks for it.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use lectern_proto::v1;

use crate::download::download;
use crate::local::digest_file;
use crate::partial_file::{file_exists_error, move_into_place, temp_path_for};
use crate::upload::OnProgress;
use crate::{Client, ClientError};

/// A path where a file can be saved. The path is either unused or holds a regular file. Symlinks are followed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination {
    path: PathBuf,
    exists: bool,
}

/// The result of saving a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Saved {
    /// The file was written.
    Written,
    /// An identical file already existed, so nothing was written.
    AlreadyThere,
}

impl Destination {
    /// Checks that a file can be saved at `path`. Rejects directories, devices, pipes and broken symlinks.
    pub fn at(path: &Path) -> Result<Self, ClientError> {
        let shown = path.display();
        let link_metadata = match path.symlink_metadata() {
            Ok(link_metadata) => link_metadata,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(Self { path: path.into(), exists: false });
            }
            Err(error) => return Err(ClientError::io(path, error)),
        };
        let real = if link_metadata.is_symlink() {
            let broken_link = |_| ClientError::local_file(format!("{shown} is a broken link; remove it"));
            path.canonicalize().map_err(broken_link)?
        } else {
            path.into()
        };
        let metadata = real.metadata().map_err(|error| ClientError::io(path, error))?;
        if metadata.is_dir() {
            return Err(ClientError::local_file(format!("{shown} is a directory; name a file in it")));
        }
        if !metadata.is_file() {
            return Err(ClientError::local_file(format!("{shown} is not a regular file; choose another name")));
        }
        Ok(Self { path: real, exists: true })
    }

    /// Returns true if a file existed at the path when the path was checked.
    pub fn exists(&self) -> bool {
        self.exists
    }

    /// Returns true if the existing file has the same size and digest as `file`.
    pub async fn is_identical_to(&self, file: &v1::FileRef) -> Result<bool, ClientError> {
        if !self.exists {
            return Ok(false);
        }
        let size = self.path.metadata().map_err(|error| ClientError::io(&self.path, error))?.len();
        Ok(size == file.size && digest_file(&self.path).await?[..] == file.digest[..])
    }

    /// Returns an error if a file exists and `replace` is false.
    pub fn require_free(&self, replace: bool) -> Result<(), ClientError> {
        if self.exists && !replace {
            return Err(file_exists_error(&self.path));
        }
        Ok(())
    }

    /// Returns a hidden temporary path next to the destination. Write the file there, then call [`Self::persist`].
    pub fn temp_path(&self) -> PathBuf {
        temp_path_for(&self.path, &ulid::Ulid::generate().to_string())
    }

    /// Moves a finished temporary file to the destination.
    pub fn persist(&self, finished: &Path, replace: bool) -> Result<(), ClientError> {
        self.require_free(replace)?;
        move_into_place(finished, &self.path, replace)
    }

    /// Writes `bytes` to the destination atomically. The file is readable only by its owner.
    pub fn write(&self, bytes: &[u8], replace: bool) -> Result<(), ClientError> {
        self.require_free(replace)?;
        let temp_path = self.temp_path();
        let written = write_new(&temp_path, bytes).map_err(|error| ClientError::io(&self.path, error));
        let placed = written.and_then(|()| move_into_place(&temp_path, &self.path, replace));
        if placed.is_err() {
            // Ignore a failed cleanup, because the write error matters more.
            let _ = fs::remove_file(&temp_path);
        }
        placed
    }
}

/// Downloads and verifies a file, unless an identical file is already at the destination. Overwrites a different file
/// only if `replace` is true.
pub async fn save(
    client: &Client,
    file: &v1::FileRef,
    destination: &Destination,
    replace: bool,
    progress: OnProgress<'_>,
) -> Result<Saved, ClientError> {
    if destination.is_identical_to(file).await? {
        return Ok(Saved::AlreadyThere);
    }
    destination.require_free(replace)?;
    download(client, &file.file_id, &destination.path, replace, progress).await?;
    Ok(Saved::Written)
}

fn write_new(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut options = lectern_base::platform::fs::private_options();
    options.write(true).create_new(true);
    let mut file = options.open(path)?;
    file.write_all(bytes)?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overwrites_only_on_request() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("grades.csv");
        Destination::at(&path).unwrap().write(b"first", false).unwrap();
        let refused = Destination::at(&path).unwrap().write(b"second", false).unwrap_err();
        assert_eq!((refused.exit_code(), refused.reason()), (1, "LOCAL_FILE"));
        assert_eq!(fs::read(&path).unwrap(), b"first");
        Destination::at(&path).unwrap().write(b"second", true).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"second");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1, "no temporary file remains");
    }

    #[test]
    fn keeps_concurrently_created_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a");
        let free = Destination::at(&path).unwrap();
        fs::write(&path, "mine").unwrap();
        assert!(free.write(b"theirs", false).is_err());
        assert_eq!(fs::read(&path).unwrap(), b"mine");
    }

    #[cfg(unix)]
    #[test]
    fn follows_symlinks_and_rejects_special_files() {
        use std::os::unix::fs::symlink;
        let dir = tempfile::tempdir().unwrap();
        let (real, link) = (dir.path().join("real"), dir.path().join("link"));
        fs::write(&real, "old").unwrap();
        symlink(&real, &link).unwrap();
        Destination::at(&link).unwrap().write(b"new", true).unwrap();
        assert!(link.symlink_metadata().unwrap().is_symlink(), "the link stays a link");
        assert_eq!(fs::read(&real).unwrap(), b"new");
        symlink(dir.path().join("gone"), dir.path().join("nowhere")).unwrap();
        for path in [Path::new("/dev/null"), dir.path(), &dir.path().join("nowhere")] {
            assert_eq!(Destination::at(path).unwrap_err().exit_code(), 1, "{}", path.display());
        }
    }

    #[tokio::test]
    async fn detects_identical_file_by_digest() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("notes.md");
        let digest = blake3::hash(b"notes").as_bytes().to_vec();
        let file = v1::FileRef { size: 5, digest, ..v1::FileRef::default() };
        assert!(!Destination::at(&path).unwrap().is_identical_to(&file).await.unwrap());
        fs::write(&path, "notes").unwrap();
        assert!(Destination::at(&path).unwrap().is_identical_to(&file).await.unwrap());
        fs::write(&path, "nodes").unwrap();
        assert!(!Destination::at(&path).unwrap().is_identical_to(&file).await.unwrap());
    }
}

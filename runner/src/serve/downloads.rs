//! Downloads of the cluster's files. Tests are cached by digest until they are unused for a day. Students' work is never
//! cached, so that it leaves this machine when its check ends.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use lectern_cli::{Error, Result};
use lectern_client::{Client, download, private_file, to_hex, v1};

/// The time that an unused file stays.
const KEPT: Duration = Duration::from_hours(24);

/// Between two looks for such files.
const BETWEEN: Duration = Duration::from_mins(10);

/// The folder with the files, and when it was last cleaned.
#[derive(Debug)]
pub struct Downloads(PathBuf, Mutex<Option<Instant>>);

impl Downloads {
    /// Opens the folder, for this program's user alone.
    pub fn open(folder: PathBuf) -> Result<Self> {
        private_file::make_directory(&folder)?;
        Ok(Self(folder, Mutex::default()))
    }

    /// Tests that files can be stored in the folder.
    pub fn self_test(&self) -> Result<()> {
        let path = self.0.join(format!("test-{}", ulid::Ulid::generate()));
        fs::write(&path, "test").and_then(|()| fs::remove_file(&path)).map_err(|error| Error::io(&self.0, error))
    }

    /// Returns the path of a file, which is downloaded if it is not there.
    pub async fn get(&self, client: &Client, file: &v1::FileRef) -> Result<PathBuf> {
        self.clean();
        let path = self.0.join(to_hex(&file.digest));
        if !touch(&path) {
            fetch(client, file, &path).await?;
        }
        Ok(path)
    }

    /// Deletes files that were not used for a day. Looks for them now and then.
    pub fn clean(&self) {
        {
            let mut last = self.1.lock().unwrap_or_else(PoisonError::into_inner);
            if last.is_some_and(|last| last.elapsed() < BETWEEN) {
                return;
            }
            *last = Some(Instant::now());
        }
        let is_old = |file: &fs::DirEntry| {
            let used = file.metadata().and_then(|file| file.modified());
            used.is_ok_and(|used| used.elapsed().is_ok_and(|unused| unused > KEPT))
        };
        for file in fs::read_dir(&self.0).into_iter().flatten().flatten().filter(is_old) {
            // It is tried again with the next download.
            let _ = fs::remove_file(file.path());
        }
    }
}

/// Downloads a file to `path`, without the cache.
pub async fn fetch(client: &Client, file: &v1::FileRef, path: &Path) -> Result<()> {
    let got = download(client, &file.file_id, path, true, &|_| {}).await?;
    if got.digest != file.digest {
        // The name would promise another content.
        let _ = fs::remove_file(path);
        return Err(Error::DigestMismatch { message: format!("{} is another file than the leased one", file.name) });
    }
    Ok(())
}

/// Marks a file as used now. Returns whether it is there.
fn touch(path: &Path) -> bool {
    let marked = |file: File| -> io::Result<()> { file.set_modified(SystemTime::now()) };
    File::options().append(true).open(path).and_then(marked).is_ok()
}

#[cfg(test)]
mod tests {
    use lectern_client::ClientOptions;

    use super::*;

    #[tokio::test]
    async fn a_file_that_is_there_is_not_fetched_and_an_old_one_is_deleted() {
        let folder = tempfile::tempdir().unwrap();
        let downloads = Downloads::open(folder.path().join("downloads")).unwrap();
        let digest = blake3::hash(b"tests").as_bytes().to_vec();
        let (there, old) = (downloads.0.join(to_hex(&digest)), downloads.0.join("old"));
        fs::write(&there, "tests").unwrap();
        fs::write(&old, "work").unwrap();
        File::options().append(true).open(&old).unwrap().set_modified(SystemTime::now() - KEPT * 2).unwrap();
        // Nobody is called.
        let client = Client::connect(ClientOptions::new(["127.0.0.1:1"])).unwrap();
        let file = v1::FileRef { digest, ..Default::default() };
        assert_eq!(downloads.get(&client, &file).await.unwrap(), there);
        assert!(!old.exists());
    }
}

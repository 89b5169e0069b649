//! Downloads files from the cluster. Test files are cached by digest until they have been unused for a day. Students'
//! work is never cached, so that none of it remains on this machine after the check ends.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use lectern_client::{Client, download, private_file, to_hex, v1};
use lectern_frontend::session::{Error, Result};

/// How long an unused file stays in the cache.
const RETENTION: Duration = Duration::from_hours(24);

/// The minimum interval between scans for expired files.
const CLEANUP_INTERVAL: Duration = Duration::from_mins(10);

/// The download cache: its folder and the time of the last cleanup.
#[derive(Debug)]
pub struct Downloads(PathBuf, Mutex<Option<Instant>>);

impl Downloads {
    /// Opens the cache folder, which only the runner's user can access.
    pub fn open(folder: PathBuf) -> Result<Self> {
        private_file::make_directory(&folder)?;
        Ok(Self(folder, Mutex::default()))
    }

    /// Tests that files can be stored in the folder.
    pub fn self_test(&self) -> Result<()> {
        let path = self.0.join(format!("test-{}", ulid::Ulid::generate()));
        fs::write(&path, "test").and_then(|()| fs::remove_file(&path)).map_err(|error| Error::io(&self.0, error))
    }

    /// Returns the local path of a file, downloading it first if it isn't cached.
    pub async fn get(&self, client: &Client, file: &v1::FileRef) -> Result<PathBuf> {
        self.clean();
        let path = self.0.join(to_hex(&file.digest));
        if !touch(&path) {
            fetch(client, file, &path).await?;
        }
        Ok(path)
    }

    /// Deletes files that have been unused for a day. Does nothing if the last scan was less than `CLEANUP_INTERVAL`
    /// ago.
    pub fn clean(&self) {
        {
            let mut last = self.1.lock().unwrap_or_else(PoisonError::into_inner);
            if last.is_some_and(|last| last.elapsed() < CLEANUP_INTERVAL) {
                return;
            }
            *last = Some(Instant::now());
        }
        let is_old = |file: &fs::DirEntry| {
            let used = file.metadata().and_then(|file| file.modified());
            used.is_ok_and(|used| used.elapsed().is_ok_and(|unused| unused > RETENTION))
        };
        for file in fs::read_dir(&self.0).into_iter().flatten().flatten().filter(is_old) {
            // Ignore errors. The next cleanup tries again.
            let _ = fs::remove_file(file.path());
        }
    }
}

/// Downloads a file to `path`, without the cache.
pub async fn fetch(client: &Client, file: &v1::FileRef, path: &Path) -> Result<()> {
    let got = download(client, &file.file_id, path, true, &|_| {}).await?;
    if got.digest != file.digest {
        // Remove the file, since its content doesn't match the digest that it is cached under.
        let _ = fs::remove_file(path);
        return Err(Error::DigestMismatch(format!("{} is another file than the leased one", file.name)));
    }
    Ok(())
}

/// Updates a file's modification time to mark it as used. Returns false if the file doesn't exist.
fn touch(path: &Path) -> bool {
    let mark_used = |file: File| -> io::Result<()> { file.set_modified(SystemTime::now()) };
    File::options().append(true).open(path).and_then(mark_used).is_ok()
}

#[cfg(test)]
mod tests {
    use lectern_client::ClientOptions;

    use super::*;

    #[tokio::test]
    async fn reuses_cached_file_and_deletes_expired() {
        let folder = tempfile::tempdir().unwrap();
        let downloads = Downloads::open(folder.path().join("downloads")).unwrap();
        let digest = blake3::hash(b"tests").as_bytes().to_vec();
        let (cached, old) = (downloads.0.join(to_hex(&digest)), downloads.0.join("old"));
        fs::write(&cached, "tests").unwrap();
        fs::write(&old, "work").unwrap();
        File::options().append(true).open(&old).unwrap().set_modified(SystemTime::now() - RETENTION * 2).unwrap();
        // No server is needed, since a cached file is never requested.
        let client = Client::connect(ClientOptions::new(["127.0.0.1:1"])).unwrap();
        let file = v1::FileRef { digest, ..Default::default() };
        assert_eq!(downloads.get(&client, &file).await.unwrap(), cached);
        assert!(!old.exists());
    }
}

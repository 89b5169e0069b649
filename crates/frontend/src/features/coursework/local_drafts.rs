//! Stores drafts: text and answers that the user has typed but that the server hasn't received yet. Each draft has its
//! own local file, which only the user can read.

use std::fs;
use std::path::{Path, PathBuf};

use lectern_client::private_file;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::files::path_lock;
use crate::session::Session;

/// Returns the path of a user's draft file. `kind` names the subdirectory, and `subject` identifies the draft, such as
/// `cs101/quiz1`.
pub fn file(session: &Session, username: &str, kind: &str, subject: &str) -> PathBuf {
    path(&session.profiles().dirs().state, &session.owner_of(username), kind, subject)
}

fn path(state_dir: &Path, owner: &str, kind: &str, subject: &str) -> PathBuf {
    let name = blake3::hash(format!("{owner}\n{subject}").as_bytes()).to_hex();
    state_dir.join(kind).join(format!("{name}.json"))
}

/// Reads a draft file. Returns the default value if the file is missing or unreadable.
pub async fn read<K>(file: PathBuf) -> K
where
    K: Default + DeserializeOwned + Send + 'static,
{
    run_exclusive(file, read_blocking).await
}

/// Applies `change` to the draft in a file. The file is deleted if the draft becomes empty (the default value). Returns
/// false if the write fails, for example on a full disk.
pub async fn change<K>(file: PathBuf, change: impl FnOnce(&mut K) + Send + 'static) -> bool
where
    K: Clone + Default + PartialEq + Serialize + DeserializeOwned + 'static,
{
    run_exclusive(file, move |file| {
        let before: K = read_blocking(file);
        let mut draft = before.clone();
        change(&mut draft);
        draft == before || write(file, &draft)
    })
    .await
}

/// Runs blocking file I/O on a background thread. The jobs for one file run in the order they were requested.
async fn run_exclusive<T: Default + Send + 'static>(
    file: PathBuf,
    work: impl FnOnce(&Path) -> T + Send + 'static,
) -> T {
    let guard = path_lock::lock(&file).await;
    let task = tokio::task::spawn_blocking(move || {
        let result = work(&file);
        drop(guard);
        result
    });
    task.await.unwrap_or_default()
}

fn read_blocking<K: Default + DeserializeOwned>(file: &Path) -> K {
    let text = private_file::read(file).ok().flatten();
    text.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

fn write<K: Default + PartialEq + Serialize>(file: &Path, draft: &K) -> bool {
    if *draft == K::default() {
        let _ = fs::remove_file(file);
        return true;
    }
    serde_json::to_string(draft).is_ok_and(|text| private_file::replace(file, &text).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn save(file: &Path, text: &'static str) -> bool {
        change(file.to_owned(), move |draft: &mut String| *draft = text.into()).await
    }

    #[tokio::test]
    async fn stores_drafts_per_owner_and_subject() {
        let dir = tempfile::tempdir().unwrap();
        let own = path(dir.path(), "zoe in a", "answers", "cs101/quiz1");
        assert!(save(&own, "mine").await);
        assert_eq!(read::<String>(own.clone()).await, "mine");
        for (owner, subject) in [("zoe in b", "cs101/quiz1"), ("zoe in a", "cs101/quiz2")] {
            assert_eq!(read::<String>(path(dir.path(), owner, "answers", subject)).await, "");
        }
        assert!(save(&own, "").await && !own.exists());
        fs::write(&own, "of a program to come").unwrap();
        assert_eq!(read::<String>(own.clone()).await, "");
        assert!(!save(&own.join("below"), "x").await, "saving fails if the parent is a file");
    }

    #[cfg(unix)]
    #[tokio::test]
    async fn draft_files_are_private() {
        use std::os::unix::fs::PermissionsExt as _;
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("answers/attempt.json");
        assert!(save(&file, "mine").await);
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&file), mode(file.parent().unwrap())), (0o600, 0o700));
    }
}

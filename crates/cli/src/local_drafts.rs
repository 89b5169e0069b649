//! Texts and answers that a person typed and the server does not have yet. This machine keeps them in a file for each
//! subject, which only that person can read.

use std::fs;
use std::path::{Path, PathBuf};

use lectern_client::private_file;
use serde::{Serialize, de::DeserializeOwned};
use tokio::sync::Mutex;

use crate::Session;

/// A lock that keeps reads and changes in their order.
static TURN: Mutex<()> = Mutex::const_new(());

/// Returns the file for texts of one `kind` about one subject.
pub fn file(session: &Session, username: &str, kind: &str, about: &str) -> PathBuf {
    path(&session.profiles().dirs().state, &session.owner_of(username), kind, about)
}

fn path(state: &Path, owner: &str, kind: &str, about: &str) -> PathBuf {
    let name = blake3::hash(format!("{owner}\n{about}").as_bytes()).to_hex();
    state.join(kind).join(format!("{name}.json"))
}

/// Reads what a file contains; the default value if it cannot be read.
pub async fn read<K>(file: PathBuf) -> K
where
    K: Default + DeserializeOwned + Send + 'static,
{
    in_turn(move || read_now(&file)).await
}

/// Changes the content of a file, which exists as long as it is not empty. Returns `false` if that fails, for example
/// on a full disk.
pub async fn change<K>(file: PathBuf, change: impl FnOnce(&mut K) + Send + 'static) -> bool
where
    K: Clone + Default + PartialEq + Serialize + DeserializeOwned + 'static,
{
    in_turn(move || {
        let before: K = read_now(&file);
        let mut kept = before.clone();
        change(&mut kept);
        kept == before || write(&file, &kept)
    })
    .await
}

/// Runs slow disk work in the background, one job after another.
async fn in_turn<T: Default + Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let turn = TURN.lock().await;
    let working = tokio::task::spawn_blocking(move || {
        let done = work();
        drop(turn);
        done
    });
    working.await.unwrap_or_default()
}

fn read_now<K: Default + DeserializeOwned>(file: &Path) -> K {
    let text = private_file::read(file).ok().flatten();
    text.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

fn write<K: Default + PartialEq + Serialize>(file: &Path, kept: &K) -> bool {
    if *kept == K::default() {
        let _ = fs::remove_file(file);
        return true;
    }
    serde_json::to_string(kept).is_ok_and(|text| private_file::replace(file, &text).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn keep(file: &Path, words: &'static str) -> bool {
        change(file.to_owned(), move |kept: &mut String| *kept = words.into()).await
    }

    #[tokio::test]
    async fn what_is_typed_is_kept_for_its_owner_alone_until_nothing_is() {
        let dir = tempfile::tempdir().unwrap();
        let own = path(dir.path(), "zoe in a", "answers", "cs101/quiz1");
        assert!(keep(&own, "mine").await);
        assert_eq!(read::<String>(own.clone()).await, "mine");
        for (owner, about) in [("zoe in b", "cs101/quiz1"), ("zoe in a", "cs101/quiz2")] {
            assert_eq!(read::<String>(path(dir.path(), owner, "answers", about)).await, "");
        }
        assert!(keep(&own, "").await && !own.exists());
        fs::write(&own, "of a program to come").unwrap();
        assert_eq!(read::<String>(own.clone()).await, "");
        assert!(!keep(&own.join("below"), "x").await, "nothing can be written below a file");
    }

    #[cfg(unix)]
    #[tokio::test]
    async fn nobody_else_reads_what_is_typed() {
        use std::os::unix::fs::PermissionsExt as _;
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("answers/attempt.json");
        assert!(keep(&file, "mine").await);
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&file), mode(file.parent().unwrap())), (0o600, 0o700));
    }
}

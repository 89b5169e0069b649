//! Lets this process's tasks take turns at a file or folder.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError};

use tokio::sync::{Mutex, OwnedMutexGuard};

static LOCKS: std::sync::Mutex<BTreeMap<PathBuf, Arc<Mutex<()>>>> = std::sync::Mutex::new(BTreeMap::new());

/// Waits for the tasks that asked for `path` earlier. Work on other paths never delays it.
pub async fn lock(path: &Path) -> OwnedMutexGuard<()> {
    mutex_of(path).lock_owned().await
}

fn mutex_of(path: &Path) -> Arc<Mutex<()>> {
    let mut locks = LOCKS.lock().unwrap_or_else(PoisonError::into_inner);
    locks.retain(|_, mutex| Arc::strong_count(mutex) > 1);
    locks.entry(path.to_owned()).or_default().clone()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_the_same_path_waits() {
        let is_free = |path: &str| mutex_of(Path::new(path)).try_lock().is_ok();
        let guard = lock(Path::new("one")).await;
        assert!(!is_free("one") && is_free("other"));

        drop(guard);
        assert!(is_free("one"));
    }
}

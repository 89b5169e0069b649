//! What an operation's session knows about the screen that started it.

use std::any::Any;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use lectern_client::Progress;

/// The screen that waits for an operation.
pub trait Observer: Any + Send + Sync {
    /// Reports the progress of a transfer.
    fn progress(&self, progress: Progress);
}

/// The results of a change's finished steps, by their names.
type Steps = HashMap<Vec<u8>, Box<dyn Any + Send>>;

/// What all tries of one change share, so that a later try resumes the earlier ones.
#[derive(Clone, Debug)]
pub struct RetryMemory {
    key: String,
    steps: Arc<Mutex<Steps>>,
}

impl Default for RetryMemory {
    fn default() -> Self {
        Self { key: lectern_client::new_key(), steps: Arc::default() }
    }
}

impl RetryMemory {
    /// Returns the start of the idempotency keys of this change's writes.
    pub fn key(&self) -> &str {
        &self.key
    }

    pub(crate) fn recall<T: Clone + 'static>(&self, step: &[u8]) -> Option<T> {
        self.steps.lock().unwrap_or_else(PoisonError::into_inner).get(step)?.downcast_ref().cloned()
    }

    pub(crate) fn remember<T: Send + 'static>(&self, step: &[u8], result: T) {
        self.steps.lock().unwrap_or_else(PoisonError::into_inner).insert(step.to_vec(), Box::new(result));
    }
}

/// One try of an operation that a screen started.
pub(crate) struct ScreenLink {
    pub(crate) observer: Arc<dyn Observer>,
    pub(crate) memory: RetryMemory,
    /// How often this try has sent each write.
    sent: Mutex<HashMap<blake3::Hash, u32>>,
}

impl ScreenLink {
    pub(crate) fn new(observer: Arc<dyn Observer>, memory: RetryMemory) -> Self {
        Self { observer, memory, sent: Mutex::default() }
    }

    /// Returns the idempotency key for an encoded write. It depends on the write and not on its position, because a
    /// later try may skip steps that it finds done.
    pub(crate) fn key_for(&self, method: &str, request: &[u8]) -> String {
        let digest = blake3::Hasher::new().update(method.as_bytes()).update(request).finalize();
        let mut sent = self.sent.lock().unwrap_or_else(PoisonError::into_inner);
        let times = sent.entry(digest).or_default();
        *times += 1;
        format!("{}-{}-{times}", self.memory.key, &digest.to_hex()[..16])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Nobody;

    impl Observer for Nobody {
        fn progress(&self, _progress: Progress) {}
    }

    #[test]
    fn later_try_repeats_the_keys_even_if_it_skips_a_write() {
        let memory = RetryMemory::default();
        let first = ScreenLink::new(Arc::new(Nobody), memory.clone());
        let keys = [first.key_for("Create", b"a"), first.key_for("Give", b"a"), first.key_for("Give", b"a")];
        assert!(keys[0] != keys[1] && keys[1] != keys[2]);

        let second = ScreenLink::new(Arc::new(Nobody), memory);
        assert_eq!([second.key_for("Give", b"a"), second.key_for("Give", b"a")], keys[1..]);
        let other_change = ScreenLink::new(Arc::new(Nobody), RetryMemory::default());
        assert_ne!(other_change.key_for("Create", b"a"), keys[0]);
    }
}

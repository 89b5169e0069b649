//! Records when each token was last used. The leader writes this time in the background, at most once an hour per
//! token. Otherwise, every read would cause a log write.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use lectern_lms::{StoreExt as _, Table};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{TokenRecord, TouchToken};

use crate::services::Api;
use crate::services::metadata::Caller;

const HOUR_MS: i64 = 60 * 60 * 1000;
/// The maximum number of tokens to track in memory. At the limit, all are forgotten, so each token's next use reads its
/// last-used time from the store again.
const MAX_TOKENS: usize = 100_000;
/// The maximum number of concurrent updates. A skipped update is retried the next time the token is used.
const MAX_IN_FLIGHT: usize = 8;

/// Tracks when this node last checked each token, so that a token's last-used time isn't updated too often.
#[derive(Default)]
pub struct TokensLastUsed {
    checked_at: Mutex<HashMap<Vec<u8>, i64>>,
    in_flight: std::sync::atomic::AtomicUsize,
}

impl TokensLastUsed {
    /// Returns true if this node recorded a valid use of the token within the last hour.
    pub fn was_used_recently(&self, token_id: &[u8], now_ms: i64) -> bool {
        let checked_at = self.checked_at.lock().unwrap_or_else(PoisonError::into_inner);
        checked_at.get(token_id).is_some_and(|at| at + HOUR_MS > now_ms)
    }

    /// Starts an update if the token is due for one and the limit on concurrent updates hasn't been reached. If this
    /// returns true, the caller must call [`Self::finish_update`] afterwards.
    fn try_start_update(&self, token_id: &[u8], now_ms: i64) -> bool {
        use std::sync::atomic::Ordering::Relaxed;
        let mut checked_at = self.checked_at.lock().unwrap_or_else(PoisonError::into_inner);
        if checked_at.get(token_id).is_some_and(|at| at + HOUR_MS > now_ms) {
            return false;
        }
        if self.in_flight.fetch_add(1, Relaxed) >= MAX_IN_FLIGHT {
            self.in_flight.fetch_sub(1, Relaxed);
            return false;
        }
        if checked_at.len() >= MAX_TOKENS {
            checked_at.clear();
        }
        checked_at.insert(token_id.to_vec(), now_ms);
        true
    }

    fn finish_update(&self) {
        self.in_flight.fetch_sub(1, std::sync::atomic::Ordering::Relaxed);
    }
}

impl Api {
    /// Records that a valid token was just used. Does nothing unless this node is the leader.
    pub(in crate::services) fn note_use(&self, token_id: &[u8]) {
        if self.node.leads() && !token_id.is_empty() && self.last_used.try_start_update(token_id, self.node.now_ms()) {
            let (api, token_id) = (self.clone(), token_id.to_vec());
            tokio::spawn(async move {
                api.touch(token_id).await;
                api.last_used.finish_update();
            });
        }
    }

    async fn touch(&self, token_id: Vec<u8>) {
        let key = token_id.clone();
        let fresh = self.node.read_stale(move |store, now_ms| {
            let token: Option<TokenRecord> = store.get(Table::Tokens, &key).unwrap_or(None);
            token.is_none_or(|token| token.last_used_at_ms.is_some_and(|at| at + HOUR_MS > now_ms))
        });
        if fresh.await.unwrap_or(true) {
            return;
        }
        let owner = Caller::with_token(token_id);
        let body = Body::TouchToken(TouchToken {});
        if let Err(status) = self.propose::<()>(&owner, body).await {
            tracing::debug!(code = ?status.code(), "a token's last use was not noted");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn updates_each_token_at_most_hourly() {
        let last_used = TokensLastUsed::default();
        assert!(!last_used.was_used_recently(b"a", 0));
        assert!(last_used.try_start_update(b"a", 0));
        assert!(last_used.was_used_recently(b"a", HOUR_MS - 1) && !last_used.was_used_recently(b"a", HOUR_MS));
        assert!(!last_used.try_start_update(b"a", HOUR_MS - 1));
        assert!(last_used.try_start_update(b"b", 1));
        assert!(last_used.try_start_update(b"a", HOUR_MS));
    }

    #[test]
    fn concurrent_updates_are_limited() {
        let last_used = TokensLastUsed::default();
        for token in 0..MAX_IN_FLIGHT {
            assert!(last_used.try_start_update(&[u8::try_from(token).unwrap()], 0));
        }
        assert!(!last_used.try_start_update(b"late", 0));
        last_used.finish_update();
        assert!(last_used.try_start_update(b"late", 0));
    }
}

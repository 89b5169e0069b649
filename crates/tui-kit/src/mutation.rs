//! Tracks a write to the server, so that retries of the same write reuse its idempotency key.

use crate::remote::{Failure, RequestId};
use crate::screen::Unsaved;

/// The state of a write: in flight, failed or done. `T` is the payload. While the outcome is unknown, sending an equal
/// payload again reuses the idempotency key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mutation<T> {
    sent: Option<(String, T)>,
    awaited: Option<RequestId>,
    failure: Option<Failure>,
}

impl<T> Default for Mutation<T> {
    fn default() -> Self {
        Self { sent: None, awaited: None, failure: None }
    }
}

impl<T: PartialEq + Clone> Mutation<T> {
    /// Returns the idempotency key for `payload`. Reuses the previous key if an equal payload was sent and its outcome
    /// is unknown.
    pub fn key(&mut self, payload: &T) -> String {
        match &self.sent {
            Some((key, previous)) if previous == payload => key.clone(),
            _ => {
                let key = lectern_client::new_key();
                self.sent = Some((key.clone(), payload.clone()));
                key
            }
        }
    }

    /// Restores an earlier write whose outcome is still unknown. That write sent `payload` with the idempotency key
    /// `key`.
    pub fn resume(&mut self, key: String, payload: T) {
        self.sent = Some((key, payload));
    }

    /// Returns the key and payload of the last write, as long as its outcome is unknown.
    pub fn sent(&self) -> Option<&(String, T)> {
        self.sent.as_ref()
    }

    /// Marks the write as in flight and clears the previous error.
    pub fn start(&mut self, request: RequestId) {
        self.awaited = Some(request);
        self.failure = None;
    }

    /// Handles a response. Returns the result if the response belongs to the pending request and the write succeeded.
    pub fn finish<R>(&mut self, request: RequestId, result: Result<R, Failure>) -> Option<R> {
        if self.awaited != Some(request) {
            return None;
        }
        self.awaited = None;
        match result {
            Ok(value) => {
                self.sent = None;
                Some(value)
            }
            Err(failure) => {
                // A rejected write didn't happen, so the next attempt gets a new key. After a transient error the write
                // may have happened, so keep the key.
                if !failure.transient {
                    self.sent = None;
                }
                self.failure = Some(failure);
                None
            }
        }
    }

    /// Returns the id of the request in flight, if any.
    pub fn awaited(&self) -> Option<RequestId> {
        self.awaited
    }

    /// Returns whether `request` is the request in flight.
    pub fn awaits(&self, request: RequestId) -> bool {
        self.awaited == Some(request)
    }

    /// Returns whether the write was sent and is waiting for a response.
    pub fn is_under_way(&self) -> bool {
        self.awaited.is_some()
    }

    /// Returns the `Unsaved` warning to show if the screen is closed now. `what` describes the user's text.
    pub fn unsaved(&self, what: impl Into<String>) -> Unsaved {
        if self.is_under_way() { Unsaved::InFlight(what.into()) } else { Unsaved::Typed(what.into()) }
    }

    /// Returns the error from the last attempt, if it failed.
    pub fn failure(&self) -> Option<&Failure> {
        self.failure.as_ref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_is_reused_for_retries_until_outcome_is_known() {
        let lost = || Failure { transient: true, ..Failure::local("no answer") };
        let mut mutation = Mutation::default();
        let first = mutation.key(&"text");
        mutation.start(RequestId(1));
        assert_eq!(mutation.finish::<()>(RequestId(1), Err(lost())), None);
        assert_eq!(mutation.key(&"text"), first);
        assert_ne!(mutation.key(&"other"), first);
        mutation.start(RequestId(2));
        assert_eq!(mutation.finish(RequestId(1), Ok(1)), None, "a stale response is ignored");
        assert_eq!(mutation.finish(RequestId(2), Ok(2)), Some(2));
        assert_ne!(mutation.key(&"text"), first);
    }

    #[test]
    fn new_key_is_used_after_write_is_rejected() {
        let mut mutation = Mutation::default();
        let first = mutation.key(&1);
        mutation.start(RequestId(1));
        assert!(mutation.is_under_way());
        mutation.finish::<()>(RequestId(1), Err(Failure::local("no")));
        assert_eq!(mutation.failure().map(Failure::sentence), Some("no".into()));
        assert_ne!(mutation.key(&1), first);
    }
}

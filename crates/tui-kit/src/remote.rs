//! Tracks the loading state of a value fetched from the server: idle, loading, ready or failed. The old value stays
//! available during a reload.

use std::fmt::Write as _;

use lectern_client::{ClientError, Reason, TestObstacle};

use crate::text::without_os_error_codes;

/// Identifies a request, so that a screen can drop responses to its older requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestId(pub u64);

/// An error in a form that can be shown to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The error message.
    pub message: String,
    /// Advice on how to fix the error. Empty if `message` already includes the advice.
    pub advice: String,
    /// The machine-readable reason, such as `PAST_LOCK_DATE`.
    pub reason: String,
    /// Whether retrying the same request may succeed.
    pub transient: bool,
    /// What kept tests from starting, if that is the failure.
    pub test_obstacle: Option<TestObstacle>,
}

impl Failure {
    /// Creates a failure for an error that happened on this machine.
    pub fn local(message: impl Into<String>) -> Self {
        Self {
            message: without_os_error_codes(&message.into()),
            advice: String::new(),
            reason: "LOCAL".into(),
            transient: false,
            test_obstacle: None,
        }
    }

    /// Returns whether the cluster refused the request with the given `reason`.
    pub fn has_reason(&self, reason: Reason) -> bool {
        self.reason == reason.as_str()
    }

    /// Returns true if the user must sign in again.
    pub fn is_session_ended(&self) -> bool {
        self.has_reason(Reason::NotSignedIn)
    }

    /// Joins the message and the advice into one sentence.
    pub fn sentence(&self) -> String {
        if self.advice.is_empty() { self.message.clone() } else { format!("{}; {}", self.message, self.advice) }
    }
}

impl From<&ClientError> for Failure {
    fn from(error: &ClientError) -> Self {
        let mut message = without_os_error_codes(&error.to_string());
        if let ClientError::Refused { rows, .. } = error {
            for row in rows {
                let _ = write!(message, "\n{}: {}", row.location, row.message);
            }
        }
        // The advice on usage is about the command line.
        let advice = if matches!(error, ClientError::Usage(_)) { String::new() } else { error.advice() };
        Self {
            message,
            advice,
            reason: error.reason().to_owned(),
            transient: error.is_transient(),
            test_obstacle: error.test_obstacle(),
        }
    }
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        Self::from(&error)
    }
}

/// A value fetched from the server, with its last error and its pending request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remote<T> {
    value: Option<T>,
    failure: Option<Failure>,
    pending: Option<RequestId>,
}

impl<T> Default for Remote<T> {
    fn default() -> Self {
        Self { value: None, failure: None, pending: None }
    }
}

/// The state of a `Remote`, as needed for drawing it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemoteState<'a, T> {
    /// Nothing was requested.
    Idle,
    /// The first value is loading.
    Loading,
    /// A value is available. A reload may be in progress or may have failed.
    Ready {
        /// The value.
        value: &'a T,
        /// The error from the last reload. If set, the value may be stale.
        failure: Option<&'a Failure>,
        /// Whether a reload is in progress.
        loading: bool,
    },
    /// Loading failed, and there is no older value to show.
    Failed(&'a Failure),
}

impl<T> Remote<T> {
    /// Creates a `Remote` from a value that was already loaded elsewhere.
    pub fn known(value: T) -> Self {
        Self { value: Some(value), ..Self::default() }
    }

    /// Records a new request. Responses to earlier requests will be ignored.
    pub fn start(&mut self, request: RequestId) {
        self.pending = Some(request);
    }

    /// Stores the response to `request`. Returns false and changes nothing if `request` isn't the pending request.
    pub fn finish(&mut self, request: RequestId, result: Result<T, Failure>) -> bool {
        if self.pending != Some(request) {
            return false;
        }
        self.pending = None;
        match result {
            Ok(value) => {
                self.value = Some(value);
                self.failure = None;
            }
            Err(failure) => self.failure = Some(failure),
        }
        true
    }

    /// Returns the most recently loaded value, even during a reload.
    pub fn value(&self) -> Option<&T> {
        self.value.as_ref()
    }

    /// Returns the value mutably, so the caller can update it without reloading.
    pub fn value_mut(&mut self) -> Option<&mut T> {
        self.value.as_mut()
    }

    /// Stores a value that didn't come from loading, such as one from the response to a write. A pending request stays
    /// pending.
    pub fn put(&mut self, value: T) {
        self.value = Some(value);
        self.failure = None;
    }

    /// Returns true if a request is pending.
    pub fn is_loading(&self) -> bool {
        self.pending.is_some()
    }

    /// Returns the error if the last request failed.
    pub fn failure(&self) -> Option<&Failure> {
        self.failure.as_ref()
    }

    /// Returns the state to draw.
    pub fn state(&self) -> RemoteState<'_, T> {
        match (&self.value, &self.failure, self.pending) {
            (Some(value), failure, pending) => {
                RemoteState::Ready { value, failure: failure.as_ref(), loading: pending.is_some() }
            }
            (None, _, Some(_)) => RemoteState::Loading,
            (None, Some(failure), None) => RemoteState::Failed(failure),
            (None, None, None) => RemoteState::Idle,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ignores_stale_responses() {
        let mut remote = Remote::default();
        assert_eq!(remote.state(), RemoteState::Idle);
        remote.start(RequestId(1));
        remote.start(RequestId(2));
        assert!(!remote.finish(RequestId(1), Ok("old")));
        assert_eq!(remote.state(), RemoteState::Loading);
        assert!(remote.finish(RequestId(2), Ok("new")));
        assert!(!remote.finish(RequestId(2), Ok("twice")));
        assert_eq!(remote.value(), Some(&"new"));
    }

    #[test]
    fn old_value_is_kept_after_failure() {
        let mut remote = Remote::known(1);
        remote.start(RequestId(1));
        assert!(remote.finish(RequestId(1), Err(Failure::local("gone"))));
        assert!(matches!(remote.state(), RemoteState::Ready { value: 1, failure: Some(_), loading: false }));
        let mut empty: Remote<u8> = Remote::default();
        empty.start(RequestId(1));
        empty.finish(RequestId(1), Err(Failure::local("gone")));
        assert!(matches!(empty.state(), RemoteState::Failed(_)));
    }
}

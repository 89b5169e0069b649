//! Keeps a remote value up to date as the server changes.

use crate::program::Program;
use crate::remote::{Failure, Remote, RequestId};
use crate::screen::{Cx, Work};

/// A remote value with at most one request in flight. All reloads requested while that request is in flight are merged
/// into one follow-up request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveQuery<T> {
    remote: Remote<T>,
    /// Whether a reload was requested after the in-flight request was sent.
    needs_reload: bool,
}

impl<T> Default for LiveQuery<T> {
    fn default() -> Self {
        Self { remote: Remote::default(), needs_reload: false }
    }
}

impl<T> LiveQuery<T> {
    /// Creates a query with an optional initial value.
    pub fn with_value(value: Option<T>) -> Self {
        Self { remote: value.map_or_else(Remote::default, Remote::known), needs_reload: false }
    }

    /// Requests the value. If a request is already in flight, only records that another request is needed afterwards.
    /// Several calls during one update make one request.
    pub fn load<P: Program>(&mut self, cx: &mut Cx<'_, P>, effect: P::Effect) {
        if let Some(work) = self.remote.pending().and_then(|request| cx.unsent(request)) {
            *work = Work::Program(effect);
        } else if self.remote.is_loading() {
            self.needs_reload = true;
        } else {
            self.remote.start(cx.request(effect));
        }
    }

    /// Handles a response. Returns false if the response doesn't belong to the pending request. Afterwards, the caller
    /// should reload if [`LiveQuery::is_stale`] returns true.
    pub fn finish(&mut self, request: RequestId, result: Result<T, Failure>) -> bool {
        self.remote.finish(request, result)
    }

    /// Returns true if a reload was requested while the last request was in flight, and clears the `needs_reload` flag.
    /// Always returns false while a request is in flight.
    pub fn is_stale(&mut self) -> bool {
        !self.remote.is_loading() && std::mem::take(&mut self.needs_reload)
    }

    /// Returns the value together with its loading state, for drawing.
    pub fn remote(&self) -> &Remote<T> {
        &self.remote
    }

    /// Returns the last loaded value, which may be out of date.
    pub fn value(&self) -> Option<&T> {
        self.remote.value()
    }

    /// Returns the value mutably, so that it can be updated locally without a reload.
    pub fn value_mut(&mut self) -> Option<&mut T> {
        self.remote.value_mut()
    }

    /// Replaces the value with one obtained from another source.
    pub fn put(&mut self, value: T) {
        self.remote.put(value);
    }
}

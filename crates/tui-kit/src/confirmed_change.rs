//! Helps a screen make a change on the server: optionally asks for confirmation, sends the change and reports failures.

use crate::mutation::Mutation;
use crate::program::Program;
use crate::remote::{Failure, RequestId};
use crate::screen::{Confirm, Cx, Tone, Unsaved};

/// A change that a program can send to the server.
pub trait SendChange<P: Program>: Clone + PartialEq {
    /// Sends the change with the given idempotency key. Retries use the same key.
    fn send(self, key: String, cx: &mut Cx<'_, P>) -> RequestId;
}

/// Tracks a change from the confirmation dialog to the server's response.
pub struct ConfirmedChange<C> {
    unconfirmed: Option<(RequestId, C)>,
    mutation: Mutation<C>,
}

impl<C> Default for ConfirmedChange<C> {
    fn default() -> Self {
        Self { unconfirmed: None, mutation: Mutation::default() }
    }
}

impl<C: Clone + PartialEq> ConfirmedChange<C> {
    /// Asks the user to confirm `change`. The change is not sent until `confirmed` is called.
    pub fn ask<P: Program>(&mut self, question: Confirm, change: C, cx: &mut Cx<'_, P>) {
        self.unconfirmed = Some((cx.confirm(question), change));
    }

    /// Sends the change that is awaiting confirmation, if `request` is the id of its confirmation dialog.
    pub fn confirmed<P: Program>(&mut self, request: RequestId, cx: &mut Cx<'_, P>)
    where
        C: SendChange<P>,
    {
        if let Some((_, change)) = self.unconfirmed.take_if(|(asked, _)| *asked == request) {
            self.send(change, cx);
        }
    }

    /// Sends the change without asking for confirmation.
    pub fn send<P: Program>(&mut self, change: C, cx: &mut Cx<'_, P>)
    where
        C: SendChange<P>,
    {
        let key = self.mutation.key(&change);
        self.mutation.start(change.send(key, cx));
    }

    /// Handles the response to the pending request. On success, returns the result. On failure, shows an error toast.
    /// Ignores responses to other requests.
    pub fn finish<P: Program, R>(
        &mut self,
        request: RequestId,
        result: Result<R, Failure>,
        cx: &mut Cx<'_, P>,
    ) -> Option<R> {
        if !self.mutation.awaits(request) {
            return None;
        }
        let value = self.mutation.finish(request, result);
        if let Some(failure) = self.mutation.failure() {
            cx.toast(Tone::Bad, failure.sentence());
        }
        value
    }

    /// Returns whether the change was sent and is waiting for a response.
    pub fn is_under_way(&self) -> bool {
        self.mutation.is_under_way()
    }

    /// Returns the unsaved state to report if the screen is closed now. `what` describes the text being sent.
    pub fn unsaved(&self, what: &str) -> Unsaved {
        self.mutation.unsaved(what)
    }

    /// Returns the error from the last attempt, if it failed.
    pub fn failure(&self) -> Option<&Failure> {
        self.mutation.failure()
    }
}

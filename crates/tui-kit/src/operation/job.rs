//! An operation together with what happens after it.

use std::any::Any;
use std::rc::Rc;

use lectern_frontend::session::{Change, Query};

use super::erased::{self, Answer, Operation};
use super::ticket::{Status, Ticket};
use crate::placeholders;
use crate::program::Program;
use crate::remote::Failure;
use crate::screen::{Confirm, Cx, ScreenId, Tone};
use crate::shared::{SharedScreens, account};

type Then<P, T> = Box<dyn FnOnce(T, &mut Cx<'_, P>)>;

/// An operation, and what to do when it succeeds. That happens even if the screen of a change has closed.
#[must_use = "a job does nothing until it is started"]
pub struct Job<P: Program> {
    operation: Operation<P>,
    then: Then<P, Box<dyn Any + Send>>,
    question: Option<Confirm>,
    is_quiet: bool,
    failure_summary: Option<&'static str>,
}

impl<P: SharedScreens> Job<P> {
    /// Makes a change, and passes its output to `then`.
    pub fn change<C: Change>(change: C, then: impl FnOnce(C::Output, &mut Cx<'_, P>) + 'static) -> Self {
        Self::new(Operation::change(change), then)
    }

    /// Makes a change.
    pub fn save(change: impl Change) -> Self {
        Self::change(change, |_, _| {})
    }

    /// Runs a query, and passes its output to `then`.
    pub fn query<Q: Query>(query: Q, then: impl FnOnce(Q::Output, &mut Cx<'_, P>) + 'static) -> Self {
        Self::new(Operation::query(query), then)
    }

    fn new<T: 'static>(operation: Operation<P>, then: impl FnOnce(T, &mut Cx<'_, P>) + 'static) -> Self {
        let then: Then<P, _> = Box::new(|output, cx| then(erased::output(output), cx));
        Self { operation, then, question: None, is_quiet: false, failure_summary: None }
    }

    /// Shows `message` after a success.
    pub fn saying(self, message: impl Into<String>) -> Self {
        let message = message.into();
        self.first(|cx| cx.toast(Tone::Good, message))
    }

    /// Closes the screen after a success, before anything else happens.
    #[allow(clippy::redundant_closure_for_method_calls, reason = "the method's lifetime is not general enough")]
    pub fn closing(self) -> Self {
        self.first(|cx| cx.pop())
    }

    fn first(self, step: impl FnOnce(&mut Cx<'_, P>) + 'static) -> Self {
        let then = self.then;
        let then: Then<P, _> = Box::new(|output, cx| {
            step(cx);
            then(output, cx);
        });
        Self { then, ..self }
    }

    /// Starts only if the user accepts `question`.
    pub fn confirm(self, question: Confirm) -> Self {
        Self { question: Some(question), ..self }
    }

    /// Starts the toast of a failure with `summary`, such as `The token was not revoked`.
    pub fn failing(self, summary: &'static str) -> Self {
        Self { failure_summary: Some(summary), ..self }
    }

    /// Shows no toast for a failure, unless a change fails and nobody holds its ticket.
    pub fn quiet(self) -> Self {
        Self { is_quiet: true, ..self }
    }

    pub(super) fn start(self, cx: &mut Cx<'_, P>) -> Ticket<()> {
        let Self { operation, then, question, is_quiet, failure_summary } = self;
        launch(operation, question, cx, move |answer, cx| {
            if let (Err(failure), false) = (&answer, is_quiet) {
                let summarized = |summary| format!("{summary}: {}", placeholders::failure_message(failure));
                cx.toast(Tone::Bad, failure_summary.map_or_else(|| failure.sentence(), summarized));
            }
            (answer.map(|output| then(output, cx)), !is_quiet)
        })
    }
}

/// An operation whose answer the event loop awaits.
pub(crate) struct Started<P: Program> {
    pub(crate) screen: Option<ScreenId>,
    pub(crate) operation: Operation<P>,
    pub(crate) status: Rc<Status>,
    pub(crate) finish: Then<P, Answer>,
}

/// Starts an operation whose output type is `T`.
pub(super) fn for_ticket<P: SharedScreens, T: 'static>(operation: Operation<P>, cx: &mut Cx<'_, P>) -> Ticket<T> {
    launch(operation, None, cx, |answer, _| (answer.map(erased::output), false))
}

/// Starts a query, and passes its result to `then`.
pub(super) fn with_result<P: SharedScreens, Q: Query>(
    query: Q,
    cx: &mut Cx<'_, P>,
    then: impl FnOnce(Result<Q::Output, Failure>, &mut Cx<'_, P>) + 'static,
) -> Ticket<()> {
    launch(Operation::query(query), None, cx, |answer, cx| {
        then(answer.map(erased::output), cx);
        (Ok(()), true)
    })
}

/// Hands an operation to the event loop. `finish` returns the ticket's result, and whether it has reported a failure.
fn launch<P: SharedScreens, T: 'static>(
    operation: Operation<P>,
    question: Option<Confirm>,
    cx: &mut Cx<'_, P>,
    finish: impl FnOnce(Answer, &mut Cx<'_, P>) -> (Result<T, Failure>, bool) + 'static,
) -> Ticket<T> {
    let ticket = Ticket::default();
    let slot = Rc::downgrade(&ticket.result);
    let is_change = operation.is_change();
    let finish: Then<P, Answer> = Box::new(move |answer, cx| {
        if answer.as_ref().is_err_and(Failure::is_session_ended) && P::account(cx.model).signed_in {
            account::prompt_sign_in_again(&mut cx.for_model());
        }
        let (result, is_reported) = finish(answer, cx);
        match (slot.upgrade(), result) {
            (Some(slot), result) => *slot.borrow_mut() = Some(result),
            (None, Err(failure)) if is_change && !is_reported && P::account(cx.model).signed_in => {
                let reason = placeholders::failure_message(&failure);
                cx.toast(Tone::Bad, format!("The last change was not saved: {reason}"));
            }
            (None, _) => {}
        }
    });
    let started = Started { screen: cx.screen, operation, status: Rc::clone(&ticket.status), finish };
    match question {
        Some(question) => {
            let request = cx.confirm(question);
            cx.out.operations.hold(request, started);
        }
        None => cx.out.start(started),
    }
    ticket
}

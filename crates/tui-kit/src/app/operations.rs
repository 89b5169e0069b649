//! Keeps track of the operations that screens have started, and of their live queries.

use std::collections::BTreeMap;

use lectern_client::Progress;

use super::App;
use crate::operation::{Answer, Operation, Started};
use crate::program::Program;
use crate::remote::RequestId;
use crate::screen::{Cx, Event, Issued, ScreenId, UpdateOutput, Work};

/// The operations that haven't ended.
pub(crate) struct Operations<P: Program> {
    running: BTreeMap<RequestId, Started<P>>,
    /// The operations that wait for a confirmation dialog, by the dialog's id.
    held: BTreeMap<RequestId, Started<P>>,
    /// Each screen's latest change, until it is accepted or refused. An earlier one must not be resumed: a later
    /// change may have undone it.
    undecided: BTreeMap<Option<ScreenId>, Undecided<P>>,
}

struct Undecided<P: Program> {
    request: RequestId,
    operation: Operation<P>,
    /// Whether the change got no answer, and so may or may not have been made.
    is_lost: bool,
}

impl<P: Program> Default for Operations<P> {
    fn default() -> Self {
        Self { running: BTreeMap::new(), held: BTreeMap::new(), undecided: BTreeMap::new() }
    }
}

impl<P: Program> Operations<P> {
    pub(crate) fn hold(&mut self, dialog: RequestId, started: Started<P>) {
        self.held.insert(dialog, started);
    }

    /// Returns true if any screen waits for the outcome of a change.
    pub(crate) fn is_saving(&self) -> bool {
        self.running.values().any(|started| started.operation.is_change())
    }

    /// Ignores the answer to a read.
    pub(super) fn forget(&mut self, request: RequestId) {
        if let Some(started) = self.running.remove(&request) {
            started.status.is_running.set(false);
        }
    }

    /// Forgets everything of a closed screen, except its running changes.
    pub(super) fn close(&mut self, screen: ScreenId) {
        self.running.retain(|_, started| started.screen != Some(screen) || started.operation.is_change());
        self.held.retain(|_, started| started.screen != Some(screen));
        self.undecided.remove(&Some(screen));
    }
}

impl<P: Program> UpdateOutput<P> {
    pub(crate) fn start(&mut self, mut started: Started<P>) {
        let Operations { running, undecided, .. } = &mut self.operations;
        let request = RequestId(self.next_request);
        self.next_request += 1;
        if started.operation.is_change() {
            let is_earlier_try = |it: &Undecided<P>| it.is_lost && it.operation.is_same_change(&started.operation);
            if let Some(earlier) = undecided.remove(&started.screen).filter(is_earlier_try) {
                started.operation = earlier.operation;
            }
            undecided
                .insert(started.screen, Undecided { request, operation: started.operation.clone(), is_lost: false });
        }
        started.status.is_running.set(true);
        self.issued.push(Issued { to: started.screen, request, work: Work::Operation(started.operation.clone()) });
        running.insert(request, started);
    }
}

impl<P: Program> App<P> {
    /// Starts the operation that waited for this dialog, or else tells the screen that the user accepted.
    pub(super) fn accept_dialog(&mut self, screen: ScreenId, dialog: RequestId) {
        match self.out.operations.held.remove(&dialog) {
            Some(started) => self.out.start(started),
            None => self.with_screen(screen, |screen, cx| screen.send(Event::Confirmed(dialog), cx)),
        }
    }

    pub(super) fn operation_progressed(&self, request: RequestId, progress: Progress) {
        if let Some(started) = self.out.operations.running.get(&request) {
            started.status.progress.set(Some(progress));
        }
    }

    pub(super) fn operation_answered(&mut self, request: RequestId, answer: Answer) {
        let Some(Started { screen, operation, status, finish }) = self.out.operations.running.remove(&request) else {
            return;
        };
        status.is_running.set(false);
        self.link.has_failed_call |= answer.as_ref().is_err_and(|failure| failure.transient);
        let is_saved = operation.is_change() && answer.is_ok();
        let undecided = &mut self.out.operations.undecided;
        if let Some(latest) = undecided.get_mut(&screen).filter(|latest| latest.request == request) {
            latest.is_lost = answer.as_ref().is_err_and(|failure| failure.transient);
            if !latest.is_lost {
                undecided.remove(&screen);
            }
        }
        let now_ms = self.now_ms();
        self.continue_errand(request, |app| {
            finish(answer, &mut Cx { model: &mut app.model, now_ms, screen, out: &mut app.out });
        });
        match screen.filter(|id| self.is_open(*id)) {
            Some(id) => self.with_screen(id, |screen, cx| {
                if is_saved {
                    screen.send(Event::Saved, cx);
                }
                screen.poll(cx);
                screen.send(Event::Answered, cx);
            }),
            None => self.each_screen(|screen, cx| screen.send(Event::ModelChanged, cx)),
        }
    }

    /// Starts the queries that are out of date. Those of hidden screens rarely are, because events wait for them.
    pub(super) fn poll_queries(&mut self) {
        self.each_screen(|screen, cx| {
            while screen.poll(cx) {
                screen.send(Event::Answered, cx);
            }
        });
    }
}

//! The handle through which a screen gets the result of one operation.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use lectern_client::Progress;

use crate::remote::Failure;
use crate::screen::Unsaved;

/// What a ticket shares with the event loop, besides the result.
#[derive(Default)]
pub(crate) struct Status {
    pub(crate) is_running: Cell<bool>,
    pub(crate) progress: Cell<Option<Progress>>,
}

/// A claim on an operation's result. Dropping or replacing it discards the result, so an outdated one never arrives.
/// The default ticket waits for nothing.
pub struct Ticket<T> {
    pub(super) status: Rc<Status>,
    pub(super) result: Rc<RefCell<Option<Result<T, Failure>>>>,
}

impl<T> Default for Ticket<T> {
    fn default() -> Self {
        Self { status: Rc::default(), result: Rc::default() }
    }
}

impl<T> Ticket<T> {
    /// Returns the result once it has arrived, and only once. Call it after
    /// [`Event::Answered`](crate::screen::Event::Answered).
    pub fn take(&mut self) -> Option<Result<T, Failure>> {
        self.result.take()
    }

    /// Returns true from the start of the operation until its result arrives.
    pub fn is_running(&self) -> bool {
        self.status.is_running.get()
    }

    /// Returns the warning to show if the screen is closed before `what` is saved.
    pub fn unsaved(&self, what: impl Into<String>) -> Unsaved {
        if self.is_running() { Unsaved::InFlight(what.into()) } else { Unsaved::Typed(what.into()) }
    }

    /// Returns the progress of the operation's transfer, if it has one.
    pub fn progress(&self) -> Option<Progress> {
        self.status.progress.get()
    }
}

//! Runs [queries](Query) and [changes](Change) for screens.
//!
//! | to | use |
//! |---|---|
//! | show data, and keep it current | a [`Live`] query, listed in [`Screen::queries`](crate::screen::Screen::queries) |
//! | read or write, and then toast, navigate or update the model | [`Cx::start`] with a [`Job`] |
//! | read or write, and then update the screen itself | [`Cx::fetch`] or [`Cx::apply`], and keep the [`Ticket`] |
//!
//! The event loop does the rest. It reloads live queries after the events that they name, and asks for the password
//! if the session has ended. It cancels a closed screen's queries, but finishes its changes and reports their failure.
//! If a screen sends its last change again while the outcome is unknown, the change is resumed and not repeated.

mod erased;
mod job;
mod live;
mod ticket;

pub use erased::{Answer, Operation};
pub use job::Job;
pub(crate) use job::Started;
pub use lectern_frontend::session::{Change, Query};
pub use live::{Live, LiveData};
pub use ticket::Ticket;

use crate::remote::Failure;
use crate::screen::Cx;
use crate::shared::SharedScreens;

impl<P: SharedScreens> Cx<'_, P> {
    /// Starts a job. A failure is shown as a toast, and the ticket tells the screen how the job ended.
    pub fn start(&mut self, job: Job<P>) -> Ticket<()> {
        job.start(self)
    }

    /// Starts a job that goes on if this screen closes.
    pub fn start_for_model(&mut self, job: Job<P>) -> Ticket<()> {
        job.start(&mut self.for_model())
    }

    /// Runs a query once. The screen takes the result from the ticket, and reports a failure itself.
    pub fn fetch<Q: Query>(&mut self, query: Q) -> Ticket<Q::Output> {
        job::for_ticket(Operation::query(query), self)
    }

    /// Runs a query once, and passes its output or its failure to `then`.
    pub fn fetch_then<Q: Query>(
        &mut self,
        query: Q,
        then: impl FnOnce(Result<Q::Output, Failure>, &mut Cx<'_, P>) + 'static,
    ) -> Ticket<()> {
        job::with_result(query, self, then)
    }

    /// Like [`Cx::fetch_then`], but goes on if this screen closes.
    pub fn fetch_for_model<Q: Query>(
        &mut self,
        query: Q,
        then: impl FnOnce(Result<Q::Output, Failure>, &mut Cx<'_, P>) + 'static,
    ) {
        job::with_result(query, &mut self.for_model(), then);
    }

    /// Makes a change. The screen takes the result from the ticket, and reports a failure itself.
    pub fn apply<C: Change>(&mut self, change: C) -> Ticket<C::Output> {
        job::for_ticket(Operation::change(change), self)
    }
}

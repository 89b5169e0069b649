//! A query that the event loop keeps up to date.

use lectern_client::WatchItem;
use lectern_frontend::session::Query;

use super::Ticket;
use crate::program::{Program, concerns};
use crate::remote::{Remote, RequestId};
use crate::screen::Cx;
use crate::shared::SharedScreens;

/// Data that a screen shows, as the event loop sees it.
pub trait LiveData<P: Program> {
    /// Marks the data as out of date.
    fn expire(&mut self);

    /// Returns true if `event` may have changed the data.
    fn is_concerned(&self, event: &WatchItem, model: &P::Model) -> bool;

    /// Takes an answer that has arrived, and asks again if the data is out of date. Returns true if it took one.
    fn poll(&mut self, cx: &mut Cx<'_, P>) -> bool;
}

/// A query and its latest result. At most one request is in flight, and reloads that are asked for meanwhile become
/// one more request.
pub struct Live<Q: Query> {
    query: Option<Q>,
    remote: Remote<Q::Output>,
    ticket: Ticket<Q::Output>,
    is_stale: bool,
    is_new: bool,
}

impl<Q: Query> Default for Live<Q> {
    /// Creates a value that loads nothing until [`Live::set`] gives it a query.
    fn default() -> Self {
        Self { query: None, remote: Remote::default(), ticket: Ticket::default(), is_stale: false, is_new: false }
    }
}

impl<Q: Query> Live<Q> {
    /// Creates a value that loads as soon as its screen lists it.
    pub fn new(query: Q) -> Self {
        Self { query: Some(query), is_stale: true, ..Self::default() }
    }

    /// Creates a value that is up to date, and so loads only after an event or a reload.
    pub fn known(query: Q, value: Q::Output) -> Self {
        Self { query: Some(query), remote: Remote::known(value), ..Self::default() }
    }

    /// Replaces the query. The old result stays until the new one arrives.
    pub fn set(&mut self, query: Q) {
        self.query = Some(query);
        self.ticket = Ticket::default();
        self.is_stale = true;
    }

    /// Replaces the query, but lets a request in flight end first. Use it if the query changes with every key.
    pub fn set_next(&mut self, query: Q) {
        self.query = Some(query);
        self.is_stale = true;
    }

    /// Loads the result again.
    pub fn reload(&mut self) {
        self.is_stale = true;
    }

    /// Returns the query.
    pub fn query(&self) -> Option<&Q> {
        self.query.as_ref()
    }

    /// Returns the latest result, which may be out of date.
    pub fn value(&self) -> Option<&Q::Output> {
        self.remote.value()
    }

    /// Returns the latest result, to change it without a reload.
    pub fn value_mut(&mut self) -> Option<&mut Q::Output> {
        self.remote.value_mut()
    }

    /// Returns true if a newer result is wanted or on its way.
    pub fn is_reloading(&self) -> bool {
        self.is_stale || self.ticket.is_running()
    }

    /// Returns the result if it has arrived since the last call.
    pub fn arrived(&mut self) -> Option<&Q::Output> {
        self.remote.value().filter(|_| std::mem::take(&mut self.is_new))
    }

    /// Shows a result from another source, such as a cache, until the next one arrives.
    pub fn put(&mut self, value: Q::Output) {
        self.remote.put(value);
    }

    /// Returns the result with its loading state, for drawing.
    pub fn remote(&self) -> &Remote<Q::Output> {
        &self.remote
    }

    /// Takes an answer that has arrived. Returns whether it is a success.
    pub(crate) fn receive(&mut self) -> Option<bool> {
        let result = self.ticket.take()?;
        let is_ok = result.is_ok();
        self.is_new |= is_ok;
        self.remote.finish(RequestId::default(), result);
        Some(is_ok)
    }
}

impl<P: SharedScreens, Q: Query> LiveData<P> for Live<Q> {
    fn expire(&mut self) {
        self.reload();
    }

    fn is_concerned(&self, event: &WatchItem, model: &P::Model) -> bool {
        let course = self.query().and_then(Query::course);
        concerns(event, course.and_then(|slug| P::course_id(model, slug)), Q::EVENTS)
    }

    fn poll(&mut self, cx: &mut Cx<'_, P>) -> bool {
        let is_answered = self.receive().is_some();
        if let Some(query) = self.query.as_ref().filter(|_| self.is_stale && !self.ticket.is_running()) {
            self.ticket = cx.fetch(query.clone());
            self.remote.start(RequestId::default());
            self.is_stale = false;
        }
        is_answered
    }
}

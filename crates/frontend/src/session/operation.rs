//! Operations: what a feature asks of the cluster, written once for its subcommand and its screen.
//!
//! An operation is a plain value. A subcommand awaits it. A screen hands it to the event loop, which runs it in the
//! background with a [screen's session](Session::for_screen).
//!
//! A single request of the API is already an operation, and so is [`All`] of a list. Only what takes several calls, or
//! digests their answers, needs a type of its own.

#![expect(async_fn_in_trait, reason = "operations stay on one thread, so their futures needn't be `Send`")]

use std::fmt::Debug;

use lectern_proto::{AssignmentRequest, ReadRules, v1};
use lectern_rpc::Call;

use crate::session::pages::{Item, PageRequest};
use crate::session::{Result, Session};

/// An operation that only reads. It may be repeated or cancelled at any time.
pub trait Query: Clone + Debug + 'static {
    /// The result.
    type Output: Send + 'static;

    /// The events after which the result may be out of date.
    const EVENTS: &[v1::EventKind];

    /// Returns the slug of the only course whose events matter, if there is one.
    fn course(&self) -> Option<&str> {
        None
    }

    /// Reads the result.
    async fn run(&self, session: &Session) -> Result<Self::Output>;
}

impl<R: Call + ReadRules + Debug> Query for R {
    type Output = R::Response;
    const EVENTS: &[v1::EventKind] = <R as ReadRules>::EVENTS;

    fn course(&self) -> Option<&str> {
        Some(ReadRules::course(self)).filter(|course| !course.is_empty())
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.call(self.clone()).await
    }
}

/// The items on all pages of the list that a request asks for.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct All<R>(pub R);

impl<R: ReadRules + Default> All<R> {
    /// Asks for the list of the course with this slug.
    pub fn of(course: &str) -> Self {
        let mut request = R::default();
        request.set_course(course);
        Self(request)
    }
}

impl<R: AssignmentRequest> AssignmentRequest for All<R> {
    fn on(course: String, assignment: String) -> Self {
        Self(R::on(course, assignment))
    }
}

impl<R: PageRequest + ReadRules + Debug> Query for All<R>
where
    Item<R>: Send + 'static,
{
    type Output = Vec<Item<R>>;
    const EVENTS: &[v1::EventKind] = <R as ReadRules>::EVENTS;

    fn course(&self) -> Option<&str> {
        Query::course(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list(self.0.clone()).await
    }
}

/// An operation that writes. Applying an equal change after a lost response resumes it, and doesn't repeat it.
///
/// A single request of the API is already a change.
pub trait Change: Clone + Debug + PartialEq + 'static {
    /// The result.
    type Output: Send + 'static;

    /// Makes the change.
    async fn apply(self, session: &Session) -> Result<Self::Output>;
}

impl<R: Call + Debug + PartialEq> Change for R {
    type Output = R::Response;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        session.call(self).await
    }
}

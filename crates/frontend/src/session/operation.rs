//! Operations: what a feature asks of the cluster, written once for its subcommand and its screen.
//!
//! An operation is a plain value. A subcommand awaits it. A screen hands it to the event loop, which runs it in the
//! background with a [screen's session](Session::for_screen).
//!
//! ```
//! use lectern_proto::v1;
//! use lectern_frontend::session::{Query, Result, Session};
//!
//! #[derive(Clone, Debug)]
//! struct Terms;
//!
//! impl Query for Terms {
//!     type Output = Vec<v1::Term>;
//!     const EVENTS: &[v1::EventKind] = &[v1::EventKind::Course];
//!
//!     async fn run(&self, session: &Session) -> Result<Self::Output> {
//!         session.list(v1::ListTermsRequest::default()).await
//!     }
//! }
//! ```

#![expect(async_fn_in_trait, reason = "operations stay on one thread, so their futures needn't be `Send`")]

use std::fmt::Debug;

use lectern_proto::v1;
use lectern_rpc::Call;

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

//! A query or a change whose type is hidden, so that one queue can hold all of them.

use std::any::Any;
use std::fmt;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::Arc;

use lectern_frontend::session::{Change, Query, RetryMemory, Session};

use crate::program::{Program, Reply};
use crate::remote::Failure;
use crate::shared::SharedScreens;

/// The result of an [`Operation`]. It holds the operation's output type.
pub type Answer = Result<Box<dyn Any + Send>, Failure>;

type Running<'a> = Pin<Box<dyn Future<Output = Answer> + 'a>>;

trait Erased: Any + fmt::Debug {
    fn value(&self) -> &dyn Any;
    fn run<'a>(&'a self, session: &'a Session) -> Running<'a>;
    fn is_same_change(&self, _other: &dyn Any) -> bool {
        false
    }
}

#[derive(Debug)]
struct Reading<Q>(Q);

impl<Q: Query> Erased for Reading<Q> {
    fn value(&self) -> &dyn Any {
        &self.0
    }

    fn run<'a>(&'a self, session: &'a Session) -> Running<'a> {
        Box::pin(async { Ok(Box::new(self.0.run(session).await?) as _) })
    }
}

#[derive(Debug)]
struct Writing<C>(C);

impl<C: Change> Erased for Writing<C> {
    fn value(&self) -> &dyn Any {
        &self.0
    }

    fn run<'a>(&'a self, session: &'a Session) -> Running<'a> {
        Box::pin(async { Ok(Box::new(self.0.clone().apply(session).await?) as _) })
    }

    fn is_same_change(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(&self.0)
    }
}

/// A query or a change that a screen has started.
#[derive(Clone)]
pub struct Operation<P: Program> {
    erased: Rc<dyn Erased>,
    is_change: bool,
    pub(crate) memory: RetryMemory,
    session: fn(&P::Env) -> &Session,
}

impl<P: SharedScreens> Operation<P> {
    pub(crate) fn query(query: impl Query) -> Self {
        Self { erased: Rc::new(Reading(query)), is_change: false, memory: RetryMemory::default(), session: P::session }
    }

    /// Wraps a change.
    pub fn change(change: impl Change) -> Self {
        Self { erased: Rc::new(Writing(change)), is_change: true, memory: RetryMemory::default(), session: P::session }
    }
}

impl<P: Program> Operation<P> {
    /// Returns the query or change, if it is a `T`.
    pub fn get<T: 'static>(&self) -> Option<&T> {
        self.erased.value().downcast_ref()
    }

    /// Returns true if the operation writes.
    pub fn is_change(&self) -> bool {
        self.is_change
    }

    /// Returns the key that all tries of this change share.
    pub fn key(&self) -> &str {
        self.memory.key()
    }

    pub(crate) fn is_same_change(&self, other: &Self) -> bool {
        self.erased.is_same_change(other.erased.value())
    }

    /// Runs the operation. A change whose screen has closed is tried until the cluster accepts or refuses it.
    pub(crate) async fn run(&self, env: &P::Env, reply: &Reply<P>) -> Answer {
        let attempt = || async {
            let session = (self.session)(env).for_screen(Arc::new(reply.clone()), self.memory.clone());
            self.erased.run(&session).await
        };
        reply.retry_if_closed(attempt).await
    }
}

impl<P: Program> fmt::Debug for Operation<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.erased.fmt(f)
    }
}

/// Restores the type of an operation's output.
pub(super) fn output<T: 'static>(output: Box<dyn Any + Send>) -> T {
    *output.downcast().expect("an operation answers with its own output type")
}

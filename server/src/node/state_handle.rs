//! A handle to the current state database, which is replaced when a snapshot is installed.

use std::sync::{Arc, PoisonError, RwLock};

use crate::store::StateDb;

/// Holds the current state database. Readers keep using the database that they started with. A replaced database is
/// closed when its last reader drops it.
pub(crate) struct StateHandle {
    current: RwLock<Arc<StateDb>>,
}

impl StateHandle {
    pub(crate) fn new(state: Arc<StateDb>) -> Self {
        Self { current: RwLock::new(state) }
    }

    pub(crate) fn current(&self) -> Arc<StateDb> {
        self.current.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes `state` the current database and returns the previous one.
    pub(crate) fn replace(&self, state: Arc<StateDb>) -> Arc<StateDb> {
        std::mem::replace(&mut *self.current.write().unwrap_or_else(PoisonError::into_inner), state)
    }
}

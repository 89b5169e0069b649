//! Who changed what, and who read whose work.

pub mod accesses;
pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// The number of recent entries that a screen loads.
const MAX_SHOWN: usize = 2_000;
/// Shown in place of an empty access log.
const NO_ACCESSES: &str = "No staff member has opened a submission yet.";

/// The most recent entries of the audit trail.
#[derive(Clone, Debug, PartialEq)]
pub struct AuditTrail {
    /// Which entries to list. An empty course stands for the whole server.
    pub filter: v1::ListAuditRequest,
    pub limit: usize,
}

impl Query for AuditTrail {
    type Output = Vec<v1::AuditEntry>;
    const EVENTS: &[EventKind] = &[EventKind::Audit];

    fn course(&self) -> Option<&str> {
        Some(&*self.filter.course).filter(|course| !course.is_empty())
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list_at_most(self.limit, self.filter.clone()).await
    }
}

/// The most recent times that staff members read students' work.
#[derive(Clone, Debug, PartialEq)]
pub struct Accesses {
    pub filter: v1::ListAccessesRequest,
    pub limit: usize,
}

impl Query for Accesses {
    type Output = Vec<v1::Access>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list_at_most(self.limit, self.filter.clone()).await
    }
}

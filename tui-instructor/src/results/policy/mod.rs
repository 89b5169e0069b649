//! A course's grading policy.

pub mod args;
pub mod command;

use lectern_proto::v1::{self, EventKind};
use lectern_session::{Query, Result, Session};

use crate::app::{Cx, Job};

/// A course's grading policy and assignment groups.
#[derive(Clone, Debug, PartialEq)]
pub struct Policy {
    /// The course's slug.
    pub course: String,
}

impl Policy {
    /// Creates the query for the course with this slug.
    pub fn of(course: &str) -> Self {
        Self { course: course.to_owned() }
    }
}

impl Query for Policy {
    type Output = v1::GetGradingPolicyResponse;
    const EVENTS: &[EventKind] = &[EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.call(v1::GetGradingPolicyRequest { course: self.course.clone() }).await
    }
}

/// Loads a course's policy into the model's cache.
pub fn load(course: &str, cx: &mut Cx<'_>) {
    let slug = course.to_owned();
    let job = Job::query(Policy::of(course), |policy, cx| drop(cx.model.cache.policies.insert(slug, policy)));
    cx.start_for_model(job.quiet());
}

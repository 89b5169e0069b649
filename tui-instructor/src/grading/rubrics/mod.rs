//! Rubrics.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_course::questions::{example_rubric, write_rubric};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::{Criterion, EventKind};

#[derive(Clone, Debug, PartialEq)]
pub struct Rubric {
    pub hw: AssignmentRef,
}

impl Rubric {
    pub fn of(hw: &AssignmentRef) -> Self {
        Self { hw: hw.clone() }
    }
}

impl Query for Rubric {
    type Output = v1::Rubric;
    const EVENTS: &[EventKind] = &[EventKind::Rubric];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok(session.call(self.hw.request::<v1::GetRubricRequest>()).await?.rubric.unwrap_or_default())
    }
}

/// Builds the request that replaces a rubric's criteria.
pub fn set(
    target: &AssignmentRef,
    criteria: Vec<Criterion>,
    base_revision: u64,
    reason: String,
) -> v1::SetRubricRequest {
    v1::SetRubricRequest { criteria, base_revision, reason, ..target.request() }
}

/// Describes the result of saving a rubric: its total points and the number of grades that changed.
pub fn describe_change(set: &v1::SetRubricResponse) -> String {
    let rubric = set.rubric.clone().unwrap_or_default();
    let slug = &rubric.assignment_slug;
    if rubric.criteria.is_empty() {
        return format!("{slug} no longer has a rubric. Grades are kept.");
    }
    let changed = match (set.changed, set.more) {
        (0, false) => String::new(),
        (changed, more) => {
            let changed = text::count(changed, "grade has", "grades have");
            let more = if more { "; the others follow, and the audit log will list them" } else { "" };
            format!(" {changed} a new score{more}.")
        }
    };
    format!("{slug} has {} by its rubric.{changed}", text::with_points(rubric.points_possible))
}

/// Fetches the rubric scores of a student's attempt, and the current grade. An `attempt` of 0 means the attempt that
/// counts.
pub async fn marking(
    assignment: &AssignmentRef,
    user: &str,
    attempt: u32,
    session: &Session,
) -> Result<v1::GetMarkingResponse> {
    let request = v1::GetMarkingRequest { user: user.into(), attempt, ..assignment.request() };
    session.call(request).await
}

/// Writes criteria as TOML, or an example if there are none.
fn to_toml(criteria: &[Criterion]) -> String {
    if criteria.is_empty() { write_rubric(&example_rubric()) } else { write_rubric(criteria) }
}

//! Reads the late rule of an assignment. `lectern_grading::late_rule` applies it.

use lectern_grading::calendar::Calendar;
use lectern_grading::late_rule::{self, Rule};
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::{GradingPolicy, LateRule};

use crate::records::{policy, time_zone};
use crate::store::prelude::*;

/// Returns a course's calendar. This parses the time zone, so reuse the result for several assignments.
pub(crate) fn calendar(course: &CourseRecord, policy: &GradingPolicy) -> Calendar {
    Calendar::new(time_zone::get(&course.time_zone), policy.days_off.as_ref())
}

/// Returns an assignment's late rule. Falls back to the rule of its assignment group, and then to the course's rule.
pub(crate) fn settings(
    store: &dyn Store,
    policy: &GradingPolicy,
    assignment: &AssignmentRecord,
) -> StoreResult<LateRule> {
    let own = assignment.settings.as_ref();
    let group = match own.filter(|own| own.late_rule.is_none() && !own.group.is_empty()) {
        Some(own) => store.get(tables::AssignmentGroups, (assignment.course_id(), &own.group))?,
        None => None,
    };
    let group = group.and_then(|record| record.group?.settings);
    Ok(late_rule::resolve(policy, group.as_ref(), own))
}

/// Returns an assignment's late rule with the course's calendar, for calculating deductions and late days.
pub(crate) fn of(
    store: &dyn Store,
    course: &CourseRecord,
    policy: &GradingPolicy,
    assignment: &AssignmentRecord,
) -> StoreResult<Rule> {
    Ok(Rule { settings: settings(store, policy, assignment)?, calendar: calendar(course, policy) })
}

/// Returns the time at which an assignment due at `due_ms` stops accepting late work, if its late rule sets such a
/// limit.
pub(crate) fn closes_at_ms(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    due_ms: i64,
) -> StoreResult<Option<i64>> {
    let policy = policy::read(store, assignment.course_id())?.policy.unwrap_or_default();
    let settings = settings(store, &policy, assignment)?;
    if settings.closes_after_seconds.is_none() {
        return Ok(None);
    }
    Ok(Rule { settings, calendar: calendar(course, &policy) }.closes_at_ms(due_ms))
}

//! Posts grades, which makes them visible to students, and hides them again.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::checks::pending;
use crate::records::grade::{self, gradable_assignment};
use crate::records::{anonymous, marking};
use crate::rules::settle::Cause;
use crate::rules::{anonymity, audit, settle};
use crate::store::phrases::audit_messages;

/// The maximum number of grades that one request posts or hides. In a larger course, repeat the request for the rest.
const MAX_POSTED: usize = 20_000;
const BATCH: usize = 500;

/// What a request does to grades.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Post,
    Hide,
}

impl Action {
    fn changes(self, grade: &GradeRecord) -> bool {
        match self {
            Self::Post => !grade.posted,
            Self::Hide => grade.posted,
        }
    }

    /// A half-scored rubric has no total to post.
    fn is_blocked(self, store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<bool> {
        Ok(self == Self::Post && !grade.posted && marking::lacks_criterion(store, assignment, grade)?)
    }

    /// A score that the tests are about to replace isn't posted.
    fn must_wait(self, store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<bool> {
        Ok(self == Self::Post && !grade.posted && pending::is_provisional(store, assignment, grade)?)
    }

    fn applied_to(self, grade: &GradeRecord, now_ms: i64) -> GradeRecord {
        match self {
            Self::Post => GradeRecord { posted: true, posted_at_ms: Some(now_ms), ..grade.clone() },
            Self::Hide => GradeRecord { posted: false, ..grade.clone() },
        }
    }
}

/// Posts or hides grades. Only instructors can do this.
pub(crate) fn post_grades(tx: &mut Tx<'_, '_>, request: &v1::PostGradesRequest) -> Result<v1::PostGradesResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = gradable_assignment(tx.store, &access, &request.assignment)?;
    if !request.users.is_empty() && anonymous::is_active(&assignment) {
        return refuse(because::anonymous_is_posted_together(&assignment.slug));
    }

    let action = if request.hide { Action::Hide } else { Action::Post };
    let mut awaiting_tests = 0;
    let chosen = if request.users.is_empty() {
        grades_to_change(tx.store, &assignment, action, &mut awaiting_tests)?
    } else {
        named_grades(&tx.view(), &access, &assignment, &request.users, action)?
    };
    if chosen.is_empty() {
        return Ok(v1::PostGradesResponse { changed: 0, awaiting_tests });
    }

    let course_id = access.course.id();
    for before in chosen.values() {
        let grade = action.applied_to(before, tx.now_ms());
        settle::put_grade(tx, &assignment, Some(before), &grade, Cause::Details)?;
        tx.event(EventKind::Grade, course_id, &assignment.assignment_id, Audience::User(grade.user_id));
    }
    tx.event(EventKind::Grade, course_id, &assignment.assignment_id, Audience::Staff);

    if action == Action::Post && anonymous::is_active(&assignment) {
        anonymity::show_names(tx, &assignment);
    }

    let names = grade::names_for_audit(tx.store, chosen.keys())?;
    let subject = format!("{}/{}", access.course.slug, assignment.slug);
    let (audit_action, before, after) = match action {
        Action::Post => ("grade.post", "hidden", audit_messages::grades_posted(&names)),
        Action::Hide => ("grade.hide", "posted", audit_messages::grades_hidden(&names)),
    };
    audit::Entry::new(course_id, audit_action, &subject).before(&before).after(&after).write(tx);

    let changed = u32::try_from(chosen.len()).expect("MAX_POSTED fits in u32");
    Ok(v1::PostGradesResponse { changed, awaiting_tests })
}

/// Returns the grades that posting (or hiding) the whole assignment would change, by user id. Counts those that it
/// leaves out in `awaiting_tests`.
fn grades_to_change(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    action: Action,
    awaiting_tests: &mut u32,
) -> Result<BTreeMap<String, GradeRecord>> {
    let mut chosen = BTreeMap::new();
    let mut after: Option<Vec<u8>> = None;
    loop {
        let rows = store.records(tables::Grades, assignment.id(), after.as_deref(), Order::Ascending, BATCH)?;
        let is_last_batch = rows.len() < BATCH;

        for (key, grade) in rows {
            if action.must_wait(store, assignment, &grade)? {
                *awaiting_tests += 1;
            } else if action.changes(&grade)
                && chosen.len() < MAX_POSTED
                && !action.is_blocked(store, assignment, &grade)?
            {
                chosen.insert(grade.user_id.clone(), grade);
            }
            after = Some(key);
        }

        if is_last_batch || chosen.len() == MAX_POSTED {
            return Ok(chosen);
        }
    }
}

/// Returns the named students' grades that the request would change, by user id. Refuses if a named user is not a
/// student, or has no finished grade.
fn named_grades(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    names: &[String],
    action: Action,
) -> Result<BTreeMap<String, GradeRecord>> {
    if names.len() > limits::MAX_PAGE_ROWS {
        return refuse(because::too_many_to_post(&limits::MAX_PAGE_ROWS));
    }

    let mut chosen = BTreeMap::new();
    for name in names {
        let student = anonymous::student_by_name(view, access, assignment, name)?;
        let Some(grade) = grade::grade(view.store, assignment.id(), student.user_id())? else {
            return refuse(because::nothing_to_post(&student.username, &assignment.slug));
        };
        if action.is_blocked(view.store, assignment, &grade)? {
            return refuse(because::rubric_is_half_scored(&student.username, &assignment.slug));
        }
        if action.must_wait(view.store, assignment, &grade)? {
            return refuse(because::score_awaits_tests(&student.username, &assignment.slug));
        }
        if action.changes(&grade) {
            chosen.insert(student.user_id, grade);
        }
    }
    Ok(chosen)
}

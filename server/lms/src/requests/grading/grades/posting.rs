//! Posts grades, which makes them visible to students, and hides them again.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx, View};
use crate::records::anonymous;
use crate::records::grade::{self, gradable_assignment};
use crate::rules::settle::Cause;
use crate::rules::{anonymity, audit, settle};
use crate::store::phrases::{because, trail};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Order, Store, StoreExt, limits, tables};

/// The maximum number of grades that one request posts or hides. In a larger course, repeat the request for the rest.
const MAX_POSTED: usize = 20_000;

/// Posts or hides grades. Only instructors can do this.
pub(crate) fn post_grades(tx: &mut Tx<'_, '_>, request: &v1::PostGradesRequest) -> Result<v1::PostGradesResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = gradable_assignment(tx.store, &access, &request.assignment)?;
    if !request.users.is_empty() && anonymous::is_active(&assignment) {
        return refuse(because::anonymous_is_posted_together(&assignment.slug));
    }
    let chosen = if request.users.is_empty() {
        grades_to_change(tx.store, &assignment, request.hide)?
    } else {
        named_grades(&tx.view(), &access, &assignment, request)?
    };
    if chosen.is_empty() {
        return Ok(v1::PostGradesResponse { changed: 0 });
    }
    let course_id = access.course.id();
    for before in chosen.values() {
        let mut grade = GradeRecord { posted: !request.hide, ..before.clone() };
        if grade.posted {
            grade.posted_at_ms = Some(tx.now_ms());
        }
        settle::put_grade(tx, &assignment, Some(before), &grade, Cause::Details)?;
        tx.event(EventKind::Grade, course_id, &assignment.assignment_id, Audience::User(grade.user_id));
    }
    tx.event(EventKind::Grade, course_id, &assignment.assignment_id, Audience::Staff);
    if !request.hide && anonymous::is_active(&assignment) {
        anonymity::show_names(tx, &assignment);
    }
    let before = if request.hide { "posted" } else { "hidden" };
    let after = if request.hide { trail::grades_hidden } else { trail::grades_posted };
    let names = grade::names_for_audit(tx.store, chosen.keys())?;
    let entry = audit::Entry {
        course_id,
        action: if request.hide { "grade.hide" } else { "grade.post" },
        subject: &format!("{}/{}", access.course.slug, assignment.slug),
        before: &before,
        after: &after(&names),
        reason: &"",
    };
    audit::write(tx, entry);
    Ok(v1::PostGradesResponse { changed: u32::try_from(chosen.len()).expect("MAX_POSTED fits in u32") })
}

/// Returns the grades that posting (or hiding) the whole assignment would change, by user id.
fn grades_to_change(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    hide: bool,
) -> Result<BTreeMap<String, GradeRecord>> {
    const BATCH: usize = 500;
    let mut chosen = BTreeMap::new();
    let mut after: Option<Vec<u8>> = None;
    loop {
        let rows = store.records(tables::Grades, assignment.id(), after.as_deref(), Order::Ascending, BATCH)?;
        let exhausted = rows.len() < BATCH;
        after = rows.last().map(|(key, _)| key.clone());
        let changing = rows.into_iter().map(|(_, grade)| grade).filter(|grade| grade.posted == hide);
        chosen.extend(changing.take(MAX_POSTED - chosen.len()).map(|grade| (grade.user_id.clone(), grade)));
        if exhausted || chosen.len() == MAX_POSTED {
            return Ok(chosen);
        }
    }
}

/// Returns the named students' grades that the request would change, by user id. Refuses if a named user is not a
/// student or has no grade.
fn named_grades(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    request: &v1::PostGradesRequest,
) -> Result<BTreeMap<String, GradeRecord>> {
    if request.users.len() > limits::MAX_PAGE_ROWS {
        return refuse(because::too_many_to_post(&limits::MAX_PAGE_ROWS));
    }
    let mut chosen = BTreeMap::new();
    for name in &request.users {
        let student = anonymous::student_by_name(view, access, assignment, name)?;
        match grade::grade(view.store, assignment.id(), student.user_id())? {
            Some(grade) if grade.posted == request.hide => {
                chosen.insert(student.user_id, grade);
            }
            Some(_) => {}
            None => {
                return refuse(because::nothing_to_post(&student.username, &assignment.slug));
            }
        }
    }
    Ok(chosen)
}

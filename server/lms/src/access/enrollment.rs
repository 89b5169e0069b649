//! Looks up and classifies enrolments, which give users their role in a course.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, Words};
use lectern_proto::v1::{self, EnrollmentState, EnrollmentType};

use crate::access::prelude::*;
use crate::store::phrases::names;
use crate::store::refusal::Failure;

/// Returns true if this is an active or invited student. Students who have never signed in are included, because they
/// may submit on paper.
pub(crate) fn is_current_student(enrollment: &EnrollmentRecord) -> bool {
    enrollment.r#type() == EnrollmentType::Student && is_current(enrollment.state())
}

/// Returns true if this is a student whose work is graded: a current student, or one who has completed the course.
pub(crate) fn is_graded_student(enrollment: &EnrollmentRecord) -> bool {
    let completed = enrollment.r#type() == EnrollmentType::Student && enrollment.state() == EnrollmentState::Completed;
    completed || is_current_student(enrollment)
}

/// Returns true if the state is invited or active.
pub(crate) fn is_current(state: EnrollmentState) -> bool {
    matches!(state, EnrollmentState::Invited | EnrollmentState::Active)
}

/// Returns true if the enrolment gives access to the course. Active enrolments do, and students keep read access after
/// completing the course.
pub(crate) fn grants_access(enrollment: &EnrollmentRecord) -> bool {
    match enrollment.state() {
        EnrollmentState::Active => true,
        EnrollmentState::Completed => enrollment.r#type() == EnrollmentType::Student,
        _ => false,
    }
}

/// Returns true if this is a student who left the course or was removed from it. Declining an invitation doesn't count
/// as leaving.
pub(crate) fn has_left(enrollment: &EnrollmentRecord) -> bool {
    enrollment.r#type() == EnrollmentType::Student
        && !enrollment.declined
        && matches!(enrollment.state(), EnrollmentState::Inactive | EnrollmentState::Deleted)
}

/// Returns true if this is an instructor whose enrolment is active.
pub(crate) fn is_active_instructor(enrollment: &EnrollmentRecord) -> bool {
    enrollment.r#type() == EnrollmentType::Instructor && enrollment.state() == EnrollmentState::Active
}

/// Returns true if a student leaves or returns. One who had completed the course returns too.
pub(crate) fn leaves_or_returns(before: &EnrollmentRecord, after: &EnrollmentRecord) -> bool {
    is_graded_student(before) != is_graded_student(after) || (is_current_student(after) && !is_current_student(before))
}

/// Returns a user's enrolment in a course, regardless of its state.
pub fn find(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<Option<EnrollmentRecord>> {
    store.get(tables::Enrollments, (course_id, user_id))
}

/// Returns all enrolments in a course, regardless of state, ordered by user id.
pub fn of_course(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<EnrollmentRecord>> {
    store.scan(tables::Enrollments, course_id, usize::MAX)
}

/// Returns all of a user's enrolments, regardless of state, ordered by course id.
pub fn of_user(store: &dyn Store, user_id: &UserId) -> StoreResult<Vec<EnrollmentRecord>> {
    let rows = store.prefix(tables::EnrollmentsByUser, user_id, None, Order::Ascending, usize::MAX)?;
    let mut enrollments = Vec::with_capacity(rows.len());
    for (key, _) in rows {
        let (_, course_id) = tables::EnrollmentsByUser.parts(&key);
        enrollments.extend(store.get(tables::Enrollments, (course_id, user_id))?);
    }
    Ok(enrollments)
}

/// Returns the ids of the `limit` newest courses that the user is or was enrolled in, ordered oldest first.
pub(crate) fn courses_of(store: &dyn Store, user_id: &UserId, limit: usize) -> StoreResult<Vec<CourseIdBuf>> {
    let rows = store.prefix(tables::EnrollmentsByUser, user_id, None, Order::Descending, limit)?;
    let ids = rows.into_iter().map(|(key, _)| tables::EnrollmentsByUser.parts(&key).1.to_owned());
    let mut courses: Vec<_> = ids.collect();
    courses.sort();
    Ok(courses)
}

/// Opens the course with the given slug or id. If `slug_or_id` is empty, opens the caller's newest courses instead, up
/// to `limit` of them. Skips courses that the caller can't access.
pub(crate) fn open_courses(view: &View<'_>, slug_or_id: &str, limit: usize) -> Result<Vec<CourseAccess>> {
    if !slug_or_id.is_empty() {
        return Ok(vec![CourseAccess::open(view.store, view.actor, slug_or_id)?]);
    }
    let mut open = Vec::new();
    for course_id in courses_of(view.store, view.actor.user()?.id(), limit)? {
        match CourseAccess::open(view.store, view.actor, &course_id) {
            Ok(access) if access.enrollment.is_some() => open.push(access),
            Ok(_) | Err(Failure::Refused(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(open)
}

/// Returns a map that finds a section's id by its name or SIS id.
pub(crate) fn sections(store: &dyn Store, course: &CourseRecord) -> Result<BTreeMap<String, String>> {
    let rows = store.scan(tables::Sections, course.id(), usize::MAX)?;
    let named = rows
        .into_iter()
        .flat_map(|section| [(section.sis_section_id, section.section_id.clone()), (section.name, section.section_id)]);
    Ok(named.filter(|(name, _)| !name.is_empty()).collect())
}

/// Refuses if adding `additional` sections would exceed the course's section limit.
pub(crate) fn require_section_capacity(sections: &BTreeMap<String, String>, additional: usize) -> Result<()> {
    let present = sections.values().collect::<BTreeSet<_>>().len();
    if present + additional <= limits::SECTIONS_PER_COURSE {
        return Ok(());
    }
    refuse(because::too_many_sections(&limits::SECTIONS_PER_COURSE))
}

/// Returns the display name of a role, for the audit log and messages.
pub(crate) fn role_label(kind: EnrollmentType) -> Words {
    match kind {
        EnrollmentType::Unspecified => Words::default(),
        EnrollmentType::Student => names::role_student(),
        EnrollmentType::Ta => names::role_ta(),
        EnrollmentType::Instructor => names::role_instructor(),
        EnrollmentType::Observer => names::role_observer(),
    }
}

/// Returns the display name of an enrolment state, for the audit log and messages.
pub(crate) fn enrollment_state_label(state: EnrollmentState) -> Words {
    match state {
        EnrollmentState::Unspecified => Words::default(),
        EnrollmentState::Invited => names::state_invited(),
        EnrollmentState::Active => names::state_active(),
        EnrollmentState::Completed => names::state_completed(),
        EnrollmentState::Inactive => names::state_inactive(),
        EnrollmentState::Deleted => names::state_deleted(),
    }
}

/// Looks up a student of the course by username or id. Refuses if there is no such student or the caller can't see the
/// student. Also finds students who have completed the course or have never signed in.
pub(crate) fn require_student(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<v1::PersonRef> {
    if let Some(student) = find_student(store, access, name)? {
        return Ok(student);
    }
    let course = &access.course.slug;
    refuse(because::not_enrolled_as_student(&name, &course))
}

/// Looks up a graded student of the course by username or id. Returns `None` if there is no such student or the caller
/// can't see them.
pub(crate) fn find_student(store: &dyn Store, access: &CourseAccess, name: &str) -> StoreResult<Option<v1::PersonRef>> {
    let Some(user) = lookup::user(store, name)?.and_then(|record| record.user) else { return Ok(None) };
    let enrollment = find(store, access.course.id(), user.id())?;
    let is_visible_student = enrollment.is_some_and(|it| is_graded_student(&it) && access.sees(&it));
    Ok(is_visible_student.then_some(v1::PersonRef { user_id: user.user_id, username: user.username, name: user.name }))
}

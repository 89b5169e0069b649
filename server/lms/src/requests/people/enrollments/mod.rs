//! Enrolments: the role, state and sections of each person in a course.
//!
//! An enrolment is `invited` until the user's account is activated, and then becomes `active`. A request may ask for
//! either of these states, but the account decides which one the enrolment gets. A person who was asked to accept an
//! invitation stays `invited` until they answer (see `invitations/`). A course's `student_count` includes invited
//! students, so the count is correct as soon as a roster is imported.
//!
//! Every write goes through `write_record`, which updates the count, the index and the audit log, and notifies
//! watchers.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{
    CourseRecord, EnrollmentRecord, FormerSectionsRecord, SectionRecord, UserRecord, Words,
};
use lectern_proto::v1::{
    EnrollRequest, EnrollResponse, Enrollment, EnrollmentState, EnrollmentType, EventKind, ListEnrollmentsRequest,
    ListEnrollmentsResponse, UpdateEnrollmentRequest, UpdateEnrollmentResponse,
};

use crate::access::enrollment::{self, sections};
use crate::access::prelude::*;
use crate::records::quizzes::quiz;
use crate::records::{absence, account, assignment, audience};
use crate::rules::audit::Entry;
use crate::rules::quizzes::closing;
use crate::rules::{counts, deadline_sweep, settle, unknown_fields};
use crate::store::StoreError;
use crate::store::phrases::{Value, audit_messages};

/// Enrols a user in a course, or re-enrols a user who has left it.
pub(crate) fn enroll(tx: &mut Tx<'_, '_>, request: &EnrollRequest) -> Result<EnrollResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let kind = require_type(request.r#type())?;
    let record = account::existing(tx.store, &request.user)?;
    let state = account::enrollment_state(&record)?;
    let course_id = access.course.id();
    let user = record.user.unwrap_or_default();
    let before = enrollment::find(tx.store, course_id, user.id())?;
    if before.as_ref().is_some_and(|before| enrollment::is_current(before.state())) {
        return refuse(because::already_enrolled(&user.username, &access.course.slug));
    }
    let section_id = find_or_create_section(tx, &access.course, &request.section)?;
    let enrollment = EnrollmentRecord {
        course_id: course_id.into(),
        user_id: user.user_id,
        r#type: kind.into(),
        // If the user has never signed in, `state` is already `Invited`, even when the request doesn't set `invite`.
        state: if request.invite { EnrollmentState::Invited } else { state }.into(),
        more_section_ids: extra_section_ids(tx, &access.course, &section_id, &request.more_sections)?,
        section_id,
        created_at_ms: before.as_ref().map_or(tx.now_ms(), |before| before.created_at_ms),
        only_section_ids: sections::resolve_limit(tx.store, &access.course, kind, request.only_sections.as_ref())?,
        extra_time_percent: before.as_ref().map_or(0, |before| before.extra_time_percent),
        ..EnrollmentRecord::default()
    };
    write(tx, before.as_ref(), &enrollment, &"")?;
    Ok(EnrollResponse { enrollment: Some(to_proto(tx.store, &enrollment, true)?) })
}

/// Updates an enrolment's role, state, sections, section restriction or extra quiz time.
pub(crate) fn update_enrollment(
    tx: &mut Tx<'_, '_>,
    request: &UpdateEnrollmentRequest,
) -> Result<UpdateEnrollmentResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let record = account::existing(tx.store, &request.user)?;
    let user = record.user.clone().unwrap_or_default();
    let not_enrolled = || because::not_enrolled(&user.username, &access.course.slug);
    let before = enrollment::find(tx.store, access.course.id(), user.id())?
        .filter(|before| before.state() != EnrollmentState::Deleted)
        .ok_or_else(not_enrolled)?;
    let mut after = before.clone();
    if request.r#type.is_some() {
        after.set_type(require_type(request.r#type())?);
    }
    if request.state.is_some() {
        after.set_state(match request.state() {
            EnrollmentState::Unspecified => return refuse(because::no_enrollment_state()),
            EnrollmentState::Active | EnrollmentState::Invited => account::enrollment_state(&record)?,
            other => other,
        });
    }
    if let Some(section) = &request.section {
        after.section_id = find_or_create_section(tx, &access.course, section)?;
        after.more_section_ids = extra_section_ids(tx, &access.course, &after.section_id, &request.more_sections)?;
        if request.more_sections.is_empty() && unknown_fields::is_unknown(tx, "UpdateEnrollmentRequest.more_sections") {
            after.more_section_ids = sections::others(&before, &after.section_id);
        }
    } else if !request.more_sections.is_empty() {
        return refuse(because::no_first_section());
    }
    if request.only_sections.is_some() {
        after.only_section_ids =
            sections::resolve_limit(tx.store, &access.course, after.r#type(), request.only_sections.as_ref())?;
    } else if after.r#type() != EnrollmentType::Ta {
        after.only_section_ids.clear();
    }
    if let Some(percent) = request.extra_time_percent {
        if percent > limits::EXTRA_TIME_PERCENT {
            return refuse(because::too_much_extra_time(&limits::EXTRA_TIME_PERCENT));
        }
        after.extra_time_percent = percent;
    }
    if enrollment::is_active_instructor(&before) && !enrollment::is_active_instructor(&after) {
        require_another_instructor(tx.store, &access.course, user.id())?;
    }
    write(tx, Some(&before), &after, &reason)?;
    Ok(UpdateEnrollmentResponse { enrollment: Some(to_proto(tx.store, &after, true)?) })
}

/// Returns `kind` if it is a role that can be assigned: student, TA or instructor. Refuses any other role.
fn require_type(kind: EnrollmentType) -> Result<EnrollmentType> {
    match kind {
        EnrollmentType::Student | EnrollmentType::Ta | EnrollmentType::Instructor => Ok(kind),
        EnrollmentType::Observer => refuse(because::no_observers()),
        EnrollmentType::Unspecified => refuse(because::no_role()),
    }
}

fn require_another_instructor(store: &dyn Store, course: &CourseRecord, user_id: &UserId) -> Result<()> {
    let others = enrollment::of_course(store, course.id())?;
    if others.iter().any(|other| other.user_id != user_id && enrollment::is_active_instructor(other)) {
        return Ok(());
    }
    refuse(because::last_instructor(&course.slug))
}

/// Stores a single enrolment. If the user left or returned, or their sections or extra quiz time changed, also updates
/// the course data that depends on the enrolment.
pub(crate) fn write(
    tx: &mut Tx<'_, '_>,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
    reason: &dyn Value,
) -> Result<()> {
    write_record(tx, before, after, reason)?;
    let student = BTreeSet::from([after.user_id().to_owned()]);
    if before.is_some_and(|before| sections_differ(before, after)) {
        on_sections_changed(tx, after.course_id(), Some(&student))?;
    }
    if before.is_some_and(|before| before.extra_time_percent != after.extra_time_percent) {
        on_extra_time_changed(tx, after.course_id(), &student)?;
    }
    if before.is_some_and(|before| enrollment::leaves_or_returns(before, after)) {
        on_membership_changed(tx, after.course_id(), &student)?;
    }
    Ok(())
}

pub(crate) fn sections_differ(before: &EnrollmentRecord, after: &EnrollmentRecord) -> bool {
    before.section_id != after.section_id || before.more_section_ids != after.more_section_ids
}

/// Rechecks the end times of these students' running quiz attempts, after their extra time has changed.
fn on_extra_time_changed(tx: &mut Tx<'_, '_>, course_id: &CourseId, students: &BTreeSet<UserIdBuf>) -> Result<()> {
    let Some(course) = lookup::course(tx.store, course_id)? else { return Ok(()) };
    let published = assignment::published_assignments(tx.store, course_id)?;
    for quiz in published.iter().filter(|assignment| quiz::has_clock(assignment)) {
        closing::reschedule(tx, &course, quiz, Some(students))?;
    }
    Ok(())
}

/// Updates the course after students returned or left. The deadlines of returning students are rechecked, because any
/// date changes made in their absence weren't applied to these students.
pub(crate) fn on_membership_changed(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    students: &BTreeSet<UserIdBuf>,
) -> Result<()> {
    counts::sync_grading_queue(tx, course_id, students)?;
    let mut returning = BTreeSet::new();
    for user_id in students {
        if enrollment::find(tx.store, course_id, user_id)?.is_some_and(|it| enrollment::is_graded_student(&it)) {
            returning.insert(user_id.clone());
        }
    }
    if returning.is_empty() {
        Ok(())
    } else {
        deadline_sweep::sweep_assignments(tx, course_id, Some(&returning), |_| true)
    }
}

/// Rechecks deadlines and running quiz attempts after students changed sections, since sections can have their own
/// dates and assignments. If `students` is `None`, rechecks all students.
pub(crate) fn on_sections_changed(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    students: Option<&BTreeSet<UserIdBuf>>,
) -> Result<()> {
    let Some(course) = lookup::course(tx.store, course_id)? else { return Ok(()) };
    let published = assignment::published_assignments(tx.store, course_id)?;
    for assignment in published.iter().filter(|it| it.overrides > 0 || audience::depends_on_sections(it)) {
        deadline_sweep::sweep_assignment(tx, assignment, students)?;
        if !assignment.excused_section_ids.is_empty() {
            settle::refunds_changed(tx, assignment, students)?;
        }
        if quiz::has_clock(assignment) {
            closing::reschedule(tx, &course, assignment, students)?;
        }
    }
    Ok(())
}

/// Stores an enrolment, updates the index and the student count, notifies watchers, and writes the audit log. Does
/// nothing if the enrolment is unchanged.
///
/// Unlike `write`, this doesn't recheck deadlines. A caller that writes many enrolments should call
/// [`on_sections_changed`] and `on_membership_changed` once at the end, as needed.
pub(crate) fn write_record(
    tx: &mut Tx<'_, '_>,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
    reason: &dyn Value,
) -> Result<()> {
    if before == Some(after) {
        return Ok(());
    }
    let course_key = after.course_id();
    let mut course: CourseRecord = tx.store.get(tables::Courses, course_key)?.ok_or_else(|| StoreError::Damaged {
        table: Table::Courses,
        problem: format!("no course {} for an enrolment", after.course_id),
    })?;
    let after = &EnrollmentRecord {
        former_sections: former_sections(tx, &course, before, after),
        absences: before.map_or_default(|before| absence::after_change(before, after, tx.now_ms())),
        ..after.clone()
    };
    match (before.is_some_and(enrollment::is_current_student), enrollment::is_current_student(after)) {
        (false, true) => course.student_count += 1,
        (true, false) => course.student_count = course.student_count.saturating_sub(1),
        _ => {}
    }
    tx.put(tables::Courses, course_key, &course);
    tx.put(tables::Enrollments, (after.course_id(), after.user_id()), after);
    tx.put_raw(tables::EnrollmentsByUser, (after.user_id(), after.course_id()), Vec::new());
    let audience = Audience::UserAndStaff(after.user_id.clone());
    tx.event(EventKind::Enrollment, after.course_id(), &after.user_id, audience);
    write_audit(tx, &course, before, after, reason)
}

/// Returns the sections that a student was in before each of their most recent moves. Includes the move from `before`
/// to `after`, if there is one.
fn former_sections(
    tx: &Tx<'_, '_>,
    course: &CourseRecord,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
) -> Vec<FormerSectionsRecord> {
    const KEPT: usize = 8;
    let Some(before) = before else { return Vec::new() };
    let mut changes = before.former_sections.clone();
    let has_history = before.r#type() == EnrollmentType::Student;
    let is_moved = (has_history || enrollment::is_current_student(before)) && sections_differ(before, after);
    if is_moved {
        let section_ids = [&before.section_id].into_iter().chain(&before.more_section_ids).cloned().collect();
        // Placing a student in their first section, or in one more, completes the roster and is not a move.
        let is_left = |id: &String| *id != course.default_section_id && !sections::contains(after, id);
        let keeps_dates = has_history && sections::ids(before).any(is_left);
        changes.push(FormerSectionsRecord { section_ids, until_ms: tx.now_ms(), keeps_dates });
    }
    changes.split_off(changes.len().saturating_sub(KEPT))
}

fn write_audit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
    reason: &dyn Value,
) -> Result<()> {
    let username = lookup::person(tx.store, after.user_id())?.username;
    let section_names = |enrollment: &EnrollmentRecord| -> Result<[String; 2]> {
        let mut names = vec![sections::name(tx.store, course.id(), &enrollment.section_id)?];
        names.extend(sections::additional_names(tx.store, enrollment)?);
        Ok([names.join(", "), sections::limit_names(tx.store, enrollment)?.join(", ")])
    };
    // Don't log the initial section of a new enrolment as a section change.
    let moved_from = before.filter(|before| sections_differ(before, after));
    let [_, limit_before] = before.map_or(Ok(Default::default()), section_names)?;
    let [section_after, limit_after] = section_names(after)?;
    let [section_before, _] = moved_from.map_or(Ok(Default::default()), section_names)?;
    let extra_time = |enrollment: Option<&EnrollmentRecord>| {
        let percent = enrollment.map_or(0, |enrollment| enrollment.extra_time_percent);
        if percent == 0 { Words::default() } else { audit_messages::more_quiz_time(&percent) }
    };
    let role = |enrollment: &EnrollmentRecord| enrollment::role_label(enrollment.r#type());
    let state = |enrollment: &EnrollmentRecord| enrollment::enrollment_state_label(enrollment.state());
    let changes = [
        ("enrollment.extra-time", extra_time(before), extra_time(Some(after))),
        ("enrollment.role", before.map_or_default(role), role(after)),
        ("enrollment.state", before.map_or_default(state), state(after)),
        ("enrollment.section", section_before.to_words(), moved_from.map_or("", |_| &*section_after).to_words()),
        ("enrollment.sections-seen", limit_before.to_words(), limit_after.to_words()),
    ];
    let subject = &format!("{} {username}", course.slug);
    for (action, before, after) in changes.iter().filter(|(_, before, after)| before != after) {
        Entry::new(course.id(), action, subject).before(before).after(after).reason(reason).write(tx);
    }
    Ok(())
}

/// Activates the invited enrolments of an account that has just been activated.
pub(crate) fn activate_invited(tx: &mut Tx<'_, '_>, user_id: &UserId) -> Result<()> {
    for before in enrollment::of_user(tx.store, user_id)? {
        if before.state() == EnrollmentState::Invited {
            let after = EnrollmentRecord { state: EnrollmentState::Active.into(), ..before.clone() };
            write(tx, Some(&before), &after, &audit_messages::account_was_activated())?;
        }
    }
    Ok(())
}

/// Makes the enrolments of a deleted account inactive. The user's work stays in the courses.
pub(crate) fn leave_all(tx: &mut Tx<'_, '_>, user_id: &UserId) -> Result<()> {
    for before in enrollment::of_user(tx.store, user_id)? {
        if enrollment::is_current(before.state()) {
            let after = EnrollmentRecord { state: EnrollmentState::Inactive.into(), ..before.clone() };
            write(tx, Some(&before), &after, &audit_messages::account_was_deleted())?;
        }
    }
    Ok(())
}

/// Returns the id of the section with the given name or SIS id, creating the section if needed. An empty name means the
/// course's default section.
pub(crate) fn find_or_create_section(tx: &mut Tx<'_, '_>, course: &CourseRecord, name: &str) -> Result<String> {
    let name = validate::optional_line("section", name)?;
    if name.is_empty() {
        return Ok(course.default_section_id.clone());
    }
    let sections = sections(tx.store, course)?;
    if let Some(section_id) = sections.get(&name) {
        return Ok(section_id.clone());
    }
    enrollment::require_section_capacity(&sections, 1)?;
    let section_id = tx.ids.next_id();
    let section = SectionRecord {
        section_id: section_id.clone(),
        course_id: course.course_id.clone(),
        sis_section_id: name.clone(),
        name,
    };
    tx.put(tables::Sections, (course.id(), &section_id), &section);
    Ok(section_id)
}

/// Resolves the names of a user's additional sections to ids, creating sections as needed. Skips duplicates and the
/// `first` section.
fn extra_section_ids(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    first: &String,
    names: &[String],
) -> Result<Vec<String>> {
    let mut ids = Vec::new();
    for name in names {
        let id = find_or_create_section(tx, course, name)?;
        if id != *first && !ids.contains(&id) {
            ids.push(id);
        }
    }
    Ok(ids)
}

/// Lists a course's enrolments, ordered by user id.
///
/// Staff see all enrolments except deleted ones, including SIS ids and email addresses. A TA who is restricted to
/// sections sees only the students in those sections. Students see only the names and roles of active members.
/// Instructors can ask for the deleted enrolments instead.
pub fn list_enrollments(view: &View<'_>, request: &ListEnrollmentsRequest) -> Result<ListEnrollmentsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    if request.removed {
        access.require_instructor()?;
    }
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let (staff, wanted) = (access.is_staff(), request.r#type());
    let contains = request.contains.to_lowercase();
    let rows = (tables::Enrollments, access.course.id(), Order::Ascending);
    let (enrollments, next_page_token) = paging::scan(view.store, rows, &page, |enrollment: EnrollmentRecord| {
        let visible = match enrollment.state() {
            EnrollmentState::Deleted => request.removed,
            _ if request.removed => false,
            EnrollmentState::Active => true,
            _ => staff,
        };
        let of_wanted_type = wanted == EnrollmentType::Unspecified || wanted == enrollment.r#type();
        if !visible || !of_wanted_type || !access.sees(&enrollment) {
            return Ok(None);
        }
        let shown = to_proto(view.store, &enrollment, staff)?;
        let person = shown.person.clone().unwrap_or_default();
        let matches_filter = person.username.contains(&contains) || person.name.to_lowercase().contains(&contains);
        Ok(matches_filter.then_some(shown))
    })?;
    Ok(ListEnrollmentsResponse { enrollments, next_page_token })
}

pub(crate) fn to_proto(store: &dyn Store, enrollment: &EnrollmentRecord, for_staff: bool) -> Result<Enrollment> {
    let person = Some(lookup::person(store, enrollment.user_id())?);
    let public_fields =
        Enrollment { person, r#type: enrollment.r#type, state: enrollment.state, ..Enrollment::default() };
    if !for_staff {
        return Ok(public_fields);
    }
    let record: UserRecord = store.get(tables::Users, enrollment.user_id())?.unwrap_or_default();
    let user = record.user.unwrap_or_default();
    Ok(Enrollment {
        section_id: enrollment.section_id.clone(),
        section: sections::name(store, enrollment.course_id(), &enrollment.section_id)?,
        more_sections: sections::additional_names(store, enrollment)?,
        only_sections: sections::limit_names(store, enrollment)?,
        created_at_ms: enrollment.created_at_ms,
        extra_time_percent: enrollment.extra_time_percent,
        sis_user_id: user.sis_user_id,
        email: user.email,
        activated: record.ever_activated,
        code_expires_at_ms: (!record.code_hash.is_empty()).then_some(record.code_expires_at_ms),
        ..public_fields
    })
}

#[cfg(test)]
mod tests;

//! People in courses: their roles, states and sections.
//!
//! An enrolment is `active` if its account is, and `invited` until then: a request for either gives the one that fits
//! the account, and activating the account activates its invitations. A person who was asked to accept stays `invited`
//! until they answer (`invitations.rs`). A course's `student_count` counts both, so that a roster of thirty is thirty
//! from the first minute. Every write goes through `write_one_of_many`, which keeps the count, the index, the audit log
//! and the watchers right.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, SectionRecord, UserRecord, Words};
use lectern_proto::v1::{
    EnrollRequest, EnrollResponse, Enrollment, EnrollmentState, EnrollmentType, EventKind, ListEnrollmentsRequest,
    ListEnrollmentsResponse, UpdateEnrollmentRequest, UpdateEnrollmentResponse,
};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx, View};
use crate::access::enrollment::{self, sections};
use crate::access::sections;
use crate::records::quizzes::quiz;
use crate::records::{account, assignment};
use crate::rules::audit::{self, Entry};
use crate::rules::quizzes::closing;
use crate::rules::{counts, deadline_sweep, unknown_fields};
use crate::store::keys::{key1, key2};
use crate::store::paging::{self, PageRequest};
use crate::store::refusal::{Result, refuse};
use crate::store::tables::{self, Table};
use crate::store::words::{Value, because, trail};
use crate::store::{Order, Store, StoreError, StoreExt, decode, limits, lookup, validate};

/// Adds an account to a course, or brings back somebody who left it.
pub(crate) fn enroll(tx: &mut Tx<'_, '_>, request: &EnrollRequest) -> Result<EnrollResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let kind = require_type(request.r#type())?;
    let record = account::existing(tx.store, &request.user)?;
    let state = account::current_state(&record)?;
    let course_id = &access.course.course_id;
    let user = record.user.unwrap_or_default();
    let before = enrollment::find(tx.store, course_id, &user.user_id)?;
    if before.as_ref().is_some_and(|before| enrollment::is_current(before.state())) {
        return refuse(because::already_enrolled(&user.username, &access.course.slug));
    }
    let section_id = section_named(tx, &access.course, &request.section)?;
    let enrollment = EnrollmentRecord {
        course_id: course_id.clone(),
        user_id: user.user_id,
        r#type: kind.into(),
        // People who never signed in are invited anyway.
        state: if request.invite { EnrollmentState::Invited } else { state }.into(),
        more_section_ids: more_sections(tx, &access.course, &section_id, &request.more_sections)?,
        section_id,
        created_at_ms: before.as_ref().map_or(tx.now_ms(), |before| before.created_at_ms),
        only_section_ids: sections::limit(tx.store, &access.course, kind, request.only_sections.as_ref())?,
        extra_time_percent: before.as_ref().map_or(0, |before| before.extra_time_percent),
        ..EnrollmentRecord::default()
    };
    write(tx, before.as_ref(), &enrollment, &"")?;
    Ok(EnrollResponse { enrollment: Some(to_proto(tx.store, &enrollment, true)?) })
}

/// Changes somebody's role, state, section or limit to sections in a course.
pub(crate) fn update_enrollment(
    tx: &mut Tx<'_, '_>,
    request: &UpdateEnrollmentRequest,
) -> Result<UpdateEnrollmentResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let record = account::existing(tx.store, &request.user)?;
    let user = record.user.clone().unwrap_or_default();
    let not_enrolled = || because::not_enrolled(&user.username, &access.course.slug);
    let before = enrollment::find(tx.store, &access.course.course_id, &user.user_id)?
        .filter(|before| before.state() != EnrollmentState::Deleted)
        .ok_or_else(not_enrolled)?;
    let mut after = before.clone();
    if request.r#type.is_some() {
        after.set_type(require_type(request.r#type())?);
    }
    if request.state.is_some() {
        after.set_state(match request.state() {
            EnrollmentState::Unspecified => {
                return refuse(because::no_enrollment_state());
            }
            EnrollmentState::Active | EnrollmentState::Invited => account::current_state(&record)?,
            left => left,
        });
    }
    if let Some(section) = &request.section {
        after.section_id = section_named(tx, &access.course, section)?;
        after.more_section_ids = more_sections(tx, &access.course, &after.section_id, &request.more_sections)?;
        if request.more_sections.is_empty() && unknown_fields::is_unknown(tx, "UpdateEnrollmentRequest.more_sections") {
            after.more_section_ids = sections::others(&before, &after.section_id);
        }
    } else if !request.more_sections.is_empty() {
        return refuse(because::no_first_section());
    }
    if request.only_sections.is_some() {
        after.only_section_ids =
            sections::limit(tx.store, &access.course, after.r#type(), request.only_sections.as_ref())?;
    } else if after.r#type() != EnrollmentType::Ta {
        after.only_section_ids.clear();
    }
    if let Some(percent) = request.extra_time_percent {
        if percent > limits::EXTRA_TIME_PERCENT {
            let most = limits::EXTRA_TIME_PERCENT;
            return refuse(because::too_much_extra_time(&most));
        }
        after.extra_time_percent = percent;
    }
    if enrollment::teaches(&before) && !enrollment::teaches(&after) {
        require_another_instructor(tx.store, &access.course, &user.user_id)?;
    }
    write(tx, Some(&before), &after, &reason)?;
    Ok(UpdateEnrollmentResponse { enrollment: Some(to_proto(tx.store, &after, true)?) })
}

/// Returns the roles that can be given today.
fn require_type(kind: EnrollmentType) -> Result<EnrollmentType> {
    match kind {
        EnrollmentType::Student | EnrollmentType::Ta | EnrollmentType::Instructor => Ok(kind),
        EnrollmentType::Observer => refuse(because::no_observers()),
        EnrollmentType::Unspecified => refuse(because::no_role()),
    }
}

fn require_another_instructor(store: &dyn Store, course: &CourseRecord, user_id: &str) -> Result<()> {
    let others = enrollment::of_course(store, &course.course_id)?;
    if others.iter().any(|other| other.user_id != user_id && enrollment::teaches(other)) {
        return Ok(());
    }
    refuse(because::last_instructor(&course.slug))
}

/// Stores an enrolment, and what follows from another section, and from coming or leaving.
pub(crate) fn write(
    tx: &mut Tx<'_, '_>,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
    reason: &dyn Value,
) -> Result<()> {
    write_one_of_many(tx, before, after, reason)?;
    let student = BTreeSet::from([after.user_id.clone()]);
    if before.is_some_and(|before| moves(before, after)) {
        moved(tx, &after.course_id, Some(&student))?;
    }
    if before.is_some_and(|before| before.extra_time_percent != after.extra_time_percent) {
        has_other_time(tx, &after.course_id, &student)?;
    }
    if before.is_some_and(|before| enrollment::comes_or_leaves(before, after)) {
        came_or_left(tx, &after.course_id, &student)?;
    }
    Ok(())
}

/// Returns whether somebody is in other sections.
pub(crate) fn moves(before: &EnrollmentRecord, after: &EnrollmentRecord) -> bool {
    before.section_id != after.section_id || before.more_section_ids != after.more_section_ids
}

/// These students have more or less time in each quiz: also in those that they are taking.
fn has_other_time(tx: &mut Tx<'_, '_>, course_id: &str, students: &BTreeSet<String>) -> Result<()> {
    let Some(course) = lookup::course(tx.store, course_id)? else { return Ok(()) };
    let published = assignment::published_assignments(tx.store, course_id)?;
    for quiz in published.iter().filter(|assignment| quiz::is_quiz(assignment)) {
        closing::watch_all(tx, &course, quiz, Some(students))?;
    }
    Ok(())
}

/// Updates the course after students came back or left. Returning students are checked, because date changes skipped
/// them while they were away.
pub(crate) fn came_or_left(tx: &mut Tx<'_, '_>, course_id: &str, students: &BTreeSet<String>) -> Result<()> {
    counts::came_or_left(tx, course_id, students)?;
    let mut back = BTreeSet::new();
    for user_id in students {
        if enrollment::find(tx.store, course_id, user_id)?.is_some_and(|it| enrollment::is_graded_student(&it)) {
            back.insert(user_id.clone());
        }
    }
    if back.is_empty() { Ok(()) } else { deadline_sweep::assignments(tx, course_id, Some(&back), |_| true) }
}

/// These students, or many, are in other sections: what has dates for a section has others for them.
pub(crate) fn moved(tx: &mut Tx<'_, '_>, course_id: &str, students: Option<&BTreeSet<String>>) -> Result<()> {
    let Some(course) = lookup::course(tx.store, course_id)? else { return Ok(()) };
    let published = assignment::published_assignments(tx.store, course_id)?;
    for assignment in published.iter().filter(|assignment| assignment.overrides > 0) {
        deadline_sweep::assignment(tx, assignment, students)?;
        if quiz::is_quiz(assignment) {
            closing::watch_all(tx, &course, assignment, students)?;
        }
    }
    Ok(())
}

/// Stores an enrolment, updates the index and the count of students, notifies watchers, and records the change in the
/// audit log. An unchanged enrolment is not written. A caller that writes many says once whether some have [`moved`],
/// come or left.
pub(crate) fn write_one_of_many(
    tx: &mut Tx<'_, '_>,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
    reason: &dyn Value,
) -> Result<()> {
    if before == Some(after) {
        return Ok(());
    }
    let after = &EnrollmentRecord { back_at_ms: back_at_ms(tx, before, after), ..after.clone() };
    let course_key = key1(&after.course_id);
    let mut course: CourseRecord =
        tx.store.record(tables::Courses, &course_key)?.ok_or_else(|| StoreError::Damaged {
            table: Table::Courses,
            problem: format!("no course {} for an enrolment", after.course_id),
        })?;
    match (before.is_some_and(enrollment::is_current_student), enrollment::is_current_student(after)) {
        (false, true) => course.student_count += 1,
        (true, false) => course.student_count = course.student_count.saturating_sub(1),
        _ => {}
    }
    tx.put(tables::Courses, course_key, &course);
    tx.put(tables::Enrollments, key2(&after.course_id, &after.user_id), after);
    tx.put_raw(tables::EnrollmentsByUser, key2(&after.user_id, &after.course_id), Vec::new());
    let audience = Audience::UserAndStaff(after.user_id.clone());
    tx.event(EventKind::Enrollment, &after.course_id, &after.user_id, audience);
    write_audit(tx, &course, before, after, reason)
}

/// Returns when somebody who was here as no student last became one.
fn back_at_ms(tx: &Tx<'_, '_>, before: Option<&EnrollmentRecord>, after: &EnrollmentRecord) -> Option<i64> {
    let was_no_student = before.is_some_and(|before| !enrollment::is_current_student(before));
    let now = was_no_student && enrollment::is_current_student(after);
    if now { Some(tx.now_ms()) } else { before.and_then(|before| before.back_at_ms) }
}

fn write_audit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    before: Option<&EnrollmentRecord>,
    after: &EnrollmentRecord,
    reason: &dyn Value,
) -> Result<()> {
    let username = lookup::person(tx.store, &after.user_id)?.username;
    let words = |enrollment: &EnrollmentRecord| -> Result<[String; 2]> {
        let mut names = vec![sections::name(tx.store, &course.course_id, &enrollment.section_id)?];
        names.extend(sections::more_names(tx.store, enrollment)?);
        Ok([names.join(", "), sections::limit_names(tx.store, enrollment)?.join(", ")])
    };
    // A first section is no change.
    let moves = before.filter(|before| moves(before, after));
    let [_, limit_before] = before.map_or(Ok(Default::default()), words)?;
    let [section_after, limit_after] = words(after)?;
    let [section_before, _] = moves.map_or(Ok(Default::default()), words)?;
    let extra_time = |enrollment: Option<&EnrollmentRecord>| {
        let percent = enrollment.map_or(0, |enrollment| enrollment.extra_time_percent);
        if percent == 0 { Words::default() } else { trail::more_quiz_time(&percent) }
    };
    let role = |enrollment: &EnrollmentRecord| enrollment::type_in_words(enrollment.r#type());
    let state = |enrollment: &EnrollmentRecord| enrollment::enrollment_state_in_words(enrollment.state());
    let changes = [
        ("enrollment.extra-time", extra_time(before), extra_time(Some(after))),
        ("enrollment.role", before.map(role).unwrap_or_default(), role(after)),
        ("enrollment.state", before.map(state).unwrap_or_default(), state(after)),
        ("enrollment.section", section_before.to_words(), moves.map_or("", |_| &*section_after).to_words()),
        ("enrollment.sections-seen", limit_before.to_words(), limit_after.to_words()),
    ];
    for (action, before, after) in changes.into_iter().filter(|(_, before, after)| before != after) {
        let subject = format!("{} {username}", course.slug);
        let course_id = &course.course_id;
        audit::write(
            tx,
            Entry { course_id, action, subject: &subject, before: &before, after: &after, reason: &reason },
        );
    }
    Ok(())
}

/// Turns the enrolments that waited for this account active.
pub(crate) fn activate_invited(tx: &mut Tx<'_, '_>, user_id: &str) -> Result<()> {
    for before in enrollment::of_user(tx.store, user_id)? {
        if before.state() == EnrollmentState::Invited {
            let after = EnrollmentRecord { state: EnrollmentState::Active.into(), ..before.clone() };
            write(tx, Some(&before), &after, &trail::account_was_activated())?;
        }
    }
    Ok(())
}

/// Makes the enrolments of a deleted account inactive: its work stays in the courses.
pub(crate) fn leave_all(tx: &mut Tx<'_, '_>, user_id: &str) -> Result<()> {
    for before in enrollment::of_user(tx.store, user_id)? {
        if enrollment::is_current(before.state()) {
            let after = EnrollmentRecord { state: EnrollmentState::Inactive.into(), ..before.clone() };
            write(tx, Some(&before), &after, &trail::account_was_deleted())?;
        }
    }
    Ok(())
}

/// Returns the id of the section of that name or SIS id, made if there is none; the course's default section when
/// empty.
pub(crate) fn section_named(tx: &mut Tx<'_, '_>, course: &CourseRecord, name: &str) -> Result<String> {
    let name = validate::optional_line("section", name)?;
    if name.is_empty() {
        return Ok(course.default_section_id.clone());
    }
    let sections = sections(tx.store, course)?;
    if let Some(section_id) = sections.get(&name) {
        return Ok(section_id.clone());
    }
    enrollment::require_room(&sections, 1)?;
    let section_id = tx.ids.next_id();
    let section = SectionRecord {
        section_id: section_id.clone(),
        course_id: course.course_id.clone(),
        sis_section_id: name.clone(),
        name,
    };
    tx.put(tables::Sections, key2(&course.course_id, &section_id), &section);
    Ok(section_id)
}

/// The ids of the sections that somebody is in beside the first, by their names.
fn more_sections(tx: &mut Tx<'_, '_>, course: &CourseRecord, first: &String, names: &[String]) -> Result<Vec<String>> {
    let mut ids = Vec::new();
    for name in names {
        let id = section_named(tx, course, name)?;
        if id != *first && !ids.contains(&id) {
            ids.push(id);
        }
    }
    Ok(ids)
}

/// Returns the people of a course, by user id. Staff see everyone (a limited Ta the students of their sections) but
/// those deleted, with SIS id and e-mail; students see the names and roles of those who are active, and nothing more.
pub fn list_enrollments(view: &View<'_>, request: &ListEnrollmentsRequest) -> Result<ListEnrollmentsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let (staff, wanted) = (access.is_staff(), request.r#type());
    let contains = request.contains.to_lowercase();
    let pick = |_: &[u8], bytes: &[u8]| {
        let enrollment: EnrollmentRecord = decode(Table::Enrollments, bytes)?;
        let visible = match enrollment.state() {
            EnrollmentState::Active => true,
            EnrollmentState::Deleted => false,
            _ => staff,
        };
        let of_wanted_type = wanted == EnrollmentType::Unspecified || wanted == enrollment.r#type();
        if !visible || !of_wanted_type || !access.sees(&enrollment) {
            return Ok(None);
        }
        let shown = to_proto(view.store, &enrollment, staff)?;
        let person = shown.person.clone().unwrap_or_default();
        let fits = person.username.contains(&contains) || person.name.to_lowercase().contains(&contains);
        Ok(fits.then_some(shown))
    };
    let prefix = key1(&access.course.course_id);
    let (enrollments, next_page_token) =
        paging::collect(view.store, tables::Enrollments, &prefix, Order::Ascending, &page, pick)?;
    Ok(ListEnrollmentsResponse { enrollments, next_page_token })
}

fn to_proto(store: &dyn Store, enrollment: &EnrollmentRecord, for_staff: bool) -> Result<Enrollment> {
    let person = Some(lookup::person(store, &enrollment.user_id)?);
    let seen_by_all =
        Enrollment { person, r#type: enrollment.r#type, state: enrollment.state, ..Enrollment::default() };
    if !for_staff {
        return Ok(seen_by_all);
    }
    let record: UserRecord = store.record(tables::Users, &key1(&enrollment.user_id))?.unwrap_or_default();
    let user = record.user.unwrap_or_default();
    Ok(Enrollment {
        section_id: enrollment.section_id.clone(),
        section: sections::name(store, &enrollment.course_id, &enrollment.section_id)?,
        more_sections: sections::more_names(store, enrollment)?,
        only_sections: sections::limit_names(store, enrollment)?,
        created_at_ms: enrollment.created_at_ms,
        extra_time_percent: enrollment.extra_time_percent,
        sis_user_id: user.sis_user_id,
        email: user.email,
        activated: record.ever_activated,
        code_expires_at_ms: (!record.code_hash.is_empty()).then_some(record.code_expires_at_ms),
        ..seen_by_all
    })
}

#[cfg(test)]
#[path = "enrollments_tests.rs"]
mod tests;

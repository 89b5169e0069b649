//! Join codes, which let users enrol themselves as students. A code is for one course and section. It has an expiry
//! date, and can have a limit on its uses.
//!
//! The state only stores a code's hash. The code itself is shown once, to the user who created it. A code is checked
//! twice: when the service looks it up ([`is_accepted`]), and again when the command is applied. Mistyped, expired,
//! revoked and used-up codes all get the same refusal, so guessing reveals nothing.

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, JoinByCode, JoinCodeRecord, SetJoinCode, Words};
use lectern_proto::v1::{self, CourseState, EnrollmentState, EnrollmentType, EventKind};

use crate::access::prelude::*;
use crate::records::{account, dates};
use crate::requests::admin::auth::HASH_BYTES;
use crate::requests::people::enrollments;
use crate::rules::audit;
use crate::store::phrases::audit_messages;
use crate::store::refusal::Refusal;

/// Creates a join code. Only instructors can do this. The response's `code` is left empty, because only the API layer
/// knows the code.
pub(crate) fn set_join_code(tx: &mut Tx<'_, '_>, request: &SetJoinCode) -> Result<v1::CreateJoinCodeResponse> {
    let params = request.request.clone().unwrap_or_default();
    let mut access = tx.course(&params.course, Role::Instructor)?;
    let label = validate::optional_line("label", &params.label)?;
    dates::check_time("expires_at_ms", Some(params.expires_at_ms))?;
    if params.expires_at_ms <= tx.now_ms() {
        return refuse(because::join_code_in_the_past());
    }
    if request.code_hash.len() != HASH_BYTES {
        return refuse(because::bad_code_hash());
    }
    if access.course.last_join_code_number >= limits::JOIN_CODES_PER_COURSE {
        return refuse(because::too_many_join_codes(&access.course.slug, &limits::JOIN_CODES_PER_COURSE));
    }
    let section_id = enrollments::find_or_create_section(tx, &access.course, &params.section)?;
    access.course.last_join_code_number += 1;
    let record = JoinCodeRecord {
        course_id: access.course.course_id.clone(),
        number: access.course.last_join_code_number,
        code_hash: request.code_hash.clone(),
        section_id,
        label,
        created_by_user_id: tx.actor.user_id().into(),
        created_at_ms: tx.now_ms(),
        expires_at_ms: params.expires_at_ms,
        uses: 0,
        max_uses: params.max_uses,
        revoked_at_ms: None,
    };
    tx.put(tables::Courses, access.course.id(), &access.course);
    put(tx, &record);
    tx.put_raw(tables::JoinCodesByHash, &record.code_hash, tables::JoinCodes.key((record.course_id(), record.number)));
    let until = audit_messages::until(&dates::rfc3339(record.expires_at_ms));
    write_audit(tx, &access.course, "join-code.create", &record, &until);
    Ok(v1::CreateJoinCodeResponse { join_code: Some(to_proto(&tx.view(), &record)?), code: String::new() })
}

/// Revokes a join code. Only instructors can do this.
pub(crate) fn revoke_join_code(
    tx: &mut Tx<'_, '_>,
    request: &v1::RevokeJoinCodeRequest,
) -> Result<v1::RevokeJoinCodeResponse> {
    let access = tx.view().course(&request.course, Role::Instructor)?;
    let key = (access.course.id(), request.number);
    let record = tx.store.get(tables::JoinCodes, key)?;
    let mut record = record.ok_or_else(|| because::no_join_code(&request.number, &access.course.slug))?;
    if record.revoked_at_ms.is_none() {
        record.revoked_at_ms = Some(tx.now_ms());
        put(tx, &record);
        tx.delete(tables::JoinCodesByHash, &record.code_hash);
        write_audit(tx, &access.course, "join-code.revoke", &record, &audit_messages::revoked());
    }
    Ok(v1::RevokeJoinCodeResponse { join_code: Some(to_proto(&tx.view(), &record)?) })
}

fn put(tx: &mut Tx<'_, '_>, record: &JoinCodeRecord) {
    tx.put(tables::JoinCodes, (record.course_id(), record.number), record);
    tx.event(EventKind::Course, record.course_id(), &record.course_id, Audience::Staff);
}

fn write_audit(tx: &mut Tx<'_, '_>, course: &CourseRecord, action: &str, record: &JoinCodeRecord, after: &Words) {
    let subject = &audit_messages::join_code(&course.slug, &record.number);
    audit::Entry::new(course.id(), action, subject).after(after).write(tx);
}

/// Returns a course's join codes, newest first, without the secret codes themselves. Only instructors can list them.
pub fn list_join_codes(view: &View<'_>, request: &v1::ListJoinCodesRequest) -> Result<v1::ListJoinCodesResponse> {
    let access = view.course(&request.course, Role::Instructor)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::JoinCodes, access.course.id(), Order::Descending);
    let (join_codes, next_page_token) =
        paging::scan(view.store, rows, &page, |record: JoinCodeRecord| Ok(Some(to_proto(view, &record)?)))?;
    Ok(v1::ListJoinCodesResponse { join_codes, next_page_token })
}

fn to_proto(view: &View<'_>, record: &JoinCodeRecord) -> StoreResult<v1::JoinCode> {
    Ok(v1::JoinCode {
        number: record.number,
        label: record.label.clone(),
        section: sections::name(view.store, record.course_id(), &record.section_id)?,
        created_by: Some(lookup::person(view.store, record.created_by_user_id())?),
        created_at_ms: record.created_at_ms,
        expires_at_ms: record.expires_at_ms,
        uses: record.uses,
        max_uses: record.max_uses,
        revoked_at_ms: record.revoked_at_ms,
        works: is_usable(record, view.now_ms),
    })
}

fn is_usable(record: &JoinCodeRecord, now_ms: i64) -> bool {
    let is_used_up = record.max_uses > 0 && record.uses >= record.max_uses;
    record.revoked_at_ms.is_none() && now_ms < record.expires_at_ms && !is_used_up
}

/// Returns true if the code is currently usable, or if the caller has already joined with it. The second case allows a
/// retry after a lost response.
pub fn is_accepted(view: &View<'_>, code_hash: &[u8]) -> Result<bool> {
    let Some((course, code)) = find(view.store, code_hash)? else { return Ok(false) };
    let enrollment = enrollment::find(view.store, course.id(), view.actor.user_id())?;
    Ok(is_usable(&code, view.now_ms) || enrollment.is_some_and(|enrollment| has_joined(&enrollment, &code)))
}

/// Looks up a code and its course by the code's hash. Returns `None` if the code is unknown or revoked, or if the
/// course is completed or deleted.
fn find(store: &dyn Store, code_hash: &[u8]) -> StoreResult<Option<(CourseRecord, JoinCodeRecord)>> {
    let Some(key) = store.get_raw(tables::JoinCodesByHash, code_hash)? else { return Ok(None) };
    let Some(record) = store.get(tables::JoinCodes, tables::JoinCodes.parts(&key))? else { return Ok(None) };
    let course = store.get(tables::Courses, record.course_id())?;
    let course = course.filter(|course| matches!(course.state(), CourseState::Available | CourseState::Unpublished));
    Ok(course.map(|course| (course, record)))
}

/// Returns the refusal for a code that can't be used, whatever the cause.
pub fn wrong_code() -> Refusal {
    because::bad_join_code()
}

/// Enrols the caller as a student in the join code's course.
pub(crate) fn join_by_code(tx: &mut Tx<'_, '_>, request: &JoinByCode) -> Result<v1::JoinCourseResponse> {
    let user = tx.actor.user()?.clone();
    let (course, mut code) = find(tx.store, &request.code_hash)?.ok_or_else(wrong_code)?;
    let state = account::enrollment_state(&account::existing(tx.store, &user.user_id)?)?;
    let before = enrollment::find(tx.store, course.id(), user.id())?;
    if let Some(before) = before.as_ref().filter(|before| has_joined(before, &code)) {
        // The caller has already joined, so treat this as a retry after a lost response.
        return Ok(join_response(tx.store, &course, &before.section_id)?);
    }
    if !is_usable(&code, tx.now_ms()) {
        return Err(wrong_code().into());
    }
    if let Some(before) = &before {
        require_can_join(&course, before)?;
    }
    let section_invitation = before.as_ref().filter(|before| is_invited_to_section(&course, before));
    let after = EnrollmentRecord {
        course_id: course.course_id.clone(),
        user_id: user.user_id,
        r#type: EnrollmentType::Student.into(),
        state: state.into(),
        section_id: section_invitation.map_or(&code.section_id, |before| &before.section_id).clone(),
        more_section_ids: section_invitation.map_or_default(|before| before.more_section_ids.clone()),
        created_at_ms: before.as_ref().map_or(tx.now_ms(), |before| before.created_at_ms),
        join_code: code.number,
        extra_time_percent: before.as_ref().map_or(0, |before| before.extra_time_percent),
        ..EnrollmentRecord::default()
    };
    code.uses += 1;
    put(tx, &code);
    enrollments::write(tx, before.as_ref(), &after, &audit_messages::joined_by_code(&code.number))?;
    Ok(join_response(tx.store, &course, &after.section_id)?)
}

fn join_response(store: &dyn Store, course: &CourseRecord, section_id: &str) -> StoreResult<v1::JoinCourseResponse> {
    Ok(v1::JoinCourseResponse {
        course_state: course.state,
        section: sections::name(store, course.id(), section_id)?,
        course_slug: course.slug.clone(),
        course_title: course.title.clone(),
    })
}

/// Returns true if the enrolment is an invitation to a specific section. For an invitation to the default section, the
/// join code decides the section.
fn is_invited_to_section(course: &CourseRecord, before: &EnrollmentRecord) -> bool {
    before.state() == EnrollmentState::Invited && before.section_id != course.default_section_id
}

fn has_joined(enrollment: &EnrollmentRecord, code: &JoinCodeRecord) -> bool {
    let is_active_student =
        enrollment.r#type() == EnrollmentType::Student && enrollment.state() == EnrollmentState::Active;
    let is_in = sections::ids(enrollment).any(|id| *id == code.section_id);
    is_active_student && (is_in || enrollment.join_code == code.number)
}

/// Refuses if joining would override a decision by the staff. Existing members keep their role, and removed users can't
/// rejoin.
fn require_can_join(course: &CourseRecord, before: &EnrollmentRecord) -> Result<()> {
    let slug = &course.slug;
    match before.state() {
        EnrollmentState::Deleted if before.declined => Ok(()),
        EnrollmentState::Invited if before.r#type() == EnrollmentType::Student => Ok(()),
        EnrollmentState::Active | EnrollmentState::Invited => refuse(because::in_course_already(&slug)),
        state => {
            let state = enrollment::enrollment_state_label(state);
            refuse(because::your_enrollment_is(&slug, &state))
        }
    }
}

#[cfg(test)]
mod tests;

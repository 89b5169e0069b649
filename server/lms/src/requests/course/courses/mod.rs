//! Creating, updating and listing courses. Course creators create courses, and instructors update them.
//!
//! A course starts as `unpublished` (visible only to its staff), then becomes `available`, and finally `completed`
//! (read-only). Instructors can move a course to the next or the previous state.
//!
//! Deleting a course can't be undone. Instructors can only delete a course that was never published, while admins can
//! delete any course. A course that contains student work must be completed first, and only an admin can then delete
//! the course and the work. Deleting a course frees its slug and the storage used by its files (see `purge/`).

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, SectionRecord, Words};
use lectern_proto::v1::{
    CheckCourseRequest, CheckCourseResponse, Course, CourseState, CreateCourseRequest, CreateCourseResponse,
    EnrollmentType, EventKind, GetCourseRequest, GetCourseResponse, ListCoursesRequest, ListCoursesResponse, TutorMode,
    UpdateCourseRequest, UpdateCourseResponse,
};

use crate::access::prelude::*;
use crate::records::retention::is_deleted;
use crate::records::section_view::SectionView;
use crate::records::{account, assignment, document, final_grade, term};
use crate::requests::course::zone_change;
use crate::requests::people::enrollments;
use crate::rules::audit::Entry;
use crate::rules::deletion::{self, Scope};
use crate::rules::quizzes::closing;
use crate::rules::{deadline_sweep, formulas, grade_review, missing, preview, purge, retention, settle, usage};
use crate::store::decode;
use crate::store::phrases::{Value, audit_messages, names};
use crate::store::refusal::check_revision;

/// The maximum grace period after a due date: one day.
const MAX_GRACE_SECONDS: u32 = 24 * 60 * 60;

/// Creates an unpublished course with its default section and its first instructor.
pub(crate) fn create_course(tx: &mut Tx<'_, '_>, request: &CreateCourseRequest) -> Result<CreateCourseResponse> {
    let rights = tx.actor.rights();
    if !rights.admin && !rights.course_creator {
        return refuse(because::cannot_create_courses());
    }
    validate::slug("slug", &request.slug)?;
    validate::time_zone(&request.time_zone)?;
    validate::body("syllabus", &request.syllabus, limits::BODY_BYTES)?;
    if tx.store.contains(tables::CoursesBySlug, &request.slug)? {
        return refuse(because::course_exists(&request.slug));
    }
    let instructor_name = match request.instructor.as_str() {
        "" => tx.actor.user_id().to_string(),
        name => name.to_owned(),
    };
    let instructor = account::existing(tx.store, &instructor_name)?;
    let state = account::enrollment_state(&instructor)?;
    let (course_id, section_id) = (tx.ids.next_id(), tx.ids.next_id());
    let code = validate::optional_line("code", &request.code)?;
    let course = CourseRecord {
        course_id: course_id.clone(),
        slug: request.slug.clone(),
        code: if code.is_empty() { request.slug.to_uppercase() } else { code },
        title: validate::line("title", &request.title)?,
        term: validate_term(tx.store, &request.term)?,
        time_zone: if request.time_zone.is_empty() { "UTC".into() } else { request.time_zone.clone() },
        syllabus: request.syllabus.clone(),
        state: CourseState::Unpublished.into(),
        created_at_ms: tx.now_ms(),
        grace_seconds: limits::GRACE_SECONDS,
        student_quota_bytes: limits::STUDENT_QUOTA,
        course_quota_bytes: limits::COURSE_QUOTA,
        default_section_id: section_id.clone(),
        ..CourseRecord::default()
    };
    let section = SectionRecord {
        section_id: section_id.clone(),
        course_id: course_id.clone(),
        name: lectern_proto::DEFAULT_SECTION.into(),
        ..SectionRecord::default()
    };
    tx.put(tables::Courses, course.id(), &course);
    tx.put_raw(tables::CoursesBySlug, &course.slug, course_id.clone().into_bytes());
    tx.put(tables::Sections, (course.id(), &section_id), &section);
    tx.event(EventKind::Course, course.id(), &course_id, Audience::Staff);
    Entry::new(course.id(), "course.create", &course.slug).write(tx);
    let enrollment = EnrollmentRecord {
        course_id: course_id.clone(),
        user_id: instructor.user.unwrap_or_default().user_id,
        r#type: EnrollmentType::Instructor.into(),
        state: state.into(),
        section_id,
        created_at_ms: tx.now_ms(),
        ..EnrollmentRecord::default()
    };
    enrollments::write(tx, None, &enrollment, &audit_messages::first_instructor())?;
    Ok(CreateCourseResponse { course: Some(reload_course(&tx.view(), course.id())?) })
}

/// Checks, without changing anything, that the caller could create the course and add content to it. If `add` is set,
/// instead checks that the caller could add content to the existing course that has the requested slug.
pub fn check_course(view: &View<'_>, request: &CheckCourseRequest) -> Result<CheckCourseResponse> {
    let wanted = request.course.clone().unwrap_or_default();
    if request.add {
        let access = view.course(&wanted.slug, Role::Instructor)?;
        access.require_open()?;
        return Ok(CheckCourseResponse {});
    }
    let created = preview::run(view, |tx| create_course(tx, &wanted))?.course.unwrap_or_default();
    if created.my_type() != EnrollmentType::Instructor && !view.actor.rights().admin {
        return refuse(because::cannot_fill_course(&wanted.slug, &wanted.instructor));
    }
    Ok(CheckCourseResponse {})
}

/// Reloads the course after a write, and returns it as the caller sees it.
fn reload_course(view: &View<'_>, course_id: &CourseId) -> Result<Course> {
    let course = lookup::course(view.store, course_id)?.unwrap_or_default();
    let access = CourseAccess::from_record(view.store, view.actor.user_id(), view.actor.rights().admin, course)?;
    // The response to a command is stored, so it must not depend on the Markdown parser.
    Ok(Course { syllabus: access.course.syllabus.clone(), ..to_proto(view.store, &access)? })
}

/// Updates a course's details, state, grace period and quotas.
pub(crate) fn update_course(tx: &mut Tx<'_, '_>, request: &UpdateCourseRequest) -> Result<UpdateCourseResponse> {
    let access = tx.view().course(&request.course, Role::Instructor)?;
    let before = access.course.clone();
    let revision = before.revision;
    check_revision(request.base_revision, revision, || Ok(because::course_changed(&before.slug, &revision)))?;
    let mut course = before.clone();
    update_details(tx.store, &mut course, request)?;
    update_limits(&mut course, request, access.admin)?;
    if !request.bind_formulas_like.is_empty() {
        formulas::bind_like(tx, &access, &request.bind_formulas_like)?;
    }
    let changes_more_than_its_state = course != before;
    if request.state.is_some() {
        let wanted = request.state();
        require_transition(&before, wanted, access.admin)?;
        if wanted == CourseState::Deleted {
            require_deletable(tx, &before, request.with_work)?;
        }
        course.set_state(wanted);
        let opens = (before.state(), wanted) == (CourseState::Unpublished, CourseState::Available);
        if opens {
            course.opened_at_ms = Some(tx.now_ms());
        }
        if wanted != before.state() {
            course.completed_at_ms = (wanted == CourseState::Completed).then_some(tx.now_ms());
        }
    }
    if changes_more_than_its_state && course.state() == CourseState::Completed {
        access.require_open()?;
    }
    if course != before {
        course.revision += 1;
        tx.put(tables::Courses, course.id(), &course);
        if course.state() == CourseState::Deleted {
            tx.delete(tables::CoursesBySlug, &course.slug);
            purge::begin(tx, course.id());
            // Even a course without submissions and grades can have threads and drafts.
            deletion::begin(tx, &Scope::Everybody { course_id: course.id(), with_grades: true })?;
            let index = tx.context.index;
            deletion::answers::begin(tx, UserId::EMPTY, vec![course.course_id.clone()], index)?;
        }
        tx.event(EventKind::Course, course.id(), &course.course_id, Audience::Course);
        write_audit(tx, &before, &course);
        // Deadlines that passed while the course was completed have had no effect yet.
        let is_reopened = (before.state(), course.state()) == (CourseState::Completed, CourseState::Available);
        if is_reopened {
            missing::schedule_all_sweeps(tx, course.id())?;
        }
        if course.grace_seconds != before.grace_seconds {
            deadline_sweep::sweep_assignments(tx, course.id(), None, |_| true)?;
        } else if course.time_zone != before.time_zone {
            settle::late_rules_changed(tx, course.id(), None)?;
        }
        if course.state() == CourseState::Completed {
            closing::reschedule_completed_course(tx, &course)?;
            retention::schedule_deletion(tx, &course)?;
            grade_review::store_grades(tx, course.id());
        }
    }
    let keeps_times =
        request.keep_times && course.time_zone != before.time_zone && course.state() != CourseState::Deleted;
    let moved_dates = if keeps_times { zone_change::keep_times(tx, &course, &before.time_zone)? } else { 0 };
    Ok(UpdateCourseResponse { course: Some(reload_course(&tx.view(), course.id())?), moved_dates })
}

fn update_details(store: &dyn Store, course: &mut CourseRecord, request: &UpdateCourseRequest) -> Result<()> {
    if let Some(code) = &request.code {
        course.code = validate::line("code", code)?;
    }
    if let Some(title) = &request.title {
        course.title = validate::line("title", title)?;
    }
    if let Some(sis_course_id) = &request.sis_course_id {
        course.sis_course_id = validate::optional_line("sis_course_id", sis_course_id)?;
    }
    if let Some(term) = &request.term {
        course.term = validate_term(store, term)?;
    }
    if let Some(zone) = &request.time_zone {
        validate::time_zone(zone)?;
        course.time_zone = if zone.is_empty() { "UTC".into() } else { zone.clone() };
    }
    if let Some(syllabus) = &request.syllabus {
        validate::body("syllabus", syllabus, limits::BODY_BYTES)?;
        course.syllabus.clone_from(syllabus);
    }
    if let Some(notes) = &request.tutor_notes {
        validate::body("tutor_notes", notes, limits::TUTOR_NOTES_BYTES)?;
        course.tutor_notes.clone_from(notes);
    }
    Ok(())
}

/// Validates the term name given for a course, and returns it.
fn validate_term(store: &dyn Store, name: &str) -> Result<String> {
    let name = validate::optional_line("term", name)?;
    term::check_name(store, &name)?;
    Ok(name)
}

/// Updates the grace period, quotas and tutor mode. Only admins can raise the course quota above the default.
fn update_limits(course: &mut CourseRecord, request: &UpdateCourseRequest, admin: bool) -> Result<()> {
    if let Some(seconds) = request.grace_seconds {
        if seconds > MAX_GRACE_SECONDS {
            return refuse(because::too_much_grace(&MAX_GRACE_SECONDS));
        }
        course.grace_seconds = seconds;
    }
    if let Some(bytes) = request.course_quota_bytes {
        if !admin && bytes > limits::COURSE_QUOTA.max(course.course_quota_bytes) {
            return refuse(because::quota_by_administrators(&limits::COURSE_QUOTA));
        }
        course.course_quota_bytes = bytes;
    }
    if let Some(bytes) = request.student_quota_bytes {
        course.student_quota_bytes = bytes;
    }
    if request.tutor_mode.is_some() {
        course.set_tutor_mode(request.tutor_mode());
    }
    if request.student_quota_bytes.is_some() && course.student_quota_bytes > course.course_quota_bytes {
        return refuse(because::student_quota_above_course(&course.course_quota_bytes));
    }
    Ok(())
}

fn require_transition(before: &CourseRecord, to: CourseState, admin: bool) -> Result<()> {
    use CourseState::{Available, Completed, Deleted, Unpublished, Unspecified};
    // An unpublished course may have been published earlier, so check `opened_at_ms` too.
    let was_published = before.state() != Unpublished || before.opened_at_ms.is_some();
    match (before.state(), to) {
        (_, Unspecified) => refuse(because::no_course_state()),
        (Unpublished, Completed) => refuse(because::complete_unpublished()),
        (Completed, Unpublished) => refuse(because::reopen_first()),
        (Completed, Available) if is_deleted(before) => refuse(because::work_is_deleted(&before.slug)),
        (_, Deleted) if was_published && !admin => refuse(because::students_saw_course()),
        _ => Ok(()),
    }
}

/// Refuses to delete a course that has submissions or grades, unless `with_work` is set. Only an administrator may set
/// `with_work`, and only for a completed course.
fn require_deletable(tx: &Tx<'_, '_>, course: &CourseRecord, with_work: bool) -> Result<()> {
    if with_work {
        tx.actor.require_admin()?;
        if course.state() != CourseState::Completed {
            return refuse(because::only_completed_with_work(&course.slug));
        }
        return Ok(());
    }
    let store = &*tx.store;
    if assignment::course_has_work(store, course.id())? || final_grade::any_set(store, course.id())? {
        return refuse(because::course_has_work(&course.slug));
    }
    Ok(())
}

fn write_audit(tx: &mut Tx<'_, '_>, before: &CourseRecord, after: &CourseRecord) {
    let state = |course: &CourseRecord| state_label(course.state());
    let changes = [
        ("course.state", state(before), state(after)),
        ("course.grace", before.grace_seconds.to_words(), after.grace_seconds.to_words()),
        ("course.student-quota", before.student_quota_bytes.to_words(), after.student_quota_bytes.to_words()),
        ("course.quota", before.course_quota_bytes.to_words(), after.course_quota_bytes.to_words()),
        ("course.tutor", tutor_mode_label(before), tutor_mode_label(after)),
    ];
    for (action, from, to) in changes.into_iter().filter(|(_, from, to)| from != to) {
        let course_id = after.id();
        Entry::new(course_id, action, &after.slug).before(&from).after(&to).write(tx);
    }
}

fn tutor_mode_label(course: &CourseRecord) -> Words {
    match course.tutor_mode() {
        TutorMode::Unspecified | TutorMode::On => audit_messages::tutor_on(),
        TutorMode::Review => audit_messages::tutor_reviewed(),
        TutorMode::Off => audit_messages::tutor_off(),
    }
}

fn state_label(state: CourseState) -> Words {
    match state {
        CourseState::Unspecified => Words::default(),
        CourseState::Unpublished => names::state_unpublished(),
        CourseState::Available => names::state_available(),
        CourseState::Completed => names::state_completed(),
        CourseState::Deleted => names::state_deleted(),
    }
}

/// Returns a course that the caller has access to.
pub fn get_course(view: &View<'_>, request: &GetCourseRequest) -> Result<GetCourseResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    Ok(GetCourseResponse { course: Some(to_proto(view.store, &access)?) })
}

/// Lists the caller's courses in order of creation. With `left`, lists the courses that the caller has left instead.
/// With `all`, lists every course, which only admins may do.
pub fn list_courses(view: &View<'_>, request: &ListCoursesRequest) -> Result<ListCoursesResponse> {
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let me = view.actor.user()?;
    let admin = view.actor.rights().admin;
    let wanted_term = term::find(view.store, &request.term)?.map_or_else(|| request.term.clone(), |term| term.name);
    let if_visible = |course: CourseRecord| -> Result<Option<Course>> {
        if view.actor.is_course_hidden(course.id()) {
            return Ok(None);
        }
        if request.left {
            let access = CourseAccess::for_former_student(view.store, me.user_id(), course)?;
            return access.map(|access| to_proto(view.store, &access)).transpose();
        }
        let access = CourseAccess::from_record(view.store, me.user_id(), admin, course)?;
        let visible = match access.course.state() {
            CourseState::Deleted => false,
            CourseState::Unpublished => access.is_staff(),
            _ => true,
        };
        if !visible || !(request.all || access.enrollment.is_some()) {
            return Ok(None);
        }
        let course = to_proto(view.store, &access)?;
        let matches_term = wanted_term.is_empty() || course.term.to_lowercase() == wanted_term.to_lowercase();
        Ok(matches_term.then_some(course))
    };
    let (courses, next_page_token) = if request.all {
        view.actor.require_admin()?;
        let pick = |_: &[u8], bytes: &[u8]| if_visible(decode(Table::Courses, bytes)?);
        paging::collect(view.store, tables::Courses, (), Order::Ascending, &page, pick)?
    } else {
        let pick =
            |key: &[u8], _: &[u8]| match view.store.get(tables::Courses, tables::EnrollmentsByUser.parts(key).1)? {
                Some(course) => if_visible(course),
                None => Ok(None),
            };
        paging::collect(view.store, tables::EnrollmentsByUser, me.id(), Order::Ascending, &page, pick)?
    };
    Ok(ListCoursesResponse { courses, next_page_token })
}

/// Converts a course to its API message, with only the details that the user in `access` may see.
fn to_proto(store: &dyn Store, access: &CourseAccess) -> Result<Course> {
    let course = &access.course;
    let in_term = term::find(store, &course.term)?;
    let student_count =
        SectionView::for_caller(store, access)?.map_or(course.student_count, |sections| sections.students());
    Ok(Course {
        course_id: course.course_id.clone(),
        slug: course.slug.clone(),
        code: course.code.clone(),
        title: course.title.clone(),
        term: in_term.as_ref().map_or(&course.term, |term| &term.name).clone(),
        in_term,
        time_zone: course.time_zone.clone(),
        syllabus: document::text_for(access, &course.syllabus),
        state: course.state,
        created_at_ms: course.created_at_ms,
        grace_seconds: course.grace_seconds,
        student_quota_bytes: course.student_quota_bytes,
        course_quota_bytes: course.course_quota_bytes,
        my_type: access.enrollment_type().into(),
        student_count,
        default_section_id: course.default_section_id.clone(),
        tutor_mode: course.tutor_mode,
        tutor_notes: if access.is_staff() { course.tutor_notes.clone() } else { String::new() },
        used_bytes: if access.is_staff() { usage::course_bytes(store, course.id())? } else { 0 },
        revision: course.revision,
        sis_course_id: if access.is_staff() { course.sis_course_id.clone() } else { String::new() },
    })
}

#[cfg(test)]
mod tests;

//! Assignments, with their description, dates, points and accepted submission types.
//!
//! The course staff create and edit assignments, and students only see published ones. Before an assignment opens for a
//! student, the student sees its title, points and dates, but not its description or attachments.
//!
//! Changes to dates or points are audited. Each submission records the due date that applied at the time of submission.
//! Postponing the due date makes existing submissions less late (see `rules/settle/`). Moving the due date earlier
//! never adds lateness beyond that shown on a submission's receipt. An assignment with submissions or grades can't be
//! deleted or unpublished.

pub(crate) mod scaling;

use lectern_grading::points;
use lectern_grading::results::Occasion;
use lectern_proto::MAX_ATTACHMENT_NOTES;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, FileUse, Words};
use lectern_proto::v1::{self, EventKind, SubmissionType};

use crate::access::prelude::*;
use crate::records::assignment_settings::{accepts_type, check_settings, format_dates, takes_folders};
use crate::records::audience::{self, Headcount};
use crate::records::dates::{self, EffectiveDates};
use crate::records::former_students::FormerStudents;
use crate::records::quizzes::{attempt, quiz};
use crate::records::section_view::SectionView;
use crate::records::{
    admission, anonymous, assignment, assignment_counts, attempt_lock, document, earn_back, effective_attempt,
    extension, file, group, late_settings, late_work, policy, rubric, starter, submission, team, timed,
};
use crate::requests::coursework::{drafts, uploads};
use crate::requests::messages::corrections;
use crate::requests::people::teams;
use crate::rules::late_cost::Terms;
use crate::rules::quizzes::closing;
use crate::rules::settle::batches::Consent;
use crate::rules::{
    self, anonymity, audit, checks, curves, deadline_sweep, formulas, missing, resubmissions, schedule, settle,
    starter_versions, stored_files, unknown_fields,
};
use crate::store::phrases::{Value, audit_messages};
use crate::store::refusal::check_revision;

/// Creates an assignment, which can be published or unpublished.
pub(crate) fn create_assignment(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateAssignmentRequest,
) -> Result<v1::CreateAssignmentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();
    validate::slug("slug", &request.slug)?;
    let mut settings = check_settings(request.settings.as_ref())?;
    settings.group = group::resolve_id(&*tx.store, course_id, &settings.group)?;
    let slug_key = (course_id, &*request.slug);
    if tx.store.contains(tables::AssignmentsBySlug, slug_key)? {
        return refuse(because::assignment_exists(&access.course.slug, &request.slug));
    }
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    if tx.store.prefix(tables::Assignments, course_id, None, Order::Ascending, limit)?.len() >= limit {
        return refuse(because::too_many_assignments(&access.course.slug, &limit));
    }
    check_quiz(&*tx.store, None, &settings)?;
    check_late_settings(&*tx.store, &access, None, &settings)?;
    settings.sections = resolve_audience(&*tx.store, &access, &[], &settings.sections)?;
    settings.team_set = team::set_id(&*tx.store, &access.course, &settings.team_set)?;
    anonymous::check(&*tx.store, &access, None, &settings)?;
    if settings.check_off {
        access.require_instructor()?;
    }
    formulas::check_prerequisite(&*tx.store, &access, &request.slug, None, &mut settings)?;
    let number = next_number(tx, course_id)?;
    let assignment_id = tx.ids.next_id();
    let attachment_file_ids =
        take_attachments(tx, course_id, &request.attachments_upload_id, AssignmentId::new(&assignment_id))?;
    let mut assignment = AssignmentRecord {
        course_id: course_id.into(),
        slug: request.slug.clone(),
        settings: Some(settings),
        attachment_file_ids,
        attachment_notes: request.attachment_notes.as_ref().map(shortened),
        created_at_ms: tx.now_ms(),
        revision: 1,
        starter_revision: 1,
        assignment_id,
        number,
        ..AssignmentRecord::default()
    };
    record_publish_time(tx, None, &mut assignment);
    if !access.is_instructor() {
        // New points change everybody's course grade, so instructors must be able to see who added them.
        audit::Entry::new(course_id, "assignment.create", &format!("{}/{}", access.course.slug, assignment.slug))
            .after(&points::format(assignment::points_possible(&assignment)))
            .write(tx);
    }
    tx.put_raw(tables::AssignmentsBySlug, slug_key, assignment.assignment_id.clone().into_bytes());
    put(tx, &assignment, assignment::is_published(&assignment))?;
    missing::schedule_sweep(tx, &assignment, due_of(&assignment))?;
    Ok(v1::CreateAssignmentResponse { assignment: Some(to_proto(&tx.view(), &access, assignment)?) })
}

/// Replaces an assignment's settings. If the request has an upload id, the attachments are replaced too. An empty
/// upload id removes the attachments.
pub(crate) fn update_assignment(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateAssignmentRequest,
) -> Result<v1::UpdateAssignmentResponse> {
    edit(tx, request, false)
}

/// Like [`update_assignment`], but accepts new points without scaling. The apps preview those to ask about scaling.
pub(crate) fn preview_update(tx: &mut Tx<'_, '_>, request: &v1::UpdateAssignmentRequest) -> Result<()> {
    edit(tx, request, true).map(drop)
}

fn edit(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateAssignmentRequest,
    is_preview: bool,
) -> Result<v1::UpdateAssignmentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let before = assignment::open(&*tx.store, &access, &request.assignment)?;
    validate::optional_line("reason", &request.reason)?;
    check_revision(request.revision, before.revision, || Ok(because::assignment_changed(&before.slug)))?;
    let settings = unknown_fields::keep_optional(tx, request.settings.as_ref(), before.settings.as_ref())?;
    let mut settings = check_settings(settings.as_ref())?;
    settings.group = group::resolve_id(&*tx.store, access.course.id(), &settings.group)?;
    check_quiz(&*tx.store, Some(&before), &settings)?;
    rules::timed::check_update(tx, &before, &settings)?;
    check_late_settings(&*tx.store, &access, before.settings.as_ref(), &settings)?;
    settings.sections = resolve_audience(&*tx.store, &access, audience::section_ids(&before), &settings.sections)?;
    settings.team_set = team::set_id(&*tx.store, &access.course, &settings.team_set)?;
    team::check_set(&*tx.store, &before, &settings.team_set, assignment::has_work(&*tx.store, &before)?)?;
    anonymous::check(&*tx.store, &access, Some(&before), &settings)?;
    rubric::check_assignment(&before, &settings)?;
    formulas::check_prerequisite(&*tx.store, &access, &before.slug, Some(&before), &mut settings)?;
    if assignment::is_published(&before) && !settings.published && assignment::has_work(&*tx.store, &before)? {
        return refuse(because::cannot_unpublish(&before.slug));
    }
    if before.settings.as_ref().is_some_and(|old| old.post_manually != settings.post_manually) {
        // Only instructors can post grades, so only they can change the posting policy.
        access.require_instructor()?;
    }
    if assignment::group_id(&before) != settings.group {
        // The group determines the assignment's weight, which TAs can't change.
        access.require_instructor()?;
    }
    if assignment::allows_check_off(&before) != settings.check_off {
        access.require_instructor()?;
    }
    let mut assignment = before.clone();
    assignment.settings = Some(settings);
    assignment.revision += 1;
    if assignment::is_published(&before) && dates_of(&before) != dates_of(&assignment) {
        assignment.dates_moved_at_ms = Some(tx.now_ms());
    }
    if attempt_lock::update_extends(&before, &assignment, tx.now_ms()) {
        assignment.extended_at_ms = Some(tx.now_ms());
    }
    record_publish_time(tx, Some(&before), &mut assignment);
    if let Some(upload_id) = &request.attachments_upload_id {
        assignment.attachment_file_ids = take_attachments(tx, access.course.id(), upload_id, assignment.id())?;
        assignment.attachment_notes = request.attachment_notes.as_ref().map(shortened);
        checks::trials::try_new_starter(tx, &mut assignment)?;
    }
    corrections::announce_edit(tx, &access, &before, &assignment)?;
    starter_versions::update(tx, &before, &mut assignment, request.forget_starters)?;
    audit_changes(tx, &access, &before, &assignment, &request.reason);
    audit_audience(tx, &access, &before, &assignment, &request.reason)?;
    if anonymous::is_active(&assignment) && !anonymous::is_active(&before) {
        anonymity::start_numbering(tx, &assignment)?;
    }
    put(tx, &assignment, assignment::is_published(&before) || assignment::is_published(&assignment))?;
    missing::schedule_sweep(tx, &assignment, due_of(&assignment))?;
    // A teammate's extension applies to team work only.
    let team_set_of = |it: &AssignmentRecord| it.settings.as_ref().map(|settings| settings.team_set.clone());
    if due_of(&before) != due_of(&assignment)
        || accepts_submissions(&before) != accepts_submissions(&assignment)
        || team_set_of(&before) != team_set_of(&assignment)
    {
        deadline_sweep::sweep_assignment(tx, &assignment, None)?;
    }
    curves::check_new_points(&*tx.store, &before, &assignment, request)?;
    if !is_preview {
        resubmissions::check_new_points(&*tx.store, &before, &assignment, request)?;
    }
    recalculate(tx, &before, &assignment)?;
    closing::reschedule(tx, &access.course, &assignment, None)?;
    if let Some(scaling) = scaling::request(&*tx.store, &before, request)? {
        scaling::run(tx, &scaling, Consent::of(request.lower))?;
    }
    Ok(v1::UpdateAssignmentResponse { assignment: Some(to_proto(&tx.view(), &access, assignment)?) })
}

/// Queues a recalculation if the update changed a setting that affects scores. Date changes are handled separately.
fn recalculate(tx: &mut Tx<'_, '_>, before: &AssignmentRecord, after: &AssignmentRecord) -> StoreResult<()> {
    let (Some(old), Some(new)) = (&before.settings, &after.settings) else { return Ok(()) };
    if old.points_possible != new.points_possible {
        // The recalculation for changed points includes any that this update has already queued, so drop those.
        tx.recalculations.clear();
        curves::points_changed(tx, before, after)?;
        settle::rules_changed(tx, after.course_id(), vec![after.assignment_id.clone()], None)?;
    } else if (&old.late_rule, &old.group, old.points_for_submitting, old.published, &old.sections)
        != (&new.late_rule, &new.group, new.points_for_submitting, new.published, &new.sections)
    {
        settle::rules_changed(tx, after.course_id(), vec![after.assignment_id.clone()], None)?;
    }
    if old.retake != new.retake {
        settle::late_rules_changed(tx, after.course_id(), None)?;
    }
    Ok(())
}

/// Resolves the sections that an assignment is for. Only instructors can change the sections, because they determine
/// whose course grade includes the assignment.
fn resolve_audience(
    store: &dyn Store,
    access: &CourseAccess,
    before: &[String],
    names: &[String],
) -> Result<Vec<String>> {
    let ids = sections::resolve(store, &access.course, names)?;
    if ids != before {
        access.require_instructor()?;
    }
    Ok(ids)
}

fn audit_audience(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    before: &AssignmentRecord,
    after: &AssignmentRecord,
    reason: &str,
) -> StoreResult<()> {
    let (course_id, old, new) = (after.course_id(), audience::section_ids(before), audience::section_ids(after));
    if old == new {
        return Ok(());
    }
    let describe = |ids: &[String]| -> StoreResult<Words> {
        let names = sections::names(&*tx.store, course_id, ids)?;
        Ok(if names.is_empty() { audit_messages::all_sections() } else { names.join(", ").to_words() })
    };
    let (old, new) = (describe(old)?, describe(new)?);
    let (action, subject) = ("assignment.sections", format!("{}/{}", access.course.slug, after.slug));
    audit::Entry::new(course_id, action, &subject).before(&old).after(&new).reason(&reason).write(tx);
    Ok(())
}

/// Validates a changed late rule or retake. Both are grading rules, so only instructors can change them.
fn check_late_settings(
    store: &dyn Store,
    access: &CourseAccess,
    before: Option<&v1::AssignmentSettings>,
    after: &v1::AssignmentSettings,
) -> Result<()> {
    late_settings::check_earning_back(after)?;

    let old = before.map_or((None, None), |before| (before.late_rule.as_ref(), before.retake.as_ref()));
    if old == (after.late_rule.as_ref(), after.retake.as_ref()) {
        return Ok(());
    }
    access.require_instructor()?;
    late_settings::check_assignment(store, access.course.id(), after)
}

/// Deletes an assignment that has no submissions or grades. Its slug can then be reused.
pub(crate) fn delete_assignment(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteAssignmentRequest,
) -> Result<v1::DeleteAssignmentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    validate::optional_line("reason", &request.reason)?;
    if assignment::has_work(&*tx.store, &assignment)? {
        return refuse(because::cannot_delete_assignment(&assignment.slug));
    }
    formulas::check_deletion(&*tx.store, assignment.course_id(), &assignment.assignment_id)?;
    for file_id in std::mem::take(&mut assignment.attachment_file_ids) {
        stored_files::delete_file(tx, &file_id)?;
    }
    starter_versions::delete(tx, assignment.id())?;
    checks::bundle::delete_checker(tx, &assignment)?;
    tx.delete(tables::AssignmentsBySlug, (assignment.course_id(), &assignment.slug));
    assignment.deleted = true;
    audit::Entry::new(access.course.id(), "assignment.delete", &format!("{}/{}", access.course.slug, assignment.slug))
        .before(&assignment.settings.as_ref().map_or_default(|settings| settings.title.clone()))
        .reason(&request.reason)
        .write(tx);
    put(tx, &assignment, assignment::is_published(&assignment))?;
    settle::refunds_changed(tx, &assignment, None)?;
    Ok(v1::DeleteAssignmentResponse {})
}

/// Returns an assignment. Students also get their own submission status, and staff get submission counts.
pub fn get_assignment(view: &View<'_>, request: &v1::GetAssignmentRequest) -> Result<v1::GetAssignmentResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open_shared(view.store, &access, &request.assignment)?;
    let rubric = rubric::of_assignment(view, &access, &assignment)?;
    let mut found = v1::Assignment { rubric, ..to_proto(view, &access, AssignmentRecord::clone(&assignment))? };
    crate::requests::checks::summary::add_to(view, &assignment, &mut found)?;
    if let Some(terms) = Terms::of_caller(view, &access)? {
        terms.add_to_assignment(view, &access, &assignment, &mut found)?;
    }
    Ok(v1::GetAssignmentResponse { assignment: Some(found), now_ms: view.now_ms })
}

/// Returns the assignments of a course that the caller may see, oldest first.
pub fn list_assignments(view: &View<'_>, request: &v1::ListAssignmentsRequest) -> Result<v1::ListAssignmentsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let section_view = SectionView::for_caller(view.store, &access)?;
    let former = FormerStudents::for_caller(view.store, &access)?;
    let terms = Terms::of_caller(view, &access)?;
    let mut headcount = Headcount::default();
    let rows = (tables::Assignments, access.course.id(), Order::Ascending);
    let (assignments, next_page_token) = paging::scan(view.store, rows, &page, |assignment: AssignmentRecord| {
        if !assignment::is_visible(view.store, &access, &assignment)? {
            return Ok(None);
        }
        let mut found =
            to_proto_with(view, &access, assignment.clone(), section_view.as_ref(), &former, &mut headcount)?;
        crate::requests::checks::summary::add_to(view, &assignment, &mut found)?;
        if let Some(terms) = &terms {
            terms.add_to_assignment(view, &access, &assignment, &mut found)?;
        }
        Ok(Some(found))
    })?;
    Ok(v1::ListAssignmentsResponse { assignments, next_page_token, now_ms: view.now_ms })
}

/// Returns the calling student's submission status at the view's time. `dates` are the dates that apply to this
/// student.
fn my_submission_state(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    dates: &EffectiveDates,
) -> Result<v1::MySubmissionState> {
    let user_id = view.actor.user_id();
    let effective_attempt::EffectiveAttempt { submission, attempts, .. } =
        effective_attempt::visible(view, access, assignment, user_id)?;
    let key = (assignment.id(), user_id);
    let grade = view.store.get(tables::Grades, key)?;
    let unset = v1::AssignmentSettings::default();
    let settings = assignment.settings.as_ref().unwrap_or(&unset);
    let uploading = submission::is_uploading(view, assignment.id(), user_id)?;
    let is_under_way = quiz::has_clock(assignment) && attempt::has_open_attempt(view.store, assignment.id(), user_id)?;
    let has_finished = quiz::has_clock(assignment) && attempts > 0 && !is_under_way;
    let barred_after = if has_finished { attempt::barred_after(view.store, assignment.id(), user_id)? } else { None };
    let can_be_late = dates.due_at_ms.is_some()
        && !dates.excused
        && dates::takes_submissions(settings)
        && settings.time_limit_seconds == 0;
    let policy = if can_be_late { policy::read(view.store, assignment.course_id())?.policy } else { None };
    let policy = policy.unwrap_or_default();
    let late_work = late_work::pending_assignment_ids(view.store, assignment.course_id(), user_id)?;

    let mut allowed_attempts = barred_after.unwrap_or_else(|| dates.allowed_attempts(settings));
    let window = earn_back::Window::begun_by(view.store, &access.course, assignment, user_id, view.now_ms)?;
    if let Some(window) = &window {
        allowed_attempts = window.allowed_attempts(view.store, allowed_attempts, view.now_ms)?;
    }

    Ok(v1::MySubmissionState {
        late_work_waits: late_work.contains(&assignment.assignment_id),
        resubmission_needs_staff: window.is_none() && attempt_lock::holds_all(view.store, assignment, user_id)?,
        attempts_used: attempts,
        submitted_at_ms: submission.as_ref().map(|submission| submission.submitted_at_ms),
        late: earn_back::is_work_late(view.store, submission.as_ref())?,
        missing: attempts == 0 && !uploading && !is_under_way && dates.is_missing(settings, view.now_ms),
        unlock_at_ms: dates.unlock_at_ms,
        due_at_ms: dates.due_at_ms,
        due_moved_by_outage: dates.due_at_ms != settings.due_at_ms && is_due_after_outage(view, assignment, dates)?,
        lock_at_ms: dates.lock_at_ms,
        score: grade.filter(|grade| grade.posted).map(|grade| grade.entered_score - grade.points_deducted),
        has_draft: drafts::has_any(view.store, assignment.id(), user_id)?,
        uploading,
        excused: dates.excused,
        allowed_attempts,
        late_policy: policy.late.filter(|late| late.deduct > 0),
        late_days_left: None,
        under_way: is_under_way,
        tests: None,
        tests_unscored: false,
        clock: timed::to_proto(view.store, assignment, user_id, dates)?,
        over: !is_under_way
            && is_over(view, assignment, dates)?
            && !earn_back::is_open_for_anybody(view, &access.course, assignment)?,
        joined_later: submission.is_none() && team::attempts_used(view.store, assignment.id(), user_id)? > 0,
    })
}

/// Returns true if an outage has set the calling student's due date.
fn is_due_after_outage(view: &View<'_>, assignment: &AssignmentRecord, dates: &EffectiveDates) -> Result<bool> {
    let overrides = extension::in_effect(view.store, assignment, view.actor.user_id())?;
    let moved = dates::moved_by_outages(view.store, assignment, &overrides)?;
    Ok(dates.due_at_ms.is_some() && moved.and_then(|moved| moved.due_at_ms) == dates.due_at_ms)
}

/// Returns true if the assignment is over for the calling student, so the tutor can explain the solution.
///
/// The due date must have passed. If late work is accepted, the student or their team must also have submitted. An
/// assignment without a due date is over when it closes.
fn is_over(view: &View<'_>, assignment: &AssignmentRecord, dates: &EffectiveDates) -> StoreResult<bool> {
    let is_locked = dates.is_past_lock(view.now_ms);
    if timed::is_timed(assignment) {
        // Classmates may still be working after this student's end, so wait until the staff post the grade.
        let grade = view.store.get(tables::Grades, (assignment.id(), view.actor.user_id()))?;
        return Ok(is_locked && grade.is_some_and(|grade| grade.posted && grade.attempt > 0));
    }
    if dates.due_at_ms.is_none() {
        return Ok(is_locked);
    }
    let accepts_late_work = accepts_submissions(assignment) && !is_locked;
    Ok(dates.is_late(view.now_ms)
        && (!accepts_late_work || team::attempts_used(view.store, assignment.id(), view.actor.user_id())? > 0))
}

/// Records the publication time if the assignment has just been published. Student notifications use this time.
fn record_publish_time(tx: &Tx<'_, '_>, before: Option<&AssignmentRecord>, assignment: &mut AssignmentRecord) {
    if assignment::is_published(assignment) && !before.is_some_and(assignment::is_published) {
        assignment.published_at_ms = Some(tx.now_ms());
    }
}

/// Returns the times when the assignment opens, is due and closes.
fn dates_of(assignment: &AssignmentRecord) -> [Option<i64>; 3] {
    let settings = assignment.settings.as_ref();
    settings.map_or([None; 3], |settings| [settings.unlock_at_ms, settings.due_at_ms, settings.lock_at_ms])
}

fn due_of(assignment: &AssignmentRecord) -> Option<i64> {
    assignment.settings.as_ref().and_then(|settings| settings.due_at_ms)
}

fn accepts_submissions(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(dates::takes_submissions)
}

/// Allocates the course's next assignment number.
fn next_number(tx: &mut Tx<'_, '_>, course_id: &CourseId) -> StoreResult<u32> {
    let mut course: CourseRecord = tx.store.get(tables::Courses, course_id)?.unwrap_or_default();
    course.last_assignment_number += 1;
    tx.put(tables::Courses, course_id, &course);
    Ok(course.last_assignment_number)
}

/// Validates quiz settings. A quiz's points must equal the total of its questions. An assignment with submissions or
/// grades can't be converted to or from a quiz.
fn check_quiz(store: &dyn Store, before: Option<&AssignmentRecord>, settings: &v1::AssignmentSettings) -> Result<()> {
    let (old_quiz, will_be_quiz) =
        (before.filter(|before| quiz::is_quiz(before)), accepts_type(settings, SubmissionType::Quiz));
    if let Some(before) = before
        && old_quiz.is_some() != will_be_quiz
        && assignment::has_work(store, before)?
    {
        return refuse(because::kind_is_fixed(&before.slug));
    }
    let possible = old_quiz.map_or(0, assignment::points_possible);
    if will_be_quiz && settings.points_possible != possible {
        return refuse(because::points_of_questions(&points::format(possible)));
    }
    Ok(())
}

fn put(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, notify_students: bool) -> Result<()> {
    tx.put(tables::Assignments, (assignment.course_id(), assignment.id()), assignment);
    teams::update_team_set_index(tx, assignment)?;
    let has_formulas = !admission::prerequisite(assignment).is_empty()
        || policy::read(&*tx.store, assignment.course_id())?.bindings.is_some();
    if has_formulas {
        formulas::bind(tx, assignment.course_id(), Occasion::OtherChange)?;
    }
    if let Some(settings) = assignment.settings.as_ref().filter(|settings| settings.published && !assignment.deleted) {
        schedule::release(tx, settings.unlock_at_ms, assignment.course_id(), &assignment.assignment_id);
    }
    let audience = if notify_students { Audience::Course } else { Audience::Staff };
    tx.event(EventKind::Assignment, assignment.course_id(), &assignment.assignment_id, audience);
    Ok(())
}

fn take_attachments(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    upload_id: &str,
    assignment_id: &AssignmentId,
) -> Result<Vec<String>> {
    if upload_id.is_empty() {
        return Ok(Vec::new());
    }
    let session = uploads::course_session(tx, course_id, upload_id)?;
    let files = stored_files::finish_upload(tx, &session, FileUse::Attachment, assignment_id)?;
    Ok(files.into_iter().map(|file| file.file_id).collect())
}

/// Limits the size of the notes, because every list of assignments reads them.
fn shortened(notes: &v1::AttachmentNotes) -> v1::AttachmentNotes {
    const MAX_TEXT_BYTES: usize = 300;

    let cut = |text: &String| text[..text.floor_char_boundary(MAX_TEXT_BYTES)].to_owned();
    let withheld =
        notes.withheld.iter().map(|file| v1::WithheldFile { name: cut(&file.name), reason: cut(&file.reason) });
    v1::AttachmentNotes {
        handouts: notes.handouts.iter().take(MAX_ATTACHMENT_NOTES).map(cut).collect(),
        withheld: withheld.take(MAX_ATTACHMENT_NOTES).collect(),
    }
}

fn audit_changes(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    before: &AssignmentRecord,
    after: &AssignmentRecord,
    reason: &str,
) {
    let course_id = access.course.id();
    let subject = &format!("{}/{}", access.course.slug, after.slug);
    let old = before.settings.clone().unwrap_or_default();
    let new = after.settings.clone().unwrap_or_default();
    for (action, before, after) in [
        ("assignment.dates", format_dates(&old), format_dates(&new)),
        (
            "assignment.points",
            points::format(old.points_possible).to_words(),
            points::format(new.points_possible).to_words(),
        ),
        ("assignment.posting", describe_posting(&old), describe_posting(&new)),
        ("assignment.group", old.group.to_words(), new.group.to_words()),
        ("assignment.prerequisite", old.prerequisite.to_words(), new.prerequisite.to_words()),
        (
            "assignment.late",
            late_settings::assignment_text(&old).to_words(),
            late_settings::assignment_text(&new).to_words(),
        ),
        ("assignment.time-limit", rules::timed::audit_text(&old), rules::timed::audit_text(&new)),
        ("assignment.teams", old.team_set.to_words(), new.team_set.to_words()),
        ("assignment.anonymous", describe_anonymity(&old), describe_anonymity(&new)),
    ] {
        if before != after {
            audit::Entry::new(course_id, action, subject).before(&before).after(&after).reason(&reason).write(tx);
        }
    }
}

fn describe_posting(settings: &v1::AssignmentSettings) -> Words {
    if settings.post_manually { audit_messages::posted_by_hand() } else { audit_messages::posted_at_once() }
}

fn describe_anonymity(settings: &v1::AssignmentSettings) -> Words {
    if settings.anonymous_grading { audit_messages::names_hidden() } else { audit_messages::names_shown() }
}

fn to_proto(view: &View<'_>, access: &CourseAccess, assignment: AssignmentRecord) -> Result<v1::Assignment> {
    // Finding the former students takes a scan of the class, which an assignment without work doesn't need.
    let has_counts = access.is_staff() && {
        let counts = assignment_counts::of(view.store, assignment.id())?;
        counts.submitted > 0 || counts.graded > 0 || counts.posted > 0
    };
    let former = if has_counts { FormerStudents::for_caller(view.store, access)? } else { FormerStudents::default() };
    let section_view = SectionView::for_caller(view.store, access)?;
    to_proto_with(view, access, assignment, section_view.as_ref(), &former, &mut Headcount::default())
}

/// Converts an assignment to its API form. `section_view` limits the counts to the students that the caller can see,
/// and is `None` if the caller can see everyone.
fn to_proto_with(
    view: &View<'_>,
    access: &CourseAccess,
    mut assignment: AssignmentRecord,
    section_view: Option<&SectionView>,
    former: &FormerStudents,
    headcount: &mut Headcount,
) -> Result<v1::Assignment> {
    let effective_dates = || dates::effective(view.store, &access.course, &assignment, view.actor.user_id());
    let dates = (!access.is_staff()).then(effective_dates).transpose()?;
    let mine = match &dates {
        Some(dates) if access.is_student() => Some(my_submission_state(view, access, &assignment, dates)?),
        _ => None,
    };
    let counts = if access.is_staff() {
        let (students, counts) = if let Some(section_view) = section_view {
            (section_view.students(), section_view.counts(assignment.number))
        } else {
            let stored = assignment_counts::of(view.store, assignment.id())?;
            (access.course.student_count, former.subtract(stored, assignment.number))
        };
        Some(v1::AssignmentCounts {
            students: headcount.of(view.store, access, &assignment)?.unwrap_or(students),
            submitted: counts.submitted,
            graded: counts.graded,
            posted: counts.posted,
            needs_grading: counts.needs_grading,
        })
    } else {
        None
    };
    let admission = if mine.is_some() { admission::of(view.store, &assignment, view.actor.user_id())? } else { None };
    let content_hidden = dates.is_some_and(|dates| !dates.shows_content(view.now_ms));
    let names_hidden = access.is_staff() && anonymous::is_active(&assignment);
    let after_outage = if access.is_staff() {
        dates::moved_by_outages(view.store, &assignment, &v1::OverrideSettings::default())?
    } else {
        None
    };
    let starter_held = if access.is_staff() {
        starter::is_held(&assignment)
    } else {
        !content_hidden && starter::is_held_from(view.store, &assignment, view.actor.user_id())?
    };
    let mut settings = assignment.settings.take();
    let mut attachments = std::mem::take(&mut assignment.attachment_file_ids);
    if let Some(settings) = &mut settings {
        settings.sections = sections::names(view.store, access.course.id(), &settings.sections)?;
        settings.description = document::text_for(access, &settings.description);
        if content_hidden || !(access.is_staff() || view.actor.is_delegated()) {
            settings.tutor_notes.clear();
        }
        if !access.is_staff() || view.actor.is_delegated() {
            settings.access_code.clear();
        }
        if content_hidden {
            settings.description.clear();
        }
    }
    if content_hidden || (starter_held && !access.is_staff()) {
        attachments.clear();
    }
    let team_set = settings.as_ref().map_or("", |settings| &settings.team_set);
    let team = if team_set.is_empty() {
        None
    } else {
        team::visible_team(view.store, access, assignment.id(), view.actor.user_id())?
    };
    Ok(v1::Assignment {
        takes_folders: settings.as_ref().is_some_and(takes_folders),
        team_set: team::set_name(view.store, access.course.id(), team_set)?,
        team,
        attachments: file::file_refs(view.store, &attachments)?,
        assignment_id: assignment.assignment_id,
        course_id: assignment.course_id,
        course_slug: access.course.slug.clone(),
        slug: assignment.slug,
        settings,
        created_at_ms: assignment.created_at_ms,
        mine,
        counts,
        revision: assignment.revision,
        content_hidden,
        names_hidden,
        has_rubric: assignment.rubric,
        has_checker: assignment.checker,
        expected_files: Vec::new(),
        rubric: None,
        late_terms: None,
        after_outage,
        admission,
        starter_held,
        attachment_notes: assignment.attachment_notes.filter(|_| access.is_staff()),
    })
}

#[cfg(test)]
mod tests;

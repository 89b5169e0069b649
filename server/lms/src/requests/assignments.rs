//! Assignments: what is asked, until when, for how many points, and what may be handed in.
//!
//! The course's staff write them; students see published ones. Until the unlock date in effect for them they see the
//! title, the points and the dates, and neither the description nor the attachments (docs/decisions/0005). A change of
//! dates or points is audited. Each submission keeps the due date that was in effect; a later one makes it less late
//! (`rules/lateness_recalc.rs`), and an earlier one nothing. An assignment that anyone handed something in for, or that has a grade,
//! is neither deleted nor unpublished.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, FileUse, Words};
use lectern_proto::v1::{self, EventKind, SubmissionType};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx, View};
use crate::records::assignment_settings::{check_settings, dates_in_words, takes};
use crate::records::dates::{self, EffectiveDates};
use crate::records::quizzes::{attempt, quiz};
use crate::records::section_view::SectionView;
use crate::records::{
    anonymous, assignment, assignment_counts, attempt_lock, effective_attempt, file, group, late_work, lateness,
    policy, rubric, submission, team,
};
use crate::requests::{drafts, teams, uploads};
use crate::rules::quizzes::closing;
use crate::rules::{anonymity, audit, checks, deadline_sweep, missing, schedule, stored_files, unknown_fields};
use crate::store::keys::{key1, key2};
use crate::store::paging::{self, PageRequest};
use crate::store::refusal::{Result, check_revision, refuse};
use crate::store::tables::{self, Table};
use crate::store::words::{Value, because, trail};
use crate::store::{Order, Store, StoreExt, StoreResult, decode, limits, validate};

/// Adds an assignment, published or not.
pub(crate) fn create_assignment(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateAssignmentRequest,
) -> Result<v1::CreateAssignmentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = &access.course.course_id;
    validate::slug("slug", &request.slug)?;
    let mut settings = check_settings(request.settings.as_ref())?;
    settings.group = group::named(&*tx.store, course_id, &settings.group)?;
    let slug_key = key2(course_id, &request.slug);
    if tx.store.contains(tables::AssignmentsBySlug, &slug_key)? {
        let (course, slug) = (&access.course.slug, &request.slug);
        return refuse(because::assignment_exists(&course, &slug));
    }
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    if tx.store.prefix(tables::Assignments, &key1(course_id), None, Order::Ascending, limit)?.len() >= limit {
        return refuse(because::too_many_assignments(&access.course.slug, &limit));
    }
    check_quiz(&*tx.store, None, &settings)?;
    settings.team_set = team::set_id(&*tx.store, &access.course, &settings.team_set)?;
    anonymous::check(&*tx.store, &access, None, &settings)?;
    let number = next_number(tx, course_id)?;
    let assignment_id = tx.ids.next_id();
    let attachment_file_ids = take_attachments(tx, course_id, &request.attachments_upload_id, &assignment_id)?;
    let mut assignment = AssignmentRecord {
        course_id: course_id.clone(),
        slug: request.slug.clone(),
        settings: Some(settings),
        attachment_file_ids,
        created_at_ms: tx.now_ms(),
        revision: 1,
        assignment_id,
        number,
        ..AssignmentRecord::default()
    };
    note_published(tx, None, &mut assignment);
    tx.put_raw(tables::AssignmentsBySlug, slug_key, assignment.assignment_id.clone().into_bytes());
    put(tx, &assignment, assignment::is_published(&assignment))?;
    missing::watch(tx, &assignment, due_of(&assignment))?;
    Ok(v1::CreateAssignmentResponse { assignment: Some(to_proto(&tx.view(), &access, assignment)?) })
}

/// Replaces the settings, and the attachments where an upload is named (an empty one removes them).
pub(crate) fn update_assignment(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateAssignmentRequest,
) -> Result<v1::UpdateAssignmentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let before = assignment::open(&*tx.store, &access, &request.assignment)?;
    validate::optional_line("reason", &request.reason)?;
    check_revision(request.revision, before.revision, || Ok(because::assignment_changed(&before.slug)))?;
    let settings = unknown_fields::keep_optional(tx, request.settings.as_ref(), before.settings.as_ref())?;
    let mut settings = check_settings(settings.as_ref())?;
    settings.group = group::named(&*tx.store, &access.course.course_id, &settings.group)?;
    check_quiz(&*tx.store, Some(&before), &settings)?;
    settings.team_set = team::set_id(&*tx.store, &access.course, &settings.team_set)?;
    team::check_set(&*tx.store, &before, &settings.team_set, assignment::has_work(&*tx.store, &before)?)?;
    anonymous::check(&*tx.store, &access, Some(&before), &settings)?;
    rubric::check_assignment(&before, &settings)?;
    if assignment::is_published(&before) && !settings.published && assignment::has_work(&*tx.store, &before)? {
        let slug = &before.slug;
        return refuse(because::cannot_unpublish(&slug));
    }
    if before.settings.as_ref().is_some_and(|old| old.post_manually != settings.post_manually) {
        // Only people who may post grades decide how they are posted.
        access.require_instructor()?;
    }
    if assignment::group_id(&before) != settings.group {
        // Nor does an assistant decide what counts how much.
        access.require_instructor()?;
    }
    let mut assignment = before.clone();
    assignment.settings = Some(settings);
    assignment.revision += 1;
    if assignment::is_published(&before) && dates_of(&before) != dates_of(&assignment) {
        assignment.dates_moved_at_ms = Some(tx.now_ms());
    }
    let had_passed = due_of(&before).is_some_and(|due| due < tx.now_ms());
    if due_of(&before) != due_of(&assignment) && !had_passed {
        assignment.due_moved_at_ms = Some(tx.now_ms());
    }
    note_published(tx, Some(&before), &mut assignment);
    if let Some(upload_id) = &request.attachments_upload_id {
        assignment.attachment_file_ids =
            take_attachments(tx, &access.course.course_id, upload_id, &assignment.assignment_id)?;
        for file_id in &before.attachment_file_ids {
            stored_files::delete_file(tx, file_id)?;
        }
    }
    audit_changes(tx, &access, &before, &assignment, &request.reason);
    if anonymous::is_on(&assignment) && !anonymous::is_on(&before) {
        anonymity::begin(tx, &assignment)?;
    }
    put(tx, &assignment, assignment::is_published(&before) || assignment::is_published(&assignment))?;
    missing::watch(tx, &assignment, due_of(&assignment))?;
    if due_of(&before) != due_of(&assignment) || is_handed_in(&before) != is_handed_in(&assignment) {
        deadline_sweep::assignment(tx, &assignment, None)?;
    }
    closing::watch_all(tx, &access.course, &assignment, None)?;
    Ok(v1::UpdateAssignmentResponse { assignment: Some(to_proto(&tx.view(), &access, assignment)?) })
}

/// Deletes an assignment that nobody handed anything in for. Its slug is free again.
pub(crate) fn delete_assignment(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteAssignmentRequest,
) -> Result<v1::DeleteAssignmentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    validate::optional_line("reason", &request.reason)?;
    if assignment::has_work(&*tx.store, &assignment)? {
        let slug = &assignment.slug;
        return refuse(because::cannot_delete_assignment(&slug));
    }
    for file_id in std::mem::take(&mut assignment.attachment_file_ids) {
        stored_files::delete_file(tx, &file_id)?;
    }
    checks::bundle::forget(tx, &assignment)?;
    tx.delete(tables::AssignmentsBySlug, key2(&assignment.course_id, &assignment.slug));
    assignment.deleted = true;
    audit::write(
        tx,
        audit::Entry {
            course_id: &access.course.course_id,
            action: "assignment.delete",
            subject: &format!("{}/{}", access.course.slug, assignment.slug),
            before: &assignment.settings.as_ref().map(|settings| settings.title.clone()).unwrap_or_default(),
            after: &"",
            reason: &request.reason,
        },
    );
    put(tx, &assignment, assignment::is_published(&assignment))?;
    Ok(v1::DeleteAssignmentResponse {})
}

/// Returns one assignment, with the caller's own state for students and counts for staff.
pub fn get_assignment(view: &View<'_>, request: &v1::GetAssignmentRequest) -> Result<v1::GetAssignmentResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let rubric = rubric::of_assignment(view, &access, &assignment)?;
    let assignment = Some(v1::Assignment { rubric, ..to_proto(view, &access, assignment)? });
    Ok(v1::GetAssignmentResponse { assignment, now_ms: view.now_ms })
}

/// Returns the assignments of a course that the caller may see, oldest first.
pub fn list_assignments(view: &View<'_>, request: &v1::ListAssignmentsRequest) -> Result<v1::ListAssignmentsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let seen = SectionView::by(view.store, &access)?;
    let prefix = key1(&access.course.course_id);
    let (assignments, next_page_token) =
        paging::collect(view.store, tables::Assignments, &prefix, Order::Ascending, &page, |_, bytes| {
            let assignment: AssignmentRecord = decode(Table::Assignments, bytes)?;
            let visible = assignment::is_visible(&access, &assignment);
            visible.then(|| to_proto_with(view, &access, assignment, seen.as_ref())).transpose()
        })?;
    Ok(v1::ListAssignmentsResponse { assignments, next_page_token, now_ms: view.now_ms })
}

/// Returns a student's own state of an assignment, at the view's time, by the dates in effect for them.
fn my_state(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    dates: &EffectiveDates,
) -> Result<v1::MySubmissionState> {
    let user_id = view.actor.user_id();
    let effective_attempt::EffectiveAttempt { submission, attempts, .. } =
        effective_attempt::as_shown(view, access, assignment, user_id)?;
    let key = key2(&assignment.assignment_id, user_id);
    let grade = view.store.record(tables::Grades, &key)?;
    let unset = v1::AssignmentSettings::default();
    let settings = assignment.settings.as_ref().unwrap_or(&unset);
    let uploading = submission::is_uploading(view, &assignment.assignment_id, user_id)?;
    let taking = quiz::is_quiz(assignment) && attempt::is_at_it(view.store, &assignment.assignment_id, user_id)?;
    let can_be_late = dates.due_at_ms.is_some() && !dates.excused && dates::takes_submissions(settings);
    let policy = if can_be_late { policy::read(view.store, &assignment.course_id)?.policy } else { None };
    let policy = policy.unwrap_or_default();
    let late_work = late_work::waiting(view.store, &assignment.course_id, user_id)?;
    Ok(v1::MySubmissionState {
        late_work_waits: late_work.contains(&assignment.assignment_id),
        resubmission_needs_staff: attempt_lock::holds_all(view.store, assignment, user_id)?,
        attempts_used: attempts,
        submitted_at_ms: submission.as_ref().map(|submission| submission.submitted_at_ms),
        late: submission.as_ref().is_some_and(lateness::is_late),
        missing: attempts == 0 && !uploading && !taking && dates.is_missing(settings, view.now_ms),
        unlock_at_ms: dates.unlock_at_ms,
        due_at_ms: dates.due_at_ms,
        lock_at_ms: dates.lock_at_ms,
        score: grade.filter(|grade| grade.posted).map(|grade| grade.entered_score - grade.points_deducted),
        has_draft: drafts::has_any(view.store, &assignment.assignment_id, user_id)?,
        uploading,
        excused: dates.excused,
        allowed_attempts: dates.allowed_attempts(settings),
        late_policy: policy.late.filter(|late| late.deduct > 0),
        late_days_left: lateness::late_days_left(view.store, &assignment.course_id, user_id, &policy)?,
        under_way: taking,
        over: !taking && is_over(view, assignment, dates)?,
        joined_later: submission.is_none() && team::used(view.store, &assignment.assignment_id, user_id)? > 0,
    })
}

/// Returns whether a student may hear how it is done: nothing comes in time any more, and late work has come, from them
/// or anyone in their team, or is not taken. Where nothing is due, all that comes before the lock date is in time.
fn is_over(view: &View<'_>, assignment: &AssignmentRecord, dates: &EffectiveDates) -> StoreResult<bool> {
    let is_locked = dates.is_past_lock(view.now_ms);
    if dates.due_at_ms.is_none() {
        return Ok(is_locked);
    }
    let takes_late = is_handed_in(assignment) && !is_locked;
    Ok(dates.is_late(view.now_ms)
        && (!takes_late || team::used(view.store, &assignment.assignment_id, view.actor.user_id())? > 0))
}

/// Notes when students come to know of an assignment: that is news to them.
fn note_published(tx: &Tx<'_, '_>, before: Option<&AssignmentRecord>, assignment: &mut AssignmentRecord) {
    if assignment::is_published(assignment) && !before.is_some_and(assignment::is_published) {
        assignment.published_at_ms = Some(tx.now_ms());
    }
}

/// Returns when it opens, is due and closes.
fn dates_of(assignment: &AssignmentRecord) -> [Option<i64>; 3] {
    let settings = assignment.settings.as_ref();
    settings.map_or([None; 3], |settings| [settings.unlock_at_ms, settings.due_at_ms, settings.lock_at_ms])
}

fn due_of(assignment: &AssignmentRecord) -> Option<i64> {
    assignment.settings.as_ref().and_then(|settings| settings.due_at_ms)
}

/// Returns whether anything can be handed in for it.
fn is_handed_in(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(dates::takes_submissions)
}

/// Returns the number of the next assignment of a course.
fn next_number(tx: &mut Tx<'_, '_>, course_id: &str) -> StoreResult<u32> {
    let mut course: CourseRecord = tx.store.record(tables::Courses, &key1(course_id))?.unwrap_or_default();
    course.last_assignment_number += 1;
    tx.put(tables::Courses, key1(course_id), &course);
    Ok(course.last_assignment_number)
}

/// The points of a quiz are those of its questions; and what has work neither becomes a quiz nor ceases to be one.
fn check_quiz(store: &dyn Store, before: Option<&AssignmentRecord>, settings: &v1::AssignmentSettings) -> Result<()> {
    let (was, is) = (before.filter(|before| quiz::is_quiz(before)), takes(settings, SubmissionType::Quiz));
    if let Some(before) = before
        && was.is_some() != is
        && assignment::has_work(store, before)?
    {
        let slug = &before.slug;
        return refuse(because::kind_is_fixed(&slug));
    }
    let possible = was.map_or(0, assignment::points_possible);
    if is && settings.points_possible != possible {
        return refuse(because::points_of_questions(&points::format(possible)));
    }
    Ok(())
}

fn put(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, students_know: bool) -> StoreResult<()> {
    tx.put(tables::Assignments, key2(&assignment.course_id, &assignment.assignment_id), assignment);
    teams::note_set(tx, assignment)?;
    if let Some(settings) = assignment.settings.as_ref().filter(|settings| settings.published && !assignment.deleted) {
        schedule::release(tx, settings.unlock_at_ms, &assignment.course_id, &assignment.assignment_id);
    }
    let audience = if students_know { Audience::Course } else { Audience::Staff };
    tx.event(EventKind::Assignment, &assignment.course_id, &assignment.assignment_id, audience);
    Ok(())
}

fn take_attachments(tx: &mut Tx<'_, '_>, course_id: &str, upload_id: &str, assignment_id: &str) -> Result<Vec<String>> {
    if upload_id.is_empty() {
        return Ok(Vec::new());
    }
    let session = uploads::course_session(tx, course_id, upload_id)?;
    let files = stored_files::finish_upload(tx, &session, FileUse::Attachment, assignment_id)?;
    Ok(files.into_iter().map(|file| file.file_id).collect())
}

fn audit_changes(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    before: &AssignmentRecord,
    after: &AssignmentRecord,
    reason: &str,
) {
    let subject = format!("{}/{}", access.course.slug, after.slug);
    let old = before.settings.clone().unwrap_or_default();
    let new = after.settings.clone().unwrap_or_default();
    for (action, before, after) in [
        ("assignment.dates", dates_in_words(&old), dates_in_words(&new)),
        (
            "assignment.points",
            points::format(old.points_possible).to_words(),
            points::format(new.points_possible).to_words(),
        ),
        ("assignment.posting", posting_in_words(&old), posting_in_words(&new)),
        ("assignment.group", old.group.to_words(), new.group.to_words()),
        ("assignment.teams", old.team_set.to_words(), new.team_set.to_words()),
        ("assignment.anonymous", names_in_words(&old), names_in_words(&new)),
    ] {
        if before != after {
            let (course_id, subject) = (&*access.course.course_id, subject.clone());
            audit::write(
                tx,
                audit::Entry { course_id, action, subject: &subject, before: &before, after: &after, reason: &reason },
            );
        }
    }
}

fn posting_in_words(settings: &v1::AssignmentSettings) -> Words {
    if settings.post_manually { trail::posted_by_hand() } else { trail::posted_at_once() }
}

fn names_in_words(settings: &v1::AssignmentSettings) -> Words {
    if settings.anonymous_grading { trail::names_hidden() } else { trail::names_shown() }
}

fn to_proto(view: &View<'_>, access: &CourseAccess, assignment: AssignmentRecord) -> Result<v1::Assignment> {
    to_proto_with(view, access, assignment, SectionView::by(view.store, access)?.as_ref())
}

/// `seen` are the students whom the caller sees, where that is not everyone.
fn to_proto_with(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: AssignmentRecord,
    seen: Option<&SectionView>,
) -> Result<v1::Assignment> {
    let in_effect = || dates::effective(view.store, &access.course, &assignment, view.actor.user_id());
    let dates = (!access.is_staff()).then(in_effect).transpose()?;
    let mine = match &dates {
        Some(dates) if access.is_student() => Some(my_state(view, access, &assignment, dates)?),
        _ => None,
    };
    let counts = if access.is_staff() {
        let (students, counts) = match seen {
            Some(seen) => (seen.students(), seen.counts(assignment.number)),
            None => (access.course.student_count, assignment_counts::of(view.store, &assignment.assignment_id)?),
        };
        Some(v1::AssignmentCounts {
            students,
            submitted: counts.submitted,
            graded: counts.graded,
            posted: counts.posted,
            needs_grading: counts.needs_grading,
        })
    } else {
        None
    };
    let content_hidden = dates.is_some_and(|dates| !dates.is_unlocked(view.now_ms));
    let names_hidden = access.is_staff() && anonymous::is_on(&assignment);
    let (mut settings, mut attachments) = (assignment.settings, assignment.attachment_file_ids);
    if content_hidden {
        attachments.clear();
        if let Some(settings) = &mut settings {
            settings.description.clear();
        }
    }
    let team_set = settings.as_ref().map_or("", |settings| &settings.team_set);
    let team = if team_set.is_empty() {
        None
    } else {
        team::shown(view.store, access, &assignment.assignment_id, view.actor.user_id())?
    };
    Ok(v1::Assignment {
        team_set: team::set_name(view.store, &access.course.course_id, team_set)?,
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
        rubric: None,
    })
}

#[cfg(test)]
#[path = "assignments_tests.rs"]
mod tests;

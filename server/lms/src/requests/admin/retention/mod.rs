//! Retention of students' work: the server-wide rule, per-course settings, and previews of a deletion.

use lectern_proto::internal::v1::{CourseRecord, CourseRetentionRecord, PurgeDisks, RetentionRecord, Words};
use lectern_proto::v1::{self, EventKind, Notification, NotificationKind};

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::{account, retention, submission};
use crate::rules::audit::Entry;
use crate::rules::{disk_purge, retention as watching, usage};
use crate::store::phrases::audit_messages;

/// The maximum number of threads per course that a deletion preview counts.
const MAX_THREADS: usize = 100_000;

/// Sets how long work is kept after a course is completed. If the request names no course, sets the server-wide rule.
pub(crate) fn set_retention(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetRetentionRequest,
) -> Result<v1::SetRetentionResponse> {
    if request.course.is_empty() {
        return set_rule(tx, request);
    }
    let mut course = tx.view().course(&request.course, Role::Instructor)?.course;
    if retention::is_deleted(&course) {
        return refuse(because::work_is_deleted(&course.slug));
    }
    if request.least_months.is_some() {
        return refuse(because::least_of_installation());
    }
    if request.by_default == request.months.is_some() {
        return refuse(because::no_retention());
    }
    check_months(request.months, retention::rule(&*tx.store)?.least_months)?;
    let before = course.retention.unwrap_or_default();
    if before.months != request.months {
        let set_at_ms = tx.now_ms();
        course.retention = Some(CourseRetentionRecord { months: request.months, set_at_ms, ..before });
        tx.put(tables::Courses, course.id(), &course);
        watching::schedule_deletion(tx, &course)?;
        tx.event(EventKind::Course, course.id(), &course.course_id, Audience::Staff);
        Entry::new(course.id(), "course.retention", &course.slug)
            .before(&describe_months(before.months))
            .after(&describe_months(request.months))
            .write(tx);
    }
    Ok(v1::SetRetentionResponse { retention: Some(to_proto(&*tx.store, &course)?) })
}

fn set_rule(tx: &mut Tx<'_, '_>, request: &v1::SetRetentionRequest) -> Result<v1::SetRetentionResponse> {
    tx.actor.require_admin()?;
    if request.months.is_none() && request.least_months.is_none() {
        return refuse(because::no_retention());
    }
    let before = retention::rule(&*tx.store)?;
    let months = request.months.unwrap_or(before.months);
    let least_months = request.least_months.unwrap_or(before.least_months);
    check_months(Some(months), least_months)?;
    check_months(Some(least_months), 0)?;
    if (months, least_months) != (before.months, before.least_months) {
        let rule = RetentionRecord { months, least_months, set_at_ms: tx.now_ms() };
        tx.put(tables::Retention, retention::RULE, &rule);
        watching::reschedule_all(tx);
        let describe = |rule: &RetentionRecord| {
            audit_messages::work_kept_at_least(&describe_months(Some(rule.months)), &rule.least_months)
        };
        let (subject, before, after) = ("students' work".to_owned(), describe(&before), describe(&rule));
        Entry::for_cluster("retention.set", &subject).before(&before).after(&after).write(tx);
    }
    Ok(v1::SetRetentionResponse { retention: Some(to_proto(&*tx.store, &CourseRecord::default())?) })
}

fn check_months(months: Option<u32>, min_months: u32) -> Result<()> {
    match months {
        Some(months) if months > limits::RETENTION_MONTHS => refuse(because::kept_too_long(&limits::RETENTION_MONTHS)),
        Some(months) if months > 0 && months < min_months => refuse(because::kept_too_briefly(&months, &min_months)),
        _ => Ok(()),
    }
}

fn describe_months(months: Option<u32>) -> Words {
    match months {
        None => audit_messages::work_kept_by_default(),
        Some(0) => audit_messages::work_kept(),
        Some(months) => audit_messages::work_kept_for(&months),
    }
}

/// Handles an operator's request to purge the disks. The purge starts as soon as running deletions have finished.
pub(crate) fn purge_disks(tx: &mut Tx<'_, '_>, _: &PurgeDisks) -> Result<v1::PurgeDisksResponse> {
    disk_purge::run(tx)?;
    Entry::for_cluster("cluster.purge", &"all nodes").write(tx);
    Ok(v1::PurgeDisksResponse { index: tx.context.index })
}

/// Returns how long a course's work is kept, and when it will be deleted. If the request names no course, returns the
/// server-wide rule.
pub fn get_retention(view: &View<'_>, request: &v1::GetRetentionRequest) -> Result<v1::GetRetentionResponse> {
    let course = if request.course.is_empty() {
        view.actor.user()?;
        CourseRecord::default()
    } else {
        view.course(&request.course, Role::Staff)?.course
    };
    Ok(v1::GetRetentionResponse { retention: Some(to_proto(view.store, &course)?) })
}

fn to_proto(store: &dyn Store, course: &CourseRecord) -> StoreResult<v1::Retention> {
    let (rule, course_setting) = (retention::rule(store)?, course.retention.unwrap_or_default());
    Ok(v1::Retention {
        course_slug: course.slug.clone(),
        months: course_setting.months,
        default_months: rule.months,
        least_months: rule.least_months,
        deletes_at_ms: retention::deletes_at_ms(store, course)?,
        deleted_at_ms: course_setting.deleted_at_ms,
    })
}

/// Previews the deletion of a course's or a user's work. Counts the submissions, threads, people and bytes that the
/// deletion would affect now.
pub fn preview_deletion(view: &View<'_>, request: &v1::PreviewDeletionRequest) -> Result<v1::PreviewDeletionResponse> {
    if !request.user.is_empty() {
        view.actor.require_admin()?;
        let user = account::existing(view.store, &request.user)?.user.unwrap_or_default();
        return preview_for_user(view.store, user.id());
    }
    let mut course = view.course(&request.course, Role::Instructor)?.course;
    if request.months.is_some() {
        let course_setting = course.retention.unwrap_or_default();
        check_months(request.months, retention::rule(view.store)?.least_months)?;
        let set_at_ms = if course_setting.months == request.months { course_setting.set_at_ms } else { view.now_ms };
        course.retention = Some(CourseRetentionRecord { months: request.months, set_at_ms, ..course_setting });
    }
    let mut preview = v1::PreviewDeletionResponse::default();
    let assignments = assignments(view.store, course.id())?;
    for enrollment in enrollment::of_course(view.store, course.id())? {
        add_student_to_preview(view.store, course.id(), &assignments, enrollment.user_id(), &mut preview)?;
    }
    preview.threads = count_threads(view.store, course.id(), |_| true)?;
    if retention::is_deleted(&course) {
        // The deletion may still be in progress, so ignore any remaining submissions.
        (preview.submissions, preview.people) = (0, 0);
    }
    preview.retention = Some(to_proto(view.store, &course)?);
    Ok(preview)
}

fn preview_for_user(store: &dyn Store, user_id: &UserId) -> Result<v1::PreviewDeletionResponse> {
    let mut preview = v1::PreviewDeletionResponse::default();
    for enrollment in enrollment::of_user(store, user_id)? {
        let course = store.get(tables::Courses, enrollment.course_id())?.unwrap_or_default();
        if !retention::is_deleted(&course) {
            let assignments = assignments(store, course.id())?;
            add_student_to_preview(store, course.id(), &assignments, user_id, &mut preview)?;
            preview.threads += count_threads(store, course.id(), |author| author == user_id)?;
        }
    }
    preview.people = preview.people.min(1);
    Ok(preview)
}

/// Returns the ids and numbers of a course's assignments.
fn assignments(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<(String, u32)>> {
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    let assignments = store.scan(tables::Assignments, course_id, limit)?;
    Ok(assignments.into_iter().map(|assignment| (assignment.assignment_id, assignment.number)).collect())
}

fn add_student_to_preview(
    store: &dyn Store,
    course_id: &CourseId,
    assignments: &[(String, u32)],
    user_id: &UserId,
    preview: &mut v1::PreviewDeletionResponse,
) -> StoreResult<()> {
    let row = Row::read(store, course_id, user_id)?;
    let mut attempts = 0;
    for (assignment_id, _) in assignments.iter().filter(|(_, number)| row.cell(*number).attempts > 0) {
        // The gradebook row still counts deleted attempts, so count the stored submissions instead.
        attempts += submission::attempts_used(store, AssignmentId::new(assignment_id), user_id)?;
    }
    preview.submissions += attempts;
    preview.people += u32::from(attempts > 0);
    preview.bytes += usage::student_bytes(store, course_id, user_id)?;
    Ok(())
}

fn count_threads(store: &dyn Store, course_id: &CourseId, matches_author: impl Fn(&str) -> bool) -> Result<u32> {
    let mut count = 0;
    paging::each(store, tables::Threads, course_id, MAX_THREADS, |thread| {
        count += u32::from(matches_author(&thread.author_user_id));
        Ok(())
    })?;
    Ok(count)
}

/// Returns a notification if the course's work will be deleted soon. Only instructors get it.
pub(crate) fn deletion_notice(view: &View<'_>, access: &CourseAccess) -> StoreResult<Option<Notification>> {
    let deletes_at_ms = retention::deletes_at_ms(view.store, &access.course)?.filter(|_| access.is_instructor());
    Ok(deletes_at_ms.filter(|at_ms| at_ms - retention::NOTICE_MS <= view.now_ms).map(|at_ms| Notification {
        id: format!("deletion-{}", access.course.course_id),
        kind: NotificationKind::Deletion.into(),
        course_slug: access.course.slug.clone(),
        title: access.course.title.clone(),
        at_ms: at_ms - retention::NOTICE_MS,
        count: 1,
        due_at_ms: Some(at_ms),
        ..Notification::default()
    }))
}

#[cfg(test)]
mod tests;

//! How long students' work is kept: the installation's rule, the settings of courses, and what a deletion would remove.

use lectern_proto::internal::v1::{CourseRecord, CourseRetentionRecord, PurgeDisks, RetentionRecord, Words};
use lectern_proto::v1::{self, EventKind, Notification, NotificationKind};

use crate::access::actor::CourseAccess;
use crate::access::context::{Audience, Tx, View};
use crate::access::enrollment;
use crate::records::gradebook_rows::Row;
use crate::records::{account, retention, submission};
use crate::rules::audit::{self, Entry};
use crate::rules::{disk_purge, retention as watching, usage};
use crate::store::keys::key1;
use crate::store::paging;
use crate::store::refusal::{Result, refuse};
use crate::store::words::{because, trail};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

/// Threads of a course that are counted.
const MAX_THREADS: usize = 100_000;

/// Changes how long work is kept after a course is completed.
pub(crate) fn set_retention(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetRetentionRequest,
) -> Result<v1::SetRetentionResponse> {
    if request.course.is_empty() {
        return set_rule(tx, request);
    }
    let access = CourseAccess::open(&*tx.store, &tx.actor, &request.course)?;
    access.require_instructor()?;
    let mut course = access.course;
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
        tx.put(tables::Courses, key1(&course.course_id), &course);
        watching::watch(tx, &course)?;
        tx.event(EventKind::Course, &course.course_id, &course.course_id, Audience::Staff);
        let (before, after) = (in_words(before.months), in_words(request.months));
        let (course_id, subject) = (&*course.course_id, course.slug.clone());
        let entry = Entry {
            course_id,
            action: "course.retention",
            subject: &subject,
            before: &before,
            after: &after,
            reason: &"",
        };
        audit::write(tx, entry);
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
        tx.put(tables::Retention, retention::RULE.to_vec(), &rule);
        watching::watch_all(tx);
        let words =
            |rule: &RetentionRecord| trail::work_kept_at_least(&in_words(Some(rule.months)), &rule.least_months);
        let (subject, before, after) = ("students' work".to_owned(), words(&before), words(&rule));
        let entry =
            Entry { action: "retention.set", subject: &subject, before: &before, after: &after, ..Entry::default() };
        audit::write(tx, entry);
    }
    Ok(v1::SetRetentionResponse { retention: Some(to_proto(&*tx.store, &CourseRecord::default())?) })
}

fn check_months(months: Option<u32>, least: u32) -> Result<()> {
    match months {
        Some(months) if months > limits::RETENTION_MONTHS => refuse(because::kept_too_long(&limits::RETENTION_MONTHS)),
        Some(months) if months > 0 && months < least => refuse(because::kept_too_briefly(&months, &least)),
        _ => Ok(()),
    }
}

fn in_words(months: Option<u32>) -> Words {
    match months {
        None => trail::work_kept_by_default(),
        Some(0) => trail::work_kept(),
        Some(months) => trail::work_kept_for(&months),
    }
}

/// Starts a disk purge for an operator, as soon as running deletions have finished.
pub(crate) fn purge_disks(tx: &mut Tx<'_, '_>, _: &PurgeDisks) -> Result<v1::PurgeDisksResponse> {
    disk_purge::run(tx)?;
    audit::write(tx, Entry { action: "cluster.purge", subject: &"all nodes", ..Entry::default() });
    Ok(v1::PurgeDisksResponse { index: tx.context.index })
}

/// Returns how long work is kept, and when it is deleted.
pub fn get_retention(view: &View<'_>, request: &v1::GetRetentionRequest) -> Result<v1::GetRetentionResponse> {
    let course = if request.course.is_empty() {
        view.actor.user()?;
        CourseRecord::default()
    } else {
        let access = CourseAccess::open(view.store, view.actor, &request.course)?;
        access.require_staff()?;
        access.course
    };
    Ok(v1::GetRetentionResponse { retention: Some(to_proto(view.store, &course)?) })
}

fn to_proto(store: &dyn Store, course: &CourseRecord) -> StoreResult<v1::Retention> {
    let (rule, own) = (retention::rule(store)?, course.retention.unwrap_or_default());
    Ok(v1::Retention {
        course_slug: course.slug.clone(),
        months: own.months,
        default_months: rule.months,
        least_months: rule.least_months,
        deletes_at_ms: retention::deletes_at_ms(store, course)?,
        deleted_at_ms: own.deleted_at_ms,
    })
}

/// Returns what deleting the work of a course or of a person would remove now.
pub fn preview_deletion(view: &View<'_>, request: &v1::PreviewDeletionRequest) -> Result<v1::PreviewDeletionResponse> {
    if !request.user.is_empty() {
        view.actor.require_admin()?;
        let user = account::existing(view.store, &request.user)?.user.unwrap_or_default();
        return of_person(view.store, &user.user_id);
    }
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    access.require_instructor()?;
    let mut course = access.course;
    if request.months.is_some() {
        let own = course.retention.unwrap_or_default();
        check_months(request.months, retention::rule(view.store)?.least_months)?;
        let set_at_ms = if own.months == request.months { own.set_at_ms } else { view.now_ms };
        course.retention = Some(CourseRetentionRecord { months: request.months, set_at_ms, ..own });
    }
    let mut preview = v1::PreviewDeletionResponse::default();
    let assignments = assignments(view.store, &course.course_id)?;
    for enrollment in enrollment::of_course(view.store, &course.course_id)? {
        add_student(view.store, &course.course_id, &assignments, &enrollment.user_id, &mut preview)?;
    }
    preview.threads = threads(view.store, &course.course_id, |_| true)?;
    if retention::is_deleted(&course) {
        // The deletion may still be going on.
        (preview.submissions, preview.people) = (0, 0);
    }
    preview.retention = Some(to_proto(view.store, &course)?);
    Ok(preview)
}

fn of_person(store: &dyn Store, user_id: &str) -> Result<v1::PreviewDeletionResponse> {
    let mut preview = v1::PreviewDeletionResponse::default();
    for enrollment in enrollment::of_user(store, user_id)? {
        let course = store.record(tables::Courses, &key1(&enrollment.course_id))?.unwrap_or_default();
        if !retention::is_deleted(&course) {
            let assignments = assignments(store, &course.course_id)?;
            add_student(store, &course.course_id, &assignments, user_id, &mut preview)?;
            preview.threads += threads(store, &course.course_id, |author| author == user_id)?;
        }
    }
    preview.people = preview.people.min(1);
    Ok(preview)
}

/// Returns the ids and numbers of a course's assignments.
fn assignments(store: &dyn Store, course_id: &str) -> StoreResult<Vec<(String, u32)>> {
    let (prefix, limit) = (key1(course_id), limits::ASSIGNMENTS_PER_COURSE);
    let assignments = store.records(tables::Assignments, &prefix, None, Order::Ascending, limit)?;
    Ok(assignments.into_iter().map(|(_, assignment)| (assignment.assignment_id, assignment.number)).collect())
}

fn add_student(
    store: &dyn Store,
    course_id: &str,
    assignments: &[(String, u32)],
    user_id: &str,
    preview: &mut v1::PreviewDeletionResponse,
) -> StoreResult<()> {
    let row = Row::read(store, course_id, user_id)?;
    let mut attempts = 0;
    for (assignment_id, _) in assignments.iter().filter(|(_, number)| row.cell(*number).attempts > 0) {
        // The row goes on counting what was deleted.
        attempts += submission::used(store, assignment_id, user_id)?;
    }
    preview.submissions += attempts;
    preview.people += u32::from(attempts > 0);
    preview.bytes += usage::of_person(store, course_id, user_id)?;
    Ok(())
}

fn threads(store: &dyn Store, course_id: &str, is_of: impl Fn(&str) -> bool) -> Result<u32> {
    let mut threads = 0;
    paging::each(store, tables::Threads, &key1(course_id), MAX_THREADS, |thread| {
        threads += u32::from(is_of(&thread.author_user_id));
        Ok(())
    })?;
    Ok(threads)
}

/// Returns the notice that a course's work is deleted soon, for its instructors.
pub(crate) fn notice(view: &View<'_>, access: &CourseAccess) -> StoreResult<Option<Notification>> {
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
#[path = "retention_tests.rs"]
mod tests;

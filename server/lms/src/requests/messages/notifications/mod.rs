//! Notifications: recent events that concern a user, and whether the user has read them.
//!
//! Notifications are not stored, so posting grades for ten thousand students doesn't write ten thousand notifications.
//! Instead, notifications are derived from the existing records, which already have timestamps. The only stored value
//! is the time when a user read a notification. The notification is unread if its event is newer than that time.
//! Notifications expire after [`MAX_AGE_MS`].

mod checkers;
mod extensions;
pub(crate) mod fresh;
mod outages;
mod restores;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, EventKind, ExtensionState, Notification, NotificationKind};

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::{dates, extension, grade, policy, reminder};
use crate::requests::admin::retention;
use crate::requests::grading::graders;
use crate::requests::messages::{announcements, threads};
use crate::store::hex::to_hex;
use crate::store::keys::{Parts as _, time_value};

/// Notifications expire after this time (four weeks).
pub const MAX_AGE_MS: i64 = 28 * 24 * 60 * 60 * 1000;
/// The maximum number of a user's courses to scan, newest first.
const MAX_COURSES: usize = 100;
/// The maximum number of late-work requests to scan per student and course, newest first.
const MAX_REQUESTS: usize = 50;
const MAX_IDS_PER_REQUEST: usize = 100;
/// The maximum number of notifications that one "mark all as read" request marks.
const MAX_MARKED: usize = 500;

/// Returns the caller's notifications from all their courses, newest first.
pub fn list_notifications(
    view: &View<'_>,
    request: &v1::ListNotificationsRequest,
) -> Result<v1::ListNotificationsResponse> {
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    // Rows are sorted newest first, so a page continues with the keys below the previous page's last key.
    let key = |it: &Notification| (it.at_ms, &*it.id).encode();
    let all = collect_notifications(view, "")?.into_iter().filter(|it| it.unread || !request.unread_only);
    let mut rows: Vec<(Vec<u8>, Notification)> = all.map(|it| (key(&it), it)).collect();
    rows.retain(|(key, _)| page.after.as_ref().is_none_or(|after| key < after));
    rows.sort_by(|(a, _), (b, _)| b.cmp(a));
    let more = rows.len() > page.rows;
    rows.truncate(page.rows);
    let last = rows.last().filter(|_| more).map(|(key, _)| to_hex(key));
    let notifications = rows.into_iter().map(|(_, it)| it).collect();
    Ok(v1::ListNotificationsResponse { notifications, next_page_token: last.unwrap_or_default() })
}

/// Returns a staff member's unread notifications about a course, newest first. Threads and announcements are left out.
pub(crate) fn unread_of_staff(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    let mut unread = staff_notifications(view, access)?;
    unread.retain(|it| it.unread);
    unread.sort_by_key(|it| std::cmp::Reverse(it.at_ms));
    Ok(unread)
}

/// Returns a student's unread notifications about their coursework, for the home screen.
pub(crate) fn unread(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
) -> Result<Vec<v1::UnreadItem>> {
    let unread = student_notifications(view, access, assignments)?.into_iter().filter(|it| it.unread);
    let item = |it: Notification| v1::UnreadItem {
        course_slug: it.course_slug,
        title: it.title,
        at_ms: it.at_ms,
        count: 1,
        kind: it.kind,
        notification_id: it.id,
        assignment_slug: it.assignment_slug,
        material_slug: it.material_slug,
        restore: it.restore,
        ..v1::UnreadItem::default()
    };
    Ok(unread.map(item).collect())
}

/// Marks one of these as read: a thread up to a given message, an announcement, a list of notifications, or all
/// notifications.
pub(crate) fn mark_read(tx: &mut Tx<'_, '_>, request: &v1::MarkReadRequest) -> Result<v1::MarkReadResponse> {
    if request.everything || !request.notification_ids.is_empty() {
        return mark_notifications(tx, request);
    }
    let access = CourseAccess::open(tx.store, &tx.actor, &request.course)?;
    match (request.thread_number, &*request.announcement_id) {
        (0, "") => return refuse(because::nothing_read()),
        (0, announcement_id) => announcements::mark_read(tx, &access, announcement_id)?,
        (number, "") => threads::mark_read(tx, &access, number, request.through_message)?,
        _ => return refuse(because::read_one_thing()),
    }
    Ok(v1::MarkReadResponse::default())
}

fn mark_notifications(tx: &mut Tx<'_, '_>, request: &v1::MarkReadRequest) -> Result<v1::MarkReadResponse> {
    if request.notification_ids.len() > MAX_IDS_PER_REQUEST {
        return refuse(because::too_many_notifications(&MAX_IDS_PER_REQUEST));
    }
    let mut unread = collect_notifications(&tx.view(), &request.course)?;
    unread.retain(|it| it.unread && (request.everything || request.notification_ids.contains(&it.id)));
    let still_unread = unread.len().saturating_sub(MAX_MARKED);
    for it in unread.into_iter().take(MAX_MARKED) {
        let access = CourseAccess::open(tx.store, &tx.actor, &it.course_slug)?;
        match it.kind() {
            NotificationKind::Message => threads::mark_read(tx, &access, it.thread_number, 0)?,
            NotificationKind::Announcement => announcements::mark_read(tx, &access, &it.announcement_id)?,
            _ => {
                let (user_id, now_ms) = (tx.actor.user_id().to_owned(), tx.now_ms());
                tx.put_raw(tables::NotificationReads, (&user_id, &it.id), time_value(now_ms));
                tx.event(EventKind::ReadState, access.course.id(), &it.id, Audience::User(user_id.into()));
            }
        }
    }
    Ok(v1::MarkReadResponse { still_unread: u32::try_from(still_unread).unwrap_or(u32::MAX) })
}

/// Returns the caller's notifications for `course`, or for all their courses if `course` is empty.
fn collect_notifications(view: &View<'_>, course: &str) -> Result<Vec<Notification>> {
    let mut found = Vec::new();
    for access in enrollment::open_courses(view, course, MAX_COURSES)? {
        add_course(view, &access, &mut found)?;
    }
    Ok(found)
}

fn add_course(view: &View<'_>, access: &CourseAccess, found: &mut Vec<Notification>) -> Result<()> {
    let since_ms = view.now_ms - MAX_AGE_MS;
    let mut threads = threads::counts(view, access, usize::MAX)?.unread;
    // This order decides which threads "mark all as read" marks first, so it is part of apply.
    threads.sort_by_key(|it| std::cmp::Reverse(it.thread_number));
    let threads = threads.into_iter().map(|it| Notification {
        id: format!("thread-{}/{}", it.course_slug, it.thread_number),
        kind: NotificationKind::Message.into(),
        unread: true,
        course_slug: it.course_slug,
        title: it.title,
        at_ms: it.at_ms,
        count: it.count,
        thread_number: it.thread_number,
        ..Notification::default()
    });
    found.extend(threads);
    for (it, unread) in announcements::latest(view, access, false)? {
        if unread || it.at_ms >= since_ms {
            found.push(Notification {
                id: format!("announcement-{}", it.announcement_id),
                kind: NotificationKind::Announcement.into(),
                unread,
                course_slug: it.course_slug,
                title: it.title,
                at_ms: it.at_ms,
                count: 1,
                announcement_id: it.announcement_id,
                assignment_slug: it.assignment_slug,
                ..Notification::default()
            });
        }
    }
    if access.is_student() {
        let assignments = assignment::visible_assignments(view.store, access)?;
        found.extend(student_notifications(view, access, &assignments)?);
    } else {
        found.extend(staff_notifications(view, access)?);
    }
    Ok(())
}

/// Returns a student's notifications: posted grades, changed dates, decisions on late-work requests, and new
/// assignments and materials.
fn student_notifications(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
) -> Result<Vec<Notification>> {
    let (user_id, since_ms) = (view.actor.user_id(), view.now_ms - MAX_AGE_MS);
    let mut found = Vec::new();
    for assignment in assignments {
        let notification = |kind, at_ms| about(access, assignment, kind, at_ms);
        let grade = grade::grade(view.store, assignment.id(), user_id)?.filter(|grade| grade.posted);
        if let Some(grade) = grade {
            let at_ms = grade.graded_at_ms.max(grade.posted_at_ms.unwrap_or(0));
            found.push(Notification {
                score: Some(grade::score(&grade)),
                points_possible: points_possible(assignment),
                ..notification(NotificationKind::Grade, at_ms)
            });
        }
        let moved = extension::moved_at_ms(view.store, assignment, user_id)?.max(assignment.dates_moved_at_ms);
        let by_outage = outages::for_student(view, access, assignment)?;
        if let Some(by_outage) = by_outage.filter(|it| Some(it.at_ms) > moved) {
            found.push(by_outage);
        } else if let Some(at_ms) = moved.filter(|at_ms| *at_ms >= since_ms) {
            let dates = dates::effective(view.store, &access.course, assignment, user_id)?;
            found.push(Notification { due_at_ms: dates.due_at_ms, ..notification(NotificationKind::Dates, at_ms) });
        }
        if let Some(student) = &access.enrollment {
            let at_ms = reminder::latest_at_ms(view.store, &access.course, assignment, student)?;
            found.extend(at_ms.map(|at_ms| notification(NotificationKind::Reminder, at_ms)));
        }
        let corrected_at_ms = fresh::starter_corrected_at_ms(view, access, assignment)?;
        found.extend(corrected_at_ms.map(|at_ms| notification(NotificationKind::Starter, at_ms)));
        let available_at_ms = fresh::assignment_available_at_ms(view, access, assignment)?;
        found.extend(available_at_ms.map(|at_ms| notification(NotificationKind::Assignment, at_ms)));
    }
    found.extend(late_work_decisions(view, access, assignments)?);
    found.extend(extensions::declined(view, access, assignments)?);
    found.extend(restores::notifications(view, access)?);
    let mut found = recent_with_read_state(view, found)?;
    found.extend(fresh::material_notifications(view, access)?);
    Ok(found)
}

/// Returns a staff member's notifications: grading assigned to them, problems with checkers, outages, and the upcoming
/// deletion of the course's work.
fn staff_notifications(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    let (course_id, mut found) = (access.course.id(), Vec::new());
    for share in graders::assigned_students(view.store, course_id, view.actor.user_id())? {
        let Some(assignment) = lookup::assignment(view.store, course_id, &share.assignment_id)? else { continue };
        let notification = about(access, &assignment, NotificationKind::Grading, share.at_ms);
        found.push(Notification { count: share.students, ..notification });
    }
    found.extend(retention::deletion_notice(view, access)?);
    found.extend(corrected_grades(view, access)?);
    found.extend(checkers::problems(view, access)?);
    found.extend(extensions::requested(view, access)?);
    found.extend(outages::for_instructor(view, access)?);
    found.extend(restores::notifications(view, access)?);
    recent_with_read_state(view, found)
}

/// Tells an instructor that an upgrade corrected some of the course's grades.
fn corrected_grades(view: &View<'_>, access: &CourseAccess) -> StoreResult<Option<Notification>> {
    let record = policy::read(view.store, access.course.id())?;
    Ok((record.corrections > 0 && access.is_instructor()).then(|| Notification {
        id: format!("{}-{}", id_prefix(NotificationKind::GradesCorrected), access.course.course_id),
        kind: NotificationKind::GradesCorrected.into(),
        course_slug: access.course.slug.clone(),
        title: access.course.title.clone(),
        at_ms: record.corrected_at_ms,
        count: record.corrections,
        ..Notification::default()
    }))
}

/// Drops expired notifications, and sets the `unread` flag on the rest.
fn recent_with_read_state(view: &View<'_>, mut found: Vec<Notification>) -> Result<Vec<Notification>> {
    let since_ms = view.now_ms - MAX_AGE_MS;
    found.retain(|it| it.at_ms >= since_ms);
    for it in &mut found {
        it.unread = read_at_ms(view, &it.id)?.is_none_or(|read_ms| read_ms < it.at_ms);
    }
    Ok(found)
}

/// Returns a notification for each of the caller's late-work requests that was accepted or rejected.
fn late_work_decisions(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
) -> Result<Vec<Notification>> {
    let course_id = access.course.id();
    let prefix = (course_id, view.actor.user_id());
    let rows = view.store.prefix(tables::ExtensionRequestsByUser, prefix, None, Order::Descending, MAX_REQUESTS)?;
    let mut found = Vec::new();
    for (key, assignment_id) in rows {
        let (.., request_id) = tables::ExtensionRequestsByUser.parts(&key);
        let record = view.store.get(tables::ExtensionRequests, (course_id, request_id))?;
        let assignment = assignments.iter().find(|it| it.assignment_id.as_bytes() == &*assignment_id);
        if let (Some(assignment), Some(record)) = (assignment, record)
            && let Some(at_ms) = record.decided_at_ms
        {
            found.push(Notification {
                id: format!("{}-{}", id_prefix(NotificationKind::Extension), record.request_id),
                accepted: record.state() == ExtensionState::Accepted,
                ..about(access, assignment, NotificationKind::Extension, at_ms)
            });
        }
    }
    Ok(found)
}

/// Returns a notification about an assignment. Its id is the same for all events of this kind.
fn about(access: &CourseAccess, assignment: &AssignmentRecord, kind: NotificationKind, at_ms: i64) -> Notification {
    Notification {
        id: format!("{}-{}", id_prefix(kind), assignment.assignment_id),
        kind: kind.into(),
        at_ms,
        course_slug: access.course.slug.clone(),
        title: assignment::title(assignment).into(),
        assignment_slug: assignment.slug.clone(),
        count: 1,
        ..Notification::default()
    }
}

/// Returns when the caller last read a notification.
fn read_at_ms(view: &View<'_>, id: &str) -> StoreResult<Option<i64>> {
    let mark = view.store.get_raw(tables::NotificationReads, (view.actor.user_id(), id))?;
    let bytes = mark.and_then(|bytes| <[u8; 8]>::try_from(bytes).ok());
    Ok(bytes.map(|bytes| i64::try_from(u64::from_be_bytes(bytes)).unwrap_or(i64::MAX)))
}

fn id_prefix(kind: NotificationKind) -> &'static str {
    match kind {
        NotificationKind::Grade => "grade",
        NotificationKind::Extension => "extension",
        NotificationKind::Dates => "dates",
        NotificationKind::Starter => "starter",
        NotificationKind::Reminder => "reminder",
        NotificationKind::TimeRequested => "time-requested",
        NotificationKind::TimeDeclined => "time-declined",
        NotificationKind::Grading => "grading",
        NotificationKind::Assignment => "assignment",
        NotificationKind::Material => "material",
        NotificationKind::Announcement => "announcement",
        NotificationKind::GradesCorrected => "grades-corrected",
        NotificationKind::Deletion => "deletion",
        NotificationKind::CheckFailed => "check-failed",
        NotificationKind::CheckerTotal => "checker-total",
        NotificationKind::RerunWaits => "rerun-waits",
        NotificationKind::Outage => "outage",
        NotificationKind::Restored => "restored",
        NotificationKind::Message | NotificationKind::Unspecified => "thread",
    }
}

#[cfg(test)]
mod tests;

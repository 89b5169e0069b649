//! Notifications: what happened lately that concerns somebody, and what of it they have not seen.
//!
//! Nothing is written when something happens: a grade that is posted for ten thousand students is no ten thousand notifications.
//! What happened stands in the records already, with its time. All that is kept is when somebody read of it, and something is unread
//! while it is newer than that. What is older than [`KEPT_MS`] is no news to anybody.

mod checkers;
pub(crate) mod fresh;

use std::collections::BTreeMap;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, EventKind, ExtensionState, Notification, NotificationKind};

use crate::access::actor::CourseAccess;
use crate::access::context::{Audience, Tx, View};
use crate::access::enrollment;
use crate::records::assignment::{self, points_possible};
use crate::records::{dates, extension, grade};
use crate::requests::{announcements, graders, retention, threads};
use crate::store::hex::to_hex;
use crate::store::keys::{ID_BYTES, key1, key2};
use crate::store::paging::PageRequest;
use crate::store::refusal::{Result, refuse};
use crate::store::tables::{self, Table};
use crate::store::words::because;
use crate::store::{Order, StoreExt, StoreResult, lookup};

/// News older than this is none: four weeks.
pub const KEPT_MS: i64 = 28 * 24 * 60 * 60 * 1000;
/// Courses of one person that are looked at, the latest.
const MAX_COURSES: usize = 100;
/// Extension requests of one student in one course that are looked at, latest first.
const MAX_REQUESTS: usize = 50;
/// Notifications that one call may name.
const MAX_NAMED: usize = 100;
/// Notifications that one call marks when it marks everything.
const MAX_MARKED: usize = 500;

/// Returns what concerns the caller in all their courses, latest first.
pub fn list_notifications(
    view: &View<'_>,
    request: &v1::ListNotificationsRequest,
) -> Result<v1::ListNotificationsResponse> {
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    // The latest first: a page goes on below the last key of the one before.
    let key = |it: &Notification| [&key1(it.at_ms)[..], it.id.as_bytes()].concat();
    let all = in_courses(view, "")?.into_iter().filter(|it| it.unread || !request.unread_only);
    let mut rows: Vec<(Vec<u8>, Notification)> = all.map(|it| (key(&it), it)).collect();
    rows.retain(|(key, _)| page.after.as_ref().is_none_or(|after| key < after));
    rows.sort_by(|(a, _), (b, _)| b.cmp(a));
    let more = rows.len() > page.rows;
    rows.truncate(page.rows);
    let last = rows.last().filter(|_| more).map(|(key, _)| to_hex(key));
    let notifications = rows.into_iter().map(|(_, it)| it).collect();
    Ok(v1::ListNotificationsResponse { notifications, next_page_token: last.unwrap_or_default() })
}

/// For the first page: what a student of the course has not seen of their news, or one of the staff of what they are to
/// grade.
pub(crate) fn unread(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
) -> Result<Vec<v1::UnreadItem>> {
    let news = if access.is_student() { of_student(view, access, assignments)? } else { of_grader(view, access)? };
    let unread = news.into_iter().filter(|it| it.unread);
    let item = |it: Notification| v1::UnreadItem {
        course_slug: it.course_slug,
        title: it.title,
        at_ms: it.at_ms,
        count: 1,
        kind: it.kind,
        notification_id: it.id,
        assignment_slug: it.assignment_slug,
        material_slug: it.material_slug,
        ..v1::UnreadItem::default()
    };
    Ok(unread.map(item).collect())
}

/// Marks something as read: a thread up to a message, an announcement, notifications by their ids, or everything.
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
    if request.notification_ids.len() > MAX_NAMED {
        return refuse(because::too_many_notifications(&MAX_NAMED));
    }
    let mut unread = in_courses(&tx.view(), &request.course)?;
    unread.retain(|it| it.unread && (request.everything || request.notification_ids.contains(&it.id)));
    let rest = unread.len().saturating_sub(MAX_MARKED);
    for it in unread.into_iter().take(MAX_MARKED) {
        let access = CourseAccess::open(tx.store, &tx.actor, &it.course_slug)?;
        match it.kind() {
            NotificationKind::Message => threads::mark_read(tx, &access, it.thread_number, 0)?,
            NotificationKind::Announcement => announcements::mark_read(tx, &access, &it.announcement_id)?,
            _ => {
                let (user_id, now_ms) = (tx.actor.user_id().to_owned(), tx.now_ms());
                tx.put_raw(tables::NotificationReads, key2(&user_id, &it.id), key1(now_ms));
                tx.event(EventKind::ReadState, &access.course.course_id, &it.id, Audience::User(user_id));
            }
        }
    }
    Ok(v1::MarkReadResponse { still_unread: u32::try_from(rest).unwrap_or(u32::MAX) })
}

/// Returns what concerns the caller in one course, or in all of theirs.
fn in_courses(view: &View<'_>, named: &str) -> Result<Vec<Notification>> {
    let mut found = Vec::new();
    for access in enrollment::open_courses(view, named, MAX_COURSES)? {
        add_course(view, &access, &mut found)?;
    }
    Ok(found)
}

fn add_course(view: &View<'_>, access: &CourseAccess, found: &mut Vec<Notification>) -> Result<()> {
    let since_ms = view.now_ms - KEPT_MS;
    let threads = threads::counts(view, access)?.unread.into_iter().map(|it| Notification {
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
    for (it, unread) in announcements::latest(view, &access.course, false)? {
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
                ..Notification::default()
            });
        }
    }
    if access.is_student() {
        let assignments = assignment::published_assignments(view.store, &access.course.course_id)?;
        found.extend(of_student(view, access, &assignments)?);
    } else {
        found.extend(of_grader(view, access)?);
    }
    Ok(())
}

/// Returns what happened to a student's work, and what is new to them: grades, dates, decisions, assignments,
/// materials.
fn of_student(view: &View<'_>, access: &CourseAccess, assignments: &[AssignmentRecord]) -> Result<Vec<Notification>> {
    let (user_id, since_ms) = (view.actor.user_id(), view.now_ms - KEPT_MS);
    let mut found = Vec::new();
    for assignment in assignments {
        let named = |kind: NotificationKind, at_ms: i64| Notification {
            id: format!("{}-{}", word(kind), assignment.assignment_id),
            kind: kind.into(),
            at_ms,
            ..about(access, assignment)
        };
        let grade = grade::grade(view.store, &assignment.assignment_id, user_id)?.filter(|grade| grade.posted);
        if let Some(grade) = grade {
            let at_ms = grade.graded_at_ms.max(grade.posted_at_ms.unwrap_or(0));
            found.push(Notification {
                score: Some(grade::score(&grade)),
                points_possible: points_possible(assignment),
                ..named(NotificationKind::Grade, at_ms)
            });
        }
        let moved = extension::moved_at_ms(view.store, assignment, user_id)?.max(assignment.dates_moved_at_ms);
        if let Some(at_ms) = moved.filter(|at_ms| *at_ms >= since_ms) {
            let dates = dates::effective(view.store, &access.course, assignment, user_id)?;
            found.push(Notification { due_at_ms: dates.due_at_ms, ..named(NotificationKind::Dates, at_ms) });
        }
        let came = fresh::assignment_at_ms(view, access, assignment)?;
        found.extend(came.map(|at_ms| named(NotificationKind::Assignment, at_ms)));
    }
    found.extend(decisions(view, access, assignments)?);
    let mut found = latest(view, found)?;
    found.extend(fresh::of_materials(view, access)?);
    Ok(found)
}

/// Returns what somebody of the staff was given to grade, problems of checkers, and whether the course's work is deleted soon.
fn of_grader(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    let (course_id, mut found) = (&access.course.course_id, Vec::new());
    for given in graders::given(view.store, course_id, view.actor.user_id())? {
        let Some(assignment) = lookup::assignment(view.store, course_id, &given.assignment_id)? else { continue };
        found.push(Notification {
            id: format!("{}-{}", word(NotificationKind::Grading), given.assignment_id),
            kind: NotificationKind::Grading.into(),
            at_ms: given.at_ms,
            count: given.students,
            ..about(access, &assignment)
        });
    }
    found.extend(retention::notice(view, access)?);
    found.extend(checkers::problems(view, access)?);
    latest(view, found)
}

/// Returns what of it is news still, and whether the caller has read of it.
fn latest(view: &View<'_>, mut found: Vec<Notification>) -> Result<Vec<Notification>> {
    let since_ms = view.now_ms - KEPT_MS;
    found.retain(|it| it.at_ms >= since_ms);
    let read = read_marks(view, &found)?;
    for it in &mut found {
        it.unread = read.get(&it.id).is_none_or(|read_ms| *read_ms < it.at_ms);
    }
    Ok(found)
}

/// Returns what became of the caller's extension requests.
fn decisions(view: &View<'_>, access: &CourseAccess, assignments: &[AssignmentRecord]) -> Result<Vec<Notification>> {
    let course_id = &access.course.course_id;
    let prefix = key2(course_id, view.actor.user_id());
    let rows = view.store.prefix(tables::ExtensionRequestsByUser, &prefix, None, Order::Descending, MAX_REQUESTS)?;
    let mut found = Vec::new();
    for (key, assignment_id) in rows {
        let request_id = &key[key.len().saturating_sub(ID_BYTES)..];
        let record = view.store.record(tables::ExtensionRequests, &key2(course_id, request_id))?;
        let assignment = assignments.iter().find(|it| it.assignment_id.as_bytes() == &*assignment_id);
        if let (Some(assignment), Some(record)) = (assignment, record)
            && let Some(at_ms) = record.decided_at_ms
        {
            found.push(Notification {
                id: format!("{}-{}", word(NotificationKind::Extension), record.request_id),
                kind: NotificationKind::Extension.into(),
                at_ms,
                accepted: record.state() == ExtensionState::Accepted,
                ..about(access, assignment)
            });
        }
    }
    Ok(found)
}

fn about(access: &CourseAccess, assignment: &AssignmentRecord) -> Notification {
    Notification {
        course_slug: access.course.slug.clone(),
        title: assignment::title(assignment).into(),
        assignment_slug: assignment.slug.clone(),
        count: 1,
        ..Notification::default()
    }
}

/// Returns when the caller read of each of these.
fn read_marks(view: &View<'_>, found: &[Notification]) -> StoreResult<BTreeMap<String, i64>> {
    let mut marks = BTreeMap::new();
    for it in found {
        let mark = view.store.get(Table::NotificationReads, &key2(view.actor.user_id(), &it.id))?;
        if let Some(bytes) = mark.and_then(|bytes| <[u8; 8]>::try_from(bytes).ok()) {
            marks.insert(it.id.clone(), i64::try_from(u64::from_be_bytes(bytes)).unwrap_or(i64::MAX));
        }
    }
    Ok(marks)
}

/// Returns what ids of that kind begin with.
fn word(kind: NotificationKind) -> &'static str {
    match kind {
        NotificationKind::Grade => "grade",
        NotificationKind::Extension => "extension",
        NotificationKind::Dates => "dates",
        NotificationKind::Grading => "grading",
        NotificationKind::Assignment => "assignment",
        NotificationKind::Material => "material",
        NotificationKind::Announcement => "announcement",
        NotificationKind::Deletion => "deletion",
        NotificationKind::CheckFailed => "check-failed",
        NotificationKind::CheckerTotal => "checker-total",
        NotificationKind::Message | NotificationKind::Unspecified => "thread",
    }
}

#[cfg(test)]
#[path = "notifications_tests.rs"]
mod tests;

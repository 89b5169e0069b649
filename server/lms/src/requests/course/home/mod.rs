//! The home page: the caller's courses, due work, unread items and latest grades, all read from one consistent view of
//! the state.

mod due;
mod standing;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::unread::{MAX_ITEMS as MAX_UNREAD, keep_newest};
use lectern_proto::v1::{self, HomeCourse};

use self::standing::{Standing, Unread};
use crate::access::context::Event;
use crate::access::prelude::*;
use crate::records::course_totals::Ledger;
use crate::records::quizzes::practice;
use crate::records::section_view::SectionView;
use crate::records::{assignment, term};
use crate::requests::deadlines::late_work;
use crate::requests::grading::regrades;
use crate::requests::messages::{announcements, help_queue, notifications, threads};
use crate::requests::people::invitations;
use crate::store::refusal::Failure;

/// The maximum number of courses to show. The most recent ones are kept.
const MAX_COURSES: usize = 100;
const MAX_GRADES: usize = 10;
/// The counts of ungraded attempts and pending late-work requests are capped at this number.
const MAX_COUNTED: usize = 1_000;

/// Returns the caller's home page. Courses that the caller can't currently open are only listed by name.
pub fn get_home(view: &View<'_>, _request: &v1::GetHomeRequest) -> Result<v1::GetHomeResponse> {
    let user = view.actor.user()?;
    let mut home =
        v1::GetHomeResponse { now_ms: view.now_ms, user: Some(user.clone()), ..v1::GetHomeResponse::default() };
    let mut standings = Vec::new();
    for course_id in enrollment::courses_of(view.store, user.id(), MAX_COURSES)? {
        let access = match CourseAccess::open(view.store, view.actor, &course_id) {
            Ok(access) if access.enrollment.is_some() => access,
            Ok(_) | Err(Failure::Refused(_)) => {
                home.closed.extend(invitations::closed_course(view, &course_id)?);
                continue;
            }
            Err(error) => return Err(error),
        };
        let standing = access.is_student().then(|| Standing::of_caller(view, &access)).transpose()?;
        home.courses.push(course_summary(view, &access, standing.as_deref(), &mut home.unread)?);
        standings.extend(standing.map(|standing| (access, standing)));
    }
    let mut candidates = Vec::new();
    let mut grades: Vec<&(i64, v1::HomeGrade)> = Vec::new();
    for (access, standing) in &standings {
        candidates.extend(standing.due.iter().map(|candidate| (access, candidate)));
        grades.extend(&standing.grades);
    }
    home.due = due::soonest(view, candidates)?;
    grades.sort_by_key(|(changed_at_ms, _)| std::cmp::Reverse(*changed_at_ms));
    home.grades = grades.into_iter().take(MAX_GRADES).map(|(_, grade)| grade.clone()).collect();
    keep_newest(&mut home.unread);
    Ok(home)
}

/// Returns what a forum post has changed on a student's home. Returns `None` if the caller must load the home again:
/// for other events, for staff, and if the thread has nothing unread.
pub fn unread_after_post(view: &View<'_>, event: &Event) -> Result<Option<v1::UnreadThread>> {
    if !event.is_forum_post() {
        return Ok(None);
    }
    let access = match CourseAccess::open(view.store, view.actor, &event.course_id) {
        Ok(access) if access.is_student() => access,
        Ok(_) | Err(Failure::Refused(_)) => return Ok(None),
        Err(error) => return Err(error),
    };

    let mut counts = threads::counts_listing(view, &access, 1, |thread| thread.thread_id == event.id)?;
    let Some(item) = counts.unread.pop() else { return Ok(None) };
    Ok(Some(v1::UnreadThread { item: Some(item), unread_messages: counts.unread_messages }))
}

/// Summarises a course, and adds its newest unread items to `unread`. Only students have a `standing`.
fn course_summary(
    view: &View<'_>,
    access: &CourseAccess,
    standing: Option<&Standing>,
    unread: &mut Vec<v1::UnreadItem>,
) -> Result<HomeCourse> {
    let counts = threads::counts(view, access, MAX_UNREAD)?;
    let mut course = HomeCourse {
        course_id: access.course.course_id.clone(),
        state: access.course.state,
        time_zone: access.course.time_zone.clone(),
        slug: access.course.slug.clone(),
        code: access.course.code.clone(),
        title: access.course.title.clone(),
        my_type: u32::try_from(i32::from(access.enrollment_type())).unwrap_or(0),
        unread_messages: counts.unread_messages,
        term: term::find(view.store, &access.course.term)?,
        done: access.has_completed(),
        limited: access.is_limited(),
        ..HomeCourse::default()
    };
    if let Some(standing) = standing {
        course.unread_announcements = standing.announcements.count;
        course.unread_notifications = standing.notifications.count;
        course.current_score = standing.current_score;
        course.current_possible = standing.current_possible;
        course.current_percent = standing.current_percent;
        if access.course.state() == v1::CourseState::Available && !course.done {
            course.reviews_due = practice::reviews_due(view, &access.course)?;
        }
        unread.extend_from_slice(&standing.announcements.newest);
        unread.extend(counts.unread);
        unread.extend_from_slice(&standing.notifications.newest);
    } else {
        let announcements = Unread::of(announcements::unread(view, access)?);
        course.unread_announcements = announcements.count;
        let notifications = notifications::unread_of_staff(view, access)?;
        course.unread_notifications = u32::try_from(notifications.len()).unwrap_or(u32::MAX);
        course.outages = notifications.into_iter().filter(|it| it.outage.is_some() || it.restore.is_some()).collect();
        unread.extend(announcements.newest);
        unread.extend(counts.unread);
    }
    help_queue::add_help_to_home(view, access, &mut course)?;
    if access.is_staff() {
        let published = Ledger::open(view.store, access.course.id())?.assignments;
        let assignments = assignment::only_visible(view.store, access, published)?;
        course.open_threads = counts.open_threads;
        course.needs_grading = match SectionView::for_caller(view.store, access)? {
            Some(sections) => sections.needs_grading(&assignments),
            None => needs_grading(view.store, &assignments)?,
        };
        let regrades = regrades::counts(view, access)?;
        (course.open_regrades, course.my_regrades) = (regrades.open, regrades.mine);
        let pending = late_work::pending_count(view.store, access, MAX_COUNTED)?;
        course.pending_extension_requests = u32::try_from(pending).expect("the count is at most MAX_COUNTED");
    }
    Ok(course)
}

fn needs_grading(store: &dyn Store, assignments: &[AssignmentRecord]) -> Result<u32> {
    let mut waiting = 0;
    for assignment in assignments {
        for key in store.keys(tables::NeedsGrading, assignment.id(), MAX_COUNTED - waiting)? {
            // Don't count work by students who have left the course.
            let (_, user_id) = tables::NeedsGrading.parts(&key);
            let enrollment = store.get(tables::Enrollments, (assignment.course_id(), user_id))?;
            waiting += usize::from(enrollment.is_some_and(|it| enrollment::is_graded_student(&it)));
        }
        if waiting == MAX_COUNTED {
            break;
        }
    }
    Ok(u32::try_from(waiting).expect("the count is at most MAX_COUNTED"))
}

#[cfg(test)]
mod tests;

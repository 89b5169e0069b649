//! The calendar, which lists the assignment dates from all of the caller's courses.
//!
//! Students see their own dates, adjusted for extensions and outages. Staff see the course's default dates. Unpublished
//! assignments aren't shown to anyone.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::{self, CalendarDate, CourseState, DateKind, OverrideSettings};

use crate::access::prelude::*;
use crate::records::dates::{self, EffectiveDates};
use crate::records::{assignment, audience, submission};
use crate::requests::course::materials::paginate;
use crate::store::keys::Parts as _;

/// The maximum number of courses in a user's calendar. The most recent courses are used.
const MAX_COURSES: usize = 100;

/// Lists the dates in the given course, earliest first. Without a course, lists the dates in all of the caller's
/// ongoing courses.
pub fn list_dates(view: &View<'_>, request: &v1::ListDatesRequest) -> Result<v1::ListDatesResponse> {
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let from_ms = request.from_ms.unwrap_or(view.now_ms);
    let mut rows: Vec<(Vec<u8>, CalendarDate)> = Vec::new();
    for access in enrollment::open_courses(view, &request.course, MAX_COURSES)? {
        if request.course.is_empty() && access.course.state() == CourseState::Completed {
            continue;
        }
        for date in course_dates(view, &access, request)? {
            if date.at_ms >= from_ms {
                let key = (date.at_ms, &*date.assignment_id, date.kind.unsigned_abs()).encode();
                rows.push((key, date));
            }
        }
    }
    let (dates, next_page_token) = paginate(rows, &page);
    Ok(v1::ListDatesResponse { dates, next_page_token, now_ms: view.now_ms })
}

fn course_dates(view: &View<'_>, access: &CourseAccess, request: &v1::ListDatesRequest) -> Result<Vec<CalendarDate>> {
    let mut found = Vec::new();
    paging::each(view.store, tables::Assignments, access.course.id(), assignment::MAX_ASSIGNMENTS, |it| {
        if !assignment::is_published(&it) || (it.deleted && !request.cancelled) {
            return Ok(());
        }
        let student = access.is_student().then(|| view.actor.user_id());
        // Skip assignments for other sections, unless the student has left such a section. Their calendar may still
        // have the date, so it must be listed as cancelled, like excused work.
        let own = access.enrollment.as_ref().filter(|_| access.is_student());
        let is_hidden = own.map(|own| audience::is_shown(view.store, &it, own)).transpose()? == Some(false);
        if is_hidden && !own.is_some_and(|own| audience::has_left(&it, own)) {
            return Ok(());
        }
        let dates = match student {
            Some(user_id) => dates::effective(view.store, &access.course, &it, user_id)?,
            None => dates::with_override(view.store, &access.course, &it, &OverrideSettings::default())?,
        };
        let is_exempt = dates.excused || is_hidden;
        if is_exempt && !request.cancelled {
            return Ok(());
        }
        let shown = dates_to_show(&dates, request.all_kinds);
        if shown.is_empty() {
            return Ok(());
        }
        let submitted = match student {
            Some(user_id) => submission::attempts_used(view.store, it.assignment_id(), user_id)? > 0,
            None => false,
        };
        for (kind, at_ms) in shown {
            let date = to_proto(&access.course, &it, kind, at_ms);
            found.push(CalendarDate { submitted, cancelled: it.deleted || is_exempt, ..date });
        }
        Ok(())
    })?;
    Ok(found)
}

/// Returns the assignment dates to show in the calendar. Unless `all_kinds` is set, returns only one date: the due
/// date, or the closing date if there is no due date.
fn dates_to_show(dates: &EffectiveDates, all_kinds: bool) -> Vec<(DateKind, i64)> {
    let due = dates.due_at_ms.map(|at_ms| (DateKind::Due, at_ms));
    let closes = dates.lock_at_ms.map(|at_ms| (DateKind::Closes, at_ms));
    if !all_kinds {
        return due.or(closes).into_iter().collect();
    }
    let opens = dates.unlock_at_ms.map(|at_ms| (DateKind::Opens, at_ms));
    // Omit the closing date if it equals the due date.
    let closes = closes.filter(|_| dates.lock_at_ms != dates.due_at_ms);
    [opens, due, closes].into_iter().flatten().collect()
}

fn to_proto(course: &CourseRecord, assignment: &AssignmentRecord, kind: DateKind, at_ms: i64) -> CalendarDate {
    CalendarDate {
        kind: kind.into(),
        at_ms,
        course_slug: course.slug.clone(),
        course_title: course.title.clone(),
        time_zone: course.time_zone.clone(),
        assignment_id: assignment.assignment_id.clone(),
        assignment_slug: assignment.slug.clone(),
        title: assignment::title(assignment).into(),
        points_possible: assignment::points_possible(assignment),
        ..CalendarDate::default()
    }
}

#[cfg(test)]
mod tests;

//! Attendance and lab check-offs.
//!
//! A class meeting is an ordinary assignment. A check-in is an ordinary grade that also records how the student was
//! checked in. Assignment groups, dropped scores, excuses and posting therefore work as for any grade.
//!
//! A student who misses a meeting and attends another section's meeting instead is that section's *guest*. A TA who is
//! limited to that section can check the guest in, but only if the assignment is a meeting that the guest has, and the
//! guest has no grade other than an absence.

mod codes;

use lectern_proto::internal::v1::{AssignmentRecord, CheckInRecord, EnrollmentRecord, GradeRecord};
use lectern_proto::v1::{self, EventKind, Presence};

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::missed_work::MeetingTimes;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, audience, effective_attempt, extension, grade, late_terms};
use crate::rules::checks::scores;
use crate::rules::grading::{self, NewGrade};
use crate::rules::settle::Cause;
use crate::rules::{audit, counts, settle, waiver};
use crate::store::phrases::audit_messages;

pub(crate) use codes::{check_in, close_room_code, open_room_code};

/// Lists an assignment's students with their attendance. A section's list includes guests, i.e. students of other
/// sections who attended its meeting. Staff only.
pub fn list_attendance(view: &View<'_>, request: &v1::ListAttendanceRequest) -> Result<v1::ListAttendanceResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = open_meeting(view.store, &access, &request.assignment)?;
    let section_id = sections::resolve_optional(view.store, &access.course, &request.section)?;
    let has_guests = admits_guests(&access, &assignment);
    let times = MeetingTimes::read(view.store, &assignment)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::Enrollments, access.course.id(), Order::Ascending);
    let (rows, next_page_token) = paging::scan(view.store, rows, &page, |student: EnrollmentRecord| {
        if !enrollment::is_graded_student(&student) {
            return Ok(None);
        }
        let grade = grade::grade(view.store, assignment.id(), student.user_id())?;
        let host = grade.as_ref().and_then(|grade| host_section(grade, &student));
        let is_listed = (access.sees(&student) || (has_guests && host.is_some_and(|id| assists_in(&access, id))))
            && section_id.as_deref().is_none_or(|id| sections::contains(&student, id) || host == Some(id))
            && audience::includes(view.store, &assignment, student.user_id())?;
        if !is_listed {
            return Ok(None);
        }
        let away = grade.is_none() && times.was_away(view.store, &assignment, &student)?;
        Ok(Some(v1::AttendanceRow { away, ..row(view.store, &assignment, &student)? }))
    })?;
    Ok(v1::ListAttendanceResponse {
        rows,
        next_page_token,
        codes: codes::list(view, &access, &assignment)?,
        points_possible: points_possible(&assignment),
        now_ms: view.now_ms,
    })
}

/// Records students as present or absent, or clears their attendance. Never replaces a manually entered grade.
pub(crate) fn mark_attendance(
    tx: &mut Tx<'_, '_>,
    request: &v1::MarkAttendanceRequest,
) -> Result<v1::MarkAttendanceResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = open_meeting(&*tx.store, &access, &request.assignment)?;
    if !(1..=limits::MAX_PAGE_ROWS).contains(&request.users.len()) {
        return refuse(because::name_some_students(&limits::MAX_PAGE_ROWS));
    }
    let Ok(presence) = Presence::try_from(request.presence) else { return refuse(because::bad_presence()) };
    let present = presence == Presence::Present;
    let score = if present { request.score.unwrap_or(points_possible(&assignment)) } else { 0 };
    grade::check_score(&assignment, score)?;
    let room_id = room(&*tx.store, &access, &request.section)?.unwrap_or_default();

    let mut rows = Vec::new();
    for name in &request.users {
        let student = find_attendee(&*tx.store, &access, &assignment, name)?;
        let username = lookup::person(&*tx.store, student.user_id())?.username;
        let before = grade::grade(&*tx.store, assignment.id(), student.user_id())?;
        if !access.sees(&student) {
            if score > points_possible(&assignment) {
                return refuse(because::extra_credit_for_guest(&username));
            }
            if room_id.is_empty() {
                return refuse(because::room_needs_section());
            }
            let is_own_guest = before.as_ref().and_then(|it| host_section(it, &student)) == Some(room_id.as_str());
            if !(is_own_guest || (present && before.as_ref().is_none_or(is_absence))) {
                return refuse(because::guest_has_grade(&username));
            }
        }
        if before.as_ref().is_some_and(|grade| grade.check_in.is_none() && !is_absence(grade)) {
            return refuse(because::grade_is_not_attendance(&username, &assignment.slug));
        }
        if presence == Presence::Unspecified {
            clear(tx, &access, &assignment, student.user_id())?;
        } else {
            let mark = CheckInRecord { present, by_code: false, section_id: room_id.clone() };
            let grader_id = tx.actor.user_id().to_owned();
            record(tx, &access, &assignment, student.user_id(), (mark, score), grader_id.into())?;
        }
        rows.push(row(&*tx.store, &assignment, &student)?);
    }
    Ok(v1::MarkAttendanceResponse { rows })
}

/// Looks up a published assignment to take attendance for. Refuses quizzes, and assignments that have a rubric or are
/// graded anonymously.
fn open_meeting(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    let assignment = grade::gradable_assignment(store, access, name)?;
    if quiz::is_quiz(&assignment) || assignment.rubric || anonymous::is_active(&assignment) {
        return refuse(because::no_attendance_for(&assignment.slug));
    }
    Ok(assignment)
}

/// Returns the id of the section that is meeting. If `name` is empty and the caller is limited to exactly one section,
/// defaults to that section.
fn room(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<Option<String>> {
    match sections::resolve_optional(store, &access.course, name)? {
        Some(id) if !assists_in(access, &id) => refuse(because::not_your_section(&name)),
        Some(id) => Ok(Some(id)),
        None => Ok(match limit(access) {
            Some([only]) => Some(only.clone()),
            _ => None,
        }),
    }
}

/// Returns the ids of the sections that the caller is limited to.
fn limit(access: &CourseAccess) -> Option<&[String]> {
    access.enrollment.as_ref().filter(|_| access.is_limited()).map(|it| it.only_section_ids.as_slice())
}

/// Returns true if the caller may take attendance in this section. Only staff limited to other sections may not.
fn assists_in(access: &CourseAccess, section_id: &str) -> bool {
    limit(access).is_none_or(|ids| ids.iter().any(|id| id == section_id))
}

/// Returns true if the caller may give this assignment's points to students of any section.
fn admits_guests(access: &CourseAccess, assignment: &AssignmentRecord) -> bool {
    !access.is_limited() || assignment::is_meeting(assignment)
}

/// Returns true if a student can attend. Being a guest gives nobody an assignment that is only for other sections.
fn can_attend(store: &dyn Store, assignment: &AssignmentRecord, student: &EnrollmentRecord) -> StoreResult<bool> {
    audience::includes(store, assignment, student.user_id())
}

/// Looks up a student by name. The student must be visible to the caller, unless the caller may check in guests from
/// other sections.
fn find_attendee(
    store: &dyn Store,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    name: &str,
) -> Result<EnrollmentRecord> {
    if let Some(user) = lookup::user(store, name)?.and_then(|record| record.user)
        && let Some(student) = enrollment::find(store, access.course.id(), user.id())?
        && enrollment::is_graded_student(&student)
        && (access.sees(&student) || (admits_guests(access, assignment) && can_attend(store, assignment, &student)?))
    {
        return Ok(student);
    }
    refuse(because::not_enrolled_as_student(&name, &access.course.slug))
}

/// Returns true if the grade is for an absence or for missing work. A check-in may replace such a grade.
fn is_absence(grade: &GradeRecord) -> bool {
    grade.check_in.as_ref().map_or(grade.automatic && grade.attempt == 0, |mark| !mark.present)
}

/// Returns the id of the section where the student's attendance was taken, if it isn't one of their own sections.
fn host_section<'a>(grade: &'a GradeRecord, student: &EnrollmentRecord) -> Option<&'a str> {
    let section_id = grade.check_in.as_ref()?.section_id.as_str();
    (!section_id.is_empty() && !sections::contains(student, section_id)).then_some(section_id)
}

/// Stores an attendance mark and its score as the student's grade. Keeps any existing feedback.
fn record(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    (mark, score): (CheckInRecord, i64),
    grader_user_id: String,
) -> Result<GradeRecord> {
    late_terms::require_graded_retakes_paid(&*tx.store, assignment.course_id(), [(assignment, user_id)].into_iter())?;
    let student = lookup::person(&*tx.store, user_id)?;
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let reason = match (mark.present, mark.by_code) {
        (true, true) => audit_messages::present_by_code(),
        (true, false) => audit_messages::present(),
        (false, _) => audit_messages::absent(),
    };
    let attempt = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    let new_grade = NewGrade {
        score,
        feedback: before.as_ref().map_or_default(|grade| grade.feedback.clone()),
        attempt,
        waive_late: waiver::is_stored(&*tx.store, assignment, user_id, attempt)?,
        grader_user_id,
        adjusted_by_user_id: String::new(),
        by_rubric: false,
        is_individual: assignment.settings.as_ref().is_some_and(|settings| !settings.team_set.is_empty()),
        may_post: true,
        action: "grade.attendance",
        reason: &reason,
        cause: Cause::Grader,
    };
    let entered = grading::enter(tx, &access.course, assignment, &student, new_grade, before.as_ref())?;
    let marked = GradeRecord { check_in: Some(mark), ..entered.clone() };
    settle::put_grade(tx, assignment, Some(&entered), &marked, Cause::Details)?;
    counts::set_needs_grading(tx, assignment, user_id, false)?;
    notify_all_staff(tx, assignment);
    Ok(marked)
}

/// Removes a student's check-in or absence.
fn clear(tx: &mut Tx<'_, '_>, access: &CourseAccess, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let Some(before) = before.filter(|grade| grade.check_in.is_some()) else { return Ok(()) };
    let username = lookup::person(&*tx.store, user_id)?.username;
    if !before.feedback.is_empty() || !before.feedback_file_ids.is_empty() {
        return refuse(because::grade_is_not_attendance(&username, &assignment.slug));
    }
    settle::remove_grade(tx, assignment, user_id, Some(&before), Cause::Grader)?;
    settle::work_changed(tx, assignment, user_id, Cause::Grader)?;
    scores::restore_grade(tx, &access.course, assignment, user_id)?;
    let subject = format!("{}/{} {username}", access.course.slug, assignment.slug);
    audit::Entry::new(assignment.course_id(), "grade.attendance", &subject)
        .before(&grade::describe(&before))
        .after(&audit_messages::no_grade())
        .write(tx);
    let student = user_id.to_owned();
    let audience =
        if before.posted { Audience::UserAndStaff(student.into()) } else { Audience::StaffOf(student.into()) };
    tx.event(EventKind::Grade, assignment.course_id(), &assignment.assignment_id, audience);
    notify_all_staff(tx, assignment);
    Ok(())
}

/// Notifies all staff that attendance changed. The usual grade event only reaches the staff of the student's own
/// sections. If the student attended another section, that section's TA would miss it.
fn notify_all_staff(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) {
    tx.event(EventKind::Grading, assignment.course_id(), &assignment.assignment_id, Audience::Staff);
}

fn row(store: &dyn Store, assignment: &AssignmentRecord, student: &EnrollmentRecord) -> Result<v1::AttendanceRow> {
    let grade = grade::grade(store, assignment.id(), student.user_id())?;
    let grade = grade.as_ref();
    let mark = grade.and_then(|grade| grade.check_in.as_ref());
    let presence = match grade {
        None => Presence::Unspecified,
        Some(grade) if mark.map_or(!is_absence(grade) && grade.entered_score > 0, |it| it.present) => Presence::Present,
        Some(_) => Presence::Absent,
    };
    let host = grade.and_then(|grade| host_section(grade, student));
    Ok(v1::AttendanceRow {
        student: Some(lookup::person(store, student.user_id())?),
        sections: sections::names(store, student.course_id(), sections::ids(student))?,
        presence: presence.into(),
        score: grade.map(grade::score),
        marked_at_ms: grade.map(grade::given_at_ms),
        by_code: mark.is_some_and(|mark| mark.by_code),
        guest_in: host.map(|id| sections::name(store, student.course_id(), id)).transpose()?.unwrap_or_default(),
        excused: extension::in_effect(store, assignment, student.user_id())?.excused,
        away: false,
    })
}

#[cfg(test)]
mod tests;

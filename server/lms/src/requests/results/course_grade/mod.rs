//! Explains a student's course grade, and lists which students meet an assignment's prerequisite.

use lectern_grading::Mark;
use lectern_grading::results::OpenWork;
use lectern_proto::internal::v1::{AssignmentRecord, CourseGradeRecord, EnrollmentRecord};
use lectern_proto::v1::{self, CourseState, PersonRef};

use crate::access::prelude::*;
use crate::records::admission::{self, Admissions};
use crate::records::allowances::{self, Account, Book};
use crate::records::course_totals::Ledger;
use crate::records::quizzes::attempt;
use crate::records::{anonymous, assignment, audience, dates, final_grade, forecast, posted_grade, submission};
use crate::rules::late_cost;

/// Explains how a student's course grade is calculated. Students can only ask about their own grade, and their
/// explanation uses only posted scores.
pub fn explain_course_grade(
    view: &View<'_>,
    request: &v1::ExplainCourseGradeRequest,
) -> Result<v1::ExplainCourseGradeResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let student = if request.user.is_empty() {
        access.require_student()?;
        lookup::person(view.store, view.actor.user_id())?
    } else {
        access.require_staff()?;
        enrollment::require_student(view.store, &access, &request.user)?
    };
    let (course_id, user_id) = (access.course.id(), student.user_id());
    let posted_only = request.posted_only || request.user.is_empty();
    let final_override = if posted_only {
        final_grade::visible(view.store, &access, user_id)?
    } else {
        final_grade::read(view.store, course_id, user_id)?
    };
    let mut ledger = Ledger::open(view.store, course_id)?;
    let row = ledger.row(view.store, course_id, user_id)?;
    let marks = ledger.marks(&row, posted_only);
    let completed = access.course.state() == CourseState::Completed;
    let book = Book::open(view.store, course_id, &ledger.policy)?;
    let account = if posted_only { book.for_students() } else { book }.account(view.store, user_id)?;
    let is_withheld = !account.balances().is_empty() && allowances::are_withheld(view.store, &access)?;
    let account = (!is_withheld).then_some(&account);
    let mut open = Vec::new();
    for (index, (assignment, mark)) in ledger.assignments.iter().zip(&marks).enumerate() {
        if !completed && is_open(view, &access, assignment, user_id, *mark, account)? {
            open.push(index);
        }
    }
    let explained = if is_withheld || access.enrollment.as_ref().is_some_and(enrollment::has_left) {
        // An outlook would reveal the balances, or tell a former student what has been published since.
        let open: Vec<_> = open.into_iter().map(OpenWork::on_time).collect();
        v1::ExplainCourseGradeResponse { outlook: Vec::new(), ..ledger.explain(&marks, &open) }
    } else {
        ledger.explain(&marks, &forecast::open_work(view, &access, &ledger, user_id, &open)?)
    };

    let calculated = ledger.calculate(&marks, final_override.clone().unwrap_or_default());
    let grade = ledger.grade(view.store, course_id, user_id, &marks, final_override)?;
    let explained = if have_same_steps(&grade, &calculated) {
        explained
    } else {
        // Today's steps would lead to another grade than the stored one.
        v1::ExplainCourseGradeResponse { from_earlier_release: true, open: explained.open, ..Default::default() }
    };

    let mut total = grade.total.unwrap_or_default();
    if !posted_only {
        total = posted_grade::add(view.store, &mut ledger, course_id, user_id, &row, total)?;
    }
    Ok(v1::ExplainCourseGradeResponse { student: Some(student), total: Some(total), completed, ..explained })
}

/// Returns true if the explanation of one final grade also explains the other.
fn have_same_steps(first: &CourseGradeRecord, second: &CourseGradeRecord) -> bool {
    let result = |grade: &CourseGradeRecord| grade.total.clone().map(|total| (total.r#final, total.final_level));
    result(first) == result(second)
        && first.columns == second.columns
        && first.dropped_in_final == second.dropped_in_final
}

/// Returns true if a student can still get a score for an assignment. They can't if it closed without a submission, or
/// if a retake or its lateness costs more than is left of their allowance. Without `account`, nothing costs too much.
fn is_open(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    mark: Mark,
    account: Option<&Account>,
) -> Result<bool> {
    if !mark.is_open() {
        return Ok(false);
    }
    let id = assignment.id();
    if (access.is_staff() && anonymous::is_active(assignment))
        || submission::attempts_used(view.store, id, user_id)? > 0
        || attempt::has_open_attempt(view.store, id, user_id)?
    {
        return Ok(true);
    }
    let retake = assignment.settings.as_ref().and_then(|settings| settings.retake.as_ref());
    if retake.zip(account).is_some_and(|(it, account)| {
        !account.has_taken(assignment) && account.left(&it.allowance, None).unwrap_or(0) < it.units
    }) {
        return Ok(false);
    }
    let is_on_paper = !assignment.settings.as_ref().is_some_and(dates::takes_submissions);
    let dates = dates::effective(view.store, &access.course, assignment, user_id)?;
    let unpaid = late_cost::unpaid_allowance(view, &access.course, assignment, user_id, &dates, view.now_ms)?;
    Ok(is_on_paper || (!dates.is_past_lock(view.now_ms) && unpaid.and(account).is_none()))
}

/// Lists the students that the caller can see, and whether each meets an assignment's prerequisite or has had it
/// waived. Staff only.
pub fn list_admissions(view: &View<'_>, request: &v1::ListAdmissionsRequest) -> Result<v1::ListAdmissionsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let Some(mut admissions) = Admissions::open(view.store, &assignment)? else {
        return refuse(because::no_prerequisite(&assignment.slug));
    };
    let rows = (tables::Enrollments, access.course.id(), Order::Ascending);
    let (students, next_page_token) = paging::scan(view.store, rows, &page, |enrollment: EnrollmentRecord| {
        if !enrollment::is_graded_student(&enrollment)
            || !access.sees(&enrollment)
            || !audience::includes(view.store, &assignment, enrollment.user_id())?
        {
            return Ok(None);
        }
        let user = view.store.get(tables::Users, enrollment.user_id())?;
        let user = user.and_then(|record| record.user).unwrap_or_default();
        Ok(Some(v1::StudentAdmission {
            admission: Some(admissions.of(view.store, enrollment.user_id())?),
            student: Some(PersonRef { user_id: enrollment.user_id, username: user.username, name: user.name }),
            sis_user_id: user.sis_user_id,
        }))
    })?;
    Ok(v1::ListAdmissionsResponse {
        prerequisite: admission::prerequisite(&assignment).into(),
        students,
        next_page_token,
    })
}

#[cfg(test)]
mod tests;

//! Stops students from posting or asking the tutor while they take an exam.
//!
//! The restriction covers all courses, because the same classmates could read a question posted in another course.
//! `requests/messages/threads/exam_guard.rs` also closes the forum to these students, except for questions to the staff.
//!
//! An exam with no time limit and no closing date runs until the student submits it. The restriction is lifted if the
//! student can no longer submit, because the course is completed or they are no longer enrolled.

use lectern_proto::internal::v1::{CourseRecord, QuizAttemptRecord};
use lectern_proto::v1::{CourseState, EnrollmentState, EnrollmentType};

use crate::access::prelude::*;
use crate::records::quizzes::attempt::is_in_progress;

/// The maximum number of running exams to check per student.
const MAX_RUNNING: usize = 100;

/// Records a new attempt as a running exam, if the quiz is an exam.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, attempt: &QuizAttemptRecord) {
    if attempt.exam && is_in_progress(attempt) {
        let key = (attempt.user_id(), attempt.assignment_id());
        tx.put_raw(tables::RunningExams, key, attempt.course_id.clone().into_bytes());
    }
}

/// Removes a finished attempt from the running exams.
pub(crate) fn end(tx: &mut Tx<'_, '_>, attempt: &QuizAttemptRecord) {
    if attempt.exam {
        tx.delete(tables::RunningExams, (attempt.user_id(), attempt.assignment_id()));
    }
}

/// An exam that a student is taking.
pub(crate) struct RunningExam {
    pub course_id: String,
    pub course_slug: String,
    pub assignment_id: String,
    pub slug: String,
}

impl RunningExam {
    /// Returns a name such as `cs101/midterm`.
    pub(crate) fn name(&self) -> String {
        format!("{}/{}", self.course_slug, self.slug)
    }
}

/// Returns the exams that a student is taking, in all courses.
pub(crate) fn running(store: &dyn Store, user_id: &UserId) -> Result<Vec<RunningExam>> {
    let mut exams = Vec::new();
    for (key, course_id) in store.prefix(tables::RunningExams, user_id, None, Order::Ascending, MAX_RUNNING)? {
        let course_id = CourseId::decode(&course_id);
        let (_, assignment_id) = tables::RunningExams.parts(&key);
        let course = lookup::course(store, course_id)?.unwrap_or_default();
        if !can_submit(store, &course, user_id)? {
            continue;
        }

        let exam = lookup::assignment(store, course_id, assignment_id)?.unwrap_or_default();
        exams.push(RunningExam {
            course_id: course.course_id,
            course_slug: course.slug,
            assignment_id: exam.assignment_id,
            slug: exam.slug,
        });
    }
    Ok(exams)
}

/// Refuses the request if the student is taking an exam.
///
/// Call this before saving anything that other students could read. Submissions are exempt, because they may be due
/// during the exam and the staff see them.
pub(crate) fn require_no_running_exam(store: &dyn Store, user_id: &UserId) -> Result<()> {
    match running(store, user_id)?.first() {
        Some(exam) => Err(because::exam_running(&exam.course_slug, &exam.slug).with("exam", exam.name()).into()),
        None => Ok(()),
    }
}

/// Returns true if the user is an active student and the course is available, so they can still submit an exam.
fn can_submit(store: &dyn Store, course: &CourseRecord, user_id: &UserId) -> StoreResult<bool> {
    let enrollment = enrollment::find(store, course.id(), user_id)?;
    let is_active_student =
        enrollment.is_some_and(|it| it.r#type() == EnrollmentType::Student && it.state() == EnrollmentState::Active);
    Ok(is_active_student && course.state() == CourseState::Available)
}

#[cfg(test)]
mod tests;

//! Operations that each need several requests to the server. The home screen, the finder and the gradebook use them.

use std::path::Path;

use lectern_proto::v1;
use lectern_session::Session;
use lectern_text as text;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{call_with_key, check_auth};

use super::{Change, Env, Made, consent};
use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::program::Instructor;
use crate::deadlines::extensions;
use crate::grading::{grades, offline};

/// A score that was typed into a cell of the gradebook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedScore {
    /// The student and the assignment.
    pub work_ref: WorkRef,
    /// The score before any late deduction.
    pub score: i64,
    /// The grade's revision when typing began.
    pub base_revision: u64,
    /// The student's number of attempts when typing began.
    pub attempts: u32,
}

/// Sends several changes from one form in order, and stops at the first that fails.
///
/// If a change is refused after earlier ones succeeded, returns `Ok` with a description of the refusal. This closes the
/// form, so the user can't repeat the earlier changes by sending it again. After a transient error, a retry is safe
/// because it reuses the idempotency keys.
pub(super) async fn make_several(
    env: &Env,
    key: &str,
    changes: Vec<Change>,
    reply: &Reply<Instructor>,
) -> Result<Made, Failure> {
    let count = changes.len();
    for (index, change) in changes.into_iter().enumerate() {
        let key = format!("{key}-{index}");
        let attempt = || consent::make(env, &key, change.clone(), reply);
        match Box::pin(reply.retry_if_closed(attempt)).await {
            Ok(_) => {}
            Err(failure) if index == 0 || failure.transient => return Err(failure),
            Err(failure) => {
                return Ok(Made::Several(Some(format!("Only {index} of {count} saved: {}", failure.sentence()))));
            }
        }
    }
    Ok(Made::Several(None))
}

/// Saves a score for the attempt that counts towards the student's grade. Keeps the existing feedback. If the late
/// penalty was waived for that attempt, it stays waived.
pub(super) async fn set_score(
    session: &Session,
    key: &str,
    typed: TypedScore,
    reply: &Reply<Instructor>,
) -> Result<v1::SetGradeResponse, Failure> {
    let TypedScore { work_ref: WorkRef { hw, user }, score, base_revision, attempts } = typed;
    let (attempt, grade) = check_auth(grades::current_attempt_and_grade(&hw, &user, session).await, reply).await?;
    if attempt > attempts {
        return Err(Failure::local("the student has just submitted new work"));
    }
    let before = grade.clone().unwrap_or_default();
    // The score is already set. Either the user typed it into a teammate's cell, or an earlier try succeeded but its
    // response was lost.
    if before.revision > base_revision && before.entered_score == score && before.attempt == attempt {
        return Ok(v1::SetGradeResponse { grade, ..Default::default() });
    }
    let request = v1::SetGradeRequest {
        course: hw.course,
        assignment: hw.assignment,
        user,
        score,
        attempt,
        base_revision,
        waive_late: before.late_waived && before.attempt == attempt,
        only_this_student: before.own,
        feedback: before.feedback,
        reason: String::new(),
    };
    call_with_key(session, key, request, reply).await
}

/// Excuses the students with these ids, and returns a summary.
pub(super) async fn excuse(
    hw: &AssignmentRef,
    users: &[String],
    reason: &str,
    session: &Session,
) -> lectern_session::Result<String> {
    let users: Vec<&str> = users.iter().map(String::as_str).collect();
    extensions::command::excuse(hw, &users, reason, session).await?;
    Ok(format!("Excused {} from {}.", text::count(users.len(), "student", "students"), hw.assignment))
}

/// Saves an assignment's submissions to `dir`, and returns a summary with any warnings.
pub(super) async fn fetch_work(hw: &AssignmentRef, dir: &Path, session: &Session) -> lectern_session::Result<String> {
    let fetched = lectern_session::Change::apply(offline::Download::new(hw.clone(), dir.into()), session).await?;
    let submissions = text::count(fetched.students, "submission", "submissions");
    let summary = format!("Saved {submissions} and grades.csv in {}.", dir.display());
    Ok([vec![summary], fetched.warnings].concat().join(" "))
}

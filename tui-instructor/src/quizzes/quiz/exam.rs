//! Gives a quiz the flags of a programming exam, limits a new exam to one attempt, and warns about unsuitable dates.
//!
//! A programming exam stores its time limit, access code and exam flag in the assignment. A quiz stores them with its
//! questions. Only a quiz is limited to one attempt, because in a programming exam each submission is an attempt, and
//! the clock starts only once anyway.

use std::mem::take;

use jiff::tz::TimeZone;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Result, Session};
use lectern_proto::v1;

use super::create::update_assignment;
use crate::ui::settings::flags::Flags;

const ONE_ATTEMPT: &str = "As an exam, it now has one attempt.";

/// Applies the flags to a quiz and its assignment, and returns the assignment's new settings. `was_exam` is true
/// if the stored quiz is an exam.
pub fn apply_flags(
    flags: &Flags<v1::AssignmentSettings>,
    before: &v1::AssignmentSettings,
    quiz: &mut v1::QuizSettings,
    was_exam: bool,
    zone: &TimeZone,
) -> Result<v1::AssignmentSettings> {
    let edited = flags.edited();
    flags.apply_with(before, zone, |assignment| {
        // `--types` can turn a quiz into a programming exam.
        if assignment.submission_types().all(|kind| kind != v1::SubmissionType::Quiz) {
            return;
        }

        if assignment.exam && !edited.has("due") {
            assignment.due_at_ms = assignment.due_at_ms.or(assignment.lock_at_ms);
        }
        if edited.has("time_limit") {
            quiz.time_limit_seconds = take(&mut assignment.time_limit_seconds);
        }
        if edited.has("access_code") {
            quiz.access_code = take(&mut assignment.access_code);
        }
        if edited.has("exam") {
            quiz.exam = take(&mut assignment.exam);
        }
        if quiz.exam && !was_exam && assignment.allowed_attempts == 0 && !edited.has("attempts") {
            assignment.allowed_attempts = 1;
        }
    })
}

/// Gives a quiz that has just become an exam one attempt, unless it has a limit already. Returns a note if it had none.
pub(super) async fn limit_attempts(hw: &AssignmentRef, session: &Session) -> Result<Option<String>> {
    let advice = format!("check the exam's attempts. To limit them, run `assignment edit {hw} --attempts 1`");
    let current = assignment::get(hw, session).await.map_err(|error| error.with_advice(&advice))?;
    if current.settings.is_some_and(|settings| settings.allowed_attempts > 0) {
        return Ok(None);
    }

    let limit = |settings| v1::AssignmentSettings { allowed_attempts: 1, ..settings };
    update_assignment(hw, limit, session).await.map_err(|error| error.with_advice(&advice))?;
    Ok(Some(ONE_ATTEMPT.into()))
}

/// Saves a quiz's rules. If they make it an exam, this also limits its attempts, and the output has a note about that.
#[derive(Clone, Debug, PartialEq)]
pub struct SaveRules {
    pub request: v1::SetQuizRequest,
    /// Whether the stored quiz is an exam.
    pub was_exam: bool,
}

impl Change for SaveRules {
    type Output = (v1::SetQuizResponse, Option<String>);

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Self { request, was_exam } = self;
        let hw = AssignmentRef::new(&request.course, &request.assignment);
        let is_exam = request.settings.as_ref().is_some_and(|settings| settings.exam);

        let response = session.call(request).await?;
        let note = if is_exam && !was_exam { limit_attempts(&hw, session).await? } else { None };
        Ok((response, note))
    }
}

/// If the quiz is an exam, warns about dates that a programming exam couldn't have.
pub fn warn(hw: &AssignmentRef, assignment: &v1::AssignmentSettings, quiz: &v1::QuizSettings, session: &Session) {
    if quiz.exam
        && let Some(problem) = due_date_problem(assignment)
    {
        session.note(&format!("warning: this exam {problem}. To change that, run: assignment edit {hw} --due DATE"));
    }
}

fn due_date_problem(exam: &v1::AssignmentSettings) -> Option<&'static str> {
    if exam.due_at_ms.is_none() {
        Some("has no due date, so it never counts as missing")
    } else if exam.due_at_ms < exam.lock_at_ms {
        Some("is due before it closes, so attempts can be late")
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quizzes::quiz::default_settings;

    fn apply(line: &str, quiz: &mut v1::QuizSettings) -> v1::AssignmentSettings {
        let flags = Flags::parse(&line.split(' ').collect::<Vec<_>>()).unwrap();
        apply_flags(&flags, &default_settings(), quiz, false, &TimeZone::UTC).unwrap()
    }

    #[test]
    fn flags_override_only_their_own_settings() {
        let mut quiz = v1::QuizSettings { time_limit_seconds: 60, access_code: "old".into(), ..Default::default() };

        let exam = apply("--access-code heron --closes 2080-01-01 --attempts 1 --exam", &mut quiz);

        assert_eq!((quiz.time_limit_seconds, &*quiz.access_code, quiz.exam), (60, "heron", true));
        assert_eq!(due_date_problem(&exam), None);
    }

    #[test]
    fn new_exam_has_one_attempt_unless_they_are_named() {
        for (line, attempts) in
            [("--exam", 1), ("--exam --attempts 0", 0), ("--exam --attempts 3", 3), ("--title Q", 0)]
        {
            assert_eq!(apply(line, &mut v1::QuizSettings::default()).allowed_attempts, attempts, "{line}");
        }
    }

    #[test]
    fn exam_from_a_file_has_one_attempt_and_no_due_date() {
        let exam = apply("--closes 2080-01-01", &mut v1::QuizSettings { exam: true, ..Default::default() });

        assert_eq!(exam.allowed_attempts, 1);
        assert_eq!(due_date_problem(&exam), Some("has no due date, so it never counts as missing"));
    }
}

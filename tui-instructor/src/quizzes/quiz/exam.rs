//! Gives a quiz the flags of a programming exam, and warns about settings that don't suit an exam.
//!
//! A programming exam stores its time limit, access code and exam flag in the assignment. A quiz stores them with its
//! questions.

use std::mem::take;

use jiff::tz::TimeZone;
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Result, Session};

use crate::ui::settings::flags::Flags;

/// Applies the flags to a quiz and its assignment, and returns the assignment's new settings.
pub fn apply_flags(
    flags: &Flags<v1::AssignmentSettings>,
    before: &v1::AssignmentSettings,
    quiz: &mut v1::QuizSettings,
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
    })
}

/// If the quiz is an exam, warns about the settings in which it is laxer than a programming exam.
pub fn warn(hw: &AssignmentRef, assignment: &v1::AssignmentSettings, quiz: &v1::QuizSettings, session: &Session) {
    if quiz.exam {
        for (problem, flag) in problems(assignment) {
            session.note(&format!("warning: this exam {problem}. To change that, run: assignment edit {hw} {flag}"));
        }
    }
}

/// Returns each problem with the flag that solves it.
fn problems(exam: &v1::AssignmentSettings) -> Vec<(&'static str, &'static str)> {
    let mut problems = Vec::new();
    if exam.allowed_attempts == 0 {
        problems.push(("has unlimited attempts, so students can start it again", "--attempts 1"));
    }
    if exam.due_at_ms.is_none() {
        problems.push(("has no due date, so it never counts as missing", "--due DATE"));
    } else if exam.due_at_ms < exam.lock_at_ms {
        problems.push(("is due before it closes, so attempts can be late", "--due DATE"));
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quizzes::quiz::default_settings;

    fn apply(line: &str, quiz: &mut v1::QuizSettings) -> v1::AssignmentSettings {
        let flags = Flags::parse(&line.split(' ').collect::<Vec<_>>()).unwrap();
        apply_flags(&flags, &default_settings(), quiz, &TimeZone::UTC).unwrap()
    }

    #[test]
    fn flags_override_only_their_own_settings() {
        let mut quiz = v1::QuizSettings { time_limit_seconds: 60, access_code: "old".into(), ..Default::default() };

        let exam = apply("--access-code heron --closes 2080-01-01 --attempts 1 --exam", &mut quiz);

        assert_eq!((quiz.time_limit_seconds, &*quiz.access_code, quiz.exam), (60, "heron", true));
        assert!(problems(&exam).is_empty());
    }

    /// Released scripts create such exams, so they get warnings instead of new defaults.
    #[test]
    fn exam_from_a_file_keeps_its_defaults() {
        let exam = apply("--closes 2080-01-01", &mut v1::QuizSettings { exam: true, ..Default::default() });

        let flags: Vec<_> = problems(&exam).into_iter().map(|(_, flag)| flag).collect();
        assert_eq!(flags, ["--attempts 1", "--due DATE"]);
    }
}

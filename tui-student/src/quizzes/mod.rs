//! Taking quizzes and exams.

pub mod answers;
pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::app::model::AssignmentRef;

/// A quiz and the student's attempts.
#[derive(Clone, Debug, PartialEq)]
pub struct QuizOverview(pub AssignmentRef);

impl Query for QuizOverview {
    type Output = v1::GetQuizResponse;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Grade, EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        quiz::get(&self.0, session).await
    }
}

/// An attempt with its questions, and the cluster time. It names no events, because its screen must ignore those
/// of its own saves.
#[derive(Clone, Debug, PartialEq)]
pub struct QuizAttempt(pub AssignmentRef, pub u32);

impl Query for QuizAttempt {
    type Output = (v1::QuizAttempt, i64);
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        quiz::attempt(&self.0, self.1, "", session).await
    }
}

/// Names the numeric questions whose `answer` is no number, for the question before an attempt is submitted.
fn not_numbers<'a>(
    questions: &'a [v1::Question],
    answer: impl Fn(&'a v1::Question) -> Option<&'a v1::Answer>,
) -> String {
    let warning = |question: &'a v1::Question| {
        quiz::non_numeric_warning(question.kind(), &answer(question)?.text)?;
        Some(format!("Your answer to question {} is not a number. ", question.number))
    };
    questions.iter().filter_map(warning).collect()
}

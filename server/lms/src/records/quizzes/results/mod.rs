//! Results of quiz attempts. An attempt's questions, scores and right answers are only ever returned through this
//! module.
//!
//! | caller | attempt in progress | attempt submitted |
//! |---|---|---|
//! | the student | questions and own answers | scores, then right answers with feedback, as the quiz's settings allow |
//! | staff | questions and answers | everything |
//! | anyone else | nothing | nothing |
//!
//! If grades are posted by hand, a student sees an attempt's result only while their grade is posted.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptQuestionRecord, CourseRecord, QuizAttemptRecord, QuizRecord,
};
use lectern_proto::v1::{self, ItemContent, ItemKind, QuestionResult, ResultsWhen};

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, bank, quiz, regrade, score, time, written};
use crate::records::{assignment, grade};

/// The parts of an attempt that the caller may see.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Visibility {
    questions: bool,
    scores: bool,
    answers: bool,
}

/// Returns an attempt without its questions.
pub(crate) fn summary(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> Result<v1::QuizAttempt> {
    view.record_read(access, assignment.id(), attempt.user_id());
    let quiz = quiz::read_shared(view.store, assignment)?.unwrap_or_default();
    let visible = visibility(view, access, assignment, &quiz, attempt)?;
    let running = attempt::is_in_progress(attempt);
    let ends_at_ms = if running { time::ends_at(view.store, &access.course, assignment, attempt)? } else { None };
    let answered = attempt.questions.iter().filter(|question| score::is_answered(question.answer.as_ref())).count();
    let unmarked = written::unmarked_count(attempt);
    let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    Ok(v1::QuizAttempt {
        assignment_id: assignment.assignment_id.clone(),
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        student: Some(lookup::person(view.store, attempt.user_id())?),
        attempt: attempt.attempt,
        state: attempt.state,
        started_at_ms: attempt.started_at_ms,
        ends_at_ms,
        completed_at_ms: attempt.completed_at_ms,
        timed_out: attempt.timed_out,
        score: (!running && visible.scores && unmarked == 0).then_some(attempt.score),
        points_possible: attempt.points_possible,
        questions_total: count(attempt.questions.len()),
        questions_answered: count(answered),
        questions: Vec::new(),
        title: assignment::title(assignment).into(),
        exam: attempt.exam,
        waits_for_marking: count(unmarked),
        reopened: attempt.reopened,
    })
}

/// Returns an attempt, including its questions if the caller may see them.
pub(crate) fn with_questions(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> Result<v1::QuizAttempt> {
    let quiz = quiz::read_shared(view.store, assignment)?.unwrap_or_default();
    let visible = visibility(view, access, assignment, &quiz, attempt)?;
    let mut response = summary(view, access, assignment, attempt)?;
    if visible.questions {
        let marking = written::marking(view.store, attempt)?;
        for (question, number) in attempt.questions.iter().zip(1..) {
            let result = if visible.scores {
                let (key, keyed) = regrade::answer_key(view.store, &quiz, question)?;
                let comment = written::mark_of(&marking, question).map_or_default(|mark| mark.comment.clone());
                Some(QuestionResult { comment, ..result(&key, &keyed, visible.answers) })
            } else {
                None
            };
            let show = |item: &ItemContent| v1::Question {
                number,
                kind: item.kind,
                options: displayed_positions(question).map(|position| option(item, position).text).collect(),
                prompt: item.prompt.clone(),
                points: question.points,
                answer: question.answer.clone(),
                revision: question.revision,
                saved_at_ms: question.saved_at_ms,
                result,
                item: if access.is_staff() { question.item } else { 0 },
                item_version: if access.is_staff() { question.version } else { 0 },
                case_sensitive: item.case_sensitive,
            };
            response.questions.push(bank::with_version(view.store, &question.item_id, question.version, show)?);
        }
    }
    Ok(response)
}

fn visibility(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    quiz: &QuizRecord,
    attempt: &QuizAttemptRecord,
) -> Result<Visibility> {
    let running = attempt::is_in_progress(attempt);
    if access.is_staff() {
        return Ok(Visibility { questions: true, scores: !running, answers: !running });
    }
    if attempt.user_id != view.actor.user_id() {
        return Err(because::no_quiz_attempt_of_yours().into());
    }
    if running {
        return Ok(Visibility { questions: true, ..Visibility::default() });
    }
    if attempt.reopened {
        // The student continues a reopened attempt, so showing its results would give away the answers.
        return Ok(Visibility::default());
    }
    student_visibility(view, &access.course, assignment, quiz, attempt.user_id())
}

/// Returns whether a student may see the scores of their submitted attempts.
pub(crate) fn are_scores_shown(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<bool> {
    let quiz = quiz::read_shared(view.store, assignment)?.unwrap_or_default();
    Ok(student_visibility(view, course, assignment, &quiz, user_id)?.scores)
}

fn student_visibility(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    quiz: &QuizRecord,
    user_id: &UserId,
) -> Result<Visibility> {
    let post_manually = assignment.settings.as_ref().is_none_or(|settings| settings.post_manually);
    let grade = grade::grade(view.store, assignment.id(), user_id)?;
    let is_posted = grade.as_ref().is_some_and(|grade| grade.posted);
    let was_hidden = grade.is_some_and(|grade| grade.posted_at_ms.is_some());
    if !is_posted && (post_manually || was_hidden) {
        return Ok(Visibility::default());
    }
    let settings = quiz.settings.as_ref();
    let reached = |when: ResultsWhen| match when {
        ResultsWhen::AfterAttempt => Ok(true),
        ResultsWhen::AfterClose => quiz::is_closed_for_all(view, course, assignment),
        ResultsWhen::Never | ResultsWhen::Unspecified => Ok(false),
    };
    let answers = reached(settings.map_or(ResultsWhen::Never, v1::QuizSettings::answers))?;
    let scores = answers || reached(settings.map_or(ResultsWhen::Never, v1::QuizSettings::scores))?;
    Ok(Visibility { questions: scores, scores, answers })
}

/// Returns the result for one question. Includes the right answers and feedback only if `show_answers` is true.
pub(crate) fn result(item: &ItemContent, question: &AttemptQuestionRecord, show_answers: bool) -> QuestionResult {
    let mut result = QuestionResult {
        score: question.score,
        right: question.right,
        dropped: question.dropped,
        waits: question.waits,
        ..QuestionResult::default()
    };
    if !show_answers {
        return result;
    }
    result.source.clone_from(&item.source);
    let numbered: Vec<(u32, u32)> = (1..).zip(displayed_positions(question)).collect();
    match item.kind() {
        ItemKind::Ordering => {
            let mut by_position = numbered;
            by_position.sort_unstable_by_key(|(_, position)| *position);
            result.right_options = by_position.into_iter().map(|(number, _)| number).collect();
        }
        ItemKind::Choice | ItemKind::Choices => {
            let right = numbered.into_iter().filter(|(_, position)| option(item, *position).right);
            result.right_options = right.map(|(number, _)| number).collect();
        }
        ItemKind::ShortText => result.right_texts.clone_from(&item.accepted),
        ItemKind::Numeric | ItemKind::Unspecified => {
            let number = |it: &v1::NumericAnswer| match &*it.tolerance {
                "" | "0" => it.value.clone(),
                tolerance => format!("{} ± {tolerance}", it.value),
            };
            result.right_texts = item.numbers.iter().map(number).collect();
        }
        ItemKind::Essay => {}
    }
    let chosen = score::chosen_positions(question).into_iter().map(|position| option(item, position).feedback);
    let outcome_feedback = if question.right { &item.right_feedback } else { &item.wrong_feedback };
    let feedback =
        chosen.chain([outcome_feedback.clone(), item.feedback.clone()]).filter(|text| !text.trim().is_empty());
    result.feedback = feedback.collect::<Vec<_>>().join("\n");
    result
}

/// Returns the options' original 1-based positions, in the order in which the student saw them.
fn displayed_positions(question: &AttemptQuestionRecord) -> impl Iterator<Item = u32> {
    question.order.iter().copied()
}

fn option(item: &ItemContent, position: u32) -> v1::ItemOption {
    (position as usize).checked_sub(1).and_then(|at| item.options.get(at)).cloned().unwrap_or_default()
}

#[cfg(test)]
mod tests;

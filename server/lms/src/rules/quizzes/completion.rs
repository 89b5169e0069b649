//! The end of an attempt: it is scored, handed in as any work is, and the score that the quiz keeps becomes the grade.
//!
//! [`complete`] is the one place where an attempt ends, and where what follows from it begins: the grade, and what it teaches of
//! its student (`quiz_evidence.rs`).
//!
//! Written answers wait for a person to mark them. Until then the attempt gives no grade, counts, and is in the queue.
//!
//! A grade that somebody set by hand is theirs: a later attempt, or a regrade, leaves it, and the work waits in the queue
//! again.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptQuestionRecord, CourseRecord, GradeRecord, QuizAttemptRecord, QuizRecord, SubmissionRecord,
};
use lectern_proto::v1::{EventKind, ItemKind, KeepScore, QuizAttemptState, ResultsWhen};

use crate::access::context::{Audience, Tx};
use crate::records::quizzes::{attempt, bank, quiz, regrade, score, time, written};
use crate::records::submission::{by_user, text_digest};
use crate::records::{effective_attempt, grade, lateness};
use crate::rules::new_attempt::add_attempt;
use crate::rules::quizzes::{attempt_record, exams, quiz_evidence};
use crate::rules::{counts, usage, what_counts};
use crate::store::keys::{key2, key3};
use crate::store::refusal::Result;
use crate::store::{Order, Store, StoreExt, StoreResult, levels, limits, tables};

/// Ends an attempt, at its end where that has passed, and otherwise now.
pub(crate) fn complete(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    mut attempt: QuizAttemptRecord,
    ends_at_ms: Option<i64>,
) -> Result<QuizAttemptRecord> {
    let quiz = quiz::read(&*tx.store, assignment)?.unwrap_or_default();
    attempt.timed_out = time::is_over(ends_at_ms, tx.now_ms());
    let ended = ends_at_ms.filter(|_| attempt.timed_out).unwrap_or(tx.now_ms());
    attempt.completed_at_ms = Some(ended);
    attempt.set_state(QuizAttemptState::Complete);
    mark(&*tx.store, &quiz, &mut attempt)?;
    attempt_record::put(tx, &attempt);
    tx.delete(tables::OpenQuizAttempts, attempt::owner_key(&attempt));
    exams::end(tx, &attempt);
    hand_in(tx, course, assignment, &attempt, ended)?;
    grade(tx, assignment, &quiz, &attempt.user_id)?;
    quiz_evidence::attend(tx, course, assignment, &attempt)?;
    attempt_record::tell(tx, &attempt);
    Ok(attempt)
}

/// Marks every question, and adds them up.
pub(crate) fn mark(store: &dyn Store, quiz: &QuizRecord, attempt: &mut QuizAttemptRecord) -> StoreResult<()> {
    let with_lookalikes = levels::has_typed_answers(store)?;
    for question in &mut attempt.questions {
        let item = bank::version(store, &question.item_id, question.version)?;
        let text = question.answer.as_ref().map_or("", |answer| &answer.text);
        let regrades = regrade::of_question(store, quiz, question, &item)?;
        let regrades: Vec<_> = regrades.iter().collect();
        let typed = score::Typed { text, with_lookalikes };
        let mark = score::mark(&item, &score::places(question), typed, question.points, &regrades);
        (question.score, question.right, question.dropped) = (mark.score, mark.right, mark.dropped);
        // A correction of the question may have decided it.
        let is_open = item.kind() == ItemKind::Essay && !mark.dropped && !mark.right;
        question.written = is_open && score::is_answered(question.answer.as_ref());
        question.waits = question.written;
    }
    let marking = written::marking(store, attempt)?;
    for question in &mut attempt.questions {
        if let Some(mark) = written::mark_of(&marking, question).filter(|_| question.written) {
            question.waits = false;
            question.score = mark.points.min(question.points);
            question.right = question.score == question.points;
        }
    }
    attempt.score = (score::total(attempt) + marking.adjustment).max(0);
    Ok(())
}

/// Scores an attempt again after a person has marked answers.
pub(crate) fn mark_again(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    mut attempt: QuizAttemptRecord,
) -> Result<QuizAttemptRecord> {
    let quiz = quiz::read(&*tx.store, assignment)?.unwrap_or_default();
    mark(&*tx.store, &quiz, &mut attempt)?;
    grade::check_score(assignment, attempt.score)?;
    attempt_record::put(tx, &attempt);
    enter(tx, assignment, &quiz, &attempt.user_id, true)?;
    attempt_record::tell(tx, &attempt);
    Ok(attempt)
}

/// An attempt is handed in as other work is: so it counts as submitted, on time or late, and has a receipt. Its text is the
/// answers, by the numbers of questions and options as they were shown.
fn hand_in(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
    ended: i64,
) -> StoreResult<()> {
    let dates = time::judging(&*tx.store, course, assignment, attempt, ended)?;
    let text = answers_in_words(&attempt.questions);
    let submission = SubmissionRecord {
        submission_id: tx.ids.next_id(),
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        submitter: Some(by_user(&attempt.user_id)),
        submitted_at_ms: ended,
        stamped_at_ms: tx.now_ms(),
        due_at_ms: dates.due_at_ms,
        late: dates.is_late(ended),
        text_digest: text_digest(&text),
        text,
        idempotency_key: tx.idempotency_key.clone(),
        ..SubmissionRecord::default()
    };
    usage::add_text(tx, &assignment.course_id, Some(&attempt.user_id), submission.text.len())?;
    let before = effective_attempt::of(&*tx.store, &assignment.assignment_id, &attempt.user_id)?;
    add_attempt(tx, assignment, &before, submission).map(drop)
}

fn answers_in_words(questions: &[AttemptQuestionRecord]) -> String {
    let mut lines = String::new();
    for (question, number) in questions.iter().zip(1_u32..) {
        let answer = question.answer.clone().unwrap_or_default();
        let chosen: Vec<String> = answer.chosen.iter().map(u32::to_string).collect();
        let words = if chosen.is_empty() { answer.text } else { chosen.join(", ") };
        let words = if words.trim().is_empty() { "no answer".into() } else { words };
        // A line that begins with a number is the next answer.
        let words = if question.written { words.replace('\n', "\n   ") } else { words };
        lines.extend([number.to_string().as_str(), ". ", &words, "\n"]);
    }
    lines
}

/// An attempt as the grade sees it.
struct Taken {
    attempt: u32,
    score: i64,
    /// The late deduction, if it counts and so spends late days.
    deducted: i64,
    /// A person has to mark answers first.
    waits: bool,
    /// The grader's feedback for the student.
    feedback: String,
    /// Lateness costs nothing.
    waived: bool,
}

/// The score that the quiz keeps becomes the grade.
pub(crate) fn grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    quiz: &QuizRecord,
    user_id: &str,
) -> Result<()> {
    enter(tx, assignment, quiz, user_id, false)
}

/// Enters the score that the quiz keeps. It replaces a grade that was set by hand only after somebody `marked` answers.
fn enter(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    quiz: &QuizRecord,
    user_id: &str,
    marked: bool,
) -> Result<()> {
    let quiz_settings = quiz.settings.clone().unwrap_or_default();
    let taken = taken(&*tx.store, assignment, user_id)?;
    if let Some(next) = to_mark(&taken, quiz_settings.keep()) {
        // Any grade there is stays that of earlier attempts.
        what_counts::keep(tx, assignment, user_id, next.attempt)?;
        return Ok(counts::set_needs_grading(tx, assignment, user_id, true)?);
    }
    let Some((kept, score)) = keep(&taken, quiz_settings.keep()) else { return Ok(()) };
    what_counts::keep(tx, assignment, user_id, kept.attempt)?;
    let key = key2(&assignment.assignment_id, user_id);
    let before = tx.store.record(tables::Grades, &key)?;
    if !marked && before.as_ref().is_some_and(|before| !before.automatic) {
        return Ok(());
    }
    // Late days pay for an attempt once it counts.
    let points_deducted = grade::deducted(&*tx.store, assignment, user_id, kept.attempt, kept.waived, score)?;
    let posts_by_itself = grade::posts_by_itself(assignment) && quiz_settings.scores() == ResultsWhen::AfterAttempt;
    // An automatic score for missing work may be shown even if the quiz hides its scores.
    let says_whether = |before: &&GradeRecord| posts_by_itself || before.attempt > 0;
    let (posted, posted_at_ms) = grade::posting(posts_by_itself, before.as_ref().filter(says_whether), tx.now_ms());
    let has_written_answers = levels::has_written_answers(&*tx.store)?;
    // Files that somebody gave with the grade stay with it.
    let given_files = before.as_ref().filter(|_| has_written_answers).map(|grade| grade.feedback_file_ids.clone());
    let record = GradeRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: user_id.into(),
        entered_score: score,
        points_deducted,
        graded_at_ms: tx.now_ms(),
        posted,
        posted_at_ms,
        attempt: kept.attempt,
        revision: grade::next_revision(&*tx.store, &assignment.assignment_id, user_id, before.as_ref())?,
        automatic: true,
        feedback: kept.feedback.clone(),
        late_waived: kept.waived,
        feedback_file_ids: given_files.unwrap_or_default(),
        ..GradeRecord::default()
    };
    if has_written_answers {
        usage::free_text(tx, &assignment.course_id, None, before.as_ref().map_or(0, |grade| grade.feedback.len()))?;
        usage::add_text(tx, &assignment.course_id, None, record.feedback.len())?;
    }
    tx.put(tables::Grades, key, &record);
    counts::grade_changed(tx, assignment, before.as_ref(), &record)?;
    counts::set_needs_grading(tx, assignment, user_id, false)?;
    let audience = if posted { Audience::UserAndStaff(user_id.into()) } else { Audience::StaffOf(user_id.into()) };
    tx.event(EventKind::Grade, &assignment.course_id, &assignment.assignment_id, audience);
    Ok(())
}

/// Gives the grade again after the late deduction became smaller, and returns it if the score that the quiz keeps is
/// higher now.
pub(crate) fn grade_again(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
) -> Result<Option<GradeRecord>> {
    let quiz = quiz::read(&*tx.store, assignment)?.unwrap_or_default();
    let quiz_settings = quiz.settings.clone().unwrap_or_default();
    let taken = taken(&*tx.store, assignment, &before.user_id)?;
    if to_mark(&taken, quiz_settings.keep()).is_some() {
        return Ok(None);
    }
    let comes_to = keep(&taken, quiz_settings.keep()).map(|(kept, score)| score - kept.deducted.min(score));
    if comes_to <= Some(grade::score(before)) {
        return Ok(None);
    }
    grade(tx, assignment, &quiz, &before.user_id)?;
    grade::grade(&*tx.store, &assignment.assignment_id, &before.user_id)
}

/// Returns a grade that a quiz gave, as its student's attempts come to now: they may have been scored otherwise since.
pub(crate) fn given_now(store: &dyn Store, assignment: &AssignmentRecord, grade: GradeRecord) -> Result<GradeRecord> {
    let quiz_settings = quiz::read(store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default();
    let taken = taken(store, assignment, &grade.user_id)?;
    let gave_it = |it: &Taken| (it.attempt, it.score) == (grade.attempt, grade.entered_score);
    let counted = effective_attempt::attempt(store, &assignment.assignment_id, &grade.user_id)?;
    if (counted == grade.attempt && taken.iter().any(gave_it)) || to_mark(&taken, quiz_settings.keep()).is_some() {
        // Its late deduction stays as it was, whatever the policy is now.
        return Ok(grade);
    }
    let Some((kept, entered_score)) = keep(&taken, quiz_settings.keep()) else { return Ok(grade) };
    let points_deducted = grade::deducted(store, assignment, &grade.user_id, kept.attempt, kept.waived, entered_score)?;
    Ok(GradeRecord { entered_score, points_deducted, attempt: kept.attempt, ..grade })
}

/// Returns a student's attempts that were handed in, oldest first.
fn taken(store: &dyn Store, assignment: &AssignmentRecord, user_id: &str) -> StoreResult<Vec<Taken>> {
    let prefix = key2(&assignment.assignment_id, user_id);
    let rows = store.records(tables::QuizAttempts, &prefix, None, Order::Ascending, limits::QUIZ_ATTEMPTS)?;
    let counted = effective_attempt::attempt(store, &assignment.assignment_id, user_id)?;
    let mut taken = Vec::new();
    for (_, attempt) in rows.iter().filter(|(_, attempt)| !attempt::is_in_progress(attempt)) {
        let key = key3(&assignment.assignment_id, user_id, attempt.attempt);
        let submission = store.record(tables::Submissions, &key)?;
        let marking = written::marking(store, attempt)?;
        let deducted = match submission.filter(|_| !marking.waive_late) {
            Some(mut submission) => {
                if submission.attempt != counted {
                    submission.late_days = lateness::days_spent(store, assignment, user_id, &submission)?;
                }
                lateness::deduction(store, assignment, &submission, attempt.score)?
            }
            None => 0,
        };
        taken.push(Taken {
            attempt: attempt.attempt,
            score: attempt.score,
            deducted,
            waits: written::waiting(attempt) > 0,
            feedback: marking.feedback,
            waived: marking.waive_late,
        });
    }
    Ok(taken)
}

/// Returns the attempt to be marked next, if the quiz needs its score.
fn to_mark(taken: &[Taken], keep: KeepScore) -> Option<&Taken> {
    match keep {
        KeepScore::Latest => taken.last().filter(|it| it.waits),
        KeepScore::Highest | KeepScore::Average | KeepScore::Unspecified => taken.iter().find(|it| it.waits),
    }
}

/// Returns the attempt that counts, and the score that is entered for it. Of attempts that come to the same after what
/// lateness costs, the earlier one counts.
fn keep(taken: &[Taken], keep: KeepScore) -> Option<(&Taken, i64)> {
    let latest = taken.last()?;
    match keep {
        KeepScore::Latest => Some((latest, latest.score)),
        KeepScore::Average => {
            let sum: i64 = taken.iter().map(|it| it.score).sum();
            let count = i64::try_from(taken.len()).expect("few attempts");
            Some((latest, score::round_half_up(1, sum, count)))
        }
        KeepScore::Highest | KeepScore::Unspecified => {
            let best = taken.iter().rev().max_by_key(|it| it.score - it.deducted)?;
            Some((best, best.score))
        }
    }
}

#[cfg(test)]
#[path = "completion_tests.rs"]
mod tests;

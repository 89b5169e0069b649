use super::*;
use crate::fixture::late::daily;
use crate::fixture::{cs101, sample};
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, chosen, settings, single, typed};
use lectern_proto::POINT;
use lectern_proto::v1::{self, CountsBecause, QuizSettings, ResultsWhen};

/// Sets up a four-point quiz that Ada takes twice. She answers only the first question: correctly in her first attempt,
/// and incorrectly in her second.
fn right_then_wrong(keep: KeepScore) -> Exam {
    let mut exam = Exam::new();
    exam.set(QuizSettings { keep: keep.into(), ..settings(vec![single(1), single(3)]) }).unwrap();
    exam.take("ada", &[chosen(&[2])]);
    exam.take("ada", &[chosen(&[1])]);
    exam
}

fn cell(exam: &Exam) -> v1::GradebookCell {
    exam.class.view_of("tom").gradebook().unwrap().rows[0].cells[0]
}

#[test]
fn finished_attempt_creates_grade_and_submission() {
    let mut exam = Exam::new();
    let answers = [chosen(&[2]), chosen(&[1, 3]), typed("3.14"), typed("ada lovelace")];
    let done = exam.take("ada", &answers);
    assert_eq!(done.score, Some(8 * POINT));
    let graded_cell = cell(&exam);
    assert_eq!(
        (graded_cell.score, graded_cell.posted, graded_cell.attempts, graded_cell.needs_grading),
        (Some(8 * POINT), true, 1, false)
    );
    let submitted = exam.class.view_of("ada").my_submission("q1").unwrap();
    let submitted = submitted.submission.unwrap();
    assert_eq!(submitted.text, "1. 2\n2. 1, 3\n3. 3.14\n4. ada lovelace\n5. no answer\n");
    assert_eq!((submitted.attempt, submitted.late), (1, false));
    assert!(submitted.grade.unwrap().grade_matches_current_submission);
}

#[test]
fn keeps_highest_latest_or_average_score() {
    for (keep, score, attempt) in
        [(KeepScore::Highest, 2 * POINT, 1), (KeepScore::Latest, 0, 2), (KeepScore::Average, POINT, 2)]
    {
        let exam = right_then_wrong(keep);
        let grade = exam.grade("ada").unwrap();
        assert_eq!((grade.entered_score, grade.attempt), (score, attempt), "{keep:?}");
        let ada = UserId::new(&exam.class.ada);
        let counted = effective_attempt::of(&exam.class.world.store, AssignmentId::new(&exam.id), ada).unwrap().counted;
        let reason = if attempt == 1 { CountsBecause::Kept } else { CountsBecause::Latest };
        assert_eq!((counted.attempt, counted.because()), (attempt, reason), "{keep:?}");
        assert!(!cell(&exam).needs_grading);
    }
}

#[test]
fn best_attempt_is_not_revealed_while_scores_are_hidden() {
    for (answers, better) in [([2, 1], 1), ([1, 2], 2)] {
        let mut exam = Exam::new();
        let never = ResultsWhen::Never.into();
        exam.set(QuizSettings { scores: never, answers: never, ..settings(vec![single(1), single(3)]) }).unwrap();
        for answer in answers {
            exam.take("ada", &[chosen(&[answer])]);
        }
        let read = |who: &str| {
            let read = exam.class.view_of(who).submission_of("q1", "ada").unwrap();
            (read.submission.unwrap().attempt, read.counted.map(|counted| counted.attempt))
        };
        assert_eq!((read("tom"), read("ada")), ((better, Some(better)), (2, None)));
        let listed = exam.class.view_of("ada").attempts("q1").unwrap();
        assert_eq!((listed.attempts.len(), listed.counted), (2, None));
    }
}

#[test]
fn new_attempt_does_not_replace_manual_grade() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[1])]);
    exam.class.send("tom", v1::SetGradeRequest { base_revision: 1, ..sample::score("q1", "ada", 1, 9) }).unwrap();
    exam.take("ada", &[chosen(&[2])]);
    let graded_cell = cell(&exam);
    assert_eq!((graded_cell.score, graded_cell.needs_grading, graded_cell.attempts), (Some(9 * POINT), true, 2));
}

#[test]
fn revision_of_removed_grade_is_not_reused() {
    let mut exam = Exam::new();
    // Simulate a removed grade. For example, the score for missing work is removed when the student gets an extension.
    let key = (AssignmentId::new(&exam.id), UserId::new(&exam.class.ada));
    exam.class.put_raw(Table::RemovedGrades, tables::RemovedGrades.key(key), 2_u64.to_be_bytes().into());
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(exam.grade("ada").unwrap().revision, 3);
}

/// Sets up a quiz where Ada scores 4 of 10 points on time, then 8 points two hours late.
///
/// `deduct` is the daily late deduction, in percent of the possible points.
fn with_better_late_attempt(deduct: u32, late_days: u32) -> Exam {
    let better = [chosen(&[2]), chosen(&[1, 3]), typed("3.14"), typed("ada lovelace")];
    with_late_attempt((deduct, late_days), &better)
}

/// Sets up a quiz where Ada scores 4 of 10 points on time, then submits `answers` two hours late.
fn with_late_attempt((deduct, late_days): (u32, u32), answers: &[v1::Answer]) -> Exam {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    exam.class.set_policy(daily(deduct, late_days)).unwrap();
    exam.take("ada", &[chosen(&[2]), chosen(&[1, 3])]);
    exam.class.advance_time(3 * 3_600_000);
    exam.take("ada", answers);
    exam
}

#[test]
fn keeps_best_attempt_after_late_deduction() {
    let exam = with_better_late_attempt(50, 0);
    let grade = exam.grade("ada").unwrap();
    assert_eq!((grade.entered_score, grade.points_deducted, grade.attempt), (4 * POINT, 0, 1));
    assert!(!cell(&exam).late, "the counted attempt was on time");
}

#[test]
fn late_days_cancel_late_deduction() {
    let exam = with_better_late_attempt(10, 1);
    let grade = exam.grade("ada").unwrap();
    assert_eq!((grade.entered_score, grade.points_deducted, grade.attempt), (8 * POINT, 0, 2));
}

#[test]
fn spends_late_day_only_on_better_attempt() {
    let better = [chosen(&[2]), chosen(&[1, 3]), typed("3.14")];
    for (answers, score, counted_attempt, spent) in [(&better[..], 6, 2, 1), (&better[..2], 4, 1, 0)] {
        let exam = with_late_attempt((50, 1), answers);
        let grade = exam.grade("ada").unwrap();
        assert_eq!((grade.entered_score, grade.points_deducted, grade.attempt), (score * POINT, 0, counted_attempt));
        assert_eq!(exam.class.stored_row("ada").cell(1).late_days, spent);
    }
}

/// A stricter policy has made the first attempt the better one, and has frozen the second one's score.
#[test]
fn undoing_curve_restores_original_late_deduction() {
    let mut exam = with_better_late_attempt(10, 0);
    let curve = exam.class.curve("q1", 1);
    exam.class.set_policy(daily(50, 0)).unwrap();
    exam.class.change_grades("q1", v1::change_grades_request::What::Undo(curve));
    let grade = exam.grade("ada").unwrap();
    assert_eq!((grade.entered_score, grade.points_deducted, grade.attempt), (8 * POINT, POINT, 1));
}

#[test]
fn attempt_finished_in_extra_time_is_not_late() {
    let mut exam = Exam::new();
    // Start so late that the normal time limit ends exactly when the quiz is due and closes.
    exam.class.advance_time(LIMIT_MS);
    let extra_seconds = u32::try_from(LIMIT_MS / 2 / 1000).unwrap();
    exam.set_override("ada", v1::OverrideSettings { extra_seconds, ..Default::default() });
    exam.start("ada").unwrap();
    exam.class.advance_time(LIMIT_MS + LIMIT_MS / 3);
    exam.finish("ada", 1).unwrap();
    assert!(!cell(&exam).late);
}

#[test]
fn extra_time_still_applies_after_outage() {
    let mut exam = Exam::new();
    let quiz = exam.quiz("tom").settings.unwrap();
    exam.set(QuizSettings { time_limit_seconds: 0, ..quiz }).unwrap();
    let extra_seconds = u32::try_from(LIMIT_MS / 1000).unwrap();
    exam.set_override("ada", v1::OverrideSettings { extra_seconds, ..Default::default() });
    exam.start("ada").unwrap();
    // The quiz is due, and closes, in the middle of a ten-minute outage.
    exam.class.world.now_ms += 2 * LIMIT_MS + 300_000;
    exam.class.end_outage(600_000);
    exam.class.advance_time(LIMIT_MS);
    exam.finish("ada", 1).unwrap();
    assert!(!cell(&exam).late);
}

#[test]
fn better_attempt_is_counted_after_due_date_is_postponed() {
    let mut exam = with_better_late_attempt(50, 0);
    exam.class.postpone("q1", exam.class.world.now_ms + 60_000);
    let grade = exam.grade("ada").unwrap();
    assert_eq!((grade.entered_score, grade.points_deducted, grade.attempt), (8 * POINT, 0, 2));
    assert_eq!((cell(&exam).late, cell(&exam).needs_grading), (false, false));
    let request = v1::ListAuditRequest { action: "grade.ease".into(), ..cs101() };
    let entry = exam.class.ask("ines", &request).unwrap().entries.remove(0);
    assert_eq!((&*entry.before, &*entry.after), ("4 for attempt 1, posted", "8 for attempt 2, posted"));
}

#[test]
fn posts_grade_only_if_scores_show_immediately() {
    for (scores, post_manually, posted) in [
        (ResultsWhen::AfterAttempt, false, true),
        (ResultsWhen::AfterAttempt, true, false),
        (ResultsWhen::AfterClose, false, false),
        (ResultsWhen::Never, false, false),
    ] {
        let mut exam = Exam::new();
        exam.change_assignment(|it| it.post_manually = post_manually);
        exam.set(QuizSettings { scores: scores.into(), ..settings(vec![single(1)]) }).unwrap();
        exam.take("ada", &[]);
        assert_eq!(cell(&exam).posted, posted, "{scores:?} {post_manually}");
    }
}

#[test]
fn score_stays_hidden_after_curve_or_manual_grading() {
    let mut exam = Exam::new();
    exam.set(QuizSettings { scores: ResultsWhen::AfterClose.into(), ..settings(vec![single(1)]) }).unwrap();
    exam.take("ada", &[chosen(&[1])]);
    exam.class.curve("q1", 1);
    assert_eq!((cell(&exam).score, cell(&exam).posted), (Some(POINT), false));
    exam.class.send("tom", v1::SetGradeRequest { base_revision: 2, ..sample::score("q1", "ada", 1, 2) }).unwrap();
    assert_eq!((cell(&exam).score, cell(&exam).posted), (Some(2 * POINT), false));
}

/// The zero for missing work is posted. The quiz score that replaces the zero must stay unposted while the quiz hides
/// its scores.
#[test]
fn score_replacing_posted_zero_stays_hidden() {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    let after_close = ResultsWhen::AfterClose.into();
    exam.set(QuizSettings { scores: after_close, answers: after_close, ..settings(vec![single(1)]) }).unwrap();
    let missing_percent = Some(0);
    exam.class.set_policy(v1::GradingPolicy { missing_percent, ..v1::GradingPolicy::default() }).unwrap();
    exam.class.advance_time(3 * LIMIT_MS);
    assert_eq!((cell(&exam).score, cell(&exam).posted), (Some(0), true));
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!((cell(&exam).score, cell(&exam).posted), (Some(2 * POINT), false));
}

#[test]
fn attempt_in_progress_is_not_marked_missing() {
    let mut exam = Exam::new();
    let due = exam.class.world.now_ms + 60_000;
    exam.change_assignment(|it| it.due_at_ms = Some(due));
    exam.start("ada").unwrap();
    exam.class.advance_time(10 * 60_000);
    let rows = exam.class.view_of("tom").gradebook().unwrap().rows;
    assert_eq!(rows.iter().map(|row| row.cells[0].missing).collect::<Vec<_>>(), [false, true]);
    exam.finish("ada", 1).unwrap();
    assert!(cell(&exam).late, "submitted after the due date");
}

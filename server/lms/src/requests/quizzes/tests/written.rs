//! Tests manual grading of essay answers, from the attempt to the grade.

use crate::fixture::{RunResult, on, sample};
use crate::records::effective_attempt;
use crate::requests::quizzes::fixture::{Exam, add_items, chosen, item, settings, single, typed};
use crate::store::prelude::*;
use lectern_proto::POINT;
use lectern_proto::v1::{
    self, CriterionMark, ItemKind, ItemRegrade, KeepScore, MarkChange, OverallChange, QuizSettings, RegradeRule,
};

/// Returns an exam whose quiz has a choice question and an essay, worth two points each.
fn exam(keep: KeepScore) -> Exam {
    let mut exam = Exam::new();
    add_items(&mut exam.class, vec![item(ItemKind::Essay)]).unwrap();
    exam.set(QuizSettings { keep: keep.into(), ..settings(vec![single(1), single(6)]) }).unwrap();
    exam
}

fn essay(points: i64, base_revision: u64) -> MarkChange {
    MarkChange {
        criterion: "item-6".into(),
        base_revision,
        points: Some(points * POINT),
        comment: "An example is missing.".into(),
        ..MarkChange::default()
    }
}

fn mark(exam: &mut Exam, attempt: u32, marks: &[MarkChange]) -> RunResult<v1::SetMarksResponse> {
    exam.class.send("tom", v1::SetMarksRequest { user: "ada".into(), attempt, marks: marks.to_vec(), ..on("q1") })
}

#[test]
fn grade_waits_for_manual_essay_score() {
    let mut exam = exam(KeepScore::Highest);
    let done = exam.take("ada", &[chosen(&[2]), typed("Because it does.\nAlways.")]);
    assert_eq!((done.score, done.waits_for_marking), (None, 1));
    assert!(exam.class.needs_grading("q1", "ada") && exam.grade("ada").is_none());
    let attempt = exam.attempt("ada", "", 1).unwrap();
    let results: Vec<_> = attempt.questions.iter().map(|it| it.result.clone().unwrap()).collect();
    assert_eq!((results[0].score, results[0].waits, results[1].waits), (2 * POINT, false, true));

    let marked = mark(&mut exam, 1, &[essay(1, 0)]).unwrap();
    let marking = marked.marking.unwrap();
    assert_eq!((marking.complete, marking.other_points, marking.points_possible), (true, 2 * POINT, 4 * POINT));
    let grade = marked.grade.unwrap();
    assert_eq!((grade.score, grade.attempt, grade.posted), (3 * POINT, 1, true));
    let marks: Vec<_> = grade.marks.iter().map(|it| (&*it.title, it.points, &*it.prompt)).collect();
    assert_eq!(marks, [("Question 2", POINT, "")], "a quiz may hide its questions");
    assert!(!exam.class.needs_grading("q1", "ada"));
    let attempt = exam.attempt("ada", "", 1).unwrap();
    assert_eq!((attempt.score, attempt.waits_for_marking), (Some(3 * POINT), 0));
    assert_eq!(attempt.questions[1].result.as_ref().unwrap().comment, "An example is missing.");
    // Saving the score changed its revision, so a second grader's request with the old revision is rejected.
    assert_eq!(mark(&mut exam, 1, &[essay(2, 0)]).unwrap_err(), "STALE_REVISION");
}

#[test]
fn staff_see_prompt_with_essay_answer() {
    let mut exam = exam(KeepScore::Highest);
    exam.take("ada", &[chosen(&[2]), typed("Because it does.\nAlways.")]);
    let read = |who: &str| exam.class.view_of(who).submission_of("q1", "ada").unwrap();
    let found = read("tom");
    assert_eq!(found.submission.unwrap().text, "1. 2\n2. Because it does.\n   Always.\n");
    let marking = found.marking.unwrap();
    let marks: Vec<&CriterionMark> = marking.marks.iter().collect();
    assert!(marking.of_answers && !marking.complete && marks[0].cleared);
    assert_eq!((marks[0].question, &*marks[0].prompt), (2, &*item(ItemKind::Essay).prompt));
    assert_eq!(read("ada").marking, None);
}

#[test]
fn blank_or_regraded_essay_needs_no_grading() {
    let mut exam = exam(KeepScore::Highest);
    assert_eq!(exam.take("bob", &[chosen(&[2])]).score, Some(2 * POINT));
    assert_eq!(exam.grade("bob").unwrap().entered_score, 2 * POINT);
    exam.take("ada", &[chosen(&[2]), typed("Because.")]);
    assert!(exam.class.needs_grading("q1", "ada"));
    let regrade = |exam: &mut Exam, rule: RegradeRule, text: &str| -> RunResult<v1::RegradeItemResponse> {
        let regrade = ItemRegrade { item: 6, rule: rule.into(), text: text.into(), ..ItemRegrade::default() };
        let request = v1::RegradeItemRequest { regrade: Some(regrade), reason: "it was unclear".into(), ..on("q1") };
        exam.class.send("ines", request)
    };
    assert_eq!(regrade(&mut exam, RegradeRule::AlsoRight, "Because.").unwrap_err(), "INVALID_ARGUMENT");
    regrade(&mut exam, RegradeRule::FullPoints, "").unwrap();
    assert_eq!(exam.grade("ada").unwrap().entered_score, 4 * POINT);
    assert!(!exam.class.needs_grading("q1", "ada"));
    regrade(&mut exam, RegradeRule::None, "").unwrap();
    assert!(exam.class.needs_grading("q1", "ada"), "the essay needs manual grading again");
}

/// Every attempt that can affect the grade must be scored. The quiz's `KeepScore` setting decides which attempts those
/// are. Until then, the attempts that are scored give the grade.
#[test]
fn work_stays_queued_until_all_relevant_attempts_are_scored() {
    for (keep, first, score) in [(KeepScore::Highest, 1, 4), (KeepScore::Latest, 2, 2), (KeepScore::Average, 1, 3)] {
        let mut exam = exam(keep);
        exam.take("ada", &[chosen(&[2]), typed("Because it does.")]);
        exam.take("ada", &[chosen(&[1]), typed("It does.")]);
        let ada = UserId::new(&exam.class.ada);
        let counted = effective_attempt::attempt(&exam.class.world.store, AssignmentId::new(&exam.id), ada).unwrap();
        assert_eq!(counted, first, "{keep:?}");
        for attempt in first..=2 {
            let so_far = exam.grade("ada").map(|grade| grade.entered_score);
            assert_eq!(
                (exam.class.needs_grading("q1", "ada"), so_far),
                (true, (attempt > first).then_some(4 * POINT)),
                "{keep:?}"
            );
            mark(&mut exam, attempt, &[essay(2, 0)]).unwrap();
        }
        assert_eq!(
            (exam.grade("ada").unwrap().entered_score, exam.class.needs_grading("q1", "ada")),
            (score * POINT, false),
            "{keep:?}"
        );
    }
}

#[test]
fn grade_includes_overall_feedback_and_adjustment() {
    let mut exam = exam(KeepScore::Highest);
    exam.take("ada", &[chosen(&[2]), typed("Because it does.")]);
    let overall = OverallChange { adjustment: POINT, feedback: "Good.".into(), ..OverallChange::default() };
    let request = v1::SetMarksRequest {
        user: "ada".into(),
        attempt: 1,
        marks: vec![essay(1, 0)],
        overall: Some(overall),
        ..on("q1")
    };
    exam.class.send("tom", request).unwrap();
    let grade = exam.grade("ada").unwrap();
    assert_eq!((grade.entered_score, &*grade.feedback), (4 * POINT, "Good."));

    let is_above_full_marks = |exam: &Exam| {
        let request: v1::ListScoreNotesRequest = on("q1");
        let notes = exam.class.ask("ines", &request).unwrap().notes;
        notes.iter().any(|note| note.kind() == v1::ScoreNoteKind::AboveFullMarks)
    };
    assert!(!is_above_full_marks(&exam));
    mark(&mut exam, 1, &[essay(2, 1)]).unwrap();
    assert!(is_above_full_marks(&exam), "5 of 4 points");
}

#[test]
fn rejects_manual_scores_when_quiz_has_no_essays() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(mark(&mut exam, 1, &[essay(1, 0)]).unwrap_err(), "WRONG_STATE");
}

#[test]
fn mean_excludes_ungraded_attempts() {
    let mut exam = exam(KeepScore::Highest);
    exam.take("ada", &[chosen(&[2]), typed("Because it does.")]);
    exam.take("bob", &[chosen(&[2])]);
    let found = exam.class.ask("tom", &v1::GetItemStatisticsRequest { ..on("q1") }).unwrap();
    assert_eq!((found.attempts, found.waits_for_marking, found.mean), (2, 1, 2 * POINT));
    assert_eq!(found.items.iter().map(|it| (it.answered, it.waits_for_marking)).collect::<Vec<_>>(), [(2, 0), (1, 1)]);
}

#[test]
fn curve_stays_when_essay_is_scored_again() {
    let mut exam = exam(KeepScore::Highest);
    exam.take("ada", &[chosen(&[2]), typed("Because.")]);
    mark(&mut exam, 1, &[essay(1, 0)]).unwrap();
    exam.class.curve("q1", 2);
    exam.class.curve("q1", 1);
    for (revision, points, expected) in [(1, 0, 5), (2, 2, 7)] {
        let grade = mark(&mut exam, 1, &[essay(points, revision)]).unwrap().grade.unwrap();
        assert_eq!((grade.score, exam.class.needs_grading("q1", "ada")), (expected * POINT, false));
    }
    let cleared = mark(&mut exam, 1, &[MarkChange { clear: true, points: None, ..essay(0, 3) }]).unwrap();
    assert_eq!((cleared.grade.unwrap().score, exam.class.needs_grading("q1", "ada")), (7 * POINT, true));
}

/// Returns an exam in which a regrade request has raised Ada's 2 points to 3.
fn regraded_exam(keep: KeepScore) -> Exam {
    let mut exam = exam(keep);
    exam.take("ada", &[chosen(&[1]), typed("Because.")]);
    let grade_revision = mark(&mut exam, 1, &[essay(2, 0)]).unwrap().grade.unwrap().revision;

    exam.class.send("ada", v1::RequestRegradeRequest { body: "Nearly right.".into(), ..on("q1") }).unwrap();
    let grant = v1::DecideRegradeRequest { entered_score: Some(3 * POINT), ..sample::grant(grade_revision) };
    exam.class.send("ines", grant).unwrap();
    exam
}

#[test]
fn granted_regrade_survives_a_later_essay_score() {
    for (keep, expected) in [(KeepScore::Highest, 3), (KeepScore::Latest, 3), (KeepScore::Average, 3)] {
        let grade = mark(&mut regraded_exam(keep), 1, &[essay(1, 1)]).unwrap().grade.unwrap();
        assert_eq!(grade.score, expected * POINT, "{keep:?}");
    }
}

#[test]
fn clearing_removes_a_granted_regrade() {
    use v1::change_grades_request::What;

    for undos in 0..3 {
        let mut exam = regraded_exam(KeepScore::Highest);
        let mut what = What::Clear(v1::ClearScores { users: vec!["ada".into()], base_revision: None });
        for _ in 0..=undos {
            let change = v1::ChangeGradesRequest { what: Some(what), reason: "a mistake".into(), ..on("q1") };
            what = What::Undo(exam.class.send("ines", change).unwrap().change_id);
        }

        let granted = undos % 2;
        assert_eq!(exam.grade("ada").unwrap().entered_score, (2 + granted) * POINT, "{undos}");

        let grade = mark(&mut exam, 1, &[essay(1, 1)]).unwrap().grade.unwrap();
        assert_eq!(grade.score, (1 + 2 * granted) * POINT, "{undos}");
    }
}

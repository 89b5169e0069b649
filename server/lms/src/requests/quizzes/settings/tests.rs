use lectern_proto::POINT;
use lectern_proto::v1::SubmissionType;

use super::*;
use crate::fixture::{RunResult, cs101, on};
use crate::requests::quizzes::fixture::{Exam, item, settings, single};

fn pool(draw: u32, points: i64, items: &[u32]) -> QuizEntry {
    let pool = ItemPool { draw, items: items.to_vec(), ..ItemPool::default() };
    QuizEntry { pool: Some(pool), points: points * POINT, ..QuizEntry::default() }
}

#[test]
fn points_of_assignment_are_the_sum_of_its_questions() {
    let mut exam = Exam::new();
    assert_eq!(exam.quiz("ada").points_possible, 10 * POINT);
    let with_pool = vec![single(1), QuizEntry { points: 5 * POINT, ..single(2) }, pool(2, 3, &[3, 4, 5])];
    assert_eq!(exam.set(settings(with_pool)).unwrap().points_possible, 13 * POINT);
    assert_eq!((exam.quiz("ada").points_possible, exam.quiz("ada").questions), (13 * POINT, 4));
    exam.start("ada").unwrap();
    assert_eq!(
        exam.set(settings(vec![single(1)])),
        Err("WRONG_STATE".into()),
        "the total is fixed once an attempt has started"
    );
    let others = vec![QuizEntry { points: 13 * POINT, ..single(1) }];
    assert!(exam.set(settings(others)).is_ok(), "questions can change if the total is the same");
}

#[test]
fn rejects_invalid_quiz_entries() {
    let mut exam = Exam::new();
    for (entries, reason) in [
        (vec![], "INVALID_ARGUMENT"),
        (vec![single(9)], "NOT_FOUND"),
        (vec![single(1), single(1)], "INVALID_ARGUMENT"),
        (vec![pool(3, 1, &[1, 2])], "INVALID_ARGUMENT"),
        (vec![pool(2, 0, &[1, 2])], "INVALID_ARGUMENT"),
        (vec![single(1), pool(2, 1, &[1, 2])], "INVALID_ARGUMENT"),
        (vec![pool(1, 1, &[1, 2]), pool(2, 1, &[2, 1])], "INVALID_ARGUMENT"),
        (vec![QuizEntry { item: 1, ..pool(1, 1, &[2]) }], "INVALID_ARGUMENT"),
    ] {
        assert_eq!(exam.set(settings(entries.clone())), Err(reason.into()), "{entries:?}");
    }
    assert!(exam.set(settings(vec![pool(1, 1, &[1, 2]), pool(2, 1, &[3, 4, 5])])).is_ok());
}

#[test]
fn set_quiz_rejects_stale_revision() {
    let mut exam = Exam::new();
    let request = v1::SetQuizRequest { settings: Some(settings(vec![single(1)])), base_revision: 1, ..on("q1") };
    let set = |exam: &mut Exam| -> RunResult<v1::SetQuizResponse> { exam.class.send("ines", request.clone()) };
    assert_eq!(set(&mut exam).unwrap().revision, 2);
    assert_eq!(set(&mut exam), Err("STALE_REVISION".into()));
}

#[test]
fn quiz_settings_are_hidden_from_students() {
    let mut exam = Exam::new();
    let with_code = QuizSettings { access_code: "swordfish".into(), exam: true, ..settings(vec![single(1)]) };
    exam.set(with_code).unwrap();
    let shown = exam.quiz("ada");
    assert_eq!((shown.settings, shown.needs_access_code, shown.exam), (None, true, true));
    assert_eq!(exam.quiz("tom").settings.unwrap().access_code, "swordfish");
}

#[test]
fn quiz_includes_closing_date_of_caller() {
    let mut exam = Exam::new();
    let closes = exam.quiz("bob").lock_at_ms;
    assert!(closes.is_some());
    let lock = Some(v1::OverriddenDate { at_ms: None });
    exam.set_override("ada", v1::OverrideSettings { lock, ..v1::OverrideSettings::default() });
    assert_eq!((exam.quiz("ada").lock_at_ms, exam.quiz("bob").lock_at_ms), (None, closes));
}

#[test]
fn quiz_includes_attempt_limit_of_caller() {
    let mut exam = Exam::new();
    exam.set_override("ada", v1::OverrideSettings { extra_attempts: 1, ..v1::OverrideSettings::default() });
    assert_eq!((exam.quiz("ada").allowed_attempts, exam.quiz("bob").allowed_attempts), (3, 2));
    exam.change_assignment(|it| it.allowed_attempts = 0);
    assert_eq!(exam.quiz("ada").allowed_attempts, 0);
}

#[test]
fn assignment_update_cannot_change_points_or_type() {
    let mut exam = Exam::new();
    let more = exam.class.by("ines").update_assignment("q1", |it| it.points_possible += 1);
    assert_eq!(more, Err("INVALID_ARGUMENT".into()));
    exam.start("ada").unwrap();
    let text =
        exam.class.by("ines").update_assignment("q1", |it| it.submission_types = vec![SubmissionType::Text.into()]);
    assert_eq!(text, Err("WRONG_STATE".into()), "ada's attempt is in progress");
    let title = exam.class.by("ines").update_assignment("q1", |it| it.title = "Another".into());
    assert!(title.is_ok());
}

#[test]
fn quiz_cannot_use_archived_question() {
    let mut exam = Exam::new();
    exam.class.send("tom", v1::ArchiveItemRequest { number: 1, archived: true, ..cs101() }).unwrap();
    assert_eq!(exam.set(settings(vec![single(1)])), Err("NOT_FOUND".into()));
    let any =
        QuizEntry { pool: Some(ItemPool { draw: 5, ..ItemPool::default() }), points: POINT, ..QuizEntry::default() };
    assert_eq!(exam.set(settings(vec![any])), Err("INVALID_ARGUMENT".into()), "only four unarchived items remain");
    assert_eq!(item(v1::ItemKind::Choice).points, 2 * POINT);
}

use crate::fixture::{HOUR_MS, MINUTE_MS, RunResult, cs101, on};
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, chosen, settings, single};
use crate::store::prelude::*;
use lectern_proto::POINT;
use lectern_proto::v1::{self, ExamineeSelection, ExamineeState, KeepScore, QuizSettings};

fn named(user: &str) -> ExamineeSelection {
    ExamineeSelection { users: vec![user.into()], ..ExamineeSelection::default() }
}

fn everyone() -> ExamineeSelection {
    ExamineeSelection { everyone: true, ..ExamineeSelection::default() }
}

fn add_time(exam: &mut Exam, who: &str, selection: ExamineeSelection, minutes: u32) -> RunResult<Vec<v1::Examinee>> {
    let request = v1::AddQuizTimeRequest { selection: Some(selection), seconds: minutes * 60, ..on("q1") };
    exam.class.send(who, request).map(|it| it.examinees)
}

fn reopen(exam: &mut Exam, selection: ExamineeSelection, minutes: u32) -> RunResult<Vec<v1::Examinee>> {
    let request = v1::ReopenQuizAttemptsRequest { selection: Some(selection), seconds: minutes * 60, ..on("q1") };
    exam.class.send("tom", request).map(|it| it.examinees)
}

fn end(exam: &mut Exam, who: &str, users: &[&str]) -> RunResult<Vec<v1::Examinee>> {
    let users = users.iter().map(|user| (*user).to_owned()).collect();
    exam.class.send(who, v1::EndQuizAttemptsRequest { users, ..on("q1") }).map(|it| it.examinees)
}

fn bar(exam: &mut Exam, user: &str) -> RunResult<v1::Examinee> {
    let request = v1::EndQuizAttemptsRequest { users: vec![user.into()], no_more_attempts: true, ..on("q1") };
    exam.class.send("tom", request).map(|mut it| it.examinees.remove(0))
}

fn list(exam: &Exam, who: &str) -> RunResult<Vec<v1::Examinee>> {
    exam.class.ask(who, &v1::ListExamineesRequest { ..on("q1") }).map(|it| it.examinees)
}

fn is_late(exam: &Exam, attempt: u32) -> bool {
    let key = (AssignmentId::new(&exam.id), UserId::new(&exam.class.ada), attempt);
    exam.class.world.store.get(tables::Submissions, key).unwrap().unwrap().late
}

#[test]
fn staff_can_list_who_has_started_quiz() {
    let mut exam = Exam::new();
    let ends_at_ms = exam.start("ada").unwrap().ends_at_ms;
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    let rows: Vec<_> =
        list(&exam, "tom").unwrap().iter().map(|it| (it.state(), it.ends_at_ms, it.questions_answered)).collect();
    assert_eq!(rows, [(ExamineeState::InProgress, ends_at_ms, 1), (ExamineeState::NotStarted, None, 0)]);
    assert_eq!(list(&exam, "ada").unwrap_err(), "WRONG_ROLE");
}

#[test]
fn added_time_extends_attempt_past_closing_date() {
    let mut exam = Exam::new();
    exam.class.advance_time(HOUR_MS - 10 * MINUTE_MS);
    exam.start("ada").unwrap();
    assert_eq!(add_time(&mut exam, "tom", everyone(), 5).unwrap().len(), 1);
    assert_eq!(add_time(&mut exam, "tom", named("ada"), 5).unwrap()[0].added_seconds, 600);
    exam.class.advance_time(19 * MINUTE_MS);
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    exam.class.advance_time(2 * MINUTE_MS);
    assert!(exam.stored("ada", 1).timed_out && !is_late(&exam, 1));
}

#[test]
fn adding_time_needs_running_attempt() {
    let mut exam = Exam::new();
    assert_eq!(add_time(&mut exam, "tom", everyone(), 5).unwrap_err(), "WRONG_STATE");
    exam.start("ada").unwrap();
    assert_eq!(add_time(&mut exam, "tom", named("bob"), 5).unwrap_err(), "WRONG_STATE");
    assert_eq!(add_time(&mut exam, "tom", named("ada"), 0).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(add_time(&mut exam, "tom", ExamineeSelection::default(), 5).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(add_time(&mut exam, "ada", named("ada"), 5).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn section_ta_adds_time_only_for_own_students() {
    let mut exam = Exam::new();
    exam.class.put_in_toms_section("ada", "A");
    exam.start("ada").unwrap();
    exam.start("bob").unwrap();
    assert_eq!(add_time(&mut exam, "tom", everyone(), 5).unwrap().len(), 1);
    assert_eq!(exam.stored("bob", 1).added_seconds, 0);
}

#[test]
fn ended_attempt_is_scored_and_takes_no_more_answers() {
    let mut exam = Exam::started();
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();

    assert_eq!(end(&mut exam, "tom", &["ada"]).unwrap()[0].state(), ExamineeState::Submitted);

    assert_eq!(exam.grade("ada").unwrap().entered_score, 2 * POINT);
    assert_eq!(exam.save("ada", (1, 1), chosen(&[1]), 1).unwrap_err(), "ATTEMPT_OVER");
    let entry = exam.class.ask("ines", &v1::ListAuditRequest { ..cs101() }).unwrap().entries.remove(0);
    assert_eq!([&*entry.action, &*entry.subject, &*entry.after], ["quiz.end", "cs101/q1 ada", "ended for ada"]);
}

#[test]
fn ending_needs_running_attempts_of_all_named_students() {
    let mut exam = Exam::started();

    assert_eq!(end(&mut exam, "tom", &[]).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(end(&mut exam, "tom", &["ada", "bob"]).unwrap_err(), "WRONG_STATE");
    assert_eq!(end(&mut exam, "bob", &["ada"]).unwrap_err(), "WRONG_ROLE");
    assert_eq!(exam.stored("ada", 1).completed_at_ms, None);
}

#[test]
fn section_ta_ends_only_own_students() {
    let mut exam = Exam::new();
    exam.class.put_in_toms_section("ada", "A");
    exam.start("ada").unwrap();
    exam.start("bob").unwrap();

    assert!(end(&mut exam, "tom", &["bob"]).is_err());
    assert_eq!(exam.stored("bob", 1).completed_at_ms, None);
    assert_eq!(end(&mut exam, "tom", &["ada"]).unwrap().len(), 1);
}

#[test]
fn reopened_attempt_keeps_answers_after_closing() {
    let mut exam = Exam::started();
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    exam.class.advance_time(2 * HOUR_MS);
    assert_eq!(reopen(&mut exam, named("ada"), 0).unwrap_err(), "INVALID_ARGUMENT");
    let now_ms = exam.class.world.now_ms;
    assert_eq!(reopen(&mut exam, everyone(), 20).unwrap()[0].ends_at_ms, Some(now_ms + 20 * MINUTE_MS));
    assert!(exam.start("ada").unwrap().resumed);
    assert_eq!(exam.attempt("ada", "", 2).unwrap().questions[0].answer, Some(chosen(&[2])));
    exam.class.advance_time(21 * MINUTE_MS);
    assert!(exam.stored("ada", 2).timed_out && !is_late(&exam, 2));
    assert_eq!(exam.grade("ada").unwrap().entered_score, 2 * POINT);
}

#[test]
fn reopening_in_bulk_skips_submitted_attempts() {
    let mut exam = Exam::new();
    exam.take("ada", &[]);
    exam.class.advance_time(MINUTE_MS);
    exam.start("bob").unwrap();
    let request = v1::ReopenQuizAttemptsRequest {
        selection: Some(everyone()),
        seconds: 60,
        skip_finished: true,
        skip_earlier_sittings: true,
        ..on("q1")
    };
    assert_eq!(exam.class.send("tom", request.clone()).unwrap_err(), "WRONG_STATE");

    // Bob's attempt is reopened twice, and stays in Ada's sitting.
    for _ in 0..2 {
        exam.class.advance_time(LIMIT_MS + 1);
        let done = exam.class.send("tom", request.clone()).unwrap();
        assert_eq!([done.examinees.len(), done.finished.len(), done.earlier_sittings.len()], [1, 1, 0]);
    }
    assert!(!exam.stored("ada", 1).reopened);

    let by_name = v1::ReopenQuizAttemptsRequest { selection: Some(named("ada")), ..request };
    assert_eq!(exam.class.send("tom", by_name).unwrap().examinees.len(), 1);
}

#[test]
fn reopening_restores_time_that_was_left() {
    let mut exam = Exam::started();
    exam.class.advance_time(10 * MINUTE_MS);
    assert_eq!(reopen(&mut exam, named("ada"), 0).unwrap_err(), "WRONG_STATE");
    exam.finish("ada", 1).unwrap();
    exam.class.advance_time(5 * MINUTE_MS);
    let end_ms = exam.class.world.now_ms + LIMIT_MS - 10 * MINUTE_MS;
    let reopened = reopen(&mut exam, named("ada"), 0).unwrap().remove(0);
    assert_eq!((reopened.ends_at_ms, reopened.sees_results), (Some(end_ms), true));
    assert_eq!(add_time(&mut exam, "tom", named("ada"), 1).unwrap()[0].ends_at_ms, Some(end_ms + MINUTE_MS));
}

#[test]
fn score_after_reopening_replaces_earlier_score() {
    for keep in [KeepScore::Highest, KeepScore::Average, KeepScore::Latest] {
        let mut exam = Exam::new();
        exam.set(QuizSettings { keep: keep.into(), ..settings((1..=5).map(single).collect()) }).unwrap();
        exam.take("ada", &[chosen(&[2])]);
        reopen(&mut exam, named("ada"), 5).unwrap();
        exam.save("ada", (2, 1), chosen(&[1]), 1).unwrap();
        exam.finish("ada", 2).unwrap();
        let grade = exam.grade("ada").unwrap();
        assert_eq!((grade.entered_score, grade.attempt), (0, 2), "{keep:?}");
    }
}

#[test]
fn reopening_does_not_count_towards_attempt_limit() {
    let mut exam = Exam::new();
    exam.take("ada", &[]);
    reopen(&mut exam, named("ada"), 5).unwrap();
    exam.finish("ada", 2).unwrap();
    assert_eq!(exam.take("ada", &[]).attempt, 3);
    assert_eq!(exam.start("ada").unwrap_err(), "NO_ATTEMPTS_LEFT");
}

#[test]
fn reopening_hides_correct_answers() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[1])]);
    assert!(!exam.attempt("ada", "", 1).unwrap().questions.is_empty());
    reopen(&mut exam, named("ada"), 5).unwrap();
    assert!(exam.attempt("ada", "", 1).unwrap().questions.is_empty());
    assert!(exam.attempt("ada", "", 2).unwrap().questions.iter().all(|question| question.result.is_none()));
}

#[test]
fn late_attempt_stays_late_after_reopening() {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    exam.class.advance_time(2 * HOUR_MS);
    exam.take("ada", &[]);
    reopen(&mut exam, named("ada"), 5).unwrap();
    exam.finish("ada", 2).unwrap();
    assert!(is_late(&exam, 2));
}

#[test]
fn ending_says_whether_attempts_remain() {
    let mut exam = Exam::new();
    for remains in [true, false] {
        exam.start("ada").unwrap();
        assert_eq!(end(&mut exam, "tom", &["ada"]).unwrap()[0].can_start_again, remains);
    }

    exam.take("bob", &[]);
    exam.class.advance_time(2 * HOUR_MS);
    assert!(!list(&exam, "tom").unwrap()[1].can_start_again, "the quiz has closed");
}

#[test]
fn bar_holds_until_reopening() {
    let mut exam = Exam::started();

    let ada = bar(&mut exam, "ada").unwrap();
    assert!(ada.barred && !ada.can_start_again);
    assert_eq!(exam.start("ada").unwrap_err(), "NO_ATTEMPTS_LEFT");
    assert_eq!([exam.quiz("ada").allowed_attempts, exam.quiz("bob").allowed_attempts], [1, 2]);

    assert!(!reopen(&mut exam, named("ada"), 0).unwrap()[0].barred);
    exam.finish("ada", 2).unwrap();
    assert_eq!(exam.start("ada").unwrap().attempt, 3);
}

/// The proctor may learn only from the warning that attempts remain.
#[test]
fn ended_attempt_can_be_barred() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2])]);
    let grade = exam.grade("ada");

    for _ in 0..2 {
        assert!(bar(&mut exam, "ada").unwrap().barred);
    }

    assert_eq!(exam.start("ada").unwrap_err(), "NO_ATTEMPTS_LEFT");
    assert_eq!(exam.grade("ada"), grade);
    assert_eq!(bar(&mut exam, "bob").unwrap_err(), "WRONG_STATE");
}

#[test]
fn announced_due_date_decides_lateness() {
    for (overdue_ms, late) in [(-MINUTE_MS, false), (10 * MINUTE_MS, true)] {
        let mut exam = Exam::new();
        let due_ms = exam.class.world.now_ms + 10 * MINUTE_MS;
        exam.change_assignment(|it| it.due_at_ms = Some(due_ms));
        exam.set_override("ada", v1::OverrideSettings { extra_seconds: 900, ..Default::default() });

        let announced = ["ada", "bob"].map(|who| exam.quiz(who).next_attempt.unwrap().due_at_ms.unwrap());
        assert_eq!(announced, [due_ms + 15 * MINUTE_MS, due_ms]);

        exam.start("ada").unwrap();
        exam.class.advance_time(announced[0] + overdue_ms - exam.class.world.now_ms);
        exam.finish("ada", 1).unwrap();
        assert_eq!(is_late(&exam, 1), late);
    }
}

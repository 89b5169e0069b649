//! Nothing automatic replaces a person's score, and feedback changes neither a score nor its origin.

use lectern_proto::POINT;
use lectern_proto::v1::{self, GradingPolicy, ItemKind};

use super::{both, rubric_by_tests};
use crate::fixture::{Class, HOUR_MS, on};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::rubrics::fixture::criterion;
use crate::requests::quizzes::fixture::{Exam, add_items, chosen, item, settings, single, typed};
use crate::rules::settle::fixture::{apply, comment, daily, mark, new_rubric, rerun, score, set_grade};

fn upload(class: &mut Class, users: &[&str], points: Option<i64>) {
    let row = |user: &&str| v1::StudentFeedback {
        user: (*user).into(),
        attempt: 1,
        base_revision: class.stored_grade("hw1", user).map_or(0, |grade| grade.revision),
        score: points.map(|points| points * POINT),
        feedback: Some("Count again.".into()),
        ..Default::default()
    };
    class.send("ines", v1::GiveFeedbackRequest { students: users.iter().map(row).collect(), ..on("hw1") }).unwrap();
}

fn points_and_feedback(class: &Class, slug: &str) -> (i64, String) {
    let grade = class.stored_grade(slug, "ada").unwrap();
    (grade.entered_score / POINT, grade.feedback)
}

#[test]
fn feedback_leaves_score_with_tests() {
    let routes: [fn(&mut Class); 3] = [
        |class| comment(class, "hw1", "ada", "Count again."),
        |class| upload(class, &["ada"], None),
        |class| upload(class, &["ada"], Some(3)),
    ];
    for route in routes {
        for mut checked in [CheckFixture::new(graded()), rubric_by_tests().0] {
            checked.submit_and_check("ada", "3");
            route(&mut checked.class);
            checked.submit_and_check("ada", "10");
            assert_eq!(points_and_feedback(&checked.class, "hw1"), (10, "Count again.".into()));
        }
    }
}

#[test]
fn comment_leaves_criterion_with_tests() {
    let (mut checked, settings) = rubric_by_tests();
    checked.submit_and_check("ada", "3");
    mark(&mut checked.class, "hw1", "tests", 3, "Count again.");
    rerun(&mut checked, settings, 8);
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((8, false)));
}

#[test]
fn rerun_leaves_typed_total_alone() {
    for points in [7, 10] {
        for (mut checked, settings) in [(CheckFixture::new(graded()), graded()), rubric_by_tests()] {
            checked.submit_and_check("ada", "7");
            set_grade(&mut checked.class, "hw1", "ada", 1, points, false);
            rerun(&mut checked, settings, 9);
            assert_eq!(score(&checked.class, "hw1", "ada"), Some((points, false)));
        }
    }
}

#[test]
fn tested_criterion_follows_its_points() {
    let (mut checked, _) = rubric_by_tests();
    checked.submit_and_check("ada", "6");
    for points in [5, 10] {
        apply(&mut checked.class, |class| new_rubric(class, vec![criterion("tests", points, v1::Scoring::One, &[])]));
        assert_eq!(score(&checked.class, "hw1", "ada"), Some((points * 6 / 10, false)));
    }
}

#[test]
fn feedback_leaves_score_with_quiz() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[1])]);
    comment(&mut exam.class, "q1", "ada", "Try again.");
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(points_and_feedback(&exam.class, "q1"), (2, "Try again.".into()));
}

#[test]
fn comment_or_raise_on_essay_keeps_higher_typed_score() {
    let mut exam = Exam::new();
    add_items(&mut exam.class, vec![item(ItemKind::Essay)]).unwrap();
    exam.set(settings(vec![single(1), single(6)])).unwrap();
    exam.take("ada", &[chosen(&[1]), typed("Because.")]);
    mark(&mut exam.class, "q1", "item-6", 1, "");
    set_grade(&mut exam.class, "q1", "ada", 1, 4, false);
    for points in [1, 2] {
        mark(&mut exam.class, "q1", "item-6", points, "Say more.");
        assert_eq!(score(&exam.class, "q1", "ada"), Some((4, false)));
    }
}

#[test]
fn each_attempt_of_averaged_quiz_pays_for_itself() {
    let mut exam = Exam::new();
    exam.set(v1::QuizSettings { keep: v1::KeepScore::Average.into(), ..settings(vec![single(1)]) }).unwrap();
    exam.change_assignment(|it| it.lock_at_ms = None);
    exam.class.set_policy(daily(50, 0)).unwrap();
    exam.take("ada", &[chosen(&[2])]);
    exam.class.advance_time(3 * HOUR_MS);
    exam.take("ada", &[chosen(&[2])]);
    let grade = exam.class.stored_grade("q1", "ada").unwrap();
    assert_eq!(grade.entered_score - grade.points_deducted, 3 * POINT / 2);
}

#[test]
fn commented_score_for_missing_work_still_ends() {
    let mut class = Class::with_hw1();
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..Default::default() }).unwrap();
    class.advance(3 * HOUR_MS);
    comment(&mut class, "hw1", "ada", "Please send it.");
    class.submit("ada", "hw1", "late", "").unwrap();
    assert_eq!(score(&class, "hw1", "ada"), None);
}

#[test]
fn uploaded_feedback_keeps_team_grade_shared() {
    for points in [None, Some(7)] {
        let mut class = Class::with_team_work("hw1");
        set_grade(&mut class, "hw1", "ada", 1, 6, false);
        upload(&mut class, &["ada", "bob"], points);
        set_grade(&mut class, "hw1", "ada", 1, 9, false);
        assert_eq!(both(&class), [(9, false); 2]);
    }
}

/// The curve is only for Bob, so the members' scores differ.
#[test]
fn feedback_or_raise_lowers_no_teammate() {
    let mut class = Class::with_team_work("hw1");
    set_grade(&mut class, "hw1", "ada", 1, 6, false);
    let how = Some(v1::grade_rule::How::Add(3 * POINT));
    let rule = v1::GradeRule { how, users: vec!["bob".into()], ..Default::default() };
    class.change_grades("hw1", v1::change_grades_request::What::Rule(rule));
    comment(&mut class, "hw1", "ada", "Good teamwork.");
    assert_eq!(class.stored_grade("hw1", "bob").unwrap().feedback, "Good teamwork.");
    for (given, bob) in [(7, 9), (5, 5)] {
        set_grade(&mut class, "hw1", "ada", 1, given, false);
        assert_eq!(both(&class), [(given, false), (bob, false)]);
    }
}

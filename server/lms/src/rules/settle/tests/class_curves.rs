//! A curve is a rule of the assignment: whom it reaches, and what repeating it does.

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, GradeRule, ScoreNoteKind};

use super::clearing::{notes, points};
use crate::fixture::{Class, HOUR_MS, cs101, on};
use crate::records::grade;
use crate::rules::settle::fixture::set_grade;

pub(super) fn exam() -> Class {
    let mut class = Class::new();
    class.add_student("cyd");
    class.assignment("hw1", 100, |settings| settings.post_manually = false);
    class
}

/// Gives raw scores, as the apps do.
fn give(class: &mut Class, scores: &[(&str, i64)]) {
    for &(user, score) in scores {
        let request = v1::SetGradeRequest { keep_curve: true, ..class.grade_request("hw1", user, 0, score) };
        class.send("ines", request).unwrap();
    }
}

fn rule(how: How) -> GradeRule {
    GradeRule { how: Some(how), ..GradeRule::default() }
}

fn named(how: How, users: &[&str]) -> GradeRule {
    GradeRule { users: users.iter().map(|&user| user.to_owned()).collect(), ..rule(how) }
}

fn curve(class: &mut Class, rule: GradeRule) -> v1::ChangeGradesResponse {
    class.change_grades("hw1", What::Rule(rule))
}

fn scores(class: &Class) -> [i64; 3] {
    ["ada", "bob", "cyd"].map(|user| points(class, user).unwrap())
}

#[test]
fn curve_reaches_corrections_and_make_ups_until_undone() {
    let mut class = exam();
    give(&mut class, &[("ada", 80), ("bob", 0)]);
    let change_id = curve(&mut class, GradeRule { skip_zeros: true, ..rule(How::Mean(100 * POINT)) }).change_id;
    assert_eq!(points(&class, "bob"), Some(0));

    give(&mut class, &[("ada", 76), ("bob", 60), ("cyd", 40)]);
    assert_eq!(scores(&class), [95, 75, 50]);
    assert_eq!(notes(&class, "hw1", ""), []);

    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(scores(&class), [76, 60, 40]);
}

#[test]
fn curve_before_any_score_is_kept() {
    let mut class = exam();
    let response = curve(&mut class, rule(How::Add(5 * POINT)));
    assert!(response.changes_curves && response.changed == 0);

    give(&mut class, &[("ada", 70)]);
    assert_eq!(points(&class, "ada"), Some(75));
}

#[test]
fn missing_work_is_neither_measured_nor_curved() {
    let mut class = exam();
    give(&mut class, &[("ada", 70), ("bob", 50)]);
    class.advance(3 * HOUR_MS);
    curve(&mut class, rule(How::Missing(10 * POINT)));

    curve(&mut class, rule(How::Mean(90 * POINT)));
    assert_eq!(scores(&class), [105, 75, 10]);
}

/// A script that imports raw scores and curves them is safe to run again.
#[test]
fn repeated_curve_changes_nothing_unless_asked() {
    let all = [How::Add(5 * POINT), How::Add(-3 * POINT), How::Highest(95 * POINT), How::Mean(80 * POINT)];
    let exact = |class: &Class| grade::score(&class.stored_grade("hw1", "bob").unwrap());
    for how in all {
        let mut class = exam();
        give(&mut class, &[("ada", 70), ("bob", 60)]);
        curve(&mut class, rule(how));
        let once = exact(&class);

        give(&mut class, &[("ada", 70), ("bob", 60)]);
        let repeated = curve(&mut class, rule(how));
        assert!(repeated.is_repeated_curve && repeated.change_id.is_empty(), "{how:?}");
        assert_eq!(exact(&class), once, "{how:?}");
    }

    let mut class = exam();
    give(&mut class, &[("ada", 70)]);
    for again in [false, true] {
        curve(&mut class, GradeRule { again, ..rule(How::Add(5 * POINT)) });
    }
    curve(&mut class, rule(How::Add(2 * POINT)));
    assert_eq!(points(&class, "ada"), Some(82));
}

#[test]
fn longer_list_of_students_curves_only_the_new_ones() {
    let mut class = exam();
    give(&mut class, &[("ada", 70), ("bob", 70), ("cyd", 70)]);
    curve(&mut class, named(How::Add(5 * POINT), &["ada"]));
    curve(&mut class, named(How::Add(5 * POINT), &["ada", "bob"]));
    assert_eq!(scores(&class), [75, 75, 70]);
}

#[test]
fn section_curve_is_for_that_days_members() {
    let mut class = exam();
    class.send("ines", v1::CreateSectionRequest { name: "B".into(), ..cs101() }).unwrap();
    class.move_to("bob", "B");
    class.move_to("cyd", "B");
    give(&mut class, &[("ada", 70), ("bob", 50)]);
    curve(&mut class, GradeRule { section: "B".into(), ..rule(How::Highest(100 * POINT)) });

    class.move_to("ada", "B");
    give(&mut class, &[("ada", 30), ("cyd", 40)]);
    curve(&mut class, rule(How::LikeClass(true)));
    assert_eq!(scores(&class), [30, 100, 80]);

    curve(&mut class, named(How::LikeClass(true), &["ada"]));
    assert_eq!(scores(&class), [60, 100, 80]);
}

#[test]
fn excepted_student_gets_the_curve_only_by_name() {
    let mut class = exam();
    give(&mut class, &[("ada", 70), ("bob", 20)]);
    let original = curve(&mut class, GradeRule { except_users: vec!["bob".into()], ..rule(How::Mean(77 * POINT)) });
    give(&mut class, &[("bob", 30), ("cyd", 50)]);
    assert_eq!(curve(&mut class, rule(How::LikeClass(true))).changed, 0);
    assert_eq!(scores(&class), [77, 30, 55]);

    for changed in [1, 0] {
        assert_eq!(curve(&mut class, named(How::LikeClass(true), &["bob"])).changed, changed);
        assert_eq!(scores(&class), [77, 33, 55]);
    }

    class.change_grades("hw1", What::Undo(original.change_id));
    assert_eq!(scores(&class), [70, 30, 50]);
}

#[test]
fn final_score_is_listed_until_it_is_curved() {
    let mut class = exam();
    class.curve("hw1", 8);
    set_grade(&mut class, "hw1", "ada", 0, 70, false);
    assert_eq!(notes(&class, "hw1", "ada"), [(ScoreNoteKind::NotCurved, 78)]);

    let change_id = curve(&mut class, rule(How::LikeClass(true))).change_id;
    assert_eq!(points(&class, "ada"), Some(78));
    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(points(&class, "ada"), Some(70));
}

#[test]
fn import_beneath_a_curve_can_be_undone() {
    let mut class = exam();
    give(&mut class, &[("ada", 50)]);
    let import = class.change_grades("hw1", What::Csv("student,score\nada,70\n".into())).change_id;
    class.curve("hw1", 8);

    class.change_grades("hw1", What::Undo(import));
    assert_eq!(points(&class, "ada"), Some(58));
}

#[test]
fn curve_outlasts_the_history_of_imports() {
    let mut class = exam();
    let change_id = class.curve("hw1", 8);
    for score in 1..=25 {
        let what = Some(What::Csv(format!("student,score\nada,{score}\n").into()));
        class.send("ines", v1::ChangeGradesRequest { what, keep_curve: true, ..on("hw1") }).unwrap();
    }

    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(points(&class, "ada"), Some(25));
}

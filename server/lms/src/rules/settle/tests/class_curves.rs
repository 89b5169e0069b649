//! Curves for a section, and copies of the class's curves.

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, ScoreNoteKind};

use super::clearing::{notes, points};
use super::repeated_curves::{exam, run_script};
use crate::fixture::{Class, RunResult, cs101, on};
use crate::rules::settle::fixture::set_grade;

const LIKE_CLASS: How = How::LikeClass(true);

fn curve(class: &mut Class, how: How, section: &str, users: &[&str]) -> RunResult<v1::ChangeGradesResponse> {
    let users = users.iter().map(|&user| user.to_owned()).collect();
    let rule = v1::GradeRule { how: Some(how), section: section.into(), users, ..Default::default() };
    class.send("ines", v1::ChangeGradesRequest { what: Some(What::Rule(rule)), ..on("hw1") })
}

#[test]
fn make_up_gets_the_factor_once_and_loses_it_with_the_class() {
    let mut class = exam();
    set_grade(&mut class, "hw1", "ada", 0, 80, false);
    assert_eq!(curve(&mut class, LIKE_CLASS, "", &[]).unwrap_err(), "WRONG_STATE");
    let original = curve(&mut class, How::Highest(100 * POINT), "", &[]).unwrap().change_id;
    set_grade(&mut class, "hw1", "bob", 0, 60, false);

    for changed in [1, 0] {
        assert_eq!(curve(&mut class, LIKE_CLASS, "", &[]).unwrap().changed, changed);
        assert_eq!(points(&class, "bob"), Some(75));
    }
    assert_eq!(notes(&class, "hw1", ""), []);

    class.change_grades("hw1", What::Undo(original));
    assert_eq!(points(&class, "bob"), Some(60));
}

#[test]
fn missed_curve_is_reported_and_copied_in_order() {
    let mut class = exam();
    run_script(&mut class, 60, &[How::Add(5 * POINT)]);
    run_script(&mut class, 70, &[How::Highest(90 * POINT)]);
    assert_eq!(notes(&class, "hw1", "bob"), [(ScoreNoteKind::CurvedDifferently, 90)]);

    let copy = curve(&mut class, LIKE_CLASS, "", &[]).unwrap().change_id;
    assert_eq!(points(&class, "bob"), Some(90));
    class.change_grades("hw1", What::Undo(copy));
    assert_eq!(points(&class, "bob"), Some(84));
}

#[test]
fn score_curved_by_hand_gets_a_copy_only_by_name() {
    let mut class = exam();
    run_script(&mut class, 60, &[How::Add(5 * POINT)]);
    run_script(&mut class, 70, &[]);
    curve(&mut class, How::Add(5 * POINT), "", &["bob"]).unwrap();

    assert_eq!(curve(&mut class, LIKE_CLASS, "", &[]).unwrap().changed, 0);
    curve(&mut class, LIKE_CLASS, "", &["bob"]).unwrap();
    assert_eq!(points(&class, "bob"), Some(80));
}

#[test]
fn section_is_measured_and_compared_alone() {
    let mut class = exam();
    class.send("ines", v1::CreateSectionRequest { name: "B".into(), ..cs101() }).unwrap();
    class.add_student("cyd");
    class.move_to("bob", "B");
    class.move_to("cyd", "B");
    run_script(&mut class, 50, &[]);

    let how = How::Highest(100 * POINT);
    assert!(curve(&mut class, how, "C", &[]).is_err());
    assert!(curve(&mut class, how, "B", &["bob"]).is_err());
    curve(&mut class, how, "B", &[]).unwrap();
    set_grade(&mut class, "hw1", "cyd", 0, 40, false);
    assert_eq!(notes(&class, "hw1", ""), [(ScoreNoteKind::NotCurved, 0)]);

    curve(&mut class, LIKE_CLASS, "", &[]).unwrap();
    assert_eq!(["ada", "bob", "cyd"].map(|user| points(&class, user)), [70, 100, 80].map(Some));
}

#[test]
fn curve_without_some_scores_is_still_the_classes() {
    for (bob, skip_zeros, except_users) in [(0, true, Vec::new()), (20, false, vec!["bob".to_owned()])] {
        let mut class = exam();
        class.add_student("cyd");
        run_script(&mut class, bob, &[]);

        let rule = v1::GradeRule { how: Some(How::Mean(77 * POINT)), skip_zeros, except_users, ..Default::default() };
        class.change_grades("hw1", What::Rule(rule.clone()));
        assert_eq!(["ada", "bob"].map(|user| points(&class, user)), [77, bob].map(Some));
        assert_eq!(notes(&class, "hw1", ""), []);

        set_grade(&mut class, "hw1", "cyd", 0, 50, false);
        assert_eq!(notes(&class, "hw1", "cyd"), [(ScoreNoteKind::NotCurved, 0)]);
        assert_eq!(curve(&mut class, LIKE_CLASS, "", &[]).unwrap().changed, 1);
        assert_eq!(["bob", "cyd"].map(|user| points(&class, user)), [bob, 55].map(Some));

        assert_eq!(curve(&mut class, LIKE_CLASS, "", &["bob"]).unwrap().changed, 1);
        assert_eq!(notes(&class, "hw1", ""), []);

        let what = Some(What::Rule(v1::GradeRule { users: vec!["ada".into()], ..rule }));
        assert_eq!(class.send("ines", v1::ChangeGradesRequest { what, ..on("hw1") }).unwrap_err(), "INVALID_ARGUMENT");
    }
}

#[test]
fn skipped_zero_that_is_made_up_lacks_the_curve() {
    let mut class = exam();
    run_script(&mut class, 0, &[]);
    let rule = v1::GradeRule { how: Some(How::Add(5 * POINT)), skip_zeros: true, ..Default::default() };
    class.change_grades("hw1", What::Rule(rule));

    set_grade(&mut class, "hw1", "bob", 0, 60, false);
    assert_eq!(notes(&class, "hw1", "bob"), [(ScoreNoteKind::NotCurved, 0)]);
}

#[test]
fn section_curve_does_not_follow_a_move() {
    let mut class = exam();
    class.add_student("cyd");
    for (section, user) in [("A", "ada"), ("B", "bob"), ("C", "cyd")] {
        class.send("ines", v1::CreateSectionRequest { name: section.into(), ..cs101() }).unwrap();
        class.move_to(user, section);
    }
    run_script(&mut class, 50, &[]);
    class.advance(1);
    curve(&mut class, How::Add(10 * POINT), "B", &[]).unwrap();

    class.advance(1);
    for (section, user) in [("B", "ada"), ("A", "bob"), ("B", "cyd")] {
        class.move_to(user, section);
    }
    assert_eq!(notes(&class, "hw1", ""), []);

    class.advance(1);
    set_grade(&mut class, "hw1", "cyd", 0, 40, false);
    curve(&mut class, LIKE_CLASS, "", &[]).unwrap();
    assert_eq!(["ada", "bob", "cyd"].map(|user| points(&class, user)), [70, 60, 50].map(Some));
}

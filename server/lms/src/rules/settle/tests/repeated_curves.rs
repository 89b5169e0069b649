//! A script that imports raw scores and curves them is safe to run again.

use lectern_proto::POINT;
use lectern_proto::v1::GradeRule;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;

use super::clearing::points;
use super::{both, late_class, rule};
use crate::fixture::Class;
use crate::records::grade;
use crate::rules::settle::fixture::{send, set_grade, stored};
use crate::store::tables;

const CURVES: [How; 5] = [
    How::Add(5 * POINT),
    How::Add(-3 * POINT),
    How::Highest(95 * POINT),
    How::Mean(80 * POINT),
    How::AtLeast(72 * POINT),
];

pub(super) fn exam() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 100, |settings| settings.post_manually = false);
    class
}

/// Imports a raw 70 for Ada and `bob` for Bob, and applies the curves. Returns their exact scores.
pub(super) fn run_script(class: &mut Class, bob: i64, curves: &[How]) -> [i64; 2] {
    class.change_grades("hw1", What::Csv(format!("student,score\nada,70\nbob,{bob}\n").into()));
    for how in curves {
        send(class, rule(*how));
    }
    ["ada", "bob"].map(|user| grade::score(&stored(class, "hw1", user).unwrap()))
}

#[test]
fn rerun_script_gives_the_results_of_a_first_run() {
    let pairs = CURVES.into_iter().flat_map(|first| CURVES.map(|second| vec![first, second]));
    for curves in CURVES.map(|how| vec![how]).into_iter().chain(pairs) {
        let mut class = exam();
        for bob in [60, 60, 70, 88] {
            assert_eq!(run_script(&mut class, bob, &curves), run_script(&mut exam(), bob, &curves), "{curves:?} {bob}");
        }
    }
}

/// Curves from before release 0.7.0 don't record the mean that their factor was chosen for.
#[test]
fn curve_without_its_target_is_replaced_too() {
    let curve = [How::Mean(80 * POINT)];
    let mut class = exam();
    run_script(&mut class, 60, &curve);
    class.world.edit_all(tables::Grades, |grade| grade.curved.as_mut().unwrap().curves[0].target_mean = 0);

    let [ada, bob] = run_script(&mut class, 70, &curve);
    assert_eq!(ada, bob);
}

#[test]
fn different_curves_add_up() {
    let mut class = exam();
    run_script(&mut class, 60, &[How::Add(5 * POINT)]);
    assert_eq!(run_script(&mut class, 70, &[How::Add(2 * POINT)]), [77 * POINT, 72 * POINT]);
}

#[test]
fn undo_brings_the_replaced_curve_back() {
    let mut class = exam();
    run_script(&mut class, 60, &[]);
    let first = class.curve("hw1", 5);
    run_script(&mut class, 70, &[]);
    let second = class.curve("hw1", 5);

    class.change_grades("hw1", What::Undo(second));
    assert_eq!(both(&class), [(75, false), (70, false)]);
    class.change_grades("hw1", What::Undo(first));
    assert_eq!(both(&class), [(70, false); 2]);
}

#[test]
fn waiver_makes_no_curve_replaceable() {
    let mut class = late_class();
    class.curve("hw1", 2);
    set_grade(&mut class, "hw1", "ada", 1, 90, true);
    class.curve("hw1", 2);
    assert_eq!(points(&class, "ada"), Some(94));
}

#[test]
fn teammate_is_curved_once_too() {
    let mut class = Class::new();
    class.team_up();
    class.submit_as_team("hw1");
    for _ in 0..2 {
        set_grade(&mut class, "hw1", "ada", 1, 6, false);
        class.curve("hw1", 3);
    }
    assert_eq!(both(&class), [(9, false); 2]);
}

#[test]
fn left_out_score_loses_the_replaced_curve() {
    let add = GradeRule { how: Some(How::Add(10 * POINT)), ..GradeRule::default() };
    let without_zeros = GradeRule { skip_zeros: true, ..add.clone() };
    let without_bob = GradeRule { except_users: vec!["bob".into()], ..add };
    for rule in [without_zeros, without_bob] {
        let mut class = exam();
        run_script(&mut class, 0, &[]);
        let first = class.curve("hw1", 10);
        run_script(&mut class, 0, &[]);

        let second = class.change_grades("hw1", What::Rule(rule)).change_id;
        assert_eq!(both(&class), [(80, false), (0, false)]);

        class.change_grades("hw1", What::Undo(second));
        assert_eq!(both(&class), [(80, false), (10, false)]);
        class.change_grades("hw1", What::Undo(first));
        assert_eq!(both(&class), [(70, false), (0, false)]);
    }
}

#[test]
fn repeated_curve_keeps_the_zero_that_it_made() {
    let mut class = exam();
    for _ in 0..2 {
        run_script(&mut class, 3, &[]);
        let rule = GradeRule { how: Some(How::Add(-3 * POINT)), skip_zeros: true, ..GradeRule::default() };
        class.change_grades("hw1", What::Rule(rule));
        assert_eq!(both(&class), [(67, false), (0, false)]);
    }
}

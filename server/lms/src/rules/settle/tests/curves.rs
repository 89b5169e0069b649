//! A curve stays on top of a raw score that corrections still reach.

use lectern_proto::POINT;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{self, ScoreNoteKind};

use super::clearing::{clear, notes, points};
use super::{both, late_class, rubric_by_tests, rule};
use crate::fixture::{Class, HOUR_MS, sample};
use crate::records::grade;
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::rubrics::fixture::criterion;
use crate::rules::settle::fixture::{
    apply, daily, mark, new_policy, new_rubric, post, rerun, score, send, set_grade, update,
};

fn tested(result: &str) -> CheckFixture {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", result);
    checked
}

#[test]
fn rerun_reaches_curved_score() {
    for (mut checked, settings) in [(CheckFixture::new(graded()), graded()), rubric_by_tests()] {
        checked.submit_and_check("ada", "5");
        checked.class.curve("hw1", 1);

        rerun(&mut checked, settings, 8);
        assert_eq!(points(&checked.class, "ada"), Some(9));

        checked.rerun(v1::RerunAction::Undo).unwrap();
        assert_eq!(points(&checked.class, "ada"), Some(6));
    }
}

#[test]
fn factor_applies_again_after_extension_or_waiver() {
    let mut class = late_class();
    send(&mut class, rule(How::Highest(77 * POINT)));
    set_grade(&mut class, "hw1", "bob", 1, 97, true);
    assert_eq!(both(&class), [(77, false), (99, false)]);

    let due_at_ms = Some(class.world.now_ms + HOUR_MS);
    apply(&mut class, |class| update(class, "hw1", false, |it| it.due_at_ms = due_at_ms));
    assert_eq!(both(&class), [(99, false); 2]);
}

#[test]
fn posted_curved_score_needs_consent_to_fall() {
    let mut class = late_class();
    class.curve("hw1", 5);
    apply(&mut class, |class| new_policy(class, daily(50, 0), false));
    assert_eq!(both(&class), [(75, true), (45, false)]);
}

#[test]
fn undo_removes_one_curve_after_a_correction() {
    let mut checked = tested("5");
    let first = checked.class.curve("hw1", 1);
    checked.class.curve("hw1", 2);
    rerun(&mut checked, graded(), 7);

    checked.class.change_grades("hw1", What::Undo(first));
    assert_eq!(points(&checked.class, "ada"), Some(9));
}

#[test]
fn floor_reaches_score_that_falls_later() {
    let mut checked = tested("9");
    set_grade(&mut checked.class, "hw1", "bob", 0, 1, false);
    send(&mut checked.class, rule(How::AtLeast(5 * POINT)));

    rerun(&mut checked, graded(), 2);
    assert_eq!(points(&checked.class, "ada"), Some(5));
}

#[test]
fn final_score_skips_curves_until_cleared() {
    let mut checked = tested("5");
    let class = &mut checked.class;
    let first = class.curve("hw1", 1);
    class.curve("hw1", 2);

    set_grade(class, "hw1", "ada", 1, 3, false);
    assert_eq!(points(class, "ada"), Some(3));
    assert_eq!(notes(class, "hw1", "ada"), [(ScoreNoteKind::Typed, 8), (ScoreNoteKind::NotCurved, 6)]);

    class.change_grades("hw1", What::Undo(first));
    class.change_grades("hw1", clear("ada"));
    assert_eq!(points(class, "ada"), Some(7));
}

#[test]
fn curve_keeps_its_share_beside_tests() {
    let mut checked = tested("5");
    let class = &mut checked.class;
    set_grade(class, "hw1", "bob", 0, 7, false);
    class.curve("hw1", 1);

    send(class, update(class, "hw1", false, |it| it.points_possible = 100 * POINT));
    send(class, rule(How::ScaleFrom(10 * POINT)));
    assert_eq!(both(class), [(60, false), (80, false)]);
}

/// The deduction shrinks with the points, which changes what each of these curves adds.
#[test]
fn restoring_points_restores_curved_late_score() {
    for how in [How::Highest(77 * POINT), How::Highest(35 * POINT), How::AtLeast(75 * POINT)] {
        for later_percent in [20, 50] {
            let mut class = late_class();
            send(&mut class, rule(how));
            apply(&mut class, |class| new_policy(class, daily(later_percent, 0), false));
            let before = grade::score(&class.stored_grade("hw1", "ada").unwrap());

            for possible in [10, 100] {
                let request = update(&class, "hw1", false, |it| it.points_possible = possible * POINT);
                send(&mut class, request);
            }

            let after = grade::score(&class.stored_grade("hw1", "ada").unwrap());
            assert_eq!(after, before, "{how:?} {later_percent}");
        }
    }
}

#[test]
fn undo_restores_freeze_that_curve_ended() {
    let mut class = late_class();
    apply(&mut class, |class| new_policy(class, daily(50, 0), false));
    let change_id = class.change_grades("hw1", sample::rule(How::AtLeast(80 * POINT))).change_id;

    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(both(&class), [(70, true), (40, false)]);
}

#[test]
fn undone_import_brings_back_no_undone_curve() {
    let mut checked = tested("5");
    let class = &mut checked.class;
    let curve = class.curve("hw1", 1);
    let import = class.change_grades("hw1", What::Csv("student,score\nada,8\n".into())).change_id;
    class.advance(1);

    class.change_grades("hw1", What::Undo(curve));
    class.change_grades("hw1", What::Undo(import));
    assert_eq!(points(class, "ada"), Some(5));
}

/// A curve that gave back part of the penalty would take less after an extension than before it.
#[test]
fn downward_curve_applies_to_frozen_grade_that_became_punctual() {
    let mut class = Class::new();
    class.assignment("hw1", 100, |_| {});
    class.set_policy(daily(20, 0)).unwrap();
    class.advance(3 * HOUR_MS);
    class.submit("ada", "hw1", "late", "").unwrap();

    let works = || criterion("works", 100, v1::Scoring::One, &[]);
    let request = new_rubric(&class, vec![works()]);
    send(&mut class, request);
    mark(&mut class, "hw1", "works", 90, "");
    post(&mut class, "hw1");

    // The new criterion halves Ada's share, so her grade is frozen at 140 of 200.
    let request = new_rubric(&class, vec![works(), criterion("style", 100, v1::Scoring::One, &[])]);
    send(&mut class, request);
    assert_eq!(score(&class, "hw1", "ada"), Some((140, true)));

    let due_at_ms = Some(class.world.now_ms);
    apply(&mut class, |class| update(class, "hw1", false, |it| it.due_at_ms = due_at_ms));
    assert_eq!(score(&class, "hw1", "ada"), Some((180, true)));

    send(&mut class, rule(How::Add(-6 * POINT)));
    assert_eq!(score(&class, "hw1", "ada"), Some((174, true)));
}

#[test]
fn points_for_submitting_keep_curve_of_undone_rerun() {
    let mut checked = CheckFixture::without_checker();
    apply(&mut checked.class, |class| update(class, "hw1", false, |it| it.points_for_submitting = true));
    checked.submit("ada", "5");

    rerun(&mut checked, graded(), 8);
    checked.class.curve("hw1", 1);
    assert_eq!(points(&checked.class, "ada"), Some(9));

    checked.rerun(v1::RerunAction::Undo).unwrap();
    assert_eq!(points(&checked.class, "ada"), Some(11));
}

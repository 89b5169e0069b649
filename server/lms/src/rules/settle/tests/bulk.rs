//! Imports, curves and undo, where they meet late work and automatic scores.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::{POINT, v1};

use super::{both, late_class, rule};
use crate::fixture::{Class, HOUR_MS, on};
use crate::requests::checks::fixture::CheckFixture;
use crate::requests::grading::bulk;
use crate::requests::grading::rubrics::fixture::{RubricFixture, criteria, criterion};
use crate::rules::settle::fixture::{apply, comment, daily, mark, new_rubric, post, score, send, set_grade, update};

fn file(points: i64) -> What {
    What::Csv(format!("student,score\nada,{points}\n").into())
}

/// Returns the new scores that the preview lists, in whole points.
fn previewed(class: &Class, what: What) -> Vec<Option<i64>> {
    let request = v1::ChangeGradesRequest { what: Some(what), ..on("hw1") };
    let changes = class.world.query("ines", |view| bulk::preview_grades(view, &request)).unwrap().changes;
    changes.iter().map(|row| row.after.map(|score| score / POINT)).collect()
}

/// Ada is two days late with `hw1` and `hw2`, and her only late day goes to `hw1`. Both are given 8, and are posted.
fn one_late_day() -> Class {
    let mut class = Class::new();
    class.set_policy(daily(10, 1)).unwrap();
    for slug in ["hw1", "hw2"] {
        class.assignment(slug, 10, |it| it.post_manually = false);
        class.advance(30 * HOUR_MS);
        class.submit("ada", slug, "late", "").unwrap();
        set_grade(&mut class, slug, "ada", 1, 8, false);
    }
    class
}

fn of_ada(class: &Class) -> [(i64, bool); 2] {
    ["hw1", "hw2"].map(|slug| score(class, slug, "ada").unwrap())
}

#[test]
fn exported_scores_are_imported_before_deductions() {
    let mut class = late_class();
    let csv = "student,name,score,late deduction (read only)\nada,Ada,90,20\nbob,Bob,70,20\n";
    let response = class.change_grades("hw1", What::Csv(csv.into()));
    assert_eq!((response.unchanged, both(&class)), (1, [(70, false), (50, false)]));
}

#[test]
fn import_keeps_late_days_spent() {
    let mut class = one_late_day();
    class.change_grades("hw1", file(9));
    assert_eq!(of_ada(&class), [(9, false), (6, false)]);
}

/// Full marks need a waiver, which frees the late day.
#[test]
fn preview_and_undo_follow_freed_late_day() {
    let mut class = one_late_day();
    assert_eq!(previewed(&class, file(10)), [Some(10), Some(7)]);
    let undo = What::Undo(class.change_grades("hw1", file(10)).change_id);
    assert_eq!(of_ada(&class), [(10, false), (7, false)]);
    assert_eq!(previewed(&class, undo.clone()), [Some(7), Some(6)]);
    class.change_grades("hw1", undo);
    assert_eq!(of_ada(&class), [(7, false), (6, false)]);
}

#[test]
fn undo_survives_feedback_and_stricter_rule() {
    let mut class = late_class();
    let undo = What::Undo(class.change_grades("hw1", file(95)).change_id);
    comment(&mut class, "hw1", "ada", "Well done.");
    class.set_policy(daily(50, 0)).unwrap();
    class.change_grades("hw1", undo);
    assert_eq!(both(&class)[0], (70, true));
}

#[test]
fn undo_brings_in_test_result() {
    let mut checked = CheckFixture::with_submission();
    let undo = What::Undo(checked.class.change_grades("hw1", file(2)).change_id);
    checked.check_all();
    assert_eq!(previewed(&checked.class, undo.clone()), [Some(7)]);
    checked.class.change_grades("hw1", undo);
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((7, false)));
}

#[test]
fn curved_score_for_missing_work_follows_points() {
    let mut class = Class::new();
    class.assignment("hw1", 100, |_| {});
    class.advance(3 * HOUR_MS);
    send(&mut class, rule(How::Missing(50 * POINT)));
    apply(&mut class, |class| update(class, "hw1", false, |it| it.points_possible = 10 * POINT));
    assert_eq!(both(&class), [(5, false); 2]);
}

#[test]
fn total_of_removed_rubric_can_be_scaled() {
    let mut rubric = RubricFixture::new();
    rubric.mark_all("ada");
    let class = &mut rubric.class;
    apply(class, |class| new_rubric(class, Vec::new()));
    assert_eq!(apply(class, |class| update(class, "hw1", false, |it| it.points_possible = 50 * POINT)).typed_scores, 1);
    send(class, rule(How::ScaleFrom(10 * POINT)));
    assert_eq!(score(class, "hw1", "ada"), Some((50, false)));
}

#[test]
fn curve_on_late_zero_keeps_the_given_score() {
    let mut class = Class::new();
    class.set_policy(daily(50, 0)).unwrap();
    class.assignment("hw1", 10, |it| it.post_manually = false);
    class.advance(100 * HOUR_MS);
    class.submit("ada", "hw1", "late", "").unwrap();
    set_grade(&mut class, "hw1", "ada", 1, 6, false);
    class.curve("hw1", 1);
    assert_eq!(score(&class, "hw1", "ada"), Some((1, false)));
    let due_at_ms = Some(class.world.now_ms + HOUR_MS);
    apply(&mut class, |class| update(class, "hw1", false, |it| it.due_at_ms = due_at_ms));
    assert_eq!(score(&class, "hw1", "ada"), Some((7, false)));
}

#[test]
fn first_rubric_scales_typed_scores() {
    let mut class = Class::new();
    class.assignment("hw1", 100, |it| it.post_manually = false);
    class.submit("ada", "hw1", "work", "").unwrap();
    set_grade(&mut class, "hw1", "ada", 1, 80, false);
    let request = v1::SetRubricRequest { criteria: criteria(), ..on("hw1") };
    class.world.expect_refusal("tom", Body::SetRubric(request.clone()));
    assert_eq!(class.send("ines", request).unwrap().changed, 1);
    assert_eq!(score(&class, "hw1", "ada"), Some((8, false)));
}

#[test]
fn curve_on_a_scaled_share_is_not_added_to_the_rubric() {
    let mut fixture = RubricFixture::marked();
    post(&mut fixture.class, "hw1");
    let mut more = criteria();
    more.push(criterion("proof", 4, v1::Scoring::One, &[]));
    fixture.set("ines", more, 1).unwrap();
    fixture.class.curve("hw1", 1);
    mark(&mut fixture.class, "hw1", "proof", 4, "");
    let (points, _) = score(&fixture.class, "hw1", "ada").unwrap();
    assert!((14..=15).contains(&points), "{points} of 14");
}

#[test]
fn new_criterion_freezes_a_posted_share_until_it_is_scored() {
    let mut fixture = RubricFixture::marked();
    post(&mut fixture.class, "hw1");
    let mut more = criteria();
    more.push(criterion("proof", 4, v1::Scoring::One, &[]));
    fixture.set("ines", more, 1).unwrap();
    assert_eq!(score(&fixture.class, "hw1", "ada"), Some((14, true)));
    mark(&mut fixture.class, "hw1", "proof", 3, "");
    assert_eq!(score(&fixture.class, "hw1", "ada"), Some((13, false)));
}

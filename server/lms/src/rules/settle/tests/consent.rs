//! A posted score falls only with consent, by a lower score for that student, or by their own new attempt.

use super::clearing::clear;
use super::{both, large_class, late_class, rule};
use crate::fixture::{Class, HOUR_MS, on, sample};
use crate::records::grade;
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::requests::grading::rubrics::fixture::{RubricFixture, criteria, criterion};
use crate::rules::preview;
use crate::rules::settle::fixture::{
    apply, comment, daily, mark, new_policy, new_rubric, post, recalculate, rerun, score, send, set_grade, update,
};
use crate::rules::settle::{Cause, put_grade, remove_grade};
use crate::store::prelude::*;
use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::{POINT, v1};

/// Returns a class in which Ada's 90 minus 20 is frozen, because the rules would deduct 50.
fn frozen_class() -> Class {
    let mut class = late_class();
    class.set_policy(daily(50, 0)).unwrap();
    class
}

#[test]
fn only_a_person_replaces_a_typed_score() {
    let class = late_class();
    let hw1 = class.assignment_record("hw1");
    let before = class.stored_grade("hw1", "ada").unwrap();
    let automatic = GradeRecord { entered_score: 100 * POINT, automatic: true, ..before.clone() };
    for (after, cause, expected) in [
        (Some(&automatic), Cause::Consent, Some((70, false))),
        (None, Cause::Attempt, Some((70, false))),
        (None, Cause::Undo, None),
    ] {
        let written = class.world.query("ines", |view| {
            preview::run(view, |tx| {
                match after {
                    Some(after) => put_grade(tx, &hw1, Some(&before), after, cause)?,
                    None => remove_grade(tx, &hw1, UserId::new(&class.ada), Some(&before), cause).map(drop)?,
                }
                grade::grade(&*tx.store, hw1.assignment_id(), UserId::new(&class.ada))
            })
        });
        assert_eq!(written.unwrap().map(|it| (grade::score(&it) / POINT, it.is_frozen)), expected, "{cause:?}");
    }
}

#[test]
fn frozen_grade_keeps_its_deduction() {
    let mut class = frozen_class();
    comment(&mut class, "hw1", "ada", "Well done.");
    assert_eq!(both(&class)[0], (70, true));
    for given in [95, 80] {
        set_grade(&mut class, "hw1", "ada", 1, given, false);
        assert_eq!(both(&class)[0], (given - 20, true));
    }
    apply(&mut class, |_| recalculate(true));
    assert_eq!(both(&class)[0], (30, false));
}

#[test]
fn curve_reaches_frozen_grade_in_either_order() {
    let mut curved_last = frozen_class();
    let curve = curved_last.curve("hw1", 5);

    let mut curved_first = late_class();
    curved_first.curve("hw1", 5);
    curved_first.set_policy(daily(50, 0)).unwrap();
    assert_eq!([both(&curved_last), both(&curved_first)], [[(75, true), (45, false)]; 2]);

    curved_last.change_grades("hw1", What::Undo(curve));
    assert_eq!(both(&curved_last), [(70, true), (40, false)]);
}

#[test]
fn frozen_grade_follows_the_rules_once_they_catch_up() {
    let mut class = frozen_class();
    class.set_policy(daily(30, 0)).unwrap();
    assert_eq!(both(&class), [(70, true), (60, false)]);

    class.set_policy(daily(10, 0)).unwrap();
    assert_eq!(both(&class), [(80, false), (80, false)]);
}

#[test]
fn waiver_outlasts_a_cleared_score() {
    let mut class = late_class();
    set_grade(&mut class, "hw1", "ada", 1, 90, true);
    class.change_grades("hw1", clear("ada"));

    set_grade(&mut class, "hw1", "ada", 1, 60, false);
    assert_eq!(both(&class)[0], (60, false));
}

#[test]
fn typo_that_leaves_nothing_keeps_the_old_penalty() {
    let mut class = frozen_class();
    for (given, shown) in [(9, 0), (20, 0), (90, 70)] {
        set_grade(&mut class, "hw1", "ada", 1, given, false);
        assert_eq!(both(&class)[0], (shown, true), "{given}");
    }
}

#[test]
fn cleared_score_returns_frozen_under_a_stricter_rule() {
    let mut class = late_class();
    let change_id = class.change_grades("hw1", clear("ada")).change_id;
    class.set_policy(daily(50, 0)).unwrap();

    class.change_grades("hw1", What::Undo(change_id));
    assert_eq!(both(&class)[0], (70, true));
}

fn out_of_ten(key: &str) -> v1::Criterion {
    criterion(key, 10, v1::Scoring::One, &[10, 8, 0])
}

/// Returns a class in which Ada's late work has 8 of 10 in a rubric, loses 2, and is posted.
fn marked_class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    class.set_policy(daily(20, 0)).unwrap();
    apply(&mut class, |class| new_rubric(class, vec![out_of_ten("works")]));
    class.advance(3 * HOUR_MS);
    class.submit("ada", "hw1", "late", "").unwrap();
    mark(&mut class, "hw1", "works", 8, "");
    class
}

fn add_criterion(class: &mut Class) {
    let request = new_rubric(class, vec![out_of_ten("works"), out_of_ten("style")]);
    send(class, request);
}

#[test]
fn kinder_rule_reaches_the_kept_total_of_a_half_scored_rubric() {
    let mut class = marked_class();
    add_criterion(&mut class);
    assert_eq!(score(&class, "hw1", "ada"), Some((12, true)));

    class.set_policy(daily(0, 0)).unwrap();
    assert_eq!(score(&class, "hw1", "ada"), Some((16, true)));
}

#[test]
fn regrade_keeps_its_points_when_a_criterion_is_added() {
    let mut class = marked_class();
    class.set_policy(daily(0, 0)).unwrap();
    class.send("ada", v1::RequestRegradeRequest { body: "Why?".into(), ..on("hw1") }).unwrap();
    let grant = sample::grant(class.stored_grade("hw1", "ada").unwrap().revision);
    class.send("ines", v1::DecideRegradeRequest { entered_score: Some(9 * POINT), ..grant }).unwrap();

    add_criterion(&mut class);
    mark(&mut class, "hw1", "style", 0, "");
    assert_eq!(score(&class, "hw1", "ada"), Some((9, false)));
}

#[test]
fn curved_work_cannot_lose_its_points() {
    let mut class = late_class();
    class.curve("hw1", 5);

    let AssignmentRecord { mut settings, revision, .. } = class.assignment_record("hw1");
    settings.as_mut().unwrap().points_possible = 0;
    let request = v1::UpdateAssignmentRequest { settings, revision, lower: true, ..on("hw1") };
    assert_eq!(class.send("ines", request).unwrap_err(), "WRONG_STATE");
}

#[test]
fn regrade_of_frozen_grade_gives_the_granted_score() {
    let mut class = frozen_class();
    class.send("ada", v1::RequestRegradeRequest { body: "Why?".into(), ..on("hw1") }).unwrap();
    let decide = v1::DecideRegradeRequest { score: Some(75 * POINT), ..sample::grant(1) };
    class.send("ines", decide).unwrap();
    assert_eq!((both(&class)[0], class.stored_grade("hw1", "ada").unwrap().entered_score), ((75, true), 95 * POINT));
}

#[test]
fn scaling_keeps_share_of_posted_grade() {
    for points in [10, 90, 1_000] {
        for (mut class, is_frozen) in [(late_class(), false), (frozen_class(), true)] {
            let request = update(&class, "hw1", false, |it| it.points_possible = points * POINT);
            send(&mut class, request);
            send(&mut class, rule(How::ScaleFrom(100 * POINT)));
            assert_eq!(both(&class)[0], (points * 7 / 10, is_frozen), "{points} points");
        }
    }
}

#[test]
fn only_lower_criterion_lowers_grade_frozen_by_rubric() {
    let mut rubric = RubricFixture::new();
    rubric.mark_all("ada");
    let class = &mut rubric.class;
    post(class, "hw1");
    let mut criteria = criteria();
    criteria[0].levels[0].points = 2 * POINT;
    apply(class, |class| new_rubric(class, criteria));
    for (key, points, expected) in [("style", 2, (10, true)), ("right", 3, (10, true)), ("style", 1, (7, false))] {
        mark(class, "hw1", key, points, "See line 3.");
        assert_eq!(score(class, "hw1", "ada"), Some(expected), "{key} {points}");
    }
}

#[test]
fn better_rerun_raises_frozen_grade() {
    let mut checked = CheckFixture::new(graded());
    checked.class.set_policy(daily(10, 0)).unwrap();
    checked.class.advance(3 * HOUR_MS);
    checked.submit_and_check("ada", "8");
    checked.class.set_policy(daily(50, 0)).unwrap();
    rerun(&mut checked, graded(), 9);
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((8, true)));
    checked.rerun(v1::RerunAction::Undo).unwrap();
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((7, true)));
}

/// An extension made Ada's worse attempt count, so her 9 is frozen.
#[test]
fn unrelated_results_leave_grade_frozen() {
    let mut checked = CheckFixture::new(graded());
    checked.submit("ada", "9");
    checked.class.advance(3 * HOUR_MS);
    checked.submit_and_check("ada", "4");
    checked.class.postpone("hw1", checked.class.world.now_ms);
    checked.class.advance(HOUR_MS);
    checked.submit_and_check("ada", "2");
    rerun(&mut checked, graded(), 4);
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((9, true)));
}

#[test]
#[ignore = "slow"]
fn consent_covers_all_batches_of_its_own_change_only() {
    for (lower, expected) in [([true, false], (60, true)), ([false, true], (70, true))] {
        let mut class = large_class(260);
        for (percent, lower) in [30, 40].into_iter().zip(lower) {
            let request = new_policy(&class, daily(percent, 0), lower);
            send(&mut class, request);
        }
        class.advance(0);
        assert_eq!(["ada", "s259"].map(|user| score(&class, "hw1", user)), [Some(expected); 2]);
    }
}

#[test]
#[ignore = "slow"]
fn smaller_rubric_reaches_late_work_in_every_batch() {
    let mut class = large_class(210);
    let rubric = |points| {
        let mut all = criterion("all", points, v1::Scoring::One, &[points]);
        all.levels[0].key = "full".into();
        vec![all]
    };
    apply(&mut class, |class| new_rubric(class, rubric(100)));
    let full = [crate::requests::grading::rubrics::fixture::mark("all", 0, &["full"])];
    for at in 0..210 {
        let request = RubricFixture::request(&format!("s{at}"), &full);
        class.send("ines", request).unwrap();
        class.change_grades("hw1", clear(&format!("s{at}")));
    }
    apply(&mut class, |class| new_rubric(class, rubric(10)));
    assert_eq!(["s0", "s209"].map(|user| score(&class, "hw1", user)), [Some((8, false)); 2]);
}

//! Leaving and returning, or moving after a deadline, gives the scores of somebody who stayed.

use lectern_proto::POINT;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::rule_change::Request;
use lectern_proto::v1::{self, EnrollmentState, GradingPolicy};

use super::{both, late_class, rule};
use crate::fixture::{Class, HOUR_MS, cs101, sample};
use crate::requests::checks::fixture::{CheckFixture, graded};
use crate::rules::settle::fixture::{apply, daily, new_policy, rerun, score, send, set_grade, update};

/// Changes the state of Ada's enrolment, and checks the preview.
fn set_state(class: &mut Class, state: EnrollmentState) {
    let request = v1::UpdateEnrollmentRequest { user: "ada".into(), state: Some(state.into()), ..cs101() };
    apply(class, |_| Request::UpdateEnrollment(request));
}

#[test]
fn rules_scaling_and_curves_reach_student_who_is_away() {
    let mut class = late_class();
    set_state(&mut class, EnrollmentState::Inactive);
    let points = update(&class, "hw1", false, |it| it.points_possible = 10 * POINT);
    for request in
        [new_policy(&class, daily(30, 0), true), points, rule(How::ScaleFrom(100 * POINT)), rule(How::Add(POINT))]
    {
        send(&mut class, request);
    }
    set_state(&mut class, EnrollmentState::Active);
    assert_eq!(both(&class), [(7, false); 2]);
}

#[test]
fn curve_does_not_depend_on_student_who_left() {
    let mut class = late_class();
    set_grade(&mut class, "hw1", "bob", 1, 70, false);
    set_state(&mut class, EnrollmentState::Inactive);
    send(&mut class, rule(How::Highest(60 * POINT)));
    assert_eq!(both(&class), [(84, false), (60, false)]);
}

#[test]
fn team_grade_reaches_member_who_is_away() {
    let mut class = Class::with_team_work("hw1");
    set_grade(&mut class, "hw1", "bob", 1, 6, false);
    set_state(&mut class, EnrollmentState::Inactive);
    set_grade(&mut class, "hw1", "bob", 1, 9, false);
    set_state(&mut class, EnrollmentState::Active);
    assert_eq!(both(&class), [(9, false); 2]);
}

#[test]
fn rerun_reaches_student_who_is_away() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "3");
    set_state(&mut checked.class, EnrollmentState::Inactive);
    rerun(&mut checked, graded(), 8);
    assert_eq!(score(&checked.class, "hw1", "ada"), Some((8, false)));
}

#[test]
fn only_work_due_during_absence_is_not_missing() {
    for by_policy in [true, false] {
        let mut class = Class::with_hw1();
        class.advance(3 * HOUR_MS);
        class.assignment("hw2", 10, |_| {});
        set_state(&mut class, EnrollmentState::Inactive);
        class.advance(3 * HOUR_MS);
        if by_policy {
            class.set_policy(GradingPolicy { missing_percent: Some(0), ..Default::default() }).unwrap();
        } else {
            send(&mut class, rule(How::Missing(0)));
        }
        set_state(&mut class, EnrollmentState::Active);
        assert_eq!(["hw1", "hw2"].map(|slug| score(&class, slug, "ada")), [Some((0, false)), None]);
    }
}

#[test]
fn moving_after_deadline_keeps_its_dates() {
    for other_hours in [1, 50, 500] {
        let mut class = Class::with_hw1();
        class.set_policy(daily(10, 0)).unwrap();
        class.add_section("A", "hw1", sample::due_at(class.world.now_ms + 30 * HOUR_MS));
        class.add_section("B", "hw1", sample::due_at(class.world.now_ms + other_hours * HOUR_MS));
        class.move_to("ada", "A");
        class.move_to("bob", "A");
        class.advance(60 * HOUR_MS);
        class.move_to("ada", "B");
        for user in ["ada", "bob"] {
            class.submit(user, "hw1", "late", "").unwrap();
            set_grade(&mut class, "hw1", user, 1, 10, false);
        }
        assert_eq!(both(&class), [(8, false); 2], "section B is due after {other_hours} hours");
    }
}

#[test]
fn extension_covers_all_authors_after_team_splits() {
    let mut class = Class::new();
    class.set_policy(daily(20, 0)).unwrap();
    class.team_up();
    class.submit_as_team("hw1");
    class.advance(3 * HOUR_MS);
    class.submit("ada", "hw1", "late", "").unwrap();
    set_grade(&mut class, "hw1", "ada", 2, 10, false);
    class.by("ines").set_team("labs", "Alpha", &["bob"]).unwrap();
    assert_eq!(both(&class), [(8, false); 2]);
    class.extend("hw1", "bob", class.world.now_ms + HOUR_MS);
    assert_eq!(both(&class), [(10, false); 2]);
}

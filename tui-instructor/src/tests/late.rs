//! Tests for late-work rules, allowances (such as three late days per student) and extensions.

use lectern_proto::v1;

use super::{keys, start_and_press};
use crate::app::effects::Change;

#[test]
fn late_rule_can_be_set_for_assignment_group() {
    let (mut program, mut fake) = start_and_press("enter L j");
    program.assert_shows("as in the course");
    keys(&mut program, &mut fake, "enter ctrl-u");
    program.type_text("after=2d");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("takes nothing");
    program.type_text(",cap=40");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateAssignmentGroup(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let settings = request.settings.clone().unwrap();
    let step = v1::LateStep { after_seconds: 172_800, cap: Some(4_000), ..Default::default() };
    assert_eq!(settings.late_rule.unwrap().steps, [step]);
    assert!(settings.weight > 0, "the other settings stay");
}

#[test]
fn retake_allowance_can_be_added_to_grading_policy() {
    let (mut program, mut fake) = start_and_press("enter L S tab");
    program.type_text("retakes=2");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateGradingPolicy(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let policy = request.policy.clone().unwrap();
    assert_eq!((policy.allowances, policy.days_off), (vec![v1::Allowance { name: "retakes".into(), units: 2 }], None));
}

#[test]
fn instructor_can_give_student_more_late_days() {
    let (mut program, mut fake) = start_and_press("enter L w");
    program.assert_shows("late-days 1 of 3");
    keys(&mut program, &mut fake, "a 2 ctrl-s");
    let Some(Change::GiveUnits(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.allowance, request.units), ("late-days", 2));
}

#[test]
fn instructor_can_grant_shorter_extension_than_requested() {
    let (mut program, mut fake) = start_and_press("enter 7 E y");
    program.assert_shows("asks for 2 days more: I have the flu.");
    program.keys("ctrl-u");
    program.type_text("1d");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::DecideTimeRequest(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.grant, request.seconds), (true, 86_400));
}

#[test]
fn extension_form_accepts_duration_in_words() {
    let (mut program, mut fake) = start_and_press("enter enter o shift-tab");
    program.type_text("ill");
    program.keys("tab");
    program.type_text("a week");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::PostponeDates(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.seconds, &*request.reason), (604_800, "ill"));
}

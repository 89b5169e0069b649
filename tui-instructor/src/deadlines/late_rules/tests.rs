use lectern_grading::late_rule;
use lectern_proto::v1;

use super::{Allowances, CourseRules, LateRules, Owner, Save};
use crate::tests::fake::{Call, Fake, data};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.query(|rules: &CourseRules| LateRules {
        course: rules.course.clone(),
        grading: data::policy(),
        assignments: data::assignments(),
    });
    call.query(|_: &Allowances| (Vec::new(), vec![data::allowances()]));
    call.accept::<Save>();
    call.accept::<v1::GiveUnitsRequest>();
}

#[test]
fn late_rule_can_be_set_for_assignment_group() {
    let (mut program, mut fake) = start_and_press("enter L j");
    program.assert_shows("as in the course");
    keys(&mut program, &mut fake, "enter ctrl-u");
    program.type_text("after 2 days");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("takes nothing");
    program.type_text(", score at most 40%");
    program.assert_shows("90 of 100 becomes 90 after 1 day, and 40 after 3");
    keys(&mut program, &mut fake, "ctrl-s");
    let Save::Group(request) = program.last() else { panic!("{:?}", program.operations()) };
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
    let Save::Policy(request) = program.last() else { panic!("{:?}", program.operations()) };
    let policy = request.policy.clone().unwrap();
    assert_eq!((policy.allowances, policy.days_off), (vec![v1::Allowance { name: "retakes".into(), units: 2 }], None));
}

#[test]
fn instructor_can_give_student_more_late_days() {
    let (mut program, mut fake) = start_and_press("enter L w");
    program.assert_shows("1 of 3 late days");
    keys(&mut program, &mut fake, "a 2 ctrl-s");
    let request = program.last::<v1::GiveUnitsRequest>();
    assert_eq!((&*request.allowance, request.units), ("late-days", 2));
}

#[test]
fn simple_deduction_is_stored_without_full_late_rule() {
    let mut rule = late_rule::of_course(&v1::GradingPolicy::default());
    lectern_grading::late_text::set_option(&mut rule, "steps", "deduct=10,every=1d").unwrap();
    let change = LateRules::default().set_rule(&Owner::Course, Some(rule), String::new());
    let Save::Policy(request) = change else { panic!("{change:?}") };
    let policy = request.policy.unwrap();
    assert_eq!((policy.late.unwrap().deduct, policy.late_rule), (1_000, None));
}

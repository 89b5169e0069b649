use lectern_grading::late_rule;
use lectern_proto::v1;

use super::{Allowances, CourseRules, LateRules, Owner, Save};
use crate::tests::fake::{Call, Fake, data};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.query(|rules: &CourseRules| LateRules {
        course: rules.course.clone(),
        grading: data::policy(),
        assignments: data::assignments(),
    });
    call.query(|_: &Allowances| (Vec::new(), vec![data::allowances()]));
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

use lectern_grading::{late_rule, late_text};
use lectern_proto::v1;

use super::{Allowances, CourseRules, LateRules, Owner, Save, form};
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
    late_text::set_option(&mut rule, "steps", "deduct=10,every=1d").unwrap();
    let change = LateRules::default().set_rule(&Owner::Course, Some(rule), String::new());
    let Save::Policy(request) = change else { panic!("{change:?}") };
    let policy = request.policy.unwrap();
    assert_eq!((policy.late.unwrap().deduct, policy.late_rule), (1_000, None));
}

/// The server refuses a time for resubmitting without a share.
#[test]
fn emptied_share_removes_the_time_to_earn_back() {
    let earn_back = Some(v1::EarnBackRule { percent: 8_000, within_seconds: 3_600, allowance: "tokens".into() });
    let before = v1::LateRule { earn_back, ..Default::default() };
    let shown = std::collections::BTreeMap::from_iter(late_text::options(&before));

    let value = |name| if name == "earn-back" { String::new() } else { shown[name].clone() };
    assert_eq!(form::with_changed_options(&before, value).ok(), Some(v1::LateRule::default()));
}

use lectern_proto::v1;

use super::failed_tests::FailedTests;
use super::{Failing, FailingStudent, Failures};
use crate::tests::fake::{Call, Fake, data};

fn failures() -> Failures {
    let student = |number| FailingStudent { person: Some(data::person(number)), attempt: 1, ..Default::default() };
    let students = (0..3).map(student).collect();
    Failures { assignment: data::assignments().remove(0), students, tested: 20, answer: String::new() }
}

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    let test = v1::DifficultTest { name: "a day".into(), failing: 3, tested: 20, ..Default::default() };
    call.query(|_: &FailedTests| fake.if_busy(|| vec![test.clone()]));
    call.query(|_: &Failing| fake.if_busy(failures));
}

use lectern_proto::v1;
use lectern_tui_kit::screen::{KitWork, Work};

use super::failed_tests::FailedTests;
use super::{Failing, FailingStudent, Failures};
use crate::tests::fake::{Call, Fake, data};
use crate::tests::start_and_press;

fn failures() -> Failures {
    let student = |(number, email): (usize, &str)| FailingStudent {
        person: Some(data::person(number)),
        email: email.into(),
        attempt: 1,
        ..Default::default()
    };
    let students = ["ada@example.org", "", "chen@example.org"].into_iter().enumerate().map(student).collect();
    Failures { assignment: data::assignments().remove(0), students, tested: 20, message: None }
}

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    let test = v1::DifficultTest { name: "a day".into(), failing: 3, tested: 20, ..Default::default() };
    call.query(|_: &FailedTests| fake.if_busy(|| vec![test.clone()]));
    call.query(|_: &Failing| fake.if_busy(failures));
}

#[test]
fn addresses_of_the_listed_students_are_copied() {
    let (mut program, _) = start_and_press("i enter");
    program.keys("Y");
    program.assert_shows("Copied the email addresses of 2 students. 1 has no address.");

    let copied = program.take_kit().map(|it| it.work);
    assert!(matches!(copied, Some(Work::Kit(KitWork::Copy(text))) if text == "ada@example.org, chen@example.org"));
}

#[test]
fn old_server_takes_no_message() {
    start_and_press("i enter m").0.assert_shows("This needs a server of version 0.8 or later.");
}

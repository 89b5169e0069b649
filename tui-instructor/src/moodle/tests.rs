//! The flows against the real domain are in `tests/walk` and `tests/tests/moodle`.

use lectern_test_kit::screens::Harness;

use super::grades::{CompareGrades, Plan};
use super::link::{CreateKey, IsLinked, LinkState, ReadLink};
use crate::app::Instructor;
use crate::tests::fake::{Call, Fake, NOW};
use crate::tests::signed_in;

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.query(|_: &IsLinked| false);
    call.query(|_: &ReadLink| LinkState::default());
    call.query(|_: &CompareGrades| Plan::default());
    call.accept::<CreateKey>();
}

/// Opens the form for a new link.
pub fn open_form() -> Harness<Instructor> {
    Harness::new(signed_in(), super::form::link("cs101", None), NOW)
}

#[test]
fn form_sends_canvas_users_to_the_file() {
    let mut program = open_form();
    crate::tests::fill(&mut program, &["https://canvas.example/courses/7", "abc"]);
    program.keys("ctrl-s");

    program.size = (60, 40);
    let text = program.screen().replace('┃', " ").split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("gradebook export COURSE --like FILE"), "{text}");
    assert!(program.operations().is_empty());
}

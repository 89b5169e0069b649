use std::time::Duration;

use lectern_student::Student;
use lectern_walk::{User, class};

/// Opens bob's exam, which has no tests, in a terminal that is too short for its one file.
fn exam_workbench() -> User<Student> {
    let mut bob = User::<Student>::open(&class(), "bob");
    bob.resize(125, 13);
    bob.choose("cs1/midterm");
    bob.press("b");
    bob.wait(Duration::from_secs(15));
    bob.assert_shows("def double(n)");
    bob.assert_shows("▼");
    bob
}

#[test]
fn page_keys_reach_the_code_from_the_tests() {
    let mut bob = exam_workbench();
    bob.press("pagedown");
    bob.assert_hides("def double(n)");

    bob.press("pageup");
    bob.assert_shows("def double(n)");
}

#[test]
fn page_keys_work_while_a_name_is_typed() {
    let mut bob = exam_workbench();
    bob.press("a x pagedown");

    bob.assert_hides("def double(n)");
    bob.assert_shows("New file: x");
}

//! The walks meet these screens at 80×24 only by chance.

use lectern_instructor::Instructor;
use lectern_student::Student;
use lectern_tui_kit::headless::Simulated;
use lectern_walk::{User, class};

#[track_caller]
fn assert_fits<P: Simulated>(username: &str, place: &str, keys: &str, expected: &str) {
    let mut user = User::<P>::open(&class(), username);
    user.choose(place);
    user.press(keys);
    user.assert_fits();
    user.assert_shows(expected);
}

#[test]
fn student_keeps_the_task_and_the_code() {
    assert_fits::<Student>("ada", "cs1/essay", "", "p05 is one of many");
    assert_fits::<Student>("ada", "cs1/double", "", "p05 is one of many");
    assert_fits::<Student>("ada", "cs1/double", "tab enter", "def double");
}

#[test]
fn grader_keeps_the_work() {
    assert_fits::<Instructor>("ines", "cs1/double", "home enter", "p06 is one of many");
}

#[test]
fn long_title_leaves_room_for_the_status() {
    assert_fits::<Student>("ada", "Welcome", "", "Welcome with a title");
}

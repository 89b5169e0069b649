//! Sentences offer a key only to those who may use it.

use lectern_walk::class;

use super::{staff_at, student_at};

#[test]
fn only_the_instructor_is_told_to_add_groups() {
    let server = class();
    server.run("tom roster add cs2 dan --role ta");

    for (username, is_offered) in [("tom", true), ("dan", false)] {
        let mut user = staff_at(&server, username, "cs2");
        user.press("6 w");

        user.assert_shows("No groups yet.");
        assert_eq!(user.screen().contains("Press a to add one."), is_offered, "{}", user.screen());
    }
}

#[test]
fn exam_names_the_key_that_starts_it() {
    let ada = student_at(&class(), "ada", "cs1/midterm");

    ada.assert_shows("Press enter to start your time");
}

#[test]
fn mistyped_page_number_can_be_corrected() {
    let mut ada = student_at(&class(), "ada", "cs1/style");
    ada.press("# 2 x enter");
    ada.assert_shows("Type the number of a page.");

    ada.press("backspace enter");
    ada.assert_shows("── page 2 ");
}

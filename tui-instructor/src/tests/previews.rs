//! Checks the previews of all lists that have one.

use lectern_proto::v1;
use lectern_tui_kit::previews::REST_MS;
use lectern_tui_kit::remote::Failure;

use super::fake::{Fake, Scenario, event};
use super::{start_and_press, start_with};
use crate::app::course_screen::Section;
use crate::people::student::{StudentGrades, StudentReport};

#[test]
fn every_course_tab_has_a_preview() {
    for (number, section) in (1..).zip(Section::ALL) {
        let expected = match section {
            Section::Assignments => "median",
            Section::People => "Role",
            Section::Materials => "No text to preview.",
            Section::Threads => "1 message",
            Section::Announcements => "╭ ",
            Section::Gradebook => "Current grade",
            Section::Requests => "Assignment  ",
            Section::Audit => "What ",
        };
        let mut fake = Fake { students: 8, ..Fake::new(Scenario::Busy) };
        let mut program = start_with(&mut fake, &format!("enter {number}"));
        program.check_preview(&mut fake, expected);
    }
}

#[test]
fn lists_of_one_kind_share_their_preview() {
    let lists = [
        ("w", "median"),
        ("R", "Regrade request: "),
        ("enter 3 o", "Current grade"),
        ("enter 6 T", "Current grade"),
        ("enter b", "╭ Question 1"),
    ];
    for (path, expected) in lists {
        let mut fake = Fake { students: 8, ..Fake::new(Scenario::Busy) };
        let mut program = start_with(&mut fake, path);
        program.check_preview(&mut fake, expected);
    }
}

#[test]
fn late_answer_does_not_appear_under_another_student() {
    let (mut program, _) = start_and_press("enter 2 j");
    program.size = (120, 40);
    program.screen();
    program.advance_time(REST_MS);
    program.keys("j");
    program.screen();

    let enrollment = v1::Enrollment { sis_user_id: "s7001".into(), ..Default::default() };
    program.answer_query::<StudentGrades>(Ok(StudentReport { enrollment, ..StudentReport::default() }));
    program.assert_hides("id s7001");

    program.keys("k");
    program.assert_shows("id s7001");
    program.advance_time(REST_MS);
    assert_eq!(program.sent::<StudentGrades>().len(), 1);
}

/// For example, a teaching assistant is limited to another section from now on.
#[test]
fn refusal_replaces_a_loaded_preview() {
    let (mut program, mut fake) = start_and_press("enter 2 j");
    program.size = (120, 40);
    program.load_preview(&mut fake);
    program.assert_shows("Missing: ");

    program.change(event(v1::EventKind::Enrollment));
    program.advance_time(60_000);
    program.answer_query::<StudentGrades>(Err(Failure::local("not in your sections")));
    program.assert_shows("No preview: not in your sections");
    program.assert_hides("Missing: ");
}

#[test]
fn nothing_is_loaded_without_room_for_the_preview() {
    let (mut program, _) = start_and_press("enter 2 j");
    program.screen();
    program.advance_time(60_000);
    assert_eq!(program.sent::<StudentGrades>(), []);
}

//! Tests for starting tasks from the finder.

use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::testkit::Harness;

use super::fake::Fake;
use super::{keys, start_and_press};
use crate::app::places::{Contents, Directory, PROCTORED, QUIZ};
use crate::app::program::Instructor;
use crate::app::tasks::TASKS;

fn find(query: &str) -> (Harness<Instructor>, Fake) {
    let (mut program, fake) = start_and_press("enter 2 :");
    program.type_text(query);
    (program, fake)
}

#[test]
fn everyday_words_find_their_task() {
    for (query, title) in [
        ("rubric", "Edit a rubric"),
        ("attendance", "Take attendance"),
        ("new quiz", "Create a quiz"),
        ("remind", "Remind students"),
        ("upload", "Upload a material"),
        ("publish", "Publish or hide"),
        ("export", "Export the gradebook"),
        ("tests", "Edit tests"),
        ("postpone deadline", "Move a deadline"),
        ("release the marks", "Post grades"),
        ("post announcement", "Write an announcement"),
        ("student scores", "Show a student's scores"),
        ("drop student", "Remove a person"),
        ("create a section", "Change a role or section"),
        ("waive late penalty", "Waive a student's penalty"),
        ("late penalty", "Edit the late rules"),
        ("programming exam", "Create a programming exam"),
        ("create an exam", "Create a programming exam"),
        ("proctor exam", "Watch a running quiz or exam"),
    ] {
        find(query).0.assert_shows(&format!("▸ {title}"));
    }
}

#[test]
fn whole_word_of_a_task_outranks_prefix_of_a_place() {
    for (query, title) in [
        ("extension", "Give an extension"),
        ("extension req", "Extension requests"),
        ("extension requests", "Extension requests"),
        ("statistics", "Statistics"),
    ] {
        let (mut program, _) = start_and_press(":");
        program.type_text(query);
        program.assert_shows(&format!("▸ {title}"));
    }
}

#[test]
fn task_asks_for_its_place_and_waits_for_the_screen() {
    let (mut program, mut fake) = find("post grades for hw1");
    program.assert_shows("$ lectern-instructor grade post COURSE/ASSIGNMENT");
    program.keys("enter");
    program.assert_shows("Post grades: which assignment?");
    program.assert_shows("$ lectern-instructor grade post cs101/hw1");
    keys(&mut program, &mut fake, "enter");
    program.assert_shows("Post the grades of hw1");
}

#[test]
fn exam_form_shows_the_exam_settings() {
    let (mut program, mut fake) = find("programming exam");
    keys(&mut program, &mut fake, "enter");
    if program.screen().contains(": which ") {
        keys(&mut program, &mut fake, "enter");
    }

    program.assert_shows("New programming exam");
    program.assert_shows("Time limit");
}

#[test]
fn question_leaves_no_words_in_the_list_of_places() {
    let (mut program, _) = find("who is late");
    program.keys("enter");

    program.assert_shows("Show who has submitted: which");
    program.assert_hides("No results.");
}

/// Otherwise a late dialog could take a `y` that was meant for something else.
#[test]
fn key_cancels_the_waiting_action() {
    let (mut program, mut fake) = find("post grades hw1");
    program.keys("enter enter");
    keys(&mut program, &mut fake, "j");
    program.assert_hides("Post the grades of");
}

#[test]
fn every_task_starts_without_saving() {
    for task in TASKS.iter().filter(|task| ![QUIZ, PROCTORED].contains(&task.needs)) {
        let (mut program, mut fake) = find(task.title);
        keys(&mut program, &mut fake, "enter");
        if program.screen().contains(": which ") {
            keys(&mut program, &mut fake, "enter");
        }
        program.assert_hides(": which ");
        program.assert_hides("close this screen first");
        assert!(!program.operations().iter().any(Operation::is_change), "{}", task.title);
    }
}

#[test]
fn delete_does_not_offer_the_course_first() {
    let (mut program, _) = start_and_press(":");
    program.type_text("delete");
    program.assert_shows("▸ Delete an assignment");
}

#[test]
fn finds_thread_by_title() {
    let (mut program, mut fake) = start_and_press("");
    let contents = Contents { threads: vec![super::fake::data::thread()], ..Contents::default() };
    program.keys(":");
    program.serve_with(&mut fake, |call| call.query(|_: &Directory| contents.clone()));

    program.type_text("does 23:59 count");
    keys(&mut program, &mut fake, "enter");
    program.assert_shows("thread 12");
}

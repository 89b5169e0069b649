//! Tests the instructor program in a real terminal.

use lectern_tests::Class;
use lectern_tests::pty_suite::Subject;
use lectern_tests::terminal::{Exit, Launch, Terminal};
use lectern_tests::wait;

/// Text that appears once the first screen has loaded.
const READY: &str = "cs101";

/// Starts a class in which Ada has submitted `hw1`.
fn class(nodes: u32) -> Class {
    let class = Class::with_hw1(nodes, &["--points", "100"]);
    let essay = class.file("essay.txt", "Every symmetry has its conserved quantity.\n");
    class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    class
}

fn launch(class: &Class) -> Launch {
    class.instructor.full_screen().size(120, 36)
}

fn subject() -> Subject {
    let class = class(1);
    Subject { launch: launch(&class), ready: READY, idle_keys: "", keep_alive: Box::new(class) }
}

lectern_tests::pty_suite!(subject);

/// Starts the program and navigates from the home screen, through the grading queue, to Ada's submission.
fn open_grading_screen(class: &Class) -> Terminal {
    let mut terminal = launch(class).start();
    terminal.wait_for("1 to grade");
    terminal.keys("w");
    terminal.wait_for("Work to grade");
    terminal.wait_for("hw1");
    terminal.keys("enter");
    terminal.wait_for("Ada");
    terminal.keys("enter");
    terminal
}

/// Opens the grading screen, and waits until it shows Ada's essay.
fn open_ada_submission(class: &Class) -> Terminal {
    let mut terminal = open_grading_screen(class);
    terminal.wait_for("Every symmetry has its conserved quantity.");
    terminal
}

fn score(class: &Class) -> Option<String> {
    let book = class.instructor.run(&["submission", "list", "cs101/hw1"]).json();
    book["submissions"][0]["grade"]["score"].as_str().map(ToOwned::to_owned)
}

fn await_score(class: &Class, wanted: &str) {
    wait::until_true(&format!("the score {wanted}"), || score(class).as_deref() == Some(wanted));
}

#[test]
#[ignore = "slow"]
fn grader_is_told_why_pdf_is_not_shown() {
    let class = class(1);
    class.student.run(&["submit", "cs101/hw1", &class.file("a.pdf", "Plain text with the wrong extension.")]).ok();
    open_grading_screen(&class).wait_for("a.pdf is not shown here: this is not a PDF file.");
}

#[test]
fn typed_grade_is_saved() {
    let class = class(1);
    let mut terminal = open_ada_submission(&class);
    terminal.type_text("87.5");
    terminal.keys("f");
    terminal.type_text("Clear and complete; q ? :");
    terminal.keys("ctrl-s");
    await_score(&class, "87.5");
    terminal.wait_gone("not saved");
    terminal.keys("esc");
    terminal.quit_with("q");
}

#[test]
#[ignore = "slow"]
fn grade_is_saved_once_despite_leader_crash() {
    let mut class = class(3);
    let mut terminal = open_ada_submission(&class);
    terminal.type_text("42");
    let killed = class.cluster.kill_leader();
    terminal.keys("ctrl-s");
    await_score(&class, "42");
    terminal.wait_gone("not saved");
    class.cluster.start_node(killed);
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    let entries = audit["entries"].as_array().expect("entries");
    assert_eq!(entries.iter().filter(|entry| entry["action"] == "grade.set").count(), 1, "{audit}");
}

#[test]
#[ignore = "slow"]
fn quitting_with_unsaved_grade_needs_confirmation() {
    let class = class(1);
    let mut terminal = open_ada_submission(&class);
    terminal.type_text("77");
    terminal.keys("ctrl-c");
    terminal.wait_for("1 grade not saved?");
    // Enter picks the default answer, which cancels the quit.
    terminal.keys("enter ctrl-s ctrl-c");
    terminal.exit();
    terminal.assert_restored();
    await_score(&class, "77");
}

#[test]
#[ignore = "slow"]
fn unsaved_feedback_survives_restart() {
    let class = class(1);
    let mut terminal = open_ada_submission(&class);
    terminal.keys("f");
    terminal.type_text("Well begun");
    terminal.keys("esc q");
    terminal.wait_for("Leave with 1 grade not saved?");
    terminal.keys("y");
    assert_eq!(terminal.exit(), Exit::code(0));
    open_ada_submission(&class).wait_for("Well begun");
}

#[test]
#[ignore = "slow"]
fn pasting_into_feedback_does_not_trigger_shortcuts() {
    let class = class(1);
    let mut terminal = open_ada_submission(&class);
    terminal.keys("f");
    terminal.paste("q q q\nn n n");
    terminal.wait_for("n n n");
    terminal.keys("esc");
    terminal.type_text("50");
    terminal.keys("ctrl-s");
    await_score(&class, "50");
}

#[test]
#[ignore = "slow"]
fn quiz_built_in_forms_scores_as_in_its_trial() {
    let class = class(1);
    let mut terminal = launch(&class).start();
    for (shown, typed, keys) in [
        (READY, ":new quiz", "enter"),
        ("The questions come next", "Pi", "ctrl-s"),
        ("+ write a question", "", "enter"),
        ("New question", "Roughly?", "tab right right tab 3 tab 0 . 2 tab tab 4 ctrl-s"),
        ("try as student", "", "t"),
        ("trial: nothing is saved", "3,14", "ctrl-s"),
        ("4 of 4 points", "", "esc"),
        ("Not published", "", "p y"),
    ] {
        terminal.wait_for(shown);
        terminal.type_text(typed);
        terminal.keys(keys);
    }
    terminal.wait_for("Published:");
    let trial = class.instructor.run(&["quiz", "try", "cs101/pi", "--answer", "1=3,14"]).json();
    class.student.run(&["quiz", "start", "cs101/pi"]).ok();
    class.student.run(&["quiz", "answer", "cs101/pi", "1", "3,14"]).ok();
    class.student.run(&["quiz", "finish", "cs101/pi", "--yes"]).ok();
    let results = class.instructor.run(&["quiz", "results", "cs101/pi"]).json();
    assert_eq!(results["attempts"].as_array().map(Vec::len), Some(1));
    assert_eq!([&trial["score"], &results["attempts"][0]["score"]], ["4", "4"]);
}

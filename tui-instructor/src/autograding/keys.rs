//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, ROWS, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{ADD, BY_SECTION, DELETE, EDIT};

pub const RESULTS: Action = Action::new("results", &["enter"], "results", "Show everybody's test results.").in_bar();
/// Opens the screen for rerunning the tests on all submissions. On that screen, starts the rerun.
pub const RERUN: Action =
    Action::new("rerun", &["ctrl-t"], "rerun", "Test all work again. No grade changes until you apply it.").in_bar();
pub const ALL_ATTEMPTS: Action =
    Action::new("all-attempts", &["."], "all attempts", "Show all attempts, or only each student's latest.").in_bar();
const TEST_RESULTS: Group = Group { name: "test-results", title: "Test results", actions: &[ALL_ATTEMPTS] };
pub const TEST_RESULTS_SCOPE: Scope =
    Scope { name: "test-results", title: "Test results", groups: &[&TEST_RESULTS, &BY_SECTION, &TO_STUDENT, &LIST] };

/// Replaces the current test results and grades with those of a finished rerun.
pub const APPLY_RERUN: Action = Action::new("apply", &["ctrl-s"], "apply", "Use the new results and grades.").in_bar();
pub const DISCARD_RERUN: Action = Action::new("discard", &["x"], "discard", "Discard the new results.").in_bar();
pub const UNDO_RERUN: Action = Action::new("undo", &["u"], "undo", "Restore the previous scores.").in_bar();
const RERUNNING: Group =
    Group { name: "rerun", title: "Rerun", actions: &[RERUN, APPLY_RERUN, DISCARD_RERUN, UNDO_RERUN] };
pub const RERUN_SCOPE: Scope = Scope { name: "rerun", title: "Rerun of the tests", groups: &[&RERUNNING, &ROWS] };

pub const STOP_TESTS: Action =
    Action::new("stop", &["s"], "stop", "Stop the tests and hide their results, or start them again.").in_bar();
const CHECKER: Group =
    Group { name: "checker", title: "Autograder", actions: &[RESULTS, RERUN, ADD, EDIT, STOP_TESTS, DELETE] };
pub const CHECKER_SCOPE: Scope = Scope { name: "checker", title: "Autograder", groups: &[&CHECKER, &READER_MOVES] };

//! Actions for test results, reruns and similar submissions.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, ROWS, Scope};

use super::classroom::BY_SECTION;

/// Opens the list of everybody's test results.
pub const RESULTS: Action = Action::new("results", &["enter"], "results", "Show everybody's test results.").in_bar();
/// Opens the screen for rerunning the tests on all submissions. On that screen, starts the rerun.
pub const RERUN: Action =
    Action::new("rerun", &["ctrl-t"], "rerun", "Test all work again. No grade changes until you apply it.").in_bar();

/// Toggles between each student's latest attempt and all attempts.
pub const ALL_ATTEMPTS: Action =
    Action::new("all-attempts", &["."], "all attempts", "Show all attempts, or only each student's latest.").in_bar();
const TEST_RESULTS: Group = Group { name: "test-results", title: "Test results", actions: &[ALL_ATTEMPTS] };
/// Key bindings for everybody's test results.
pub const TEST_RESULTS_SCOPE: Scope =
    Scope { name: "test-results", title: "Test results", groups: &[&TEST_RESULTS, &BY_SECTION, &LIST] };

/// Replaces the current test results and grades with those of a finished rerun.
pub const APPLY_RERUN: Action = Action::new("apply", &["ctrl-s"], "apply", "Use the new results and grades.").in_bar();
/// Discards a rerun that was not applied.
pub const DISCARD_RERUN: Action = Action::new("discard", &["x"], "discard", "Discard the new results.").in_bar();
/// Undoes the last rerun.
pub const UNDO_RERUN: Action = Action::new("undo", &["u"], "undo", "Bring back the scores from before.").in_bar();
const RERUNNING: Group =
    Group { name: "rerun", title: "Rerun", actions: &[RERUN, APPLY_RERUN, DISCARD_RERUN, UNDO_RERUN] };
/// Key bindings for a rerun and its preview.
pub const RERUN_SCOPE: Scope = Scope { name: "rerun", title: "Rerun of the tests", groups: &[&RERUNNING, &ROWS] };

/// Opens the form that compares an assignment's submissions.
pub const SIMILAR: Action = Action::new("similar", &["%"], "similar", "Find passages that submissions share.");
/// Key bindings for the list of similar submissions.
pub const SIMILAR_SCOPE: Scope = Scope { name: "similar", title: "Similar submissions", groups: &[&LIST] };
/// Opens a case about two similar submissions. A case is a private thread for the staff.
pub const OPEN_CASE: Action =
    Action::new("case", &["a"], "add case", "Create a private thread about this pair for the staff.").in_bar();
const PASSAGES: Group = Group { name: "passages", title: "Similar passages", actions: &[OPEN_CASE] };
/// Key bindings for the screen that shows the passages that two submissions have in common.
pub const PASSAGES_SCOPE: Scope =
    Scope { name: "passages", title: "Similar passages", groups: &[&PASSAGES, &READER_MOVES] };

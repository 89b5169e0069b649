//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, PANEL_KEYS, READER_MOVES, Scope};

use crate::checks::keys::TRACE;
use crate::exams::keys::TIMED;
use crate::quizzes::keys::DURING_AN_ATTEMPT;
use crate::ui::keys::{HELP_QUEUE, NEXT_PANEL, START};

pub const EDIT_FILE: Action = Action::new(
    "edit",
    &["e"],
    "edit",
    "Edit the selected file, or the one that the test is about ($VISUAL, $EDITOR).",
)
.in_bar();
pub const NEW_FILE: Action =
    Action::new("new-file", &["a", "n"], "add file", "Create a file, and open it in your editor.").in_bar();
pub const WHY: Action = Action::new("why", &["w"], "why", "Explain why the selected test failed.").in_bar();
pub const SUBMIT_FOLDER: Action =
    Action::new("submit", &["ctrl-s"], "submit …", "Review and submit the files in your folder.").in_bar();
pub const SWITCH_RESULTS: Action = Action::new(
    "results",
    &["t"],
    "other results",
    "Switch between the results of your folder and your latest attempt.",
)
.in_bar();
pub const RUN_ON_SERVER: Action =
    Action::new("run-on-server", &["r"], "run on server", "Run the public tests on the server, without submitting.");
const WORKBENCH: Group = Group {
    name: "workbench",
    title: "Tests",
    actions: &[
        EDIT_FILE,
        WHY,
        TRACE,
        START,
        SUBMIT_FOLDER,
        HELP_QUEUE,
        NEW_FILE,
        SWITCH_RESULTS,
        RUN_ON_SERVER,
        NEXT_PANEL,
    ],
};
/// The screen that shows the results of the automatic tests.
pub const WORKBENCH_SCOPE: Scope = Scope {
    name: "check",
    title: "Autograder",
    groups: &[&WORKBENCH, &TIMED, &DURING_AN_ATTEMPT, &PANEL_KEYS, &READER_MOVES],
};

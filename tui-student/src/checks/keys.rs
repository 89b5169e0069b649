//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, READER_MOVES, Scope};

/// Sends a failed test and the student's code to the tutor.
pub const ASK_TUTOR_ABOUT_TEST: Action =
    Action::new("ask", &["a"], "ask the tutor", "Ask the tutor, with the test's result and your code.").in_bar();
/// Sends a failed test and the student's code to the staff.
pub const ASK_STAFF_ABOUT_TEST: Action =
    Action::new("hand-over", &["i"], "instructor", "Send the test's result and your code to your instructor.").in_bar();
/// The actions on the explanation of a failed test.
pub const DIAGNOSIS: Group =
    Group { name: "why", title: "Why a test failed", actions: &[ASK_TUTOR_ABOUT_TEST, ASK_STAFF_ABOUT_TEST] };
/// The screen that explains a failed test.
pub const DIAGNOSIS_SCOPE: Scope =
    Scope { name: "why", title: "Why a test failed", groups: &[&DIAGNOSIS, &READER_MOVES] };

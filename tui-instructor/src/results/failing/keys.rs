//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{BY_SECTION, SELECT_ROW, STUDENT_PAGE};

/// Opens the tests of an assignment that most students fail.
pub const FAILED_TESTS: Action =
    Action::new("failing", &["i"], "failing", "Show the most failed tests, and the students who fail each.").in_bar();
/// Attaches an answer to the test.
pub const MESSAGE: Action = Action::new(
    "message",
    &["m"],
    "message",
    "Send a message to everybody who fails this test. They see it beside the failure.",
)
.in_bar();
/// Copies the students' email addresses.
pub const COPY_EMAILS: Action = Action::new(
    "copy-emails",
    &["Y"],
    "copy emails",
    "Copy the email addresses of the selected students, or of all who are shown.",
)
.in_bar();

/// Key bindings for the list of an assignment's most failed tests.
pub const FAILED_TESTS_SCOPE: Scope = Scope { name: "failed-tests", title: "Most failed tests", groups: &[&LIST] };

const FAILING_GROUP: Group = Group {
    name: "failing",
    title: "Students who fail a test",
    actions: &[MESSAGE, COPY_EMAILS, SELECT_ROW, STUDENT_PAGE],
};
/// Key bindings for the list of the students who fail a test.
pub const FAILING_SCOPE: Scope =
    Scope { name: "failing", title: "Students who fail a test", groups: &[&FAILING_GROUP, &BY_SECTION, &LIST] };

//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::help_queue::keys::ANSWER;
use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::ui::keys::{BY_SECTION, SELECT_ROW, STUDENT_PAGE};

pub const FAILED_TESTS: Action =
    Action::new("failing", &["i"], "failing", "Show the most failed tests, and the students who fail each.").in_bar();
/// Attaches an answer to the test.
pub const ANSWER_TEST: Action = Action { label: "answer test", ..ANSWER };

pub const FAILED_TESTS_SCOPE: Scope = Scope { name: "failed-tests", title: "Most failed tests", groups: &[&LIST] };

const FAILING_GROUP: Group = Group {
    name: "failing",
    title: "Students who fail a test",
    actions: &[MESSAGE_LIST, ANSWER_TEST, STUDENT_PAGE, SELECT_ROW],
};
pub const FAILING_SCOPE: Scope =
    Scope { name: "failing", title: "Students who fail a test", groups: &[&FAILING_GROUP, &BY_SECTION, &LIST] };

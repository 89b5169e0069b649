//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{BY_SECTION, EDIT, EDIT_TOML, LIVE_QUIZ};

pub const SWITCH_RESULTS: Action = Action::new("switch", &["tab"], "attempts", "Show questions, or attempts.").in_bar();
pub const REGRADE_ITEM: Action =
    Action::new("regrade", &["r"], "regrade", "Change how the selected question is scored in all attempts.").in_bar();
const QUIZ_RESULTS: Group = Group {
    name: "results",
    title: "Results of a quiz",
    actions: &[SWITCH_RESULTS, EDIT, REGRADE_ITEM, LIVE_QUIZ, EDIT_TOML],
};
pub const QUIZ_SCOPE: Scope =
    Scope { name: "quiz", title: "Quiz", groups: &[&QUIZ_RESULTS, &BY_SECTION, &TO_STUDENT, &LIST] };

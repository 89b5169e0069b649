//! The actions and key bindings of the review screen.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::EDIT;

pub const APPROVE_ALL: Action =
    Action::new("approve-all", &["p"], "approve all", "Approve all listed drafts, and release them for practice.")
        .in_bar();
pub const DECLINE: Action = Action::new("decline", &["x"], "decline", "Decline the draft and its variants.").in_bar();
pub const GENERATE: Action =
    Action::new("generate", &["a"], "generate", "Add drafts from the materials that students can read.").in_bar();
pub const VARIANTS: Action =
    Action::new("variants", &["v"], "variants", "List the question's variants, to edit or decline one.").in_bar();

const DRAFTS: Group = Group {
    name: "practice-drafts",
    title: "Practice drafts",
    actions: &[APPROVE_ALL, DECLINE, EDIT, VARIANTS, GENERATE],
};
pub const PRACTICE_DRAFTS_SCOPE: Scope =
    Scope { name: "practice-drafts", title: "Practice drafts", groups: &[&DRAFTS, &LIST] };

//! The actions and key bindings of the review screen.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::EDIT;

/// Approves and releases the listed drafts.
pub const APPROVE_ALL: Action =
    Action::new("approve-all", &["p"], "approve all", "Approve all listed drafts, and release them for practice.")
        .in_bar();
/// Declines the selected draft.
pub const DECLINE: Action = Action::new("decline", &["x"], "decline", "Decline the draft and its variants.").in_bar();
/// Generates drafts.
pub const GENERATE: Action =
    Action::new("generate", &["a"], "generate", "Add drafts from the materials that students can read.").in_bar();
/// Lists the selected draft's variants.
pub const VARIANTS: Action =
    Action::new("variants", &["v"], "variants", "List the question's variants, to edit or decline one.").in_bar();

const DRAFTS: Group = Group {
    name: "practice-drafts",
    title: "Practice drafts",
    actions: &[APPROVE_ALL, DECLINE, EDIT, VARIANTS, GENERATE],
};
/// Key bindings for the review of practice drafts.
pub const PRACTICE_DRAFTS_SCOPE: Scope =
    Scope { name: "practice-drafts", title: "Practice drafts", groups: &[&DRAFTS, &LIST] };

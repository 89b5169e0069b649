//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

pub const SIMILAR_SCOPE: Scope = Scope { name: "similar", title: "Plagiarism check", groups: &[&LIST] };

/// Opens a case about two similar submissions. A case is a private thread for the staff.
pub const OPEN_CASE: Action =
    Action::new("case", &["a"], "add case", "Create a private thread about this pair for the staff.").in_bar();
const PASSAGES: Group = Group { name: "passages", title: "Matches", actions: &[OPEN_CASE] };
/// Key bindings for the screen that shows the passages that two submissions have in common.
pub const PASSAGES_SCOPE: Scope = Scope { name: "passages", title: "Matches", groups: &[&PASSAGES, &READER_MOVES] };

//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, LIST, READER_MOVES, Scope};

pub const SUBMIT_DRAFT: Action =
    Action::new("hand-in", &["ctrl-s"], "submit …", "Review and submit this text.").in_bar().in_text();
pub const EXTERNAL_EDITOR: Action =
    Action::new("external-editor", &["e", "alt-e", "ctrl-e"], "editor", "Write in your own editor ($VISUAL, $EDITOR).")
        .in_bar()
        .in_text();
pub const SHOW_VERSIONS: Action = Action::new(
    "other-version",
    &["ctrl-t"],
    "versions",
    "Read earlier versions of this draft, and those of your other devices.",
)
.in_text();
pub const TYPE: Action = Action::new("type", &["enter", "i"], "type", "Continue typing.").in_bar();
pub const DRAFT: Group =
    Group { name: "draft", title: "A draft", actions: &[SUBMIT_DRAFT, EXTERNAL_EDITOR, SHOW_VERSIONS, TYPE] };
/// Replaces the editor's text with the version being viewed.
pub const USE_VERSION: Action =
    Action::new("take", &["enter"], "restore", "Restore this version. You can undo that.").in_bar();
pub const VERSION: Group = Group { name: "version", title: "Another version", actions: &[USE_VERSION] };
pub const DRAFT_SCOPE: Scope = Scope { name: "draft", title: "Draft", groups: &[&DRAFT, &EDITING] };

pub const HISTORY_SCOPE: Scope = Scope { name: "history", title: "Versions of a draft", groups: &[&LIST] };

/// The screen that shows one version of a draft. It is used for any version except the current one.
pub const VERSION_SCOPE: Scope =
    Scope { name: "version", title: "Another version", groups: &[&VERSION, &READER_MOVES] };

//! Action declarations. They are the single source for key bindings, the key bar, the menu and the guides.
//!
//! ```
//! use lectern_tui_kit::action::{Action, Group, Scope};
//!
//! const SUBMIT: Action = Action::new("submit", &["ctrl-s"], "submit", "Submit what is in the editor.").in_bar().in_text();
//! const EDITOR: Group = Group { name: "editor", title: "Editor", actions: &[SUBMIT] };
//! const SCOPE: Scope = Scope { name: "editor", title: "Writing", groups: &[&EDITOR] };
//! assert!(SCOPE.actions().any(|action| *action == SUBMIT));
//! ```

/// A command that the user can trigger on a screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    /// The action's name within its group's table in `keys.toml`, such as `submit`.
    pub name: &'static str,
    /// The default keys. The first one is shown in the key bar.
    pub keys: &'static [&'static str],
    /// A label of one or two words for the key bar.
    pub label: &'static str,
    /// A one-sentence description for the menu and the guides.
    pub help: &'static str,
    /// Whether the action is shown in the key bar.
    pub bar: bool,
    /// Whether the action also works while a text field has focus. Even if this is set, keys that edit the field's text
    /// never trigger the action.
    pub in_text: bool,
    /// The released actions that were merged into this one, as names of a group and an action. Their entries in
    /// `keys.toml` apply to this action, unless it has its own.
    pub replaces: &'static [(&'static str, &'static str)],
}

impl Action {
    /// Creates an action that only works outside text fields and is not shown in the key bar.
    pub const fn new(
        name: &'static str,
        keys: &'static [&'static str],
        label: &'static str,
        help: &'static str,
    ) -> Self {
        Self { name, keys, label, help, bar: false, in_text: false, replaces: &[] }
    }

    /// Shows the action in the key bar.
    #[must_use]
    pub const fn in_bar(mut self) -> Self {
        self.bar = true;
        self
    }

    /// Names the released actions that were merged into this one.
    #[must_use]
    pub const fn replacing(mut self, actions: &'static [(&'static str, &'static str)]) -> Self {
        self.replaces = actions;
        self
    }

    /// Makes the action also work while a text field has focus.
    #[must_use]
    pub const fn in_text(mut self) -> Self {
        self.in_text = true;
        self
    }
}

/// A set of related actions, such as list navigation.
#[derive(Debug)]
pub struct Group {
    /// The name of the table in `keys.toml` that overrides this group's keys.
    pub name: &'static str,
    /// The heading in the menu and the guides.
    pub title: &'static str,
    /// The actions, in display order.
    pub actions: &'static [Action],
}

/// The action groups available on one screen. [`GLOBAL`] is always added.
#[derive(Debug)]
pub struct Scope {
    /// The screen's identifier, such as `home`.
    pub name: &'static str,
    /// The screen's title in the guides.
    pub title: &'static str,
    /// The screen's action groups, most specific first.
    pub groups: &'static [&'static Group],
}

impl Scope {
    /// Returns true if this scope has all the groups of `other`.
    pub(crate) fn includes(&self, other: &Self) -> bool {
        other.groups.iter().all(|group| self.groups.iter().any(|own| own.name == group.name))
    }

    /// Returns the screen's own groups, followed by the global group.
    pub fn all_groups(&self) -> impl Iterator<Item = &'static Group> + use<> {
        self.groups.iter().copied().chain(std::iter::once(&GLOBAL))
    }

    /// Returns the screen's own actions, followed by the global actions.
    pub fn actions(&self) -> impl Iterator<Item = &'static Action> + use<> {
        self.all_groups().flat_map(|group| group.actions)
    }
}

/// Goes back one level, or leaves the focused field.
pub const BACK: Action =
    Action::new("back", &["esc"], "back", "Go back, or leave a field. Asks before discarding any text.")
        .in_bar()
        .in_text();
/// Opens the menu, in which a listed key runs its action.
pub const HELP: Action = Action::new(
    "help",
    &["?", "f1"],
    "help",
    "Show the menu of the selection and the screen. The second key works while you type.",
)
.in_bar()
.in_text();
/// Opens the menu's search.
pub const PALETTE: Action =
    Action::new("palette", &[":", "ctrl-p"], "find", "Find any action or page by name.").in_bar();
/// Shows or hides the cluster panel.
pub const CLUSTER: Action = Action::new("cluster", &["C"], "cluster", "Show or hide the live panel of the servers.");
/// Reloads the screen's data from the server.
pub const REFRESH: Action = Action::new("refresh", &["ctrl-r", "f5"], "refresh", "Reload this screen.");
/// Scrolls down text that has no keys of its own. See [`crate::overflow`].
pub const READ_ON: Action =
    Action::new("read-on", &["shift-down"], "read on", "Scroll down a preview or note that is cut.");
/// Scrolls that text up again.
pub const READ_BACK: Action =
    Action::new("read-back", &["shift-up"], "read back", "Scroll the preview or note up again.");
/// Repaints the whole terminal.
pub const REDRAW: Action = Action::new("redraw", &["ctrl-l"], "redraw", "Redraw the screen.");
/// Suspends the program and returns to the shell.
pub const SUSPEND: Action =
    Action::new("suspend", &["ctrl-z"], "suspend", "Suspend the app. `fg` resumes it.").in_text();
/// Exits once pending changes are saved.
pub const QUIT: Action = Action::new("quit", &["q", "ctrl-c"], "quit", "Quit once everything is saved.");

/// Actions that work on every screen.
pub const GLOBAL: Group = Group {
    name: "global",
    title: "Everywhere",
    actions: &[BACK, HELP, PALETTE, CLUSTER, REFRESH, READ_ON, READ_BACK, REDRAW, SUSPEND, QUIT],
};

/// Moves down one row.
pub const DOWN: Action = Action::new("down", &["j", "down"], "down", "Move down.");
/// Moves up one row.
pub const UP: Action = Action::new("up", &["k", "up"], "up", "Move up.");
/// Jumps to the first row.
pub const TOP: Action = Action::new("top", &["g", "home"], "top", "Go to the first row.");
/// Jumps to the last row.
pub const BOTTOM: Action = Action::new("bottom", &["G", "end"], "bottom", "Go to the last row.");
/// Moves down one page in a list.
pub const PAGE_DOWN: Action =
    Action::new("page-down", &["pagedown", "ctrl-f", "ctrl-d"], "page down", "Move down by a page.");
/// Moves up one page in a list.
pub const PAGE_UP: Action = Action::new("page-up", &["pageup", "ctrl-b", "ctrl-u"], "page up", "Move up by a page.");
/// Scrolls a text down one page. The space bar also works, as in a pager.
pub const READER_PAGE_DOWN: Action =
    Action::new("page-down", &["pagedown", "space", "ctrl-f", "ctrl-d"], "page down", "Scroll down by a page.");
/// Scrolls a text up one page.
pub const READER_PAGE_UP: Action =
    Action::new("page-up", &["pageup", "ctrl-b", "ctrl-u"], "page up", "Scroll up by a page.");
/// Opens the selected row.
pub const OPEN: Action = Action::new("open", &["enter"], "open", "Open the selected row.").in_bar();
/// Filters a list by the text that the user types.
pub const FILTER: Action = Action::new("filter", &["/"], "filter", "Filter the rows.");
/// Jumps to the next search match.
pub const NEXT_MATCH: Action = Action::new("next-match", &["n"], "next match", "Go to the next match.");
/// Jumps to the previous search match.
pub const PREVIOUS_MATCH: Action = Action::new("previous-match", &["N"], "previous match", "Go to the previous match.");
/// Cycles through the sort columns and directions.
pub const SORT: Action =
    Action::new("sort", &["s"], "sort", "Sort by the next column, first ascending, then descending.").in_bar();

/// The navigation actions. The menu lists them last, because users already know their keys.
pub const NAVIGATION_ACTIONS: [Action; 10] =
    [DOWN, UP, TOP, BOTTOM, PAGE_DOWN, PAGE_UP, READER_PAGE_DOWN, READER_PAGE_UP, NEXT_FIELD, PREVIOUS_FIELD];

/// The actions for a table whose rows can be opened, filtered and sorted.
pub const LIST: Group =
    Group { name: "list", title: "Lists", actions: &[OPEN, DOWN, UP, TOP, BOTTOM, PAGE_DOWN, PAGE_UP, FILTER, SORT] };

/// The actions for a table whose rows already show all details and therefore can't be opened.
pub const ROWS: Group =
    Group { name: "list", title: "Lists", actions: &[DOWN, UP, TOP, BOTTOM, PAGE_DOWN, PAGE_UP, FILTER, SORT] };

/// The actions for scrolling and searching a text.
pub const READER: Group = Group {
    name: "reader",
    title: "Reading",
    actions: &[DOWN, UP, READER_PAGE_DOWN, READER_PAGE_UP, TOP, BOTTOM, FIND, NEXT_MATCH, PREVIOUS_MATCH],
};
/// The actions for scrolling a text, without search.
pub const READER_MOVES: Group =
    Group { name: "scroll", title: "Reading", actions: &[DOWN, UP, READER_PAGE_DOWN, READER_PAGE_UP, TOP, BOTTOM] };
/// Searches the displayed text.
pub const FIND: Action = Action::new("find", &["/"], "search text", "Search this text.").in_bar();

const PANEL_HELP: &str = "Go to the panel with this number.";
/// The actions that focus the panels numbered 1 to 6. A screen disables the actions for panels that it doesn't have.
pub const PANELS: [Action; 6] = [
    Action::new("panel-1", &["1"], "panel 1", PANEL_HELP),
    Action::new("panel-2", &["2"], "panel 2", PANEL_HELP),
    Action::new("panel-3", &["3"], "panel 3", PANEL_HELP),
    Action::new("panel-4", &["4"], "panel 4", PANEL_HELP),
    Action::new("panel-5", &["5"], "panel 5", PANEL_HELP),
    Action::new("panel-6", &["6"], "panel 6", PANEL_HELP),
];
/// The actions for a screen with numbered panels.
pub const PANEL_KEYS: Group = Group { name: "panels", title: "Panels", actions: &PANELS };

/// Returns the index of the panel that `action` focuses. Panel 1 has the index 0.
pub fn panel_index(action: &Action) -> Option<usize> {
    PANELS.iter().position(|panel| panel == action)
}

/// Focuses the next field of a form.
pub const NEXT_FIELD: Action = Action::new("next-field", &["tab"], "next field", "Go to the next field.").in_text();
/// Focuses the previous field of a form.
pub const PREVIOUS_FIELD: Action =
    Action::new("previous-field", &["shift-tab"], "previous field", "Go to the previous field.").in_text();
/// Submits the form.
pub const SEND: Action = Action::new("send", &["ctrl-s"], "send", "Send the form.").in_bar().in_text();

/// Undoes the last text edit.
pub const UNDO: Action = Action::new("undo", &["alt-u", "f2"], "undo", "Undo the last edit.").in_text();
/// Redoes the last undone text edit.
pub const REDO: Action = Action::new("redo", &["alt-r", "f3"], "redo", "Redo.").in_text();
/// The actions for a text editor.
pub const EDITING: Group = Group { name: "editing", title: "Editing", actions: &[UNDO, REDO] };

/// The actions for filling in a form.
pub const FORM: Group = Group { name: "form", title: "Forms", actions: &[SEND, NEXT_FIELD, PREVIOUS_FIELD] };

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn builtin_actions_have_help_label_and_keys() {
        for group in [&GLOBAL, &LIST, &READER, &FORM] {
            for action in group.actions {
                assert!(
                    action.help.ends_with('.') && !action.label.is_empty() && !action.keys.is_empty(),
                    "{action:?}"
                );
            }
        }
    }
}

//! The actions and key bindings that are specific to the monitor.

use lectern_tui_kit::action::{Action, BOTTOM, DOWN, Group, PAGE_DOWN, PAGE_UP, TOP, UP};

pub const HOLD: Action =
    Action::new("hold", &["space"], "pause", "Pause the screen to read or copy it, or continue.").in_bar();
pub const DOCTOR: Action =
    Action::new("doctor", &["d"], "doctor", "Show all of doctor's findings, with their remedies.").in_bar();
pub const RIGHT: Action = Action::new("right", &["l", "right"], "right", "Select the next node.");
pub const LEFT: Action = Action::new("left", &["h", "left"], "left", "Select the previous node.");
pub const NEXT_PANE: Action =
    Action::new("next-pane", &["tab"], "nodes/events", "Switch between the nodes and the events.").in_bar();
pub const NEXT_NODE: Action = Action::new("next-node", &["]", "tab"], "next node", "Show the next node.").in_bar();
pub const PREVIOUS_NODE: Action =
    Action::new("previous-node", &["[", "shift-tab"], "previous node", "Show the previous node.").in_bar();

pub const OVERVIEW: Group =
    Group { name: "overview", title: "Overview", actions: &[DOCTOR, NEXT_PANE, HOLD, RIGHT, LEFT] };
pub const ONE_NODE: Group = Group { name: "node", title: "A node", actions: &[NEXT_NODE, PREVIOUS_NODE, HOLD] };
/// The actions for scrolling content that doesn't fit on the screen.
pub const SCROLL: Group =
    Group { name: "scroll", title: "Scrolling", actions: &[DOWN, UP, PAGE_DOWN, PAGE_UP, TOP, BOTTOM] };

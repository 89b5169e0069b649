//! The actions and key bindings of a timed assignment.

use lectern_tui_kit::action::{Action, Group};

/// Stops the student's clock.
pub const FINISH_EXAM: Action =
    Action::new("finish", &["E"], "finish", "Finish early. You can't submit afterwards.").in_bar();
/// The actions while the clock runs.
pub const TIMED: Group = Group { name: "timed", title: "With a time limit", actions: &[FINISH_EXAM] };

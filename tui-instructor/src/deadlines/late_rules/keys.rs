//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{BY_SECTION, DELETE, EDIT};

/// Edits the course's allowances (such as late days per student), and its weekend days and holidays.
pub const LATE_SETTINGS: Action =
    Action::new("late-settings", &["S"], "allowances", "Change the course's allowances, weekend and holidays.")
        .in_bar();
/// Opens the list of each student's remaining allowances, such as late days.
pub const BALANCES: Action =
    Action::new("balances", &["b"], "balances", "Show what each student has left of the allowances.").in_bar();
const LATE_RULES_GROUP: Group =
    Group { name: "late-rules", title: "Late rules", actions: &[EDIT, LATE_SETTINGS, BALANCES, DELETE] };
pub const LATE_RULES_SCOPE: Scope =
    Scope { name: "late-rules", title: "Late rules", groups: &[&LATE_RULES_GROUP, &LIST] };

pub const GIVE_UNITS: Action =
    Action::new("give", &["a"], "give more", "Add late days or other units for the student.").in_bar();
const BALANCES_GROUP: Group = Group { name: "balances", title: "Allowances", actions: &[GIVE_UNITS] };
pub const BALANCES_SCOPE: Scope =
    Scope { name: "balances", title: "Allowances", groups: &[&BALANCES_GROUP, &BY_SECTION, &TO_STUDENT, &LIST] };

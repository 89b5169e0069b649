//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};

/// Opens the form for an outage that the servers didn't record.
pub const ADD_PERIOD: Action =
    Action::new("add", &["a"], "add a period", "Add a period that the servers missed, such as a network failure.")
        .in_bar();
const OUTAGES_GROUP: Group = Group { name: "outages", title: "Outages", actions: &[ADD_PERIOD] };
pub const OUTAGES_SCOPE: Scope = Scope { name: "outages", title: "Outages", groups: &[&OUTAGES_GROUP, &LIST] };

pub const MORE_TIME: Action = Action::new("more", &["+", "l", "right"], "more time", "Give an hour more.").in_bar();
pub const LESS_TIME: Action = Action::new("less", &["-", "h", "left"], "less time", "Give an hour less.");
/// After an outage, dates within a certain period are extended. This action lengthens that period by half a day.
pub const MORE_DATES: Action =
    Action::new("further", &[">"], "more dates", "Include dates up to half a day later.").in_bar();
/// After an outage, dates within a certain period are extended. This action shortens that period by half a day.
pub const FEWER_DATES: Action = Action::new("nearer", &["<"], "fewer dates", "Exclude the last half day of dates.");
pub const EXTEND: Action = Action::new("extend", &["ctrl-s"], "extend …", "Extend the dates that are shown.").in_bar();
pub const OTHER_LIST: Action =
    Action::new("other-list", &["tab"], "who missed it", "Go to the students who missed a date, or back to the dates.")
        .in_bar();
const EXTENDING: Group = Group {
    name: "extending",
    title: "More time after an outage",
    actions: &[EXTEND, OTHER_LIST, MORE_TIME, LESS_TIME, MORE_DATES, FEWER_DATES],
};
pub const EXTENDING_SCOPE: Scope =
    Scope { name: "extending", title: "More time after an outage", groups: &[&EXTENDING, &ROWS] };

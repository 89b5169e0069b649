//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};
use lectern_tui_kit::shared::calendar;

/// Opens the form for a new event.
pub const ADD_EVENT: Action =
    Action::new("add-event", &["a"], "add event", "Add an event, such as a guest lecture, to a course's calendar.")
        .in_bar();
const EVENTS: Group = Group { name: "events", title: "Events", actions: &[ADD_EVENT] };
/// Key bindings for the staff's calendar.
pub const CALENDAR_SCOPE: Scope = Scope { groups: &[&EVENTS, &calendar::DATES, &LIST], ..calendar::SCOPE };

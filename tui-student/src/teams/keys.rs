//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

pub const CREATE_TEAM: Action =
    Action::new("begin-team", &["a", "+"], "new team", "Create a team of your own.").in_bar();
pub const LEAVE_TEAM: Action = Action::new("leave-team", &["x"], "leave", "Leave your team.").in_bar();
const TEAM_GROUP: Group = Group { name: "team", title: "Teams", actions: &[CREATE_TEAM, LEAVE_TEAM] };
pub const TEAM_SCOPE: Scope = Scope { name: "team", title: "Teams", groups: &[&TEAM_GROUP, &LIST] };

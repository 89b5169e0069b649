//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, BY_SECTION, DELETE, EDIT};

const TEAM_SETS_GROUP: Group = Group { name: "team-sets", title: "Team sets", actions: &[ADD, EDIT, DELETE] };
/// Key bindings for the list of team sets.
pub const TEAM_SETS_SCOPE: Scope = Scope { name: "team-sets", title: "Team sets", groups: &[&TEAM_SETS_GROUP, &LIST] };

/// Assigns students who have no team to random teams.
pub const ASSIGN_RANDOM_TEAMS: Action =
    Action::new("draw", &["D"], "draw", "Put students without a team into random teams.").in_bar();
/// Moves a member of the selected team to another team, or leaves the member without a team.
pub const MOVE_MEMBER: Action =
    Action::new("move", &["m"], "move", "Move one member of the selected team into another team, or out of all.")
        .in_bar();
/// Imports teams from a CSV file, after a preview.
pub const IMPORT_TEAMS: Action =
    Action::new("import", &["i"], "import", "Import teams from a CSV file or workbook. You see the changes first.")
        .in_bar();
const TEAMS_GROUP: Group = Group {
    name: "teams",
    title: "Teams",
    actions: &[ADD, EDIT, MOVE_MEMBER, ASSIGN_RANDOM_TEAMS, IMPORT_TEAMS, DELETE],
};
/// Key bindings for the list of teams in a set.
pub const TEAMS_SCOPE: Scope = Scope { name: "teams", title: "Teams", groups: &[&TEAMS_GROUP, &BY_SECTION, &LIST] };

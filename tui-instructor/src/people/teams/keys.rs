//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, BY_SECTION, DELETE, EDIT};

const TEAM_SETS_GROUP: Group = Group { name: "team-sets", title: "Team sets", actions: &[ADD, EDIT, DELETE] };
pub const TEAM_SETS_SCOPE: Scope = Scope { name: "team-sets", title: "Team sets", groups: &[&TEAM_SETS_GROUP, &LIST] };

pub const ASSIGN_RANDOM_TEAMS: Action =
    Action::new("draw", &["D"], "draw", "Put students without a team into random teams.").in_bar();
pub const MOVE_MEMBER: Action =
    Action::new("move", &["m"], "move", "Move one member of the selected team into another team, or out of all.")
        .in_bar();
pub const IMPORT_TEAMS: Action =
    Action::new("import", &["i"], "import", "Import teams from a CSV file or workbook. You see the changes first.")
        .in_bar();
const TEAMS_GROUP: Group = Group {
    name: "teams",
    title: "Teams",
    actions: &[ADD, EDIT, MOVE_MEMBER, ASSIGN_RANDOM_TEAMS, IMPORT_TEAMS, DELETE],
};
pub const TEAMS_SCOPE: Scope = Scope { name: "teams", title: "Teams", groups: &[&TEAMS_GROUP, &BY_SECTION, &LIST] };

//! Actions for a course's people, teams and join codes, and for accounts.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};

use super::classroom::BY_SECTION;
use super::{ADD, COURSE, DELETE, EDIT};

/// Imports people from CSV files, after a preview.
pub const IMPORT: Action =
    Action::new("import", &["i"], "import", "Import people from CSV files or workbooks. You see the changes first.")
        .in_bar();
/// Creates one-time codes for everyone who has never signed in.
pub const CODES: Action =
    Action::new("codes", &["K"], "codes", "Create one-time codes for people who never signed in.").in_bar();
/// Changes the selected person's role or enrolment state.
pub const ROLE: Action = Action::new("role", &["e"], "role", "Edit a person's role or state.").in_bar();

/// Opens the join codes, which students use to enrol themselves.
pub const JOIN_CODES: Action =
    Action::new("join-codes", &["J"], "join codes", "Show codes with which students enrol themselves.").in_bar();

/// Opens the course's team sets.
pub const TEAM_SETS: Action =
    Action::new("teams", &["T"], "teams", "Show teams of students who submit together.").in_bar();

const PEOPLE: Group =
    Group { name: "people", title: "People", actions: &[ADD, ROLE, IMPORT, CODES, JOIN_CODES, TEAM_SETS] };

const TEAM_SETS_GROUP: Group = Group { name: "team-sets", title: "Sets of teams", actions: &[ADD, EDIT, DELETE] };
/// Key bindings for the list of team sets.
pub const TEAM_SETS_SCOPE: Scope =
    Scope { name: "team-sets", title: "Sets of teams", groups: &[&TEAM_SETS_GROUP, &LIST] };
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

/// Revokes the selected join code.
pub const REVOKE_CODE: Action = Action::new("revoke", &["x"], "revoke", "Revoke the selected code.").in_bar();
const JOIN_CODES_GROUP: Group =
    Group { name: "join-codes", title: "Join codes", actions: &[ADD, COPY_CODE, REVOKE_CODE] };
/// Key bindings for the list of join codes.
pub const JOIN_CODES_SCOPE: Scope =
    Scope { name: "join-codes", title: "Join codes", groups: &[&JOIN_CODES_GROUP, &ROWS] };
/// Key bindings for a course's people tab.
pub const PEOPLE_SCOPE: Scope =
    Scope { name: "people", title: "Course: people", groups: &[&PEOPLE, &BY_SECTION, &COURSE, &LIST] };

/// Saves the one-time codes to a CSV file that only the user can read.
pub const SAVE_CODES: Action =
    Action::new("save-codes", &["S"], "save to a file", "Write the codes to a CSV file that only you can read.")
        .in_bar();
/// Copies the selected code to the clipboard.
pub const COPY_CODE: Action =
    Action::new("copy-code", &["Y"], "copy", "Copy the selected code to the clipboard.").in_bar();
const CODES_GROUP: Group = Group { name: "codes", title: "One-time codes", actions: &[SAVE_CODES, COPY_CODE] };
/// Key bindings for the list of one-time codes.
pub const CODES_SCOPE: Scope = Scope { name: "codes", title: "One-time codes", groups: &[&CODES_GROUP, &ROWS] };

/// Creates a one-time code for the selected account.
pub const CODE: Action =
    Action::new("code", &["K"], "code", "Create a one-time code to activate the account or set a new password.")
        .in_bar();
/// Suspends or reactivates the selected account.
pub const SUSPEND_ACCOUNT: Action =
    Action::new("suspend-account", &["x"], "suspend", "Suspend or reactivate the account.").in_bar();
/// Permanently deletes the selected account. Its grades and work are kept under a pseudonym.
pub const ERASE: Action =
    Action::new("erase", &["X"], "delete …", "Delete the account. Grades and work stay, under a pseudonym.");
/// Opens the list of links between accounts and identity providers.
pub const LINKS: Action = Action::new("links", &["L"], "links", "Show the links to your institution's sign-in.");
const ACCOUNTS_GROUP: Group =
    Group { name: "accounts", title: "Accounts", actions: &[ADD, EDIT, CODE, SUSPEND_ACCOUNT, IMPORT, ERASE, LINKS] };
/// Key bindings for the list of accounts.
pub const ACCOUNTS_SCOPE: Scope = Scope { name: "accounts", title: "Accounts", groups: &[&ACCOUNTS_GROUP, &LIST] };

/// Links an account to a person at an identity provider.
pub const LINK: Action =
    Action::new("link", &["a"], "link", "Add a link from an account to a person at your institution.").in_bar();
/// Removes the selected link.
pub const UNLINK: Action =
    Action::new("unlink", &["x"], "unlink", "Remove the link and end the account's sign-ins.").in_bar();
const LINKS_GROUP: Group = Group { name: "links", title: "Links", actions: &[LINK, UNLINK] };
/// Key bindings for the list of links between accounts and identity providers.
pub const LINKS_SCOPE: Scope = Scope { name: "links", title: "Links", groups: &[&LINKS_GROUP, &LIST] };

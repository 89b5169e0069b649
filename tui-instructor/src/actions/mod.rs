//! Everything the program's screens can do, declared once. Here is what several screens share, and the list of all screens.

mod course;
mod gradebook;
mod grading;
mod home;
mod people;
mod quizzes;
mod requests;

use lectern_tui_kit::action::{Action, EDITING, FORM, Group, READER_MOVES, ROWS, Scope};
use lectern_tui_kit::cluster;
use lectern_tui_kit::shared::{account, calendar, material, notifications, search, talk};
use lectern_tui_kit::widgets::file_picker::PICKER;

pub use course::*;
pub use gradebook::*;
pub use grading::*;
pub use home::*;
pub use people::*;
pub use quizzes::*;
pub use requests::*;

/// Something new, in the section that is shown.
pub const ADD: Action = Action::new("add", &["a"], "add", "Add one.").in_bar();
/// Change what is selected.
pub const EDIT: Action = Action::new("edit", &["e"], "edit", "Change what is selected.").in_bar();
/// Delete what is selected.
pub const DELETE: Action = Action::new("delete", &["x"], "delete", "Delete what is selected.").in_bar();

/// Choose a file instead of typing its path.
pub const PICK: Action =
    Action::new("pick", &["ctrl-o"], "choose file", "Choose a file on this computer.").in_bar().in_text();
const PICKS: Group = Group { name: "picks", title: "Files", actions: &[PICK] };
/// Filling in a form.
pub const FORM_SCOPE: Scope = Scope { name: "form", title: "Forms", groups: &[&FORM, &EDITING] };
/// Filling in a form with a file in it.
pub const FILE_FORM_SCOPE: Scope =
    Scope { name: "file-form", title: "Forms with a file", groups: &[&FORM, &PICKS, &EDITING] };

/// Choosing a file.
pub const PICKER_SCOPE: Scope = Scope { name: "picker", title: "Choosing a file", groups: &[&PICKER] };

/// Import what was looked at.
pub const APPLY: Action = Action::new("apply", &["ctrl-s"], "do it", "Save the changes that are shown.").in_bar();
const IMPORTING: Group = Group { name: "preview", title: "Import", actions: &[APPLY] };
/// The preview of an import.
pub const IMPORT_SCOPE: Scope = Scope { name: "import", title: "Import: preview", groups: &[&IMPORTING, &ROWS] };

/// One thing with all its words: a late work, an entry of the audit trail.
pub const DETAIL_SCOPE: Scope = Scope { name: "detail", title: "Details", groups: &[&READER_MOVES] };

/// All screens.
pub const SCOPES: &[Scope] = &[
    HOME_SCOPE,
    COURSES_SCOPE,
    TERMS_SCOPE,
    WAITING_SCOPE,
    ASSIGNMENTS_SCOPE,
    OVERRIDES_SCOPE,
    BANK_SCOPE,
    TOPICS_SCOPE,
    QUIZ_SCOPE,
    PEOPLE_SCOPE,
    JOIN_CODES_SCOPE,
    TEAM_SETS_SCOPE,
    TEAMS_SCOPE,
    MATERIALS_SCOPE,
    OPENINGS_SCOPE,
    THREADS_SCOPE,
    ANNOUNCEMENTS_SCOPE,
    GRADEBOOK_SCOPE,
    CHANGES_SCOPE,
    GROUPS_SCOPE,
    STATISTICS_SCOPE,
    REQUESTS_SCOPE,
    REQUEST_SCOPE,
    REGRADES_SCOPE,
    AUDIT_SCOPE,
    ACCESSES_SCOPE,
    QUEUE_SCOPE,
    RUBRIC_SCOPE,
    CHECKER_SCOPE,
    GRADERS_SCOPE,
    COMMENTS_SCOPE,
    GRADING_SCOPE,
    STUDENTS_SCOPE,
    FORM_SCOPE,
    FILE_FORM_SCOPE,
    PICKER_SCOPE,
    IMPORT_SCOPE,
    CODES_SCOPE,
    ACCOUNTS_SCOPE,
    LINKS_SCOPE,
    ALL_AUDIT_SCOPE,
    DETAIL_SCOPE,
    OUTAGES_SCOPE,
    EXTENDING_SCOPE,
    calendar::SCOPE,
    search::SCOPE,
    notifications::SCOPE,
    material::READER_SCOPE,
    talk::THREAD_SCOPE,
    talk::MODERATION_SCOPE,
    talk::STAFF_ANNOUNCEMENT_SCOPE,
    talk::WRITE_SCOPE,
    account::CONNECT_SCOPE,
    account::SIGN_IN_SCOPE,
    account::BROWSER_SCOPE,
    account::ACTIVATE_SCOPE,
    account::PASSWORD_SCOPE,
    account::ZONE_SCOPE,
    account::TOKENS_SCOPE,
    cluster::SCOPE,
];

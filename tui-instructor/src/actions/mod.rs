//! The actions and key bindings of the instructor program.
//!
//! Each action is declared once. This file holds the actions that several screens share. It also holds `SCOPES`, which
//! lists the key bindings of every screen.

mod checks;
mod classroom;
mod course;
mod daily;
mod gradebook;
mod grading;
mod home;
mod late;
mod people;
mod quizzes;
mod requests;

use lectern_tui_kit::action::{
    Action, EDITING, FORM, Group, NEXT_FIELD, PREVIOUS_FIELD, READER_MOVES, ROWS, SEND, Scope,
};
use lectern_tui_kit::shared::{account, calendar, discussion, material, notifications, search};
use lectern_tui_kit::widgets::file_picker::PICKER;

pub use crate::builder::actions::*;
pub use checks::*;
pub use classroom::*;
pub use course::*;
pub use daily::*;
pub use gradebook::*;
pub use grading::*;
pub use home::*;
pub use late::*;
pub use people::*;
pub use quizzes::*;
pub use requests::*;

/// Adds an item to the current list.
pub const ADD: Action = Action::new("add", &["a"], "add", "Add an item to this list.").in_bar();
/// Edits the selected item.
pub const EDIT: Action = Action::new("edit", &["e"], "edit", "Edit the selected item.").in_bar();
/// Deletes the selected item.
pub const DELETE: Action = Action::new("delete", &["x", "delete"], "delete", "Delete the selected item.").in_bar();

/// Opens the file picker, as an alternative to typing a path.
pub const PICK_FILE: Action =
    Action::new("pick", &["ctrl-o"], "choose file", "Choose a file on this computer.").in_bar().in_text();
const PICK_FILE_GROUP: Group = Group { name: "picks", title: "Files", actions: &[PICK_FILE] };
/// Saves a form.
pub const SAVE_FORM: Action = Action { label: "save", help: "Save the form.", ..SEND };
const SAVING: Group = Group { actions: &[SAVE_FORM, NEXT_FIELD, PREVIOUS_FIELD], ..FORM };
/// Key bindings for forms.
pub const FORM_SCOPE: Scope = Scope { name: "form", title: "Forms", groups: &[&SAVING, &EDITING] };
/// Key bindings for forms that have a file field.
pub const FILE_FORM_SCOPE: Scope =
    Scope { name: "file-form", title: "Forms with a file", groups: &[&SAVING, &PICK_FILE_GROUP, &EDITING] };

/// Key bindings for the file picker.
pub const PICKER_SCOPE: Scope = Scope { name: "picker", title: "Choosing a file", groups: &[&PICKER] };

/// Saves the changes shown in the import preview.
pub const APPLY: Action = Action::new("apply", &["ctrl-s"], "apply", "Save the changes that are shown.").in_bar();
const IMPORTING: Group = Group { name: "preview", title: "Import", actions: &[APPLY] };
/// Key bindings for the import preview.
pub const IMPORT_SCOPE: Scope = Scope { name: "import", title: "Import: preview", groups: &[&IMPORTING, &ROWS] };

/// Answers yes to a question about a change of rules.
pub const ANSWER_YES: Action =
    Action::new("answer-yes", &["y"], "yes", "Save the change, and accept the offer.").in_bar();
/// Answers no to a question about a change of rules.
pub const ANSWER_NO: Action = Action::new("answer-no", &["n"], "no", "Answer no to the offer.").in_bar();
const ANSWERS: Group = Group { name: "consent", title: "Effect on grades", actions: &[ANSWER_YES, ANSWER_NO] };
/// Key bindings for the question about a change of rules.
pub const CONSENT_SCOPE: Scope = Scope { name: "consent", title: "Effect on grades", groups: &[&ANSWERS, &ROWS] };

/// Key bindings for the detail view of one item, such as a late-work request or an audit entry.
pub const DETAIL_SCOPE: Scope = Scope { name: "detail", title: "Details", groups: &[&READER_MOVES] };

/// The key bindings of every screen.
pub const SCOPES: &[Scope] = &[
    HOME_SCOPE,
    COURSES_SCOPE,
    TERMS_SCOPE,
    WAITING_SCOPE,
    ASSIGNMENTS_SCOPE,
    BUILDER_SCOPE,
    PICK_QUESTIONS_SCOPE,
    crate::rehearsal::REHEARSAL_SCOPE,
    OVERRIDES_SCOPE,
    LATE_RULES_SCOPE,
    BALANCES_SCOPE,
    TIME_REQUESTS_SCOPE,
    BANK_SCOPE,
    TOPICS_SCOPE,
    QUIZ_SCOPE,
    LIVE_QUIZ_SCOPE,
    ATTENDANCE_SCOPE,
    PEOPLE_SCOPE,
    STUDENT_SCOPE,
    JOIN_CODES_SCOPE,
    TEAM_SETS_SCOPE,
    TEAMS_SCOPE,
    MATERIALS_SCOPE,
    OPENINGS_SCOPE,
    THREADS_SCOPE,
    ANNOUNCEMENTS_SCOPE,
    GRADEBOOK_SCOPE,
    FINAL_GRADES_SCOPE,
    CHANGES_SCOPE,
    GROUPS_SCOPE,
    FORMULAS_SCOPE,
    COURSE_GRADE_SCOPE,
    ADMISSIONS_SCOPE,
    STATISTICS_SCOPE,
    REQUESTS_SCOPE,
    REQUEST_SCOPE,
    REGRADES_SCOPE,
    AUDIT_SCOPE,
    ACCESSES_SCOPE,
    QUEUE_SCOPE,
    RUBRIC_SCOPE,
    CHECKER_SCOPE,
    TEST_RESULTS_SCOPE,
    RERUN_SCOPE,
    SIMILAR_SCOPE,
    PASSAGES_SCOPE,
    GRADERS_SCOPE,
    COMMENTS_SCOPE,
    GRADING_SCOPE,
    STUDENTS_SCOPE,
    ATTEMPT_CHANGES_SCOPE,
    FORM_SCOPE,
    FILE_FORM_SCOPE,
    PICKER_SCOPE,
    IMPORT_SCOPE,
    CONSENT_SCOPE,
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
    material::LINKS_SCOPE,
    discussion::THREAD_SCOPE,
    discussion::MODERATION_SCOPE,
    discussion::STAFF_ANNOUNCEMENT_SCOPE,
    discussion::WRITE_SCOPE,
    account::CONNECT_SCOPE,
    account::SIGN_IN_SCOPE,
    account::BROWSER_SCOPE,
    account::ACTIVATE_SCOPE,
    account::PASSWORD_SCOPE,
    account::ZONE_SCOPE,
    account::TOKENS_SCOPE,
];

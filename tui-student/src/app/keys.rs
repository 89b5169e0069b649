//! The key bindings of every screen.

use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::shared::{account, calendar, discussion, material, notifications, search};

use crate::assignments::keys::{ASSIGNMENT_SCOPE, ASSIGNMENTS_SCOPE, PICK_FILES};
use crate::attendance::keys::ATTEND_SCOPE;
use crate::chat::keys::CHAT_SCOPE;
use crate::checks::keys::{DIAGNOSIS_SCOPE, TRACE_SCOPE};
use crate::courses::keys::{ANNOUNCEMENTS_SCOPE, MATERIALS_SCOPE, SYLLABUS_SCOPE, THREADS_SCOPE};
use crate::drafts::keys::{DRAFT_SCOPE, HISTORY_SCOPE, VERSION_SCOPE};
use crate::exam_questions::keys::EXAM_QUESTIONS_SCOPE;
use crate::extensions::keys::MORE_TIME_SCOPE;
use crate::grades::keys::{COURSE_GRADE_SCOPE, GRADE_SCOPE, GRADES_SCOPE};
use crate::help_queue::keys::{QUEUE_SCOPE, TICKET_FORM_SCOPE};
use crate::home::keys::{HOME_SCOPE, LOST_WORK, OUTBOX};
use crate::practice::keys::{MASTERY_SCOPE, PRACTICE_SCOPE};
use crate::quizzes::keys::{QUIZ_ANNOUNCEMENTS_SCOPE, QUIZ_SCOPE, TAKE_QUIZ_SCOPE};
use crate::ssh_keys::keys::{ADD_KEY_SCOPE, KEYS_SCOPE};
use crate::submissions::keys::{ATTEMPT_SCOPE, LOST_SCOPE, SAVE_RECEIPT};
use crate::submit::keys::{ADD_FILES, FILES_SCOPE, OUTBOX_SCOPE, RECEIPT_SCOPE, SUBMISSION_SCOPE};
use crate::teams::keys::TEAM_SCOPE;
use crate::ui::keys::{ATTEMPT_TEXT_SCOPE, NO_FILES_OVER_SSH, START};
use crate::workbench::keys::WORKBENCH_SCOPE;

/// The actions that are unavailable over ssh because they need the user's own machine. Each action is paired with the
/// message to show if the user tries that action.
pub const NOT_FOR_GUESTS: &[(Action, &str)] = &[
    (PICK_FILES, NO_FILES_OVER_SSH),
    (ADD_FILES, NO_FILES_OVER_SSH),
    (START, "Folders can't be created over ssh. Get the files with: git clone me@HOST:COURSE/ASSIGNMENT"),
    (OUTBOX, "There is no outbox over ssh. Work is submitted at once, or not at all."),
    (LOST_WORK, "No receipts are kept over ssh, so lost work can't be found."),
    (SAVE_RECEIPT, "Files can't be saved over ssh. To print the receipt: ssh me@HOST receipt show ASSIGNMENT"),
];

/// The key scopes of all screens.
pub const SCOPES: &[Scope] = &[
    account::CONNECT_SCOPE,
    account::SIGN_IN_SCOPE,
    account::BROWSER_SCOPE,
    account::ACTIVATE_SCOPE,
    account::PASSWORD_SCOPE,
    account::ZONE_SCOPE,
    account::TOKENS_SCOPE,
    account::JOIN_SCOPE,
    HOME_SCOPE,
    OUTBOX_SCOPE,
    LOST_SCOPE,
    KEYS_SCOPE,
    ADD_KEY_SCOPE,
    ASSIGNMENTS_SCOPE,
    MATERIALS_SCOPE,
    THREADS_SCOPE,
    ANNOUNCEMENTS_SCOPE,
    GRADES_SCOPE,
    COURSE_GRADE_SCOPE,
    SYLLABUS_SCOPE,
    material::READER_SCOPE,
    material::LINKS_SCOPE,
    ASSIGNMENT_SCOPE,
    MORE_TIME_SCOPE,
    ATTEND_SCOPE,
    QUEUE_SCOPE,
    TICKET_FORM_SCOPE,
    TEAM_SCOPE,
    DRAFT_SCOPE,
    HISTORY_SCOPE,
    VERSION_SCOPE,
    ATTEMPT_TEXT_SCOPE,
    SUBMISSION_SCOPE,
    RECEIPT_SCOPE,
    FILES_SCOPE,
    ATTEMPT_SCOPE,
    WORKBENCH_SCOPE,
    DIAGNOSIS_SCOPE,
    TRACE_SCOPE,
    GRADE_SCOPE,
    EXAM_QUESTIONS_SCOPE,
    QUIZ_SCOPE,
    TAKE_QUIZ_SCOPE,
    QUIZ_ANNOUNCEMENTS_SCOPE,
    calendar::SCOPE,
    search::SCOPE,
    notifications::SCOPE,
    MASTERY_SCOPE,
    PRACTICE_SCOPE,
    CHAT_SCOPE,
    discussion::THREAD_SCOPE,
    discussion::ANNOUNCEMENT_SCOPE,
    discussion::WRITE_SCOPE,
];

//! The key bindings of every screen.

use lectern_tui_kit::action::Scope;
use lectern_tui_kit::form_screen::keys::{FILE_FORM_SCOPE, FORM_SCOPE, PICKER_SCOPE, RUN_FORM_SCOPE};
use lectern_tui_kit::shared::{account, calendar, discussion, material, notifications, search};

use crate::admin::accounts::keys::ACCOUNTS_SCOPE;
use crate::admin::audit::keys::{ACCESSES_SCOPE, ALL_AUDIT_SCOPE, AUDIT_SCOPE};
use crate::admin::codes::keys::CODES_SCOPE;
use crate::admin::links::keys::LINKS_SCOPE;
use crate::admin::terms::keys::TERMS_SCOPE;
use crate::assignments::assignment::keys::ASSIGNMENTS_SCOPE;
use crate::assignments::attendance::keys::ATTENDANCE_SCOPE;
use crate::assignments::builder::keys::{BUILDER_SCOPE, PICK_QUESTIONS_SCOPE};
use crate::autograding::keys::{CHECKER_SCOPE, RERUN_SCOPE, TEST_RESULTS_SCOPE};
use crate::courses::course::keys::COURSES_SCOPE;
use crate::courses::materials::keys::{MATERIALS_SCOPE, OPENINGS_SCOPE};
use crate::deadlines::extensions::keys::EXTENSIONS_SCOPE;
use crate::deadlines::late_rules::keys::{BALANCES_SCOPE, LATE_RULES_SCOPE};
use crate::deadlines::outages::keys::{EXTENDING_SCOPE, OUTAGES_SCOPE};
use crate::grading::bulk::keys::CHANGES_SCOPE;
use crate::grading::comments::keys::COMMENTS_SCOPE;
use crate::grading::graders::keys::GRADERS_SCOPE;
use crate::grading::marking::keys::{ATTEMPT_CHANGES_SCOPE, GRADING_SCOPE, QUEUE_SCOPE, STUDENTS_SCOPE};
use crate::grading::regrades::keys::REGRADE_SCOPE;
use crate::grading::rubrics::keys::RUBRIC_SCOPE;
use crate::grading::similar::keys::{PASSAGES_SCOPE, SIMILAR_SCOPE};
use crate::home::keys::{HOME_SCOPE, WAITING_SCOPE};
use crate::messages::help_queue::keys::{ANSWERS_SCOPE, HELP_QUEUE_SCOPE, TICKET_SCOPE, VISITS_SCOPE};
use crate::messages::to_students::keys::RECIPIENTS_SCOPE;
use crate::messages::tutor::keys::{CHATS_SCOPE, STUCK_SCOPE};
use crate::moodle::keys::{MOODLE_GRADES_SCOPE, MOODLE_SCOPE};
use crate::people::join_codes::keys::JOIN_CODES_SCOPE;
use crate::people::roster::keys::PEOPLE_SCOPE;
use crate::people::student::keys::STUDENT_SCOPE;
use crate::people::teams::keys::{TEAM_SETS_SCOPE, TEAMS_SCOPE};
use crate::quizzes::bank::generate::keys::PRACTICE_DRAFTS_SCOPE;
use crate::quizzes::bank::keys::BANK_SCOPE;
use crate::quizzes::mastery::keys::{STUCK_STUDENTS_SCOPE, TOPICS_SCOPE};
use crate::quizzes::proctoring::keys::LIVE_QUIZ_SCOPE;
use crate::quizzes::quiz::keys::QUIZ_SCOPE;
use crate::requests::keys::{REQUEST_SCOPE, REQUESTS_SCOPE};
use crate::results::failing::keys::{FAILED_TESTS_SCOPE, FAILING_SCOPE};
use crate::results::final_grades::keys::FINAL_GRADES_SCOPE;
use crate::results::formulas::keys::{ADMISSIONS_SCOPE, COURSE_GRADE_SCOPE, FORMULAS_SCOPE};
use crate::results::gradebook::keys::{GRADEBOOK_SCOPE, STATISTICS_SCOPE};
use crate::results::groups::keys::GROUPS_SCOPE;
use crate::rule_change::keys::CONSENT_SCOPE;
use crate::ui::keys::{ANNOUNCEMENTS_SCOPE, DETAIL_SCOPE, IMPORT_SCOPE, THREADS_SCOPE};

/// The key bindings of every screen.
pub const SCOPES: &[Scope] = &[
    HOME_SCOPE,
    COURSES_SCOPE,
    TERMS_SCOPE,
    WAITING_SCOPE,
    ASSIGNMENTS_SCOPE,
    BUILDER_SCOPE,
    PICK_QUESTIONS_SCOPE,
    crate::assignments::rehearsal::REHEARSAL_SCOPE,
    EXTENSIONS_SCOPE,
    LATE_RULES_SCOPE,
    BALANCES_SCOPE,
    BANK_SCOPE,
    PRACTICE_DRAFTS_SCOPE,
    TOPICS_SCOPE,
    STUCK_SCOPE,
    STUCK_STUDENTS_SCOPE,
    CHATS_SCOPE,
    FAILED_TESTS_SCOPE,
    FAILING_SCOPE,
    RECIPIENTS_SCOPE,
    HELP_QUEUE_SCOPE,
    TICKET_SCOPE,
    ANSWERS_SCOPE,
    VISITS_SCOPE,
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
    MOODLE_SCOPE,
    MOODLE_GRADES_SCOPE,
    CHANGES_SCOPE,
    GROUPS_SCOPE,
    FORMULAS_SCOPE,
    COURSE_GRADE_SCOPE,
    ADMISSIONS_SCOPE,
    STATISTICS_SCOPE,
    REQUESTS_SCOPE,
    REQUEST_SCOPE,
    REGRADE_SCOPE,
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
    RUN_FORM_SCOPE,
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

//! The jobs that are done on a screen's own rows, or in the monitor.

use lectern_tui_kit::shared::{account, calendar, discussion, notifications};
use lectern_tui_kit::signpost::{RelatedCommand, Signpost};

use crate::admin::accounts::keys::ACCOUNTS_SCOPE;
use crate::admin::links::keys::LINKS_SCOPE;
use crate::admin::terms::keys::TERMS_SCOPE;
use crate::autograding::keys::CHECKER_SCOPE;
use crate::courses::materials::keys::MATERIALS_SCOPE;
use crate::deadlines::extensions::keys::EXTENSIONS_SCOPE;
use crate::deadlines::late_rules::keys::LATE_RULES_SCOPE;
use crate::grading::marking::keys::GRADING_SCOPE;
use crate::grading::rubrics::keys::RUBRIC_SCOPE;
use crate::home::keys::HOME_SCOPE;
use crate::people::join_codes::keys::JOIN_CODES_SCOPE;
use crate::people::teams::keys::TEAMS_SCOPE;
use crate::quizzes::bank::keys::BANK_SCOPE;
use crate::quizzes::proctoring::keys::LIVE_QUIZ_SCOPE;
use crate::quizzes::quiz::keys::QUIZ_SCOPE;
use crate::results::formulas::keys::FORMULAS_SCOPE;
use crate::results::groups::keys::GROUPS_SCOPE;
use crate::ui::keys::{ANNOUNCEMENTS_SCOPE, THREADS_SCOPE};

pub const SIGNPOSTS: &[Signpost] = &[
    Signpost::new("Create an account", &ACCOUNTS_SCOPE, "add")
        .words(
            "new instructor account, register a user, set up a sign in for a new instructor, onboard, staff \
             account",
        )
        .covers(&["account create"]),
    Signpost::new("Edit an account", &ACCOUNTS_SCOPE, "edit")
        .words(
            "make somebody an administrator, give admin rights, user permissions, change a user's email address, \
             change a name, allow creating courses, change a user's role, remove admin rights, promote to \
             administrator, privileges",
        )
        .covers(&["account edit"]),
    Signpost::new("Reset somebody's password", &ACCOUNTS_SCOPE, "code")
        .words(
            "reset a user's password, a student forgot their password, locked out, a student can't sign in, reset \
             a student's password, send a password reset",
        )
        .covers(&["account code"]),
    Signpost::new("Suspend or reactivate an account", &ACCOUNTS_SCOPE, "suspend-account")
        .words("suspend an account, reactivate an account, block a user from signing in, revoke a user's access")
        .covers(&["account suspend", "account reactivate"]),
    Signpost::new("Import accounts", &ACCOUNTS_SCOPE, "import")
        .words("bulk create users from a spreadsheet, create many accounts at once")
        .covers(&["account import"]),
    Signpost::new("Delete an account", &ACCOUNTS_SCOPE, "erase")
        .words("erase a person's personal data, gdpr, anonymise, permanently")
        .covers(&["account erase"]),
    Signpost::new("Unlink an account", &LINKS_SCOPE, "unlink").covers(&["account unlink"]),
    Signpost::new("Create a term", &TERMS_SCOPE, "add").words("start a new academic term").covers(&["term create"]),
    Signpost::new("Delete a term", &TERMS_SCOPE, "delete").covers(&["term delete"]),
    Signpost::new("Edit or replace a material", &MATERIALS_SCOPE, "edit")
        .words(
            "replace a file, update the slides, new version, hide a material, wrong handout, replace lecture \
             notes",
        )
        .covers(&["material edit"]),
    Signpost::new("Delete a material or module", &MATERIALS_SCOPE, "delete")
        .words("delete an uploaded file, delete old lecture slides")
        .covers(&["material delete", "module delete"]),
    Signpost::new("Edit a module", &MATERIALS_SCOPE, "edit-module")
        .words("schedule a module's release")
        .covers(&["module edit"]),
    Signpost::new("Show who opened a material", &MATERIALS_SCOPE, "opened")
        .words("who read the notes, who downloaded the slides")
        .covers(&["material opened"]),
    Signpost::new("Edit an announcement", &ANNOUNCEMENTS_SCOPE, "edit").words("typo").covers(&["announcement edit"]),
    Signpost::new("Delete an announcement", &ANNOUNCEMENTS_SCOPE, "delete").covers(&["announcement delete"]),
    Signpost::new("Start a thread", &THREADS_SCOPE, "ask")
        .words("new discussion, ask a question")
        .covers(&["thread ask"]),
    Signpost::new("Resolve or reopen a thread", &discussion::THREAD_SCOPE, "resolve")
        .words("close a thread, mark a question as resolved, solved, lock a thread")
        .covers(&["thread resolve", "thread reopen"]),
    Signpost::new("Endorse an answer", &discussion::THREAD_SCOPE, "endorse")
        .words("approve the tutor's answer, mark an answer as correct")
        .covers(&["thread endorse"]),
    Signpost::new("Correct the tutor's answer", &discussion::THREAD_SCOPE, "correct")
        .words("wrong AI answer")
        .covers(&["thread correct"]),
    Signpost::new("Publish a question and its answer", &discussion::THREAD_SCOPE, "publish")
        .words("faq, make a thread public")
        .covers(&["thread publish"]),
    Signpost::new("Hide a message or make a thread private", &discussion::THREAD_SCOPE, "moderate")
        .words(
            "delete a post, hide a post, delete a thread, moderate the forum, inappropriate forum post, offensive \
             comment, spam, delete a student's message, remove a posted solution",
        )
        .covers(&["thread hide", "thread make-private"]),
    Signpost::new("Delete an extension", &EXTENSIONS_SCOPE, "delete")
        .words("cancel an extension, revoke an extension, undo an extension")
        .covers(&["extend delete"]),
    Signpost::new("Set late days and holidays", &LATE_RULES_SCOPE, "late-settings")
        .words("number of free late days, set slip days, days off, weekend")
        .covers(&["late days-off", "allowance set", "allowance delete"]),
    Signpost::new("Delete a late rule", &LATE_RULES_SCOPE, "delete").covers(&["late delete"]),
    Signpost::new("Delete a rubric", &RUBRIC_SCOPE, "delete").covers(&["rubric delete"]),
    Signpost::new("Stop or restart the autograder", &CHECKER_SCOPE, "stop")
        .words("pause the tests, turn off the autograder, disable the tests")
        .covers(&["test stop", "test start"]),
    Signpost::new("Delete the tests", &CHECKER_SCOPE, "delete").covers(&["test delete"]),
    Signpost::new("Comment on a line of code", &GRADING_SCOPE, "lines")
        .words("inline comment, annotate a submission, leave a comment on code")
        .covers(&["comment line"]),
    Signpost::new("Use a saved comment", &GRADING_SCOPE, "library")
        .words("comment bank, comment library, reuse feedback, canned, reusable snippets")
        .covers(&["comment list", "comment create", "comment delete"]),
    Signpost::new("Compare a student's attempts", &GRADING_SCOPE, "changes")
        .words("diff between two versions")
        .covers(&["submission diff"]),
    Signpost::new("Add time to a running attempt", &LIVE_QUIZ_SCOPE, "add-time")
        .words("add minutes to an exam, more time during a quiz, extend a running exam")
        .covers(&["quiz add-time"]),
    Signpost::new("End a student's attempt", &LIVE_QUIZ_SCOPE, "end")
        .words("end an exam early, stop a quiz, force submit")
        .covers(&["quiz end"]),
    Signpost::new("Reopen a student's attempt", &LIVE_QUIZ_SCOPE, "reopen")
        .words("reopen a quiz, continue an exam after a crash")
        .covers(&["quiz reopen"]),
    Signpost::new("Regrade a quiz question", &QUIZ_SCOPE, "regrade")
        .words(
            "fix the answer key, wrong answer in a quiz, rescore a quiz, drop a bad question, throw out a \
             question, give everyone credit for a question, accept another answer",
        )
        .covers(&["quiz regrade"]),
    Signpost::new("Edit a question in the bank", &BANK_SCOPE, "edit").covers(&["question edit"]),
    Signpost::new("Archive or restore a question", &BANK_SCOPE, "archive")
        .words("delete a question, retire, remove a question from the bank")
        .covers(&["question archive", "question restore"]),
    Signpost::new("Release a question for practice", &BANK_SCOPE, "release")
        .words("practice questions")
        .covers(&["question release", "question withdraw"]),
    Signpost::new("Revoke a join code", &JOIN_CODES_SCOPE, "revoke")
        .words("disable a join code, delete a join code")
        .covers(&["join-code revoke"]),
    Signpost::new("Draw random teams", &TEAMS_SCOPE, "draw")
        .words("assign students to groups randomly, make random groups, shuffle")
        .covers(&["team draw"]),
    Signpost::new("Move a student to another team", &TEAMS_SCOPE, "move").words("change a student's team, swap"),
    Signpost::new("Import teams", &TEAMS_SCOPE, "import").covers(&["team import"]),
    Signpost::new("Delete a team", &TEAMS_SCOPE, "delete").words("disband").covers(&["team delete"]),
    Signpost::new("Delete a weighted group", &GROUPS_SCOPE, "delete")
        .words("delete a category")
        .covers(&["group delete"]),
    Signpost::new("Require a minimum to pass", &FORMULAS_SCOPE, "hurdle")
        .words("hurdle, must pass the exam, pass mark, formulas")
        .covers(&["result hurdle"]),
    Signpost::new("Count the best of several assignments", &FORMULAS_SCOPE, "best-of")
        .words("the better of two exams")
        .covers(&["column best-of"]),
    Signpost::new("Cap a score", &FORMULAS_SCOPE, "cap").words("limit bonus points").covers(&["column cap"]),
    Signpost::new("Delete a formula", &FORMULAS_SCOPE, "delete")
        .words("delete a column")
        .covers(&["column delete", "result delete"]),
    Signpost::new("Export the calendar", &calendar::SCOPE, "export")
        .words("add deadlines to my calendar, sync, google calendar, outlook, ical, ics")
        .covers(&["calendar export"]),
    Signpost::new("Mark all notifications as read", &notifications::SCOPE, "all-read")
        .words("clear notifications, dismiss")
        .covers(&["notification read"]),
    Signpost::new("Revoke a token", &account::TOKENS_SCOPE, "revoke")
        .words("sign out another device, lost laptop")
        .covers(&["token revoke"]),
    Signpost::new("Decline an invitation", &HOME_SCOPE, "decline").covers(&["course decline"]),
];

pub const RELATED_COMMANDS: &[RelatedCommand] = &[RelatedCommand {
    about: "See the servers' resource use in the monitor",
    line: "lectern-monitor",
    words: "resource usage, disk space, storage, server load, cpu, memory, capacity",
}];

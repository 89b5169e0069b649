//! The jobs that are done on a screen's own rows.

use lectern_tui_kit::shared::{account, calendar, discussion, notifications};
use lectern_tui_kit::signpost::Signpost;

use crate::assignments::keys::ASSIGNMENT_SCOPE;
use crate::courses::keys::MATERIALS_SCOPE;
use crate::drafts::keys::DRAFT_SCOPE;
use crate::grades::keys::GRADES_SCOPE;
use crate::home::keys::HOME_SCOPE;
use crate::practice::keys::MASTERY_SCOPE;
use crate::quizzes::keys::TAKE_QUIZ_SCOPE;
use crate::ssh_keys::keys::KEYS_SCOPE;
use crate::submissions::keys::ATTEMPT_SCOPE;
use crate::submit::keys::OUTBOX_SCOPE;
use crate::teams::keys::TEAM_SCOPE;
use crate::workbench::keys::WORKBENCH_SCOPE;

pub const SIGNPOSTS: &[Signpost] = &[
    Signpost::new("Save the files that you submitted", &ATTEMPT_SCOPE, "save")
        .words(
            "download my submission, get back my file, recover my submitted work, get back the file that I handed \
             in, copy of my submission",
        )
        .covers(&["submission download"]),
    Signpost::new("Save a receipt", &ATTEMPT_SCOPE, "keep-receipt").covers(&["receipt download"]),
    Signpost::new("Choose which attempt counts", &ASSIGNMENT_SCOPE, "choose")
        .words("use an earlier submission, choose which submission is graded")
        .covers(&["submission choose"]),
    Signpost::new("Cancel an unfinished upload", &ASSIGNMENT_SCOPE, "withdraw")
        .words("withdraw a submission")
        .covers(&["submission withdraw"]),
    Signpost::new("Restore an earlier draft", &DRAFT_SCOPE, "other-version")
        .words("draft history, previous version, lost text, recover my essay")
        .covers(&["draft list"]),
    Signpost::new("Explain why a test failed", &WORKBENCH_SCOPE, "why")
        .words("why my code fails, failing test, error, what is wrong with my code")
        .covers(&["test why"]),
    Signpost::new("Step through your code", &WORKBENCH_SCOPE, "trace")
        .words("debug my code, debugger, trace my program, variables, bug")
        .covers(&["test trace"]),
    Signpost::new("Finish a quiz", &TAKE_QUIZ_SCOPE, "finish")
        .words("submit a quiz, end an exam")
        .covers(&["quiz finish"]),
    Signpost::new("Try what-if scores", &GRADES_SCOPE, "what-if")
        .words(
            "what if, grade calculator, predict my final grade, estimate, simulate, hypothetical, what if I get a \
             score on the final, what my grade would be",
        )
        .covers(&["grade what-if"]),
    Signpost::new("Download a material", &MATERIALS_SCOPE, "save")
        .words("download the lecture slides")
        .covers(&["material download"]),
    Signpost::new("Reply to a thread", &discussion::THREAD_SCOPE, "reply")
        .words("reply to a post, answer a classmate, follow up")
        .covers(&["thread reply"]),
    Signpost::new("Resolve or reopen a thread", &discussion::THREAD_SCOPE, "resolve")
        .words("close my question, mark as solved")
        .covers(&["thread resolve", "thread reopen"]),
    Signpost::new("Pass a question from the tutor to the staff", &discussion::THREAD_SCOPE, "hand-over")
        .words("ask a human, real person, escalate")
        .covers(&["thread hand-over"]),
    Signpost::new("Choose how the tutor answers", &MASTERY_SCOPE, "tutor-style")
        .words("change the tutor's style, shorter answers")
        .covers(&["mastery style"]),
    Signpost::new("Create a team", &TEAM_SCOPE, "begin-team").words("form a group"),
    Signpost::new("Leave your team", &TEAM_SCOPE, "leave-team").words("quit my project group").covers(&["team leave"]),
    Signpost::new("Send queued work now", &OUTBOX_SCOPE, "send-now").words("retry an upload").covers(&["outbox send"]),
    Signpost::new("Delete queued work", &OUTBOX_SCOPE, "withdraw-queued").covers(&["outbox delete"]),
    Signpost::new("Add an ssh key", &KEYS_SCOPE, "add").words("upload my public key").covers(&["key add"]),
    Signpost::new("Remove an ssh key", &KEYS_SCOPE, "remove").covers(&["key remove"]),
    Signpost::new("Export the calendar", &calendar::SCOPE, "export")
        .words("add deadlines to my calendar, export deadlines, sync, google calendar, outlook, phone, ical, ics")
        .covers(&["calendar export"]),
    Signpost::new("Mark all notifications as read", &notifications::SCOPE, "all-read")
        .words("clear notifications, dismiss")
        .covers(&["notification read"]),
    Signpost::new("Revoke a token", &account::TOKENS_SCOPE, "revoke")
        .words("sign out another device, lost laptop")
        .covers(&["token revoke"]),
    Signpost::new("Decline an invitation", &HOME_SCOPE, "decline").covers(&["course decline"]),
];

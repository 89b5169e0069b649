//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::BY_SECTION;

pub const ADD_TIME: Action = Action::new("add-time", &["+"], "add time", "Give the student more time.").in_bar();
/// Adds time to all attempts in the displayed section, or to everyone's attempts if no section is selected.
pub const ADD_TIME_FOR_ALL: Action =
    Action::new("add-time-for-all", &["T"], "time for all", "Give more time to the section shown, or to everyone.")
        .in_bar();
pub const END_ATTEMPT: Action =
    Action::new("end", &["E"], "end", "End the student's attempt, as if they had finished it.").in_bar();
pub const REOPEN: Action =
    Action::new("reopen", &["r"], "reopen", "Let the student continue an attempt that has ended.").in_bar();
pub const REOPEN_ALL: Action =
    Action::new("reopen-all", &["R"], "reopen all", "Reopen the attempts of the section shown, or of everyone.");
/// Writes a correction, which appears on the screens of running attempts.
pub const ANNOUNCE_DURING_QUIZ: Action =
    Action::new("announce", &["a"], "announce", "Create a correction. Only students who have started see it.").in_bar();
pub const ANSWER_QUESTION: Action =
    Action::new("answer", &["m"], "answer", "Answer the student's question, or else the oldest one.");
const LIVE_QUIZ_GROUP: Group = Group {
    name: "live-quiz",
    title: "A running quiz",
    actions: &[ANNOUNCE_DURING_QUIZ, ADD_TIME, ADD_TIME_FOR_ALL, END_ATTEMPT, REOPEN, REOPEN_ALL],
};
const QUESTIONS_GROUP: Group =
    Group { name: "exam-questions", title: "Students' questions", actions: &[ANSWER_QUESTION] };
pub const LIVE_QUIZ_SCOPE: Scope = Scope {
    name: "live-quiz",
    title: "A running quiz",
    groups: &[&LIVE_QUIZ_GROUP, &QUESTIONS_GROUP, &BY_SECTION, &TO_STUDENT, &ROWS],
};

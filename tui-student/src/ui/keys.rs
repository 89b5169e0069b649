//! The actions and key bindings that several features share.

use lectern_tui_kit::action::{Action, Group, READER_MOVES, Scope};
use lectern_tui_kit::shared::search;

/// Moves the focus into and out of the chat with the tutor.
pub const CHAT: Action = Action::new(
    "chat",
    &["ctrl-g"],
    "tutor",
    "Chat with the tutor beside any screen. Press it again to return to the screen.",
)
.in_bar()
.in_text();
pub const TUTOR_KEY: Group = Group { name: "tutor", title: "The tutor", actions: &[CHAT] };
pub const TAB_1: Action = Action::new("tab-1", &["1"], "assignments", "Go to the assignments.");
pub const TAB_2: Action = Action::new("tab-2", &["2"], "materials", "Go to the materials.");
pub const TAB_3: Action = Action::new("tab-3", &["3"], "threads", "Go to the questions and answers.");
pub const TAB_4: Action = Action::new("tab-4", &["4"], "announcements", "Go to the announcements.");
pub const TAB_5: Action = Action::new("tab-5", &["5"], "grades", "Go to your grades.");
pub const NEXT_TAB: Action =
    Action::new("next-tab", &["tab", "l", "right"], "next tab", "Go to the next tab.").in_bar();
pub const PREVIOUS_TAB: Action =
    Action::new("previous-tab", &["shift-tab", "h", "left"], "previous tab", "Go to the previous tab.");
/// Opens the practice screen, which shows the student's mastery of each topic.
pub const PRACTISE: Action =
    Action::new("practise", &["p"], "practise", "See how well you know each topic, and practise it.").in_bar();
pub const SYLLABUS: Action = Action::new("syllabus", &["S"], "syllabus", "Read the syllabus of the course.").in_bar();
pub const TABS: Group = Group {
    name: "tabs",
    title: "Tabs of a course",
    actions: &[NEXT_TAB, PREVIOUS_TAB, TAB_1, TAB_2, TAB_3, TAB_4, TAB_5, PRACTISE, SYLLABUS, search::SEARCH_COURSE],
};
pub const MORE_TIME: Action = Action::new("more-time", &["m"], "more time", "Ask for an extension.").in_bar();
pub const START: Action =
    Action::new("start", &["b"], "start", "Create a folder for this work, with your latest or the starter files.")
        .in_bar();
pub const TESTS: Action =
    Action::new("tests", &["t"], "tests", "Show the test results, and run the public tests on your folder.").in_bar();
pub const HELP_QUEUE: Action =
    Action::new("help-queue", &["o"], "office hours", "Join the help queue, or see your position in it.").in_bar();
pub const NEXT_PANEL: Action = Action::new("next-panel", &["tab"], "next panel", "Go to the next panel.");
pub const NEXT_COMMENT: Action =
    Action::new("next-comment", &["]"], "next comment", "Go to the next comment.").in_bar();
pub const PREVIOUS_COMMENT: Action =
    Action::new("previous-comment", &["["], "previous comment", "Go to the previous comment.");
pub const COMMENTS: Group = Group { name: "comments", title: "Comments", actions: &[NEXT_COMMENT, PREVIOUS_COMMENT] };
pub const COPY: Action =
    Action::new("copy", &["y"], "copy checksums", "Copy attempt, time and checksums to the clipboard.").in_bar();
pub const ATTEMPT_TEXT_SCOPE: Scope =
    Scope { name: "attempt-text", title: "A submitted text or file", groups: &[&COMMENTS, &READER_MOVES] };

pub const NO_FILES_OVER_SSH: &str =
    "Files can't be chosen over ssh. Add a key on the home screen, then: ssh me@HOST submit ASSIGNMENT < FILE";

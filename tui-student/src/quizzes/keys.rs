//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, LIST, READER_MOVES, Scope};
use lectern_tui_kit::quiz::actions::{OPTIONS_BY_NUMBER, TAKING_A_QUIZ};

use crate::exam_questions::keys::ASK_STAFF;
use crate::ui::keys::MORE_TIME;

pub const READ_ANNOUNCEMENTS: Action =
    Action::new("announcements", &["f4"], "announcements", "Read what the staff have announced during the attempt.")
        .in_text();
/// The actions of a real attempt that a trial by the staff lacks.
pub const DURING_AN_ATTEMPT: Group =
    Group { name: "running", title: "During an attempt", actions: &[READ_ANNOUNCEMENTS, ASK_STAFF] };
pub const START_ATTEMPT: Action = Action::new("begin", &["b"], "start", "Start or continue an attempt.").in_bar();
pub const QUIZ: Group = Group { name: "quiz", title: "A quiz", actions: &[START_ATTEMPT, MORE_TIME] };
pub const QUIZ_SCOPE: Scope = Scope { name: "quiz", title: "Quiz", groups: &[&QUIZ, &LIST] };

pub const TAKE_QUIZ_SCOPE: Scope = Scope {
    name: "take",
    title: "Taking a quiz",
    groups: &[&TAKING_A_QUIZ, &DURING_AN_ATTEMPT, &OPTIONS_BY_NUMBER, &EDITING],
};

pub const QUIZ_ANNOUNCEMENTS_SCOPE: Scope =
    Scope { name: "quiz-announcements", title: "Announcements during a quiz", groups: &[&READER_MOVES] };

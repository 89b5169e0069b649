//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, LIST, READER_MOVES, Scope};
use lectern_tui_kit::quiz::actions::{OPTIONS_BY_NUMBER, TAKING_A_QUIZ};

use crate::exam_questions::keys::ASK_STAFF;
use crate::ui::keys::MORE_TIME;

/// Shows the announcements of a running attempt in full.
pub const READ_ANNOUNCEMENTS: Action =
    Action::new("announcements", &["f4"], "announcements", "Read what the staff have announced during the attempt.")
        .in_text();
/// The actions of a real attempt that a trial by the staff lacks.
pub const DURING_AN_ATTEMPT: Group =
    Group { name: "running", title: "During an attempt", actions: &[READ_ANNOUNCEMENTS, ASK_STAFF] };
/// Starts a quiz attempt, or continues the current one.
pub const START_ATTEMPT: Action = Action::new("begin", &["b"], "start", "Start or continue an attempt.").in_bar();
/// The actions on a quiz's overview screen.
pub const QUIZ: Group = Group { name: "quiz", title: "A quiz", actions: &[START_ATTEMPT, MORE_TIME] };
/// A quiz's overview screen.
pub const QUIZ_SCOPE: Scope = Scope { name: "quiz", title: "Quiz", groups: &[&QUIZ, &LIST] };

/// The screen for taking a quiz.
pub const TAKE_QUIZ_SCOPE: Scope = Scope {
    name: "take",
    title: "Taking a quiz",
    groups: &[&TAKING_A_QUIZ, &DURING_AN_ATTEMPT, &OPTIONS_BY_NUMBER, &EDITING],
};

/// The screen that shows the announcements of a running attempt.
pub const QUIZ_ANNOUNCEMENTS_SCOPE: Scope =
    Scope { name: "quiz-announcements", title: "Announcements during a quiz", groups: &[&READER_MOVES] };

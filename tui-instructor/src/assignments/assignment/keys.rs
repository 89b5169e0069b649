//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, BUILD, BY_SECTION, COURSE, DELETE, EDIT, LIVE_QUIZ, PUBLISH, QUIZ, SELECT_ROW};

pub const ATTENDANCE: Action = Action::new(
    "attendance",
    &["H"],
    "check off",
    "Mark who was present or done, for the selected assignment's points.",
);
pub const MEETING: Action =
    Action::new("meeting", &["M"], "today's meeting", "Take attendance for today's class. This creates its meeting.");
pub const OVERRIDES: Action = Action::new(
    "overrides",
    &["o"],
    "extensions",
    "Show extensions for students and sections: dates, attempts, quiz time, excused work.",
);
pub const ADMISSIONS: Action =
    Action::new("admissions", &["A"], "admission", "Show who meets the assignment's prerequisite.");
const ASSIGNMENTS: Group = Group {
    name: "assignments",
    title: "Assignments",
    actions: &[
        ADD, EDIT, DELETE, BUILD, ADD_QUIZ, DUPLICATE, PUBLISH, SELECT_ROW, MOVE_DATES, BANK, TOPICS, QUIZ, LIVE_QUIZ,
        MEETING, ATTENDANCE, OVERRIDES, ADMISSIONS, LATE_RULES,
    ],
};
pub const ASSIGNMENTS_SCOPE: Scope =
    Scope { name: "assignments", title: "Course: assignments", groups: &[&ASSIGNMENTS, &BY_SECTION, &COURSE, &LIST] };

pub const DUPLICATE: Action =
    Action::new("duplicate", &["d"], "duplicate", "Duplicate the assignment, or repeat it weekly.").in_bar();
pub const MOVE_DATES: Action =
    Action::new("move-dates", &[">"], "move dates", "Move the dates of the selected assignments by some days.")
        .in_bar();
pub const LATE_RULES: Action =
    Action::new("late-rules", &["L"], "late rules", "Show what late work costs in each group and assignment.");
pub const BANK: Action =
    Action::new("bank", &["b"], "questions", "Show the question bank, which quizzes draw from.").in_bar();
pub const TOPICS: Action =
    Action::new("topics", &["t"], "topics", "Show which topics students find difficult.").in_bar();
pub const ADD_QUIZ: Action = Action::new("add-quiz", &["Q"], "new quiz", "Create a quiz, and write its questions.");

//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, LIST, READER_MOVES, Scope};

use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{BUILD, BY_SECTION, LIVE_QUIZ, OVERRIDE, QUIZ, SELECT_ROW, STUDENT_PAGE};

/// Opens the form that compares an assignment's submissions.
pub const SIMILAR: Action = Action::new("similar", &["%"], "plagiarism", "Check the submissions for plagiarism.");
pub const SUBMIT_FOR_STUDENT: Action =
    Action::new("submit-for", &["U"], "submit for …", "Submit work for the student, such as work that they emailed.");
pub const FETCH_WORK: Action =
    Action::new("fetch", &["E"], "download", "Download all submissions to a folder, with a sheet for grades.");
pub const UNGRADED: Action =
    Action::new("ungraded", &["w"], "to grade only", "Show only work that needs a grade, or all students.").in_bar();
pub const NOT_SUBMITTED: Action =
    Action::new("not-submitted", &["n"], "not submitted", "Show only the students who haven't submitted, or all.");
pub const POST: Action =
    Action::new("post", &["P"], "post", "Show the grades of this assignment to students.").in_bar();
pub const MY_STUDENTS_ONLY: Action = Action::new("mine", &["m"], "yours only", "Show only your own students, or all.");
pub const GRADERS: Action =
    Action::new("graders", &["A"], "graders", "Show each grader's students, progress and mean score.");
/// Edits the assignment. The submission list uses this action instead of `EDIT`, because its selected row is a student,
/// not the assignment.
pub const EDIT_ASSIGNMENT: Action =
    Action::new("edit", &["e"], "edit", "Edit the assignment's title, points, dates and submission types.").in_bar();
pub const RUBRIC: Action =
    Action::new("rubric", &["R"], "rubric", "Show the rubric: its criteria, points and levels.").in_bar();
pub const TESTS: Action = Action::new("tests", &["T"], "tests", "Show the autograder's tests, settings and queue.");
pub const HIDE: Action =
    Action::new("hide", &["X"], "hide", "Hide the grades of this assignment from students.").in_bar();
pub const POST_ONE: Action =
    Action::new("post-one", &["p"], "post selected", "Post or hide the grades of the selected students.");
pub const REMIND: Action =
    Action::new("remind", &["r"], "remind", "Remind the students who haven't submitted.").in_bar();
const QUEUE: Group = Group {
    name: "queue",
    title: "Submissions",
    actions: &[
        QUIZ,
        UNGRADED,
        NOT_SUBMITTED,
        MY_STUDENTS_ONLY,
        POST,
        HIDE,
        POST_ONE,
        OVERRIDE,
        EDIT_ASSIGNMENT,
        BUILD,
        REMIND,
        MESSAGE_LIST,
        LIVE_QUIZ,
        RUBRIC,
        TESTS,
        SIMILAR,
        GRADERS,
        SELECT_ROW,
        STUDENT_PAGE,
        FETCH_WORK,
        SUBMIT_FOR_STUDENT,
    ],
};
pub const QUEUE_SCOPE: Scope = Scope { name: "queue", title: "Submissions", groups: &[&QUEUE, &BY_SECTION, &LIST] };

pub const NEXT: Action = Action::new("next", &["n", "enter"], "next", "Save and go to the next student.").in_bar();
/// Saves the grade and moves to the next student, even while the grader is typing feedback. The key is alt-n, because a
/// terminal may report the two keys Esc and n as a single alt-n.
pub const NEXT_FROM_TEXT: Action = Action::new(
    "next-from-text",
    &["alt-n", "f8"],
    "save, next",
    "Save and go to the next student, also while you write feedback.",
)
.in_text();
pub const PREVIOUS_FROM_TEXT: Action = Action::new(
    "previous-from-text",
    &["alt-p", "f7"],
    "save, previous",
    "Save and go to the previous student, also while you write feedback.",
)
.in_text();
pub const PREVIOUS: Action =
    Action::new("previous", &["p"], "previous", "Save and go to the previous student.").in_bar();
pub const NEXT_UNGRADED: Action =
    Action::new("next-ungraded", &["N"], "next to grade", "Save and go to the next submission without a grade.");
pub const SAVE: Action = Action::new("save", &["ctrl-s"], "save", "Save score and feedback.").in_bar().in_text();
pub const FEEDBACK: Action = Action::new("feedback", &["f", "tab"], "feedback", "Write feedback.").in_bar();
pub const NEXT_CRITERION: Action = Action::new(
    "next-criterion",
    &["c", "]"],
    "criterion",
    "Select the next criterion of the rubric. A digit selects a level and moves on, 0 selects none, and # types points.",
)
.in_bar();
pub const PREVIOUS_CRITERION: Action =
    Action::new("previous-criterion", &["["], "previous criterion", "Select the previous criterion.");
pub const SWITCH_PANEL: Action = Action::new(
    "switch-panel",
    &["left", "right"],
    "other panel",
    "Go to the submission or to the rubric. Up and down move there.",
);
pub const COMMENT: Action =
    Action::new("comment", &["a", "m"], "comment", "Add a comment on the selected criterion or line.");
pub const SELECT_LINE: Action = Action::new("lines", &["i"], "lines", "Select a line to comment on.");
/// Opens the list of saved comments, where the grader can insert a comment or save the one being written.
pub const SAVED_COMMENTS: Action = Action::new(
    "library",
    &["alt-c", "f6"],
    "saved comments",
    "Insert a saved comment, or save the one you are writing.",
)
.in_text();
/// Toggles the mode in which the grader scores one criterion for each student in turn.
pub const GRADE_BY_CRITERION: Action = Action::new(
    "across",
    &["b"],
    "by question",
    "Grade one question or criterion for all students, or each student in full.",
)
.in_bar();
pub const GRADE_INDIVIDUALLY: Action =
    Action::new("alone", &["t"], "individual score", "Give the score to this student only, or to the whole team.");
pub const WAIVE: Action = Action::new("waive", &["L"], "waive penalty", "Waive the late penalty, or apply it again.");
pub const EDIT_FEEDBACK: Action =
    Action::new("editor", &["e"], "editor", "Write the feedback in your own editor ($VISUAL, $EDITOR).");
/// Gives full points. With a rubric, only the selected criterion gets full points.
pub const FULL_POINTS: Action = Action::new("full", &["="], "full points", "Give all points.");
pub const FULL_POINTS_FOR_REST: Action = Action::new(
    "full-rest",
    &["A"],
    "all points",
    "Give full points. With a rubric, fill each criterion that has no score.",
)
.in_bar();
pub const REVERT: Action = Action::new("revert", &["u"], "undo", "Undo what you typed for this student.");
pub const NEXT_PART: Action =
    Action::new("next-file", &["v"], "next file", "Show the next file of the submission.").in_bar();
pub const PREVIOUS_PART: Action =
    Action::new("previous-file", &["V"], "previous file", "Show the previous file of the submission.");
pub const ATTEMPTS: Action = Action::new(
    "attempts",
    &["<"],
    "other attempt",
    "Show the previous attempt; after the first, the latest. The grade belongs to the attempt that counts.",
);
pub const RETEST: Action = Action::new("retest", &["T"], "test again", "Run the current tests on this attempt again.");
pub const SHOW_CHANGES: Action =
    Action::new("changes", &["d"], "changes", "Show what changed since the attempt before this one.");
/// Compares with an earlier attempt, wrapping around after the first.
pub const EARLIER_ATTEMPT: Action =
    Action::new("earlier", &["<"], "earlier attempt", "Compare with the next earlier attempt.").in_bar();
const ATTEMPT_CHANGES: Group = Group { name: "attempt-changes", title: "Changes", actions: &[EARLIER_ATTEMPT] };
pub const ATTEMPT_CHANGES_SCOPE: Scope =
    Scope { name: "attempt-changes", title: "Grading: changes", groups: &[&ATTEMPT_CHANGES, &READER_MOVES] };

pub const OPEN_IN_VIEWER: Action =
    Action::new("outside", &["o"], "open externally", "Open the file in your own viewer.").in_bar();
pub const STUDENTS: Action =
    Action::new("students", &["l"], "students", "Show all students and the state of their grades.").in_bar();
const GRADING: Group = Group {
    name: "grading",
    title: "Grading",
    actions: &[
        NEXT,
        SAVE,
        PREVIOUS,
        FULL_POINTS_FOR_REST,
        NEXT_CRITERION,
        FEEDBACK,
        NEXT_PART,
        GRADE_BY_CRITERION,
        OPEN_IN_VIEWER,
        STUDENTS,
        NEXT_UNGRADED,
        PREVIOUS_CRITERION,
        SWITCH_PANEL,
        COMMENT,
        SELECT_LINE,
        SAVED_COMMENTS,
        GRADE_INDIVIDUALLY,
        WAIVE,
        EDIT_FEEDBACK,
        FULL_POINTS,
        REVERT,
        PREVIOUS_PART,
        ATTEMPTS,
        SHOW_CHANGES,
        RETEST,
        NEXT_FROM_TEXT,
        PREVIOUS_FROM_TEXT,
    ],
};
pub const GRADING_SCOPE: Scope =
    Scope { name: "grading", title: "Grading", groups: &[&GRADING, &EDITING, &TO_STUDENT, &READER_MOVES] };

pub const STUDENTS_SCOPE: Scope = Scope { name: "students", title: "Grading: students", groups: &[&LIST] };

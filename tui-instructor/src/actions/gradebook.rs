//! Actions for the gradebook: imports, curves, weights and exports.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

use super::classroom::BY_SECTION;
use super::{
    ADD, COURSE, DELETE, EDIT, EXCUSE, FIRST_COLUMN, LAST_COLUMN, PAGE_LEFT, PAGE_RIGHT, SECTION_FILTER, SELECT_ROW,
    STUDENT_PAGE, TYPE_SCORES,
};

/// Selects the previous assignment column.
pub const LEFT: Action = Action::new("left", &["h", "left"], "previous column", "Move left.");
/// Selects the next assignment column.
pub const RIGHT: Action = Action::new("right", &["l", "right"], "next column", "Move right.");
/// Exports the gradebook as a CSV file in Canvas's format.
pub const EXPORT: Action =
    Action::new("export", &["E"], "export", "Save the whole gradebook as CSV or .xlsx, in Canvas's columns.").in_bar();

/// Opens the assignment groups and their weights.
pub const GROUPS: Action =
    Action::new("groups", &["w"], "weights", "Show assignment groups, weights, drops and the grading scheme.").in_bar();
/// Shows statistics for the selected column.
pub const STATISTICS: Action = Action::new(
    "statistics",
    &["t"],
    "statistics",
    "Show mean, median, quartiles and a histogram of the selected column.",
)
.in_bar();
/// Gives the selected student different dates or more attempts, or excuses the student from the assignment.
pub const OVERRIDE: Action = Action::new(
    "override",
    &["o"],
    "extend, excuse",
    "Give the selected students other dates, more attempts or more quiz time, or excuse one.",
)
.in_bar();
/// Sets the selected student's final grade manually.
pub const FINAL_GRADE: Action =
    Action::new("final-grade", &["M"], "final grade", "Set the student's final grade by hand.");

/// Opens the calculated columns and the result table.
pub const FORMULAS: Action =
    Action::new("formulas", &["="], "formulas", "Show and change the calculated columns and the result table.");
/// Explains the selected student's course grade.
pub const EXPLAIN_GRADE: Action =
    Action::new("explain", &["W"], "explain grade", "Show how the student's course grade is calculated.");

/// Imports grades from a CSV file, after a preview.
pub const IMPORT_GRADES: Action = Action::new(
    "import-grades",
    &["i"],
    "import",
    "Import grades from a CSV file or workbook. You see the changes first.",
);
/// Adjusts all scores of the selected assignment by a rule.
pub const CURVE: Action = Action::new(
    "curve",
    &["~"],
    "curve",
    "Change all scores of the selected assignment by a rule: add, scale, lift, or fill in missing ones.",
);
/// Lists recent imports and curves, so that one can be undone.
pub const CHANGES: Action = Action::new("changes", &["u"], "undo", "Show the latest imports and curves, and undo one.");
/// Exports the final grades as a CSV file for the registrar.
pub const REGISTRAR: Action = Action::new(
    "registrar",
    &["R"],
    "registrar",
    "Save the final grades as a CSV file for the registrar, by the students' SIS ids.",
);
/// Explains the selected student's scores.
pub const EXPLAIN_SCORES: Action =
    Action::new("explain-scores", &["D"], "explain scores", "Show how each of the student's scores is calculated.");
/// Applies the current rules to frozen grades.
pub const RECALCULATE: Action = Action::new(
    "recalculate",
    &["&"],
    "recalculate",
    "Apply the current rules to frozen grades. You see the changes first.",
);
/// Opens the final grades.
pub const FINAL_GRADES: Action = Action::new(
    "final-grades",
    &["T"],
    "final grades",
    "Show the grade that the registrar will get for each student, and what is unfinished.",
)
.in_bar();
/// Posts all hidden grades of the course.
pub const POST_ALL: Action =
    Action::new("post-all", &["P"], "post all", "Post the hidden grades of all assignments.").in_bar();
/// Saves the registrar's file from the final grades screen.
pub const EXPORT_FINAL_GRADES: Action =
    Action::new("export-final", &["R"], "registrar", "Save these grades as a CSV file for the registrar.").in_bar();
/// Sets the selected student's grade from the final grades screen.
pub const SET_FINAL_GRADE: Action = Action::new(
    "set-final",
    &["M"],
    "set grade",
    "Set the student's final grade: a percentage, Incomplete, Withdrawn or pass/fail.",
)
.in_bar();
/// Shows the warnings of the final grades screen in full.
pub const WARNINGS: Action = Action::new("warnings", &["w"], "warnings", "Show all warnings in full.");
const FINAL_GRADES_GROUP: Group = Group {
    name: "final-grades",
    title: "Final grades",
    actions: &[POST_ALL, SET_FINAL_GRADE, EXPORT_FINAL_GRADES, WARNINGS],
};
/// Key bindings for the final grades screen.
pub const FINAL_GRADES_SCOPE: Scope =
    Scope { name: "final-grades", title: "Final grades", groups: &[&FINAL_GRADES_GROUP, &BY_SECTION, &LIST] };
/// Fills Lectern's scores into a gradebook file that was exported from Canvas or Moodle.
pub const EXPORT_LIKE: Action =
    Action::new("export-like", &["B"], "back to Canvas", "Fill the scores into a gradebook file of Canvas or Moodle.");
/// Exports the selected assignment's scores by criterion or question.
pub const EXPORT_SCORES: Action = Action::new(
    "export-scores",
    &["Q"],
    "by question",
    "Save the selected assignment's scores by criterion or question.",
);

const GRADEBOOK: Group = Group {
    name: "gradebook",
    title: "Gradebook",
    actions: &[
        TYPE_SCORES,
        STUDENT_PAGE,
        SECTION_FILTER,
        EXPORT,
        FINAL_GRADES,
        GROUPS,
        STATISTICS,
        OVERRIDE,
        FINAL_GRADE,
        FORMULAS,
        EXPLAIN_GRADE,
        IMPORT_GRADES,
        EXPORT_LIKE,
        EXPORT_SCORES,
        CURVE,
        CHANGES,
        EXPLAIN_SCORES,
        RECALCULATE,
        REGISTRAR,
        SELECT_ROW,
        EXCUSE,
        RIGHT,
        LEFT,
        PAGE_RIGHT,
        PAGE_LEFT,
        FIRST_COLUMN,
        LAST_COLUMN,
    ],
};
/// Key bindings for the list of imports and curves.
pub const CHANGES_SCOPE: Scope = Scope { name: "changes", title: "Imports and curves", groups: &[&LIST] };
/// Key bindings for a course's gradebook tab.
pub const GRADEBOOK_SCOPE: Scope =
    Scope { name: "gradebook", title: "Course: gradebook", groups: &[&GRADEBOOK, &COURSE, &LIST] };

/// Edits the course's grading policy.
pub const POLICY: Action =
    Action::new("policy", &["S"], "policy", "Change the grading policy: grade names, lateness, missing work.").in_bar();
const GROUPS_GROUP: Group =
    Group { name: "groups", title: "Groups and weights", actions: &[ADD, EDIT, DELETE, POLICY] };
/// Key bindings for the list of assignment groups.
pub const GROUPS_SCOPE: Scope = Scope { name: "groups", title: "Groups and weights", groups: &[&GROUPS_GROUP, &LIST] };
/// The scope of the statistics screen, which has no keys of its own.
pub const STATISTICS_SCOPE: Scope = Scope { name: "statistics", title: "Statistics", groups: &[] };

/// Edits the result table.
pub const RESULT_TABLE: Action =
    Action::new("result-table", &["r"], "result table", "Change the table that gives the course grade.").in_bar();
/// Adds a column that caps a value.
pub const CAP: Action = Action::new("cap", &["<"], "cap", "Add a column that caps a value.").in_bar();
/// Adds a column with the best of several percentages.
pub const BEST_OF: Action =
    Action::new("best-of", &["b"], "best of", "Add a column with the best of several assignments or groups.").in_bar();
/// Changes the result table so that passing the course requires a minimum in one assignment or group.
pub const HURDLE: Action =
    Action::new("hurdle", &["h"], "hurdle", "Require a minimum in one assignment or group to pass.").in_bar();
const FORMULAS_GROUP: Group =
    Group { name: "formulas", title: "Formulas", actions: &[ADD, EDIT, RESULT_TABLE, CAP, BEST_OF, HURDLE, DELETE] };
/// Key bindings for the calculated columns and the result table.
pub const FORMULAS_SCOPE: Scope = Scope { name: "formulas", title: "Formulas", groups: &[&FORMULAS_GROUP, &LIST] };

/// Switches between all grades and the posted ones.
pub const AS_STUDENT: Action =
    Action::new("as-student", &["v"], "student's view", "Leave out the hidden grades, or include them again.").in_bar();
const COURSE_GRADE: Group = Group { name: "course-grade", title: "Course grade", actions: &[AS_STUDENT] };
/// Key bindings for the explanation of a student's course grade.
pub const COURSE_GRADE_SCOPE: Scope =
    Scope { name: "course-grade", title: "Course grade", groups: &[&COURSE_GRADE, &READER_MOVES] };

//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{
    COURSE, EXCUSE, EXPLAIN_GRADE, FIRST_COLUMN, LAST_COLUMN, LEFT, OVERRIDE, PAGE_LEFT, PAGE_RIGHT, RIGHT,
    SECTION_FILTER, SELECT_ROW, STUDENT_PAGE,
};

pub const TYPE_SCORES: Action = Action::new(
    "type",
    &["e"],
    "type scores",
    "Type scores into the cells. Enter saves one and moves down. Delete clears one.",
)
.in_bar();
pub const EXPORT: Action =
    Action::new("export", &["E"], "export", "Save the whole gradebook as CSV or .xlsx, in Canvas's columns.").in_bar();
pub const GROUPS: Action =
    Action::new("groups", &["w"], "weights", "Show assignment groups, weights, drops and the grading scheme.").in_bar();
pub const STATISTICS: Action = Action::new(
    "statistics",
    &["t"],
    "statistics",
    "Show mean, median, quartiles and a histogram of the selected column.",
)
.in_bar();
pub const FINAL_GRADE: Action =
    Action::new("final-grade", &["A"], "final grade", "Set the student's final grade by hand.");
pub const FORMULAS: Action =
    Action::new("formulas", &["="], "formulas", "Show and change the calculated columns and the result table.");
pub const IMPORT_GRADES: Action = Action::new(
    "import-grades",
    &["i"],
    "import",
    "Import grades from a CSV file or workbook. You see the changes first.",
);
pub const CURVE: Action = Action::new(
    "curve",
    &["~"],
    "curve",
    "Change the selected assignment's scores with a curve: add, scale, lift, or fill in missing ones.",
);
pub const CHANGES: Action = Action::new("changes", &["u"], "undo", "Show the latest imports and curves, and undo one.");
pub const REGISTRAR: Action = Action::new(
    "registrar",
    &["R"],
    "registrar",
    "Save the final grades as a CSV file for the registrar, by the students' SIS ids.",
);
pub const EXPLAIN_SCORES: Action =
    Action::new("explain-scores", &["D"], "explain scores", "Show how each of the student's scores is calculated.");
pub const RECALCULATE: Action = Action::new(
    "recalculate",
    &["&"],
    "recalculate",
    "Apply the current rules to frozen grades. You see the changes first.",
);
pub const FINAL_GRADES: Action = Action::new(
    "final-grades",
    &["T"],
    "final grades",
    "Show the grade that the registrar will get for each student, and what is unfinished.",
)
.in_bar();
pub const EXPORT_LIKE: Action =
    Action::new("export-like", &["B"], "back to Canvas", "Fill the scores into a gradebook file of Canvas or Moodle.");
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
pub const GRADEBOOK_SCOPE: Scope =
    Scope { name: "gradebook", title: "Course: gradebook", groups: &[&GRADEBOOK, &COURSE, &TO_STUDENT, &LIST] };

pub const STATISTICS_SCOPE: Scope = Scope { name: "statistics", title: "Statistics", groups: &[] };

//! The actions and key bindings that several features share.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, ROWS, Scope};
use lectern_tui_kit::shared::{discussion, search};

/// Filters a list of students by course section. Each press selects the next section, and finally all students again.
pub const SECTION_FILTER: Action =
    Action::new("section", &["v"], "section", "Show only the next section, or all students.").in_bar();
pub const BY_SECTION: Group = Group { name: "by-section", title: "Sections", actions: &[SECTION_FILTER] };
pub const QUIZ: Action =
    Action::new("quiz", &["z"], "quiz results", "Show a quiz's questions, attempts and results.").in_bar();
pub const LIVE_QUIZ: Action =
    Action::new("live", &["Z"], "proctor", "Watch a quiz or exam: who has started, and their time left.");
/// One action per tab of the course screen. The keys 1 to 8 switch to these tabs.
pub const SECTIONS: [Action; 8] = [
    Action::new("assignments", &["1"], "assignments", "Assignments of the course."),
    Action::new("people", &["2"], "people", "People of the course."),
    Action::new("materials", &["3"], "materials", "Materials of the course."),
    Action::new("threads", &["4"], "threads", "Questions and answers."),
    Action::new("announcements", &["5"], "announcements", "Announcements to the course."),
    Action::new("gradebook", &["6"], "gradebook", "All grades of the course."),
    Action::new("requests", &["7"], "requests", "Requests for extensions, late work and regrades."),
    Action::new("audit", &["8"], "audit", "Changes to grades, dates and settings of the course."),
];
pub const NEXT_SECTION: Action = Action::new("next-section", &["tab"], "next tab", "Go to the next tab.");
pub const PREVIOUS_SECTION: Action =
    Action::new("previous-section", &["shift-tab"], "previous tab", "Go to the previous tab.");
pub const COURSE_SETTINGS: Action = Action::new(
    "settings",
    &["S"],
    "settings",
    "Change the course's title, term and time zone; publish or complete it.",
);
pub const OUTAGES: Action =
    Action::new("outages", &["O"], "outages", "Show outages of the server, and extend the dates that they affected.");
pub const COURSE: Group = Group {
    name: "course",
    title: "Tabs of a course",
    actions: &[
        SECTIONS[0],
        SECTIONS[1],
        SECTIONS[2],
        SECTIONS[3],
        SECTIONS[4],
        SECTIONS[5],
        SECTIONS[6],
        SECTIONS[7],
        NEXT_SECTION,
        PREVIOUS_SECTION,
        COURSE_SETTINGS,
        OUTAGES,
        search::SEARCH_COURSE,
    ],
};
pub const PUBLISH: Action =
    Action::new("publish", &["p"], "publish/hide", "Publish the selected assignments, or hide them from students.")
        .in_bar();
pub const STUCK: Action =
    Action::new("stuck", &["T"], "stuck", "Show where students are stuck, and preview the tutor.").in_bar();
const TUTOR: Group = Group { name: "tutor", title: "Tutor", actions: &[STUCK] };
pub const THREADS_SCOPE: Scope = Scope {
    name: "threads",
    title: "Course: threads",
    groups: &[&discussion::THREADS, &TUTOR, &BY_SECTION, &COURSE, &LIST],
};

pub const ANNOUNCEMENTS_SCOPE: Scope = Scope {
    name: "announcements",
    title: "Course: announcements",
    groups: &[&discussion::STAFF_ANNOUNCEMENTS, &BY_SECTION, &COURSE, &LIST],
};

pub const SELECT_ROW: Action =
    Action::new("select", &["space"], "select", "Select the row, or unselect it. Going back unselects all rows.")
        .in_bar();
pub const STUDENT_PAGE: Action =
    Action::new("student", &["I"], "student", "Show the student's grades, extensions, late days and questions.")
        .in_bar();
pub const EXCUSE: Action =
    Action::new("excuse", &["-"], "excuse", "Excuse the selected work, so that it doesn't count.").in_bar();
pub const FIRST_COLUMN: Action = Action::new("first-column", &["0"], "first column", "Go to the first column.");
pub const LAST_COLUMN: Action = Action::new("last-column", &["$"], "last column", "Go to the last column.");
pub const PAGE_LEFT: Action = Action::new("page-left", &["["], "page left", "Move left by a page.");
pub const PAGE_RIGHT: Action = Action::new("page-right", &["]"], "page right", "Move right by a page.");
pub const NEXT_PANEL: Action = Action::new("next-panel", &["tab"], "next panel", "Go to the next panel.");
pub const LEFT: Action = Action::new("left", &["h", "left"], "previous column", "Move left.");
pub const RIGHT: Action = Action::new("right", &["l", "right"], "next column", "Move right.");
pub const OVERRIDE: Action = Action::new(
    "override",
    &["o"],
    "extend",
    "Give the selected students other dates, more attempts or more quiz time, or excuse one.",
)
.in_bar();
pub const EXPLAIN_GRADE: Action =
    Action::new("explain", &["W"], "explain grade", "Show how the student's course grade is calculated.");
pub const DELETE_COURSE: Action = Action::new(
    "delete-course",
    &["X"],
    "delete course …",
    "Delete the selected course. A course with submissions is completed instead.",
);
pub const ADD: Action = Action::new("add", &["a"], "add", "Add an item to this list.").in_bar();
pub const EDIT: Action = Action::new("edit", &["e"], "edit", "Edit the selected item.").in_bar();
pub const DELETE: Action = Action::new("delete", &["x", "delete"], "delete", "Delete the selected item.").in_bar();
pub const APPLY: Action = Action::new("apply", &["ctrl-s"], "apply", "Save the changes that are shown.").in_bar();
const IMPORTING: Group = Group { name: "preview", title: "Preview", actions: &[APPLY] };
pub const IMPORT_SCOPE: Scope = Scope { name: "import", title: "Preview of changes", groups: &[&IMPORTING, &ROWS] };

/// Key bindings for the detail view of one item, such as a late-work request or an audit entry.
pub const DETAIL_SCOPE: Scope = Scope { name: "detail", title: "Details", groups: &[&READER_MOVES] };

pub const IMPORT: Action =
    Action::new("import", &["i"], "import", "Import people from CSV files or workbooks. You see the changes first.")
        .in_bar();
pub const COPY_CODE: Action =
    Action::new("copy-code", &["Y"], "copy", "Copy the selected code to the clipboard.").in_bar();
pub const REGRADES: Action =
    Action::new("regrades", &["R"], "regrades", "Show only regrade requests, or all requests.").in_bar();
pub const BUILD: Action =
    Action::new("build", &["B"], "build", "Edit the task, rubric, tests and questions on one page.").in_bar();
pub const EDIT_TOML: Action = Action::new("edit-toml", &["E"], "edit as TOML", "Edit this as TOML in your own editor.");

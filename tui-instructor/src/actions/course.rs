//! Actions for a course's assignments, materials, threads, announcements and audit trail, and for outages.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};
use lectern_tui_kit::shared::{discussion, search};

use super::classroom::{ATTENDANCE, BY_SECTION, LIVE_QUIZ, MEETING};
use super::{ADD, ADD_QUIZ, BANK, BUILD, DELETE, DUPLICATE, EDIT, LATE_RULES, MOVE_DATES, QUIZ, SELECT_ROW, TOPICS};

/// One action per tab of the course screen. The keys 1 to 8 switch to these tabs.
pub const SECTIONS: [Action; 8] = [
    Action::new("assignments", &["1"], "assignments", "Assignments of the course."),
    Action::new("people", &["2"], "people", "People of the course."),
    Action::new("materials", &["3"], "materials", "Materials of the course."),
    Action::new("threads", &["4"], "threads", "Questions and answers."),
    Action::new("announcements", &["5"], "announcements", "Announcements to the course."),
    Action::new("gradebook", &["6"], "gradebook", "All grades of the course."),
    Action::new("requests", &["7"], "requests", "Work that students sent after an assignment closed."),
    Action::new("audit", &["8"], "audit", "Changes to grades, dates and settings of the course."),
];
/// Switches to the next tab of the course screen.
pub const NEXT_SECTION: Action = Action::new("next-section", &["tab"], "next tab", "Go to the next tab.");
/// Switches to the previous tab of the course screen.
pub const PREVIOUS_SECTION: Action =
    Action::new("previous-section", &["shift-tab"], "previous tab", "Go to the previous tab.");
/// Opens the course settings.
pub const COURSE_SETTINGS: Action = Action::new(
    "settings",
    &["S"],
    "settings",
    "Change the course's title, term and time zone; publish or complete it.",
);

/// Opens the list of cluster outages.
pub const OUTAGES: Action =
    Action::new("outages", &["O"], "outages", "Show outages of the server, and extend the dates that they affected.");

pub(super) const COURSE: Group = Group {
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

/// Key bindings for the list of outages.
pub const OUTAGES_SCOPE: Scope = Scope { name: "outages", title: "Outages", groups: &[&LIST] };
/// Lengthens the extension for an outage by one hour.
pub const MORE_TIME: Action = Action::new("more", &["+", "l", "right"], "more time", "Give an hour more.").in_bar();
/// Shortens the extension for an outage by one hour.
pub const LESS_TIME: Action = Action::new("less", &["-", "h", "left"], "less time", "Give an hour less.");
/// After an outage, dates within a certain period are extended. This action lengthens that period by half a day.
pub const MORE_DATES: Action =
    Action::new("further", &[">"], "more dates", "Include dates up to half a day later.").in_bar();
/// After an outage, dates within a certain period are extended. This action shortens that period by half a day.
pub const FEWER_DATES: Action = Action::new("nearer", &["<"], "fewer dates", "Exclude the last half day of dates.");
/// Extends the listed dates to make up for an outage.
pub const EXTEND: Action = Action::new("extend", &["ctrl-s"], "extend …", "Extend the dates that are shown.").in_bar();
const EXTENDING: Group = Group {
    name: "extending",
    title: "More time after an outage",
    actions: &[EXTEND, MORE_TIME, LESS_TIME, MORE_DATES, FEWER_DATES],
};
/// Key bindings for extending dates after an outage.
pub const EXTENDING_SCOPE: Scope =
    Scope { name: "extending", title: "More time after an outage", groups: &[&EXTENDING, &ROWS] };

/// Publishes or hides the selected assignment.
pub const PUBLISH: Action =
    Action::new("publish", &["p"], "publish/hide", "Publish the selected assignments, or hide them from students.")
        .in_bar();
/// Opens the extensions of the selected assignment.
pub const OVERRIDES: Action = Action::new(
    "overrides",
    &["o"],
    "extensions",
    "Show extensions for students and sections: dates, attempts, quiz time, excused work.",
);

/// Opens the admission list of the selected assignment.
pub const ADMISSIONS: Action =
    Action::new("admissions", &["A"], "admission", "Show who meets the assignment's prerequisite.");
/// Opens the assignment's extensions, where the staff can waive the prerequisite for a student.
pub const WAIVE_PREREQUISITE: Action =
    Action::new("overrides", &["o"], "extensions", "Show the extensions. One can waive the prerequisite.").in_bar();
const ADMISSIONS_GROUP: Group = Group { name: "admissions", title: "Admission", actions: &[WAIVE_PREREQUISITE] };
/// Key bindings for an assignment's admission list.
pub const ADMISSIONS_SCOPE: Scope =
    Scope { name: "admissions", title: "Admission", groups: &[&ADMISSIONS_GROUP, &BY_SECTION, &LIST] };

const ASSIGNMENTS: Group = Group {
    name: "assignments",
    title: "Assignments",
    actions: &[
        ADD, EDIT, DELETE, BUILD, ADD_QUIZ, DUPLICATE, PUBLISH, SELECT_ROW, MOVE_DATES, BANK, TOPICS, QUIZ, LIVE_QUIZ,
        MEETING, ATTENDANCE, OVERRIDES, ADMISSIONS, LATE_RULES,
    ],
};
const OVERRIDES_GROUP: Group = Group { name: "overrides", title: "Extensions", actions: &[ADD, EDIT, DELETE] };
/// Key bindings for an assignment's list of extensions.
pub const OVERRIDES_SCOPE: Scope =
    Scope { name: "overrides", title: "Extensions", groups: &[&OVERRIDES_GROUP, &BY_SECTION, &LIST] };

/// Key bindings for a course's assignments tab.
pub const ASSIGNMENTS_SCOPE: Scope =
    Scope { name: "assignments", title: "Course: assignments", groups: &[&ASSIGNMENTS, &BY_SECTION, &COURSE, &LIST] };

/// Adds a module for materials.
pub const NEW_MODULE: Action = Action::new("module", &["m"], "new module", "Add a module for materials.").in_bar();
/// Edits the module of the selected material.
pub const EDIT_MODULE: Action =
    Action::new("edit-module", &["M"], "edit module", "Change the name or release date of the selected module.");
/// Shows who opened the selected material.
pub const WHO_OPENED: Action =
    Action::new("opened", &["w"], "readers", "Show which students opened the selected material.").in_bar();

const MATERIALS: Group =
    Group { name: "materials", title: "Materials", actions: &[ADD, EDIT, DELETE, NEW_MODULE, EDIT_MODULE, WHO_OPENED] };
/// Key bindings for a course's materials tab.
pub const MATERIALS_SCOPE: Scope =
    Scope { name: "materials", title: "Course: materials", groups: &[&MATERIALS, &COURSE, &LIST] };
/// Key bindings for the list of students who opened a material.
pub const OPENINGS_SCOPE: Scope =
    Scope { name: "openings", title: "Who opened a material", groups: &[&BY_SECTION, &ROWS] };

/// Key bindings for a course's threads tab.
pub const THREADS_SCOPE: Scope =
    Scope { name: "threads", title: "Course: threads", groups: &[&discussion::THREADS, &BY_SECTION, &COURSE, &LIST] };
/// Key bindings for a course's announcements tab.
pub const ANNOUNCEMENTS_SCOPE: Scope = Scope {
    name: "announcements",
    title: "Course: announcements",
    groups: &[&discussion::STAFF_ANNOUNCEMENTS, &BY_SECTION, &COURSE, &LIST],
};

/// Shows which staff members opened which submissions.
pub const ACCESSES: Action =
    Action::new("accesses", &["w"], "access log", "Show which staff members opened which submissions.").in_bar();
const AUDIT: Group = Group { name: "audit", title: "Audit", actions: &[ACCESSES] };
/// Key bindings for a course's audit tab.
pub const AUDIT_SCOPE: Scope = Scope { name: "audit", title: "Course: audit", groups: &[&AUDIT, &COURSE, &LIST] };
/// Key bindings for the list of submissions that staff members opened.
pub const ACCESSES_SCOPE: Scope =
    Scope { name: "accesses", title: "Submissions read by staff", groups: &[&BY_SECTION, &ROWS] };
/// Key bindings for the audit trail of all courses.
pub const ALL_AUDIT_SCOPE: Scope = Scope { name: "all-audit", title: "Audit", groups: &[&LIST] };

//! Actions for sections, attendance, exams in progress, and submitting work on a student's behalf.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

/// Filters a list of students by course section. Each press selects the next section, and finally all students again.
pub const SECTION_FILTER: Action =
    Action::new("section", &["v"], "section", "Show only the next section, or all students.").in_bar();
pub(super) const BY_SECTION: Group = Group { name: "by-section", title: "Sections", actions: &[SECTION_FILTER] };

/// Submits work for the selected student.
pub const SUBMIT_FOR_STUDENT: Action =
    Action::new("submit-for", &["U"], "submit for …", "Submit work for the student, such as work that they mailed.");

/// Opens the attendance list of the selected assignment.
pub const ATTENDANCE: Action = Action::new(
    "attendance",
    &["H"],
    "check off",
    "Mark who was present or done, for the selected assignment's points.",
);
/// Takes attendance for today's meeting, and creates the meeting if needed.
pub const MEETING: Action =
    Action::new("meeting", &["M"], "today's meeting", "Take attendance for today's class. This creates its meeting.");
/// Marks the selected student as present, which gives full points.
pub const PRESENT: Action =
    Action::new("present", &["y"], "present", "Give the student all points, and go to the next.").in_bar();
/// Marks the selected student as absent, which gives 0 points.
pub const ABSENT: Action =
    Action::new("absent", &["n"], "absent", "Give the student 0 points, and go to the next.").in_bar();
/// Clears the selected student's attendance, so that they are neither present nor absent.
pub const UNMARK: Action = Action::new("unmark", &["u"], "unmark", "Undo the student's mark.");
/// Checks in a student by username.
pub const ADD_GUEST: Action =
    Action::new("guest", &["a"], "add guest", "Add a student from another section, or give part of the points.");
/// Creates a room code, which students enter to check in.
pub const ROOM_CODE: Action =
    Action::new("room-code", &["K"], "room code", "Show a new code that students enter to check in.").in_bar();
/// Switches between the attendance list and a view of only the room code, for a projector.
pub const SHOW_CODE: Action =
    Action::new("show-code", &["tab"], "code/list", "Show only the room code, for a projector, or the list.").in_bar();
/// Marks everyone who has no mark yet as present.
pub const REST_PRESENT: Action =
    Action::new("rest-present", &["Y"], "rest present", "Mark everyone else as present.").in_bar();
/// Stops accepting the room code, and marks the students who haven't checked in as absent.
pub const REST_ABSENT: Action =
    Action::new("rest-absent", &["N"], "rest absent", "End the room code, and mark everyone else as absent.");
const ATTENDANCE_GROUP: Group = Group {
    name: "attendance",
    title: "Attendance",
    actions: &[PRESENT, ABSENT, REST_PRESENT, UNMARK, ADD_GUEST, ROOM_CODE, SHOW_CODE, REST_ABSENT],
};
/// Key bindings for an assignment's attendance list.
pub const ATTENDANCE_SCOPE: Scope =
    Scope { name: "attendance", title: "Attendance", groups: &[&ATTENDANCE_GROUP, &BY_SECTION, &ROWS] };

/// Opens the live view of a quiz.
pub const LIVE_QUIZ: Action =
    Action::new("live", &["Z"], "watch quiz", "Watch a quiz or exam: who has started, and their time left.");
/// Adds time to the selected student's attempt.
pub const ADD_TIME: Action = Action::new("add-time", &["+"], "add time", "Give the student more time.").in_bar();
/// Adds time to all attempts in the displayed section, or to everyone's attempts if no section is selected.
pub const ADD_TIME_FOR_ALL: Action =
    Action::new("add-time-for-all", &["T"], "time for all", "Give more time to the section shown, or to everyone.")
        .in_bar();
/// Reopens the selected student's attempt.
pub const REOPEN: Action =
    Action::new("reopen", &["r"], "reopen", "Let the student continue an attempt that has ended.").in_bar();
/// Reopens all attempts in the displayed section, or everyone's attempts if no section is selected.
pub const REOPEN_ALL: Action =
    Action::new("reopen-all", &["R"], "reopen all", "Reopen the attempts of the section shown, or of everyone.");
/// Writes an announcement, which appears on the screens of running attempts.
pub const ANNOUNCE_DURING_QUIZ: Action =
    Action::new("announce", &["a"], "announce", "Create an announcement. Running attempts show it.").in_bar();
const LIVE_QUIZ_GROUP: Group = Group {
    name: "live-quiz",
    title: "A running quiz",
    actions: &[ANNOUNCE_DURING_QUIZ, ADD_TIME, ADD_TIME_FOR_ALL, REOPEN, REOPEN_ALL],
};
/// Key bindings for the live view of a quiz.
pub const LIVE_QUIZ_SCOPE: Scope =
    Scope { name: "live-quiz", title: "A running quiz", groups: &[&LIVE_QUIZ_GROUP, &BY_SECTION, &ROWS] };

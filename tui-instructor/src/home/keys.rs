//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, PANEL_KEYS, Scope};
use lectern_tui_kit::shared::{account, calendar, notifications, search};

use crate::results::failing::keys::FAILED_TESTS;
use crate::ui::keys::{DELETE_COURSE, NEXT_PANEL, REGRADES};

pub const THREADS: Action =
    Action::new("threads", &["t"], "threads", "Go to the threads of the selected course.").in_bar();
pub const REQUESTS: Action = Action::new(
    "requests",
    &["r"],
    "requests",
    "Show the requests for extensions, late work and regrades in the selected course.",
)
.in_bar();
pub const REGRADES_ONLY: Action = Action { bar: false, help: "Show only the regrade requests.", ..REGRADES };
pub const WAITING: Action =
    Action::new("waiting", &["w"], "to grade", "Show work to grade in all your courses.").in_bar();
pub const HELP_QUEUE: Action =
    Action::new("help-queue", &["o"], "queue", "Go to the students who are waiting for help.").in_bar();
pub const DISMISS: Action =
    Action::new("dismiss", &["m"], "dismiss", "Dismiss the selected outage without extending dates.").in_bar();
pub const ACCOUNTS: Action = Action::new("accounts", &["A"], "accounts", "Show all accounts (administrators).");
pub const ALL_AUDIT: Action =
    Action::new("audit", &["U"], "audit", "Show the audit log of the server (administrators).");
pub const ALL_COURSES: Action = Action::new("all-courses", &["L"], "all courses", "Show all courses (administrators).");
pub const NEW_COURSE: Action = Action::new("new-course", &["a"], "new course", "Create a course.");
pub const COPY_COURSE: Action = Action::new(
    "copy-course",
    &["d"],
    "copy course …",
    "Copy the selected course for another term and move its dates. You see the new dates first.",
);
pub const SIGN_OUT: Action = Action::new("sign-out", &["O"], "sign out", "Sign out on this device.");
pub const CALENDAR: Action = Action { keys: &["c", "D"], ..calendar::CALENDAR };
const HOME: Group = Group {
    name: "home",
    title: "Home",
    actions: &[
        WAITING,
        DISMISS,
        HELP_QUEUE,
        THREADS,
        REQUESTS,
        FAILED_TESTS,
        notifications::NOTIFICATIONS,
        search::SEARCH,
        CALENDAR,
        REGRADES_ONLY,
        NEW_COURSE,
        COPY_COURSE,
        DELETE_COURSE,
        ALL_COURSES,
        ACCOUNTS,
        ALL_AUDIT,
        account::DECLINE,
        account::TOKENS,
        account::CHANGE_PASSWORD,
        account::TIME_ZONE,
        SIGN_OUT,
        NEXT_PANEL,
    ],
};
pub const HOME_SCOPE: Scope = Scope { name: "home", title: "Home", groups: &[&HOME, &PANEL_KEYS, &LIST] };

pub const WAITING_SCOPE: Scope = Scope { name: "waiting", title: "To grade", groups: &[&LIST] };

//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, PANEL_KEYS, Scope};
use lectern_tui_kit::shared::{account, calendar, notifications, search};

use crate::ui::keys::{HELP_QUEUE, TESTS, TUTOR_KEY};

pub const NEXT_SECTION: Action = Action::new("next-section", &["tab"], "next panel", "Go to the next panel.");
pub const PREVIOUS_SECTION: Action =
    Action::new("previous-section", &["shift-tab"], "previous panel", "Go to the previous panel.");
pub const OUTBOX: Action = Action::new("outbox", &["Q"], "outbox", "Show unsent work that is queued on this machine.");
pub const LOST_WORK: Action = Action::new(
    "lost-work",
    &["L"],
    "lost work",
    "Show work that was lost when the server was restored from a backup.",
);
pub const SSH_KEYS: Action =
    Action::new("ssh-keys", &["K"], "ssh keys", "Show your public keys for ssh, to add or remove one.");
pub const SIGN_OUT: Action = Action::new("sign-out", &["O"], "sign out", "Sign out on this machine.");
/// Opens practice, in the course that the home screen suggests.
pub const REVIEW: Action =
    Action::new("practise", &["p"], "practise", "Practise what is due for review, or your weakest topic.");
pub const HOME: Group = Group {
    name: "home",
    title: "Home",
    actions: &[
        TESTS,
        HELP_QUEUE,
        NEXT_SECTION,
        PREVIOUS_SECTION,
        notifications::NOTIFICATIONS,
        search::SEARCH,
        calendar::CALENDAR,
        OUTBOX,
        LOST_WORK,
        ATTEND,
        REVIEW,
        account::JOIN,
        account::DECLINE,
        account::TOKENS,
        SSH_KEYS,
        account::CHANGE_PASSWORD,
        account::TIME_ZONE,
        SIGN_OUT,
    ],
};
pub const HOME_SCOPE: Scope = Scope { name: "home", title: "Home", groups: &[&TUTOR_KEY, &HOME, &PANEL_KEYS, &LIST] };

pub const ATTEND: Action =
    Action::new("attend", &["H"], "attend …", "Check in to a lecture or lab with its room code.");

//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, FORM, Group, READER_MOVES, Scope};

pub const JOIN_QUEUE: Action =
    Action::new("join", &["enter"], "join …", "Join the queue. You first see what the staff will see.").in_bar();
pub const PAUSE: Action = Action::new("pause", &["p"], "pause", "Let others go first, and keep your place.").in_bar();
pub const RESUME: Action = Action::new("resume", &["r"], "resume", "Wait again at your old place.").in_bar();
pub const EDIT_SEAT: Action = Action::new("seat", &["e"], "edit seat", "Edit where the staff find you.").in_bar();
pub const LEAVE_QUEUE: Action =
    Action::new("leave", &["x"], "leave", "Leave the queue, and give up your place.").in_bar();
const QUEUE: Group =
    Group { name: "help-queue", title: "Help queue", actions: &[JOIN_QUEUE, PAUSE, RESUME, EDIT_SEAT, LEAVE_QUEUE] };
pub const QUEUE_SCOPE: Scope = Scope { name: "help-queue", title: "Help queue", groups: &[&QUEUE, &READER_MOVES] };
/// The forms for joining and for the seat.
pub const TICKET_FORM_SCOPE: Scope =
    Scope { name: "ticket-form", title: "Joining the help queue", groups: &[&FORM, &EDITING] };

//! The dialog that sends a reminder.

use lectern_frontend::session::args::AssignmentRef;
use lectern_tui_kit::screen::{Confirm, Tone};

use super::{describe, request};
use crate::app::{Cx, Job};

/// Asks for confirmation, then reminds one section, or all of the user's students.
pub fn remind(hw: &AssignmentRef, section: Option<&str>, cx: &mut Cx<'_>) {
    let within = section.map_or_default(|name| format!(" in {name}"));
    let question = Confirm {
        question: format!("Remind everyone{within} who hasn't submitted {}?", hw.assignment),
        consequence: "They get a notification, and an email if that is set up. Excused students are left out.".into(),
        yes: "remind".into(),
    };

    let job = Job::change(request(hw, section), |sent, cx| {
        cx.toast(if sent.students == 0 { Tone::Plain } else { Tone::Good }, describe(sent.students));
    });
    cx.start(job.confirm(question));
}
